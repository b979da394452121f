"""A figure says what it leaves out, and times without events count like any others."""

import json

import pytest
from harness import Case

LED = "cluster 3; preset elected n1"
TRACE = "out/json/x.trace.jsonl"


def write(t: Case, script: str, name: str = "x") -> str:
    t.write(f"{name}.scenario", script.replace("; ", "\n") + "\n")
    return f"{name}.scenario"


def row(out: str, name: str) -> str:
    return next(" ".join(line.split()[1:]) for line in out.splitlines() if line.startswith(name))


def test_a_row_counts_the_seeds_without_a_value(t: Case) -> None:
    script = 'cluster 3; prepare "a"; await leader within 5s; isolate n1; section "b"; '
    script += 'load bob "add 1" every 100ms at n2 timeout 100ms; advance 250ms; '
    script += "expect outage at least 0ms"
    out = t.wavetank("run", "--measure", "--seeds", "1..12", write(t, script)).expect(0).out
    values = t.read("out/measures/x.csv").count(",write_latency,")
    assert 0 < values < 12
    assert row(out, "write_latency ").endswith(f" {12 - values} without a value")
    assert "without" not in row(out, "elections")


@pytest.mark.parametrize(
    ("load", "wait", "took"),
    [
        ('load a "add 1" every 10s timeout 5s; pause all', "outage at least 1s", "1s"),
        ('load "add 1" every 700ms; crash all', "outage at least 1s", "1s"),
        ('load "add 1" every 700ms; crash all', "not outage at most 1500ms", "1.5s"),
        ('load "add 1" every 1s; crash all', "unserved_writes at least 2", "1s"),
    ],
)
def test_an_await_ends_when_the_bound_is_reached(t: Case, load: str, wait: str, took: str) -> None:
    script = f"{LED}; {load}; await {wait} within 3s"
    assert row(t.wavetank("run", "--measure", write(t, script)).expect(0).out, "await:5") == took


def test_a_summary_has_the_time_of_a_silent_last_await(t: Case) -> None:
    script = f'{LED}; load "add 1" every 100ms; crash all; await outage at least 2s within 10s'
    said = ["outage for at least 2s", "all 20 writes found no leader"]
    t.wavetank("run", "--summary", "--text", write(t, script)).expect(0, out=said)
    assert not t.wavetank("render", "--summary", "--text", TRACE).expect(0, out=said).err
    t.wavetank("replay", TRACE).expect(0)


def test_a_time_after_the_last_event_exists(t: Case) -> None:
    t.wavetank("run", write(t, f"{LED}; crash all; advance 10s")).expect(0)
    t.wavetank("replay", "--at", "9s", TRACE).expect(0, out="crashed")
    t.wavetank("replay", "--at", "11s", TRACE).expect(2, err="a time up to 10.")


def test_a_range_of_events_does_not_mix_numbers_and_times(t: Case) -> None:
    t.wavetank("run", write(t, f"{LED}; advance 1s")).expect(0)
    for mixed in "30..1000ms", "300ms..90":
        t.wavetank("render", "--events", mixed, TRACE).expect(2, err="mixes a number and a time")
    for plain in "E30..1s", "300ms..1s", "30..90", "300ms..":
        t.wavetank("render", "--events", plain, TRACE).expect(0)


def test_a_note_does_not_change_the_events_of_a_stall(t: Case) -> None:
    script = "cluster 3; option network tcp; elect n1; {}isolate n3; advance 100ms; heal; "
    script += "advance 1s"
    t.wavetank("run", write(t, script.format("")), write(t, script.format('note "a"; '), "y"))
    assert any("stall" in json.loads(line) for line in t.lines(TRACE))
    t.wavetank("diff", "--ignore-script", TRACE, "out/json/y.trace.jsonl").expect(0)


def test_the_alternative_text_of_a_picture_has_no_escapes(t: Case) -> None:
    t.wavetank("docs", write(t, 'cluster 3; section "<n1> leads *again*"; elect n1')).expect(0)
    assert "   :alt: <n1> leads *again*\n" in t.read("out/rst/x.rst")


def test_an_option_without_an_effect_fails(t: Case) -> None:
    said = "reconnect_after has no effect without 'option network tcp'"
    script = "cluster 3; option reconnect_after 5s; elect n1"
    t.wavetank("run", write(t, script)).expect(1, out=["x.scenario:2:", said])
    assert not t.wavetank("run", "--option", "network=tcp", "x.scenario").expect(0).err
    assert not t.wavetank("run", write(t, f"with network messages tcp; {script}")).expect(0).err
    t.wavetank("run", "--option", "reconnect_after=5s", write(t, LED)).expect(0, err=said)


@pytest.mark.parametrize(
    ("fault", "client", "suffers"),
    [
        ("link n3 <-> n1 loss 100%", "near", True),
        ("hold n1 -> n3", "near", True),
        ("link n3 <-> n1 loss 100%", "far", False),
        ("link n2 <-> n1 loss 100%", "near", False),
        ("hold n1 -> n3 AppendEntries", "near", False),
    ],
)
def test_a_client_suffers_its_own_links(t: Case, fault: str, client: str, suffers: bool) -> None:
    script = f'tolerant; {LED}; load near "add 1" every 20ms at n3; load far "add 1" every 20ms; '
    script += f"{fault}; advance 100ms; expect outage of {client} at most 50ms"
    out = t.wavetank("run", write(t, script)).expect(int(suffers)).out
    assert ("lossy link with n1" in out or "held link with n1" in out) == suffers


def test_a_held_request_goes_on_at_the_release(t: Case) -> None:
    script = f'{LED}; load near "add 1" every 20ms at n3; hold n3 -> n1; advance 500ms; '
    script += "release n3 -> n1; advance 50ms; "
    script += "expect outage at least 500ms and outage at most 520ms"
    t.wavetank("run", write(t, script)).expect(0)


@pytest.mark.slow
@pytest.mark.parametrize(("takes", "loops"), [("10ms", False), ("900ms", True)])
def test_catch_up_says_that_the_snapshots_went_on(t: Case, takes: str, loops: bool) -> None:
    script = "cluster 3; option snapshot_every 10; option election_timeout 5s..9s; "
    script += 'option network tcp; elect n1; load "add 1" every 40ms; crash n3; advance 1s; '
    script += "restart n3; "
    rounds = 4 if loops else 1
    script += f"repeat {rounds}; await message n1 -> n3 InstallSnapshot within 2s; "
    script += f"delay n1 -> n3 InstallSnapshot {takes}; "
    script += "await no message n1 -> n3 InstallSnapshot within 9s; end; advance 1s"
    out = t.wavetank("run", "--measure", write(t, script)).expect(0, out="catch_up").out
    assert ("went on receiving one snapshot after another" in out) == loops
