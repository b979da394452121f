"""--known hides the cause that a file records, and no other."""

import json
import re
import shutil
from pathlib import Path
from xml.etree import ElementTree

import pytest
from c_templates import ON_ANSWER, ON_APPEND, ON_REPLY, plugin
from fuzz_findings import RECORD, STALLS, fuzz
from harness import ROOT, check_none, golden, needs_bugs
from hosted_library import built_engine
from python_templates import changed_template
from recorded_causes import failing_form, files_of

LOST_VOTE = ("--bug", "vote_not_durable")
# With this bug too, the scenario below fails earlier, at the restart.
LOST_TERM = ("--bug", "term_not_durable")
TWO_VOTES = "cluster 2\ntimeout n2\ncrash n2\nrestart n2\ntimeout n1\nsettle\n"
FREQUENT = ("--bug", "commit_regresses")
TWO_WRITES = 'cluster 3\nelect n1\npropose n1 "add 1"\nsettle\npropose n1 "add 2"\nsettle\n'
ONE_SEED = ("--seeds", "1..1")


def accept(t, script, *options, folder="known"):
    """Returns the file that `shrink` writes for a failing script."""
    if "--bug" in options:
        needs_bugs(t)
    name = t.scenario("failing.scenario", script)
    shown = t.wavetank("shrink", "--json", "--found", folder, *options, name).expect(1)
    return json.loads(shown.out)["file"]


def conformance(t, engine, *options, code=1):
    shown = t.wavetank("conformance", "--json", "-j1", engine, *options).expect(code)
    return json.loads(shown.out)["engines"][0]["causes"]


@pytest.mark.slow
def test_a_known_file_that_fails_in_another_way_is_a_new_finding(t):
    file = accept(t, TWO_VOTES, *LOST_VOTE)
    search = ("fuzz", *ONE_SEED, *LOST_VOTE, "--known", "known")
    assert not t.wavetank(*search).expect(0).err
    findings, _ = fuzz(t, *search[1:], *LOST_TERM)
    (new,) = (f for f in findings if f["title"].startswith("monotonic term"))
    assert not new["known"] and new["shown_by"] == file and new["shrunk"]
    assert f"{RECORD}: {new['cause']}\n" in t.read(new["file"])
    t.wavetank(*search, *LOST_TERM).expect(1, out=f"{file} records another cause")
    t.wavetank(*search, *LOST_TERM, "--known", "found").expect(0, out="0 new findings")


def test_a_file_without_a_record_hides_its_failure_with_a_warning(t):
    needs_bugs(t)
    t.write("known/old.scenario", f"# Cause: a comment of the user\n{TWO_VOTES}")
    search = ("fuzz", *ONE_SEED, *LOST_VOTE, *LOST_TERM, "--known", "known")
    warned = t.wavetank(*search).expect(
        0, out="known  monotonic term", err=["old.scenario records no cause", "monotonic term"]
    )
    t.write("known/old.scenario", f"{TWO_VOTES}{warned.err.splitlines()[-1]}\n")
    assert not t.wavetank(*search).expect(0, out="known  monotonic term").err


EDITS = {
    "CRLF": lambda text: text.replace("\n", " \r\n").encode(),
    "byte order mark": lambda text: text.encode("utf-8-sig"),
    "another title": lambda text: re.sub('(scenario|section) ".*"', r'\1 "Mine"', text).encode(),
    "moved": lambda text: "\n".join(
        sorted(text.split("\n"), key=lambda line: RECORD not in line)
    ).encode(),
    "a failing expectation": lambda text: text.replace(
        "  crash n2", "  expect n1 leader\n  crash n2"
    ).encode(),
    "an expected violation": lambda text: f'{text}expect violation "Election Safety"'.encode(),
}


@pytest.mark.parametrize("edit", EDITS)
def test_a_record_survives_edits(t, edit):
    file = Path(t.path(accept(t, TWO_VOTES, *LOST_VOTE)))
    before = file.read_bytes()
    file.write_bytes(EDITS[edit](before.decode()))
    assert file.read_bytes() != before
    search = ("fuzz", *ONE_SEED, *LOST_VOTE, "--known", "known")
    assert not t.wavetank(*search).expect(0).err


