"""The reason of a failed line as the debugger gives it, on any engine."""

import re
from pathlib import Path

import pytest
from harness import ROOT
from short_scripts import write


def engine_options(engine):
    if engine == "native":
        return []
    if not (path := Path(ROOT, "build/engines", engine)).exists():
        pytest.skip(f"tools/engines has not built {engine}")
    return ["--engine", str(path)]


def debug(t, script, keys, engine="native"):
    words = ["replay", "--step", *engine_options(engine), write(t, script)]
    return t.wavetank(*words, stdin=keys).expect(0).out


def reason_lines(t, script, engine="native"):
    """As a replay gives it."""
    last = re.findall(r"^event (\d+) of", debug(t, script, "f\n", engine), re.MULTILINE)[-1]
    out = t.wavetank("replay", *engine_options(engine), "--at", last, "x.scenario").out
    return re.search(r"^Why it \w+\n((?:  .*\n)+)", out, re.MULTILINE)[1]


def reason(t, script, engine="native"):
    """The same, with all clauses of a row in one line."""
    return re.sub(r"\n {11}", "; ", reason_lines(t, script, engine))


def visited(out):
    return re.findall(r"^E\d+ +\S+ +\S+ +(.*)", out, re.MULTILINE)
