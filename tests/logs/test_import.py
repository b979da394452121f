"""test_import.py - the options, report, limits and format files of `wavetank import`."""

import os
import pty
import re
import shlex
import subprocess
from datetime import timedelta
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, check
from invented_logs import (
    OUT,
    START,
    Line,
    etcd_election,
    expect_leaders,
    history,
    imported,
    text_of,
    write_each,
)

LINES, LEADERS = history(etcd_election)
DOCS = Path(ROOT, "docs")


def test_every_consumer_takes_the_recording(t):
    t.wavetank("import", *write_each(t, LINES), "--out", "x.trace.jsonl").expect(0, not_out="\x1b")
    for command in (["check"], ["render"], ["replay", "--step"], ["page"]):
        t.wavetank(*command, "x.trace.jsonl", stdin="q\n").expect(0)


def test_each_statement_cites_its_line_and_time(t):
    out = t.wavetank("import", *write_each(t, LINES)).expect(0).out
    statements = out.split("Who led when\n")[1].split("\n\n")[0].splitlines()
    check(len(statements) >= 3 * len(LEADERS), out)
    for statement in statements:
        name, line, time = re.search(r"\((\S+):(\d+), 2025-03-01 (\S+) UTC\)$", statement).groups()
        check(time in t.lines(name)[int(line) - 1], statement)


def test_four_lines_say_why_it_waits(t):
    texts = [
        "a became leader at term 4",
        "a stepped down to follower since quorum is not active",
        "a became candidate at term 5",
        "a became candidate at term 6",
    ]
    t.write(
        "a.log",
        text_of(
            Line(START + timedelta(seconds=2 * i, milliseconds=5), 0, x)
            for i, x in enumerate(texts)
        ),
    )
    t.wavetank("import", "a.log").expect(
        0, out=["after 2s: a lost its quorum (a.log:2", "a followed none", "Why it waits"]
    )
    gaps = imported(t, "a.log")["leader_unknown"]
    check([x["servers_without_leader"] for x in gaps] == [[], ["a"]], gaps)


def test_a_handover_is_no_timeout(t):
    texts = [
        "a became leader at term 4",
        "a sends MsgTimeoutNow to b",
        "b [term 4] received MsgTimeoutNow from a",
        "b is starting a new election at term 4",
        "b became candidate at term 5",
        "b became leader at term 5",
    ]
    t.write("all.log", text_of(Line(START, 0, x) for x in texts))
    t.wavetank("import", "all.log").expect(0, out="a handed over its leadership to b")
    check('"timer"' not in t.read(OUT), "a timer fires")


def test_a_leader_in_office_has_its_complaints_listed(t):
    texts = [
        "failed to contact: server-id=b time=1s",
        "failed to contact: server-id=c time=1s",
        "pipelining replication: peer=c",
    ]
    t.write("a.log", text_of(Line(START + timedelta(seconds=1), 0, x) for x in texts))
    t.write("b.log", text_of([Line(START, 1, "entering candidate state: term=9")]))
    t.wavetank("import", "a.log", "b.log").expect(
        0, out=["a was leader", "a: cannot reach b"], not_out=["reach c", "no leader"]
    )


@pytest.mark.slow
def test_a_night_of_400_elections_fits_a_page_and_one_picture(t):
    files = write_each(t, history(etcd_election, terms=400, pauses=(60,))[0])
    out = t.wavetank("import", *files).expect(0, out=["400 leaderships", "term 407", "--all"]).out
    check(len(out.splitlines()) < 80 and "server s1 led " in out, out)
    t.wavetank(*shlex.split(out.split("What next\n")[1].splitlines()[0])[1:]).expect(0)
    check(len(list(Path(t.folder).rglob("*.svg"))) == 1, "not one picture")
    check(t.wavetank("import", "--all", *files).out.count("became leader") == 400, "not all")


