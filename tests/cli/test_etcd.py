"""etcd's Raft library as an engine, where Go is and can fetch it."""
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest
from harness import ROOT, check
from hosted_library import READY_CASES, check_cases, check_found, check_version, pass_list

ETCD = os.path.join(ROOT, "sim/engines/etcd")


def go(*args, cwd):
    return subprocess.run(["go", *args], cwd=cwd, capture_output=True, text=True, check=False)


@pytest.fixture(scope="module")
def engine():
    """The adapter as a program.  It ends before it would have garbage to collect."""
    if not shutil.which("go"):
        pytest.skip("Go is not installed")
    fetched = go("mod", "download", cwd=ETCD)
    if fetched.returncode:
        pytest.skip(f"Go cannot fetch the modules: {fetched.stderr.strip().splitlines()[-1]}")
    with tempfile.TemporaryDirectory(prefix="wavetank-etcd-") as folder:
        program = os.path.join(folder, "etcd")
        done = go("build", "-buildvcs=false", "-o", program, ".", cwd=ETCD)
        check(done.returncode == 0, done.stderr)
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("GOGC", "off")
            yield program


@pytest.mark.slow
@pytest.mark.long
def test_etcd_passes_what_it_has_passed_before_and_leaves_the_same_bytes(t, engine):
    t.wavetank("check", "--engine", engine).expect(0)
    scenarios = pass_list(t, engine, "sim/engines/etcd/passes.txt")
    some = scenarios[::7]
    others = [name for name in scenarios if name not in some]
    for out, which in (("first", some), ("second", some), ("others", others)):
        t.wavetank("run", "--quiet", "--out", out, "--engine", engine, *which).expect(
            0, out="0 failed")
    differ = subprocess.run(["diff", "-rq", t.path("first"), t.path("second")],
                            capture_output=True, text=True, check=False)
    check(differ.returncode == 0, differ.stdout)


# They expect a second write, or a reaction, while the first write is not durable.
NEEDS_ASYNCHRONOUS_WRITES = {
    "leader_hears_late_of_its_disk", "reply_waits_for_its_own_entry", "torn_tail",
    "sole_voter_hears_late_of_its_disk", "receiver_hears_late_that_it_is_there"}


@pytest.mark.slow
@pytest.mark.long
def test_the_catalogue_also_passes_with_advance(t, engine):
    paths = [path for path in pass_list(t, engine, "sim/engines/etcd/passes.txt")
             if Path(path).stem not in NEEDS_ASYNCHRONOUS_WRITES]
    t.wavetank("run", "--no-trace", "--option", "modes=advance", "--engine", engine, *paths).expect(
        0, out=" 0 failed", not_out="not applicable")


