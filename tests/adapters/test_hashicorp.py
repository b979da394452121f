"""hashicorp/raft as an engine. tests/release/every-case builds it and runs these tests."""
import re
import subprocess
from pathlib import Path

import pytest
from harness import ROOT, check
from hosted_library import built_engine, check_cases, check_found, pass_list

ADAPTER = Path(ROOT, "sim/engines/hashicorp")
VERSION = re.findall(r"hashicorp/raft v(\S+)", (ADAPTER / "go.mod").read_text())[0]
RESTARTED = """preset elected n1; propose n1 "add 1"; settle; propose n1 "add 2"; settle
    crash n2; restart n2"""


def engine():
    return built_engine("hashicorp", "hashicorp")


def test_every_call_works_and_the_version_is_the_librarys(t):
    t.wavetank("check", "--engine", engine()).expect(0, out=[f"hashicorp {VERSION}:", " 0 wrong"])


def test_the_listed_scenarios_pass(t):
    paths = pass_list(t, engine(), "sim/engines/hashicorp/passes.txt")
    t.wavetank("run", "--no-trace", "--engine", engine(), *paths).expect(
        0, not_out="not applicable")


def test_the_findings_are_found_again(t):
    crashes = {"transfer_outlives_a_shutdown": "the call for a leadership transfer never returns"}
    lacking_mode = "" if has_commit_tracking() else "commit_tracking"
    check_found(t, engine(), "hashicorp", crashes, lacking_mode)


@pytest.mark.slow
@pytest.mark.parametrize(
    "step", ["", "; step: the leader steps down although no other node has begun a term"])
def test_occasional_elections_hide_no_stuck_follower_and_a_former_record_matches(t, step):
    text = """cluster 3; option latency 1ms..60ms; option pipeline_max 1
        option modes "default_lease"
        preset elected n1; propose n1 "add 1"; settle; snapshot n1; isolate n1; propose n1 "add 2"
        timeout n3; elect n2; advance 200ms; heal; crash n3
        request client_z "add 1" as probe; await probe ok within 1min;""".replace(";", "\n")
    record = "# Cause for --known: no progress:"
    t.write("known/a.scenario", f"{text}{record} leaders keep changing{step}\n")
    t.wavetank("fuzz", "--engine", engine(), "--seeds", "2..2", "--known", "known").expect(
        0, err=f"{record} the leader sends entries again and again")


def test_the_reproductions_and_the_manual_name_the_adapters_version():
    for path, form in (("sim/engines/hashicorp/found/reproductions/go.mod", "hashicorp/raft v{}"),
                       ("docs/findings.md", "| hashicorp/raft {} |"),
                       ("docs/library/conformance.md", "| hashicorp/raft | {} |")):
        check(form.format(VERSION) in Path(ROOT, path).read_text("utf-8"), path)


def test_a_repeated_snapshot_takes_no_entry_from_the_log(t):
    finding = ADAPTER / "found/snapshot_reverts_applied_state.scenario"
    t.wavetank("run", "--report", "--engine", engine(), str(finding)).expect(0)
    report = t.read(f"out/report/{finding.stem}.md")
    check("only its log keeps the later entries" in report and "loses" not in report, report)


def test_a_leader_that_stops_inside_a_change_may_commit_it_with_the_old_members(t):
    t.scenario("change.scenario", """
cluster 3
preset elected n1
preempt n1 at "commitment.go:54"
remove n3 at n1
deliver n1 -> n3 AppendEntries
deliver n3 -> n1 AppendEntriesReply
proceed n1
expect n1 commit 2 and n2 last 1
""")
    t.wavetank("run", "--engine", engine(), "change.scenario").expect(0)


