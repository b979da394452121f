"""Every command gives a scenario the same ending, the same line and the same caveats."""

import json
import re
from pathlib import Path

import broken_engine
import pytest
from broken_engine import with_flaw
from harness import ROOT

pytestmark = pytest.mark.slow

LOSSY = "link n1 -> n2 n3 loss 70%"
SCRIPTS = {
    "restore": f'elect n1; backup n1 as old; {LOSSY}; propose n1 "add 10" as w; settle; heal; '
    "crash all; restart all from old accepting loss; elect n2; expect n2 leader",
    "election": f"{LOSSY}; timeout n1; settle; expect n1 term 1",
    "write": 'elect n1; propose n1 "add 1" as w; settle; heartbeat n1; settle; expect n1 leader',
    "writes": 'elect n1; repeat 12; propose n1 "add 1"; settle; end',
    "restart": "elect n1; crash n3; restart n3; link n1 -> n3 loss 50%; heartbeat n1; settle; "
    "expect n1 leader",
    "skips": f"tolerant; {LOSSY}; timeout n1; settle; crash leader; resume n2",
    "flaky": f"{LOSSY}; timeout n1; settle; expect n1 leader",
}
STATEMENTS = {
    "does not repeat": "not deterministic|not repeatable|differ from event",
    "not applicable at line 8": "not applicable.*line 8:",
    "gives up a write": "1 acknowledged write was given up",
    "skips line 8": r"lines? (7-)?8 never ran",
    "only doubts": "answers were not judged",
}
ROWS = [
    ("correct", "write", 1, None),
    ("native", "restore", 3, "gives up a write"),
    ("varies", "writes", 1, "does not repeat"),
    ("remembers", "write", 1, "does not repeat"),
    ("cannot_restart", "restart", 1, "not applicable at line 8"),
    ("correct", "skips", 1, "skips line 8"),
    ("never_knows", "write", 1, "only doubts"),
]


@pytest.fixture(scope="module")
def builds(tmp_path_factory):
    folder = tmp_path_factory.mktemp("broken")
    broken_engine.build(folder)
    broken_engine.build_check_test(folder)
    return folder


def prepare(t, builds, flaw, script, seed=1, face="plugin"):
    t.write("story.scenario", f"seed {seed}; cluster 3; {SCRIPTS[script]}\n".replace("; ", "\n"))
    return flaw if flaw == "native" else with_flaw(builds, face, flaw)


def statements(result):
    text = result.out + result.err
    return {name for name, pattern in STATEMENTS.items() if re.search(pattern, text)}


def conformance(t, engine, path):
    result = t.wavetank("conformance", "--seeds", "none", "--junit", "j.xml", "--scenarios", path,
                        engine)
    result.out += "".join(f"not applicable {x}" for x in re.findall("<skipped.*", t.read("j.xml")))
    return result


@pytest.mark.parametrize(("flaw", "script", "seed", "statement"), ROWS)
def test_all_commands_agree(t, builds, flaw, script, seed, statement):
    engine = prepare(t, builds, flaw, script, seed)
    commands = [
        "run story.scenario",
        "replay out/json/story.trace.jsonl",
        "replay story.scenario",
        f"run --seeds {seed}..{seed} story.scenario",
        "run --every-order story.scenario",
        "shrink story.scenario",
    ]
    results = [t.wavetank(*command.split(), "--engine", engine) for command in commands]
    results.append(conformance(t, engine, "story.scenario"))
    if flaw != "native" and (builds / "check_test").exists():
        results.append(t.wavetank(program=with_flaw(builds, "check_test", flaw)))
    for result in results:
        assert statements(result) == {statement} - {None}, result.story()
        if result.args:  # Check has no way to skip a test
            assert (result.code == 1) == (statement == "does not repeat"), result.story()


def test_a_trace_and_its_metadata_say_not_applicable(t, builds):
    engine = prepare(t, builds, "cannot_restart", "restart")
    t.wavetank("run", "--engine", engine, "story.scenario").expect(0)
    assert json.loads(t.lines("out/json/story.trace.jsonl")[-1])["result"] == "not applicable"
    assert json.loads(t.read("out/metadata/story.json"))["result"] == "not applicable"


