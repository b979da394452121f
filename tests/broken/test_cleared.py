"""What follows a recovery is held against the library, unless there is evidence for it."""

import json
import platform
from pathlib import Path

import broken_engine
import pytest
from harness import Case
from hosted_library import built_engine

CLEARED = "no fault of the library"
ALIKE = "The built-in Raft fails in the same way."
TWO_LEADERS = """cluster 3; backup n2 as b; isolate n3; elect n1; crash n1 n2
    restart n2 from b; heal; elect n3"""
LOST_WRITE = """cluster 3; elect n1; converge; isolate n3; propose n1 "add 5"; settle; crash all
    restart n3 forcing config n3; elect n3"""
RESTORE = """cluster 3; elect n1; backup n3 as b; propose n1 "add 5"; converge; crash n3
    restart n3 from b; advance 1s"""
HARMLESS = """cluster 3; backup n3 as b; elect n1; crash n3; restart n3 from b; isolate n3
    propose n1 "add 5"; settle"""
# On the core, these pass with their own seeds.  Another winner of an election does harm.
BY_SEED = [
    """cluster 3; elect n1; propose n1 "add 1"; converge; isolate n3; propose n1 "add 2"; converge
    isolate n2; propose n1 "add 4"; settle; shutdown all; heal; restart all forcing config n1 n2 n3
    await leader within 3s; advance 500ms; propose leader "add 8" as w; await w ok within 2s""",
    """cluster 3; seed 2; elect n1; converge; backup n1 as nightly; propose n1 "add 1"; converge
    crash n1; restart n1 from nightly forcing config n1; advance 2s""",
]


@pytest.fixture(scope="module")
def builds(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("builds")
    broken_engine.build(folder)
    return folder


def write(t: Case, script: str, name: str = "x") -> str:
    return t.write(f"{name}.scenario", script.replace("; ", "\n") + "\n")


@pytest.mark.usefixtures("planted_bugs")
def test_only_a_run_has_the_evidence_of_the_core(t: Case) -> None:
    """A core with a planted bug is a library like any other."""
    t.wavetank("run", "--bug", "vote_twice", write(t, LOST_WRITE)).expect(1, out=[ALIKE, CLEARED])
    stored = t.wavetank("check", "out/json/x.trace.jsonl")
    stored.expect(1, err=["Lost on n3", "A trace alone cannot tell"], not_err=CLEARED)


@pytest.mark.slow
@pytest.mark.long
def test_a_library_is_cleared_if_the_core_fails_alike(t: Case, builds: Path) -> None:
    engine = broken_engine.with_flaw(builds, "program", "correct")
    t.wavetank("run", "--engine", engine, write(t, TWO_LEADERS)).expect(1, out=[ALIKE, CLEARED])


@pytest.mark.slow
@pytest.mark.parametrize("script", BY_SEED)
def test_one_seed_of_the_core_does_not_blame_a_library(t: Case, script: str) -> None:
    t.wavetank("run", write(t, script)).expect(0)
    result = t.wavetank("run", "--engine", built_engine("hashicorp", "hashicorp"), "x.scenario")
    result.expect(1, out=["fails in the same way with seed", CLEARED], not_out="may be at fault")


@pytest.mark.slow
def test_the_blame_stays_open_if_the_core_survives(t: Case, builds: Path) -> None:
    engine = broken_engine.with_flaw(builds, "plugin", "false_failure")
    t.wavetank("run", write(t, HARMLESS)).expect(0)
    result = t.wavetank("run", "--engine", engine, "x.scenario")
    result.expect(1, out="The built-in Raft does not fail in the same way", not_out=CLEARED)


@pytest.mark.slow
def test_a_core_that_fails_otherwise_is_no_evidence(t: Case, builds: Path) -> None:
    engine = broken_engine.with_flaw(builds, "plugin", "false_failure")
    for rest, reason in (
        ("crash all; restart all wiped; elect n1", "has another violation"),
        ("resume n1", "does not get to the end of this scenario"),
    ):
        result = t.wavetank("run", "--engine", engine, write(t, f"{HARMLESS}; {rest}"))
        result.expect(1, out=f"{reason}, so this neither blames nor clears", not_out=CLEARED)


@pytest.mark.slow
@pytest.mark.parametrize("face", broken_engine.FACES)
def test_conformance_excuses_a_stop_but_no_memory_fault(t: Case, builds: Path, face: str) -> None:
    for flaw, code, grade in ("aborts", 0, "differs"), ("faults", 1, "crash"):
        engine = broken_engine.with_flaw(builds, face, flaw)
        words = "conformance", "--json", engine, "--scenarios", write(t, RESTORE), "--seeds", "none"
        (result,) = json.loads(t.wavetank(*words).expect(code).out)["engines"]
        assert [cause["class"] for cause in result["causes"]] == [grade]
    t.wavetank(*words, "--known", "out/conformance").expect(0)


@pytest.mark.slow
def test_a_plugin_that_ends_the_process_after_a_recovery_can_be_known(
    t: Case, builds: Path
) -> None:
    engine = broken_engine.with_flaw(builds, "plugin", "exits")
    words = "conformance", engine, "--scenarios", write(t, RESTORE), "--seeds", "none"
    t.wavetank(*words).expect(1)
    t.wavetank(*words, "--known", "out/conformance").expect(0, out="1 is known")


@pytest.mark.slow
@pytest.mark.skipif(platform.libc_ver()[0] != "glibc", reason="needs glibc's checks of the heap")
@pytest.mark.parametrize("face", broken_engine.FACES)
def test_an_abort_over_a_damaged_heap_is_no_deliberate_stop(
    t: Case, builds: Path, face: str
) -> None:
    for flaw, is_cleared in ("asserts", True), ("frees_twice", False):
        engine = broken_engine.with_flaw(builds, face, flaw)
        report = t.wavetank("run", "--engine", engine, write(t, RESTORE)).expect(1).out
        assert (CLEARED in " ".join(report.split())) == is_cleared, report


def test_a_known_recovery_hides_the_runs_that_repeat_it(t: Case) -> None:
    t.wavetank("shrink", "--found", "known", write(t, TWO_LEADERS)).expect(1)
    search = "fuzz", "-j1", "--json", "--known", "known"
    result = t.wavetank(*search, "--seeds", "1..12", "x.scenario").expect(0)
    hidden, _ = map(json.loads, result.out.splitlines())
    assert hidden["known"] and hidden["cause"].endswith("after a fault outside Raft's model")


@pytest.mark.slow
def test_a_known_recovery_hides_no_run_without_one(t: Case, builds: Path) -> None:
    t.wavetank("shrink", "--found", "known", write(t, TWO_LEADERS)).expect(1)
    engine = broken_engine.with_flaw(builds, "plugin", "leads_with_half")
    plain = write(t, "cluster 2; timeout n1; timeout n2", "plain")
    search = "fuzz", "-j1", "--json", "--engine", engine, "--known", "known", "--seeds", "1..12"
    for starts in [plain], ["x.scenario", plain], [plain, "x.scenario"]:
        *findings, _ = map(json.loads, t.wavetank(*search, *starts).expect(1).out.splitlines())
        recorded = t.read("known/x-shrunk.scenario")
        assert any(f"--known: {f['cause']}\n" in recorded for f in findings if not f["known"])
    words = "conformance", engine, "--known", "known", "--scenarios", plain, "--seeds", "none"
    t.wavetank(*words).expect(1, out="Election Safety")
