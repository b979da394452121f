"""Backups and forced memberships: their verdicts, and what the reports say that they cost."""

import json
import random
import sys
from pathlib import Path

import pytest
from c_templates import plugin
from harness import ROOT, Case, Result, check, needs_bugs, violated
from hosted_library import built_engine
from lsp_session import ask, opened, session
from recovery_runs import CLEARED, FIVE, LAGGING, TRACE, recovery
from short_scripts import run, write

FORCE_N2 = "crash all; restart n2 forcing config n2"
OLD_BACKUP = """cluster 3; elect n1; converge; backup n3 as monday; elect n2
    propose n2 "add 5" as five; converge; crash n3; restart n3 from monday
    expect n3 term 1 and not n3 has five; await n3 state "5" within 2s"""


def forcing_engine(style: str) -> tuple[str, str]:
    return "--engine", f"{sys.executable} {ROOT}/tests/engines/forcing_engine.py {style}"


# These hold on every engine that can force a membership.
HARMLESS = {
    "old_backup": OLD_BACKUP,
    "survivor_of_two": f"""cluster 2; elect n1; propose n1 "add 5"; converge; {FORCE_N2}
        await n2 leader state "5" within 2s""",
    "uncommitted_entry_is_committed": f"""{FIVE}; isolate n1; propose n1 "add 1" as one; crash all
        restart n1 forcing config n1; expect one committed and n1 state "6" """,
    "session_survives": f"""{FIVE}; request anna "add 1" as first; await first ok within 1s
        isolate n1; request anna "add 1" as again; advance 1ms; crash all
        restart n1 forcing config n1; await again ok "7" within 5s""",
    "term_of_a_lost_leader_is_used_again": f"""{FIVE}; isolate n2; crash n1; restart n1; timeout n3
        deliver n3 -> n1; deliver n1 -> n3; expect n3 leader term 2; propose n3 "add 9"
        {FORCE_N2}; await n2 leader term 2 within 2s
        propose n2 "add 1" as one; await one ok "6" within 1s""",
    "two_survivors": f"""{LAGGING}; crash all; heal; restart n2 n3 forcing config n2 n3
        await n2 n3 state "5" and n2 leader within 3s; read n2 "get" as r
        await r ok "5" within 1s""",
    "backup_and_forcing": f"""{FIVE}; snapshot n1; propose n1 "add 1"; converge; backup n1 as b
        crash all; restart n2 from b forcing config n2 with pre_vote on
        await n2 leader state "6" within 2s""",
    "members_are_durable": f"""{FIVE}; {FORCE_N2}; crash n2; restart n2; expect n2 config n2
        crash n2; restart n2 forcing config n2; await n2 leader state "5" within 2s
        backup n2 as b; restart n3 from b; expect n3 config n2""",
    "empty_log": f"""cluster 3; {FORCE_N2}; crash n2; restart n2; await n2 leader commit 1 within 2s
        restart n1 wiped; add n1 as joined; await joined ok and n1 config n1 n2 within 3s""",
    "grows_again": f"""{LAGGING}; {FORCE_N2}; await n2 leader state "5" within 2s; converge
        restart n1 wiped; add n1 as joined; await joined ok within 3s
        expect n2 config n1 n2""",
    "without_the_node_itself": f"""{FIVE}; crash all; restart n1 n2 forcing config n1
        await n1 leader within 2s; never n2 candidate within 1s""",
}
BACKUPS = {
    "pending_write_is_not_copied": f"""{FIVE}; hold disk n2; propose n1 "add 1"; settle
        expect n2 last 3; backup n2 as b; release disk n2; crash n2; restart n2 from b
        expect n2 last 2""",
    "crashed_node": f"""{FIVE}; crash n2; backup n2 as b; restart n2 wiped; crash n2
        restart n2 from b; expect n2 term 1 vote n1 last 2""",
    "newer_snapshot_goes": f"""{FIVE}; backup n2 as b; snapshot n2; crash n2; restart n2 from b
        expect n2 log "1@1 2@1" state "0"; converge; expect n2 state "5" """,
    "name_is_used_again": f"""{FIVE}; repeat 3; propose n1 "add 1"; converge; backup leader as b
        end; crash n2 n3; restart all from b; expect n2 n3 last 5""",
    "damage_is_replaced": f"""{FIVE}; backup n2 as b; crash n2; corrupt disk n2 vote; restart n2
        expect n2 crashed; restart n2 from b; expect n2 last 2""",
    "damaged_entry_is_not_copied": f"""{FIVE}; corrupt disk n2 entry 2; backup n2 as b; crash n3
        restart n3 from b; expect n3 last 1; restart n2""",
    "restored_twice": """cluster 3; elect n1; converge; backup n1 as b; isolate n1
        propose n1 "add 1"; propose n1 "add 1"; crash n1; restart n1 from b; heal; isolate n3
        elect n2; crash n1; restart n1 from b""",
    "in_a_definition": f"""define restore node; crash $node; restart $node from b; end; {FIVE}
        backup n1 as b; restore n2; expect n2 last 2""",
    "words_are_still_names": """cluster from forcing backup; elect from; crash all
        restart from forcing; expect from forcing up and backup crashed""",
}


