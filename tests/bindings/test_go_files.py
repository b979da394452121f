"""Go libraries that keep their own files, with goroutines and with step functions."""

import subprocess
import sys

import go_file_styles
import pytest
from go_projects import BUILD, SHARED, go
from harness import Case, check

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(sys.platform != "linux", reason="only there syncs are seen"),
]

# A semicolon ends a line.
ALL_CRASH = """cluster 3; elect n1; propose n1 "add 1"; settle; crash n1 n2 n3; restart n1 n2 n3
    expect all last 2; elect n2; converge; expect all state "1" """
CRASH_IN_SYNC = """cluster 2; elect n1; hold disk n2; propose n1 "add 1" as w; settle
    crash n2; release disk n2; restart n2; converge; expect w ok"""
EITHER_BINDING = {
    "a_reply_waits_for_its_sync": """
        cluster 2; elect n1; hold disk n2; propose n1 "add 1" as w; settle; expect w pending
        release disk n2; settle; expect w ok""",
    "a_sync_takes_the_time_of_the_disk": """
        cluster 2; elect n1; disk n2 slow 80ms; propose n1 "add 1" as w; advance 79ms
        expect w pending; await w ok within 200ms""",
    "a_crash_falls_into_a_sync": CRASH_IN_SYNC,
    "a_vote_lasts": """
        cluster 3; timeout n1; deliver n1 -> n2; crash n2; restart n2; expect n2 vote n1""",
    "snapshots_are_taken_sent_and_loaded": """
        cluster 3; elect n1; isolate n3; propose n1 "add 1"; settle; snapshot n1
        expect n1 snapshot 2@1; propose n1 "add 2"; heal; converge; crash n1 n3; restart n1 n3
        expect n1 snapshot 2@1 last 3 and n3 snapshot 2@1; elect n1; converge
        expect all state "3" """,
    "a_replaced_entry_stays_replaced": """
        cluster 3; elect n1; isolate n1; propose n1 "add 1"; propose n1 "add 1"; elect n2; heal
        converge; crash n1; restart n1; expect n1 last 2@2""",
    "a_failed_sync_stops_the_node": """
        cluster 3; elect n1; disk n2 error write; propose n1 "add 1" as w; settle
        expect n2 crashed and w ok; restart n2; converge; expect n2 state "1" """,
    "a_wiped_folder_is_empty": "cluster 3; elect n1; crash n3; restart n3 wiped; expect n3 term 0",
}
WITH_GOROUTINES = {
    "plain a_snapshot_outlasts_its_call": """
        cluster 3; tolerant; elect n1; propose n1 "add 1"; settle; hold disk n1; snapshot n1
        release disk n1; expect n1 snapshot 2@1""",
    "plain a_goroutine_can_be_stopped_before_its_write": """
        cluster 3; elect n1; preempt n1 at "raft.go:1" in "Raft.Propose" before "r.mu.Lock()"
        propose n1 "add 1" as w; proceed n1; settle; expect w ok""",
    "plain a_stopped_snapshot_goes_on_into_its_syncs": """
        cluster 2; elect n1; heartbeat n1; settle
        preempt n2 at "raft.go:1" in "Raft.Compact" before "r.mu.Lock()"; snapshot n2; elect n2
        proceed n2; expect n2 snapshot 1@1 applied 2""",
    "publishes a_status_may_lag_while_a_goroutine_is_stopped": """
        cluster 2; elect n1; preempt n1 at "raft.go:1" in "Raft.applyLoop" before "r.publish()"
        propose n1 "add 1" as w; settle; expect n1 commit 2; proceed n1; expect w ok""",
    "plain a_halted_node_replaces_no_file": """
        cluster 2; tolerant; hold persisted n1; timeout n2; deliver n2 -> n1; timeout n1
        disk n1 error write; release persisted n1; expect n1 crashed
        restart n1; expect n1 term 1""",
    "sends_early a_leader_may_send_what_it_is_syncing": """
        cluster 3; elect n1; hold disk n1; propose n1 "add 1"; settle; expect n2 last 2
        crash n1; release disk n1; restart n1; elect n2; converge; expect all state "1" """,
    "no_sync the_option_keeps_what_is_unsynced": ALL_CRASH.replace(
        ";", "; option keep_unsynced on;", 1
    ),
    "no_sync a_shutdown_loses_nothing": ALL_CRASH.replace("crash n1 n2 n3", "shutdown n1 n2 n3"),
    **{f"{style} is_a_sync": ALL_CRASH for style in go_file_styles.SYNCS},
    **{
        f"{style} blocks": EITHER_BINDING["a_reply_waits_for_its_sync"]
        for style in go_file_styles.SYNCS
    },
}


@pytest.fixture(scope="module")
def threaded(tmp_path_factory):
    t = Case(str(tmp_path_factory.mktemp("files")))
    go_file_styles.with_goroutines(t)
    go(t, "mine", *BUILD)
    return t.path("mine/engine")


@pytest.fixture(scope="module")
def stepped(tmp_path_factory):
    t = Case(str(tmp_path_factory.mktemp("files")))
    go_file_styles.with_steps(t)
    go(t, "mine", "build", "-ldflags=-w", "-o", "engine")
    return t.path("mine/engine")


def play(t, engine, text, *options, **env):
    scenario = t.scenario("a.scenario", text.replace(";", "\n"))
    return t.wavetank("run", "--engine", engine, *options, scenario, env=env)


def holds(t, engine, text, **env):
    """The seed chooses what a crash leaves."""
    play(t, engine, text, "--seeds", "1..4", **env).expect(0, out="holds with 4 seeds")


