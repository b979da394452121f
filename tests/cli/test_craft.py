"""C-Raft, a library of others, under the scenarios of the catalogue.

tests/golden/craft_passes.txt names those that must pass; BLESS=1 writes all that do. The others
expect exact messages, terms and counts of our own core, or what C-Raft cannot."""
import os
import subprocess

import pytest
from harness import ROOT, ROUGH, craft_plugin
from hosted_library import check_cases, check_found, check_version, pass_list

pytestmark = pytest.mark.usefixtures("planted_bugs")


def craft(t, *args):
    return t.wavetank(*args, "--engine", craft_plugin())


@pytest.mark.slow
def test_it_passes_what_it_has_passed(t):
    paths = pass_list(t, craft_plugin(), "tests/golden/craft_passes.txt")
    craft(t, "run", "--quiet", "--no-trace", *paths).expect(0, out=f"{len(paths)} passed, 0 failed")


@pytest.mark.slow
@pytest.mark.long
def test_what_was_found_in_it_is_found_again(t):
    check_found(t, craft_plugin(), "craft", {
        "append_inside_snapshot": "died in receive|AddressSanitizer: SEGV",
        "reply_without_a_leader": "a reply to an invalid server ID",
        "rollback_to_compacted_entry": "died in receive|AddressSanitizer: SEGV"})


def test_it_reports_the_version_of_the_package(t):
    check_version(t, craft_plugin(),
                  subprocess.check_output(["pkg-config", "--modversion", "raft"], text=True).strip())


def test_the_adapter_keeps_the_librarys_contract(t):
    check_cases(t, craft_plugin(), {
        "older_write_confirms_no_newer_entry": """
            cluster 3; preset elected n1; isolate n1; hold persisted n1; propose n1 "add 1"
            elect n2; heal; hold disk n1; heartbeat n2; settle; expect n1 last 2@3
            release persisted n1; expect n1 commit 1; release disk n1; expect n1 commit 2""",
        "promotion_precedes_the_commit_that_counts_it": """
            cluster 4; spare n5; preset elected n3; snapshot n3; add n5; settle
            propose n3 "add 1" as one; settle only n3 n4 n5; expect one ok""",
        "first_configuration_is_not_sent": """
            cluster 2; timeout n1; settle until n1 leader; drop all
            inject n2 -> n1 AppendEntriesReply ok no prev 0; settle; expect n2 last 1@1""",
        "non_voter_keeps_its_timer": """
            cluster 2; learner n3; tolerant; preset elected n1; hold disk n3; promote n3; settle
            isolate n3; timeout n3; release disk n3; await n3 candidate within 1s""",
        "interrupted_addition_can_be_repeated": """
            cluster 3; spare n4; preset elected n1; isolate n4; add n4 as early
            await early refused within 10s; heal; add n4 as again; await again ok within 1s"""})


def test_the_checkers_find_its_faults(t):
    """A follower acknowledges a tail that was never compared with the leader's log (thesis 3.5), so
    the leader commits what no majority holds. And a server that is the only voter leads when it
    starts, without a new term (thesis 3.4), so one term can have two leaders."""
    for scenario, told in (
            ("log/commit_only_what_was_verified", "State Machine Safety is violated"),
            ("reads/sole_voter_reads_at_once", "became leader of term 0 once more")):
        path = os.path.join(ROOT, "scenarios", scenario + ".scenario")
        craft(t, "run", "--no-trace", path).expect(1, out=told)
    t.write("x.scenario", 'scenario "x"\ncluster 1\nspare n2\nheartbeat n1\nadd n2\nsettle\n'
                          "remove n1\nsettle\nelect n2\n")
    craft(t, "run", "--no-trace", "x.scenario").expect(1, out="n2 became leader of term 0")


@pytest.mark.slow
@pytest.mark.long
def test_a_transfer_that_reports_its_abort_is_not_stuck(t):
    t.scenario("abort.scenario", """
cluster 2
preset elected n1
propose n1 "add 1"
transfer n1 -> n2 as probe
deliver n1 -> n2 TimeoutNow
await probe ok within 60s
""")
    craft(t, "shrink", "abort.scenario").expect(1, out="failed expectation", not_out="no progress")


@pytest.mark.slow
def test_it_lives_through_crashes_and_partitions(t):
    t.scenario("rough.scenario", ROUGH.replace(
        "cluster 3\n", "cluster 3\noption pre_vote on\noption snapshot_every 10\n"))
    for seed in range(1, 11):
        craft(t, "run", "--no-trace", "--seed", str(seed), "rough.scenario").expect(
            0, out="1 passed")


def test_its_members_come_and_go(t):
    t.scenario("members.scenario", """
cluster 3
spare n4
section "A fourth joins, and a follower leaves"
  request anna "add 1"
  await leader within 5s
  advance 1s
  add n4 as joined
  await joined ok within 10s
  remove n3 as gone
  await gone ok within 10s
  request anna "add 1"
  advance 1s
  snapshot n4 as saved   # any earlier, it can have the members of a later entry
  expect saved ok
  expect n4 config n1 n2 n4 state "2"
""")
    for seed in range(1, 6):
        craft(t, "run", "--no-trace", "--seed", str(seed), "members.scenario").expect(
            0, out="1 passed")
