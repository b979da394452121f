"""A cause that is known, or that both builds have, does not hide a second bug."""

import json
import re
from pathlib import Path

import pytest
from c_templates import ON_REPLY, ON_VOTE, plugin
from fuzz_findings import RECORD, STALLS, fuzz
from harness import needs_bugs

pytestmark = pytest.mark.slow

GATE = "--allow-differences"
COUNTED = "        if (n > r->servers_n / 2)"
COMMITS_WITH_HALF = (COUNTED, "n += 2 * n == r->servers_n;")
COUNTS_UNSAVED = ("    for (uint64_t i = r->last; i > r->commit", "r->match[r->id] = r->last;")
LATE_VOTE = ("        if (m->yes && m->term == r->term)", "r->votes[m->from] |= m->yes;")
HALF_ELECTS = ("    if (r->role != RAFT_CANDIDATE ||", "n += 2 * n == r->servers_n;")
SENDS_HIGHER_COMMIT = (".commit = r->commit,", ".commit = r->commit + 1, //")
READS_LOWER_COMMIT = (
    "    if (r->commit < m->commit && r->commit < agreed)",
    "if (r->commit + 1 < m->commit && r->commit < agreed)"
    " r->commit = m->commit - 1 < agreed ? m->commit - 1 : agreed; if (0)",
)
EXTRA_DRAW = ("    r->durable = r->last;", "r->io->wait(r->program);")


def build(t, name, *changes):
    return plugin(t, name, "-g", **{f"c{i}": change for i, change in enumerate(changes)})


def test_a_cause_that_is_much_more_frequent_fails_the_gate(t):
    old = "--against", build(t, "old", LATE_VOTE), "--seeds=1..150", GATE
    new = "--engine", build(t, "new", LATE_VOTE, HALF_ELECTS)
    out = t.wavetank("fuzz", *new, *old).expect(1, out="1 more often").out
    assert re.search(r"(?m)^in both .*more often.*\n.*but not with seed \d", out)


@pytest.mark.long
def test_a_more_frequent_cause_shows_with_known_files_and_shards_and_only_then(t):
    old = "--against", build(t, "old", LATE_VOTE), "--seeds=1..150", GATE
    new = "--engine", build(t, "new", LATE_VOTE, HALF_ELECTS)
    t.wavetank("fuzz", *new, *old).expect(1)
    known = "--known=found"  # a rare cause of the new bug is introduced too
    t.wavetank("fuzz", *new, *old, known, "--found=again", "--junit=j.xml").expect(
        1, out="more often"
    )
    assert 'failures="1"' in t.read("j.xml")

    for shard in range(1, 6):  # none has enough seeds by itself
        t.wavetank("fuzz", *new, *old, known, f"--shard={shard}/5", f"--found=s/{shard}").expect(0)
    findings, _ = fuzz(t, "--merge", "s", GATE)
    assert [f["class"] for f in findings if f.get("more_often") and f["fails"]] == ["in_both"]

    harmless = "--engine", build(t, "timers", LATE_VOTE, EXTRA_DRAW)
    t.wavetank("fuzz", *harmless, *old).expect(0, out="in both", not_out="more often")
    reverted = "--engine", old[1], "--against", new[1], *old[2:]
    t.wavetank("fuzz", *reverted).expect(0, out="in both", not_out="more often")


def test_runs_that_live_longer_after_a_fix_are_no_evidence_against_it(t):
    """Both builds fail at their third command.  The old one has failed at its second."""
    before = "    raft_heartbeat(r);\n    return r->last;"
    second = before, "if (r->last == 3) r->commit = r->last;"
    before = "    append(r, r->last + 1, &(raft_entry){r->term, data, bytes}, 1);"
    third = before, "if (r->last == 3) { save(r, r->term - 1, 0); return 0; }"
    old, new = build(t, "old", second, third), build(t, "new", third)
    search = "--engine", new, "--against", old, "--seeds=1..60", GATE
    for command in ((*search, "--shard=1/1", "--found=s"), ("--merge", "s", GATE)):
        t.wavetank("fuzz", *command).expect(0, out=[" fixed, ", " in both"], not_out="more often")


