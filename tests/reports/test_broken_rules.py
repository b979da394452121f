"""A report states each broken rule of Figure 2, and calls a step guilty only for a connection.

The engine is the C template with one mistake for each rule. They are all compiled into one
plug-in, and $MISTAKE names those that it makes."""

import json
import re
from pathlib import Path

import pytest
from build_folder import built
from harness import ROOT
from page_data import page_run
from report_parts import BYSTANDERS, guilty, listed
from rule_mistakes import (
    BEHIND,
    DEPOSED,
    DIVERGED,
    ELECTED,
    ELECTS,
    MISTAKES,
    WRITES,
    mistaken_engine,  # noqa: F401 (the fixture `engine`)
)
from stories import title
from svg_checks import words_of

FAILING_ENGINE = """
import json, sys
for line in sys.stdin:
    call = json.loads(line)["call"]
    if call == "timer":
        sys.exit(1)
    answers = {"hello": {"protocol": 1, "cannot": [], "name": "failing",
                         "messages": {"RequestVote": {}}},
               "start": {"role": "follower", "do": [{"do": "timer", "timer": "election"}]}}
    print(json.dumps(answers.get(call, {})), flush=True)
"""


def statements():
    """The name of each rule, and its statement."""
    table = Path(ROOT, "traces/conduct/figure_2.h").read_text("utf-8")
    return dict(re.findall(r'X\((\w+), "[^"]+", \w+,[\s\\]+"(.*?)"\)', table))


def run(t, engine, mistake, scenario, *options):
    """The scenario fails at its end, if not before, for a reason that no step is guilty of."""
    t.scenario("a.scenario", scenario + "expect n1 paused\n")
    arguments = ["run", "--engine", engine, *options, "a.scenario"]
    return t.wavetank(*arguments, env={"MISTAKE": mistake}).out


def test_the_manual_and_these_tests_have_every_rule():
    manual = Path(ROOT, "docs/reference/rules.md").read_text("utf-8")
    listed = re.findall(r"`(\w+)`", manual[manual.index("\n- ") : manual.index("[thesis_rules.h]")])
    assert set(listed) == set(MISTAKES) == set(statements())


@pytest.mark.parametrize("rule", MISTAKES)
def test_a_report_states_the_broken_rule(t, engine, rule):
    scenario, deed, _ = MISTAKES[rule]
    report = run(t, engine, rule, scenario, "--no-trace", "--verbose")
    told = re.findall(r"^(?: {8}!|  E\d+:) (.*)\n +(?:! )?Raft's rule .*?: (.*)", report, re.M)
    assert statements()[rule] in [words for said, words in told if re.search(deed, said)], report
    assert report.count("\n  > E") <= 3, report
    # These scenarios fail by their mistake, except for one that waits for a vote in vain.
    is_connected = "expected n1 paused" not in report and rule != "new_term_has_no_vote"
    assert [bool(re.search(deed, said)) for said in guilty(report)] == [True] * is_connected, report
    assert not (is_connected and "cause is unknown" in report), report


# A mistake, a last line for its scenario that is about it, and one that is not.
EXPECTATIONS = [
    ("higher_term_is_adopted", "expect n1 follower", "expect n3 candidate"),
    ("term_has_a_source", "expect n2 term 1", "expect n3 term 1"),
    ("vote_is_kept", "expect n2 vote n1", "expect n2 commit 5"),
    ("vote_is_saved", "crash n2\nrestart n2\nexpect n2 vote n1", "expect n2 leader"),
    ("match_is_accepted", "expect n1 commit 1", "crash n2\nexpect n1 commit 1"),
    ("only_conflicts_are_deleted", "expect n2 last 3@1", "expect n3 last 4@1"),
    ("reply_names_the_match", "expect n1 commit 1", "isolate n1\nexpect n1 commit 1"),
    ("follower_commits", "expect n2 commit 2", "expect n1 commit 1"),
    ("leader_restarts_timer", "expect n1 term 1", "expect n1 term 99"),
    ("campaign_is_repeated", "heal\nexpect leader", "expect leader"),
    ("only_leader_appends", "expect n1 last 1@1", "expect n2 leader"),
    ("command_is_appended", "expect n1 commit 2", "expect n1 term 2"),
    ("request_shows_the_commit", "expect n2 commit 2", "expect n2 last 3@1"),
    ("leader_sends_heartbeats", "expect n1 term 4 candidate", "expect n1 term 99"),
    ("leader_sends_entries", "expect n3 last 2@1", "cut n1 -> n3\nexpect n3 last 2@1"),
    ("quorum_commits", "expect n2 commit 2", "expect n2 last 3@1"),
    ("quorum_commits", 'propose n1 "add 2" as w\nsettle\nexpect w ok',
     'propose n2 "add 2" as w\nexpect w ok'),
    ("committed_is_applied", "expect all applied equal", "expect n2 commit 3"),
]


