"""Reports say which build they mean, and hints name the options that a command has."""

import re
import shutil

import pytest
from upgrade_builds import template

pytestmark = pytest.mark.slow

UPGRADE = "cluster 3\noption build old\nelect n3\nrestart n2 with build new\n"
BOTH = "new: my_raft 0.2; old: my_raft 0.1"


@pytest.fixture(scope="module")
def builds(tmp_path_factory):
    """The new build takes no snapshots, and dies at an election timeout."""
    if not shutil.which("cc"):
        pytest.skip("cc is not installed")
    edits = [
        ("my_raft.c", '.version = "0.1"', '.version = "0.2"'),
        ("my_raft.c", ".snapshot = take_snapshot,", ""),
        ("my_raft.c", "raft_elect(s->raft)", "__builtin_trap()"),
    ]
    new = template(tmp_path_factory.mktemp("new"), "c", edits)
    return "--engine", new, "--against", template(tmp_path_factory.mktemp("old"), "c")


def test_a_report_says_which_node_runs_which_build(t, builds):
    t.scenario("u.scenario", UPGRADE + "expect n2 leader\n")
    shown = t.wavetank("run", *builds, "u.scenario").expect(1).out
    assert shown.count("Builds: old 0.1: n1 n3; new 0.2: n2\n") == 1
    trace = "out/json/u.trace.jsonl"
    last = str(len(t.lines(trace)) - 2)
    t.wavetank("replay", "--at", last, trace).expect(0, out="restart with build new")


def test_a_death_names_the_build(t, builds):
    t.scenario("u.scenario", UPGRADE + "timeout n2\n")
    shown = t.wavetank("run", *builds, "u.scenario").expect(1, out="(node n2, build new)").out
    assert shown.count("Builds: old 0.1: n1 n3; new 0.2: n2\n") == 1
    t.wavetank("shrink", *builds, "u.scenario").expect(1, out=f"library: {BOTH}")
    assert f"# {BOTH}\n" in t.read("found/u-shrunk.scenario")


def test_the_build_is_no_part_of_a_cause(t):
    t.wavetank("new", "--engine", "python", "p").expect(0)
    text = t.read("p/main.py").replace("self.raft.campaign()", "__import__('os').abort()")
    with open(t.path("p/main.py"), "w", encoding="utf-8") as out:
        out.write(text)
    pair = "--engine", "python3 p/main.py", "--against", "python3 p/main.py"
    t.scenario("u.scenario", UPGRADE)
    t.wavetank("run", *pair, "u.scenario").expect(1, out="node n3, build old)")
    shown = t.wavetank("shrink", *pair, "--json", "u.scenario").expect(1).out
    (cause,) = re.findall(r'"cause": *"([^"]*)"', shown)
    assert "died" in cause and "build" not in cause


def test_a_missing_capability_names_the_build(t, builds):
    t.scenario("u.scenario", UPGRADE + "snapshot n1\n")
    lack = "cannot take snapshots (its {} build lacks that)"
    t.wavetank("run", *builds, "u.scenario").expect(0, out=lack.format("new"))
    swapped = "--engine", builds[3], "--against", builds[1]
    t.wavetank("run", *swapped, "u.scenario").expect(0, out=lack.format("old"))


def test_pages_are_made_from_the_trace_and_name_both_builds(t, builds):
    t.scenario("u.scenario", UPGRADE)
    t.wavetank("docs", "u.scenario").expect(0, out="then 'wavetank docs --from out/json'")
    t.wavetank("run", *builds, "u.scenario").expect(0)
    t.wavetank("docs", "--from", "out/json").expect(0)
    assert f":Engine: {BOTH}" in t.read("out/rst/u.rst").replace("\\", "")


def test_hints_name_the_missing_option(t, builds):
    t.scenario("u.scenario", UPGRADE)
    t.wavetank("fuzz", *builds, "--seeds", "1..3", "u.scenario").expect(2, err="add --mixed")
    assert "--mixed" not in t.wavetank("fuzz", "--rollback").expect(2, err="with --against").err
    t.wavetank("replay", "u.scenario").expect(2, err="--against OLD", not_out="the same")


ROLLING = """cluster 3
option build old
elect n1
section "Upgrade"
  tests ops.rolling
  load alice "add 1" every 100ms
  crash n1
  advance 1s
  restart n1 with build new
  repeat 40
    propose leader "add 1"
    snapshot leader
    note "one more"
    advance 20ms
  end
  expect outage at most 100ms
"""


def test_a_shared_column_has_nodes_of_one_build_and_names_it_while_that_holds(t, builds):
    setup = "cluster 15\noption build old\noption n14 n15 build new\nelect n1\n"
    swap = "restart n14 with build old\nrestart n15 with build new\n"
    t.scenario("u.scenario", f'{setup}{swap}section "Later"\nheartbeat n1\nsettle\n')
    old = builds[3]
    t.wavetank("run", "--engine", old, "--against", old, "--svg", "u.scenario").expect(0)
    heads = [re.findall(r">(n\d+…n\d+[^<]*)<", t.read(f"out/svg/u_{n}.svg")) for n in (1, 2)]
    assert heads == [["n2…n13 (old)", "n14…n15 (new)"], ["n2…n13 (old)", "n14…n15"]]


@pytest.fixture
def rolling(t, builds):
    """The options for a run of u.scenario, which has its own feature."""
    t.write("mine/ops/rolling.md", "# An upgrade keeps the cluster up\n\nIt does.\n")
    t.scenario("u.scenario", ROLLING)
    return "--engine", builds[3], "--against", builds[3], "--features", "mine"


def test_a_bound_names_the_builds_of_its_outage(t, rolling):
    shown = t.wavetank("run", *rolling, "u.scenario").expect(1).out
    assert re.search(r"new 0.1: n1\n  At event \d+, they were old 0.1: n1 n2 n3;", shown)


def test_a_later_page_of_plantuml_does_not_claim_the_old_build(t, rolling):
    t.wavetank("run", *rolling, "--plantuml", "u.scenario").expect(1)
    text = t.read("out/plantuml/u_2.puml")
    assert "newpage" in text and 'n1 (old) at first"' in text and 'n2 (old)"' in text


def test_a_suggested_command_keeps_the_features(t, rolling):
    shown = t.wavetank("run", *rolling, "--measure", "--seeds", "1..2", "u.scenario").out
    command = re.search(r"wavetank (run .* --seed \d)", shown)[1]
    t.wavetank(*command.split()).expect(1, out="expected outage")


def test_documents_from_a_trace_name_a_missing_feature(t, rolling):
    t.wavetank("run", *rolling, "u.scenario").expect(1)
    missing = "there is no feature 'ops.rolling'"
    assert missing in t.wavetank("docs", "--from", "out/json").err
    assert missing not in t.wavetank("docs", "--from", "out/json", "--features", "mine").err
