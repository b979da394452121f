"""The heading of an explanation says whether something waits, has failed, or only differs."""

import pytest
from python_engines import python_engine
from report_parts import explanation

REFUSED = 'elect n1; propose n2 "add 1" as p; converge; '
SURVIVES = 'elect n1; propose n1 "add 1" as p; deliver n1 -> n2; crash n1; elect n2; converge; '
FORCED = 'elect n1; isolate n1; propose n1 "add 1" as p; crash all; restart n1 forcing config n1; '
IN_SNAPSHOT = "Why it differs: n1 has applied a snapshot up to 2, and then no command."
NOT_LEADER = "Request 'p' to n2 returned 'not_leader'. n1 was the leader then, in term 1."


@pytest.mark.parametrize("line", ["expect p ok", "expect n1 commit 2", "await n1 last 2 within 1s"])
def test_a_refused_request_does_not_wait(t, line):
    assert explanation(t, f"tolerant; {REFUSED}{line}") == f"Why it failed: {NOT_LEADER}"


def test_a_client_that_opens_its_session_still_waits(t):
    script = 'request alice "add 1" to n1 as p; settle until p ok'
    assert explanation(t, script).startswith("Why it waits: Request 'p' to n1 returned 'no_leader")


@pytest.mark.parametrize("line", ['expect n1 state "6"', 'await n1 state "6" within 1s'])
@pytest.mark.parametrize("refused", ["transfer n2 -> n3", 'read n2 "get" lease'])
def test_only_a_write_can_change_a_state(t, refused, line):
    found = explanation(t, f'tolerant; elect n1; {refused}; propose n1 "add 5"; converge; {line}')
    assert found.startswith('Why it differs: n1 has applied 1 command: "add 5"')


@pytest.mark.parametrize("condition", ["p committed", "n1 has p"])
def test_a_write_that_was_given_up_says_so(t, condition):
    script = 'elect n1; backup n1 as b; propose n1 "add 5" as p; converge; crash all; '
    script += f"restart n1 from b forcing config n1 accepting loss; advance 2s; expect {condition}"
    assert explanation(t, script) == (
        "Why it differs: Entry 2@1 of request 'p' was committed, "
        "but a recovery gave it up (line 8)."
    )


def test_the_snapshot_of_a_crashed_node_differs(t):
    script = 'elect n1; propose n1 "add 5"; converge; snapshot n2; crash n2; expect n2 snapshot 1@1'
    assert explanation(t, script).startswith("Why it differs: n2 took a snapshot (line 6)")


def test_an_open_request_waits(t):
    script = 'elect n1; isolate n1; propose n1 "add 1" as p; settle until n1 state "1"'
    assert explanation(t, script).startswith(
        "Why it waits: n2 and n3 do not hear n1 (cut, line 4). Entry 2@1 is durable only on n1"
    )


def test_a_state_waits_for_a_leader_while_an_entry_is_left(t):
    script = 'elect n1; propose n1 "add 1"; settle; crash n1; settle until n2 state "1"'
    assert explanation(t, script).startswith("Why it waits: ")


@pytest.mark.parametrize("line", ['expect {} state "0"', 'await {} state "0" within 1s'])
def test_a_write_that_has_taken_effect_is_no_reason_to_wait(t, line):
    found = explanation(t, SURVIVES + line.format("n2"))
    assert found.startswith('Why it differs: n2 has applied 1 command: "add 1" (2@1, line 4, comm')
    assert explanation(t, FORCED + line.format("n1")) == IN_SNAPSHOT


def test_a_failed_write_names_its_storage_error(t):
    writes = 'propose n1 "add 1" as p; propose n1 "add 2"'
    script = f"elect n1; disk n1 error write; {writes}; await p ok within 1s"
    assert explanation(t, script, "--engine", python_engine("storage_engine", "skips")) == (
        "Why it failed: n1 had a storage error (line 4). Request 'p' to n1 returned 'disk_failed'."
    )


@pytest.mark.parametrize(("script", "reason"), [
    ("elect n1; crash n2; await n2 candidate within 1s", "n2 is down (line 4)."),
    ("expect n2 vote n1", "n1 has not started an election. "
         "No timer fires while time stands still."),
    ("timeout n1; expect n2 vote n1",
     "n1 campaigned in term 1 because of `timeout n1` (line 3). "
     "The RequestVote to n2 is in flight; try `settle`."),
    ("isolate n3; elect n1; advance 1s; expect n3 follower",
     "n3 does not hear n1 (cut, line 3). "
     "n3 campaigned 4 times in a row, last in term 4 (at 1.08s) without hearing the leader n1: "
     "the link from n1 to n3 was cut (line 3). n1 leads term 1."),
])  # fmt: skip
def test_a_role_or_a_vote_waits(t, script, reason):
    heading = "Why it waits" if "await" in script else "Why it failed"
    assert explanation(t, script) == f"{heading}: {reason}"


def test_any_other_wait_is_explained_by_the_cluster(t):
    script = 'elect n1; crash n2 n3; propose n1 "add 1"; await queue 9 within 1s'
    assert "(line 4). Request 'add 1' waits on n1. Entry 2@1" in explanation(t, script)
