"""A gzipped trace gives what the plain one gives, wherever a trace is taken."""

import gzip
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from harness import PROGRAM, check
from recorded import jsonl, record

PLAIN = "out/json/x.trace.jsonl"
PACKED = "packed/x.trace.jsonl.gz"
ELECTION = "cluster 3\nelect n1\n"


def run_and_pack(t):
    t.wavetank("run", t.scenario("x.scenario", ELECTION)).expect(0)
    text = t.read(PLAIN).encode()
    t.write(PACKED, gzip.compress(text))
    return text


def written(t, *command):
    """The files that a command writes to the folder `to`."""
    folder = Path(t.path("to"))
    shutil.rmtree(folder, ignore_errors=True)
    t.wavetank(*command).expect(0, not_err="warning")
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


@pytest.mark.slow
@pytest.mark.parametrize(
    "command", ["render --out to", "page --out to/x.html", "docs --out to --from"]
)
def test_the_same_files_are_written(t, command):
    run_and_pack(t)
    expected = written(t, *command.split(), PLAIN)
    check(expected, "nothing was written")
    shutil.copy(t.path(PACKED), t.path("out/json"))  # as after gzip -k
    for given in (PACKED, "packed", "out/json"):
        check(written(t, *command.split(), given) == expected, given)


def test_it_is_checked_replayed_and_compared(t):
    run_and_pack(t)
    t.wavetank("check", "packed").expect(0, out="1 file checked")
    t.wavetank("replay", PACKED).expect(0, out="the same again")
    t.wavetank("diff", PLAIN, PACKED).expect(0)
    t.wavetank("run", PACKED).expect(0, out="1 passed")
    t.wavetank(PACKED).expect(2, err="replay --step")
    t.wavetank("page", "--out", PACKED, PLAIN).expect(2, err="is a trace")


@pytest.mark.slow
def test_the_trace_of_a_library_is_drawn_into_one_file_and_debugged(t):
    engine = "--engine", "python3 mine/main.py"
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    t.wavetank("run", *engine, t.scenario("x.scenario", ELECTION + "expect n2 leader\n")).expect(1)
    t.write(PACKED, gzip.compress(t.read(PLAIN).encode()))
    os.remove(t.path("x.scenario"))
    t.wavetank("render", PLAIN, "-o", "plain.svg").expect(0)
    t.wavetank("render", PACKED, "-o", "packed.svg").expect(0)
    check(t.read("packed.svg") == t.read("plain.svg"), "the pictures differ")
    keys = "f\n:do elect n2\n:resume\n"
    session = t.wavetank("replay", "--step", *engine, PACKED, stdin=keys)
    session.expect(0, out="passed (1 expectation")


def test_members_and_padding_come_through_a_pipe(t):
    text = run_and_pack(t)
    packed = gzip.compress(text[:100]) + gzip.compress(text[100:]) + bytes(512)
    done = subprocess.run([PROGRAM, "replay", "-"], input=packed, capture_output=True, check=True)
    check(b"the same again" in done.stdout, done)


def test_a_recording_is_merged_and_names_its_outputs_without_gz(t):
    lines = [{"format": "wavetank-trace/1", "node": "a", "nodes": ["a"]}]
    lines += [{"at_us": 1, "kind": "term", "to": 1}]
    t.wavetank("merge", t.write("a.jsonl.gz", gzip.compress(jsonl(lines).encode()))).expect(0)
    text = t.read(record(t, [("a", "term", {"to": 1})]))
    t.write("night.trace.jsonl.gz", gzip.compress(text.encode()))
    t.wavetank("render", "--csv", "night.trace.jsonl.gz").expect(0)
    check(t.exists("out/csv/night.csv"), os.listdir(t.path("out/csv")))


def test_a_golden_trace_is_compared_and_stays_gzipped(t):
    text = run_and_pack(t)
    golden = ("run", "--golden", "packed", "x.scenario")
    t.wavetank(*golden).expect(0)
    t.scenario("x.scenario", "cluster 3\nelect n2\n")
    t.wavetank(*golden).expect(1, out=f"differs from the golden trace {PACKED}")
    t.wavetank(*golden, "--bless").expect(0)
    check(os.listdir(t.path("packed")) == ["x.trace.jsonl.gz"], "there is a second golden trace")
    plain = re.sub(r',"file_checksum":"\w+"', "", t.read(PLAIN))
    check(gzip.decompress(Path(t.path(PACKED)).read_bytes()).decode() == plain, "blessed")
    t.write(PACKED, gzip.compress(text)[:-20])
    t.wavetank(*golden).expect(1, out="this gzip file is truncated")
    notes = gzip.compress(b"my notes\n")
    t.write(PACKED, notes)
    check(t.wavetank(*golden, "--bless").code != 0, "it was blessed")
    check(Path(t.path(PACKED)).read_bytes() == notes, "another file was replaced")
