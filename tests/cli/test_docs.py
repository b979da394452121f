"""test_docs.py - `wavetank docs`: pages that Sphinx builds as they are, and only when needed."""
import base64
import os
import re
import shutil
import zlib

import pytest
from harness import ROOT, check
from sphinx_build import sphinx

SPLIT = """scenario "A leader *alone* | `commits` nothing_"
about \"\"\"
1. The first line looks like a list::
- and the second, too. *Nothing* here is markup: |x| `y` z_ [1]_ <b>
\"\"\"
cite "Raft thesis 3.4"
cluster 3

prepare "n1 leads"
  uses leader_election.all_yes_votes.without_pre_vote
  elect n1

section "n1 is alone: `a` *b* c_"
  tests network_partition.leader_isolation
  partition n1 | n2 n3          # "no" markup `here`
  propose n1 "add 5" as lost
  settle
  expect lost pending
"""


def make(t, *more, code=0, **texts):
    return t.wavetank("docs", "scenarios", "--out", "o", *more).expect(code, **texts)


def write_two(t):
    t.scenario("scenarios/partitions/split.scenario", SPLIT)
    t.scenario("scenarios/other.scenario", 'scenario "Another"\ncluster 3\nelect n2\n')


@pytest.mark.slow
def test_a_run_becomes_a_page_that_sphinx_builds(t):
    write_two(t)
    make(t, out="pages written below o/rst")
    page = t.read("o/rst/partitions/split.rst")
    for text in ("Source: Raft thesis 3.4.", ":k:`partition` n1 \\| n2 n3",
                 "network_partition.leader_isolation", "svg/partitions/split_2.svg",
                 '"n1 role","operation","delta"', "AE 2 × n2 n3 (cut)"):
        check(text in page, f"no {text!r} in\n{page}")
    check("network_partition.leader_isolation" in t.read("o/rst/matrix.rst"), "no row")
    check("Tested by" in t.read("o/rst/features/network_partition.leader_isolation.rst"),
          "the feature does not lead to what tests it")
    features = sorted(os.listdir(t.path("o/rst/features")))
    check(features == ["index.rst", "leader_election.all_yes_votes.without_pre_vote.rst",
                       "network_partition.leader_isolation.rst"], features)
    for kind, ending in (("json", ".trace.jsonl"), ("metadata", ".json"), ("csv", ".csv"),
                         ("digest_csv", ".csv"), ("plantuml", "_2.puml"), ("svg", "_2.svg")):
        check(t.exists(f"o/{kind}/partitions/split{ending}"), f"no {kind}")
    sphinx(t, "o/rst", "site")
    with open(t.path("site/partitions/split.html"), encoding="utf-8") as f:
        html = f.read()
    check('<span class="k">partition</span>' in html, "the source has no colours")
    check("A leader *alone* | `commits` nothing_<" in html, "the title was taken for markup")
    check("[1]_ &lt;b&gt;" in html, "the text was taken for markup")
    what_the_guide_adds_stands_in_site_index_and_matrix(t)


def what_the_guide_adds_stands_in_site_index_and_matrix(t):
    with open(os.path.join(ROOT, "docs/writing/documents.md"), encoding="utf-8") as guide:
        scenario, feature = re.findall(r"^```\w+\n(.*?)^```", guide.read(), re.M | re.S)[:2]
    shutil.copytree(os.path.join(ROOT, "features"), t.path("features"))
    t.write("features/maintenance/planned_stop.md", feature)
    t.scenario("scenarios/maintenance/handover.scenario", scenario)
    make(t, "--features", "features")
    sphinx(t, "o/rst", "site")  # once more: only what changed
    page = 'maintenance/handover.html"'
    for name in ("maintenance/index", "matrix", "features/maintenance.planned_stop"):
        check(page.split("/")[-1] in t.read(f"site/{name}.html"), f"{name} does not lead to it")
    check("maintenance/index.html" in t.read("site/index.html"), "the index does not know it")
    check("A leader can be stopped without an outage" in t.read("site/features/index.html"),
          "the feature is missing")


