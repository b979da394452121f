"""A summary counts the identical rounds of a flapping link in one row."""

import pytest
import summary_claims

GUARDED = "option pre_vote on\noption check_quorum on\n"


def rounds(fault, n=5, lasts="20ms", end="heal"):
    return f"repeat {n}\n{fault}\nadvance {lasts}\n{end}\nadvance 200ms\nend\n"


def summary(t, script, options=""):
    """Its rows after the first election, once the judge has agreed with them."""
    text = f"cluster 3\n{options}elect n1\n{script}"
    t.wavetank("run", "--summary", t.scenario("a.scenario", text)).expect(0)
    picture = t.path("out/summary/a.svg")
    if "tcp" not in options:
        assert summary_claims.disagreements(t.path("out/json/a.trace.jsonl"), picture)[0] == []
    return summary_claims.sentences_of(picture)[1:]


@pytest.mark.parametrize(
    ("fault", "links"),
    [("cut n1 <-> n3", "n1 ↔ n3"), ("cut n1 -> n2", "n1 → n2"), ("isolate n3", "n1 n2 ↔ n3")],
)
def test_idle_rounds_share_a_row(t, fault, links):
    assert summary(t, rounds(fault)) == [f"links are cut and healed 5 times: {links}"]


def test_failed_pre_votes_are_added_up(t):
    (row,) = summary(t, rounds("isolate n3", lasts="400ms"), GUARDED)
    assert row.startswith("links are cut and healed 5 times") and "pre-votes of n3 fail" in row


def test_a_much_longer_cut_keeps_its_rows(t):
    script = rounds("isolate n3", n=3) + rounds("isolate n3", n=1, lasts="5s")
    rows = summary(t, script, GUARDED)
    assert rows[:2] == ["links are cut and healed 3 times: n1 n2 ↔ n3", "n3 is cut off"]


def test_a_single_round_keeps_its_two_rows(t):
    assert summary(t, rounds("isolate n3", n=1)) == ["n3 is cut off", "the network heals"]


def test_a_round_with_an_election_is_told_in_full(t):
    rows = summary(t, rounds("cut n1 <-> n3", n=10, lasts="400ms"))
    assert rows[0] == "links are cut: n1 ↔ n3" and "leads term 2" in rows[1]
    assert rows[-1] == "links are cut and healed 7 times: n1 ↔ n3"


def test_rounds_of_different_links_stay_apart(t):
    rows = summary(t, rounds("cut n1 <-> n2", n=2) + rounds("cut n1 <-> n3", n=3))
    assert rows == [
        "links are cut and healed 2 times: n1 ↔ n2",
        "links are cut and healed 3 times: n1 ↔ n3",
    ]


def test_another_cut_can_last_meanwhile(t):
    flaps = rounds("cut n1 <-> n3", end="heal n1 <-> n3")
    rows = summary(t, "cut n2 <-> n3\nadvance 1ms\n" + flaps + "heal")
    assert rows[1:] == ["links are cut and healed 5 times: n1 ↔ n3", "the network heals"]


def test_a_write_ends_the_rounds(t):
    flaps = rounds("isolate n3", n=2)
    rows = summary(t, flaps + 'propose n1 "add 1"\nconverge\n' + flaps)
    assert ["2 times" in row for row in rows] == [True, False, True]


def test_over_tcp_each_heal_keeps_its_row(t):
    rows = summary(t, rounds("isolate n3", n=3, lasts="60ms"), "option network tcp\n")
    assert rows.count("the network heals") == 3
