"""What repeats is shown once, and the label that stands for the repeats agrees with the trace."""

import json
import re
from pathlib import Path

import pytest
from harness import ROOT, check, needs_bugs
from hosted_library import built_engine
from svg_checks import words_of

TRANSFER = (
    "cluster 3; preset elected n1; transfer n1 -> n3; isolate n3; "
    'request anna "add 1" as write; await write ok within 1min'
)


def draw(t, script, *options, code=0):
    """The words of each picture of the last section, and the events of that section."""
    t.write("a.scenario", script.replace("; ", "\n") + "\n")
    t.wavetank("run", "--quiet", "--svg", *options, "a.scenario").expect(code)
    events = [json.loads(line) for line in t.lines("out/json/a.trace.jsonl")[1:-1]]
    section = events[-1]["section"]
    pages = sorted(Path(t.path("out/svg")).glob(f"a_{section}*.svg"))
    return [words_of(str(page)) for page in pages], [e for e in events if e["section"] == section]


def count(events, **fields):
    return sum(fields.items() <= e.items() for e in events)


def test_one_lost_heartbeat_is_not_all_of_them(t):
    (words,), _ = draw(t, 'cluster 3; elect n1; section "a"; advance 500ms; isolate n1')
    above, below = words.split("isolate n1")
    check(
        "n1: 8 heartbeats, all acknowledged, every 50 ms" in above and "heartbeat" in below, words
    )


def test_a_heartbeat_whose_reply_is_lost_is_not_acknowledged(t):
    (words,), _ = draw(
        t,
        'cluster 3; preset elected n1; cut n3 -> n1; section "a"; advance 520ms',
    )
    check("no answer from n3" in words and "all acknowledged" not in words, words)


def test_a_failed_election_is_drawn_once_and_counted(t):
    script = 'cluster 3; crash n2 n3; section "a"; advance 5s; settle'
    (words,), events = draw(t, script)
    elections = count(events, kind="timer", timer="election")
    label = f"n1: {elections - 1} more × RequestVote, no answer from n2 n3, up to T{elections}"
    check(elections > 10 and label in words, f"{label}\n{words}")
    period_ms = int(re.search(r"about every (\d+) ms", words)[1])
    check(abs(period_ms - 5000 / elections) < 30, words)


def test_progress_is_never_a_repeat(t):
    logs = 'preset log n1 "1@1 2@2 3@3 4@4 5@5 6@6"; preset log n2 "1@1 2@1 3@2 4@3 5@4 6@5"'
    pages, events = draw(t, f'cluster 2; {logs}; section "a"; elect n1; converge')
    check(count(events, kind="send", ok="no") > 2, "the leader does not go back step by step")
    check("more ×" not in " ".join(pages), pages)


@pytest.mark.slow
def test_a_minute_of_retries_takes_one_picture(t):
    needs_bugs(t)
    (words,), events = draw(t, TRANSFER, "--bug", "transfer_never_ends", code=1)
    label = re.search(r"(\d+) more elections and (\d+) more attempts", words)
    drawn = words.count("client asks: anna")
    check(int(label[2]) + drawn == count(events, kind="request", name="write"), words)
    drawn = words.count("election timeout")
    check(int(label[1]) + drawn == count(events, kind="timer", node="n3"), words)


def test_messages_that_circle_without_a_timer_are_a_cycle(t):
    engine = built_engine("hashicorp", "hashicorp")
    text = Path(ROOT, "sim/engines/hashicorp/found/snapshot_sent_again_and_again.scenario")
    script = text.read_text("utf-8").split('section "A second later')[0]
    (words,), events = draw(t, script, "--engine", engine)
    label = re.search(r"(\d+) more × AppendEntries \+ InstallSnapshot, with refusals by n3", words)
    check(int(label[1]) + 1 == count(events, kind="send", type="InstallSnapshot"), words)


def test_a_table_has_the_same_label_as_the_picture(t):
    script = 'cluster 3; preset elected n1; section "a"; advance 5020ms'
    (words,), _ = draw(t, script)
    t.wavetank("docs", "--quiet", "a.scenario").expect(0)
    label = re.search(r"n1: \d+ heartbeats, all acknowledged, every 50 ms", words)[0]
    page = "".join(path.read_text("utf-8") for path in Path(t.path("out")).rglob("a.rst"))
    check(label in page and "The table ends here" not in page, page)


def test_a_recording_without_causes_is_folded_by_time(t):
    draw(t, "cluster 3; elect n1; advance 2s")
    header, *events, _ = map(json.loads, t.lines("out/json/a.trace.jsonl"))
    lines = [{key: header[key] for key in ("format", "nodes")}]
    for event in events:
        if event["kind"] in ("timer", "term", "vote", "role", "send", "deliver"):
            kept = event.keys() - {"section", "line", "cause", "causes", "state"}
            lines.append({key: event[key] for key in kept} | {"seq": len(lines)})
    t.write("r.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
    t.wavetank("render", "--out", "r", "r.jsonl").expect(0)
    (page,) = Path(t.path("r")).rglob("*.svg")
    check("heartbeats, all acknowledged, every 50 ms" in words_of(str(page)), words_of(str(page)))
