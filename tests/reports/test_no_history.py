"""A violation's report claims only what its facts prove, and marks no step that is in doubt."""

import re

import pytest
from harm_reports import TRACE, append, checked_harm, harm, run
from harness import needs_bugs

ACKNOWLEDGES_WHAT_IT_NEVER_GOT = """cluster 3
bug heartbeat_unchecked
option waive "ack_beyond_own_log"
preset elected n2
propose n2 "add 4"
drop n2 -> n1
settle
heartbeat n2
settle
crash n1
restart n1
"""
COMMITS_TWO_NO_OPS = """cluster 3
bug new_term_truncates
timeout n2
settle until n2 leader
hold n1 -> n2
hold n3 -> n2
timeout n3
settle
release n1 -> n2
settle
"""
TWO_LEADERS = """cluster 3
bug {bug}
option waive "two_votes"
cut n2 <-> n3
timeout n2
settle until n2 leader
drop all
{between}
timeout n3
settle
"""
TRUNCATES_BEFORE_ITS_VOTE = """cluster 3
bug new_term_truncates
option waive "quorum_discards_entry"
elect n3
elect n2
"""


def marks(report):
    return re.findall(r"(?m)^ +! (n\d .*)", report)


def test_a_node_lacks_an_entry_that_it_never_had(t):
    needs_bugs(t)
    report = run(t, ACKNOWLEDGES_WHAT_IT_NEVER_GOT)
    assert harm(report)[0].startswith('n1 lacks the acknowledged write "add 4"')
    assert "loses" not in report.splitlines()[0]


def test_two_no_ops_are_not_called_commands(t):
    needs_bugs(t)
    assert harm(run(t, COMMITS_TWO_NO_OPS)) == [
        "Index 1 is a no-op (1@2) on n3 and a no-op (1@1) on n2.",
        "Both are committed.",
    ]


def test_an_entry_that_its_node_has_discarded_is_in_the_past(t):
    events = [
        append("a", '1@1 command "x"'),
        ("a", "truncate", {"index": 1}),
        append("b", '1@1 command "y"'),
    ]
    assert checked_harm(t, events)[0] == '1@1 was "x" on a, and is "y" on b.'


@pytest.mark.parametrize(
    ("bug", "between", "deed"),
    [
        ("vote_not_durable", "crash n1\nrestart n1", "n1 grants its vote to n2 in term 1, and its"),
        ("vote_twice", "", "n1 has voted for n2 in term 1, and"),
    ],
)
def test_the_node_that_has_elected_both_leaders_is_guilty(t, bug, between, deed):
    needs_bugs(t)
    (mark,) = marks(run(t, TWO_LEADERS.format(bug=bug, between=between)))
    assert mark.startswith(deed)


def test_a_vote_is_not_compared_with_entries_that_were_discarded_before(t):
    needs_bugs(t)
    report = run(t, TRUNCATES_BEFORE_ITS_VOTE)
    assert "it truncates its log from index 1" in report
    assert "although its own ends at" not in report


HAS_A_BYSTANDER = """cluster 5
bug reply_before_durable
preset elected n2
partition n1 n2 | n3 n4 n5
propose n2 "add 1"
settle
timeout n4
settle until n4 leader
hold disk n3 n5
settle
"""


def test_a_node_beyond_the_partition_is_not_said_to_be_needed(t):
    needs_bugs(t)
    report = run(t, HAS_A_BYSTANDER)
    assert "too few disks have it, and n1 has another entry there" in report
    assert "without which" not in report and "needs a node" not in report


def test_a_released_note_of_that_waived_rule_still_replays(t):
    needs_bugs(t)
    t.write("x.scenario", HAS_A_BYSTANDER)
    waive = "waive=commit_counts_other_entry restart_loses_acknowledged"
    t.wavetank("run", "--option", waive, "x.scenario").expect(0)
    today = "too few disks have a committed entry, and a node has another"
    stored = re.sub(r'"program":"[^"]*"', '"program":"0.13.0"', t.read(TRACE))
    assert today in stored
    t.write(TRACE, stored.replace(today, "a commit needs a node that has another entry"))
    t.wavetank("replay", TRACE).expect(0)
