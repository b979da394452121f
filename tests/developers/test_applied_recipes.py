"""Uses each addition of docs/reference/extending.md."""

import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest
import recipes

pytestmark = [
    pytest.mark.recipes,
    pytest.mark.skipif("RECIPES_ARE_APPLIED" not in os.environ, reason=".ci/release extending"),
]

FILES = {name: recipes.changed_files(patch) for name, patch in recipes.read().items()}
USED_HERE = """command condition subcommand export invariant planted_bug event_field trait
    engine_call fault message_field diagram_note"""
WRONG_VOTE = "cluster 3\nbug own_vote_for_n1\ntimeout n1\ndrop all\ntimeout n2\nsettle\n"


def in_tree(path):
    return (recipes.ROOT / path).read_text("utf-8")


def test_every_recipe_is_used_here():
    assert set(FILES) == set(USED_HERE.split())


@pytest.mark.parametrize("name", ["command", "invariant", "trait"])
def test_it_touches_at_most_five_files_by_hand(name):
    assert 1 <= len(FILES[name]) <= 5


def test_an_invariant_and_its_planted_bug_touch_at_most_five_files_besides_tests():
    both = FILES["invariant"] | FILES["planted_bug"]
    assert len({path for path in both if "/test/" not in path and ".scenario" not in path}) <= 5


@pytest.mark.parametrize("name", ["reboot", "uncommitted", "flush", "copies"])
def test_help_has_an_example_of_a_new_word_that_passes(t, name):
    example = t.wavetank("help", name).expect(0).out.partition("For example:\n\n")[2]
    example = example.partition("\n\n")[0]  # related words may follow
    assert name in example
    t.wavetank("run", t.write("x.scenario", example)).expect(0, out="1 passed")
    assert f"### `{name}`" in in_tree("docs/reference/language.md")


def test_a_definition_with_the_name_of_a_new_command_still_passes(t):
    t.scenario("a.scenario", "cluster 3\ndefine reboot\n  crash n1\n  restart n1\nend\nreboot\n")
    t.scenario(
        "b.scenario", "cluster 3\ndefine reboot n\n  crash $n\nend\nreboot n1\nexpect n1 crashed\n"
    )
    t.wavetank("run", "a.scenario", "b.scenario").expect(0, out="2 passed")


def test_nodes_and_requests_keep_names_that_new_conditions_have(t):
    scenarios = {
        "node": "cluster uncommitted copies c\nelect copies\nexpect c uncommitted follower\n"
        "expect copies leader\n",
        "let": "cluster 3\nelect n1\nlet copies = leader\nexpect copies term 1\n",
        "request": 'cluster 3\nelect n1\npropose n1 "add 1" as copies\nsettle\nexpect copies ok\n',
        "uncalled": "cluster 3\ndefine unused\n  expect copies ok\nend\n",
    }
    paths = [t.scenario(f"{name}.scenario", text) for name, text in scenarios.items()]
    t.wavetank("run", *paths).expect(0, out="4 passed")


def test_the_export_and_the_subcommand(t):
    t.scenario("scenarios/a.scenario", "cluster 3\nelect n1\nelect n2\n")
    for _ in range(2):  # the second run must recognize the file as its own
        t.wavetank("run", "--leaders", "scenarios").expect(0)
    assert [line.split()[1] for line in t.lines("out/leaders/a.txt")] == ["leader", "n1", "n2"]
    assert t.wavetank("count", "--kind", "section", "out/json/a.trace.jsonl").expect(0).out == "1\n"
    t.wavetank("help").expect(0, out="count the events")


def test_run_reports_the_invariant_with_its_risk(t):
    wanted = ["own vote", "n2 voted for n1", "n2 became a candidate in the same", "The risk"]
    t.wavetank("run", t.scenario("x.scenario", WRONG_VOTE)).expect(
        1, out=[*wanted, "If n2 and its rival both win"]
    )


@pytest.mark.parametrize(
    "command", [("fuzz", "--bug", "own_vote_for_n1", "--seeds", "1..5"), ("shrink", "x.scenario")]
)
def test_a_search_saves_the_invariant_with_its_title(t, command):
    t.scenario("x.scenario", WRONG_VOTE)
    t.wavetank(*command).expect(
        1, out="became a candidate", not_out="engine failure", not_err="Assertion"
    )
    (found,) = Path(t.path("found")).iterdir()
    text = found.read_text("utf-8")
    assert re.search(r"n\d becomes a candidate although it has voted for a rival", text), text
    again = t.wavetank("run", "--bug", "own_vote_for_n1", str(found))
    again.expect(1, out="became a candidate in the same term")


def test_the_catalogue_has_the_planted_bug_and_no_other_violation_of_the_invariant(t):
    t.wavetank("run", "--no-trace", "scenarios", cwd=recipes.ROOT).expect(0, out="own_vote_for_n1")


