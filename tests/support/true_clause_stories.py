"""Failing scenarios whose reasons are easy to get wrong."""


LOAD = 'load "add 1" every 100ms'
BRIDGE = f"option pre_vote on; option check_quorum off; elect n1; {LOAD}; advance 300ms"
WRITE = 'propose n1 "add 1"'

# The scenario, what its report or its summary says, and what neither does.
STORIES = {
    "a request that is retried has not ended": (
        "cluster 3; option check_quorum on; elect n1; crash n2 n3; advance 1s; "
        'request ann "add 1" as w; '
        "await w ok within 1s",
        [
            "'no_leader_yet', and is still being retried",
            "at n1: still being retried",
        ],
        ["took", ": fails"],
    ),
    "a leader is awaited at a site": (
        "cluster 5; site east n1 n2 n3; site west n4 n5; elect east; isolate east; "
        "await leader west within 500ms",
        ["(cut, line 5)", "n4 reaches only n5; a quorum is 3 of 5"],
        ["Why it differs"],
    ),
    "the summary also counts an open campaign that has no chance": (
        "cluster 3; preset elected n1; crash n3; remove n2 as r; await r ok within 1s",
        ["4 campaigns fail"],
        [],
    ),
    "equal timeouts split every vote": (
        "cluster 3; option election_timeout 200ms..200ms; await leader within 1s",
        ["elections (option election_timeout, line 2): the others had voted for themselves"],
        [],
    ),
    "a failover waits for a long timeout": (
        f"cluster 3; option election_timeout 1s..2s; elect n1; {LOAD}; crash n1; advance 3s; "
        "expect outage at most 500ms",
        ["no node leads (option election_timeout, line 2): n1 crashed"],
        [],
    ),
    "the candidate's own write is no part of a reply's time": (
        "cluster 3; option disk_latency 400ms; await leader within 3s",
        ["replies (option disk_latency, line 2) come after their campaigns have ended"],
        [],
    ),
    "a session's client also retries a refusal": (
        'cluster 3; elect n1; crash n2; transfer n1 -> n2; request ann "add 1" as w; expect w ok',
        ["'transferring', and is still being retried"],
        [": refused"],
    ),
    "the stated reason comes first": (
        f"cluster 4; {BRIDGE}; cut n1 <-> n2 n3; advance 2s; expect outage at most 1s",
        ["n4 refuses, because it still hears n1", "voters still have a leader"],
        ["log is ahead", "outdated log"],
    ),
    "a chunk is no refusal": (
        f"cluster 3; option snapshot_chunk 2; elect n1; crash n3; {WRITE}; settle; snapshot n1; "
        "link n1 <-> n3 latency 60ms..70ms; restart n3; await n3 applied 2 within 500ms",
        [
            "n3 is receiving a snapshot, one chunk in each round trip (option "
            "snapshot_chunk, line 2)"
        ],
        ["refuses"],
    ),
    "pre-votes are counted apart": (
        "cluster 3; seed 258; option pre_vote on; elect n1; advance 300ms; crash n1; "
        "link n2 <-> n3 loss 60%; "
        "await leader within 1s",
        ["n3 started 2 elections and 2 pre-votes"],
        [],
    ),
    "a learner has no election to start": (
        f"cluster 3; learner n4; elect n1; advance 100ms; crash n2 n3; {WRITE} as w; "
        "await w ok within 1s",
        ["n4 is only a learner"],
        ["n4 still hears"],
    ),
    "late pre-votes are no quorum": (
        "cluster 3; option pre_vote on; elect n1; crash n1; link n2 <-> n3 latency 200ms..250ms; "
        "await leader within 2s",
        ["replies come after their campaigns have ended"],
        ["enough for a quorum"],
    ),
    "a call whose reply cannot come changes nothing": (
        'cluster 3; elect n1; cut n2 n3 -> n1; read n1 "get" index as r; await r ok within 1s',
        ["n1 does not hear n2 and n3"],
        ["in flight"],
    ),
    "only the slow links are named": (
        "cluster 4; option pre_vote on; elect n1; link n4 <-> others latency 150ms..200ms; "
        "crash n1; "
        "await leader within 1s",
        ["Votes between n4 and its peers n2 and n3 are slow"],
        [],
    ),
    "a transfer is told as of its own time": (
        f"cluster 3; elect n1; disk n2 slow 800ms; {WRITE}; advance 20ms; "
        "transfer n1 -> n2 as move; "
        "await n2 leader within 1s",
        ["During the transfer, n1 sent no TimeoutNow to n2", "n2 was still writing it"],
        ["its whole log"],
    ),
    "all slow writes are counted": (
        'cluster 3; elect n1; load app "add 1" every 50ms; advance 500ms; disk n2 n3 slow 90ms; '
        "advance 2s; "
        "expect write_latency at most 30ms",
        ["1 write succeeded late; the next 19 were slow too"],
        [],
    ),
    "asking earlier repairs nothing": (
        "cluster 3; option check_quorum on; elect n1; partition n1 | n2 | n3; advance 1s; "
        "await leader within 2s",
        ["with `heal` before line 6"],
        ["in place of line 5"],
    ),
    "a snapshot hides a commit": (
        f"cluster 3; elect n1; converge; cut n2 n3 -> n1; {WRITE} as w; settle; elect n2; "
        "snapshot n2; heal; "
        "converge; expect w ok",
        [
            "n2 committed the request's entry 2@1",
            "n1 could not know that, because it installed a snapshot",
        ],
        [],
    ),
    "a repeated change is not the reason": (
        "cluster 3; spare n4; elect n1; isolate n4; add n4 as first; advance 100ms; "
        "add n4 as second; "
        "advance 5s; expect n1 config n1 n2 n3 n4",
        ["Request 'first' to n1 returned 'timeout'"],
        ["Request 'second'"],
    ),
    "prepared entries are no no-ops of leaders": (
        'cluster 3; preset log all "1@1 2@1 3@1"; elect n1; expect n1 commit 3',
        ["a new leader's no-op (4@2) and 3 prepared entries (1@1, 2@1 and 3@1)"],
        [],
    ),
    "each cut has its direction": (
        "cluster 3; option pre_vote on; option check_quorum off; option election_timeout 1s..2s; "
        "elect n1; "
        f"{LOAD}; advance 500ms; cut L2b_a2L; advance 3s; expect outage at most 1s",
        ["n1, which cannot reach n3, and cannot hear n2"],
        [],
    ),
    "a fault before the same heartbeat is no reason": (
        "cluster 3; option latency 2ms; option election_timeout 1s..2s; elect n1; "
        "link n2 n3 -> n1 latency 10ms; "
        f"{WRITE}; await n2 commit 2 within 30ms",
        ["n2 waits for the next heartbeat of n1"],
        ["(line 5)"],
    ),
    "a fault that makes a commit miss a heartbeat is one": (
        "cluster 3; option latency 2ms; option election_timeout 1s..2s; elect n1; "
        "link n2 n3 -> n1 latency 60ms; "
        f"{WRITE}; await n2 commit 2 within 80ms",
        ["(line 5) slowed the messages from n3 to n1"],
        [],
    ),
    "an outage that the run ends has no success": (
        f"cluster 3; elect n1; {LOAD}; advance 200ms; crash n1; advance 120ms; "
        "expect outage at most 10ms",
        ["to the end at"],
        [],
    ),
}
HELD_THEN_CUT = (
    f"cluster 3; preset elected n1; hold n1 -> n3; {WRITE}; settle; partition n1 | n2 n3; "
    "elect n2; heal; "
    "release n1 -> n3; deliver n1 -> n3 AppendEntries"
)
