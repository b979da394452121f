"""A verdict depends neither on the length of a run nor on what a node has forgotten."""

import json
import re
from pathlib import Path

import pytest
from harness import Case
from hosted_library import built_engine
from recovery_runs import TRACE
from short_scripts import run, write

WRITES = 'cluster 3; elect n1; propose n1 "add 1" as first; converge'
SECOND_LEADER = """cluster 3; isolate n3; BEFORE; elect n1; propose n1 "add 5" as five; settle
    crash n1; restart n1 HOW; heal; isolate n2; elect n3; advance 100ms"""


def second_leader(how: str) -> str:
    before = "backup n1 as b" if how.startswith("from") else "settle"
    return SECOND_LEADER.replace("BEFORE", before).replace("HOW", how)


def restore(writes: int, ending: str = "") -> str:
    """Nobody wins the terms 2 and 3, so no term has two leaders."""
    return f"""cluster 3; elect n1; repeat {writes}; propose n1 "add 1"; settle; end; converge
        backup n1 as nightly; isolate n3; timeout n3; timeout n3; heal; elect n3
        propose n3 "add 100"; converge; snapshot all; crash all
        restart all from nightly {ending}; elect n1; propose n1 "add 7"; converge"""


def engine_options(name: str) -> list[str]:
    return ["--engine", built_engine(name, f"{name}.so")] if name != "core" else []


# ---- terms that a node has forgotten ----


@pytest.mark.parametrize("engine", ["core", "c", "etcd", "hashicorp"])
@pytest.mark.parametrize("how", ["wiped", "from b"])
def test_a_term_has_one_leader_although_the_first_has_lost_it(t: Case, how: str, engine: str):
    options = engine_options(engine)
    run(t, second_leader(how), *options).expect(1, out="n3 became leader of term 1")
    t.wavetank("check", TRACE).expect(1, err="Election Safety is violated")
    run(t, second_leader(f"{how} accepting loss"), *options).expect(0)


def test_the_same_node_does_not_lead_a_term_again_after_a_wipe(t: Case):
    script = f"{WRITES}; crash all; restart all wiped; elect n1"
    run(t, script).expect(1, out="n1 became leader of term 1 once more")


def test_a_scenario_can_still_expect_the_harm_that_follows(t: Case):
    script = f"""{WRITES}; crash all; restart all wiped; elect n1; propose n1 "add 2"
        expect violation "Log Matching" """
    run(t, script).expect(0)
    t.wavetank("replay", TRACE).expect(0, out="the same again")


@pytest.mark.parametrize(
    ("request_line", "code"), [("settle", 0), ('propose n1 "add 1"', 1), ('read n1 "get"', 1)]
)
def test_a_wiped_sole_voter_may_lead_a_term_of_which_no_client_has_heard(t, request_line, code):
    script = f"cluster 1; elect n1; {request_line}; crash n1; restart n1 wiped; elect n1"
    run(t, script).expect(code)


def test_a_late_vote_of_an_older_term_tells_nobody_of_the_new_one(t: Case):
    """Its reply waits for the disk, and leaves after the sole voter has elected itself."""
    script = """cluster 2; preset elected n2; demote n2; settle; crash n2; restart n2; timeout n2
        hold disk n1; settle; timeout n1; expect n1 leader term 3; disk n1 full; release disk n1
        settle; expect n2 leader term 2; disk n1 ok; restart n1; timeout n1
        expect n1 leader term 3"""
    run(t, script).expect(0)


def test_a_snapshot_of_an_older_term_tells_no_client_of_the_new_one(t: Case):
    script = """cluster 1; elect n1; step_down n1; hold disk n1; timeout n1; snapshot n1
        crash n1; restart n1; release disk n1; elect n1; expect n1 leader term 2"""
    run(t, script).expect(0)


@pytest.mark.parametrize(
    ("election", "code"), [("step_down n2; timeout n2", 1), ("crash n2; restart n1; elect n3", 0)]
)
def test_a_leader_needs_what_a_second_recovery_has_brought_back(t: Case, election: str, code: int):
    script = f"""cluster 3; preset term n1 1; backup n2 as empty; elect n1; converge
        backup n3 as full; crash all
        restart n2 from empty forcing config n2 accepting loss; hold disk n2; timeout n2
        step_down n2; timeout n2; restart n3 from full accepting loss; {election}"""
    result = run(t, script).expect(code)
    assert ("brought back the committed entry 1@2" in result.out + result.err) == bool(code)


