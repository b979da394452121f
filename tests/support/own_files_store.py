"""Runs the library in C that keeps its own files, and scenarios that find its planted bugs."""

from harness import built

ENGINE = ("--engine", built("tests/engines/own_files/own_files.so"))
WRITES = 'cluster 3\ntimeout n1\nsettle\npropose n1 "add 1"\nsettle\n'
CRASHES_IN_AN_APPEND = WRITES + 'hold disk n2\npropose n1 "add 2"\nsettle\ncrash n2\nrestart n2\n'
VOTES_TWICE = """cluster 3
timeout n1
timeout n3
deliver n1 -> n2
crash n2
restart n2
deliver n3 -> n2
"""
TRACE = "out/json/x.trace.jsonl"


def words(text):
    return " ".join(text.split())


def run(t, script, *options, bug=""):
    t.scenario("x.scenario", script)
    return t.wavetank("run", *ENGINE, *options, "x.scenario", env={"STORE_BUG": bug})
