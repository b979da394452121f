"""The way of a figure from a benchmark into the manual, in a small repository."""

import json
import subprocess
import sys
from pathlib import Path

import pytest
from harness import ROOT
from stand_in_checks import (
    Checkout,
    pytestmark,  # noqa: F401 (it marks every case)
)

sys.path.append(ROOT)
from bench.figure_record import record, rounded

TABLE = "<!-- figures: score -->\n| Bugs | Command | Found |\n|---|---|---|\n"
SENTENCE = "<!-- figures: score.a -->\nIt finds {} bugs.\n"
FIGURES = "build-results/benchmarks/measure.figures"
# The ignored file `next` has the arguments of `record`.
CHECK = 'python3 -B -c "from bench.figure_record import record; record($(cat build-results/next))"'


class Manual(Checkout):
    def __init__(self, t):
        super().__init__(t, benchmarks={"measure": f"{CHECK}; exit 1"})
        figure = {"label": "all", "command": "bench/run measure", "value": "1", "date": None,
                  "commit": None, "copied_by_hand": True}
        t.write("bench/manual_figures.json", json.dumps({"score.a": figure}))
        t.write("docs/performance.md", TABLE)
        t.write("README.md", SENTENCE.format(0))
        t.write("bench/README.md", "")
        assert self.write().startswith("copied by hand      score.a")
        self.commit("true")

    def measure(self, arguments):
        self.t.write("build-results/next", arguments)
        return self.run("bench/run", "measure").expect(1)

    def write(self):
        files = FIGURES if self.t.exists(FIGURES) else ""
        return self.shell(f"{sys.executable} -B bench/manual_figures.py {files}")

    def shows(self, value):
        row = f"| all | `bench/run measure` | {value} |\n"
        pages = [Path(self.t.path(x)).read_text() for x in ("README.md", "docs/performance.md")]
        return pages == [SENTENCE.format(value), TABLE + row]


@pytest.mark.slow
@pytest.mark.long
def test_a_benchmark_changes_no_file_and_the_command_takes_its_figure(t):
    m = Manual(t)
    measured = m.measure("'score.a', '7,900'")
    measured.expect(1, out=["score.a: 7,900", f"manual_figures.py {FIGURES}"])
    assert m.shell("git status --porcelain") == ""
    assert m.write() == "score.a: 7,900 (was 1)\n1 of 1 figures are current\n"
    assert m.shows("7,900")
    figure = json.loads(Path(t.path("bench/manual_figures.json")).read_text())["score.a"]
    assert m.shell("git rev-parse HEAD").startswith(figure["commit"])
    assert figure["date"] and "copied_by_hand" not in figure
    m.commit(f"rm {FIGURES}")
    assert m.write() == "1 of 1 figures are current\n"
    m.commit("echo more >>meson.build")
    assert m.write().startswith(f"from {figure['commit']}")


@pytest.mark.slow
@pytest.mark.long
def test_a_figure_without_an_entry_is_left_out(t):
    m = Manual(t)
    m.measure("'score.b', '3'")
    assert "3 is left out" in m.write()
    assert m.shows("1")


@pytest.mark.slow
@pytest.mark.long
def test_a_sample_gives_no_higher_score_once_the_search_has_changed(t):
    m = Manual(t)
    m.measure("'score.a', '5', sample='seed 1'")
    m.write()
    m.commit("mkdir -p tools/wavetank/fuzz; echo better >tools/wavetank/fuzz/search.c")
    m.measure("'score.a', '6', sample='seed 1'")
    assert "6 is left out, because the search has changed since seed 1 was run" in m.write()
    assert m.shows("5")
    m.commit("true")
    m.measure("'score.a', '3', sample='seed 1'")
    m.write()
    assert m.shows("3")
    m.commit("true")
    m.measure("'score.a', '4', sample='seed 2'")
    m.write()
    assert m.shows("4")


@pytest.mark.slow
@pytest.mark.parametrize("name", ["false-findings.hashicorp", "false-findings.races"])
def test_a_cause_is_false_until_it_is_stored_as_a_bug_of_its_library(t, name):
    m = Manual(t)
    cause = "# Cause for --known: {}\n".format
    figure = {"label": "all", "command": ".ci/release soak", "value": None, "date": None}
    t.write("bench/manual_figures.json", json.dumps({name: figure}))
    t.write("README.md", "")
    t.write("docs/performance.md", "<!-- figures: false-findings -->\n| a | b | c | d |\n|---|\n")
    t.write("sim/engines/hashicorp/found/older.scenario", cause("wrong"))
    m.commit("true")
    causes = "true", "true", "wrong"
    files = [t.write(f"build-results/{i}.scenario", cause(x)) for i, x in enumerate(causes)]
    m.measure(f"{name!r}, '2 in 5,000 runs', findings={files}")
    m.write()
    assert "| 5,000 | 2 | none |" in t.read("docs/performance.md")
    path = t.write("sim/engines/hashicorp/found/variants/new.scenario", cause("true"))
    t.write("sim/engines/tikv/found/other_library.scenario", cause("wrong"))
    m.commit("true")
    m.write()
    assert f"| 5,000 | 1 | [new](../{path}) |" in t.read("docs/performance.md")


@pytest.mark.parametrize(
    "page, text",
    [("README.md", SENTENCE.format("1 or 2")), ("docs/performance.md", TABLE.replace("score", "x")),
     ("docs/performance.md", TABLE.replace("Found |", "Found | Missed |"))],
)
@pytest.mark.slow
def test_a_page_that_does_not_fit_the_figures_is_refused(t, page, text):
    m = Manual(t)
    t.write(page, text)
    with pytest.raises(subprocess.CalledProcessError):
        m.write()
    assert Path(t.path(page)).read_text() == text


@pytest.mark.slow
def test_a_rate_has_two_digits_and_a_direct_call_records_nothing(t, monkeypatch):
    assert list(map(rounded, (432100, 7949, 100, 19.4, 1.48, 2.0, 0.031))) == [
        "430,000", "7,900", "100", "19", "1.5", "2", "0.031"]
    monkeypatch.chdir(t.folder)
    record("score.a", "1")
    assert not list(Path(t.folder).iterdir())