@pytest.mark.parametrize("rule, related, unrelated", EXPECTATIONS)
def test_a_step_is_guilty_only_of_what_an_expectation_is_about(t, engine, rule, related, unrelated):
    scenario = MISTAKES[rule][0]
    report = run(t, engine, rule, f"{scenario}{related}\n", "--no-trace")
    assert "! Raft's rule" in report and statements()[rule] in report, report
    report = run(t, engine, rule, f"{scenario}{unrelated}\n", "--no-trace")
    assert "expected n1 paused" not in report and not guilty(report) and listed(report), report


@pytest.mark.parametrize(
    "harmless, fatal",
    [
        ("candidate_asks_all", "quorum_elects"),
        ("leader_needs_quorum", "conflict_is_deleted"),
        ("request_shows_the_commit", "entries_are_applied_in_order"),
        ("vote_is_saved", "commit_needs_current_term"),
    ],
)
def test_a_harmless_mistake_before_the_fatal_one_is_only_listed(t, engine, harmless, fatal):
    scenario, deed, _ = MISTAKES[fatal]
    report = run(t, engine, f"{harmless} {fatal}", scenario, "--no-trace", "--verbose")
    assert [bool(re.search(deed, said)) for said in guilty(report)] == [True], report
    assert statements()[harmless] in report.partition(BYSTANDERS)[2], report


def test_an_entry_that_is_not_applied_does_not_explain_a_later_one_that_is_not_committed(t, engine):
    text = WRITES + 'crash n2 n3\npropose n1 "add 2" as w\nawait w ok within 1s\n'
    report = run(t, engine, "committed_is_applied", text, "--no-trace")
    assert not guilty(report) and listed(report), report


def test_the_step_that_swallows_the_awaited_command_is_guilty(t, engine):
    text = ELECTED + 'propose n1 "add 1" as w\nawait w ok within 1s\n'
    report = run(t, engine, "command_is_appended", text, "--no-trace")
    assert guilty(report) == [MISTAKES["command_is_appended"][1] + "."], report


@pytest.mark.parametrize(
    "mistake, scenario, deed",
    [
        (
            "snapshot_not_stored",
            BEHIND + "snapshot n1\nheal\nadvance 100ms\n",
            "n3 acknowledges entry 2, and has not written it to its log.",
        ),
        (
            "snapshot_not_stored",
            DIVERGED + "snapshot n2\nelect n3\nsnapshot n3\nheal\nadvance 100ms\n",
            "n1 commits its own 3@1, but the snapshot ends at 3@3.",
        ),
        ("leader_overwrites", DEPOSED, "n2 leads, and deletes its entry 1."),
    ],
)
def test_a_step_that_a_violation_cuts_short_can_be_guilty(t, engine, mistake, scenario, deed):
    report = run(t, engine, mistake, scenario, "--no-trace")
    assert guilty(report) == [deed], report


def test_a_request_with_the_wrong_previous_entry_has_produced_no_entry(t, engine):
    report = run(t, engine, "previous_term_is_lost", WRITES + "expect n2 last 1@1\n", "--no-trace")
    assert "found n2 last 2@1" in report and not guilty(report) and listed(report), report


