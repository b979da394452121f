"""A leader sends nothing to a server that is no member, so its campaigns prove no broken link."""

import pytest


def etcd(*lines):
    return "".join(f"2025-04-02 09:{time}000 I | raft: {text}\n" for time, text in lines)


def hashicorp(*lines):
    return "".join(f"2025-04-02T09:{time}Z [INFO]  raft: {text}\n" for time, text in lines)


CAMPAIGNS = [("10:01.2", 7), ("10:02.7", 8), ("10:04.1", 9)]
ETCD_ELECTION = [
    ("09:00.000", "a1 became candidate at term 7"),
    ("09:00.002", "a1 became leader at term 7"),
]
ETCD_FOLLOWERS = [
    ("09:00.003", f"raft.node: {x} elected leader a1 at term 7") for x in ("b2", "c3")
]
ETCD_REMOVAL = [
    ("10:00.000", f"{x} switched to configuration voters=(161 178)") for x in ("a1", "b2")
]
ETCD_CAMPAIGNS = [
    line
    for time, term in CAMPAIGNS
    for line in [
        (f"{time}00", f"c3 is starting a new election at term {term}"),
        (f"{time}00", f"c3 became candidate at term {term + 1}"),
        (f"{time}00", f"c3 [logterm: 7, index: 40] sent MsgVote request to a1 at term {term + 1}"),
        (
            f"{time}01",
            "a1 [logterm: 7, index: 41, vote: a1] ignored MsgVote from c3 [logterm: 7, index: 40] "
            "at term 7: lease is not expired (remaining ticks: 6)",
        ),
    ]
]
LATE_REMOVAL = [("10:09.000", text) for _, text in ETCD_REMOVAL]
ETCD_STORIES = {
    "a member": (ETCD_ELECTION + ETCD_FOLLOWERS + ETCD_CAMPAIGNS, True),
    "removed afterwards": (ETCD_ELECTION + ETCD_FOLLOWERS + ETCD_CAMPAIGNS + LATE_REMOVAL, True),
    "removed": (ETCD_ELECTION + ETCD_FOLLOWERS + ETCD_REMOVAL + ETCD_CAMPAIGNS, False),
    "its leader has won alone": (ETCD_ELECTION + ETCD_CAMPAIGNS, False),
}


def says_broken_link(result):
    result.expect(0)
    return "did not reach" in result.out


@pytest.mark.parametrize("name", ETCD_STORIES)
def test_only_a_member_of_etcd_misses_its_leader(t, name):
    lines, is_broken = ETCD_STORIES[name]
    assert says_broken_link(t.wavetank("import", t.write("x.log", etcd(*lines)))) == is_broken


@pytest.mark.parametrize(
    ("tally", "servers", "is_broken"),
    [(2, "", True), (2, "ab", False), (1, "", False)],
    ids=["a member", "removed", "its leader has won alone"],
)
def test_only_a_member_of_hashicorp_misses_its_leader(t, tally, servers, is_broken):
    listed = " ".join(f"{{Suffrage:Voter ID:{x} Address:{x}:1}}" for x in servers)
    removal = (
        "updating configuration: command=RemoveServer server-id=c server-addr= "
        f'servers="[{listed}]"'
    )
    t.write(
        "a.log",
        hashicorp(
            ("09:00.000", 'entering candidate state: node="Node at a:1 [Candidate]" term=7'),
            ("09:00.002", f"election won: term=7 tally={tally}"),
            ("09:00.002", 'entering leader state: leader="Node at a:1 [Leader]"'),
            *[("10:00.000", removal)] * bool(servers),
            *(
                (
                    f"{time}01",
                    "rejecting vote request since we have a leader: from=c:1 leader=a:1 "
                    "leader-id=a",
                )
                for time, _ in CAMPAIGNS
            ),
        ),
    )
    t.write(
        "c.log",
        hashicorp(
            (
                "10:01.200",
                "heartbeat timeout reached, starting election: last-leader-addr=a:1 "
                "last-leader-id=a",
            ),
            *(
                (
                    f"{time}00",
                    f'entering candidate state: node="Node at c:1 [Candidate]" term={term + 1}',
                )
                for time, term in CAMPAIGNS
            ),
        ),
    )
    assert says_broken_link(t.wavetank("import", "a.log", "c.log")) == is_broken


def test_lines_with_equal_times_give_one_answer_in_either_order(t):
    lines = [
        ("10:00.100", "a1 stepped down to follower since quorum is not active"),
        ("10:00.100", "a1 became follower at term 12"),
    ]
    for order in lines, lines[::-1]:
        result = t.wavetank("import", t.write("x.log", etcd(*order)))
        result.expect(
            0,
            out=["A leadership ended once", "a1 could not reach a majority"],
            not_out="unexplained",
        )