@pytest.mark.slow
def test_only_what_changed_is_made_again(t):
    write_two(t)
    make(t)
    r = make(t, out="0 of ")
    check(r.cpu_s < 1, f"it took {r.cpu_s} s")
    make(t, "--check", out="0 of ")
    t.scenario("scenarios/other.scenario", 'scenario "Another"\ncluster 3\nelect n3\n')
    make(t, "--check", code=1, out=["stale    other", "1 of "])
    os.remove(t.path("o/rst/legend.rst"))
    make(t, "--check", code=1, out=["missing  legend", "2 of "])
    make(t, out="2 of ")
    os.remove(t.path("scenarios/other.scenario"))
    make(t, "--check", code=1, out=["stale    other", "stale    index"])
    make(t)
    check(not t.exists("o/rst/other.rst"), "nothing leads to this page any more")


@pytest.mark.slow
def test_pages_that_are_left_over_count_as_pages(t):
    write_two(t)
    pages = make(t).out.split(" of ")[-1].split()[0]
    os.remove(t.path("scenarios/other.scenario"))
    make(t, "--check", code=1, out=["stale    other", f" of {pages} pages missing or stale"])


@pytest.mark.slow
def test_stored_traces_become_the_same_pages(t):
    write_two(t)
    make(t)
    t.wavetank("docs", "--from", "o/json", "--out", "p").expect(0)
    for name in ("index", "partitions/split", "partitions/index", "matrix"):
        check(t.read(f"o/rst/{name}.rst") == t.read(f"p/rst/{name}.rst"), f"{name} differs")
    t.wavetank("docs", "--from", "o/json", "--out", "p").expect(0, out="0 of ")


@pytest.mark.slow
@pytest.mark.long
def test_a_recording_of_another_program_becomes_a_page(t):
    shutil.copy(os.path.join(ROOT, "docs/examples/recording.trace.jsonl"), t.path("x.trace.jsonl"))
    shutil.copytree(os.path.join(ROOT, "features/log_storage"), t.path("features/log_storage"))
    t.wavetank("docs", "--features", "features", "--from", "x.trace.jsonl", "--out", "p").expect(0)
    sphinx(t, "p/rst", "site", "dummy")


def test_a_page_starts_with_one_sentence_the_strip_and_the_pictures(t):
    t.write("scenarios/a.scenario", 'scenario "A"\nabout "First sentence. Second sentence."\n'
            'cluster 3\npreset elected n1\nsection "S"\nelect n2\n')
    make(t)
    page = t.read("o/rst/a.rst")
    places = [page.index(part) for part in ("First sentence", "logs/a.svg", "svg/a_1.svg",
                                            "Second sentence", ":k:`cluster`")]
    check(places == sorted(places) and page.count("svg/a_1.svg") == 1, page)


@pytest.mark.slow
@pytest.mark.long
def test_pages_go_where_another_project_wants_them(t):
    write_two(t)
    t.write("project/index.rst", "Their project\n=============\n\n:doc:`raft/splits/split`\n")
    make(t, "--into", "project", code=2, err=["wavetank.map", "elections/* raft/elections"])
    t.write("project/wavetank.map", "# page  folder\npartitions/*  raft/splits\nlegend  .\n")
    make(t, "--into", "project", out=["project/raft/splits/split.rst", "project/legend.rst",
                                      "project/raft/splits/partitions-split_2.svg"])
    check(not t.exists("project/matrix.rst"), "nobody asked for it")
    sphinx(t, "project", "site", "dummy")


def test_each_placed_file_is_listed_once(t):
    t.scenario("scenarios/elect.scenario", 'cluster 3\nsection "Election"\nelect n2\n')
    t.write("project/wavetank.map", "elect raft\n")
    listed = make(t, "--into", "project", out="logs-elect.svg").out.splitlines()
    assert len(listed) == len(set(listed))


