"""Failing scenarios, and the facts that decide each."""

WRITE = 'propose n1 "add 1"'
RESTART = "crash n3; restart n3; await n3 follows n1 within 2ms"
OLD_FAULTS = {
    "link n1 -> n3 latency 90ms": "link n1 -> n3 ok",
    "cut n1 -> n3": "heal",
    "pause n3": "resume n3",
    "hold n1 -> n3": "release n1 -> n3",
}
LATE_VOTES = (
    "cluster 5; hold n2 n3 -> n1; cut n1 <-> n4 n5; timeout n1; settle; cut n1 -> n2 n3; "
    "timeout n4; settle; timeout n4; settle; release n2 n3 -> n1; settle until n1 leader; "
    "expect n1 leader term 1 and n4 leader term 2; isolate n1; link n4 -> n5 latency 100ms; "
    'crash n5; restart n5; load alice "add 1" every 20ms to n5; advance 400ms; '
    "expect outage at most 20ms"
)
REFUSED_VOTE = (
    'cluster 3; elect n3; isolate n1; propose n3 "add 1"; settle; heal; isolate n3; timeout n1; '
    "settle; {}; expect n1 leader"
)
FAILED_TRANSFER = (
    f"cluster 3; elect n1; cut n3 -> n1; {WRITE}; settle; transfer n1 -> n3; {{}}; advance 500ms; "
    "expect n3 leader"
)
FAR_QUORUM = (
    "cluster 3; option n1 <-> n3 latency 30ms..35ms; elect n1; {}; "
    'load bob "add 1" every 100ms; advance 1s; expect write_latency at most 20ms'
)
LATE_ANSWERS = (
    "cluster 3; option lease_reads on; elect n1; advance 200ms; "
    'link n2 n3 -> n1 latency 170ms..180ms; advance {}; read n1 "get" lease as r; expect r ok'
)
HEALED_MINORITY = (
    'cluster 5; elect n1; load alice "add 1" every 30ms; advance 300ms; '
    "partition n1 n2 | n3 n4 n5; advance 1s; crash leader; advance 1s; heal; advance 1s; "
    "expect outage at most 600ms"
)
SNAPSHOTS = (
    "cluster 3; option snapshot_every 5; option snapshot_chunk 16; elect n1; crash n3; "
    'load "add 1" every 10ms; advance 500ms; restart n3; link n1 -> n3 latency 60ms..80ms; '
    "await n3 applied at least 50 within 1s"
)
LOST_ANSWER = 'cluster 3; elect n1; request c1 "add 1" to n1 as w; drop n1 -> c1; '
ITS_LOSS = "answer of n1 to c1 was lost (drop, line 4)"

