"""MicroRaft as an engine. Most scenarios run under `conformance`, which starts Java only once."""
import json
import os

from harness import ROOT, check
from hosted_library import built_engine, check_cases, check_records

SOURCE = os.path.join(ROOT, "sim/engines/microraft")

ADAPTER_SCENARIOS = {
    "blocked_sole_voter_takes_no_change": """cluster 2
learner n2
hold disk n1
propose n1 "add 1"
settle
crash n1
restart n1
add n2 as change
advance 200ms
release disk n1
expect change refused and n1 commit 2
""",
    "transfer_just_before_a_heartbeat": """cluster 2
preset elected n1
advance 49ms
propose n1 "add 1"
transfer n1 -> n2
await n2 leader within 1s
""",
    "sole_voter_promotes_before_its_term_is_saved": """cluster 2
spare n3
option modes "unchecked"
preset elected n2
remove n2
settle
hold disk n1
elect n1
promote n3
settle
expect n1 commit 2
""",
    "added_voter_restarts_as_a_voter": """
cluster 2
spare n3
preset elected n1
add n3
converge
snapshot n3
crash all
restart n2 n3
elect n3
expect n3 leader snapshot 2@1 config n1 n2 n3
""",
    "sole_voter_commits_at_once": """
cluster 1
propose n1 "add 1" as one
expect one ok "1" and n1 leader
""",
    "sole_voter_commits_only_what_is_durable": """
cluster 1
crash n1
hold disk n1
restart n1
expect n1 last 2 commit 0
release disk n1
expect n1 leader commit 2
""",
    "leader_replicates_during_its_flush": """
cluster 3
preset elected n1
crash n3
hold disk n1
propose n1 "add 1" as one
settle
expect one pending and n2 last 2
release disk n1
expect one ok
""",
    "followers_commit_before_the_leader_hears_from_its_disk": """
cluster 4
hold persisted n1
elect n1
remove n4 as gone
settle
expect gone ok
""",
    "new_server_has_heard_no_leader": """
cluster 3
skew n1 +300ms
await n1 leader within 100ms
""",
    "one_timeout_starts_one_election": """
cluster 3
timeout n1
expect queue 2
settle until n1 candidate
isolate n1
timeout n1
expect n1 candidate term 2
""",
    "restored_snapshot_replaces_a_longer_log": """
cluster 3
preset elected n1
isolate n1
repeat 4
  propose n1 "add 1"
end
crash all
restart all
elect n2
propose n2 "add 5"
converge
snapshot n2 n3
crash n2 n3
restart n2 n3
elect n2
heal
converge
expect n1 snapshot 3@2 last 4@3 state "5"
""",
    "snapshot_arrives_while_no_leader_is_known": """
cluster 3
preset elected n2
propose n2 "add 1"
settle only n1 n2
drop n2 -> n3 AppendEntries
timeout n3
snapshot n2
heartbeat n2
deliver n2 -> n3 InstallSnapshot
timeout n3
settle
expect n3 snapshot 2@1
""",
    "refusals_have_their_reason": """
cluster 3
spare n4
preset elected n1
add n2 as twice
expect twice refused already_member
promote n4 as stranger
expect stranger refused unknown_node
remove n3
add n4 as second
expect second refused change_in_progress
""",
    "transfer_chooses_a_current_voter": """
cluster 3
preset elected n1
remove n2
converge
transfer n1 as handed
settle
expect handed ok and n3 leader
""",
    "lease_read_needs_no_message": """
cluster 3
option lease_reads on
preset elected n1
isolate n1
read n1 "get" lease as local
expect local ok "0"
""",
    "deposed_leader_refuses_its_read": """
cluster 3
preset elected n1
isolate n1
read n1 "get" as late
advance 250ms
expect late refused no_leader_yet
""",
}


def engine():
    folder = os.path.dirname(built_engine("microraft", "microraft/engine"))
    return f"java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp {folder}/classes:{folder}/lib/* Main"


def conformance(t, paths):
    chosen = [word for path in paths for word in ("--scenarios", path)]
    done = t.wavetank("conformance", "--json", "--jobs", "1", "--seeds", "none", *chosen, engine())
    done.expect(0)
    result = json.loads(done.out)["engines"][0]
    check(result["version"] == "0.9", str(result))
    check(not result["causes"], str(result["causes"]))
    return result


def expect_passes(t, paths):
    result = conformance(t, paths)
    check(result["as_expected"] >= len(paths) > 0 and not result["not_applicable"], str(result))


def test_every_call_is_answered_well(t):
    t.wavetank("check", "--engine", engine()).expect(0, out="0 wrong")


def test_it_passes_what_it_has_passed_before(t):
    with open(os.path.join(SOURCE, "passes.txt"), encoding="utf-8") as f:
        names = [line.strip() for line in f if not line.startswith("#")]
    expect_passes(t, [os.path.join(ROOT, "scenarios", f"{name}.scenario") for name in names])


def test_what_was_found_in_microraft_is_found_again(t):
    t.wavetank("run", "--no-trace", "--engine", engine(), os.path.join(SOURCE, "found")).expect(
        1, out=[" passed, 2 failed", "NullPointerException", "TransferLeadershipTask.java",
                "failed       transient/old_retry_ends_a_transfer"])
    check_records(t, engine(), "microraft")


def test_its_engine_file_works_anywhere_and_reports_the_apply_path_and_the_log(t):
    argument_file = built_engine("microraft", "microraft/engine")
    t.scenario("x.scenario", 'cluster 1\npropose n1 "add 1"\nsettle\n')
    t.wavetank("run", "--engine", f"java '@{argument_file}'", "--engine-log", "calls",
               "x.scenario").expect(0)
    check('"data":"1 add 1","digest":"' in t.read("calls"), t.read("calls"))
    check("We are the LEADER" in t.read("out/json/x.trace.jsonl"), "the trace lacks the log")


def test_a_stale_lease_read_is_a_documented_difference(t):
    path = os.path.join(ROOT, "scenarios/reads/lease_outlives_a_crash_of_its_voter.scenario")
    t.wavetank("conformance", "--seeds", "none", "--scenarios", path, engine()).expect(
        0, out=["differs  the library documents its lease reads as not linearizable",
                "microraft 0.9 with maxLogEntryCountToKeepAfterSnapshot=1"])


def test_the_adapter_adds_no_faults(t):
    for name, text in ADAPTER_SCENARIOS.items():
        t.scenario(f"{name}.scenario", text)
    expect_passes(t, [f"{name}.scenario" for name in ADAPTER_SCENARIOS])


def test_a_removed_server_cannot_rejoin_until_the_next_run(t):
    join = "cluster 2\nspare n3\npreset elected n1\nadd n3\nconverge\nexpect n3 config n1 n2 n3\n"
    t.scenario("first.scenario", join + "remove n3\nconverge\nadd n3\n")
    t.scenario("second.scenario", join)
    result = conformance(t, ["first.scenario", "second.scenario"])
    check((result["not_applicable"], result["as_expected"]) == (1, 1), str(result))


def test_a_follower_gets_no_snapshot_if_a_round_trip_outlasts_a_heartbeat_period(t):
    """The leader announces the snapshot again in each period, with a new flow control number.
    InstallSnapshotResponseHandler then drops the request for a chunk, whose number is old."""
    story = """cluster 3; elect n1; isolate n3; repeat 3; propose n1 "add 1"; settle; end
        snapshot n1 n2; heal; link n1 <-> n3 latency {}; {} n3 state "3" within 2s"""
    cases = {"fast": story.format("20ms", "await"), "slow": story.format("30ms", "never")}
    check_cases(t, engine(), cases)
