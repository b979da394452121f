"""Writes that take time or fail, in the template for goroutines and in write_habits."""

import pytest
import write_habits
from go_projects import BUILD, go, replace
from harness import Case, check

pytestmark = pytest.mark.slow

LATE_WRITER = 'preempt n1 at "habits.go:1" in "Raft.write" before "r.mu.Lock()"'
# The name of a case begins with its habit, and a semicolon ends a line.
PASSING = {
    "plain a_follower_answers_only_when_its_write_is_durable": """
        cluster 3; preset elected n1; isolate n3; hold disk n2; propose n1 "add 1" as w; settle
        expect n2 last 2 durable 1 and w pending; release disk n2; settle; expect w ok""",
    "plain a_slow_disk_takes_its_time": """
        cluster 2; preset elected n1; disk n2 slow 80ms; propose n1 "add 1" as w
        advance 79ms; expect w pending; await w ok within 30ms""",
    "plain the_option_delays_writes_too": """
        cluster 2; option disk_latency 30ms; preset elected n1; propose n1 "add 1" as w
        advance 29ms; expect w pending; await w ok within 45ms""",
    "plain a_late_notification_keeps_the_writer_waiting": """
        cluster 2; preset elected n1; hold persisted n2; propose n1 "add 1" as w; settle
        expect n2 durable 2 and w pending; release persisted n2; settle; expect w ok""",
    "plain a_crash_loses_the_write_that_blocks": """
        cluster 3; hold disk n2; elect n1; crash n2; release disk n2; restart n2
        expect n2 term 0; converge; expect n2 last 1""",
    "plain a_leader_with_a_frozen_disk_is_replaced": """
        cluster 3; preset elected n1; hold disk n1; propose n1 "add 1"
        await leader other than n1 within 2s; release disk n1; await n1 follower within 1s""",
    "plain a_candidate_that_appends_its_rivals_entry_does_not_lead": """
        cluster 6; hold disk n3; timeout n3; timeout n4; timeout n2; timeout n1; settle; timeout n5
        settle; timeout n6; advance 210ms; release disk n3; expect n3 follower""",
    "plain snapshots_wait_for_the_disk": """
        cluster 3; preset elected n1; isolate n3; propose n1 "add 1"; settle; hold disk n1 n3
        snapshot n1; propose n1 "add 2"; expect n1 last 2; release disk n1; heal; heartbeat n1
        settle; expect n3 snapshot 2@1 durable 1; release disk n3; converge
        expect all state "3" """,
    "plain a_panic_at_the_error_stops_only_its_node": """
        cluster 3; preset elected n1; disk n2 error write; propose n1 "add 1" as w; settle
        expect n2 crashed and w ok; disk n2 error read; restart n2; expect n2 crashed
        restart n2; converge; expect n2 state "1" """,
    "plain an_error_does_not_wait_for_a_held_disk": """
        cluster 3; tolerant; preset elected n1; hold disk n1; disk n1 error write
        propose n1 "add 1"; expect n1 crashed""",
    "exits so_does_an_exit": """
        cluster 3; preset elected n1; disk n2 error write; propose n1 "add 1" as w; settle
        expect n2 crashed and w ok""",
    "queues so_does_a_panic_in_the_goroutine_that_waits_for_the_writer": """
        cluster 3; preset elected n1; disk n2 error write; propose n1 "add 1" as w; settle
        expect n2 crashed and w ok""",
    "supervised another_goroutine_may_panic_after_the_node_has_gone_on": """
        cluster 3; preset elected n1; disk n2 error write; propose n1 "add 1" as w; advance 70ms
        expect n2 follower durable 2; advance 30ms; expect n2 crashed and w ok""",
    "refuses a_library_may_refuse_or_try_again": """
        cluster 2; preset elected n1; disk n1 error write 3; disk n2 error write
        propose n1 "add 1" as w; settle; expect n1 durable 2 and n2 last 1 and w pending
        converge; expect w ok""",
    "parallel followers_commit_what_the_leader_has_not_begun_to_write": f"""
        cluster 3; preset elected n1; {LATE_WRITER}; propose n1 "add 1" as w; settle
        expect w ok and n1 last 2 durable 1; proceed n1; expect n1 durable 2""",
    "parallel a_crash_loses_the_unsaved_entry": f"""
        cluster 3; preset elected n1; {LATE_WRITER}; propose n1 "add 1" as w; settle; crash n1
        restart n1; expect w ok and n1 last 1; elect n2; converge; expect all state "1" """,
    "parallel a_commit_follows_the_write_of_unsaved_entries": f"""
        cluster 2; preset elected n1; {LATE_WRITER}; propose n1 "add 1" as w; settle
        expect w pending; propose n1 "add 2"; expect w ok""",
    "parallel a_write_whose_entry_is_replaced_returns": """
        cluster 3; preset elected n1; propose n1 "add 1" as w; drop all; elect n2; converge
        advance 70s; expect w timeout""",
    "instant that_needs_no_blocking_writes": f"""
        cluster 3; preset elected n1; {LATE_WRITER}; propose n1 "add 1" as w; settle
        proceed n1; expect w ok""",
    "groups messages_and_timers_go_on_during_a_write": """
        cluster 3; preset elected n1; hold disk n1; propose n1 "add 1"; propose n1 "add 2"
        propose n1 "add 3" as w; advance 1s; expect w ok and n1 leader term 1 last 4 durable 1
        section "the group"; release disk n1
        expect n1 durable 4 and event disk n1 op submitted 1 times""",
    "groups a_successor_replaces_unsaved_entries": """
        cluster 3; preset elected n1; hold disk n1; isolate n1; propose n1 "add 1"
        propose n1 "add 2"; elect n2; heal; heartbeat n2; settle; release disk n1; converge
        expect all last 2@2""",
}
# Each has what its report must say.
FAILING = {
    "early_vote": ("""cluster 3; preset term n2 1; timeout n1; hold disk n2; deliver n1 -> n2
        deliver n2 -> n1; crash n2; restart n2; timeout n3; deliver n3 -> n2""", "grants its vote"),
    "early_ack": ("""cluster 2; preset elected n1; hold disk n2; propose n1 "add 1"; settle""",
                  "n2 acknowledges entry 2 while its disk has its log only up to 1"),
    "counts_unsaved": (f"""cluster 2; preset elected n1; {LATE_WRITER}; propose n1 "add 1"
        settle""", "n1 counts itself to commit 2@1, which is not on its disk yet"),
    "ignored_error": ("""cluster 2; preset elected n1; disk n2 error write; propose n1 "add 1"
        settle""", "server.SaveEntries"),
    "stale_last_index": ("""cluster 2; preset elected n1; disk n2 error write
        propose n1 "add 1"; settle; heartbeat n1; settle""", "index out of range"),
    "asserts_later": ("""cluster 2; preset elected n1; disk n2 error write; propose n1 "add 1"
        advance 100ms""", "the log has a gap"),
}  # fmt: skip


