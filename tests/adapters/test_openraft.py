"""openraft, and the tokio layer of the Rust binding, on which its adapter rests."""

import os
import re
import shutil
import subprocess
from pathlib import Path

from harness import ROOT, check
from hosted_library import built_engine, check_cases, check_found, check_version, pass_list

FAILING_TASK = """
use wavetank::{About, Answer, Done, EntryId, Message, Node, Tasks, Timer};
struct Server(Tasks);
fn count_votes() { panic!("no such voter") }
impl wavetank::Server for Server {
    fn new(node: Node) -> Self {
        let mut tasks = Tasks::new(&node).with_wake_ups(std::time::Duration::from_millis(10));
        tasks.run(async {
            tokio::time::sleep(std::time::Duration::from_millis(25)).await;
            drop(tokio::spawn(async { count_votes() }));
        });
        Server(tasks)
    }
    fn receive(&mut self, _: Message) -> Done { Ok(()) }
    fn timer(&mut self, _: Timer) -> Done { Ok(()) }
    fn written(&mut self, _: EntryId) -> Done { Ok(()) }
    fn propose(&mut self, _: Vec<u8>) -> Done { Ok(()) }
    fn wake(&mut self) -> Done { self.0.wake() }
    fn answer(&mut self, answer: &mut Answer) { self.0.answer(answer) }
}
fn main() {
    wavetank::run::<Server>(About { name: "x", messages: &[("M", &[])], ..About::default() })
}
"""


def engine():
    return built_engine("openraft", "openraft.so")


def test_every_call_is_answered_well(t):
    t.wavetank("check", "--engine", engine()).expect(0, out="0 wrong")


def test_it_passes_what_it_has_passed_before(t):
    paths = pass_list(t, engine(), "sim/engines/openraft/passes.txt")
    result = t.wavetank("run", "--quiet", "--no-trace", "--engine", engine(), *paths)
    result.expect(0, out=f"{len(paths)} passed, 0 failed")


def test_what_was_found_in_it_is_found_again(t):
    check_found(t, engine(), "openraft", {})


def test_it_reports_the_version_of_the_crate(t):
    lock = t.read(Path(ROOT, "sim/engines/openraft/Cargo.lock"))
    check_version(t, engine(), re.search(r'"openraft"\nversion = "(.*)"', lock)[1])


def test_its_design_is_not_accused(t):
    cases = {
        "higher_node_wins_the_same_term": """
            cluster 3; timeout n1; timeout n3; settle; expect n3 leader term 1 and n1 vote n3""",
        "restarted_leader_campaigns_at_once": """
            cluster 3; elect n1; propose n1 "add 1"; settle; crash n1; restart n1
            expect n1 candidate term 2 commit 2; settle; expect n1 leader""",
        "unsaved_commit_makes_no_read_stale": """
            cluster 3; preset elected n1; propose n1 "add 1"; disk n1 fail; settle; disk n1 ok
            restart n1; settle; read n1 "get" as one; await one ok "1" within 1s""",
        "new_leader_ends_a_joint_configuration": """
            cluster 3; preset elected n1; reconfigure n3 at n1; deliver n1 -> n2; crash n1
            elect n2; await n3 config n3 learners n1 n2 within 5s""",
        "late_refusal_reaches_the_client": """
            cluster 3; await leader within 1s; propose leader "add 1" as one; advance 100ms
            expect one retry""",
        "its_own_ticks_elect_and_keep_a_leader": """
            cluster 3; option modes ticks; await leader within 1s; advance 5s; expect all term 1
            expect event timer timer election 0 times""",
    }
    check_cases(t, engine(), cases)


def test_the_bugs_of_earlier_releases_stay_fixed(t):
    transfer = """cluster 2; spare n2; {}; preset elected n1; transfer n1 -> n2
        await n1 leader term 2 within 1s; propose n1 "add 1" as write; settle; expect write ok"""
    cases = {
        "restarted_leader_reuses_no_log_id": """
            cluster 2; preset elected n1; hold disk n1; propose n1 "add 1"; settle; crash n1
            release disk n1; restart n1; settle; expect not n1 leader
            await all state "1" within 5s""",
        "restarted_leader_needs_each_committed_entry": """
            cluster 3; preset elected n1; hold disk n1; propose n1 "add 1"; settle
            expect n2 applied 2; crash n1; release disk n1; restart n1; settle
            expect not n1 leader""",
        "restarted_follower_keeps_its_lease": """
            cluster 3; option lease_reads on; preset elected n1; cut n1 <-> n3
            await n3 candidate within 1s; isolate n1; crash n2; restart n2; settle
            expect n3 candidate and sent n2 -> n3 RequestVoteReply granted no""",
        "restarted_follower_does_not_campaign_during_its_lease": """
            cluster 3; option lease_reads on; tolerant; preset elected n1; crash n2; restart n2
            campaign n2; expect n2 follower term 1""",
        "ignored_snapshot_waits_for_its_entries": """
            cluster 3; preset elected n1; hold disk n3; propose n1 "add 1"; settle; snapshot n1
            propose n1 "add 2"; advance 300ms; expect sent n1 -> n3 InstallSnapshot
            expect n1 sees n3 match 1 and n3 durable 1""",
        "transfer_times_out": transfer.format(""),
        "transfer_times_out_with_ticks": transfer.format("option modes ticks"),
        "leader_repeats_the_pre_vote_that_ends_its_transfer": """
            cluster 3; option pre_vote on; preset elected n1; isolate n1; transfer n1 -> n3
            advance 1s; expect n1 leader term 1 and sent n1 -> n2 PreVote at least 2 times""",
    }
    check_cases(t, engine(), cases)


