"""The table, the CSV file and the plot of `run --measure`."""

import os
import pty
import re
import shlex
import shutil
import signal
import statistics
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from xml.etree import ElementTree

import pytest
from build_folder import built
from harness import PROGRAM, ROOT
from one_line import rows, run

FAILOVER = "cluster 3; preset elected n1; crash n1; await leader within 5s"


def measure(t, script, *options):
    return run(t, script, "--measure", *options)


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
    measure(t, FAILOVER).expect(0, err="moved aside")
    assert t.read("out/measures/x.csv.old") == "mine\n"


def test_the_circumstances_are_named(t):
    measure(t, FAILOVER).expect(0, out="Wavetank's timers", not_out=["by hand", "instant"])
    measure(t, "cluster 3; option disk_latency 0ms; elect n1").expect(0, out=["by hand", "instant"])


@pytest.mark.parametrize(("latency", "is_named"), [("80ms", True), ("0ms", False)])
def test_syncs_that_a_commit_has_ended_early_are_named(t, latency, is_named):
    script = f"cluster 3; option disk_latency {latency}; elect n1; "
    script += 'load "add 1" every 50ms; advance 3s'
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
    measure(t, f"engine native; {FAILOVER}", *engines).expect(
        2, out="1 passed", err="no scenario would run on --engine ./a.so"
    )


@pytest.mark.slow
def test_own_timers_means_ticks(t):
    script = 'cluster 3\noption modes "own_timers"\nadvance 1ms\n'
    engine = f"{sys.executable} {ROOT}/tests/engines/design_engine.py"
    measure(t, script, "--engine", engine, "--engine-log", "log").expect(0, out="own timers ran")
    assert '"modes":["ticks"]' in t.read("log")


def test_combinations_need_not_be_neighbors(t):
    t.write("x.scenario", "with cluster 1 2\nadvance 1ms\n")
    t.write("y.scenario", "cluster 1\nadvance 1ms\n")
    names = "x@cluster=1.scenario", "y.scenario", "x@cluster=2.scenario"
    t.wavetank("run", "--measure", *names).expect(0)
    assert [row["run"] for row in rows(t, "messages")] == ["x@cluster=1", "x@cluster=2"]


@pytest.mark.slow
def test_the_name_of_an_engine_is_one_part_of_a_file_name(t):
    source = Path(ROOT, "tests/engines/design_engine.py")
    t.write(
        "e.py",
        f"import sys\n__file__ = '{source}'\nsys.path[0] = '{source.parent}'\n"
        + source.read_text().replace('"name": "designs"', '"name": "a/../../b"'),
    )
    engines = "--engine", "native", "--engine", f"{sys.executable} e.py"
    measure(t, "cluster 1; advance 1ms", *engines).expect(0)
    traces = Path(t.folder).rglob("*.trace.jsonl")
    assert [str(path.parent) for path in traces] == [t.path("out/json")] * 2


@pytest.mark.slow
def test_an_interrupt_keeps_finished_tables_and_failed_seeds(t):
    t.write("x.scenario", "cluster 1\nadvance 1ms\n")
    t.write("y.scenario", "cluster 9\nadvance 1min\nexpect no leader\n")
    command = [PROGRAM, "run", "-j1", "--measure", "--seeds=1..5000", "--junit=x.xml", "."]
    screen, terminal = pty.openpty()  # only a terminal shows the progress at once
    with subprocess.Popen(
        command, cwd=t.folder, env=t.environment(TERM="xterm"), stdout=terminal, stderr=terminal
    ) as process:
        os.close(terminal)
        shown = b""
        while not re.search(rb"y: [1-9]\d* of the seeds", shown):
            shown += os.read(screen, 4096)
        process.send_signal(signal.SIGINT)
        with suppress(OSError):  # which ends a terminal's output
            while more := os.read(screen, 4096):
                shown += more
    os.close(screen)
    assert process.returncode == 130 and b"1 of 2 scenarios" in shown
    assert re.search(rb"\nx +native +passed ", shown)
    assert len(rows(t, "messages")) == 5000 and not t.exists("out/measures/y.csv")
    assert 'failures="1"' in t.read("x.xml")


@pytest.mark.slow
def test_asynchronous_writes_on_a_stalled_disk_are_named(t):
    if not Path(engine := f"{ROOT}/build/engines/etcd.so").exists():
        pytest.skip("tools/engines has not built etcd.so")
    script = 'cluster 3; elect n1; hold disk n1; propose n1 "add 1"; advance 10ms'
    measure(t, script, "--engine", engine).expect(0, out=["asynchronous", '"advance"'])
    measure(t, script, "--engine", engine, "--option=modes=advance").expect(0, not_out="asynch")
    measure(t, FAILOVER, "--engine", engine).expect(0, not_out="asynch")
