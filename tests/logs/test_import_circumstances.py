"""What `wavetank import` names beside a lost leader, and files that hold several servers."""

import pytest
from invented_logs import imported
from log_lines import KAFKA, KEEPER, LEADS, REFUSED, TIKV, stamp, vault


def etcd(*lines):
    return "".join(f"{stamp(second)} {text}\n" for second, text in sorted(lines))


WON = (0, "I | raft: a became leader at term 4")
LOST = (100, "W | raft: a stepped down to follower since quorum is not active")
ADDED = "I | etcdserver/membership: added member d [http://192.0.2.4:2380] to cluster cc"
STARTS = "I | raft: newRaft b [peers: [a,b,c], term: 4, commit: 9]"
VOTERS = "I | raft: a switched to configuration voters=({})"
BAD_DISK = "E | wal: sync 0.wal: input/output error"


def coincidences(t, text, *options):
    report = imported(t, t.write("x.log", text), *options)
    found = [x["text"] for led in report["leaderships"] for x in led.get("coincidences", [])]
    named = [x for x in report["answer"] if x.startswith("A coincidence, not a proof")]
    assert len(named) == bool(found) and all(x in named[0] for x in found), report["answer"]
    return found


STORIES = {
    "added": ([(98, ADDED)], ["a added the member d"]),
    "added long before": ([(30, ADDED)], []),
    "added afterwards": ([(101, ADDED)], []),
    "replayed at a start": (
        [(90, STARTS.replace("Raft b", "Raft a")), (90.5, ADDED), (95, WON[1].replace("4", "5"))],
        [],
    ),
    "only the lists differ": (
        [(1, VOTERS.format("10 11 12")), (98, VOTERS.format("10 11 13"))],
        ["a added the voter d and removed the voter c"],
    ),
    "a list and a line": (
        [(1, VOTERS.format("10 11")), (98, VOTERS.format("10 11 13")), (98.1, ADDED)],
        ["a added the member d"],
    ),
    "restart": ([(80, STARTS)], ["b restarted"]),
    "disk": ([(97, BAD_DISK)], ["a logged a disk error"]),
    "a disk that fails throughout": (
        [(x, BAD_DISK) for x in range(5, 300, 20)],
        ["a logged a disk error"],
    ),
    "full disk": ([(97, "C | wal: no space left on device")], ["a logged a disk error"]),
    "each kind precedes a repeated one": (
        [
            (70, BAD_DISK),
            (80, ADDED),
            (85, ADDED.replace(" d ", " e ")),
            (90, ADDED.replace(" d ", " f ")),
        ],
        ["a logged a disk error", "a added the member e", "a added the member f"],
    ),
}


@pytest.mark.parametrize("story", STORIES)
def test_a_story_has_its_coincidences(t, story):
    lines, expected = STORIES[story]
    assert coincidences(t, etcd(WON, LOST, *lines)) == expected


def test_an_added_member_changes_the_advice_but_proves_nothing(t):
    report = imported(t, t.write("x.log", etcd((98, ADDED), LOST)))
    assert "added the member d 2s earlier (x.log:1" in report["answer"][3]
    assert "network" not in report["answer"][-1] and not report["diagnoses"][0]["proven"]
    assert report["leaderships"][0]["coincidences"][0]["kind"] == "members"
    t.wavetank("import", "x.log").expect(0, out="    coincidence: a added the member d 2s earlier")
    assert coincidences(t, etcd(WON, (98, ADDED))) == []
    assert coincidences(t, etcd(WON, (98, ADDED), LOST), "--since", "10:01:39") == []


def test_the_start_of_a_whole_cluster_is_no_coincidence(t):
    lines = [(80, STARTS), (85, WON[1].replace("4", "5")), LOST]
    assert coincidences(t, etcd(*lines)) == ["b restarted"]
    assert coincidences(t, etcd(*lines).replace("term: 4", "term: 0")) == []
    assert coincidences(t, etcd((81, STARTS.replace("Raft b", "Raft c")), *lines)) == []


