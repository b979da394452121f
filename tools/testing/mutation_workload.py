"""The commands whose output shows whether a mutant changes behavior.  They assert nothing."""

import json
import random
import re
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
RANDOM_RUNS, PROBED_RUNS, RECORDINGS, SHRUNK_RUNS = 400, 60, 60, 12
LOGS = ("etcd", "hashicorp-consul", "hashicorp-nomad", "hashicorp-vault", "kraft")
SEARCHED_BUGS = (
    "lease_ignores_drift", "transfer_never_ends", "vote_twice", "snapshot_old_config", "no_noop",
    "read_unconfirmed", "two_changes", "reply_before_durable", "no_dedupe", "commit_past_match",
)
STALLING_BUGS = ("transfer_never_ends", "quorum_heard_once", "pre_vote_never_learns", "no_noop")
MISTAKES = ("no vote", "no timer", "no heartbeat timer", "entries wait")
OPTIONS = (
    "pre_vote on", "check_quorum on", "latency 90ms", "snapshot_every 2", "disk_latency 40ms",
)
WRITE = 'propose leader "add 1"'
COMMANDS = (
    "cut {a} -> {b}", "cut {a} <-> {b}", "isolate {a}", "hold {a} -> {b}", "crash {a}", "pause {a}",
    "hold disk {a}", "disk {a} full", "disk {a} slow 300ms", "fail app {a}", "restart {a}", "heal",
    "timeout {a}", "timeout {a}\nsettle", "heartbeat {a}", "deliver 2", "drop all", "settle",
    "advance 400ms", "add n6", "add n6 learner", "remove {a}", "reconfigure {a} {b} n6",
    "snapshot {a}", "crash {a}\nrestart {a}", WRITE, f"{WRITE}\nsettle",
    f"repeat 9\n{WRITE}\nend\nsettle",
)
REQUESTS = (
    'request ada "add 1"', 'propose {a} "add 1"', 'read {a} "get"', "transfer n1 -> {a}", "add n6",
    "remove {a}",
)
GOALS = (
    "leader", "{a} leader", "{a} follower", "not n1 leader", "{a} follows {b}", "{a} term 9",
    "{a} commit at least 3", "{a} applied at least 2", "{a} durable 3", '{a} state "2"',
    "all applied equal", "logs equal", "{a} config {a} {b} n6", "it ok", "it ok", "it ok",
)
PROBES = (
    'request client_z "add 1" as probe\nawait probe ok within 1min',
    "await all applied equal within 1min",
    'read n1 "get" as probe\nawait not probe pending within 5s',
    "await not n1 leader within 5s",
)
# An engine that prints its argument and ends at the first election timeout.
DYING_ENGINE = """while read -r line; do case $line in
*'"hello"'*) echo '{"protocol": 1, "cannot": [], "name": "dying", "messages": {}, "can": []}' ;;
*'"start"'*) echo '{"do": [{"do": "timer", "timer": "election"}], "role": "follower", "term": 0}' ;;
*'"timer"'*) cat "$1" >&2; exit 1 ;;
*) echo '{"do": []}' ;;
esac; done
"""
STACKS = (
    'starting\nTraceback (most recent call last):\n  File "/s/node.py", line 3, in f\nKeyError: 7',
    "a log line\npanic: no term 5\n\ngoroutine 1 [running]:\nmain.step(0x1)\n\t/s/step.go:12 +0x5d",
    "thread 'main' panicked at src/node.rs:4:9:\nno entry 3\nnote: run with a backtrace",
    "Exception in thread main java.lang.Error: n2\n\tat java.util.List.get(List.java:4)\n"
    "\tat mine.Node.step(Node.java:31)",
    "node: node.c:8: step: Assertion `index > 0' failed.\nshutting down",
)


def random_scenario(rng: random.Random, bugs: list[str], probed: bool) -> str:
    """Random commands and one condition, which often fails."""
    size = rng.choice([3, 3, 5])
    lines = [f"cluster {size}", "spare n6", "tolerant"]
    lines += [f"option {option}" for option in OPTIONS if rng.randrange(5) == 0]
    lines += [f"bug {bug}" for bug in rng.sample(bugs, rng.choice([0, 0, min(len(bugs), 8)]))]
    lines += ["preset elected n1"] * min(rng.randrange(5), 1)
    lines += rng.choices(COMMANDS, k=rng.randint(1, 7))
    goal = rng.choice(GOALS)
    ending = rng.choice([f"await {goal} within 1s", f"settle\nexpect {goal}", f"expect {goal}"])
    lines += [rng.choice(PROBES)] if probed else [f"{rng.choice(REQUESTS)} as it", ending]
    pairs = (rng.sample(range(1, size + 1), 2) for _ in lines)
    return "".join(
        line.format(a=f"n{a}", b=f"n{b}") + "\n" for line, (a, b) in zip(lines, pairs, strict=True)
    ).replace("n6", f"n{size + 1}")


