"""Follows each hint for an idle line, and sees the run pass.

A script has each repair of its hint in brackets: `[+…]` is added, `[-…]` is removed, and a
semicolon ends a line.  The offer of `tolerant` is followed wherever it is made.
"""

import re

import pytest
from harness import Case
from short_scripts import run

LED = "cluster 3; elect n1"
WRITE = 'propose n1 "add 1"'
LEARNER = "cluster 3; learner n4; elect n1"
DEPOSED = "cluster 3; option check_quorum on; elect n1; isolate n1; elect n2"
LOAD = 'load "add 1" every 10ms'
TOLERANT = (
    "if it is meant to change nothing, add the line 'tolerant', which covers the whole file: "
    "any line may then do nothing"
)
TO_WRITE = "to make n2 write, put a 'propose leader' and 'settle' after it"
SKIPS = "skips all delays; in its place, let time run with 'advance' or 'await'"
TO_LEADER = "to ask the leader, write 'leader' in place of the node"
MEANT = "if the refusal is meant, add 'as w', and then write after it: expect w refused"
SNAPSHOT_MEANT = (
    "if the refusal is meant, write 'snapshot n2 as w', and then write after it: expect w refused"
)

# For each script: the whole hint, in its parts.
HINTS: dict[str, list[str]] = {
    # Disks and applications.
    f"{LED}; hold disk n2[+; {WRITE}; settle]": [TO_WRITE, TOLERANT],
    f"{LED}; disk n2 fail[+; {WRITE}; settle]; advance 1s": [TO_WRITE, TOLERANT],
    f"{LED}; disk n2 full[+; {WRITE}; settle]; disk n2 ok": [TO_WRITE, TOLERANT],
    f"{LED}; disk n2 error write[+; {WRITE}; settle]": [TO_WRITE, TOLERANT],
    f"{LED}; disk n2 slow 50ms[+; {WRITE}; advance 1s]; settle; advance 1s": [
        TO_WRITE.replace("settle", "advance"), TOLERANT],
    f"{LED}; disk n2 slow 50ms; {WRITE}; [-settle][+advance 1s]": [
        f"the 'settle' in line 5 {SKIPS}", TOLERANT],
    f"{LED}; isolate n2; disk n2 fail; {WRITE}; settle": [TOLERANT],
    f"{LEARNER}; remove n4; converge; disk n4 fail": [TOLERANT],
    "cluster 3; hold disk n2": [TOLERANT],
    f"{LED}; corrupt disk n2 vote": [TOLERANT],
    f"{LED}[-; disk n2 ok]": ["remove it"],
    f"{LED}; hold disk n2; {WRITE}; settle; [-disk n2 ok][+release disk n2]": [
        "to end a hold, write instead: release disk n2"],
    f"{LED}; hold disk n2; {WRITE}[+; settle]; sync n2; settle": [
        "to let the entries arrive first, write 'settle' before it"],
    f"{LED}; hold disk n2; {WRITE}; settle; sync n2[-; sync n2]": ["remove it"],
    f"{LED}; {WRITE}[-; sync n1]": ["remove it; only a held or a slow disk keeps a write pending"],
    f"{LED}; fail app n2[+; {WRITE}; advance 1s]": [
        "to give n2 a command, put a 'propose leader' and 'advance' after it", TOLERANT],
    # Links.
    f"{LED}; hold n1 -> n2; settle": [TOLERANT],
    f'{LED}; ignore n2 -> n1 AppendEntries "x"; {WRITE}; settle': [TOLERANT],
    f'{LED}; request c1 "add 1" to n1; drop n2 -> c1; settle': [TOLERANT],
    f"{LED}; link n1 <-> n2 latency 5ms; {WRITE}; [-converge][+advance 1s]": [
        f"the 'converge' in line 5 {SKIPS}", TOLERANT],
    f"{LED}; link n1 <-> n2 latency 5ms": [TOLERANT],
    f"{LED}[-; heal n3]": ["remove it"],
    f"{LED}; link n1 <-> n3 loss 9%; [-heal n2 n3][+link n2 n3 <-> all ok]": [
        "to end a loss or a latency, write instead: link n2 n3 <-> all ok"],
    f"{LED}[-; link n1 <-> n3 ok]": ["remove it"],
    f"{LED}; isolate n3; [-link n1 <-> n3 ok][+heal n1 <-> n3]": [
        "to end a cut, write instead: heal n1 <-> n3"],
    f"{LED}; inject n3 -> n2 RequestVote[+; settle]": ["after it, write: settle"],
    f"{LED}; isolate n3[+; heal n3 -> n2]; inject n3 -> n2 RequestVote; settle": [
        "before it, write: heal n3 -> n2"],
    f"{LED}; pause n2; inject n3 -> n2 RequestVote; settle": [],
    f"{LED}; crash n2; inject n3 -> n2 RequestVote; settle": [],
    f"{LED}; inject n3 -> n2 RequestVote; drop n3 -> n2; settle": [],
    # Nodes and clocks.
    f"{LED}; pause n3[+; resume n3]; shutdown all": ["before it, write: resume n3"],
    f"{LED}[+; shutdown all]; restart all": ["before it, write 'shutdown all' or 'crash all'"],
    f"{LED}; pause n3[+; crash all]; restart all": ["before it, write 'crash all'"],
    f"{LED}; crash n3; corrupt disk n3 vote; restart n3[+; expect n3 crashed]": [
        "if the refusal is meant, write directly after it: expect n3 crashed"],
    f"{LEARNER}; crash n1; timeout n4; settle; expect no leader; elect n2": [TOLERANT],
    f"{DEPOSED}[+; heal; converge]; elect n1": [
        "to let it catch up, write 'heal' and 'converge' before it"],
    f"{LED}; drift n2 10%; [-settle][+advance 1s]": [f"the 'settle' in line 4 {SKIPS}", TOLERANT],
    f"{LED}; crash n2; drift n2 10%; settle; advance 1s": [TOLERANT],
    f"{LED}; drift n2 n3 9%; [-settle][+advance 1s]": [f"the 'settle' in line 4 {SKIPS}", TOLERANT],
    f"{LED}[-; drift n2 0%]": ["remove it"],
    # Requests.
    f'{LED}; propose [-n2][+leader] "add 1"': [TO_LEADER, MEANT],
    f'{LED}; propose n2 "add 1"[+ as w; expect w refused]': [TO_LEADER, MEANT],
    f"cluster 3; {WRITE}[+ as w; expect w refused]": [MEANT],
    f'{LED}; {WRITE} as w; propose n2 "add 2"[+ as w2; expect w2 refused]; settle; expect w ok': [
        TO_LEADER, MEANT.replace("as w", "as w2").replace("expect w", "expect w2")],
    f"cluster 3; {WRITE} as x[+; expect x refused]; never x ok within 1s": [
        "if the refusal is meant, write after it: expect x refused"],
    f'{LED}; propose n2 "add 1" as x[+; expect x refused]; settle; expect not x ok': [
        "if the refusal is meant, write after it: expect x refused"],
    f'with n n1 n2; {LED}; propose $n "add 1"[+ as w; expect w refused or w pending or w ok]': [
        TO_LEADER, f"{MEANT} or w pending or w ok"],
    f'{LED}; for n in n1 n2; propose $n "add 1"'
    "[+ as w; expect w refused or w pending or w ok]; end": [
        TO_LEADER, f"{MEANT} or w pending or w ok"],
    f'{LED}; pause n2; propose n2 "add 1"[+ as w]; resume n2[+; expect w refused]': [
        MEANT.replace("after it", "after line 5")],
    f"{LED}; {WRITE}; converge; snapshot n2; snapshot n2[+ as w; expect w refused]": [
        SNAPSHOT_MEANT],
    f"{LED}; converge; snapshot n2; {WRITE}[+; converge]; snapshot n2": [
        "to let the node catch up, write 'converge' before it", SNAPSHOT_MEANT],
    "cluster 5; elect n1; remove n5[+; converge]; remove n4 as c": [
        "to let an earlier change commit, write 'converge' before it",
        "if the refusal is meant, write after it: expect c refused"],
    'cluster 3; request alice "add 1"[+ as w]; settle[+; await w ok within 5s]': [
        "a client tries again only while time runs, so add 'as w', and then write at the end: "
        "await w ok within 5s"],
    'cluster 3; crash n2 n3; request alice "add 1"[+ as w; expect w pending]; advance 1s': [
        "if that is meant, add 'as w', and then write after it: expect w pending"],
    # Loads.
    f"{LED}; {LOAD}[+; advance 1s]; converge": ["after it, write: advance 1s"],
    f"cluster 3; crash n2 n3; {LOAD}": [],
    f'{LED}; load [+alice ]"add 1" every 10ms; load [+bob ]"add 2" every 10ms; advance 1s': [
        'loads that run together need a name each, as in: load alice "add 1" every 10ms'],
    f"cluster 3; crash n2 n3; {LOAD}; advance 1s[+; expect outage at least 0ms]": [
        "if that is meant, write at the end: expect outage at least 0ms"],
    'cluster 3; crash n2 n3; load bob read "get" every 10ms; advance 1s'
    "[+; expect outage at least 0ms]": [
        "if that is meant, write at the end: expect outage at least 0ms"],
    # The set-up.
    "cluster 3; option reconnect_after 1s[+; option network tcp]": ["add: option network tcp"],
    'cluster 3; preset log n1 "1@1 2@3"; preset term n2 [-1][+3]': [
        "write instead: preset term n2 3"],
    # `tolerant` would hide the second idle line too.
    f"{LED}; hold n2 -> n3; hold n3 -> n2": [],
    f'{LED}; hold n2 -> n3; propose n2 "add 1"': [],
}  # fmt: skip


