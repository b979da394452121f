""" "Why it waits" gives the real reason, and admits ignorance only if it has named nothing."""

import json
import re
import shlex
import sys

import pytest
import scripted
from harness import craft_plugin
from hosted_library import built_engine
from stuck_runs import paragraph

LEARNER = (
    'cluster 3; learner n4; elect n1; isolate n4; propose n1 "add 1"; settle; snapshot n1; heal; '
)
INSTALLED = "heartbeat n1; settle until n4 snapshot 2@1; "
DEAF = "cluster 5; cut n1 n3 n4 n5 -> n2; repeat 12; campaign n2; advance 90ms; end; "
BEHIND = 'cluster 3; elect n1; isolate n3; propose n1 "add 1"; propose n1 "add 2"; settle; heal; '
# n2 campaigns.  n1 sends nothing, and gives the reason in its argument, if there is one.
SILENT = """
import json, sys
term = 1
TIMER = {"do": "timer", "timer": "election"}
for call in map(json.loads, sys.stdin):
    answer = {}
    if call["call"] == "hello":
        answer = {"protocol": 1, "cannot": [], "name": "silent",
                  "messages": {"RequestVote": {"last": "entry"}}}
    elif call["call"] == "start":
        answer = {"term": call["disk"]["term"], "vote": call["disk"]["vote"], "do": [TIMER]}
    elif call["call"] == "receive" and sys.argv[1]:
        answer = {"ignored": sys.argv[1]}
    elif call["call"] == "timer" and call["node"] == "n2":
        term += 1
        ask = {"do": "send", "to": "n1", "type": "RequestVote", "term": term, "last": "1@1",
               "after": "writes"}
        answer = {"role": "candidate", "term": term, "vote": "n2",
                  "do": [{"do": "save", "term": term, "vote": "n2"}, ask, TIMER]}
    print(json.dumps(answer), flush=True)
"""


def report(t, script, *options):
    t.write("x.scenario", script.replace("; ", "\n") + "\n")
    return t.wavetank("run", *options, "x.scenario").expect(1).out


def why(t, script, *options):
    return " ".join(paragraph(report(t, script, *options)))


@pytest.mark.parametrize(
    ("script", "reason"),
    [
        ("await n4 snapshot 2@1 within 1s", "n4 was still writing it."),
        (INSTALLED + "hold n4 -> n1; settle", "the InstallSnapshotReply to n1 is held (line 11)."),
        (INSTALLED + "drop n4 -> n1", "the InstallSnapshotReply to n1 was dropped (line 11)."),
    ],
)
def test_a_leader_knows_of_a_log_only_what_was_acknowledged(t, script, reason):
    text = why(t, f"{LEARNER}{script}; promote n4 as p; expect p ok")
    assert "n1 has no acknowledgment from n4 for entry 2@1: " + reason in text
    assert "engine's reason" not in text and "unknown" not in text


def test_an_acknowledgment_that_comes_after_the_refusal_is_late(t):
    script = INSTALLED + "promote n4 as p; settle; expect p ok"
    assert why(t, LEARNER + script).endswith(
        "n1 had no acknowledgment from n4 for entry 2@1: the InstallSnapshotReply arrived only "
        "later (line 12)."
    )


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(
    ("reason", "words"),
    [
        ("it has shut down", 'n1 ignores RequestVote with the reason "it has shut down".'),
        ("", "n1 has not answered RequestVote, and its log is ahead (2@1 against 1@1)."),
    ],
)
def test_a_voter_that_sends_nothing_has_not_refused(t, reason, words):
    engine = shlex.join([sys.executable, "-S", t.write("silent.py", SILENT), reason])
    script = (
        'cluster 2; preset term n1 n2 1; preset log n1 "1@1 2@1"; preset log n2 "1@1"; '
        "await leader within 500ms"
    )
    assert why(t, script, "--engine", engine).endswith(words)