def test_a_page_of_others_stays(t):
    write_two(t)
    t.write("project/index.rst", "Ours\n====\n")
    t.write("project/other.rst", "Also ours\n")
    t.write("project/wavetank.map", "* .\n")
    make(t, "--into", "project", code=2, err=["project/index.rst", "project/other.rst"])
    check(t.read("project/index.rst") == "Ours\n====\n", "it was replaced")
    check(t.read("project/other.rst") == "Also ours\n", "it was replaced")


def test_a_page_opens_its_scenario_in_a_playground(t):
    write_two(t)
    make(t, "--playground", "https://example.org/play.html")
    link = re.search(r"<https://example.org/play.html#s=([\w\\-]+)>`__",
                     t.read("o/rst/partitions/split.rst"))
    packed = base64.urlsafe_b64decode(link[1].replace("\\", "") + "===")
    check(zlib.decompress(packed, -15).decode() == SPLIT, "another text comes out")


@pytest.mark.slow
def test_a_failure_stands_on_the_page(t):
    t.scenario("scenarios/bad.scenario", "cluster 3\nelect n1\nsection \"s\"\nexpect n2 leader\n")
    make(t, code=1, out="failed       bad")
    page = t.read("o/rst/bad.rst")
    check(".. warning::" in page and "Expected n2 leader" in page, page)
    check("**(failed)**" in t.read("o/rst/index.rst"), "the index does not tell")
    t.scenario("scenarios/bad.scenario", "cluster 3\nelct n1\n")
    make(t, code=2, err="did you mean")


def test_what_is_asked_for_must_make_sense(t):
    t.wavetank("docs").expect(2, err="for example: wavetank docs scenarios")
    t.wavetank("docs", "nowhere").expect(4, not_out="written")
    t.write("bad.trace.jsonl", "")  # and no other: there is no page of a run to be sorted
    t.wavetank("docs", "--from", "bad.trace.jsonl").expect(2, err="the file is empty")


def test_tables_are_closed_and_narrow_but_a_failure_is_not_hidden(t):
    t.scenario("a.scenario", 'cluster 5\nsection "One"\nelect n1\nexpect n2 leader\n')
    t.wavetank("docs", "--out", "o", "a.scenario")
    page = t.read("o/rst/a.rst")
    folded = "".join(part.split("</details>")[0] for part in page.split("<details>")[1:])
    assert page.count(":class: condensed") == folded.count(":class: condensed") == 1 and '"nodes","role"' in folded
    assert ".. error::" in page and ".. error::" not in folded


@pytest.mark.parametrize("gone", ["svg/a b_1.svg", "logs/a b.svg", "metadata/a b.json"])
def test_a_page_that_lacks_a_picture_is_stale_and_is_renewed(t, gone):
    t.scenario("scenarios/sub/a b.scenario", "cluster 3\nelect n1\n")
    path = "o/" + gone.replace("/", "/sub/")
    make(t)
    make(t, "--check", out="0 of ")
    os.remove(t.path(path))
    make(t, "--check", code=1, out="stale    sub/a b")
    make(t)
    check(t.exists(path), "it has not come back")
    make(t, "--check", out="0 of ")


def test_a_page_that_is_removed_is_named(t):
    a, b = (t.scenario(f"{name}.scenario", "cluster 1\nelect n1\n") for name in "ab")
    t.wavetank("docs", a, b).expect(0, not_err="removed")
    t.wavetank("docs", a).expect(0, err="removed what an earlier run has left: out/rst/b.rst\n")


@pytest.mark.slow
def test_blanks_before_a_heading_are_left_out(t):
    text = 'scenario " A title"\ncluster 3\nsection "  - A section"\n  elect n1\n'
    t.scenario("scenarios/a.scenario", text)
    t.scenario("scenarios/ b/c.scenario", 'scenario " "\ncluster 1\n')
    make(t)
    check("\nA title\n=======\n" in t.read("o/rst/a.rst"), t.read("o/rst/a.rst"))
    check("\nUntitled\n========\n" in t.read("o/rst/ b/c.rst"), t.read("o/rst/ b/c.rst"))
    sphinx(t, "o/rst", "site", "dummy")