def loses(t, engine, text, file, **env):
    result = play(t, engine, text, "--seeds", "1..8", **env).expect(1)
    report = " ".join(result.out.split())
    check("lost in the restart" in report and f'"{file}" was unsynced' in report, result.story())


@pytest.mark.parametrize("case", EITHER_BINDING)
def test_the_example_passes(t, threaded, case):
    holds(t, threaded, EITHER_BINDING[case])


@pytest.mark.parametrize("case", WITH_GOROUTINES)
def test_other_styles_pass(t, threaded, case):
    holds(t, threaded, WITH_GOROUTINES[case], STYLE=case.split()[0])


@pytest.mark.parametrize("style", ["no_sync", "other_file"])
def test_a_crash_loses_what_is_unsynced(t, threaded, style):
    loses(t, threaded, ALL_CRASH, "log", STYLE=style)


def test_a_reply_does_not_wait_for_a_later_sync_under_the_lock(t, threaded):
    holds(t, threaded, ALL_CRASH, STYLE="late_sync")
    loses(t, threaded, CRASH_IN_SYNC, "log", STYLE="late_sync")


def test_what_stop_writes_after_a_crash_does_not_count(t, threaded):
    play(t, threaded, ALL_CRASH, STYLE="flush_at_stop").expect(1, out="and an empty log")


def test_a_lost_reply_after_its_sync_breaks_no_rule(t, threaded):
    text = """cluster 3; elect n1; cut n2 -> n1; propose n1 "add 1"; propose n1 "add 2"; settle
        await n2 last 9 within 10ms"""
    play(t, threaded, text, "--verbose").expect(1, not_out="while its disk has")


def test_an_election_that_shows_after_its_sync_gets_no_wrong_reason(t, threaded):
    play(t, threaded, "cluster 3; timeout n1; expect n1 candidate").expect(0)
    check("told to stand" not in t.read("out/json/a.trace.jsonl"), "nobody has told it")


def test_unseen_syncs_are_not_judged(t, threaded):
    env = {"STYLE": "no_sync", "UNSEEN": "1"}
    holds(t, threaded, ALL_CRASH, **env)
    t.wavetank("fuzz", "--engine", threaded, "--seeds", "1..3", env=env).expect(0, out="unsynced")


def test_descriptors_locks_and_maps_end_with_their_node(t, threaded):
    play(t, threaded, ALL_CRASH, STYLE="leaks").expect(0)
    check(t.read("out/json/a.trace.jsonl").count("nothing has leaked") == 3, "it has not looked")


def test_a_stored_that_blocks_is_the_adapters_mistake(t, threaded):
    result = play(t, threaded, ALL_CRASH, STYLE="blocks")
    check(result.code != 0 and "Stored blocks" in result.out + result.err, result.story())


def test_recorded_calls_are_refused(t, threaded):
    play(t, threaded, "cluster 1; elect n1", "--engine-log", "calls").expect(0)
    done = subprocess.run([threaded, "--calls", t.path("calls")], capture_output=True, check=False)
    assert done.returncode and b"--calls cannot replay a run with own files" in done.stderr


def test_real_files_leave_a_run_repeatable(t, threaded):
    text = """cluster 3; option modes "shuffle"; await leader within 2s; propose leader "add 1"
        advance 4ms; crash n1 n2 n3; restart n1 n2 n3; advance 1s"""
    traces = set()
    for folder in ("a", "a_longer_name"):
        t.write(f"{folder}/empty", "")
        play(t, threaded, text, TMPDIR=t.path(folder)).expect(0)
        traces.add(t.read("out/json/a.trace.jsonl"))
    assert len(traces) == 1


@pytest.mark.long
def test_check_and_a_search_find_nothing(t, threaded, stepped):
    for engine in (threaded, stepped):
        env = {"SYNC": "call"}
        t.wavetank("check", "--engine", engine, env=env).expect(0, out=" 0 wrong")
        t.wavetank("fuzz", "--engine", engine, "--seeds", "1..60", env=env).expect(
            0, not_out="unsynced writes"
        )


@pytest.mark.parametrize("case", EITHER_BINDING)
def test_step_functions_pass_with_the_one_call(t, stepped, case):
    holds(t, stepped, EITHER_BINDING[case], SYNC="call")


def test_step_functions_lose_a_file_only_if_they_declare_syncs(t, stepped):
    holds(t, stepped, ALL_CRASH)
    result = play(t, stepped, ALL_CRASH, "--seeds", "1..8", SYNC="forgotten").expect(1)
    check('"state" was unsynced' in " ".join(result.out.split()), result.story())


@pytest.mark.long
def test_the_builder_sees_the_syncs_of_step_functions(t):
    go_file_styles.with_steps(t)
    go(t, "mine", *BUILD)
    holds(t, "mine/engine", ALL_CRASH, SYNC="real")
    holds(t, "mine/engine", EITHER_BINDING["a_reply_waits_for_its_sync"], SYNC="real")
    play(t, "mine/engine", ALL_CRASH, "--seeds", "1..8").expect(1, out="unsynced")


@pytest.mark.long
def test_a_shared_library_reports_its_syncs(t):
    go_file_styles.with_steps(t)
    go(t, "mine", "build", *SHARED, "-o", "engine.so")
    holds(t, "mine/engine.so", ALL_CRASH, SYNC="call")
    search = ("fuzz", "--engine", "mine/engine.so", "--seeds", "1..30")
    t.wavetank(*search, env={"SYNC": "call"}).expect(0)
    t.wavetank(*search, env={"SYNC": "forgotten"}).expect(1)