def test_conformance_names_the_loss_of_a_scenario_of_the_catalogue(t):
    path = Path(ROOT, "scenarios/log/all_nodes_return_from_a_backup.scenario")
    conformance(t, "native", str(path)).expect(0, out=["was given up", "1 judged to the end"])


@pytest.mark.parametrize(("flaw", "script"), [
    ("native", "restore"), ("native", "skips"), ("native", "flaky"), ("remembers", "write"),
    ("cannot_restart", "restart"),
])
def test_a_range_gives_the_merged_results_of_its_seeds(t, builds, flaw, script):
    run = "run", "--engine", prepare(t, builds, flaw, script), "story.scenario"
    alone = {seed: t.wavetank(*run, "-s", str(seed)).out.splitlines()[0] for seed in range(1, 10)}

    def those(words):
        return [str(seed) for seed, line in alone.items() if words in line]

    one, three = (t.wavetank(*run, "--seeds", "1..9", jobs) for jobs in ("-j1", "-j3"))
    assert one.out.splitlines()[:-1] == three.out.splitlines()[:-1]
    line = one.out.splitlines()[0]
    if those("failed"):
        assert one.code == 1 and line.endswith("of 9 seeds failed: " + ", ".join(those("failed")))
        return
    assert one.code == 0 and f"holds with {len(those('passed'))} seeds" in line
    refused, lossy = those("not applicable"), those("given up")
    assert (f"not applicable with {len(refused)}" in line) == bool(refused)
    assert (f"given up with {len(lossy)} seeds" in line) == bool(lossy)
    assert ("line 8 never ran" in line) == (len(those("8 never ran")) == 9)
    assert refused or lossy or those("7-8 never ran")


def test_a_range_notices_the_clock(t, builds):
    engine = prepare(t, builds, "varies", "election")
    t.wavetank("run", "--engine", engine, "--seeds", "2..40", "story.scenario").expect(
        1, out="is not deterministic"
    )


@pytest.mark.parametrize("face", broken_engine.FACES)
def test_only_a_range_of_over_100_seeds_repeats_a_sample(t, builds, face):
    run = "run", "--engine", prepare(t, builds, "correct", "election", face=face), "story.scenario"
    t.wavetank(*run, "--seeds", "1..100").expect(0, out="holds with 100 seeds\n")
    t.wavetank(*run, "--seeds", "1..101").expect(0, out="checked on a sample of")


def test_every_order_says_that_it_repeats_only_the_first_order(t, builds):
    run = "run", "--every-order", "story.scenario", "--engine"
    words = "only the first order was repeated"
    t.wavetank(*run, prepare(t, builds, "correct", "election")).expect(0, out=words)
    t.wavetank(*run, "native").expect(0, out="holds in every order", not_out=words)


@pytest.mark.parametrize("sizes", ["1 3", "3 1"])
def test_the_order_of_combinations_does_not_change_what_shrink_says(t, builds, sizes):
    """A single node gets no message after its restart, so only the other size is not applicable."""
    lines = f"with cluster {sizes}; elect n1; crash n1; restart n1; elect n1; expect n1 leader\n"
    t.write("x.scenario", lines.replace("; ", "\n"))
    engine = "--engine", with_flaw(builds, "plugin", "cannot_restart")
    t.wavetank("run", *engine, "x.scenario").expect(0, out="1 passed, 0 failed, 1 not applicable")
    t.wavetank("shrink", *engine, "x.scenario").expect(2, err="passes, so there is no failure")


def test_state_that_outlives_a_reset_is_a_warning(t, builds):
    engine = prepare(t, builds, "remembers", "write", face="program")
    t.wavetank("run", "--engine", engine, "--seeds", "1..3", "story.scenario").expect(
        0, out="holds with 3 seeds", err="but not after a reset"
    )


def test_a_seed_that_ends_the_process_is_named_and_the_others_still_run(t, builds):
    t.write("x.scenario", f"cluster 3\n{LOSSY}\ntimeout n1\nsettle\ntimeout n2\n")
    run = "run", "--engine", with_flaw(builds, "plugin", "terminates"), "x.scenario"
    alone = [str(seed) for seed in range(1, 9) if t.wavetank(*run, "-s", str(seed)).code]
    assert 0 < len(alone) < 8
    t.wavetank(*run, "--seeds", "1..120").expect(1, out=f"120 seeds failed: {', '.join(alone)}")
