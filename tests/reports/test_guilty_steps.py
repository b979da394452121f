"""What a failure depends on: the losses that every output names, pale lines, and guilty steps."""

import json
import os
import random
import re
import subprocess
import sys
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, built, check, needs_bugs
from page_data import page_run
from svg_checks import words_of

sys.path.insert(0, os.path.join(ROOT, "bench"))
import explanations

COMMITTED_ON_TWO = """cluster 3
preset elected n1
isolate n3
propose n1 "add 1"
settle
"""
ELECTED_WITHOUT_IT = "restart n2\nheal\nisolate n1\nelect n3\n"
SNAPSHOT_REPLACES_TAIL = """cluster 2
bug snapshot_rolls_back
seed 160
option batch_max 1
option snapshot_every 3
preset elected n2
propose n2 "add 1"
propose n2 "add 1"
reconfigure n2
request client_z "add 1" as probe
advance 1min
"""


def planted(name):
    text = Path(ROOT, f"scenarios/bugs/{name}.scenario").read_text(encoding="utf-8")
    return re.sub(r"^ *expect violation .*\n", "", text, flags=re.MULTILINE)


def page_events(path):
    """The words of the events that the page marks as causes."""
    run = page_run(path)
    return " ".join(run["events"]["words"][seq - 1] for seq in run["dependencies"])


def outputs(t, text, *options):
    """Every output of a failing run, with line breaks as blanks."""
    t.scenario("a.scenario", text)
    report = t.wavetank("run", *options, "a.scenario").expect(1).out
    trace = "out/json/a.trace.jsonl"
    found = {"report": report, ":why": t.wavetank("replay", "--step", trace, stdin="f\n:why\n").out}
    for kind in "svg", "logs", "plantuml", "mermaid", "html":
        t.wavetank("render", f"--{kind}", "--out", kind, trace).expect(0)
        files = sorted(path for path in Path(t.path(kind)).rglob("[!.]*") if path.is_file())
        read = {"svg": words_of, "logs": words_of, "html": page_events}.get(kind, Path.read_text)
        found[kind] = " ".join(read(path) for path in files)
        for path in files:
            path.unlink()
    found["mermaid"] = found["mermaid"].replace("#40;", "(")
    return {kind: re.sub(r"(\s|\\n|<br/?>)+", " ", words) for kind, words in found.items()}


def all_say(t, text, sentence, *options, deed=None):
    """If a guilty step makes the loss, the sequence diagrams have its `deed` instead."""
    found = outputs(t, text, *options)
    for kind, words in found.items():
        if deed and kind in ("svg", "plantuml", "mermaid"):
            check(deed in words, f"{kind} lacks {deed!r}: {words[-3000:]}")
            continue
        place = " here" if kind in ("logs", "html") else r" at event \d+"
        pattern = re.escape(sentence).replace(re.escape(" here"), place)
        check(re.search(pattern, words), f"{kind} lacks {sentence!r}: {words[-3000:]}")
    return found


def pale_lines(t):
    groups = explanations.drawn_groups(Path(t.folder), "a")
    return {int(g.get("data-line")) for g in groups if g.get("class") and g.get("data-line")}


@pytest.mark.slow
def test_a_snapshot_that_takes_the_entry_is_named(t):
    needs_bugs(t)
    loss = "n1 loses 4@1 here: it installs a snapshot up to 3@1"
    all_say(t, SNAPSHOT_REPLACES_TAIL, loss, deed="n1 discards its log up to 4@1 for a snapshot")
    t.wavetank("render", "out/json").expect(0)
    groups = list(explanations.drawn_groups(Path(t.folder), "a"))
    words = [("".join(g.itertext()), g.get("class"), g.get("data-node")) for g in groups]
    check(any("n1 loses 4@1 here" in text and node == "n1" for text, _, node in words), words)
    check(not any("installed" in text and css == "pale" for text, css, _ in words), words)


@pytest.mark.slow
def test_faults_of_a_disk_are_named_with_their_line(t):
    for fault, sentence in (
        ("crash n2\ncorrupt disk n2 entry 2\n", "n2 lost 2@1 with its disk (line 8): entry 2 was"),
        ("crash n2\nrestart n2 wiped\ncrash n2\n", "n2 lost 2@1 with its disk (line 8): the disk"),
        ("torn crash n2\n", "n2 loses 2@1 here: its crash tears a write (line 7)"),
    ):
        found = all_say(t, COMMITTED_ON_TWO + fault + ELECTED_WITHOUT_IT, sentence)
        check("Raft assumes that a disk keeps" in found["report"], found["report"])
    t.wavetank("help", "corrupt").expect(0, out="break safety")


