"""A scenario that Wavetank wrote is replaced only while the user has not changed it."""

import os
import signal
import subprocess
import time
from pathlib import Path

import pytest
from harness import PROGRAM, check, needs_bugs, seed_that_finds

RACE = "cluster 3\ntimeout n1\ntimeout n2\nsettle\nexpect n1 leader\n"
FAILING = "cluster 3\nelect n1\nheartbeat n1\nsettle\nexpect n2 leader\n"
FUZZ = "fuzz --bug vote_twice --seeds {} --jobs 1"
SEARCHES = {
    "fuzz": FUZZ,
    "merge": "fuzz --merge shards",
    "shrink": "shrink failing.scenario",
    "every order": "run --every-order --no-trace race.scenario",
    "conformance": "conformance native --bug vote_twice --seeds {} --scenarios idle.scenario "
    "--out found",
}
EDITS = {
    "an appended line": lambda text: text + "settle\n",
    "an appended comment": lambda text: text + "# mine\n",
    "a blank line": lambda text: "\n" + text,
    "a first comment": lambda text: "# mine\n" + text,
    "one character": lambda text: text.replace("cluster ", "cluster\t"),
    "only the last line": lambda text: text.splitlines(keepends=True)[-1],
}


def scenarios(t):
    return {str(p.relative_to(t.folder)) for p in Path(t.path("found")).rglob("*.scenario")}


def without_checksum(text):
    """As 0.2.0 wrote it."""
    *lines, last = text.splitlines(keepends=True)
    check(last.startswith("#") and "Checksum" in last, text)
    return "".join(lines)


def each_search(t):
    """Yields a function that repeats a search, the path of one finding, and its text."""
    needs_bugs(t)
    t.write("race.scenario", RACE)
    t.write("failing.scenario", FAILING)
    t.write("idle.scenario", "cluster 1\n")
    seeds = seed_that_finds(t, "vote_twice")
    t.wavetank(*FUZZ.format(seeds).split(), "--shard", "1/1", "--found", "shards").expect(1)
    for command in SEARCHES.values():

        def search(command=command):
            return t.wavetank(*command.format(seeds).split()).expect(1)

        search()
        path = min(scenarios(t))
        yield search, path, t.read(path)
        for name in scenarios(t):
            Path(t.path(name)).unlink()


def beside(path, number=2):
    return path.replace(".scenario", f".{number}.scenario")


@pytest.mark.slow
@pytest.mark.long
def test_a_repetition_leaves_no_second_copy(t):
    for search, path, text in each_search(t):
        before = scenarios(t)
        search().expect(1, not_err="beside")
        check(scenarios(t) == before and t.read(path) == text, scenarios(t))


@pytest.mark.slow
@pytest.mark.long
def test_an_edited_finding_stays_and_the_second_file_is_reused(t):
    for search, path, text in each_search(t):
        expected = scenarios(t) | {beside(path)}
        for _ in range(2):
            t.write(path, text + "expect n1 leader\n")
            result = search().expect(1, err=[f"kept {path}", beside(path)], not_out=path)
            check(beside(path) in result.out or "conformance" in result.args, result.story())
            check(t.read(path) == text + "expect n1 leader\n", "the edit is lost")
            check(t.read(beside(path)) == text and scenarios(t) == expected, scenarios(t))
        t.write(beside(path), text + "# mine too\n")
        search().expect(1, err=beside(path, 3))
        check(t.read(beside(path)) == text + "# mine too\n", "the second edit is lost")


@pytest.mark.slow
def test_every_edit_counts(t):
    t.write("failing.scenario", FAILING)
    path = "found/failing-shrunk.scenario"
    t.wavetank("shrink", "failing.scenario").expect(1)
    text = t.read(path)
    for name, edit in EDITS.items():
        t.write(path, edit(text))
        t.wavetank("shrink", "--json", "failing.scenario").expect(1, out=f'"{beside(path)}"')
        check(t.read(path) == edit(text) != text, f"{name} is lost")