def test_a_recovery_that_loses_nothing_passes_and_replays(t: Case) -> None:
    for name, script in (HARMLESS | BACKUPS).items():
        write(t, script, f"all/{name}")
    t.wavetank("run", "all").expect(0, not_out="not applicable")
    traces = sorted(str(path) for path in Path(t.path("out/json")).rglob("*.jsonl"))
    check(len(traces) == len(HARMLESS) + len(BACKUPS), traces)
    t.wavetank("check", *traces).expect(0)
    t.wavetank("replay", traces[0]).expect(0, out="the same again")


def test_hashicorp_recovers_with_its_own_function(t: Case) -> None:
    engine = built_engine("hashicorp", "hashicorp")
    for name, script in HARMLESS.items():
        write(t, script, f"all/{name}")
    t.wavetank("run", "--engine", engine, "all").expect(0, not_out="not applicable")
    spare = "cluster 2; spare n2; crash n2; restart n2 forcing config n2"
    run(t, spare, "--engine", engine).expect(1, out="refused to recover cluster with no initial")


def test_a_backup_outlasts_the_texts_of_old_requests(t: Case) -> None:
    writes = 'repeat 2200; propose n1 "add 1"; settle; end'
    script = f"""cluster 3; option snapshot_every 50; elect n1; propose n1 "add 5"; converge
        heartbeat n1; settle; backup n3 as b; {writes}; crash n3; restart n3 from b
        isolate n3; crash n3; restart n3 forcing config n3; expect n3 state "5" """
    run(t, script, "--no-trace").expect(0)


def test_the_wrong_survivor_loses_each_acknowledged_write(t: Case) -> None:
    more = 'propose n1 "add 2"; settle; isolate n1; propose n1 "add 7"'
    forcing = "crash all; restart n3 forcing config n3; elect n3"
    lines = recovery(run(t, f"{LAGGING}; {more}; {forcing}"))
    assert lines == [
        "Line 12: restart n3 forcing config n3",
        "n3 lacks 2@1 to 3@1, which were committed.",
        "Lost on n3: the acknowledged write \"add 5\" (2@1, request 'five').",
        'Lost on n3: the acknowledged write "add 2" (3@1, request 2).',
        "These writes are still on n1 n2.",
        CLEARED,
    ]
    t.wavetank("check", TRACE).expect(1, err=lines[0])
    t.wavetank("replay", "--step", TRACE, stdin=":continue\n").expect(0, out=lines[0])


