"""Every subcommand that takes a run takes a scenario or a trace."""

import gzip
import json
import lzma
import shutil
from pathlib import Path

import pytest
from c_templates import build_plugin
from harness import PROGRAM, ROOT, craft_plugin, needs_bugs

FAILS = "cluster 3\nelect n1\nadvance 300ms\nexpect n2 leader\n"
TRACE = "out/json/x.trace.jsonl"
SETTINGS = "--seed", "7", "--option", "pre_vote=on"
LOGS = f"{ROOT}/docs/examples/logs/three_servers.txt"


def run(t, *settings, text=FAILS):
    t.write("x.scenario", text)
    return t.wavetank("run", "x.scenario", *settings).expect(1)


def without_last_line(text):
    return text.splitlines()[:-1]


def test_a_scenario_is_drawn_like_its_trace_and_leaves_none(t):
    t.write("x.scenario", FAILS)
    drawn = t.wavetank("render", "x.scenario", *SETTINGS, "-o", "-").expect(0).out
    assert not t.exists("out")
    run(t, *SETTINGS)
    assert drawn == t.wavetank("render", TRACE, "-o", "-").expect(0).out
    assert drawn != t.wavetank("render", "x.scenario", "-o", "-").expect(0).out
    t.wavetank("render", "--text", "-", stdin=FAILS).expect(0, out="n1")


def test_a_picture_never_replaces_an_included_file(t):
    t.write("parts.txt", "define lead\n  elect n1\nend\n")
    t.write("x.scenario", 'include "parts.txt"\ncluster 3\nlead\n')
    t.wavetank("render", "x.scenario", "-o", "parts.txt").expect(2, err="is the input")
    assert t.read("parts.txt").startswith("define")


def test_each_combination_is_a_run(t):
    t.write("d/x.scenario", "with cluster 3 5\nelect n1\n")
    t.wavetank("render", "d").expect(0)
    assert t.exists("out/svg/d/x@cluster=5_1.svg")
    t.wavetank("render", "d/x.scenario", "-o", "x.svg").expect(2, err="x@cluster=3.scenario")
    t.wavetank("render", "d/x@cluster=5.scenario", "-o", "-").expect(0, out="n5")
    t.wavetank("run", "d").expect(0)
    t.wavetank("run", "out/json/d/x@cluster=5.trace.jsonl").expect(0, out="d/x@cluster=5 ")


def test_diff_takes_either(t):
    run(t, *SETTINGS)
    t.wavetank("diff", "x.scenario", TRACE).expect(1)
    t.wavetank("diff", *SETTINGS, "x.scenario", TRACE).expect(0, err="only the scenarios")


@pytest.mark.parametrize("command", ["render", "replay", "page", f"diff {TRACE}"])
def test_a_setting_for_a_stored_run_is_refused(t, command):
    run(t)
    t.wavetank(*command.split(), TRACE, "--option", "pre_vote=on").expect(
        2, err="--option goes with a scenario"
    )


def test_a_page_has_the_settings(t):
    t.write("x.scenario", FAILS)
    t.wavetank("page", "x.scenario", "--seed", "918273", "-o", "seeded.html").expect(0)
    t.wavetank("page", "x.scenario", "-o", "plain.html").expect(0)
    assert t.read("seeded.html") != t.read("plain.html")


def test_a_trace_runs_with_its_settings_and_includes(t):
    t.write("parts.txt", "define lead\n  elect n1\nend\n")
    text = 'include "parts.txt"\n' + FAILS.replace("elect n1", "lead")
    run(t, *SETTINGS, text=text)
    stored = t.read(TRACE)
    Path(t.path("parts.txt")).unlink()
    Path(t.path("x.scenario")).unlink()
    Path(t.path("copy.jsonl.gz")).write_bytes(gzip.compress(stored.encode()))
    for out, path in ("a", "copy.jsonl.gz"), ("b", "-"):
        t.wavetank("run", "-o", out, path, stdin=stored).expect(1)
        assert t.read(f"{out}/json/x.trace.jsonl") == stored
    t.wavetank("run", "--seed", "8", TRACE).expect(1, out="x@again")
    assert t.read(TRACE) == stored
    assert json.loads(t.lines("out/json/x@again.trace.jsonl")[0])["seed"] == 8


@pytest.mark.slow
def test_a_trace_is_shrunk_with_its_settings(t):
    needs_bugs(t)
    run(t, *SETTINGS, "--bug", "vote_twice")
    t.wavetank("shrink", TRACE).expect(1, out="found/x-shrunk.scenario")
    t.wavetank("run", "found/x-shrunk.scenario").expect(1, out="expected n2 leader")
    text = "cluster 3\ntimeout n1\nexpect n1 candidate\n"  # with pre-vote, it is not yet one
    run(t, "--option", "pre_vote=on", text=text)
    t.wavetank("shrink", "x.scenario").expect(2, err="passes")
    for given in [TRACE], ["x.scenario", "--option", "pre_vote=on"]:
        t.wavetank("shrink", "--found", f"f{len(given)}", *given).expect(1)
        assert "option pre_vote on" in t.read(f"f{len(given)}/x-shrunk.scenario")


