"""One file shows the story of a run whose messages need more than a page."""

import html
import re
from pathlib import Path

import pytest
from harness import ROOT
from summary_claims import sentences_of

LONG = Path(ROOT, "docs/examples/new_server.scenario").read_text("utf-8")
SHORT = 'cluster 3\nelect n1\npropose n1 "add 1"\nsettle\n'
LED = "cluster 3\nelect n1\n"
ROUTINE = "".join(f'propose leader "add {n}"\nadvance 60ms\nsnapshot leader\n' for n in range(12))
LAGS = 'isolate n3\npropose n1 "add 50"\nconverge\nsnapshot n1\nheal\n'
FOLDED = "routine messages are folded"
LOSSY_LOAD = """cluster 5
option pre_vote on
elect n1
link n1 n2 n3 n4 n5 <-> n1 n2 n3 n4 n5 loss 20% latency 1ms..60ms
load "add 1" every 20ms
repeat 3
  advance 2s
  await leader within 9s
  crash leader
  advance 2s
  restart all
end
"""
FROZEN = """scenario "A frozen leader"
cluster 3
option check_quorum on
option lease_reads on
prepare "A lease"
  elect n1
  propose n1 "add 1"
  settle
  heartbeat n1
  settle
  drift n1 -50%
figure "It serves a stale read"
  pause n1
  await n2 leader or n3 leader within 5s
  propose leader "add 10" as w
  await w ok within 1s
  resume n1
  note "n1 still trusts its lease"
  read n1 "get" lease
  expect violation linearizable
"""


def render(t, text, name, *options):
    return t.wavetank("render", t.write("a.scenario", text), "-o", name, *options)


def height(t, name):
    return float(re.search(r' height="([\d.]+)"', t.read(name))[1])


def story(t, text):
    render(t, text, "a.svg").expect(0, err="drew the story")
    return "\n".join(sentences_of(t.path("a.svg")))


@pytest.mark.parametrize("ending", ["svg", "mmd", "puml", "txt"])
def test_every_format_makes_the_same_choice(t, ending):
    name = f"a.{ending}"
    result = render(t, LONG, name).expect(0, err="--messages")
    assert result.err.count("\n") == 1
    assert FOLDED in t.read(name) and "dropped:" in t.read(name)
    for text, options in (SHORT, []), (LONG, ["--messages"]):
        assert not render(t, text, name, *options).expect(0).err
        assert FOLDED not in t.read(name) and "RequestVote" in t.read(name)


def test_the_story_fits_a_page_and_every_message_does_not(t):
    render(t, LONG, "story.svg", "-q").expect(0, not_err="drew")
    render(t, LONG, "all.svg", "--messages").expect(0)
    assert height(t, "story.svg") < 600 < 1200 < height(t, "all.svg")


@pytest.mark.parametrize(
    ("line", "options"),
    [
        ('figure "It"\n', []),
        ("hide RequestVoteReply\n", []),
        ("", ["--hide", "RequestVoteReply"]),
        ("", ["--section", "1"]),
        ("", ["--events", "1..600"]),
        ("", ["--all"]),
    ],
)
def test_an_authors_choice_keeps_every_message(t, line, options):
    render(t, LONG.replace("elect n1", line + "elect n1"), "a.svg", *options).expect(0)
    assert FOLDED not in t.read("a.svg") and height(t, "a.svg") > 1200


def test_a_folder_and_a_summary_have_no_story(t):
    render(t, LONG, "folder/").expect(0, not_err="story")
    render(t, LONG, "a.txt", "--summary").expect(0, not_err="story")
    assert FOLDED not in t.read("folder/svg/a_1.svg") + t.read("a.txt")
    assert "AppendEntries" not in t.read("a.txt")
    render(t, LONG, "a.svg", "--summary", "--messages").expect(2, err="cannot be combined")
    render(t, LONG, "a.csv", "--messages").expect(2, err="only to pictures")