@pytest.mark.parametrize(
    ("script", "invariant", "line"),
    [
        (  # the survivor's term is lower than that of the commit
            """cluster 3; elect n1; converge; isolate n3; elect n2; elect n1; propose n1 "add 5"
            settle; crash all; restart n3 forcing config n3; elect n3""",
            "Leader Completeness",
            'Lost on n3: the acknowledged write "add 5" (4@3, request 1).',
        ),
        (
            f"""{FIVE}; isolate n1; propose n1 "add 9"; elect n2; crash all
            restart n1 forcing config n1""",
            "State Machine Safety",
            "n1 lacks 3@2, which was committed.",
        ),
        (
            f"{FIVE}; {FORCE_N2}; restart n1 forcing config n1; advance 2s",
            "Election Safety",
            "The cluster is split: n1 leads term 2 with the members n1, but those of n2 were "
            "forced to be n2.",
        ),
        (
            f"""{FIVE}; isolate n2; crash n2; restart n2 forcing config n2; elect n2
            propose n2 "add 1"; read n1 "get"; settle""",
            "linearizable",
            "The cluster is split: n1 leads term 1 with the members n1 n2 n3, but those of n2 "
            "were forced to be n2.",
        ),
        (
            f"""{FIVE}; isolate n1; propose n1 "add 9"; crash all; heal
            restart all forcing config all; isolate n1; elect n2""",
            "Leader Completeness",
            "Forcing commits 3@1 on n1, without a quorum.",
        ),
        (
            f"{LAGGING}; backup n3 as b; crash n1 n2; restart n2 from b; heal; elect n2",
            "Leader Completeness",
            "n2 gets a copy of the disk of n3.",
        ),
    ],
    ids=["old_term", "conflict", "two_survivors", "stale_read", "unequal_logs", "copy"],
)
def test_a_bad_recovery_is_a_violation(t: Case, script: str, invariant: str, line: str) -> None:
    result = run(t, script).expect(1, out=violated(invariant), not_out="Raft's rule")
    lines = recovery(result)
    check(line in lines and lines[-1] == CLEARED, result.story())
    run(t, f'{script}; expect violation "{invariant}"').expect(0)


def test_a_bug_after_a_harmless_recovery_is_not_excused(t: Case) -> None:
    needs_bugs(t)
    script = """cluster 4; bug vote_twice; elect n1; converge; crash all
        restart n1 n2 n3 forcing config n1 n2 n3; timeout n1; timeout n2; settle"""
    result = run(t, script).expect(1, out="Raft's rule")
    check(CLEARED not in recovery(result), result.story())


def test_a_restore_that_has_healed_excuses_no_later_failure(t: Case) -> None:
    script = """cluster 3; elect n1; converge; backup n3 as old; propose n1 "add 1"; converge
        crash n3; restart n3 from old; advance 1s; isolate n2; propose n1 "add 2"; settle
        crash n1 n3; heal; restart n3 wiped; advance 3s"""
    lines = recovery(run(t, script))
    check("n3 has its log again, and gave no vote without it." in lines, lines)
    check(lines[-1].endswith("so it need not be the cause."), lines)


def test_a_library_that_stops_over_lost_entries_is_not_blamed(t: Case) -> None:
    engine = "--engine", built_engine("etcd", "etcd")
    result = run(t, OLD_BACKUP, *engine).expect(1, out='"Committed stays" violated: ')
    check("tocommit" in result.out.partition("\n")[0], result.out)
    lines = recovery(result)
    check(lines[0] == "Line 9: restart n3 from monday" and lines[-1] == CLEARED, lines)
    run(t, f'{OLD_BACKUP}; expect violation "Committed stays"', *engine).expect(0)