def test_no_entry_is_said_to_follow_one_that_is_forgotten(t: Case):
    script = """cluster 3; elect n1; propose n1 "add 1"; converge; backup n1 as early
        propose n1 "add 1"; converge; elect n2; converge; backup n2 as late; crash all
        restart all from early accepting loss; crash n3; restart n3 from late accepting loss
        elect n2; converge"""
    run(t, script).expect(0, out="were not compared")


def test_a_forged_message_tells_nobody_of_its_senders_term(t: Case):
    script = """cluster 2; learner n2; hold disk n1; timeout n1
        inject n1 -> n2 AppendEntries term 1; settle; crash n1; restart n1; release disk n1
        timeout n1; expect n1 leader term 1"""
    run(t, script).expect(0)


def test_a_stale_read_tells_no_client_of_a_term_that_is_not_saved(t: Case):
    script = """cluster 1; hold disk n1; timeout n1; read n1 "get" stale as early; expect early ok
        crash n1; release disk n1; restart n1; timeout n1; expect n1 leader term 1"""
    run(t, script).expect(0)


@pytest.mark.parametrize(
    "script",
    [
        """cluster 3; option snapshot_every 3; preset elected n3; isolate n3; elect n1
        request ann "add 1"; settle; crash n1 n2; restart n1 n2 wiped accepting loss""",
        """cluster 2; preset elected n2; backup n2 as b; crash all; restart all wiped accepting loss
        elect n1; converge; crash all; restart all from b""",
    ],
)
def test_a_restart_on_another_disk_violates_nothing_by_itself(t: Case, script: str):
    run(t, script).expect(0)


@pytest.mark.parametrize(("afterwards", "code"), [("", 0), ('propose n2 "add 1"; settle', 1)])
def test_a_forcing_releases_only_what_came_before_it(t: Case, afterwards: str, code: int):
    script = f"""cluster 3; elect n1; converge; crash n3; timeout n2; settle until n2 leader
        restart n3 forcing config n3; isolate n3; {afterwards}; crash n1 n2; elect n3"""
    run(t, script).expect(code, out="Election Safety is violated" if code else "1 passed")


# ---- long runs ----


@pytest.mark.parametrize("writes", [5, 70, 600])
def test_a_restore_from_below_every_snapshot_is_judged(t: Case, writes: int):
    run(t, restore(writes)).expect(1, out="State Machine Safety is violated")
    t.wavetank("check", TRACE).expect(1, err="State Machine Safety is violated")
    run(t, restore(writes, "accepting loss")).expect(0, out="1 acknowledged write was given up")


@pytest.mark.usefixtures("planted_bugs")
def test_a_wrong_snapshot_with_the_empty_state_is_compared(t: Case):
    script = """cluster 3; option snapshot_chunk 41; bug chunks_mixed; preset elected n1
        isolate n3; propose n1 "add 0"; settle; snapshot n1; heal; heartbeat n1
        settle until message n1 -> n3 InstallSnapshot offset 0; deliver n1 -> n3 InstallSnapshot
        drop n3 -> n1 InstallSnapshotReply; propose n1 "add 5"; settle; snapshot n1; converge"""
    run(t, script).expect(1, out='Invariant "equal state" violated')
    t.wavetank("check", TRACE).expect(1, err='Invariant "equal state" violated')


