"""Reports and the debugger take options, leases and hindrances from the model of the trace."""

import json
import re

import pytest
from stuck_runs import paragraph

WRITE = 'elect n1; propose n1 "add 1"; '
LEASE = "cluster 3; option lease_reads on; elect n1; heartbeat n1; settle; "


def write(t, script):
    t.write("x.scenario", script.replace("; ", "\n") + "\n")


def why(t, script, *options):
    write(t, script)
    return " ".join(paragraph(t.wavetank("run", *options, "x.scenario").expect(1).out))


def lease(t, script, node, answer):
    write(t, f'{script}; read {node} "get" lease as r; expect r {answer}')
    t.wavetank("run", "x.scenario").expect(0)
    keys = f":continue\n:print {node} lease\n"
    session = t.wavetank("replay", "--step", "x.scenario", stdin=keys)
    return re.search(rf"^{node} lease: (.*)", session.out, re.MULTILINE)[1]


def test_a_node_is_cited_with_its_own_option(t):
    options = "option n2 disk_latency 3s; option n3 disk_latency 1ms"
    text = why(t, f"cluster 3; {options}; {WRITE}await n2 durable 2 within 1s")
    assert text.endswith("n2 is still writing it (disk_latency of n2, line 2).")


def test_an_own_option_replaces_the_line_of_the_cluster(t):
    options = "option disk_latency 1ms; option n2 disk_latency 3s"
    text = why(t, f"cluster 3; {options}; {WRITE}await n2 durable 2 within 1s")
    assert text.endswith("n2 is still writing it (disk_latency of n2, line 3).")


def test_a_line_that_the_command_line_overrides_is_not_cited(t):
    script = f"cluster 3; option disk_latency 1ms; {WRITE}await n2 durable 2 within 1s"
    reason = why(t, script, "--option", "disk_latency=3s")
    assert reason.endswith("n2 is still writing it (option disk_latency, from --option).")


@pytest.mark.parametrize(
    ("option", "rest"),
    [
        ("disk_latency 3s", WRITE + "await n1 commit 2 within 2s"),
        ("disk_latency 400ms", "await leader within 3s"),
        ("persisted_latency 3s", WRITE + "await n1 commit 2 within 2s; expect n1 follower"),
        ("election_timeout 10s", "await leader within 2s"),
        ("election_timeout 1ms..2ms", "await leader within 30ms"),
        ("heartbeat 10s", "elect n1; isolate n3; heal; await n2 commit 5 within 100ms"),
        ("check_quorum on", "elect n1; isolate n1; await n1 follower within 20ms"),
        ("log_max 1", 'elect n1; propose n1 "add 1" as w; expect w ok'),
        ("lease_reads off", 'elect n1; read n1 "get" lease as r; expect r ok'),
        (
            "election_timeout 200ms..300ms",
            "cut n1 n3 -> n2; repeat 12; campaign n2; advance 90ms; end; await leader within 1ms",
        ),
    ],
)
def test_an_option_of_every_node_gives_the_reasons_of_the_cluster(t, option, rest):
    def reasons(nodes):  # the line for single nodes is an event, so the numbers differ
        return re.sub(r"event \d+", "", why(t, f"cluster 3; option {nodes}{option}; {rest}"))

    assert reasons("n1 n2 n3 ") == reasons("") != ""


@pytest.mark.parametrize(
    ("option", "fault"),
    [("option n2 n3 disk_latency 3s", "settle"), ("seed 1", "disk n2 n3 slow 3s")],
)
def test_a_node_that_waits_for_its_disk_has_omitted_nothing(t, option, fault):
    script = f'cluster 3; {option}; elect n1; {fault}; propose n1 "add 1"; '
    write(t, script + "await n1 commit 2 within 2s")
    report = t.wavetank("run", "x.scenario").expect(1, out="n2 and n3").out
    assert "answered none" not in report and "does not answer" not in report


def test_a_transfer_ends_the_lease(t):
    assert "150ms left" in lease(t, LEASE + "settle", "n1", "ok")
    shown = lease(t, LEASE + "transfer n1 -> n2", "n1", 'failed "no_lease"')
    assert shown.startswith("none, because of the transfer in event ")


def test_a_lease_needs_a_committed_entry_of_the_term(t):
    script = (
        'cluster 3; option lease_reads on; elect n3; isolate n2; propose n3 "add 1"; settle; '
        "transfer n3 -> n1; settle until n1 leader; isolate n1; settle; heal; "
        "heartbeat n1; deliver n1 -> n2; deliver n2 -> n1"
    )
    shown = lease(t, script, "n1", 'failed "no_lease"')
    assert shown == "none until it has committed an entry of its term"


def test_the_lease_of_a_sole_voter_is_unknown(t):
    script = "cluster 1; option lease_reads on; elect n1"
    assert lease(t, script, "n1", 'failed "no_lease"').startswith("unknown")


@pytest.mark.slow
def test_the_header_says_whether_the_engine_reports_its_state_machine(t):
    write(t, "cluster 3; elect n1")
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    for options, expected in [((), None), (("--engine", "python3 mine/main.py"), "yes")]:
        t.wavetank("run", *options, "x.scenario").expect(0)
        header = json.loads(t.lines("out/json/x.trace.jsonl")[0])
        assert header.get("reports_applied") == expected