def test_the_debugger_lists_the_other_broken_rules_too(t, engine):
    run(t, engine, "candidate_asks_all", ELECTED + "expect n1 commit 5\n")
    why = t.wavetank("replay", "--step", "out/json/a.trace.jsonl", stdin="f\n:why\n").out
    assert listed(why) == ["n1 campaigns in term 1, and does not ask n3."], why


def test_a_long_list_of_broken_rules_is_visibly_shortened(t, engine):
    mistakes = (
        "leader_needs_quorum vote_is_saved candidate_asks_all leader_restarts_timer "
        "request_shows_the_commit leader_sends_heartbeats new_term_has_no_vote "
        "only_leader_replicates"
    )
    report = run(t, engine, mistakes, WRITES, "--no-trace")
    assert len(listed(report)) == 6 and re.search(r"\n  and \d more rules?\n", report), report


def test_a_campaign_without_a_saved_vote_is_not_denied(t, engine):
    report = run(t, engine, "candidate_votes_for_itself", ELECTED + "expect n1 vote n1\n")
    assert "follower -> candidate" in report and "No node has started" not in report, report


def test_a_node_that_carries_a_vote_into_a_term_is_not_said_to_have_none(t, engine):
    script = ELECTED + "isolate n1\ntimeout n2\nsettle\n"
    report = run(t, engine, "new_term_has_no_vote", script, "--verbose")
    assert "n3 has a vote for n1 in term 2" in report and "voted for no other" not in report


def test_a_commit_index_that_falls_is_not_shown_as_a_range(t, engine):
    report = run(t, engine, "commit_never_falls", MISTAKES["commit_never_falls"][0])
    assert "commit falls to 0" in report and "commit 3..0" not in report, report


@pytest.mark.slow
def test_the_same_scenarios_accuse_no_correct_server(t, engine):
    for i, scenario in enumerate(sorted({scenario for scenario, _, _ in MISTAKES.values()})):
        t.scenario(f"all/{i}.scenario", scenario + "expect n1 term 99\n")
    for options in [], ["--engine", engine]:
        t.wavetank("run", "-j1", "--no-trace", *options, "all").expect(
            1, out="0 passed", not_out=["Raft's rule", BYSTANDERS]
        )


def test_a_broken_rule_is_no_failure(t, engine):
    t.scenario("a.scenario", MISTAKES["candidate_asks_all"][0] + "expect n1 leader\n")
    t.wavetank(
        "run", "--engine", engine, "a.scenario", env={"MISTAKE": "candidate_asks_all"}
    ).expect(0, not_out="rule")


def test_every_output_has_the_guilty_step(t, engine):
    report = run(t, engine, "quorum_elects", ELECTS)
    seq = int(re.search(r"^  > E(\d+) ", report, re.M)[1])
    trace = "out/json/a.trace.jsonl"
    for kind in "svg", "mermaid", "html":
        t.wavetank("render", f"--{kind}", "--out", kind, trace).expect(0)
    page = page_run(next(Path(t.path("html")).rglob("*.html")))
    assert page["marks"] == [{"seq": seq, "rule": "quorum_elects"}]
    pictures = [
        words_of(next(Path(t.path("svg")).rglob("*.svg"))),
        next(Path(t.path("mermaid")).rglob("*.mmd")).read_text("utf-8"),
    ]
    why = t.wavetank("replay", "--step", trace, stdin="f\n:why\n").out
    for i, text in enumerate([*pictures, why, page["events"]["words"][seq - 1]]):
        words = re.sub(r"(\s|<br/?>)+", " ", text)
        assert statements()["quorum_elects"] in words and "stays candidate" in words, words
        assert ("breaks a rule here" in words) == (i < len(pictures))