def test_an_unedited_finding_stays_beside_that_of_another_failure(t):
    for wanted in ("n2 leader", "n1 follower", "n1 follower", "n2 leader"):
        t.write("failing.scenario", FAILING.replace("n2 leader", wanted))
        t.wavetank("shrink", "failing.scenario").expect(1)
    first, second = "found/failing-shrunk.scenario", "found/failing-shrunk.2.scenario"
    assert scenarios(t) == {first, second}
    assert "expect n2 leader" in t.read(first) and "expect n1 follower" in t.read(second)


@pytest.mark.slow
def test_the_finding_of_another_bug_with_the_same_cause_replaces_no_regression_test(t):
    needs_bugs(t)
    t.wavetank("fuzz", "--bug", "pre_vote_clears_vote", "--seeds", "427..427").expect(1)
    [first] = scenarios(t)
    regression_test = t.read(first)
    for _ in range(2):
        t.wavetank("fuzz", "--bug", "sole_voter_keeps_term", "--seeds", "4..4").expect(1)
        assert scenarios(t) == {first, first.replace(".scenario", ".2.scenario")}
    assert t.read(first) == regression_test


@pytest.mark.slow
@pytest.mark.long
def test_a_finding_of_an_earlier_release_counts_only_if_it_is_equal(t):
    for search, path, text in each_search(t):
        before = scenarios(t)
        t.write(path, without_checksum(text))
        search().expect(1, not_err="beside")
        check(scenarios(t) == before and t.read(path) == without_checksum(text), scenarios(t))
        other = "# Found with another seed.\n" + without_checksum(text)
        t.write(path, other)
        search().expect(1, err=beside(path))
        check(t.read(path) == other and t.read(beside(path)) == text, "it is lost")


def test_a_finding_goes_through_a_link_or_into_an_empty_file(t):
    t.write("failing.scenario", FAILING)
    link = Path(t.path(t.write("found/failing-shrunk.scenario", "")))
    t.wavetank("shrink", "failing.scenario").expect(1, not_err="beside")
    text = link.read_text()
    link.unlink()
    link.symlink_to("../failing.scenario")
    t.wavetank("shrink", "failing.scenario").expect(1, err="beside")
    check(t.read("failing.scenario") == FAILING and "expect n2 leader" in text, text)


def test_seeds_write_no_scenario(t):
    t.write("race.scenario", RACE.replace("n1 leader", "n3 leader"))
    t.wavetank("run", "--seeds", "1..3", "race.scenario").expect(1)
    check(len(list(Path(t.folder).rglob("*.scenario"))) == 1, "it needs the rules above")


# ---- the debugger ----


def step(t, subject, *lines):
    return t.wavetank("replay", "--step", subject, stdin="".join(f"{line}\n" for line in lines))


def expect_kept(t, subject, name):
    before = t.read(name)
    step(t, subject, ":until n1 candidate", f":save {name}").expect(2, out=f":save! {name}")
    check(t.read(name) == before, f"{name} has lost lines")


def test_save_does_not_cut_the_scenario_that_is_replayed(t):
    t.write("race.scenario", RACE)
    t.write("with.scenario", "with cluster 3 5\n" + RACE.replace("cluster 3\n", ""))
    t.wavetank("run", "race.scenario").expect(0)
    expect_kept(t, "out/json/race.trace.jsonl", "race.scenario")
    expect_kept(t, "race.scenario", "race.scenario")
    expect_kept(t, "with@cluster=5.scenario", "with.scenario")


def test_save_does_not_cut_an_unedited_finding_either(t):
    t.write("race.scenario", RACE)
    step(t, "race.scenario", ">", ":save own.scenario").expect(0)
    t.wavetank("run", "own.scenario").expect(0)
    Path(t.path("link.scenario")).symlink_to("own.scenario")
    expect_kept(t, "own.scenario", "own.scenario")
    expect_kept(t, "out/json/own.trace.jsonl", "own.scenario")
    expect_kept(t, "out/json/own.trace.jsonl", "link.scenario")
    for _ in range(2):
        step(t, "own.scenario", ">", ":save copy.scenario").expect(0)
    check(t.read("copy.scenario").count("Checksum") == 1, t.read("copy.scenario"))


