"""`run --report` writes a finding that a stranger can check."""

import os
import re
import shlex
import shutil
import sys
from pathlib import Path

import pytest
from harness import ROOT, bugs_that_can_be, check, needs_bugs
from stories import without_bugs

TWO_LEADERS = """scenario "%s"
cluster 3
section "Two candidates"
  timeout n1
  timeout n2
  settle
"""
# The Python example, which forgets its vote and logs its own path.
ENGINE = f"""
import sys
sys.path.insert(0, {ROOT + "/sim/engines/examples/python"!r})
import main, wavetank

class Server(main.Server):
    def receive(self, message):
        print(f"{{__file__}}:7 got ``` \\x1b[31m<b>mail</b>", file=sys.stderr, flush=True)
        if len(sys.argv) > 1:
            raise ValueError("no room in " + __file__)
        if self.raft.term == 1 and message.type == "RequestVote":
            self.raft.vote = ""
        super().receive(message)

wavetank.run(wavetank.About("forgetful", "2.5", main.MESSAGES, settings=["Memory=short"],
                            cannot=("applied",)), Server)
"""
FAILS_WITH_A_PATH = """
import json, os, sys
for call in map(json.loads, sys.stdin):
    if call["call"] == "timer":
        sys.exit("ValueError: no room in " + os.environ["WHERE"])
    hello = {"protocol": 1, "cannot": [], "name": "full", "messages": {"Ask": {}}}
    print(json.dumps(hello if call["call"] == "hello"
                     else {"do": [{"do": "timer", "timer": "election"}]}), flush=True)
"""


def blocks(text, language):
    pattern = rf"^(`{{3,}}){language}\n(.*?)^\1\n"
    return [body for _, body in re.findall(pattern, text, re.M | re.S)]


def report_of(t, scenario, *options, code=1, env=None):
    t.wavetank("run", "--report", *options, scenario, env=env).expect(code, out="out/report/")
    return t.read(f"out/report/{os.path.basename(scenario).removesuffix('.scenario')}.md")


def harm_of(text):
    return re.search(r"^\*\*(?:Harm|Risk):\*\* (.*)$", text, re.M)[1]


def harm(t, script, *options, code=1):
    t.write("x.scenario", script.replace("; ", "\n") + "\n")
    return harm_of(report_of(t, "x.scenario", *options, code=code))


def repeat_as_stranger(t, text, *files):
    folder = t.path("elsewhere")
    os.makedirs(folder)
    for file in files:
        shutil.copy(file, folder)
    t.write("elsewhere/" + re.search(r"Save this as `(.*?)`", text)[1], blocks(text, "text")[0])
    return t.wavetank(*shlex.split(blocks(text, "sh")[0])[1:], cwd=folder)


def hosted(t, *arguments):
    script = t.path(t.write("private folder (2)/engine.py", ENGINE))
    os.makedirs(t.path("work"))
    t.folder = t.path("work")
    engine = shlex.join([sys.executable, "-B", script, *arguments])
    text = report_of(t, t.write("two.scenario", TWO_LEADERS % "Two"), "--engine", engine)
    for private in ("private", "(2)", os.path.dirname(t.folder), ROOT, sys.prefix + "/", "\x1b"):
        check(private not in text, f"{private!r} is in\n{text}")
    return text, script


@pytest.mark.slow
def test_it_has_all_that_a_maintainer_needs(t):
    text, script = hosted(t)
    check("**Library:** forgetful 2.5 with Memory=short\n" in text, text)
    check(re.search(r"^\*\*Risk:\*\* If [^.\n]*two leaders[^.\n]*\.$", text, re.M | re.I), text)
    check("sequenceDiagram" in blocks(text, "mermaid")[0], text)
    check("…/engine.py:7 got ``` " in blocks(text, "text")[-1], text)
    repeat_as_stranger(t, text, script).expect(1, out=" violated")