@pytest.mark.slow
@pytest.mark.long
def test_planted_bugs_lose_entries_votes_and_terms(t):
    needs_bugs(t)
    deeds = {
        "stale_append_truncates": "n2 deletes entry 3",
        "vote_cleared_on_step_down": "n1 forgets its vote for n1 in term 1.",
    }
    for name, sentence in (
        ("stale_append_truncates", "n2 loses 3@1 here: it truncates its log from index 3"),
        ("snapshot_ack_early", "loses n3's unsynced entry 3@1"),
        ("vote_not_durable", "loses n3's unsaved vote for n1 in term 1"),
        ("vote_cleared_on_step_down", "n1 forgets its vote for n1 in term 1 here"),
        ("config_survives_truncation", "n1 loses 2@1 here: it truncates its log from index 2"),
    ):
        all_say(t, planted(name), sentence, deed=deeds.get(name))
    # A run that awaits another violation goes on past the first message in the unsaved term.
    past_the_message = planted("term_not_durable") + 'expect violation "Log Matching"\n'
    all_say(t, past_the_message, "loses n2's unsaved term 1 and its vote for n1")


def test_a_harmless_loss_is_not_named(t):
    """n1 rightly gives up 2@1. The violation is about 2@2, and the bystander plays no part."""
    needs_bugs(t)
    text = """cluster 5
bug vote_twice
preset elected n1
isolate n1
propose n1 "add 1"
elect n2
heal
converge
crash n5
restart n5 wiped
isolate n5
timeout n3
timeout n4
settle
"""
    t.scenario("a.scenario", text)
    t.wavetank("run", "a.scenario").expect(1, out="Election Safety", not_out="What was lost")


@pytest.mark.slow
def test_a_failed_expectation_names_the_loss_that_decides_it(t):
    text = """cluster 3
preset elected n1
isolate n1
propose n1 "add 1" as write
elect n2
heal
converge
expect write ok
"""
    all_say(t, text, "n1 loses 2@1 here: it truncates its log from index 2")


def test_a_hosted_engine_loses_its_entry_in_a_crash(t):
    engine = os.path.join(ROOT, "build/engines/etcd")
    if not os.path.exists(engine):
        pytest.skip("the adapter of etcd is not built")
    text = explanations.read_scenario(Path(ROOT, "sim/engines/etcd/found/led_twice.scenario"))
    all_say(t, text, "loses n1's unsaved term 1 and its vote for n1", "--engine", engine)


def test_a_trace_without_typed_fields_names_the_loss(t):
    t.scenario(
        "a.scenario", COMMITTED_ON_TWO + "crash n2\ncorrupt disk n2 entry 2\n" + ELECTED_WITHOUT_IT
    )
    t.wavetank("run", "a.scenario").expect(1)
    newer = {"verb", "on", "rule", "one_index", "other_index", "causes"}
    lines = [json.loads(line) for line in t.lines("out/json/a.trace.jsonl")]
    old = [json.dumps({k: v for k, v in line.items() if k not in newer}) for line in lines]
    t.write("old.trace.jsonl", "\n".join(old) + "\n")
    t.wavetank("replay", "--at", str(len(lines) - 2), "old.trace.jsonl").expect(
        0, out="n2 lost 2@1 with its disk (line 8)"
    )


def test_the_election_that_deposes_a_leader_is_not_pale(t):
    needs_bugs(t)
    text = """cluster 2
preset elected n2
elect n1
propose n2 "add 1"
request client_z "add 1" as probe
"""
    t.scenario("a.scenario", text)
    t.wavetank("run", "--svg", "--bug", "deposed_appends", "a.scenario").expect(1)
    check(not pale_lines(t), pale_lines(t))
    groups = explanations.drawn_groups(Path(t.folder), "a")
    pale = " ".join("".join(g.itertext()) for g in groups if g.get("class") == "pale")
    check("candidate" not in pale and "leader" not in pale, pale)


def test_only_lines_without_a_way_to_the_failure_are_pale(t):
    needs_bugs(t)  # without a guilty step, nothing is pale
    text = """cluster 3
preset elected n1
isolate n1
propose n1 "add 1"
propose n3 "add 2"
propose n1 "add 3" as named
elect n2
"""
    violation = 'hold disk n3\npropose n2 "add 4"\ndeliver n2 -> n3\ndeliver n3 -> n2\n'
    t.scenario("a.scenario", text + violation)
    t.wavetank("run", "--svg", "--bug", "reply_before_durable", "a.scenario").expect(1)
    check(pale_lines(t) == {6}, pale_lines(t))
    t.scenario("a.scenario", text + "expect n2 follower\n")
    t.wavetank("run", "--svg", "a.scenario").expect(1)
    check(not pale_lines(t), pale_lines(t))