def test_the_adapter_times_and_ends_the_librarys_calls(t):
    check_cases(t, engine(), {
        "round_trip_is_longer_than_a_heartbeat": """
            cluster 3; option latency 35ms; preset elected n1; propose n1 "add 1"; advance 2s
            expect all state "1" and n1 leader term 1""",
        "one_heartbeat_outlasts_the_longest_backoff": """
            cluster 3; preset elected n1; crash n3; propose n1 "add 1"; advance 2s; restart n3
            heartbeat n1; settle; expect n3 applied 2""",
        "reply_from_before_a_restart_fits_no_call": """
            cluster 2; timeout n1; deliver n1 -> n2; hold n2 -> n1; crash n1; restart n1
            timeout n1; release n2 -> n1; deliver n2 -> n1; expect n1 candidate term 2""",
        "leader_stops_during_a_transfer": """
            cluster 3; isolate n3; elect n1; transfer n1 -> n3; crash n1; restart n1
            expect n1 follower""",
        "call_does_not_fail_after_no_time": """
            cluster 3; preset elected n1; heartbeat n1; settle; advance 49ms; propose n1 "add 1"
            heartbeat n1; deliver n1 -> n2; deliver n2 -> n1; expect n1 commit 2""",
        "entries_inside_the_snapshot_are_stored_again": """
            cluster 3; preset elected n1; cut n3 -> n1; propose n1 "add 1"; advance 950ms
            snapshot n3; heal; crash n3; restart n3; settle; expect n3 snapshot 2@1 last 2@1""",
        "candidate_that_does_not_give_way_keeps_its_timer": """
            cluster 3; preset elected n1; transfer n1 -> n3; deliver n1 -> n3 TimeoutNow; isolate n3
            crash n1; restart n1; elect n1; heal; heartbeat n1; settle
            expect n1 leader term 2 and n3 candidate term 2; await n3 term 3 within 700ms""",
        "deposed_leader_refuses_its_reads": """
            cluster 3; preset elected n1; isolate n1; read n1 "get" as answer
            await answer refused no_leader_yet within 1s""",
    })


def test_its_writes_block_and_fail(t):
    check_cases(t, engine(), {
        "heartbeats_keep_a_leader_with_a_frozen_disk_in_office": """
            cluster 3; elect n1; converge; hold disk n1; propose n1 "add 1" as w
            never leader other than n1 within 2s; expect w pending; release disk n1; advance 2s
            propose leader "add 2" as later; await later ok within 3s""",
        "a_follower_answers_after_its_slow_write": """
            cluster 2; preset elected n1; disk n2 slow 30ms; propose n1 "add 1" as w; advance 29ms
            expect w pending; await w ok within 1s""",
        "a_new_leader_restarts_the_timer_when_its_term_is_saved": """
            cluster 3; preset elected n1; isolate n3; elect n2; hold disk n3; heal; heartbeat n2
            deliver n2 -> n3; isolate n3; release disk n3; expect n3 follower term 2
            never n3 candidate within 140ms""",
        "a_leader_steps_down_at_a_failed_append": """
            cluster 3; preset elected n1; disk n1 error write; propose n1 "add 1" as w
            expect n1 follower last 1 and w refused disk_failed; await leader within 2s""",
        "a_failed_write_of_the_term_stops_only_its_node": """
            cluster 3; disk n2 error write; elect n1; expect n2 crashed; restart n2; converge
            expect n2 last 1""",
        "a_shutdown_may_prevent_the_restore_of_a_stored_snapshot": """
            cluster 4; spare n4; preset elected n1; isolate n3; add n4; converge
            propose n1 "add 1"; converge; snapshot n1; heal; heartbeat n1
            preempt n3 at "raft.go:1905"
            deliver n1 -> n3 InstallSnapshot; shutdown n3; expect n3 snapshot 3@1""",
        "a_snapshot_that_cannot_be_opened_comes_again": """
            cluster 4; spare n4; preset elected n1; isolate n3; add n4; converge
            propose n1 "add 1"; converge; snapshot n1; disk n3 error read; heal; heartbeat n1
            deliver n1 -> n3 InstallSnapshot; await n3 state "1" within 1s""",
    })


def test_a_follower_may_guard_a_leader_that_it_has_heard_during_a_write(t):
    text = """cluster 3; hold disk n2; timeout n3; settle; cut n3 -> n2; advance 400ms
        release disk n2; isolate n3; timeout n1; deliver n1 -> n2; expect n2 term 9"""
    t.scenario("x.scenario", text.replace(";", "\n"))
    result = t.wavetank("run", "--verbose", "--engine", engine(), "x.scenario")
    result.expect(1, out="found n2 term 1", not_out="stays in term")


def test_each_mode_of_the_store_has_its_effect(t):
    behind = """preset elected n1; propose n1 "add 1"; converge; isolate n3; propose n1 "add 2"
        settle; snapshot n1; heal; converge"""
    unread = 'preset elected n1; disk n2 error read; propose n1 "add 1"; converge'
    check_cases(t, engine(), {
        "no_trailing_logs": f"cluster 3; {behind}; expect sent InstallSnapshot",
        "trailing_logs": f"""cluster 3; option modes "trailing_logs"; {behind}
            expect not sent InstallSnapshot and n3 last 3""",
        "no_log_cache": f"cluster 2; {unread}; expect event disk n2 op failed",
        "log_cache": f"""cluster 2; tolerant; option modes "log_cache"; {unread}
            expect n2 state "1" and not event disk n2 op failed""",
        "no_commit_tracking": f"cluster 3; {RESTARTED}; expect n2 commit 0",
    })


