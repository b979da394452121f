"""An equal trace keeps what was made of it, and a run names each file that it removes."""

import re
from pathlib import Path

import pytest

ONE = 'cluster 3\nsection "One"\n  elect n1\n'
TWO = ONE + 'section "Two"\n  crash n2\n'
MANY = ["--svg", "--logs", "--timeline", "--csv", "--html"]


def run(t, text, *options):
    return t.wavetank("run", t.write("x.scenario", text), *options)


def files(t):
    return {str(path.relative_to(t.folder)) for path in Path(t.folder).glob("out/*/[!.]*")}


def named_in(result):
    return set(" ".join(re.findall(r"an earlier run has left: (.*)", result.err)).split())


@pytest.mark.parametrize("options", [[], ["--text"], ["--mermaid"]])
def test_an_equal_trace_keeps_its_pictures(t, options):
    run(t, TWO, *MANY).expect(0)
    before = files(t)
    assert not run(t, TWO, *options).expect(0).err
    assert files(t) >= before


def test_a_run_leaves_the_pages_of_docs_up_to_date(t):
    t.wavetank("docs", t.write("x.scenario", TWO)).expect(0)
    run(t, TWO).expect(0)
    t.wavetank("docs", "--check", "x.scenario").expect(0, out="0 of ")
    run(t, TWO, "--seed", "7").expect(0, err="out/svg/x_2.svg")
    t.wavetank("docs", "--check", "x.scenario").expect(1, out="stale    x")


@pytest.mark.parametrize(
    ("text", "options", "code"),
    [
        (ONE, [], 0),
        (ONE, ["--svg"], 0),
        (TWO.replace("n2", "n3"), ["-q"], 0),
        (TWO + "  expect n2 leader\n", [], 1),
    ],
    ids=["shorter", "a section less", "the same length", "failed"],
)
def test_another_run_names_what_it_removes(t, text, options, code):
    run(t, TWO, *MANY).expect(0)
    before = files(t)
    result = run(t, text, *options).expect(code)
    assert "out/svg/x_2.svg" in named_in(result)
    assert named_in(result) == before - files(t)


def test_render_names_the_picture_of_a_section_that_is_gone(t):
    run(t, TWO, "--svg").expect(0)
    run(t, ONE, "--out", "other").expect(0)
    result = t.wavetank("render", "other/json/x.trace.jsonl").expect(0)
    assert named_in(result) == {"out/svg/x_2.svg"}
