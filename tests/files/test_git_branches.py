"""Generated pages and pictures are committed, and git merges their branches."""

import shutil
import subprocess
from pathlib import Path

import pytest

pytestmark = pytest.mark.skipif(not shutil.which("git"), reason="git is not installed")

FEATURE = "network_partition.leader_isolation"
NAMES = ["alone", "cuts/a", "cuts/c", "cuts/e", "cuts/g", "cuts/i", "votes/a", "votes/c"]


def script(title, sections=2):
    text = f'scenario "{title}"\ncluster 3\nsection "One"\n  tests {FEATURE}\n  elect n1\n'
    return text + 'section "More"\n  propose n1 "add 1"\n  settle\n' * (sections - 1)


def git(t, *words):
    identity = ["-c", "user.name=test", "-c", "user.email=test@example.org"]
    done = subprocess.run(
        ["git", *identity, *words], cwd=t.folder, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def docs(t, *options):
    return t.wavetank("docs", "scenarios", "--into", "manual", *options)


def commit(t):
    docs(t).expect(0)
    t.wavetank("render", "--svg", "--mermaid", "--plantuml", "scenarios", "-o", "img").expect(0)
    git(t, "add", "-A")
    git(t, "commit", "-qm", "pages")


def begin(t, names=NAMES):
    git(t, "init", "-qb", "main")
    t.write("manual/wavetank.map", "* raft\n")
    for name in names:
        t.write(f"scenarios/{name}.scenario", script(name))
    commit(t)


def delete(t, name):
    Path(t.path(f"scenarios/{name}.scenario")).unlink()


def committed(t):
    return {name: Path(t.path(name)).read_bytes() for name in git(t, "ls-files").split()}


@pytest.mark.slow
def test_branches_that_change_add_and_delete_different_scenarios_merge(t):
    begin(t)
    git(t, "checkout", "-qb", "other")
    t.write("scenarios/cuts/a.scenario", script("changed", sections=1))
    t.write("scenarios/cuts/d.scenario", script("added"))
    t.write("scenarios/writes/a.scenario", script("in a new folder"))
    delete(t, "votes/c")
    commit(t)
    git(t, "checkout", "-q", "main")
    t.write("scenarios/alone.scenario", script("changed too", sections=3))
    t.write("scenarios/cuts/f.scenario", script("added too"))
    delete(t, "cuts/i")
    commit(t)
    git(t, "merge", "--no-edit", "other")

    assert not git(t, "ls-files", "*.wavetank-written")
    manual = git(t, "ls-files", "manual")
    assert "cuts/d.rst" in manual and "cuts/f.rst" in manual
    assert not [gone for gone in ("votes-c", "votes/c", "cuts-i", "cuts-a_2") if gone in manual]
    shutil.rmtree(t.path("out"))
    docs(t, "--check").expect(0, out="0 of ")
    assert not t.exists("out")
    assert not docs(t).expect(0).err
    assert not git(t, "status", "--short")

    for name in ("cuts/a", "alone"):  # each was last written on another branch
        t.write(f"scenarios/{name}.scenario", script("again"))
    commit(t)
    assert not list(Path(t.folder).glob("[mi]*/**/*.old"))


@pytest.mark.slow
def test_a_conflict_in_a_list_is_resolved_by_the_next_run(t):
    begin(t, ["a"])
    git(t, "checkout", "-qb", "other")
    t.write("scenarios/b.scenario", script("b"))
    commit(t)
    git(t, "checkout", "-q", "main")
    t.write("scenarios/c.scenario", script("c"))
    commit(t)
    with pytest.raises(AssertionError, match=r"CONFLICT.*index\.rst"):
        git(t, "merge", "--no-edit", "other")
    assert not docs(t).expect(0).err
    index = t.read("manual/raft/index.rst")
    assert "<<<<" not in index and all(f"raft/{name}>" in index for name in "abc")


def run_and_commit(t, name, nodes):
    t.write(f"scenarios/{name}.scenario", f"cluster {nodes}\nelect n1\n")
    formats = ["--svg", "--mermaid", "--csv", "--chrome", "--shiviz"]
    assert not t.wavetank("run", *formats, "-o", "figures", "scenarios").expect(0).err
    git(t, "add", "-A")
    git(t, "commit", "--allow-empty", "-qm", name)


@pytest.mark.slow
def test_committed_folders_of_run_merge(t):
    git(t, "init", "-qb", "main")
    run_and_commit(t, "a", 1)
    run_and_commit(t, "b", 1)
    git(t, "checkout", "-qb", "other")
    run_and_commit(t, "a", 2)
    run_and_commit(t, "c", 1)
    git(t, "checkout", "-q", "main")
    run_and_commit(t, "b", 2)
    run_and_commit(t, "d", 1)
    git(t, "merge", "--no-edit", "other")
    merged = committed(t)
    run_and_commit(t, "a", 2)
    assert committed(t) == merged
    run_and_commit(t, "a", 3)
    run_and_commit(t, "b", 3)


@pytest.mark.slow
def test_a_run_with_nothing_to_do_changes_no_byte(t):
    begin(t, ["a"])
    t.wavetank("run", "--csv", "-o", "kept", "scenarios").expect(0)
    t.wavetank("run", "--csv", "--seed", "2", "-o", "kept", "scenarios").expect(0)
    git(t, "add", "-A")
    before = committed(t)
    assert "manual/" not in docs(t).expect(0).out
    t.wavetank("run", "--csv", "--seed", "2", "-o", "kept", "scenarios").expect(0)
    assert committed(t) == before
    git(t, "diff", "--cached", "--check", git(t, "hash-object", "-t", "tree", "/dev/null").strip())

    for name in git(t, "ls-files", "manual").split():  # as git does on Windows
        t.write(name, before[name].replace(b"\n", b"\r\n"))
    converted = committed(t)
    docs(t, "--check").expect(0)
    docs(t).expect(0)
    assert committed(t) == converted


DAMAGE = {
    "a missing page": (
        lambda t: Path(t.path("manual/raft/a.rst")).unlink(),
        "missing  manual/raft/a.rst",
    ),
    "a missing picture": (lambda t: Path(t.path("manual/raft/a_1.svg")).unlink(), "a_1.svg"),
    "an emptied list": (lambda t: t.write("manual/raft/index.rst", ""), "index.rst"),
    "a changed scenario": (
        lambda t: t.write("scenarios/a.scenario", script("new")),
        "stale    manual/raft/a.rst",
    ),
    "a deleted scenario": (lambda t: delete(t, "b"), "stale    manual/raft/b.rst"),
}


@pytest.mark.slow
@pytest.mark.parametrize("damage", DAMAGE)
def test_the_check_compares_the_manual_and_not_out(t, damage):
    begin(t, ["a", "b"])
    do, said = DAMAGE[damage]
    do(t)
    t.wavetank("docs", "scenarios").expect(0)
    changed = git(t, "status", "--short")
    docs(t, "--check").expect(1, out=said)
    assert git(t, "status", "--short") == changed
    docs(t).expect(0)
    docs(t, "--check").expect(0)


@pytest.mark.slow
def test_the_check_passes_if_the_page_shows_the_failure_of_its_scenario(t):
    t.write("manual/wavetank.map", "* raft\n")
    t.write("scenarios/a.scenario", "cluster 3\nexpect n1 leader\n")
    docs(t).expect(1)
    docs(t, "--check").expect(0)
    t.write("scenarios/b.scenario", "clustr 3\n")
    docs(t, "--check").expect(2)


@pytest.mark.slow
def test_only_unedited_pages_of_deleted_scenarios_are_removed(t):
    begin(t, ["cuts/a", "cuts/edited", "cuts/broken", "cuts/shown", "votes/a"])
    t.write("manual/raft/cuts/edited.rst", t.read("manual/raft/cuts/edited.rst") + "Mine.\n")
    t.write("manual/raft/cuts/copy.rst", t.read("manual/raft/cuts/shown.rst").replace("_2", "_1"))
    t.write("manual/raft/mine.rst", ".. figure:: cuts/cuts-shown_2.svg\n")
    delete(t, "cuts/edited")
    delete(t, "cuts/shown")
    before = set(git(t, "ls-files", "manual").split())

    def gone():
        return {name for name in before if not t.exists(name)}

    t.wavetank("docs", "scenarios/votes", "--into", "manual").expect(0)
    t.wavetank("docs", "scenarios/cuts/a.scenario", "--into", "manual").expect(0)
    assert not gone()
    t.write("scenarios/cuts/broken.scenario", "clustr 3\n")
    docs(t).expect(2, err="manual/raft/cuts/shown.rst")
    assert gone() == {"manual/raft/cuts/shown.rst"}
    assert t.exists("manual/raft/cuts/copy.rst")
