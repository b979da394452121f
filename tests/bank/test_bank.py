"""The bank of docs/examples: three servers in processes of their own are killed and
started again while a client moves money; what they have recorded is merged, judged and drawn.

Nothing here depends on time: each kill waits for what the client has done."""
import ctypes
import json
import os
import random
import re
import select
import signal
import socket
import struct
import subprocess
import time

import pytest
from build_folder import built
from harness import ROOT, check
from validate import Validator

SERVER, CLIENT = "docs/bank-server", "docs/bank-client"
NAMES = ("n1", "n2", "n3")


def end_with_parent():
    """Whatever ends this test ends the servers, too."""
    ctypes.CDLL(None).prctl(1, signal.SIGKILL)  # PR_SET_PDEATHSIG


def free_ports(n):
    """Below those that the system gives to others by itself, also while a server is down."""
    while True:
        ports = random.sample(range(10000, 32000), n)
        sockets = [socket.socket(socket.AF_INET, socket.SOCK_DGRAM) for _ in ports]
        try:
            for s, port in zip(sockets, ports):
                s.bind(("127.0.0.1", port))
            return [str(port) for port in ports]
        except OSError:
            pass
        finally:
            for s in sockets:
                s.close()


class Bank:
    """Three servers, whose files stand in the test's folder."""

    def __init__(self, t):
        self.t, self.ports, self.running = t, free_ports(len(NAMES)), {}

    def __enter__(self):
        for name in NAMES:
            self.start(name)
        return self

    def __exit__(self, *_):
        for name in list(self.running):
            self.kill(name)

    def start(self, name):
        self.running[name] = subprocess.Popen([built(SERVER), name[1:], self.t.folder, *self.ports],
                                              preexec_fn=end_with_parent)

    def kill(self, name):
        server = self.running.pop(name)
        check(server.poll() is None, f"{name} has ended by itself: {server.returncode}")
        server.kill()
        server.wait()

    def client(self, transfers):
        """Yields whenever a hundred more transfers are made; the client counts in the end."""
        with subprocess.Popen([built(CLIENT), str(transfers), *self.ports], stdout=subprocess.PIPE,
                              text=True, preexec_fn=end_with_parent) as client:
            try:
                for line in client.stdout:
                    if line.endswith(" transfers\n"):
                        yield line
                    else:
                        check(line.startswith("800 after "), line)
                check(client.wait() == 0, "the client found a mistake")
            finally:
                client.kill()

    def recording(self):
        """Of all that happened; the servers are stopped for it."""
        self.__exit__()
        merged = self.t.wavetank("merge", "-o", "run.trace.jsonl", *(n + ".jsonl" for n in NAMES))
        merged.expect(0, not_out="nobody recorded as sent")
        return merged


@pytest.mark.slow
@pytest.mark.long
def test_killed_servers_lose_no_money_and_their_recording_shows_it(t):
    with Bank(t) as bank:
        down, killed = None, 0
        for _ in bank.client(1200):
            if down:
                with open(t.path(down + ".journal"), "ab") as journal:
                    journal.write(b"\0" * 17)  # half a record, as a loss of power leaves it
                with open(t.path(down + ".jsonl"), "ab") as recording:
                    recording.write(b'{"at_us":17,"ki')
                bank.start(down)
                down = None
            else:
                down = NAMES[killed % len(NAMES)]
                killed += 1
                bank.kill(down)
        merged = bank.recording()
    fits_the_schema(t)
    merged.expect(0, out=["of 3 servers", "lines were cut by crashes"])
    t.wavetank("check", "run.trace.jsonl").expect(
        0, not_out=["not judged: linearizable", "not judged: acknowledged", "not judged: equal"])
    is_drawn(t)
    is_stepped_through(t)
    t.wavetank("page", "--out", "run.html", "run.trace.jsonl").expect(0)


