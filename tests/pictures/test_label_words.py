"""Labels that once were false or misleading say the same true thing in every format."""

import re
from pathlib import Path

import pytest
from diagram_checks import plain_text, squeezed
from harness import needs_bugs
from svg_checks import pictures, words_of

EXAMPLES = Path(__file__).parent / "examples"


def in_all_formats(t, source, code=0):
    """The words of all pictures, and of all diagrams in each format, without blanks."""
    t.wavetank("run", "-q", "--svg", "--plantuml", "--mermaid", str(source)).expect(code)
    yield squeezed(" ".join(map(words_of, pictures(t.path("out/svg")))))
    for folder in "plantuml", "mermaid":
        yield "".join(plain_text(Path(path)) for path in pictures(t.path(f"out/{folder}")))


@pytest.mark.parametrize(
    ("name", "true", "false"),
    [
        ("prevotes_as_elections", "includes 8 failed pre-votes and 40 heartbeats", "8 elections"),
        ("prevotes_as_elections", "n1: 2 heartbeats, no answer from n3", "1 heartbeat"),
        ("wants", "stale term", "wants 0@0"),
        ("figure_8", "log ends at 1@1", "wants"),
        ("figure_8", "has 2@1, not 2@2", "wants"),
        ("denied", "newer log", "its log is more up to date"),
        ("decisive_append_folded", "T2 prev 1@1 +2@2…3@2", "8 more appends and answers"),
    ],
)
def test_a_label(t, name, true, false):
    for words in in_all_formats(t, EXAMPLES / f"{name}.scenario"):
        assert squeezed(true) in words and squeezed(false) not in words


@pytest.mark.parametrize(
    ("script", "labels"),
    [
        (
            "link all <-> all loss 70%; advance 5s",
            ["elected by n1 n3", "a majority would vote for it"],
        ),
        (
            "partition n1 | n2 | n3; advance 1s; heal; campaign n2; settle",
            ["10 more failed pre-votes"],
        ),
    ],
)
def test_an_election_is_not_confused_with_the_failed_pre_votes_before_it(t, script, labels):
    t.write("a.scenario", f"cluster 3; option pre_vote on; {script}; ".replace("; ", "\n"))
    for words in in_all_formats(t, Path(t.path("a.scenario"))):
        assert all(squeezed(label) in words for label in labels)
        assert squeezed("more election") not in words


def test_a_table_counts_pre_votes_as_a_picture_does(t):
    script = "cluster 3\noption pre_vote on\npreset elected n1\n"
    script += "repeat 9\ncut n1 <-> n3\nadvance 400ms\nheal\nadvance 100ms\nend\n"
    t.wavetank("docs", t.write("a.scenario", script)).expect(0)
    page = "".join(path.read_text("utf-8") for path in Path(t.path("out")).rglob("a.rst"))
    assert "failed pre-votes" in page and not re.search(r"includes \d+ election", page)


def test_the_margin_of_a_loop_has_the_true_times_and_names(t):
    t.wavetank("run", "-q", "--svg", str(EXAMPLES / "loop_time.scenario")).expect(0)
    words = words_of(t.path("out/svg/loop_time_2.svg"))
    assert '4× propose n1 "add 1" as w2 … w5' in words
    assert '1235 –2235 ✓ w2 ok · ✓ w3 ok · ✓ w4 ok 2735 ✓ w5 ok · ✓ all state "5"' in words


def test_every_picture_names_the_planted_bug(t):
    needs_bugs(t)
    planted = "planted: votes_while_leader_lives"
    for words in in_all_formats(t, EXAMPLES / "lease.scenario", code=1):
        assert squeezed(planted) in words
    for size in [], ["--for", "slide"], ["--for", "paper"]:
        t.wavetank("render", "-q", "--svg", "--logs", "--timeline", "-o", "r", *size, "out/json")
        assert all(planted in words_of(path) for path in pictures(t.path("r")))


def test_a_legend_says_that_it_is_one_and_names_no_entry(t):
    t.wavetank("run", "-q", "--mermaid", "--plantuml", str(EXAMPLES / "denied.scenario")).expect(0)
    legend = t.lines("out/plantuml/denied_2.puml")[-3]
    assert "Legend:" in legend and "to be committed" in legend and not re.search(r"\d@", legend)
    mermaid = t.read("out/mermaid/denied_2.mmd")
    assert "Legend" not in mermaid and mermaid.count("in parentheses: not known") == 1


def diagrams_of_report(t, script):
    t.wavetank("run", "--report", t.write("a.scenario", script)).expect(1)
    return re.findall(r"```mermaid\n(.*?)```", t.read("out/report/a.md"), re.S)


def commands(count):
    return 'propose n1 "add 1"\nsettle\n' * count


@pytest.mark.slow
def test_the_crash_that_causes_a_failure_stays_in_a_shortened_diagram(t):
    script = f'cluster 5\nfigure "It"\nelect n1\n{commands(20)}crash n5\n{commands(40)}'
    script += "expect n5 commit 61\n"
    (diagram,) = diagrams_of_report(t, script)
    assert re.search(r"are left out.*note over n5 : (● )?crash.*more left out", diagram, re.S)
    assert len(diagram) < 15500


@pytest.mark.parametrize("count", [0, 40])
def test_the_section_with_that_crash_is_in_the_report_however_long_it_is(t, count):
    script = f'cluster 3\nsection "a"\nelect n1\n{commands(count)}'
    script += f"crash n2\ncrash n3\n{commands(count)}"
    script += 'section "b"\npropose n1 "add 1" as w\nawait w ok within 1s\n'
    (diagram,) = diagrams_of_report(t, script)
    assert re.search(r"note over n2, n3 : .*crash", diagram)