@pytest.mark.parametrize("goal", ["n1 leader or n3 leader or n4 leader or n5 leader", "n3 leader"])
def test_a_deaf_candidate_keeps_the_others_from_campaigning(t, goal):
    assert paragraph(report(t, f"{DEAF}expect {goal}")) == [
        "n2 does not hear n1, n3, n4 and n5 (cut, line 2).",
        "n1, n3, n4 and n5 gave 48 votes to n2, whose campaigns restart their election timers.",
    ]


def test_the_alternatives_of_an_or_share_their_sentences(t):
    goal = "expect n1 leader or n2 leader or n3 leader"
    assert why(t, f"cluster 3; advance 10ms; {goal}") == (
        "n1, n2 and n3 have not started an election within 10ms of the start."
    )
    assert why(t, f"cluster 3; {goal}").count("try `timeout") == 1


@pytest.mark.parametrize(
    ("script", "words"),
    [
        (
            BEHIND + "heartbeat n1; settle until n3 commit 2",
            "The commit index of n3 went from 0 to 3 (entries 1 to 3 at once, event N); "
            "try `commit at least 2`.",
        ),
        (
            BEHIND + "await n3 last 2 within 1s",
            "The last index of n3 went from 1 to 3 (entries 2 to 3 at once, event N); "
            "try `last at least 2`.",
        ),
        (
            BEHIND + "await n3 applied 1 within 1s",
            "The applied index of n3 went from 0 to 3 (entries 1 to 3 at once, event N); "
            "try `applied at least 1`.",
        ),
        (
            "cluster 3; preset term n1 4; timeout n1; settle until n2 term 3",
            "The term of n2 went from 0 to 5 (event N); try `term at least 3`. "
            "n1 campaigned in term 5 because of `timeout n1` (line 3).",
        ),
    ],
)
def test_a_value_that_skips_the_awaited_number_gets_a_hint_that_works(t, script, words):
    assert re.sub(r"event \d+", "event N", why(t, script)) == words
    subject, number = re.search(r"`(\w+) at least (\d+)`", words).groups()
    better = script.replace(f"{subject} {number}", f"{subject} at least {number}", 2)
    t.write("y.scenario", better.replace("; ", "\n") + "\n")
    t.wavetank("run", "y.scenario").expect(0)


def test_an_upper_bound_gets_no_hint_to_use_a_lower_one(t):
    assert "at least" not in why(t, BEHIND + "await n1 commit at most 2 within 1s")


def leads(*actions):
    return scripted.step("n1", scripted.save(1, "n1"), *actions, role="leader", leader="n1")


def campaigns(term):
    return scripted.step("n1", scripted.save(term, "n1"), role="candidate")


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(
    ("steps", "last_line"),
    [
        (
            [campaigns(1), campaigns(2), "expect n1 follows leader"],
            "n1 is a quorum by itself, but has not become leader.",
        ),
        (
            [leads(scripted.append(1, scripted.noop(1))), "expect n1 commit 1"],
            "n1 is a quorum by itself.",
        ),
        (
            [leads(), scripted.step("n1", command='propose n1 "add 1" as w'), "expect w ok"],
            "n1 has appended no entry for it.",
        ),
    ],
)
def test_after_an_omission_is_named_the_cause_is_not_called_unknown(t, steps, last_line):
    text = " ".join(paragraph(scripted.play(t, ["cluster 1", *steps]).expect(1).out))
    assert last_line in text and "unknown" not in text and "something else" not in text


def test_the_steps_of_a_retried_write_begin_with_its_first_attempt(t):
    script = 'cluster 3; elect n1; crash n2 n3; request anna "add 1" as w; await w ok within 5s'
    steps = report(t, script, "--verbose").split("How it came to this")[1].split("\n\n")[0]
    attempts = re.findall(r"^  [ >] E\d+ +(\S+) +n1  request R1 ", steps, re.M)
    assert attempts == ["235.472ms"], steps
    assert sum('"kind":"request"' in line for line in t.lines("out/json/x.trace.jsonl")) > 5