@pytest.mark.slow
@pytest.mark.long
def test_each_mode_uses_the_library_in_its_way(t, engine):
    removal = "preset elected n1; reconfigure n2; settle"
    check_cases(t, engine, {
        "removed_leader_answers_a_stale_read": f"""
            cluster 2; {removal}; timeout n2; read n1 "get"; expect violation "linearizable" """,
        "removed_leader_is_restarted": f"""
            cluster 2; {removal}; expect n1 leader; await n1 follower within 250ms""",
        "step_down_on_removal": f"""
            cluster 2; option modes "step_down_on_removal"; {removal}; expect n1 follower""",
        "advance": """
            cluster 3; option modes "advance"; hold disk n1; timeout n1; settle
            expect n2 term 0; release disk n1; settle; expect n1 leader
            hold disk n1; propose n1 "add 1"; remove n3 as third
            remove n2 as fourth; release disk n1; settle; expect third ok
            expect fourth refused change_in_progress""",
        "ticks": """
            cluster 3; option modes "ticks"; never leader within 130ms; await leader within 2s
            expect not event timer timer election; advance 1s; expect all term 1""",
        "ticks_and_commands": """
            cluster 3; option modes "ticks"; timeout n2; settle; expect n2 leader; heartbeat n2
            expect message n2 -> n1 AppendEntries; advance 1s; expect n2 leader term 1""",
        "applied_on_disk": """
            cluster 3; option modes "applied_on_disk"; preset elected n1; remove n3; settle
            propose n1 "add 1"; settle; propose n1 "add 2"; settle; crash n2; restart n2
            expect n2 config n1 n2 state "3"; snapshot n2; expect n2 snapshot 4@1""",
        "a_new_server_gets_the_first_members_with_the_log": """
            cluster 3; spare n4; option modes "applied_on_disk"; preset elected n1; add n4; settle
            expect n4 config n1 n2 n3 n4; crash n4; restart n4; elect n4; expect n4 leader""",
        "a_new_server_gets_its_members_with_a_snapshot": """
            cluster 3; spare n4; option modes "applied_on_disk"; preset elected n1; isolate n4; add n4
            settle; snapshot n1; heal; advance 100ms; expect n4 snapshot 2@1 config n1 n2 n3 n4""",
        "a_follower_applies_late_and_does_not_campaign_before": """
            cluster 3; option modes "background"; tolerant; preset elected n1; remove n3; settle
            expect n1 config n1 n2 and n2 config n1 n2 n3; campaign n2; expect n2 follower term 1
            await n2 config n1 n2 within 1s; campaign n2; expect n2 term 2""",
        "a_late_follower_catches_up_for_a_transfer": """
            cluster 3; option modes "quotas background"; preset elected n1; propose n1 "add 1"; settle
            remove n3; settle; transfer n1 -> n2; settle; expect n2 leader config n1 n2
            add n3 as next; settle; expect next ok""",
        "a_snapshot_overtakes_a_change_that_is_not_applied": """
            cluster 4; option modes "background"; preset elected n1; remove n4; settle; isolate n2
            add n4; settle; propose n1 "add 1"; settle; snapshot n1; heal; heartbeat n1; settle
            expect n2 snapshot 4@1; advance 1s; expect n2 config n1 n2 n3 n4""",
        "proposals_are_collected_while_an_entry_is_uncommitted": """
            cluster 3; option modes "background"; preset elected n1; propose n1 "add 1"
            propose n1 "add 2" as two; remove n3 as third; remove n2 as fourth; expect n1 last 2
            settle; expect n1 last 5 and two ok "3"; expect third ok
            expect fourth refused change_in_progress""",
        "a_late_application_does_not_hide_a_commit": """
            cluster 4; option modes "ticks background"; tolerant; isolate n2; elect n3
            expect n3 commit 1; timeout n1; settle until n1 leader; advance 1s""",
        "transport_reports": """
            cluster 3; option modes "transport_reports"; preset elected n1; isolate n3
            propose n1 "add 1"; settle; snapshot n1; heal; hold InstallSnapshot; advance 140ms
            expect sent n1 -> n3 InstallSnapshot 1 times; advance 150ms
            expect sent n1 -> n3 InstallSnapshot 2 times""",
        "quotas": """
            cluster 3; option modes "quotas"; preset elected n1
            repeat 12; propose n1 "add 1" as w; expect w pending or w refused log_full; end
            propose n1 "add 1" as late; expect late refused log_full; settle
            propose n1 "add 1" as next; settle; expect next ok""",
        "forwarding": """
            cluster 3; option modes "forwarding"; preset elected n1; propose n2 "add 1" as one
            duplicate n2 -> n1; settle; expect one ok "1" and n1 last 2""",
        "a_forwarded_command_arrives_with_its_commit": """
            cluster 3; option modes "background forwarding"; preset elected n1; cut n1 -> n2
            propose n2 "add 1" as one; settle; heal; await one ok "1" within 1s""",
        "a_held_disk_does_not_hide_a_commit": """
            cluster 3; tolerant; hold persisted n2; hold disk n1; hold persisted n3; elect n1
            expect n1 commit 1; elect n2; release persisted n2""",
        "a_forwarded_command_does_not_outlast_its_term": """
            cluster 3; option modes "forwarding"; preset elected n1; propose n2 "add 1"
            hold Propose; elect n3; elect n1; release n2 -> n1; settle; expect n1 last 3 state "0" """,
        "unchecked": """
            cluster 3; learner n4; option modes "unchecked"; preset elected n1; add n2 as again
            settle; expect again ok and n1 last 2 config n1 n2 n3; leave as idle; settle
            transfer n1 -> n4 as move
            expect idle refused and move refused and n1 last 3 transferring nobody""",
        "conf_change_v2": """
            cluster 3; option modes "conf_change_v2"; preset elected n1; remove n3 as gone; settle
            expect gone ok and n1 config n1 n2 last 2; demote n2 as demoted; settle
            expect demoted ok and n1 config n1 learners n2 last 4""",
    })


