"""A run under load is drawn in a few pages, and what its bands count is true.

The counts are derived again from the trace file.  LOAD_SEEDS chooses other random runs."""

import os
import re
from collections import Counter
from pathlib import Path

import pytest
from band_checks import REQUESTS, claims_of
from fold_checks import Run
from harness import check_none, needs_bugs
from hosted_library import built_engine
from load_pictures import TRACE, draw_words
from load_runs import CLIENTS, CRASH, CUT_OFF, RETURNS
from random_scenarios import under_load
from svg_checks import look_at, pictures

FIRST_SEED, LAST_SEED = map(int, os.environ.get("LOAD_SEEDS", "1..12").split(".."))


@pytest.mark.slow
def test_the_bands_of_random_runs_are_true(t):
    checked, wrong = Counter(), []
    # 90 has stray messages before a band's period, and 237 ends during a repeated pre-vote.
    seeds = [*range(FIRST_SEED, LAST_SEED + 1), 90, 237]
    texts = {seed: under_load(seed).text() for seed in seeds}
    for seed, text in {**texts, "without a leader": CRASH}.items():
        path = t.write("a.scenario", text)
        t.wavetank("run", "-q", "--html", path, env={"PATH": t.folder}).expect(0)  # without gzip
        run = Run(Path(t.path(TRACE)), Path(t.path("out/html/a.html")), is_plain=False)
        assert run.data["timeline"]
        for (claim, said, true), words in claims_of(run):
            checked[claim] += 1
            if said != true:
                wrong.append(f"seed {seed}, {claim}: {said}, but {true} in {words}")
    print(f"# {checked.total()} claims: {dict(checked)}")
    check_none(wrong[:30])
    assert checked["outcomes"] > 30 and checked["no leader"]


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["native", "etcd", "hashicorp"])
def test_a_leader_that_is_cut_off_takes_two_pages(t, engine):
    options = [] if engine == "native" else ["--engine", built_engine(engine, engine)]
    pages = draw_words(t, CUT_OFF.format(after="2s"), *options)
    assert len(pages) <= 2 and "client told: 1 " in " ".join(pages)


@pytest.mark.slow
def test_ten_times_the_steady_service_takes_at_most_one_more_page(t):
    short, long = (draw_words(t, RETURNS.format(every="20ms", steady=x)) for x in ("500ms", "5s"))
    assert len(short) <= 3 and len(long) <= len(short) + 1
    assert "removed" in " ".join(long)


def test_a_band_counts_no_commit_from_before_its_period(t):
    text = 'cluster 5\nawait leader within 2s\nload "add 1" every 20ms\nadvance 1s\n'
    (page,) = draw_words(t, text)
    assert "49 more writes, 204 ms to 1164 ms: all ok, commit 2 to 51" in page


def test_a_band_counts_no_loss_from_before_its_period(t):
    text = 'cluster 3\nelect n1\nload "add 1" every 20ms\nadvance 1s\n'
    pages = draw_words(t, text + "crash n1 n2\nadvance 3s\nrestart n1\nadvance 1s\n")
    assert "19 messages to n2 lost" in " ".join(pages)


def test_a_write_after_a_drawn_row_counts_for_the_band_below(t):
    lines = 'load "add 1" every 10ms\nadvance 195ms\nsnapshot n2\nadvance 200ms\n'
    words = " ".join(draw_words(t, f"cluster 3\nelect n1\n{lines}"))
    assert re.search("19 more writes, 245 ms to 425 ms.*taken.*writes, 435 ms", words)


def test_a_refusal_is_drawn_with_its_request(t):
    draw_words(t, CLIENTS, "--mermaid")
    asked = set()
    for sender, receiver, words in re.findall(
        r"(n\d) -+>> (n\d) : (.*)", t.read("out/mermaid/a_1.mmd")
    ):
        assert not words.startswith("refused") or (receiver, sender) in asked
        asked.add((sender, receiver))
    assert " : refused" in t.read("out/mermaid/a_1.mmd")


