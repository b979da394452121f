"""`render -o NAME.EXT` and `-o -` give one diagram of the whole run; `--hide` leaves parts out."""

import os
import re
import shutil
from pathlib import Path

import pytest

STORY = """scenario "The story"
cluster 3
prepare "Setting up"
  elect n3
section "First part"
  partition n3 | n1 n2
  elect n1
  propose n1 "add 5"
prepare "In between"
  settle
  propose n1 "add 7"
  settle
  expect n1 commit 4
section "Second part"
  heal
  heartbeat n1
  settle
  heartbeat n1
"""
TRACE = "out/json/x.trace.jsonl"
needs_rsvg = pytest.mark.skipif(not shutil.which("rsvg-convert"), reason="it needs rsvg-convert")


def render(t, *options, story=STORY):
    t.wavetank("run", t.write("x.scenario", story)).expect(0)
    return t.wavetank("render", TRACE, *options)


def new_files(t):
    return sorted(set(os.listdir(t.folder)) - {"x.scenario", "out"})


@pytest.mark.parametrize("ending", ["svg", "mmd", "puml", "txt"])
def test_the_file_has_one_title_and_a_divider_for_each_section(t, ending):
    render(t, "-o", f"x.{ending}", "--hide", "logs").expect(0, out=f"x.{ending}")
    assert new_files(t) == [f"x.{ending}"]
    assert sorted(os.listdir(t.path("out")))[-2:] == ["json", "metadata"]
    text = re.sub(r"<svg.*?</title>", "", t.read(f"x.{ending}"))
    found = re.findall("The story|Setting up|First part|In between|Second part|a preparation", text)
    found.remove("The story")  # an SVG has it last
    assert found == ["First part", "a preparation", "Second part"]
    assert "add 5" in text
    assert not re.search("add 7|n1 commit 4|newpage", text)


@pytest.mark.parametrize(
    ("options", "name", "start"),
    [
        ([], "x.svg", b"<svg"),
        (["--timeline"], "x.svg", b"<svg"),
        (["--logs"], "x.svg", b"<svg"),
        (["--mermaid"], "x.mmd", b"%%"),
        (["--summary", "--plantuml"], "x.puml", b"@startuml"),
        (["--ascii"], "x.txt", b"The story"),
        (["--csv"], "x.csv", b"seq,"),
        (["--digest-csv"], "x.csv", b"original_seq,"),
        (["--html"], "x.html", b"<!doctype"),
    ],
)
def test_what_is_printed_equals_the_file(t, options, name, start):
    t.write(name, "an earlier picture")
    render(t, *options, "-o", name).expect(0)
    assert Path(t.path(name)).read_bytes().startswith(start)
    printed = t.wavetank("render", TRACE, *options, "-o", "-").expect(0)
    assert printed.out.splitlines() == t.read(name).splitlines()
    assert not printed.err


@needs_rsvg
@pytest.mark.slow
@pytest.mark.parametrize(("name", "start"), [("x.png", b"\x89PNG"), ("x.pdf", b"%PDF")])
def test_a_converted_picture_leaves_no_other_file(t, name, start):
    t.wavetank("run", t.write("x.scenario", STORY)).expect(0)
    t.wavetank("render", TRACE, "-o", name, env={"TMPDIR": t.folder}).expect(0)
    assert Path(t.path(name)).read_bytes().startswith(start)
    assert new_files(t) == [name]


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ([TRACE, "-o", "x.svg"], "several runs"),
        (["--mermaid", "--plantuml", "-o", "-"], "both --mermaid and --plantuml"),
        (["--mermaid", "-o", "x.svg"], "--mermaid does not write a .svg file"),
        (["--logs", "--timeline", "-o", "x.svg"], "both --timeline and --logs"),
        (["--timeline", "-o", "x.mmd"], "only as .svg"),
        (["--summary", "-o", "x.csv"], "both --summary and --csv"),
        (["--section", "2", "-o", "x.html"], "only to pictures"),
        (["--section", "9", "-o", "x.svg"], "no such section"),
        (["--hide", "heartbeat", "-o", "x.svg"], "did you mean 'heartbeats'?"),
        (["--hide", "n9 -> n1", "-o", "x.svg"], "n9"),
    ],
)
def test_a_mistake_writes_nothing(t, options, message):
    assert not render(t, *options).expect(2, err=message).out
    assert not new_files(t)


