"""Reads the scenario of a finding."""

import re


def title(text):
    return re.search(r'^scenario "(.*)"$', text, re.MULTILINE)[1]


def sections(text):
    return re.findall(r'^(?:section|prepare) "(.*)"$', text, re.MULTILINE)


def commands(text):
    """The set-up and the commands, without titles, comments and indentation."""
    lines = (re.sub(r"(^| )# .*", "", line).strip() for line in text.splitlines())
    return [line for line in lines if line and not re.match("(scenario|section|prepare) ", line)]


def without_engine(t, path):
    """Writes a copy of a finding that runs on an engine of any name."""
    return t.write("any.scenario", re.sub(r"(?m)^engine .*\n", "", t.read(path)))


def without_bugs(t, path):
    """Writes a copy of a finding without its planted bugs, which stands for the fixed library."""
    return t.write("fixed.scenario", re.sub(r"(?m)^bug .*\n", "", t.read(path)))
