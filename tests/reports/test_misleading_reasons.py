"""Reports that once named a harmless fact in the place of the one that matters."""

import pytest
from harness import built, check_none
from hosted_library import built_engine
from waiting_claims import checker


def report(t, text, engine=None):
    options = ["--engine", built_engine(engine, f"{engine}.so")] if engine else []
    path = t.write("x.scenario", text.replace("; ", "\n") + "\n")
    out = t.wavetank("run", "-q", *options, path).expect(1).out
    check_none(checker.problems(built("tests/print_claims"), [t.path("out/json/x.trace.jsonl")]))
    return out


STALE = (
    'cluster 5; elect n2; isolate n4; propose n2 "add 6"; converge; {}heal; heartbeat n2; '
    "settle until message n2 -> n4 {kind}; campaign n4; deliver n2 -> n4 {kind}; expect {}"
)


@pytest.mark.parametrize(
    ("step", "kind", "condition"),
    [("snapshot n2; ", "InstallSnapshot", "n4 snapshot 2@1"), ("", "AppendEntries", "n4 last 2")],
)
def test_a_refusal_for_the_term_is_named_while_its_reply_is_in_flight(t, step, kind, condition):
    out = report(t, STALE.format(step, condition, kind=kind))
    assert f"n4 refuses {kind}" in out and "had term 1, but the receiver was in term 2" in out


def test_the_reply_is_what_a_step_down_waits_for(t):
    out = report(t, STALE.format("", "n2 follower", kind="AppendEntries"))
    assert "n4 refuses" not in out


@pytest.mark.parametrize("is_expected", [True, False])
def test_a_refusal_that_the_scenario_has_expected_is_no_reason(t, is_expected):
    text = 'cluster a b c; elect a; propose b "add 5" as w; '
    text += "expect w refused; " if is_expected else ""
    text += 'propose a "add 1"; converge; shutdown all; restart all; expect a state "1"; '
    assert ("Earlier, request 'w'" in report(t, text + "expect w refused")) != is_expected


@pytest.mark.usefixtures("planted_bugs")
def test_a_commit_is_shown_with_the_disks_report_about_its_index(t):
    text = "cluster 3; bug durable_by_index; preset elected n3; hold persisted n3; "
    text += 'propose n3 "add 1"; ' * 3 + "timeout n2; settle only n1 n2; settle; elect n3; "
    text += 'hold disk n3; propose n3 "add 1"; release persisted n3; settle only n2 n3'
    with_causes = t.wavetank("run", t.write("y.scenario", text.replace("; ", "\n"))).expect(1).out
    for out in report(t, text), with_causes:
        assert "entry 4, up to 4@1" in out and "up to 3@3" not in out


@pytest.mark.slow
def test_a_pre_vote_for_the_receivers_own_term_is_too_late(t):
    text = "cluster 3; option pre_vote on; elect n1; crash n1; timeout n2; "
    text += "settle until n2 candidate; drop n2 -> n3; timeout n3; settle; expect n3 leader"
    assert "n3 started 1 pre-vote: n2 is already in term 2." in report(t, text, "etcd")


@pytest.mark.slow
def test_a_loss_before_a_request_is_not_dated_into_it(t):
    text = 'cluster 5; elect n1; isolate n2; propose n1 "add 1"; settle; heal; transfer n1 -> n2; '
    out = report(t, text + "await n2 leader within 1s", "craft")
    assert "failed with 'timeout'.\n" in out and "were lost" not in out
