"""What an engine declares about its library: its settings, and behavior that it documents."""

import json
import shlex
import subprocess
import sys
from pathlib import Path

import pytest
from harness import ROOT, check
from scripted import play

SETTINGS = [
    "Trailing=0",
    "Lease=true if lease_reads=on",
    "Beat=usual if heartbeat=0.05s",
    "Beat={heartbeat}!",
    "Wait={election_timeout} if heartbeat!=50ms",
]
DOCUMENTED = "the library documents its lease reads as not linearizable"
DEPOSED = "cluster 3\n{}\npreset elected n1\nisolate n1\nadvance 2s\n"
LEASE_READ = 'read n1 "get" lease\n'
READER = ["hasty_reads", "lease_read"]


def engine(*words):
    return shlex.join([sys.executable, "-S", f"{ROOT}/tests/engines/variant_engine.py", *words])


def conformance(t, text, *words, options=("--json",)):
    scenario = t.scenario("x.scenario", text)
    arguments = ["--jobs", "1", "--seeds", "none", "--scenarios", scenario, *options]
    return t.wavetank("conformance", *arguments, engine(*words))


def only_cause(result):
    (cause,) = json.loads(result.out)["engines"][0]["causes"]
    return cause


@pytest.mark.slow
@pytest.mark.long
def test_a_cause_has_the_settings_of_its_own_run(t):
    for option, library in {
        "": "variant 1 with Trailing=0, Beat=usual",
        "option lease_reads on": "variant 1 with Trailing=0, Lease=true, Beat=usual",
        "option heartbeat 20ms": "variant 1 with Trailing=0, Beat=20ms!, Wait=150ms..300ms",
    }.items():
        result = conformance(t, DEPOSED.format(option) + LEASE_READ, *READER, *SETTINGS)
        check(only_cause(result)["library"] == library, result.story())


@pytest.mark.slow
@pytest.mark.long
def test_the_terminal_and_the_page_show_the_settings_as_plain_text(t):
    text = DEPOSED.format("") + LEASE_READ
    result = conformance(t, text, *READER, "Tag=<b>\x1b", options=())
    result.expect(1, out="\nlibrary: variant 1 with Tag=<b>?\n")
    check("variant 1 with Tag=&lt;b&gt;?" in t.read("out/conformance.html"), "the page lacks it")
    conformance(t, text, *READER, options=()).expect(1, out="\nlibrary: variant 1\n")


@pytest.mark.slow
def test_the_terminal_names_the_common_settings_once(t):
    for name, text in {
        "a": "expect n1 leader",
        "b": "expect n1 term 7",
        "c": "option lease_reads on\nexpect n1 commit 7",
    }.items():
        t.scenario(f"all/{name}.scenario", f"cluster 1\n{text}\n")
    chosen = ["-j1", "--seeds=none", "--scenarios=all"]
    out = t.wavetank("conformance", *chosen, engine(*READER, *SETTINGS)).expect(0).out
    assert [line for line in out.splitlines() if "=" in line and "--engine" not in line] == [
        "  with Lease=true",
        "library, unless a finding says otherwise: variant 1 with Trailing=0, Beat=usual",
    ]


@pytest.mark.slow
@pytest.mark.long
def test_long_settings_are_visibly_cut(t):
    result = conformance(t, DEPOSED.format("") + LEASE_READ, *READER, "Long=" + "é" * 400)
    check(only_cause(result)["library"].endswith("éé..."), result.story())


@pytest.mark.slow
@pytest.mark.long
def test_a_finding_names_its_library_also_after_a_merge(t):
    line = "variant 1 with Trailing=0"
    search = ["--engine", engine("never_saves_term", "Trailing=0"), "--seeds", "1..3"]
    t.wavetank("fuzz", *search, "--shard", "1/1", "--found", "shard").expect(1, out=f" {line}\n")
    merged = t.wavetank("fuzz", "--json", "--merge", "shard", "--found", "merged")
    finding = json.loads(merged.out.splitlines()[0])
    check(finding["library"] == line, merged.story())
    check(f"\n# {line}\n" in t.read(finding["file"]), t.read(finding["file"]))


def test_the_built_in_core_names_no_library(t):
    scenario = t.scenario("x.scenario", "cluster 3\nexpect n1 leader\n")
    t.wavetank("shrink", "--json", scenario).expect(1, not_out='"library"')
    check("native" not in t.read("found/x-shrunk.scenario"), "the file names the core")


