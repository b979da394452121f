"""A waiver lets runs go on past one rule, in every command, and no pass hides it."""

import json
import re
from pathlib import Path

import pytest
from harness import ROOT, needs_bugs

TRACE = "out/json/x.trace.jsonl"
VOTES_TWICE = "cluster 3\nbug vote_twice\ncut n1 <-> n2\ntimeout n1\ntimeout n2\n"
SECOND_VOTE = VOTES_TWICE + "deliver n1 -> n3\ndeliver n2 -> n3\n"
TWO_LEADERS = VOTES_TWICE + "settle\n"
FUZZ = ["fuzz", "--bug", "vote_twice", "--seeds", "1..200", "-j", "1"]
WAIVE = ["--waive", "two_votes"]
SUMMARY = r"waived: two_votes, broken in (\d+) runs?\. That does not show that it is safe\."


@pytest.fixture(autouse=True)
def planted_bugs(t):
    needs_bugs(t)


def run(t, text, *options):
    return t.wavetank("run", *options, t.scenario("x.scenario", text))


def with_option(text, ids):
    return text.replace("\n", f'\noption waive "{ids}"\n', 1)


def json_lines(result):
    return [json.loads(line) for line in result.out.splitlines()]


def test_a_broken_rule_has_a_risk_and_an_offer(t):
    words = ["Election Safety is violated", "\nThe risk\n", "If both candidates win"]
    result = run(t, SECOND_VOTE, "--report", "--mermaid", "--svg").expect(1, out=words)
    assert "fuzz --waive two_votes --bug vote_twice\n" in result.out
    shown = [p.read_text("utf-8") for p in Path(t.folder, "out").glob("*/x*")]
    shown = [text for text in shown if '"format":' not in text[:20]]
    shown += [t.wavetank("check", TRACE).err, t.wavetank("render", "--text", TRACE).out]
    last_event = re.search(r"wavetank replay \S+ --at (\d+)", result.out)[1]
    shown += [t.wavetank("replay", "--at", last_event, TRACE).expect(0).out]
    assert len(shown) >= 6
    for text in [result.out, *shown]:
        assert re.search(r"The risk|\*\*Risk:", text), text
        assert not re.search(r"The harm|\*\*Harm:", text), text


def test_a_fact_has_a_harm_and_no_offer(t):
    result = run(t, TWO_LEADERS, *WAIVE).expect(1, out=["a term has two leaders", "\nThe harm\n"])
    assert "accept this design" not in result.out
    steps = result.out.split("How it came to this")[1]
    assert "breaks the waived rule two_votes" in steps
    assert "possibly unrelated" not in steps


def test_a_rule_that_a_wiped_disk_breaks_has_no_offer(t):
    text = "cluster 3\nelect n1\nconverge\ncrash all\nrestart n1 n2 wiped\nelect n1\n"
    run(t, text).expect(1, out="a term is won twice", not_out="--waive")


def test_the_name_of_a_guilty_rule_leads_to_the_id_of_its_waiver(t):
    x = t.scenario("x.scenario", "cluster 1\n")
    words = "the ID that waives 'commit_needs_current_term' is 'commit_of_older_term'"
    t.wavetank("run", x, "--waive", "commit_needs_current_term").expect(2, err=words)
    both = "--waive change_before_commit --waive change_after_stale_change"
    t.wavetank("fuzz", "--waive", "one_change_at_a_time").expect(2, err=both)


def test_a_rule_that_cannot_be_waived_has_no_offer(t):
    text = Path(ROOT, "scenarios/bugs/snapshot_of_commit.scenario").read_text("utf-8")
    result = run(t, re.sub(r"(?m)^ *expect violation .*\n", "", text))
    result.expect(1, out="\nThe risk\n", not_out="--waive")


