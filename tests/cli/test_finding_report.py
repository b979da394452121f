"""`run --report` writes a finding that a stranger can check."""

import os
import re
import shlex
import shutil
import sys

from harness import ROOT, bugs_that_can_be, check, main, needs_bugs, test

TWO_LEADERS = """scenario "%s"
cluster 3
section "Two candidates"
  timeout n1
  timeout n2
  settle
"""
# The Python template, which forgets its vote and logs its own path.
ENGINE = f"""
import sys
sys.path.insert(0, {ROOT + "/sim/engines/new/python"!r})
import main, wavetank

class Server(main.Server):
    def receive(self, message):
        print(f"{{__file__}}:7 got ``` \\x1b[31m<b>mail</b>", file=sys.stderr, flush=True)
        if len(sys.argv) > 1:
            raise ValueError("no room in " + __file__)
        if self.raft.term == 1 and message.type == "RequestVote":
            self.raft.vote = ""
        super().receive(message)

wavetank.run(wavetank.About("forgetful", "2.5", main.MESSAGES, settings=["Memory=short"]), Server)
"""


def blocks(text, language):
    pattern = rf"^(`{{3,}}){language}\n(.*?)^\1\n"
    return [body for _, body in re.findall(pattern, text, re.M | re.S)]


def report_of(t, scenario, *options, code=1):
    t.wavetank("run", "--report", *options, scenario).expect(code, out="out/report/")
    return t.read(f"out/report/{scenario.removesuffix('.scenario')}.md")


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


@test
def it_has_all_that_a_maintainer_needs(t):
    text, script = hosted(t)
    check("**Library:** forgetful 2.5 with Memory=short\n" in text, text)
    check(re.search(r"^\*\*Harm:\*\* [^.\n]*two leaders[^.\n]*\.$", text, re.M | re.I), text)
    check("sequenceDiagram" in blocks(text, "mermaid")[0], text)
    check("…/engine.py:7 got ``` " in blocks(text, "text")[-1], text)
    repeat_as_stranger(t, text, script).expect(1, out="is violated")


@test
def a_crash_shows_its_stack_without_folders(t):
    text, _ = hosted(t, "crash")
    check("**Harm:** A server fails" in text and "no room in …/engine.py" in text, text)
    check(re.search(r"^\*\*Harm.*; its message is: .*no room in …/", text, re.M), text)


@test
def the_section_of_a_cause_is_drawn_too(t):
    needs_bugs(t)
    t.write("x.scenario", 'cluster 3\nsection "First"\ntimeout n1\n'
            'settle only n1 n2 until n1 leader\n'
            'section "Idle"\nexpect n1 leader\nsection "Second"\n'
            "timeout n3\nsettle only n2 n3\n")  # fmt: skip
    text = report_of(t, "x.scenario", "--bug", "vote_twice")
    diagrams = blocks(text, "mermaid")
    check(len(diagrams) == 2 and "First" in diagrams[0] and "Violated" in diagrams[1], text)


@test
def includes_and_options_are_in_the_report(t):
    t.write("part.scenario", 'define finish\n  propose n1 "put /jobs/7 done"\nend\n')
    t.write("whole.scenario", 'scenario "Whole"\ninclude "part.scenario"\ncluster 3\napp kv\n'
            'preset elected n1\nfinish\nsettle\nexpect n1 commit 9\n')  # fmt: skip
    text = report_of(t, "whole.scenario", "--seed", "7", "--option", "batch_max=1")
    check("--seed 7 --option batch_max=1 whole.scenario" in text and "/jobs/7" in text, text)
    check("expects n1 commit 9, but finds n1 commit 2." in text, text)
    repeat_as_stranger(t, text).expect(1, out="found n1 commit 2")


@test
def an_expected_violation_is_described_and_a_plain_pass_claims_no_harm(t):
    text = report_of(t, t.write("fine.scenario", TWO_LEADERS % "Fine"), code=0)
    check("**Harm:** Wavetank judged none" in text, text)
    if "vote_twice" in bugs_that_can_be(t):
        shutil.copy(f"{ROOT}/scenarios/bugs/vote_twice.scenario", t.folder)
        text = report_of(t, "vote_twice.scenario", code=0)
        check("planted bug vote_twice" in text and "judged none" not in text, text)


@test
def the_users_text_stays_plain(t):
    title = "*a* <img src=x> [b](c) @team #12 _d_"
    text = report_of(t, t.write("x.scenario", TWO_LEADERS % title), code=0)
    heading = r"# \*a\* \<img src=x\> \[b\](c) @&#8203;team #&#8203;12 \_d_"
    check(text.splitlines()[0] == heading, text)


@test
def an_edited_report_is_not_replaced(t):
    t.write("x.scenario", TWO_LEADERS % "Two")
    text = report_of(t, "x.scenario", code=0)
    check(report_of(t, "x.scenario", code=0) == text, "it is not deterministic")
    t.write("out/report/x.md", "Hello!\n" + text)
    t.wavetank("run", "--report", "x.scenario").expect(2, err="out/report/x.md")
    check(t.read("out/report/x.md") == "Hello!\n" + text, "it was replaced")


main()
