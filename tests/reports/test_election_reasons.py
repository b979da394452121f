"""A failed line about a role, a term or a leader is explained back to the line that caused it."""

import re

import pytest
from election_stories import DEPOSED, LED, REASONS, SPLIT
from hosted_library import built_engine


def write(t, script):
    return t.write("x.scenario", script.replace("; ", "\n") + "\n")


def reason_in(text):
    found = re.search(r"^Why it (?:waits|failed|differs)\n((?:  .*\n?)+)", text, re.MULTILINE)
    assert found, text
    return " ".join(found[1].split())


def report(t, script, *options):
    return t.wavetank("run", *options, write(t, script)).expect(1).out


@pytest.mark.parametrize("name", REASONS)
def test_the_report_gives_the_reason(t, name):
    script, *wanted = REASONS[name]
    reason = reason_in(report(t, script, "--no-trace"))
    assert [words for words in wanted if words not in reason] == [], reason
    assert "unknown" not in reason


@pytest.mark.parametrize("fault", ["timeout n1; drop all", "isolate n1; timeout n1; settle; heal"])
def test_a_fault_does_not_hold_up_a_campaign_that_would_have_lost(t, fault):
    behind = "cluster 3; elect n2; isolate n1; propose n2 \"add 1\"; settle; heal; "
    script = behind + fault + "; timeout n1; settle; expect n1 leader"
    reason = reason_in(report(t, script, "--no-trace"))
    assert "logs are ahead" in reason and not re.search(r"` \(line \d+\) (made|kept)", reason)


@pytest.mark.parametrize("script", [SPLIT, DEPOSED])
def test_the_debugger_gives_the_same_reason_without_reruns(t, script):
    reason = reason_in(report(t, script))
    seq = len(t.lines("out/json/x.trace.jsonl")) - 2
    steps = ("replay", "--step", "out/json/x.trace.jsonl", "--at", str(seq))
    assert reason_in(t.wavetank(*steps, stdin=":why\n").out) == reason


@pytest.mark.slow
def test_refused_requests_restart_the_timer_of_etcd(t):
    script = (
        "cluster 3; option n3 election_timeout 150ms..160ms; "
        "option n2 election_timeout 280ms..300ms; elect n1; converge; isolate n3; "
        'propose n1 "add 5"; settle; crash n1; heal; await n2 leader within 2s'
    )
    reason = reason_in(report(t, script, "--engine", built_engine("etcd", "etcd")))
    assert re.search(r"n2 refused \d+ vote requests of n3 .* restart the election timer", reason)
    assert "(cut, line 6; healed, line 10)" in reason and "never fired" not in reason


@pytest.mark.slow
@pytest.mark.parametrize(
    ("script", "words", "change"),
    [
        (
            LED + "shutdown n1; await leader within 3s; restart n1; expect n1 leader",
            "n1 led term 1 until the scenario shut it down (line 3).",
            "leader -> follower: it shuts down",
        ),
        (
            "cluster 3; isolate n3; repeat 5; timeout n3; end; elect n1; advance 100ms; heal; "
            "never n1 follower within 2s",
            "n3 had a higher term.",
            "leader -> follower: heard a higher term",
        ),
    ],
)
def test_hashicorp_is_not_said_to_give_up(t, script, words, change):
    text = report(t, script, "--verbose", "--engine", built_engine("hashicorp", "hashicorp"))
    keys = "/leader -> follower\n"
    events = t.wavetank("replay", "--step", "out/json/x.trace.jsonl", stdin=keys).out
    assert words in reason_in(text) and change in events and "gave up" not in text + events


def test_no_messages_are_exchanged_with_nodes_that_are_down(t):
    script = "cluster 5; option latency 30ms; preset elected n1; crash n4 n5; "
    script += 'load "add 1" every 10ms; advance 25ms; expect outage at most 5ms'
    reason = reason_in(report(t, script))
    assert "exchanges messages with n2 and n3 (" in reason and "n4 and n5 are down" in reason
