"""Checks that the tests of the bundled library adapters share."""

import os
import re
from pathlib import Path

import pytest
from build_folder import sanitizers
from harness import ROOT, check
from recorded_causes import failing_form, files_of

# Scenarios for etcd and raft-rs, which have the same design. A semicolon ends a line.
READY_CASES = {
    "an_outgoing_voter_gets_no_snapshot_that_lacks_it": """
        cluster 2; spare n3; preset elected n2; snapshot n2; add n3; settle
        reconfigure n2 by hand; propose n2 "add 1"; settle
        expect not sent InstallSnapshot last 1@1""",
    "a_member_that_joins_after_a_snapshot_gets_a_newer_one": """
        cluster 3; spare n4; elect n1; propose n1 "add 1" as w; settle; snapshot n1
        add n4 learner; await n4 has w within 2s; expect n1 snapshot 3@1""",
    "a_replaced_change_is_not_done": """
        cluster 4; preset elected n2; remove n1 as replaced; timeout n3
        settle only n1 n3 n4 until n3 leader; remove n4; settle only n2 n3; timeout n2
        settle only n1 n2 n3; expect not replaced ok""",
    "busy_server_writes_once": """
        cluster 3; preset elected n1; section "two appends"; propose n1 "add 1"; propose n1 "add 2"
        busy n2; expect n2 last 3 and event disk n2 op submitted 1 times""",
    "busy_server_restarts_its_timer": """
        cluster 3; option election_timeout 150ms..150ms; option pre_vote on; preset elected n1
        heartbeat n1; campaign n3; busy n2; isolate n2; never n2 pre_candidate within 149ms""",
    "shutdown_saves_the_commit_index": """
        cluster 3; preset elected n1; shutdown n2; crash n3; restart n2 n3
        expect n2 commit 1 and n3 commit 0""",
    "heartbeat_reply_promises_nothing": """
        cluster 3; hold disk n1; elect n2; heartbeat n2; settle; crash n1; release disk n1
        restart n1; expect n1 term 0""",
    "read_is_repeated_in_the_next_term": """
        cluster 3; preset elected n1; isolate n1; read n1 "get" as answer; elect n2; heal
        await answer ok "0" within 1s""",
    "transfer_gets_a_whole_timeout": """
        cluster 3; preset elected n1; advance 90ms; hold TimeoutNow; transfer n1 -> n2
        advance 140ms; expect n1 transferring n2; await n1 transferring nobody within 20ms""",
    "campaign_restarts_the_timer": """
        cluster 3; option election_timeout 150ms..150ms; isolate n1; advance 100ms; campaign n1
        never n1 term 2 within 149ms""",
    "removed_server_does_not_campaign": """
        cluster 2; tolerant; preset elected n1; remove n1; settle; campaign n1; settle
        expect n1 follower term 1""",
    "clock_may_go_back": """
        cluster 3; option check_quorum on; preset elected n1; skew n2 -10ms; campaign n3; settle
        expect n2 term 1""",
}


def built_engine(name, path):
    """Returns the full path of a file that `tools/engines NAME` writes. Its folder is the same for
    the tests of every build folder."""
    found = Path(ROOT, "build/engines", path)
    if not found.exists():
        pytest.skip(f"`tools/engines {name}` has not built it")
    return str(found)


def check_cases(t, engine, cases):
    """Every case must pass."""
    files = [t.scenario(f"{name}.scenario", cases[name].replace(";", "\n")) for name in cases]
    t.wavetank("run", "--no-trace", "--engine", engine, *files).expect(
        0, out=f"{len(files)} passed, 0 failed"
    )


def check_found(t, engine, adapter, crashes, lacking_mode=""):
    """The scenarios named in `crashes` fail with the given pattern, those with a mode that the
    engine lacks or with two builds are not applicable, and the others pass."""
    needs = re.compile(f'modes "{lacking_mode}"|option build ')
    lacking = [p for p in files_of(adapter) if needs.search(p.read_text("utf-8"))]
    found = sorted(Path(ROOT, "sim/engines", adapter, "found").glob("*.scenario"))
    check(set(crashes) < {path.stem for path in found}, "a scenario is missing")
    manual = Path(ROOT, "docs/findings.md").read_text(encoding="utf-8")
    for path in found:
        check(f"{adapter}/found/{path.name}" in manual, f"docs/findings.md lacks {path.name}")
        result = t.wavetank("run", "--no-trace", "--engine", engine, str(path))
        if path in lacking:
            check(result.out.startswith("not applicable"), result.story())
            continue
        result.expect(int(path.stem in crashes))
        check(re.search(crashes.get(path.stem, "1 passed"), result.out), result.story())
    check_no_contradiction(t, engine, [path for path in found if path not in lacking])
    if not (sanitizers() and "AddressSanitizer" in str(crashes)):  # its report is another cause
        check_records(t, engine, adapter, lacking)


def check_no_contradiction(t, engine, found):
    """Only a run that fails is audited, so each copy ends at its violation or a false claim."""
    for path in found:
        text = re.sub(r"(?m)^ *expect violation.*\n", "", path.read_text(encoding="utf-8"))
        t.write(f"failing/{path.name}", f"{text}\nexpect n1 term 99999\n")
    t.wavetank("run", "--no-trace", "--engine", engine, "failing").expect(
        1, out=f"0 passed, {len(found)} failed", not_out="contradiction:"
    )


def check_records(t, engine, adapter, not_applicable=()):
    """Each documented finding shows the one cause that it records."""
    known = ("--known", str(Path(ROOT, "sim/engines", adapter, "found")))
    result = t.wavetank("fuzz", "--engine", engine, "--seeds", "1..1", *known)
    warned = re.findall(r"--known: (\S+)", result.expect(0).err)
    of_one_build = [p for p in not_applicable if "option build " not in p.read_text("utf-8")]
    check(sorted(map(Path, warned)) == of_one_build, result.story())
    for path in set(files_of(adapter)) - set(not_applicable):
        t.write(f"shown/{path.name}", failing_form(path))
    # A file that passes gets a warning, and one with another cause is a new finding.
    t.wavetank("fuzz", "--engine", engine, "--seeds", "1..1", "--known", "shown").expect(
        0, not_err="--known:"
    )


def check_version(t, engine, version):
    """A trace records the library's version."""
    t.wavetank("run", "--engine", engine, t.scenario("boot.scenario", "cluster 3\n")).expect(0)
    header = t.lines("out/json/boot.trace.jsonl")[0]
    check(f' {version}"' in header, f"{version} is not in {header}")


def pass_list(t, engine, name):
    """Returns the scenarios in the file `name`. BLESS=1 first writes all that pass into it."""
    path, catalogue = Path(ROOT, name), os.path.join(ROOT, "scenarios")
    if os.environ.get("BLESS"):
        out = t.wavetank("run", "--no-trace", "--engine", engine, catalogue).out
        heading = "# Scenarios that pass with this library. Its test rewrites them with BLESS=1."
        passed = re.findall(r"^passed +(\S+)", out, re.MULTILINE)
        path.write_text("\n".join([heading, *passed, ""]), encoding="utf-8")
    names = [line for line in path.read_text(encoding="utf-8").splitlines() if line[0] != "#"]
    check(names, f"{name} is empty")
    return [os.path.join(catalogue, f"{line}.scenario") for line in names]
