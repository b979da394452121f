"""TiKV's Raft library under the scenarios that it has passed before (sim/engines/tikv/passes.txt)."""
import os
import re

from harness import ROOT
from hosted_library import (READY_CASES, built_engine, check_cases, check_found, check_version,
                            pass_list)


def engine():
    return built_engine("tikv", "rust/release/tikv")


def tikv(t, *args):
    return t.wavetank(*args, "--engine", engine())


def test_every_call_is_answered_well(t):
    tikv(t, "check").expect(0, out="0 wrong")


def test_it_passes_what_it_has_passed_before(t):
    paths = pass_list(t, engine(), "sim/engines/tikv/passes.txt")
    tikv(t, "run", "--quiet", "--no-trace", *paths).expect(0, out=f"{len(paths)} passed, 0 failed")


def test_what_was_found_in_it_is_found_again(t):
    check_found(t, engine(), "tikv", {
        "batch_follows_the_wrong_entry": "AppendEntries .* prev 2@1, which puts the entry .* at 3@1",
        "sole_voter_with_pending_write": "assertion `left == right` failed",
        "timeout_during_snapshot_write": "unexpected error getting unapplied entries"})


def test_it_reports_the_version_of_the_crate(t):
    lock = t.read(os.path.join(ROOT, "sim/engines/tikv/Cargo.lock"))
    check_version(t, engine(), re.search(r'"raft"\nversion = "(.*)"', lock)[1])


def test_the_adapter_keeps_the_librarys_contract(t):
    check_cases(t, engine(), {
        **READY_CASES,
        "vote_request_follows_on_persist_ready": """
            cluster 2; hold persisted n2; elect n1; timeout n2; settle
            release persisted n2; settle; expect n2 leader""",
        "absent_newcomer_blocks_no_snapshot": """
            cluster 3; spare n4; isolate n3 n4; elect n1; snapshot n1; add n4 learner; settle
            heal n1 <-> n3; heartbeat n1; settle; expect n3 snapshot 1@1"""})


def test_a_server_that_a_pending_change_removes_need_not_follow_a_leader(t):
    text = """cluster 3
        timeout n1
        isolate n2
        advance 990ms
        reconfigure n1
        heal
        await n1 n2 n3 follows leader within 1min"""
    shrunk = t.wavetank("shrink", "--engine", engine(), t.scenario("x.scenario", text))
    shrunk.expect(1, out="expect", not_out="no progress")


def test_a_forwarded_write_may_be_dropped_behind_that_of_another_client(t):
    script = f"""cluster 4; spare n4; option modes "ticks skip_bcast_commit small_limits forwarding"
        crash n3; request a "add 1"; advance 320ms; shutdown n2; request a "add {15:060}"
        restart n3; restart n2; timeout n3; advance 50ms; heartbeat n2; advance 100ms; heartbeat n2
        heartbeat n2; settle; propose n1 "add 1" as probe; await not probe pending within 1min"""
    path = t.scenario("known/x.scenario", script.replace(";", "\n"))
    tikv(t, "run", "--no-trace", path).expect(1, out="found probe pending")
    tikv(t, "fuzz", "--seeds", "1..1", "--known", "known").expect(0, err="shows no finding")


def test_no_transfer_is_demanded_to_a_node_that_has_a_change_to_apply(t):
    script = """cluster 2; tolerant; option modes "background"; preset elected n2; reconfigure n2; settle
        heartbeat n2; settle; reconfigure n1 n2; elect n2; transfer n2 -> n1 as probe
        await n1 leader within 5s"""
    path = t.scenario("known/x.scenario", script.replace(";", "\n"))
    tikv(t, "run", "--no-trace", path).expect(1, out="found n1 follower")
    tikv(t, "fuzz", "--seeds", "1..1", "--known", "known").expect(0, err="shows no finding")