@pytest.mark.slow
def test_a_passing_file_hides_only_what_it_records_for_that(t):
    file = accept(t, "cluster 3\ntimeout n1\ntimeout n2\nsettle\n", "--bug", "vote_twice")
    record = re.search(f"{RECORD}(: .*)", t.read(file))[1]
    search = ("fuzz", "--bug", "vote_twice", "--seeds", "1..20", "--known", "own")
    for kind, condition, hides in (
        ("", "no leader", False),
        (" while this passes", "no leader", True),
        (" while this passes", "n1 leader", False),
    ):
        t.write("own/a.scenario", f"{RECORD}{kind}{record}\ncluster 3\nexpect {condition}\n")
        shown = t.wavetank(*search)
        assert ("1 known" in shown.out) == hides and ("shows no finding" in shown.err) != hides


@pytest.mark.slow
def test_shards_carry_a_changed_file_and_list_new_findings_first(t):
    file = accept(t, TWO_VOTES, *LOST_VOTE)
    t.write(file, t.read(file).replace("cluster 2\n", f"cluster 2\nbug {LOST_TERM[1]}\n"))
    fuzz(t, *FREQUENT, "--seeds", "1..20", "--found", "known/more")
    search = (*FREQUENT, "--known", "known", "--seeds", "1..20")
    whole, _ = fuzz(t, *search, "-j2", "--found", "whole", "--junit", "fuzz.xml")
    for shard in "12":
        fuzz(t, *search, "-j1", "--shard", f"{shard}/2", "--found", f"shards/{shard}")
    merged, _ = fuzz(t, "--merge", "shards", "--found", "merged")
    assert not whole[0]["known"] and whole[-1]["known"] and any("shown_by" in f for f in whole)
    for one, other in zip(whole, merged, strict=True):
        assert t.read(one.pop("file")) == t.read(other.pop("file"))
        assert {**one, "reproduce": ""} == {**other, "reproduce": ""}
    assert ElementTree.parse(t.path("fuzz.xml")).find("testcase/*").tag == "failure"
    assert not json.loads(t.read("shards/1/shard-1-of-2.json"))["findings"][0]["known"]


@pytest.mark.slow
def test_a_frequent_known_cause_is_not_run_twice(t):
    needs_bugs(t)
    (found,), _ = fuzz(t, *FREQUENT, "--seeds", "1..30", "--found", "known")
    (known,), summary = fuzz(t, *FREQUENT, "--seeds", "1..30", "--known", "known", "-j2", code=0)
    assert known["runs"] == found["runs"] >= 5 and known["first_seed"] == found["first_seed"]
    assert summary["recognition_events"] == 0


@pytest.mark.slow
def test_a_known_stall_in_every_run_takes_less_than_a_fifth(t):
    engine = plugin(t, "mine", "-O0", deaf=(ON_REPLY, "if (r->last) return;"))
    records = "".join(f"{RECORD} while this passes: {cause}\n" for cause in STALLS)
    t.write("known/a.scenario", f"{records}cluster 1\n")
    options = ("--engine", engine, "--seeds", "1..40", "--known", "known", "-j1")
    findings, summary = fuzz(t, *options, code=0)
    assert sum(finding["runs"] for finding in findings) >= 20
    assert 0 < summary["recognition_events"] < summary["events"] / 4


def test_conformance_accepts_its_own_causes_and_lists_new_ones_first(t):
    needs_bugs(t)
    t.scenario("own/a.scenario", TWO_VOTES.replace("crash", "expect n1 leader\ncrash"))
    t.scenario("own/b.scenario", "cluster 3\npreset elected n1\nexpect n2 leader\n")
    options = ("--scenarios", "own", "--seeds", "none", *LOST_VOTE)
    options += ("--waive", "restart_lowers_vote", "--waive", "candidate_votes_for_itself")
    conformance(t, "native", *options, "--out", "first")
    options += ("--known", "first/conformance")
    causes = conformance(t, "native", *options, code=0)
    assert [(c["class"], c["known"]) for c in causes] == [("safety", True), ("differs", False)]

    t.scenario("own/c.scenario", "cluster 3\nbug vote_twice\ntimeout n1\ntimeout n2\nsettle\n")
    shown = t.wavetank("conformance", "native", *options, "--junit", "j.xml")
    shown.expect(1, out=["Of these, 1 is known.", "known from first/conformance/native-"])
    for text in (shown.out, t.read("out/conformance.html")):
        assert text.index(" Election Safety ") < text.index("known: Election Safety, after a")
    cases = ElementTree.parse(t.path("j.xml")).findall(".//testcase")
    assert [case[0].tag for case in cases[:2]] == ["failure", "skipped"]