ROUNDS = 3000
LONG_PAST = [
    line
    for i in range(ROUNDS)
    for line in ('propose n1 "add 0"', 'read n1 "get"', f'request c{i} "add 0"', "settle")
]
LAST = f"{1 + 3 * ROUNDS}@1"
COPY = 'propose n1 "add 1"; duplicate n1 -> n2 AppendEntries; delay n1 -> n2 AppendEntries'
STALE_TAIL = 'isolate n1; propose n1 "add 1"'
STORIES = {
    "vote_twice": (
        "Election Safety",
        "step_down n1; timeout n1; timeout n2; drop n1 -> n2; drop n2 -> n1; settle",
    ),
    "leader_drops": (
        "Leader Append-Only",
        'isolate n2; propose n1 "add 1"; transfer n1 -> n2; propose n1 "add 2"',
    ),
    "prev_term_ignored": ("Log Matching", f"{STALE_TAIL}; elect n2; heal; elect n3"),
    "vote_by_length": (
        "Leader Completeness",
        f"""{STALE_TAIL}; propose n1 "add 1"; elect n2; step_down n1; heal
        timeout n1; settle; timeout n1; settle""",
    ),
    "commit_past_match": (
        "State Machine Safety",
        f"""{STALE_TAIL}; elect n2; heal
        inject n2 -> n1 AppendEntries prev {LAST} commit {2 + 3 * ROUNDS}; deliver n2 -> n1""",
    ),
    "stale_append_truncates": (
        "Committed stays",
        f'isolate n3; {COPY} 20ms; settle; propose n1 "add 1"; settle; advance 65ms',
    ),
    "term_not_durable": ("monotonic term", "crash n2; restart n2"),
    "commit_regresses": (
        "monotonic commit",
        f"{COPY} 60ms; settle; heartbeat n1; settle; advance 65ms",
    ),
    "expired_is_done": ("acknowledged", 'request late "add 1"; settle; request c0 "add 1"; settle'),
    "no_dedupe": ("exactly once", 'request c0 "add 1" as one; retry one; settle'),
    "read_unconfirmed": (
        "linearizable",
        'isolate n1; elect n2; propose n2 "add 5"; settle; read n1 "get"',
    ),
}


@pytest.mark.usefixtures("planted_bugs")
@pytest.mark.slow
@pytest.mark.parametrize("bug", STORIES)
def test_a_planted_bug_is_found_after_a_long_past(t: Case, bug: str):
    invariant, story = STORIES[bug]
    options = ["option snapshot_every 500", f"option sessions_max {ROUNDS}"]
    past = ["cluster 3", f"bug {bug}", *options, "preset elected n1", *LONG_PAST, "converge"]
    ending = [f"expect n2 last {LAST}", story, f'expect violation "{invariant}"']
    result = run(t, "\n".join([*past, *ending]), "--no-trace")
    result.expect(0, out="(2 expectations")


# ---- what a pass leaves open ----


def endings_in_json(t: Case) -> list[dict]:
    """The last line of the only trace, and its metadata."""
    (trace,) = Path(t.path("out/json")).glob("*.jsonl")
    (metadata,) = Path(t.path("out/metadata")).glob("*.json")
    footer = json.loads(trace.read_text("utf-8").splitlines()[-1])
    return [footer.get("end", footer), json.loads(metadata.read_text("utf-8"))]


@pytest.mark.parametrize(
    ("ending", "lost"),
    [
        ("crash all; restart all wiped", True),
        ("crash all; restart n1 n2 wiped", False),
        ("crash all; restart n1 n2 wiped; corrupt disk n3 entry 2", True),
        ("backup n1 as b; crash all; restart all wiped", True),
        ("snapshot all; crash all; restart n1 n2 wiped", False),
        ("snapshot all; crash all; restart n1 n2 wiped; corrupt disk n3 snapshot", True),
        ("crash all; restart all wiped accepting loss", False),
    ],
)
def test_a_write_on_no_disk_fails_the_run(t: Case, ending: str, lost: bool):
    result = run(t, f"{WRITES}; {ending}", "--junit", "results.xml").expect(int(lost))
    assert ('"Committed stays" violated' in result.out) == lost, result.story()
    assert "No acknowledged write is lost" not in result.out
    assert ("<failure" in t.read("results.xml")) == lost
    t.wavetank("check", "out/json/x.trace.jsonl").expect(int(lost))
    run(t, f'{WRITES}; {ending}; expect violation "Committed stays"').expect(int(not lost))


def test_a_backup_can_still_bring_a_write_back(t: Case):
    wiped = f"{WRITES}; backup n1 as b; crash all; restart all wiped"
    run(t, f"{wiped}; crash all; restart all from b").expect(0, not_out="but")