# In the wanted rows, " ~ " stands for any text.
@pytest.mark.parametrize(
    ("lines", "wanted"),
    [
        (
            'propose n1 "add 50"\ndeliver n1 -> n2\nsettle\n',
            "AppendEntries n1 → n2 T1 +2@1 · n2 appends 2@1",
        ),
        (
            'isolate n1\npropose n1 "add 50"\nelect n2\nheal\nconverge\n',
            "n1 → n2 n3 T1 +2@1 · lost: cut ~ AppendEntries n2 → n1 T2 +2@2 · n1 steps down",
        ),
        (
            'propose n1 "add 50"\nhold n1 -> n3\ndrop n1 -> n2\nisolate n2\nheal\ncrash n1\n'
            "elect n2\nrelease n1 -> n3\nsettle\nrestart n1\n",
            "was held (sent at 235ms, before n1 crashed) · n3 refuses: stale term",
        ),
        (
            'propose n1 "add 50"\ncrash n1\nsettle\nelect n2\nrestart n1\n',
            "AppendEntries n1 → n2 T1 +2@1 (sent before n1 crashed)",
        ),
        (
            'propose n1 "add 50"\nduplicate n1 -> n3\ndeliver n1 -> n3\ndelay n1 -> n3 30ms\n',
            "delayed: AppendEntries n1 → n3 ~ n1 → n3 T1 +2@1 delayed duplicate (sent",
        ),
        ('propose n1 "add 5"\ncorrupt n1 -> n2\nsettle\n', "n2 T1 +2@1 · lost: corrupt"),
        (
            'request ann "add 50" to n1\ndrop n1 -> ann\nsettle\n',
            "n1: its answer to ann is lost",
        ),
        (
            'hold disk n2\npropose n1 "add 50"\nsettle\nrelease disk n2\nsettle\n',
            "AppendEntriesReply n2 → n1 ok match 2 (waited for the disk)",
        ),
        (
            'disk n2 slow 40ms\npropose n1 "add 50"\nadvance 45ms\n',
            "AppendEntriesReply n2 → n1 ok match 2 (waited 41ms for the disk)",
        ),
        (
            f"{LAGS}hold n1 -> n3 InstallSnapshot\nheartbeat n1\nsettle\nelect n2\n"
            "release n1 -> n3\nsettle\n",
            "from now on, InstallSnapshot n1 → n3 is held ~ down) · n3 refuses: stale term",
        ),
        (
            f"{LAGS}heartbeat n1\nsettle until InstallSnapshot\nisolate n3\nheal\n",
            "InstallSnapshot n1 → n3 ~ · lost: cut",
        ),
        (
            'isolate n1\nelect n2\npropose n2 "add 50"\nsettle\nheal\nread n2 "get" as r\nsettle\n',
            'read "get" as r at n2: no answer yet\nAppendEntries n2 → n1 ~ as r at n2: returns 50',
        ),
        ("heartbeat n1\ndrop n1 -> n2\n", "dropped: AppendEntries n1 → n2 (no entries)"),
        ("transfer n1 -> n2\nsettle\n", "TimeoutNow n1 → n2 T1 · n2 campaigns"),
        (
            "isolate n3\nadvance 5ms\ncut n1 -> n2\nadvance 60ms\nheal\n",
            "n3 is cut off\ncut: n1 → n2\n",
        ),
        (
            "crash n1\nelect n2\nrestart n1\n",
            "RequestVote n2 → n3 T2 last 1@1 · n3 votes for n2\nn2 leads term 2",
        ),
        (
            "isolate n3\ntimeout n3\nsettle\nheal\nelect n2\n",
            "n3 campaigns in term 2\nRequestVote n3 → n1 n2 T2 last 1@1 · lost: cut",
        ),
        (
            'propose n1 "add 50"\ndrop n1 -> n3\nsettle until AppendEntriesReply\ndrop n2 -> n1\n'
            "heartbeat n1\nsettle\n",
            'AppendEntriesReply n2 → n1 ok match 2 · write "add 50" (2@1): ok',
        ),
        (
            'hold n2 n3 -> n1\npropose n1 "add 50"\npropose n1 "add 60"\nsettle\nheartbeat n1\n'
            "settle\ndrop n2 n3 -> n1\nrelease n2 n3 -> n1\nheartbeat n1\nsettle\n",
            'n2 → n1 ok match 3 was held ~ · 2 writes "add 50", "add 60" (2@1…3@1): ok',
        ),
        (
            "cut n2 -> n1\nadvance 120ms\nheal\n",
            "cut: n2 → n1\nAppendEntries n1 → n2 heartbeat T1 (1 more follows) · n2 commits 1\n"
            "AppendEntriesReply n2 → n1 ok match 1 · lost: cut (1 more follows)\n",
        ),
        (
            'disk n3 slow 40ms\npropose n1 "add 50"\nadvance 45ms\n',
            'AppendEntriesReply n2 → n1 ok match 2 ~ · write "add 50" (2@1): ok',
        ),
        (
            "isolate n1\nelect n2\nheal\nheartbeat n1\nsettle\n",
            "AppendEntries n1 → n2 n3 heartbeat T1\nAppendEntriesReply n2 → n1 refused T2",
        ),
        (
            'request ann "add 50" to n1 as w\ndrop n1 -> ann\nsettle\nretry w\nsettle\n',
            "(a retry) to n2 n3: pending ~ (4@1): ok, returns 50 (not applied again)",
        ),
        (
            "isolate n3\nadvance 700ms\nexpect n3 candidate\ncrash n3\n",
            "n3 campaigns in terms 2– ~ campaigns from here on) ~ as expected: n3 candidate",
        ),
        ('read n2 "get"\nsettle\n', "ReadIndex n2 → n1 ~ ReadIndexReply n1 → n2 read index 1"),
        (
            'propose n1 "add 50"\ndeliver n1 -> n2\ndrop n1 -> n3\ndrop n2 -> n1\n',
            "dropped: AppendEntries n1 → n3\ndropped: AppendEntriesReply n2 → n1\n",
        ),
    ],
)
def test_a_message_that_matters_has_a_row(t, lines, wanted):
    told = story(t, LED + lines + ROUTINE)
    assert re.search(".*".join(map(re.escape, wanted.split(" ~ "))), told, re.S), told


