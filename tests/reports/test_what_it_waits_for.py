"""A reason begins with what the condition waits for, or with the last event that made it false."""

import json

import pytest
from short_scripts import run

LEASE = "cluster 3; option lease_reads on; elect n1; heartbeat n1; settle"
OVERWRITTEN = 'cluster 3; elect n1; isolate n1; propose n1 "add 1" as w; elect n2; heal; converge'
TRACE = "out/json/x.trace.jsonl"

# Each script, what its reason says, and what it does not say.
CASES = {
    "a read behind a write": (
        'cluster 3; preset elected n1; isolate n1; propose n1 "add 1"; read n1 "get" as r; settle; '
        "expect r ok",
        "A quorum must confirm that n1 still leads.",
        "another request",
    ),
    "a repaired refusal": (
        "cluster 3; spare n4; preset elected n1; add n4 learner; settle; timeout n4; "
        'propose n4 "add 1" as w; expect w ok',
        "n4 has heard no leader since its timer fired (line 6).",
        "refused",
    ),
    "an overwritten entry": (
        f"{OVERWRITTEN}; expect n1 has w", "n2 replaced 2@1 on n1 with 2@2 (line 7).", "lasted"
    ),
    "an entry that another node has lost": (
        f"{OVERWRITTEN}; await n3 has w within 1s", "Why it failed\n  n2 replaced 2@1", "lasted"
    ),
    "an entry that cannot commit any more": (
        f"{OVERWRITTEN}; expect w committed", "n2 replaced 2@1 on n1 with 2@2", "lasted"
    ),
    "a clock that goes back": (
        f'{LEASE}; pause n1; advance 200ms; skew n1 -300ms; resume n1; read n1 "get" lease as r; '
        "expect r ok",
        "the clock of n1 had jumped (line 8) since its lease began.",
        "had ended at",
    ),
    "an unused lease": (
        f'{LEASE}; read n1 "get" as r; expect r ok', "the read lacks the word `lease`", "no_lease"
    ),
    "messages of a crashed leader": (
        'cluster 3; elect n1; propose n1 "add 5" as w; crash n1; await leader within 5s; settle; '
        "expect w not committed",
        "in a message that n1 had sent (line 3) before it went down (line 4).",
        "`propose n2",
    ),
}  # fmt: skip


@pytest.mark.parametrize("name", CASES)
def test_the_reason(t, name):
    script, said, unsaid = CASES[name]
    run(t, script).expect(1, out=said, not_out=unsaid)


def test_the_cause_of_a_missing_entry_is_its_replacement(t):
    run(t, f"{OVERWRITTEN}; expect n1 has w").expect(1)
    out = t.wavetank("replay", "--step", TRACE, stdin="f\nc\n").expect(0).out
    [removal] = (e for e in map(json.loads, t.lines(TRACE)) if e.get("kind") == "truncate")
    assert out.rsplit("\nevent ", 1)[1].startswith(f"{removal['seq']} of")


def test_half_of_the_voters_never_proves_that_a_commit_was_due(t):
    run(t, 'cluster 2; elect n1; crash n2; propose n1 "add 1" as w; settle; expect w ok').expect(1)
    header, *events = t.lines(TRACE)
    header = json.dumps(json.loads(header) | {"commits_with_half": "yes"})
    t.write("half.jsonl", "\n".join([header, *events, ""]))
    out = t.wavetank("replay", "--step", "half.jsonl", stdin="f\n:why\n").out
    assert "n2 is down (line 3)" in out and "quorum by itself" not in out