@pytest.mark.slow
def test_only_a_stop_with_missing_entries_is_excused(t: Case) -> None:
    example = Path(ROOT, "sim/engines/examples/python")
    t.write(
        "stops.py",
        f"""import sys
sys.dont_write_bytecode = True
sys.path.insert(0, {str(example)!r})
import main, wavetank
class Server(main.Server):
    def receive(self, message):
        assert wavetank.now() < 10**9, "is the log lost?"
        super().receive(message)
wavetank.run(wavetank.About("stops", "1", main.MESSAGES, cannot=("applied",)), Server)
""",
    )
    engine = "--engine", f"{sys.executable} stops.py"
    rest = "crash n3; restart n3 from b; skew n3 2000s; heartbeat n1; settle"
    old = f'cluster 3; elect n1; backup n3 as b; propose n1 "add 5"; converge; {rest}'
    result = run(t, old, *engine).expect(1, out=["Committed stays", "is the log lost?"])
    assert 'Lost on n3: the acknowledged write "add 5" (2@1, request 1).' in recovery(result)
    t.wavetank("check", TRACE).expect(1, err="Committed stays")
    fresh = run(t, f"{FIVE}; backup n3 as b; {rest}", *engine)
    fresh.expect(1, out="the engine 'stops'", not_out=[" violated", CLEARED])


@pytest.mark.slow
def test_a_recovery_that_is_not_shown_still_counts_against_the_library(t: Case) -> None:
    later = "backup n3 as b; " + "restart n3 from b; crash n3; " * 6
    script = f"{FIVE}; {FORCE_N2}; {later}elect n2"
    lines = recovery(run(t, script, *forcing_engine("discards")))
    assert lines[0] == "These are the last 6 of 7 recoveries."
    assert lines[-1].startswith("The library's own tool has discarded a committed entry")


@pytest.mark.slow
@pytest.mark.long
def test_a_library_may_discard_entries(t: Case) -> None:
    open_write = f'{FIVE}; isolate n1; propose n1 "add 1"; crash all; restart n1 forcing config n1'
    run(t, f'{open_write}; elect n1; expect n1 state "6"', *forcing_engine("keeps")).expect(0)
    run(t, f'{open_write}; elect n1; expect n1 state "5"', *forcing_engine("discards")).expect(0)
    lines = recovery(run(t, f"{FIVE}; {FORCE_N2}; elect n2", *forcing_engine("discards")))
    assert lines[-1].startswith("The library's own tool has discarded a committed entry")
    assert lines[1:3] == [
        "Forcing discards the log of n2 from index 2 on.",
        "Lost on n2: the acknowledged write \"add 5\" (2@1, request 'five').",
    ]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("style", "words"),
    [
        ("refuses", "the library refuses to force the members of n2: the data folder is locked"),
        ("raises", "no such folder"),
        ("invents", "forces the members at 3@1, which is not in the log"),
        ("ignores", "forces other members than it was asked for"),
        ("skips", 'Invariant "equal state" violated'),
    ],
)
def test_a_faulty_recovery_tool_fails(t: Case, style: str, words: str) -> None:
    run(t, f"{FIVE}; {FORCE_N2}", *forcing_engine(style)).expect(1, out=words, not_out=CLEARED)


# A recovery tool for the C template, whose state is the extra of its snapshot.
FORCING_IN_C = """
static void force_config(void *self, const sim_durable *disk, sim_forcing *forcing)
{
    server *s = self;
    for (uint64_t i = 0; i < disk->n; i++)
        if (disk->entries[i].kind != SIM_ENTRY_NOOP)
            s->stored = s->stored * 1000003 + disk->entries[i].checksum;
    forcing->extra = (sim_extra){(const uint8_t *)&s->stored, sizeof s->stored};
    if (s->config.id == 1)
        forcing->refusal = "the data folder is locked";
    if (s->config.id == 3)
        forcing->extra.bytes = NULL;
}
"""


