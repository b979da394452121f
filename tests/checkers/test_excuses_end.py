"""A recovery's excuse ends with its reason.  Each has a legal case and the nearest illegal one,
also after a long run, a snapshot and a restart."""

import re

import pytest
from c_templates import RESTORE, replaced_plugin
from harness import Case, Result, violated
from hosted_library import built_engine
from recovery_runs import TRACE, given_up
from short_scripts import run

LONG_PAST = """repeat 1100; propose leader "add 0"; settle; end; converge; snapshot all
    crash all; restart all; elect {leader}; converge"""
PASTS = ["", pytest.param(LONG_PAST, id="long", marks=pytest.mark.slow)]


def violates(t: Case, result: Result, invariant: str) -> None:
    result.expect(1, out=violated(invariant))
    t.wavetank("check", TRACE).expect(1, err=violated(invariant))


# ---- a write that survives only as an uncommitted copy ----

# Only the backup of n1 has "add 10", as an attempt that was never committed.
COPY = """cluster 3; elect n1; {past}; request ann "add 1" as one; converge
    backup n2 as second; isolate n1; request ann "add 10" to n1 as ten; settle
    backup n1 as first; elect n2; retry ten to n2; settle; expect ten ok "11"; crash all; heal
    restart n1 from first accepting loss; restart n2 n3 from second accepting loss"""
OVERWRITTEN = 'isolate n1; elect n2; heal; converge; expect all state "1"'
SAVED = 'elect n1; converge; expect all state "11"'
FATES = {
    "takes effect": (SAVED, []),
    "takes effect after a restart": (f"crash all; restart all; {SAVED}", []),
    "outlasts a leader that commits nothing": (
        """isolate n1; timeout n2; settle until n2 leader; crash n2; drop all; heal
        await n1 n3 state "11" within 3s""",
        [],
    ),
    "is overwritten": (OVERWRITTEN, ["add 10"]),
    "is overwritten after a restart": (f"crash all; restart all; {OVERWRITTEN}", ["add 10"]),
    "stays on a node that is down": ("crash n1; elect n2; converge", ["add 10"]),
    "is still uncommitted at the end": ("", ["add 10"]),
    "is lost in a second recovery": (
        "crash all; restart all from second accepting loss; elect n1; converge",
        ["add 10"],
    ),
    "takes effect, and is lost in a second recovery": (
        f"{SAVED}; crash all; restart all from second accepting loss",
        ["add 10"],
    ),
}


@pytest.mark.parametrize("fate", FATES)
def test_a_copy_saves_a_write_only_by_taking_effect(t: Case, fate: str) -> None:
    rest, lost = FATES[fate]
    result = run(t, f"{COPY.format(past='')}; {rest}")
    assert given_up(result) == lost
    assert ("but 1 acknowledged write was given up" in result.out) == bool(lost), result.out
    assert t.wavetank("check", TRACE).expect(0).out.count("Given up") == len(lost)
    t.wavetank("replay", TRACE).expect(0, out="the same again")


@pytest.mark.slow
def test_a_copy_is_followed_after_a_long_run(t: Case) -> None:
    start = COPY.format(past=LONG_PAST.format(leader="n1"))
    assert given_up(run(t, f"{start}; {SAVED}")) == []
    assert given_up(run(t, f"{start}; {OVERWRITTEN}; snapshot all; crash n1")) == ["add 10"]


@pytest.mark.slow
@pytest.mark.parametrize("library", ["etcd", "hashicorp"])
def test_an_overwritten_copy_is_listed_on_a_library(t: Case, library: str) -> None:
    script = f"{COPY.format(past='')}; {OVERWRITTEN}"
    assert given_up(run(t, script, "--engine", built_engine(library, library))) == ["add 10"]


def test_the_summary_tells_that_a_copy_is_given_up(t: Case) -> None:
    run(t, f"{COPY.format(past='')}; {OVERWRITTEN}").expect(0)
    t.wavetank("render", "--summary", "--mermaid", TRACE).expect(0)
    summary = t.read("out/summary/x.mmd").replace("<br/>", " ")
    assert re.search('gives up an uncommitted copy .*1 acknowledged write.*"add 10"', summary)


