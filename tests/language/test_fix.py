"""`check --fix` and the editor write a hint's line, but only if it has one reading."""

import os
import re
import shlex
from pathlib import Path

import pytest
from lsp_session import ask, opened, session

START = 'cluster 3\nelect n1\npropose n1 "add 5" as w1\n'
CERTAIN = {
    "sleep 2s": "advance 2s",
    "kill n2": "crash n2",
    "setle": "settle",
    "transfer n1 n2": "transfer n1 -> n2",
    "step down n1": "step_down n1",
    "Crash n2": "crash n2",
    "wait_for n1 leader within 2 seconds": "await n1 leader within 2s",
    "link n1 -> n2 loss 10 percent": "link n1 -> n2 loss 10%",
    "cut n1 => n2": "cut n1 -> n2",
    "cut n1↔n2": "cut n1 <-> n2",
    "deliver n1 to n2": "deliver n1 -> n2",
    "deliver n2 -> n1 AppendEntriesResponse": "deliver n2 -> n1 AppendEntriesReply",
    "deliver n2 to n1 AppendEntriesResp": "deliver n2 -> n1 AppendEntriesReply",
    "hold PreVoteResponse": "hold PreVoteReply",
    "expect sent InstallSnapshotResult": "expect sent InstallSnapshotReply",
    "drop RequestVoteArgs": "drop RequestVote",
    "drop AppendEntriesRequest": "drop AppendEntries",
    "propose n1 add 5 as w2": 'propose n1 "add 5" as w2',
    "expect n2.voted_for == n1": "expect n2 vote n1",
    "expect n3.last_index < n1.last_index": "expect n3 last < n1 last",
    "expect n1.term = n2.term": "expect n1 term == n2 term",
    "expect n1.state = n2.state": "expect n1 state == n2 state",
    "assert n1.state == 5 and w1 ok 5": 'expect n1 state "5" and w1 ok "5"',
}
UNCERTAIN = [
    "partition n1, n2 vs n3",
    "partition n1, n2 / n3",
    "partition n1, n2, n3",
    "partition n1 | n2,n3",
    "isolate n2, n3",
    "heal n2, n3",
    "cut n1 n2",
    "cut n1 to n2",
    "deliver all n1 -> n2",
    "deliver2",
    "deliver AppendEntriesRejection",
    "deliver AppendEntries n1 -> n2",
    "backup n2",
    "read n1 as r",
    "crash 2",
    "stop n2",
    "advance 5m",
    "note n1 is down",
    "add n3 as learner",
    "expect n1 is leader",
    "expect n1 leader && n2 follower",
    "expect n1 term greater than 0",
    "expect (n1 leader) and (n2 follower)",
    "expect one leader",
    "expect exactly 1 leader",
    "expect only n1 leader",
    "expect w2 committed",
    "expect w1 uncommitted",
    "expect n2 n3 not leader",
    "expect n1 log length 2",
    "expect eventually n2 leader",
    "await n2 leader",
    "kill",
    "crash n2 for 2s",
    "expect n1 learnerz",
    "option prevote on",
    "tick 30",
    "expect (n1 leader or n2 leader) and n3 leader",
    "expect not (n1 leader and n2 leader)",
    "expect !(n1.term > 1 || n2.term > 1)",
    "expect n1.state == n2",
    "expect n1.state == w1",
    "expect n1.state != follower",
    "expect n1 state above 4",
    "expect n1 state unchanged",
    "expect w1.value != 4",
    'expect w1 ok != "4"',
    "expect w1.index == 2",
    "expect n1 log contains 2@1",
    "expect n1 config includes n2",
    "expect n1 stable leader",
    "expect n1 was leader",
    "never n2 leader after 1s",
]


def fix(t, text, *options):
    Path(t.path("x.scenario")).write_bytes(text.encode())
    result = t.wavetank("check", "--fix", *options, "x.scenario")
    return result, Path(t.path("x.scenario")).read_bytes().decode()