def fits_the_schema(t):
    """Each line that the servers wrote, but for those that a kill has cut; of lines that differ in
    numbers only, one."""
    with open(os.path.join(ROOT, "docs/reference/recording.schema.json"), encoding="utf-8") as f:
        schema = Validator(json.load(f))
    lines = {re.sub(r"\d+", "1", line): line for name in NAMES for line in t.lines(name + ".jsonl")
             if line.endswith("}")}
    check(len(lines) > 20, lines)
    for line in lines.values():
        problems = schema.errors(json.loads(line))
        check(not problems, f"{line}: {problems}")


def is_drawn(t):
    t.wavetank("render", "--out", "out", "run.trace.jsonl").expect(0)
    folder = t.path("out/svg")
    picture = "".join(t.read(os.path.join(folder, name)) for name in os.listdir(folder))
    for text in ("crash", "restart", "is down", "leader", "client asks", "AppendEntries"):
        check(text in picture, f"{text!r} is not in the picture")


def is_stepped_through(t):
    crash = next(e for e in map(json.loads, t.lines("run.trace.jsonl")) if e.get("kind") == "crash")
    seen = t.wavetank("replay", "--step", "--at", str(crash["seq"] - 1), "run.trace.jsonl",
                      stdin="\nq\n").expect(0)
    check(f"E{crash['seq']}" in seen.out and "crash" in seen.out, seen.story())


def events(t, name):
    """What a server that still runs has recorded, without a line that is just being written."""
    return [json.loads(line) for line in t.read(name + ".jsonl").split("\n")[:-1] if line]


def follower(t):
    """Who acknowledged what another one sent, once all know of the same entries."""
    while True:
        told = {name: events(t, name) for name in NAMES}
        commits = {name: [e["to"] for e in told[name] if e.get("kind") == "commit"][-1:]
                   for name in NAMES}
        sent = {name: [e["type"] for e in told[name] if e.get("kind") == "send"][-1:]
                for name in NAMES}
        others = [name for name in NAMES if sent[name] == ["AppendEntriesReply"]]
        if len(others) == 2 and commits["n1"] == commits["n2"] == commits["n3"]:
            return others[0]
        time.sleep(0.05)


def lose_ten_entries(journal):
    """The latest ones; the records of journal.c have a head of 32 bytes."""
    with open(journal, "rb") as f:
        rest, records = f.read(), []
    while rest:
        size, what = struct.unpack_from("<Ic", rest, 24)
        records.append((what, rest[:32 + size]))
        rest = rest[32 + size:]
    lost = [i for i, (what, _) in enumerate(records) if what == b"A"][-10:]
    with open(journal, "wb") as f:
        f.write(b"".join(r for i, (_, r) in enumerate(records) if i not in lost))


def forgets(t, damage, *story):
    """A server is killed, and its disk has not kept what it was told to keep."""
    with Bank(t) as bank:
        for _ in bank.client(200):
            pass
        name = follower(t)
        bank.kill(name)
        damage(t.path(name + ".journal"))
        bank.start(name)
        for _ in bank.client(100):
            pass
        bank.recording()
    t.wavetank("check", "run.trace.jsonl").expect(1, err=[s.replace("WHO", name) for s in story])


@pytest.mark.slow
def test_a_server_that_does_not_sync_is_found_out(t):
    forgets(t, lose_ten_entries, 'Invariant "Committed stays" violated', "WHO told ",
            " that it holds the log up to ", "WHO restarted with a log that ends at ")


@pytest.mark.slow
def test_a_server_that_forgets_its_term_and_vote_is_found_out(t):
    forgets(t, os.remove, 'Invariant "monotonic term" violated', "WHO told others of term ",
            "WHO restarted in term 0")


def record(what, index=0, term=0, vote=0, kind=0, payload=b""):
    """A record of the journal, in the layout that every release has written."""
    def packed(checksum):
        return struct.pack("=QQQIcBBx", index, term, checksum, len(payload), what, kind,
                           vote) + payload
    checksum = 14695981039346656037
    for byte in packed(0):
        checksum = (checksum ^ byte) * 1099511628211 % 2**64
    return packed(checksum)


