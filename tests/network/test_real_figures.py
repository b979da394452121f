"""What `--measure` says about real servers, and whether its figures are those of real ones."""

import json
import statistics
import sys
from dataclasses import replace
from pathlib import Path
from xml.etree import ElementTree

import pytest
from harness import ROOT
from hosted_library import built_engine
from manual_blocks import blocks_of, commands_of, matches

sys.path.append(ROOT)
from bench.real_servers import compare

ADD_TCP, ROUGH = "add: option network tcp", "rough, even with TCP"
REMARKS = [
    ADD_TCP,
    ROUGH,
    "Pre-vote and check-quorum were off",
    "Pre-vote was off",
    "Check-quorum was off",
    "A follower refused writes",
]
GUARDED = "option pre_vote on; option check_quorum on"


def table(t, script, *options, code=0):
    t.write("x.scenario", script.replace("; ", "\n") + "\n")
    return " ".join(t.wavetank("run", "--measure", *options, "x.scenario").expect(code).out.split())


def test_a_caption_ends_each_remark_with_a_period(t):
    script = 'cluster 3; elect n1; load "add 1" every 10ms; isolate n2; heal; advance 1s'
    table(t, script, "--seeds", "1..3")
    words = " ".join(ElementTree.fromstring(t.read("out/measures/x.svg")).itertext()).split()
    assert f"{ADD_TCP}. Pre-vote" in " ".join(words)


@pytest.mark.parametrize(
    ("options", "lines", "remarks"),
    [
        (GUARDED, "isolate n2", []),
        (GUARDED, "isolate n2; heal", [ADD_TCP]),
        (GUARDED, "link n1 -> n2 loss 5%", [ADD_TCP, ROUGH]),
        (f"{GUARDED}; option network tcp", "isolate n2; heal", []),
        (f"{GUARDED}; option network tcp", "link n1 -> n2 loss 5%", [ROUGH]),
        ("", "heal", [REMARKS[2]]),
        ("option check_quorum on", "heal", [REMARKS[3]]),
        ("option pre_vote on", "heal", [REMARKS[4]]),
        (GUARDED, 'load "add 1" every 10ms to n2', [REMARKS[5]]),
        (GUARDED, 'load "add 1" every 10ms to all', []),
    ],
)
def test_the_table_says_where_real_servers_differ(t, options, lines, remarks):
    said = table(t, f"cluster 3; tolerant; {options}; preset elected n1; {lines}; advance 100ms")
    assert [remark for remark in REMARKS if remark in said] == remarks


@pytest.mark.parametrize("can", [["preempt"], ["preempt", "calls"]])
def test_the_table_says_when_an_adapter_needs_an_upgrade(t, can):
    engine = Path(ROOT, "tests/engines/calling_engine.py").read_text("utf-8")
    t.write("engine.py", engine.replace('["calls", "campaign"]', str(can)))
    said = table(t, "cluster 2; option network tcp; advance 1ms", "--engine=python3 -S engine.py")
    assert ("new --upgrade" in said) == ("calls" not in can)


def test_the_table_names_the_mode_that_forwards(t):
    script = 'cluster 3; tolerant; preset elected n1; load "add 1" every 10ms to n2; advance 1s'
    assert 'add "forwarding"' in table(t, script, "--engine", built_engine("etcd", "etcd.so"))


def test_a_violation_in_a_message_fails_the_run_and_leaves_its_figures_whole(t):
    found = Path(ROOT, "sim/engines/hashicorp/found/deposed_leader_sends_later_entries.scenario")
    script = found.read_text("utf-8").partition("expect violation")[0]
    said = table(
        t,
        script + 'load "add 1" every 50ms; advance 1s',
        "--engine",
        built_engine("hashicorp", "hashicorp"),
        code=1,
    )
    assert "Log Matching" in said and "A run went on after a violation" in said
    assert {row.split(",")[-1] for row in t.lines("out/measures/x.csv")[1:]} == {"yes"}


@pytest.mark.parametrize(("modes", "code"), [("own_timers default_lease", 0), ("own_timers", 1)])
def test_the_default_lease_is_half_a_timeout(t, modes, code):
    table(
        t,
        f'cluster 3; option modes "{modes}"; option election_timeout 1s..2s; '
        "option network tcp; await leader within 30s; advance 1s; let old = leader; "
        "isolate old; await old follower within 600ms",
        "--engine",
        built_engine("hashicorp", "hashicorp"),
        code=code,
    )


@pytest.mark.slow
@pytest.mark.parametrize(("system", "fault"), [("etcd", "leader_5s"), ("hashicorp", "leader_3s")])
def test_an_example_predicts_its_real_servers(t, system, fault):
    engine = built_engine(system, compare.ENGINES[system])
    meets_documented_bug = system == "hashicorp"
    said = table(
        t,
        Path(ROOT, f"docs/examples/real_{system}.scenario").read_text("utf-8"),
        "--seeds=1..7",
        "--engine",
        engine,
        code=int(meets_documented_bug),
    )
    assert ("no leader of term 1 can have the entry" in said) == meets_documented_bug
    rows = [row.split(",") for row in t.lines("out/measures/x.csv")]
    for measure in compare.MEASURES:
        real = compare.medians(compare.HERE / "real.csv")[system, fault, measure]
        assert real / 2 < statistics.median(float(r[4]) for r in rows if r[3] == measure) < 2 * real


@pytest.mark.slow
def test_the_manual_shows_the_figures_of_its_first_example(t):
    built_engine("etcd", "etcd.so")
    page = Path(ROOT, "docs/operating/measures.md").read_text("utf-8")
    block = next(x for x in blocks_of(page) if x.test)
    ((command, shown),) = commands_of(block)
    printed = t.wavetank(*command.split()[1:], "--out", t.folder, cwd=ROOT).expect(0).out
    assert matches(shown, printed), printed


def test_the_stored_times_give_the_published_score(monkeypatch):
    found, recorded = compare.pairs(), {}
    monkeypatch.setattr(compare, "record", lambda name, *cells: recorded.update({name: cells}))
    assert compare.score(found)
    figures = json.loads(Path(ROOT, "bench/manual_figures.json").read_text("utf-8"))
    assert recorded == {
        name: tuple(x["value"].split(" | "))
        for name, x in figures.items()
        if x["command"] == "bench/run real-servers"
    }
    assert not compare.score([replace(pair, predicted=2 * pair.predicted) for pair in found])


@pytest.mark.slow
@pytest.mark.parametrize("system", ["etcd", "hashicorp"])
def test_a_followers_cut_still_costs_what_it_costs_a_real_one(t, system):
    example = Path(ROOT, f"docs/examples/real_{system}.scenario").read_text("utf-8")
    table(
        t,
        example.partition("\nsection ")[0] + "\n" + compare.Fault("follower_4s").section(),
        "--seeds=1..3",
        "--engine",
        built_engine(system, compare.ENGINES[system]),
    )
    ours = [float(row.split(",")[4]) for row in t.lines("out/measures/x.csv") if "catch_up" in row]
    real = compare.medians(compare.HERE / "real.csv")[system, "follower_4s", "catch_up"]
    assert statistics.median(ours) == pytest.approx(real, rel=compare.CLOSE_SHARE)
