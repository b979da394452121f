"""The summary finds the request, the sender or the reason behind an event that names none."""

import pytest
from recorded import jsonl, lines_of, message


def rows(t, path):
    """The rows of the summary, without their times and event numbers."""
    out = t.wavetank("render", "--summary", "--text", path).expect(0).out
    return [line.split(maxsplit=2)[2] for line in out.splitlines()]


def rows_of_run(t, text):
    t.wavetank("run", t.scenario("a.scenario", text)).expect(0)
    return rows(t, "out/json/a.trace.jsonl")


def rows_of_recording(t, events, **header):
    lines = lines_of(events)
    lines[0].update(header)
    return rows(t, t.write("x.trace.jsonl", jsonl(lines)))


# Both clients have a session. What n1 appends after its pause gets no answer that could name it.
PAUSED_LEADER = """
cluster 3
preset elected n1
request ann "add 1"
request bob "add 1"
settle
isolate n1
pause n1
"""
BOTH_ASK = 'request ann "add 2" to n1 as one\nrequest bob "add 2" to n1 as two\n'
BOTH_WRITTEN = ['"ann: add 2", "bob: add 2"']
LATE_ENTRIES = {
    "a retry at the same node": (
        'request ann "add 2" to n1 as one\nretry one to n1\nrequest bob "add 2" to n1\n',
        ['"ann: add 2"', '"ann: add 2" (a retry)', '"bob: add 2"'],
    ),
    "retries that were refused": (
        (
            'timeout n3\nrequest ann "add 2" to n1 as one\nretry one to n3\n'
            'request bob "add 3" to n1 as two\nretry two to n3\n'
        ),
        ['"ann: add 2", "bob: add 3"'],
    ),
    "the older retry waits at n2": (
        f"pause n2 n3\n{BOTH_ASK}retry one to n2\nretry two to n3\n",
        BOTH_WRITTEN,
    ),
    "the older retry waits at n3": (
        f"pause n2 n3\n{BOTH_ASK}retry one to n3\nretry two to n2\n",
        BOTH_WRITTEN,
    ),
}


@pytest.mark.parametrize("case", LATE_ENTRIES)
def test_an_entry_after_a_pause_belongs_to_the_client_that_asked(t, case):
    lines, writes = LATE_ENTRIES[case]
    told = rows_of_run(t, f"{PAUSED_LEADER}{lines}resume n1\n")
    expected = [f"n1 writes {what} to no other node: not committed" for what in writes]
    assert told[told.index("n1 resumes") + 1 : -1] == expected


def test_a_retried_write_is_lost_with_its_last_entry(t):
    text = 'cluster 3\npreset elected n1\nrequest ann "add 1"\nsettle\nisolate n1\n'
    text += 'request ann "add 2" to n1 as one\nretry one to n1\nelect n2\nheal\nconverge\n'
    told = rows_of_run(t, text)
    assert 'write "ann: add 2" (4@1): this copy is discarded' in told
    assert 'write "ann: add 2" (5@1): lost' in told


def leads(node, term):
    return [(node, "term", {"to": term}), (node, "role", {"to": "leader"})]


def appends(node, index, *entries, **fields):
    return node, "append", {"index": index, "entries": list(entries), **fields}


def test_a_retried_request_gets_no_entry_with_another_command(t):
    attempt = ("a", "request", {"id": 1, "command": "ann: add 1"})
    told = rows_of_recording(
        t, [*leads("a", 1), attempt, attempt, appends("a", 1, '1@1 request "2 1 add 5"')]
    )
    assert 'write "ann: add 1" at a: no answer yet' in told


X, Y = '2@1 command "x"', '2@2 command "y"'
FIRST_TERM = [*leads("a", 1), *(appends(node, 1, "1@1 noop") for node in "abc")]
FIRST_TERM += [appends("a", 2, X), appends("a", 3, '3@1 command "w"')]
DEPOSED = [*FIRST_TERM, *leads("b", 2), appends("b", 2, Y)]
DEPOSED += [("a", "term", {"to": 2}), ("a", "role", {"to": "follower"})]
BRINGS_Y = message(1, "b", "a", "AppendEntries", term=2, prev="1@1", entries=[Y])
ARRIVAL = len(DEPOSED) + len(BRINGS_Y)
REPLACED = "b repairs a: 2@1…3@1 are replaced by 2@2"


def cuts(index):
    return "a", "truncate", {"index": index, "cause": ARRIVAL}


