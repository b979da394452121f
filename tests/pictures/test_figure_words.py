"""Labels and legends say what has happened, in every format."""

import os
import re
import shutil
from pathlib import Path

import pytest
import real_parsers
from figure_checks import plain_text
from hosted_library import built_engine
from text_checks import width_of

TRACE = "out/json/a.trace.jsonl"
LED = "cluster 3; preset elected n1; "
MISSED_SNAPSHOT = (
    'cluster 3; elect n1; isolate n3; propose n1 "add 1"; converge; snapshot n1; heal; '
    "heartbeat n1; settle until message n1 -> n3 InstallSnapshot; "
)
in_every_format = pytest.mark.parametrize("ending", ["svg", "mmd", "puml", "txt"])


def run(t, script, *options):
    path = t.write("a.scenario", script.replace("; ", "\n") + "\n")
    return t.wavetank("run", *options, path).expect(0)


def drawn(t, ending, *options):
    """Its words, without line breaks, commas and the lanes of the text."""
    t.wavetank("render", "--messages", TRACE, "-o", f"a.{ending}", *options).expect(0)
    return " ".join(re.sub("[│┃┊░,]", " ", plain_text(Path(t.path(f"a.{ending}")))).split())


@pytest.mark.parametrize("ending", ["mmd", "puml", "txt"])
def test_a_legend_does_not_call_a_committed_entry_uncommitted(t, ending):
    run(t, LED + 'propose n1 "add 1" as w; settle; expect w committed')
    words = drawn(t, ending)
    assert "not known by its node to be committed" in words and "not committed" not in words


@in_every_format
@pytest.mark.parametrize(
    ("faults", "label"),
    [
        ("partition n1 n2 | n3 n4 n5; isolate n1", "n1 | n2 | n3 n4 n5"),
        ("isolate n1; isolate n2", "n1 | n2 | n3 n4 n5"),
        ("cut n3 -> n4; partition n1 n2 | n3 n4 n5", "n1 n2 | n3 n4 n5 n3 → n4"),
    ],
)
def test_a_partition_has_the_sides_that_are_in_force(t, ending, faults, label):
    run(t, f'cluster 5; preset elected n1; figure "F"; {faults}')
    assert f"cut {label}" in drawn(t, ending)


@pytest.mark.parametrize(
    ("faults", "pair"),
    [
        ("cut n1 n2 <-> n3 n4 n5; partition n1 | n2 n3 n4 n5", "n2 and n3"),
        ("isolate n4; partition n1 | others", "n2 and n4"),
        ("partition n1 n2 | n3 n4 n5; heal; partition n1 | n2 n3 n4 n5", None),
        ("partition n1 n2 | n3 n4 n5; partition n1 | n2 | n3 n4 n5", None),
        ("isolate n1; isolate n2", None),
    ],
)
def test_a_group_that_an_earlier_cut_divides_gets_a_warning(t, faults, pair):
    said = run(t, f"cluster 5; {faults}").err
    assert f"warning: {pair} are in one group" in said if pair else not said


@in_every_format
def test_a_snapshot_of_an_old_term_is_refused(t, ending):
    run(t, MISSED_SNAPSHOT + "hold n1 -> n3; cut n1 <-> n2; elect n2; release n1 -> n3; settle")
    words = drawn(t, ending)
    assert "InstallSnapshot T1 2@1" in words and "refused T2 stale term" in words
    assert "has 0 bytes" not in words


@in_every_format
def test_rounds_are_shown_while_a_read_waits(t, ending):
    run(t, LED + 'heartbeat n1; deliver 2; read n1 "get"; deliver 2; settle; heartbeat n1; settle')
    rounds = re.findall(r"heartbeat T1( round \d)?", drawn(t, ending))
    assert " round 1" in rounds and rounds[0] == rounds[-1] == ""
    assert "match 1 round 1" in drawn(t, ending)


@in_every_format
def test_a_message_that_is_lost_on_its_way_to_a_chosen_node_is_drawn(t, ending):
    run(t, MISSED_SNAPSHOT + "drop n1 -> n3 InstallSnapshot")
    assert re.search(r"InstallSnapshot (lost: )?dropped", drawn(t, ending, "--nodes", "n3"))


