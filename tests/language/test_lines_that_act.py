"""What the rules of test_no_line_passes_idly.py bring about, and what they must let pass."""

import re
from pathlib import Path

import pytest
from harness import ROOT, Case
from short_scripts import run, write

LED = "cluster 3; elect n1"
WRITE = 'propose n1 "add 1"'
SPLIT = "cluster 5; elect n1; partition n1 n2 | n3 n4 n5"
REFUSED = f'{LED}; propose n2 "add 1"'
TRACE = "out/json/x.trace.jsonl"

PASSING = {
    "any": f"{SPLIT}; await any n3 n4 n5 leader within 5s; expect any n1 n3 not follows n1",
    "never_not": f"{LED}; never not n2 n3 follower within 1s",
    "sets_are_compared": f"{LED}; isolate n3; {WRITE}; converge; "
                         "expect not all applied equal and not logs equal",
    "refusal_is_asked_for": f"cluster 3; {WRITE} as w; expect w refused",
    "accepted_and_lost": f"{LED}; isolate n1; {WRITE}; elect n2; heal; converge",
    "change_is_sent_again": "cluster 5; elect n1; remove n5; remove n4; converge; "
                            "expect n1.voters == 3",
    "denial_at_a_deposed_leader": f"{LED}; elect n2; isolate n1; {WRITE} as w; expect not w ok",
    "denial_after_a_restart": f"{LED}; crash all; restart n1; {WRITE} as w; expect not w ok",
    "denial_for_a_client": f'{LED}; crash n1 n2; request alice "add 1" as w; never w ok within 1s',
    "denial_at_a_cut_off_leader": f"{SPLIT}; {WRITE} as w; never w ok within 1s",
    "any_answer_is_asked_for": f"cluster 3; {WRITE} as w; await not w pending within 1s",
    "double_denial": f"cluster 3; {WRITE} as w; never not w refused within 10ms",
    "drift_before_a_start": f"{LED}; crash n3; drift n3 10%; advance 100ms; restart n3",
    "drift_before_a_crash": f"{LED}; drift n3 10%; advance 100ms; crash n3",
    "drift_of_one_running_node": f"{LED}; crash n3; drift all 10%; advance 100ms",
    "drift_of_a_list": f"{LED}; drift n2 n3 10%; advance 100ms; crash n2; drift n1 n2 0%",
    "drift_of_a_site": "cluster 3; site east n2 n3; site west n1; elect n1; crash n3; "
                       "drift east 10%; advance 100ms",
    "drift_of_a_paused_node": f"{LED}; pause n3; drift n3 10%; advance 100ms",
    "idle_pause": f"{LED}; pause n3; resume n3",
    "unused_latency": f"{LED}; link n2 <-> n3 latency 1s; advance 100ms",
    "plain_heal": f"{LED}; heal; heal",
    "restart_shuts_down": f"{LED}; restart n2; expect event crash n2 how shutdown and n2 up",
    "restart_all_starts_the_rest": f"{LED}; crash n2; restart all; expect event restart 1 times",
    "refused_start_is_asked_for": f"{LED}; crash n3; corrupt disk n3 vote; restart n3; "
                                  "expect n3 crashed",
    "await_needs_a_quorum": f"{LED}; isolate n1; await leader within 5s; expect not leader n1",
    "selector_needs_none": f"{LED}; crash n2 n3; crash leader; expect no leader",
    "await_waits_for_the_log": f"{LED}; {WRITE} as w; await all applied equal within 2s; "
                               'expect all state "1"',
    "count_is_final": f'{LED}; load "add 1" every 10ms; advance 1s; load off; advance 1s; '
                      "crash n2 n3; await unserved_writes at most 5 within 1s",
    "slow_disk": f"{LED}; crash n3; disk n1 slow 500ms; {WRITE} as w; await w ok within 5s; "
                 "expect w.latency >= 500ms",
    "finer_partition": f"{SPLIT}; partition n1 | n2 | others",
    "moved_partition": f"{SPLIT}; heal; partition n1 n2 n3 | others",
    "one_round": f"{LED}; for n in n2 n1; hold disk $n; end; {WRITE}; release disk n1 n2",
    "one_node": f"{LED}; isolate n3; disk all slow 5ms; {WRITE}; advance 100ms",
    "each_round_is_asked_for": f'{LED}; for n in n1 n2; propose $n "add 1" as w; settle; '
                               "expect w ok or w refused; end",
    "repair_in_one_round": f"{LED}; repeat 2; restart all; crash n3; end",
    "snapshot_on_one_node": f"{LED}; isolate n3; repeat 2; {WRITE}; settle; "
                            "snapshot all; end",
}  # fmt: skip


