"""A diagram is true when it is read from top to bottom.

ORDER_SEEDS chooses other timed runs, such as 1001..3000."""

import os
import random
import re
from collections import Counter
from pathlib import Path

import pytest
from drawn_runs import timed
from harness import check_none
from hosted_library import built_engine
from order_checks import Facts, Reader, call_of, readings_of
from ordered_diagrams import LED, as_text, faults_of, last_section, read
from run_judges import draw
from svg_checks import words_of

FIRST, LAST = map(int, os.environ.get("ORDER_SEEDS", "101..300").split(".."))


# ---- examples ----


@pytest.mark.parametrize(
    ("script", "band"),
    [
        (
            LED + "advance 120ms; pause n3; advance 200ms; resume n3; advance 60ms",
            "n1: 4 heartbeats, n3 is paused and gives no answer",
        ),
        (
            "cluster 3; option check_quorum on; preset elected n1; pause n2 n3; "
            "await n1 follower within 1s; resume n2 n3; settle",
            "n1: 5 heartbeats, n2 n3 are paused and give no answer",
        ),
        (
            LED + "advance 200ms; link n1 <-> n3 latency 400ms..500ms; advance 1200ms",
            "n1: 4 heartbeats, still in flight to n3",
        ),
        (
            LED + 'hold disk n3; propose n1 "add 1"; advance 320ms; release disk n3; advance 9ms',
            "no immediate answer from n3",
        ),
        (
            LED + "hold n3 -> n1; advance 220ms; release n3 -> n1; advance 60ms",
            "3 more × AppendEntries, answer held on the link from n3",
        ),
        (
            LED + "hold n1 -> n3; advance 220ms; release n1 -> n3; advance 60ms",
            "3 more × AppendEntries, held on the link to n3",
        ),
    ],
)
def test_a_band_does_not_borrow_later_answers(t, script, band):
    for name, words in read(t, script).items():
        below = words.partition(band)[2]
        assert re.search("of earlier rounds|was held|is on disk", below), f"{name}: {words}"


@pytest.mark.parametrize(
    ("script", "ms"),
    [
        ("advance 200ms; pause n1; advance 120ms; resume n1; advance 60ms", 118),
        ('load web "add 1" every 100ms; advance 203ms; pause n1; advance 140ms; resume n1', 139),
    ],
)
def test_a_pause_takes_time(t, script, ms):
    for name, words in read(t, LED + script).items():
        assert re.search(rf"paused.*\b{ms} ms.*goes on", words), f"{name}: {words}"


def test_a_pause_takes_time_in_a_loop_too(t):
    script = "repeat 9; pause n3; advance 430ms; resume n3; advance 200ms; end"
    for words in as_text(t, LED + script):
        assert re.search(r"times more.*paused \| … 430 ms … \| n3 goes on", words), words


def test_the_message_of_a_paused_node_has_left_earlier(t):
    for words in as_text(t, LED + 'propose n1 "add 1"; pause n1; advance 20ms'):
        assert words.count("AppendEntries T1 +2@1, sent earlier") == 2, words
        assert words.count("waits: node is paused") == 2, words


def test_no_write_is_ok_while_the_leader_is_paused(t):
    script = 'load "add 1" every 40ms; advance 20ms; pause n2 n1; advance 125ms; resume n2 n1; '
    for name, words in read(t, LED + script + "advance 120ms").items():
        paused, _, later = words.partition("goes on")
        assert "all waited" in paused and "node is paused" not in later, f"{name}: {words}"


def test_the_answer_of_a_crashed_node_to_a_client_has_left_earlier(t):
    start = "cluster 3; option latency 10ms..10ms; preset elected n1; "
    script = 'load ann read "get" stale every 1s to n2 at n1; advance 15ms; crash n2; advance 50ms'
    for words in as_text(t, start + script):
        assert re.search(r"n2 crash \| ok: 0,? sent earlier", words), words


@pytest.mark.parametrize(
    ("begin", "end"),
    [("hold disk n2 n3", "release disk n2 n3"), ("disk n2 n3 slow 80ms", "disk n2 n3 ok")],
)
def test_the_end_of_a_fault_of_a_disk_is_drawn(t, begin, end):
    script = f'figure "A write"; {begin}; propose n1 "add 1"; advance 9ms; {end}; advance 99ms'
    for name, words in read(t, LED + script).items():
        assert re.search(f"{end}.*commits 2", words), f"{name}: {words}"


def test_a_single_heartbeat_is_an_arrow(t):
    for name, words in read(t, LED + "advance 70ms; isolate n3; advance 50ms; heal").items():
        assert "heartbeat T1" in words and not re.search(r": \d+ heartbeat", words), name


