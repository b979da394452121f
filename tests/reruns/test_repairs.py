"""A repair keeps the story: it adds a missing step or changes an argument, and deletes no fault."""

import re

import pytest
from harness import Case
from rerun_cases import changes
from rerun_changes import changes_in

LED = "cluster 3\nelect n1\n"
WRITE = 'propose n1 "add 1" as w\n'
DONE = "settle\nexpect w ok\n"
BACKED_UP = (
    LED + 'converge\nbackup n3 as monday\npropose n1 "add 5"\nconverge\nisolate n3\ncrash n3\n'
)
ADDED_CUTS = """\
cluster 5
elect n1
cut n1 n2 <-> n3 n4 n5
elect n3
partition n1 n2 n3 | n4 n5
propose n3 "add 1" as w
await w ok within 2s
"""
STALE_CANDIDATE = LED + 'isolate n3\npropose n1 "add 1"\nsettle\ncrash n1\nheal\nelect n3\n'

# Each scenario, and the first change of its report.
FIRST = {
    "cuts add up": (ADDED_CUTS, "with `heal n1 n2 <-> n3 n4 n5` before line 5"),
    "heal ends no hold": (
        f"{LED}hold disk n2 n3\n{WRITE}settle\nexpect w pending\nheal\n{DONE}",
        "with `release disk n2 n3` before line 8",
    ),
    "a held link": (
        f"{LED}hold n1 -> others\n{WRITE}{DONE}",
        "with `release n1 -> others` before line 5",
    ),
    "a pause": (f"{LED}pause n2 n3\n{WRITE}{DONE}", "with `resume n2 n3` before line 5"),
    "a lossy link": (
        f"{LED}link n1 -> n2 n3 loss 100%\n{WRITE}await w ok within 100ms\n",
        "with `link n1 -> n2 n3 ok` before line 5",
    ),
    "a failing application": (
        f'{LED}fail app n2\n{WRITE}converge\nexpect n2 state "1"\n',
        "with `mend app n2` before line 6",
    ),
    "a node that its disk has stopped": (
        f"{LED}disk n2 full\n{WRITE}settle\ndisk n2 ok\nconverge\nexpect n2 last 2\n",
        "with `restart n2` before line 7",
    ),
    "a fault of whichever node leads": (
        f"{LED}crash leader\nelect n2\nconverge\nexpect all follows n2\n",
        "with `restart all` before line 5",
    ),
    "two faults that one line ends": (
        f"{LED}isolate n2\nisolate n3\n{WRITE}settle\nconverge\nexpect all commit 2\n",
        "with `heal` before line 7",
    ),
    "each round of a loop": (
        f"{LED}for n in n2 n3\n  crash $n\n  {WRITE}  converge\n  expect w ok\nend\n",
        "with `restart $n` before line 8",
    ),
    "no election": (f"cluster 3\n{WRITE}{DONE}", "with `elect n1` before line 2"),
    "settle fires no timer": (
        f"{LED}crash n1\nsettle\nexpect n2 leader\n",
        "with `elect n2` before line 5",
    ),
    "a lost race": (
        "cluster 3\ntimeout n1\ntimeout n2\nsettle\nexpect n2 leader\n",
        "with `deliver n2 -> n3` before line 4",
    ),
    "another seed has a split vote": (
        "cluster 3\nelect n2\ncrash n2\nawait leader within 2s\nrestart n2\nexpect n2 term 2\n",
        "with `settle` before line 6",
    ),
    "a command that finds no leader": (
        f'{LED}crash n1\npropose leader "add 1"\n',
        "with `await leader within 2s` before line 4",
    ),
    "a write to a follower": (
        f'{LED}propose n2 "add 1" as w\n{DONE}',
        'with `propose leader "add 1" as w` in place of line 3',
    ),
    "a write that is to be redirected": (
        f"{LED}{WRITE}expect w redirect\n",
        'with `propose n2 "add 1" as w` in place of line 3',
    ),
    "a backup": (
        BACKED_UP + "restart n3 from monday\nexpect n3 last 2\n",
        "with `heal n3` before line 10, and with `converge` before line 10",
    ),
    "a learner that is to vote": (
        "cluster 3\nspare n4\nelect n1\nadd n4 learner\nconverge\nexpect n1 config n1 n2 n3 n4\n",
        "with `add n4` in place of line 4",
    ),
    "an option's value": (
        f"cluster 3\noption snapshot_every 30\nelect n1\nrepeat 4\n  {WRITE}end\nconverge\n"
        "expect n1 first at least 2\n",
        "with `option snapshot_every 3` in place of line 2",
    ),
    "a duration": (
        "cluster 3\nelect n1\ncrash n1\nadvance 1s\nexpect no leader\n",
        "with `advance 100ms` in place of line 4",
    ),
}


@pytest.mark.parametrize("name", FIRST)
def test_the_first_change(t: Case, name: str) -> None:
    text, wanted = FIRST[name]
    found = [change for change in changes(t, text) if not change.startswith("with seed")]
    assert found[:1] == [wanted]
    assert not [change for change in found if change.startswith("without line")]


