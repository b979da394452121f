"""Legal behaviors that random runs rarely show. Each row is named after an excuse of
traces/conduct, and is accused without it."""

import shlex
import sys
from pathlib import Path

import pytest
from harness import ROOT, needs_bugs
from hosted_library import built_engine
from python_templates import run_edited
from report_parts import marks

pytestmark = pytest.mark.slow

WRITE = 'propose n1 "add 1"'
DEPOSED = "elect n1; elect n2; heartbeat n2; settle; timeout n1"
DIVERGED = f"cluster 3; elect n1; isolate n1; {WRITE}; elect n2; heal; timeout n3; settle"
# The arguments of excused_engine.py, or None for the built-in core, and the script.
ROWS = {
    "is_of_earlier_office": ("sends_late", f"cluster 3; {DEPOSED}; settle"),
    "may_be_of_earlier_office": ("sends_late", f"cluster 5; {DEPOSED}; settle only n1 n3"),
    "may_ask_fewer": ("asks_few hides_commit", "cluster 3; timeout n1; settle; advance 10ms"),
    "continues_campaign": ("asks_again", "cluster 5; timeout n1; settle"),
    "has_refused_pre_vote": (
        "rests counts_once",
        """cluster 3; elect n1; heartbeat n1; settle; isolate n1; timeout n2; deliver n2 -> n3
        timeout n3; drop n3 -> n2 PreVote; timeout n2; timeout n2; settle""",
    ),
    "may_campaign_later": ("rests campaigns_late", "cluster 2; timeout n1; settle; advance 2ms"),
    "is_campaign_ordered": ("insists", "cluster 3; timeout n1; campaign n3; settle"),
    "is_old_entry_safe": (
        "commits_on_all",
        f"""cluster 3; timeout n1; settle; {WRITE}; deliver n1 -> n2; deliver n1 -> n3; drop all
        timeout n2; settle; expect n2 commit 1""",
    ),
    "may_skip_request": (
        "skips_old repeats_all",
        f"cluster 2; elect n1; heartbeat n1; settle; {WRITE}; settle; advance 2s",
    ),
    "may_keep_command_back": (
        "one_at_a_time",
        f"cluster 2; elect n1; crash n2; {WRITE}; {WRITE}; advance 2s",
    ),
    "may_wait_on": ("waits_on", "cluster 3; elect n1; crash n1; await leader within 2s"),
    "has_declined_election": ("declines", "cluster 3; crash n1 n2; advance 10s"),
    "may_stay_at": ("retries_same hints_high", f"{DIVERGED}; advance 600ms"),
    "may_precede_campaign": ("stands_at_once", f"cluster 3; elect n1; {WRITE}; settle"),
    "may_have_waited_for_reply": ("repeats_late", "cluster 2; elect n1; heartbeat n1; settle"),
    "may_serve_other_members": (
        "rests_learner",
        "cluster 3; elect n1; demote n3; settle; pause n3; advance 2s",
    ),
    "may_ignore_refusal": (
        "retries_same",
        f"""cluster 3; elect n1; isolate n1; {WRITE}; elect n2; heal; hold n1 -> n3; timeout n3
        settle; pause n1; advance 400ms; drop n3 -> n1; resume n1; release n1 -> n3; settle"""
        + "; heartbeat n3; settle" * 8,
    ),
    "has_won_and_resigned": (
        None,
        f"""cluster 1; option persisted_latency 10ms; elect n1; {WRITE}; settle; crash n1
        restart n1; await n1 leader within 1s; fail app n1; advance 40ms; mend app n1""",
    ),
    "has_slow_heartbeat": (
        None,
        """cluster 2; option heartbeat 200ms; option election_timeout 150ms..900ms; elect n1
        advance 1s""",
    ),
}


def report(t, script, *options):
    """The last line fails, and its report lists all broken rules."""
    path = t.write("x.scenario", f"{script}; expect n1 term 999\n".replace(";", "\n"))
    return t.wavetank("run", "--verbose", *options, path).expect(1, out="expected n1 term 999")


def violation(t, script, *options):
    path = t.write("x.scenario", script.replace(";", "\n"))
    return t.wavetank("run", "--verbose", *options, path).expect(1, out=" violated")


def engine(variants):
    script = f"{ROOT}/tests/engines/excused_engine.py"
    return "--engine", shlex.join([sys.executable, "-BS", script, *variants.split()])


@pytest.mark.parametrize("excuse", ROWS)
def test_a_legal_behavior_is_not_accused(t, excuse):
    variants, script = ROWS[excuse]
    report(t, script, *engine(variants) if variants else ()).expect(1, not_out="Raft's rule")


def test_such_a_report_names_a_behavior_that_has_no_excuse(t):
    done = report(t, ROWS["may_stay_at"][1], *engine("retries_same"))
    done.expect(1, out="tries no earlier index")


