"""What a library applies and asserts is judged, and nothing that it may do is accused."""

import json
from pathlib import Path

import pytest
from harness import check
from scripted import append, config, noop, play, save, step

CAN = ["applied", "snapshot", "change"]
FIRST, SECOND, THIRD = "1 add 1", "2 add 1", "3 add 5"
ENTRIES = [noop(1), *({"term": 1, "data": data} for data in (FIRST, SECOND, THIRD))]


def applied(index, data=None, **more):
    return {"do": "applied", "index": index, **({"data": data} if data else {}), **more}


def restored(index, **more):
    return {"do": "restored", "index": index, **more}


def always(name, holds=False, **more):
    return {"do": "always", "name": name, "holds": holds, **more}


def propose(index, *actions):
    command = ENTRIES[index - 1]["data"].partition(" ")[2]
    return step(
        "n1", append(index, ENTRIES[index - 1]), *actions, command=f'propose n1 "{command}"'
    )


def on(node, *actions, commit=None):
    return step(node, *actions, **({"commit": commit} if commit else {}))


# n1 leads, and both have a no-op and three commands.  The first two commands are equal.
STORED = [
    "cluster 2",
    step("n1", save(1, "n1"), append(1, noop(1)), role="leader"),
    *(propose(index) for index in (2, 3, 4)),
    step("n2", save(1, "n1"), append(1, *ENTRIES)),
]
ALL = [applied(2, FIRST), applied(3, SECOND), applied(4, THIRD)]
RESTART = ["crash n1", "restart n1"]
SNAPSHOTS = [on("n1", ALL[0], commit=2), "snapshot n1", on("n1", ALL[1], commit=3), "snapshot n1"]

ALLOWED = {
    "a batch, before its commit in the same answer": [on("n1", *ALL, commit=4)],
    "late": [on("n1", commit=4), on("n1", ALL[0]), on("n1", *ALL[1:])],
    "with the no-op and terms": [on("n1", applied(1), applied(2, FIRST, term=1), commit=2)],
    "a no-op early and again": [on("n1", applied(1)), on("n1", ALL[0], applied(1), commit=2)],
    "committed only on another server": [on("n1", commit=4), on("n2", *ALL)],
    "again after a restart": [on("n1", *ALL, commit=4), *RESTART, on("n1", *ALL, commit=4)],
    "a durable state machine": [on("n1", *ALL, commit=4), *RESTART, on("n1", restored(3), ALL[2])],
    "an older snapshot": [*SNAPSHOTS, on("n1", restored(2, data=1), *ALL[1:], commit=4)],
    "an empty snapshot": [on("n1", *ALL, restored(0), *ALL, commit=4)],
    "after the log is compacted": [on("n1", commit=4), "snapshot n1", on("n1", *ALL)],
    "another server's snapshot": [*SNAPSHOTS, on("n2", restored(3, data=2))],
    "equal digests": [
        on("n1", applied(1, digest="a"), applied(2, FIRST, digest="b"), commit=2),
        on("n2", restored(2, digest="b")),
    ],
    "a configuration with its data": [
        step("n1", append(5, config(1, "n1 n2"))),
        step("n2", append(5, config(1, "n1 n2"))),
        on("n1", *ALL, applied(5, "change"), commit=5),
    ],
    "an assertion that holds": [on("n1", always("x", holds=True))],
}