@pytest.mark.slow
def test_a_period_begins_with_the_leader_in_office(t):
    files = write_each(t, LINES)
    for since, until in [
        ("10:00:07", "10:00:15"),
        ("2025-03-01T11:00:07+01:00", "2025-03-01 10:00:19"),
    ]:
        expect_leaders(imported(t, *files, "--since", since, "--until", until), LEADERS[1:4])
    expect_leaders(imported(t, *files, "--since", "2025-03-01", "--until", "10:00"), LEADERS)
    t.wavetank("import", *files, "--since", "2025-03-02").expect(2, err="no Raft line lies in")
    for option in ("--since", "--until", "--zone", "--year", "--server", "--format"):
        t.wavetank("import", *files, option, "noon").expect(2, err="noon")


def test_input_without_a_raft_line_is_refused(t):
    for text in (b"", b"GET /draft 200\n=== RUN   TestOther\n", bytes(range(256))):
        t.wavetank("import", t.write("x.log", text)).expect(
            2, err=["no Raft line", "etcd", "hashicorp", "kraft"]
        )
    check(not t.exists("out"), "something was written")
    t.wavetank("import", "missing.log").expect(2, err="cannot read missing.log: No such")


def test_no_input_is_overwritten(t):
    t.write("first.log", text_of(LINES))
    os.symlink(t.write("input", text_of(LINES)), t.path("link"))
    for out in ("input", "link", "first.log"):
        t.wavetank("import", "--out", out, "input").expect(2, err="would overwrite")
        check(t.read(out) == text_of(LINES), out)


def test_an_earlier_recording_is_not_read_as_a_log(t):
    t.wavetank("import", *write_each(t, LINES), "--out", "earlier").expect(0)
    expect_leaders(imported(t, "."), LEADERS)
    t.wavetank("import", "earlier").expect(2, err="not a log")


def test_log_text_stays_text(t):
    t.write(
        "own.format",
        "keywords raft\nmatch raft (?<server>.*) says (?<text>.*)\nleader term=1\nproblem",
    )
    odd = b'<script>"%s\\ \x1b]0;x\x07\xff\xe2\x80\xae'
    t.write("a\x1b[31m.log", b"raft " + odd + b" says " + odd + b"\nraft " + odd + b"\n")
    arguments = ["--format", "own.format", "a\x1b[31m.log"]
    t.wavetank("import", *arguments).expect(
        0, out='<script>"%s', not_out=["\x1b", "\x07", "\u202e"]
    )
    check(imported(t, *arguments)["lines"]["not_understood"] == 1, "no sample")
    t.wavetank("render", OUT).expect(0)
    pictures = [x.read_text("utf-8") for x in Path(t.folder).rglob("*.svg")]
    check(pictures and "<script" not in "".join(pictures), "markup in a picture")


def test_a_terminal_shows_progress(t):
    screen, terminal = pty.openpty()
    with subprocess.Popen(
        [PROGRAM, "import", "-q", "-"],
        cwd=t.folder,
        env=t.environment(),
        stdin=subprocess.PIPE,
        stderr=terminal,
    ) as process:
        os.close(terminal)
        shown = os.read(screen, 100)
        process.communicate(text_of(LINES).encode())
    os.close(screen)
    check(shown.startswith(b"reading the logs") and process.returncode == 0, shown)


@pytest.mark.slow
@pytest.mark.long
def test_limits_are_named(t):
    t.write("long.log", "raft" * 100_000 + "\n" + text_of(LINES))
    t.wavetank("import", "long.log").expect(
        0, out=["1 too long", "32 KiB", "long.log:1.", "term 13"]
    )
    t.write("slow.format", "\nmatch ^(a+)+$\nleader")
    t.wavetank("import", "--format", "slow.format", "-", stdin="a" * 60 + "!").expect(
        2, err=["slow.format:2", "limit of 1000000 steps", "stdin:1"]
    )
    t.write("slow.format", "match (?=\\w*+\\d)a\nleader")
    t.wavetank(
        "import", "--format", "slow.format", t.write("a.log", ("a" * 20000 + "\n") * 300)
    ).expect(2, err="limit")
    crowd = "".join(f"INFO {i:x} became follower at term 1\n" for i in range(1, 66))
    t.wavetank("import", "-", stdin=crowd).expect(2, err="limit of 64 servers")


