"""The class that `wavetank conformance` gives to a failure, on both sides of each excuse."""

import json

from harness import check, needs_bugs

ELECTED = "cluster 3\npreset elected n1\n"


def causes(t, text, *args):
    """The class and title of each cause."""
    options = args if "--seeds" in args else ("--seeds", "none", *args)
    path = t.write("x.scenario", text)
    result = t.wavetank("conformance", "native", "--json", "--scenarios", path, *options)
    listed = json.loads(result.out)["engines"][0]["causes"]
    found = [(c["class"], c["summary"].split(":")[0]) for c in listed]
    result.expect(int(any(grade != "differs" for grade, _ in found)))
    return found


def test_a_clock_fault_excuses_only_a_read_that_needs_it(t):
    needs_bugs(t)
    script = "cluster 3\noption lease_reads on\n{}preset elected n1\nheartbeat n1\nsettle\n{}"
    script += 'isolate n1\n{}settle\nread n1 "get" lease\n'
    transfer = "transfer n1 -> n2\ndeliver n1 -> n2\n"
    for setup, fault in (("option clock_drift 5%\n", ""), ("", "skew n3 +1ms\n")):
        text = script.format(setup, transfer, fault)
        found = causes(t, text, "--bug", "lease_survives_transfer")
        check(found == [("safety", "linearizable, with a lease during a transfer")], (text, found))
    found = causes(t, script.format("", "", "skew n2 +150ms\nskew n3 +150ms\ncampaign n2\n"))
    check([grade for grade, _ in found] == ["differs"] and "clock" in found[0][1], found)


def test_a_selector_does_not_excuse_a_double_vote(t):
    needs_bugs(t)
    script = ELECTED + 'hold disk n1\npropose n1 "add 1"\ntorn crash leader\nrelease disk n1\n'
    script += "restart n1\ndrop all\ntimeout n2\ntimeout n3\nsettle\n"
    found = causes(t, script, "--bug", "vote_twice")
    check(found == [("safety", "Election Safety")], found)


def test_a_difference_is_named_after_the_part_that_fails(t):
    for line, title in {
        "expect n1 commit at least 1 term 2": "elections take another course",
        "expect leader term 1 commit 2": "entries are committed or applied at another moment",
        'propose n1 "add 1" as commit_it\nexpect commit_it ok': "a request is not answered yet",
        'propose n2 "add 1" as w\nexpect w ok': "a request gets another answer",
        "deliver n1 -> n2": "other messages are sent",
        "resume n1": "a node takes other internal steps",
    }.items():
        found = causes(t, f"{ELECTED}{line}\n")
        check(found == [("differs", title)], (line, found))