@pytest.mark.parametrize(
    ("fault", "ending", "lost"),
    [
        ("isolate n1", "crash n1", True),
        ("isolate n1", "crash n1; restart n1", True),
        ("isolate n1", "settle", False),
        ("isolate n1", "sync n1; crash n1", False),
        ("hold n1 -> n2; cut n1 -> n3", "crash n1", False),
        ("cut n1 -> n3", "deliver n1 -> n2; crash n1", False),
    ],
)
def test_a_write_that_a_waiver_lets_pass_must_keep_a_copy(t: Case, fault, ending, lost):
    script = f"""cluster 3; bug applies_ahead
        option waive "applies_uncommitted reply_before_commit"
        preset elected n1; {fault}; hold disk n1; propose n1 "add 1" as w; expect w ok; {ending}"""
    result = run(t, script).expect(int(lost))
    assert ("no node or message holds that entry" in result.out) == lost


@pytest.mark.parametrize("snapshot", ["snapshot n3", "settle"])
def test_a_node_that_was_left_out_has_what_was_given_up(t: Case, snapshot: str):
    script = f"""cluster 3; elect n1; propose n1 "add 1" as one; converge; backup n1 as b; elect n2
        propose n2 "add 10" as ten; propose n2 "add 20" as twenty; converge; {snapshot}; crash all
        restart n1 from b forcing config n1 accepting loss; await n1 leader within 2s
        propose n1 "add 2" as new; settle; expect new ok
        expect n3 has one has ten has twenty and not n3 has new
        snapshot n1; expect n1 has one has new and not n1 has ten"""
    run(t, script).expect(0)


def test_only_writes_are_counted_as_lost_and_each_once(t: Case):
    script = """cluster 4; elect n1; converge; remove n4; converge; read n1 "get"; snapshot n1
        request anna "add 1" as one; settle until n1 sessions 1; retry one; converge
        propose n1 "add 1"; converge; isolate n1; propose n1 "add 1"; crash all
        restart all wiped"""
    run(t, script).expect(1, out="2 acknowledged writes are on no disk at the end")
    for option in "--seeds=1..3", "--every-order", "--tap":
        run(t, f"{WRITES}; crash all; restart all wiped", option).expect(1, out="Committed stays")


def test_entries_that_are_no_longer_compared_are_named(t: Case):
    script = """cluster 3; elect n1; converge; backup n1 as old; propose n1 "add 1"; converge
        crash all; restart n1 from old forcing config n1 accepting loss; elect n1"""
    run(t, script).expect(0, not_out="not compared")
    script += "; crash n1; restart n2 forcing config n2 accepting loss; elect n2"
    run(t, script).expect(0, out="the entries up to index 2 were not compared")
    assert [ending["uncompared_index"] for ending in endings_in_json(t)] == [2, 2]


@pytest.mark.parametrize(
    ("afterwards", "words"),
    [
        ("crash all; restart all wiped", "it is"),
        ('propose n1 "add 1"; converge; crash all; restart all wiped', "2 acknowledged writes are"),
        ("crash all; restart n1 n2 wiped", None),
        ("crash all; restart all wiped accepting loss", None),
    ],
)
def test_a_write_that_a_second_recovery_has_brought_back_can_be_lost_again(t, afterwards, words):
    script = f"""cluster 3; elect n1; propose n1 "add 5"; converge; backup n1 as b; crash all
        restart all wiped accepting loss; crash all; restart all from b accepting loss; elect n1
        converge; {afterwards}"""
    result = run(t, script).expect(1 if words else 0)
    assert f"{words} on no disk" in result.out if words else "no disk" not in result.out


# ---- replacing a server ----

REPLACE = """cluster 3; OPTION; elect n1; repeat 6; propose n1 "add 1"; converge; end; crash n3
    remove n3 as gone; await gone ok within 3s; restart n3 wiped as spare
    expect n3 config n1 n2; never n3 candidate or n3 pre_candidate within 2s
    crash n3; restart n3; never n3 candidate or n3 pre_candidate within 2s
    add n3 as back; await back ok and n3 state "6" config n1 n2 n3 within 5s
    crash n3; restart n3; await n3 state "6" within 3s; crash leader
    request anna "add 1" as more; await more ok "7" within 20s"""
