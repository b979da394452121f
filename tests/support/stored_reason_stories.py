"""Failing scenarios, and the faults that their reasons name without reruns."""

# The script, its engine, all lines that its reason cites, and some of its words.
CASES = {
    "pauses after the replies have left": (
        'cluster 3; elect n1; link n2 n3 -> n1 latency 100ms; read n1 "get" as r; advance '
        "10ms; pause n2; pause n3; await r ok within 50ms",
        "native",
        {3},
        "still in flight",
    ),
    "a disk that the entry has not reached": (
        'cluster 3; elect n1; link n1 -> n3 latency 100ms; hold disk n3; propose n1 "add 1"; '
        "await n3 last 2 within 50ms",
        "native",
        {3},
        "still in flight",
    ),
    "a write keeps its duration": (
        'cluster 3; elect n1; disk n3 slow 300ms; propose n1 "add 1"; advance 10ms; disk n3 '
        "slow 2ms; await n3 durable 2 within 50ms",
        "native",
        {3},
        "slow disk",
    ),
    "disks that have stored their votes": (
        "cluster 3; link n2 n3 -> n1 latency 100ms; campaign n1; advance 10ms; hold disk n2; "
        "hold disk n3; await n1 leader within 50ms",
        "native",
        {2},
        "RequestVoteReply",
    ),
    "pauses after the votes have left": (
        "cluster 3; link n2 n3 -> n1 latency 100ms; campaign n1; advance 10ms; pause n2 n3; "
        "await n1 leader within 50ms",
        "native",
        {2},
        "RequestVoteReply",
    ),
    "the news of a commit": (
        'cluster 3; elect n1; propose n1 "add 1"; advance 20ms; pause n2; await n3 commit 2 '
        "within 10ms",
        "native",
        set(),
        "waits for the next heartbeat",
    ),
    "a slow link within a minority": (
        'cluster 5; elect n1; load "add 1" every 50ms; link n4 <-> n5 latency 80ms; '
        "crash n1 n2 n3; advance 2s; expect outage at most 1s",
        "native",
        {5},
        "the nodes that can reach each other are no majority",
    ),
    "a load that follows no redirect": (
        'cluster 3; option pre_vote on; elect n1; load "add 1" every 50ms to n1; '
        "transfer n1 -> n2; advance 100ms; cut n2 -> n1; advance 900ms; heal; advance 300ms; "
        "expect outage at most 1s",
        "native",
        {4, 5},
        "n1 redirects to n2",
    ),
    "slow clocks": (
        'cluster 3; option pre_vote on; elect n1; load "add 1" every 50ms; drift n2 n3 -50%; '
        "advance 200ms; crash n1; advance 1s; expect outage at most 300ms",
        "native",
        {5, 7},
        "n2 and n3 have drifting clocks",
    ),
    "a new call whose reply will be lost": (
        'cluster 3; elect n1; cut n2 -> n1; link n1 -> n3 latency 100ms; read n1 "get" as r; '
        "await r ok within 50ms",
        "native",
        {3, 4},
        "to n3 is still in flight",
    ),
    "late heartbeats": (
        "cluster 3; elect n1; link n1 -> n2 n3 latency 120ms; advance 1s; crash n1; await "
        "leader within 200ms",
        "native",
        {3, 5},
        "last heartbeats of n1",
    ),
    "a forwarded write": (
        'cluster 3; option modes forwarding; elect n1; cut n1 -> n3; propose n2 "add 2" as r;'
        " await n3 has r within 100ms",
        "etcd.so",
        {4},
        "n3 lacks entry 2@1",
    ),
    "slow votes": (
        'cluster 5; option pre_vote on; option check_quorum on; elect n1; load web "add 1" '
        "every 50ms; advance 200ms; link n5 <-> n1 n2 n3 n4 loss 5%; link n2 <-> n3 n4 n5 "
        "latency 40ms..60ms; pause n4; advance 200ms; shutdown n1; advance 3s; expect outage "
        "of web at most 250ms",
        "native",
        {5, 7, 8, 9, 11},
        "are slow (link latency, line 8)",
    ),
    "hidden elections": (
        'cluster 5; option network tcp; elect n1; load api "add 1" every 50ms timeout 300ms; '
        "advance 300ms; pause n3; link n2 n4 n5 <-> n2 n4 n5 loss 30%; advance 100ms; isolate"
        " n1; advance 5s; expect outage of api at most 350ms",
        "native",
        {4, 6, 7, 9},
        "45 campaigns fail",
    ),
    "idle disk": (
        "cluster 3; option pre_vote on; elect n1; advance 100ms; link n2 <-> n3 loss 60%; "
        "disk n3 slow 5ms; crash n1; await leader within 500ms",
        "native",
        {5, 7},
        "was lost",
    ),
    "wrong delay": (
        'cluster 3; option network tcp; elect n1; load api "add 1" every 50ms; advance 200ms;'
        " link n2 <-> n3 loss 35%; link n2 <-> n3 latency 10ms; advance 200ms; crash n1; "
        "advance 4s; expect outage at most 400ms",
        "native",
        {4, 6, 9},
        "are lost (lossy link, line 6)",
    ),
    "summary cause": (
        'cluster 3; spare n4; option snapshot_every 10; elect n1; load api "add 1" every '
        "30ms; advance 1s; add n4; advance 300ms; disk n4 slow 400ms; advance 200ms; crash "
        "n1; advance 5s; expect outage of api at most 600ms",
        "native",
        {7, 9, 11},
        "has raised the quorum",
    ),
    "cut twice": (
        'cluster 3; seed 7004; option check_quorum on; preset elected n1; load ada "add 1" '
        "every 50ms at n1; advance 120ms; isolate n1; advance 90ms; cut n1 -> n3; advance "
        "400ms; expect outage at most 60ms",
        "native",
        {7},
        "cannot reach n2 and n3",
    ),
    "own disk": (
        'cluster 5; seed 7072; option check_quorum on; preset elected n1; load ada "add 1" '
        "every 50ms at n1 timeout 200ms; advance 120ms; hold disk n1; advance 400ms; isolate "
        "n1; advance 700ms; expect outage at most 60ms",
        "native",
        {5, 9},
        "cannot reach",
    ),
    "elections": (
        'cluster 3; option network tcp; elect n1; load shop "add 1" every 50ms; link all <-> '
        "all loss 5%; advance 10s; expect elections at most 1",
        "native",
        {3, 5},
        "24 of the 25 elections go back to `link",
    ),
    "disruptor": (
        "cluster 3; elect n1; isolate n3; advance 3s; heal; advance 1s; expect n1 leader term 1",
        "native",
        {3},
        "was cut",
    ),
    "election bound": (
        'cluster 5; elect n1; load "add 1" every 100ms; advance 200ms; cut n1 <-> n2; crash '
        "n5; advance 1s; link n3 <-> n4 latency 20ms; advance 2s; expect elections at most 2",
        "etcd.so",
        {2, 5},
        "n3 ignored n1, because n2 had raised the term",
    ),
    "promoted learner": (
        'scenario "A promoted learner has the longest log, but does not know that it votes"; '
        'cluster 3; learner n4; elect n1; converge; section "The promotion commits, and n4 '
        'does not learn that"; hold AppendEntriesReply; promote n4 as p; settle; cut n1 -> n2'
        ' n3; propose n1 "add 1" as w; settle; cut n1 -> n4; release AppendEntriesReply; '
        "settle; expect p ok and n4 has w; heal n1 -> n2 n3; cut n2 n3 -> n1; heartbeat n1; "
        'settle; section "The leader is lost"; crash n1; heal; await leader within 10s',
        "etcd.so",
        {22},
        "n4 has the longest log, but still takes itself for a learner, because it has not learned",
    ),
    "removed then split": (
        'scenario "A removal leaves two against two"; cluster 5; option pre_vote on; preset '
        "elected n3; partition n1 n2 n3 | n4 n5; remove n3 as gone; advance 2s; expect gone "
        "ok; crash n3; await leader within 5s",
        "etcd.so",
        {5, 9},
        "n4 and n5 still count n3 as a voter",
    ),
    "a removal that only the crashed leader has": (
        "cluster 3; elect n1; cut n1 -> n2; remove n3; advance 50ms; crash n1; hold disk n3; "
        "await leader within 2s",
        "native",
        {3, 4, 6, 7},
        "n3 cannot write: its disk is held",
    ),
    "a voter that is cut off and down": (
        'cluster 3; elect n1; load "add 1" every 50ms; advance 200ms; isolate n3; crash n3; '
        "crash n1; advance 2s; expect outage at most 1s",
        "native",
        {5, 6, 7},
        "n3 is down",
    ),
    "an election without a voter that is cut off and down": (
        "cluster 3; elect n1; isolate n3; crash n3; crash n1; await leader within 1s",
        "native",
        {3, 4, 5},
        "n3 does not hear n2",
    ),
    "a stopped voter whose way back is cut": (
        'cluster 3; elect n1; crash n3; cut n3 -> n1; pause n2; propose n1 "add 1" as w; '
        "await w ok within 100ms",
        "native",
        {3, 4, 5},
        "n1 does not hear n3",
    ),
    "a stopped voter that an isolated leader would need": (
        'cluster 3; elect n1; isolate n1; crash n3; propose n1 "add 1" as w; await w ok within 1s',
        "native",
        {3, 4},
        "n3 is down",
    ),
    "an awaited follower that is cut off and paused": (
        'cluster 3; elect n1; isolate n3; pause n3; propose n1 "add 1" as w; await n3 has w '
        "within 100ms",
        "native",
        {3, 4},
        "n3 is paused",
    ),
    "an awaited leader that is cut off and paused": (
        "cluster 3; elect n1; pause n3; isolate n3; await n3 leader within 1s",
        "native",
        {3, 4},
        "n3 is paused",
    ),
    "a cut keeps no node down": (
        "cluster 3; elect n1; isolate n3; crash n3; await n3 up within 10ms",
        "native",
        {4},
        "n3 is down",
    ),
    "a cut that a forwarded read has not met": (
        'cluster 3; elect n1; link n2 -> n1 latency 100ms; read n2 "get" as r; cut n1 -> n2; '
        "await r ok within 20ms",
        "native",
        {3},
        "still in flight",
    ),
    "a removed node that campaigns": (
        "cluster 3; preset elected n1; isolate n3; remove n3; advance 1s; heal; advance 1s; "
        "expect elections at most 1",
        "native",
        {3, 4},
        "n3 still took itself for a voter, despite `remove n3`",
    ),
    "a removed node that disrupts": (
        'cluster 3; elect n1; load "add 1" every 20ms; isolate n3; remove n3; advance 1s; '
        "heal; advance 400ms; expect outage at most 50ms",
        "etcd.so",
        {4, 5},
        "n3 still took itself for a voter",
    ),
    "a voter that has restarted behind a cut": (
        "cluster 3; option check_quorum on; elect n1; crash n2; advance 10ms; isolate n1; "
        "advance 10ms; restart n2; advance 600ms; expect n1 leader",
        "native",
        {6},
        "the links from n1 to n2 and n3 were cut",
    ),
    "a client that a cut keeps from the leader, with or without the earlier crash": (
        'cluster 3; elect n1; load bob "add 1" every 50ms at n1; advance 300ms; crash n1; '
        "advance 900ms; isolate n1; advance 2s; expect outage at most 1s",
        "native",
        {3, 7},
        "cannot reach n2 and n3",
    ),
    "late acknowledgments": (
        'cluster 3; elect n1; load "add 1" every 50ms; crash n2; advance 200ms; disk n3 slow '
        "400ms; advance 3s; expect outage at most 100ms",
        "hashicorp.so",
        {4, 6},
        "n1 ignores 8 AppendEntriesReply from n3, because they come after their calls have ended",
    ),
    "a lossy link to a node that is down": (
        'cluster 3; elect n1; load "add 1" every 50ms; crash n2 n3; link n1 -> n3 loss 50%; '
        "advance 1s; expect outage at most 100ms",
        "native",
        {4},
        "n2 and n3 are down",
    ),
    "same snapshot": (
        'cluster 3; option snapshot_every 10; elect n1; load api "add 1" every 50ms; crash '
        "n3; advance 1500ms; disk n3 slow 300ms; restart n3; advance 50ms; crash n2; advance "
        "4s; expect outage of api at most 500ms",
        "hashicorp.so",
        {4, 5, 7, 10},
        "n1 ignores 13 InstallSnapshotReply from n3",
    ),
    "reconnect time": (
        "cluster 5; option network tcp; elect n1; advance 300ms; partition n1 n2 | n3 n4 n5; "
        "crash n5; advance 1s; disk n3 slow 10ms; advance 700ms; heal; crash n1; await leader"
        " other than n1 within 100ms",
        "hashicorp.so",
        {5, 6, 10, 11},
        "n4 reconnects only at 2.35s",
    ),
    "flapping": (
        "cluster 3; option network tcp; option pre_vote on; option check_quorum on; elect n1;"
        ' crash n3; load shop "add 1" every 100ms; advance 500ms; repeat 4; cut n1 <-> n2; '
        "advance 900ms; heal; advance 300ms; end; advance 5s; expect outage of shop at most "
        "2s",
        "hashicorp.so",
        {6, 7, 10, 12},
        "last ended at 5.24s",
    ),
    "unknown voter": (
        'scenario "The leader is lost before a peer learns of the new voter"; cluster 3; '
        'spare n4; elect n1; converge; section "n4 joins while n3 is away"; isolate n3; add '
        'n4 as join; await join ok within 2s; advance 100ms; isolate n2; propose n1 "add 1"; '
        'advance 20ms; section "The leader is lost"; crash n1; heal; await leader within 10s',
        "hashicorp.so",
        {15},
        "n4 is not among the members that n3 knows",
    ),
    "a lost entry": (
        'scenario "A lost write"; cluster 3; option modes "own_timers advance forwarding"; '
        "option pre_vote on; option check_quorum on; option election_timeout 1s..2s; option "
        "heartbeat 100ms; campaign n1; await n1 leader within 5s; advance 500ms; load alice "
        '"add 1" every 100ms timeout 7s; advance 250ms; crash n2 n3; advance 400ms; pause n1;'
        " restart n2 n3; advance 2500ms; resume n1; advance 8s; expect outage of alice at "
        "most 1s",
        "etcd.so",
        {11, 15},
        "n1 has not told the client that a later leader replaced its entry",
    ),
    "a slow disk whose write took no time": (
        'cluster 3; elect n1; disk n1 n2 slow 300ms; crash n3; propose n1 "add 1" as w; '
        "sync n1; await w ok within 100ms",
        "hashicorp.so",
        {3, 4},
        "n2 has a slow disk",
    ),
    "a candidate whose requests arrive": (
        "cluster 3; cut n2 n3 -> n1; campaign n1; await n1 leader within 100ms",
        "native",
        {2},
        "n1 has two-way contact with no other voter",
    ),
    "a write that was committed although it timed out": (
        'cluster 3; elect n1; propose n1 "add 1"; deliver n1 -> n2; crash n1; restart n1; '
        "elect n2; isolate n3; await n3 last 9 within 20ms",
        "native",
        {8},
        "The leader n2 has no entry 9",
    ),
}
