"""A row of a reason says which nodes, which requests and which stretch of time it is about."""

import re

import pytest
from path_reasons import debug, reason, visited
from short_scripts import write

START = 'cluster 3; preset elected n1; load alice "add 1" every 100ms timeout 1s; advance 1s'
BOUND = "expect outage at most 500ms"
TWO_CLIENTS = (
    "cluster 3; option network tcp; preset elected n1; "
    'load alice "add 1" every 100ms timeout 1s at n2; load bob read "get" every 100ms; '
    "advance 1s; cut n1 -> n2; advance 2s; crash n3; advance 1s; heal; advance 2s; "
    "expect outage of alice at most 500ms"
)


def rows(t, script, engine="native"):
    return re.findall(r"^    ([\d.]+m?s) +(.*)", reason(t, script, engine), re.MULTILINE)


def rows_after(t, faults):
    return rows(t, f"{START}; {faults}; {BOUND}")


@pytest.mark.parametrize(
    "faults",
    [
        "hold disk n1; hold disk n2 n3; advance 900ms",
        "disk n1 slow 1s; disk n2 n3 slow 3s; advance 900ms",
        "hold disk n1; pause n2 n3; advance 400ms; resume n2 n3; crash n2 n3; advance 300ms",
    ],
    ids=["held", "slow", "the needless one lasts longest"],
)
def test_the_fault_that_alone_leaves_no_quorum_comes_first(t, faults):
    script = f"{START}; {faults}; {BOUND}"
    assert re.search(r"line (\d+)", rows(t, script)[0][1])[1] == "6"
    out = t.wavetank("run", "--summary", "--text", write(t, script)).expect(1).out
    causes = re.findall(r"line (\d+)", re.search(r"caused by [^:]*", out)[0])
    assert causes[0] == "6" and "5" not in causes


@pytest.mark.parametrize(
    ("faults", "words"),
    [
        ("hold disk n1 n2 n3", "n1, n2 and n3 wait for their held disks (line 5)"),
        ("disk all slow 5s", "n1, n2 and n3 wait for their slow disks (line 5)"),
        ("crash n1 n2", "; n1 and n2 are down (line 5)"),
        ("crash all", "; n1, n2 and n3 are down (line 5)"),
        ("crash all; advance 1s; restart n1", "for a while, n1, n2 and n3 are down (line 5)"),
        ("pause n1 n2", "n1 and n2 are paused (line 5)"),
        ("isolate n1; crash n2 n3", "n2 and n3 are down (line 6)"),
    ],
)
def test_a_line_that_names_several_nodes_loses_none(t, faults, words):
    assert words in reason(t, f"{START}; {faults}; advance 900ms; {BOUND}")


def test_two_requests_are_not_told_as_one(t):
    first, later = rows_after(t, "hold disk all; advance 2500ms")
    assert first[1].startswith("the write waits") and "it times out" in first[1]
    assert later == ("1.5s", "n2 and n3 redirect further writes to n1 again; 1 write times out")


def test_rows_of_equal_words_are_all_shown(t):
    told = rows_after(t, "crash n2 n3; advance 2500ms")
    assert [time for time, _ in told] == ["1s", "200ms", "1s", "200ms"]
    assert told[1][1] == told[3][1] == "further writes find n2 and n3 down (line 5)"
    assert told[2][1] == "the next write waits on n1; it times out"


def test_a_sum_of_several_stretches_says_so(t):
    told = rows_after(t, "crash n2 n3; advance 6s")
    assert [text.startswith("on and off, ") for _, text in told] == [False, True, True]


def test_campaigns_count_wherever_the_client_waits(t):
    """The campaigns of n3 go on for all 8 s, mostly while a write waits on n2."""
    told = reason(t, f"{START}; crash n1; pause n2; advance 8s; {BOUND}")
    pattern = r"For 8s, no leader can commit.* are no majority; at least 3\d campaigns fail"
    assert re.search(pattern, told), told


def test_the_rows_are_in_the_order_of_the_trace(t):
    before, timeout, after = rows(t, TWO_CLIENTS)
    assert before[0] == "100ms" and "n3 crashed" in before[1] and "TCP" not in before[1]
    assert "it times out" in timeout[1]
    assert after[1] == "no node leads"
    assert "ended at 4.29s (line 11), but TCP from n1 to n2 is still" in reason(t, TWO_CLIENTS)


def test_short_waits_that_add_up_are_shown(t):
    script = (
        "cluster 3; option network tcp; preset elected n1; "
        'load alice "add 1" every 100ms timeout 10s; advance 1s; isolate n1; advance 3s; heal; '
        f"advance 1s; {BOUND}"
    )
    told = [text for _, text in rows(t, script)]
    assert "n1 retransmits only at 4.58s" in told[1] and "n2 retransmits only at 4.77s" in told[2]
    assert told[3].startswith("no node leads: n1 deposed n2")


@pytest.mark.slow
def test_a_replaced_leader_waits_for_the_message_that_deposes_it(t):
    script = (
        'cluster 3; option modes "own_timers"; option network tcp; await leader within 10s; '
        'let l = leader; load alice "add 1" every 100ms timeout 5s; advance 1s; isolate l; '
        f"advance 3s; heal; advance 1s; {BOUND}"
    )
    _, (_, last) = rows(t, script, "etcd.so")
    assert last.endswith("but n2 retransmits only at 4.66s")


def test_c_follows_the_client_of_the_bound_to_its_longest_fault(t):
    steps = visited(debug(t, TWO_CLIENTS, "f\nc\nc\nc\n"))
    assert steps[-3].startswith("client alice") and steps[-1] == "> cut n1 -> n2"


def test_c_begins_with_its_own_client_after_an_earlier_fault(t):
    script = (
        'cluster 3; preset elected n1; load alice "add 1" every 100ms at n2; '
        'load bob read "get" every 100ms; advance 1s; crash n1 n3; advance 1s; '
        "expect outage of alice at most 500ms"
    )
    steps = visited(debug(t, script, "f\nc\nc\nc\n"))
    assert "bob" not in "".join(steps) and steps[-1] == "> crash n1 n3"