@pytest.mark.slow
@pytest.mark.long
def test_a_plugin_forces_its_members(t: Case) -> None:
    engine = plugin(
        t,
        "mine",
        file="mine.c",
        tool=("const sim_engine wavetank_engine", FORCING_IN_C),
        member=(".create = create,", ".force_config = force_config,"),
    )

    def force(node: str) -> Result:
        script = f"""{FIVE}; crash all; restart {node} forcing config n1 n2 n3; restart all
            elect {node}; propose {node} "add 1"; converge; expect all state "6" """
        return run(t, script, "--engine", engine)

    force("n2").expect(0, not_out="not applicable")
    force("n1").expect(1, out="refuses to force the members of n1: the data folder is locked")
    force("n3").expect(1, out="an extra whose bytes are NULL")


@pytest.mark.slow
def test_backups_work_where_forcing_is_not_applicable(t: Case) -> None:
    engine = "--engine", f"{sys.executable} -B {ROOT}/sim/engines/examples/python/main.py"
    extras = f"""{FIVE}; snapshot n1; backup n1 as b; propose n1 "add 1"; converge; snapshot n2
        crash n2; restart n2 from b; expect n2 state "5"; await n2 state "6" within 2s"""
    run(t, extras, *engine).expect(0, not_out="not applicable")
    result = run(t, f"{FIVE}; {FORCE_N2}", *engine)
    assert "not applicable" in result.out and "cannot force a membership" in result.out


def test_a_misspelled_forcing_gets_a_hint(t: Case) -> None:
    parts = ["force config", "forcng config", "force", "force_config", "from b forced config"]
    lines = "; ".join(f"restart n2 {words} n2" for words in parts)
    result = run(t, f"cluster 3; backup n1 as b; {lines}").expect(2)
    assert (result.out + result.err).count("did you mean 'forcing config'?") == len(parts)
    run(t, "cluster a force; crash all; restart a force").expect(0)


def test_help_leads_from_the_words_of_recovery_to_their_commands(t: Case) -> None:
    for words in "forcing", "forcing config", "force", "force_config", "wiped":
        t.wavetank("help", *words.split()).expect(0, out=["restart - ", "[forcing config NODES]"])
    t.wavetank("help", "backup").expect(0, out=["backup NODE as NAME", "restart NODES from NAME"])


def test_each_mistake_is_named(t: Case) -> None:
    mistakes = {
        "restart n1 from later": "there is no backup 'later'",
        "backup n1 n2 as later": "a backup is the copy of one disk",
        "backup n1": "'as' is missing here",
        "backup n1 as with": "a backup cannot be called 'with'",
        "restart n1 from mondy": "did you mean 'monday'?",
        "restart n1 from n2": "first write: backup n2 as NAME",
        "restart n1 forcing n1": "'config' must follow 'forcing'",
        "restart n1 forcing config n7": "there is no node 'n7'",
        "restart n1 forcing config n1 from monday": "'from' does not belong here",
        "restart n1 wiped forcing config n1": "a wiped disk has nothing to recover",
    }
    result = run(t, "; ".join(["cluster 3; backup n1 as monday", *mistakes]))
    result.expect(2)
    for words in mistakes.values():
        check(words in result.out + result.err, f"{words}\n{result.story()}")
    run(t, f"{FIVE}; backup n1 as b; restart n1 from b; expect event crash n1").expect(0)
    run(t, f"{FIVE}; corrupt disk n1 vote; backup n1 as b").expect(1, out="whose vote is damaged")
    skipped = "cluster 3; tolerant; backup leader as b; crash n1; restart n1 from b"
    run(t, f"{skipped}; expect n1 crashed").expect(0)


def test_a_wait_is_explained_by_the_forced_members(t: Case) -> None:
    script = f"{FIVE}; crash all; restart n2 forcing config n1 n2; await n2 leader within 2s"
    run(t, script).expect(1, out=["n1 is down", "a quorum is 2 of the voters n1 and n2"])


