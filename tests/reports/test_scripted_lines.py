"""The report of a failed line is short, and names the scenario's own lines on every engine."""

import re
import shlex
from pathlib import Path

import pytest
from hosted_library import built_engine
from report_samples import cited_lines, fits, reason_in
from rerun_changes import changes_in
from scripted_line_stories import ON_THE_CORE, WRITE

ENGINES = ["core", *(pytest.param(name, marks=pytest.mark.slow) for name in ("etcd", "hashicorp"))]
FAR_APART = "cluster 3; option latency 350ms..400ms; await leader within 5s"
LOST_WRITE = f"cluster 3; elect n1; isolate n1; {WRITE}; elect n2; heal; converge; "
ACCUSATIONS = ["answered none", "heartbeat timer never", "although", "engine's reason", "unknown"]

# A script, the line that its reason must cite, and words of that reason.
ON_EVERY_ENGINE = {
    "latency of all links": (FAR_APART, 2, "after their campaigns have ended"),
    "slow majority": ("cluster 3; option election_timeout 1s..2s; elect n1; "
                      f"link n1 <-> n2 n3 latency 80ms; {WRITE}; await w ok within 100ms", 4, ""),
    "slow follower": ("cluster 3; elect n1; link n3 <-> n2 n1 latency 400ms; advance 1s; "
                      "expect all follows n1", 3, ""),
    "rejoin": ("cluster 3; elect n1; isolate n3; advance 1s; heal; advance 500ms; "
               "expect n1 leader term 1", 3, ""),
    "no write yet": ("cluster 3; elect n1; disk n3 fail; advance 100ms; expect n3 crashed", 3,
                     "acts at the next write, and n3 has written nothing since"),
}  # fmt: skip


def report(t, script, *options, engine="core", columns=None):
    t.write("x.scenario", script.replace("; ", "\n") + "\n")
    if engine != "core":
        options += ("--engine", built_engine(engine, engine))
    return t.wavetank("run", *options, "x.scenario", env={"COLUMNS": columns}).expect(1).out


def check_reason(text, line, words):
    reason = reason_in(text)
    assert line in cited_lines(reason), reason
    assert words in reason
    assert not [accusation for accusation in ACCUSATIONS if accusation in reason], reason


@pytest.mark.parametrize("engine", ENGINES)
@pytest.mark.parametrize("name", ON_EVERY_ENGINE)
def test_a_correct_engine_is_not_accused_of_what_the_scenario_ordered(t, name, engine):
    script, line, words = ON_EVERY_ENGINE[name]
    check_reason(report(t, script, engine=engine), line, words)


@pytest.mark.parametrize("name", ON_THE_CORE)
def test_the_reason_names_the_line(t, name):
    script, line, words = ON_THE_CORE[name]
    check_reason(report(t, script, "-q"), line, words)  # reruns would clear some faults


def test_a_fault_is_not_named_when_only_a_delivery_is_missing(t):
    script = f"cluster 3; elect n1; isolate n3; heal; {WRITE}; expect w ok"
    assert cited_lines(reason_in(report(t, script))) == set()


def test_a_latency_from_the_command_line_is_named(t):
    text = report(t, "cluster 3; await leader within 1s", "--option", "latency=400ms")
    assert text.count("(option latency, from --option)") == 1


def test_a_client_that_still_tries_has_not_failed(t):
    script = 'cluster 3; crash n2 n3; request ann "add 1" as w; await {} within 1s'
    assert "\nWhy it waits\n" in report(t, script.format("w ok"))
    assert "failed" not in reason_in(report(t, script.format("n1 commit 2")))


def test_without_a_guilty_step_only_verbose_has_steps(t):
    script = f'cluster 3; elect n1; {WRITE}; converge; cut n1 -> n3; read n3 "get" as r; settle; '
    short = report(t, script + "expect r ok", columns="80")
    headings = re.findall(r"^[A-Z].*", short, re.MULTILINE)
    proof = "It passes without line 5."
    assert headings == ["Why it failed", proof, "What would make it hold", "What next"]
    assert fits(short)
    assert "How it came to this" in report(t, script + "expect r ok", "--verbose")


@pytest.mark.parametrize(("line", "is_about_it"), [("n1 leader", False), ("w ok", True)])
def test_a_loss_is_told_only_if_the_line_is_about_it(t, line, is_about_it):
    script = f"{LOST_WRITE}expect {line}"
    assert ("lost" in report(t, script, "--summary")) == is_about_it
    picture = next(Path(t.path("out")).rglob("*.svg")).read_text("utf-8")
    assert ("loses" in picture) == is_about_it
    assert "n1 loses 2@1" in report(t, script, "--verbose")


def test_a_slow_network_is_also_offered_a_longer_timeout(t):
    assert "with `option election_timeout 1.5s..3s`" in changes_in(report(t, FAR_APART))


def test_a_longer_wait_says_how_much_of_it_is_needed(t):
    script = f"cluster 3; elect n1; disk n2 n3 slow 200ms; {WRITE}; await w ok within "
    ms = int(re.search(r"it holds after (\d+)ms", report(t, script + "100ms"))[1])
    report(t, f"{script}{ms - 1}ms")
    t.write("x.scenario", f"{script}{ms}ms\n".replace("; ", "\n"))
    t.wavetank("run", "x.scenario").expect(0)


@pytest.mark.slow
def test_a_library_that_is_slower_than_the_core_is_not_stuck(t):
    writes = 'repeat 20; propose {} "add 1"; end'.format
    script = f"cluster 3; elect n1; converge; isolate n1; {writes('n1')}; elect n2; "
    script += f"{writes('n2')}; settle; elect n3; heal; link n1 <-> n3 latency 20ms; "
    script += 'await n1 state "20" within 500ms'
    text = report(t, script, engine="hashicorp")
    check_reason(text, 15, "but the receiver had 12@1 there")
    (longer,) = changes_in(text)
    assert "The scenario passes on the built-in Raft" in text
    assert re.search(r"within 1.5s` in place of line 16: it holds after \d+ms", longer)


@pytest.mark.slow
@pytest.mark.parametrize("options", [[], ["--no-trace"], ["--verbose"]], ids=str)
def test_the_printed_commands_work_on_a_library(t, options):
    text = report(t, "cluster 3; elect n1; expect n2 leader", *options, engine="etcd")
    commands = re.findall(r"  wavetank (.*)", text.partition("\nWhat next\n")[2])
    runs = {c: t.wavetank(*shlex.split(c), stdin=":do crash n3\n").expect(0) for c in commands}
    (stepped,) = (run for command, run in runs.items() if "--step" in command)
    stepped.expect(0, out="crashed", not_out="--engine", not_err="--engine")