@pytest.mark.slow
@pytest.mark.long
def test_a_new_server_starts_without_a_configuration_if_the_application_stores_it(t, engine):
    for mode, peers in (("applied_on_disk", "[]"), ("quotas", "[1,2]")):
        t.scenario("new.scenario", f'cluster 2\nspare n3\noption modes "{mode}"\n')
        t.wavetank("run", "--engine", engine, "new.scenario",
                   env={"WAVETANK_ENGINE_LOGS": mode}).expect(0)
        check(f"newRaft 3 [peers: {peers}," in t.read(f"{mode}/n3.log"), t.read(f"{mode}/n3.log"))


@pytest.mark.slow
@pytest.mark.long
def test_what_was_found_in_etcd_is_found_again(t, engine):
    check_found(t, engine, "etcd", {})


@pytest.mark.slow
def test_a_reply_may_name_a_commit_index_that_is_not_reported_yet(t, engine):
    """n3 has not applied the change when the copy of an earlier request arrives."""
    script = """cluster 3; spare n4; option batch_bytes_max 1; option modes "background"
        preset elected n1; isolate n3; add n4 learner; propose n1 "add 1"; advance 100ms
        elect n2; heal; heartbeat n2; deliver n2 -> n3; deliver n3 -> n2; deliver n2 -> n3
        deliver n3 -> n2; duplicate n2 -> n3; deliver n2 -> n3; deliver n3 -> n2
        reorder n2 -> n3; reorder n2 -> n3; deliver n2 -> n3; reorder n2 -> n3; deliver n2 -> n3
        expect n3 last 3 commit 1; expect n3 paused"""
    t.wavetank("run", "--engine", engine, t.scenario("x.scenario", script.replace(";", "\n"))).expect(
        1, out="expected n3 paused", not_out="acknowledges index")


@pytest.mark.slow
def test_a_client_finds_a_leader_that_a_removed_node_keeps_deposing(t, engine):
    """n4 redirects to n2, so the client's own rotation never gets to n1."""
    script = """cluster 4; learner n4; option pipeline_max 1; preset elected n2; remove n3; settle
        demote n2; settle; partition n2 n4 | others; request a "add 1" as w; await w ok within 20s"""
    t.wavetank("run", "--engine", engine, t.scenario("x.scenario", script.replace(";", "\n"))).expect(0)


@pytest.mark.slow
def test_a_leader_that_cannot_commit_need_not_append(t, engine):
    script = """cluster 5; option modes "advance quotas background"; timeout n5; settle
        partition n1 n5 | others; request client_z "add 73" as w; await w ok within 10s
        expect n1 paused"""
    t.wavetank("run", "--engine", engine, t.scenario("x.scenario", script.replace(";", "\n"))).expect(
        1, out="expected n1 paused", not_out="neither appends")


@pytest.mark.slow
def test_it_reports_the_version_of_the_module(t, engine):
    module = go("list", "-m", "go.etcd.io/raft/v3", cwd=ETCD).stdout
    check_version(t, engine, module.split(" v")[1].strip())


