"""A report says what to add, and offers a search for steps if it knows nothing."""

import pytest
from rerun_changes import Files, changes_in


def report(t, script, *options):
    path = t.write("x.scenario", script.replace("; ", "\n") + "\n")
    return t.wavetank("run", *options, path).expect(1).out


@pytest.mark.parametrize(("script", "change"), [
    ("elect n1; expect n2 leader", "with `elect n2` before line 3"),
    ("elect n1; expect n3 follows n2", "with `elect n2` before line 3"),
    ("elect n1; expect n3 candidate", "with `timeout n3` before line 3"),
    ("elect n1; isolate n1; elect n2; expect n1 follower",
     "with `heal n1` before line 5, and with `converge` before line 5"),
    ("elect n1; crash n3; elect n2; expect n3 commit 2",
     "with `restart n3` before line 5, and with `converge` before line 5"),
])  # fmt: skip
def test_the_first_change_adds_the_missing_steps(t, script, change):
    out = report(t, "cluster 3; " + script)
    assert changes_in(out)[0] == change and "--reach" not in out
    files = Files.of({"x.scenario": t.read("x.scenario")})
    files.apply(change)
    t.wavetank("run", t.write("y.scenario", files.texts()["x.scenario"])).expect(0)


def test_without_a_change_the_report_offers_the_search(t):
    out = report(t, "cluster 3; elect n1; expect n1 n2 leader", "--seed", "2")
    assert not changes_in(out)
    assert "find steps         wavetank run --reach x.scenario --seed 2\n" in out


@pytest.mark.parametrize("script", [
    "cluster 3; option network tcp; expect n1 term 9",
    "cluster 3; await n1 term 99 within 1ms",
])  # fmt: skip
def test_the_search_is_offered_only_where_it_applies(t, script):
    assert "--reach" not in report(t, script)


@pytest.mark.slow
def test_a_name_for_the_winner_is_advised_only_if_a_step_names_a_node(t):
    script = (
        "cluster 3; option election_timeout 1s..2s; await leader within 30s; "
        'load app "add 1" every 500ms; advance 2s; expect outage at most 400ms'
    )
    out = report(t, script)
    assert "the result depends on the seed" in out and "let NAME" not in out
