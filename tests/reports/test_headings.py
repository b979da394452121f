"""The heading of an explanation says whether something waits, has failed, or only differs."""

import re

import pytest
from test_storage_errors import python_engine

REFUSED = 'elect n1; propose n2 "add 1" as p; converge; '
SURVIVES = 'elect n1; propose n1 "add 1" as p; deliver n1 -> n2; crash n1; elect n2; converge; '
FORCED = 'elect n1; isolate n1; propose n1 "add 1" as p; crash all; restart n1 forcing config n1; '
IN_SNAPSHOT = "Why it differs: n1 has applied a snapshot up to 2, and then no command."
NOT_LEADER = "Request 'p' to n2 returned 'not_leader'. n1 was the leader then, in term 1."


def explanation(t, script, *options):
    t.scenario("x.scenario", f"cluster 3; {script}\n".replace("; ", "\n"))
    report = t.wavetank("run", *options, "x.scenario").expect(1).out
    heading, *lines = re.search(r"^Why it \w+\n(?:  .*\n)+", report, re.MULTILINE)[0].splitlines()
    return f"{heading}: {' '.join(line.strip() for line in lines)}"


@pytest.mark.parametrize("line", ["expect p ok", "expect n1 commit 2", 'await n1 last 2 within 1s'])
def test_a_refused_request_does_not_wait(t, line):
    assert explanation(t, REFUSED + line) == f"Why it failed: {NOT_LEADER}"


def test_an_open_request_waits(t):
    script = 'elect n1; isolate n1; propose n1 "add 1" as p; expect n1 state "1"'
    assert explanation(t, script).startswith("Why it waits: Entry 2@1 is durable only on n1")


def test_a_state_waits_for_a_leader_while_an_entry_is_left(t):
    script = 'elect n1; propose n1 "add 1"; settle; crash n1; expect n2 state "1"'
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
        "Why it failed: Request 'p' to n1 returned 'disk_failed'. n1 had a storage error (line 4)."
    )
