"""The hints for first guesses at loads, logs and lists of nodes."""

from harness import Case

HINTS = {
    "expect alice outage at most 500ms": "expect outage of alice at most 500ms",
    "expect alice's outage <= 2s": "expect outage of alice at most 2s",
    "expect alice has unserved_writes 0": "expect unserved_writes of alice 0",
    "expect log n1 == log n2": "expect n1 log == n2 log",
    "await n1.log = n2.log within 1s": "await n1 log == n2 log within 1s",
    'expect n1 config "n1 n2 n3"': "expect n1 config n1 n2 n3 (without quotes)",
    'partition "n1" | "n2, n3"': "partition n1 | n2 n3",
    "client bob writes every 50ms": 'load bob "add 1" every 50ms',
    "cy reads every 10 ms at n2": 'load cy read "get" every 10ms at n2',
    'propose n1 "add 2" every 1s': 'load "add 2" every 1s to n1',
    "client bob writes every 50ms for 2s": (
        'load bob "add 1" every 50ms'
        " (to end it, write 'advance 2s' and 'load bob off')"
    ),
    'load "add 1" every 50ms for 2s': (
        'load "add 1" every 50ms'
        " (to end it, write 'advance 2s' and 'load off')"
    ),
    'load bob "add 1" 5ms per second': 'load "command" every DURATION',  # 5ms is no count
}


def test_each_hint_is_the_line_that_was_meant(t: Case) -> None:
    start = 'cluster 3\nelect n1\nload alice "add 1" every 100ms\nadvance 1s\n'
    t.write("x.scenario", start + "\n".join(HINTS) + "\n")
    err = t.wavetank("check", "x.scenario").expect(2).err
    hints = [line.partition(": ")[2] for line in err.splitlines() if line.strip().startswith("=")]
    assert [h[: len(w)] for h, w in zip(hints, HINTS.values(), strict=True)] == [*HINTS.values()]


def test_a_load_at_the_start_of_a_condition_gets_a_bound_that_works(t: Case) -> None:
    start = 'cluster 3\nelect n1\nload shop "add 1" every 100ms\nadvance 1s\n'
    offer = "expect outage of shop at most 1s"
    for line in "expect shop served", "expect shop ok", "await shop leader within 1s":
        t.write("x.scenario", f"{start}{line}\n")
        t.wavetank("check", "x.scenario").expect(2, err=["shop is a load", offer])
    t.wavetank("run", t.write("x.scenario", f"{start}{offer}\n")).expect(0)
