"""Commands, expectations and violations have typed fields, and traces without them still work."""

import json
import re
from pathlib import Path

import pytest
from harness import ROOT, check, needs_bugs

TRACE = "out/json/x.trace.jsonl"
TYPED = {
    "command": ("verb", "on", "request", "messages", "subject", "about", "wanted"),
    "expect": ("subjects", "about", "wanted", "found"),
    "violation": ("rule", "one_index", "other_index"),
    "note": ("skipped",),
}
ELECTED = 'cluster 3; preset elected n1; propose n1 "add 1" as w; '


def run(t, script):
    return t.wavetank("run", t.write("x.scenario", script.replace("; ", "\n") + "\n"))


def last_fields(t, kind):
    event = [e for e in map(json.loads, t.lines(TRACE)) if e.get("kind") == kind][-1]
    return {name: event[name] for name in TYPED[kind] if name in event}


def remove_typed_fields(t):
    """Makes the trace look like one of 0.2.0."""
    lines = ""
    for line in map(json.loads, t.lines(TRACE)):
        typed = TYPED.get(line.get("kind"), ())
        kept = {name: value for name, value in line.items() if name not in typed}
        lines += json.dumps(kept, separators=(",", ":")) + "\n"
    t.write(TRACE, lines)


def test_a_command_has_its_verb_and_resolved_nodes(t):
    for line, wanted in {
        "crash followers": {"verb": "crash", "on": "n2 n3"},
        "cut leader <-> others": {"verb": "cut", "on": "n1 <-> n2 n3"},
        "drop leader -> n2 AppendEntries": {
            "verb": "drop",
            "on": "n1 -> n2",
            "messages": "AppendEntries",
        },
        "hold #99; settle": {"verb": "hold", "messages": "#99"},
        'request ann "add 1" as a': {"verb": "request", "request": "a"},
        "never n1 n2 n3 commit 9 within 1ms": {
            "verb": "never",
            "subject": "commit",
            "about": "n1",
            "wanted": "9",
        },
    }.items():
        run(t, ELECTED + line)
        check(last_fields(t, "command") == wanted, (line, last_fields(t, "command")))


@pytest.mark.slow
def test_an_expectation_has_the_parts_that_decide_it(t):
    for condition, wanted in {
        "leader term 1 commit at least 5": [("commit", "n1", "5", "differs")],
        "n1 up and all last 2@1": [("last", "n2", "2", "differs")],
        "n1 commit at most 0": [("commit", "n1", "", "differs")],
        "n2 vote n3 or w ok": [("vote", "n2", "n3", "differs"), ("pending", "w", "ok", "pending")],
        "n2 leader or n2 follows leader": [("follows", "n2", "n1", "holds")],
        "no leader": [("leader", "n1", "", "holds")],
        "n3 has w": [("has", "n3", "w", "differs")],
        "logs equal": [("logs", "n1", "equal", "differs")],
        "event crash": [("event", "", "", "pending")],
    }.items():
        run(t, f"{ELECTED}expect {condition}")
        parts = list(zip(*last_fields(t, "expect").values(), strict=True))
        check(parts == wanted, (condition, parts))


def test_a_violation_has_its_rule_and_indexes(t):
    needs_bugs(t)
    run(t, 'cluster 3; bug read_unconfirmed; elect n1; isolate n1; elect n2; read n1 "get"')
    found = last_fields(t, "violation")
    check(found == {"rule": "stale_read", "one_index": 2, "other_index": 1}, found)


def test_a_hold_by_selector_is_named_as_the_cause(t):
    script = "cluster 3; elect n1; hold leader -> n2 AppendEntries; "
    run(t, script + 'propose n1 "add 1"; settle; expect n2 last 2').expect(1, out="held (line 3)")


@pytest.mark.slow
@pytest.mark.long
def test_a_trace_without_them_has_the_same_explanation(t):
    cases = Path(ROOT, "tests/golden/waiting.txt").read_text("utf-8")
    for script in re.findall(r"^\w+: (.*(?:expect|await|until) .*)$", cases, re.MULTILINE):
        run(t, script).expect(1)
        seq = str(json.loads(t.lines(TRACE)[-1])["events"])
        typed = t.wavetank("replay", "--at", seq, TRACE).expect(0).out
        remove_typed_fields(t)
        check(t.wavetank("replay", "--at", seq, TRACE).expect(0).out == typed, script)
        Path(t.path(TRACE)).unlink()  # a run replaces no edited trace


@pytest.mark.slow
def test_a_trace_without_them_has_the_same_pictures(t):
    needs_bugs(t)

    def pictures(folder):
        """As text, and without the harm, which is unknown without the rule."""
        t.wavetank("render", "--mermaid", "--out", folder, TRACE).expect(0)
        paths = sorted(Path(t.path(folder)).rglob("*.mmd"))
        harm = r"rect .*\n.*: The (harm|risk).*\nend\n|Checksum: .*"
        return [re.sub(harm, "", p.read_text("utf-8")) for p in paths]

    for bug in ("no_dedupe", "vote_by_length", "transfer_never_ends", "probe_stuck"):
        run(t, Path(ROOT, f"scenarios/bugs/{bug}.scenario").read_text("utf-8").replace(";", ","))
        typed = pictures(f"typed_{bug}")
        remove_typed_fields(t)
        check(typed and pictures(f"plain_{bug}") == typed, bug)