def test_conformance_reports_a_known_file_that_fails_in_another_way(t):
    file = accept(t, TWO_VOTES, *LOST_VOTE)
    t.write(file, EDITS["a failing expectation"](t.read(file)).decode())
    t.scenario("quiet.scenario", "cluster 3\n")
    options = ("--scenarios", "quiet.scenario", "--seeds", "none", "--known", "known", *LOST_VOTE)
    assert conformance(t, "native", *options, code=0) == []
    (cause,) = conformance(t, "native", *options, *LOST_TERM)
    assert cause["shown_by"] == file and cause["summary"].startswith("monotonic term")
    conformance(t, "native", *options, *LOST_TERM, "--known", "out/conformance", code=0)
    t.write("known/broken.scenario", "cluster 3\nelekt n1\n")
    t.wavetank("conformance", "native", *options).expect(2, err="broken.scenario:2")


def rebuilt(t, **changes):
    if not shutil.which("addr2line"):
        pytest.skip("addr2line is not installed")
    shutil.rmtree(t.path("mine"), ignore_errors=True)
    return "--engine", plugin(t, "mine", "-g -O0", **changes)


@pytest.mark.slow
@pytest.mark.long
def test_a_crash_stays_known_when_its_line_moves_and_another_does_not(t):
    old = (ON_ANSWER, "if (r->last == 3) abort();\n")
    file = accept(t, TWO_WRITES, *rebuilt(t, old=old))
    assert re.search(rf"{RECORD}: engine failure: at raft.c:\d+.* \[in on_append, ", t.read(file))
    search = ("--seeds", "1..6", "--known", "known", "-j1")
    (moved,), _ = fuzz(t, *rebuilt(t, old=old, gap=(ON_APPEND, "\n\n")), *search, code=0)
    assert moved["known"] and moved["cause"] not in t.read(file)
    for place, condition in ((ON_APPEND, "r->last < 2"), (ON_ANSWER, "r->last == 2")):
        engine = rebuilt(t, old=old, new=(place, f"if ({condition}) abort();\n"))
        new, *others = fuzz(t, *engine, *search)[0]
        line = int(re.match(r"raft\.c:(\d+)", new["message"])[1])
        assert condition in t.lines("mine/raft.c")[line - 1] and new["shown_by"] == file
        assert all(finding["known"] for finding in others)


@pytest.mark.slow
@pytest.mark.long
def test_a_cause_names_the_mode_that_it_needs(t):
    """In the mode `lazy`, the adapter reports each command twice. `eager` does nothing."""
    engine = changed_template(
        t,
        ("main.py", "reset=True,", 'reset=True, modes=("eager", "lazy"),'),
        ("main.py", "apply=self.apply",
         'apply=lambda *it: [self.apply(*it) for _ in range(1 + ("lazy" in node.modes))]'),
    )
    (finding,), _ = fuzz(t, "--engine", engine, "--seeds", "1..6", "-j1")
    assert finding["modes"] == ["lazy"] and "only in the mode lazy" in t.read(finding["file"])
    seed = finding["first_seed"]
    t.scenario("quiet.scenario", "cluster 3\n")
    options = ("--scenarios", "quiet.scenario", "--seeds", f"{seed}..{seed}")
    t.wavetank("conformance", engine, *options).expect(1, out="  only in the mode lazy\n")
    assert "only in the mode lazy" in t.read("out/conformance.html")


@pytest.mark.slow
@pytest.mark.long
def test_a_wrong_prev_is_one_cause_for_all_commands(t):
    wrong = "(self.term, prev + bool(entries and entries[-1].command), "
    engine = changed_template(t, ("raft.py", "(self.term, prev, ", wrong))
    scripts = ('propose n1 "add 1"', 'request client "get"')
    for number, script in enumerate(scripts):
        t.scenario(f"own/{number}.scenario", f"cluster 2\nelect n1\n{script}\nsettle\n")
    (cause,) = conformance(t, engine, "--scenarios", "own", "--seeds", "none")
    assert "n1 sends AppendEntries with prev 2@1" in cause["summary"]
    assert len(cause["scenarios"]) == len(scripts)


