"""A finding has a title and sections that say what happens, and takes little time.

STORY_SEEDS sets the seeds of the search for each planted bug.
"""

import json
import os
import re
import shlex
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest
from c_templates import build_plugin
from harness import PROGRAM, bugs_that_can_be, check, needs_bugs
from stories import commands, sections, title, without_bugs

SEEDS = os.environ.get("STORY_SEEDS", "1..40")
SHORT = "found/x-shrunk.scenario"
LOST_VOTE = "cluster 3\nheal\ntimeout n2\ntimeout n3\ncrash n3\nrestart n3\nsettle\n"
UNITS = {"us": 1, "ms": 1000, "s": 10**6, "min": 60 * 10**6, "h": 3600 * 10**6}
# What a title or a section says, and the event that the run must have for it.
CLAIMS = {
    r"(n\d+) crashes": {"kind": "crash"},
    r"(n\d+) (?:crashes and )?restarts": {"kind": "restart"},
    r"(n\d+) is elected": {"kind": "role", "to": "leader"},
    r"(n\d+) takes a snapshot": {"kind": "snapshot", "op": "taken"},
    r"(n\d+)'s disk stalls": {"kind": "disk", "op": "held"},
    r"()a restart": {"kind": "restart"},
    r"()a network cut": {"kind": "partition"},
    r"()a lost message": {"kind": "drop"},
    r"()a membership change,": {"kind": "config"},
}


def shrink(t, text, *options):
    t.write("x.scenario", text)
    Path(t.path(SHORT)).unlink(missing_ok=True)
    t.wavetank("shrink", "x.scenario", *options).expect(1)
    return t.read(SHORT)


def check_form(text):
    parts = " ".join(section.split(":")[0] for section in sections(text))
    check(re.fullmatch("(Set-up )?(Fault )?Failure", parts), text)
    clause = sections(text)[-1].removeprefix("Failure: ")
    check(title(text).lower().endswith(clause.lower()) and clause.count(" ") >= 3, text)
    check(not re.search(r"^(section|prepare) .*\n(\n|#|\Z)", text, re.MULTILINE), text)


def check_claims(text, events):
    for number, words in enumerate([title(text), *sections(text)]):
        own = [e for e in events if e["section"] in (number, 0) or not number]
        if words.startswith("Failure"):
            continue
        for pattern, wanted in CLAIMS.items():
            for node in re.findall(pattern, words):
                fields = wanted | ({"node": node} if node else {})
                check(any(fields.items() <= e.items() for e in own), (pattern, text))
    before_faults = [e["kind"] for e in events if e["section"] == 1]
    if sections(text)[0].startswith("Set-up"):
        check(not {"crash", "partition", "duplicate", "pause"} & {*before_faults}, text)


def check_time(t, text, bug, cause):
    """With half of any `advance`, the failure is gone, or the fixed core fails too."""
    for found in re.finditer(r"(?m)^  advance ([\d.]+)([a-z]+)", text):
        us = float(found[1]) * UNITS[found[2]]
        if us <= 2000:
            continue
        half = f"{text[: found.start()]}advance {int(us / 2)}us{text[found.end() :]}"
        t.write("half/x.scenario", half)
        args = "--bug", bug, "--seeds", "1..1", "--found", "none", "--known", "half"
        if "shows no finding" not in t.wavetank("fuzz", *args).err:
            same = json.loads(t.wavetank("shrink", "--json", "half/x.scenario", *args[:2]).out)
            yield same["cause"] == cause and not t.wavetank("run", "half").code
        else:
            yield False


