"""Reports, annotations, the debugger, pictures and tables show a stopped thread."""

import html
import json
import re
from pathlib import Path

import pytest
from harness import Case
from threaded import PLACE, RACE, STATEMENT, engine, run_race

TRACE = "out/json/race.trace.jsonl"
WHERE = f"{PLACE} in count_vote"
MEANWHILE = "meanwhile n1 became follower in term 2"
STUCK = RACE.split("isolate")[0]


def words(text):
    return " ".join(text.split())


@pytest.fixture(scope="module")
def race(tmp_path_factory):
    """A folder with the race's trace and exports. The thread's name looks like markup."""
    t = Case(str(tmp_path_factory.mktemp("race")))
    exports = ("--svg", "--plantuml", "--mermaid", "--csv")
    t.report = run_race(t, "office", "markup", options=exports).expect(1).out
    return t


def test_the_short_report_has_the_stop_and_what_happened_meanwhile(race):
    paragraph = words(race.report.split("The stopped thread\n")[1].split("\n\n")[0])
    assert paragraph.startswith("On n1, the thread of receive <b>")
    assert f"stopped at {WHERE}, before `{STATEMENT}`; {MEANWHILE}" in paragraph
    assert "\x1b" not in race.report and "receive (threaded_engine.py" not in race.report


def test_no_rule_accuses_a_stopped_thread_of_an_omission(race):
    assert "stays candidate" not in race.report
    assert "! n1 becomes leader of term 2 with the vote of n1" in race.report


@pytest.mark.slow
def test_why_it_waits_names_the_thread_and_the_full_report_has_its_stack(t):
    done = run_race(t, text=STUCK + "await n1 leader within 10ms\n", options=["--verbose"])
    why = done.expect(1).out.split("Why it waits\n")[1].split("\n\n")[0]
    assert f"On n1, the thread of receive is stopped at {WHERE} (since line 5)." in why
    done.expect(1, out=[f"      count_vote ({PLACE})\n", f"up, preempted at {PLACE}"])
    assert "Raft's rule" not in done.out


@pytest.mark.slow
def test_annotations_show_both_events_and_are_recognized_again(t):
    annotated = run_race(t, "markup", options=["--annotate"]).expect(0).out
    assert re.search(rf'^settle +# n1 preempted "thread of .*, at {WHERE}"', annotated, re.M)
    assert re.search(rf'^proceed n1 +# n1 proceeds "{WHERE}; {MEANWHILE}', annotated, re.M)
    assert run_race(t, "markup", options=["--annotate"], text=annotated).out == annotated


def test_the_picture_has_both_events_as_plain_text(race):
    svg = race.read("out/svg/race_1.svg")
    text = "".join(html.unescape(re.sub(r"<[^>]*>", " ", svg)).split())
    for part in (f"a thread stops at {WHERE} thread of receive <b>&", f"goes on from {WHERE}"):
        assert "".join(part.split()) in text
    assert text.index("".join(MEANWHILE.split())) < text.rindex("elected")
    assert "<b>" not in svg


@pytest.mark.parametrize("name", ["plantuml/race_1.puml", "mermaid/race_1.mmd"])
def test_diagrams_have_both_events_as_plain_text(race, name):
    text = words(re.sub(r"\\n|<br/>", " ", race.read(f"out/{name}"))).replace("#58;", ":")
    assert f"a thread stops at {WHERE} thread of receive" in text and MEANWHILE in text
    assert "receive <b>" not in text and "**x" not in text


def test_the_table_has_both_events(race):
    table = race.read("out/csv/race.csv")
    assert f"preempt at {WHERE}, before {STATEMENT}: thread of receive" in table
    assert re.search(f"proceed from {WHERE}: thread of .*; {MEANWHILE}", table)


def test_the_debugger_shows_a_stopped_thread_until_it_goes_on(race):
    end = next(e for e in map(json.loads, race.lines(TRACE)) if e.get("kind") == "proceed")
    keys = f":print n1\n:goto {end['seq']}\n:print n1\n"
    done = race.wavetank("replay", "--step", "--at", str(end["seq"] - 1), TRACE, stdin=keys)
    (line,) = re.findall(r"n1 thread: .*", done.expect(0).out)
    assert f"preempt at {WHERE}" in line and MEANWHILE in line
    done.expect(0, out=f"    count_vote ({PLACE})\n")


@pytest.mark.slow
@pytest.mark.long
def test_a_branch_of_the_debugger_stops_a_thread(t):
    run_race(t, text="cluster 3\ntimeout n1\n").expect(0)
    keys = f'>\n:do preempt n1 at "{PLACE}"\n:do settle\n:do proceed n1\n:save branch.scenario\n'
    done = t.wavetank("replay", "--step", "--engine", engine(), TRACE, stdin=keys)
    done.expect(0, out=[f"up, preempted at {PLACE}", "n1    leader"])
    assert f'preempt n1 at "{PLACE}"' in t.read("branch.scenario")


def test_a_trace_that_names_wrong_events_still_opens(race, t):
    lines = [json.loads(line) for line in race.lines(TRACE)]
    for e in lines:
        e.update({key: 10**9 for key in ("asked", "stopped") if key in e})
    t.write("x.trace.jsonl", "".join(json.dumps(e) + "\n" for e in lines))
    t.wavetank("render", "--svg", "--csv", "x.trace.jsonl").expect(0)
    assert "meanwhile" not in next(Path(t.folder).rglob("*.csv")).read_text("utf-8")