@pytest.mark.parametrize("line", CERTAIN)
def test_a_certain_line_is_written_and_shown(t, line):
    result, text = fix(t, f"{START}{line}\n")
    assert text == f"{START}{CERTAIN[line]}\n"
    result.expect(0, [f"\n-{line}\n+{CERTAIN[line]}\n", "1 corrected, 0 with mistakes"])


@pytest.mark.parametrize("line", UNCERTAIN)
def test_an_uncertain_line_stays_and_is_reported(t, line):
    result, text = fix(t, f"{START}{line}\n")
    assert text == f"{START}{line}\n"
    result.expect(2, "0 corrected, 1 with mistakes", err="x.scenario:4:", not_err="--fix")


@pytest.mark.parametrize("end", ["\n", "\r\n", "\r"])
@pytest.mark.parametrize("mark", ["", "\ufeff"])
def test_all_other_bytes_stay(t, end, mark):
    before = ["  cluster 3 # é", "", "\tsleep   2s\t# ✓ sleep 2s", "add n4 learner", "kill n2"]
    after = [
        before[0],
        "  spare n4",
        "",
        "\tadvance 2s\t# ✓ sleep 2s",
        "add n4 learner",
        "crash n2",
    ]
    result, text = fix(t, mark + end.join(before))
    result.expect(0)
    assert text == mark + end.join(after)


def test_each_spare_is_inserted_once_and_in_order(t):
    _, text = fix(t, "cluster 3\nelect n1\nadd n4\nadd n5\nremove n4\nadd n4\n")
    assert text.startswith("cluster 3\nspare n4\nspare n5\nelect n1\n")
    assert (
        fix(t, "cluster ann bob cy\nadd dora\n")[1] == "cluster ann bob cy\nspare dora\nadd dora\n"
    )
    for text in (
        "with cluster 3 5\nadd n4\n",
        "cluster 64\nadd n65\n",
        "cluster ann bob\nadd bop\n",
    ):
        assert fix(t, text)[1].count("spare") <= ("n65" in text)


DEFINED = "cluster 3\n{}\n  shutdown $x\nend\nelect n1\nkill n2\n"


@pytest.mark.parametrize(("text", "wanted"), [
    ("cluster s1, s2, s3\nexpect leader s1\n", "cluster s1 s2 s3\nexpect leader s1\n"),
    ("cluster 3\nspare n4, n5\nadd n4\nkill n1\n", "cluster 3\nspare n4 n5\nadd n4\ncrash n1\n"),
    ("cluster 3\nsapre n4\nadd n4\n", "cluster 3\nspare n4\nadd n4\n"),
    (DEFINED.format("defien kill x"), DEFINED.format("define kill x")),
    (DEFINED.format("define kill(x)"), None),
    ('include "missing.inc"\ncluster 3\nkill n2\n', None),
    ('pull "part.inc"\ncluster 3\nkill n2\n', None),
    ("cluster 3\nspare n4\nadd n44\n", None),
])  # fmt: skip
def test_declarations_are_corrected_first_and_nothing_else_while_one_is_wrong(t, text, wanted):
    assert fix(t, text)[1] == (wanted or text)


def test_a_block_keeps_its_variables(t):
    loop = "cluster 3\nfor n in n1 n2\n  {} $n\n  {} $n\nend\n"
    assert fix(t, loop.format("kill", "restrat"))[1] == loop.format("crash", "restart")


def test_more_mistakes_than_are_shown_are_all_corrected(t):
    result, text = fix(t, "cluster 3\n" + "sleep 1ms\n" * 100, "-q")
    assert (result.code, result.out, text) == (0, "", "cluster 3\n" + "advance 1ms\n" * 100)