REPLACEMENTS = {
    "by_the_log": REPLACE.replace("OPTION", "seed 1"),
    "with_snapshots": REPLACE.replace("OPTION", "option snapshot_every 3"),
    "the_only_founder": """cluster 1; spare n2; elect n1; add n2 as grow; await grow ok within 2s
        remove n1; await n2 leader within 3s; crash n1; restart n1 wiped as spare
        never n1 leader within 1s; propose n2 "add 1"; add n1 as back
        await back ok and n1 state "1" config n1 n2 within 5s""",
    "from_its_backup": """cluster 3; elect n1; converge; crash n3; remove n3 as gone
        await gone ok within 3s; restart n3 wiped as spare; backup n3 as b; crash n3
        restart n3 wiped; expect n3 config n1 n2 n3; crash n3; restart n3 from b
        expect n3 config n1 n2; never n3 candidate within 1s""",
}


@pytest.mark.parametrize("engine", ["core", "craft", "etcd", "hashicorp"])
def test_a_server_is_removed_wiped_and_added_again(t: Case, engine: str):
    for name, script in REPLACEMENTS.items():
        if (engine, name) != ("craft", "the_only_founder"):  # found/sole_voter_reuses_term
            write(t, script, f"all/{name}")
    t.wavetank("run", *engine_options(engine), "all").expect(0, not_out="not applicable")
    traces = sorted(str(path) for path in Path(t.path("out/json")).rglob("*.jsonl"))
    t.wavetank("check", *traces).expect(0)


def test_an_engine_with_fixed_members_has_no_spare(t: Case):
    script = "cluster 3; crash n3; restart n3 wiped as spare; never n3 candidate within 2s"
    result = run(t, script, *engine_options("c"))
    assert "cannot change who is a member" in result.out + result.err, result.story()


def test_every_output_says_that_the_node_is_a_spare(t: Case):
    script = "cluster 3; elect n1; crash n3; restart n3 wiped as spare with pre_vote on"
    run(t, script, "--summary", "--text").expect(0, out="as a spare")
    run(t, script, "--svg").expect(0)
    assert '"as_spare":"yes"' in t.read(TRACE)
    assert any("as spare" in path.read_text() for path in Path(t.path("out/svg")).glob("x*.svg"))


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("restart n3 as spare", "only a wiped node can start as a spare"),
        ("restart n3 wiped spare", "write: restart NODES wiped as spare"),
        ("restart n3 wiped as learner", "only 'as spare' can follow 'wiped' here"),
        ("restart n3 wiped as spare forcing config n3", "a wiped disk has nothing to recover"),
        ("restart n3 wiped accepting loss as spare", "'as spare' must follow 'wiped'"),
        ("restart n3 wiped with pre_vote on as spare", "'as spare' must come before 'with'"),
    ],
)
def test_a_misplaced_as_spare_is_named(t: Case, line: str, message: str):
    run(t, f"cluster 3; crash n3; {line}").expect(2, err=message)


def test_the_only_voter_cannot_become_a_spare(t: Case):
    result = run(t, "cluster 1; elect n1; crash n1; restart n1 wiped as spare")
    result.expect(1, out="n1 is the only voter, so no leader could add it")


@pytest.mark.parametrize("snapshot", ["snapshot n3", "settle"])
def test_the_debugger_knows_what_a_node_that_was_left_out_has(t: Case, snapshot: str):
    script = f"""cluster 3; elect n1; propose n1 "add 1" as one; converge; backup n1 as b; elect n2
        propose n2 "add 10" as ten; propose n2 "add 20" as twenty; converge; {snapshot}; crash all
        restart n1 from b forcing config n1 accepting loss; await n1 leader within 2s
        propose n1 "add 2" as new; settle; snapshot n1"""
    run(t, script).expect(0)
    wanted = {"n3 has one": True, "n3 has ten": True, "n3 has twenty": True, "n3 has new": False}
    wanted |= {"n1 has one": True, "n1 has ten": False, "n1 has new": True}
    questions = "".join(f":print {condition}\n" for condition in wanted)
    shown = t.wavetank("replay", "--step", TRACE, stdin=f">\n{questions}").out
    answers = re.findall(r"(?m)^(true|false|unknown)", shown)
    assert answers == [str(x).lower() for x in wanted.values()], shown
