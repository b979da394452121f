"""`w.latency` is a measurement only if time has moved all that w may have waited for."""

import pytest
from harness import Case
from short_scripts import run

LED = "cluster 3; elect n1"
WRITE = 'propose n1 "add 1" as w'
WAIT = "await w ok within 5s"
SLOW = "disk all slow 50ms"
UNKNOWN = "the latency of w is unknown"


@pytest.mark.parametrize(
    "check",
    [
        "expect w.latency < 1s",
        "expect not w.latency > 1s",
        "expect w ok or w.latency > 1s",
        "await w.latency < 1s within 1s",
        "never w.latency > 1s within 1s",
        "settle until w.latency < 1s",
    ],
)
def test_no_line_can_name_it_after_a_settle(t: Case, check: str) -> None:
    run(t, f"{LED}; {WRITE}; settle; {check}").expect(1, out=[f"line 5: {UNKNOWN}: line 4"])
    run(t, f"{LED}; {WRITE}; {WAIT}; settle; {check}").expect(0)


@pytest.mark.parametrize(
    ("script", "line"),
    [
        (f"{LED}; {WRITE}; deliver n1 -> n2", 4),
        (f"{LED}; {WRITE}; converge", 4),
        (f"{LED}; {WRITE}; busy n2", 4),
        (f"{LED}; {WRITE}; await n2 last 2 within 1s; settle", 5),
        (f'{LED}; read n1 "get" as w; settle', 4),
        (f'{LED}; request ann "add 1" as w; settle', 4),
        (f"{LED}; {SLOW}; {WRITE}; advance 10ms; sync n1", 6),
        (f"{LED}; {SLOW}; hold disk n1; {WRITE}; advance 10ms; release disk n1", 7),
        (f"cluster 1; option disk_latency 40ms..50ms; elect n1; {WRITE}; expect w ok", 4),
    ],
)
def test_the_failure_names_the_line_that_has_skipped_a_delay(
    t: Case, script: str, line: int
) -> None:
    run(t, f"{script}; {WAIT}").expect(0)
    run(t, f"{script}; {WAIT}; expect w.latency < 1s").expect(1, out=f"{UNKNOWN}: line {line} ")


@pytest.mark.parametrize(
    ("skipping", "place", "followed"),
    [
        ("settle", "before it", f"{WAIT}; settle"),
        ("converge", "before it", f"{WAIT}; converge"),
        ("deliver n1 -> n2; deliver n2 -> n1", "in place of such lines", WAIT),
        ("busy n2", "in place of such lines", WAIT),
    ],
)
def test_the_hint_works(t: Case, skipping: str, place: str, followed: str) -> None:
    check = "expect w.latency < 1s"
    run(t, f"{LED}; {WRITE}; {skipping}; {check}").expect(1, out=f"{place}, wait with 'await w ok")
    run(t, f"{LED}; {WRITE}; {followed}; {check}").expect(0)


def test_no_wait_is_offered_before_a_line_that_the_request_needs(t: Case) -> None:
    script = f"{LED}; {SLOW}; hold disk n1; {WRITE}; release disk n1; {WAIT}"
    run(t, f"{script}; expect w.latency < 1s").expect(1, out=UNKNOWN, not_out="wait with")


def test_it_includes_the_jump_of_a_fired_timer(t: Case) -> None:
    run(t, f"{LED}; {WRITE}; {WAIT}; expect w.latency < 20ms").expect(0)
    run(t, f"{LED}; {WRITE}; heartbeat n1; {WAIT}; expect w.latency > 20ms").expect(0)


def test_a_settle_cannot_wait_for_it(t: Case) -> None:
    run(t, f"{LED}; {WRITE}; settle until w.latency < 1s").expect(1, out=UNKNOWN)


@pytest.mark.parametrize(
    "script",
    [
        f"{LED}; {WRITE}; expect w pending; crash n3",
        f"{LED}; {WRITE}; heartbeat n1; drop n1 -> n2",
        f'{LED}; propose n1 "add 2" as v; settle; {WRITE}',
        f"{LED}; {WRITE}; settle; {WRITE}",
        f'{LED}; {SLOW}; {WRITE}; propose n1 "add 2"',
        f"{LED}; {SLOW}; hold disk all; {WRITE}; advance 100ms; release disk all",
        f"{LED}; hold disk all; {WRITE}; advance 1ms; release disk all",
        f"{LED}; hold n1 -> n2 n3; {WRITE}; settle; advance 50ms; release n1 -> n2 n3",
        f'{LED}; crash n1; request ann "add 1" as w; advance 50ms; restart n1',
        f"cluster 3; option disk_latency 40ms..50ms; elect n1; {WRITE}",
    ],
)
def test_other_lines_leave_it_known(t: Case, script: str) -> None:
    run(t, f"{script}; {WAIT}; expect w.latency > 0ms").expect(0)


def test_a_refused_request_has_nothing_to_skip(t: Case) -> None:
    script = f'{LED}; propose n2 "add 1" as w; converge; expect w refused or w.latency < 1s'
    run(t, script).expect(0)
