"""An engine's own name for some messages of a type, as raft-rs has for heartbeats."""

import pytest
from harness import check
from scripted import play, step

GREETING = {
    "messages": {"AppendEntries": {"commit": "number"}, "TimeoutNow": {}},
    "aliases": {"Heartbeat": "AppendEntries"},
}


def sends(*types):
    send = {"do": "send", "to": "n2", "commit": 7, "after": "writes"}
    return step("n1", *(send | {"type": name} for name in types))


def passes(t, *steps):
    return play(t, ["cluster 2", *steps], "--engine-log", "log", **GREETING).expect(0)


def test_the_type_selects_the_messages_of_its_alias(t):
    passes(
        t,
        sends("TimeoutNow", "Heartbeat", "AppendEntries"),
        "expect message n1 -> n2 AppendEntries #2 commit 7",
        "expect event send type AppendEntries 2 times",
        "deliver n1 -> n2 AppendEntries",
        "expect event deliver id 2",
        sends("Heartbeat"),
        "drop all AppendEntries",
        "expect queue 1",
    )
    check('"type":"Heartbeat"' not in "".join(t.lines("out/json/x.trace.jsonl")), "in the trace")
    check('"from":"n1","type":"Heartbeat"' in t.read("log"), "the engine must get its own name")


@pytest.mark.slow
@pytest.mark.long
def test_the_alias_selects_only_its_own_messages(t):
    passes(
        t,
        sends("AppendEntries"),
        "expect not message n1 -> n2 Heartbeat",
        sends("Heartbeat"),
        "expect message n1 -> n2 Heartbeat commit 7",
        "expect event send type Heartbeat 1 times",
        "deliver n1 -> n2 Heartbeat",
        "expect event deliver id 2",
    )
    play(t, ["cluster 2", sends("AppendEntries"), "deliver Heartbeat"], **GREETING).expect(
        1, out="Heartbeat"
    )


@pytest.mark.slow
def test_holds_follow_the_same_rule(t):
    for word, held in (("AppendEntries", 4), ("Heartbeat", 2)):
        three = sends("AppendEntries", "Heartbeat", "TimeoutNow")
        hold = [three, f"hold {word}", three, "settle", f"expect queue {held}"]
        passes(t, *hold, f"release {word}", "settle", "expect queue 0")


def test_an_alias_needs_a_declared_type_and_a_free_name(t):
    for aliases in ({"Heartbeat": "Append"}, {"TimeoutNow": "AppendEntries"}):
        play(t, ["cluster 2"], **(GREETING | {"aliases": aliases})).expect(
            2, err="'messages' must have the second name, and not the first"
        )