def test_it_never_replaces_its_input(t):
    render(t, "-o", "x.txt").expect(0)
    t.write("x.txt", t.read(TRACE))
    t.wavetank("render", "x.txt", "-o", "./x.txt").expect(2, err="is the input")
    assert t.read("x.txt") == t.read(TRACE)


def test_what_needs_several_slides_is_refused_and_fits_a_folder(t):
    options = "--messages", "--for", "slide"
    render(t, *options, "-o", "x.svg").expect(2, err=["slides, and x.svg has one", "-o FOLDER"])
    assert not new_files(t)
    render(t, *options, "-o", "slides").expect(0, out="-2.svg")


def test_a_long_run_is_one_page(t):
    story = "cluster 3\n" + 12 * 'section "Again"\n  elect n1\n  elect n2\n'
    svg = render(t, "-o", "-", story=story).expect(0).out
    assert (svg.count("<svg"), svg.count(">Again<")) == (1, 12)


def test_redirected_paths_mention_how_to_print_the_diagram(t):
    render(t, "--mermaid").expect(0, out="out/mermaid/x_2.mmd", err="-o -")
    assert not render(t, "--svg").expect(0).err


@pytest.mark.parametrize(
    "what",
    ["AppendEntriesReply", "n1 <-> n2", "n1 -> others RequestVote", "AppendEntries entries 0",
     "logs time", "appends commits"],
)  # fmt: skip
def test_the_option_hides_what_a_line_at_the_top_hides(t, what):
    plain = render(t, "--text").expect(0).out
    by_option = render(t, "--text", "--hide", what).expect(0).out
    by_line = render(t, "--text", story=STORY.replace("cluster 3", f"cluster 3\nhide {what}"))
    assert plain != by_option == by_line.expect(0).out


def test_heartbeats_are_hidden_with_their_replies(t):
    story = "cluster 3\nelect n1\nheartbeat n1\nsettle\n"
    text = render(t, "--text", "--hide", "heartbeats", story=story).expect(0).out
    assert "Not drawn: 2 AppendEntries, 2 AppendEntriesReply" in text
    assert "+1@1" in text


@pytest.mark.parametrize("options", [[], ["--summary"], ["--seed", "3"]])
def test_run_refuses_a_picture_as_its_folder(t, options):
    t.write("x.scenario", STORY)
    command = ["render", "--svg", "x.scenario", *options, "-o", "x.svg"]
    result = t.wavetank("run", *command[1:])
    result.expect(2, err="wavetank " + " ".join(command))
    assert not os.path.exists(t.path("x.svg"))
    t.wavetank(*command).expect(0)
    assert os.path.isfile(t.path("x.svg"))


def test_run_uses_a_folder_that_is_named_like_a_picture(t):
    t.write("x.scenario", STORY)
    os.mkdir(t.path("x.svg"))
    t.wavetank("run", "--svg", "x.scenario", "-o", "x.svg").expect(0)
    assert os.listdir(t.path("x.svg/svg"))


@pytest.mark.parametrize(
    "words",
    [
        "render --jar a.jar -o x.svg",
        "render --width 500 -o x.csv",
        "render --theme dark -o x.csv",
        "run --junit-strict",
    ],
)
def test_an_option_without_effect_is_refused(t, words):
    t.wavetank(*words.split(), t.write("x.scenario", STORY)).expect(2, err=words.split()[1])