REPAIRS = {
    "no truncation": ([appends("a", 2, Y, cause=ARRIVAL)], [REPLACED]),
    "two truncations": ([cuts(3), cuts(2), appends("a", 2, Y, cause=ARRIVAL)], [REPLACED]),
    "a truncation after the append": (
        [cuts(2), appends("a", 2, Y, cause=ARRIVAL), cuts(2)],
        [REPLACED, "b repairs a: 2@2 is removed"],
    ),
}


@pytest.mark.parametrize("case", REPAIRS)
def test_a_repair_first_removes_and_then_adds(t, case):
    events, expected = REPAIRS[case]
    told = rows_of_recording(t, DEPOSED + BRINGS_Y + events)
    assert [row for row in told if "repairs" in row] == expected


def test_an_entry_that_is_appended_again_needs_no_repair(t):
    again = message(1, "a", "b", "AppendEntries", term=1, prev="0@0", entries=["1@1 noop", X])
    events = FIRST_TERM + again
    told = rows_of_recording(t, [*events, appends("b", 1, "1@1 noop", X, cause=len(events))])
    assert 'a writes "x" to b: not committed' in told
    assert not [row for row in told if "repairs" in row]


@pytest.mark.parametrize("waits_for_disk", [False, True])
def test_an_append_in_the_step_of_a_snapshot_is_no_copy(t, waits_for_disk):
    events = [*DEPOSED, ("a", "truncate", {"index": 2}), *BRINGS_Y]
    events += message(2, "b", "a", "InstallSnapshot", term=2)
    if waits_for_disk:
        events.append(("a", "disk", {"op": "durable", "write": 1, "cause": len(events)}))
    told = rows_of_recording(t, [*events, appends("a", 2, Y, cause=len(events))])
    assert ("a catches up: 2@2 from b" in told) == waits_for_disk


def runs(node, **state):
    return node, "note", {"text": "runs", "state": {"role": "follower", **state}}


UNKNOWN = "b refuses RequestVote for an unknown reason"


@pytest.mark.parametrize(
    ("is_ordered", "candidate", "vote", "last", "reason"),
    [
        ("no", "c", "b", "3@1", "b had voted for itself"),
        ("yes", "c", "b", "3@1", UNKNOWN),
        ("yes", "a", "b", "3@1", "b had voted for itself"),
        ("no", "a", "", "5@1", "its log is ahead"),
        ("yes", "a", "", "5@1", UNKNOWN),
        ("yes", "a", "", "5@2", "its log is ahead"),
    ],
)
def test_a_refusal_has_fewer_reasons_where_leaders_are_ordered_by_node(
    t, is_ordered, candidate, vote, last, reason
):
    events = [
        runs("b", term=2, vote=vote, last=last),
        runs(candidate, term=1, last="3@1"),
        (candidate, "term", {"to": 2}),
        (candidate, "vote", {"candidate": candidate}),
        (candidate, "role", {"to": "candidate"}),
        *message(1, candidate, "b", "RequestVote", term=2, last="3@1"),
        *message(2, "b", candidate, "RequestVoteReply", term=2, granted="no"),
    ]
    assert reason in rows_of_recording(t, events, leaders_ordered_by_node=is_ordered)[-1]


@pytest.mark.parametrize("has_usual_name", [False, True])
def test_an_unknown_message_asks_for_a_pre_vote_unless_those_have_their_name(t, has_usual_name):
    events = [runs("a", term=1), ("a", "role", {"to": "pre_candidate"})]
    if has_usual_name:
        events += message(3, "a", "c", "PreVote", term=2)
    events += message(1, "a", "b", "Probe") + message(2, "b", "a", "ProbeReply", granted="no")
    assert ("b refuses Probe" in rows_of_recording(t, events)[-1]) != has_usual_name


@pytest.mark.parametrize(("note", "is_told"), [("skipped: no message", False), ("done", True)])
def test_a_command_without_a_verb_is_skipped_if_its_note_says_so(t, note, is_told):
    events = [*leads("a", 1), ("", "command", {"text": "reorder a -> b"})]
    told = rows_of_recording(t, [*events, ("", "note", {"text": note})])
    assert ("reorder a -> b" in told) == is_told


@pytest.mark.parametrize(
    ("command", "kind"),
    [("add c", "change"), ("add c \\", "change"), ('add "x\\" c"', "write")],
)
def test_a_node_within_quotes_makes_no_membership_change(t, command, kind):
    told = rows_of_recording(t, [*leads("a", 1), ("a", "request", {"id": 1, "command": command})])
    assert f'{kind} "{command}" at a: no answer yet' in told