@pytest.mark.slow
def test_a_crash_shows_its_stack_without_folders(t):
    text, _ = hosted(t, "crash")
    check("**Harm:** A node fails" in text and "no room in …/engine.py" in text, text)
    check(re.search(r"^\*\*Harm.*; its message is: .*no room in …/", text, re.M), text)
    evidence = blocks(text.split("## Evidence")[1], "text")[0]
    check("Traceback" in evidence.splitlines()[2] and "ValueError: no room" in evidence, text)
    check('"call"' not in evidence and '"call"' in text.split("<details>")[1], text)


def test_the_section_of_a_cause_is_drawn_too(t):
    needs_bugs(t)
    t.write("x.scenario", 'cluster 3\nsection "First"\ntimeout n1\n'
            'settle only n1 n2 until n1 leader\n'
            'section "Idle"\nexpect n1 leader\nsection "Second"\n'
            "timeout n3\nsettle only n2 n3\n")  # fmt: skip
    text = report_of(t, "x.scenario", "--bug", "vote_twice")
    diagrams = blocks(text, "mermaid")
    check(len(diagrams) == 1 and "First" in diagrams[0] and "Violated" in diagrams[0], text)


def test_includes_and_options_are_in_the_report(t):
    t.write("part.scenario", 'define finish\n  propose n1 "put /jobs/7 done"\nend\n')
    t.write("whole.scenario", 'scenario "Whole"\ninclude "part.scenario"\ncluster 3\napp kv\n'
            'preset elected n1\nfinish\nsettle\nexpect n1 commit 9\n')  # fmt: skip
    text = report_of(t, "whole.scenario", "--seed", "7", "--option", "batch_max=1")
    check("--seed 7 --option batch_max=1 whole.scenario" in text and "/jobs/7" in text, text)
    check('expects "n1 commit 9", but the commit index of n1 is 2.' in text, text)
    repeat_as_stranger(t, text).expect(1, out="found n1 commit 2")


def test_an_expected_violation_is_described_and_a_plain_pass_claims_no_harm(t):
    text = report_of(t, t.write("fine.scenario", TWO_LEADERS % "Fine"), code=0)
    check("**Harm:** Wavetank judged none" in text, text)
    if "vote_twice" in bugs_that_can_be(t):
        shutil.copy(f"{ROOT}/scenarios/bugs/vote_twice.scenario", t.folder)
        text = report_of(t, "vote_twice.scenario", code=0)
        check("planted bug vote_twice" in text and "judged none" not in text, text)


def test_the_users_text_stays_plain(t):
    title = "*a* <img src=x> [b](c) @team #12 _d_"
    text = report_of(t, t.write("x.scenario", TWO_LEADERS % title), code=0)
    heading = r"# \*a\* \<img src=x\> \[b\](c) @&#8203;team #&#8203;12 \_d_"
    check(text.splitlines()[0] == heading, text)


def test_an_edited_report_is_not_replaced(t):
    t.write("x.scenario", TWO_LEADERS % "Two")
    text = report_of(t, "x.scenario", code=0)
    check(report_of(t, "x.scenario", code=0) == text, "it is not deterministic")
    t.write("out/report/x.md", "Hello!\n" + text)
    t.wavetank("run", "--report", "x.scenario").expect(2, err="out/report/x.md")
    check(t.read("out/report/x.md") == "Hello!\n" + text, "it was replaced")


PROBE = 'cluster 1; preset elected n1; read n1 "get" as probe; await not probe pending within 5s'


@pytest.mark.slow
def test_a_stuck_run_says_what_does_not_happen_and_why_it_should(t):
    needs_bugs(t)
    healthy = "although during the wait all nodes run, no message is lost, and n1 leads."
    found = harm(t, PROBE, "--bug", "no_noop", "--seed", "9")
    check(found == f"A read at the leader n1 gets no answer in 5s, {healthy}", found)
    alone = "cluster 3; preset elected n1; advance 1s; isolate n1; await not n1 leader within 5s"
    bug = ["--bug", "quorum_heard_once"]
    found = harm(t, alone, *bug, "--option", "check_quorum=on")
    check(found.startswith("An isolated leader does not step down; after 5s, n1 is the"), found)
    found = harm(t, alone, *bug)  # without that option, Raft does not promise it
    check(found.startswith('Line 5 of the scenario waits 5s for "not n1 leader"'), found)


