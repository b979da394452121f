"""The search orders storage errors, and tells the bugs from the legal reactions."""

import json
import re
import shlex
import sys
from pathlib import Path

import pytest
from build_folder import built
from harness import ROOT

LED = "cluster 3\nelect n1\n"


def engine(*variants):
    return shlex.join([sys.executable, "-B", f"{ROOT}/tests/engines/storage_engine.py", *variants])


def fuzz(t, code, *words, env=None):
    done = t.wavetank("fuzz", "--json", "-j1", *words, env=env).expect(code)
    *findings, summary = map(json.loads, done.out.splitlines())
    return findings, summary


@pytest.mark.slow
def test_errors_are_ordered_and_have_ended_before_each_goal(t):
    styled = built("tests/engines/styles/styled_program.so")
    words = ("--engine", styled, "--seeds=1..60", "--engine-log", "log")
    _, summary = fuzz(t, 0, *words, env={"STYLE": "0", "STYLES": "DIES_AT_ERROR"})
    assert summary["outcomes"]["judged"] == 60
    log = t.read("log")
    assert all(log.count(words) > 3 for words in ('"op":"write"', '"op":"read"', '"do":"halt"'))
    last_calls = re.findall(
        r'^> (.*)\n< .*\n(?:> \{"call":"stop".*\n< .*\n)+> .*"reset"', log, re.M
    )
    assert last_calls and not any("storage_errors" in call for call in last_calls)


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("variant", ["retries", "halts", "skips"])
def test_a_legal_reaction_is_no_finding(t, variant):
    fuzz(t, 0, "--engine", engine(variant), "--seeds=1..80")


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(
    ("variant", "said"),
    [
        ("ignores", [" violated", "storage error: write fails"]),
        ("fragile", ["stale cache", "storage error: write fails"]),
        ("sulks", ["Why it waits", "has had a storage error (line"]),
    ],
)
def test_a_bug_is_found_shrunk_and_replayed(t, variant, said):
    for seed in range(1, 41):  # one at a time, because each finding is shrunk
        done = t.wavetank("fuzz", "--json", "--engine", engine(variant), f"--seeds={seed}..{seed}")
        if done.code:
            break
    *findings, _ = map(json.loads, done.expect(1).out.splitlines())
    text = t.read(findings[0]["file"])
    assert len(re.findall(r"(?m)^ *disk n\d error ", text)) == 1 and "storage error" in text
    t.wavetank("run", "--engine", engine(variant), findings[0]["file"]).expect(1, out=said)


@pytest.mark.slow
def test_shrinking_keeps_only_the_error_that_matters(t):
    t.write(
        "x.scenario",
        LED + 'disk n3 error read\ndisk n2 error write 3\npropose n1 "add 1"\nsettle\n',
    )
    t.wavetank("shrink", "--engine", engine("ignores"), "x.scenario").expect(1)
    (path,) = Path(t.path("found")).glob("*.scenario")
    assert re.findall(r"(?m)^ *disk n\d (.*)", path.read_text("utf-8")) == ["error write"]


@pytest.mark.slow
@pytest.mark.long
def test_a_known_cause_with_an_error_hides_no_failure_without_one(t):
    t.write("x.scenario", "cluster 3\ndisk n1 error write\nelect n1\n")
    t.wavetank("shrink", "--engine", engine("fragile"), "x.scenario").expect(1)
    known = t.path("known")
    Path(t.path("found")).rename(known)
    search = ("--seeds=1..12", "--known", known, "--engine")
    _, summary = fuzz(t, 0, *search, engine("fragile"))
    assert summary["known_runs"]
    _, summary = fuzz(t, 1, *search, engine("fragile", "always"))
    assert summary["new"] == 1


@pytest.mark.slow
@pytest.mark.long
def test_runs_with_and_without_an_error_are_two_findings_of_one_cause(t):
    t.write("x.scenario", "cluster 3\ndisk n1 error write\nelect n1\n")
    t.wavetank("shrink", "--engine", engine("fragile"), "x.scenario").expect(1)
    Path(t.path("found")).rename(t.path("known"))
    words = ("--seeds=1..16", "--known", "known", "--engine", engine("fragile", "late"))
    findings, summary = fuzz(t, 1, *words)
    known, new = sorted(findings, key=lambda finding: not finding["known"])
    assert known["cause"] == new["cause"] + ", after a storage error"
    assert " error " not in t.read(new["file"])
    assert known["runs"] + new["runs"] + summary["outcomes"]["judged"] == 16


@pytest.mark.slow
@pytest.mark.parametrize(
    ("variants", "shown"),
    [(["skips", "points"], "no store 0x..."), (["halts"], "no disk at 0x..., sum 0x1234abcd")],
)
def test_an_address_in_a_reason_does_not_make_a_run_unrepeatable(t, variants, shown):
    t.write("x.scenario", f'tolerant\n{LED}disk n1 error write\npropose n1 "add 1"\n')
    t.wavetank("run", "--engine", engine(*variants), "x.scenario").expect(0)
    assert shown in t.read("out/json/x.trace.jsonl")


@pytest.mark.slow
@pytest.mark.long
def test_a_comparison_finds_another_reaction(t):
    compare = ("--seeds=1..12", "--engine", engine("retries"), "--against")
    fuzz(t, 0, *compare, engine("retries", "same"))
    findings, _ = fuzz(t, 1, *compare, engine("halts"))
    assert all(" error " in t.read(finding["file"]) for finding in findings)
