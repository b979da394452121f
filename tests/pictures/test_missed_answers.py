"""No picture says that a client was told what a cut or its own timeout has kept from it."""

import re

import pytest
from hosted_library import built_engine
from load_pictures import TRACE, draw_words
from summary_rules import printed_rows

CUT, LATE = "the answer is lost at a cut", "too late for the client"
START = 'cluster 3\npreset elected n1\nload bob "add 1" every 100ms at n3 timeout 40ms\n'
MISSES = {
    CUT: "advance 50ms\ncut n1 -> n3\nadvance 95ms\n",
    LATE: "advance 50ms\ndisk all slow 50ms\nadvance 120ms\n",
}


def rows(t):
    printed = t.wavetank("render", "--summary", "--text", TRACE).expect(0).out
    return [words for _, words in printed_rows(printed)]


@pytest.mark.parametrize("mark", MISSES)
def test_a_missed_answer_is_marked(t, mark):
    words = " ".join(draw_words(t, START + MISSES[mark], "--mermaid"))
    diagram = t.read("out/mermaid/a_1.mmd")
    assert re.findall(r"n1 -->> load_1 : ok\D* (\d)", diagram) == ["1"]
    assert {CUT: "ok: 2 lost at a cut", LATE: "ok: 2 → bob too late"}[mark] in words
    assert [row.partition(": ")[2] for row in rows(t) if "n1 writes" in row] == ["ok, returns 1"]
    assert "1 write to n1 timed out (1 is committed all the same)" in " ".join(rows(t))


@pytest.mark.parametrize(("time", "arrives"), [("80ms", False), ("150ms", True)])
def test_an_answer_is_not_told_before_it_arrives(t, time, arrives):
    text = "cluster 3\npreset elected n1\nlink n1 <-> n2 latency 50ms\n"
    script = f'{text}load bob "add 1" every 1s at n2 to n1\nadvance {time}\n'
    words = " ".join(draw_words(t, script))
    assert "ok: 1" in words and ("ok: 1 → bob in flight" in words) != arrives
    assert any(row.endswith("ok, returns 1") for row in rows(t)) == arrives


FAR = "cluster 3\ntolerant\npreset elected n1\nlink n2 <-> n3 latency 30ms\n"
FAR += 'load bob "add 1" every 1s to n3 at n2 timeout 200ms\n'


@pytest.mark.parametrize(
    ("lines", "said"),
    [
        ("advance 40ms", "redirect to n1 → bob in flight"),
        ("advance 90ms", "redirect to n1 .*add 1"),
        ("crash n3\ncut n3 -> n2\nadvance 210ms", "write node is down.*times out"),
    ],
)
def test_what_a_client_learns_from_a_follower(t, lines, said):
    assert re.search(said, " ".join(draw_words(t, f"{FAR}{lines}\n")))


def test_a_crash_is_not_the_timeout_of_a_named_load(t):
    draw_words(t, START + "hold disk all\nadvance 20ms\ncrash n1\n")
    assert 'write "add 1" of bob (2@1): outcome unknown' in rows(t)


@pytest.mark.parametrize(("time", "is_named"), [("20ms", False), ("900ms", True)])
def test_one_lost_request_does_not_label_a_long_outage(t, time, is_named):
    faults = f"advance 90ms\ndisk all slow 2s\ncut n3 -> n1\nadvance {time}\nheal\nadvance 700ms\n"
    draw_words(t, START + faults, "--timeline")
    assert any("does not reach the leader" in row for row in rows(t)) == is_named
    assert ("not reach" in t.read("out/timeline/a.svg")) == is_named


@pytest.mark.slow
def test_a_server_whose_answer_is_lost_at_a_cut_gives_no_second_one(t):
    """It steps down and answers "unknown".  The write is committed after the heal."""
    text = "cluster 3\noption check_quorum on\npreset elected n1\nhold disk n2 n3\n"
    text += 'load bob "add 1" every 5s at n2 to n1 timeout 1s\nadvance 20ms\nisolate n1\n'
    text += "release disk n2 n3\nadvance 600ms\nheal\nadvance 500ms\n"
    words = " ".join(draw_words(t, text, "--engine", built_engine("hashicorp", "hashicorp.so")))
    assert re.findall(r'"client".*"outcome":"(\w+)"', t.read(TRACE)) == ["answer_cut", "timeout"]
    assert re.search("outcome unknown lost at a cut.*times out", words)
