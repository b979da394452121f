"""etcd and raft-rs are not blamed for what the simulator or their adapters do."""

import shutil
import subprocess
from pathlib import Path

import pytest
from harness import ROOT, check
from hosted_library import built_engine, check_cases

ETCD = Path(ROOT, "sim/engines/etcd")
CASES = {
    "commit_is_reported_after_a_change": """
        cluster 4; spare n4; preset elected n1; hold persisted n1; reconfigure n4 by hand
        propose n1 "add 1"; busy n2 n3; busy n1; release persisted n1; expect n1 commit 3""",
    "only_an_older_terms_entry_is_reported": """
        cluster 4; spare n4; preset elected n1; add n4 at n1; propose n1 "add 1"; crash n1
        restart n1; timeout n1; hold disk n1; settle; expect n1 commit at least 3""",
    "snapshot_precedes_a_joint_change": """
        cluster 3; preset elected n1; fail app n2; propose n1 "add 1"; reconfigure n1 n2 by hand
        settle; snapshot n2; expect n2 snapshot 1@1; crash n2; restart n2
        heartbeat n1; settle; expect n2 config n1 n2 n3 | n1 n2""",
    "read_is_open_while_one_voter_remains": """
        cluster 2; preset elected n1; remove n2 at n1; read n1 "get" as r; settle
        await r ok within 1s""",
    "lost_read_is_repeated_after_a_timeout": """
        cluster 3; preset elected n1; read n2 "get" as r; drop n2 -> n1 ReadIndex
        never r ok within 290ms; await r ok within 100ms; expect all term 1""",
    "removed_leader_has_no_full_log": """
        cluster 3; elect n1; remove n1 as gone; settle; expect gone ok; propose n1 "add 1" as late
        expect not late refused log_full; expect not late pending; expect not late ok""",
    "heartbeat_is_an_append": """
        cluster 3; elect n1; heartbeat n1; deliver n1 -> n2 AppendEntries
        deliver n2 -> n1 AppendEntriesReply""",
}


def go(*args):
    return subprocess.run(["go", *args], cwd=ETCD, capture_output=True, text=True, check=False)


def etcd(t, *flags):
    if not shutil.which("go") or go("mod", "download").returncode:
        pytest.skip("Go is not installed, or cannot fetch the modules")
    built = go("build", "-buildvcs=false", *flags, "-o", t.path("etcd"), ".")
    check(built.returncode == 0, built.stderr)
    return t.path("etcd")


@pytest.mark.slow
@pytest.mark.long
def test_etcd_is_not_blamed(t):
    check_cases(t, etcd(t), CASES)


def test_raft_rs_is_not_blamed(t):
    own_names = """
        cluster 3; elect n1; propose n1 "add 1"; heartbeat n1; deliver n1 -> n2 Heartbeat
        expect n2 last 1 and message n2 -> n1 HeartbeatReply; deliver HeartbeatReply"""
    check_cases(t, built_engine("tikv", "rust/release/tikv"), CASES | {"own_names": own_names})


@pytest.mark.slow
@pytest.mark.long
def test_a_finding_of_etcd_ends_when_the_library_is_repaired(t):
    module, finding = "go.etcd.io/raft/v3", str(ETCD / "found/etcd_higher_term_unheard.scenario")
    t.wavetank("run", "--no-trace", "--engine", etcd(t), finding).expect(0)
    source = go("list", "-m", "-f", "{{.Dir}}", module).stdout.strip()
    for path in Path(source).rglob("*"):  # the module cache is read-only, and so is a plain copy
        if path.suffix in (".go", ".mod"):
            t.write(f"raft/{path.relative_to(source)}", path.read_bytes())
    condition, text = "(r.checkQuorum || r.preVote) && ", t.read("raft/raft.go")
    check(text.count(condition) == 1, "the library has changed")
    t.write("raft/raft.go", text.replace(condition, ""))
    t.write("go.mod", t.read(ETCD / "go.mod") + f'replace {module} => "{t.path("raft")}"\n')
    shutil.copy(ETCD / "go.sum", t.folder)
    repaired = etcd(t, "-modfile", t.path("go.mod"))
    t.wavetank("run", "--no-trace", "--engine", repaired, finding).expect(1, out="one ok")