def test_writes_that_are_lost_alike_share_one_outcome(t):
    words = " ".join(draw_words(t, RETURNS.format(every="20ms", steady="100ms")))
    assert 'all told "lost" (ended later, by ' in words


@pytest.mark.slow
def test_the_outages_of_a_lossy_link_are_counted(t):
    text = CRASH.replace("crash n1", "link n2 n3 -> n1 loss 80%").replace(
        "restart n1", "advance 5s"
    )
    pages = draw_words(t, text)
    assert len(pages) <= 2 and "more outages" in " ".join(pages)


def test_a_leader_that_goes_on_after_a_pause_does_not_send_a_tangle(t):
    draw_words(t, CRASH.replace("crash", "pause").replace("restart", "resume"), "--mermaid")
    after = t.read("out/mermaid/a_1.mmd").split("goes on")[1]
    assert after.count("AppendEntries T1") <= 2 and "removes" in after


def test_overlapping_writes_share_a_band_and_the_last_are_no_failures(t):
    text = CRASH.replace("elect", "option latency 20ms\nelect").split("crash", maxsplit=1)[0]
    (page,) = draw_words(t, text)
    assert re.search(r"49 more writes, [^:]*: 4\d ok, \d still under way", page)


def test_the_stale_read_of_a_steady_reader_is_drawn(t):
    needs_bugs(t)
    text = CRASH.replace("crash n1", 'load carol read "get" every 20ms at n1\nisolate n1')
    pages = draw_words(t, text, "--bug", "read_unconfirmed", code=1)
    assert re.search("more reads.*commits 51–52.*ok: 50.*Violated", " ".join(pages))


def test_a_loop_under_load_keeps_the_count_of_its_lines(t):
    loop = 'repeat 20\nread n1 "get"\nadvance 33ms\nend\n'
    (page,) = draw_words(t, CRASH.split("advance", maxsplit=1)[0] + loop)
    assert sum(int(n or 1) for n in re.findall(r"(?:(\d+)× )?advance 33ms", page)) == 20


def test_all_formats_have_the_same_bands(t):
    texts = [" ".join(draw_words(t, CRASH, "--plantuml", "--mermaid"))]
    look_at(list(pictures(t.path("out/svg"))))
    texts += [t.read("out/plantuml/a_1.puml"), t.read("out/mermaid/a_1.mmd")]
    texts.append(" ".join(draw_words(t, CRASH, "--for", "slide")))
    look_at(list(pictures(t.path("out/svg"))), compact=True)
    texts = [re.sub(r"\\n|<br/>", " ", text) for text in texts]
    for text in texts:
        assert sorted(REQUESTS.findall(text)) == sorted(REQUESTS.findall(texts[0]))
        for words in "49 more writes", "crash", "no leader", "client told: 51", "restart":
            assert words in text


def test_a_short_range_shows_every_write(t):
    draw_words(t, CUT_OFF.format(after="400ms"))
    t.wavetank("render", "--mermaid", "--events", "1..", TRACE).expect(0)
    asked = t.read(TRACE).count('"kind":"request"')
    assert t.read("out/mermaid/a_2.mmd").count("client asks: add 1") == asked == 40


def test_bands_name_their_clients(t):
    words = " ".join(draw_words(t, CLIENTS))
    assert {x[0] for x in REQUESTS.findall(words)} == {"alice", "bob", "carol"}


def test_a_gap_has_the_time_between_its_rows(t):
    text = 'cluster 3\noption network tcp\nelect n1\nload bob "add 1" every 100ms timeout 500ms\n'
    draw_words(t, text + "advance 450ms\nisolate n1\nadvance 1s\npause all\nadvance 1s\n")
    gaps = 0
    for path in pictures(t.path("out/svg")):
        labels = re.findall(r'<text class="d" x="(?:42|8)"[^>]*>(\+?)(\d+)(?: ms)?<', t.read(path))
        times = []
        for plus, number in labels:  # a gap is written after the row below it
            if not plus:
                times.append(int(number))
            elif len(times) > 1:
                gaps += 1
                assert abs(times[-2] + int(number) - times[-1]) <= 1, labels
    assert gaps


