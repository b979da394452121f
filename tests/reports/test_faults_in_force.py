"""Reports, annotations, pictures and the debugger agree on faults and on what is durable."""

import json
import re
from pathlib import Path

import pytest

# n1 ends with 1@1 2@2 in memory, and 1@1 2@1 3@1 on its disk.
REPLACED = (
    'cluster 3; elect n1; isolate n1; propose n1 "add 1"; propose n1 "add 2"; elect n2; '
    "hold disk n1; heal; heartbeat n2; settle"
)
# The same, but a snapshot replaces them.
REPLACED_BY_SNAPSHOT = REPLACED.replace(
    "hold disk", 'propose n2 "add 3"; settle; snapshot n2; hold disk'
)
WRITE = 'propose n1 "add 1" as w; await w ok within 100ms'


def write(t, script):
    return t.write("x.scenario", script.replace("; ", "\n") + "\n")


def debug(t, script, *commands):
    keys = "".join(f"{command}\n" for command in (">", *commands))
    return t.wavetank("replay", "--step", write(t, script), stdin=keys).out


def why(t, script):
    """The explanation, and the steps."""
    return debug(t, script, ":why").split("Why it ")[-1].split("Causes")


def annotation(t, script):
    """Of the last line that has one."""
    out = t.wavetank("run", "--annotate", write(t, script)).out
    assert t.wavetank("run", "--annotate", t.write("y.scenario", out)).out == out
    return re.findall(r"  # (.*)", out)[-1]


@pytest.mark.parametrize(
    "more",
    ["hold disk n2; release disk n2", "hold persisted n2; release persisted n2",
     "corrupt disk n2 vote"],
)  # fmt: skip
def test_another_fault_of_the_disk_does_not_hide_a_slow_one(t, more):
    waits, _ = why(t, f"cluster 2; elect n1; disk n2 slow 1s; {more}; {WRITE}")
    assert "n2 has a slow disk (line 3)" in waits


def test_a_mode_of_a_disk_ends_the_previous_one(t):
    script = f"cluster 2; elect n1; disk n2 slow 1s; disk n2 full; hold disk n2; {WRITE}"
    waits, steps = why(t, script)
    assert "its disk is held (line 5)" in waits
    assert "slow" not in waits + steps
    waits, _ = why(t, script.replace("w ok", "n2 durable 2"))
    assert "slow" not in waits


def test_a_restart_ends_a_failing_application(t):
    script = "cluster 2; elect n1; fail app n2; crash n2; restart n2; hold disk n2; {}"
    waits, _ = why(t, script.format(WRITE.replace("w ok", "n2 applied 2")))
    assert "application" not in waits


def test_a_skipped_command_sets_no_fault(t):
    script = "cluster 3; tolerant; elect n1; hold n1 -> n2; hold n1 -> n2 n3; crash n2; {}"
    waits, _ = why(t, script.format('propose n1 "add 1"; settle; expect n3 last 3'))
    assert "line 5" not in waits and "n3 does not hear" not in waits


def test_a_command_that_fails_halfway_is_annotated_with_what_it_did(t):
    script = "cluster 4; tolerant; hold n1 -> n3; hold n1 -> n2 n3 n4"
    assert annotation(t, script) == "holding n1 -> n2; 1 skipped"


def test_a_hold_that_was_released_is_not_blamed(t):
    script = (
        'cluster 2; elect n1; propose n1 "add 1" as w; hold AppendEntries; hold #5; '
        "release AppendEntries; settle; expect w ok"
    )
    assert "is held (line 5)" in why(t, script)[0]


def test_a_loop_shows_each_fault_that_it_leaves_on_a_disk(t):
    loop = "cluster 2; repeat 1; disk n1 fail; disk n1 slow 1s; hold disk n1; end"
    assert annotation(t, loop) == "n1 disk slow disk held"


@pytest.mark.parametrize("script", [REPLACED, REPLACED_BY_SNAPSHOT], ids=["entries", "snapshot"])
def test_replaced_entries_are_not_durable(t, script):
    t.wavetank("run", write(t, f"{script}; expect n1 durable 1")).expect(0)
    assert re.search(r"n1 follower T2 last \d@2 durable 1 ", annotation(t, script))
    assert re.search(r"n1 +follower .* [23]@2 +1 ", debug(t, script).split("Queue")[-2])
    released = f"{script}; release disk n1; expect n1 durable at least 2"
    t.wavetank("run", write(t, released)).expect(0)


def test_a_report_and_a_picture_show_replaced_entries_as_not_durable(t):
    report = t.wavetank("run", "--logs", write(t, f"{REPLACED}; expect n1 durable 2"))
    report.expect(1, out=["found n1 durable 1", "Entry 2@2 is not durable on n1", "truncate"])
    assert "T2*" in t.read("out/logs/x.svg")


