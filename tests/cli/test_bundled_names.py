"""`--engine etcd` runs the bundled adapter, or says how to get it."""

import json
import os
import shutil
import sys
from pathlib import Path

import line_library
import pytest
from build_folder import PROGRAM, ROOT

TEMPLATE = Path(ROOT, "sim/engines/new/python/main.py")
SCENARIO = "cluster 3\nelect n1\nexpect n1 leader\n"


@pytest.fixture
def run(t):
    """Runs a copy of the program, which has only the adapters that the test puts beside it."""
    os.makedirs(t.path("my build/engines"))
    os.makedirs(t.path("bin"))
    program = shutil.copy(PROGRAM, t.path("my build"))
    t.scenario("x.scenario", SCENARIO)
    environment = {"PATH": t.path("bin")}
    return lambda *args, **env: t.wavetank(*args, program=program, env=environment | env)


def write_program(t, path, body):
    os.chmod(t.path(t.write(path, f"#!/bin/sh\n{body}\n")), 0o755)


def write_adapter(t, path):
    """It leaves the file `started` with its own path."""
    start = f"echo '{path}' >'{t.path('started')}'; exec '{sys.executable}' '{TEMPLATE}'"
    write_program(t, path, start)


def test_a_name_selects_the_adapter_beside_the_program(t, run):
    write_adapter(t, "my build/engines/etcd")
    run("run", "--engine", "etcd", "x.scenario").expect(0, out="1 passed")
    assert t.read("started") == "my build/engines/etcd\n"


def test_the_name_of_a_library_in_java_starts_java(t, run):
    arguments = t.path(t.write("my build/engines/microraft/engine", ""))
    write_program(t, "bin/java", f'[ "$*" = "@{arguments}" ] && exec {sys.executable} {TEMPLATE}')
    run("run", "--engine", "microraft", "x.scenario").expect(0, out="1 passed")


@pytest.mark.parametrize("name", ["etcd", "hashicorp", "craft", "tikv", "openraft", "microraft"])
def test_an_adapter_that_is_not_built_says_how_to_build_it(run, name):
    for engine in (name, f"build/engines/{name}"):
        result = run("run", "--engine", engine, "x.scenario")
        result.expect(2, err=f"run `./tools/engines {name}`", not_err="has it been built?")


def test_a_name_never_starts_a_program_on_the_path(t, run):
    write_adapter(t, "bin/etcd")
    run("run", "--engine", "etcd", "x.scenario").expect(2, err="run `./tools/engines etcd`")
    assert not t.exists("started")
    write_adapter(t, "my build/engines/etcd")
    run("run", "--engine", "etcd", "x.scenario").expect(0)
    assert t.read("started") == "my build/engines/etcd\n"
    run("run", "--engine", "bin/etcd", "x.scenario").expect(0)
    assert t.read("started") == "bin/etcd\n"


def test_a_path_without_its_ending_gets_the_whole_path(t, run):
    plugin = t.path(t.write("my build/engines/craft.so", ""))
    run("run", "--engine", "./craft", "x.scenario").expect(2, err=f"--engine '{plugin}'")


def test_a_users_own_program_with_such_a_name_keeps_its_hint(t, run):
    write_adapter(t, "my build/engines/etcd")
    write_program(t, "etcd", "exit 1")
    result = run("run", "--engine", "./etcd", "x.scenario")
    result.expect(2, err="type the command by itself", not_err="bundled")


@pytest.mark.slow
def test_a_page_is_stale_when_the_named_adapter_has_changed(t, run):
    write_adapter(t, "my build/engines/etcd")
    docs = "docs", "--engine", "etcd", "--features", f"{ROOT}/features", "x.scenario"
    run(*docs).expect(0)
    run(*docs, "--check").expect(0)
    write_program(t, "my build/engines/etcd", f"exec '{sys.executable}' '{TEMPLATE}'")
    run(*docs, "--check").expect(1)


def write_both_builds(t):
    """Returns the environment of the shared library, which notes its use in the file `loaded`."""
    write_adapter(t, "my build/engines/etcd")
    line_library.build(t)
    shutil.move(t.path(line_library.LIBRARY), t.path("my build/engines/etcd.so"))
    return {"RELAY_ENGINE": line_library.TEMPLATE}


def search(run, engine, *options, **env):
    done = run("fuzz", "--json", "-j1", "--seeds=4..5", "--engine", engine, *options, **env)
    summary = json.loads(done.expect(0).out)
    return [summary[key] for key in ("runs", "commands", "events")]


@pytest.mark.slow
def test_a_search_calls_the_shared_library_of_a_name_unless_it_is_logged(t, run):
    relay = write_both_builds(t)
    by_path = search(run, "my build/engines/etcd", **relay)
    assert search(run, "etcd", "--engine-log=calls", **relay) == by_path
    assert not t.exists("loaded")
    assert search(run, "etcd", **relay) == by_path
    assert t.read("loaded") == "worker\n"


@pytest.mark.slow
def test_a_shared_library_that_is_older_than_its_program_is_not_called(t, run):
    relay = write_both_builds(t)
    os.utime(t.path("my build/engines/etcd.so"), (0, 0))
    search(run, "etcd", **relay)
    assert not t.exists("loaded")


@pytest.mark.slow
def test_the_program_has_the_last_word_on_a_failure_of_the_shared_library(t, run):
    relay = write_both_builds(t) | {"RELAY_FAULT": "panic", "RELAY_AT": line_library.RARE}
    run("fuzz", "--seeds=4..4", "--engine", "etcd", **relay).expect(1, out="not repeatable")
    assert "host" not in t.read("loaded")


@pytest.mark.slow
def test_a_test_runner_names_the_shared_library_of_its_program(t, run):
    relay = write_both_builds(t)
    library = t.path("my build/engines/etcd.so")
    search(run, "my build/engines/etcd", WAVETANK_ENGINE_LIBRARY=library, **relay)
    assert t.read("loaded") == "worker\n"
