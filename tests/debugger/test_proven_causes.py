"""A failure's causes are those that reruns prove, wherever they are shown.

tests/claims/test_proof_claims.py judges the sentences themselves."""

import json
import re

import pytest
from hosted_library import built_engine
from screens import last_frame

pytestmark = pytest.mark.usefixtures("planted_bugs")

OLD_CRASH = (
    "cluster 5; bug new_term_truncates; option pre_vote on; elect n1; "
    'load "add 1" every 40ms; advance 100ms; crash n4; advance 100ms; restart n4; '
    "advance 100ms; isolate n1; advance 1s"
)
STALE_READ = (
    "cluster 3; bug read_unconfirmed; preset elected n3; crash n2; restart n2; heartbeat n3; "
    'settle; isolate n3; elect n1; read n3 "get"'
)
HIDDEN_BY_PAUSE = (
    "cluster 3; elect n1; isolate n1; advance 600ms; heal; advance 200ms; pause n1; "
    "advance 30ms; expect n2 follows n1"
)
WRITE = 'propose n1 "add 1" as w; settle; expect w ok'
IGNORED = (
    'cluster 3; elect n1; ignore n1 -> n3 AppendEntries "stuck"; propose n1 "add 7" as w; '
    "skew n2 +20ms; await n3 has w within 100ms"
)
TRACE = "out/json/x.trace.jsonl"


def write(t, script, name="x.scenario"):
    return t.write(name, script.replace("; ", "\n") + "\n")


def run(t, script, *options):
    return t.wavetank("run", *options, write(t, script))


def dotted_lines(t, path):
    """The heading of the debugger's script, and its lines with a dot."""
    screen = last_frame(t, (120, 50), "", path)
    heading = re.search(r"Script (• [a-z ]+[a-z])?", screen)[1]
    return heading, [int(x) for x in re.findall(r"^[> ]?• ?( ?\d+) [a-z]", screen, re.M)]


@pytest.mark.slow
def test_an_earlier_fault_is_no_cause_in_the_report_or_the_debugger(t):
    r = run(t, OLD_CRASH).expect(1, out="only 1 of its 2 faults:\n   11  isolate n1\n")
    r.expect(1, out="Shortest form", not_out=["(line 7)", "(line 9)", "shorten it"])
    assert dotted_lines(t, TRACE) == dotted_lines(t, "x.scenario") == ("• led to the failure", [11])


def test_the_pictures_mark_the_cause_and_not_the_needless_fault(t):
    drawn = run(t, STALE_READ, "-q", "--text").expect(1).out
    rendered = t.wavetank("render", "--text", TRACE).expect(0).out
    assert rendered in drawn
    marked = "".join(x for x in rendered.splitlines() if "•" in x and "connected" not in x)
    assert "n3" in marked and re.search("isolate|cut", marked)
    assert "crash" in rendered and not re.search("crash|restart", marked)


def test_the_proof_changes_no_byte_of_the_trace(t):
    run(t, STALE_READ, "-q").expect(1, not_out="its 2 faults")
    without = t.read(TRACE)
    run(t, STALE_READ).expect(1, out="its 2 faults")
    assert t.read(TRACE) == without


def test_replay_and_why_give_the_causes_of_the_report(t):
    paragraph = "It fails in the same way with only 1 of its 2 faults:\n    8  isolate n3\n"
    run(t, STALE_READ).expect(1, out=paragraph)
    last = str(json.loads(t.lines(TRACE)[-1])["events"])
    t.wavetank("replay", "--at", last, TRACE).expect(0, out=paragraph)
    t.wavetank("replay", "--step", TRACE, stdin="f\n:why\n").expect(0, out=paragraph)


@pytest.mark.parametrize("change", ["no scenario", "another scenario"])
def test_without_reruns_nothing_led_to_the_failure(t, change):
    run(t, STALE_READ, "-q")
    header, *rest = t.lines(TRACE)
    header = json.loads(header)
    if change == "no scenario":
        del header["source"]
    else:
        header["source"][0]["text"] = header["source"][0]["text"].replace("settle", "converge")
    t.write("y.trace.jsonl", "\n".join([json.dumps(header), *rest]) + "\n")
    shown = last_frame(t, (120, 50), "", "y.trace.jsonl")
    shown += t.wavetank("render", "--text", "y.trace.jsonl").expect(0).out
    assert "led to the failure" not in shown and "its 2 faults" not in shown


