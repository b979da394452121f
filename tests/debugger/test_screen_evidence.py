"""The first screen of a random failure shows what its report is about.

The report and the trace say what that is.  EVIDENCE_SEEDS chooses other failures, such as
5001..5100, and `pytest -s` prints the counts."""

import json
import os
import re
from collections import Counter

import pytest
import random_failures
from harness import check_none, needs_bugs
from screens import SIZES, last_frame

FIRST, LAST = map(int, os.environ.get("EVIDENCE_SEEDS", "1..16").split(".."))
BUGS = [
    "vote_twice",
    "vote_not_durable",
    "vote_by_length",
    "half_is_quorum",
    "reply_before_durable",
    "commit_past_match",
    "prev_term_ignored",
    "stale_append_truncates",
    "read_unconfirmed",
]
BEGINNINGS, ENDS = {"crash", "pause", "partition"}, {"restart", "resume", "heal"}
TRACE = "out/json/a.trace.jsonl"


def failing_scenario(t, seed):
    """Every third is a finding of a planted bug, because only these have a guilty step."""
    if seed % 3:
        return random_failures.scenario(seed, "native").text()
    bug, seeds = BUGS[seed // 3 % len(BUGS)], f"{seed * 1000}..{seed * 1000 + 30}"
    lines = t.wavetank("fuzz", "--bug", bug, "--seeds", seeds, "-j1", "--json").out.splitlines()
    files = [finding["file"] for finding in map(json.loads, lines) if "file" in finding]
    return t.read(files[0]) if files else "cluster 1\n"


def fault_rows(events):
    """The first event of each crash, pause or cut and of each end.  A cut has one for each link."""
    rows = {}
    for e in events:
        if e["kind"] in BEGINNINGS | ENDS:
            rows.setdefault((e["kind"], e.get("node"), e["cause"] or -e["seq"]), e)
    return list(rows.values())


def shown_rows(frame):
    """The events with which the diagram's rows begin.  A band shows none."""
    return {int(seq) for seq in re.findall(r"(?m)(?:^|  )[ >•12!]{2}E(\d+) (?!.*~~~)", frame)}


def observe(report, events, frame):
    """Whether the frame has each kind of evidence that this failure has."""
    words = " ".join(frame.split())
    deeds = re.findall(r"(?m)^ +! (?!Raft's rule)(.*)", report)
    if deeds:
        yield "guilty step", all(f"! {deed}" in words for deed in deeds)
    rows, faults = shown_rows(frame), fault_rows(events)
    reason = "".join(re.findall(r"(?m)^(?:Why it|The outage).*\n((?:  .*\n)*)", report))
    lists = re.findall(r"\blines? (\d+(?:(?:, | and )\d+\b)*)", reason)
    lines = {int(number) for numbers in lists for number in re.findall(r"\d+", numbers)}
    scripted = [e for e in faults if e["cause"] and events[e["cause"] - 1]["kind"] == "command"]
    cited = {e["line"] for e in scripted if e["kind"] in BEGINNINGS} & lines
    if cited:
        yield "cited faults", cited <= {e["line"] for e in scripted if e["seq"] in rows}
    if faults:
        yield "all faults", all(e["seq"] in rows for e in faults)


@pytest.mark.slow
@pytest.mark.timeout(1800)
@pytest.mark.usefixtures("planted_bugs")
def test_the_first_screen_has_the_evidence(t):
    had, wanted, missing, failures = Counter(), Counter(), [], 0
    for seed in range(FIRST, LAST + 1):
        run = t.wavetank("run", t.write("a.scenario", failing_scenario(t, seed)))
        if run.code != 1:
            continue
        events = [json.loads(line) for line in t.lines(TRACE)[1:-1]]
        failures += 1
        for size in SIZES[:2]:
            frame = last_frame(t, size, "", TRACE)
            for kind, is_shown in observe(run.out, events, frame):
                wanted[kind, size] += 1
                had[kind, size] += is_shown
                if not is_shown and (kind != "all faults" or size == SIZES[1]):
                    missing.append(f"seed {seed}: {kind}\n{frame}")
    print(
        f"# {failures} failures", *(f"# {x}: {had[x]} of {n}" for x, n in wanted.items()), sep="\n"
    )
    check_none(missing[:3])
    assert len(wanted) == 6, "each kind has occurred at both sizes"
    assert had["all faults", SIZES[0]] >= 0.8 * wanted["all faults", SIZES[0]]


FLAPPING = """
cluster 3
elect n1
repeat 10
  cut n1 <-> n3
  advance 400ms
  heal
  advance 200ms
end
"""


def failure_frame(t, text, size):
    t.wavetank("run", t.scenario("a.scenario", text)).expect(1)
    return [json.loads(line) for line in t.lines(TRACE)[1:-1]], last_frame(t, size, "", TRACE)


@pytest.mark.parametrize("size", SIZES)
def test_each_election_that_a_bound_counts_is_shown(t, size):
    events, frame = failure_frame(t, FLAPPING + "expect elections at most 1", size)
    terms = max(e["to"] for e in events if e["kind"] == "term")
    assert terms > 3
    assert set(re.findall(r"candidate T(\d+)", frame)) == {str(i + 1) for i in range(terms)}


def test_many_counted_elections_come_before_all_later_faults(t):
    text = FLAPPING.replace("cluster 3", "cluster 5").replace("cut n1 <-> n3", "isolate n4")
    events, frame = failure_frame(t, text + "expect elections at most 1", (120, 45))
    terms = max(e["to"] for e in events if e["kind"] == "term")
    assert terms > 16
    assert set(re.findall(r"candidate T(\d+)", frame)) == {str(i + 1) for i in range(terms)}


def test_faults_that_changed_nothing_leave_their_lines_to_the_leaders(t):
    events, frame = failure_frame(t, FLAPPING + "expect n1 leader", (120, 35))
    leaders = [e for e in events if e["kind"] == "role" and e["to"] == "leader"]
    assert len(re.findall(r"leader T\d+, appends", frame)) == len(leaders) > 3
    assert frame.count("cut n1 ↔ n3") < 10


def test_a_fault_that_changed_nothing_still_comes_before_heartbeats(t):
    text = "cluster 3\nelect n1\npause n3\nadvance 20ms\nresume n3\nadvance 2s\nexpect n1 term 2"
    assert "n3: paused" in failure_frame(t, text, (80, 24))[1]


@pytest.mark.parametrize(
    ("end", "named"),
    [
        ("bug vote_twice\ncrash n2\npause n3\ntimeout n1\ntimeout n5\ntimeout n7\n"
         "deliver n5 -> n6\ndeliver n7 -> n6", {"n5", "n6"}),
        ("elect n7\nisolate n4\nheartbeat n7\ncrash n2\nexpect n4 term 2 and n7 term 2",
         {"n4", "n7"}),
    ],
    ids=["violation", "expectation"],
)
def test_a_small_table_has_the_nodes_that_the_failure_names(t, end, named):
    if end.startswith("bug"):
        needs_bugs(t)
    frame = failure_frame(t, f"cluster 7\n{end}", (50, 12))[1]
    assert "more nodes" in frame
    assert named <= set(re.findall(r"(?m)^(n\d)  ", frame)), frame