def test_save_replaces_its_own_file_until_it_is_edited(t):
    t.write("race.scenario", RACE)
    save = ":save saved.scenario"
    step(t, "race.scenario", ":until n1 candidate", save, ":do crash n3", save).expect(0)
    check("crash n3" in t.read("saved.scenario"), t.read("saved.scenario"))
    t.write("saved.scenario", t.read("saved.scenario") + "# mine\n")
    expect_kept(t, "race.scenario", "saved.scenario")
    t.wavetank("run", "race.scenario").expect(0)
    expect_kept(t, "race.scenario", "out/metadata/race.json")
    step(t, "race.scenario", ">", f":save {os.devnull}").expect(0, out="saved")


def test_save_leaves_an_equal_file_of_the_user_as_it_is(t):
    """With a checksum, the next :save could replace it."""
    t.write("race.scenario", RACE)
    step(t, "race.scenario", ":until n1 candidate", ":save part.scenario").expect(0)
    text = without_checksum(t.read("part.scenario"))
    t.write("part.scenario", text)
    step(t, "race.scenario", ":until n1 candidate", ":save part.scenario").expect(0, out="saved")
    check(t.read("part.scenario") == text, t.read("part.scenario"))


def test_forced_save_replaces_anything_but_the_trace(t):
    t.write("race.scenario", RACE)
    t.write("notes", "mine\n")
    t.wavetank("run", "race.scenario").expect(0)
    trace = "out/json/race.trace.jsonl"
    for subject, name in ((trace, "notes"), ("race.scenario", "race.scenario")):
        step(t, subject, ":until n1 candidate", f":save! {name}").expect(0, out=f"saved {name}")
        check("timeout n1" in t.read(name) and "expect" not in t.read(name), t.read(name))
    step(t, trace, f":save! {trace}").expect(2, out="is the file being replayed")
    step(t, trace, ":save!").expect(2, out="usage: :save! FILE")
    t.wavetank("replay", trace).expect(0)


# ---- a search of the folder that holds its findings ----


@pytest.mark.slow
def test_every_order_does_not_search_its_own_findings(t):
    t.write("race.scenario", RACE)
    t.wavetank("run", "--every-order", ".").expect(1, not_err="left out")
    t.wavetank("run", "--every-order", ".").expect(1, err="left out 1 scenario below found")
    t.write("found/race.scenario", t.read("found/race.scenario") + "# mine\n")
    t.write("found/other.scenario", "cluster 1\n")
    for _ in range(2):
        t.wavetank("run", "--every-order", ".").expect(1, out="1 passed, 1 failed")
        check(len(scenarios(t)) == 3 and t.exists("found/race.2.scenario"), scenarios(t))
    check(t.exists("out/json/found/race.2.trace.jsonl"), "the trace has the other file's name")
    t.wavetank("run", "--every-order", "race.scenario", "found/race.scenario").expect(
        1, out="2 failed"
    )


def await_polls(pid):
    """Waits until the watch has read the scenario often enough to have noticed any change."""
    counters = Path(f"/proc/{pid}/io")
    if not counters.exists():
        pytest.skip("the system does not count a process's reads")

    def bytes_read():
        return int(counters.read_text().split()[1])

    enough = bytes_read() + 4 * len(RACE)
    while bytes_read() < enough:
        time.sleep(0.02)


def test_watch_waits_for_an_edit(t):
    t.write("race.scenario", RACE)
    command = [PROGRAM, "run", "--watch", "--every-order", "."]
    streams = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
    with subprocess.Popen(command, cwd=t.folder, env=t.environment(), **streams) as process:

        def next_round():
            lines = []
            for line in process.stdout:
                lines.append(line)
                if "watching" in line:
                    break
            return "".join(lines)

        try:
            check("watching 1 file" in next_round(), "the first round")
            await_polls(process.pid)
            os.replace(
                t.path(t.write("new", RACE.replace("n1 l", "n2 l"))), t.path("race.scenario")
            )
            second = next_round()
            check("expected n2 leader" in second and "watching 1 file" in second, second)
            check(len(scenarios(t)) == 2, f"not one file for each failure: {scenarios(t)}")
        finally:
            process.send_signal(signal.SIGINT)
            process.communicate()