def test_an_old_build_that_fails_later_excuses_nothing(t):
    """The new build always fails at its second command, and the old one mostly at its third."""
    before = "    raft_heartbeat(r);\n    return r->last;"
    always = before, "if (r->last == 3) r->commit = r->last;"
    seldom = before, "if (r->last == 3 && r->id == 3) r->commit = r->last;"
    before = "    append(r, r->last + 1, &(raft_entry){r->term, data, bytes}, 1);"
    third = before, "if (r->last == 3) { save(r, r->term - 1, 0); return 0; }"
    old, new = build(t, "old", seldom, third), build(t, "new", always, third)
    # A random run ends where the new build fails, but a starting scenario keeps its later lines.
    writes = 'propose leader "add 1"\n' * 5
    start = t.scenario("a.scenario", f"cluster 5\nawait leader within 2s\n{writes}")
    t.wavetank("fuzz", "--engine", new, "--against", old, "--seeds=1..30", GATE, start).expect(
        1, out="1 more often"
    )


def test_a_failure_of_another_kind_may_hide_a_cause_only_if_it_comes_no_later(t):
    """At the same request, the crash leaves fewer events than the violation."""
    crashes = build(t, "crashes", (ON_VOTE, "abort();"))
    commits = build(t, "commits", (ON_VOTE, "r->commit = 9;"))
    for new, old, wanted in (crashes, commits, "introduced"), (commits, crashes, "undecided"):
        findings, _ = fuzz(t, "--engine", new, "--against", old, "--seeds=2..2", GATE)
        assert [finding["class"] for finding in findings if finding["fails"]] == [wanted]


def test_the_summary_of_a_comparison_says_which_failures_it_counts(t):
    engines = "--engine", build(t, "new", HALF_ELECTS), "--against", build(t, "old", HALF_ELECTS)
    out = t.wavetank("fuzz", *engines, "--seeds=1..30").out
    alike = re.search(r"runs that fail in the same step in both builds: (\d+)", out)[1]
    assert f", 0 failed in the new build alone or differently, {alike} not judged" in out


@pytest.fixture
def builds(t):
    """The folder `known` has the bug of the first build."""
    one = build(t, "one", COMMITS_WITH_HALF)
    t.wavetank("fuzz", "--engine", one, "--seeds=1..200", "--found=known").expect(1)
    return one, build(t, "two", COMMITS_WITH_HALF, COUNTS_UNSAVED)


def new_rules(findings):
    return [finding.get("new_rule") for finding in findings if not finding["known"]]


def test_a_hidden_run_that_breaks_another_rule_is_a_new_finding(t, builds):
    search = "--seeds=1..200", "--known=known"
    fuzz(t, "--engine", builds[0], *search, code=0)
    findings, _ = fuzz(t, "--engine", builds[1], *search, "-j1")
    assert new_rules(findings) == ["entries_are_saved"]
    assert findings[0]["guilty_step"]["rule"] == "entries_are_saved"
    assert findings[0]["cause"] == findings[1]["cause"] and findings[1]["known"]
    for shard in 1, 2:
        t.wavetank(
            "fuzz", "--engine", builds[1], *search, f"--shard={shard}/2", f"--found=s/{shard}"
        )
    for known in (), ("--engine", builds[1], "--known=known"):
        assert fuzz(t, "--merge", "s", *known)[0][0] == findings[0]
    fuzz(t, "--engine", builds[1], *search, "--known=found", code=0)


def saved(t, folder):
    return {file.name: file.read_text("utf-8") for file in Path(t.path(folder)).glob("*.scenario")}