def test_a_request_without_an_answer_is_marked(t):
    start = LED + 'prepare "n2 takes over"; isolate n1; elect n2; figure "A read"; '
    script = start + 'read n1 "get"; propose n2 "add 1"; advance 400ms'
    for name, words in read(t, script).items():
        assert re.findall(r"unanswered: (\w+)", words) == ["read"], f"{name}: {words}"
    assert "unanswered" not in "".join(read(t, script + "; heal; advance 400ms").values())


def test_an_expectation_stands_at_its_nodes(t):
    script = LED + "let rest = followers; expect leader other than n2; expect rest follower; "
    script += "expect logs equal; expect n3 leader"
    for words in as_text(t, script):
        assert "| n1 ✓ leader other than n2 | n2 n3 ✓ rest follower | ✓ logs equal |" in words, (
            words
        )
        assert "| n3 not true: n3 leader |" in words, words


def test_labels_name_the_node_that_they_mean(t):
    deposed = LED + 'isolate n1; elect n2; heal; propose n1 "add 1"; settle'
    assert all("ignored: n1 does not lead" in words for words in as_text(t, deposed))
    assert "which this node is not" in t.read("out/json/a.trace.jsonl")
    behind = LED + 'isolate n3; propose n1 "add 1"; settle; heal; timeout n3; settle'
    for name, words in read(t, behind).items():
        assert re.search("n2 (has a newer log|have newer logs)", words), f"{name}: {words}"
    assert "its log is more up to date" in t.read("out/json/a.trace.jsonl")


def test_an_answer_keeps_its_index_beside_one_that_has_none(t):
    """etcd raft answers a heartbeat without an index."""
    script = 'cluster 4\nseed 1343\nelect n1\nadvance 50ms\npropose n1 "add 1"\nadvance 100ms\n'
    text = draw(t, script, "out", "--engine", built_engine("etcd", "etcd.so"))[1]
    assert "ok ×2 match 2" in text.partition("n1: commits 2")[0], text


def test_the_late_messages_of_failed_campaigns_are_counted_where_they_arrive(t):
    start = "cluster 4; seed 726; elect n1; advance 3ms; pause n1 n3; advance 700ms; isolate n1; "
    for words in as_text(t, start + "advance 400ms; resume n1 n3; advance 203ms"):
        assert re.search(r"cut n1.*5 more messages.*goes on", words), words


@pytest.mark.parametrize("rest", ["", '; section "next"; resume n1'])
def test_a_wait_at_the_end_of_a_section_has_its_gap(t, rest):
    script = 'cluster 3; preset elected n1; pause all; propose n1 "add 1"; advance 5s' + rest
    path = t.write("x.scenario", script.replace("; ", "\n") + "\n")
    out = t.wavetank("run", "--text", "--mermaid", "--svg", path).expect(0).out
    assert re.search(r"… 5000 ms …\n.*the section ends\n.*unanswered: add 1", out), out
    assert "5000 ms later: the section ends" in t.read("out/mermaid/x_1.mmd")
    assert "+5000 ms" in words_of(t.path("out/svg/x_1.svg"))


@pytest.mark.parametrize(
    "wait", ["hide n1 <-> others; advance 5s", "pause all; advance 5s; expect n1 leader"]
)
def test_a_last_wait_has_its_gap_also_if_its_events_are_not_drawn(t, wait):
    script = f'cluster 3; elect n1; converge; figure "x"; note n1 "Now."; {wait}\n'
    path = t.write("x.scenario", script.replace("; ", "\n"))
    out = t.wavetank("run", "--text", path).expect(0).out
    assert re.search(r"… 5000 ms …\n.*the section ends", out), out


@pytest.mark.parametrize(
    ("line", "words"),
    [
        ("duplicate n1 -> n2", "1 message is duplicated here"),
        ("duplicate all", "2 messages are duplicated here"),
        ("delay n1 -> n2 10ms", "nothing moves here"),
    ],
)
def test_a_section_without_a_row_says_what_happens_in_it(t, line, words):
    path = t.write("x.scenario", f'cluster 3\ntimeout n1\nsection "x"\n{line}\n')
    out = t.wavetank("run", "--text", "--svg", "--mermaid", path).expect(0).out
    for text in out, t.read("out/svg/x_2.svg"), t.read("out/mermaid/x_2.mmd"):
        assert words in text


def test_no_message_waits_above_the_pause_of_its_receiver(t):
    check_none(faults_of(*last_section(t, timed(21000), "out")))


@pytest.mark.parametrize(
    ("lines", "words"),
    [
        ('pause n2; propose n1 "add 1"; advance 9ms; hold n1 -> n2', "waits: node is paused"),
        ('pause n2; hold n1 -> n2; propose n1 "add 1"; advance 9ms', "held"),
    ],
)
def test_a_message_to_a_paused_node_is_not_held_before_its_hold(t, lines, words):
    path = t.write("x.scenario", f"cluster 3; elect n1; {lines}\n".replace("; ", "\n"))
    t.wavetank("run", "--text", path).expect(0, out=f"AppendEntries {words}\n")