def test_the_steps_begin_with_the_older_entry_that_a_write_waits_behind(t):
    script = (
        'cluster 3; elect n1; crash n2 n3; propose n1 "add 1"; request anna "add 2" as w; '
        "await w ok within 5s"
    )
    steps = report(t, script, "--verbose").split("How it came to this")[1]
    assert re.findall(r"append (\d+)@1", steps)[:2] == ["2", "3"], steps


CHANGE = scripted.append(2, scripted.config(1))


def change(t, command, *later, count="applied"):
    """A sole voter appends a change that only its library can read."""
    steps = [
        "cluster 1",
        "spare n2",
        leads(scripted.append(1, scripted.noop(1))),
        scripted.step("n1", commit=1),
        scripted.step("n1", CHANGE, command=command),
        *later,
    ]
    return scripted.play(t, steps, members_count=count, can=["change", "learners"]).expect(1).out


@pytest.mark.slow
@pytest.mark.long
def test_an_engine_that_uses_a_membership_when_it_is_applied_says_so(t):
    text = change(t, "add n2", "expect n1 config n1 n2")
    assert paragraph(text)[0].startswith(
        "n1 has the change 2@1 in its log, but in this engine it counts only when it is applied"
    )
    assert "when its entry is applied" in " ".join(t.wavetank("help", "config").out.split())
    native = "cluster 3; elect n1; isolate n1; remove n3; expect n1 config n1"
    assert "counts only" not in why(t, native)


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(
    ("command", "later", "members"),
    [
        ("add n2", [], '"n1 n2" (requested)'),
        ("add n2 learner", [], '"n1 learners n2" (requested)'),
        ("add n2", [scripted.step("n1", commit=2, voters="n1 n2")], '"n1 n2"'),
    ],
)
def test_a_change_in_a_librarys_own_form_is_shown_as_its_members(t, command, later, members):
    change(t, command, *later, "expect n1 term 9")
    keys = "/append 2@1\n:log n1\n"
    screen = t.wavetank("replay", "--step", "out/json/x.trace.jsonl", stdin=keys)
    lines = screen.expect(0, not_out='"change"').out.splitlines()
    assert any(line.endswith(f"append 2@1 config {members}") for line in lines), screen.out
    assert any(re.match(r" +2@1 ", line) and line.endswith(members) for line in lines), screen.out


@pytest.mark.parametrize(
    ("script", "words"),
    [
        (
            "cluster 3; elect n1; snapshot n1; await n1 first 1 within 1s",
            "The first index of n1 is already 2; try `first at least 1`.",
        ),
        (
            'cluster 3; elect n1; request a "add 1"; request b "add 1"; settle; '
            "await n1 sessions 1 within 1s",
            "The number of sessions of n1 is already 2; try `sessions at least 1`.",
        ),
        (
            "cluster 1; timeout n1; settle; await n1 role_changes 1 within 1s",
            "The number of role changes of n1 is already 2; try `role_changes at least 1`.",
        ),
        (
            BEHIND + "await n1 sees n2 match 3 sees n3 match 2 within 1s",
            "The match index of n3 is already 3; try `sees n3 match at least 2`.",
        ),
    ],
)
@pytest.mark.slow
def test_a_count_beyond_the_awaited_number_gets_a_hint_that_works(t, script, words):
    assert why(t, script) == words
    subject, number = re.search(r"`(.+) at least (\d+)`", words).groups()
    exact = f"{subject} {number} within"
    better = script.replace(exact, f"{subject} at least {number} within")
    t.write("y.scenario", better.replace("; ", "\n") + "\n")
    t.wavetank("run", "y.scenario").expect(0)
    assert "at least" not in why(t, script.replace(exact, f"{subject} at most 0 within"))
    assert "at least" not in why(t, script.replace(exact, f"{subject} 99 within"))


def test_another_timeout_is_suggested_only_to_a_candidate_that_can_win(t):
    text = why(t, BEHIND + "crash n1; elect n3")
    assert "n3 cannot win these votes until a leader has updated its log." in text
    assert "try `timeout" not in text
    assert "try `timeout n2`" in why(t, BEHIND + "crash n1; timeout n3; settle; expect leader")


