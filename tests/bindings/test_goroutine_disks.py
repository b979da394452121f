"""The package goroutines hides no bug on any kind of disk, and infers nothing against a library."""

import shutil
import sys

import pytest
from each_once import each_once
from go_projects import BUILD, go, replace
from harness import ROOT, Case
from planted_goroutines import DISKS, HELPERS, PROTOCOL_BUGS, edits_of

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="needs Linux")]

ISOLATED_WRITE = 'cluster 3; elect n1; isolate n1; propose n1 "add 1" as w; elect n2; '


@pytest.fixture(scope="module")
def engines(tmp_path_factory):
    t = Case(str(tmp_path_factory.mktemp("disks")))
    for build in ("template", "files"):
        t.wavetank("new", "--engine", "goroutines", build).expect(0)
        if build == "files":
            shutil.copytree(f"{ROOT}/docs/examples/own_files", t.path(build), dirs_exist_ok=True)
        t.write(f"{build}/raft/planted.go", HELPERS)
        for file, old, new in edits_of(build):
            replace(t, f"{build}/{file}", old, new)
        go(t, build, *BUILD)
    return {disk: t.path(f"{build}/engine") for disk, build in DISKS.items()}


@pytest.fixture
def call(t, engines):
    """`planted` begins with the disk."""
    return lambda planted, *words: t.wavetank(
        *words, "--engine", engines[planted.split()[0]], env={"PLANTED": planted})


@pytest.fixture
def play(t, call):
    return lambda planted, text: call(
        planted, "run", "--no-trace", t.scenario("x.scenario", text.replace(";", "\n")))


def finds(call, planted, runs):
    return any(call(planted, "fuzz", "-j1", "--seeds", f"{first}..{first + 24}").code == 1
               for first in range(1, runs, 25))


@pytest.mark.long
# The search once missed a late acknowledgment on each of the three disks.
@pytest.mark.parametrize(("bug", "disk"), each_once(
    PROTOCOL_BUGS, DISKS, also=[("late_acknowledgment", disk) for disk in DISKS]))
def test_a_bug_of_the_protocol_is_found(call, bug, disk):
    assert finds(call, f"{disk} {bug}", 3000)


@pytest.mark.long
@pytest.mark.parametrize("planted, runs", [
    ("files newline_not_needed", 1000), ("files reads_one_page", 300),
    ("blocking answers unanswered", 300)])
def test_the_search_finds(call, planted, runs):
    assert finds(call, planted, runs)


@pytest.mark.parametrize("planted", [
    pytest.param("instant size_limit", marks=pytest.mark.long),
    pytest.param("files term_after_sync", marks=pytest.mark.long), "blocking answers times_out"])
def test_the_search_accepts(call, planted):
    call(planted, "fuzz", "-j1", "--seeds", "1..80").expect(0, not_out="remark")


@pytest.mark.parametrize("disk, setup", [("instant", ""), ("blocking", "disk n1 slow 1ms"),
                                         ("files", "")])
def test_a_write_before_the_next_request_ends_no_open_call(play, disk, setup):
    text = f"""cluster 3; {setup}; timeout n1; deliver n1 -> n2 RequestVote; timeout n1
        deliver n2 -> n1 RequestVoteReply"""
    play(f"{disk} late_vote", text).expect(1, out="Election Safety")


def test_a_candidate_that_still_shows_its_old_term_is_no_leader(play):
    text = "cluster 1; elect n1; crash n1; restart n1; timeout n1; expect n1 leader term 2"
    play("files term_after_sync", text).expect(0, out="1 passed")


def test_a_held_reply_is_not_taken_for_unsaved(t, call):
    start = t.scenario("x.scenario", "cluster 3\nhold n3 -> n1\nelect n1\nexpect n2 leader\n")
    call("files", "run", start).expect(1, not_out="its disk")


def test_a_call_may_wait_until_its_own_node_has_applied_the_index(play):
    play("blocking answers unanswered", ISOLATED_WRITE + "advance 70s; expect w pending").expect(0)
    play("blocking answers unanswered", ISOLATED_WRITE + "heal; advance 70s").expect(
        1, out=["the call for a write never returns", "Propose (raft.go"])


def test_a_call_with_a_long_timeout_disturbs_nobody(play):
    text = ISOLATED_WRITE + "heal; advance 70s; expect w timeout and n2 leader term 2"
    play("blocking answers times_out", text).expect(0, out="1 passed")


def test_a_commit_before_the_write_names_the_missing_declaration(play):
    text = 'cluster 3; elect n1; propose n1 "add 1" as w; settle; expect w ok; advance 20ms'
    play("instant saves_later", text).expect(1, out="`blocking_writes`")
    play("blocking saves_later", text).expect(0, out="1 passed")


def test_another_log_is_named_by_its_first_difference(play):
    text = """cluster 3; timeout n1; settle until n1 leader; isolate n1; elect n2; heal
        propose n2 "add 1"; settle; crash n1; restart n1"""
    play("files old_entry_returns", text).expect(
        1, out="it has 1@1 in place of 1@2; the log was 1@2 2@2, and is now 1@1 2@2")
