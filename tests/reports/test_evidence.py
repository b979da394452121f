"""A library is accused only of what was observed, and a mark belongs to its failure."""

import json
import re

import pytest
from harness import check
from python_engines import habit_engine, habit_run
from python_templates import template
from report_parts import BYSTANDERS, marks

HABITS = ["hides_commit", "pulls", "asks_few", "goes_on", "times_alike", "rests", "drains"]


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("habits", [*HABITS, " ".join(HABITS)])
def test_a_legal_habit_is_never_accused(t, habits):
    command = habit_engine(*habits.split())
    t.wavetank("check", "--engine", command).expect(0, out=" 0 wrong")
    t.wavetank("fuzz", "--engine", command, "--seeds", "1..50").expect(0, out="0 new findings")


# n1 applies 2@1 while it leads term 3, and before anyone has its new entry.
APPLIED_LATE = """cluster 3
elect n1
isolate n3
propose n1 "add 1"
settle
timeout n2
deliver n2 -> n1
drop all
timeout n1
settle until leader
isolate n1
advance 10ms
expect n1 commit 2
"""


@pytest.mark.parametrize("style", ["", "pulls"])
@pytest.mark.slow
def test_a_commit_that_shows_only_in_a_later_term_is_no_counting_of_copies(t, style):
    done = habit_run(t, APPLIED_LATE, "hides_commit", style)
    done.expect(0, out="1 passed")
    t.wavetank("check", "out/json/a.trace.jsonl").expect(0)


CAMPAIGN_GOES_ON = """cluster 2
disk n1 full
timeout n1
settle
disk n1 ok
restart n1
settle
expect n1 leader term 1
"""


def test_a_leadership_that_left_nothing_does_not_count(t):
    habit_run(t, CAMPAIGN_GOES_ON, "goes_on").expect(0, out="1 passed")
    t.wavetank("check", "out/json/a.trace.jsonl").expect(0)


def test_a_leadership_that_has_sent_its_entry_counts(t):
    text = """cluster 2
        timeout n1
        deliver n1 -> n2
        hold disk n1
        deliver n2 -> n1
        crash n1
        drop all
        release disk n1
        restart n1
        settle"""
    habit_run(t, text, "goes_on", "sends_unwritten").expect(1, out="leader of term 1 once more")


def test_elect_works_if_a_pre_candidate_rests_at_its_timeout(t):
    habit_run(t, "cluster 3\nelect n1\ncrash n1\nelect n2\n", "rests").expect(0, out="1 passed")


@pytest.mark.slow
@pytest.mark.long
def test_a_trial_elects_its_node_although_the_other_timer_expires_at_the_same_time(t):
    t.wavetank("check", "--engine", habit_engine("rests", "times_alike")).expect(0, out=" 0 wrong")


@pytest.mark.slow
def test_a_leader_whose_followers_pull_is_not_accused_of_silence(t):
    text = ('cluster 3\nelect n1\npause n2\ncrash n3\npropose n1 "add 1" as w\n'
            "await w ok within 2s\n")
    done = habit_run(t, text, "pulls").expect(1, not_out="AppendEntries")
    why = done.out.split("Why it waits")[1].split("\n\n")[0]
    check("n2 is paused" in why and "n3 is down" in why, done.out)


OUTDATED_WINNER = """cluster 3
isolate n3
elect n1
heartbeat n1
settle
heal
timeout n3
settle
timeout n3
settle
"""


@pytest.mark.parametrize("habit", ["asks_few", "pulls"])
def test_only_the_vote_for_the_outdated_log_is_marked(t, habit):
    done = habit_run(t, OUTDATED_WINNER, "blind", habit).expect(1, out="Leader Completeness")
    check([mark.split(",")[0] for mark in marks(done)] == ["n1 votes for n3"], done.out)
    separate = f"{BYSTANDERS}\n  E5: n1 campaigns in term 1, and does not ask n3."
    check((separate in done.out) == (habit == "asks_few"), done.out)


