"""Scenarios, features and maps as editors save them, and names that outputs must escape."""

import gzip
import json
import re
import shutil
import subprocess
from xml.etree import ElementTree

import pytest
from harness import check

SCENARIO = """scenario "Größe"
cluster 3
section "One write"
  elect n1
  propose n1 "add 1" as one
  settle
  expect one ok "1"
"""
FEATURE = "A planned stop 🛑\ncite: Raft thesis 3.10\n\nIt needs an\nelection.\n"
SAVED = {
    "bom": lambda s: s.encode("utf-8-sig"),
    "crlf": lambda s: s.replace("\n", "\r\n"),
    "cr": lambda s: s.replace("\n", "\r"),
    "crcrlf": lambda s: s.replace("\n", "\r\r\n"),
    "blank lines": lambda s: f"\n \n{s}\n\n",
    "no last newline": lambda s: s.rstrip(),
    "no-break": lambda s: s.replace(" ", "\u00a0"),
    "ideographic": lambda s: s.replace(" ", "\u3000"),
    "zero-width": lambda s: s.replace(" ", " \u200b").replace("\n", "\u200b\n"),
}
UTF16 = {
    "utf-16": lambda s: s.replace("\n", "\r\n").encode("utf-16"),
    "big-endian": lambda s: ("\ufeff" + s).encode("utf-16-be"),
}


def run(t, text):
    return t.wavetank("run", t.write("x.scenario", text))


def place(t, rules):
    t.write("scenarios/ops/my case.scenario", SCENARIO)
    t.write("features/ops/stop.md", FEATURE)
    shutil.rmtree(t.path("site"), ignore_errors=True)
    t.write("site/wavetank.map", rules)
    return t.wavetank("docs", "--features", "features", "--into", "site", "scenarios")


@pytest.mark.slow
def test_a_scenario_runs_however_it_was_saved(t):
    for save in SAVED.values():
        run(t, save(SCENARIO)).expect(0, out="1 expectation", not_err="warning")
    run(t, SCENARIO.replace("cluster 3", "cluster 3.0")).expect(0)
    run(t, SCENARIO.replace("cluster 3", "cluster 3.5")).expect(2, err="'3.5'")
    run(t, SAVED["cr"](SCENARIO + "  größe\n")).expect(2, err=["x.scenario:8:3", "'größe'"])


def test_a_scenario_is_found_in_upper_case_and_on_standard_input(t):
    t.write("scenarios/X.SCENARIO", SCENARIO)
    t.wavetank("run", "scenarios").expect(0, out="1 passed")
    check(t.exists("out/json/X.trace.jsonl"), "the extension is no part of the name")
    t.wavetank("check", "scenarios/X.SCENARIO").expect(0)
    t.wavetank("run", "-", stdin=SCENARIO).expect(0, out="1 expectation")
    t.wavetank("replay", "out/json/stdin.trace.jsonl").expect(0)


def test_another_encoding_is_one_error(t):
    cases = [SCENARIO.encode(encoding) for encoding in ("utf-16", "utf-16-be", "utf-32")]
    for data in [*cases, gzip.compress(SCENARIO.encode())]:
        r = run(t, data).expect(2, err=["x.scenario:1:1", "not UTF-8 text", "or convert it"])
        check(r.err.count("error:") == 1, r.story())


def test_a_character_that_looks_like_another_is_named(t):
    run(t, "scenario “x”\ncluster 3\n").expect(2, err=[":1:10", "write straight quotes"])
    run(t, "cluster 1\u200b0\n").expect(2, err=[":1:10", "a zero-width space (U+200B)"])
    run(t, SCENARIO.replace('"1"', '"1\u00a0"')).expect(1, out="(U+00A0) stands in column 19")


def test_a_space_inside_a_valid_value_is_kept_with_a_warning(t):
    run(t, 'cluster 1\napp kv\nelect n1\npropose n1 "put k a\u00a0b"\n').expect(
        0, err=["warning", "a no-break space (U+00A0) stands in column 20"])
    events = map(json.loads, t.lines("out/json/x.trace.jsonl"))
    check(any(e.get("command") == "put k a\u00a0b" for e in events), "the value was changed")


@pytest.mark.slow
def test_a_feature_reads_the_same_however_it_was_saved(t):
    t.write("scenarios/x.scenario", SCENARIO)

    def shown(data):
        t.write("features/ops/stop.MD", data)
        return t.wavetank("features", "--features", "features", "--scenarios", "scenarios",
                          "ops.stop")

    plain = shown(FEATURE).expect(0, out=["an election", "🛑"]).out
    for name, save in (SAVED | UTF16).items():
        check(shown(save(FEATURE)).out == plain, name)
    shown(FEATURE.encode("utf-16")[:-1])
    t.wavetank("check", "features/ops/stop.MD").expect(2, err=[":5", "UTF-16"])


@pytest.mark.slow
def test_a_map_reads_the_same_however_it_was_saved(t):
    for name, save in (SAVED | UTF16).items():
        place(t, save("ops/* raft  # ours\nlegend .\n")).expect(0, not_err="warning")
        check(t.exists("site/raft/my case.rst") and t.exists("site/legend.rst"), name)


@pytest.mark.slow
def test_a_wrong_line_of_a_map_is_named(t):
    for line, cause in [("ops/*", "names no folder"), ("ops/* my docs", "has more than"),
                        ("ops/* -> raft", "has more than"), ('ops/* "a', "has no closing quote")]:
        place(t, line + "\nlegend raft\n").expect(2, err="line 1 " + cause, not_out="site/")
    place(t, "opps/* raft\nlegend raft\n").expect(0, err="line 1 fits no page")


@pytest.mark.slow
@pytest.mark.long
def test_sphinx_finds_pictures_and_pages_with_blanks(t):
    place(t, '* "my docs"\n').expect(0, out="site/my docs/ops/ops-my case_1.svg")
    check("my\\ case_1.svg" in t.read("out/rst/ops/my case.rst"), "the blank is escaped")
    if not shutil.which("sphinx-build"):
        pytest.skip("sphinx-build is not installed (tests/requirements.txt)")
    t.write("site/index.rst", "Ours\n====\n")
    for folder in ("out/rst", "site"):
        subprocess.run(["sphinx-build", "-q", "-E", "-C", "-W", "-b", "dummy", folder, "built"],
                       cwd=t.folder, check=True)


@pytest.mark.slow
def test_a_scenario_cannot_take_the_name_of_a_shared_page(t):
    for name in ("matrix", "legend", "index", "elections/index"):
        t.wavetank("docs", t.write(f"scenarios/{name}.scenario", SCENARIO)).expect(
            2, err=f"this name is taken by the shared page '{name}'")


def test_a_name_is_no_tap_directive(t):
    t.write("scenarios/late # SKIP\nok 2.scenario", "cluster 3\nexpect leader\n")
    t.wavetank("run", "--tap", "scenarios").expect(1, out="not ok 1 - late \\# SKIP ok 2\n")


def test_strict_junit_has_only_what_the_xunit_schema_allows(t):
    t.write("x.scenario", SCENARIO)
    for options, extra in (([], {"file"}), (["--junit-strict"], set())):
        t.wavetank("run", "--junit", "j.xml", *options, "x.scenario").expect(0)
        suite = ElementTree.parse(t.path("j.xml")).getroot()
        check(set(suite[0].attrib) == {"classname", "name", "time"} | extra, suite[0].attrib)
        check(all(re.fullmatch(r"\d+\.\d{3}", e.get("time")) for e in suite.iter()), "decimals")