def test_a_split_vote_shows_who_stands_when_and_the_granted_votes(t):
    lines = (
        "cluster 4\nhold n1 n3 -> n2 n4\nhold n1 <-> n3\ntimeout n1\nsettle\ntimeout n3\n"
        "release n1 -> n2\nrelease n3 -> n4\nsettle\nrelease n1 -> n4\nrelease n3 -> n2\nsettle\n"
        "release n1 <-> n3\nsettle\nelect n3\n"
    )
    told = story(t, lines + ROUTINE)
    assert "n1 campaigns in term 1\n" in told and "n3 campaigns in term 1\n" in told
    assert "RequestVoteReply n2 → n1 granted T1" in told
    assert "RequestVoteReply n4 → n3 granted T1" in told
    assert re.search(r"RequestVote n3 → n1 n2 n4 T2 .*\nn3 leads term 2", told), told


def test_the_first_election_and_a_plain_write_stay_folded(t):
    told = story(t, LED + ROUTINE)
    assert "RequestVote" not in told and "AppendEntries" not in told


def test_a_copy_stands_below_the_refusal_that_precedes_it(t):
    lacks_no_op = "cluster 3\nisolate n3\nelect n1\nheal\ntimeout n2\nsettle until n2 leader\n"
    told = story(t, lacks_no_op + 'propose n2 "add 60"\nsettle\n' + ROUTINE)
    assert re.search(r'"add 60"(?![^\n]*n3).*n3 → n2 refused.*n3 appends 1@1…3@2', told, re.S), told


def test_a_preparation_leaves_one_row_and_a_failure_stands_out(t):
    text = 'cluster 3\nprepare "Start"\nelect n1\ncrash n3\nsection "Work"\n' + ROUTINE
    told = story(t, text + 'note "Now n3 is asked"\nexpect n3 leader\n')
    assert told.startswith("prepared: n1 leads term 1; n3 is down\n") and "Start" not in told
    assert "Expectation failed: expected n3 leader" in told
    assert '<rect class="note"' in t.read("a.svg") and "try `" not in told


def test_repeated_messages_under_load_leave_the_story_near_its_summary(t):
    render(t, LOSSY_LOAD, "story.svg").expect(0)
    render(t, LOSSY_LOAD, "summary.svg", "--summary").expect(0)
    assert height(t, "story.svg") < 1.2 * height(t, "summary.svg")


@pytest.mark.parametrize(
    ("text", "medium", "drawn"),
    [
        ("cluster 1\nelect n1\n", "slide", "drew every message"),
        (SHORT, "paper", "drew every message"),
        (SHORT, "slide", "drew the story"),
        (LONG, "paper", "drew the story"),
        ("cluster 7\ntimeout n1\nrepeat 24\ndeliver\nend\n", "slide", "drew the summary"),
    ],
)
def test_a_medium_gets_the_most_detail_that_fits(t, text, medium, drawn):
    render(t, text, "a.svg", "--for", medium).expect(0, err=drawn)