@pytest.mark.slow
def test_another_failed_expectation_is_attributed_to_the_scenario(t):
    for script, wanted in {
        'crash n2 n3; propose n1 "add 1" as w; await w ok within 2s': (
            "A write at the leader n1 gets no answer in 2s, "
            'but line 5 of the scenario expects "w ok".'
        ),
        "remove n3 at n2 as c; expect c ok": (
            'The membership change "remove n3" at the follower n2 fails with "not_leader", '
            'but line 4 of the scenario expects "c ok".'
        ),
        "await n2 leader within 1s": (
            'Line 3 of the scenario waits 1s for "n2 leader", but n2 is a follower of n1 in term 1.'
        ),
        'expect n1 state "7"': 'expects "n1 state "7"", but finds "n1 state "0"".',
        "crash n1 n2; await leader within 1s": 'waits 1s for "leader", but ',
        "never n1 leader within 1s": 'expects "never n1 leader", but n1 is the leader of term 1.',
    }.items():
        found = harm(t, f"cluster 3; preset elected n1; {script}")
        check(wanted in found and "although" not in found, found)


@pytest.mark.slow
@pytest.mark.long
def test_the_evidence_and_the_log_have_the_steps_of_a_pending_request(t):
    script = t.write("talks.py", ENGINE.replace('self.raft.vote = ""', "pass"))
    engine = shlex.join([sys.executable, "-B", script])
    t.write("x.scenario", 'cluster 3\nelect n1\ncut n2 n3 -> n1\npropose n1 "add 1" as w\n'
            "settle until w ok\n")  # fmt: skip
    text = report_of(t, "x.scenario", "--engine", engine)
    for block in blocks(text, "text")[-2:]:
        check(re.search(r"n3  deliver #\d+ AppendEntries T1 prev 1@1 \+1", block), text)
        check("RequestVote" not in block, text)


@pytest.mark.slow
def test_the_title_of_a_stored_finding_is_quoted_as_the_scenarios_statement(t):
    needs_bugs(t)
    script = 'scenario "A leader commits nothing"; cluster 3; elect n1; expect n1 commit 0'
    found = harm(t, script, "--bug", "no_noop", code=0)
    claim = 'The scenario claims: "A leader commits nothing"; '
    check(found == claim + "the run shows the behavior that the scenario expects.", found)
    t.wavetank("fuzz", "--bug", "vote_twice", "--seeds", "1..300").expect(1)
    fixed = without_bugs(t, min(Path(t.path("found")).glob("*.scenario")))
    found = harm_of(report_of(t, fixed, "--bug", "no_dedupe", code=0))
    check(found.startswith("Wavetank judged none"), found)


def test_a_snapshot_acknowledges_no_entry(t):
    needs_bugs(t)
    script = "cluster 3; option snapshot_chunk 20; isolate n2; elect n1; snapshot n1; heal; "
    found = harm(t, script + "heartbeat n1; heartbeat n1; settle", "--bug", "chunk_twice")
    check("up to the no-op 1@1" in found, found)


