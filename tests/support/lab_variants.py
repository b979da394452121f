"""Writes the lab's stand-in in each skeleton layout, and builds it with the printed commands."""
import json
import shutil
import subprocess
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, check

STAND_IN = Path(ROOT, "tests/engines/lab_stand_in")
FIRST = f"{ROOT}/sim/engines/new/first.scenario"
VOTE = f"{ROOT}/scenarios/elections/vote_survives_a_crash.scenario"
SNAPSHOTS = f"{ROOT}/scenarios/snapshots/leaders_snapshot.scenario"


def replaced(files, *pairs):
    for old, new in pairs:
        check(any(old in text for text in files.values()), f"the stand-in has no {old!r}")
        files = {name: text.replace(old, new) for name, text in files.items()}
    return files


def layout(year):
    """Returns the files below src/, by path."""
    if not shutil.which("go"):
        pytest.skip("Go is not installed")
    files = {str(path.relative_to(STAND_IN)): path.read_text()
             for path in STAND_IN.rglob("*") if path.is_file()}
    if year == 2026:
        files["labrpc/hook.go"] = ("package labrpc\nfunc (*ClientEnd) SetCall("
                                   "func(string, string, []byte) ([]byte, bool)) {}\n")
        files["raft1/proxy.go"] = ('package raft\nimport "example.invalid/absent"\n'
                                   "type proxy struct{ absent.Process }\n")
    if year <= 2024:
        del files["tester1/must_not_run.go"]
        files = replaced(
            files, ('"6.5840/raftapi"', ""), ('"6.5840/tester1"', ""), ("raftapi.Peer", "*Raft"),
            ('tester.Annotate("election")', ""), ("raftapi.", ""), ("tester.", ""),
            ("package raftapi", "package raft"), ("package tester", "package raft"),
            ("Save(", "SaveStateAndSnapshot("), ("6.5840", "6.824"), ("go 1.22", "go 1.15"))
        files = {f"raft/{Path(name).name}" if "package raft" in text else name: text
                 for name, text in files.items()}
    return files


def write(t, folder, files):
    for name, text in files.items():
        t.write(f"{folder}/src/{name}", text)
    return folder


def new(t, source, name, *options, **more):
    return t.wavetank("new", "--engine", "lab", "--from", source, *options, name, **more)


def paste(t, printed, count):
    """Runs the first `count` printed commands in a shell."""
    return shell(t, ["set -e", *printed.out.split("next:\n")[1].splitlines()[:count]])


def shell(t, commands):
    script = "\n".join(['program=$1; wavetank() { "$program" "$@"; }', *commands])
    return subprocess.run(["bash", "-c", script, "bash", PROGRAM], cwd=t.folder, text=True,
                          capture_output=True, env=t.environment(), check=False)


def build(t, source, name, *options):
    done = paste(t, new(t, source, name, *options).expect(0), 2)
    check(done.returncode == 0 and "may differ" not in done.stdout, done.stdout + done.stderr)
    return t.path(f"{name}/engine")


def judge(t, engines, scenarios, fault="", code=0, seeds="none"):
    """Returns the engines' results of `conformance`."""
    chosen = [word for path in scenarios for word in ("--scenarios", path)]
    done = t.wavetank("conformance", "--json", "--seeds", seeds, *chosen, *engines,
                      env={"FAULT": fault}).expect(code)
    return json.loads(done.out)["engines"]
