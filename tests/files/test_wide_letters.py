"""A Chinese letter takes two cells of a terminal and a combining accent none, in every locale."""

import unicodedata

import pytest
from harness import check
from recorded import record

LOCALES = [{"LC_ALL": name} for name in ("C", "C.UTF-8", "ja_JP.eucJP")]


def cells(text):
    widths = (2 if unicodedata.east_asian_width(c) in "WF" else 1 for c in text)
    return sum(widths) - sum(1 for c in text if unicodedata.combining(c))


def pointed_at(report):
    """The rest of the line above the caret, from the caret on."""
    lines = report.splitlines()
    number = next(i for i, line in enumerate(lines) if "^" in line)
    source, column = lines[number - 1], lines[number].index("^")
    return next(source[i:] for i in range(len(source)) if cells(source[:i]) >= column)


@pytest.mark.parametrize("title", ["选举领导者们", "e\u0301lection", "\U0001f6d1 stop"])
def test_the_caret_stands_under_the_mistake(t, title):
    t.write("x.scenario", f'scenario "{title}" named\ncluster 3\n')
    for env in LOCALES:
        report = t.wavetank("check", "x.scenario", env=env).expect(2).err
        check(pointed_at(report) == "named", report)


def test_the_caret_of_a_log_format_does_not_move_with_wide_letters(t):
    t.write("x.log", "nothing\n")
    pointed = []
    for word in ("abcdef", "选举领导者们"):
        t.write("x.format", f"match (?<message>{word}[z-a])\n")
        pointed += [pointed_at(t.wavetank("import", "--format", "x.format", "x.log").expect(2).err)]
    check(pointed[0] == pointed[1] and len(pointed[0]) <= len("[z-a])"), pointed)


def test_a_table_of_nodes_is_aligned(t):
    names = ["节点一", "b"]
    path = record(t, [(name, "role", {"to": "follower"}) for name in names], names)
    shown = [t.wavetank("replay", "--at", "2", path, env=env).expect(0).out for env in LOCALES]
    rows = [line for line in shown[0].splitlines() if line.split()[:1] in ([n] for n in names)]
    starts = [cells(row[: row.index("follower")]) for row in rows if "follower" in row]
    check(len(starts) == 2 and starts[0] == starts[1], shown[0])
    check(len(set(shown)) == 1, "the locale matters")
