"""Failing expectations, and where the paragraph "Why it differs" says their values come from."""


ONE = 'elect n1; propose n1 "add 1" as w; converge; '
FOUR = ONE + 'propose n1 "add 2"; propose n1 "add 3"; propose n1 "add 4"; '
LOG = "Up to index 2, the log of n2 has a new leader's no-op (1@1) and 1 command (2@1)."
ARRIVAL = "n2 got entry 2@1 (line 5) in a message that n1 had sent (line 4)."
COMMIT = "n1 committed entry 2 (line 5), counting the copies on n1 and n2."
TAKEN = (
    "n2 took a snapshot (line 6) of what it had applied, up to 2@1, "
    "and these entries have left its log."
)
ADOPTED = "n1 adopted this membership with entry 2 (line 4)."
ORIGINS = {
    ONE + "expect n2 last 1": f"{LOG} {ARRIVAL}",
    ONE + "expect n2 durable 1": f"{LOG} {ARRIVAL}",
    ONE + 'expect n2 log "1@1"': f"{LOG} {ARRIVAL}",
    ONE + "expect not n2 has w": ARRIVAL,
    ONE + "expect n2 commit 1": f"{LOG} {COMMIT}",
    ONE + "expect n2 applied 1": f"{LOG} {COMMIT}",
    ONE + "expect not w committed": COMMIT,
    ONE + "expect n1 sees n2 match 1": LOG.replace("n2", "n1"),
    ONE + "snapshot n2; expect n2 last 1": TAKEN,
    ONE + "snapshot n2; expect n2 first 1": TAKEN,
    ONE + "snapshot n2; crash n2; restart n2; expect n2 snapshot 1@1":
        "n2 has the entries up to 2@1 as a snapshot.",
    ONE + "expect n2 snapshot 2@1": f"n2 has neither taken nor received a snapshot. {LOG}",
    FOUR + 'converge; expect n1 state "0"':
        'n1 has applied 4 commands: "add 1" (2@1, line 4), "add 2" (3@1, line 6), '
        '"add 3" (4@1, line 7) and "add 4" (5@1, line 8).',
    FOUR + 'propose n1 "add 5"; converge; expect n1 state "0"':
        'n1 has applied 5 commands, the last ones "add 2" (3@1, line 6), "add 3" (4@1, line 7), '
        '"add 4" (5@1, line 8) and "add 5" (6@1, line 9).',
    ONE + "expect w failed":
        f"{COMMIT} An applied command is `ok`, whatever the application answers.",
    ONE + 'expect w ok "2"': 'n1 had then applied 1 command: "add 1" (2@1, line 4).',
    'elect n1; propose n1 "add 1"; settle; read n2 "get" stale as r; expect r ok "1"':
        "n2 had then applied no command. "
        "It had applied its log up to 1, and the leader n1 had committed up to 2.",
    'elect n1; read n2 "get" stale as r; expect r failed':
        "n2 answered request 'r' at once (line 4), without waiting for another node.",
    "elect n1; isolate n3; timeout n3; timeout n3; expect n3 term 1":
        "n1 started 1 election (line 3) and won 1; "
        "n3 started 2 elections (first line 5, last line 6) and won none. "
        "A candidate raises its term even if it does not win. "
        "n3 campaigned in term 3 because of `timeout n3` (line 6).",
    "elect n1; expect n2 vote n3":
        "n2 voted for n1 in term 1 (line 3). "
        "n1 campaigned in term 1 because of `elect n1` (line 3).",
    "elect n1; expect n2 learner": "n2 is a voter in its configuration.",
    "elect n1; remove n3; converge; expect n1 config n1 n2 n3": ADOPTED,
    "elect n1; demote n3; converge; expect n1 config n1 n2 n3":
        f"{ADOPTED} n3 is a learner, which `config` does not list.",
}  # fmt: skip
