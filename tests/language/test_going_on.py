"""Lines may follow `expect violation`.  The run then goes on, and no invariant is checked."""

import json
import re
from pathlib import Path

import pytest
from harness import ROOT

pytestmark = pytest.mark.usefixtures("planted_bugs")

START = """cluster 3
bug vote_twice
cut n1 <-> n2
timeout n1
timeout n2
settle
"""
EXPECT = 'expect violation "Election Safety"\n'
HARM = 'propose n1 "add 1"\npropose n2 "add 100"\nsettle\nexpect n1 n2 leader term 1\n'
STORY = START + EXPECT + HARM
UNCHECKED = "invariants were not checked after the violation in line 6"
CANNOT = "cannot go on after the violation: "
TRACE = "out/json/x.trace.jsonl"


def run(t, text, *options):
    return t.wavetank("run", t.write("x.scenario", text), *options)


def events(t):
    return [e for e in map(json.loads, t.lines(TRACE)) if "seq" in e and "kind" in e]


def bundled(name):
    """A bundled scenario without the expectations that hold only without its bug."""
    text = Path(ROOT, "scenarios/bugs", f"{name}.scenario").read_text("utf-8")
    return re.sub(r"^ *expect (?!violation).*\n", "", text, flags=re.M)


@pytest.mark.parametrize("options", [[], ["--seeds", "1..3"], ["--keep-going"]])
def test_the_verdict_says_from_where_on_nothing_was_checked(t, options):
    run(t, STORY, *options).expect(0, out=[UNCHECKED, "Election Safety is violated, as expected"])


def test_the_events_up_to_the_violation_are_those_of_a_run_that_stops(t):
    run(t, START + EXPECT).expect(0, not_out="not checked")
    stopped = events(t)[:-1]
    run(t, STORY).expect(0)
    assert stopped[-1]["kind"] == "violation" and events(t)[: len(stopped)] == stopped
    assert [e["kind"] for e in events(t)].count("violation") == 1


def test_the_lines_before_it_run_only_if_lines_follow_it(t):
    wrong = "expect n3 leader\nheal\n"
    advice = "to run them, put `expect violation` before them"
    run(t, START + wrong + EXPECT).expect(0, out=["lines 7-8 never ran", advice])
    run(t, START + wrong + EXPECT + "settle\n").expect(1, out="line 7: expected n3 leader")


def test_lines_that_tolerant_has_skipped_get_no_such_advice(t):
    text = START.replace("cut", "tolerant\nresume n1\ncut") + EXPECT
    run(t, text).expect(0, out="line 4 never ran", not_out="to run")


def test_the_violation_must_have_come_by_its_line(t):
    early = START.replace("settle\n", "") + EXPECT + "settle\n"
    run(t, early).expect(1, out=["line 6:", "no invariant was violated"], not_out="not checked")


def test_another_invariant_still_stops_the_run(t):
    text = START + 'expect violation "Log Matching"\n' + HARM
    run(t, text).expect(1, out="line 6: Election Safety is violated", not_out="not checked")
    assert events(t)[-1]["kind"] == "violation"


def test_a_second_violation_cannot_be_expected(t):
    text = STORY + 'expect violation "Log Matching"\n'
    run(t, text).expect(2, err=["x.scenario:12:1", "only one violation"])


def test_a_deferred_finding_is_raised_at_the_line_and_judged_again_by_check(t):
    text = bundled("heartbeat_unchecked").replace("  settle\n", "  deliver n1 -> n2\n")
    run(t, text + "settle\nisolate n1\nelect n2\nheal\nadvance 300ms\n").expect(0)
    kinds = [e["kind"] for e in events(t)]
    assert kinds.count("violation") == 1 and kinds[kinds.index("violation") + 1] == "expect"
    t.wavetank("check", TRACE).expect(0, out='"Committed stays" violated, as its scenario expects')


@pytest.mark.parametrize(
    "line", ["expect n1 follower", "await n3 crashed within 10ms", "resume n1"]
)
def test_the_report_of_a_later_failure_names_the_violation_first(t, line):
    out = run(t, STORY + line + "\n").expect(1, out=UNCHECKED, not_out="possibly unrelated").out
    assert 0 < out.index("Election Safety is violated") < out.index("x.scenario:12:1: error")
    assert re.search(r"show the state .* --at (\d+)", out)[1] == str(events(t)[-1]["seq"])
    assert "--waive" not in out


@pytest.mark.parametrize("bug", ["chunk_twice", "leader_drops"])
@pytest.mark.usefixtures("plugin_crashes")
def test_a_run_that_cannot_go_on_says_so(t, bug):
    result = run(t, bundled(bug) + 'load "add 1" every 10ms\nadvance 2s\n')
    result.expect(1, out=[CANNOT, "It requires `"], not_out="bug in wavetank")
    assert result.err == ""
    t.wavetank("render", "--text", TRACE).expect(0)
    t.wavetank("replay", TRACE).expect(0)


@pytest.mark.usefixtures("plugin_crashes")
def test_the_scenarios_after_one_that_cannot_go_on_still_run(t):
    t.write("a.scenario", bundled("leader_drops") + "advance 2s\n")
    t.write("b.scenario", STORY)
    t.wavetank("run", "-j1", "a.scenario", "b.scenario").expect(
        1, out=[CANNOT, "1 passed, 1 failed"]
    )