def test_a_sentence_advises_settle_once(t):
    said = " ".join(report(t, "cluster 5; timeout n1; deliver n1 -> n2; expect n1 leader").split())
    assert re.search(r"is in flight; the [^.;]* is in flight; try `settle`\.", said), said
    assert said.count("try `settle`") == 1


def test_a_library_that_always_checks_its_quorum_is_not_said_to_lack_that(t):
    t.write("x.scenario", "cluster 3\nelect n1\nisolate n1\nawait n1 follower within 10ms\n")
    t.wavetank("run", "x.scenario").expect(1, out="reaches no quorum (check_quorum is off).")
    t.wavetank("run", "--engine", built_engine("hashicorp", "hashicorp"), "x.scenario").expect(
        1, out="reaches no quorum."
    )


@pytest.mark.parametrize(
    "steps",
    [
        "settle; settle; disk n1 error write; remove n1",
        'remove n1; settle; disk n1 error write; propose n1 "add 1"',
    ],
)
def test_a_leaving_leader_that_fails_to_write_does_not_step_down_for_its_removal(t, steps):
    script = f"cluster 3; tolerant; preset elected n1; isolate n1; {steps}; await leader within 5ms"
    text = report(t, script, "--engine", built_engine("hashicorp", "hashicorp"))
    assert "n1 stepped down (line 8): it had a storage error (line 7)." in text


@pytest.mark.slow
def test_a_follower_that_accepts_only_heartbeats_under_changing_leaders(t):
    script = """cluster 5; seed 77; option latency 2ms..57ms; option pipeline_max 1
        option modes "default_lease"; preset elected n4; propose n4 "add 3"; settle; snapshot n4
        isolate n4; propose n4 "add 9"; timeout n2; timeout n3; timeout n5; elect n1
        advance 200ms; heal; crash n2 n3; request anna "add 1" as w; await w ok within 1min"""
    text = report(t, script, "--engine", built_engine("hashicorp", "hashicorp"))
    since, count = re.search(r"since event (\d+), although n4 refused (\d+) of them", text).groups()
    events = [json.loads(line) for line in t.read("out/json/x.trace.jsonl").splitlines()[1:-1]]
    sent = {e["id"] for e in events[int(since) :] if (e["node"], e.get("prev")) == ("n1", "0@0")}
    appends = {
        e["seq"] for e in events if e["kind"] == "deliver" and e["node"] == "n4" and e["id"] in sent
    }
    assert int(count) == sum(e["cause"] in appends and e.get("ok") == "no" for e in events)
    assert "n4 has to catch up" in text and not re.search(r"n[23].* to catch up", text)
    assert text.count("n1 heard no quorum and stepped down") == 1


def test_a_node_that_follows_a_reelected_leader_does_not_accept_its_stale_request(t):
    script = """cluster 3; option disk_latency 0ms..25ms; preset elected n1
        timeout n2; timeout n3; timeout n2; hold n2 -> n1; settle; transfer n1; settle
        release n2 -> n1; isolate n2; propose n2 "add 1"; heal; heartbeat n2; settle"""
    text = report(t, script, "--engine", built_engine("hashicorp", "hashicorp"))
    assert "n2 named it in a request of term 3" in text and "accepts AppendEntries" not in text


@pytest.mark.parametrize(
    ("disk", "reason"),
    [
        ("settle", "because n2 has not stored"),
        ("release disk n2", "although n2 has stored"),
    ],
)
def test_a_view_is_said_to_wait_for_the_disk_only_while_it_does(t, disk, reason):
    script = (
        "cluster 2; preset elected n1; hold disk n2; demote n1; settle; timeout n2; "
        f"{disk}; await n2 leader within 5s"
    )
    text = why(t, script, "--engine", craft_plugin())
    assert f"n2 still counts n1 as a voter, {reason} the entry of the demotion." in text
