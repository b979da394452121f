"""The logic of the benchmarks in bench/library_bugs. Planted bugs stand in for edited libraries."""

import json
import os
import re
import sys
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, check

sys.path.insert(0, os.path.join(ROOT, "bench/library_bugs"))
import detection
import go_mutants
from detection import Detector, Result, Results
from edited_library import BenchmarkError, Edit, checksum, edited, read_files, write_files

BUG = ["--bug", "vote_twice"]
SPLIT_VOTE = "cluster 3\ntimeout n1\ntimeout n2\nsettle\n"
GO = """package p

var limit = 1

func (p *T) String() string {
\treturn name(p.n + 1)
}

func (p *T) step(a int) {
\tp.logger.Infof("%d == 2",
\t\ta+1)
\tif b := f(a); b { // a == 3
\t\tp.n = min(a, p.n)
\t}
}
"""


def detector(t, unchanged=(), work="work"):
    if not Path("/proc/self/stat").exists():
        pytest.skip("there is no /proc")
    detection.limit_memory = lambda: None  # a sanitizer reserves more than the limit
    return Detector(Path(PROGRAM).resolve(), unchanged, Path(t.folder, work), unchanged_runs=20)


def refusal(function, *arguments):
    try:
        function(*arguments)
    except BenchmarkError as error:
        return str(error)
    return "no error"


def test_edits_insert_replace_and_delete_at_the_original_lines(t):
    files = {"a.go": b"one\ntwo two\nthree\n", "b.go": b"other\n"}
    edits = [
        Edit("a.go", "f", 1, checksum("one"), text="new\nlines"),
        Edit("a.go", "f", 3, checksum("three")),
        Edit("a.go", "f", 2, checksum("two two"), "two", "2"),
    ]
    result = edited(files, edits)
    check(result == {"a.go": b"new\nlines\none\n2 two\n\n", "b.go": b"other\n"}, result)


def test_an_edit_follows_its_line_if_that_is_unique_in_its_function(t):
    files = {"a.go": b"func f() {\nx\n}\nfunc (r *R) g() {\nx\ny\ny\n}\n"}
    result = edited(files, [Edit("a.go", "g", 2, checksum("x"), "x", "z")])
    check(result["a.go"].split(b"\n")[1::3][:2] == [b"x", b"z"], result)
    check("has changed" in refusal(edited, files, [Edit("a.go", "g", 5, checksum("y"))]), "y")


def test_an_edit_of_a_changed_library_is_refused(t):
    files = {"a.go": b"one\n"}
    for edit, text in [
        (Edit("a.go", "f", 1, checksum("uno")), "a.go:1 has changed; find its place in f"),
        (Edit("a.go", "f", 1, checksum("one"), "two", "2"), "a.go:1 has changed"),
        (Edit("a.go", "f", 9, checksum("one")), "no line a.go:9"),
    ]:
        check(text in refusal(edited, files, [edit]), edit)


def test_the_scratch_copy_forgets_an_edit_and_keeps_other_files_untouched(t):
    folder = Path(t.folder, "copy")
    write_files(folder, {"a/same": b"1", "edited": b"2", "extra": b"3"})
    os.utime(folder / "a/same", (1, 1))
    write_files(folder, {"a/same": b"1", "edited": b"4"})
    check(read_files(folder) == {"a/same": b"1", "edited": b"4"}, read_files(folder))
    check((folder / "a/same").stat().st_mtime == 1, "an unchanged file was written")


def test_only_go_code_with_an_effect_is_mutated(t):
    lines = [[m.new.strip() for m in mutants] for mutants in go_mutants.by_line("p.go", GO)]
    conditions = [f"if b := f(a); {start} (b) {{ // a == 3" for start in ("true ||", "false &&")]
    check(lines == [conditions, ["p.n = max(a, p.n)", ""]], lines)