@pytest.mark.parametrize("option", ["--messages", "--all"])
def test_a_demand_for_every_message_is_never_lowered(t, option):
    render(t, LONG, "a.svg", "--for", "slide", option).expect(2, err="slides")


def test_a_slide_has_no_event_numbers_and_no_familiar_signs(t):
    words = slide(t, FROZEN)
    assert "n1 still trusts its lease" in words and FOLDED in words
    assert not re.search(r"event \d|green: leader|T2: term", words)


def test_a_slide_has_all_messages_of_the_story_unless_it_is_full(t):
    lines = LED + "crash n1\nelect n2\n"
    assert "RequestVote" in slide(t, lines)
    for back, down, winner in ("n1", "n2", "n3"), ("n2", "n3", "n1"), ("n3", "n1", "n2"):
        lines += f"restart {back}\nconverge\ncrash {down}\nelect {winner}\n"
    full = slide(t, lines + "restart n1\nconverge\nsnapshot n1\ncrash n3\n")
    assert "RequestVote" not in full and "n1 leads term 4" in full


def test_a_report_has_the_story(t):
    t.wavetank("run", "--report", t.write("a.scenario", LONG + "expect n1 leader\n")).expect(1)
    (report,) = Path(t.path("out")).rglob("*.md")
    text = report.read_text("utf-8")
    assert text.count("```mermaid") == 1 and FOLDED in text and "dropped: InstallSnapshot" in text


def test_text_omits_a_preparation_unless_it_is_asked_for(t):
    scenario = t.write("a.scenario", FROZEN)
    t.wavetank("render", "--text", scenario).expect(0, not_out="A lease")
    t.wavetank("render", "--text", "--prepare", scenario).expect(0, out="A lease")


def test_a_rule_that_holds_messages_is_no_arrow(t):
    lines = "hold n1 -> n3\nheartbeat n1\nsettle\nrelease n1 -> n3\n"
    assert "messages n1 → n3 are no longer held" in story(t, LED + lines + ROUTINE)
    render(t, LED + lines + ROUTINE, "a.mmd").expect(0)
    assert "-x" not in t.read("a.mmd") and "line to ×" not in t.read("a.svg")


def slide(t, text):
    render(t, text, "a.svg", "--for", "slide").expect(0, err="drew the story")
    body = t.read("a.svg").split("</style>")[1]
    return html.unescape(" ".join(re.findall(r">([^<>]+)<", body)))


def test_a_crowded_slide_leaves_out_the_routine_of_a_load(t):
    restarts = "for n in n2 n3\nshutdown $n\nadvance 300ms\nrestart $n\nadvance 300ms\nend\n"
    handover = "transfer n1 -> n3\nawait n3 leader within 1s\nshutdown n1\nadvance 300ms\n"
    load = 'load api "add 1" every 50ms timeout 200ms\nadvance 300ms\n'
    words = slide(t, LED + load + restarts + handover + "restart n1\nadvance 300ms\n")
    assert words.count('"add 1" of api') == 1 and "caused by the handover of n1" in words
    assert "later requests are left out" in words
    assert "(line" not in words and "node is down" not in words


def test_a_slide_gives_a_flights_duration_and_no_reasons_of_a_failure(t):
    late = 'propose n1 "add 1" as w\ndelay n1 -> n3 80ms\nadvance 100ms\n'
    words = slide(t, LED + late + "expect w refused\n")
    assert re.search(r"sent 8\dms earlier", words) and '"add 1" as w' in words
    assert "Expectation failed" in words and "Why it failed" not in words


def test_a_folded_write_has_an_arrow_to_each_node_in_mermaid(t):
    render(t, LED + ROUTINE, "a.mmd").expect(0, err="drew the story")
    arrows = re.findall(r"(?m)^ *\S+ ->> (\S+) :", t.read("a.mmd"))
    assert len(arrows) == 24 and len(set(arrows)) == 2


def test_a_lost_answer_has_an_arrow_in_mermaid(t):
    lines = 'request ann "add 50" to n1\ndrop n1 -> ann\nsettle\n'
    render(t, LED + lines + ROUTINE, "a.mmd").expect(0)
    assert re.search(r"(\w+) --x \1 : n1: its answer to ann", t.read("a.mmd").replace("<br/>", " "))