def test_the_debugger_stops_where_a_truncation_lowers_durable(t):
    out = debug(t, REPLACED, ":back n1 durable 3", ":until n1 durable 1")
    assert "n1  truncate from 2 on" in out.split("\nevent ")[-1]


def test_damage_limits_what_is_durable_on_a_crashed_server(t):
    script = 'cluster 2; tolerant; elect n1; propose n1 "add 1"; settle; corrupt disk n2 entry 2; '
    script += "crash n2"
    t.wavetank("run", write(t, f"{script}; expect n2 durable 1")).expect(0)
    assert re.search(r"n2 .* 1 +crashed", debug(t, script).split("Queue")[-2])


LOST_WRITE = 'propose n1 "add 1"; propose n1 "add 2"; propose n1 "add 3"'


@pytest.mark.parametrize(
    "script",
    [f"isolate n1; {LOST_WRITE}; elect n2; hold disk n1",
     f"isolate n1; {LOST_WRITE}; hold disk n1; elect n2",
     f"isolate n1; {LOST_WRITE}; hold persisted n1; elect n2",
     f"isolate n1; elect n2; {LOST_WRITE}; hold disk n1"],
)  # fmt: skip
def test_a_failed_request_is_not_blamed_on_a_later_fault(t, script):
    whole = (f"cluster 3; elect n1; {script}; heal; heartbeat n2; settle; "
             "crash n2 n3; expect n1 commit 9")  # fmt: skip
    t.write("x.scenario", whole.replace("; ", "\n") + "\n")
    t.wavetank("run", "x.scenario").expect(1)
    # `run` may leave the cut out, because n1 commits no ninth entry without it either.
    trace = Path(t.path("out/json/x.trace.jsonl"))
    last = json.loads(trace.read_text("utf-8").splitlines()[-2])["seq"]
    waits = t.wavetank("replay", str(trace), "--at", str(last)).out
    assert "while it was open, n1 could not reach n2 and n3 (cut, line 3)." in waits


def test_a_failed_request_is_not_blamed_on_a_disk_that_its_commit_did_not_wait_for(t):
    waits, _ = why(t, f"cluster 3; elect n1; hold disk n1; isolate n1; {LOST_WRITE}; elect n2; "
                      "heal; heartbeat n2; settle; expect n1 durable 2")  # fmt: skip
    assert "while it was open, n1 could not reach n2 and n3 (cut, line 4)." in waits


@pytest.mark.parametrize(
    ("fault", "end", "step"),
    [("hold persisted n2", "release persisted n2", "disk held, persisted (line 3)"),
     ("hold disk n2", "release disk n2", "disk held (line 3)"),
     ("disk n2 slow 1ms", "disk n2 ok", "disk slow (line 3)")],
)  # fmt: skip
def test_a_fault_of_a_disk_that_has_only_come_earlier_is_no_step(t, fault, end, step):
    earlier = f'{fault}; propose n1 "add 2"; advance 20ms; {end}'
    steps = why(t, f"cluster 2; elect n1; {earlier}; disk n2 slow 1s; {WRITE}")[1]
    assert step not in steps and "disk slow (line 7)" in steps


def test_a_heartbeat_that_has_just_left_does_not_hide_a_slow_reply(t):
    waits, _ = why(t, f"cluster 2; elect n1; link n2 -> n1 latency 5s; {WRITE}")
    assert "The AppendEntriesReply from n2 is still in flight (link latency, line 3)." in waits


def test_a_lossy_link_to_a_voter_that_could_complete_the_quorum_is_named(t):
    links = "link n1 -> n2 loss 100%; link n3 -> n1 latency 5s"
    waits, _ = why(t, f"cluster 3; elect n1; {links}; {WRITE}")
    assert "(lossy link, line 3)" in waits
    assert "(link latency, line 4)" in waits


@pytest.mark.parametrize(
    "faults",
    ["crash n3; pause n2; cut n1 <-> n2", "link n1 -> n2 loss 100%; link n3 -> n1 latency 5s",
     "hold n1 -> n2; disk n3 slow 1s", "hold AppendEntriesReply", "fail app n1; isolate n2"],
)  # fmt: skip
def test_each_proven_cause_of_a_wait_is_among_the_steps(t, faults):
    waits, steps = why(t, f"cluster 3; elect n1; {faults}; {WRITE}")
    lines = set(re.findall(r"without line (\d+)", waits))
    assert "3" in lines or "4" in lines
    assert lines <= set(re.findall(r"line (\d+)\)", steps))