def test_a_seed_chooses_the_mutants_and_each_is_one_edit(t):
    source = "func f() {\n" + "".join(f"\tx += {i}\n" for i in range(30)) + "}\n"
    t.write("p.go", source)
    samples = [go_mutants.draw(Path(t.folder), ["p.go"], seed) for seed in (1, 1, 2)]
    names = [[go_mutants.name_of(mutant) for mutant in sample] for sample in samples]
    check(names[0] == names[1] != names[2] and len(set(names[0])) == 30, names)
    for mutant in samples[0]:
        result = edited({"p.go": source.encode()}, [go_mutants.edit_of(mutant)])
        check(result["p.go"].decode() == mutant.apply(source) != source, mutant)


@pytest.mark.slow
def test_a_scenario_counts_only_if_the_edit_makes_it_fail(t):
    judge = detector(t)
    for text, counts in [
        (SPLIT_VOTE, True),
        ("cluster 3\nelect n1\n", False),
        ("cluster 3\nexpect n1 leader\n", False),
        ("cluster 3\nno such command\n", False),
    ]:
        scenario = Path(t.path(t.scenario("x.scenario", text)))
        check(judge.tells_apart(BUG, scenario) == counts, text)


@pytest.mark.slow
def test_a_search_stops_at_the_first_finding_that_counts(t):
    result = detector(t).fuzz("bug", BUG, 10**12)
    check(result.finding and not result.shared_cause, result)
    check(result.finding.endswith("-shrunk.scenario"), result)
    t.wavetank("run", "--no-trace", *BUG, result.finding).expect(1)


@pytest.mark.slow
def test_findings_of_the_unchanged_library_do_not_count(t):
    result = detector(t, unchanged=BUG).fuzz("same", BUG, 30)
    check(list(Path(t.folder, "work/fuzz/same").glob("*.scenario")), "the search found nothing")
    record = json.loads(t.read("work/fuzz/same/shard-1-of-1.json"))
    check(not result.finding and record["runs"] > 30, result)


@pytest.mark.slow
@pytest.mark.long
def test_the_number_of_runs_decides_and_not_the_speed(t, monkeypatch):
    bug = ["--bug", "vote_not_durable"]
    lines = t.wavetank("fuzz", "--json", "--seeds=1..150", *bug).expect(1).out.splitlines()
    first = min(int(json.loads(line)["first_seed"]) for line in lines[:-1])
    findings = set()
    # To the benchmark, a machine is slow if the search gets little done between two looks.
    for poll_s in 0.001, 1000:
        monkeypatch.setattr(detection, "POLL_S", poll_s)
        judge = detector(t, work=f"work-{poll_s}")
        assert not judge.fuzz("too_few", bug, first - 1).finding
        for runs in first, 150:
            findings.add(Path(judge.fuzz("enough", bug, runs).finding).read_text())
    assert len(findings) == 1


@pytest.mark.slow
@pytest.mark.long
def test_a_cause_of_the_unchanged_library_counts_last_and_is_marked(t):
    judge = detector(t)
    judge.search(BUG, judge.unchanged_findings(), range(1, 6))  # as if it had these causes
    assert not judge.fuzz("same_seeds", BUG, 2).finding
    record = judge.unchanged_findings() / "shard-1-of-1.json"
    record.write_text(record.read_text().replace('"seed": "', '"seed": "99'))
    result = judge.fuzz("other_seeds", BUG, 2)
    check(result.finding and result.shared_cause, result)


@pytest.mark.slow
def test_conformance_counts_a_violation_but_no_difference(t):
    judge = detector(t)
    for name, text, bug, counts in [
        ("unsafe", SPLIT_VOTE, "vote_twice", True),
        ("differs", "cluster 3\nelect n1\nexpect n1 last 1\n", "no_noop", False),
    ]:
        scenario = t.path(t.scenario(f"{name}.scenario", text))
        check(judge.tells_apart(["--bug", bug], Path(scenario)), name)
        arguments = ["native", "--bug", bug, "--seeds=none", "--scenarios", scenario]
        result = judge.conformance(name, ["--bug", bug], arguments)
        check(bool(result.finding) == counts, result)