def write_recordings(folder: Path, program: Path) -> None:
    """Writes some of the random runs as their servers would record them."""
    scenarios = [f"random/{i}.scenario" for i in range(RECORDINGS)]
    subprocess.run([program, "run", *scenarios], cwd=folder, capture_output=True, check=False)
    kinds = "term vote role append truncate commit apply send deliver crash restart"
    hidden = {"section", "line", "cause", "causes", "state", "why", "ignored"}
    for path in sorted(folder.glob("out/json/**/*.jsonl")):
        header, *events, _ = map(json.loads, path.read_text("utf-8").splitlines())
        lines = [{key: header[key] for key in ("format", "nodes")}]
        for event in (event for event in events if event["kind"] in kinds.split()):
            lines.append({k: v for k, v in event.items() if k not in hidden} | {"seq": len(lines)})
        text = "".join(json.dumps(line) + "\n" for line in lines)
        (folder / "recorded" / path.name).write_text(text, "utf-8")


def write_inputs(folder: Path, program: Path) -> None:
    """Writes the files that the commands read."""
    texts = {"dying.sh": DYING_ENGINE, "timeout.scenario": "cluster 3\ntimeout n1\n"}
    texts |= {"write.scenario": f"cluster 3\n{PROBES[0]}\n{PROBES[1]}\n"}
    texts |= {f"stack{i}": f"{stack}\n" for i, stack in enumerate(STACKS)}
    bugs = set()
    for path in (ROOT / "scenarios/bugs").glob("*.scenario"):
        text = path.read_text("utf-8")
        bugs |= set(re.findall(r"(?m)^bug (\w+)", text))
        texts[f"bugs/{path.name}"] = re.sub(r"(?m)^\s*expect .*", "", text)
    rng = random.Random(2)
    for i in range(RANDOM_RUNS):
        texts[f"random/{i}.scenario"] = random_scenario(rng, sorted(bugs), probed=False)
    for i in range(PROBED_RUNS):
        texts[f"probed/{i}.scenario"] = random_scenario(rng, list(STALLING_BUGS), probed=True)
    for name in ("bugs", "random", "probed", "recorded"):
        (folder / name).mkdir(parents=True)
    for name, text in texts.items():
        (folder / name).write_text(text, "utf-8")
    write_recordings(folder, program)


def commands(inputs: Path, build: Path) -> dict[str, list[list[str]]]:
    """The commands that exercise each part of the program.  A command may begin with MISTAKE=…."""
    catalogue = f"{ROOT}/scenarios"
    run = ["run", "-j1", "--no-trace", "--keep-going"]
    classify = ["conformance", "-j1", "--json", "--seeds", "none", "--scenarios"]
    searches = [["fuzz", "-j1", "--seeds", "1..40", "--bug", bug] for bug in SEARCHED_BUGS]
    reports = [
        [*run, f"{inputs}/random", f"{inputs}/bugs"],
        ["check", *sorted(map(str, inputs.glob("recorded/*")))],
        [*run, "--option", "pre_vote=on", "--bug", "no_noop", catalogue],
    ]
    logs = [sorted(map(str, ROOT.glob(f"tests/logs/captured/{name}-*"))) for name in LOGS]
    orders = ["run", "-j1", "--no-trace", "--every-order", "--max-states", "200", "--crashes", "1"]
    dying = [f"sh {inputs}/dying.sh {inputs}/stack{i}" for i in range(len(STACKS))]
    mistaken = [*classify, f"{inputs}/write.scenario", f"{build}/tests/mistaken.so"]
    return {
        "checkers": [*reports, [*orders, f"{catalogue}/log"], *searches],
        "verdicts": [
            *([*classify, f"{inputs}/{name}", "native"] for name in ("probed", "bugs", "random")),
            [*classify, f"{inputs}/timeout.scenario", *dying],
            *([f"MISTAKE={mistake}", *mistaken] for mistake in MISTAKES),
            *searches,
            ["fuzz", "-j1", "--seeds", "1..1000"],
        ],
        "shrinker": [
            *(["shrink", f"{inputs}/random/{i}.scenario"] for i in range(SHRUNK_RUNS)),
            *searches,
        ],
        "waiting": [*reports, *(["import", *files] for files in logs)],
    }