# A rule, the steps, and what the report must say.
FORBIDDEN = [
    (
        "library_applies_uncommitted",
        [on("n1", *ALL, commit=3)],
        ["no node has committed more than index 3", "n1 applies index 4 before it shows that"],
    ),
    (
        "library_applies_twice",
        [on("n1", ALL[0], commit=2), on("n1", ALL[0])],
        ["it then got index 2 again", '"add 1" (2@1, request 1) twice.'],
    ),
    (
        "library_applies_twice",
        [*SNAPSHOTS, on("n2", restored(3, data=2), ALL[1])],
        ["restored a snapshot up to index 3", "index 3, which that snapshot covers"],
    ),
    (
        "library_skips_command",
        [on("n1", ALL[0], ALL[2], commit=4)],
        ["without the command at index 3", 'goes on without the acknowledged write "add 1" (3@1'],
    ),
    ("library_skips_command", [on("n1", ALL[1], ALL[0], commit=4)], ["n1 was empty"]),
    (
        "library_skips_command",
        [*SNAPSHOTS, *RESTART, on("n1", ALL[2], commit=4)],
        ["n1 was empty", "it got index 4 next, without the command at index 2"],
    ),
    (
        "library_applies_other_entry",
        [on("n1", applied(2, SECOND), commit=4)],
        ["n1 committed 2@1", "got 3@1 as index 2"],
    ),
    (
        "library_applies_other_entry",
        [on("n1", applied(2), commit=2)],
        ["got no command as index 2"],
    ),
    (
        "library_applies_other_entry",
        [on("n1", applied(2, "1 add 9"), commit=2)],
        ["another command"],
    ),
    ("library_applies_other_entry", [on("n1", applied(1, FIRST), commit=2)], ["2@1 as index 1"]),
    ("library_applies_other_entry", [on("n1", applied(2, FIRST, term=2), commit=2)], ["got 2@2"]),
    ("library_restores_uncommitted", [on("n1", restored(3), commit=2)], ["claims index 3"]),
    (
        "library_restores_other_snapshot",
        [*SNAPSHOTS, on("n2", restored(3, data=1))],
        [
            "n1 was given a snapshot of the state after index 2",
            "so it skips the acknowledged write",
        ],
    ),
    (
        "library_restores_other_snapshot",
        [*SNAPSHOTS, on("n2", restored(2, data=2))],
        ["so it repeats the acknowledged write"],
    ),
    (
        "library_restores_other_snapshot",
        [*SNAPSHOTS, on("n2", restored(3, data="snapshot 12"))],
        ["restored unknown data as the state after index 3"],
    ),
    (
        "library_digests_differ",
        [
            on("n1", applied(2, FIRST, digest="a"), commit=2),
            on("n2", applied(2, FIRST, digest="b")),
        ],
        ["n1 had one digest after index 2", "n2 has another digest after index 2"],
    ),
    (
        "library_digests_differ",
        [
            on("n1", applied(2, FIRST, digest="a"), commit=2),
            *RESTART,
            on("n1", applied(2, FIRST, digest="b")),
        ],
        ["n1 has another digest after index 2"],
    ),
    (
        "library_restored_digest_differs",
        [on("n1", applied(2, FIRST, digest="a"), commit=2), on("n2", restored(2, digest="b"))],
        ["after restoring a snapshot up to index 2", "can lose or change data"],
    ),
    (
        "assertion_fails",
        [on("n2", always("log has 2 ends", detail="3 > 2"))],
        [
            'error: Invariant "assertion" violated: "log has 2 ends"',
            'The assertion "log has 2 ends", in the library or its adapter, fails on n2',
            'the library or its adapter asserts "log has 2 ends"',
            "assertion (the library or its adapter)",
            "does not hold on n2",
        ],
    ),
]


def events(t):
    lines = Path(t.path("out/json/x.trace.jsonl")).read_text(encoding="utf-8").splitlines()
    return [json.loads(line) for line in lines[1:]]


@pytest.mark.slow
def test_what_a_library_may_do_passes(t):
    for name, steps in ALLOWED.items():
        result = play(t, ["tolerant", *STORED, *steps], can=CAN)
        check(result.code == 0 and "1 passed" in result.out, (name, result.out))


@pytest.mark.slow
@pytest.mark.long
def test_each_mistake_has_its_rule_and_its_report(t):
    for rule, steps, texts in FORBIDDEN:
        result = play(t, STORED + steps, can=CAN).expect(1, out=[*texts, "How it came to this"])
        assert ("\nThe harm\n" in result.out) != ("\nThe risk\n" in result.out)
        violation = events(t)[-2]
        check(violation["rule"] == rule, (rule, violation))
        guilty = events(t)[violation["other_seq"] - 1]
        check((guilty["kind"], guilty["node"]) == ("timer", violation["node"]), guilty)


