"""A reason names a fault that has ended if that has decided the answer, and no unrelated one."""

import pytest
from harness import built, needs_bugs
from waiting_claims import checker

LEASE = "cluster 3; option lease_reads on; preset elected n2; advance 100ms"
LEASE_READ = 'read n2 "get" lease as r; expect r ok'
STALE_READ = 'read n1 "get" stale as r; expect r ok "7"'
LEARNER = "cluster 3; learner n4; preset elected n2"
PROMOTION = 'load "add 1" every 5ms; advance 500ms; {}; promote n4 as p; await p ok within 500ms'
LOST_WRITE = (
    'cluster 3; elect n1; advance 100ms; disk n1 slow 30ms; cut n1 -> n2 n3; propose n1 "add 7"; '
    'advance 35ms; crash n1; heal; restart n1; advance 1s; expect all state "7"'
)
AFTER_VIOLATION = (
    'cluster 3; bug no_dedupe; preset elected n2; request ada "add 1" as w; drop n2 -> ada; '
    'settle; retry w; settle; expect violation "exactly once"'
)
# The script, and what its report says.
CASES = {
    "a pause has ended the lease": (
        f"{LEASE}; pause n2; advance 140ms; resume n2; {LEASE_READ}",
        ["`pause n2` (line 5) kept n2 from acting"],
    ),
    "a cut has ended the lease": (
        f"{LEASE}; cut n2 -> n1 n3; advance 130ms; heal; {LEASE_READ}",
        ["`cut n2 -> n1 n3` (line 5) made n1 miss"],
    ),
    "a stale read lacks the entry": (
        f'cluster 3; preset elected n2; isolate n1; propose n2 "add 7"; settle; heal; {STALE_READ}',
        ["`isolate n1` (line 3) made n1 miss"],
    ),
    "a stale read lacks the commit": (
        'cluster 3; preset elected n2; propose n2 "add 7"; settle; isolate n1; heartbeat n2; '
        f"settle; heal; {STALE_READ}",
        ["`isolate n1` (line 5) made n1 miss"],
    ),
    "a pause has left the learner behind": (
        f"{LEARNER}; pause n4; " + PROMOTION.format("resume n4"),
        ["`pause n4` (line 4)", "n4 had applied its log up to 1, and the leader n2 had committed"],
    ),
    "a cut has left the learner behind": (
        f"{LEARNER}; isolate n4; " + PROMOTION.format("heal"),
        ["(cut, line 4; healed, line 7)", "n4 had applied its log up to 1"],
    ),
    "a cut has kept the write on its leader": (LOST_WRITE, ["did not hear n1 (cut, line 5)"]),
    "a forwarded read has arrived": (
        'cluster 3; preset elected n2; pause n1; link n3 -> n2 latency 90ms; read n3 "get" as r; '
        "await r ok within 140ms",
        ["n3 forwarded it to n2", "The AppendEntriesReply from n3 is still in flight"],
    ),
}


def report(t, script):
    """Its claims have been judged."""
    out = t.wavetank("run", t.write("x.scenario", script.replace("; ", "\n") + "\n")).expect(1).out
    assert not checker.problems(built("tests/print_claims"), [t.path("out/json/x.trace.jsonl")])
    return out


@pytest.mark.slow
@pytest.mark.parametrize("name", CASES)
def test_the_deciding_fault_is_named(t, name):
    script, wanted = CASES[name]
    reason = report(t, script).split("What would make it hold")[0]
    assert all(words in reason for words in wanted), reason


@pytest.mark.slow
@pytest.mark.parametrize(
    ("begin", "end"), [("crash n3", "restart n3"), ("isolate n3; advance 60ms; heal", "heal")]
)
def test_a_fault_that_leaves_a_quorum_has_not_ended_the_lease(t, begin, end):
    script = f"{LEASE}; {begin}; pause n2; advance 140ms; resume n2; {end}; {LEASE_READ}"
    reason = report(t, script).partition("Why it failed")[2].partition("What would")[0]
    assert "`pause n2`" in reason and "n3" not in reason


def test_a_fault_that_the_node_has_made_up_for_is_not_named(t):
    script = 'cluster 3; preset elected n2; isolate n1; propose n2 "add 3"; settle; heal; '
    script += f'converge; propose n2 "add 4"; settle; {STALE_READ}'
    assert "`isolate n1`" not in report(t, script)


@pytest.mark.slow
def test_a_name_for_the_winner_is_no_help_if_no_later_line_names_a_node(t):
    out = report(t, LOST_WRITE)
    assert "the result depends on the seed" in out and "let NAME" not in out


@pytest.mark.slow
@pytest.mark.parametrize("slow", ["n1", "n3"])
def test_the_election_timeout_is_named_whichever_node_has_its_own(t, slow):
    script = f"cluster 3; option election_timeout 1s..2s; option {slow} election_timeout 30s..40s; "
    script += 'elect n2; load "add 1" every 50ms; crash n2; advance 4s; expect outage at most 100ms'
    assert "(option election_timeout, line 2)" in report(t, script)


@pytest.mark.parametrize(
    ("middle", "wanted"),
    [
        ("bug vote_twice; elect n2", "No invariant was broken, and no step broke a rule"),
        ("bug vote_not_durable; elect n2; crash n2", "Election Safety is violated"),
        (
            "bug reply_before_durable; "
            'option waive "commit_without_quorum restart_loses_acknowledged"; elect n2; '
            'hold disk n1 n3; propose n2 "add 1"; settle',
            "No invariant was broken, but a step broke a waived rule",
        ),
    ],
    ids=["none", "rule", "waived"],
)
def test_no_fault_is_blamed_for_a_violation_that_does_not_come(t, middle, wanted):
    needs_bugs(t)
    ending = 'expect violation "Log Matching"'
    refused = 'propose n3 "add 2" as w; expect w refused'
    out = report(t, f"cluster 3; {middle}; isolate n1; {refused}; settle; {ending}")
    assert wanted in out
    assert "`isolate n1`" not in out and "(cut" not in out


@pytest.mark.parametrize(
    ("ending", "wanted"),
    [
        ('crash n1; expect n1 state "2"', ["n1 is down (line 10)."]),
        ('crash n1; restart n1; expect n1 state "9"', ["No fault is in force."]),
        (
            "isolate n3; disk n1 slow 5ms; await n3 term 9 within 1ms",
            ["n3 is cut off from n1 and n2 (cut, line 10)", "5ms` (line 11) is in force"],
        ),
        ("pause n1; crash n3; elect n1", ["n1 is paused (line 10)", "n3 is down (line 11)"]),
    ],
)
def test_a_line_that_fails_after_the_violation_gets_the_faults_in_force(t, ending, wanted):
    needs_bugs(t)
    faults = report(t, f"{AFTER_VIOLATION}; {ending}").split("\nFaults in force\n")[1]
    assert all(words in faults for words in [*wanted, "No reason is given, because"]), faults