@pytest.mark.slow
@pytest.mark.long
def test_the_findings_of_all_planted_bugs_are_stories(t):
    needs_bugs(t)
    count, wasteful = 0, []
    for bug in bugs_that_can_be(t):
        options = "--bug", bug, "--seeds", SEEDS, "--json"
        out = t.wavetank("fuzz", *options, "--found", bug).out
        findings = [json.loads(line) for line in out.splitlines()[:-1]]
        if not findings:
            continue
        for finding in findings:
            t.wavetank("run", "--no-trace", without_bugs(t, finding["file"])).expect(0)
        files = [finding["file"] for finding in findings]  # the folder also has remarks, which pass
        t.wavetank("run", "--bug", bug, *files).expect(1, out="0 passed")
        again = t.wavetank("fuzz", *options, "--for", "1min", "--known", bug).expect(0).out
        check(again.count('"known":true') == len(findings), again)
        for finding in findings:
            text = t.read(finding["file"])
            check_form(text)
            check(not re.search(r"event \d", text), text)
            check(bug not in title(text) and finding["title"] != title(text), text)
            trace = t.lines(f"out/json/{finding['file'].removesuffix('.scenario')}.trace.jsonl")
            events = [json.loads(line) for line in trace[1:-1]]
            check_claims(text, events)
            if events[-1]["kind"] == "violation":
                check(events[-1]["section"] == len(sections(text)), text)
                # Only a wait can stop between a victory and the new leader's first write.
                waits = re.search(r"await (?!n\d leader)|advance 1min", text)
                check(not waits, text)
            wasteful += [text for spare in check_time(t, text, bug, finding["cause"]) if spare]
            count += 1
    # Bisection can miss a shorter time, because a failure may come and go as the time changes.
    check(count >= 20 and len(wasteful) <= count // 20, (count, wasteful))


def test_a_wait_is_spelled_out_or_cut(t):
    needs_bugs(t)
    slow = "cluster 2\noption latency 100ms..140ms\noption election_timeout 150ms..200ms\n"
    lines = commands(shrink(t, slow + "advance 1min\n", "--bug", "vote_twice"))
    check(sorted(lines[1:]) == ["bug vote_twice", "settle", "timeout n1", "timeout n2"], lines)
    text = "cluster 3\noption lease_reads on\npreset elected n2\nisolate n2\nadvance 226ms\n"
    text = shrink(t, text + 'read n2 "get" lease\n', "--bug", "lease_ignores_drift")
    check(re.search(r"advance [12]\d0ms +# n\d is elected", text), text)


def findings_of(t, bug):
    needs_bugs(t)
    t.wavetank("fuzz", "-j1", "--seeds", "1..40", "--bug", bug).expect(1)
    return "".join(path.read_text("utf-8") for path in Path(t.path("found")).glob("*.scenario"))


@pytest.mark.slow
def test_a_write_that_need_not_be_distinct_adds_one(t):
    assert set(re.findall(r'"add \d+"', findings_of(t, "no_noop"))) == {'"add 1"'}


@pytest.mark.slow
def test_a_title_begins_with_the_guilty_step(t):
    titles = re.findall("^scenario .*", findings_of(t, "reply_before_durable"), re.MULTILINE)
    assert any(re.match(r'scenario "n\d acknowledges entry \d+ while', title) for title in titles)


@pytest.mark.slow
def test_a_wait_stays_short_if_its_messages_multiply(t):
    """Each heartbeat starts another endless exchange, so a minute has millions of events."""
    engine = build_plugin(t, "mine", "r->next[m->from]--;", ";")
    text = "cluster 3\ncrash n3\nelect n1\nshutdown n1\nrestart n1 n3\nadvance 180ms\n"
    text = shrink(t, text + "await all applied equal within 5s\n", "--engine", engine)
    check("no progress" in text and commands(text)[-1].endswith("within 5s"), text)


@pytest.mark.slow
def test_a_stuck_run_keeps_its_whole_wait(t):
    needs_bugs(t)
    text = 'cluster 3\npreset elected n1\nadvance 1min\nread n1 "get" as probe\n'
    text = shrink(t, text + "await not probe pending within 5s\n", "--bug", "no_noop")
    check(commands(text)[-1].endswith("within 5s") and "advance 1min" not in text, text)
    check(title(text).lower().startswith("a read is never answered: "), text)
    t.wavetank("run", "--no-trace", without_bugs(t, SHORT)).expect(0)


@pytest.mark.slow
def test_a_users_title_and_sections_stay(t):
    needs_bugs(t)
    text = 'scenario "The \\"cluster 9\\" costs \\$5"\ncluster 5\nsection "Noise"\npause n5\n'
    text += 'resume n5\nprepare "Rivals"\nheal\ntimeout n2\ntimeout n3\nsection "n3 forgets"\n'
    text += "heal\ncrash n3\nrestart n3\nsettle\n"
    for _ in range(2):
        text = shrink(t, text, "--bug", "vote_not_durable")
        check(title(text) == 'The \\"cluster 9\\" costs \\$5', text)
        check('prepare "Rivals"\n  timeout n2\n' in text and "cluster 3\n" in text, text)
        check(sections(text) == ["Rivals", "n3 forgets"] and "  crash n3\n" in text, text)
    text = shrink(t, f'scenario "Mine"\n{LOST_VOTE}', "--bug", "vote_not_durable")
    check(title(text) == "Mine" and len(sections(text)) == 3, text)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("title_line", "warns"),
    [('scenario "Mine"', True), ('scenario "Election Safety"', False), ("", False)],
)
def test_shrink_says_that_kept_titles_are_the_originals(t, title_line, warns):
    needs_bugs(t)
    path = t.write("x.scenario", f"{title_line}\n{LOST_VOTE}")
    result = t.wavetank("shrink", "--bug", "vote_not_durable", path).expect(1)
    assert ("found/x-shrunk.scenario keeps the original's titles" in result.err) == warns