@pytest.mark.slow
def test_an_older_snapshot_takes_entries_only_if_the_log_is_not_kept(t):
    for keeps_log in (False, True):
        install = {"do": "install", "last": "2@1", "keeps_log": keeps_log}
        install["members"] = {"voters": ["n1", "n2"]}
        steps = [on("n1", commit=2), "snapshot n1", on("n1", commit=4), on("n2", commit=4)]
        ran = play(t, [*STORED, *steps, on("n2", install)], can=["snapshot"])
        out = ran.expect(1, out="n2 installs a state without").out
        check(("only its log keeps the later entries" in out) == keeps_log, out)
        check(("n2 loses" in out) == ("log now ends at 2@1" in out) == (not keeps_log), out)


@pytest.mark.slow
def test_reports_change_no_event(t):
    digests = []
    for reports in ([], ALL):
        play(t, [*STORED, on("n1", commit=4), on("n1", *reports)], can=CAN).expect(0)
        digests.append(events(t)[-1]["digest"])
    check(digests[0] == digests[1], digests)


def test_an_entry_may_be_applied_before_it_is_durable_there(t):
    steps = [*STORED[1:], on("n1", commit=4), "hold disk n3"]
    follower = step("n3", save(1), append(1, *ENTRIES), *ALL, commit=4)
    play(t, ["cluster 3", *steps, follower], can=CAN).expect(0, out="1 passed")


@pytest.mark.slow
def test_the_substitute_noop_may_be_reported_or_left_out(t):
    steps = [
        "cluster 1",
        step("n1", save(1, "n1"), role="leader"),
        ("", {"do": [append(1, {"term": 1, "data": "1"})]}),
        step("n1", append(2, {"term": 1, "data": SECOND}), command='propose n1 "add 1"'),
    ]
    for first in ([], [applied(1)], [applied(1, "1")]):
        last = on("n1", *first, applied(2, SECOND), commit=2)
        play(t, [*steps, last], can=CAN, no_op=False).expect(0, out="1 passed")


def test_a_call_that_a_synchronous_write_ends_reports_nothing(t):
    steps = ["cluster 1", STORED[1], "disk n1 fail", propose(2, ALL[0])]
    steps[-1][1]["commit"] = 2
    play(t, [*steps, "expect n1 crashed"], can=CAN, synchronous_writes=True).expect(0)


@pytest.mark.slow
@pytest.mark.long
def test_a_wrong_report_is_the_engines_mistake(t):
    for action, greeting, text in (
        (ALL[0], {}, 'Add "applied" to `can`'),
        (applied(0), {"can": CAN}, "A log begins at index 1"),
        (applied(1, digest="x" * 129), {"can": CAN}, "a digest of 129 bytes"),
        ({"do": "applied"}, {"can": CAN}, "without 'index'"),
        ({"do": "always", "name": "x"}, {}, "without 'holds'"),
        (always("two\nlines"), {}, "one line of printable UTF-8"),
        ({"do": "sometimes", "name": "b"}, {"sometimes": ["a"]}, "has not listed: 'b'"),
    ):
        play(t, ["cluster 1", on("n1", action)], **greeting).expect(1, out=text)
    for names, text in (
        (["a", "a"], "has 'a' twice"),
        ([str(i) for i in range(65)], "more than 64 names"),
        ([""], "name 1 of 'sometimes' is invalid"),
        ("a", "no list of strings"),
    ):
        play(t, ["cluster 1"], sometimes=names).expect(2, err=text)


@pytest.mark.slow
@pytest.mark.long
def test_a_program_exposes_match_indexes(t):
    def expects(match, *lines, can=("match",)):
        leader = step("n1", save(1, "n1"), append(1, noop(1)), role="leader", match=match)
        return play(t, ["cluster 3", leader, on("n1"), *lines], can=can)

    expects({"n2": 1}, "expect n1 sees n2 match 1", "expect n1 sees n3 match 0").expect(
        0, out="1 passed"
    )
    expects({"n2": 1}, "expect n1 sees n2 match 0").expect(1)
    expects({"n2": 1}, "expect n1 sees n2 match 1", can=()).expect(0, out="not applicable")
    expects({"n9": 1}).expect(1, out="'n9' where the name of a node belongs: in match")
    expects([1]).expect(1, out="a 'match' that is no object")
