"""Every command or option that Wavetank suggests works when it is pasted into a shell."""

import json
import os
import re
import shlex
import subprocess

import pytest
from harness import PROGRAM, Result, check, needs_bugs

NAMES = [
    "my $(touch expanded) `x` *",
    'it\'s "a" \\ b; c & d',
    "-dash and blank",
    "a,b größe 100%",
    "tab\tnewline\nescape\x1b%s",
    os.fsdecode(b"latin \xe9"),
]
FAILING = "cluster 3\nelect n1\nexpect n2 leader\n"
UNNAMED = "2025-03-01T02:30:0{}.000Z [INFO]  raft: {}\n"


def paste(t, command, **env):
    """The harness shows the program as `wavetank`, so the shell needs it by that name."""
    script = f'wavetank() {{ {shlex.quote(PROGRAM)} "$@"; }}\n{command}'
    done = subprocess.run(
        ["sh", "-c", script],
        cwd=t.folder,
        env=t.environment(**env),
        input=b"q\n",
        capture_output=True,
        check=False,
    )
    check(not t.exists("expanded"), f"the shell has expanded a name in: {command}")
    out, err = (stream.decode(errors="replace") for stream in (done.stdout, done.stderr))
    return Result([command], done.returncode, out, err, 0)


def suggestions(pattern, text, count):
    found = re.findall(pattern, text, re.MULTILINE)
    check(len(found) == count, f"{found} in:\n{text}")
    return found


def scenario(t, name):
    return t.write(f"{name}.scenario", f'scenario "x"\n{FAILING}')


@pytest.mark.slow
def test_the_next_steps_after_a_failed_run(t):
    for name in NAMES:
        scenario(t, name)
        for options, columns in ((["--out", name], None), (["--no-trace"], "40")):
            run = t.wavetank("run", "-v", *options, "--", f"{name}.scenario",
                             env={"COLUMNS": columns})
            steps = run.expect(1).out.split("What next")[1]
            pattern = r"^  (?:show the state|open the debugger|draw it) +((?:.*\\\n)*.*)"
            for command in suggestions(pattern, steps, 3):
                done = paste(t, command)
                check(done.code in (0, 1) and done.out and not done.err, done.story())


@pytest.mark.slow
def test_a_file_in_place_of_the_subcommand(t):
    for name in [*NAMES, "long name " * 20]:
        hint = t.wavetank(scenario(t, name)).expect(2).err
        paste(t, *suggestions(r"^ += (.*)", hint, 1)).expect(1, out="1 failed")


@pytest.mark.slow
def test_a_new_scenario_or_engine(t):
    for name in NAMES:
        out = t.wavetank("new", "--", f"{name}/first").expect(0).out
        paste(t, *suggestions(r"^run it: (.*)", out, 1)).expect(0, out="1 passed")
        out = t.wavetank("new", "--engine", "python", "--", f"{name}/mine").expect(0).out
        paste(t, suggestions(r"^    (cd .*)", out, 1)[0] + " && ls main.py").expect(0)


@pytest.mark.slow
@pytest.mark.long
def test_a_finding_of_a_search(t):
    needs_bugs(t)
    for name in NAMES:
        search = ["--bug", "vote_twice", "--seeds", "1..20"]
        out = t.wavetank("fuzz", *search, "--found", name).expect(1).out
        paste(t, re.search(r"wavetank run .*", out)[0]).expect(1, out=" violated")


@pytest.mark.slow
def test_a_cause_of_conformance(t):
    for name in NAMES:
        options = ["--seeds", "none", "--scenarios", scenario(t, name)]
        out = t.wavetank("conformance", "native", *options, "--out", name).out
        paste(t, re.search(r"wavetank run .*", out)[0]).expect(1, out="1 failed")


@pytest.mark.slow
def test_the_next_steps_after_import_and_check(t):
    t.write("s.log", "".join(UNNAMED.format(1, f"{x} became leader at term 2") for x in "ab"))
    for name in NAMES:
        out = t.wavetank("import", "s.log", "--out", f"{name}.trace.jsonl").expect(0).out
        render, judge = suggestions(r"^  (wavetank .*)", out, 2)
        paste(t, render).expect(0, out=".svg")
        hint = paste(t, judge).expect(1).err
        (commands,) = suggestions(r"= (.*), then f: what led to it; (.*): draw it$", hint, 1)
        for command in commands:
            paste(t, command).expect(0)


@pytest.mark.slow
def test_the_server_options_of_import(t):
    address = 'entering follower state: follower="Node at 10.0.0.{}:8300 [Follower]"'
    timeout = UNNAMED.format(1, "heartbeat timeout reached, starting election")
    follows = UNNAMED.format(2, address.format(1) + " leader-address=10.0.0.2:8300")
    won = UNNAMED.format(2, "election won: term=4 tally=2")
    mixed = "".join(UNNAMED.format(0, address.format(i)) for i in (1, 2)) + won
    for name in NAMES:
        apart, together = f"{name} 1", f"{name} 2"
        t.write(f"{apart}/x.log", timeout)
        t.write(f"{apart}/y.log", follows)
        t.write(f"{together}/x.log", mixed)
        warnings = json.loads(t.wavetank("import", "--json", "--", apart).expect(0).out)["warnings"]
        refusal = t.wavetank("import", "--", together).expect(2).err
        for folder, text, code in ((apart, "\n".join(warnings), 0), (together, refusal, 2)):
            (option,) = suggestions(r"--server .*", text, 1)
            for columns in (None, "40"):
                shown = t.wavetank("import", "--", folder, env={"COLUMNS": columns}).expect(code)
                out = shown.out + shown.err
                check(option.split(" ", 1)[1] + "\n" in out, f"{option} is not whole in:\n{out}")
            done = paste(t, f'wavetank import {option} -- "$LOGS"', LOGS=folder)
            done.expect(0, out="\n  NAME", not_out="--server")
