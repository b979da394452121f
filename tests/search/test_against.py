"""`fuzz --against` finds, shrinks and shows the differences of two builds, and nothing else."""

import json
import re
import shlex
import sys
from typing import Any
from xml.etree import ElementTree

import pytest
import threaded
from c_templates import ON_VOTE, plugin
from harness import ROOT, Case
from python_engines import edited_engine

Json = dict[str, Any]
SEEDS = "--seeds=1..4"
SECOND_VOTE = ("--bug", "vote_twice", "--against", "native")
VOTES = "difference: a node receives RequestVote; new: votes; old: sends RequestVoteReply"


def fuzz(t: Case, *words: str, code: int = 1) -> tuple[list[Json], Json]:
    done = t.wavetank("fuzz", "--json", "-j1", *words).expect(code)
    *findings, summary = map(json.loads, done.out.splitlines())
    return findings, summary


def compare(t: Case, new: str, old: str, seeds: int, code: int = 1) -> tuple[list[Json], Json]:
    return fuzz(t, "--engine", new, "--against", old, f"--seeds=1..{seeds}", code=code)


def differences(findings: list[Json]) -> list[Json]:
    return [finding for finding in findings if finding["title"] == "difference"]


def test_a_build_does_not_differ_from_itself(t: Case) -> None:
    findings, summary = fuzz(t, "--against", "native", "--seeds=1..20", code=0)
    assert not findings and (summary["runs"], summary["not_compared"]) == (20, 0)


@pytest.mark.slow
@pytest.mark.usefixtures("planted_bugs")
def test_a_difference_is_shrunk_and_shown_in_both_builds(t: Case) -> None:
    done = t.wavetank("fuzz", *SECOND_VOTE, SEEDS, "--junit=results.xml")
    done.expect(1, out="1 new difference", not_out="to reproduce")
    shown = ElementTree.parse(t.path("results.xml")).findtext(".//failure[@type='difference']", "")
    assert re.search(r"new build: .*\n.* deliver .*\n# +> .* votes for", shown), shown
    assert re.search(r"old build: .*\n.* deliver .*\n# +> .* not granted", shown), shown

    (finding,) = differences(fuzz(t, *SECOND_VOTE, SEEDS)[0])
    assert finding["cause"] == VOTES and finding["shrunk"] and finding["commands"] <= 3
    assert 'section "Difference: ' in t.read(finding["file"])
    for build in finding["new"], finding["old"]:
        stepped = t.wavetank(*shlex.split(build["replay"])[1:], stdin=":step\n")
        assert all(" ".join(line.split()[-6:]) in stepped.out for line in build["step"][:2])


@pytest.mark.slow
def test_a_long_step_shows_its_input_and_the_events_before_the_difference(t: Case) -> None:
    skips_n9 = "    r->io->send(r->program, &m);", "if (m.to == 9 && m.term == 1) return;"
    builds = "--engine", plugin(t, "new", "-g", edit=skips_n9), "--against", plugin(t, "old", "-g")
    start = t.scenario("start.scenario", "cluster 9\ntimeout n1\n")
    (finding,) = differences(fuzz(t, *builds, "--seeds=1..1", start)[0])
    first, gap, *requests = finding["old"]["step"]
    assert "disk durable" in first and gap == "  …"
    assert [line[0] + line[-2:] for line in requests] == [" n4", " n5", " n6", " n7", " n8", ">n9"]


@pytest.mark.slow
def test_a_timer_of_the_old_build_comes_before_another_event_at_the_same_time(t: Case) -> None:
    timer = "if (role == SIM_CANDIDATE) sim_outbox_timer(&s->out, SIM_TIMER_HEARTBEAT, 100, 100);"
    old = plugin(t, "old", "-g", "old.c", edit=("    sim_outbox_term(", timer))
    start = t.scenario("x.scenario", "cluster 2\noption latency 100us\ntimeout n1\nadvance 1ms\n")
    builds = "--engine", plugin(t, "new", "-g"), "--against", old
    (finding,) = differences(fuzz(t, *builds, "--seeds=1..1", start)[0])
    assert finding["cause"] == "difference: the heartbeat timer of a node fires in one build only"
    assert finding["message"].endswith("in the old build, but not in the new one")


@pytest.mark.slow
@pytest.mark.usefixtures("planted_bugs")
def test_a_known_difference_hides_no_other(t: Case) -> None:
    fuzz(t, *SECOND_VOTE, SEEDS, "--found=accepted")
    (finding,) = differences(fuzz(t, *SECOND_VOTE, SEEDS, "--known=accepted", code=0)[0])
    assert finding["known"] and finding["file"].startswith("accepted/")
    other = ("--bug", "commit_regresses", "--against", "native")
    assert not fuzz(t, *other, "--seeds=1..10", "--known=accepted")[0][0]["known"]


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.usefixtures("planted_bugs")
def test_shards_give_the_result_of_one_search(t: Case) -> None:
    whole, _ = fuzz(t, *SECOND_VOTE, "--seeds=1..12")
    for shard in 1, 2:
        words = ("--seeds=1..12", f"--shard={shard}/2", f"--found=shards/{shard}")
        t.wavetank("fuzz", *SECOND_VOTE, *words)
    merged, summary = fuzz(t, "--merge", "shards")
    assert merged == whole and summary["runs"] == 12 and summary["complete"]
    t.wavetank("fuzz", *SECOND_VOTE[:2], "--seeds=1..12", "--shard=2/2", "--found=shards/2")
    t.wavetank("fuzz", "--merge", "shards").expect(2, err="another search")


