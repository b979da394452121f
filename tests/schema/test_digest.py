"""Two runs that differ in any event of their traces have different digests."""

import json
import random
from pathlib import Path

import pytest
from random_scenarios import with_failover, with_writes

# Each pair differs as little as two runs can: in one value, one link, one line or one order.
START = "cluster 3\nelect n1\n"
TWINS = [
    ('propose n1 "add 1"', 'propose n1 "add 2"'),
    ('propose n1 "add 1" as a', 'propose n1 "add 1" as b'),
    ("heartbeat n1", "\nheartbeat n1"),
    ("heartbeat n1\ndeliver n1 -> n2\nsettle", "heartbeat n1\ndeliver n1 -> n3\nsettle"),
    ("heartbeat n1\ndrop n1 -> n2", "heartbeat n1\ndrop n1 -> n3"),
    ("inject n2 -> n1 RequestVote term 1", "inject n3 -> n1 RequestVote term 1"),
    (
        "inject n1 -> n2 AppendEntries term 1 commit 0",
        "inject n1 -> n2 AppendEntries term 1 commit 1",
    ),
    ("advance 1ms\nheartbeat n1", "advance 1001us\nheartbeat n1"),
    ("crash n2", "crash n3"),
]


def check_digests(t, texts):
    for number, text in enumerate(texts):
        t.write(f"s/{number}.scenario", text)
    t.wavetank("run", "-q", "--keep-going", "s")
    events_of = {}
    for path in Path(t.path("out/json")).rglob("*.jsonl"):
        _, *events, footer = path.read_text("utf-8").splitlines()
        assert events_of.setdefault(json.loads(footer)["digest"], events) == events, path
    return len(events_of)


def test_the_smallest_differences_change_the_digest(t):
    texts = {f'scenario "x"\n{START}{lines}\n' for twins in TWINS for lines in twins}
    assert check_digests(t, texts) == len(texts)


@pytest.mark.slow
def test_random_runs_with_one_line_left_out_have_digests_of_their_own(t):
    texts = []
    for seed in range(12):
        lines = (with_writes, with_failover)[seed % 2](seed).lines
        for left_out in random.Random(seed).sample(range(len(lines)), 5):
            kept = (line * (number != left_out) for number, line in enumerate(lines))
            texts.append('scenario "x"\n' + "\n".join(kept) + "\n")
    assert check_digests(t, texts) > 25
