"""The repairs of a bound are those that an operator would make, and they do no harm."""

import os
import re

import pytest
from harness import ROOT, Case
from rerun_changes import Files, changes_in

ETCD = os.path.join(ROOT, "build/engines/etcd.so")
needs_etcd = pytest.mark.skipif(not os.path.exists(ETCD), reason="needs `tools/engines etcd`")
SLOW = "cluster 3; option election_timeout 1s..2s; option heartbeat 100ms"
LOAD = 'load "add 1" every 100ms'
SHOP = 'load shop "add 1" every 100ms'
CRASH = f"{SLOW}; elect n1; {LOAD}; advance 300ms; crash n1; advance 3s"


def text_of(script: str) -> str:
    return script.replace("; ", "\n") + "\n"


def changes(t: Case, script: str, *arguments: str) -> list[str]:
    t.write("x.scenario", text_of(script))
    return changes_in(t.wavetank("run", "--no-trace", *arguments, "x.scenario").expect(1).out)


def changed(script: str, change: str) -> str:
    files = Files.of({"x.scenario": text_of(script)})
    files.apply(change)
    return files.texts()["x.scenario"]


# Each scenario, and the patterns of its first changes.
FIRST = {
    "a patient client": (
        f"cluster 5; preset elected n1; {SHOP} timeout 3s; advance 300ms; pause n1; advance 2s; "
        "resume n1; advance 300ms; expect outage of shop at most 1s",
        ["timeout [235]00ms` in place of line 3$"],
    ),
    "only the client of the bound": (
        f'cluster 3; preset elected n1; load bob "add 1" every 100ms; {SHOP} timeout 3s; '
        "advance 300ms; pause n1; advance 2s; expect outage of shop at most 1s",
        ["^with `load shop [^`]*` in place of line 4$"],
    ),
    "an impatient client": (
        f"cluster 3; option latency 40ms..50ms; option election_timeout 1s..2s; elect n1; {SHOP} "
        "timeout 60ms; advance 2s; expect outage at most 1s",
        ["timeout (180|600)ms` in place of line 5$"],
    ),
    "pre-vote before the timers": (
        f"{SLOW}; option network tcp; option check_quorum on; elect n1; {SHOP}; isolate n3; "
        "advance 4s; heal; advance 6s; expect outage at most 500ms",
        ["^with `option pre_vote on`$"],
    ),
    "a shorter timeout takes the heartbeat along": (
        f"{CRASH}; expect outage at most 500ms",
        ["election_timeout .*, and with `option heartbeat [12]0ms` in place of line 3$"],
    ),
    "the client and the timers together": (
        f"{SLOW}; elect n1; {SHOP} timeout 5s; advance 300ms; pause n1; advance 6s; "
        "expect outage at most 900ms",
        ["^with `load shop .*, and with `option election_timeout "],
    ),
    "a deaf leader, whose write succeeds in the end": (
        f"{SLOW}; elect n1; {SHOP} timeout 10s; advance 300ms; cut n2 n3 -> n1; advance 3s; heal; "
        "advance 1s; expect outage at most 1s",
        ["^with `load shop .*`option check_quorum on`, and with `option election_timeout "],
    ),
    "a slow network needs a longer timeout": (
        "cluster 3; option latency 100ms..200ms; advance 6s; expect elections at most 3",
        ["^with `option election_timeout "],
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", FIRST)
def test_the_first_repair_keeps_the_fault_and_holds_with_most_seeds(t: Case, name: str) -> None:
    script, patterns = FIRST[name]
    found = changes(t, script)
    for pattern, change in zip(patterns, found[: len(patterns)], strict=True):
        assert re.search(pattern, change), found
    t.write("y.scenario", changed(script, found[0]))
    r = t.wavetank("run", "--no-trace", "--measure", "--seeds", "101..110", "y.scenario")
    failed = re.search(r"(\d+) of 10 runs failed", r.out)
    assert not failed or int(failed[1]) < 5, r.out


@pytest.mark.slow
@pytest.mark.parametrize(
    "script",
    [
        f"{CRASH}; expect outage at most 500ms",
        f"{SLOW}; option latency 1ms..150ms; elect n1; crash n1; await leader within 900ms",
        f"{SLOW}; link all <-> all latency 1ms..300ms; elect n1; crash n1; "
        "await leader within 900ms",
        "cluster 3; option heartbeat 100ms; option election_timeout 5s..9s; elect n1; crash n1; "
        "await leader within 400ms",
    ],
)
def test_no_repair_makes_an_idle_cluster_elect(t: Case, script: str) -> None:
    for change in changes(t, script):
        if change.startswith("with seed"):
            continue
        lines = changed(script, change).splitlines()
        kept = "; ".join(line for line in lines if re.match("cluster|option|link", line))
        idle = 'prepare "a"; await leader within 1min; advance 5s; section "b"; advance 1min'
        t.write("idle.scenario", text_of(f"{kept}; {idle}; expect elections 0"))
        assert t.wavetank("run", "--no-trace", "idle.scenario").code == 0, change


@pytest.mark.slow
def test_the_idle_rerun_refuses_what_the_failed_line_would_accept(t: Case) -> None:
    script = "cluster 3; option heartbeat 10ms; option election_timeout 1s..2s; option latency {}; "
    script += "await n1 term at least 1 within 250ms"
    assert "election_timeout" in " ".join(changes(t, script.format("1ms..5ms")))
    assert "election_timeout" not in " ".join(changes(t, script.format("1ms..900ms")))


@pytest.mark.slow
def test_the_world_comes_after_the_settings(t: Case) -> None:
    script = "cluster 3; option network tcp; option pre_vote on; preset elected n1; "
    script += 'load bob read "get" every 100ms to n3 at n3; isolate n3; advance 4s; heal; '
    script += "advance 4s; expect outage at most 5s"
    found = changes(t, script)
    is_fault = [bool(re.search("network tcp|advance|isolate", change)) for change in found]
    assert is_fault == sorted(is_fault) and not is_fault[0] and is_fault[-1], found


@pytest.mark.slow
def test_a_timeout_that_outlasts_the_run_is_no_repair(t: Case) -> None:
    script = "cluster 3; preset elected n1; crash n1; advance 1s; expect elections at most 0"
    assert not [change for change in changes(t, script) if "option" in change]


@pytest.mark.slow
def test_an_election_is_not_traded_for_a_long_outage(t: Case) -> None:
    script = f"{SLOW}; preset elected n1; {LOAD}; advance 300ms; pause n1; advance 4s; resume n1; "
    found = changes(t, script + "advance 1s; expect elections at most 0")
    assert found and not [change for change in found if "option" in change]


@pytest.mark.slow
def test_no_timeout_comes_near_the_latency(t: Case) -> None:
    script = "cluster 3; option election_timeout 500ms..1s; option latency 5ms..20ms; elect n1; "
    script += f"{SHOP}; advance 300ms; pause n1; advance 2s; expect outage at most 250ms"
    assert not re.search(r"timeout \d\dms", " ".join(changes(t, script)))


@pytest.mark.slow
def test_a_guard_is_not_given_up_for_a_bound(t: Case) -> None:
    script = "cluster 3; option check_quorum on; option pre_vote on; preset elected n1; "
    script += "pause n2 n3; advance 1s; resume n2 n3; advance 1s; expect elections at most 0"
    assert not [change for change in changes(t, script) if "check_quorum" in change]


def test_a_repair_that_no_other_seed_confirms_says_so(t: Case) -> None:
    t.write("x.scenario", text_of("cluster 9; await leader within 2s"))
    t.wavetank("run", "x.scenario").expect(0)
    first = next(e for e in t.lines("out/json/x.trace.jsonl") if '"to":"leader"' in e)
    at = re.search(r'"at_us":(\d+)', first)
    assert at
    script = f"cluster 9; never leader within {int(at[1]) - 1}us; await leader within 1us; "
    found = changes(t, script + 'propose leader "add 1" as w; expect w ok')
    assert found == ["with `settle` before line 5 (shown only for this seed)"]


@pytest.mark.slow
def test_a_repair_must_not_break_an_earlier_line_with_other_seeds(t: Case) -> None:
    """Shorter timers meet the bound, but with many seeds they let the other node win."""
    crash = CRASH.replace("elect n1", "preset elected n1")
    bound = "expect outage at most 500ms"
    assert "election_timeout" in changes(t, f"{crash}; {bound}", "--seed=3")[0]
    found = changes(t, f"{crash}; expect n2 leader; {bound}", "--seed=3")
    assert not [change for change in found if "election_timeout" in change]


@needs_etcd
@pytest.mark.slow
def test_a_mode_that_causes_the_failure_is_named(t: Case) -> None:
    start = 'cluster 3; option modes "forwarding"; elect n1'
    forwarded = f'{start}; propose n2 "add 1" as w; settle; expect w refused'
    without = 'without line 2: option modes "forwarding"'
    assert changes(t, forwarded, "--engine", ETCD) == [without]
    removed = f"{start}; remove n1; settle; expect n1 not leader"  # it stays in any usual mode
    t.wavetank("run", "--engine", ETCD, t.write("x.scenario", removed.replace("; ", "\n"))).expect(
        1, out='passes on the built-in Raft, without the modes "forwarding"', not_out="make it hold"
    )


@needs_etcd
@pytest.mark.slow
@pytest.mark.parametrize("check", ["expect outage at most 500ms", "expect n3 applied at least 9"])
def test_a_mode_does_not_keep_a_library_from_getting_edits(t: Case, check: str) -> None:
    script = 'cluster 3; option modes "forwarding"; option pre_vote on; option check_quorum on; '
    script += f"elect n1; {SHOP} to n3; advance 300ms; isolate n3; advance 1s; {check}"
    found = changes(t, script, "--engine", ETCD)
    assert found
    assert "outage" not in check or found[0] == f"with `{SHOP}` in place of line 6"


@needs_etcd
@pytest.mark.slow
@pytest.mark.long
def test_a_long_run_of_a_library_gets_its_repair(t: Case) -> None:
    script = 'cluster 3; option modes "own_timers"; await leader within 5s; '
    script += 'load shop "add 1" every 10ms timeout 5s; advance 8s; pause leader; advance 12s; '
    found = changes(t, script + "expect outage at most 2s", "--engine", ETCD)
    assert re.fullmatch(r"with `load shop .* timeout \w+` in place of line 4", found[0]), found


def test_a_rerun_that_is_cut_short_changes_no_advice(t):
    """Only the plain form of the bound lets a rerun stop as soon as the outage is too long."""
    text = (
        'cluster 3\nelect n1\nload a "add 1" every 10ms timeout 2s\n'
        'load b "add 1" every 10ms at n1\nadvance 200ms\nisolate n1\nadvance 2500ms\n'
    )
    advice = []
    for bound in "outage of a at most 1s", "not outage of a at least 1000001us":
        report = t.wavetank("run", t.write("a.scenario", f"{text}expect {bound}\n")).expect(1).out
        advice.append(report.split("What would make it hold")[1].split("What next")[0])
    assert advice[0] == advice[1] and "timeout" in advice[0]


def test_a_fault_is_not_shortened_to_end_the_run_within_its_outage(t):
    text = (
        'cluster 3\nelect n1\nload writer "add 1" every 50ms timeout 500ms\nadvance 200ms\n'
        "isolate n1\nadvance 550ms\nheal\n{}expect outage at most 400ms\n"
    )
    edit = "`advance 180ms` in place of line 6"
    t.wavetank("run", t.write("a.scenario", text.format(""))).expect(1, not_out=edit)
    edit = "`advance 55ms` in place of line 6"  # before n2 wins, so that the write is not lost
    t.wavetank("run", t.write("b.scenario", text.format("advance 1s\n"))).expect(1, out=edit)
