"""What is said with an engine fits sim/engines/protocol/protocol.schema.json, and
docs/examples/exchange.txt is a real exchange.

BLESS=1 in the environment writes the exchange into that file."""
import functools
import json
import os
import re
import subprocess
import sys
import tempfile

import pytest
from harness import PROGRAM, ROOT, check_none
from threaded import RACE, run_race
from validate import Validator

ENGINE = f"{sys.executable} {ROOT}/sim/engines/examples/python/main.py"
EXAMPLE = os.path.join(ROOT, "docs/examples/exchange.txt")
SHOWN = 'scenario "shown"\ncluster 2\nelect n1\npropose n1 "add 5"\nsettle\n'
MORE = """scenario "more"
cluster 3
preset log n1 n2 n3 "1@1 2@1"
elect n1
propose n1 "add \\"5\\""
crash n2
settle
restart n2
heartbeat n1
settle
"""


@functools.cache
def exchange(scenario):
    """The lines of a run."""
    with tempfile.TemporaryDirectory(prefix="wavetank-") as folder:
        path, log = os.path.join(folder, "a.scenario"), os.path.join(folder, "log")
        with open(path, "w", encoding="utf-8") as f:
            f.write(scenario)
        done = subprocess.run([PROGRAM, "run", "--no-trace", "--engine", ENGINE, "--engine-log",
                               log, path], capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        with open(log, encoding="utf-8") as f:
            lines = f.read().splitlines()
    # The first greeting was for the command line; each run has one of its own, and there are two.
    _, begin, end = (i for i, line in enumerate(lines) if line == lines[0])
    return lines[begin:end]


def misfits(schema, lines):
    """Each line is of its own kind: a call, the greeting, an answer."""
    kinds = {name: Validator({**schema, "anyOf": [{"$ref": f"#/$defs/{name}"}]})
             for name in ("call", "greeting", "answer")}
    kind = "answer"
    for line in lines:
        value = json.loads(line[2:])
        if line.startswith("> "):
            errors, kind = kinds["call"].errors(value), "answer"
            if value["call"] == "hello":
                kind = "greeting"
        else:
            errors = kinds[kind].errors(value)
        if errors:
            yield f"{line[:200]}: {'; '.join(errors)}"


def differences(there, lines):
    """The calls are the same; an engine may have learned to answer in other words."""
    return [f"{a[:200]}: now {b[:200]}" for a, b in zip(there, lines)
            if a != b and not b.startswith("< ")] + ([] if len(there) == len(lines) else ["its length"])


@pytest.fixture(scope="module")
def schema():
    with open(os.path.join(ROOT, "sim/engines/protocol/protocol.schema.json"), encoding="utf-8") as f:
        return json.load(f)


@pytest.mark.slow
def test_a_real_exchange_fits_the_schema(schema):
    check_none(misfits(schema, exchange(SHOWN) + exchange(MORE)))


def test_an_exchange_about_threads_fits_the_schema(t, schema):
    text = 'tolerant\n' + RACE + 'preempt n2 pick 7\npreempt n3 at "a:1" in "f" before "g()"\n'
    run_race(t, options=("--engine-log", "log"), text=text).expect(0)
    assert all(word in t.read("log") for word in ('"preempted"', '"no_place"', '"proceed"'))
    check_none(misfits(schema, t.lines("log")))


@pytest.mark.slow
def test_it_has_all_that_a_small_engine_is_asked():
    lines = exchange(SHOWN) + exchange(MORE)
    said = {json.loads(line[2:])["call"] for line in lines if line.startswith("> ")}
    assert said >= {"hello", "start", "stop", "receive", "timer", "written", "propose"}


def test_what_is_broken_does_not_fit(schema):
    broken = ['> {"call":"dance","node":"n1","now":0}', '> {"call":"timer","node":"n1","now":0}',
              '< {"role":"king"}', '< {"do":[{"do":"append","index":1}]}', '< {"commit":-1}',
              '< {"do":[{"do":"compact","last":"3"}]}']
    check_none(line for line in broken if not list(misfits(schema, [line])))


@pytest.mark.slow
def test_the_manual_shows_a_real_exchange(schema):
    shown = exchange(SHOWN)
    lines = [re.sub(r'("raw":"[^"]{4})[^"]+"', r'\1…"', line) for line in shown]
    if os.environ.get("BLESS"):
        with open(EXAMPLE, "w", encoding="utf-8") as f:
            f.writelines(line + "\n" for line in lines)
    with open(EXAMPLE, encoding="utf-8") as f:
        there = f.read().splitlines()
    check_none(differences(there, lines) + list(misfits(schema, there)))