@pytest.mark.parametrize("restart", ["", "crash n2\nrestart n2\n"])
def test_an_unsaved_vote_does_not_explain_a_wait_without_a_majority(t, restart):
    text = f"cluster 5\ncrash n3 n4 n5\ntimeout n1\nsettle\n{restart}await leader within 100ms\n"
    done = t.wavetank("run", "--bug", "vote_not_durable", t.scenario("a.scenario", text))
    check(not marks(done.expect(1, out=BYSTANDERS)), done.out)


@pytest.mark.slow
@pytest.mark.long
def test_an_election_that_has_ended_well_does_not_explain_a_later_wait(t):
    text = 'cluster 3\nelect n1\npause n3\npropose n1 "add 1"\nawait all commit 2 within 2s\n'
    done = habit_run(t, text, "asks_few").expect(1, out=BYSTANDERS)
    check(not marks(done), done.out)


@pytest.mark.slow
def test_an_election_does_not_explain_messages_that_circle(t):
    text = "cluster 3\noption settle_limit 600\ntimeout n1\nsettle\n"
    done = habit_run(t, text, "asks_few", "echoes").expect(3, out="went round")
    check(not marks(done), done.out)


@pytest.mark.slow
@pytest.mark.parametrize("ending", ["settle", "advance 1min"])
def test_the_first_round_of_a_circle_is_marked_without_a_rule(t, ending):
    text = f"cluster 3\noption settle_limit 600\noption advance_limit 600\ntimeout n1\n{ending}\n"
    done = habit_run(t, text, "echoes").expect(3, out="went round")
    steps = [int(seq) for seq in re.findall(r"(?m)^  > E(\d+)", done.out)]
    check(len(steps) == 3 and max(steps) < 100 and not marks(done), done.out)


@pytest.mark.slow
def test_an_election_does_not_explain_a_request_that_newer_ones_overtake(t):
    text = ('cluster 3\nelect n1\npropose n1 "add 1" as w\npropose n1 "add 2"\n'
            "await w ok within 20ms\n")
    done = habit_run(t, text, "asks_few", "swallows").expect(1, out=BYSTANDERS)
    check(not [mark for mark in marks(done) if "campaigns" in mark], done.out)


@pytest.mark.slow
def test_an_omission_explains_the_election_that_it_prevents(t):
    done = habit_run(t, "cluster 3\ncrash n2\ntimeout n1\nsettle\nexpect n1 leader\n", "asks_few")
    check(marks(done.expect(1)) == ["n1 campaigns in term 1, and does not ask n3."], done.out)


@pytest.mark.slow
@pytest.mark.long
def test_a_crash_is_told_first_and_is_not_blamed_on_another_bug(t):
    compact = "        snapshot = Snapshot(index, self._term_at(index), state)"
    command = template(
        t, ("raft.py", compact, "        assert not self.store.snapshot, 'twice'\n" + compact),
        ("raft.py", "self._save(m.term, None)",
         "self._save(m.term, self.vote if isinstance(m, AppendEntries) else None)"))
    scenario = t.scenario("a.scenario", "cluster 3\npreset elected n1\nsnapshot n3\nisolate n3\n"
                                        "elect n2\nheal\nheartbeat n2\nsettle\nsnapshot n3\n")
    done = t.wavetank(*command, scenario).expect(
        1, out=BYSTANDERS, not_out=["wavetank/observed.py", '> {"call"'])
    lines = done.out.splitlines()
    check(lines[0].endswith("node n3): AssertionError: twice") and len(lines) <= 30, done.out)
    frame = lines[lines.index("The crash") + 2]
    check("raft.py" in frame and "in compact: assert not" in frame and not marks(done), done.out)
    t.wavetank(*command, "--verbose", scenario).expect(
        1, out=["Traceback", "wavetank/observed.py", '> {"call"'])