@pytest.mark.parametrize("options", [[], ["--seeds", "1..3"], ["--every-order"], ["--tap"], ["-q"]])
def test_a_pass_names_its_waivers(t, options):
    result = run(t, with_option(SECOND_VOTE, "commit_falls"), *WAIVE, *options)
    words = ["the waived rule two_votes was broken", "the rule commit_falls was waived"]
    result.expect(0, out=words)


def test_the_trace_has_the_waivers_and_the_first_breach(t):
    again = "timeout n1\ntimeout n2\ndrop n3 -> n1\ndrop n3 -> n2\ndeliver n1 -> n3\n"
    run(t, with_option(SECOND_VOTE + again + "deliver n2 -> n3\n", "commit_falls"), *WAIVE).expect(
        0
    )
    header, *events = map(json.loads, t.lines(TRACE))
    assert header["options"]["waive"] == "two_votes commit_falls"
    assert [(e["node"], e["waived"]) for e in events if "waived" in e] == [("n3", "two_votes")]
    t.wavetank("check", TRACE).expect(0, out="waived it: two_votes, commit_falls")
    t.wavetank("replay", TRACE).expect(0, out=["the same again", "two_votes was broken"])


def test_a_run_without_waivers_has_no_such_option_in_its_trace(t):
    run(t, "cluster 1\n").expect(0, not_out="waive")
    assert "waive" not in t.lines(TRACE)[0]


def test_a_branch_of_the_debugger_keeps_all_waivers(t):
    run(t, with_option(VOTES_TWICE, "commit_falls"), *WAIVE).expect(0)
    keys = "g 23\n:do deliver n1 -> n3\n:do deliver n2 -> n3\n:save y.scenario\n"
    t.wavetank("replay", "--step", TRACE, stdin=keys)
    t.wavetank("run", "y.scenario").expect(0, out=["two_votes was broken", "commit_falls was"])


@pytest.mark.parametrize(
    ("rule", "reason"),
    [
        ("two_vote", "unknown rule 'two_vote'; did you mean 'two_votes'?"),
        ("two_leaders", "it is a fact"),
        ("term_falls", "the checker cannot go on"),
        ("assertion_fails", "the library's own statement"),
    ],
)
def test_other_ids_are_refused(t, rule, reason):
    x = t.scenario("x.scenario", "cluster 1\n")
    commands = [["run", x], ["fuzz"], ["shrink", x], ["conformance", "native"]]
    for command in [*commands, ["check", "--engine", "native"]]:
        t.wavetank(*command, "--waive", rule).expect(2, err=reason)
    result = run(t, with_option("cluster 1\n", f"two_votes {rule}")).expect(2)
    assert reason in result.out + result.err


def test_a_search_finds_the_harm_and_its_finding_needs_no_flag(t):
    plain, _ = json_lines(t.wavetank(*FUZZ, "--json", "--found", "plain").expect(1))[-2:]
    assert plain["evidence"] == "rule"
    *found, summary = json_lines(t.wavetank(*FUZZ, *WAIVE, "--waive", "commit_falls", "--json"))
    assert {f["evidence"] for f in found} == {"fact"}
    waived = summary["outcomes"]["waived"]
    assert waived["two_votes"] > 10
    assert waived["commit_falls"] == 0
    assert 'option waive "two_votes"' in t.lines(found[0]["file"])
    t.wavetank("run", "--bug", "vote_twice", found[0]["file"]).expect(1, out="\nThe harm\n")
    t.wavetank(*FUZZ, *WAIVE, "--known", "found").expect(0, out=["1 known", "waived: two_votes"])


def test_a_finding_that_needs_no_waiver_has_none(t):
    found, _ = json_lines(t.wavetank(*FUZZ, "--waive", "commit_falls", "--json").expect(1))[-2:]
    assert not any("waive" in line for line in t.lines(found["file"]))


