"""The debugger takes what its screen shows."""

import json

import pytest
from debugger_runs import places, step, traced

LOST_SNAPSHOT = """cluster 3
elect n1
isolate n3
repeat 3
  propose n1 "add 1"
end
settle
snapshot n1
section "The snapshot is lost"
heal
heartbeat n1
settle until InstallSnapshot
drop n1 -> n3 InstallSnapshot
settle
expect n3 state "3"
"""
REPLACED = """cluster 3
elect n1
isolate n1
propose n1 "add 1"
elect n2
heal
converge
"""


def events(t, trace):
    return [json.loads(line) for line in t.lines(trace)[1:-1]]


def seq_of_line(t, trace, text):
    return next(e["seq"] for e in events(t, trace) if e.get("text", "").startswith(text))


@pytest.mark.parametrize(
    "position, fields",
    [
        ("event drop", {"kind": "drop"}),
        ("drop", {"kind": "drop"}),
        ("section", {"kind": "section"}),
        ("commit n1", {"kind": "commit", "node": "n1"}),
        ("AppendEntries", {"kind": "send", "type": "AppendEntries"}),
        ("sent AppendEntries", {"kind": "send", "type": "AppendEntries"}),
        ("n1 -> n2", {"kind": "send", "from": "n1", "to": "n2"}),
    ],
)
def test_a_breakpoint_stops_at_every_event_in_both_directions(t, position, fields):
    trace = traced(t, LOST_SNAPSHOT)
    wanted = [e["seq"] for e in events(t, trace) if fields.items() <= e.items()]
    assert len(wanted) > 1
    more = len(wanted) - 1
    forward = step(t, trace, f":break {position}", ":run", *[":continue"] * more).expect(0)
    assert places(forward)[1:] == wanted
    backward = step(t, trace, f":break {position}", "f", *[":reverse"] * len(wanted)).expect(0)
    assert places(backward)[2:] == wanted[::-1]


def test_a_count_is_the_same_as_so_many_commands(t):
    trace = traced(t, LOST_SNAPSHOT)
    stops = ":break drop", ":tbreak RequestVote", ":watch n1 commit", ":break 8", ":break #3"
    for start, command in ((":goto 1", ":continue"), ("f", ":reverse")):
        for count in 2, 5, 9, 40:
            counted = step(t, trace, *stops, start, f"{command} {count}", ":break")
            repeated = step(t, trace, *stops, start, *[command] * count, ":break")
            assert places(counted)[-1] == places(repeated)[-1]
            assert counted.out.rpartition("Queue")[2] == repeated.out.rpartition("Queue")[2]


def test_a_number_of_times_stops_once(t):
    trace = traced(t, LOST_SNAPSHOT)
    drops = [e["seq"] for e in events(t, trace) if e["kind"] == "drop"]
    found = places(step(t, trace, ":break drop >= 2 times", ":continue", ":continue"))
    assert found[1:] == [drops[1], len(events(t, trace))]


def test_a_declared_name_wins_over_a_kind(t):
    trace = traced(t, 'cluster 3\nelect n1\npropose n1 "add 1" as heal\nsettle\n')
    step(t, trace, ":until heal ok", ":print heal").expect(0, 'heal ok "1"')


def test_the_new_forms_work_in_every_command(t):
    trace = traced(t, LOST_SNAPSHOT)
    lines = ":watch n1.commit > n2.commit", ":watch n1.term", ":continue", ":continue"
    step(t, trace, *lines).expect(0, ["n1 term 0 -> 1", "n1.commit > n2.commit false -> true"])
    lines = (
        ":until n3.last<n1.last and n1.commit >= 2",
        ":print n1.commit",
        ":print n3.last < n1.last",
    )
    step(t, trace, *lines).expect(0, ["n1 commit 2\n", "true: n3 last 1 and n1 last 4"])


def test_a_mistake_gets_the_hint_of_a_scenario(t):
    result = step(t, traced(t, LOST_SNAPSHOT), ":break n2.voted_for == n1", ":break MsgApp")
    shown = result.out + result.err
    assert "  n2.voted_for == n1\n     ^\n  = write: n2 vote n1\n" in shown
    assert result.code == 2 and "= write: AppendEntries\n" in shown


def test_do_acts_before_the_command_that_is_shown_and_resume_skips_it(t):
    trace = traced(t, LOST_SNAPSHOT)
    lines = f":goto {seq_of_line(t, trace, 'drop')}", ":do deliver InstallSnapshot", ":resume"
    result = step(t, trace, *lines, ":save b.scenario")
    result.expect(0, ["skipped 'drop n1 -> n3 InstallSnapshot': no message", "\npassed ("])
    assert "# skipped" in t.read("b.scenario")
    t.wavetank("run", "b.scenario").expect(0, "1 expectation")


def test_resume_skips_only_the_impossible_rounds_of_a_loop(t):
    loop = 'cluster 3\nelect n1\npropose n1 "add 1"\nrepeat 2\ndrop AppendEntries\nend\n'
    trace = traced(t, loop + "expect queue 0\n")
    lines = (
        f":goto {seq_of_line(t, trace, 'drop')}",
        ":do drop n1 -> n2",
        ":resume",
        ":save b.scenario",
    )
    assert step(t, trace, *lines).expect(0, "\npassed (").out.count("skipped 'drop") == 1
    t.wavetank("run", "b.scenario").expect(0)


@pytest.mark.parametrize(
    "rest",
    [
        "expect n2 up",
        "await n2 last 5 within 1s",
        "settle until n2 last 5",
        'propose n2 "add 1" as w\nexpect w redirect',
        "drop n1 -> n3 TimeoutNow",
    ],
)
def test_resume_skips_no_expectation_and_no_line_that_failed_before(t, rest):
    trace = traced(t, f"cluster 3\nelect n1\nheartbeat n1\n{rest}\n")
    lines = f":goto {seq_of_line(t, trace, 'heartbeat')}", ":do crash n2", ":resume"
    step(t, trace, *lines).expect(0, "\nfailed: ", not_out="skipped")


def test_a_leader_shows_what_it_sends_next(t):
    trace = traced(t, LOST_SNAPSHOT)
    sending = "n1 next: n2 5, n3 5 (sending its snapshot up to 4; 0 bytes confirmed)\n"
    step(t, trace, ":until InstallSnapshot", ":print n1").expect(0, sending)
    step(t, trace, "f", ":print n2 next").expect(0, "n2 next: it is not a leader")


def test_an_entry_has_a_history(t):
    def deeds(entry):
        out = step(t, trace, f":print {entry}").expect(0).out
        return [line.split(None, 2)[2] for line in out.splitlines() if line.startswith("  E")]

    trace = traced(t, REPLACED)
    replaced = ["n1 appended it", "n1 removed it, to replace it", "n1 appended 2@2 in its place"]
    assert deeds("2@1") == replaced
    steps = ("appended it", "committed it", "applied it")
    assert sorted(deeds("2@2")) == sorted(f"n{i} {x}" for i in (1, 2, 3) for x in steps)
    step(t, trace, ":print 2@1").expect(0, '2@1 command "add 1" is not appended yet')
    assert step(t, trace, ":print 9@1").code == 2