def check_that_only_the_task_with_the_error_may_panic(t):
    stops = {1: True, 2: True, 3: True, 4: False, 5: False, 6: False, 7: False, 8: True}
    for how, is_stop in stops.items():
        text = f'cluster 2\ndisk n1 error write\npropose n1 "add {how}"\nadvance 50ms\n'
        path = t.scenario("x.scenario", text + "expect n1 crashed\nrestart n1\nadvance 50ms\n")
        result = t.wavetank("run", "--engine", "target/debug/examples/store", path)
        result.expect(int(not is_stop), out="1 passed" if is_stop else "no disk")


def test_the_tokio_layer_passes_its_tests_and_reports_a_failed_task(t):
    engine()  # its build has downloaded tokio
    ignored = shutil.ignore_patterns("target", "Cargo.lock")
    folder = shutil.copytree(Path(ROOT, "sim/engines/sdk/rust"), t.path("sdk"), ignore=ignored)
    t.write("sdk/examples/failing.rs", FAILING_TASK)
    t.write("sdk/examples/store.rs", t.read(Path(ROOT, "tests/adapters/failing_store/store.rs")))
    env = {**os.environ, "RUSTFLAGS": "--cfg tokio_unstable", "CARGO_TARGET_DIR": t.path("target")}
    for args in (["test", "--test", "tokio"], ["build", "--examples"]):
        command = ["cargo", *args, "--offline", "--features", "tokio"]
        done = subprocess.run(
            command, cwd=folder, env=env, capture_output=True, text=True, check=False
        )
        check(done.returncode == 0 and " 0 passed" not in done.stdout, done.stdout + done.stderr)
    scenario = t.scenario("x.scenario", "cluster 1\nadvance 1s\n")
    t.wavetank("run", "--engine", "target/debug/examples/failing", scenario).expect(
        1, out=["no such voter", "at failing::count_votes", "(call 'wake', node n1)"]
    )
    check_that_only_the_task_with_the_error_may_panic(t)


def test_two_servers_that_have_seen_a_newer_log_do_not_campaign_in_step(t):
    text = """cluster 3
        option modes "ticks"
        preset elected n3
        partition n3 | others
        timeout n2
        settle
        propose n2 "add 1"
        timeout n1
        settle
        heal
        partition n2 | others
        await n1 leader within 1min"""
    t.wavetank("run", "--engine", engine(), t.scenario("x.scenario", text)).expect(0)


def test_a_server_that_has_seen_a_newer_log_waits_longer_without_ticks_too(t):
    story = """cluster 3
        seed {}
        preset elected n1
        isolate n3
        propose n1 "add 1"
        settle
        crash n1
        heal
        timeout n3
        settle
        await n2 leader within 1min
        expect n2 term 3"""
    check_cases(t, engine(), {str(seed): story.format(seed) for seed in range(1, 9)})


def test_a_storage_error_stops_only_its_node_in_every_mode(t):
    story = """cluster 3; option modes {}; elect n1; propose n1 "add 1"; converge
        disk n3 error write; propose n1 "add 2"; settle; expect n3 crashed
        propose n1 "add 3"; propose n1 "add 4"; converge; snapshot n1; snapshot n2; crash n2
        disk n2 error read; restart n2; expect n2 crashed; restart n2; restart n3
        await all state "10" within 5s
        disk n1 error write; propose n1 "add 5" as w; expect n1 crashed
        expect w refused disk_failed"""
    modes = "saves_commit no_restore transient_machine trailing_logs short_reads early_entries"
    modes += " callback_errors key_log_ids deferred_snapshots swapped_reports"
    check_cases(t, engine(), {mode: story.format(mode) for mode in modes.split()})


def test_an_error_of_the_state_machine_halts_a_node_that_has_more_to_apply(t):
    story = """cluster 1; preset elected n1; disk n1 error read; hold disk n1; propose n1 "add 1"
        propose n1 "add 1"; release disk n1; expect n1 crashed"""
    check_cases(t, engine(), {"halts": story})


def test_a_follower_that_reports_a_commit_first_is_not_called_its_committer(t):
    path = t.write("x.scenario", 'cluster 3\nelect n1\nload "add 1" every 20ms\nadvance 1s\n')
    t.wavetank("run", "--summary", "--text", "--engine", engine(), path).expect(
        0, out="n1 writes", not_out="committed by"
    )


