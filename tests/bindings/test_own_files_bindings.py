"""The folder, the syncs and `stored` of the bindings for Java, Python and Rust."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from harness import ROOT

TINY, SDK = f"{ROOT}/tests/engines/own_files/tiny", f"{ROOT}/sim/engines/sdk"
RESTARTS = "cluster 1\nrepeat 8\ntimeout n1\nsettle\ncrash n1\nrestart n1\nend\nexpect n1 term 8\n"
HELD_DISK = """cluster 2
hold disk n1
timeout n1
expect sent n1 -> n2 Ping 1 times
release disk n1
expect sent n1 -> n2 Ping 2 times
"""
FAILED_SYNC = """cluster 1
timeout n1
crash n1
restart n1
disk n1 error write
timeout n1
expect n1 crashed
restart n1
timeout n1
expect n1 leader
"""


def compile_with(t, *command):
    if not shutil.which(command[0]):
        pytest.skip(f"{command[0]} is not installed")
    subprocess.run(command, cwd=t.folder, check=True)


def run(t, engine, script, **env):
    t.scenario("x.scenario", 'option modes "files"\n' + script)
    return t.wavetank("run", "--engine", engine, "x.scenario", env=env)


def check_calls_are_refused(t, engine, **env):
    t.scenario("x.scenario", 'option modes "files"\ncluster 1\ntimeout n1\n')
    t.wavetank("run", "--engine", engine, "--engine-log", "calls", "x.scenario", env=env).expect(0)
    command = [*engine.split(), "--calls", "calls"]
    done = subprocess.run(
        command, cwd=t.folder, env=t.environment(**env), capture_output=True, text=True, check=False
    )
    assert done.returncode and "--calls cannot replay a run with own files" in done.stderr


def check_engine(t, engine, **env):
    check_calls_are_refused(t, engine, **env)
    check_syncs(t, engine, **env)


def check_syncs(t, engine, **env):
    for script in (RESTARTS, HELD_DISK, FAILED_SYNC):
        run(t, engine, script, **env).expect(0, out="1 passed")
    run(t, engine, RESTARTS, NO_SYNC="1", **env).expect(
        1, out=["Committed stays", 'Its file "log" was unsynced since']
    )
    errors = RESTARTS.replace("timeout", "disk n1 error write\ntimeout")
    run(t, engine, errors, RETRY="write", **env).expect(0, out="1 passed")
    if sys.platform == "linux":
        run(t, engine, errors, RETRY="sync", **env).expect(1, out="Committed stays")


@pytest.mark.slow
def test_python(t):
    check_engine(t, f"python3 -S {TINY}/tiny.py", PYTHONPATH=f"{SDK}/python")


@pytest.mark.slow
@pytest.mark.parametrize(
    "opening",
    [
        'open(os.open(self.path, FLAGS), "ab", buffering=0)',
        'os.fdopen(os.open(self.path, FLAGS), "ab")',
        'open(self.path, "a", opener=lambda path, _: os.open(path, FLAGS))',
    ],
)
def test_python_sees_a_file_object_write_with_o_sync(t, opening):
    source = Path(TINY, "tiny.py").read_text("utf-8")
    source = source.replace('open(self.path, "ab", buffering=0)', opening)
    if '"ab"' not in opening:
        source = source.replace('file.write(b"x")', 'file.write("x")')
    for flag, code in ("os.O_SYNC", 0), ("os.O_DSYNC", 0), ("0", 1):
        flags = f"os.O_WRONLY | os.O_CREAT | os.O_APPEND | {flag}"
        t.write("tiny.py", source.replace("FLAGS", flags))
        run(t, "python3 -S tiny.py", RESTARTS, NO_SYNC="1", PYTHONPATH=f"{SDK}/python").expect(code)


@pytest.mark.slow
@pytest.mark.long
def test_java(t):
    binding = f"{SDK}/java/src/main/java"
    compile_with(t, "javac", "-d", ".", "-sourcepath", binding, f"{TINY}/Tiny.java")
    check_engine(t, "java Tiny")


@pytest.mark.slow
@pytest.mark.long
def test_rust_as_a_program_and_as_a_shared_library(t):
    rustc = ("rustc", "--edition=2024", "-L.")
    compile_with(t, *rustc, "--crate-type=lib", "--crate-name=wavetank", f"{SDK}/rust/src/lib.rs")
    for kind in ("bin", "cdylib"):
        compile_with(t, *rustc, "--extern=wavetank", f"--crate-type={kind}", f"{TINY}/tiny.rs")
    check_engine(t, "./tiny")
    [library] = (name for name in ("libtiny.so", "libtiny.dylib") if t.exists(name))
    check_syncs(t, f"./{library}")
    # One loaded library serves runs with and without a folder in turn.
    t.scenario("y.scenario", "cluster 1\nexpect n1 term 0\n")
    t.scenario("x.scenario", 'option modes "files"\n' + RESTARTS)
    options = "--scenarios", "x.scenario", "--scenarios", "y.scenario", "--seeds", "none", "-j1"
    t.wavetank("conformance", f"./{library}", *options).expect(0, out="2 scenarios")