# Each record, with the term and the last index that a server has after it.
RECORDS = [
    (record(b"H", term=1, vote=2), 1, 0),
    (record(b"A", 1, 1, payload=b"transfer 1 2 30"), 1, 1),
    (record(b"A", 2, 1, payload=b"transfer 2 3 4"), 1, 2),
    (record(b"H", term=2), 2, 2),
    (record(b"T", 2), 2, 1),
    (record(b"A", 2, 2, payload=b"transfer 3 1 17"), 2, 2),
]
JOURNAL = b"".join(data for data, _, _ in RECORDS)


def boot(t, journal):
    """Returns the state with which n1 starts from this journal, or None if it refuses; then its
    standard error, and the journal as it is afterwards."""
    t.write("n1.journal", journal)
    os.mkfifo(t.path("n1.jsonl"))  # the recording, so that the test can wait for its first event
    with open(t.path("n1.jsonl"), "r+b", buffering=0) as recording, subprocess.Popen(
            [built(SERVER), "1", t.folder, *free_ports(3)], stdout=subprocess.PIPE,
            stderr=subprocess.PIPE, text=True, preexec_fn=end_with_parent) as server:
        state = None
        while state is None and recording in select.select([recording, server.stdout], [], [])[0]:
            state = json.loads(recording.readline().strip() or "{}").get("state")
        if state is not None:
            server.kill()
        error = server.stderr.read()
    os.remove(t.path("n1.jsonl"))
    check(state is not None or server.returncode == 1, f"exit code {server.returncode}: {error}")
    with open(t.path("n1.journal"), "rb") as f:
        return state, error, f.read()


def refuses(t, journal, position, case):
    state, error, after = boot(t, journal)
    check(state is None and after == journal, f"{case}: starts with {state}, or changes the file")
    check(f"n1.journal: the record at byte {position} is damaged" in error, f"{case}: {error}")


@pytest.mark.slow
@pytest.mark.long
def test_a_damaged_byte_anywhere_stops_the_server_and_the_journal_stays(t):
    start = 0
    for data, _, _ in RECORDS:
        for at in range(start, start + len(data)):
            for value in {JOURNAL[at] ^ 1, JOURNAL[at] ^ 0xFF, 0} - {JOURNAL[at]}:
                damaged = JOURNAL[:at] + bytes([value]) + JOURNAL[at + 1:]
                refuses(t, damaged, start, f"byte {at} is {value}")
        start += len(data)


def test_wider_damage_is_not_taken_for_a_torn_record(t):
    first, second, third = (data for data, _, _ in RECORDS[:3])
    overlong = second[:16] + b"checksum" + struct.pack("=I", 5000) + second[28:]
    refuses(t, first + overlong + third, 32, "checksum and length")
    overlong = second[:24] + struct.pack("=I", 5000) + second[28:]
    refuses(t, first + overlong + third[:20], 32, "a length, and then a torn record")
    refuses(t, first + bytes(len(second)) + third, 32, "zeros in the middle")
    refuses(t, first + second[:40] + bytes(len(second + third) - 40), 32, "zeros up to the end")
    refuses(t, first + third, 32, "a missing record")


@pytest.mark.slow
@pytest.mark.long
def test_a_journal_of_any_length_loses_only_its_torn_last_record(t):
    whole, term, index = 0, 0, 0
    for data, next_term, next_index in [*RECORDS, (b"?", None, None)]:
        for length in range(whole, whole + len(data)):
            state, error, after = boot(t, JOURNAL[:length])
            check(state and state["term"] == term and state["last"].startswith(f"{index}@"),
                  f"{length} bytes: {state} {error}")
            check(after == JOURNAL[:whole], f"{length} bytes became {len(after)}, not {whole}")
            check(("torn last record" in error) == (length > whole), f"{length} bytes: {error}")
        whole, term, index = whole + len(data), next_term, next_index


def test_zeros_after_a_power_loss_are_a_torn_record(t):
    long = JOURNAL + record(b"A", 3, 2, payload=b"x" * 400)
    for journal in (JOURNAL + bytes(4096), long[:512] + bytes(len(long) - 512)):
        state, error, after = boot(t, journal)
        check(state and state["last"] == "2@2" and after == JOURNAL, f"{state} {error}")
