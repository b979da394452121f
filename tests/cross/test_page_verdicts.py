"""The playground gives a scenario the verdict and the report of `wavetank run`."""

import json
import random
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from build_folder import BUILD, ROOT
from harness import check_none

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("planted_bugs")]

WASM = BUILD / "tools/wavetank/page/wavetank.wasm"
BUNDLED = sorted(Path(ROOT, "scenarios").rglob("*.scenario"))
STEP = re.compile(r" *(elect|settle|heal|heartbeat|timeout|crash|restart|partition|deliver)\b")
IDLE_LINES = ['propose n3 "add 1"', "hold n2 -> n3", "disk n2 fail", "resume n1", "heal"]


def compare(t, files):
    """Returns the page's answers."""
    if not (WASM.exists() and shutil.which("node")):
        pytest.skip("it needs Node.js, and Wavetank as WebAssembly")
    script = Path(__file__).with_name("page_verdicts.mjs")
    printed = subprocess.check_output(["node", script, WASM, *files], cwd=t.folder, text=True)
    answers = [json.loads(line) for line in printed.splitlines()]
    reports = t.wavetank("run", "--quiet", "--verbose", *files).out
    differences = []
    for answer in answers:
        name = Path(answer["file"]).stem + "@" * bool(answer["combination"]) + answer["combination"]
        trace = f"out/json/{name}.trace.jsonl"
        end = json.loads(t.lines(trace)[-1]) if t.exists(trace) else {"result": "mistakes"}
        if (answer["result"], answer.get("why")) != (end["result"], end.get("why")):
            differences.append(f"{name}: {answer['result']}, {answer.get('why')}, and not {end}")
        report = answer.get("report", "").replace("page.scenario", answer["file"])
        if end["result"] not in ("passed", "mistakes") and not (report and report in reports):
            differences.append(f"{name}: `run` does not print this report:\n{report}")
    check_none(differences)
    return answers


def test_the_bundled_scenarios_pass_in_both(t):
    files = [t.write(f"s{i}.scenario", path.read_text("utf-8")) for i, path in enumerate(BUNDLED)]
    answers = compare(t, files)
    assert len(answers) > 200 and {answer["result"] for answer in answers} == {"passed"}


def spoil(text, chance):
    """Leaves a step out, or adds one that may have no effect."""
    lines = text.splitlines()
    at = chance.choice([i for i, line in enumerate(lines) if STEP.match(line)])
    lines[at : at + 1] = chance.choice([[], [], [lines[at], chance.choice(IDLE_LINES)]])
    return "\n".join(lines) + "\n"


def test_spoiled_scenarios_fail_alike_in_both(t):
    chance = random.Random(1)
    texts = [path.read_text("utf-8") for path in BUNDLED]
    texts = [x for x in texts if any(map(STEP.match, x.splitlines())) and "\nload " not in x]
    spoiled = [spoil(text, chance) for text in chance.sample(texts, 150)]
    answers = compare(t, [t.write(f"s{i}.scenario", text) for i, text in enumerate(spoiled)])
    failed = [answer for answer in answers if answer["result"] not in ("passed", "mistakes")]
    assert len(failed) >= 100 and sum("idle" in answer for answer in failed) >= 5


def test_the_causes_and_the_shortest_form_are_those_of_run(t, monkeypatch):
    monkeypatch.setenv("RERUNS", "1")
    examples = Path(ROOT, "docs/examples")
    names = ["stale_read.scenario", "stuck.scenario"]
    files = [t.write(name, (examples / name).read_text("utf-8")) for name in names]
    stale, stuck = compare(t, files)
    assert stale["causes"] == "It fails in the same way with only 1 of its 5 faults: line 21.\n"
    assert "Shortest form" in stale["rerun"] and stuck["causes"] in stuck["rerun"]
    for answer in stale, stuck:
        report = answer["rerun"].replace("page.scenario", answer["file"])
        t.wavetank("run", "--verbose", answer["file"]).expect(1, out=report)