def has_commit_tracking():
    return tuple(map(int, VERSION.split(".")[:2])) >= (1, 8)


def test_commit_tracking_has_its_effect_or_says_what_it_needs(t):
    t.scenario("x.scenario", f"""cluster 3; option modes "commit_tracking"; {RESTARTED}
        expect n2 commit 2""".replace(";", "\n"))
    out = t.wavetank("run", "--engine", engine(), "x.scenario").out
    needs = "not applicable .* needs RestoreCommittedLogs=true .hashicorp/raft v1.8.0 or later"
    check(re.match("passed" if has_commit_tracking() else needs, out), out)


@pytest.mark.slow
@pytest.mark.long
def test_commit_tracking_depends_on_a_field_of_the_librarys_config():
    engine()
    subprocess.run(["go", "test", "-vet=off", "."], cwd=ADAPTER, check=True)


def test_the_snapshot_loop_has_one_cause_also_when_it_blocks_a_write(t):
    scenario = t.scenario("loop.scenario", """
cluster 3
option latency 40ms
preset elected n1
isolate n3
propose n1 "add 1"
settle
snapshot n1
heal
heartbeat n1
settle
isolate n2
propose n1 "add 1"
deliver n1 -> n3
drop n3 -> n1
request client_z "add 1" as probe
await probe ok within 1min
""")
    options = ["--json", "--seeds", "none", "--scenarios", scenario]
    result = t.wavetank("conformance", *options, engine())
    result.expect(1, out=["a write is never answered: the leader sends snapshots again and again",
                          "with TrailingLogs=0, PreVoteDisabled=true, "])


def test_each_server_writes_the_librarys_log_in_simulated_time(t):
    t.scenario("logs.scenario", """
cluster 3
elect n1
shutdown n1
advance 3s
restart n1
""")
    t.wavetank("run", "--engine", engine(), "logs.scenario",
               env={"WAVETANK_ENGINE_LOGS": "logs"}).expect(0)
    logs = {path.name: path.read_text() for path in Path(t.path("logs")).iterdir()}
    check(sorted(logs) == ["n1.log", "n2.log", "n3.log"], sorted(logs))
    log = logs["n1.log"]
    check("Z [INFO]  raft: election won: term=1 tally=2\n" in log, log)
    boots = re.findall(r"2000-01-01T00:00:(\d\d)\.\d{3}Z .* initial configuration", log)
    check(boots == ["00", "03"], log)


def test_its_log_has_no_silence_that_is_longer_than_the_run(t):
    t.scenario("down.scenario", "cluster 3\nelect n1\ncrash n2\nadvance 3s\n")
    t.wavetank("run", "--engine", engine(), "down.scenario",
               env={"WAVETANK_ENGINE_LOGS": "logs"}).expect(0)
    check("failed to contact: server-id=n2\n" in t.read("logs/n1.log"), t.read("logs/n1.log"))
    t.wavetank("import", "logs").expect(0, not_out="was unreachable")


def test_its_log_of_a_transfer_has_no_pointers(t):
    t.scenario("x.scenario", "cluster 3\nelect n1\ntransfer n1 -> n2\nadvance 1s\n")
    for out in "ab":
        t.wavetank("run", "--engine", engine(), "--out", out, "x.scenario").expect(0)
    trace = t.read("a/json/x.trace.jsonl")
    check("starting leadership transfer: id=0x0 address=0x0\\n" in trace, trace)
    check(trace == t.read("b/json/x.trace.jsonl"), "the traces differ")


def test_the_report_has_the_librarys_log(t):
    t.scenario("wrong.scenario", "cluster 3\nelect n1\nexpect n1 follower\n")
    shown = t.wavetank("run", "--verbose", "--engine", engine(), "wrong.scenario")
    shown.expect(1, out="election won")


def test_a_deposed_leader_does_not_send_the_adapters_initial_snapshot(t):
    """Its thread for n4 goes on after the log is truncated, and looks for a snapshot instead."""
    t.scenario("deposed.scenario", """
cluster 5
option pre_vote on
preset elected n3
propose n3 "add 1"
propose n3 "add 1"
preempt n3 at "state.go:128"
heartbeat n3
drop all
timeout n2
timeout n5
settle
timeout n1
settle until n1 leader
settle only n1 n3
proceed n3
settle
""")
    t.wavetank("run", "--engine", engine(), "deposed.scenario").expect(0)
    check('"InstallSnapshot"' not in t.read("out/json/deposed.trace.jsonl"), "a snapshot is sent")