def test_no_recorded_cause_is_reworded():
    """A user's file would no longer match. Only add lines to the golden file, with BLESS.
    test_stored_blockers.py has the causes of stuck runs."""
    string = r'((?:"[^"]*"[\s\\]*)+),'
    causes = set()
    for file, before in (
        ("sim/checker/rules.h", r"\bX\(\w+, [A-Z_]+, [A-Z]+,[\s\\]*"),
        ("scenarios/search/probes.c", r'search_symptom \w+ = \{"[^"]*",\s*'),
    ):
        found = re.findall(before + string, Path(ROOT, file).read_text("utf-8"))
        assert len(found) > 20, file
        causes |= {"".join(re.findall('"([^"]*)"', literals)) for literals in found}
    golden("recorded_causes.txt", "".join(f"{cause}\n" for cause in sorted(causes)))


def test_every_documented_finding_records_its_cause():
    check_none(str(path) for path in files_of("*") if RECORD not in failing_form(path))


def test_no_recorded_step_is_reworded():
    source = Path(ROOT, "scenarios/search/missing_step.c").read_text("utf-8")
    steps = re.findall(r'(?m)^ +(\w+)\[\] = "(.*)"[,;]$', source)
    golden("recorded_steps.txt", "".join(f"{name}: {text}\n" for name, text in steps))


@pytest.mark.slow
def test_an_appended_entry_is_not_named_as_the_missing_step(t):
    t.wavetank("fuzz", "--bug", "newcomer_counts_at_once", "--seeds", "28..28").expect(
        1, out="the leader appends an entry but then lacks a quorum")


def test_an_old_record_of_a_symptom_hides_every_step_with_a_warning(t):
    engine = ("--engine", built_engine("craft", "craft.so"))
    path = Path(ROOT, "sim/engines/craft/found/timeout_now_too_early.scenario")
    narrow = failing_form(path)
    symptom, step = narrow.split("; step: ")
    search = ("fuzz", *engine, "--seeds", "127..127", "--found", "new", "--known")
    t.write("narrow/a.scenario", narrow)
    t.wavetank(*search, "narrow").expect(0, out="known  no progress", not_err="--known:")
    t.write("wide/a.scenario", f"{symptom}\n")
    t.wavetank(*search, "wide").expect(0, out="known  no", err=["only a symptom", step.strip()])
    passing = symptom[symptom.rindex(RECORD) :].replace(":", " while this passes:", 1)
    t.write("passing/a.scenario", f"cluster 1\n{passing}\n")
    t.wavetank(*search, "passing").expect(0, out="known  no", err="only a symptom")
    t.write("other/a.scenario", f"cluster 1\n{passing}; step: the target does not campaign\n")
    t.wavetank(*search, "other").expect(1, out="1 new finding", not_err="--known:")


def test_a_file_with_several_records_gets_a_warning(t):
    records = "".join(f"{RECORD} while this passes: {stall}\n" for stall in STALLS)
    t.write("known/a.scenario", f"cluster 1\n{records}")
    t.wavetank("fuzz", *ONE_SEED, "--known", "known").expect(0, err="records 2 causes, but can")
    shown = t.wavetank("fuzz", *ONE_SEED, "--known", "known", "--json").expect(0)
    assert json.loads(shown.out)["wide_known_files"] == ["known/a.scenario"] and not shown.err


def test_a_shrunk_failed_expectation_is_known_as_long_as_it_fails_as_recorded(t):
    file = accept(t, "cluster 1\nexpect n1 term 7\n")
    search = ("fuzz", *ONE_SEED, "--known", "known")
    assert f"{RECORD}: failed expectation" in t.read(file)
    assert not t.wavetank(*search).expect(0).err
    examine = ("conformance", "native", "-j1", "--seeds=none", "--known=known", "--scenarios")
    assert not t.wavetank(*examine, t.scenario("a.scenario", "cluster 1\n")).expect(0).err
    t.write(file, t.read(file).replace("  expect n1 term 7", "  expect n1 term 8"))
    t.wavetank(*search).expect(0, err="shows no finding")