def test_annotations_pictures_and_the_model_show_the_copied_disk(t: Case) -> None:
    script = f"{LAGGING}; backup n1 as b; snapshot n3; crash n3; restart n3 from b; {FORCE_N2}"
    words = ["# n1 backup (T1 last 2@1)", "n3 restarted (from backup)", "n2 restarted (forced)"]
    annotated = run(t, script, "--annotate").expect(0, out=words).out
    again = t.wavetank("run", "--annotate", t.write("again.scenario", annotated)).expect(0)
    assert again.out == annotated
    run(t, script, "--svg").expect(0)
    picture = "".join(path.read_text("utf-8") for path in Path(t.path("out/svg")).iterdir())
    for label in (">backup ", ">from b", ">forcing config n2"):
        check(label in picture, f"the picture lacks {label}")
    events = [json.loads(line) for line in t.lines(TRACE)]
    restart = next(e for e in events if e.get("kind") == "restart")
    assert events[restart["copied"]]["backup"] == restart["backup"] == "b"
    commands = f":goto {restart['seq']}\n:print n3 log\n"
    t.wavetank("replay", "--step", TRACE, stdin=commands).expect(0, out=["1@1", "2@1"])


def test_the_table_of_a_feature_shows_the_recovery(t: Case) -> None:
    script = f"{LAGGING}; backup n1 as b; crash n3; restart n3 from b; {FORCE_N2}"
    feature = "node_lifecycle.restart_from_backup"
    run(t, script.replace("cluster 3;", f'cluster 3; section "A"; tests {feature};')).expect(0)
    t.wavetank("docs", "--from", "out").expect(0)
    pages = "".join(path.read_text("utf-8") for path in Path(t.path("out")).rglob("*.rst"))
    check('"restart from b"' in pages and '"restart forced;' in pages, pages)


def test_the_editor_completes_the_names_of_backups(t: Case) -> None:
    text = "cluster 3\nbackup n1 as monday\nrestart n1 from "
    _, reply = session(t, opened(t, text), ask(t, "completion", 2, len("restart n1 from ")))
    assert '"monday"' in json.dumps(reply) and '"n2"' not in json.dumps(reply)


@pytest.mark.slow
def test_shrinking_keeps_the_backup_that_a_restart_needs(t: Case) -> None:
    script = f"{LAGGING}; backup n1 as a; backup n3 as b; crash n1 n2; restart n2 from b; heal"
    t.wavetank("shrink", write(t, f"{script}; elect n2"))
    shrunk = t.read("found/x-shrunk.scenario")
    check("as b" in shrunk and "from b" in shrunk and "as a" not in shrunk, shrunk)


def random_recovery(seed: int) -> str:
    """Faults, then the forcing of a node that has all committed entries, then a new cluster."""
    dice = random.Random(seed)
    lines = [f"cluster 3; seed {seed}; option snapshot_every {dice.choice([2, 3, 99])}; elect n1"]
    for node in dice.choices(["n1", "n2", "n3"], k=3):
        fault = dice.choice([f"crash {node}; advance 400ms; restart {node}", f"isolate {node}"])
        lines += ['request anna "add 1"', fault, "advance 400ms; heal"]
    lines += ["advance 2s; converge; let s = any n1 n2 n3; let o = any n1 n2 n3 other than s"]
    lines += [dice.choice(["partition n1 | n2 | n3", "isolate s"]), 'request bob "add 1"']
    lines += ["advance 1ms; backup s as b; crash all; heal"]
    lines += [f"restart s {dice.choice(['', 'from b'])} forcing config s; await s leader within 2s"]
    lines += [f"settle; restart o {dice.choice(['wiped', 'from b'])}; add o; advance 1s"]
    lines += ['request anna "add 1" as last; await last ok within 2s; converge; crash s o']
    return "; ".join([*lines, "restart s o; await s o applied at least 4 within 3s"])


def test_random_harmless_recoveries_pass(t: Case) -> None:
    for seed in range(25):
        write(t, random_recovery(seed), f"all/s{seed}")
    t.wavetank("run", "--no-trace", "all").expect(0, out="25 passed")
