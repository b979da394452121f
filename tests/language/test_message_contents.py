"""The commands of the queue select messages by their fields."""

import pytest

# n3 is to get a heartbeat, and then an entry.
START = 'cluster 3\npreset elected n1\nheartbeat n1\npropose n1 "add 1"\n'
ANY = "n1 -> n3 AppendEntries"
APPEND, HEARTBEAT = f"{ANY} entries at least 1", f"{ANY} entries at most 0"


def run(t, lines, *options):
    return t.wavetank("run", *options, t.write("x.scenario", START + lines.replace("; ", "\n")))


@pytest.mark.parametrize(
    "lines",
    [
        f"deliver {APPEND}; expect n3 last 2 and message {HEARTBEAT}",
        f"drop {APPEND}; expect no message {APPEND} and message {HEARTBEAT}",
        "drop all n1 -> others AppendEntries entries 0 term at most 1; expect queue 2",
        f"duplicate {APPEND}; drop all {HEARTBEAT}; expect queue 4",
        f"delay {APPEND} 1s; settle; expect queue 1 and message {APPEND}",
        f"hold {APPEND}; settle; expect queue 1 and n3 last 1; release {APPEND}; "
        "settle; expect queue 0",
        f'settle; hold {APPEND}; advance 1s; expect all term 1; propose n1 "add 1"; settle; '
        "expect n2 last 3 and n3 last 2",
        f"hold {APPEND} term 1; release {ANY} term 1 entries at least 1; "
        'propose n1 "add 1"; settle; expect queue 0',
        f'hold {APPEND}; release {ANY}; propose n1 "add 1"; settle; expect queue 0',
        f'hold {APPEND}; release n1 -> n3; propose n1 "add 1"; settle; expect queue 0',
        f"hold {APPEND}; hold {ANY} term 1; release {ANY} term 1; settle; expect queue 1",
        f"hold n1 -> n3; release {APPEND}; settle; expect n3 last 2 and message {HEARTBEAT}",
        f"expect sent {APPEND} at least 1 times",
    ],
)
def test_a_command_takes_only_the_messages_with_that_content(t, lines):
    run(t, lines, "--svg", "--summary").expect(0)
    t.wavetank("replay", "out/json/x.trace.jsonl").expect(0)


@pytest.mark.parametrize(
    ("lines", "complaint"),
    [
        (f"drop {ANY} entires 1", "did you mean 'entries'?"),
        (f"drop {ANY} prev at least 1", "cannot have a bound"),
        (f"inject {APPEND}", "cannot have a bound"),
        (f"hold {ANY} entries above 0", f"write: hold {ANY} entries > 0"),
        ("hold n1 -> n3 entries 1", "name the type first"),
    ],
)
def test_a_wrong_field_is_a_mistake(t, lines, complaint):
    run(t, lines).expect(2, err=complaint)


def test_a_failure_names_the_content_and_the_line_of_its_hold(t):
    run(t, f"drop {ANY} entries at least 2").expect(1, f"no message {ANY} entries at least 2 is")
    run(t, f'settle; hold {APPEND}; propose n1 "add 1"; await n3 last 3 within 20ms').expect(1)
    reason = t.wavetank("check", "out/json/x.trace.jsonl").out.partition("Why it waits")[2]
    assert "held" in reason and "line 6" in reason


def test_a_hold_applies_in_every_order(t):
    run(t, f'hold {APPEND}; propose n1 "add 1"; settle; expect n3 last 1', "--every-order").expect(
        0
    )