@pytest.mark.slow
@pytest.mark.usefixtures("plugin_crashes")
def test_every_bundled_violation_goes_on_or_says_that_it_cannot(t):
    for path in Path(ROOT, "scenarios/bugs").glob("*.scenario"):
        if "expect violation" in bundled(path.stem):
            t.write(f"s/{path.name}", bundled(path.stem) + 'load "add 1" every 50ms\nadvance 1s\n')
    out = t.wavetank("run", "--no-trace", "s").out
    failed = re.findall(r"^failed .*", out, re.M)
    assert all(CANNOT in line for line in failed) and len(failed) < 5, out
    assert len(re.findall(r"^passed .* not checked after", out, re.M)) > 50


def test_a_settle_without_end_recommends_advance(t):
    text = (
        STORY.replace("cut", "option settle_limit 20\ncut")
        + "repeat 15\nheartbeat n1\nend\nsettle\n"
    )
    run(t, text).expect(1, out=[CANNOT, "advance 100ms"])


def test_no_write_is_called_lost_after_the_violation(t):
    """Both proofs of a loss rest on the invariants."""
    text = START + EXPECT + 'propose n2 "add 100" as w\nheal\nelect n3\npropose n3 "add 1"\n'
    run(t, text + "advance 500ms\nexpect not w pending\n").expect(0)
    [answer] = [e for e in events(t) if e["kind"] == "response" and e.get("name") == "w"]
    assert answer["status"] == "timeout"


def test_logs_that_differ_in_applied_entries_are_not_equal(t):
    text = """cluster 4
bug half_is_quorum
partition n1 n2 | n3 n4
timeout n1
timeout n3
settle
expect violation "Election Safety"
propose n1 "add 1"
propose n3 "add 100"
advance 200ms
expect n1 n2 state "1" and n3 n4 state "100"
expect not logs equal
"""
    run(t, text).expect(0)


def test_every_order_goes_on_too(t):
    text = START.replace("settle", "deliver 2") + EXPECT + "settle\n"
    run(t, text + "expect n1 n2 leader\n", "--every-order").expect(0, out=UNCHECKED)
    run(t, text + "expect n3 follows n1\n", "--every-order").expect(1, out="found n3 follows n2")


def test_an_order_that_cannot_go_on_fails_also_if_a_delivery_ends_it(t):
    text = """cluster 3; option snapshot_chunk 15; bug chunk_twice; preset elected n1; isolate n3
        propose n1 "add 1"; settle; snapshot n1; heal; heartbeat n1
        settle until message n1 -> n3 InstallSnapshot offset 0; duplicate n1 -> n3 InstallSnapshot
        settle; expect violation "application"; propose n1 "add 1"; settle"""
    run(t, text.replace("; ", "\n"), "--every-order").expect(1, out=CANNOT)


def test_a_stored_run_replays_and_is_judged_up_to_its_violation(t):
    run(t, STORY + "heal\nadvance 500ms\n").expect(0)
    t.wavetank("replay", TRACE).expect(0)
    t.wavetank("check", TRACE).expect(0, out=["Election Safety", "not judged: all that follows"])


def test_each_line_after_the_violation_is_annotated_with_its_own_effects(t):
    lines = run(t, STORY, "--annotate").expect(0).out.splitlines()
    assert "VIOLATION" in lines[5] and "last 2@1" not in lines[5]
    assert lines[8].endswith("# n2 last 2@1")


def test_the_debugger_branches_after_the_line_and_explains_why_not_before(t):
    run(t, STORY).expect(0)
    [violation] = [e["seq"] for e in events(t) if e["kind"] == "violation"]
    cases = (violation + 4, 2, "without its `expect violation`"), (len(events(t)), 0, "resume]")
    for seq, code, said in cases:
        commands = f":goto {seq}\n:do crash n3\n:resume\n"
        t.wavetank("replay", "--step", TRACE, stdin=commands).expect(code, out=said)


@pytest.mark.slow
def test_a_failure_after_the_violation_can_be_shrunk_and_reached(t):
    t.write("x.scenario", STORY + 'expect n3 state "1"\n')
    t.wavetank("shrink", "x.scenario").expect(1, out='expected n3 state "1"')
    assert EXPECT in t.read("found/x-shrunk.scenario")
    t.wavetank("run", "--reach", "x.scenario").expect(0, out=["reached", UNCHECKED])


@pytest.mark.slow
@pytest.mark.usefixtures("plugin_crashes")
def test_searches_survive_a_run_that_cannot_go_on(t):
    t.write("x.scenario", bundled("leader_drops") + "advance 2s\n")
    t.wavetank("shrink", "x.scenario").expect(1, out="found  " + CANNOT)
    t.wavetank("run", "--every-order", "x.scenario").expect(1, out=CANNOT)


@pytest.mark.parametrize(
    ("text", "field"),
    [
        (STORY, ":Invariants: not checked after the violation"),
        ('cluster 3\noption waive "two_votes"\nelect n1\n', ":Waived rules: two_votes"),
    ],
)
def test_a_generated_page_says_what_was_not_checked(t, text, field):
    t.wavetank("docs", t.write("x.scenario", text)).expect(0)
    assert field in t.lines("out/rst/x.rst")