# ---- a write that a majority holds again ----

# After the recovery, only n1 has "add 10".  n3 has a longer log of an older term.
MINORITY = """cluster 3; {bug}; elect n3; {past}; converge; backup n2 as short; isolate n3
    repeat 4; propose n3 "add 1"; end; settle; backup n3 as long; elect n1
    propose n1 "add 10" as ten; heal; converge; crash n2 n3; isolate n3
    restart n2 from short accepting loss; restart n3 from long accepting loss"""
CAUGHT_UP = "converge; expect n2 has ten"
N3_WINS = "crash n1; timeout n3; timeout n3; heal; timeout n3; settle; expect n3 leader"


@pytest.mark.usefixtures("planted_bugs")
@pytest.mark.parametrize("past", PASTS)
def test_a_write_that_a_majority_holds_again_is_protected(t: Case, past: str) -> None:
    start = MINORITY.format(bug="bug vote_by_length", past=past.format(leader="n3"))
    assert given_up(run(t, f"{start}; {N3_WINS}")) == ["add 10"]
    for meanwhile in "", "snapshot n2; crash n2; restart n2":
        violates(t, run(t, f"{start}; {CAUGHT_UP}; {meanwhile}; {N3_WINS}"), "Leader Completeness")


def test_only_a_durable_copy_protects_a_write_again(t: Case) -> None:
    start = MINORITY.format(bug="", past="")
    in_memory = "hold disk n2; advance 100ms; crash n2; release disk n2; restart n2"
    assert given_up(run(t, f"{start}; {in_memory}; {N3_WINS}")) == ["add 10"]
    healthy = f'{CAUGHT_UP}; crash n1; heal; await n2 n3 state "10" within 3s'
    assert given_up(run(t, f"{start}; {healthy}")) == []


def test_a_recovery_does_not_excuse_a_later_damage(t: Case) -> None:
    start = MINORITY.format(bug="", past="")
    script = f"{start}; {CAUGHT_UP}; crash n2; corrupt disk n2 entry 2; restart n2; {N3_WINS}"
    violates(t, run(t, script), "Leader Completeness")


# ---- sessions after a second recovery ----

EXPIRES = """request ann "add 1" as a; await a ok within 2s; {meanwhile}
    repeat 8; request ben "add 1" as b; await b ok within 2s; end
    request ann "add 1000"; advance 500ms"""


@pytest.mark.usefixtures("planted_bugs")
@pytest.mark.parametrize("past", PASTS)
@pytest.mark.parametrize("tail", ["", 'repeat 30; propose n2 "add 0"; end; settle'])
def test_a_session_that_begins_after_a_recovery_is_judged(t: Case, past: str, tail: str) -> None:
    """The logs are not compared as far as one of them reaches, even without being committed."""
    start = f"""cluster 3; option session_ttl 3; elect n2; {past.format(leader="n2")}; converge
        backup n1 as old; elect n1; propose n1 "add 1"; converge; backup n1 as new; crash all
        restart all from old accepting loss; timeout n2; settle until n2 leader
        isolate n2; {tail}
        crash all; heal; restart n1 n3 from new accepting loss; elect n1; converge"""
    for meanwhile in "", "snapshot n1 n3; crash n1 n3; restart n1 n3; elect n1":
        script = f"{start}; {EXPIRES.format(meanwhile=meanwhile)}"
        run(t, script).expect(0, out="not compared after a second recovery")
        violates(t, run(t, script, "--bug", "expired_is_done"), "acknowledged")


@pytest.mark.parametrize("meanwhile", ["", "elect n2; isolate n2; retry ten to n2; settle"])
def test_a_request_that_is_open_in_two_histories_takes_effect_once(t: Case, meanwhile: str) -> None:
    script = f"""cluster 3; elect n1; converge; backup n1 as old; request ann "add 1"; converge
        isolate n1; request ann "add 10" to n1 as ten; settle; backup n1 as new; crash all; heal
        restart all from old accepting loss; {meanwhile}; crash all; heal
        restart all from new accepting loss; await ten ok within 5s; advance 1s
        expect all state "11" """
    assert "was given up" not in run(t, script).expect(0).out


