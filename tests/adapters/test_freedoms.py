"""sim/engines/freedoms.md names each mode of an adapter, and each mode takes its freedom.

The tests of each library have the effects of further modes.
"""

import re
import shlex
from pathlib import Path

import pytest
from harness import ROOT, craft_plugin
from hosted_library import built_engine

FILES = {"etcd": "etcd.so", "hashicorp": "hashicorp", "tikv": "tikv.so", "openraft": "openraft.so"}
BEHIND = """elect n1; propose n1 "add 1"; converge; isolate n3; propose n1 "add 2"; settle
    snapshot n1; heal"""
JOINS = """elect n1; propose n1 "add 1"; converge; add n4 learner; await n4 state "1" within 2s
    crash n4; restart n4; propose n1 "add 2"; await n4 state "3" within 2s"""
MISSES_FOUR = """elect n1; converge; isolate n3; repeat 4; propose n1 "add 1"; settle; end; heal"""

# Each story passes with its mode, and fails without it.
EFFECTS = {
    "craft late_callbacks": f"""{BEHIND}; heartbeat n1; settle only n1 n3
        expect not sent InstallSnapshot; await n3 state "3" within 1s""",
    "craft trailing_logs": f"""{BEHIND}; await n3 state "3" within 1s
        expect not sent InstallSnapshot""",
    "hashicorp no_fast_path": """elect n1; converge; hold disk n2; propose n1 "add 1"; settle
        section "n2 waits for its disk"; heartbeat n1; settle
        expect not sent n2 -> n1 AppendEntriesReply""",
    "microraft small_limits": f"""{MISSES_FOUR}; section "n3 catches up"
        await n3 state "4" within 2s; expect event append n3 at least 2 times""",
    "microraft snapshot_chunks": """elect n1; isolate n3; repeat 3; propose n1 "add 1"; settle; end
        snapshot n1; heal; await n3 state "3" within 2s
        expect sent n3 -> n1 InstallSnapshotReply at least 3 times
        crash n3; restart n3; expect n3 snapshot 4@1 state "3" """,
    "openraft partial_appends": f"""{MISSES_FOUR}; section "n3 catches up"
        await n3 state "4" within 2s; expect event append n3 at least 3 times""",
    "openraft no_hints": """elect n1; converge; isolate n3
        repeat 200; propose n1 "add 1"; end; settle; elect n2
        section "n2 seeks the end of n3's log"; heal; await n3 state "200" within 2s
        expect sent n3 -> n2 AppendEntriesReply ok no at least 2 times""",
    "openraft durable_state": """elect n1; propose n1 "add 1"; converge; crash n2; isolate n2
        restart n2; expect n2 commit 2""",
}
# Only with its mode does the library's log have these words.
LOGGED = {
    "craft failed_sends": ("elect n1; advance 1s", "failed to send append entries"),
    "craft empty_spares": (JOINS, "prev_log_index:0 "),
    "tikv empty_spares": (JOINS, "voters: {} }, outgoing"),
    "openraft unreachable": ('elect n1; isolate n3; propose n1 "add 1"; advance 1s', "Unreachable"),
    "craft async_snapshots": (f'{BEHIND}; await n3 state "3" within 1s', "take snapshot async"),
}


def engine(name):
    if name == "craft":
        return craft_plugin()
    if name == "microraft":
        return shlex.join(["java", "@" + built_engine(name, "microraft/engine")])
    return built_engine(name, FILES[name])


def run(t, library, mode, story):
    text = f'cluster 4; spare n4; option modes "{mode}"; {story}'.replace(";", "\n")
    return t.wavetank("run", "--engine", engine(library), t.scenario("x.scenario", text))


@pytest.mark.parametrize("library", [*FILES, "craft", "microraft"])
def test_the_table_has_the_modes_of_the_adapter(t, library):
    page = Path(ROOT, "sim/engines/freedoms.md").read_text("utf-8")
    table = page.partition(f"## {library}\n")[2].partition("\n## ")[0]
    rows = [line.split("|") for line in table.splitlines()[3:]]
    questions = {row[1].strip() for row in rows}
    assert questions == {"order", "delay", "batch", "optional", "first state"}
    listed = {mode for row in rows for mode in re.findall(r"`(\w+)`", row[3])}
    offered = re.search(r"it has (.*)", run(t, library, "unknown", "").out)[1].split()
    assert listed - {"commit_tracking"} == set(offered) - {"commit_tracking"}


@pytest.mark.parametrize("case", EFFECTS)
def test_a_mode_has_its_effect(t, case):
    library, mode = case.split()
    run(t, library, mode, EFFECTS[case]).expect(0, out="1 passed")
    run(t, library, "", EFFECTS[case]).expect(1, out="expect")


@pytest.mark.parametrize(
    "case", ["hashicorp batch_apply", "microraft new_nodes", "microraft unreachable"]
)
def test_a_cluster_lives_in_a_mode_that_no_message_shows(t, case):
    story = f"""{JOINS}; isolate n3; repeat 3; propose n1 "add 1"; settle; end; snapshot n1; heal
        await n3 state "6" within 2s; expect sent InstallSnapshot"""
    run(t, *case.split(), story).expect(0, out="1 passed")


@pytest.mark.parametrize("case", LOGGED)
def test_the_library_notices_a_mode(t, case):
    (library, mode), (story, words) = case.split(), LOGGED[case]
    for modes in mode, "":  # only the trace of a failure has the library's log
        run(t, library, modes, f"{story}; expect n1 term 99").expect(1, out="term 99")
        assert (words in t.read("out/json/x.trace.jsonl")) == bool(modes)
