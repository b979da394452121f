"""A wipe or a restore resets all that a summary, a diagram or the debugger shows of a node."""

import re

import checker
import pytest
from build_folder import built
from harness import check_none
from hosted_library import built_engine

TRACE = "out/json/x.trace.jsonl"
WRITTEN = 'cluster 3; elect n1; propose n1 "add 1"; converge'
FORCED = "cluster 3; elect n1; converge; backup n3 as old; crash all; restart n3 forcing config n3"

# The scenario, what its summary says, and what it does not.
SUMMARIES = {
    "one node loses its snapshot": (
        f"{WRITTEN}; snapshot n3; crash n3; restart n3 wiped",
        "log of n1 n2: 1–2@1; n3: empty",
        "≤",
    ),
    "a backup is older than the snapshot": (
        f"{WRITTEN}; backup n3 as old; snapshot n3; crash n3; restart n3 from old",
        "all logs: 1–2@1",
        "≤",
    ),
    "a commit index that was heard before": (
        f'{WRITTEN}; backup n1 as old; propose n1 "add 2"; propose n1 "add 3"; converge; '
        'crash all; restart all from old accepting loss; elect n2; propose n2 "add 5"; settle',
        'n2 writes "add 5" to n1 n3: ok',
        "committed by",
    ),
    "a message brings back what all nodes have lost": (
        'cluster 3; elect n1; converge; backup n1 as old; hold n1 -> n2; propose n1 "add 1"; '
        "settle; heartbeat n1; crash all; restart all from old; release n1 -> n2; settle",
        'n1 writes "add 1" to n3: ok',
        "committed by",
    ),
    "a backup of another node": (
        'cluster 3; seed 303; await leader within 5s; propose leader "add 101"; backup n1 as old; '
        "crash n1; advance 300ms; crash n3; restart n3 from old; advance 400ms",
        "n3 restarts from the backup old",
        "n3: empty",
    ),
    "forcing removes at once": (FORCED, "log of n1 n2 (removed)", "n3 (removed)"),
    "a restore undoes the forcing": (
        f"{FORCED}; crash n3; restart n3 from old",
        "all logs: 1@1",
        "(removed)",
    ),
    "a restore undoes a removal": (
        "cluster 3; elect n1; converge; backup n1 as old; remove n3; settle; crash all; "
        "restart all from old accepting loss",
        "all logs: 1@1",
        "(removed)",
    ),
    "a leader that was heard before": (
        "cluster 3; elect n1; converge; isolate n3; crash n3; restart n3 wiped; "
        "await n3 follower and n3 term 9 within 400ms; expect n3 term 0",
        "n3 restarts with an empty disk",
        "last heard",
    ),
    "an entry has come with a backup": (
        f"{WRITTEN}; backup n3 as old; crash n2; restart n2 from old; expect n2 last 1",
        "the log of n2 has",
        "n2 got entry",
    ),
    "a spare has no configuration in its log": (
        "cluster 3; elect n1; converge; isolate n1; remove n2; step_down n1; crash n2; "
        "restart n2 wiped as spare; expect leader",
        "n2 restarts with an empty disk as a spare",
        "uncommitted configuration",
    ),
    "only a session's write is retried": (
        'cluster 3; propose n1 "add 1"; request ann "add 2" to n1; advance 5ms',
        'write "add 1" at n1: refused',
        "2 writes",
    ),
}


def summary_of(t, script, *options):
    t.wavetank("run", *options, t.write("x.scenario", script.replace("; ", "\n") + "\n"))
    check_none(checker.problems(built("tests/print_claims"), [t.path(TRACE)]))
    return t.wavetank("render", "--summary", "--text", TRACE).expect(0).out


@pytest.mark.parametrize("name", SUMMARIES)
def test_a_summary_shows_the_node_as_it_is_now(t, name):
    script, said, unsaid = SUMMARIES[name]
    summary = summary_of(t, script)
    assert said in summary and unsaid not in summary, summary


def test_no_view_keeps_the_snapshot_of_a_wiped_node(t):
    script = f'{WRITTEN}; snapshot all; crash all; restart all wiped accepting loss; section "End"'
    assert "≤" not in summary_of(t, f"{script}; timeout n1")
    assert not any('"snapshot"' in x for x in t.lines(TRACE) if '"kind":"restart"' in x)
    shown = t.wavetank("replay", "--at", str(len(t.lines(TRACE)) - 2), TRACE).expect(0).out
    rows = re.findall(r"(?m)^  n\d .* up$", shown)
    assert len(rows) == 3 and not any("2@1" in x for x in rows), shown
    diagrams = "".join(map(t.read, t.wavetank("render", "--mermaid", TRACE).expect(0).out.split()))
    before, after = diagrams.split("accepting loss", 1)
    assert "snapshot" in before and not re.search("snapshot|≤|2@1", after), after


def test_each_node_that_is_forced_out_gets_its_bar_in_the_same_row(t):
    summary_of(t, f'{FORCED}; await n3 leader within 2s; propose n3 "add 1"; advance 100ms')
    picture = t.read(t.wavetank("render", "--summary", "--svg", TRACE).expect(0).out.strip())
    lines = re.findall(r'class="act" d="M([\d.]+)[ ,]([\d.]+)', picture)
    top = min(float(y) for _, y in lines)
    assert sum(float(y) == top for _, y in lines) == 2


@pytest.mark.slow
def test_a_library_that_refuses_a_removed_candidate_is_not_said_to_compare_logs(t):
    script = (
        "cluster 3; elect n1; converge; isolate n3; remove n3 as gone; await gone ok within 1s; "
        "heal; timeout n3; settle"
    )
    summary = summary_of(t, script, "--engine", built_engine("hashicorp", "hashicorp.so"))
    assert "it is not a member for n1 n2" in summary and "outdated" not in summary
