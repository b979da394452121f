#!/usr/bin/env python3
"""Judges "Why it waits" on runs that an engine's known bug leaves stuck.

The engines are the C template with a dropped message type or a dead timer, the planted bugs, and
the libraries with their findings. A run counts if one clause has the guilty node as its subject,
and names the message type or timer. Where no message is involved, it must name the broken rule.
Each "since event" statement is also recounted from the trace, and must be true."""

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from broken_template import template_runs
from waiting_claims import explain, score

ROOT = Path(__file__).resolve().parents[2]
# The message that each planted bug mishandles or, if there is none, what it mishandles.
PLANTED = {
    "newcomer_counts_at_once": "voters?",
    "no_noop": "appended none",
    "pre_vote_never_learns": "PreVoteReply",
    "probe_stuck": "InstallSnapshot",
    "quorum_heard_once": "AppendEntriesReply",
    "time_wraps": "not given this up",
    "transfer_never_ends": "not given this up",
    "transfer_takes_writes": "during the transfer",
    "transfer_to_lagging": "TimeoutNow",
}
# Model-labelled, from the causes in docs/findings.md: the guilty server and the message.  Each
# scenario is cut at its `never`, or at the given text.
LIBRARIES = {
    "craft/found/candidate_skips_configuration": ("n1 n2", "RequestVote"),
    "craft/found/demoted_leader_counts_itself": ("n1", "AppendEntriesReply"),
    "craft/found/non_voter_refuses_vote": ("n3", "RequestVote"),
    "craft/found/pre_vote_hides_a_higher_term": ("n2", "PreVoteReply"),
    "etcd/found/etcd_higher_term_unheard": ("n2", "AppendEntries"),
    "hashicorp/found/new_voter_gets_no_vote": ("n2", "RequestVote", "  advance 10s", "leader"),
    "hashicorp/found/snapshot_sent_again_and_again": (
        "n3", "AppendEntriesReply", 'section "A second later', "all applied equal"),
    "microraft/found/learner_keeps_a_leader_in_office": ("n1", "AppendEntriesReply"),
    "microraft/found/pre_vote_ignores_a_higher_term": ("n1", "PreVoteReply"),
    "tikv/found/tikv_higher_term_unheard": ("n2", "AppendEntries"),
}


def first_deviant(program, folder):
    """The server of the first event that the correct core does not have."""
    buggy = map(json.loads, Path(folder, "out/json/x.trace.jsonl").read_text().splitlines()[1:-1])
    subprocess.run([program, "run", "--out", "fixed", "x.scenario"], cwd=folder,
                   capture_output=True, check=False)
    lines = Path(folder, "fixed/json/x.trace.jsonl").read_text().splitlines()[1:-1]
    for one, other in zip(buggy, map(json.loads, lines), strict=False):
        if one != other:
            return {event["node"] for event in (one, other) if event.get("node")}
    return set()


def planted_runs(program, folder, seeds):
    for bug, word in PLANTED.items():
        search = [program, "fuzz", "-j1", "--bug", bug, "--seeds", seeds, "--found", bug]
        subprocess.run(search, cwd=folder, capture_output=True, check=False)
        for path in sorted(Path(folder, bug).glob("no_progress*.scenario")):
            found = explain(program, folder, path.read_text(), "--bug", bug)
            servers = first_deviant(program, folder) if found else set()
            yield f"{bug}/{path.name}", found, servers, word


def library_runs(program, folder, engines):
    for name, (servers, word, *cut) in LIBRARIES.items():
        engine = engines.get(name.split("/")[0])
        text = (ROOT / "sim/engines" / f"{name}.scenario").read_text()
        never = re.search(r"^ *never (.*) within", text, re.MULTILINE)
        end, goal = (text.index(cut[0]), cut[1]) if cut else (never.start(), never[1])
        if engine:
            script = f"{text[:end]}await {goal} within 5s\n"
            found = explain(program, folder, script, "--engine", engine)
            yield name, found, set(servers.split()), word


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath)
    parser.add_argument("--count", type=int, default=600, help="runs of the template")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--library", nargs=2, action="append", default=[])
    options = parser.parse_args()
    first = options.seed * 10000
    with tempfile.TemporaryDirectory() as work:
        scores = {
            "template": score(template_runs(options.program, work, options.count, options.seed)),
            "planted bugs": score(planted_runs(options.program, work, f"{first}..{first + 2999}")),
            "libraries": score(library_runs(options.program, work, dict(options.library))),
        }
    for _, missed, wrong in scores.values():
        print(*missed, *wrong, sep="\n")
    for name, (stuck, missed, wrong) in scores.items():
        print(f"{name}: {stuck - len(missed)} of {stuck} name the fault; {len(wrong)} false counts")
    stuck, missed, wrong = ([s[i] for s in scores.values()] for i in range(3))
    return any(wrong) or 10 * sum(map(len, missed)) > sum(stuck)


if __name__ == "__main__":
    sys.exit(main())