def version(script: str, kept: str) -> str:
    """kept: "-" for the script before the repair, and "+" for the one after it."""
    return re.sub(r"\[([+-])(.*?)\]", lambda edit: edit[2] if edit[1] == kept else "", script)


@pytest.mark.parametrize("script", HINTS)
def test_a_hint_works_when_it_is_followed(t: Case, script: str) -> None:
    parts, before, after = HINTS[script], version(script, "-"), version(script, "+")
    out = run(t, before, "--no-trace").expect(1).out
    hints = [hint for hint in re.findall(r"(?m)^ += (.*)", out) if not hint.startswith("with n =")]
    assert hints == (["; ".join(parts)] if parts else [])
    assert (after != before) == bool(set(parts) - {TOLERANT}), "the row must follow its hint"
    if after != before:
        run(t, after, "--no-trace").expect(0)
    if TOLERANT in parts:
        run(t, f"tolerant; {before}", "--no-trace").expect(0)


def test_the_hint_for_a_refusal_works_with_every_seed(t: Case) -> None:
    script = f"cluster 3; await leader within 2s; {WRITE} as w"
    out = run(t, script, "--no-trace", "--seeds", "1..6").expect(1, not_out="6 of 6").out
    hint = re.findall(r"write after it: (.*)", out)[0]
    run(t, f"{script}; {hint}", "--no-trace", "--seeds", "1..6").expect(0)


def test_the_hint_for_a_write_works_with_every_seed(t: Case) -> None:
    script = "cluster 3; await leader within 2s; advance 300ms; hold disk followers"
    out = run(t, script, "--no-trace", "--seeds", "1..6").expect(1).out
    command, then = re.findall(r"put a '(.*?)' and '(.*?)' after it", out)[0]
    run(t, f'{script}; {command} "add 1"; {then}', "--no-trace", "--seeds", "1..6").expect(0)


@pytest.mark.parametrize(
    ("lines", "text"),
    [
        ("inject n3 -> n2 RequestVote; drop n3 -> n2", "was lost by the 'drop' in line 4"),
        ("inject n3 -> n2 RequestVote; isolate n3", "was lost by the 'isolate' in line 4"),
        ("isolate n3; inject n3 -> n2 RequestVote", "was lost, because n3 -> n2 is cut"),
        ("crash n2; inject n3 -> n2 RequestVote", "was lost, because its receiver was down"),
        ("crash n2; drift n2 10%; advance 1s", "this drift changed nothing: n2 stayed down"),
    ],
)
def test_the_failure_names_what_kept_the_line_from_acting(t: Case, lines: str, text: str) -> None:
    run(t, f"{LED}; {lines}; settle").expect(1, out=text)