@pytest.mark.parametrize("rest", ["", '; section "Next"; crash n3'])
def test_the_margin_has_the_last_lines_although_their_messages_are_hidden(t, rest):
    hiding = 'cluster 3; section "S"; elect n1; hide AppendEntries; hide AppendEntriesReply; '
    run(t, hiding + "heartbeat n1; deliver n1 -> n2; deliver n2 -> n1" + rest)
    words = drawn(t, "svg")
    assert words.index("deliver n1 -> n2") < words.index("deliver n2 -> n1")
    assert "deliver n2 -> n1" in drawn(t, "svg", "--section", "1")
    if rest:
        drawn(t, "svg")
        texts = re.findall(r' y="([\d.]+)"[^>]*>([^<]*)', t.read("a.svg"))
        places = {x: float(y) for y, x in texts}
        assert places["deliver n2 -&gt; n1"] < places["Next"]


@pytest.mark.parametrize("form", ["--text", "--ascii"])
def test_the_summary_as_text_keeps_to_its_width(t, form):
    run(t, LED + f'section "{"A long title … " * 9}"; isolate n1; propose n1 "add 1"; elect n2')
    whole = t.wavetank("render", "--summary", form, TRACE).expect(0).out
    narrow = t.wavetank("render", "--summary", form, "--width", "50", TRACE).expect(0).out
    assert max(map(width_of, narrow.splitlines())) <= 50 < max(map(width_of, whole.splitlines()))
    assert narrow.split() == whole.split()


def test_mermaid_has_one_directive_and_it_comes_first(t):
    run(t, LED + "heartbeat n1")
    drawn(t, "mmd")
    first, second, *rest = t.read("a.mmd").splitlines()
    assert first.startswith("%%{init") and second == "sequenceDiagram" and "%%" not in "".join(rest)


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("rsvg-convert"), reason="it needs rsvg-convert")
def test_png_converts_the_timeline_and_the_logs(t):
    run(t, "cluster 3; elect n1", "--png", "--timeline", "--logs")
    for folder in "timeline", "logs":
        assert Path(t.path(f"out/{folder}/a.png")).read_bytes().startswith(b"\x89PNG")
    run(t, "cluster 3; elect n2")
    assert not list(Path(t.path("out")).rglob("*.png"))


@pytest.mark.slow
@pytest.mark.skipif(bool(real_parsers.missing_plantuml()), reason="it needs PlantUML and java")
def test_plantuml_draws_into_a_folder_whose_name_the_locale_lacks(t):
    path = t.write("a.scenario", "cluster 3\nelect n1\n")
    t.wavetank("run", "--plantuml-svg", "-o", "Übung", path, env={"LC_ALL": "C"}).expect(0)
    assert "</svg>" in t.read("Übung/plantuml/a_1.svg")
    assert sorted(os.listdir(t.folder)) == ["a.scenario", "Übung"]


# ---- libraries ----


def run_on(t, library, script):
    run(t, script, "--engine", built_engine(library, f"{library}.so"))


@pytest.mark.slow
@pytest.mark.parametrize("library", ["etcd", "tikv", "hashicorp"])
def test_an_empty_append_is_no_heartbeat_if_the_library_has_its_own(t, library):
    run_on(t, library, 'cluster 3; elect n1; propose n1 "add 1"; advance 120ms')
    words = drawn(t, "txt", "--width", "200")
    assert "heartbeat T" in words and re.search(r"AppendEntries T\d (?!\+)", words)
    hidden = drawn(t, "txt", "--width", "200", "--hide", "heartbeats")
    assert not re.search(r"heartbeat T|AppendEntries T\d (?!\+|prev \S+ \+)", hidden)


@pytest.mark.slow
@pytest.mark.parametrize("library", ["etcd", "tikv"])
def test_a_refused_probe_is_an_append_and_its_refusal_claims_no_match(t, library):
    run_on(t, library, MISSED_SNAPSHOT + "settle")
    words = drawn(t, "txt")
    assert re.search(r"AppendEntries T1 prev 2@1 \S+ refused", words)
    assert not re.search(r"heartbeat T1 prev", words)
    assert '"ok":"no","prev":2,"match":0,"conflict":"1@1"' in t.read(TRACE)


@pytest.mark.slow
@pytest.mark.parametrize("library", ["etcd", "tikv"])
def test_the_reply_that_deposes_a_leader_is_a_refusal(t, library):
    run_on(
        t,
        library,
        "cluster 3; option check_quorum on; elect n1; isolate n1; crash n2 n3; restart n2 n3; "
        "elect n2; heal; heartbeat n1; deliver n1 -> n3; deliver n3 -> n1",
    )
    assert "refused T2 stale term" in drawn(t, "txt")