@pytest.mark.slow
@pytest.mark.parametrize("title_line", ["", 'scenario "Mine"'])
def test_a_combination_gets_the_sections_of_a_plain_scenario(t, title_line):
    steps = "elect n1\nexpect n2 leader\n"
    plain = shrink(t, f"{title_line}\ncluster 3\n{steps}")
    combined = shrink(t, f"{title_line}\nwith cluster 3 5\n{steps}")
    assert sections(combined) == sections(plain)


@pytest.mark.slow
def test_a_finding_gets_new_titles_when_it_is_shrunk_again(t):
    needs_bugs(t)
    bug = "--bug", "vote_not_durable"
    first = shrink(t, LOST_VOTE, *bug)
    check(title(first) == "After a restart, n2 votes for two candidates in one term", first)
    check(sections(first)[1] == "Fault: n2 crashes and restarts", first)
    edited = first.replace("cluster 2", "cluster 3").replace("n2", "n3")
    edited = edited.replace("  crash", "  pause n1\n  resume n1\n  crash")
    for text in (first, edited, f'scenario "Election Safety"\n{LOST_VOTE}'):
        again = shrink(t, text, *bug)
        check(again.split("\nscenario")[1][:-18] == first.split("\nscenario")[1][:-18], again)


def test_no_section_is_added_where_a_condition_counts(t):
    text = shrink(t, "cluster 2\ntimeout n1\ncrash n1\nexpect event role n1 0 times\n")
    check(len(sections(text)) == 1, text)
    t.wavetank("run", "--no-trace", SHORT).expect(1)


@pytest.mark.slow
def test_lossy_links_names_and_upgrades_are_shrunk(t):
    text = "cluster 4\noption n4 batch_max 1\nelect n1\nlet old = leader\nrestart n3 with pre_vote"
    text += ' on\nlink old -> all loss 100%\npropose old "add 1" as w\nsettle\nexpect w ok\n'
    text = shrink(t, text.replace("settle\nexpect w ok", "settle\nawait w ok within 10ms"))
    check_form(text)
    check("restart" not in text and "batch_max" not in text, text)
    t.wavetank("run", "--no-trace", SHORT).expect(1)


@pytest.mark.slow
def test_conformance_and_every_order_write_stories(t):
    needs_bugs(t)
    t.write("race.scenario", "cluster 3\ntimeout n1\ntimeout n2\nsettle\nexpect n1 leader\n")
    args = "--bug", "vote_twice", "--seeds", "1..30", "--scenarios", "race.scenario"
    t.wavetank("conformance", "native", *args).expect(1)
    t.wavetank("run", "--every-order", "race.scenario").expect(1)
    saved = list(Path(t.folder, "out/conformance").rglob("*.scenario"))
    check(saved, "conformance has saved nothing")
    for path in [*saved, Path(t.folder, "found/race.scenario")]:
        check_form(path.read_text("utf-8"))
    order = t.read("found/race.scenario")
    check("'n1 leader' fails" in title(order) and "RequestVote to n3 is late" in order, order)


@pytest.mark.slow
def test_an_interrupt_in_the_first_run_of_shrink_has_a_message(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    t.write("x.scenario", "cluster 3\nadvance 1000h\n")
    engine = f"{shlex.quote(sys.executable)} -B mine/main.py"
    command = [PROGRAM, "shrink", "x.scenario", "--engine", engine, "--engine-log", "log"]
    with subprocess.Popen(command, cwd=t.folder, stderr=subprocess.PIPE, text=True) as running:
        while running.poll() is None and not (t.exists("log") and '"receive"' in t.read("log")):
            time.sleep(0.01)
        running.send_signal(signal.SIGINT)
        said = running.stderr.read()
    check(running.returncode == 130 and "interrupted" in said and not t.exists("found"), said)


def test_the_story_of_a_difference_loses_its_titles_too(t):
    needs_bugs(t)
    bug = "--bug", "vote_not_durable"
    first = shrink(t, LOST_VOTE, *bug)
    stale = first.replace('"Failure: ', '"Difference: ').replace("Fault: n2", "Fault: n9")
    assert sections(shrink(t, stale, *bug)) == sections(first)