def test_a_session_that_is_the_last_regained_entry_goes_on(t: Case) -> None:
    script = """cluster 3; elect n1; converge; backup n1 as old; request ann "add 10" to n1 as ten
        settle until n1 sessions 1; isolate n1; settle; backup n1 as new; crash all; heal
        restart all from old accepting loss; crash all
        restart all from new accepting loss; await ten ok within 5s; advance 1s
        expect all state "10" """
    run(t, script).expect(0)


def test_the_retry_of_the_last_request_in_a_regained_snapshot_is_answered(t: Case) -> None:
    script = """cluster 3; elect n1; converge; backup n1 as old; request ann "add 2"; converge
        request ann "add 10" to n1 as ten; hold others -> n1; settle; crash n1; elect n2; converge
        release n2 n3 -> n1; snapshot n2; backup n2 as new; crash all
        restart all from old accepting loss; elect n1; converge; crash all
        restart all from new accepting loss; elect n2; converge; retry ten; advance 1s
        expect ten ok "12" and all state "12" """
    run(t, script).expect(0)


# ---- a snapshot that the library's state machine never gets ----

INSTALLED = """cluster 3; elect n1; crash n3; propose n1 "add 1"; converge; snapshot n1; restart n3
    converge; advance 2s"""


@pytest.mark.slow
def test_a_pass_names_the_state_machine_that_lacks_its_snapshot(t: Case) -> None:
    words = "but the state machine of n3 has not restored its snapshot at the end"
    right, broken = replaced_plugin(t, "right"), replaced_plugin(t, "broken", {RESTORE: ""})
    for script in INSTALLED, f"{INSTALLED}; crash n3; restart n3; converge":
        run(t, script, "--engine", right).expect(0, not_out="but")
        run(t, script, "--engine", broken).expect(0, out=words)
    run(t, INSTALLED, "--engine", broken, "--seeds", "1..3").expect(0, out=f"{words} in at least")
    for claim in 'state "1"', "applied 2":
        run(t, f"{INSTALLED}; expect n3 {claim}", "--engine", right).expect(0)
        run(t, f"{INSTALLED}; expect n3 {claim}", "--engine", broken).expect(1, out="found n3")
    later = f'{INSTALLED}; propose leader "add 1"; converge'
    run(t, later, "--engine", broken).expect(1, out=" violated")


def test_the_disk_of_a_node_that_is_forced_out_saves_no_write(t):
    start = 'cluster 3\nelect n1\nisolate n3\npropose n1 "add 1"\nsettle\ncrash all\n'
    for survivor, is_lost in (("n3", True), ("n1", False)):
        text = f"{start}restart {survivor} forcing config {survivor}\n"
        out = t.wavetank("run", t.write("a.scenario", text)).expect(int(is_lost)).out
        assert ("is on no disk at the end" in out) == is_lost, out


@pytest.mark.parametrize(("ending", "is_lost"), [
    ("", False),
    ("crash n1", False),
    ("crash n1 n2", True),
    ("shutdown n1 n2", True),
    ("crash n1 n2; restart n1", False),
    ("crash n1 n2; restart n1; crash n1", True),
])  # fmt: skip
def test_a_node_may_stop_after_it_is_forced_out(t, ending, is_lost):
    script = f"""cluster 3; elect n1; isolate n3; propose n1 "add 1"; settle; crash n3
        restart n3 forcing config n3; {ending}"""
    out = run(t, script).expect(int(is_lost)).out
    assert ("is on no disk at the end" in out) == is_lost, out


def test_a_node_that_is_added_again_saves_writes(t):
    script = """cluster 3; elect n1; converge; crash all; restart n3 forcing config n3; elect n3
        restart n1 wiped as spare; add n1; converge; transfer n3 -> n1; converge; remove n3
        converge; crash n3; propose n1 "add 1" as w; converge; expect w ok; crash n1"""
    run(t, script).expect(0, not_out="no disk")