@pytest.mark.slow
@pytest.mark.long
def test_a_stranger_learns_how_to_build_the_adapter(t):
    t.write("x.scenario", "cluster 1\n")
    texts = {}
    for name, folder in (("etcd", "build/engines"), ("etcd", "mine"), ("own", "build/engines")):
        script = t.path(t.write(f"far/{folder}/e.py", ENGINE.replace("forgetful", name)))
        engine = shlex.join([sys.executable, "-B", script])
        texts[name, folder] = report_of(t, "x.scenario", "--engine", engine, code=0)
    bundled, changed, own = texts.values()
    check(all("Wavetank is a deterministic simulator" in text for text in texts.values()), own)
    check("`tools/engines etcd` builds the library" in bundled, bundled)
    check(" ./build/engines/e.py" in bundled and "reporter's adapter" not in bundled, bundled)
    check("reporter's adapter" in changed and "may differ" in changed, changed)
    check("reporter's adapter" in own and "tools/engines" not in own, own)


def test_folders_stay_only_to_keep_two_reports_apart(t):
    for file in ("a/x", "a/y", "b/x", "scenarios/deep/z"):
        t.write(file + ".scenario", "cluster 1\n")
    for number, (paths, wanted) in enumerate((
        (["a/x.scenario"], ["x.md"]),
        ([t.path("a/x.scenario")], ["x.md"]),
        (["scenarios/deep/z.scenario"], ["z.md"]),
        (["a"], ["x.md", "y.md"]),
        (["a", "b"], ["a/x.md", "b/x.md", "y.md"]),
    )):  # fmt: skip
        t.wavetank("run", "--report", "--out", str(number), *paths).expect(0)
        folder = Path(t.path(f"{number}/report"))
        found = sorted(str(path.relative_to(folder)) for path in folder.rglob("*.md"))
        check(found == wanted, (paths, found))


@pytest.mark.parametrize(
    "commands",
    [
        'for k in a b; propose n1 "put /config/$k 1"; end; settle; expect n2 leader',
        'for d in a tmp; propose n1 "put /$d/x /$d/y/z"; end; settle; expect n1 state "nothing"',
        'propose n1 "put /a/x 1"; propose n1 "put /b/x 2"; settle; expect n1 state "nothing"',
    ],
)
def test_keys_that_look_like_paths_stay(t, commands):
    script = "cluster 3; app kv; elect n1  # see /srv/anna/notes; " + commands
    text = report_of(t, t.write("x.scenario", script.replace("; ", "\n") + "\n"))
    assert "anna" not in text and re.findall(r"…/\w+", text) == ["…/notes"], text
    repeat_as_stranger(t, text).expect(1)
    again, first = t.lines("elsewhere/out/json/x.trace.jsonl"), t.lines("out/json/x.trace.jsonl")
    assert again[1:-1] == first[1:-1]
    assert again[-1].partition('"file_checksum"')[0] == first[-1].partition('"file_checksum"')[0]


@pytest.mark.slow
@pytest.mark.long
def test_no_folder_stays_wherever_a_note_is_wrapped(t):
    engine = t.write("engine.py", FAILS_WITH_A_PATH)
    t.write("x.scenario", "cluster 3\ntimeout n1\n")
    for length in range(1, 80, 9):
        path = t.path(t.write(f"{'p' * length}/private folder (2)/log.py", ""))
        text = report_of(
            t,
            "x.scenario",
            "--engine",
            shlex.join([sys.executable, "-S", engine]),
            env={"WHERE": path},
        )
        assert "…/log.py" in blocks(text, "mermaid")[0], text
        assert not re.search(r"private|folder|\(2\)", text), text


@pytest.mark.slow
def test_a_report_that_a_tracker_would_reject_gets_a_warning(t):
    padding = ("# " + "é" * 98 + "\n") * 400  # 40,400 characters, but more than 65,536 bytes
    for text, code in ((padding, 1), (padding * 2, 1), (padding * 2, 0)):
        t.write("x.scenario", f"cluster 3\n{text}expect n1 {'leader' if code else 'follower'}\n")
        run = t.wavetank("run", "-q", "--report", "x.scenario").expect(code)
        length = len(t.read("out/report/x.md"))
        warning = f"it has {length} characters, and GitHub takes 65536\n  = `wavetank shrink`"
        assert (warning in (run.out if code else run.err)) == (length > 65536) == (text != padding)