def test_only_the_named_file_changes_and_keeps_its_mode(t):
    part = "define nap\n  sleep 1s\nend\n"
    t.write("part.inc", part)
    os.chmod(t.path(t.write("x.scenario", "")), 0o640)
    result, text = fix(t, 'include "part.inc"\ncluster 3\nnap\nkill n1\n')
    result.expect(2, err="part.inc:2")
    assert text.endswith("nap\ncrash n1\n") and t.read("part.inc") == part
    assert os.stat(t.path("x.scenario")).st_mode & 0o777 == 0o640
    assert sorted(os.listdir(t.folder)) == ["part.inc", "x.scenario"]


def test_what_cannot_be_changed_is_refused(t):
    t.wavetank("check", "--fix", "-", stdin="cluster 3\nkill n1\n").expect(2, err="standard input")
    t.wavetank("check", "--fix").expect(2, err="name files or folders")


def test_a_refused_run_mentions_it_if_it_would_help(t):
    mention = "'wavetank check --fix x.scenario' corrects 1 of these mistakes"
    t.write("x.scenario", f"{START}sleep 1s\nexpect one leader\n")
    t.wavetank("run", "x.scenario").expect(2, err=mention)
    t.write("x.scenario", f"{START}expect one leader\n")
    t.wavetank("run", "x.scenario").expect(2, not_err="--fix")


def test_a_refused_picture_is_drawn_after_the_suggested_command(t):
    name, right = "my split.scenario", f"{START}partition n1 | n2 n3\nadvance 1s\n"
    t.write(name, f"{START}partiton n1 | n2 n3\nsleep 1s\n")
    refused = t.wavetank("render", name, "-o", "fixed.svg").expect(2)
    assert not t.exists("fixed.svg")
    suggested = re.search(r"'wavetank (.*)' corrects 2", refused.err)[1]
    t.wavetank(*shlex.split(suggested)).expect(0)
    t.wavetank("render", name, "-o", "fixed.svg").expect(0)
    t.wavetank("render", t.write(name, right), "-o", "right.svg").expect(0)
    assert t.read("fixed.svg") == t.read("right.svg")


def test_the_editor_offers_the_same(t):
    text = "cluster 3\n  kill n2 # 😀\nexpect one leader\nadd n4\n"
    _, everything, later = session(
        t, opened(t, text), ask(t, "codeAction"), ask(t, "codeAction", 2)
    )
    edits = [edit for a in everything["result"] for (edit,) in a["edit"]["changes"].values()]
    places = [[tuple(e["range"][x].values()) for x in ("start", "end")] for e in edits]
    assert [e["newText"] for e in edits] == ["crash n2", "spare n4\n"]
    assert places == [[(1, 2), (1, 9)], [(1, 0), (1, 0)]]
    assert [a["title"] for a in later["result"]] == ["Insert 'spare n4'"]


def test_a_correction_that_makes_the_text_look_foreign_is_still_printed(t):
    """The shorter word moves the last byte into the part by which an encoding is recognized."""
    t.write("a.scenario", b"cluster 3\nelecct n1\n#\001 xxxxx caf\351\n")
    t.wavetank("check", "--fix", "a.scenario").expect(2, out="+elect n1")


@pytest.mark.parametrize(
    ("line", "mended", "second"),
    [
        ('partition "n1 n2" | n3', "partition n1 n2 | n3", "n4 is in no group"),
        ("split n1 | n2", "partition n1 | n2", "n3 n4 are in no group"),
        ("partiton n1 | n2", "partition n1 | n2", "n3 n4 are in no group"),
        ("assert not all up", "expect not all up", "has two meanings"),
    ],
)
def test_a_second_mistake_does_not_hide_the_hint_for_the_first(t, line, mended, second):
    first = t.wavetank("check", t.write("x.scenario", f"cluster 4\n{line}\n")).expect(2)
    assert f"write: {mended}" in first.err or f"did you mean '{mended.split()[0]}'" in first.err
    t.wavetank("check", "--fix", "x.scenario").expect(2)
    assert '"' in line or t.lines("x.scenario")[1] == mended
    t.wavetank("check", t.write("x.scenario", f"cluster 4\n{mended}\n")).expect(2, err=second)
