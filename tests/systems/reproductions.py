"""Runs the tests that show the findings of docs/findings.md without Wavetank.

A test asserts the correct behavior, so it must fail, with the words of its finding.  A control
must pass.  The argument is a folder for build output."""

import json
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
STALE = "a later read"
ANSWERED = "answered a read after its successor"
FINDINGS = {
    "etcd": {
        "TestTermIsLedOnce/async": 'applied ["B"], server 3 applied ["A"]',
        "TestTermIsLedOnce/async_prevote_checkquorum": 'applied ["B"], server 3 applied ["A"]',
        "TestLeaseEndsBeforeSuccessor/lease": STALE,
        "TestLeaseSurvivesRestartOfFollower/lease": STALE,
        "TestLeaseEndsWithTransfer/lease": STALE,
        "TestMemberWithHigherTermRejoins/default": "no write after",
        "TestSoleVoterReadAfterRestart/must_sync_only": STALE,
        "TestRemovedLeaderAnswersNoRead/default": STALE,
    },
    "hashicorp": {
        "TestVerifyLeaderIgnoresNonvoters/nonvoter": "VerifyLeader succeeded on n1",
        "TestVerifyLeaderIgnoresOldReplies/verify": "VerifyLeader succeeded on n1",
        "TestLeavingLeaderAnswersNoRead/verify": "VerifyLeader succeeded on n1",
        "TestSnapshotKeepsNewerMembership/lost_reply": "went back to 3",
        "TestSnapshotKeepsNonvoterRemoved/lost_reply": "lists it again",
        "TestSnapshotReplacesConflictingEntries/after": "n1 keeps the entry",
        "TestSnapshotReplacesConflictingEntries/at": "n1 has not caught up after 3 restores",
        "TestOneLostReplyAfterSnapshot/lost_reply": "went back from 10301",
        "TestNewVoterGetsVote/missed_addition": "neither leads",
        "TestLeavingLeaderBlocksNoElection/removal": "neither leads",
        "TestDeposedLeaderAppendsNothing/fast_path": "n1 created the entry 3 in that term",
        "TestWinnerTakesOfficeInItsOwnTerm/fast_path": "and so does n1",
        "TestTermNeverFalls/fast_path": "fell from 4 to 3",
        "TestStaleWinnerErasesNoCommit/fast_path": "acknowledged, and then erased on [n2 n3]",
        "TestLeaderWritesAfterAbandonedTransfer/two_transfers": "refuses a write",
        "TestSnapshotIndexNeverFalls/slow_persist": "went back to 5; n2 is at 10305 of 10307",
        "TestCallsReturnAfterShutdown/transfer": "has not returned for 10 s",
        "TestMixedVersionsElectALeader/upgraded": "commit nothing for 30 s",
    },
    "tikv": {
        "sole_voter_and_learner_agree": "applied different commands",
        "timeout_during_snapshot_write": "unapplied entries",
        "sole_voter_elected_during_write": "left == right",
        "lease_and_partition": ANSWERED,
        "lease_and_restart": ANSWERED,
        "lease_and_transfer": ANSWERED,
        "repeated_read_request": ANSWERED,
        "batched_append": 'applied ["A", "B"], but its successor applied ["A", "C"]',
    },
    "craft": {"ack": "B was acknowledged", "vote": "both leaders", "compacted": "code -11"},
    "microraft": {
        "committedWriteSurvives": "acknowledged 'write 1'",
        "oneLeaderPerTerm": "both lead term",
    },
}


def folder(library):
    return ROOT / "sim/engines" / library / "found/reproductions"


def run(library, *command):
    return subprocess.run(command, cwd=folder(library), stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, timeout=900, check=False)


def go(library, _work):
    """Like the next three, returns None for each test that passed, else its output."""
    printed = run(library, "go", "test", "-json", "-count=1", ".").stdout
    events = [json.loads(line) for line in printed.splitlines() if line.startswith("{")]
    events = [e for e in events if "/" in e.get("Test", "")]
    results = {e["Test"]: "" for e in events}
    for e in events:
        results[e["Test"]] += e.get("Output", "")
    return results | {e["Test"]: None for e in events if e["Action"] == "pass"}


def cargo(library, work):
    printed = run(library, "cargo", "test", "--locked", "--target-dir", work / "cargo").stdout
    failures = re.findall(r"(?ms)^---- (\w+) stdout ----\n(.*?)(?=^----|^failures)", printed)
    return dict.fromkeys(re.findall(r"^test (\w+) \.\.\. ok", printed, re.M)) | dict(failures)


def fixture(library, work):
    run(library, "cc", "findings.c", "-lraft", "-o", work / "craft").check_returncode()
    names = [name + control for name in FINDINGS[library] for control in ("", " control")]
    ended = {name: run(library, work / "craft", *name.split()) for name in names}
    return {name: f"{done.stdout}exit code {done.returncode}" if done.returncode else None
            for name, done in ended.items()}


def java(library, work):
    """Real threads do not always take the needed order, so a finding gets several tries."""
    run(library, "mvn", "-q", "-B", "-f", "../../pom.xml", "dependency:copy-dependencies",
        f"-DoutputDirectory={work}/lib").check_returncode()
    results = {}
    for _ in range(6):
        printed = run(library, "java", "-cp", f"{work}/lib/*", "Findings.java").stdout
        for verdict, name, text in re.findall(r"^(ok|FAIL) +([\w/]+)(.*)", printed, re.M):
            if verdict == "FAIL" and "setup:" not in text:
                results[name] = text
            elif verdict == "ok":
                results.setdefault(name, None)
        if all(results.get(name) for name in FINDINGS[library]):
            break
    return results


def problems(library, results):
    for name, words in FINDINGS[library].items():
        if words not in (results.get(name) or ""):
            yield f"{name} should fail with {words!r}: {results.get(name, 'it did not run')}"
    controls = [name for name in results if name not in FINDINGS[library]]
    if not controls:
        yield "no control ran"
    for name in controls:
        if "control" not in name or results[name] is not None:
            yield f"{name} should be a control that passes: {results[name]}"


def main():
    runners = {"etcd": go, "hashicorp": go, "tikv": cargo, "craft": fixture, "microraft": java}
    failed = False
    for library, runner in runners.items():
        results = runner(library, Path(sys.argv[1]).resolve())
        found = list(problems(library, results))
        print(f"{library}: {len(results)} tests, {len(found)} problems", *found, sep="\n  ")
        failed |= bool(found)
    return failed


sys.exit(main())
