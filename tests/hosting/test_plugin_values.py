"""A plug-in's impossible value is its own failure, with a trace and without one."""

from pathlib import Path

import pytest
from build_folder import built

SCENARIO = """cluster 3
elect n1
converge
propose n3 "add 2" as w
expect w refused
crash n2
propose n1 "add 1"
advance 120ms
snapshot n1
restart n2
advance 300ms
"""
NODES = ": there are 1 to 3"
VERDICTS = {
    "vote": "votes for node 200 in timer() of n1" + NODES,
    "role": "reports the role 9 in timer() of n1",
    "former role": "reports the role 9 in timer() of n1",
    "view role": "reports the role 9 in start() of n1",
    "view vote": "votes for node 200 in start() of n1" + NODES,
    "view leader": f"reports as its leader node 255 in start() of n1{NODES}, and nobody is 0",
    "view members": "has a membership with node 10 in start() of n1" + NODES,
    "snapshot members": "has a membership with node 10 in snapshot() of n1",
    "config entry": "has a membership with node 10 in receive() of n1",
    "transfer": "transfers its leadership to node 200 in receive() of n1",
    "catch-up": "waits for the catch-up of node 200 in receive() of n1",
    "redirect": "redirects a request to node 200 in propose() of n3",
    "refusal": "refuses a request with the text NULL in propose() of n3",
    "failure": "reports a failure with the text NULL in start() of n1",
    "kind": "appends an entry of kind 99 in receive() of n1",
    "entry bytes": "appends an entry of 4294967295 bytes in propose() of n1",
    "entry data": "appends an entry of 5 bytes in propose() of n1, and its data is NULL",
    "entries": "appends 1 entries in receive() of n1, and their address is NULL",
    "no entries": "appends 0 entries in receive() of n1",
    "index 0": "appends at index 0 in receive() of n1: a log begins at index 1",
    "cut at 0": "cuts its log at index 0 in start() of n1: a log begins at index 1",
    "prev -1": "sends an entry for index 0, but a log begins at index 1",
    "chunk": "bytes of a snapshot in receive() of n2, and their address is NULL",
    "sender": "sends a RequestVote from node 200 in timer() of n1",
    "sent kind": "sends an entry of kind 99 in ",
    "one entry more": "bytes with 2 entries in ",
    "message entries": "bytes with 268435456 entries in ",
    "message bytes": "bytes with 268435456 bytes of data in ",
    "claim": "sends a message whose claim is a vote for node 200 in receive() of n2",
    "no outbox": "returns NULL from outbox() in start() of n1",
    "report name": "makes a report with the name NULL in start() of n1",
    "report count": "makes 4294967295 reports in start() of n1",
    "free": "died in free(): Aborted (node n2)",
}


def with_mistake(t, mistake, command, *args, scenario=SCENARIO):
    t.scenario("a.scenario", scenario)
    engine = built("tests/wrong_values.so")
    return t.wavetank(command, "--engine", engine, *args, env={"MISTAKE": mistake})


@pytest.mark.parametrize("mistake", VERDICTS)
def test_a_mistake_is_named_with_its_call(t, mistake):
    result = with_mistake(t, mistake, "run", "a.scenario")
    result.expect(1, out=["the engine 'my_raft' ", VERDICTS[mistake]])


@pytest.mark.parametrize("mistake", ["view leader", "message entries", "free"])
def test_a_search_saves_it_as_a_finding(t, mistake):
    result = with_mistake(t, mistake, "fuzz", "--seeds", "1..3", "-j1")
    result.expect(1, out="engine failure")
    (finding,) = Path(t.folder).glob("found/*.scenario")
    with_mistake(t, mistake, "run", "--no-trace", str(finding)).expect(
        1, out="the engine 'my_raft'"
    )


def test_a_member_that_nobody_reads_may_have_any_value(t):
    with_mistake(t, "unread", "run", "a.scenario").expect(0, out="1 passed")


def test_an_append_may_replace_entries_of_the_same_call(t):
    scenario = 'cluster 3\nelect n1\npropose n1 "add 1"\nconverge\nexpect n2 durable 2\n'
    result = with_mistake(t, "append again", "run", "a.scenario", scenario=scenario)
    result.expect(0, out="1 passed")


def test_a_read_is_answered_once_although_a_write_is_accepted_with_its_ticket(t):
    scenario = """cluster 3
elect n1
converge
read n1 "get" as r
propose n1 "add 5"
converge
expect r ok "5"
"""
    result = with_mistake(t, "accepted read", "run", "a.scenario", scenario=scenario)
    result.expect(0, out="1 passed")


@pytest.mark.parametrize("function", ["outbox", "inspect", "reports"])
def test_a_crash_after_a_call_names_the_function_that_crashed(t, function):
    result = with_mistake(t, function, "run", "a.scenario")
    place = f"{function}() after " if "Backtrace" in result.out else ""
    result.expect(1, out=f"died in {place}start(): Aborted (node n1)")
