"""`run` with several engines, and `run --json`."""

import json
import re
from xml.etree import ElementTree as ET

import pytest

MINE = "python3 mine/main.py"
BOTH = "--engine", MINE, "--engine", "native"
PASSES = "cluster 3\nelect n1\nexpect n1 leader\n"
FAILS = "cluster 3\nelect n1\nexpect n2 leader\n"


def test_json_has_each_result_and_the_exit_code(t):
    t.write("bad.scenario", FAILS)
    t.write("good.scenario", PASSES)
    t.write("typo.scenario", "cluster 3\nelekt n1\n")
    done = t.wavetank("run", "--json", ".", "missing.scenario").expect(4)
    *results, summary = map(json.loads, done.out.splitlines())
    assert [r["result"] for r in results] == ["failed", "passed", "mistakes", "error"]
    assert [r["exit_code"] for r in [*results, summary]] == [1, 0, 2, 4, 4]
    assert "Why it failed" in results[0]["report"]
    assert summary["results"]["failed"] == 1
    t.wavetank("run", "--json", "--tap", ".").expect(2, err="cannot be combined")


@pytest.mark.slow
def test_all_outputs_name_the_engine(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    t.write("s/any.scenario", FAILS)
    t.write("s/own.scenario", "engine native\n" + PASSES)
    names = ["s/any@mine", "s/any@native", "s/own"]
    done = t.wavetank("run", *BOTH, "s", "--junit", "j.xml", "--svg").expect(1)
    assert re.findall(r"(?m)^(?:passed|failed) +(\S+)", done.out) == names
    assert f"any@mine.trace.jsonl --engine '{MINE}' --at" in done.out
    cases = ET.fromstring(t.read("j.xml")).iter("testcase")
    assert [f"s/{case.get('name')}" for case in cases] == names
    assert re.findall(r"ok \d - (\S+)", t.wavetank("run", *BOTH, "s", "--tap").out) == names
    lines = t.wavetank("run", *BOTH, "s", "--json").expect(1).out.splitlines()
    assert [json.loads(line)["name"] for line in lines[:-1]] == names
    t.wavetank("render", "out/json", "-o", "again").expect(0)
    for name in names:
        assert t.read(f"again/svg/{name}_1.svg") == t.read(f"out/svg/{name}_1.svg")


@pytest.mark.slow
def test_an_edited_picture_stays_and_is_an_error_of_its_engine_alone(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    command = "run", *BOTH, t.write("x.scenario", PASSES), "--svg", "--junit", "j.xml"
    t.wavetank(*command).expect(0)
    picture = "out/svg/x@mine_1.svg"
    edited = t.read(picture) + "<!-- my note -->\n"
    t.write(picture, edited)
    t.write("x.scenario", PASSES + "crash n3\n")
    t.wavetank(*command).expect(2, out="1 passed")
    assert t.read(picture) == edited
    assert "crash n3" in t.read("out/svg/x@native_1.svg")
    mine, native = ET.fromstring(t.read("j.xml")).iter("testcase")
    assert f"{picture}, which was edited" in mine.find("error").get("message")
    assert (native.get("name"), list(native)) == ("x@native", [])


@pytest.mark.slow
def test_two_builds_keep_their_own_golden_files_and_seeds(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    t.write("x.scenario", PASSES)
    builds = "--engine", MINE, "--engine", "python3 ./mine/main.py", "x.scenario"
    t.wavetank("run", *builds, "--golden", "g", "--bless").expect(0)
    assert t.exists("g/x@mine.1.trace.jsonl")
    assert t.exists("g/x@mine.2.trace.jsonl")
    t.wavetank("run", *builds, "--golden", "g").expect(0, out="2 passed")
    t.wavetank("run", *builds, "--seeds", "1..2").expect(0, out=["x@mine.1", "x@mine.2"])


@pytest.mark.slow
def test_each_engine_gets_the_report_of_its_first_failing_combination(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    t.write("x.scenario", "cluster 3\nwith who n2 n3\nelect n1\nexpect $who leader\n")
    done = t.wavetank("run", *BOTH, "x.scenario").expect(1, out="x.scenario on mine: 0 of 2")
    assert done.out.count("What next") == 2


@pytest.mark.slow
def test_an_engine_without_an_applicable_scenario_is_an_error(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    t.write("s/x.scenario", "cluster 3\nelect n1\ntransfer n1 -> n2\n")
    t.wavetank("run", *BOTH, "s").expect(2, err="no scenario was applicable to --engine mine")