def test_shrink_and_a_starting_scenario_take_a_waiver(t):
    x = t.scenario("x.scenario", TWO_LEADERS.replace("bug vote_twice\n", ""))
    t.wavetank("shrink", "--bug", "vote_twice", *WAIVE, x).expect(1, out="became leader")
    assert 'option waive "two_votes"' in t.lines("found/x-shrunk.scenario")
    result = t.wavetank(*FUZZ, *WAIVE, x).expect(1, out="became leader", not_out="voted for")
    assert re.search(SUMMARY, result.out)


def test_a_waiver_silences_its_remark(t):
    search = ["fuzz", "--bug", "new_term_truncates", "--seeds", "7..7", "--json"]
    for more, is_shown in ([], True), (["--waive", "only_conflicts_are_deleted"], False):
        assert bool(json_lines(t.wavetank(*search, *more))[-1]["broken_rules"]) == is_shown


def test_shards_add_up_and_must_have_the_same_waivers(t):
    whole = re.search(SUMMARY, t.wavetank(*FUZZ, *WAIVE).out)[0]
    for shard in "12":
        t.wavetank(*FUZZ, *WAIVE, "--shard", f"{shard}/2", "--found", f"shards/{shard}")
    t.wavetank("fuzz", "--merge", "shards", "--junit", "j.xml").expect(1, out=whole)
    assert 'name="wavetank.waived.two_votes"' in "".join(t.lines("j.xml"))
    t.wavetank("fuzz", "--merge", "shards", "--waive", "commit_falls").expect(2, err="not waived")
    t.wavetank(*FUZZ, "--shard", "2/2", "--found", "shards/2")
    t.wavetank("fuzz", "--merge", "shards").expect(2, err=["another search", "waived two_votes"])


@pytest.mark.slow
def test_a_comparison_takes_a_waiver(t):
    result = t.wavetank(*FUZZ, *WAIVE, "--against", "native", "--allow-differences").expect(1)
    assert re.search(r"introduced +Election Safety: n\d became leader", result.out)
    assert "voted for" not in result.out.split("found  ")[0]
    assert re.search(SUMMARY, result.out)


@pytest.mark.slow
def test_conformance_and_the_check_of_an_engine_take_a_waiver(t):
    x = t.scenario("x.scenario", TWO_LEADERS.replace("bug vote_twice\n", ""))
    options = ["native", "--bug", "vote_twice", "--scenarios", x, "--seeds", "1..30", *WAIVE]
    result = t.wavetank("conformance", *options).expect(1, not_out="voted for")
    assert int(re.search(SUMMARY, " ".join(result.out.split()))[1]) > 1
    command = re.search(r"wavetank (run .*x\.scenario)", result.out)[1]
    t.wavetank(*command.split()).expect(1, out="a term has two leaders")
    assert re.search(SUMMARY, t.wavetank("check", "--engine", "native", "-q", *WAIVE).expect(0).out)
    t.wavetank("check", x, *WAIVE).expect(2, err="--waive needs --engine")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("bug", "rule"),
    [
        ("commit_regresses", "commit_falls"),
        ("leader_drops", "leader_truncates"),
        ("applies_ahead", "applies_uncommitted"),
    ],
)
def test_a_search_counts_the_runs_that_cannot_go_on(t, bug, rule):
    result = t.wavetank("fuzz", "--bug", bug, "--waive", rule, "--seeds", "1..1000")
    assert re.search(r"\n  cannot go on after a waived rule: \d+\n", result.out), result.out
    assert result.code in (0, 1)
    assert "engine failure" not in result.out


def test_a_run_that_cannot_go_on_says_so(t):
    text = Path(ROOT, "scenarios/bugs/commit_regresses.scenario").read_text("utf-8")
    text = text[: text.rindex("  expect n2 commit 2")] + "snapshot n2\nconverge\n"
    result = run(t, text, "--waive", "commit_falls")
    result.expect(1, out="cannot go on after a waived rule: the built-in Raft has reached")


