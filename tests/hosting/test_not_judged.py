"""A summary names what the engine leaves out, and the runs that a known cause ended."""

import json
import re
import sys
from pathlib import Path
from typing import Any

import pytest
from build_folder import built
from harness import ROOT, Case, needs_bugs

PYTHON = f"{sys.executable} mine/main.py"
SEARCH = ("fuzz", "--jobs", "1", "--seeds")


def summary(t: Case, *arguments: str, style: str = "0") -> dict[str, Any]:
    out = t.wavetank(*arguments, "--json", env={"STYLE": style}).out
    last: dict[str, Any] = json.loads(out.splitlines()[-1])
    return last


def paragraph(text: str) -> str:
    assert text.count("\nnot judged:") == 1, text
    return " ".join(text[text.index("\nnot judged:") :].split(".md")[0].split())


@pytest.mark.slow
@pytest.mark.long
def test_three_commands_name_the_same_parts(t: Case) -> None:
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    scenario = t.scenario("boot.scenario", "cluster 3\n")
    fuzz = (*SEARCH, "1..10", "--engine", PYTHON)
    conformance = ("conformance", "--seeds", "1..10", "--scenarios", scenario, PYTHON)
    for command in (fuzz, conformance, ("check", "--engine", PYTHON)):
        said = paragraph(t.wavetank(*command).out)
        assert said.startswith("not judged: answers, timers, races, reads, "), said
        assert "apply path" not in said
    names = summary(t, *fuzz)["not_judged"]
    assert names[:4] == ["answers", "timers", "races", "reads"]
    assert summary(t, *conformance)["engines"][0]["not_judged"] == names
    manual = Path(ROOT, "docs/reference/not_judged.md").read_text("utf-8")
    assert all(f"| `{name}` |" in manual for name in names)


@pytest.mark.slow
def test_the_list_follows_the_declarations(t: Case) -> None:
    engine = built("tests/engines/styles/styled_program.so")
    lists = {
        " ".join(summary(t, *SEARCH, "1..3", "--engine", engine, style=str(style))["not_judged"])
        for style in range(24)
    }
    # So few seeds need not exercise these.
    varying = " (reads|snapshots|membership_changes|transfers|storage_errors|votes|acknowledgments)"
    assert {re.sub(varying, "", it) for it in lists} == {
        f"{answers}races{apply_path} storage"
        for answers in ("", "answers ")
        for apply_path in ("", " apply_path")
    }


def test_a_part_stays_until_a_run_has_exercised_it(t: Case) -> None:
    engine = built("tests/engines/styles/styled_plugin.so")

    def left(text: str) -> set[str]:
        only = "--seeds", "none", "--scenarios", t.scenario("x.scenario", text)
        return set(summary(t, "conformance", *only, engine)["engines"][0]["not_judged"])

    idle = "cluster 3\nelect n1\n"
    assert left(idle) - left(f"{idle}snapshot n1\nsettle\n") == {"snapshots"}


def test_a_random_run_of_conformance_exercises_parts(t: Case) -> None:
    engine = built("tests/engines/styles/styled_plugin.so")
    only = "--seeds", "1..10", "--scenarios", t.scenario("boot.scenario", "cluster 3\n")
    assert "snapshots" not in summary(t, "conformance", *only, engine)["engines"][0]["not_judged"]


def test_the_built_in_core_leaves_nothing_out(t: Case) -> None:
    t.wavetank(*SEARCH, "1..1").expect(0, out="\nAll optional checks", not_out="known cause")
    assert summary(t, *SEARCH, "1..1")["not_judged"] == []


def test_a_merge_has_the_list_of_its_shards_or_none(t: Case) -> None:
    engine = built("tests/engines/styles/styled_program.so")
    names = summary(t, *SEARCH, "1..2", "--engine", engine, "--shard", "1/1")["not_judged"]
    assert summary(t, "fuzz", "--merge", "found")["not_judged"] == names
    record = json.loads(t.read("found/shard-1-of-1.json"))
    del record["not_judged"]
    t.write("found/shard-1-of-1.json", json.dumps(record))
    assert "not_judged" not in summary(t, "fuzz", "--merge", "found")
    t.wavetank("fuzz", "--merge", "found").expect(0, not_out="not judged:")


@pytest.mark.slow
def test_the_share_of_runs_that_a_known_cause_ended(t: Case) -> None:
    needs_bugs(t)
    search = (*SEARCH, "1..200", "--bug", "vote_twice")
    *findings, first = map(json.loads, t.wavetank(*search, "--json").out.splitlines())
    failed = sum(finding["runs"] for finding in findings)
    assert (first["known_runs"], failed > 0) == (0, True)
    again = (*search, "--known", "found", "--found", "other")
    second = summary(t, *again)
    assert (second["known_runs"], second["known_share"]) == (failed, failed / 200)
    t.wavetank(*again).expect(
        0, out=f"a known cause ended {failed} of 200 runs ({failed / 2:.1f}%)"
    )
