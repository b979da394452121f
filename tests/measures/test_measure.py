"""The table, the CSV file and the plot of `run --measure`."""

import csv
import re
import shlex
import shutil
import statistics
import sys
from xml.etree import ElementTree

import pytest
from build_folder import built
from harness import ROOT

FAILOVER = "cluster 3; preset elected n1; crash n1; await leader within 5s"


def measure(t, script, *options):
    t.write("x.scenario", script.replace("; ", "\n") + "\n")
    return t.wavetank("run", "--measure", *options, "x.scenario")


def rows(t, name):
    return [row for row in csv.DictReader(t.lines("out/measures/x.csv")) if row["measure"] == name]


def cells(result, name):
    return re.search(rf"^{name} (.*)", result.out, re.MULTILINE)[1].split()


def test_the_figures_are_those_of_the_values(t):
    result = measure(t, FAILOVER, "--seeds", "1..200", "-j3").expect(0)
    times = [float(row["value"]) for row in rows(t, "await:4")]
    wanted = statistics.median(times), statistics.mean(times), sorted(times)[197], max(times)
    worst = str(times.index(max(times)) + 1)
    assert cells(result, "await:4") == [*(f"{ms:.0f}ms" for ms in wanted), worst]
    assert not rows(t, "outage") and not rows(t, "catch_up")
    files = t.read("out/measures/x.csv"), t.read("out/measures/x.svg")
    measure(t, FAILOVER, "--seeds", "1..200", "-j1")
    assert files == (t.read("out/measures/x.csv"), t.read("out/measures/x.svg"))
    command = shlex.split(re.search(r"await:4 +wavetank (.*)", result.out)[1])
    assert cells(t.wavetank(*command, "--measure"), "await:4") == [f"{max(times):.0f}ms"]


def test_few_seeds_give_no_percentile_and_too_many_are_refused(t):
    measure(t, FAILOVER, "--seeds", "1..99").expect(0, out="median", not_out="p99")
    measure(t, FAILOVER, "--seeds", "0..1000000").expect(2, err="several ranges")
    measure(t, FAILOVER, "--every-order").expect(2, err="combined")


def test_a_wait_that_does_not_end_counts_as_longer_than_its_limit(t):
    result = measure(t, FAILOVER.replace("5s", "250ms"), "--seeds", "1..40").expect(1)
    cut = [row["value"] for row in rows(t, "await:4") if row["complete"] == "no"]
    median, mean, longest, _, *failed = cells(result, "await:4")
    assert set(cut) == {"250"} and failed == [str(len(cut)), "failed"]
    assert median[0] != ">" and mean[0] == ">" and longest == ">250ms"


def test_a_run_that_fails_early_improves_no_figure(t):
    script = f"{FAILOVER}; expect n2 leader; advance 1s; crash n2; restart all"
    script += "; await leader within 5s"
    result = measure(t, script, "--seeds", "1..20").expect(1)
    assert cells(result, "messages")[1] == cells(result, "await:9")[1] == "unknown"


def test_a_failed_bound_at_the_end_leaves_the_values_complete(t):
    measure(t, f"{FAILOVER}; expect elections 0").expect(1, out="1 of 1 run failed")
    assert rows(t, "elections")[0]["complete"] == "yes"


def test_combinations_share_their_files(t):
    script = 'scenario "<a> & b"; ' + FAILOVER.replace("cluster 3", "with cluster 3 5")
    measure(t, script, "--seeds", "1..2", "--for", "slide", "--theme", "dark").expect(
        0, out=["<a> & b (2 seeds)", "\n  cluster=3 ", "\n  cluster=5 "]
    )
    assert t.lines("out/measures/x.csv")[0] == "run,engine,seed,measure,value,complete"
    assert {row["run"] for row in rows(t, "messages")} == {"x@cluster=3", "x@cluster=5"}
    plot = ElementTree.fromstring(t.read("out/measures/x.svg"))
    assert {"<a> & b", "cluster=3", "cluster=5", "await:5"} <= set(plot.itertext())
    assert plot.get("width") == "1280" and not t.exists("out/svg")


def test_a_file_of_the_user_is_not_replaced(t):
    t.write("out/measures/x.csv", "mine\n")
    measure(t, FAILOVER).expect(2)
    assert t.read("out/measures/x.csv") == "mine\n"


def test_the_circumstances_are_named(t):
    measure(t, FAILOVER).expect(0, out="Wavetank's timers", not_out=["by hand", "instant"])
    measure(t, "cluster 3; option disk_latency 0ms; elect n1").expect(0, out=["by hand", "instant"])


@pytest.mark.parametrize(("latency", "is_named"), [("80ms", True), ("0ms", False)])
def test_syncs_that_a_commit_has_ended_early_are_named(t, latency, is_named):
    script = f'cluster 3; option disk_latency {latency}; load "add 1" every 50ms; advance 3s'
    result = measure(t, script, "--engine", built("tests/engines/own_files/own_files.so"))
    result.expect(0)
    assert ("ended syncs early" in result.out) == is_named
    measure(t, script).expect(0, not_out="ended syncs early")


@pytest.mark.slow
def test_engines_stand_side_by_side_and_builds_may_share_a_name(t):
    for name in "a.so", "b.so":
        shutil.copy(built("tests/breaches.so"), t.path(name))
    engines = "--engine", "./a.so", "--engine", "native", "--engine", "./b.so"
    measure(t, FAILOVER, "--seeds", "1..2", *engines).expect(0, out="3 passed")
    assert [row["engine"] for row in rows(t, "elections")][::2] == ["./a.so", "native", "./b.so"]
    measure(t, f"engine native; {FAILOVER}", *engines).expect(0, out="1 passed")


@pytest.mark.slow
def test_own_timers_means_ticks(t):
    script = 'cluster 3\noption modes "own_timers"\nadvance 1ms\n'
    engine = f"{sys.executable} {ROOT}/tests/engines/design_engine.py"
    measure(t, script, "--engine", engine, "--engine-log", "log").expect(0, out="own timers ran")
    assert '"modes":["ticks"]' in t.read("log")
