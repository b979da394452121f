"""`-h` fits a screen and leads to `--help`, and the examples of both are real."""

import re
import shlex
import shutil

import pytest
from harness import ROOT, needs_bugs


def subcommands(t):
    return re.findall(r"(\w+)\) options=", t.wavetank("help", "--completion").out)


def examples(text):
    return re.findall(r"(?m)^  wavetank (.*)\n      ", text)


def options(text):
    return re.findall(r"(?m)^  (?:-\w,|   ) (--\S+)", text)


def fits_a_screen(text):
    return len(text.splitlines()) <= 40 and max(map(len, text.splitlines())) <= 80


def test_the_short_overview_has_every_subcommand(t):
    text = t.wavetank("-h").expect(0, out="wavetank --help").out
    assert fits_a_screen(text), text
    assert all(f"\n  {name} " in text for name in subcommands(t))


@pytest.mark.slow
def test_the_short_help_is_a_part_of_the_long_one(t):
    for name in subcommands(t):
        short, long = (t.wavetank(name, flag).expect(0).out for flag in ("-h", "--help"))
        assert fits_a_screen(short), short
        assert short.endswith(f"wavetank {name} --help\n")
        assert short.split("\n\n")[:2] == long.split("\n\n")[:2]
        assert set(options(short)) <= set(options(long))
        assert examples(short) == examples(long)[:4]
        assert examples(short) or name == "version"


def test_the_details_come_last(t):
    text = t.wavetank("run", "--help").expect(0).out
    places = [text.index(part) for part in ("--annotate", "\nExamples:", "\nDetails:", "SIGTERM")]
    assert places == sorted(places)


@pytest.mark.slow
def test_the_options_of_every_example_exist(t):
    for name in subcommands(t):
        for example in examples(t.wavetank(name, "--help").out):
            t.wavetank(*shlex.split(example), "-h").expect(0)  # -h is read after the others


# These need a library, an editor or real servers, or take seconds.
NOT_RUN = re.compile(r"\./|main\.py|--from 6|--debug|^(lsp|import|merge|conformance|docs)|merged")


@pytest.mark.slow
def test_the_short_examples_run(t):
    needs_bugs(t)
    t.wavetank("new", "scenarios/partitions/x").expect(0)
    t.wavetank("new", "my").expect(0)
    t.wavetank("new", "partition").expect(0)
    shutil.copy(f"{ROOT}/scenarios/partitions/bridge.scenario", t.path("scenarios/partitions"))
    t.scenario("long.scenario", "cluster 3\nelect n1\nexpect n2 leader\n")
    t.wavetank("run", "scenarios/partitions/x.scenario").expect(0)
    for name in ("x", "a", "b", "good", "bad"):
        shutil.copy(t.path("out/json/partitions/x.trace.jsonl"), t.path(f"{name}.trace.jsonl"))
    t.wavetank("new", "first").expect(0)
    t.wavetank("run", "first.scenario").expect(0)
    for name in subcommands(t):
        for example in examples(t.wavetank(name, "-h").out):
            if not NOT_RUN.search(example):
                quick = example.replace("new first", "new second").replace("1..100", "1..2")
                words = shlex.split(quick)
                t.wavetank(*words).expect(1 if name in ("fuzz", "shrink") else 0)
