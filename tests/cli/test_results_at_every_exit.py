"""Once the options are read, every exit leaves the JUnit, TAP or JSON that was asked for."""

import json
import os
import signal
import subprocess
import time
from pathlib import Path
from xml.etree import ElementTree

import pytest
from build_folder import PROGRAM
from program_help import options, subcommands

GOOD = "cluster 3\nelect n1\n"
EARLY_EXITS = [
    "run --engine ./no_start.sh x.scenario",
    "run --seed x x.scenario",
    "run --bug nothing x.scenario",
    "run --features missing x.scenario",
    "run --bless x.scenario",
    "run",
    "fuzz --engine ./no_start.sh",
    "fuzz --known missing",
    "fuzz --merge missing",
    "fuzz missing.scenario",
    "conformance",
    "conformance native --scenarios missing",
    "shrink x.scenario",
    "diff x.scenario missing.scenario",
    "import missing.log",
]


def prepare(t):
    t.write("x.scenario", GOOD)
    Path(t.path(t.write("no_start.sh", "#!/bin/sh\nexit 1\n"))).chmod(0o755)
    t.wavetank("run", "--junit", "r.xml", "x.scenario").expect(0)
    assert not errors(t)


def errors(t):
    return ElementTree.parse(t.path("r.xml")).findall(".//error")


def takes(subcommand, option):
    return option in [o.name for o in options(subcommand)]


@pytest.mark.slow
@pytest.mark.parametrize("command", EARLY_EXITS)
def test_an_early_exit_is_an_error_in_each_form(t, command):
    prepare(t)
    words = command.split()
    code = t.wavetank(*words).code
    assert code in (2, 4)
    lines = t.wavetank(*words, "--json").expect(code).out.splitlines()
    assert [json.loads(line)["exit_code"] for line in lines][-1] == code
    assert json.loads(lines[0])["message"]
    if takes(words[0], "--junit"):
        t.wavetank(*words, "--junit", "r.xml").expect(code)
        (error,) = errors(t)
        assert "has not ended" not in error.get("message")
    if takes(words[0], "--tap"):
        t.wavetank(*words, "--tap").expect(code, out="1..1\nnot ok 1")
        assert json.loads(lines[-1])["kind"] == "summary"


def test_the_list_has_each_subcommand_with_such_an_option():
    with_results = {name for name in subcommands() if takes(name, "--json")}
    assert with_results == {command.split()[0] for command in EARLY_EXITS}


@pytest.mark.slow
def test_a_killed_command_leaves_no_green_file(t):
    prepare(t)
    command = [PROGRAM, "fuzz", "--for", "60s", "-j1", "--junit", "r.xml"]
    with subprocess.Popen(command, cwd=t.folder, start_new_session=True) as search:
        while not errors(t) and search.poll() is None:
            time.sleep(0.01)
        os.killpg(search.pid, signal.SIGKILL)
    assert errors(t)


def test_a_forgotten_name_costs_no_other_file(t):
    prepare(t)
    t.wavetank("conformance", "--junit", "./no_start.sh").expect(2)
    assert t.read("no_start.sh") == "#!/bin/sh\nexit 1\n"


@pytest.mark.slow
@pytest.mark.parametrize("command", ["run x.scenario", "fuzz --seeds 1..1"])
def test_the_suite_is_named_after_the_engine(t, command):
    prepare(t)
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    for engine, name in (("native", "wavetank"), ("python3 mine/main.py", "mine")):
        t.wavetank(*command.split(), "--engine", engine, "--junit", "r.xml").expect(0)
        assert ElementTree.parse(t.path("r.xml")).getroot().get("name") == name