def test_shrinking_removes_a_stop_that_only_delays_a_request(t):
    t.scenario("late.scenario", """
cluster 3
preset elected n1
preempt n1 at "api.go:844"
propose n1 "add 1"
isolate n1
elect n2
heal
heartbeat n2
deliver n2 -> n1
proceed n1
""")
    t.wavetank("shrink", "--engine", engine(), "late.scenario").expect(1, out="Log Matching")
    shrunk = t.read("found/late-shrunk.scenario")
    check("preempt" not in shrunk and "propose" in shrunk, shrunk)


def test_a_restarted_leader_sends_a_change_that_its_snapshot_covers(t):
    check_cases(t, engine(), {"trailing": """cluster 3; option modes "trailing_logs files"
        elect n1; converge; isolate n3; demote n3; settle; snapshot n1; settle
        expect n1 snapshot 2@1; crash n1; restart n1; timeout n2; elect n1; heal; converge
        expect n3 learner and not sent InstallSnapshot"""})


def test_the_mode_files_runs_on_boltdb_and_the_snapshot_files(t):
    files = 'cluster 3; option modes "files"; elect n1; '
    check_cases(t, engine(), {
        "all_crash": files + """propose n1 "add 1"; settle; crash n1 n2 n3; restart n1 n2 n3
            expect all last 2 and n2 vote n1; elect n2; converge; expect all state "1" """,
        "crash_in_a_transaction": files + """hold disk n2 n3; propose n1 "add 1" as w; settle
            expect w pending; crash n2 n3; release disk n2 n3; restart n2 n3; expect n2 last 1
            converge; expect w ok""",
        "snapshots": files + """isolate n3; propose n1 "add 1"; settle; snapshot n1; heal; converge
            crash n1; shutdown n3; restart n1 n3
            expect n1 snapshot 2@1 and n3 snapshot 2@1 state "1" """,
        "snapshot_on_a_held_disk": files + """isolate n3; propose n1 "add 5"; converge
            snapshot n1 n2; hold disk n3; heal; heartbeat n1
            await event deliver n3 type InstallSnapshot within 1s; expect n3 state "0"
            release disk n3; converge; expect n3 state "5" """,
        "members": files + """remove n3 at n1; settle; crash n1 n2; restart n1 n2; isolate n3
            elect n2; propose n2 "add 1" as w; settle; expect w ok""",
        "a_second_voter_loses_what_it_has_not_confirmed": """cluster 2; option modes "files"
            preset elected n1; remove n2; disk n2 fail; add n2; settle; expect n1 commit 3
            restart n2; expect n2 last 1; converge""",
    })
    text = files + 'propose n1 "add 1"; settle; snapshot n1'
    trace = t.scenario("trace.scenario", text.replace(";", "\n"))
    t.wavetank("run", "--engine", engine(), trace).expect(0)
    events = t.read("out/json/trace.trace.jsonl")
    check('"raft.db"' in events and "/state.bin" in events and "/wavetank-" not in events, events)
    plain = t.scenario("plain.scenario", "cluster 3\nelect n1")
    t.wavetank("run", "--engine", engine(), plain).expect(0)
    check("raft.db" not in t.read("out/json/plain.trace.jsonl"), "another run has files")


def test_firing_one_of_its_own_timers_gets_advice_that_works(t):
    start = 'cluster 3\noption modes "own_timers"\n'
    for line in "elect n1", "timeout n1", "heartbeat n1":
        t.wavetank("run", "--engine", engine(), t.write("x.scenario", f"{start}{line}\n")).expect(
            1, out=["mode own_timers", "`await leader within 10s`"], not_out="try `timeout"
        )
    check_cases(t, engine(), {"advised": start + "await leader within 10s"})


def test_an_obsolete_tail_is_called_kept_and_no_write_is_called_lost(t):
    lines = """cluster 5; elect n1; partition n1 n4 | others; repeat 5; propose n1 "add 1"; end
        settle; elect n2; repeat 2; propose n2 "add 10"; end; converge; snapshot n2; repeat 5
        propose n2 "add 10"; end; converge; crash n1; heal; advance 3s"""
    t.wavetank("run", "--engine", engine(), t.write("x.scenario", lines.replace(";", "\n"))).expect(
        1, "n4 keeps 5@1", not_out=["is lost", "loses 5@1"])
