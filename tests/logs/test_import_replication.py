"""Lines about replication show who leads, and which other servers there are."""

import json
import shlex

import pytest
from invented_logs import imported

A, B = "aaaa1111aaaa1111", "bbbb2222bbbb2222"
CONSUL = [
    "01 [WARN] raft: Failed to contact 192.0.2.12:8300 in 501.2ms",
    "05 [ERR] raft: peer 192.0.2.12:8300 has newer term, stopping replication",
    "05 [INFO] raft: Node at 192.0.2.11:8300 [Follower] entering Follower state",
    "05 [INFO] consul: cluster leadership lost",
    "05 [INFO] raft: aborting pipeline replication to peer 192.0.2.13:8300",
    "06 [INFO] consul: New leader elected: server-c",
]


def log(t, *lines):
    return t.write("elm.log", "".join(f"2025/04/07 09:00:{line}\n" for line in lines))


def names(report):
    return [server["name"] for server in report["servers"]]


@pytest.mark.parametrize(
    ("line", "leader", "peer"),
    [
        (f"raft: {A} received msgApp rejection(lastindex: 90) from {B} for index 80", A, B),
        (f"raft: {A} received MsgAppResp(rejected, hint: (index 9, term 2)) from {B} for", A, B),
        (f"raft: {A} decreased progress of {B} to [next = 80, match = 0, wait = 0]", A, B),
        (f"raft: {A} paused sending replication messages to {B} [StateSnapshot]", A, B),
        (f"raft: {A} snapshot failed, resumed sending replication messages to {B} [x]", A, B),
        (f"raft: {A} [firstindex: 9, commit: 12] sent snapshot[index: 9, term: 2] to {B}", A, B),
        ("[DEBUG] raft::raft: decreased progress of 2, raft_id: 1", "1", "2"),
        ("[DEBUG] raft::raft: received msgAppend rejection, from: 2, raft_id: 1", "1", "2"),
        ('[INFO] raft: aborting pipeline replication: peer="{Voter oak oak:1}"', "elm", "oak"),
        ("[INFO] raft: pipelining replication to peer {Voter oak oak:1}", "elm", "oak"),
        ("[WARN] raft: AppendEntries to oak:1 rejected, sending older logs", "elm", "oak:1"),
        ("[INFO] raft: added peer, starting replication: peer=oak", "elm", "oak"),
    ],
)
def test_only_a_leader_replicates(t, line, leader, peer):
    report = imported(t, log(t, f"01 {line}"))
    assert [it["server"] for it in report["leaderships"]] == [leader]
    assert names(report) == [leader, peer]


@pytest.mark.parametrize(
    "line",
    [
        f"{A} [logterm: 0, index: 80] rejected msgApp [logterm: 2, index: 80] from {B}",
        f"{A} restored progress of {B} [next = 10, match = 0]",
    ],
)
def test_a_followers_line_about_replication_shows_no_leader(t, line):
    assert imported(t, log(t, f"01 raft: {line}"))["leaderships"] == []


def test_the_new_leaders_name_may_be_any_peer_but_hardly_its_follower(t):
    report = imported(t, log(t, *CONSUL))
    assert "192.0.2.13:8300" in names(report)
    (warning,) = report["warnings"]
    assert "same server as 192.0.2.12:8300 or 192.0.2.13:8300." in json.dumps(warning)
    assert "192.0.2.11" not in json.dumps(warning)


@pytest.mark.parametrize("name", ["incident", "incident.txt", "incident.md"])
def test_the_suggested_commands_work_with_any_name_of_the_trace(t, name):
    report = t.wavetank("import", "--out", name, log(t, *CONSUL)).expect(0).out
    commands = report.partition("What next\n")[2].splitlines()
    assert len(commands) == 2
    for command in commands:
        t.wavetank(*shlex.split(command)[1:]).expect(0)