def test_a_recording_has_no_scenario(t):
    t.wavetank("import", LOGS, "--out", "logs.jsonl")
    for command in "run", "shrink", "replay":
        t.wavetank(command, "logs.jsonl").expect(2, err="is a recording")


def test_replay_begins_with_the_report_of_run(t):
    report = run(t, *SETTINGS).out
    again = t.wavetank("replay", TRACE).expect(0, out="the same again").out
    assert without_last_line(again) == without_last_line(
        report.replace("--reach x.scenario", f"--reach {TRACE}")
    )
    t.wavetank("replay", "x.scenario").expect(0, out=["Why it failed", "the same again"])


def test_replay_reports_the_failure_in_a_trace_that_was_cut_short(t):
    run(t)
    lines = t.read(TRACE).splitlines(keepends=True)
    late = t.wavetank("replay", t.write("late.jsonl", "".join(lines[:-1])))
    late.expect(0, out=["line 4: expected n2 leader, found n2 follower", "as far as it goes"])
    early = t.wavetank("replay", t.write("early.jsonl", "".join(lines[:20]))).expect(0)
    assert early.out == "early.jsonl: the same as far as it goes: 19 events\n"


def test_a_report_from_the_trace_alone_gives_its_reason_once(t):
    run(t, text='cluster 3\nelect n1\nisolate n1\npropose n1 "add 1" as a\nexpect a ok\n')
    t.write("other.jsonl", t.read(TRACE).replace('"engine":"native', '"engine":"other', 1))
    assert t.wavetank("replay", "other.jsonl").expect(2).out.count("Why it failed") == 1


def test_a_picture_without_its_option_gets_the_right_command(t):
    t.write("x.scenario", FAILS)
    t.wavetank("render", "x.scenario", "x.svg").expect(2, err="render x.scenario --out=x.svg")
    assert not t.exists("out")
    t.wavetank("render", "x.scenario", "--out=x.svg").expect(0, out="x.svg")


def test_a_trace_cannot_name_a_command(t):
    run(t)
    t.write("evil.jsonl", t.read(TRACE).replace('"engine":"native', '"engine":"touch made', 1))
    for command in "run", "shrink", "replay":
        t.wavetank(command, "evil.jsonl").expect(2, err="give it with --engine")
    t.wavetank("replay", "evil.jsonl").expect(2, out="expected n2 leader")
    assert not t.exists("made")


@pytest.mark.slow
def test_the_trace_of_a_bundled_library_needs_no_engine(t):
    Path(t.path("built/engines")).mkdir(parents=True)
    own = {"program": shutil.copy(PROGRAM, t.path("built"))}
    run(t, "--engine", shutil.copy(craft_plugin(), t.path("built/engines")))
    t.wavetank("replay", TRACE, **own).expect(0, out=["expected n2 leader", "the same again"])
    t.wavetank("run", "--json", TRACE, **own).expect(1, out='"engine":"craft"')
    t.wavetank("shrink", TRACE, **own).expect(1, out="--engine craft")


@pytest.mark.slow
@pytest.mark.parametrize(
    "place",
    ["server *s = self;\n    const message *m = (const message *)head;", "head)\n{"],
    ids=["the run ends", "the process ends"],
)
def test_a_run_is_drawn_up_to_the_crash_of_its_engine(t, place):
    crash = f"{place} static int calls; if (++calls == 3000) __builtin_abort();"
    engine = build_plugin(t, "mine", place, crash)
    run(t, "--engine", engine, text="cluster 3\nelect n1\nadvance 100s\n")
    for given in ["--engine", engine, "x.scenario"], [TRACE]:
        t.wavetank("render", *given, "--mermaid", "-o", "-").expect(0, out="RequestVote")


@pytest.mark.parametrize("command", ["check", "replay", "render", "page", "shrink", "merge"])
def test_a_trace_in_another_compression_is_to_be_unpacked(t, command):
    Path(t.path("x.trace.jsonl.xz")).write_bytes(lzma.compress(b'{"format":"wavetank-trace/1"}'))
    t.wavetank(command, "x.trace.jsonl.xz").expect(2, err="unpack it")


@pytest.mark.parametrize(("options", "code"), [([], 0), (["--text"], 0), (["-o", "x.svg"], 2)])
def test_render_says_why_a_run_that_is_not_applicable_has_no_picture(t, options, code):
    t.write("x.scenario", 'cluster 3\npreempt n1 at "raft.go:1"\nelect n1\n')
    t.wavetank("run", "x.scenario").expect(0)
    for path in ("x.scenario", TRACE):
        t.wavetank("render", path, *options).expect(code, err=f"{path} is not applicable: line 2")


def test_check_does_not_call_a_working_cluster_stuck_for_a_false_expectation(t):
    run(t)
    t.wavetank("check", TRACE).expect(0, out="an expectation failed", not_out="stuck")