def test_a_request_that_shows_prev_but_no_entries_may_bring_the_whole_log(t):
    script = f"cluster 2; elect n1; {WRITE}; advance 1s; expect n2 commit 2"
    report(t, script, *engine("hides_entries")).expect(1, not_out="Raft's rule")


def test_a_request_without_prev_is_no_bare_heartbeat_if_none_shows_it(t):
    script = f"cluster 2; elect n1; heartbeat n1; settle; {WRITE}; advance 2s; expect n2 commit 2"
    report(t, script, *engine("hides_entries hides_prev")).expect(1, not_out="Raft's rule")


def test_a_request_that_begins_in_a_snapshot_may_be_refused(t):
    script = """cluster 2; elect n1; heartbeat n1; settle; snapshot n2; heartbeat n1
        deliver n1 -> n2; expect message n2 -> n1 AppendEntriesReply ok no; expect n1 term 999"""
    run_edited(t, "compacts", script).expect(1, out="n1 term 999", not_out="refuses the request")


def test_a_request_in_a_batch_can_raise_a_commit_index_that_is_not_shown_yet(t):
    script = """cluster 4; option modes "transport_reports background"; preset elected n2
        remove n4; settle; timeout n3; pause n1; remove n3; propose n2 "add 1"; settle
        heartbeat n2; resume n1; busy n1; settle"""
    report(t, script, "--engine", built_engine("etcd", "etcd")).expect(1, not_out="Raft's rule")


def test_a_truncation_down_to_the_snapshot_deletes_nothing_before_it(t):
    script = f"""cluster 3; option snapshot_every 3; option modes "trailing_logs"; preset elected n1
        {WRITE}; elect n3; isolate n3; propose n3 "add 1"; elect n2; elect n1; {WRITE}; heal
        advance 310ms"""
    done = report(t, script, "--engine", built_engine("openraft", "openraft.so"))
    done.expect(1, not_out="deletes entry 1")


@pytest.mark.parametrize(
    ("library", "rule", "words"),
    [
        ("openraft", "higher_term_is_adopted", "gets RequestVote of term 3, and stays in term 2"),
        ("openraft", "leader_sends_heartbeats", "nothing when its heartbeat timer expires"),
        ("hashicorp", "leader_restarts_timer", "lets its timer run on"),
        ("hashicorp", "candidate_follows_leader", "gets InstallSnapshot from n1, the leader of"),
    ],
)
def test_a_documented_remark_holds(t, library, rule, words):
    path = Path(ROOT, f"sim/engines/{library}/found/remarks/{rule}.scenario")
    engine = "--engine", built_engine(library, f"{library}.so")
    t.wavetank("run", *engine, str(path)).expect(0, out="1 passed")
    report(t, path.read_text("utf-8"), *engine).expect(1, out=words)


def test_a_leader_need_not_know_what_its_successor_has_committed(t):
    """n2 has inherited an entry 2, but n3 commits another. Its fault is to ask no quorum."""
    needs_bugs(t)
    script = f"""cluster 5; bug read_unconfirmed; bug read_before_own_term; preset elected n1
        {WRITE}; deliver n1 -> n2; drop all; crash n1; timeout n2; settle until n2 leader
        isolate n2; elect n3; read n2 "get"; settle"""
    done = violation(t, script)
    assert ["confirmed only by n2" in mark for mark in marks(done)] == [True]


def test_a_follower_need_not_compare_a_committed_entry(t):
    done = report(t, "cluster 3; elect n1; heartbeat n1; settle; elect n2", *engine("mislabels"))
    done.expect(1, out="names the entry just before", not_out="unless it has the previous entry")


def test_a_restart_may_show_a_commit_index_that_a_leader_has_reached(t):
    script = f"cluster 3; elect n1; isolate n1; {WRITE}; settle; elect n2; crash n1; restart n1"
    violation(t, script, *engine("restores_commit")).expect(1, not_out="no leader has committed")


def test_a_leader_may_believe_a_voter_that_has_lost_its_disk(t):
    script = """cluster 3; elect n1; isolate n1; elect n2; propose n2 "add 1"; settle; crash n3
        restart n3 wiped; heal; isolate n2; read n1 "get"; settle"""
    assert not marks(violation(t, script))


def test_a_leader_has_not_served_the_read_for_which_a_follower_misuses_its_answer(t):
    needs_bugs(t)
    script = """cluster 5; bug late_read_index; elect n1; heartbeat n1; settle; read n2 "get"
        deliver n2 -> n1; hold n3 n4 n5 -> n1; settle; hold n2 -> n1; timeout n3
        settle only n3 n4 n5; propose n3 "add 1"; settle only n3 n4 n5; read n2 "get"
        release n4 -> n1; deliver n4 -> n1; deliver n1 -> n2"""
    violation(t, script).expect(1, not_out="n1 serves the read")
