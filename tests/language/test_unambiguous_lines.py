"""Lines that a reader can take in only one way: the run does that, or it fails and says why."""

from pathlib import Path

import pytest
from harness import ROOT, Case
from short_scripts import run

LED = "cluster 3; elect n1"
WRITE = 'propose n1 "add 1"'


@pytest.mark.parametrize("setup", ["", "option disk_latency 20ms..30ms;"])
def test_a_restart_finishes_the_writes_of_a_running_node(t: Case, setup: str) -> None:
    script = f"""cluster 3; {setup} elect n1; {WRITE}; await n2 last 2 within 1s
        expect n2 durable 1; restart n2; expect n2 up last 2"""
    run(t, script).expect(0)


@pytest.mark.parametrize(
    ("fault", "word"), [("hold disk n1", "held"), ("disk n1 slow 50ms", "slow")]
)
def test_a_restart_does_not_choose_for_a_hindered_disk(t: Case, fault: str, word: str) -> None:
    start = f"{LED}; {fault}; {WRITE}; advance 10ms"
    said = [f"its {word} disk", "'crash n1'", "'shutdown n1'"]
    run(t, f"{start}; restart n1").expect(1, out=said)
    run(t, f"{start}; crash n1; restart n1; expect n1 last 1").expect(0)
    run(t, f"{start}; shutdown n1; restart n1; expect n1 last 2").expect(0)


@pytest.mark.parametrize(
    ("links", "has_quorum"),
    [
        ("n1 <-> n2 n3", False),
        ("n1 -> n2 n3", False),
        ("n1 <-> n2", True),
        ("n1 -> n2 n3 AppendEntries", True),
    ],
)
@pytest.mark.parametrize("fault", ["hold {}", 'ignore {} "it is deaf"'])
def test_a_leader_needs_a_quorum_that_hears_it(
    t: Case, fault: str, links: str, has_quorum: bool
) -> None:
    check = "expect leader n1" if has_quorum else "expect not leader n1"
    script = f"{LED}; {fault.format(links)}; await leader within 5s; {check}; advance 100ms"
    run(t, script).expect(0)


def test_a_released_link_counts_for_the_quorum_again(t: Case) -> None:
    script = f'{LED}; ignore n1 -> n2 n3 "it is deaf"; {WRITE}; settle'
    run(t, f"{script}; expect leader").expect(1, out="which has no quorum")
    run(t, f"{script}; release n1 -> n2; expect leader").expect(0)


FIVE = "cluster 5; site east n1 n2; site west n3 n4; site north n5; elect n1"


@pytest.mark.parametrize(
    ("isolate", "partition"),
    [
        ("isolate n1", "partition n1 n2 n3 | n4 n5"),
        ("isolate n5", "partition n1 n2 | n5 others"),
        ("isolate n1", "partition leader n2 | others"),
        ("isolate old", "partition old n2 | others"),
        ("isolate east", "partition east north | west"),
    ],
)
def test_a_group_cannot_name_an_isolated_node(t: Case, isolate: str, partition: str) -> None:
    start = f"{FIVE}; let old = leader"
    run(t, f"{start}; {isolate}; {partition}").expect(1, out=["earlier 'isolate'", "'heal'"])
    run(t, f"{start}; {isolate}; heal; {partition}").expect(0)
    run(t, f"{start}; {partition}; {isolate}").expect(0)


def test_a_partly_healed_node_is_not_called_isolated(t: Case) -> None:
    script = f"{FIVE}; isolate n3; heal n3 <-> n1; partition n2 n3 | n1 n4 n5"
    run(t, script).expect(1, out="an earlier 'isolate' still separates them")


