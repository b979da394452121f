"""`:print n1` and `replay --at` show what a library says about itself."""

import json
from pathlib import Path

import pytest
from c_templates import replaced_plugin
from hosted_library import built_engine
from python_templates import edited_example
from short_scripts import run

SCRIPT = 'cluster 3; elect n1; isolate n3; propose n1 "add 1"; settle; crash n2'
HEAD = "status, from the library:"
ANSWER = "    def answer(self"


def traced(t, engine):
    run(t, SCRIPT, "--engine", engine).expect(0)
    (trace,) = Path(t.path("out")).rglob("*.jsonl")
    return str(trace)


def events_of(trace):
    return [json.loads(line) for line in Path(trace).read_text().splitlines()[1:-1]]


def at_end(t, trace, *options):
    return t.wavetank("replay", "--at", str(events_of(trace)[-1]["seq"]), *options, trace)


def saying(t, body):
    return edited_example(t, (ANSWER, f"    def status(self):\n        {body}\n\n{ANSWER}"))


def test_the_debugger_shows_it_forward_and_backward(t):
    engine = replaced_plugin(t, "plain")
    trace = traced(t, engine)
    before = next(e["seq"] for e in events_of(trace) if e.get("verb") == "propose")
    last = events_of(trace)[-1]["seq"]
    keys = "".join(f":goto {seq}\n:print n1\n" for seq in (before, last, before))
    out = t.wavetank("replay", "--step", "--engine", engine, trace, stdin=keys).expect(0).out
    shown = [line.split()[-1] for line in out.splitlines() if line.startswith("  n2: next=")]
    assert shown == ["match=1", "match=2", "match=1"]
    at_end(t, trace, "--engine", engine).expect(
        0, out=[f"n1 {HEAD}", f"n3 {HEAD}"], not_out=f"n2 {HEAD}"
    )


@pytest.mark.slow
def test_stepping_needs_no_rerun_for_each_event_and_shows_the_same(t):
    engine = saying(t, "return repr(vars(self.raft)['log'])")
    trace = traced(t, engine)

    def shown_and_runs(events):
        keys = "".join(f":goto {seq}\n:print n1\n:print n3\n" for seq in events)
        options = "--step", "--engine", engine, "--engine-log", "calls"
        out = t.wavetank("replay", *options, trace, stdin=keys).expect(0).out
        lines = out.splitlines()
        texts = [lines[i + 1] for i, line in enumerate(lines) if line.endswith(HEAD)]
        return texts, t.read("calls").count('{"call":"hello"')

    last = events_of(trace)[-1]["seq"]
    at_first, runs_for_one = shown_and_runs([last - 20])
    at_last, _ = shown_and_runs([last])
    stepped, runs = shown_and_runs(range(last - 20, last + 1))
    assert runs == runs_for_one
    assert (stepped[:2], stepped[-2:]) == (at_first, at_last) and at_first != at_last


def test_the_trace_is_the_same_without_it(t):
    with_it = Path(traced(t, replaced_plugin(t, "plain"))).read_text()
    engine = replaced_plugin(t, "plain", {"    .status = status,\n": ""})
    trace = traced(t, engine)
    assert Path(trace).read_text() == with_it
    at_end(t, trace, "--engine", engine).expect(0, not_out="status")


def test_a_missing_engine_and_another_run_are_named(t):
    trace = traced(t, replaced_plugin(t, "plain"))
    at_end(t, trace).expect(0, out="status is unknown: this needs the trace's engine")
    silent = {"void raft_elect(raft *r)\n{": "void raft_elect(raft *r)\n{ r->term++;"}
    at_end(t, trace, "--engine", replaced_plugin(t, "other", silent)).expect(
        0, out="a new run differs from the trace", not_out=HEAD
    )


def test_the_text_is_plain_and_limited(t):
    engine = saying(t, r'return "\x1b]0;title\x07ok\n" + "y\n" * 5000')
    out = at_end(t, traced(t, engine), "--engine", engine).expect(0, out="first 8192 bytes").out
    assert "\x1b" not in out and "\x07" not in out and 8000 < out.count("  y\n") < 8192


def test_only_the_debugger_asks_and_it_survives_a_failure(t):
    engine = saying(t, 'raise ValueError("no status today")')
    at_end(t, traced(t, engine), "--engine", engine).expect(0, out="the call 'status' has failed")


@pytest.mark.parametrize(
    ("name", "path", "line"),
    [
        ("etcd", "etcd", "n3: StateReplicate match=1 next=3"),
        ("tikv", "rust/release/tikv", "n3: Replicate matched=1 next_idx=3"),
        ("craft", "craft.so", "n3: pipeline next_index=4 match_index=2"),
        ("openraft", "openraft.so", "n3: matched=1"),
        ("hashicorp", "hashicorp", "last_log_index=2"),
    ],
)
def test_a_bundled_adapter_shows_its_peers(t, name, path, line):
    engine = built_engine(name, path)
    at_end(t, traced(t, engine), "--engine", engine).expect(0, out=line)