def test_entries_are_readable_if_only_the_callback_gets_their_error(t):
    story = """cluster 3; {}; disk n3 error write; propose n1 "add 1"
        settle; expect n3 crashed and event append n3 index 2 {} times; {}
        restart n3; expect n3 last 1"""
    held = "option modes callback_errors; elect n1; hold disk n3"
    cases = {"callback": story.format(held, 1, "release disk n3")}
    check_cases(t, engine(), {**cases, "result": story.format("elect n1", 0, "settle")})


def test_a_deferred_snapshot_is_built_at_the_next_trigger(t):
    story = 'cluster 3; {}; elect n1; isolate n3; propose n1 "add 1"; settle; snapshot n1; '
    mode = "option modes deferred_snapshots"
    sent = story.format(mode) + "heal; await n3 snapshot 2@1 within 5s"
    check_cases(t, engine(), {"is_sent": sent})
    for option in (mode, ""):  # only the trace of a failure has the library's log
        text = f"{story.format(option)}expect n1 term 99".replace(";", "\n")
        t.wavetank("run", "--engine", engine(), t.scenario("x.scenario", text)).expect(1)
        trace = t.read("out/json/x.trace.jsonl")
        check(("snapshot building is refused" in trace) == bool(option), f"with '{option}'")


def test_late_replies_lengthen_no_call_of_a_later_term(t):
    story = """cluster 3; tolerant; preset elected n1; read n1 "get"; timeout n2; settle
        cut n2 -> n1; elect n1; heal; propose n1 "add 1"; transfer n1 -> n2
        await n2 leader within 1s"""
    check_cases(t, engine(), {"transfers": story})


def test_a_write_that_is_refused_for_want_of_a_lease_says_so_and_is_retried(t):
    story = """cluster 3; elect n1; converge; isolate n3; timeout n3; propose n1 "add 1" as w; """
    retried = """expect w retry; request anna "add 1" as again; await again ok within 2s"""
    check_cases(t, engine(), {"retried": story + retried})
    path = t.scenario("x.scenario", (story + "converge; expect w ok").replace(";", "\n"))
    t.wavetank("run", "--engine", engine(), path).expect(
        1, out=["returned 'no_lease'", "has skipped"], not_out=["lease_reads", "RequestVote"]
    )


def test_an_entry_of_another_leader_of_the_same_term_is_a_conflict(t):
    story = """cluster 3; timeout n1; settle only n1 n2 until n1 leader; isolate n1; elect n3; heal
        elect n2; expect event truncate n1; expect n1 term 99"""
    path = t.scenario("x.scenario", story.replace(";", "\n"))
    t.wavetank("run", "--engine", engine(), path).expect(
        1, out="term 99", not_out="conflicts with nothing"
    )


def test_a_durable_state_machine_catches_up_while_it_starts(t):
    story = """cluster 2; option modes "saves_commit durable_state"; tolerant; disk n2 error read
        elect n1; restart n2; expect n2 commit 1"""
    check_cases(t, engine(), {"starts": story})


def test_an_empty_spare_joins_and_keeps_the_first_membership_through_a_restart(t):
    start = "cluster 4; spare n4; option modes empty_spares; elect n1; "
    cases = {
        "joins": start
        + """add n4 learner; propose n1 "add 1"; await n4 state "1" within 1s; crash n4
            restart n4; propose n1 "add 2"; await n4 state "3" within 1s""",
        "gets_a_snapshot": start
        + """propose n1 "add 1"; converge; snapshot n1; add n4 learner
            await n4 state "1" within 1s; expect n4 snapshot 2@1""",
        "refuses_a_change": start + "add n2 learner at n4 as change; expect change refused",
    }
    check_cases(t, engine(), cases)


def test_two_appends_whose_reports_are_swapped_are_both_committed(t):
    story = """cluster 1; option modes swapped_reports; await leader within 5s; hold disk n1
        propose n1 "add 1" as a; propose n1 "add 2" as b; release disk n1
        await b ok "3" within 1s"""
    check_cases(t, engine(), {"commits": story})


def test_a_restart_knows_each_leaders_entries_from_the_stores_own_list(t):
    story = """cluster 3; option modes key_log_ids; elect n1; propose n1 "add 1"; converge
        elect n2; propose n2 "add 2"; converge; crash n1 n3; restart n1 n3; advance 100ms
        elect n3; section "n3 sends from its list"; isolate n1; propose n3 "add 4"; settle; heal
        await all state "7" within 5s; expect all log "1@1 2@1 3@2 4@2 5@3 6@3" """
    check_cases(t, engine(), {"restarts": story})


def test_a_leaders_own_entry_is_not_that_of_another_leader_of_its_term(t):
    story = """cluster 5; preset elected n1; propose n1 "add 1"; deliver n1 -> n2; isolate n1
        timeout n2; timeout n3; hold n3 -> n2; hold n3 -> n4; hold n3 -> n5
        hold n2 -> n4 AppendEntries; hold n2 -> n5 AppendEntries; settle
        expect n2 leader log "1@1 2@1 3@2" and sent n2 -> n3 AppendEntries prev 2@1
        release n3 -> n4; release n3 -> n5; settle; propose n3 "add 2"
        expect n3 leader log "1@1 2@2 3@2" """
    check_cases(t, engine(), {"two_leaders": story})