@pytest.mark.parametrize(
    "lines",
    [
        "isolate n5; partition n1 n2 | others",
        "isolate n5; partition leader | followers",
        "isolate n5; partition n1 n2 | n3 n4 | n5",
        "isolate n2; partition east | west north",
        "isolate east; partition n1 n2 | n3 | n4 n5",
        "let rest = followers; isolate n5; partition n1 | rest",
        "isolate n1; heal n1; partition n1 n2 | others",
        "isolate n1; heal n1 <-> n2; partition n1 n2 | others",
        "cut n1 <-> n2; partition n1 n2 n3 | n4 n5",
    ],
)
def test_other_cuts_add_up(t: Case, lines: str) -> None:
    run(t, f"{FIVE}; {lines}").expect(0)


def test_a_partition_with_others_fits_each_size_of_cluster(t: Case) -> None:
    start = "with cluster 3 5; elect n1"
    run(t, f"{start}; partition n1 | n2 n3 | others; advance 1s; expect n1 term 1").expect(0)
    run(t, f"{start}; partition n1 | n2 n3 others; elect n2; expect n1 term 1").expect(0)
    run(t, f"{start}; partition n1 n2 n3 | others").expect(1, out="there are no others")


@pytest.mark.parametrize("restart", ["restart n3 wiped", "restart n3 from monday"])
@pytest.mark.usefixtures("planted_bugs")
def test_a_lost_disk_excuses_no_later_acknowledgment(t: Case, restart: str) -> None:
    script = f"""cluster 5; elect n1; backup n3 as monday; crash n3; {restart}; converge
        crash n2 n4 n5; hold disk n3; {WRITE}; settle"""
    run(t, script).expect(0, not_out="excused")
    run(t, script, "--bug", "reply_before_durable").expect(1, out="n3 acknowledges entry 2")


# In one `settle`, n3 first takes a heartbeat that does not fit, and then votes for an outdated log.
TWO_INPUTS = """cluster 5; bug vote_by_length; bug ack_unverified_tail; bug no_noop
    preset log n4 "1@1 2@1 3@1 4@1 5@1"; preset log n3 "1@1 2@2"; preset log n1 n2 n5 "1@1"
    preset term n1 n2 n5 2; preset term n4 3; crash n4; cut n1 <-> n3; elect n1; heal
    restart n4; cut n4 <-> n1 n2 n5; cut n3 -> n1 n4; heartbeat n1; timeout n4; settle"""


@pytest.mark.usefixtures("planted_bugs")
def test_two_inputs_at_one_time_are_two_steps(t: Case) -> None:
    run(t, f'{TWO_INPUTS}; expect violation "Log Matching"').expect(0)
    run(t, f'{TWO_INPUTS}; expect violation "Leader Completeness"').expect(
        1, out="Log Matching is violated"
    )
    only_second = TWO_INPUTS.replace("heartbeat n1; ", "")
    run(t, f'{only_second}; expect violation "Leader Completeness"').expect(0)


@pytest.mark.parametrize(
    ("bug", "lines", "verdict"),
    [
        ("vote_not_durable", "timeout n2; deliver n2 -> n3", "Election Safety is violated"),
        ("heartbeat_unchecked", "elect n1; isolate n3; WRITE; settle; heal; HEARTBEAT", "violated"),
    ],
)
@pytest.mark.parametrize("rest", ["", "; advance 1ms"])
@pytest.mark.usefixtures("planted_bugs")
def test_the_expectation_of_one_violation_hides_no_other(
    t: Case, bug: str, lines: str, verdict: str, rest: str
) -> None:
    lines = lines.replace("WRITE", WRITE).replace("HEARTBEAT", "heartbeat n1; deliver n1 -> n3")
    script = f"cluster 3; bug {bug}; {lines}"
    alone = run(t, script).expect(1, out=verdict).out.splitlines()[0].partition(": ")[2]
    script += f'; expect violation "Monotonic term"{rest}'
    run(t, script).expect(1, out=alone, not_out="no invariant was violated")


RIVALS = "cluster 3; bug vote_twice; timeout n1; timeout n3"
SAFETY = 'violation "Election Safety"'


