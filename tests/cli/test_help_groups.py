"""The help shows the three main jobs first, and lists everything exactly once."""

import re

import pytest


def groups(text, item):
    found = re.findall(r"(?m)^([A-Z].*):\n((?:  .*\n)+)", text)
    return [re.findall(item, lines, re.M) for title, lines in found
            if title not in ("To begin", "Exit codes", "Examples", "Details")]


def test_the_subcommands_are_grouped_by_job(t):
    listed = groups(t.wavetank("--help").expect(0).out, r"^  (\w+)")
    assert [group[0] for group in listed[:3]] == ["new", "replay", "render"]
    completed = re.findall(r"(\w+)\) options=", t.wavetank("help", "--completion").out)
    assert sorted(name for group in listed for name in group) == sorted(completed)


@pytest.mark.parametrize(("subcommand", "first"), [("run", "--annotate"), ("render", "--svg")])
def test_the_options_are_grouped_by_job(t, subcommand, first):
    listed = groups(t.wavetank(subcommand, "--help").expect(0).out, r"^  (?:-\w,|   ) (--\S+)")
    assert listed[0][0] == first
    assert len(listed[-1]) <= 6, "a new option needs a group"
    completed = re.search(rf'{subcommand}\) options="(.*)"', t.wavetank("help", "--completion").out)
    assert sorted(name for group in listed for name in group) == sorted(completed[1].split())