# The scenario, what its reasons say, and what they do not.
REASONS = {
    **{
        f"an old `{fault}` and a new contact": (
            f"cluster 3; elect n1; {fault}; advance 120ms; {end}; advance 200ms; {RESTART}",
            ["n3 waits for the next heartbeat of n1"],
            ["line 3", "unknown"],
        )
        for fault, end in OLD_FAULTS.items()
    },
    "an old cut and a match index": (
        "cluster 3; elect n1; cut n1 -> n3; advance 120ms; heal; advance 200ms; "
        "await n1 sees n3 match 9 within 2ms",
        ["Up to index 1"],
        ["line 3"],
    ),
    "a leader of an older term is elected last": (
        LATE_VOTES,
        ["n4 was the leader", "n4 has a slow link with n5 (line 15)"],
        ["cut"],
    ),
    "a node is in a higher term than the leader": (
        "cluster 3; elect n1; cut n2 n3 -> n1; crash n3; restart n3; hold RequestVoteReply; "
        'timeout n2; settle; propose n3 "add 1" as w; expect w ok',
        ["n2 campaigned in term 2 because of `timeout n2` (line 7)"],
        ["line 3"],
    ),
    "only a deposed leader is left": (
        LATE_VOTES.replace("link n4 -> n5 latency 100ms", "crash n4"),
        ["n4 crashed (line 15)"],
        ["n1 cannot reach"],
    ),
    "no fault matters to a change that changes nothing": (
        "cluster 3; elect n1; link n1 -> n2 loss 30%; advance 400ms; add n2 as a; expect a ok",
        ["returned 'already_member'"],
        ["line 3"],
    ),
    **{
        f"a refused vote, and then `{fault}`": (
            REFUSED_VOTE.format(fault),
            ["n2 refuse", "its log", "(cut, line 3; healed, line 6)"],
            [],
        )
        for fault in ("pause n2", "crash n2", "isolate n2")
    },
    **{
        f"a voter has refused, and then `{line}`": (
            "cluster 3; option check_quorum off; elect n1; isolate n2; "
            f"{WRITE}; settle; heal; isolate n1; timeout n2; deliver n2 -> n3; {line}; "
            "expect n3 vote n2",
            ["n3 refuses, because its log", "(cut, line 4; healed, line 7)"],
            ["line 8", "in flight", "try `settle`"],
        )
        for line in ("expect n2 candidate", "settle", "hold n3 -> n2", "cut n3 -> n2")
    },
    "a voter has refused before its disk was wiped": (
        "cluster 3; timeout n2; timeout n1; deliver n2 -> n3; deliver n1 -> n3; drop all; "
        "crash all; restart n1 n2; restart n3 wiped; expect n3 term 1",
        ["n3 had term 1, but restarted without it"],
        ["When n1 asks"],
    ),
    "a wiped entry that the others have in a snapshot": (
        f"cluster 3; elect n1; {WRITE}; converge; snapshot all; crash n3; restart n3 wiped; "
        "crash n1; expect n3 last 1",
        ["n3 lacks entry 1; it had that index before its restart"],
        [],
    ),
    "a write to a candidate that was refused": (
        f"cluster 3; elect n1; isolate n2; {WRITE}; settle; heal; isolate n1; timeout n2; settle; "
        'propose n2 "add 2" as w; expect w ok',
        ["returned 'no_leader_yet'", "n3 refuses, because its log"],
        [],
    ),
    **{
        f"`{goal}` after a lost entry, and then `{fault}`": (
            f"cluster 3; elect n1; isolate n3; {WRITE} as w; settle; heal; {fault}; expect {goal}",
            ["n3 lacks entry 2@1", "was lost (cut, line 3; healed, line 6)", "(line 7)"],
            [],
        )
        for fault in ("crash n1", "pause n1")
        for goal in ("n3 has w", 'n3 state "1"')
    },
    **{
        f"a wiped entry, and then `{fault}`": (
            f"cluster 3; elect n1; {WRITE} as w; settle; crash n3; restart n3 wiped; {fault}; "
            "expect n3 has w",
            ["n3 lacks entry 2@1; it had that index before its restart (wiped, line 6)"],
            [],
        )
        for fault in ("crash n1", "pause n1", "pause n1; advance 20ms")
    },
    **{
        f"a failed transfer, and `{line}`": (
            FAILED_TRANSFER.format(line),
            ["n1 sent no TimeoutNow to n3", "was lost (cut, line 3)"],
            [],
        )
        for line in (
            "settle",
            'propose n1 "add 2" as w; expect w refused',
            'load "add 2" every 50ms',
        )
    },
    "a cut destroys a held TimeoutNow": (
        "cluster 3; preset elected n1; hold TimeoutNow; transfer n1 -> n2; advance 400ms; "
        "isolate n1; release TimeoutNow; settle; expect n2 leader",
        ["The TimeoutNow to n2 was lost (cut, line 6)"],
        [],
    ),
    **{
        f"`{fault}` forces the far quorum": (
            FAR_QUORUM.format(fault),
            ["30ms..35ms away (line 2)", f"n2 {state} (line 4)"],
            [],
        )
        for fault, state in (
            ("crash n2", "is down"),
            ("pause n2", "is paused"),
            ("disk n2 slow 200ms", "waits for its slow disk"),
        )
    },
    "a far voter's fault does not matter": (
        FAR_QUORUM.format("crash n3").replace("20ms", "1ms"),
        [],
        ["line 4"],
    ),
    **{
        f"the end of a lease, read after {time}": (
            LATE_ANSWERS.format(time),
            ["the lease of n1 had ended at 535ms"],
            [],
        )
        for time in ("600ms", "900ms")
    },
    "snapshots are counted where they arrive": (
        SNAPSHOTS,
        ["n3 has begun to receive 19 snapshots"],
        [],
    ),
    "a heal ends the minority": (HEALED_MINORITY, ["no majority from 1.54s to 2.54s"], []),
    "a write's own entry": (
        'cluster 3; elect n1; disk n2 full; disk n3 slow 400ms; request bob "add 2" as w; '
        "await w ok within 500ms",
        ["Entry 4@1 is durable only on n1"],
        [],
    ),
    "a learner campaigns": (
        "cluster 3; learner n4; elect n1; crash n2; demote n3 as d; advance 300ms; crash n1; "
        "await leader within 2s",
        ["n3 campaigns, because it does not know that its demotion is committed"],
        ["n3 is only a learner"],
    ),
    "no message has carried the entry": (
        'cluster 3; bug conflict_keeps_tail; preset log n1 "1@1 2@2 3@2"; preset log n2 n3 "1@1"; '
        "elect n2; expect n1 last 2",
        ["an entry that no leader has appended (3@3)"],
        ["in a message"],
    ),
    "a request that was skipped": (
        'cluster 3; tolerant; elect n1; hold RequestVote; crash n1; read n1 "get" as r; '
        "expect r ok",
        ["n1 is down (line 5)", "Request 'r' was not made, because line 6 was skipped"],
        ["hold"],
    ),
    "a leader steps down before the last fault": (
        "cluster 3; elect n1; isolate n3; timeout n3; heal; heartbeat n1; settle; crash n3; "
        f"{WRITE} as w; expect w ok",
        ["n1 stepped down", "n3 had a higher term"],
        [],
    ),
    "a leader has restarted": (
        "cluster 3; elect n1; crash n1; restart n1; settle; expect leader",
        ["(line 3)"],
        [],
    ),
    "a change was skipped for want of a leader": (
        "cluster 3; spare n4; tolerant; elect n1; crash n1; add n4 as a; expect a ok",
        ["n1 is down (line 5)", "line 6 was skipped"],
        [],
    ),
    "a stale read needs no leader": (
        'cluster 3; crash n1; load carol read "get" stale every 130ms; advance 900ms; '
        "expect outage at most 30ms",
        ["the read finds n1 down (line 2)"],
        ["no node leads"],
    ),
    "the news of a commit needs no disk": (
        f"cluster 3; elect n1; hold disk n3; {WRITE}; settle; link n1 -> n3 loss 100%; "
        "await n3 commit 2 within 100ms",
        ["was lost (lossy link, line 6)"],
        ["disk"],
    ),
    "no fault matters to a lease that is off": (
        'cluster 3; elect n1; isolate n1; load carol read "get" lease every 20ms to n1; '
        "advance 100ms; expect outage at most 30ms",
        ["the option lease_reads is off"],
        ["cut"],
    ),
    "the leader's entries are nothing to a refused request": (
        f"cluster 3; elect n1; isolate n1; {WRITE}; crash n2; restart n2; advance 5ms; "
        'propose n2 "add 2" as w; await w ok within 5ms',
        ["returned 'no_leader_yet'"],
        ["durable"],
    ),
    "a redirect has its reason": (
        'cluster 3; elect n1; disk n3 slow 9ms; propose n2 "add 1" as w; await w ok within 5ms',
        ["n1 was the leader then"],
        ["disk"],
    ),
    "a node that is no member": (
        "cluster 3; spare n4; elect n1; hold n1 -> n2; await n4 commit 1 within 5ms",
        ["n4 is not a member"],
        ["hold"],
    ),
    "a node has missed its removal": (
        "cluster 3; elect n1; link n3 <-> others latency 700ms; isolate n1; remove n2 at n1 as r; "
        "await r ok within 1s",
        ["n2 campaigns, and does not know that it is not a voter"],
        [],
    ),
    "each of two loads has a write under way": (
        'cluster 3; elect n1; load ann "add 1" every 50ms; load bob "add 2" every 50ms; '
        "advance 501ms; expect unserved_writes at most 0%",
        ["1 write of bob was still under way"],
        [],
    ),
    "a lost answer": (LOST_ANSWER + "settle; expect w ok", [ITS_LOSS, "not been sent again"], []),
    "a lost answer, and then a crash": (
        LOST_ANSWER + "settle; crash n1; expect w ok",
        [ITS_LOSS],
        ["is down"],
    ),
    "a lost answer, and another client's": (
        LOST_ANSWER + 'request c2 "add 1" as v; drop leader -> c2; await w ok within 50ms',
        [ITS_LOSS],
        ["c2"],
    ),
    "a lost answer keeps the next request queued": (
        LOST_ANSWER + 'request c1 "add 2" as v; settle; expect v ok',
        [ITS_LOSS],
        [],
    ),
    "the answer to the retry is lost too": (
        LOST_ANSWER + "settle; retry w; drop n1 -> c1; settle; expect w ok",
        ["was lost (drop, line 7)"],
        [],
    ),
    "a lost answer, and a retry that waits": (
        LOST_ANSWER + "settle; crash n2 n3; await w ok within 500ms",
        ["n2 and n3 are down", f"In an earlier attempt, the {ITS_LOSS}", f"300ms  the {ITS_LOSS}"],
        ["not been sent again"],
    ),
    "an answer that is not lost yet": (
        LOST_ANSWER + "crash n2 n3; settle; expect w ok",
        ["n2 and n3 are down"],
        ["drop"],
    ),
}