def test_an_old_build_that_does_not_start_is_a_mistake(t: Case) -> None:
    t.wavetank("fuzz", "--against", "./missing").expect(2, err="fuzz: --against: ./missing")


@pytest.mark.slow
@pytest.mark.long
def test_logs_versions_encodings_and_the_place_of_a_crash_are_ignored(t: Case) -> None:
    new = edited_engine("logs", "encodes_otherwise", "crashes_elsewhere")
    t.scenario(
        "start.scenario",
        'cluster 3\nelect n1\nisolate n3\npropose n1 "add 1"\nsettle\nsnapshot n1\nheal\n'
        "heartbeat n1\nsettle\n",
    )
    old = edited_engine("crashes")
    words = ("--engine", new, "--against", old, "--seeds=1..4", "start.scenario")
    findings, summary = fuzz(t, *words, code=2)  # no run gets past the crash
    assert not findings and summary["failed_alike"] and not summary["not_compared"]


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(
    ("edit", "words"),
    [
        ("hints_more", "sends AppendEntriesReply in both builds, but with other values"),
        ("names_no_leader", "answers a request in both builds, but with other values"),
        ("keeps_timer", "fires in the"),
        ("crashes", "fails in the new build"),
    ],
)
def test_a_harmless_or_fatal_edit_is_a_short_difference(t: Case, edit: str, words: str) -> None:
    findings, _ = compare(t, edited_engine(edit), edited_engine(), 12)
    others = [finding["class"] for finding in findings if finding["title"] != "difference"]
    assert others == ["introduced"] * (edit == "crashes")
    assert any(words in f["message"] and f["commands"] <= 10 for f in findings), findings


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(("new", "old"), [("random", ""), ("", "hash_order")])
def test_an_engine_that_differs_from_itself_is_not_repeatable(t: Case, new: str, old: str) -> None:
    """Its candidates name a random log, which also breaks two rules."""
    builds = "--engine", edited_engine(new), "--against", edited_engine(old)
    waivers = "--waive=candidate_names_its_log", "--waive=outdated_log_is_refused"
    findings, _ = fuzz(t, *builds, "--seeds=1..3", *waivers, code=1)
    causes = [finding["cause"] for finding in findings]
    assert causes == [f"not repeatable: the {'new' if new else 'old'} build"]


@pytest.mark.slow
def test_no_thread_is_stopped(t: Case) -> None:
    """The mistake shows only in a race, and the starting scenario has that race."""
    t.write("race.scenario", threaded.RACE)
    builds = ("--engine", threaded.engine("office"), "--against", threaded.engine())
    assert not fuzz(t, *builds, "--seeds=1..4", "race.scenario", code=0)[0]


@pytest.mark.slow
@pytest.mark.long
def test_a_crash_is_named_although_the_state_differs_first(t: Case) -> None:
    crashing = edited_engine("crashes_at_new_leader")
    findings = differences(compare(t, crashing, edited_engine(), 3)[0])
    assert findings and all("fails in the new build" in f["message"] for f in findings), findings


@pytest.mark.slow
def test_a_lost_capability_is_named(t: Case) -> None:
    builds = ("--engine", edited_engine("no_snapshots"), "--against", edited_engine())
    done = t.wavetank("fuzz", "-j1", *builds, "--seeds=1..1")
    done.expect(1, out="not compared: only the old build can take snapshots")


@pytest.mark.slow
def test_runs_that_a_build_cannot_play_are_counted(t: Case) -> None:
    done = t.wavetank("fuzz", "-j1", "--against", edited_engine(), "--seeds=1..1")
    done.expect(2, out="not compared to their end", err="no run could be compared")


@pytest.mark.slow
@pytest.mark.long
def test_a_plugin_that_ends_its_process_differs(t: Case) -> None:
    ending = plugin(t, "ending", end=(ON_VOTE, "{ void _exit(int); _exit(7); }"))
    (finding,), _ = compare(t, plugin(t, "whole"), ending, 2)
    assert finding["message"] == "only the old build ends its process"
    assert finding["commands"] <= 3
    t.wavetank("fuzz", "--engine", ending, "--against", ending, SEEDS).expect(0, "not compared")


@pytest.mark.slow
@pytest.mark.long
def test_a_common_storage_error_is_no_difference_and_its_stop_no_second_fault(t: Case) -> None:
    new, old = (
        shlex.join([sys.executable, "-S", f"{ROOT}/tests/engines/storage_engine.py", reaction])
        for reaction in ("halts", "retries")
    )
    findings, _ = compare(t, new, old, 20)
    causes = [f["cause"] for f in findings]
    assert any("new: stops after a storage error" in cause for cause in causes), causes
    assert not any("gets an error" in cause for cause in causes), causes  # both builds do
    titles = [re.findall("^scenario .*", t.read(f["file"]), re.MULTILINE)[0] for f in findings]
    assert not any("storage error and a crash" in title for title in titles), titles
