"""A search lets the timers of a library on the package goroutines fire by themselves."""

import json
from typing import Any

import pytest
from faulty_timers import faulty_template
from harness import Case
from hosted_library import built_engine

CAUSES = {
    "ignores leader": "step: a follower campaigns although it hears its leader",
    "slow heartbeat": "step: no heartbeat reaches a follower before it campaigns",
    "trusts forever": "no progress: no server asks for votes",
}


def findings(t: Case, engine: str, seed: int, **env: str) -> list[dict[str, Any]]:
    search = ("fuzz", "--json", "-j1", "--engine", engine, "--seeds", f"{seed}..{seed}")
    *found, summary = map(json.loads, t.wavetank(*search, env=env).out.splitlines())
    assert summary["runs"] == 1 and "timers" not in summary["not_judged"]
    return found


@pytest.mark.slow
@pytest.mark.long
def test_a_wrong_timer_is_found_whatever_the_timeouts(t: Case) -> None:
    engine = faulty_template(t)
    for fixed in ("", "20ms", "3s"):
        assert not findings(t, engine, 16, FIXED=fixed)
    for fault, fixed in [*((fault, "") for fault in CAUSES), ("ignores leader", "3s")]:
        (found,) = findings(t, engine, 16, FAULT=fault, FIXED=fixed)
        assert found["cause"].endswith(CAUSES[fault])
        run = ("run", "--engine", engine, "--no-trace", found["file"])
        t.wavetank(*run, env={"FAULT": fault, "FIXED": fixed}).expect(1)
    # A follower that has missed heartbeats may campaign, although all looks well again.
    late = """cluster 3
        option latency 0ms..1ms
        option election_timeout 200ms..300ms
        option modes "own_timers"
        await all follows leader within 1s
        advance 50ms
        let old = leader
        partition old | others
        advance 165ms
        heal
        never not old leader within 1s
    """
    t.scenario("late/late.scenario", late)
    known = ("fuzz", "--engine", engine, "--seeds", "1..1", "--known", "late")
    t.wavetank(*known, env={"FAULT": "ignores leader"}).expect(0, err="shows no finding")


def test_hashicorp_opts_in(t: Case) -> None:
    engine = built_engine("hashicorp", "hashicorp")
    assert not findings(t, engine, 16)
    text = 'cluster 3\noption modes "own_timers"\nawait leader within 2s\ntimeout n1\n'
    t.wavetank("run", "--engine", engine, t.scenario("a.scenario", text)).expect(
        1, out="the election timer of n1 is not running"
    )
