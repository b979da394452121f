"""Details of pictures that a reader could take for something else."""

import re
import shutil
from pathlib import Path
from xml.etree import ElementTree

import pytest
from harness import ROOT, needs_bugs
from svg_checks import SVG, words_of

LED = "cluster 3\nelect n1\n"


def run(t, text, *options):
    """`text` is a scenario, or the name of an example."""
    if "\n" not in text:
        text = Path(ROOT, f"tests/pictures/examples/{text}.scenario").read_text("utf-8")
    t.scenario("a.scenario", text)
    return t.wavetank("run", *options, "a.scenario")


def pictures(t):
    return sorted(Path(t.path("out/svg")).iterdir())


def elements(path, tag, css=None):
    found = ElementTree.parse(path).getroot().iter(SVG + tag)
    return [x for x in found if css is None or css in x.get("class", "").split()]


def test_a_timeline_shows_who_was_cut_off(t):
    run(t, "two_failovers", "--timeline")
    path = t.path("out/timeline/a.svg")
    lanes = [g for g in elements(path, "g") if g.get("data-node")]
    shaded = [
        g.get("data-node") for g in lanes if g.find(SVG + "rect[@class='ribbon']") is not None
    ]
    assert shaded == ["n5"] and "n5 cut off" in words_of(path)


# Reruns show that the crash does not matter, so the report leaves it out.
IDLE_CRASH = (
    "cluster 5\nelect n1\ncrash n5\npartition n1 | n2 n3 n4 n5\n"
    'propose n1 "add 1" as a\nsettle\nexpect a ok\n'
)


@pytest.mark.parametrize("command", ["run", "render"])
@pytest.mark.parametrize("text", ["other_reasons", IDLE_CRASH], ids=["elect", "idle crash"])
def test_a_picture_gives_the_reasons_of_the_report(t, command, text):
    report = run(t, text, *(["--svg"] if command == "run" else [])).expect(1).out
    if command == "render":
        t.wavetank("render", "out/json/a.trace.jsonl").expect(0)
    reasons = " ".join(re.search(r"^Why it \w+\n(  .*\n)+", report, re.M)[0].split())
    assert reasons in " ".join(map(words_of, pictures(t)))
    assert text != IDLE_CRASH or "n5 is down" not in reasons


def test_the_committed_entries_of_a_crashed_node_are_committed(t):
    run(t, "crashed_uncommitted", "--svg", "--logs", "--mermaid")
    assert "logs of n1 n2: 1@1 2@1 3@1<br/>" in t.read("out/mermaid/a_2.mmd")
    assert not elements(pictures(t)[-1], "rect", "un")
    logs = [g for g in elements(t.path("out/logs/a.svg"), "g") if g.get("data-node") == "n1"]
    assert logs[-1].find(f".//{SVG}path[@class='act']") is not None


def test_but_its_uncommitted_entries_are_not(t):
    run(t, LED + 'converge\nisolate n1\npropose n1 "add 1"\ncrash n1\nelect n2\n', "--mermaid")
    assert "n1: 1@1 (2@1)" in t.read("out/mermaid/a_1.mmd")


def test_a_truncated_entry_has_its_index_and_term(t):
    run(t, "removed_shows_term", "--svg")
    assert re.search("2@1 removed", " ".join(map(words_of, pictures(t))))


@pytest.mark.slow
@pytest.mark.long
def test_the_frame_of_a_cut_spans_all_lifelines_in_plantuml(t):
    if not shutil.which("java") or not shutil.which("plantuml"):
        pytest.skip("PlantUML is not installed")
    run(t, "plantuml_frame")
    t.wavetank("render", "--plantuml-svg", "--section", "2", "out/json/a.trace.jsonl").expect(0)
    path = t.path("out/plantuml/a_2.svg")
    lifelines = [
        float(x.get("x1"))
        for x in elements(path, "line")
        if x.get("x1") == x.get("x2") and "dasharray" in x.get("style")
    ]
    frames = [x for x in elements(path, "rect") if x.get("fill") == "#FFF8F8"]
    assert len(set(lifelines)) == 7 and len(frames) >= 2
    for frame in frames:
        left = float(frame.get("x"))
        assert left < min(lifelines) and left + float(frame.get("width")) > max(lifelines)