@pytest.mark.parametrize("delay", ["link all <-> all latency 400ms", "disk all slow 400ms"])
def test_any_delay_suggests_a_longer_timeout(t: Case, delay: str) -> None:
    found = changes(t, f"cluster 3\n{delay}\nawait leader within 10s\n")
    assert any(change.startswith("with `option election_timeout") for change in found), found


def test_a_wait_for_a_leader_excludes_the_one_that_is_cut_off(t: Case) -> None:
    text = "cluster 3\nawait leader within 2s\nlet old = leader\nhold AppendEntries\n"
    found = changes(t, text + "await leader within 2s\nexpect leader other than old\n")
    assert "with `await leader other than old within 2s` in place of line 5" in found


def test_one_repair_does_not_hide_another_of_its_rank(t: Case) -> None:
    wiped = LED + f"{WRITE}converge\ncrash n3\ncrash n1\nrestart n3 wiped\nelect n3\n"
    assert changes(t, wiped) == ["with `elect n2` in place of line 8"]
    cut_off = f'{LED}isolate n1\npropose leader "add 1" as w\nawait w ok within 1s\n'
    assert "with `await leader other than n1 within 2s` before line 4" in changes(t, cut_off)


def test_a_fault_is_not_ended_before_it_has_done_anything(t: Case) -> None:
    assert changes(t, f"{LED}isolate n1\n{WRITE}{DONE}") == [
        "with `heal n1` before line 6, and with `converge` before line 6",
    ]


def test_the_failed_line_keeps_its_demand(t: Case) -> None:
    assert not changes(t, f"{LED}{WRITE}settle until n1 term 9\n")
    assert not changes(t, "cluster 3\nnever leader within 1s\n")


FORCED = """\
cluster 3
spare n4
elect n1
converge
crash all
restart n3 forcing config n3
await n3 leader within 2s
propose n3 "add 1"
advance 1s
"""


def test_a_repair_leaves_down_what_a_recovery_has_forced_out(t: Case) -> None:
    text = FORCED + "add n4 as joined\nawait joined ok within 2s\nadvance 200ms\n"
    assert changes(t, text) == ["with `restart n4` before line 11"]


def test_no_repair_brings_back_such_a_node(t: Case) -> None:
    assert not changes(t, FORCED + "isolate n2\nexpect n1 up\n")


@pytest.mark.parametrize("rest, passes", [
    ("restart n1 n2\nadvance 1s\n", False),
    ("expect n1 up\n", False),
    ("crash n3\nrestart n1 n2\n", True),
    ("crash n3\nrestart n1 n2\nadvance 60s\n", True),
])  # fmt: skip
def test_a_repair_is_offered_only_if_the_rest_passes(t: Case, rest: str, passes: bool) -> None:
    """n3 lacks a write, and leads once its timer fires."""
    text = f"{LED}isolate n3\n{WRITE}settle\ncrash all\nrestart n3 forcing config n3\npause n3\n"
    found = changes(t, f'{text}note "it is frozen"\nexpect n3 up\n{rest}')
    assert found == ["with `resume n3` before line 10"] * passes


def test_no_repair_is_offered_if_a_write_is_lost_at_the_end(t: Case) -> None:
    text = f'{LED}{WRITE}settle\npause n3\nnote "frozen"\nexpect n3 up\n'
    assert not changes(t, f"{text}crash all\nrestart n1 n2 n3 wiped\ncrash all\n")


def shrunk(t: Case, text: str) -> tuple[str, str]:
    """The result of `shrink`, and its report."""
    t.wavetank("shrink", t.write("x.scenario", text)).expect(1, not_out="could not be verified")
    path = "found/x-shrunk.scenario"
    return t.read(path), t.wavetank("run", path).expect(1).out


@pytest.mark.slow
def test_two_cuts_that_add_up_stay_two(t: Case) -> None:
    text, report = shrunk(t, ADDED_CUTS)
    assert len(re.findall(r"\n  (?:partition|cut|isolate) ", text)) == 2
    assert changes_in(report)[0].startswith("with `heal")


@pytest.mark.slow
def test_a_candidate_with_a_stale_log_stays_one(t: Case) -> None:
    text, report = shrunk(t, STALE_CANDIDATE + 'note "never reached"\n')
    assert "never reached" not in text
    assert text.index("isolate") < text.index("propose") < text.index("\n  heal\n")
    assert " log" in report.partition("Why it waits")[2].partition("\n\n")[0], report


def test_an_impossible_command_keeps_its_reason_or_says_so(t: Case) -> None:
    _, report = shrunk(t, LED + 'propose n1 "add 1"\nconverge\npropose n1 "add 1"\nheartbeat n2\n')
    assert "with `heartbeat leader` in place of" in report
    t.write("x.scenario", LED + "resume n2\n")
    done = t.wavetank("shrink", "x.scenario")
    done.expect(1, out="The reason could not be verified", not_out="Why it waits")
