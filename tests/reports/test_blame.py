"""The report of a failed line blames a step or a fault only with evidence."""

import json
import re
from pathlib import Path

import pytest
from harness import needs_bugs

START = "cluster 3; elect n1; "
WRITE = START + 'propose n1 "add 5" as w; '
PALE_CAUSE = (START + 'isolate n3; propose n1 "add 4"; settle; heal; '
              'read n3 "get" stale as r; expect r ok "4"')
INNOCENT_CRASH = ('cluster 5; elect n1; partition n1 n2 | others; propose n1 "add 5" as w; '
                  'settle; crash n1; heal; elect n2; converge; expect n3 state "0"')
RESTART = WRITE + 'converge; crash n2; restart n2; expect n2 state "5"'
TWO_CHANGES = "cluster 3; spare n4 n5; elect n1; add n4 as a; add n5 as b; settle; expect b ok"
LEASE = "cluster 3; option lease_reads on; elect n1; converge; "
LEASE_READ = 'read n1 "get" lease as r; expect r ok'


def report(t, script, *arguments, code=1):
    t.write("x.scenario", script.replace("; ", "\n") + "\n")
    return t.wavetank("run", *arguments, "x.scenario").expect(code).out


def paragraph(text, heading):
    found = re.search(rf"^{heading}\n((?:  .*\n)+)", text, re.MULTILINE)
    return found[1] if found else ""


@pytest.mark.parametrize("script", [PALE_CAUSE, INNOCENT_CRASH, RESTART, TWO_CHANGES,
                                    START + "isolate n1; never n2 candidate within 2s"])
def test_without_a_broken_rule_no_step_is_marked_or_pale(t, script):
    text = report(t, script, "--mermaid", "--plantuml", "--verbose")
    assert "How it came to this" in text and not re.search(r"^ +[>!] ", text, re.MULTILINE)
    drawn = [p.read_text("utf-8") for p in Path(t.path("out")).rglob("*")
             if p.suffix in (".mmd", ".puml")]
    assert len(drawn) >= 2 and not any("to the failure" in picture for picture in drawn)
    t.wavetank("render", "--out", "usual", "out/json/x.trace.jsonl").expect(0)
    t.wavetank("render", "--all", "--out", "dark", "out/json/x.trace.jsonl").expect(0)
    pictures = {folder: [p.read_text("utf-8") for p in sorted(Path(t.path(folder)).rglob("*.svg"))]
                for folder in ("usual", "dark")}
    assert pictures["usual"] and pictures["usual"] == pictures["dark"]


def test_a_broken_rule_is_still_marked_and_lost_messages_stay_dark(t):
    needs_bugs(t)
    text = report(t, "cluster 3; bug reply_before_durable; elect n1; isolate n3; hold disk n2; "
                     'hold disk n1; propose n1 "add 1"; settle; expect n3 durable 2', "--mermaid")
    assert re.search(r"^  > E\d+ .* n2 .*\n(.*\n)+? +! n2 acknowledges", text, re.MULTILINE)
    picture = "".join(p.read_text("utf-8") for p in Path(t.path("out")).rglob("*.mmd"))
    lost = [line for line in picture.splitlines() if "-x" in line]
    assert "● = led to the failure" in picture and lost and all("●" in line for line in lost)


@pytest.mark.parametrize("script", [RESTART, PALE_CAUSE, INNOCENT_CRASH])
def test_each_event_is_printed_once(t, script):
    events = re.findall(r"^[ >]+(E\d+) ", report(t, script), re.MULTILINE)
    assert events and len(events) == len(set(events))


def test_a_fault_without_an_effect_is_not_named(t):
    assert "is down" not in report(t, INNOCENT_CRASH)
    script = 'cluster 5; elect n1; crash n5; propose n1 "add 1" as w; expect w ok'
    assert "n5 is down" not in report(t, script)
    assert "n5 is down" in report(t, "cluster 5; elect n1; crash n5; expect n5 leader")
    cut_off = "cluster 3; partition n1 | others; await leader n1 within 1s"
    assert "(cut, line 2)" in report(t, cut_off)


def test_a_fault_that_an_option_needs_is_named(t):
    waits = paragraph(report(t, START + "cut n2 n3 -> n1; await leader other than n1 within 3s"),
                      "Why it waits")
    assert "check_quorum is off" in waits and "n2 and n3 still hear n1" in waits
    assert "(cut, line 3)" in waits and "unknown" not in waits


def test_a_leader_that_stays_is_a_known_cause(t):
    waits = report(t, START + "isolate n1; advance 2s; expect n1 follower")
    assert "check_quorum is off" in waits and "unknown" not in waits


def test_a_commit_that_a_restart_has_reset_is_not_called_news(t):
    assert ("n2 has not learned again that n1 committed entry 2@1; its restart (line 6) reset its "
            "commit index.") in report(t, RESTART)