@pytest.fixture(scope="module")
def engine(tmp_path_factory):
    t = Case(str(tmp_path_factory.mktemp("writes")))
    t.wavetank("new", "--engine", "goroutines", "mine").expect(0)
    for name, text in write_habits.FILES.items():
        t.write(f"mine/{name}", text)
    for name, old, new in write_habits.EDITS:
        replace(t, f"mine/{name}", old, new)
    go(t, "mine", *BUILD)
    return t.path("mine/engine")


def play(t, engine, habit, text):
    scenario = t.scenario("a.scenario", text.replace(";", "\n"))
    return t.wavetank("run", "--engine", engine, scenario, env={"HABIT": habit})


@pytest.mark.parametrize("case", PASSING)
def test_a_correct_library_passes(t, engine, case):
    play(t, engine, case.split()[0], PASSING[case]).expect(0, out="1 passed")


@pytest.mark.parametrize("bug", write_habits.BUGS)
def test_a_bug_fails_with_its_step(t, engine, bug):
    text, step = FAILING[bug]
    result = play(t, engine, bug, text).expect(1)
    check(step in " ".join(result.out.split()), result.story())


@pytest.mark.parametrize("command", ["hold disk n1", "disk n1 slow 1ms", "disk n1 error write"])
def test_an_adapter_that_opts_out_keeps_its_instant_disk(t, engine, command):
    result = play(t, engine, "instant", f"cluster 3; {command}")
    check("not applicable" in result.out, result.story())


def test_what_an_adapter_turns_off_is_not_judged(t, engine):
    search = ("fuzz", "--jobs", "1", "--seeds", "1..1", "--engine", engine)
    words = ["storage errors", "messages during a write"]
    t.wavetank(*search, env={"HABIT": "instant"}).expect(0, out=words)
    t.wavetank(*search, env={"HABIT": "plain"}).expect(0, not_out=words[1])


@pytest.mark.long
@pytest.mark.parametrize("habit", write_habits.CORRECT)
def test_check_and_a_search_find_nothing(t, engine, habit):
    env = {"HABIT": habit}
    t.wavetank("check", "--engine", engine, env=env).expect(0, out=" 0 wrong")
    t.wavetank("fuzz", "--jobs", "1", "--seeds", "1..100", "--engine", engine, env=env).expect(0)