def test_the_judge_takes_the_resume_of_two_nodes_for_one_step(t):
    read(t, LED + 'pause n1 n2; propose n1 "add 1"; isolate n1; advance 99ms; resume n1 n2')


def test_a_summary_does_not_take_kept_entries_for_a_repair(t):
    script = LED + 'isolate n1; repeat 6; propose n1 "add 100"; end; '
    script += 'await leader other than n1 within 3s; propose leader "add 1"; advance 200ms; '
    script += "snapshot n2 n3; heal; await all applied equal within 3s; "
    engine = built_engine("hashicorp", "hashicorp.so")
    t.wavetank("run", "-q", "--engine", engine, t.write("a.scenario", script.replace("; ", "\n")))
    rows = t.wavetank("render", "--summary", "--text", "out/json/a.trace.jsonl").expect(0).out
    assert "snapshot" in rows and "n1 catches up: 4@1" not in rows


# ---- random runs ----


@pytest.mark.slow
@pytest.mark.timeout(3600)
@pytest.mark.parametrize("library", ["", "etcd"])
def test_timed_runs_do_not_mislead(t, library):
    options = ["--engine", built_engine(library, "etcd.so")] if library else []
    seeds = range(FIRST, LAST + 1)
    wrong = []
    for seed in seeds[: len(seeds) // 20] if library else seeds:
        drawn = last_section(t, timed(seed), f"out{seed}", *options)
        wrong += [f"seed {seed}, {x}" for x in faults_of(*drawn)[:1]]
    check_none(wrong)


def moves_across(rows, word):
    """From where to where a row can move, so that it passes a note such as "crash"."""
    movable = [i for i, x in enumerate(rows) if x.kind in ("arrow", "note") and not x.in_loop]
    for place, at in enumerate(movable):
        if rows[at].kind == "note" and rows[at].words == word:
            yield from ((i, at) for i in movable[max(place - 3, 0) : place + 4] if i != at)


def moves_above_request(rows):
    asked = {}
    for i, row in enumerate(rows):
        kind, is_reply = call_of(row.words)
        for node, fate in row.heads if kind and not row.in_loop else ():
            if not is_reply and fate == "arrives":
                asked.setdefault((row.sender, node, kind), []).append(i)
            elif is_reply and asked.get((node, row.sender, kind)):
                yield i, asked[node, row.sender, kind].pop(0)
        if row.kind == "wide":
            asked.clear()


@pytest.mark.slow
@pytest.mark.timeout(3600)
def test_the_judge_notices_a_row_that_is_moved(t):
    wanted = 200 if "ORDER_SEEDS" in os.environ else 36
    tried, noticed, seed = Counter(), Counter(), FIRST
    while tried.total() < wanted:
        seed += 1
        across = ("paused", "crash", "its request")[tried.total() % 3]
        if across[:5] not in timed(seed) + "its request":
            continue
        dice = random.Random(seed)
        section, diagram = last_section(t, timed(seed), f"out{seed}")
        name, rows = dice.choice(list(readings_of(section, diagram)))
        facts = Facts(section)
        moves = [*(moves_above_request(rows) if " " in across else moves_across(rows, across))]
        if moves and not Reader(facts, rows).found:
            origin, target = dice.choice(moves)
            rows.insert(target, rows.pop(origin))
            rows[target].signs = {}  # which would give it away
            tried[across] += 1
            noticed[across] += (is_noticed := bool(Reader(facts, rows).found))
            if not is_noticed:
                print(f"# seed {seed}, {name}: {rows[target].words!r} across {across}")
    print(f"# noticed {dict(noticed)} of {dict(tried)}")
    assert noticed.total() >= 0.95 * wanted


def test_rounds_that_overlap_without_end_are_counted(t):
    script = "cluster 5; option heartbeat 10ms; option latency 4ms..9ms; elect n1; advance 2s"
    for words in as_text(t, script):
        assert words.count(" | ") < 150


def test_a_line_that_moves_nothing_stays_above_the_check_that_follows_it(t):
    script = 'propose n1 "add 5" as w; pause n2 n3; settle; expect w pending; resume n2'
    read(t, LED + script)
    (page,) = Path(t.folder).glob("out/svg/*.svg")
    texts = re.findall(r' y="([\d.]+)"[^>]*>([^<]+)<', page.read_text())
    y = {text: float(at) for at, text in texts}
    assert y["pause n2 n3"] < y["settle"] <= y["✓ w pending"] < y["resume n2"]