@pytest.mark.slow
def test_a_malformed_setting_is_refused(t):
    for settings, reason in [
        ("A=1", "no list of strings"),
        ([1], "no list of strings"),
        (["A"], "does not begin with NAME="),
        (["A if pre_vote=on"], "does not begin with NAME="),
        (["A=1 if pre_vote"], "its condition is not"),
        (["A=1 if prevote=on"], "its condition is not"),
        (["A=1 if pre_vote=yes"], "its condition is not"),
        (["A={beat}"], "its braces"),
        (["A={heartbeat"], "its braces"),
    ]:
        play(t, ["cluster 1"], settings=settings).expect(2, err=reason)


@pytest.mark.slow
@pytest.mark.long
def test_a_plug_in_declares_settings_too(t):
    template = Path(ROOT, "sim/engines/new/c")
    source = (template / "my_raft.c").read_text(encoding="utf-8")
    scenario = t.scenario("x.scenario", "cluster 3\nexpect n1 leader\n")

    def shrink(setting):
        head = "const sim_engine wavetank_engine = {"
        member = f'.settings = (const char *const[]){{"{setting}", NULL}},'
        path = t.write("mine.c", source.replace(head, head + member))
        flags = ["-shared", "-fPIC", f"-I{ROOT}", f"-I{template}", "-o", t.path("mine.so")]
        subprocess.run(["cc", *flags, t.path(path), template / "raft.c"], check=True)
        return t.wavetank("shrink", "--engine", "./mine.so", scenario)

    shrink("Beat={heartbeat}").expect(1, out=" with Beat=50ms\n")
    shrink("Beat={beat}").expect(2, err="the setting 'Beat={beat}' is wrong")


@pytest.mark.slow
@pytest.mark.long
def test_a_stale_lease_read_differs_only_if_the_library_documents_it(t):
    for option in ("", "option lease_reads on"):
        text = DEPOSED.format(option) + LEASE_READ
        conformance(t, text, *READER, "stale_lease_reads", options=()).expect(
            0,
            out=[f"differs  {DOCUMENTED}", "the library documents ended 1 scenario"],
            not_out="outside Raft's model",
        )
        check(only_cause(conformance(t, text, *READER))["class"] == "safety", "it is excused")


@pytest.mark.slow
@pytest.mark.long
def test_no_other_violation_is_documented(t):
    leased = "cluster 3\noption lease_reads on\npreset elected n1\n" + LEASE_READ
    for text, variant in [
        (leased + 'isolate n1\nadvance 2s\nread n1 "get"\n', "all_reads"),
        (leased + 'isolate n1\nelect n2\nread n1 "get"\n', "all_reads"),
        (leased + "timeout n2\nsettle\n", "stays_leader"),
    ]:
        result = conformance(t, text, *READER, "stale_lease_reads", variant)
        cause = only_cause(result)
        check(cause["class"] == "safety" and "leases" not in cause["summary"], result.story())


@pytest.mark.slow
@pytest.mark.long
def test_a_clock_fault_excuses_a_plain_read_only_if_all_reads_use_the_lease(t):
    text = "cluster 3\noption lease_reads on\npreset elected n1\n" + LEASE_READ
    text += 'isolate n1\nelect n2\nread n1 "get"\n'
    for traits, wanted in (([], "safety"), (["leases_all_reads"], "differs")):
        result = conformance(t, text, *READER, "all_reads", *traits)
        check(only_cause(result)["class"] == wanted, result.story())


@pytest.mark.slow
@pytest.mark.long
def test_fuzz_counts_a_documented_read_and_reports_any_other(t):
    def fuzz(read, *words):
        start = t.scenario("start.scenario", DEPOSED.format("") + read)
        search = ["--engine", engine(*READER, *words), "--seeds", "1..5", "--jobs", "1"]
        return t.wavetank("fuzz", *search, "--shard", "1/1", "--found", "shard", start)

    fuzz(LEASE_READ).expect(1, out="linearizable", not_out="documents")
    fuzz('read n1 "get"\n', "stale_lease_reads", "all_reads").expect(1, out="linearizable: ")
    fuzz(LEASE_READ, "stale_lease_reads").expect(0, out="which the library documents as possible")
    summary = json.loads(t.wavetank("fuzz", "--json", "--merge", "shard").out)
    check(summary["documented"] > 0 and summary["excused"] == 0, str(summary))