def test_a_timeout_after_a_band_is_not_called_an_answer(t):
    text = 'cluster 3\nelect n1\nload bob "add 1" every 50ms to n1 timeout 300ms\nadvance 220ms\n'
    words = " ".join(draw_words(t, text + "pause all\nadvance 1s\nresume n2\nadvance 1s\n"))
    assert "timed out (1 ended later, by" in words and "answered later" not in words


def test_changes_of_members_are_drawn_and_automatic_snapshots_are_counted(t):
    text = CRASH.replace("elect", "option snapshot_every 60\nelect") + "remove n1\nadvance 200ms\n"
    words = " ".join(draw_words(t, text))
    counted = sum(map(int, re.findall(r"(\d+) snapshots? taken", words)))
    assert counted == t.read(TRACE).count('"op":"taken"') > 3
    assert "installed" in words and "members n2 n3" in words


def test_a_long_mermaid_diagram_keeps_its_faults_and_elections(t):
    writes = 'propose leader "add 1"\nsettle\n' * 120
    text = f"cluster 3\nelect n1\n{writes}crash n1\nelect n2\n{writes}"
    t.wavetank("run", "--mermaid", t.write("a.scenario", text)).expect(0)
    diagram = t.read("out/mermaid/a_1.mmd")
    assert re.search("are left out.*crash.*leader T2.*more left out", diagram, re.S)
    assert len(diagram) < 50000


def test_the_text_formats_of_a_summary_have_times_and_ranges(t):
    path = t.write("a.scenario", CRASH)
    t.wavetank("run", "--summary", "--mermaid", "--plantuml", path).expect(0)
    ms = int(re.search(r'"at_us":(\d+).*"kind":"crash"', t.read(TRACE))[1]) // 1000
    for text in t.read("out/summary/a.mmd"), t.read("out/summary/a.puml"):
        assert f"{ms}ms · n1 crashes" in text and "1–51@1" in text


def test_a_run_removes_every_earlier_picture_but_no_editable_text(t):
    draw_words(t, "cluster 3\nelect n1\n", "--mermaid", "--plantuml", "--timeline", "--logs")
    t.write("out/svg/a_7.svg", "<svg>my own</svg>")
    for path in "out/mermaid/a_1.mmd", "out/plantuml/a_1.puml":
        t.write(path, t.read(path).replace("leader", "primary"))
    t.wavetank("run", "--seed", "99", "a.scenario").expect(0)
    left = {Path(path).name for path in pictures(t.path("out"))}
    assert left == {"a.trace.jsonl", "a.json", "a_7.svg", "a_1.mmd", "a_1.puml"}


def test_a_band_of_more_writes_follows_the_first_such_write(t):
    text = 'cluster 3\npreset elected n1\nload alice "add 1" every 100ms at n2\nadvance 250ms\n'
    draw_words(t, text + "crash n1\nadvance 1s\n", "--mermaid")
    diagram = t.read("out/mermaid/a_1.mmd")
    assert diagram.index("load_1 -x n1 : add 1 node is down") < diagram.index("found the node down")


def test_a_chunk_that_a_band_counts_has_no_arrow_too(t):
    """With `hide`, each message is drawn or counted once.  The 12 chunks have 4 bytes each."""
    t.write(
        "a.scenario",
        "cluster 3\noption snapshot_chunk 4\nhide RequestVote\nelect n1\ncrash n3\n"
        'load bob "add 1" every 400ms\nadvance 500ms\nsnapshot n1\nrestart n3\nadvance 500ms\n',
    )
    t.wavetank("run", "a.scenario").expect(0)
    out = t.wavetank("render", "--text", TRACE).expect(0).out
    drawn = set(re.findall(r"InstallSnapshot T1 \S+ bytes (\d+)", out))
    counted = [int(n) for n in re.findall(r"(\d+) more chunks", out)]
    assert counted and len(drawn) + sum(counted) == 12