def test_the_findings_of_a_search_make_the_same_search_pass(t):
    """The shrunk files break fewer rules than the runs that they stand for."""
    new = build(t, "new", SENDS_HIGHER_COMMIT, READS_LOWER_COMMIT)
    search = "--engine", new, "--against", build(t, "old"), "--mixed", "--seeds=1..15"
    fuzz(t, *search, "-j1", "--found=known")
    fuzz(t, *search, "--known=known", code=0)

    for shard in 1, 2:
        t.wavetank("fuzz", *search, "-j2", f"--shard={shard}/2", f"--found=s/{shard}")
    fuzz(t, "--merge", "s", "--found=merged")
    files = saved(t, "known")
    assert saved(t, "merged") == files

    for name, text in files.items():  # as an earlier release has saved them
        t.write(f"bare/{name}", re.sub(r"# Further rules for --known: .*\n", "", text))
    findings, _ = fuzz(t, *search, "--known=bare")
    assert new_rules(findings) and all(new_rules(findings))


@pytest.mark.long
def test_a_missed_goal_lists_the_rule_that_its_whole_run_does_not_show(t):
    search = "--bug=quorum_unsorted", "--seeds=1..300"
    fuzz(t, *search, "--found=known")
    fuzz(t, *search, "--known=known", code=0)


@pytest.mark.long
def test_a_comparison_and_conformance_see_the_other_rule_too(t, builds):
    search = "--seeds=1..200", "--known=known"
    findings, _ = fuzz(t, "--engine", builds[1], "--against", builds[0], GATE, *search)
    failing = [(f["class"], f.get("new_rule")) for f in findings if f["fails"]]
    assert failing == [("introduced", "entries_are_saved")]
    fuzz(t, "--engine", builds[1], "--against", builds[1], GATE, *search, code=0)
    scenarios = "--scenarios", t.scenario("x.scenario", "cluster 1\n")
    t.wavetank("conformance", *scenarios, *search, builds[1]).expect(
        1, out="the rule entries_are_saved"
    )


@pytest.mark.long
def test_a_crash_that_only_a_further_seed_of_a_drill_meets_is_reported(t):
    """The drill of seed 161 looks worse with the quicker heartbeat, and so is played again."""
    edit = "s->config.heartbeat -= 1000; if (config->seed % 50 == 7) abort();"
    new = plugin(t, "new", "-g", "new.c", edit=("    return s;", edit))
    search = "--engine", new, "--against", build(t, "old"), "--seeds=161..161", GATE
    findings, _ = fuzz(t, *search)
    (crash,) = [f for f in findings if f["title"] == "engine failure"]
    assert (crash["class"], crash["runs"], crash["fails"]) == ("introduced", 0, True)
    t.wavetank("run", "--engine", new, crash["file"]).expect(1)


@pytest.mark.long
def test_a_comparison_tells_two_rules_of_one_cause_apart(t):
    old = build(t, "old", COMMITS_WITH_HALF)
    new = build(t, "new", COMMITS_WITH_HALF, COUNTS_UNSAVED)
    search = "--engine", new, "--against", old, "--seeds=1..200", GATE
    failing = [it for it in fuzz(t, *search, "-j1")[0] if it["fails"] and it.get("new_rule")]
    assert [it["new_rule"] for it in failing] == ["entries_are_saved"]
    assert failing[0]["class"] == "introduced"
    for shard in 1, 2:
        t.wavetank("fuzz", *search, f"--shard={shard}/2", f"--found=s/{shard}")
    assert failing[0] in fuzz(t, "--merge", "s", GATE)[0]


def test_the_only_failing_run_of_a_second_bug_is_examined_wherever_it_comes(t):
    needs_bugs(t)
    fuzz(t, "--bug=read_before_own_term", "--seeds=1..1000", "--found=known")
    (second,) = fuzz(t, "--bug=read_joins_round", "--seeds=1..100")[0]
    seed = int(second["first_seed"])
    both = "--bug=read_before_own_term", "--bug=read_joins_round", "--known=known"
    for first in range(seed - 4, seed):
        t.wavetank("fuzz", *both, f"--seeds={first}..{seed}").expect(1, out="read_is_confirmed")


def test_a_late_violation_with_a_known_cause_is_examined(t):
    """The second bug's only run comes long after the first seeds of the range."""
    needs_bugs(t)
    fuzz(t, "--bug=read_before_own_term", "--seeds=788..788", "--found=known")
    both = "--bug=read_before_own_term", "--bug=late_read_index", "--known=known"
    findings, summary = fuzz(t, *both, "--seeds=1..1283", "--shard=83/100")
    assert "read_is_confirmed" in new_rules(findings) and "unexamined_runs" not in summary


