"""False acknowledgments and commits of an older term are reported when they happen, and the
two facts of every violation contradict each other."""

import json
import re
from pathlib import Path

import pytest
from harness import ROOT, check, needs_bugs


def event(kind, node, **fields):
    return {"kind": kind, "node": node, **fields}


def append(node, *entries):
    return event("append", node, entries=[f"{entry} noop" for entry in entries])


def elected(leader, term, nodes="abc"):
    return [*(event("term", n, to=term) for n in nodes), event("role", leader, to="leader")]


def judge(t, *events, nodes="abc"):
    lines = [{"format": "wavetank-trace/1", "nodes": list(nodes)}]
    lines += [{"seq": seq, **e} for seq, e in enumerate(events, 1)]
    t.write("x.trace.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
    return t.wavetank("check", "x.trace.jsonl")


def bug_scenario(name):
    return Path(ROOT, "scenarios/bugs", f"{name}.scenario").read_text(encoding="utf-8")


def run(t, text):
    return t.wavetank("run", t.write("x.scenario", text))


# a and c have committed 2@1, and b has only 1@1.
B_LAGS = [
    *elected("a", 1),
    append("a", "1@1", "2@1"),
    append("c", "1@1", "2@1"),
    append("b", "1@1"),
    event("commit", "a", to=2),
]
# b leads term 2. Its entry of term 1 is on a and b.
OLDER_ENTRY = [
    *elected("a", 1, "ab"),
    append("a", "1@1"),
    append("b", "1@1"),
    *elected("b", 2, "ab"),
    append("b", "2@2"),
]
# n3 has 2@1 and 3@1, and its leader n1 has 2@2.
STALE_TAIL = """cluster 3
preset elected n3
isolate n3
propose n3 "add 7"
propose n3 "add 7"
elect n1
heal
"""


def test_a_snapshot_of_a_missing_entry_is_contrasted_with_the_log(t):
    judge(t, *B_LAGS, event("snapshot", "b", op="taken", point="2@1")).expect(
        1, err=["the log of b ended at index 1", "b took a snapshot of its own up to 2@1"]
    )


def test_a_restart_on_an_uncommitted_snapshot_is_contrasted_with_the_commit_index(t):
    restart = event("restart", "b", state={"term": 1, "snapshot": "5@1", "last": "5@1"})
    judge(t, *B_LAGS, event("crash", "b"), restart).expect(
        1, err=["no node has committed more than index 2", "started on a snapshot up to 5@1"]
    )


def test_a_long_membership_is_reduced_to_the_difference(t):
    needs_bugs(t)
    run(t, "cluster 64\nbug config_at_commit_only\nelect n1\nremove n64\n").expect(
        1,
        out=["in which n64 is no voter", "counts quorums with a membership in which n64 is a voter"]
    )


def test_facts_about_a_session_are_complete(t):
    def applied(node, index, serial, took):
        return event("apply", node, to=index, session=1, serial=serial, took=took)

    first = [*B_LAGS, event("commit", "c", to=2), applied("a", 1, 2, "yes")]
    judge(t, *first, applied("a", 2, 1, "yes")).expect(1, err="after that newer request")
    judge(t, *first, applied("c", 1, 2, "no")).expect(1, err="another node applied request 2")


def test_an_older_entry_is_not_committed_by_counting(t):
    judge(t, *OLDER_ENTRY, event("commit", "b", to=1)).expect(
        1, err=[":11: error: Leader Completeness", "c does not store it", "thesis 3.6.2"]
    )


def test_an_older_entry_is_safe_on_every_voter_or_below_a_replicated_one(t):
    for safe in append("c", "1@1"), append("a", "2@2"):
        judge(t, *OLDER_ENTRY, safe, event("commit", "b", to=1)).expect(0)


def test_an_acknowledgment_is_compared_with_both_logs(t):
    def reply(node, match, term=2):
        fields = {"from": node, "to": "b", "term": term, "ok": "yes", "match": match}
        return event("send", node, id=1, type="AppendEntriesReply", **fields)

    history = [
        *elected("a", 1),
        append("a", "1@1", "2@1", "3@1"),
        append("b", "1@1"),
        append("c", "1@1"),
        event("commit", "a", to=1),
        *elected("b", 2),
        append("b", "2@2"),
    ]
    judge(t, *history, reply("a", 1)).expect(0)
    judge(t, *history, reply("a", 3, term=1)).expect(0)
    judge(t, *history, reply("a", 2)).expect(1, err="a has 2@1 where its leader b has 2@2")
    judge(t, *history, reply("a", 3)).expect(1, err="the log of b ends at index 2")
    judge(t, *history, reply("c", 2)).expect(1, err="the log of c ends at index 1")


def test_the_reply_to_a_legal_injected_heartbeat_is_judged(t):
    needs_bugs(t)
    run(t, STALE_TAIL + "inject n1 -> n3 AppendEntries prev 1@1\ndeliver\n").expect(0)
    t.wavetank("run", "--bug", "ack_unverified_tail", "x.scenario").expect(
        1, out=["Log Matching", "n3 acknowledged that its log matches that of n1 up to index 3"]
    )
    t.wavetank("check", "out/json/x.trace.jsonl").expect(1, err="n3 acknowledged")


def test_replies_about_forged_entries_are_not_judged(t):
    for fields in "prev 3@1", 'prev 3@1 entries "4@1"', 'prev 1@1 entries "2@2, 3@2"':
        script = f"inject n1 -> n3 AppendEntries {fields}\ndeliver\n"
        script += "expect sent n3 -> n1 AppendEntriesReply ok yes\n"
        run(t, STALE_TAIL + script).expect(0)
        t.wavetank("check", "out/json/x.trace.jsonl").expect(0)


def test_a_scenario_can_expect_the_later_violation(t):
    needs_bugs(t)
    text = bug_scenario("commit_old_term")
    run(t, text).expect(0)
    check("s5 became leader of term 5" in t.read("out/json/x.trace.jsonl"), "it ended early")
    run(t, re.sub("expect violation.*", "", text)).expect(1, out="by counting replicas")


@pytest.mark.parametrize(("version", "has_early_check"), [("0.15.0", True), ("0.9.0", False)])
def test_another_version_replays_as_far_as_it_has_run(t, version, has_early_check):
    needs_bugs(t)
    text = bug_scenario("commit_old_term")
    ending = "" if has_early_check else "\\g<0>"
    run(t, re.sub("expect violation.*", ending, text)).expect(int(has_early_check))
    trace = re.sub('"program":".*?"', f'"program":"{version}"', t.read("out/json/x.trace.jsonl"))
    t.wavetank("replay", t.write("old.trace.jsonl", trace)).expect(0, err="was written by version")


@pytest.mark.slow
def test_a_scenario_can_expect_the_early_violation(t):
    needs_bugs(t)
    until_commit = bug_scenario("commit_old_term").split('section "(d)')[0]
    for text in (
        until_commit + 'expect violation "Leader Completeness"\n',
        until_commit + 'expect s1 commit 0\nexpect violation "Leader Completeness"\n',
        bug_scenario("ack_unverified_tail").replace("State Machine Safety", "Log Matching"),
    ):
        run(t, text).expect(0)
        t.wavetank("replay", "out/json/x.trace.jsonl").expect(0)
    run(t, until_commit + 'expect violation "Log Matching"\n').expect(1)