def test_a_coincidence_precedes_an_election_also_if_no_line_names_the_lost_leader(t):
    campaign = (100, "I | raft: b became candidate at term 5")
    answer = imported(t, t.write("x.log", etcd((98, ADDED), campaign)))["answer"]
    assert "b was without a leader at 10:01:40, and b added the member d 2s earlier" in answer[1]
    assert coincidences(t, etcd((98, STARTS), campaign)) == []


def test_a_later_line_of_the_same_second_is_no_coincidence(t):
    lines = [
        f"Mar 01 10:00:00 ash etcd[7]: {text.split(': ', 1)[1]}\n" for text in (ADDED, LOST[1])
    ]
    assert coincidences(t, "".join(lines)) == ["ash added the member d"]
    assert coincidences(t, "".join(lines[::-1])) == []


def test_each_library_has_its_change_of_members(t):
    change = "updating configuration: command=AddVoter server-id=elm server-addr=elm:1"
    text = vault(
        LEADS, (5, "INFO", change), (6, "WARN", "failed to contact quorum of nodes, stepping down")
    )
    assert coincidences(t, text) == ["ash:1 changed the members with AddVoter elm"]
    text = KEEPER.format(1, "Information", "server 3 is removed from cluster")
    text += KEEPER.format(2, "Error", "will yield the leadership of this node")
    assert coincidences(t, text) == ["x removed the member 3"]


def test_a_change_counts_only_for_its_own_group(t):
    voters = "incoming: Configuration { voters: {2, 3} }, outgoing: Configuration { voters: {} }"
    text = TIKV.format(1, "INFO", f'switched to configuration"] ["{voters}', 7)
    text += "".join(
        TIKV.format(2, "WARN", "stepped down to follower since quorum is not active", x)
        for x in (7, 8)
    )
    report = imported(t, t.write("x.log", text))
    assert [(x["group"], "coincidences" in x) for x in report["leaderships"]] == [
        ("7", True),
        ("8", False),
    ]


CONTACT = "failed to contact: server-id=oak:1 time=502ms"
TIMEOUT = "heartbeat timeout reached, starting election: last-leader-addr=ash:1"
CAMPAIGNS = 'entering candidate state: node="Node at oak:1 [Candidate]" term=5'


def keeper(*texts):
    return "".join(KEEPER.format(i, "Information", text) for i, text in enumerate(texts))


MIXTURES = {
    "leads and times out": vault((1, "WARN", CONTACT), (1.3, "WARN", TIMEOUT)),
    "an unknown column": vault(
        (1, "WARN", CONTACT + "\tash(r1)"), (1.3, "WARN", TIMEOUT + "\toak(r2)")
    ),
    "leads again without an election": vault(
        LEADS, (30, "WARN", TIMEOUT.replace("ash", "elm")), (31, "WARN", CONTACT)
    ),
    "loses itself as its leader": vault(LEADS, (900, "WARN", TIMEOUT)),
    "joined end to end": vault((1, "WARN", CONTACT), (9, "WARN", CONTACT), (1.4, "WARN", TIMEOUT)),
    "refuses itself": vault(
        (1, "INFO", CAMPAIGNS),
        (1.1, "WARN", "rejecting vote request since we have a leader: from=oak:1 leader=ash:1"),
    ),
    "cannot reach its own ID": etcd(WON, (1, "W | rafthttp: health check for peer a failed")),
    "grants itself": keeper(
        "[VOTE INIT] my id 1, my role candidate, term 5",
        "decision: O (grant), voted_for 1, term 5",
        "=== LEADER (term 5) ===",
    ),
    "falling term": keeper("=== LEADER (term 7) ===", "[BECOME FOLLOWER] term 5"),
    "two candidates": keeper("decision: O (grant), voted_for 2, term 5", "=== LEADER (term 5) ==="),
}


@pytest.mark.parametrize("case", MIXTURES)
def test_a_file_of_several_servers_is_refused(t, case):
    t.wavetank("import", t.write("x.log", MIXTURES[case])).expect(
        2,
        err=["x.log seems to hold several servers", "one server would not", "--server NAME=x.log"],
    )
    t.wavetank("import", "x.log", "--server", "one=x.log").expect(0, not_out="several servers")


