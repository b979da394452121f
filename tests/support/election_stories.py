"""Failing lines about a role, a term or a leader, and their reasons."""

SPLIT = "cluster 4; elect n1; partition n1 n2 | n3 n4; await leader other than n1 within 5s"
DEPOSED = "cluster 3; elect n1; cut n1 <-> n3; never n1 follower within 3s"
LED = "cluster 3; elect n1; "
# Each scenario with the words that its paragraph must have.
REASONS = {
    "an even split": (
        SPLIT,
        "(cut, line 3)",
        "No side has a majority (n1 and n2 | n3 and n4); a quorum is 3 of 4.",
    ),
    "a chain of nodes has no sides": (
        "cluster 6; partition n1 n2 | n3 n4 n5 n6; cut n3 n4 <-> n5; cut n3 <-> n6; "
        "await leader within 1s",
        "No node reaches a majority; a quorum is 4 of 6.",
    ),
    "a fault that a rerun would call idle": (
        LED + "isolate n3; await n3 leader within 1s",
        "(cut, line 3)",
        "n3 reaches no other voter",
    ),
    "the old half of a joint configuration": (
        "cluster 3; spare n4 n5; elect n1; partition n1 n4 n5 | n2 n3; reconfigure n1 n4 n5 as c; "
        "settle; expect c ok",
        "the old voters of the joint configuration must agree too: 2 of n1, n2 and n3.",
    ),
    "an election in a joint configuration": (
        "cluster 3; spare n4 n5; elect n1; reconfigure n1 n4 n5 by hand; converge; "
        "partition n1 n2 n3 | n4 n5; step_down n1; await leader within 2s",
        "No side has a majority",
        "voters of the joint configuration must agree too",
    ),
    "a lost race": (
        "cluster 5; timeout n1; timeout n2; deliver n1 -> n3; deliver n1 -> n4; deliver n2 -> n5; "
        "settle; expect n2 leader",
        "only its own vote and that of n5: n1 had voted for itself; n3 and n4 had voted for n1.",
    ),
    "a higher term and its cut": (
        DEPOSED,
        "n2 had a higher term, which n3 had begun.",
        "after it had last heard n1: the link from n1 to n3 was cut (line 3).",
    ),
    "a forged heartbeat restarts the timer": (
        LED + "advance 100ms; isolate n2; advance 100ms; heal; pause n1; "
        "inject n1 -> n2 AppendEntries term 1 prev 1@1; settle; never n2 candidate within 1s",
        "247ms after it had last heard n1: n1 was paused (line 7).",
    ),
    "a cut that is healed": (
        LED + "isolate n3; advance 2s; heal; never n1 follower within 1s",
        "n3 had a higher term",
        "the link from n1 to n3 was cut (line 3).",
    ),
    "a lost quorum": (
        "cluster 3; option check_quorum on; elect n1; cut n2 n3 -> n1; never n1 follower within 2s",
        "it had heard no quorum for",
        "the links from n2 and n3 to n1 were cut (line 4).",
    ),
    "a transfer": (
        LED + "transfer n1 -> n2; settle; expect n1 leader",
        "it had handed over to n2 (`transfer n1 -> n2`, line 3).",
    ),
    "a crash": (
        LED + "crash n1; restart n1; expect n1 leader",
        "n1 led term 1 until it crashed (line 3).",
    ),
    "a former leader has started an election before": (
        LED + "crash n1; restart n1; expect n1 leader",
        "n1 has not started a new election.",
    ),
    "a wait that the old leader satisfies": (
        LED + "isolate n1; await n1 leader within 2s; expect leader term 2",
        "n1 still leads, but reaches no quorum",
        "(cut, line 3)",
        "`await n1 leader within 2s` (line 4) has let no time pass.",
    ),
    "a leader that a stale candidate has deposed": (
        LED + "isolate n3; timeout n3; heal; converge",
        "n1 stepped down (line 6): n3 had a higher term.",
        "because of `timeout n3` (line 4).",
    ),
    "a command to step down": (
        LED + "step_down n1; never leader within 1s",
        "n1 stepped down (line 3): the scenario told it to.",
    ),
    "a removal": (
        LED + "remove n1; never n1 follower within 1s",
        "it is no voter any more (line 3).",
    ),
    "a paused leader": (LED + "pause n1; never n2 n3 term 2 within 1s", "n1 was paused (line 3)."),
    "rare heartbeats": (
        "cluster 3; option heartbeat 140ms; option n2 election_timeout 100ms..110ms; elect n1; "
        "never n2 candidate within 1s",
        "no further heartbeat (option heartbeat, line 2)",
        "(election_timeout of n2, line 3)",
    ),
    "a jump of the clock": (
        LED + "skew n2 +1s; never n2 candidate within 1s",
        "a clock that had jumped (line 3).",
    ),
    "a forged term": (
        LED + "inject n2 -> n1 RequestVote term 7; settle; expect n1 leader",
        "a forged message had a higher term (line 3).",
    ),
    "a log that has missed an entry": (
        LED + 'isolate n3; propose n1 "add 1"; settle; heal; crash n1; elect n3',
        "n3 lacks entry 2@1: the AppendEntries to n3 was lost (cut, line 3; healed, line 6).",
    ),
    "pre-votes raise no term": (
        "cluster 3; option pre_vote on; elect n1; isolate n3; await n3 term 2 within 1s",
        "A pre-vote raises no term",
        "(cut, line 4)",
    ),
    "a leader that was elected meanwhile": (
        LED + "crash n1; advance 1s; expect no leader",
        "won term 2",
        "n1 was down (line 3).",
    ),
    "a higher term on its way": (
        LED + "timeout n2; expect n1 follower",
        "because of `timeout n2` (line 3).",
        "The RequestVote to n1 is in flight",
    ),
    "a voter with a higher term": (
        "cluster 3; isolate n3; timeout n3; timeout n3; heal; crash n2; elect n1",
        "n3 is already in term 2",
        "n3 campaigned in term 2 because of `timeout n3` (line 4).",
    ),
    "a term that was wiped": (
        LED + "crash n2; restart n2 wiped; expect n2 term 1",
        "restarted without it (line 4).",
    ),
    "a node that never was a voter": (
        "cluster 3; spare n4; elect n1; reconfigure n1 n2; settle; expect n4 leader",
        "n4 is not a voter.",
    ),
    "a node that was removed": (
        LED + "remove n3; converge; expect n3 commit 9",
        "not a member, since `remove n3` (line 3)",
    ),
    "a write of a leader that was replaced": (
        LED + 'isolate n1; propose n1 "add 1" as w; elect n2; heal; converge; expect w ok',
        "`elect n2` (line 5)",
        "because n1 could not reach n2 and n3 (cut, line 3).",
    ),
    "an entry that a restart has lost": (
        LED + "corrupt disk n2 entry 1; crash n2; restart n2; expect n2 last 1",
        "it had that index before its restart (line 5), which found damage (line 3).",
    ),
    "a learner is not in the configuration": (
        "cluster 2; spare n3; elect n1; add n3 learner; converge; expect n1 config n1 n2 n3",
        "n3 is a learner",
    ),
    "an installed snapshot": (
        LED + 'isolate n3; propose n1 "add 1"; settle; snapshot n1; heal; converge; '
        'expect n3 log "1@1 2@1"',
        "n3 installed a leader's snapshot (line 8)",
    ),
    "messages in flight": (
        LED + "heartbeat n1; expect no message",
        "AppendEntries from n1 to n3 (line 3)",
    ),
    "a voter is no learner": (LED + "await n2 learner within 1s", "n2 is a voter"),
    "a node that is down follows nobody": (
        LED + "crash n2; expect n2 follows nobody",
        "n2 is down (line 3).",
    ),
    "a stale leader's heartbeat is not called unheard": (
        LED + "isolate n2; advance 1500ms; heal; advance 200ms; expect n3 term 1",
        "1.58s after it had last followed n1",
        "1.4s after it had last heard n1",
    ),
    "a log that has caught up since": (
        LED + 'isolate n3; propose n1 "add 1"; settle; heal; crash n1; timeout n3; settle; '
        "elect n2; expect n3 leader",
        "n3 lacked entry 2@1",
        "(cut, line 3; healed, line 6)",
    ),
    "a restart of all nodes": (
        LED + "converge; crash all; restart all; expect n1 commit 1",
        "its restart (line 5) reset its commit index",
    ),
    "a candidate that waits for its disk": (
        "cluster 3; hold disk n1; timeout n1; settle; expect n2 vote n1",
        "disk is held (line 2)",
    ),
    "a follower in a new term": (
        LED + "timeout n3; deliver n3 -> n2; expect not n2 follows nobody",
        "n3 campaigned in term 2 because of `timeout n3` (line 3).",
    ),
    "a lease needs a round of heartbeats": (
        'cluster 3; option lease_reads on; elect n1; propose n1 "add 5"; settle; '
        'read n1 "get" lease as r; expect r ok',
        "only a round of heartbeats begins one",
    ),
    "a leader that waits for a lost message": (
        'cluster 5; elect n1; partition n1 n2 | n3 n4 n5; elect n3; propose n3 "add 2"; settle; '
        "heal; settle; expect logs equal",
        "The AppendEntries to n1 was lost (cut, line 3; healed, line 7).",
        "n3 has sent nothing to n1 since event ",
    ),
}