def test_waiting_is_advised_only_if_it_can_help(t):
    assert "try `heartbeat n1`" in report(t, WRITE + "settle; expect n2 commit 2")
    assert "try `" not in report(t, WRITE + "settle; snapshot n2; expect n2 snapshot 2@1")
    assert "try `timeout n2`" in report(t, START + "crash n1; settle until leader")
    assert "try `" not in report(t, TWO_CHANGES)


def test_each_node_goes_with_its_own_line(t):
    waits = report(t, START + "crash n2; crash n1; await leader within 2s")
    assert "n1 is down (line 4)." in waits and "n2 is down (line 3)." in waits
    waits = report(t, START + "crash n1; crash n2; await leader within 2s")
    assert "n1 and n2 are down (lines 3 and 4)." in waits
    waits = report(t, "cluster 5; elect n1; crash n1 n3; crash n2; await leader within 2s")
    assert "n1 and n3 are down (line 3)." in waits and "n2 is down (line 4)." in waits


REFUSALS = {
    TWO_CHANGES: "The change of line 4 was still open then.",
    START + 'transfer n1 -> n2; propose n1 "add 1" as w; settle; expect w ok':
        "The transfer to n2 (line 3) was still open then.",
    START + 'propose n2 "add 1" as w; elect n2; expect w ok': "n1 was the leader then, in term 1.",
    LEASE + "isolate n1; advance 400ms; " + LEASE_READ: "the lease of n1 had ended at ",
    LEASE + "hold n1 -> n2; transfer n1 -> n2; " + LEASE_READ: "the transfer",
    START + LEASE_READ: "lease_reads is off",
}


@pytest.mark.parametrize("script", REFUSALS)
def test_a_refusal_is_explained_by_its_own_moment(t, script):
    waits = paragraph(report(t, script), "Why it waits")
    assert REFUSALS[script] in waits and "has sent nothing" not in waits


DIFFERENCES = {
    WRITE + "settle; expect n1 commit 1":
        "the log of n1 has a new leader's no-op (1@1) and 1 command (2@1).",
    START + 'request ann "add 1"; settle; expect n1 last 2':
        "the start of a client's session (2@1)",
    WRITE + 'converge; snapshot n1; expect n1 log "1@1 2@1"':
        "n1 took a snapshot (line 5) of what it had applied, up to 2@1",
    WRITE + "crash n1; settle; expect n2 last 1":
        "n2 got entry 2@1 (line 5) in a message that n1 had sent (line 3).",
    START + "crash n1; isolate n2; timeout n2; heal; elect n2; expect n2 term 2":
        "n2 started 2 elections (first line 5, last line 7) and won 1.",
    "cluster 3; timeout n1; timeout n2; settle; expect no leader":
        "n1 won term 1 (line 4) with the votes of n1 and n3.",
    "cluster 3; timeout n1; timeout n2; settle; expect n3 vote n2":
        "n3 voted for n1 in term 1 (line 4).",
    START + "isolate n3; advance 2s; heal; never n1 follower within 1s": "n3 had a higher term",
    START + 'hold disk n1; propose n1 "add 1" as w; settle; expect w pending':
        "counting the copies on n2 and n3.",
    INNOCENT_CRASH: "\"add 5\" (2@1, line 4, committed although its request returned 'timeout')",
    PALE_CAUSE: "It had applied its log up to 0, and the leader n1 had committed up to 2.",
    'cluster 3; app bank; elect n1; propose n1 "withdraw ann 5" as w; settle; expect w failed':
        "An applied command is `ok`, whatever the application answers.",
    START + 'repeat 6; propose n1 "add 1"; end; converge; expect n2 state "5"':
        'n2 has applied 6 commands, the last ones "add 1" (4@1, line 4), ',
    START + "remove n3; converge; expect n1 config n1 n2 n3":
        "n1 adopted this membership with entry 2 (line 3).",
}


@pytest.mark.parametrize("script", DIFFERENCES)
def test_the_origin_of_a_value_is_told_if_nothing_waits(t, script):
    text = report(t, script)
    assert DIFFERENCES[script] in paragraph(text, "Why it differs") and "Why it waits" not in text
    session = t.wavetank("replay", "--step", "x.scenario", stdin=":continue\n:why\n")
    assert DIFFERENCES[script] in session.out


def test_a_count_of_messages_gets_no_unrelated_reason(t):
    text = report(t, START + 'section "later"; expect sent n1 -> all RequestVote 2 times')
    assert "Why it" not in text


def test_the_summary_counts_await_and_never_but_the_trace_does_not(t):
    script = "cluster 3; await leader within 2s; never no leader within 100ms; expect leader"
    assert report(t, script, code=0).count("(3 expectations") == 2
    assert json.loads(t.read("out/json/x.trace.jsonl").splitlines()[-1])["expects"] == 1
    assert "(6 expectations" in report(t, script, "--seeds", "1..2", code=0)
    assert "(2 expectations" in report(t, START + "await n1 leader within 1s; "
                                                  "await n2 leader within 1s")