def test_the_event_field_is_written_read_and_documented(t):
    steps = "timeout n1\ntimeout n1\ndrop all\ntimeout n1\nsettle\nexpect event term n2 missed 2\n"
    t.wavetank("run", t.scenario("x.scenario", f"cluster 3\n{steps}")).expect(0)
    events = map(json.loads, t.lines("out/json/x.trace.jsonl"))
    assert [event["missed"] for event in events if "missed" in event] == [2, 2]
    t.wavetank("replay", "out/json/x.trace.jsonl").expect(0)
    assert '"missed"' in in_tree("docs/reference/trace.schema.json")


WORN = """cluster 3
preset elected n1
disk n2 n3 worn
propose n1 "add 2"
advance 1s
propose n1 "add 1" as w
advance 50ms
expect w ok
"""


def test_a_new_fault_is_cited_drawn_and_repaired(t):
    reason, repair = "n2 and n3 have worn disks (line 3).", "with `disk n2 n3 ok` before line 7"
    t.wavetank("run", "--svg", t.write("x.scenario", WORN)).expect(1, out=[reason, repair])
    assert ">disk worn<" in t.read("out/svg/x_1.svg")
    repaired = WORN.replace("advance 50", "disk n2 n3 ok\nadvance 50")
    t.wavetank("run", t.write("y.scenario", repaired)).expect(0)


def test_a_new_note_stands_at_its_node_in_all_four_formats(t):
    t.scenario("x.scenario", "cluster 3\nelect n1\nelect n2\n")
    t.wavetank("run", "--svg", "--plantuml", "--mermaid", "x.scenario").expect(0)
    text = t.wavetank("render", "--text", "out/json/x.trace.jsonl").expect(0).out
    assert re.findall(r"(n\d): takes over", text) == ["n2"]
    assert t.read("out/svg/x_1.svg").count(">takes over<") == 1
    for diagram in ("out/plantuml/x_1.puml", "out/mermaid/x_1.mmd"):
        assert re.findall(r"note over (n\d) .*takes over", t.read(diagram)) == ["n2"]


def test_a_message_has_the_new_field(t):
    steps = """cluster 3
elect n1
heartbeat n1
settle
timeout n2
expect message n2 -> n3 RequestVote committed 1
drop all
inject n1 -> n3 RequestVote term 5 last 1@1 committed 2
settle
expect n3 term 5
expect sent n3 -> n1 RequestVoteReply term 5 0 times
inject n1 -> n3 RequestVote term 5 last 1@1 committed 1
settle
expect sent n3 -> n1 RequestVoteReply term 5 1 times
"""
    t.wavetank("run", t.scenario("x.scenario", steps)).expect(0, out="1 passed")
    assert '"committed":1' in t.read("out/json/x.trace.jsonl")
    t.wavetank("replay", "out/json/x.trace.jsonl").expect(0)


def edit(t, name, old, new):
    assert old in t.read(name)
    t.write(name, t.read(name).replace(old, new, 1))


def program(t):
    """The template for Python, which declares the trait and has the call."""
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    edit(t, "mine/main.py", "reset=True", "reset=True, counts_ticks=True")
    method = "    def flush(self):\n        self.raft.campaign()\n\n"
    edit(t, "mine/main.py", "    def propose(", f"{method}    def propose(")
    return f"{shlex.quote(sys.executable)} -B mine/main.py"


def plug_in(t):
    """The same for C."""
    t.wavetank("new", "--engine", "c", "mine").expect(0)
    head = "const sim_engine wavetank_engine = {"
    function = "static void flush(void *s, sim_us now) { timer(s, now, SIM_TIMER_ELECTION); }\n"
    edit(t, "mine/mine.c", head, f"{function}{head} .flush = flush, .counts_ticks = true,")
    subprocess.run(["make", "-sC", t.path("mine"), "CFLAGS="], check=True)
    return "mine/mine.so"


@pytest.mark.parametrize("engine", [program, plug_in])
def test_an_engine_declares_the_trait(t, engine):
    named = engine(t)
    t.scenario("x.scenario", "cluster 3\nskew n1 +1s\n")
    t.wavetank("run", "x.scenario").expect(0, out="1 passed")
    t.wavetank("run", "--engine", named, "x.scenario").expect(
        0, out="cannot follow a clock that jumps"
    )
    t.wavetank("fuzz", "--engine", named, "--seeds", "1..3").expect(0)
    assert "| `counts_ticks` |" in in_tree("docs/library/engines.md")


@pytest.mark.parametrize("engine", [program, plug_in])
def test_an_engine_gets_the_call(t, engine):
    t.scenario("x.scenario", "cluster 3\nflush n2\nexpect n2 candidate term 1\n")
    t.wavetank("run", "--engine", engine(t), "x.scenario").expect(0, out="1 passed")
    t.wavetank("run", "x.scenario").expect(1, out="follower")
    assert "| `flush` |" in in_tree("docs/reference/engine_protocol.md")
