"""The modes of the raft-rs adapter, its reports, and its shared library."""

import json
import shutil
from pathlib import Path

from harness import ROOT, check
from hosted_library import built_engine, check_cases

MODES = (
    "ticks advance durable_state background batch_append skip_bcast_commit small_limits unreachable"
    " unchecked forwarding empty_spares"
)
LIFE = """
    timeout n1; settle; expect n1 leader; heartbeat n1; expect message n1 -> n2 Heartbeat
    isolate n3; request anna "add 1"; await n1 state "1" within 1s; snapshot n1; advance 100ms
    snapshot n2; request anna "add 2"; heal; await n3 state "3" within 5s; add n4 learner
    advance 1s; request anna "add 4"; advance 1s; crash n1 n2 n3; restart n1 n2 n3
    request anna "add 8"; await n3 state "15" within 5s"""
# Each passes only with its mode.
EFFECTS = {
    "advance": """elect n1; propose n1 "add 1"; deliver n1 -> n2; deliver n1 -> n3; deliver n2 -> n1
        drop n1 -> n3; hold disk n3; propose n1 "add 2"; deliver n1 -> n3
        expect n3 last 3 commit 1""",
    "background": """elect n1; propose n1 "add 1"; settle; expect n2 commit 1
        await n2 commit 2 within 10ms""",
    "batch_append": """elect n1; propose n1 "add 1"; deliver n1 -> n2; propose n1 "add 2"
        deliver n1 -> n2; section "two replies"; busy n1
        expect sent n1 -> n2 AppendEntries 1 times""",
    "skip_bcast_commit": """elect n1; propose n1 "add 1"; settle
        expect n1 commit 2 and n2 commit 1""",
    "small_limits": """elect n1; repeat 12; propose n1 "add 1" as w
        expect w pending or w refused log_full; end; propose n1 "add 1" as last
        expect last refused log_full""",
}


def library():
    return built_engine("tikv", "tikv.so")


def scenario(modes, commands):
    return f'cluster 4; spare n4; option modes "{modes}"; {commands}'


def exchange(t, modes, commands):
    """The calls and answers of a scenario."""
    name = t.scenario("case.scenario", scenario(modes, commands).replace(";", "\n"))
    t.wavetank("run", "--engine", library(), "--engine-log", "log", name).expect(0, out="1 passed")
    return [json.loads(line[2:]) for line in t.lines("log")]


def actions(lines, kind):
    return [action for line in lines for action in line.get("do", []) if action["do"] == kind]


def test_a_cluster_lives_in_each_mode_and_in_all(t):
    cases = {mode: scenario(mode, LIFE) for mode in MODES.split()}
    check_cases(t, library(), {**cases, "all": scenario(MODES, LIFE)})


def test_each_mode_has_its_effect(t):
    check_cases(t, library(), {mode: scenario(mode, text) for mode, text in EFFECTS.items()})
    plain = [
        t.scenario(f"plain/{mode}.scenario", scenario("", text).replace(";", "\n"))
        for mode, text in EFFECTS.items()
    ]
    t.wavetank("run", "--no-trace", "--engine", library(), *plain).expect(
        1, out=f"0 passed, {len(plain)} failed"
    )


def test_ticks_decide_all_timeouts_while_time_flows(t):
    commands = """option check_quorum on; await leader within 1s; advance 1s
        partition n1 | n2 | n3 | others; advance 1s; expect no leader"""
    calls = {
        line["call"] for line in exchange(t, "ticks", commands) if line.get("node", "n4") != "n4"
    }
    check("wake" in calls and "timer" not in calls, calls)


def test_a_durable_state_machine_gets_no_entry_again(t):
    commands = 'elect n1; propose n1 "add 1"; settle; shutdown n2; restart n2'
    for modes, restored, applied in (("durable_state", [2], []), ("", [], [1, 2])):
        lines = exchange(t, modes, commands)
        start = max(i for i, line in enumerate(lines) if line.get("call") == "start")
        found = [
            [a["index"] for a in actions(lines[start:], kind)] for kind in ("restored", "applied")
        ]
        check(found == [restored, applied], found)


def test_an_unreachable_follower_is_probed_again(t):
    commands = 'elect n1; repeat 20; propose n1 "add 1"; end'
    plain, failing = (len(actions(exchange(t, m, commands), "send")) for m in ("", "unreachable"))
    check(failing < plain, f"{failing} messages, and {plain} without the mode")


def test_the_digest_travels_in_a_snapshot(t):
    lines = exchange(t, "", LIFE)
    digests = {action["index"]: action["digest"] for action in actions(lines, "applied")}
    restored = actions(lines, "restored")
    check(len(restored) >= 4 and len({*digests.values()}) >= 5, digests)
    check(all(action["digest"] == digests[action["index"]] for action in restored), restored)
    check(any(line.get("match", {}).get("n2", 0) > 2 for line in lines), "no match indexes")


def test_program_and_library_give_the_same_traces(t):
    found, traces = str(Path(ROOT, "sim/engines/tikv/found")), []
    for engine in (built_engine("tikv", "rust/release/tikv"), library()):
        t.wavetank("run", "--engine", engine, found).expect(1, out="panicked at raft-")
        paths = sorted(Path(t.path("out/json")).rglob("*.jsonl"))
        traces.append([t.read(path).replace(engine, "ENGINE") for path in paths])
        shutil.rmtree(t.path("out"))
    check(traces[0] and traces[0] == traces[1], "the traces differ")


def test_a_jump_of_the_clock_does_not_tell_a_candidate_that_its_vote_is_saved(t):
    text = """cluster 4; learner n4; option pre_vote on; option persisted_latency 0ms..20ms
        pause n1; timeout n4; timeout n4; advance 12ms; timeout n4; expect n1 term 99"""
    t.scenario("a.scenario", text.replace(";", "\n"))
    result = t.wavetank("run", "--verbose", "--engine", library(), "a.scenario")
    result.expect(1, out="candidate", not_out="does not ask")
