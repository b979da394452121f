"""Failing scenarios, and the changes that would make them hold."""

from harness import Case
from rerun_changes import changes_in

DISRUPTION = """\
cluster 3
elect n1
isolate n3
advance 2s
heal
advance 1s
expect n1 leader term 1
"""
ITS_CHANGES = ["with `option pre_vote on`"]
WRITE = 'cluster 3\nelect n1\npropose n1 "add 1" as w\n'
DEAF_LEADER = "cluster 3\nelect n1\ncut n2 n3 -> n1\nawait leader other than n1 within 3s\n"
NEVER_DEPOSED = "cluster 3\nelect n1\nisolate n1\nnever n1 follower within 1s\n"


def changes(t: Case, text: str, *arguments: str) -> list[str]:
    t.write("x.scenario", text)
    return changes_in(t.wavetank("run", *arguments, "x.scenario").expect(1).out)


CASES = {
    "a fault and an option": (DISRUPTION, ITS_CHANGES),
    "a leader that hears nobody": (DEAF_LEADER, ["with `option check_quorum on`"]),
    "a missing settle": (WRITE + "expect w ok\n", ["with `settle` before line 4"]),
    "a late commit": (WRITE + "settle\nexpect n2 commit 2\n", ["with `converge` before line 5"]),
    "a wait at an earlier line": (
        "cluster 3\nspare n4 n5\nelect n1\nadd n4 as a\nadd n5 as b\nsettle\nexpect b ok\n",
        ["with `settle` before line 5"],
    ),
    "a short await": (
        "cluster 3\n  await leader within 100ms  # too soon\n",
        ["with `await leader within 300ms` in place of line 2: it holds after 237ms"],
    ),
    "a short advance": (
        "cluster 3\nadvance 10ms\nexpect leader\n", ["with `advance 2s` in place of line 2"]
    ),
    "no time passes": (
        "cluster 3\nexpect leader\n", ["with `await leader within 2s` in place of line 2"]
    ),
    "a fault with its repair": (
        WRITE + 'converge\ncrash n2\nrestart n2\nexpect n2 state "1"\n',
        ["with `converge` before line 7"],
    ),
    "a wiped disk": (
        WRITE + "converge\ncrash n2\nisolate n1\nrestart n2 wiped\nexpect n2 last 2@1\n",
        ["with `heal n1` before line 8, and with `converge` before line 8"],
    ),
    "elect": (
        "cluster 3\ncrash n3\nhold disk n2\nelect n1\n",
        ["with `restart n3` before line 4"],
    ),
    "converge": (
        "cluster 3\nelect n1\npause n1\nconverge\n",
        ["with `await leader other than n1 within 2s` before line 4"],
    ),
    "never": (
        "option check_quorum on\n" + NEVER_DEPOSED,
        ["without line 1: option check_quorum on"],
    ),
    "an option that is turned off": (
        "option check_quorum off\n" + DEAF_LEADER,
        ["with `option check_quorum on` in place of line 1"],
    ),
    "a combination": (
        "with check_quorum on off\n" + DEAF_LEADER,
        ["with `option check_quorum on` in place of line 1"],
    ),
    "every round of a loop": (
        'cluster 3\nelect n1\nfor i in 2..4\n  propose n1 "add 1"\n  expect n1 commit $i\nend\n',
        ["with `settle` before line 5"],
    ),
    "a line that fails again in a later round": (
        WRITE + "for i in 2 9\n  expect n1 commit $i\nend\n", []
    ),
    "a later line must hold too": (WRITE + "expect w ok\nexpect n1 term 7\n", []),
    "a later line chooses the wait": (
        WRITE + "expect w ok\nexpect n2 commit 2\n", ["with `converge` before line 4"]
    ),
    "a later fault must act": (WRITE + "expect w ok\ndisk n2 fail\n", []),
    "messages outlive their sender": (
        WRITE + "crash n1\nawait leader within 5s\nsettle\nexpect w not committed\n",
        ["with `drop all` before line 4"],
    ),
    "an earlier line must still hold": (
        "cluster 3\nelect n1\ncrash n1\nexpect no leader\nexpect n1 leader\n", []
    ),
    "a wrong value": (WRITE + 'converge\nexpect n1 state "2"\n', []),
    "a request is never removed": (WRITE + 'converge\nexpect n1 state "0"\n', []),
}  # fmt: skip
ONE_IS_MISSING = 'cluster 3\nelect n1\nisolate n3\npropose n1 "add 5" as w\nsettle\nexpect w ok\n'
