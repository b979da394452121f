"""Failing scenarios whose reports name the scenario's own lines."""


WRITE = 'propose n1 "add 1" as w'
ON_THE_CORE = {
    "deposed read": ("cluster 5; elect n1; partition n1 n2 | n3 n4 n5; elect n3; "
                     'read n1 "get" as r; heal; converge; expect r ok', 3,
                     "n1 could not confirm the read"),
    "joint voters": ("cluster 3; spare n4 n5; elect n1; add n4 learner; settle; add n5 learner; "
                     "settle; hold n2 n3 -> n1; reconfigure n1 n4 n5; settle; crash n1 n2 n3; "
                     "restart n1; await leader within 1s", 11,
                     "Of the old voters, only n1 is left"),
    "short pause": ("cluster 3; elect n1; pause n1; advance 50ms; resume n1; advance 500ms; "
                    "expect leader other than n1", 3, "lasted 50ms, and no election began"),
    "short cut": (f"cluster 3; elect n1; isolate n3; heal; {WRITE}; converge; expect n3 commit 1",
                  3, "lasted until line 4, and no message was lost to it"),
    "healed after the answer": (f'cluster 3; elect n1; isolate n3; {WRITE}; converge; '
                                'read n3 "get" stale as r; heal; expect r ok "1"', 3,
                                "made n3 miss an AppendEntries from n1"),
    "total loss": (f"cluster 3; elect n1; link n1 -> n2 n3 loss 100%; {WRITE}; "
                   "await w ok within 100ms", 3, "was lost (lossy link"),
    "mended disk": ("cluster 3; elect n1; disk n3 full; disk n3 ok; expect n3 crashed", 3,
                    "ended before n3 wrote anything"),
    "no start yet": (f"cluster 3; elect n1; {WRITE}; converge; corrupt disk n2 entry 2; "
                     "expect n2 last 1", 5, "acts at the next start"),
    "skew": ("cluster 3; elect n1; skew n2 n3 -10s; crash n1; await leader within 600ms", 3,
             "to a later time. The election timer of n2 and n3 never fired"),
    "slow disks": ("cluster 3; option disk_latency 400ms; await leader within 3s", 2,
                   "(option disk_latency, line 2) come after their campaigns have ended"),
    "late reports": ("cluster 3; option persisted_latency 90ms; elect n1; crash n3; "
                     'request ann "add 1" as w; await w ok within 50ms', 2,
                     "has not committed it (option persisted_latency, line 2)"),
    "learner": ("cluster 3; spare n4; elect n1; add n4 learner; converge; crash n1 n2; "
                "await leader within 1s", 4, "n4 is only a learner"),
    "demoted": (f"cluster 3; elect n1; demote n3; converge; crash n2; {WRITE}; settle; expect w ok",
                3, "n3 is only a learner"),
    "removed": ('cluster 3; elect n1; remove n3; converge; crash n2; read n1 "get" as r; settle; '
                "expect r ok", 3, "n3 is not a voter"),
    "spare": ("cluster 3; spare n4; elect n1; crash n1 n2; await leader within 1s", 4,
              "n4 runs, but is not in the configuration"),
    "no snapshot needed": (f"cluster 3; elect n1; crash n3; {WRITE}; converge; snapshot n1; "
                           "transfer n1 -> n2; settle; restart n3; converge; "
                           "expect n3 snapshot 2@1", 10,
                           "the leader n2 still had the entries up to 2@1, and sent them"),
}  # fmt: skip