def test_in_mermaid_it_begins_with_a_note_across_all_of_them(t):
    run(t, "plantuml_frame", "--mermaid")
    first_lines = re.findall(r"0\.1\)\n(?:\s*rect.*\n)?\s*(.*?) :", t.read("out/mermaid/a_2.mmd"))
    assert first_lines == ["note over n1, n6"] * 2


def test_the_title_appears_once(t):
    run(t, "title_twice", "--svg")
    t.wavetank("render", "--summary", "out/json/a.trace.jsonl").expect(0)
    for path in *pictures(t), t.path("out/summary/a.svg"):
        assert words_of(path).count("First election") == 1
    run(t, f'scenario "Two parts"\n{LED}section "Later"\ncrash n1\n', "--summary")
    assert words_of(t.path("out/summary/a.svg")).count("Two parts") == 1


@pytest.mark.parametrize("medium", [[], ["--for", "slide"], ["--for", "paper"]])
def test_the_harm_tells_a_loss_once_in_three_lines(t, medium):
    run(t, "crashed_uncommitted", "--svg", *medium)
    bands = [g for path in pictures(t) for g in elements(path, "g") if g.get("data-seq")]
    texts = [["".join(x.itertext()) for x in g.iter(SVG + "text")] for g in bands]
    (harm,) = [lines[1:] for lines in texts if lines[:1] in (["The harm"], ["The risk"])]
    assert len(harm) <= 3 and " ".join(harm).count('"add 5"') == 1


def test_the_harm_names_the_write_that_a_recovery_has_lost(t):
    lines = 'isolate n2\nstep_down n1\nelect n3\npropose n3 "add 6"\nconverge\ncrash n2\n'
    run(t, LED + lines + "restart n2 forcing config n2\nadvance 1s\n", "--svg").expect(1)
    harm = re.split("The harm|The risk", " ".join(map(words_of, pictures(t))))[1]
    assert harm.count('n2 lacks the acknowledged write "add 6"') == 1 and "n3 and n2" in harm


@pytest.mark.slow
def test_no_harm_of_the_catalogue_has_more_lines(t):
    needs_bugs(t)
    t.wavetank("run", "-q", "--mermaid", "--plantuml", f"{ROOT}/scenarios/bugs").expect(0)
    texts = [path.read_text("utf-8") for path in Path(t.path("out")).glob("[mp]*/bugs/*.[mp]*")]
    harms = [harm for text in texts for harm in re.findall("The (?:harm|risk)(.*)", text)]
    assert len(harms) > 80 and max(len(re.findall(r"<br/>|\\n", harm)) for harm in harms) <= 3


def test_a_joint_configuration_does_not_look_like_a_partition(t):
    run(t, "cluster 3\nspare n4\nelect n1\nreconfigure n1 n2 n4\nconverge\n", "--svg", "--mermaid")
    for text in " ".join(map(words_of, pictures(t))), t.read("out/mermaid/a_1.mmd"):
        assert "old n1 n2 n3," in text and "new n1 n2 n4" in text and "|" not in text


def test_a_removed_node_looks_removed_although_it_has_not_heard_of_that(t):
    text = LED + 'isolate n3\nremove n3\nsettle\nsection "Later"\nadvance 50ms\n'
    run(t, text, "--svg", "--logs", "--timeline", "--plantuml")
    t.wavetank("render", "--summary", "out/json/a.trace.jsonl").expect(0)
    first, later = pictures(t)
    assert "n3 is removed" in words_of(first) and "n3 removed T1" in words_of(later)
    for path in first, later, t.path("out/summary/a.svg"):
        assert len(elements(path, "path", "out")) == 1
    assert "removed T1" in t.read("out/plantuml/a_2.puml")
    assert all("removed" in words_of(t.path(f"out/{kind}/a.svg")) for kind in ("logs", "timeline"))