def test_an_endless_engine_gives_no_result_instead_of_a_miss(t, monkeypatch):
    detector(t)
    monkeypatch.setattr(detection, "ENDLESS_CPU_S", 0.2)
    command = ["sh", "-c", "(while :; do :; done) & wait"]
    assert "has not ended" in refusal(detection.run, command, Path(t.folder))


def test_a_measurement_is_resumed_and_a_name_is_measured_anew(t):
    path = Path(t.folder, "results.json")
    missed, found = Result("fuzz", 60, "old"), Result("fuzz", 2, "new", "a/cause.scenario")
    Results(path).get("bug", False, lambda: missed)
    kept = Results(path).get("bug", False, lambda: found)
    check(kept == missed and "another build" in kept.describe("new"), kept)
    Results(path).get("bug", True, lambda: found)
    check(Results(path).read() == {"bug": found}, path.read_text())


def test_a_mutant_is_harmful_unless_its_label_says_otherwise(t):
    from mutant_score import score

    missed, found = Result("fuzz", 20, ""), Result("fuzz", 1, "", "cause.scenario")
    results = {"a": found, "b": missed, "c": missed, "d": found, "unlabelled": missed}
    labels = {"b": {"harmful": False}, "c": {"harmful": True}, "d": {"harmful": False}}
    check(score(results, labels) == (1, 3), score(results, labels))


def test_a_new_sample_leaves_out_the_mutants_of_earlier_ones(t):
    from mutant_score import unused

    labels = {"old": {}, "sixth": {"seed": 6}}
    names = ["new", "sixth", "old"]
    assert [unused(names, labels, seed) for seed in (5, 6, 7)] == [names, names[:2], names[:1]]


def test_each_mutant_of_the_current_samples_has_a_label(t):
    from etcd_mutants import ETCD
    from hashicorp_mutants import HASHICORP

    for subject in ETCD, HASHICORP:
        labels = subject.read_labels()
        assert sum(label.get("seed") == subject.seed for label in labels.values()) == subject.count
        for name, label in labels.items():
            assert label.keys() - {"seed"} == {"harmful", "why"}, name
            assert isinstance(label["harmful"], bool), name


def test_each_bug_has_its_fix_and_a_valid_scenario(t):
    from real_bugs import HERE, read_bugs

    bugs = read_bugs().values()
    check(len(bugs) >= 15, len(bugs))
    reachable = [bug for bug in read_bugs("unseen_bugs.toml").values() if not bug.out_of_reach]
    scenarios = {bug.scenario for bug in (*bugs, *reachable)}
    check(scenarios == set((HERE / "scenarios").iterdir()), "scenarios")
    for bug in bugs:
        check(bug.edits and re.search(r"/commit/[0-9a-f]{40}$", bug.fix), bug)
        check(bug.harm in ("safety", "crash", "liveness"), bug)
    t.wavetank("check", str(HERE / "scenarios")).expect(0)


def test_the_unseen_and_the_further_bugs_are_twenty_other_fixes(t):
    from real_bugs import read_bugs
    from unseen_bugs import RUNS

    bugs = (read_bugs("unseen_bugs.toml") | read_bugs("further_bugs.toml")).values()
    assert len({bug.fix for bug in bugs} - {bug.fix for bug in read_bugs().values()}) == 20
    for bug in bugs:
        check(bug.edits and re.search(r"/commit/[0-9a-f]{40}$", bug.fix), bug)
        check(bug.library in RUNS, bug)


@pytest.mark.slow
@pytest.mark.long
def test_an_unseen_bug_counts_only_if_the_unchanged_library_passes(t):
    from unseen_bugs import search

    known = Path(t.folder, "known")
    known.mkdir()
    assert search(detector(t), "bug", BUG, known, 16).finding
    assert not search(detector(t, unchanged=BUG), "same", BUG, known, 16).finding
    assert list(Path(t.folder, "work/unseen/same/known").iterdir())
    assert not list(known.iterdir())