@pytest.mark.parametrize(
    ("wait", "plain"),
    [
        (f"await {SAFETY} within 1500ms", "advance 1.5s"),
        (f"settle until {SAFETY}", "settle"),
        (f"settle only n1 n3 until {SAFETY}", "settle only n1 n3"),
    ],
)
@pytest.mark.usefixtures("planted_bugs")
def test_a_wait_for_a_violation_needs_its_expectation(t: Case, wait: str, plain: str) -> None:
    run(t, f"{RIVALS}; {wait}").expect(2, err=f"write '{plain}', and after it: expect {SAFETY}")
    run(t, f"{RIVALS}; {plain}; expect {SAFETY}").expect(0)
    run(t, f"{RIVALS}; {wait}; expect {SAFETY}").expect(0)


def test_a_violation_may_be_denied(t: Case) -> None:
    run(t, f"{LED}; never {SAFETY} within 10ms; expect not {SAFETY}").expect(0)


@pytest.mark.slow
def test_a_settle_that_a_refusal_keeps_going_names_it(t: Case) -> None:
    program = Path(ROOT, "build/engines/etcd")
    if not program.exists():
        pytest.skip("run tools/engines etcd")
    options = "--engine", str(program), "--no-trace", "-q"
    start = f"""cluster 3; option settle_limit 300; elect n1
        refuse n1 -> n2 AppendEntries "it sulks"; {WRITE} as w"""
    run(t, f"{start}; settle", *options).expect(
        3, out=["'refuse' in line 4", "advance 100ms"], not_out="raises it"
    )
    run(t, f"{start}; advance 100ms; expect w ok", *options).expect(0)


def test_a_low_limit_is_not_blamed_on_a_refusal(t: Case) -> None:
    script = """cluster 3; option settle_limit 20; elect n1; refuse n1 -> n2 AppendEntries "no"
        repeat 15; heartbeat n1; end; settle"""
    run(t, script).expect(3, out="option settle_limit raises it")


@pytest.mark.parametrize("cut", ["cut n1 -> n3", f"isolate n3; {WRITE}"])
@pytest.mark.usefixtures("planted_bugs")
def test_the_lease_that_survives_a_transfer_is_renewed_too(t: Case, cut: str) -> None:
    script = f"""cluster 3; option lease_reads on; preset elected n1; {cut}; transfer n1 -> n3
        heartbeat n1; settle; read n1 "get" lease as r"""
    run(t, f"{script}; expect r refused no_lease").expect(0)
    run(t, f"{script}; expect r ok", "--bug", "lease_survives_transfer").expect(0)


def test_the_hint_for_not_all_at_once_works(t: Case) -> None:
    start = f"{LED}; isolate n2; {WRITE}; settle; expect"
    form = "not n1 last 2 durable 2 or not n2 last 2 durable 2"
    run(t, f"{start} any n1 n2 not last 2 durable 2").expect(2, err=f"each node: {form}\n")
    run(t, f"{start} {form}").expect(0)
    run(t, f"{start} {form.replace('n2', 'n3')}").expect(1)
    run(t, f"{start} any followers not last 2 durable 2").expect(2, err="with 'or' between")


@pytest.mark.parametrize(
    ("faults", "condition", "found"),
    [
        ("crash n3", "any n2 n3 applied 5", "n2 applied 0 and n3 crashed"),
        ("crash n2 n3", "any n2 n3 applied 5", "n2 crashed and n3 crashed"),
        ("", "any n1 n2 applied 5", "n1 applied 1 and n2 applied 0"),
        ("crash n3", "any n2 n3 not applied 0", "n2 applied 0 and n3 crashed"),
        ("", "any n1 n2 not applied at most 1", "n1 applied 1 and n2 applied 0"),
    ],
)
def test_a_failed_any_shows_each_node(t: Case, faults: str, condition: str, found: str) -> None:
    result = run(t, f"{LED}; {faults}; expect {condition}")
    result.expect(1, out=f"expected {condition}, found {found}\n")


def test_help_knows_any(t: Case) -> None:
    t.wavetank("help", "any").expect(0, out="expect any NODES CONDITION")