def test_other_files_give_no_answer_beside_a_mixed_one(t):
    t.write("elm.log", vault((9, "INFO", LEADS[2].replace("ash", "elm"))))
    t.write("x.log", MIXTURES["leads and times out"])
    t.wavetank("import", "x.log", "elm.log").expect(2, err="x.log seems to hold")


def test_one_server_may_lead_and_time_out_in_turn(t):
    late = "aborting pipeline replication: peer=oak:1"
    for lines in (
        [(1, "WARN", CONTACT), (3, "WARN", TIMEOUT), (5, "WARN", CONTACT), (8, "WARN", TIMEOUT)],
        [
            (1, "WARN", CONTACT),
            (1.1, "INFO", "entering follower state"),
            (1.3, "WARN", TIMEOUT),
            (1.4, "INFO", late),
        ],
        [
            (1, "WARN", CONTACT),
            (1.1, "INFO", "initial configuration: index=4"),
            (1.3, "WARN", TIMEOUT),
        ],
        [LEADS, (3600, "WARN", TIMEOUT.replace("ash", "elm")), (3601, "WARN", CONTACT)],
    ):
        report = imported(t, t.write("x.log", vault(*lines)))
        assert report["leaderships"] and "several servers" not in str(report), lines


def test_a_keeper_that_states_its_role_leads(t):
    text = keeper("[VOTE REQ] my role leader, from peer 3, log term: req 4 / mine 4")
    assert imported(t, t.write("x.log", text))["answer"][0].endswith("At the end, x leads.")
    assert not imported(t, t.write("x.log", text.replace("leader", "follower")))["leaderships"]


def test_sparse_reports_suggest_a_dead_member(t):
    def found(*minutes, more=()):
        lines = sorted([LEADS, *((60 * x, "ERROR", REFUSED) for x in minutes), *more])
        return imported(t, t.write("x.log", vault(*lines)))["diagnoses"]

    (d,) = found(5, 20, 35, 45)
    assert (
        d["text"].startswith("elm:1 was unreachable from ash:1 for at least 40min")
        and not d["proven"]
    )
    assert not found(5, 20) and not found(5, 200, 400)
    assert not found(5, 20, 35, more=[(1500, "INFO", "pipelining replication: peer=elm:1")])


def test_a_controller_without_voters_is_named_until_it_finds_a_leader(t):
    text = KAFKA.format(
        1, "INFO", "Completed transition to UnattachedState(epoch=3, voters=[], x=1) from null"
    )
    report = imported(t, t.write("x.log", text))
    assert "2: cannot campaign: it knows no voters" in report["answer"][1]
    assert "voters" in report["answer"][2] and "cause is unknown" not in str(report)
    text += KAFKA.format(2, "INFO", "Completed transition to FollowerState(epoch=3, leader=1, x=1)")
    assert "no voters" not in str(imported(t, t.write("x.log", text))["answer"])


@pytest.mark.parametrize("separator", ["  ", "\t", " | "])
def test_a_masked_host_column_tells_the_servers_apart(t, separator):
    line = "2025-03-01T10:00:0{0}.000Z [INFO]  raft: entering candidate state: term={0}{1}<box-{0}>"
    t.write("all.log", "".join(line.format(i, separator) + "\n" for i in (1, 2, 3)))
    masked = t.wavetank("import", "all.log").expect(0, out=["box-1", "box-2", "box-3"]).out
    t.write("all.log", t.read("all.log").replace("<", "").replace(">", ""))
    assert t.wavetank("import", "all.log").out == masked


def test_a_last_word_in_brackets_is_no_host_unless_it_is_a_column(t):
    line = "2025-03-01T10:00:0{0}.000Z [INFO]  raft: entering candidate state: term={0} x=<box-{0}>"
    t.write("all.log", "".join(line.format(i) + "\n" for i in (1, 2, 3)))
    t.wavetank("import", "all.log").expect(0, not_out="box-2")
