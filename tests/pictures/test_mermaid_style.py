"""How a Mermaid diagram shows titles, leaders, logs, time and faults."""

import re

import pytest
from real_parsers import missing_mermaid, read_by_mermaid

FILE = "out/mermaid/a_1.mmd"


def statements(t, script, title="A story"):
    """The lines after the participants and the style."""
    text = f'cluster 3\npreset elected n1\nfigure "{title}"\n' + script.replace("; ", "\n") + "\n"
    t.wavetank("run", "-q", "--mermaid", t.write("a.scenario", text)).expect(0)
    return t.read(FILE).partition("autonumber\n")[2].splitlines()[:-1]  # and before the checksum


def test_a_write_has_a_title_a_bar_labelled_logs_and_no_legend(t):
    lines = statements(t, 'propose n1 "add 5"; settle; heartbeat n1; settle')
    assert lines[:3] == [
        "title A story",
        "activate n1",
        "note over n1, n3 : n1 leads T1 (the bar)<br/>all logs: 1@1 (index@term)",
    ]
    assert "note over n1 : commits 2<br/>quorum n1 n2" in lines
    assert re.findall(r".*ms later.*", "\n".join(lines)) == [
        "n1 ->> n2 : 50 ms later:<br/>heartbeat T1"
    ]
    assert lines[-2:] == ["note over n1, n3 : all logs: 1@1 2@1", "deactivate n1"]
    assert "participant n1 as n1\n" in t.read(FILE) and "rect" not in t.read(FILE)


def test_a_gap_is_no_part_of_the_title_of_a_section(t):
    text = 'cluster 3\npreset elected n1\nsection "A"\nadvance 94ms\nsection "B"\ncrash n1\n'
    out = t.wavetank("render", "--mermaid", t.write("a.scenario", text), "-o", "-").expect(0).out
    assert re.search(r"n1, n3 : \d+ ms later\nrect .*\n  note over n1, n3 : B\n", out), out


def test_two_leaders_have_two_bars(t):
    lines = statements(t, "isolate n1; elect n2; heal; heartbeat n2; settle")
    bars = [x.strip() for x in lines if "activate" in x]
    assert bars == ["activate n1", "activate n2", "deactivate n1", "deactivate n2"]


@pytest.mark.parametrize(
    ("begin", "end", "first", "last"),
    [
        ("isolate n3", "heal", "cut", "healed"),
        ("crash n3", "restart n3", "crash", "restart"),
        ("pause n3", "resume n3", "paused", "goes on"),
        ("hold n1 -> n3", "release n1 -> n3", "hold", "release"),
        ("crash n3; isolate n2; restart n3", "heal", "crash", "healed"),
    ],
)
def test_a_fault_has_one_frame_from_its_note_to_that_of_its_end(t, begin, end, first, last):
    lines = statements(t, f"{begin}; heartbeat n1; settle; {end}; heartbeat n1; settle")
    (top,) = (i for i, x in enumerate(lines) if "rect" in x)
    assert f" : {first}" in lines[top + 1] and f" : {last}" in lines[lines.index("end") - 1]
    assert not any(": cut" in x for x in lines if " -x " in x)


def test_a_long_title_is_a_note(t):
    lines = statements(t, "heartbeat n1", "word " * 20 + "END")
    assert lines[0].startswith("note over n1, n3 : word") and lines[0].endswith("END")


@pytest.mark.slow
def test_a_title_is_plain_text(t):
    if missing_mermaid():
        pytest.skip(missing_mermaid())
    titles = ["<b>x</b> &amp; #65; a;b", "$$x^2$$ %%{init: {}}%%", "wrap: a %% c", ": x", "end"]
    paths = []
    for i, title in enumerate(titles):
        statements(t, "heartbeat n1", title)
        paths.append(t.path(t.write(f"{i}.mmd", t.read(FILE))))
    assert [x["texts"][0] for x in read_by_mermaid(paths).values()] == titles


@pytest.mark.parametrize("options", [(), ("--summary",)], ids=["section", "summary"])
@pytest.mark.parametrize(
    ("first", "second"),
    [
        ("isolate n1; elect n2; heal", "isolate n2; elect n3; heal"),
        ("crash n1; elect n2; restart n1", "crash n2; elect n3; restart n2"),
    ],
    ids=["cuts", "crashes"],
)
def test_the_time_between_two_faults_is_in_no_frame(t, options, first, second):
    text = f"cluster 3; preset elected n1; {first}; advance 10ms; {second}".replace("; ", "\n")
    t.wavetank("run", "-q", "--mermaid", *options, t.scenario("a.scenario", text)).expect(0)
    diagram = t.read("out/summary/a.mmd" if options else FILE)
    assert diagram.count("\nrect rgba(193, 18, 31, 0.1)\n") == 2


def test_cuts_that_follow_each_other_share_a_frame(t):
    lines = statements(t, "cut n1 -> n2; heartbeat n1; cut n2 -> n3; advance 1ms; cut n3 -> n2")
    assert sum("0.1)" in x for x in lines) == 1


def test_no_label_names_the_color_of_a_bar(t):
    """The default theme of Mermaid 12 colors each bar by its column."""
    statements(t, "heartbeat n1; settle")
    t.wavetank("run", "-q", "--summary", "--mermaid", "a.scenario").expect(0)
    assert "green" not in t.read(FILE) + t.read("out/summary/a.mmd")


@pytest.mark.parametrize(
    ("note", "letters"),
    [("领导者" * 12, 16), ("Replicator.handleAppendEntriesResponse()", 32), ("W" * 29, 17)],
    ids=["chinese", "identifier", "capitals"],
)
def test_each_line_of_a_note_across_two_lifelines_fits_its_box(t, note, letters):
    (line,) = (x for x in statements(t, f'note n1 n2 "{note}"') if "note over n1, n2" in x)
    lines = line.partition(" : ")[2].split("<br/>")
    assert "".join(lines) == note and max(map(len, lines)) <= letters