def test_a_fault_that_changes_nothing_loses_its_mention(t):
    run(t, IGNORED, "-q").expect(1, out="line 5")
    run(t, IGNORED).expect(1, out="\nIt passes without line 3.\n", not_out="line 5")
    assert dotted_lines(t, TRACE) == ("• led to the failure", [3])


def test_if_nothing_is_proven_the_reason_keeps_its_lines(t):
    script = f"cluster 5; elect n1; crash n2; crash n3; crash n4; crash n5; {WRITE}"
    run(t, script).expect(1, out="3, 4, 5 and 6", not_out="It passes")
    assert dotted_lines(t, TRACE) == ("• named in the reason", [3, 4, 5, 6])


@pytest.mark.parametrize("later", ["expect n2 crashed", "drop n2 -> n1", "hold n1 -> n2"])
def test_the_whole_file_must_pass(t, later):
    run(t, f"cluster 2; elect n1; crash n2; {WRITE}; {later}").expect(1, not_out="It passes")


def test_a_restart_is_named_only_if_it_must_go_too(t):
    run(t, f"cluster 2; elect n1; crash n2; {WRITE}; restart n2").expect(1, out="without line 3.")
    script = "cluster 3; elect n1; crash n1; restart n1; expect n1 leader"
    run(t, script).expect(1, out="It passes without lines 3 and 4")


def test_a_fault_that_has_not_run_is_deleted_with_its_restart(t):
    r = run(t, f"{STALE_READ}; crash n1; restart n1")
    r.expect(1, out="only 1 of its 3 faults:\n    8  isolate n3\n")


def test_a_fault_of_an_included_file_is_cited_by_its_call(t):
    write(t, "define lose_peer; crash n2; end", "faults.scenario")
    r = run(t, f'cluster 2; include "faults.scenario"; elect n1; lose_peer; {WRITE}')
    r.expect(1, out="It passes without line 4")


def test_a_pass_by_luck_is_no_proof_for_other_seeds(t):
    """The same fault decides, but with another seed the scenario passes as it is."""
    script = "cluster 3; elect n1; crash n1; advance 1s; expect n1 leader or n2 leader"
    reports = [run(t, script, "--seed", str(seed)).out for seed in range(1, 5)]
    failed = [x for x in reports if x.startswith("failed")]
    assert 0 < len(failed) < len(reports)
    assert all("It passes without line 3 (shown only for this seed)" in x for x in failed)


def test_a_long_run_without_a_shortest_form_offers_shrink(t):
    run(t, IGNORED).expect(1, not_out="shrink")
    long = IGNORED.replace("elect n1", "elect n1" + "; heartbeat n1; settle" * 10)
    run(t, long).expect(1, out=f"shorten it         wavetank shrink {TRACE}\n")
    run(t, long, "--no-trace", "--seed", "4").expect(1, out="shrink x.scenario --seed 4\n")


@pytest.mark.slow
@pytest.mark.parametrize("wait", ["200ms", "1s"])
def test_the_cause_on_a_library_does_not_depend_on_the_wait(t, wait):
    script = (
        'cluster 3; preset elected n1; isolate n3; propose n1 "add 1"; settle; snapshot n1; heal; '
        'heartbeat n1; settle; propose n1 "add 1"; deliver n1 -> n3; drop n3 -> n1; '
        f'propose n1 "add 1"; advance 100ms; await all applied equal within {wait}'
    )
    r = run(t, script, "--engine", built_engine("hashicorp", "hashicorp"))
    assert re.search(r"^It passes without .*line 12\b", r.expect(1).out, re.M), r.out


def test_a_needless_fault_loses_even_the_only_sentence_of_a_reason(t):
    r = run(t, HIDDEN_BY_PAUSE).expect(1, out="It passes without line 3.\n")
    r.expect(1, out="was cut (line 3)", not_out="paused")


def test_the_key_c_arrives_at_the_proven_cause_of_a_violation(t):
    path = write(t, STALE_READ)
    screens = "".join(last_frame(t, (120, 50), "c" * n, path) for n in range(6))
    seq = re.search(r"a proven cause of the failure: E(\d+) > isolate n3", screens)[1]
    assert f"event {seq} of " in screens


def test_the_path_of_a_request_does_not_blame_a_needless_fault(t):
    script = "cluster 5; elect n2; crash n3; partition n2 n4 | n1 n3 n5; "
    script += 'propose n2 "add 4" as w; await w ok within 200ms'
    run(t, script).expect(1, out="It passes without line 4.", not_out="(line 3)")
