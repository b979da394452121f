"""The paragraph "Why it waits", and the form of reports.

tests/golden/waiting.txt holds the cases: a scenario on one line, then its explanation.
"""

import json
import re
import shlex
import sys
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, check, craft_plugin, golden, needs_bugs
from stuck_runs import paragraph, verify

CASES = dict(
    re.findall(
        r"^(\w+): (.*)$", Path(ROOT, "tests/golden/waiting.txt").read_text("utf-8"), re.MULTILINE
    )
)
EXAMPLE = [
    "n2 is down (line 6).",
    "n3 does not hear n1 (cut, line 5).",
    "No side has a majority (n1 | n3); a quorum is 2 of 3.",
]
TRACE = "out/json/x.trace.jsonl"


def run(t, script, *args, **options):
    t.write("x.scenario", script.replace("; ", "\n") + "\n")
    return t.wavetank("run", "x.scenario", *args, **options)


@pytest.mark.slow
def test_each_case_has_its_explanation(t):
    text = ""
    for name, script in CASES.items():
        lines = paragraph(run(t, script, "--no-trace").expect(1).out)
        text += f"{name}: {script}\n" + "".join(f"  {line}\n" for line in lines or ["(no wait)"])
    golden("waiting.txt", text)


@pytest.mark.slow
def test_a_stored_trace_gives_the_same_explanation(t):
    for name in (
        "one_way_cut",
        "undelivered",
        "held_link_and_disk",
        "newcomer",
        "application",
        "never",
    ):
        report = run(t, CASES[name]).out
        seq = re.search(r"--at (\d+)", report)[1]
        for command in (["replay", "--at", seq], ["check"]):
            out = t.wavetank(*command, TRACE).expect(0).out
            check(paragraph(out) == paragraph(report.split("Nodes after")[0]), out)


def test_a_server_that_answers_without_progress_is_named(t):
    needs_bugs(t)
    script = "cluster 3; bug probe_stuck; preset elected n1; isolate n3; propose n1 'add 1'; "
    script += "settle; snapshot n1; propose n1 'add 1'; settle; heal; await n3 last 3 within 2s"
    lines = paragraph(run(t, script.replace("'", '"'), "--no-trace").expect(1).out)
    check(lines[-1].startswith("n1 sent the same InstallSnapshot to n3 40 times"), lines)


def test_writes_that_spoil_a_transfer_are_named(t):
    needs_bugs(t)
    script = "cluster 2; bug transfer_takes_writes; preset elected n1; transfer n1 -> n2 as t; "
    script += 'repeat 50; propose n1 "add 1" as w; expect w pending or w refused; advance 4ms; '
    script += "end; await t ok within 1s"
    run(t, script, "--no-trace").expect(1, out="more entries during the transfer")


def test_a_read_index_beyond_the_leaders_log_is_named(t):
    needs_bugs(t)
    script = 'cluster 2; bug no_noop; preset elected n2; read n1 "get" as r; await r ok within 1s'
    lines = paragraph(run(t, script, "--no-trace").expect(1).out)
    check(lines[-1] == "The leader n2 has no entry 1.", lines)


def test_another_engine_gets_the_same_explanation(t):
    out = run(t, CASES["one_way_cut"], "--engine", craft_plugin()).expect(1).out
    check(paragraph(out) == EXAMPLE, out)


@pytest.mark.slow
@pytest.mark.long
def test_the_named_lines_alone_keep_random_runs_stuck(t):
    check(*verify([PROGRAM, "run"], count=120, seed=24, seconds=3))