def test_odd_long_lines_do_not_end_the_import(t):
    odd = "raft/ INFO 1 " * 2400 + "\nraft: " + "}" * 15000 + " " * 15000 + "\n"
    expect_leaders(imported(t, t.write("odd.log", odd * 10 + text_of(LINES))), LEADERS)


def test_a_repeated_complaint_keeps_its_first_and_last_line(t):
    complaints = [f"a no leader at term 3; dropping proposal {i}" for i in range(500)]
    t.write("a.log", text_of([Line(START, 0, complaint) for complaint in complaints]))
    check(imported(t, "a.log")["lines"]["used"] == 500, "not all are counted")
    check(set(re.findall(r"a\.log:(\d+)", t.read(OUT))) == {"1", "500"}, t.read(OUT))


def test_the_reference_has_every_fact():
    header = Path(ROOT, "traces/import/log_format.h").read_text("utf-8")
    reference = (DOCS / "reference/log_formats.md").read_text("utf-8")
    facts = re.findall(r'X\(\w+, "(.*)", "(.*)", "(.*)"\)', header)
    check(len(facts) > 30, facts)
    for name, required, optional in facts:
        form = " ".join([name, *required.split(), *(f"[{x}]" for x in optional.split())])
        check(f"`{form}`" in reference, form)


def test_mistakes_in_a_format_have_a_position_and_a_hint(t):
    rows = [
        ("leader", ":1:1: error: 'leader' belongs to no pattern"),
        ("keywords raft ab", ":2:15: error: a keyword needs at least 4"),
        ("define ID [a-z]+", ""),
        ("match {ID} won)", ":4:15: error: unmatched closing parenthesis"),
        ("match {NAME}", ":5:7: error: {NAME} is not defined"),
        ("match won", ""),
        ("  leadr", "did you mean 'leader'?"),
        ("  grants", ":8:3: error: 'grants' needs the field 'peer'"),
        ("  leader term=$epoch", ":9:15: error: the pattern has no group 'epoch'"),
        ("  leader epoch=1", "its fields are: term server"),
        ('  problem text="open', ":11:16: error: this text has no closing quote"),
    ]
    t.write("bad.format", "\r\n".join(line for line, _ in rows).encode("utf-16"))
    t.wavetank("import", "--format", "bad.format", "-").expect(2, err=[text for _, text in rows])


@pytest.mark.parametrize(
    "logs, warning",
    [
        (["2025-03-01T10:00:00Z a leads in 3\n", "a leads in 2\n"], "has no time stamps"),
        (["a leads in 12\na leads in 1"], "seems to be cut"),
    ],
)
def test_a_line_that_is_left_out_never_makes_the_count_negative(t, logs, warning):
    """A line that only an `also` matches has facts, but was never counted as used."""
    t.write("own.format", "also (?:(?<server>\\w+) )?leads in (?<term>\\d+)\n  leader")
    files = [t.write(f"s{i}.log", text) for i, text in enumerate(logs)]
    report = imported(t, "--format", "own.format", *files)
    check(any(warning in x for x in report["warnings"]), report["warnings"])
    check(report["lines"]["used"] == 0, report["lines"])


def test_a_writer_that_only_misses_a_leader_is_a_server_if_there_is_no_other(t):
    rules = ["match (?<server>\\w+) waits", "lost-leader", "match (?<server>\\w+) leads", "leader"]
    t.write("own.format", "\n".join(rules))
    for text, names in (("a waits\n", ["a"]), ("a waits\nb leads\n", ["b"])):
        servers = imported(t, "--format", "own.format", "-", stdin=text)["servers"]
        check([x["name"] for x in servers] == names, servers)


def test_a_keyword_is_found_at_every_position(t):
    t.write("own.format", "keywords raft leads\nmatch (?i)raft|leads\n  leader term=3")
    lines = [
        "." * i + word + "." * k for i in range(20) for k in range(20) for word in ("RaFt", "leads")
    ]
    counts = imported(t, "--format", "own.format", "-", stdin="\n".join(lines))["lines"]
    check(counts["used"] == len(lines), counts)