@pytest.mark.slow
def test_the_adapter_keeps_the_librarys_contract(t, engine):
    # A follower answers the append that brings the commit index, so only a leader leaves it unsaved.
    unsaved = """
        cluster 3; preset elected n1; crash n1; restart n1; expect n1 commit 0; elect n2; settle
        shutdown n2; restart n2; expect n2 commit 2"""
    reply_waits = """
        cluster 3; preset elected n1; propose n1 "add 1"; deliver n1 -> n2; hold disk n2
        section "only the commit index is new"; settle; expect n2 commit 2
        expect not sent n2 -> n1 AppendEntriesReply; release disk n2
        expect sent n2 -> n1 AppendEntriesReply 1 times"""
    own = {"shutdown_saves_the_commit_index": unsaved, "reply_waits": reply_waits}
    own["removed_server_does_not_campaign"] = READY_CASES["removed_server_does_not_campaign"].replace(
        "tolerant", 'tolerant; option modes "step_down_on_removal"')
    check_cases(t, engine, READY_CASES | own)


@pytest.mark.slow
def test_what_is_committed_with_a_change_is_counted_by_either_side(t, engine):
    t.scenario("after.scenario", """
cluster 4
preset elected n1
remove n3 as gone
propose n1 "add 1" as one
deliver n1 -> n4
deliver n1 -> n4
deliver n4 -> n1
deliver n4 -> n1
deliver n1 -> n2
expect n1 commit 1 and n2 last 2     # n2 has the change, and not what is behind it
deliver n2 -> n1
expect n1 config n1 n2 n4 commit 3   # of four n1, n2 and n4 have the one, of three n1 and n4 the other
expect one ok "1"
""")
    t.scenario("before.scenario", """
cluster 3
preset elected n1
isolate n3
remove n2 as gone
propose n1 "add 1" as one
deliver n1 -> n2
deliver n1 -> n2
drop n2 -> n1                        # the next answer is for both
deliver n2 -> n1
expect n1 config n1 n3 commit 3      # of three n1 and n2 have both, of n1 and n3 only n1
expect one ok "1"
""")
    t.wavetank("run", "--engine", engine, "after.scenario", "before.scenario").expect(0)


@pytest.mark.slow
def test_the_report_has_the_librarys_log_and_a_leader_shows_its_match_indexes(t, engine):
    t.scenario("wrong.scenario", 'cluster 3\nisolate n3\nelect n1\nexpect n1 follower\n')
    t.wavetank("run", "--engine", engine, "--verbose", "--engine-log", "calls", "wrong.scenario").expect(
        1, out="INFO: 1 became leader at term 1")
    check('"match":{"n2":1,"n3":0}' in t.read("calls"), t.read("calls"))


@pytest.mark.slow
def test_each_server_writes_the_librarys_log_with_simulated_time(t, engine):
    t.scenario("logs.scenario",
               "cluster 3\noption election_timeout 200ms..200ms\nelect n1\ncrash n1\nadvance 5ms\nrestart n1\n")
    t.wavetank("run", "--engine", engine, "logs.scenario",
               env={"WAVETANK_ENGINE_LOGS": "logs"}).expect(0)
    check(sorted(os.listdir(t.path("logs"))) == ["n1.log", "n2.log", "n3.log"], "one file each")
    lines = t.lines("logs/n1.log")
    for line in ("raft2000/01/01 00:00:00.200000 INFO: 1 became leader at term 1",
                 "raft2000/01/01 00:00:00.205000 INFO: 1 became follower at term 1"):
        check(lines.count(line) == 1, "\n".join(lines))


@pytest.mark.slow
def test_a_late_refusal_of_a_pre_vote_may_count_instead_of_the_grant(t, engine):
    t.scenario("late.scenario", """
cluster 3
option pre_vote on
elect n3
converge
propose n3 "add 1"
deliver n3 -> n1
timeout n1
drop all n1 -> n2
timeout n2
hold n1 -> n2
deliver n2 -> n1 PreVote
deliver n3 -> n2 AppendEntries
crash n3
timeout n2
deliver n2 -> n1 PreVote
release n1 -> n2
settle
expect n2 leader
""")
    t.wavetank("run", "--engine", engine, "late.scenario").expect(
        1, out="found n2 pre_candidate", not_out="starts no election")