@pytest.mark.parametrize(
    "mistake, counted, delivery",
    [
        ("quorum_elects", "RequestVoteReply that grant the vote", r"deliver .* T\d+ granted"),
        ("silent_vote", "and answered none", "deliver .* RequestVote "),
    ],
)
def test_what_a_report_names_is_not_pale(t, engine, mistake, counted, delivery):
    """The lines of "Why it waits" count messages without citing them."""
    report = run(t, engine, mistake, "cluster 2\nawait n1 follows leader within 3s\n", "--verbose")
    assert counted in report
    t.wavetank("render", "--html", "--out", "html", "out/json/a.trace.jsonl").expect(0)
    page = page_run(next(Path(t.path("html")).rglob("*.html")))
    votes = {
        seq for seq, words in enumerate(page["events"]["words"], 1) if re.match(delivery, words)
    }
    steps = {
        int(seq)
        for seq in re.findall(r"^  [ >] E(\d+) ", report.partition("\nNodes after")[0], re.M)
    }
    assert len(votes) > 8 and steps
    assert not (votes | steps) - set(page["dependencies"]), report


def test_only_the_server_that_does_not_apply_is_marked(t, engine):
    scenario = (
        'cluster 3\nelect n3\npropose n3 "add 1"\nsettle\nawait all applied equal within 1s\n'
    )
    report = run(t, engine, "committed_is_applied", scenario, "--verbose")
    assert re.findall(r"^ +> E\d+ +\S+ +(n\d)", report, re.M) == ["n3"], report


@pytest.mark.parametrize(
    "mistake, scenario, deed",
    [
        ("silent_vote", ELECTS, "does not answer the RequestVote"),
        ("denied_vote", ELECTS, "although it has voted for no other"),
        (
            "heartbeat_truncates",
            "cluster 2\ntimeout n1\nsettle until n1 leader\nhold n2 -> n1\n"
            'propose n1 "add 1"\nsettle\nheartbeat n1\nsettle\nrelease n2 -> n1\nsettle\n',
            "n2 deletes entry 2, which conflicts with nothing",
        ),
        (
            "fickle_candidate",
            "cluster 1\nadvance 1s\n",
            "n1 is a majority by itself in term 1, and stays follower",
        ),
    ],
)
def test_other_ways_to_break_a_rule(t, engine, mistake, scenario, deed):
    report = run(t, engine, mistake, scenario, "--no-trace")
    assert deed in " ".join(guilty(report) + listed(report)), report


def test_an_election_in_term_0_names_both_voters(t, engine):
    report = run(t, engine, "campaign_raises_term", "cluster 2\nelect n1\n", "--verbose")
    assert "n1 is in term 0, and campaigns in term 0" in report
    events = map(json.loads, t.lines("out/json/a.trace.jsonl"))
    assert [len(e["causes"]) for e in events if e.get("to") == "leader"] == [2]


def test_the_call_in_which_an_engine_fails_is_marked(t):
    t.scenario("a.scenario", "cluster 1\nelect n1\n")
    t.write("engine.py", FAILING_ENGINE)
    t.wavetank("run", "--engine", "python3 engine.py", "a.scenario").expect(
        1, out="\n  > E3 ", not_out="Raft's rule"
    )


def shrunk(t, engine, mistake, scenario):
    t.write("a.scenario", scenario)
    out = t.wavetank(
        "shrink", "--json", "--engine", engine, "a.scenario", env={"MISTAKE": mistake}
    ).out
    finding = json.loads(out.splitlines()[0])
    return finding, title(t.read(finding["file"]))


def test_a_finding_has_its_guilty_step_in_json_and_in_a_title_that_would_blame_another(t, engine):
    finding, heading = shrunk(
        t, engine, "outdated_log_is_refused", MISTAKES["outdated_log_is_refused"][0]
    )
    step = finding["guilty_step"]
    assert (step["rule"], step["statement"]) == (
        "outdated_log_is_refused",
        statements()[step["rule"]],
    )
    assert step["deed"].startswith(step["node"] + " votes for ")
    assert re.fullmatch(re.escape(step["deed"]) + r" Then, (after .*, )?n\d .*", heading)


