"""Every run is counted once, and all outputs have the same counts."""

import json
import re
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import broken_engine
import pytest
from harness import ROOT, Case, Result

Json = dict[str, Any]
LINE = re.compile(r"(?m)^runs: (\d+) judged to the end, (\d+) failed[ a-z]*, (\d+) not judged$")
LOSS = """cluster 3
elect n1
converge
backup n1 as old
propose n1 "add 4"
converge
crash all
restart n1 from old forcing config n1
await n1 leader within 2s
"""


@pytest.fixture(scope="module")
def builds(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("builds")
    broken_engine.build(folder)
    return folder


def summary(result: Result) -> Json:
    last = json.loads(result.out.splitlines()[-1])
    return last["engines"][0] if "engines" in last else last


def counts(t: Case, code: int, *words: str) -> Json:
    """The outcomes of a command, on which its text, its JSON and its JUnit must agree."""
    found = summary(t.wavetank(*words, "--json", "--junit", "j.xml").expect(code))
    outcomes = found["outcomes"]
    three = [outcomes["judged"], outcomes["failed"], sum(outcomes["not_judged"].values())]
    assert sum(three) == found["runs"]
    text = t.wavetank(*words, "--junit", "j.xml").expect(code).out
    assert [[*map(int, line)] for line in LINE.findall(text)] == [three], text
    root = ElementTree.parse(t.path("j.xml")).getroot()
    keys = "runs", "judged", "failed", "not_judged"
    wanted = dict(zip(keys, (sum(three), *three), strict=True))
    wanted |= {f"not_judged.{reason}": n for reason, n in outcomes["not_judged"].items()}
    properties = {p.get("name"): p.get("value") for p in root.iter("property")}
    assert properties == {f"wavetank.{name}": str(n) for name, n in wanted.items()}
    assert (root.find(".//error") is not None) == (code == 2)
    return outcomes


@pytest.mark.usefixtures("planted_bugs")
@pytest.mark.slow
def test_failed_runs_are_counted_whether_new_or_known(t: Case) -> None:
    search = "fuzz", "-j2", "--bug", "vote_twice", "--seeds", "1..4"
    new = counts(t, 1, *search)
    assert new["judged"] and new["failed"] and not new["not_judged"]
    assert counts(t, 0, *search, "--known", "found") == new


def test_a_comparison_counts_its_runs(t: Case) -> None:
    assert counts(t, 0, "fuzz", "--against", "native", "--seeds", "1..3")["judged"] == 3


def test_conformance_names_why_a_scenario_was_not_judged(t: Case) -> None:
    t.scenario("own/differs.scenario", "cluster 3\nexpect n1 leader\n")
    t.scenario("own/ends_early.scenario", "cluster 3\ncrash n2 n3\nelect n1\nexpect n1 leader\n")
    t.scenario("own/loss.scenario", LOSS)
    outcomes = counts(t, 0, "conformance", "native", "--scenarios", "own", "--seeds", "1..2")
    assert outcomes == {"judged": 3, "failed": 0, "not_judged": {"diverged": 1, "outside_model": 1}}


@pytest.mark.slow
@pytest.mark.long
def test_unsupported_runs_are_counted_in_shards_too(t: Case, builds: Path) -> None:
    engine = broken_engine.with_flaw(builds, "plugin", "unsupported")
    search = "fuzz", "--engine", engine, "--seeds", "1..30"
    whole = counts(t, 0, *search)
    assert 0 < whole["judged"] < whole["not_judged"]["unsupported"]  # a sole node needs no message
    for shard in "123":
        t.wavetank(*search, "--shard", f"{shard}/3", "--found", f"shards/{shard}")
    assert counts(t, 0, "fuzz", "--merge", "shards") == whole
    first = summary(t.wavetank(*search, "--json"))["first_unsupported"]
    assert summary(t.wavetank("fuzz", "--merge", "shards", "--json"))["first_unsupported"] == first
    t.wavetank(*search).expect(0, out=f"seed {first['seed']}: receive a message")


@pytest.mark.slow
def test_to_judge_no_run_is_no_success(t: Case, builds: Path) -> None:
    engine = broken_engine.with_flaw(builds, "plugin", "unsupported")
    start = t.scenario("start.scenario", "cluster 3\nelect n1\n")
    search = "fuzz", "--engine", engine, "--seeds", "1..2", start
    none = {"judged": 0, "failed": 0, "not_judged": {"unsupported": 2}}
    assert counts(t, 2, *search) == none
    for shard, code in ("1", 2), ("2", 2), ("3", 0):  # the third is empty
        t.wavetank(*search, "--shard", f"{shard}/3", "--found", f"shards/{shard}").expect(code)
    assert counts(t, 2, "fuzz", "--merge", "shards") == none
    counts(t, 2, "fuzz", "--merge", "shards/3")
    counts(t, 2, "conformance", engine, "--scenarios", start, "--seeds", "none")
    aborts = broken_engine.with_flaw(builds, "plugin", "aborts")
    start = t.scenario("start.scenario", "cluster 3\nelect n1\nelect n2\n")
    comparison = "fuzz", "--engine", aborts, "--against", aborts, "--seeds", "1..2", start
    assert counts(t, 2, *comparison)["not_judged"] == {"failed_alike": 2}
    exits = broken_engine.with_flaw(builds, "plugin", "exits")
    comparison = "fuzz", "--engine", exits, "--against", exits, "--seeds", "1..1", start
    t.wavetank(*comparison).expect(2, err="end their process")


@pytest.mark.slow
def test_a_build_that_refuses_every_run_passes_no_gate(t: Case, builds: Path) -> None:
    new, old = (broken_engine.with_flaw(builds, "plugin", f) for f in ("unsupported", "correct"))
    search = "fuzz", "--engine", new, "--against", old, "--seeds", "2..2"
    assert counts(t, 1, *search)["not_judged"] == {"unsupported": 1}
    t.wavetank(*search, "--allow-differences").expect(2, out="verdict: unknown")


@pytest.mark.slow
def test_answers_are_judged_only_after_a_success(t: Case, builds: Path) -> None:
    idle = t.scenario("idle.scenario", "cluster 3\nelect n1\n")
    for flaw, is_named in ("gives_up", True), ("correct", False):
        engine = broken_engine.with_flaw(builds, "plugin", flaw)
        for shard in "12":  # the first is judged, and the second is empty
            options = "--seeds", "2..2", "--shard", f"{shard}/2", "--found", f"{flaw}/{shard}"
            t.wavetank("fuzz", "--engine", engine, *options).expect(0)
        for words in (
            ("fuzz", "--merge", flaw),
            ("conformance", engine, "--scenarios", idle, "--seeds", "2..2"),
        ):
            found = summary(t.wavetank(*words, "--json").expect(0))
            assert ("answers" in found["not_judged"]) == is_named, words


def test_an_older_record_leaves_open_how_its_runs_ended(t: Case) -> None:
    shards = str(Path(ROOT, "tests/compat/frozen/474b0e62/shards"))
    assert counts(t, 0, "fuzz", "--merge", f"{shards}/not_judged")["not_judged"]["unrecorded"]
    assert counts(t, 1, "fuzz", "--merge", f"{shards}/against")["failed"]


def test_a_record_whose_counts_do_not_add_up_is_refused(t: Case) -> None:
    t.wavetank("fuzz", "--seeds", "1..2", "--shard", "1/1").expect(0)
    record = json.loads(t.read("found/shard-1-of-1.json"))
    record["outcomes"]["judged"] += 1
    t.write("found/shard-1-of-1.json", json.dumps(record))
    t.wavetank("fuzz", "--merge", "found").expect(2, err="not a valid shard record")


# ---- the lines of a scenario ----


def test_an_expected_violation_names_the_lines_that_it_has_cut_off(t: Case) -> None:
    ending = 'expect violation "Leader Completeness"\n'
    t.write("x.scenario", f'{LOSS}expect n1 state "999"\nsettle\n\nheal\n{ending}')
    words = "lines 10-11 and 13 never ran"
    both = f"{words}; Leader Completeness is violated, as expected"
    t.wavetank("run", "x.scenario", "--junit", "j.xml").expect(0, out=f"events), but {both}\n")
    assert ElementTree.parse(t.path("j.xml")).findtext("testcase/system-out") == both
    t.wavetank("run", "x.scenario", "--tap").expect(0, out=f"ok 1 - x\n# {words}\n")
    t.wavetank("run", "x.scenario", "--seeds", "1..3").expect(0, out=f"3 seeds, but {words}")
    t.wavetank("run", "x.scenario", "--every-order").expect(0, out=f"but {words}")
    t.wavetank("run", t.write("y.scenario", LOSS + ending)).expect(0, not_out="never ran")


@pytest.mark.parametrize(
    ("lines", "named"),
    [
        ("resume n1", "line 3"),
        ("pause n1; repeat 2; resume n1; end", None),  # it has run in the first round
        ("define both; heal; resume n1; end; both; both", "line 5"),
        ("; ".join(["resume n1; heal"] * 22), "lines 3, 5, 7, .*, 41 and 2 more"),
    ],
    ids=["one", "loop", "definition", "many"],
)
def test_a_tolerant_scenario_names_what_it_has_skipped(t: Case, lines: str, named: str) -> None:
    t.write("x.scenario", f"cluster 3; tolerant; {lines}\n".replace("; ", "\n"))
    said = " ".join(t.wavetank("run", "x.scenario").expect(0).out.split())
    assert re.search(f"but {named} never ran", said) if named else "never ran" not in said, said


def test_every_order_names_a_line_only_if_no_order_runs_it(t: Case) -> None:
    """Either candidate can win, and only a leader can send a heartbeat."""
    race = "timeout n1; timeout n2; settle; heartbeat n1; heartbeat n2; heartbeat n3"
    t.write("x.scenario", f"cluster 3; tolerant; {race}\n".replace("; ", "\n"))
    t.wavetank("run", "x.scenario").expect(0, out="but lines 7-8 never ran")
    t.wavetank("run", "x.scenario", "--every-order").expect(0, out="but line 8 never ran")


def test_conformance_names_the_lines_of_the_file_that_never_ran(t: Case) -> None:
    t.write("s/cut.scenario", f'{LOSS}settle\nexpect violation "Leader Completeness"\n')
    t.write("s/loop.scenario", "cluster 3\ntolerant\npause n1\nrepeat 2\nresume n1\nend\n")
    for name in "tuv":
        t.write(f"s/{name}.scenario", "# a comment\n\ncluster 3\ntolerant\n\nresume n1\n")
    words = "conformance", "native", "-j1", "--seeds", "none", "--scenarios", "s"
    found = summary(t.wavetank(*words, "--json", "--junit", "j.xml").expect(0))
    assert found["outcomes"] == {"judged": 1, "failed": 0, "not_judged": {"skipped_lines": 4}}
    named = {"s/cut.scenario": "line 10 never ran"}
    named |= {f"s/{name}.scenario": "line 6 never ran" for name in "tuv"}
    assert {x["scenario"]: x["summary"] for x in found["skipped_lines"]} == named
    assert "line 10 never ran" in t.read("j.xml")
    said = t.wavetank(*words).expect(0, out="s/t.scenario passed, but line 6 never ran").out
    assert "the caveats of 1 more" in said and "s/v.scenario" not in said


@pytest.mark.slow
@pytest.mark.parametrize("face", broken_engine.FACES)
def test_conformance_names_skipped_lines_on_any_engine(t: Case, builds: Path, face: str) -> None:
    t.write("s/x.scenario", "cluster 3\ntolerant\n\nresume n1\n")
    engine = broken_engine.with_flaw(builds, face, "correct")
    r = t.wavetank("conformance", engine, "-j1", "--seeds", "none", "--scenarios", "s")
    r.expect(0, out="s/x.scenario passed, but line 4 never ran")


@pytest.mark.slow
@pytest.mark.parametrize("face", broken_engine.FACES)
@pytest.mark.parametrize("flaw", ["never_knows", "correct"])
def test_every_order_names_unknown_answers(t: Case, builds: Path, face: str, flaw: str) -> None:
    t.write("x.scenario", 'cluster 2\nelect n1\npropose n1 "add 1"\nsettle\n')
    engine = broken_engine.with_flaw(builds, face, flaw)
    r = t.wavetank("run", "--every-order", "--engine", engine, "x.scenario")
    said = " ".join(r.expect(0, out="holds in every order").out.split())
    assert ("but the answers were not judged" in said) == (flaw == "never_knows"), said
