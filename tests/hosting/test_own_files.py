"""A library in C that keeps its own files, with its planted bugs and the tools around a run."""

import re

from harness import ROOT, built

ENGINE = ("--engine", built("tests/engines/own_files/own_files.so"))
WRITES = 'cluster 3\ntimeout n1\nsettle\npropose n1 "x=1"\nsettle\n'
RESTARTS = WRITES + "crash n2\nrestart n2\nsettle\n"


def words(text):
    return " ".join(text.split())


def run(t, script, *options, bug=""):
    t.scenario("x.scenario", script)
    return t.wavetank("run", *ENGINE, *options, "x.scenario", env={"STORE_BUG": bug})


def test_the_report_says_what_the_manual_shows(t):
    r = run(t, RESTARTS, bug="no_sync")
    r.expect(1, out="Committed stays is violated")
    with open(f"{ROOT}/docs/own_files.md", encoding="utf-8") as page:
        shown = page.read().split("```")[1].removeprefix("text")
    assert re.search(".*".join(map(re.escape, words(shown).split("…"))), words(r.out)), r.story()