def test_help_explains_each_rule_that_can_be_waived(t):
    listed = (
        t.wavetank("help", "language").out.split("Rules that can be waived")[1].split("\n\n")[0]
    )
    rules = re.findall(r"\n  (\w+) ", listed)
    assert len(rules) == 47
    for rule in rules:
        text = t.wavetank("help", rule).expect(0, out=["The rule: ", "The risk: If ", rule]).out
        assert not re.search(r"[%…]", text), text
    assert "two_votes" in t.wavetank("help", "--completion").out.split("= --waive ]")[1]
    t.wavetank("help", "two_leaders").expect(0, out="cannot be waived")


def test_a_finding_does_not_keep_a_needless_waiver_of_its_starting_scenario(t):
    x = t.scenario("x.scenario", with_option("cluster 3\n", "commit_falls"))
    found, summary = json_lines(t.wavetank(*FUZZ, "--json", x).expect(1))[-2:]
    assert summary["outcomes"]["waived"] == {"commit_falls": 0}
    assert not any("waive" in line for line in t.lines(found["file"]))


@pytest.mark.parametrize("flag", ["--waive=term_led_twice", "--option=waive=term_led_twice"])
def test_the_flag_adds_to_each_combination_of_with_waive(t, flag):
    text = SECOND_VOTE.replace("\n", "\nwith waive two_votes commit_falls\n", 1)
    result = run(t, text, flag).expect(1, out="1 passed, 1 failed")
    assert re.search(r"passed +x@waive=two_votes .*term_led_twice was waived", result.out)
    assert re.search(r"failed +x@waive=commit_falls ", result.out)


@pytest.mark.parametrize(
    ("text", "line"),
    [
        (SECOND_VOTE, 'option waive "two_votes"'),
        (with_option(SECOND_VOTE, "two_votes"), 'option waive "two_votes"'),
        (
            SECOND_VOTE.replace("\n", "\noption waive commit_falls  # mine\n", 1),
            'option waive "two_votes commit_falls"',
        ),
        (
            SECOND_VOTE.replace("cluster 3", 'include "parts.scenario"\nthree'),
            'option waive "two_votes commit_falls"',
        ),
    ],
    ids=["none", "the same", "another", "included"],
)
def test_the_copy_of_reach_needs_no_flag(t, text, line):
    t.write("parts.scenario", "define three\n  cluster 3\n  option waive commit_falls\nend\n")
    run(t, text + "expect n1 leader\n", "--reach", *WAIVE).expect(0, out="reached")
    copy = "found/x-reached.scenario"
    assert [row for row in t.lines(copy) if "waive" in row] == [line]
    t.wavetank("run", copy).expect(0, out="two_votes was broken")


KNOWN_SEARCHES = [["fuzz"], ["conformance", "native", "--scenarios", "x.scenario"]]


@pytest.mark.parametrize("search", KNOWN_SEARCHES, ids=lambda words: words[0])
def test_the_files_of_known_run_with_the_waivers(t, search):
    t.scenario("x.scenario", "cluster 1\n")
    fixed = "# Cause for --known: Log Matching: wrote to its log; wrote with different content\n"
    t.write("known/fixed.scenario", SECOND_VOTE.replace("bug vote_twice\n", "") + fixed)
    command = [*search, "--bug", "vote_twice", "--seeds", "1..1", "--known", "known"]
    t.wavetank(*command).expect(1, out="voted for")
    t.wavetank(*command, *WAIVE).expect(0, not_out="voted for")


def test_the_command_that_reproduces_a_known_finding_has_the_waiver(t):
    found, _ = json_lines(t.wavetank(*FUZZ, *WAIVE, "--json").expect(1))[-2:]
    t.write("known/x.scenario", re.sub(r"option waive .*\n", "", t.read(found["file"])))
    known, _ = json_lines(t.wavetank(*FUZZ, *WAIVE, "--json", "--known", "known").expect(0))
    t.wavetank(*known["reproduce"].split()[1:]).expect(1, out="a term has two leaders")