def random_scenario(dice):
    lines = ["cluster 5", "tolerant", "preset elected n1", "hold disk n5"]
    for _ in range(dice.randint(4, 14)):
        a, b = dice.sample(["n1", "n1", "n2", "n3", "n4", "n5"][dice.randint(0, 1) :], 2)
        b = "n2" if a == b else b
        forms = [f'propose {a} "add 1"', 'propose n1 "add 1"', f'read {a} "get"', "heartbeat n1"]
        forms += [f"snapshot {a}", f"isolate {a}", f"cut {a} -> {b}", "heal", "settle"]
        forms += [f"deliver {a} -> {b}", f"timeout {a}", "advance 200ms", f"crash {a}"]
        lines.append(dice.choice(forms))
    subject = dice.choice(["commit", "term", "applied"])
    return "\n".join([*lines, f"expect n{dice.randint(1, 5)} {subject} 99\n"])


@pytest.mark.slow
@pytest.mark.long
def test_pale_commands_of_random_scenarios_can_be_deleted(t):
    dice = random.Random(1)
    texts = {f"s{i}": random_scenario(dice) for i in range(300)}
    folder, score = Path(t.path("random")), explanations.Score()
    needs_bugs(t)  # without a broken rule, nothing is pale
    bug = ["--bug", "reply_before_durable"]
    reports = explanations.run_all(folder, texts, ["--svg", *bug])
    explanations.score_pale(folder, {name: texts[name] for name in reports}, bug, score)
    check(score.counts["pale commands"] >= 5, score.counts)
    check(not score.misses, [texts[miss.split()[5].split("-")[0]] + miss for miss in score.misses])


@pytest.mark.slow
@pytest.mark.long
def test_explanations_meet_their_targets_on_a_sample(t):
    needs_bugs(t)
    bugs = [f"--bug={bug}" for bug in explanations.planted_bugs()[::3]]
    etcd = os.path.join(ROOT, "build/engines/etcd")
    libraries = ["--library", "etcd", etcd] if os.path.exists(etcd) else []
    done = subprocess.run(
        [sys.executable, explanations.__file__, "--seeds=1..40", "--sample=2", *bugs, *libraries],
        env=t.environment(WAVETANK=PROGRAM),
        capture_output=True,
        text=True,
        check=False,
    )
    check(done.returncode == 0, done.stdout + done.stderr)
    check(int(re.search(r"in all: (\d+)", done.stdout)[1]) >= 25, done.stdout)


def drawn_words(t, pale):
    groups = explanations.drawn_groups(Path(t.folder), "a")
    return " ".join("".join(g.itertext()) for g in groups if (g.get("class") == "pale") == pale)


@pytest.mark.parametrize("option", ["", "option pre_vote on\n"])
def test_the_entry_for_which_a_vote_is_refused_is_not_pale(t, option):
    text = COMMITTED_ON_TWO.replace("preset", option + "preset") + "crash n1\nrestart n1\n"
    t.scenario("a.scenario", text + "crash n2\nrestart n2\nheal\nelect n3\n")
    t.wavetank("run", "--svg", "a.scenario").expect(1, out="ahead")
    assert "+2@1" in drawn_words(t, pale=False) and "+2@1" not in drawn_words(t, pale=True)


def test_a_picture_explains_a_failed_elect_as_the_report_does(t):
    t.scenario("a.scenario", COMMITTED_ON_TWO + "crash n1\nheal\nelect n3\n")
    sentence = "n3 cannot win these votes"
    t.wavetank("run", "--svg", "a.scenario").expect(1, out=sentence)
    assert sentence in " ".join(words_of(path) for path in Path(t.path("out/svg")).glob("*.svg"))


def test_the_commit_of_an_entry_that_a_restart_loses_is_not_pale(t):
    needs_bugs(t)
    text = 'cluster 3\nelect n2\nhold disk n1\ncut n3 -> n2\npropose n2 "add 5"\nsettle\n'
    t.scenario("a.scenario", text + "crash n1\nrestart n1\n")
    done = t.wavetank("run", "--svg", "--bug", "reply_before_durable", "a.scenario")
    done.expect(1, out="which is committed up to 2")
    assert "commits 2" in drawn_words(t, pale=False)
    assert "commits 2" not in drawn_words(t, pale=True)


def test_the_commit_of_a_second_lost_entry_is_not_pale(t):
    script = """cluster 3; isolate n1; elect n2; propose n2 "add 5"; settle; snapshot n2; heal
        await n1 commit 2 within 1s; settle; crash n1; restart n1"""
    engine = built("tests/engines/own_files/own_files.so")
    path = t.write("a.scenario", script.replace(";", "\n"))
    done = t.wavetank("run", "--svg", "--engine", engine, path, env={"STORE_BUG": "log_ignored"})
    done.expect(1, out="which is committed up to 2")
    assert re.search(r"commits 2\s*quorum", drawn_words(t, pale=False))


def test_a_heartbeat_among_the_steps_shows_what_it_sent(t):
    text = COMMITTED_ON_TWO + "snapshot n1\nheal\nadvance 1s\nexpect n3 first 1\n"
    t.scenario("a.scenario", text)
    out = t.wavetank("run", "--verbose", "a.scenario").expect(1).out
    assert re.search(r"n1  heartbeat timer\n +\[leader [^]]*\] send #\d+ -> n3\n", out), out