def check_recorded(t, script, kinds="term vote role append commit send deliver"):
    """Checks the run as its servers would record it: without faults, causes and disks."""
    run(t, script)
    header, *events, _ = map(json.loads, t.lines(TRACE))
    lines = [{key: header[key] for key in ("format", "nodes")}]
    hidden = {"section", "line", "cause", "causes", "state", "why", "ignored"}
    for event in events:
        if event["kind"] in kinds.split():
            lines.append({k: v for k, v in event.items() if k not in hidden} | {"seq": len(lines)})
    t.write("r.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
    return t.wavetank("check", "r.jsonl")


@pytest.mark.slow
def test_check_explains_a_recording_that_ends_stuck(t):
    write = 'propose n1 "add 1"; advance 2s'
    for script, wanted in {
        "crash n2; cut n1 -> n3; advance 3s": ["n2 is silent", "to n3 never arrived"],
        f"elect n1; crash n2 n3; {write}": ["2@1 is stored only on n1", "n2 and n3 are silent"],
        f"elect n1; cut n2 n3 -> n1; {write}": "from n2 and n3 never arrived",
        f"option pre_vote on; elect n1; cut n1 -> n3; {write}": "n3 lacks entry 2@1",
        f"elect n1; remove n3; settle; crash n2; {write}": "a quorum is 2 of the voters n1 and n2",
        "option latency 400ms; advance 5s": "replies come after their campaigns have ended",
        "elect n1; advance 70s; crash n1 n2; advance 3s": "n1 and n2 are silent",
    }.items():
        check_recorded(t, "cluster 3; " + script).expect(0, out="Why it waits").expect(
            0, out=wanted
        )
    t.wavetank("check", "--quiet", "r.jsonl").expect(0, not_out="Why it waits")


def test_a_recording_without_config_events_has_its_members_in_its_entries(t):
    script = 'cluster 3; elect n1; remove n3; settle; crash n2; propose n1 "add 1"; advance 2s'
    kinds = "term vote role append truncate commit apply send deliver"
    check_recorded(t, script, kinds).expect(0, out="a quorum is 2 of the voters n1 and n2")


def test_a_leader_that_waits_for_its_own_disk_is_named(t):
    """The built-in core commits without the leader's disk, but etcd does not."""
    script = 'cluster 3; elect n1; hold disk n1; propose n1 "add 1"; settle until n1 commit 2'
    run(t, script).expect(0)
    lines = t.lines(TRACE)
    end = max(i for i, line in enumerate(lines) if '"kind":"commit"' in line)
    failed = {key: json.loads(lines[end])[key] for key in ("seq", "at_us", "section", "line")}
    failed |= {"cause": 0, "node": "", "kind": "expect", "passed": "no"}
    failed |= {"condition": "n1 commit 2", "actual": "n1 commit 1"}
    t.write(TRACE, "\n".join([*lines[:end], json.dumps(failed), ""]))
    shown = t.wavetank("replay", "--at", str(end), TRACE)
    check("n1 cannot write: its disk is held (line 3)." in paragraph(shown.out), shown.story())


def test_a_recording_without_messages_is_explained_as_far_as_it_goes(t):
    for script, wanted in {
        "elect n1; crash n1 n2; advance 3s": "n1 and n2 are silent",
        "timeout n1; timeout n2; timeout n3": "the others had voted for themselves",
        "isolate all; advance 9s": "The cause is unknown.",
    }.items():
        check_recorded(t, "cluster 3; " + script, "term vote role").expect(0, out=wanted)


@pytest.mark.slow
def test_a_recording_that_stops_in_the_middle_of_its_work_is_not_stuck(t):
    for script in (
        "advance 3s",
        "timeout n1",
        'elect n1; advance 3s; propose n1 "add 1"',
        'elect n1; advance 3s; repeat 9; propose n1 "add 1"; end',
        'elect n1; crash n3; propose n1 "add 1"; advance 3s',
        "elect n1; crash n1; await leader within 3s",
    ):
        check_recorded(t, "cluster 3; " + script).expect(0, not_out="stuck")


def cut_before(t, script, kind, **fields):
    """The report as if the engine had done nothing from the last such event on."""
    run(t, script).expect(0)
    header, *events, _ = map(json.loads, t.lines(TRACE))
    end = max(e["seq"] for e in events if e["kind"] == kind and fields.items() <= e.items())
    failed = {key: events[end - 1][key] for key in ("seq", "at_us", "section", "line")}
    failed |= {"cause": 0, "node": "", "kind": "expect", "passed": "no"}
    failed |= {"condition": "r ok", "actual": "r pending"}
    t.write(
        "cut.jsonl", "".join(json.dumps(e) + "\n" for e in [header, *events[: end - 1], failed])
    )
    return t.wavetank("replay", "--at", str(end), "cut.jsonl").out


@pytest.mark.slow
def test_a_pending_request_is_followed_as_far_as_it_got(t):
    read, transfer = 'read n2 "get" as r', "transfer n1 -> n2 as r"
    for request, kind, fields, wanted in (
        (read, "send", {"type": "ReadIndex"}, "n2 has not forwarded it."),
        (read, "send", {"type": "ReadIndexReply"}, "n2 forwarded it to n1, which has not replied."),
        (read, "send", {"type": "ReadIndexReply"}, "a quorum (n1 and n2) has accepted n1"),
        (read, "response", {}, "has applied that index, but has not answered the read."),
        ('read n1 "get" as r', "response", {}, "a quorum (n1 and n2) has accepted n1"),
        ('propose n1 "add 1" as r', "append", {"node": "n1"}, "n1 has appended no entry for it."),
        ('propose n1 "add 1" as r', "response", {}, "committed and applied its entry, at index 2"),
        (transfer, "send", {"type": "TimeoutNow"}, "no TimeoutNow to n2, which has its whole log"),
    ):
        out = cut_before(t, f"cluster 2; elect n1; {request}; settle", kind, **fields)
        check(wanted in " ".join(paragraph(out)) and "must confirm" not in out, (wanted, out))
    out = cut_before(t, f"cluster 2; elect n1; {read}; settle", "response")
    steps = re.findall(r"deliver #\d+ (\w+)", out.split("How it came")[1].split("Nodes after")[0])
    check(steps == ["ReadIndex", "AppendEntries", "AppendEntriesReply", "ReadIndexReply"], out)


# The Python example, which refuses each proposal with the reason in its argument.
REFUSING = f"""
import sys
sys.path.insert(0, {ROOT + "/sim/engines/examples/python"!r})
import main, wavetank

class Server(main.Server):
    def propose(self, *arguments):
        return sys.argv[1]

wavetank.run(wavetank.About("refusing", "1", main.MESSAGES, cannot=("applied",)), Server)
"""


@pytest.mark.slow
@pytest.mark.long
def test_a_reason_that_the_trace_contradicts_is_not_stated_as_a_fact(t):
    for reason, wanted in {
        "log_full": "the log of n1 had 1 entry, and no log_max is set",
        "not_leader": "n1 was the leader of term 1",
        "no_leader_yet": "n1 was the leader of term 1",
        "transferring": "n1 had reported no transfer in progress",
        "change_in_progress": "n1 had applied every membership change in its log",
        "not_caught_up": "the request names no node that must catch up",
    }.items():
        engine = shlex.join([sys.executable, "-B", t.write("refusing.py", REFUSING), reason])
        script = 'cluster 3; elect n1; crash n3; propose n1 "add 1" as w; expect w ok'
        lines = paragraph(run(t, script, "--engine", engine).expect(1).out)
        doubt = f"That is the engine's reason, but {wanted}."
        check(lines[1:] == [doubt], lines)


def violation(t):
    return next(e for e in map(json.loads, t.lines(TRACE)) if e.get("kind") == "violation")


@pytest.mark.slow
def test_a_violation_is_stated_once_and_names_its_request(t):
    needs_bugs(t)
    named = set()
    for path in sorted(Path(ROOT, "scenarios/bugs").glob("*.scenario")):
        text, found = re.subn(
            r'expect violation "(linearizable|exactly once|acknowledged)"',
            "",
            path.read_text("utf-8"),
        )
        if not found:
            continue
        out = t.wavetank("run", t.write("x.scenario", text)).expect(1).out
        v = violation(t)
        check(re.search(rf"error: .*{v['invariant']}.* violated: ", out), out)
        check([out.count(v[part]) for part in ("one", "other", "cite")] == [1, 1, 1], out)
        for name in re.findall(r"request '(\w+)'", v["one"] + v["other"]):
            check(f" as {name}" in text, out)
            named.add(v["invariant"])
    check(named == {"linearizable", "exactly once", "acknowledged"}, named)


@pytest.mark.slow
def test_a_report_fits_the_width_and_loses_no_word(t):
    script = "cluster 5; option pre_vote on; elect n1; cut n1 <-> n3 n4; crash n5; "
    script += "await n3 leader within 2s"
    folder = ["--out", "a b"]
    words = set(run(t, script, *folder).out.split("What next")[0].split())
    for columns in (50, 80):
        out = run(t, script, *folder, env={"COLUMNS": str(columns)}).out
        check(max(map(len, out.splitlines())) <= columns, out)
        check(set(out.split("What next")[0].split()) == words, out)
        command = re.search(r"show the state +wavetank (.*)", out.replace("\\\n", ""))[1]
        t.wavetank(*shlex.split(command)).expect(0, out="Why it waits")