@pytest.mark.slow
def test_a_cause_of_conformance_has_its_guilty_step_in_json(t, engine):
    rule = "commit_needs_quorum"
    t.scenario("a.scenario", "cluster 1\nexpect n1 up\n")
    words = ["conformance", engine, "--scenarios", "a.scenario", "--seeds", "1..3", "-j1", "--json"]
    causes = json.loads(t.wavetank(*words, env={"MISTAKE": rule}).out)["engines"][0]["causes"]
    assert {cause["guilty_step"]["rule"] for cause in causes} == {rule}


def test_shards_keep_the_guilty_step(t, engine):
    for shard in 1, 2:
        t.wavetank(
            "fuzz",
            "-j1",
            "--engine",
            engine,
            "--seeds",
            "1..2",
            "--shard",
            f"{shard}/2",
            "--found",
            f"shards/{shard}",
            env={"MISTAKE": "commit_needs_quorum"},
        )
    out = t.wavetank("fuzz", "--merge", "shards", "--json").expect(1).out
    assert json.loads(out.splitlines()[0])["guilty_step"]["rule"] == "commit_needs_quorum"


def test_a_sole_voter_is_not_said_to_ask_nobody(t, engine):
    scenario = "cluster 1\nawait n1 follows leader within 1min\n"
    finding, heading = shrunk(t, engine, "quorum_elects", scenario)
    assert heading.endswith("a candidate that is a quorum by itself does not become leader")
    assert (
        finding["guilty_step"]["deed"]
        == "n1 is a majority by itself in term 1, and stays candidate."
    )


LATE_MEMBERS = """cluster 4; learner n4; seed 9072130000316; timeout n3; settle; remove n1 at n3
    settle; reconfigure n3 n4 at n3; settle; hold disk n1; crash n2; restart n2; timeout n1
    timeout n1; release disk n1; settle; expect n1 paused"""
LATE_TERM = """cluster 3; seed 146533600000030; option latency 1ms..40ms
    option disk_latency 0ms..25ms; timeout n1; settle; heartbeat n1; settle
    isolate n1; timeout n3; heal; settle; demote n1 at n3; timeout n1
    settle only n1 n2 n3 until n1 leader; propose n1 "add 24"; settle only n1 n2
    crash n1; restart n1; timeout n1; settle only n1 n3 until n1 leader
    propose n1 "add 43"; heartbeat n1; settle; timeout n2; settle; propose n2 "add 50"
    crash n2; restart n2; timeout n2; settle only n2 n3 until n2 leader
    propose n2 "add 63"; heartbeat n2; settle; transfer n2 -> n1
    deliver n2 -> n1 TimeoutNow; isolate n1; timeout n1; heal
    await n1 n2 n3 follows leader within 32s; expect n1 paused"""


@pytest.mark.parametrize(
    "style, script", [("17", LATE_MEMBERS), ("21", LATE_TERM)], ids=["members", "term"]
)
def test_a_node_may_refuse_for_a_state_that_it_reports_only_in_that_step(t, style, script):
    styled = built("tests/engines/styles/styled_plugin.so")
    path = t.write("x.scenario", script.replace(";", "\n"))
    t.wavetank("run", "--engine", styled, path, env={"STYLE": style}).expect(
        1, out="expected n1 paused", not_out=BYSTANDERS
    )


def test_a_pre_vote_for_a_term_that_has_begun_may_be_refused(t):
    """The refusal takes n4 into that term, but the term's event comes later."""
    script = """cluster 5; seed 16; timeout n1; timeout n1; timeout n1; timeout n3
        settle only n2 n3 n5 until n3 leader; drop all; timeout n4; settle; expect n1 paused"""
    styled = built("tests/engines/styles/styled_plugin.so")
    path = t.write("x.scenario", script.replace(";", "\n"))
    t.wavetank("run", "--verbose", "--engine", styled, path, env={"STYLE": "5"}).expect(
        1, out="expected n1 paused", not_out="a pre-vote, although"
    )
