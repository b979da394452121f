"""Checks where `replay --debug` stops, against what the trace says about an event's input."""

import json
import random
import re
import shutil
import subprocess

import pytest

# The latencies give each call a time of its own.
STORY = """cluster 3
option latency 1ms..9ms
advance 600ms
propose leader "add 1"
advance 30ms
crash n2
advance 20ms
restart n2
advance 600ms
propose leader "add 2"
advance 30ms
"""
CALLS = {"deliver": "receive", "timer": "timer", "request": "propose", "restart": "start"}
EFFECTS = ("send", "role", "term", "vote", "append", "commit")
# The radix is absent, so that no fault can make a test attach to another process.
GDB_SETTINGS = """set pagination on
set height 2
set confirm on
set non-stop on
set step-mode on
set breakpoint pending on
set auto-solib-add off
set stop-on-solib-events 1
set startup-with-shell off
set follow-fork-mode child
set multiple-symbols ask
set may-insert-breakpoints off
"""
TRACE = "out/json/story.trace.jsonl"


def need(*programs):
    for program in programs:
        if not shutil.which(program):
            pytest.skip(f"{program} is not installed")


def template(t, language, *build):
    """Makes the template's folder that of the test."""
    t.wavetank("new", "--engine", language, "mine").expect(0)
    t.folder = t.path("mine")
    if build:
        need(build[0])
        subprocess.run(build, cwd=t.folder, check=True)


def events_of(t, engine, story=STORY):
    t.wavetank("run", "--engine", engine, t.scenario("story.scenario", story)).expect(0)
    return [e for e in map(json.loads, t.lines(TRACE)) if "seq" in e]


def debug(t, engine, commands, *options, subject=TRACE):
    arguments = "replay", "--debug", "--engine", engine, *options, subject
    return t.wavetank(*arguments, stdin=commands.replace("; ", "\n") + "\n")


def sample(events, count):
    """Pairs of an event and the input that has led to it, with each kind of input in turn."""
    by_kind = {kind: [] for kind in CALLS}
    for e in events:
        source = events[e["cause"] - 1] if e["kind"] in EFFECTS and e["cause"] else e
        if source["kind"] in CALLS:
            by_kind[source["kind"]].append((e, source))
    dice = random.Random(count)
    first = [dice.choice(pairs) for pairs in by_kind.values()]
    rest = [pair for pairs in by_kind.values() for pair in pairs if pair not in first]
    return (first + dice.sample(rest, count))[:count]


def check_program(t, engine, count, places, story=STORY):
    """places: by call, a pattern for the debugger's first words. The user quits at once, so the
    call in which the program has stopped is the last line of the log."""
    for e, source in sample(events_of(t, engine, story), count):
        done = debug(t, engine, "quit", f"--at=E{e['seq']}", "--engine-log=calls").expect(0)
        call = json.loads(t.lines("calls")[-1].removeprefix("> "))
        name = CALLS[source["kind"]]
        assert (call["call"], call["node"], call["now"]) == (name, e["node"], source["at_us"])
        assert call["@stop"] and (call["@event"] == source["seq"] or "folder" in call)
        assert done.out.startswith(f"{e['node']} handles the call '{name}'")
        assert re.search(places[name], done.out), done.story()
