"""`drop n1 -> c1` loses an answer to a client, which is the usual test of deduplication."""

import json

import pytest

ASKED = 'cluster 3\nelect n1\nrequest c1 "add 1" to n1 as w\n'
LOST = ASKED + "drop n1 -> c1\nsettle\n"
TRACE = "out/json/x.trace.jsonl"


def run(t, text, *options):
    return t.wavetank("run", t.write("x.scenario", text), *options)


@pytest.mark.parametrize("again", ["retry w\nsettle", "advance 1s"])
@pytest.mark.parametrize("options", [[], ["--seeds", "1..3"]])
def test_the_request_stays_pending_and_its_retry_is_applied_once(t, again, options):
    text = f'{LOST}expect w pending and n1 state "1"\n{again}\nexpect w ok "1" and n1 state "1"\n'
    run(t, text, *options).expect(0)


@pytest.mark.usefixtures("planted_bugs")
def test_it_catches_a_library_without_deduplication(t):
    run(t, LOST + "retry w\nsettle\n", "--bug", "no_dedupe").expect(1, out="exactly once")


def test_the_trace_has_the_lost_answer_and_replays(t):
    run(t, LOST).expect(0)
    [note] = [e for e in map(json.loads, t.lines(TRACE)) if "lost_answer" in e]
    assert (note["kind"], note["node"], note["lost_answer"], note["answer"]) == (
        "note",
        "n1",
        1,
        "1",
    )
    t.wavetank("replay", TRACE).expect(0)
    t.wavetank("check", TRACE).expect(0)


def test_only_that_node_and_that_client_lose_an_answer(t):
    text = ASKED + 'request c2 "add 1" to n1 as v\ndrop n2 -> c1\ndrop leader -> c2\nsettle\n'
    run(t, "tolerant\n" + text + "expect w ok and v pending\n").expect(0)


def test_a_redirect_is_not_lost(t):
    text = 'cluster 3\nelect n1\npause n2\nrequest c1 "add 1" to n2 as w\ndrop n2 -> c1\n'
    run(t, "tolerant\n" + text + "resume n2\nsettle\nexpect w ok\n").expect(0)


def test_a_client_that_waits_for_nothing_gets_a_hint(t):
    run(t, ASKED + "settle\ndrop n1 -> c1\n").expect(
        1, out=["c1 waits for no answer", "before the 'settle' that commits"]
    )


@pytest.mark.parametrize(
    "line",
    ["cut n2 -> c1", "cut c1 <-> n2", "hold n2 -> c1", "release n2 -> c1", "heal n2 -> c1",
     "delay n2 -> c1 5ms", "duplicate n2 -> c1", "deliver n2 -> c1", "link n2 -> c1 loss 50%",
     "drop c1 -> n2", "drop all n2 -> c1", "partition n2 | c1"],
)  # fmt: skip
def test_other_commands_say_that_it_is_a_client(t, line):
    run(t, f"{ASKED}{line}\n").expect(
        2, err=["'c1' is a client", "drop n2 -> c1"], not_err="did you mean"
    )


def test_every_order_loses_it(t):
    run(t, LOST + "expect w pending\n", "--every-order").expect(0)


@pytest.mark.parametrize("command", ["request", "retry"])
def test_the_help_shows_how_to_lose_an_answer(t, command):
    assert "drop NODE -> CLIENT" in " ".join(t.wavetank("help", command).expect(0).out.split())


def test_a_second_line_for_the_same_answer_is_refused_and_its_hint_works(t):
    run(t, ASKED + "drop n1 -> c1\n" * 2).expect(1, out=["lost already", "after the 'retry'"])
    run(t, LOST + "retry w\ndrop n1 -> c1\nsettle\nexpect w pending\n").expect(0)


def test_a_load_cannot_lose_a_single_answer(t):
    text = 'cluster 3\nelect n1\nload alice "add 1" every 50ms\ndrop n1 -> alice\n'
    run(t, text).expect(2, err=["'alice' is a load", "only a client of 'request'"])


MISSED = "tolerant\n" + ASKED + "drop n2 -> c1\nsettle\nexpect w ok\n"
CAVEAT = "the drop of line 5 lost no answer"


def test_the_first_line_that_has_lost_nothing_fails(t):
    text = ASKED + "drop n1 -> c1\ndrop n3 -> c1\ndrop n2 -> c1\nsettle\n"
    run(t, text).expect(1, out="line 5: this 'drop' lost no answer")


def test_the_caveat_of_tolerant_is_also_in_junit_replay_and_conformance(t):
    run(t, MISSED, "--junit", "j.xml").expect(0)
    assert CAVEAT in t.read("j.xml")
    t.wavetank("replay", TRACE).expect(0, out=CAVEAT)
    options = ["--scenarios", "x.scenario", "--seeds", "none"]
    t.wavetank("conformance", "native", *options).expect(0, out=CAVEAT)