OUTPUTS = {
    "Go's binding": ('n1 failed at the call "start": lost\n  log.Panicf (/go/log.go:3)\n'
                     "  sort.Search (sort/search.go:9)\n  a/raft.commit (a/raft/log.go:7)\n"
                     "  wavetank.Run (run.go:2)", "lost", ["a/raft.commit (a/raft/log.go:7)"]),
    "Go's runtime": ("panic: lost\n\ngoroutine 7 [running]:\n"
                     "runtime.gopanic()\n\truntime/panic.go:1\n"
                     "a/raft.(*R).loop(0x1)\n\ta/raft/raft.go:9 +0x1d\ncreated by a/raft.New\n"
                     "\ta/raft/raft.go:2\n\ngoroutine 1 [select]:\nmain.main()\n\tmain.go:3",
                     "panic: lost", ["a/raft.(*R).loop a/raft/raft.go:9"]),
    "Rust": ("thread 'main' panicked at src/log.rs:7:5:\nlost", "lost",
             ["thread 'main' panicked at src/log.rs:7:5:"]),
    "Java": ("java.lang.RuntimeException: x\n\tat a.Outer.run(Outer.java:1)\n"
             "Caused by: java.lang.IllegalStateException: lost\n\tat a.Log.get(Log.java:7)\n"
             "\tat wavetank.Wavetank.run(Wavetank.java:3)",
             "Caused by: java.lang.IllegalStateException: lost", ["at a.Log.get(Log.java:7)"]),
}


@pytest.mark.parametrize("language", OUTPUTS)
def test_a_crash_shows_the_frames_of_the_library(t, language):
    output, message, frames = OUTPUTS[language]
    t.write("output.txt", "INFO: all is well\n" * 30 + output + "\n")
    greeting = json.dumps({"protocol": 1, "cannot": [], "name": "x", "messages": {"M": {}}})
    t.write("engine.sh", f"read x; echo '{greeting}'; read x && cat output.txt >&2; exit 2\n")
    scenario = t.scenario("a.scenario", "cluster 1\nsettle\n")
    done = t.wavetank("run", "--engine", "sh engine.sh", scenario)
    lines = done.expect(1, not_out="all is well").out.splitlines()
    check(lines[0].endswith(": " + message), done.out)
    shown = done.out.split("\nThe crash\n")[1].split("  (run --verbose")[0].splitlines()[1:]
    check([line.strip() for line in shown] == frames, done.out)


@pytest.mark.slow
def test_a_long_list_of_disks_is_visibly_shortened(t):
    command = template(t, ("raft.py", "majority = len(self.voters) // 2 + 1",
                           "majority = (len(self.voters) + 1) // 2"))
    half = " ".join(f"n{i}" for i in range(1, 33))
    text = f"cluster 64\ntimeout n1\nsettle until leader\nsettle only {half}\n"
    t.wavetank(*command, t.scenario("a.scenario", text)).expect(1, out="n23 and 9 more; a quorum")


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(("wait", "code", "words"), [
    ("with contextlib.suppress(queue.Empty): queue.Queue().get(timeout=0.001)", 0, "1 passed"),
    ("while time.monotonic() < 9: pass", 1, "a loop waits for the virtual clock")])
def test_a_wait_does_not_hang_on_pythons_virtual_clock(t, wait, code, words):
    imports = "import wavetank\nwavetank.use_virtual_clock()\nimport contextlib, queue, time\n"
    timeout = "    def election_timeout"
    command = template(t, ("main.py", "\nimport raft", f"\n{imports}import raft"),
                       ("main.py", timeout, f"    def step(self):\n        {wait}\n\n{timeout}"))
    t.wavetank(*command, t.scenario("a.scenario", "cluster 1\nelect n1\n")).expect(code, out=words)


DEPOSED = "cluster 3\nelect n1\nisolate n1\nelect n2\nheal\nheartbeat n2\nsettle\n"


def test_a_handler_that_has_not_returned_breaks_no_rule(t):
    waits = ["A handler of n1 has not returned", ": drain (habit_engine.py)"]
    done = habit_run(t, DEPOSED + "expect n1 follower\n", "drains")
    done.expect(1, out=waits, not_out=["Raft's rule", BYSTANDERS])
    at = done.out.split("--at ")[1].split()[0]
    stored = t.wavetank("replay", "--at", at, "out/json/a.trace.jsonl")
    stored.expect(0, out=waits, not_out="Raft's rule")


@pytest.mark.parametrize("ending", ["await n1 follower within 1s", "crash n1"])
def test_a_handler_that_has_ended_is_not_mentioned(t, ending):
    done = habit_run(t, f"{DEPOSED}{ending}\nexpect n1 paused\n", "drains")
    done.expect(1, out="n1 paused", not_out=["has not returned", "Raft's rule", BYSTANDERS])