@pytest.mark.parametrize("name", PASSING)
def test_a_correct_use_passes(t: Case, name: str) -> None:
    run(t, PASSING[name]).expect(0, not_out="not applicable")


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["etcd", "hashicorp"])
def test_they_pass_on_a_real_library(t: Case, engine: str) -> None:
    program = Path(ROOT, "build/engines", engine)
    if not program.exists():
        pytest.skip(f"run tools/engines {engine}")
    paths = [write(t, script, name) for name, script in PASSING.items()]
    t.wavetank("run", "--no-trace", "--engine", str(program), *paths).expect(0)


# A mistake or a failure, and the lines that its hint offers.
OFFERS = {
    f"{LED}; partition n1 | n3": ["partition n1 | n3 | others", "cut n1 <-> n3"],
    f"{SPLIT}; partition n1 n2 n3 | n4 n5": ["heal"],
    f"{LED}; expect not all up": ["expect not n1 n2 n3 up", "expect any n1 n2 n3 not up"],
}


@pytest.mark.parametrize("script", OFFERS)
def test_the_message_offers_the_repair(t: Case, script: str) -> None:
    result = run(t, script)
    assert result.code and all(line in result.out + result.err for line in OFFERS[script])


@pytest.mark.parametrize("rounds", ["n2 n1", "n1 n2", "n1 n2 n1", "n2 n3"])
def test_a_request_must_be_accepted_in_every_round(t: Case, rounds: str) -> None:
    loop = f'{LED}; for n in {rounds}; propose $n "add 1"; end'
    run(t, loop).expect(1, out=["line 4: n2 refused this request", "n = 'n2'"])


def test_every_round_counts_when_many_requests_wait(t: Case) -> None:
    backlog = 'repeat 50; request alice "add 1"; advance 1us; end'
    run(t, f"{LED}; {backlog}; advance 2s").expect(0)
    first = 'pause n2; propose n2 "add 1"'
    run(t, f"{LED}; {first}; {backlog}; resume n2; advance 2s").expect(1, out="line 4: n2 refused")


def test_a_condition_excuses_only_the_round_that_it_sees(t: Case) -> None:
    loop = f'{LED}; for n in n2 n3; propose $n "add 1" as w; end; expect w refused'
    run(t, loop).expect(1, out="line 4: n2 refused this request")


def test_a_refused_round_explains_a_failure_before_the_last_round(t: Case) -> None:
    loop = f'{LED}; for n in n2 n1; propose $n "add 1"; converge; expect n1 state "1"; end'
    run(t, loop).expect(1, out="line 4: n2 refused this request")


def test_a_denial_that_fails_is_reported_itself(t: Case) -> None:
    run(t, f"{REFUSED} as w; expect not w refused").expect(1, out="line 4: expected")


@pytest.mark.parametrize(
    "check",
    [
        "expect w ok or w not committed",
        "await w ok or n1 leader within 1s",
        "expect w pending or n1 leader",
        "never not w ok and n2 leader within 10ms",
    ],
)
def test_a_condition_that_expects_no_refusal_excuses_none(t: Case, check: str) -> None:
    script = f'{LED}; isolate n2; propose n2 "add 1" as w; {check}'
    run(t, script).expect(1, out="line 4: n2 refused this request")
    run(t, f"{script}; expect w ok or w refused").expect(0)


def test_a_denied_refusal_excuses_none_at_a_former_leader(t: Case) -> None:
    script = f"{LED}; elect n2; {WRITE} as w; expect not w failed"
    run(t, script).expect(1, out="line 4: n1 refused this request")


def test_the_name_of_a_skipped_request_means_no_older_one(t: Case) -> None:
    start = f"tolerant; {LED}; {WRITE} as w; settle; crash n1"
    run(t, f"{start}; {WRITE} as w; expect w ok").expect(1, out="w was not made")
    run(t, f"{start}; retry w; expect w ok").expect(0, out="line 7 never ran")


@pytest.mark.parametrize("nodes", ["n2 n3", "n3 n2", "n2 leader", "down n3"])
def test_a_drift_must_act_on_each_node_that_it_names(t: Case, nodes: str) -> None:
    script = f"{LED}; let down = n2; crash n2; drift {nodes} 10%; advance 100ms"
    run(t, script).expect(1, out="line 5: this drift changed nothing on n2: it stayed down")
    run(t, f"{script}; restart n2").expect(0)


def test_no_combination_excuses_another(t: Case) -> None:
    run(t, f"with first n1 n2; cluster 3; elect $first; {WRITE}").expect(
        1, out=["1 passed, 1 failed", "n1 refused this request"]
    )


