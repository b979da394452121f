"""With `reply_before_commit` waived, a run fails as soon as an acknowledged write is lost."""

import json
import random
from pathlib import Path

import pytest
from early_answers import judge_early_answers
from harness import check_none
from scripted import append, noop, play, save, step
from stored_trace import read_trace

pytestmark = pytest.mark.usefixtures("planted_bugs")

TRACE = "out/json/x.trace.jsonl"
SETUP = 'cluster 3; bug applies_ahead; option waive "applies_uncommitted reply_before_commit"; '
ELECTED = "preset elected n1; "
LONG_PAST = (
    ELECTED + 'repeat 300; propose n1 "add 1"; settle; end; converge; snapshot all; '
    "crash n3; restart n3; converge; "
)
TWO_WRITES = 'propose n1 "add 1"; propose n1 "add 2" as w; '
UNCOMMITTED_NOOP = "timeout n1; deliver n1 -> n2; deliver n2 -> n1; isolate n1; "
LOST = {
    "a later term is committed at a lower index": (
        UNCOMMITTED_NOOP + 'propose n1 "add 2" as w; crash n1; elect n2'
    ),
    "its node has restarted": (
        UNCOMMITTED_NOOP + 'propose n1 "add 2" as w; settle; crash n1; restart n1; elect n2'
    ),
    "a deposed leader answers after that commit": (
        UNCOMMITTED_NOOP + 'elect n2; advance 1min; snapshot n2 n3; crash n3; restart n3; '
        'propose n1 "add 2" as w'
    ),
}
KEPT = {
    "nothing is committed meanwhile": ELECTED + "isolate n1; " + TWO_WRITES + "settle",
    "its leader commits it late": ELECTED + "isolate n1; " + TWO_WRITES + "heal; converge",
    "the next leader commits it": (
        LONG_PAST + TWO_WRITES + "deliver n1 -> n2; deliver n1 -> n2; crash n1; elect n2; "
        "restart n1; converge"
    ),
}


def run(t, text):
    return t.wavetank("run", t.write("x.scenario", (SETUP + text + "\n").replace("; ", "\n")))


def rules_in(t, path=TRACE):
    return [e["rule"] for e in map(json.loads, t.lines(path)) if e.get("kind") == "violation"]


def second_opinion(t, path=TRACE):
    return judge_early_answers(read_trace(Path(t.path(path))))


@pytest.mark.parametrize("name", LOST)
def test_a_write_that_can_never_be_committed_fails_the_run(t, name):
    words = ["n2 committed 1@2, which that entry can never follow", "The acknowledged request 'w'"]
    run(t, LOST[name]).expect(1, out=words)
    assert rules_in(t) == ["reply_for_other_entry"]
    assert second_opinion(t)
    t.wavetank("check", TRACE).expect(1, err=["can never follow", "because the no-op 1@2 is"])


def test_it_fails_after_a_long_run_a_snapshot_and_a_restart(t):
    deposed = "timeout n2; settle until n2 leader; isolate n2; "
    later = 'propose n2 "add 2" as w; crash n2; restart n2; elect n3'
    run(t, LONG_PAST + deposed + later).expect(1, out="committed 302@3, which that entry can never")
    assert second_opinion(t)


@pytest.mark.parametrize("name", KEPT)
def test_a_write_that_is_only_early_passes(t, name):
    run(t, KEPT[name]).expect(0, out="reply_before_commit were broken")
    assert not second_opinion(t)


def leads(node, term, *actions, **state):
    return step(node, save(term, node), *actions, role="leader", leader=node, **state)


def answers_early(term, index):
    write = append(index, {"term": term, "data": "1 add 5"})
    return step("n1", write, {"do": "done", "ticket": 1}, command='propose n1 "add 5"')


@pytest.mark.slow
@pytest.mark.parametrize(("first_term", "code"), [(1, 1), (2, 0)])
def test_an_earlier_term_rules_a_write_out_unless_its_log_has_that_entry(t, first_term, code):
    steps = [
        "cluster 3",
        leads("n2", 2, append(1, noop(2))),
        step("n3", save(2), append(1, noop(2))),
        leads("n1", 3, append(1, noop(first_term), noop(3))),
        answers_early(3, 3),
        step("n1", role="follower"),
        step("n2", commit=1),
    ]
    play(t, steps, "--waive", "reply_before_commit", can=["answers"]).expect(code)
    assert rules_in(t) == ["reply_for_other_entry"] * code
    assert bool(second_opinion(t)) == bool(code)


@pytest.mark.slow
def test_a_write_is_also_lost_where_leaders_are_ordered_by_node(t):
    steps = [
        "cluster 3",
        leads("n1", 1, append(1, noop(1))),
        answers_early(1, 2),
        leads("n2", 2, append(1, noop(2))),
        step("n3", save(2, "n2"), append(1, noop(2))),
        step("n2", commit=1),
    ]
    greeting = {"can": ["answers"], "leaders_ordered_by_node": True}
    play(t, steps, "--waive", "reply_before_commit", **greeting).expect(1, out="can never follow")


def random_script(seed):
    dice = random.Random(seed)
    moves = ['propose {} "add 1"'] * 4 + ["timeout {0}; settle until {0} leader", "heal"] * 2
    moves += ["isolate {}", "isolate leader", "settle", "advance 40ms", "snapshot {}"]
    lines = [dice.choice(moves).format(f"n{dice.randint(1, 3)}") for _ in range(30)]
    return f"{SETUP}tolerant; {ELECTED}{'; '.join(lines)}\n".replace("; ", "\n")


@pytest.mark.slow
def test_the_second_opinion_agrees_on_random_runs(t):
    for seed in range(200):
        t.write(f"runs/{seed}.scenario", random_script(seed))
    t.wavetank("run", "-q", "runs").expect(1)
    traces = sorted(Path(t.path("out/json")).rglob("*.trace.jsonl"))
    lost = {path for path in traces if rules_in(t, path) == ["reply_for_other_entry"]}
    late = {path for path in lost if "can never follow" in path.read_text("utf-8")}
    refuted = {path for path in traces if second_opinion(t, path)}
    check_none(f"missed: {path}" for path in refuted if not rules_in(t, path))
    check_none(f"unconfirmed: {path}" for path in late - refuted)
    assert len(late) >= 5
    assert sum(not rules_in(t, path) for path in traces) >= 5


def test_the_title_of_its_finding_names_the_node_that_has_answered(t):
    run(t, LOST["its node has restarted"]).expect(1)
    found = json.loads(t.wavetank("shrink", "--json", "x.scenario").expect(1).out)
    assert f"{found['message'].split()[0]} acknowledges a request" in t.read(found["file"])