def test_the_missed_goals_that_are_left_out_are_counted(t):
    engine = "--engine", plugin(t, "mine", "-O0", deaf=(ON_REPLY, "if (r->last) return;"))
    records = "".join(f"{RECORD} while this passes: {cause}\n" for cause in STALLS)
    t.write("known/a.scenario", f"{records}cluster 1\n")
    search = *engine, "--seeds=1..20", "--known=known"
    whole = fuzz(t, *search, "-j1", code=0)[1]
    assert 0 < whole["unexamined_runs"] <= whole["known_runs"]
    for shard in 1, 2:
        fuzz(t, *search, "-j2", f"--shard={shard}/2", f"--found=s/{shard}", code=0)
    t.wavetank("fuzz", "--merge", "s").expect(
        0, out=f"not examined for a second bug: {whole['unexamined_runs']} failing runs"
    )


def test_every_violation_is_examined_although_its_file_has_no_guilty_step(t):
    needs_bugs(t)
    search = "--bug=sole_voter_keeps_term", "--seeds=1..60"
    findings, _ = fuzz(t, *search, "--found=known")
    assert any("guilty_step" not in it and it["runs"] > 1 for it in findings)
    assert "unexamined_runs" not in fuzz(t, *search, "--known=known", code=0)[1]


def test_a_merge_keeps_a_new_rule_whose_old_cause_only_another_shard_shows(t):
    """Seed 14 breaks the new rule, and is alone in its shard."""
    old = build(t, "old", COMMITS_WITH_HALF)
    new = build(t, "new", COMMITS_WITH_HALF, COUNTS_UNSAVED)
    search = "--engine", new, "--against", old, "--seeds=14..20", GATE, "-j1"
    for shard in range(1, 8):
        t.wavetank("fuzz", *search, f"--shard={shard}/7", f"--found=s/{shard}")
    failing = [it for it in fuzz(t, "--merge", "s", GATE)[0] if it["fails"]]
    assert [(it["class"], it.get("new_rule")) for it in failing] == [
        ("introduced", "entries_are_saved")
    ]


def test_a_worker_is_renewed_after_many_crashes_that_are_known(t):
    """A plug-in leaks its memory in each crash.  This one notes how many its process has had."""
    crash = (
        'static int n; FILE *f = fopen("crashes", "a"); fprintf(f, "%d\\n", ++n); fclose(f);'
        " abort();"
    )
    engine = "--engine", build(t, "new", ("#include", "#include <stdio.h>\n"), (ON_VOTE, crash))
    fuzz(t, *engine, "--seeds=1..5", "--found=known")
    fuzz(t, *engine, "--seeds=1..4000", "--known=known", "-j1", code=0)
    counts = [int(line) for line in t.lines("crashes")]
    assert len(counts) > 3000 and max(counts) < 2500


def test_a_merge_hides_a_cause_after_a_recovery_only_if_all_examples_have_one(t):
    engine = "--engine", build(t, "new", (ON_VOTE, "if (r->id == 2) abort();"))
    wiped = "cluster 3\ncrash n2\nrestart n2 wiped\ntimeout n1\nsettle\n"
    t.write("known/a.scenario", wiped)
    fuzz(t, *engine, "--seeds=1..20", "--shard=1/1", "--found=s")
    record = json.loads(t.read("s/shard-1-of-1.json"))
    (finding,) = record["findings"]
    assert len(finding["examples"]) > 1
    finding["examples"][0]["text"] = wiped
    t.write("s/shard-1-of-1.json", json.dumps(record))
    fuzz(t, "--merge", "s", *engine, "--known=known", code=1)
    for example in finding["examples"]:
        example["text"] = wiped
    t.write("s/shard-1-of-1.json", json.dumps(record))
    fuzz(t, "--merge", "s", *engine, "--known=known", code=0)
