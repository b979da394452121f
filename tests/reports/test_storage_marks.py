"""If a restart from own files loses what a node has confirmed, that confirmation is marked."""

import pytest
from harness import built

ENGINE = "--engine", built("tests/engines/own_files/own_files.so")
WRITES = 'cluster 3; timeout n1; settle; propose n1 "add 1"; settle; '
WITHOUT_N3 = WRITES.replace("timeout", "isolate n3; timeout")
VOTES_TWICE = """cluster 3; timeout n1; timeout n3; deliver n1 -> n2; crash n2; restart n2
    deliver n3 -> n2"""
REPLACES = 'cluster 3; preset elected n2; propose n2 "add 1"; timeout n3; settle only n1 n3; '


def run(t, script, bug=""):
    path = t.write("x.scenario", script.replace(";", "\n"))
    return t.wavetank("run", "--verbose", *ENGINE, path, env={"STORE_BUG": bug})


@pytest.mark.parametrize(
    ("bug", "script", "mark"),
    [
        ("last_forgotten", WRITES + "crash n2; restart n2", "n2 acknowledges entry 2, and later"),
        ("no_sync", WRITES + "crash n2; restart n2", "n2 acknowledges entry"),
        ("last_forgotten", WITHOUT_N3 + "crash n1; restart n1; expect n1 last 2@1", "n1 commits"),
        (
            "off_by_one",
            REPLACES + "settle; crash n2; restart n2",
            "n2 acknowledges entry 2, and later restarts with a log that differs at index 2",
        ),
        ("vote_forgotten", VOTES_TWICE, "n2 grants its vote to n1 in term 1, and later"),
    ],
)
def test_the_confirmation_is_marked(t, bug, script, mark):
    run(t, script, bug).expect(1, out=f"! {mark}")


def test_the_confirmation_of_an_entry_that_stays_is_not_marked(t):
    """n1 has confirmed entry 1, and only its unconfirmed entry 2 comes back changed."""
    script = 'cluster 3; elect n1; isolate n1; propose n1 "add 1"; crash n1; restart n1'
    run(t, script, "command_forgotten").expect(1, out="another log", not_out="later restarts")


def test_a_compaction_that_can_have_destroyed_the_entry_is_shown(t):
    path = t.write("x.scenario", f"{WRITES}snapshot n2; crash n2; restart n2".replace(";", "\n"))
    done = t.wavetank("run", *ENGINE, path, env={"STORE_BUG": "tail_dropped"})
    done.expect(1, out="was deleted with a later snapshot").expect(1, out="snapshot taken 1@1")


def test_a_reply_may_wait_for_a_sync_that_precedes_its_entries(t):
    script = "cluster 3; hold disk n3; elect n1; heartbeat n1; settle; expect n1 paused"
    run(t, script, "no_sync").expect(1, out="expected n1 paused", not_out="does not answer")


def test_what_the_scenario_destroys_is_not_the_fault_of_the_store(t):
    done = run(t, f"{WRITES}crash n2; restart n2 wiped; expect n1 paused")
    done.expect(1, not_out="later restarts without")


def test_an_entry_that_a_restart_brings_back_is_not_missing(t):
    script = """cluster 3; preset elected n1; isolate n1; timeout n3; settle; snapshot n3; heal
        hold disk n1; heartbeat n3; settle; crash n1; release disk n1; restart n1; timeout n2
        settle until n2 leader; heartbeat n2; settle; expect n1 paused"""
    run(t, script).expect(1, out="expected n1 paused", not_out="does not write it")


def test_a_crash_within_a_write_may_have_deleted_entries_for_a_later_leader(t):
    """From outside, this store cannot be told from one that was replacing its entry 2."""
    script = """cluster 5; elect n1; propose n1 "add 1"; settle only n1 n2; drop all; disk n2 fail
        timeout n3; settle; disk n2 ok; restart n2; expect n1 paused"""
    run(t, script, "last_forgotten").expect(1, out="expected n1 paused", not_out="later restarts")