@pytest.mark.slow
def test_own_patterns_match_what_pcre2_matches(t):
    for pattern, line, time in [
        (r"elected|victory", "elected", None),
        (r"victoryx? now{0}(?:abcdefghijk)?", "victory no", None),
        (r"(?i)[]abcdefghi]VICTORY", "]victory", None),
        (r"(?x) vic tory", "victory", None),
        (r"\x76ictory", "victory", None),
        (r"^(?<server>n1) \| won", "n1 | won", None),
        (r'"role":"leader"', '{"role":"leader","ts":1740823200500}', "2025-03-01 10:00:00.500 UTC"),
        (r"id=18446744073709551615", '{"id":1}{"id":18446744073709551615}', None),
        (r"(?<ms>\d+) won", "061500 won", "00:01:01.500"),
        (r"(?<time>\S+) won", "2.25 won", "00:00:02.250"),
    ]:
        t.write("own.format", f"match {pattern}\n  leader term=3")
        report = imported(t, "--format", "own.format", "-", stdin=line + "\n")
        check([x["from"]["time"] for x in report["leaderships"]] == [time], f"{pattern}: {report}")


def test_paths_and_metrics_with_raft_are_not_examined(t):
    formats = "".join(x.read_text("utf-8") for x in Path(ROOT, "traces/import/formats").iterdir())
    keywords = re.findall(r"(?m)^keywords .*\n", formats)
    t.write("own.format", "".join(keywords) + "match .\n  leader")
    text = "GET /v1/operator/raft/configuration\n/tmp/kraft/logs\nconsul.raft.apply=1\nA draft.\n"
    counts = imported(t, "--format", "own.format", "-", stdin=text + "raft: won\n")["lines"]
    check(counts["used"] == 1, counts)


def test_a_failed_handover_does_not_end_a_leadership(t):
    text = "a became leader at term 4\na sends MsgTimeoutNow to b\n"
    text += "a stepped down to follower since quorum is not active\n"
    t.wavetank("import", "-", stdin=text).expect(0, out="a lost its quorum", not_out="handed")


def test_a_short_paste_names_the_servers_to_look_at(t):
    text = "raft.node: a lost leader b at term 4\na became candidate at term 5\n"
    text += "a [logterm: 4, index: 9] sent MsgVote request to c at term 5\n"
    t.wavetank("import", "-", stdin=text).expect(
        0, out=["since it lost b (stdin:1)", "no answer from c", "cause is unknown"]
    )
    text = 'raft: failed to heartbeat to: peer=b error="no route: 10.0.0.2:8300"\n'
    t.wavetank("import", "-", stdin=text).expect(0, out="cannot reach b: no route")


def test_a_quiet_period_has_its_leader(t):
    files = write_each(t, LINES)
    period = ["--since", "10:00:07", "--until", "10:00:08"]
    expect_leaders(imported(t, *files, *period), LEADERS[1:2])
    t.wavetank("import", *files, *period).expect(0, out="no line of this period")
    t.wavetank("render", "--timeline", OUT).expect(0)
    for empty in (["--until", "09:00"], ["--since", "10:00:08", "--until", "10:00:07"]):
        t.wavetank("import", *files, *empty).expect(2, err="no Raft line lies in")
    t.wavetank("import", *files, "--since", "2025-02-29").expect(2, err="not a time")


def test_a_period_invents_no_leader_and_no_silence(t):
    t.write("all.log", "".join(f"10:0{i}:00 a{i} became leader at term {i}\n" for i in (1, 3, 5)))
    t.wavetank("import", "all.log", "--since", "10:02", "--until", "10:04").expect(
        0, out=["cited with the time of --since", "Raft since this line", "line before --until"]
    )
    t.write("a.log", "10:00:01 raft: election won: tally=2\n10:00:02 core: vault is sealed\n")
    text = "10:00:04 raft: rejecting vote request since we have a leader: from=c leader=a\n"
    report = imported(t, "a.log", t.write("b.log", text), "--since", "10:00:03")
    check(not report["leaderships"], report)