@pytest.mark.parametrize("line", [WRITE, "hold n1 -> n2 AppendEntries; advance 200ms"])
def test_a_range_fails_with_the_seeds_that_fail_alone(t: Case, line: str) -> None:
    chance = f"cluster 3; await leader within 2s; {line}"
    failing = [str(seed) for seed in range(1, 7) if run(t, chance, "--seed", str(seed)).code]
    assert 0 < len(failing) < 6
    summary = f"{len(failing)} of 6 seeds failed: {', '.join(failing)}"
    run(t, chance, "--seeds", "1..6").expect(1, out=summary)


@pytest.mark.parametrize("faults", [[], ["--drops=1"], ["--crashes=1"]])
def test_only_the_own_order_is_asked_whether_a_line_acts(t: Case, faults: list[str]) -> None:
    race = "cluster 3; crash n3; timeout n1; timeout n2; timeout n1; settle"
    run(t, f"{race}; {WRITE}", "--every-order", *faults).expect(0)
    run(t, REFUSED, "--every-order", *faults).expect(1, out="line 3: n2 refused this request")


@pytest.mark.slow
def test_another_order_neither_accuses_nor_excuses_a_line(t: Case) -> None:
    race = "cluster 3; timeout n1; timeout n2; settle"
    run(t, f"{race}; {WRITE}", "--every-order").expect(0)
    run(t, f'{race}; propose n2 "add 1"', "--every-order").expect(1, out="n2 refused this")


def test_added_faults_suspend_the_rules(t: Case) -> None:
    run(t, f"cluster 3; timeout n1; settle; {WRITE}", "--every-order", "--drops=2").expect(0)


@pytest.mark.parametrize(
    "lines", ['propose n2 "add 1"', "restart all", "hold disk n2", "partition n1 | n3"]
)
def test_what_is_stored_or_tolerant_is_exempt(t: Case, lines: str) -> None:
    assert run(t, f"{LED}; {lines}").code
    run(t, f"tolerant; {LED}; {lines}").expect(0)
    run(t, f"# Cause for --known: Election Safety; {LED}; {lines}").expect(0)


def test_tolerant_restarts_a_running_node_too(t: Case) -> None:
    run(t, f"tolerant; {LED}; restart n1; expect n1 follower").expect(0)


def test_shrink_names_the_line(t: Case) -> None:
    t.wavetank("shrink", write(t, REFUSED)).expect(2, err="only a line without effect: line 3")


def test_the_trace_of_such_a_failure_replays_and_has_branches(t: Case) -> None:
    run(t, REFUSED).expect(1)
    t.wavetank("replay", TRACE).expect(0, out=["the same again", "failed"])
    t.wavetank("replay", "--step", TRACE, stdin=":do crash n3\n").expect(0, not_out="diverges")


def test_run_judges_the_trace_of_such_a_failure_again(t: Case) -> None:
    run(t, REFUSED).expect(1)
    stored = t.read(TRACE)
    t.wavetank("run", TRACE).expect(1, out="line 3: n2 refused this request")
    assert t.read(TRACE) == stored
    t.write("old.trace.jsonl", re.sub(r'"program":"[^"]*"', '"program":"0.16.0"', stored))
    t.wavetank("run", "old.trace.jsonl").expect(1, out="line 3: n2 refused this request")


def test_with_another_seed_such_a_trace_fails_at_another_idle_line(t: Case) -> None:
    script = f"cluster 3; await leader within 2s; {WRITE}; hold disk n2; release disk n2"
    ends = {"line 3:" in run(t, script, f"--seed={seed}").out: seed for seed in range(1, 7)}
    run(t, script, f"--seed={ends[True]}").expect(1, out="line 3:")
    t.wavetank("run", f"--seed={ends[False]}", TRACE).expect(1, out="line 4: this 'hold'")


def test_the_lines_of_another_trace_may_be_idle(t: Case) -> None:
    script = f"{LED}; hold disk n2; expect n1 term 2 or n1 candidate"
    run(t, script).expect(1, out="line 4:")
    t.wavetank("run", TRACE).expect(1, out="line 4:")
    run(t, REFUSED).expect(1)
    passed = re.sub(r'"result":"failed","why":"[^"]*"', '"result":"passed","why":""', t.read(TRACE))
    t.wavetank("run", t.write("passed.trace.jsonl", passed)).expect(0)


def test_a_branch_marks_an_idle_line_and_is_saved_so_that_it_passes(t: Case) -> None:
    run(t, LED).expect(0)
    typed = ':until n1 commit 1\n:do propose n2 "add 1"\n:save branch.scenario\n'
    t.wavetank("replay", "--step", TRACE, stdin=typed).expect(0, out="has no effect")
    t.wavetank("run", "branch.scenario").expect(0)
