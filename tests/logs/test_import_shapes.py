"""test_import_shapes.py - the same leaders, however the logs were collected and stored."""

import gzip
import os
import random
from datetime import timedelta, timezone

import pytest
from harness import check
from invented_logs import (
    IDS,
    OUT,
    PREFIXED,
    START,
    UNPREFIXED,
    etcd_election,
    expect_leaders,
    hashicorp_election,
    history,
    imported,
    journald,
    of_server,
    plain,
    text_of,
    whole_seconds,
    write_each,
)

LINES, LEADERS = history(etcd_election)
NOISE = "2025-03-01T10:00:00.000Z [INFO]  http: GET /drafts/😀 200\n"


@pytest.mark.slow
def test_every_prefix_tells_the_servers_apart(t):
    lines, leaders = history(hashicorp_election)
    for name, style in PREFIXED.items():
        report = imported(t, t.write("all.log", text_of(lines, style)))
        expect_leaders(report, leaders, name)
        check(report["lines"]["used"] == len(lines) and not report["warnings"], f"{name}: {report}")


@pytest.mark.slow
def test_every_wrapping_and_stamp_is_read(t):
    for name, style in UNPREFIXED.items():
        report = imported(t, *write_each(t, LINES, style))
        expect_leaders(report, LEADERS, name)
        time = report["leaderships"][1]["from"]["time"]
        check(time is None if name == "no time" else "10:00:05" in time, f"{name}: {time}")


@pytest.mark.slow
def test_encodings_and_line_ends_keep_the_line_numbers(t):
    text = NOISE * 2400 + text_of(LINES)
    expected = imported(t, t.write("all.log", text))
    for encoding, end in [
        ("utf-8-sig", "\r\n"),
        ("utf-8", "\r"),
        ("utf-16", "\r\n"),
        ("utf-16-be", "\n"),
    ]:
        mark = "\ufeff" if encoding == "utf-16-be" else ""
        t.write("all.log", (mark + text).replace("\n", end).encode(encoding))
        check(imported(t, "all.log") == expected, f"{encoding} {end!r}")


@pytest.mark.slow
def test_utf16_may_split_a_character_or_a_line_end_between_two_chunks(t):
    units_in_a_chunk = 64 << 10
    for split in ("\U0001f6d1\r\n", "\r\n"):
        filler = "nothing\r\n" * 7000
        start = filler.ljust(units_in_a_chunk - 2, "x")  # the mark is one unit
        text = start + split + text_of(LINES).replace("\n", "\r\n")
        expected = imported(t, t.write("all.log", text.encode()))
        check(imported(t, t.write("all.log", text.encode("utf-16"))) == expected, repr(split))
    broken = "\ufeffone\ntwo \ud800 three\n".encode("utf-16-le", "surrogatepass")
    t.wavetank("import", t.write("all.log", broken)).expect(2, err=["all.log:2:", "incomplete"])


def test_standard_input_and_folders_are_read(t):
    report = imported(t, "-", stdin=text_of(LINES))
    expect_leaders(report, LEADERS)
    check(report["leaderships"][0]["from"]["source"].startswith("stdin:"), report)
    for i in range(3):
        t.write(f"node{i}/etcd.log", text_of(of_server(LINES, i)))
    report = imported(t, ".")
    check([s["name"] for s in report["servers"]] == ["node0", "node1", "node2"], report)


def test_repeated_lines_give_no_further_events(t):
    imported(t, t.write("all.log", text_of(LINES)))
    events = len(t.lines(OUT))
    t.write("twice.log", text_of(LINES + LINES[10:]))
    t.write("grep.log", text_of(x for x in LINES if "became" in x.text))
    expect_leaders(imported(t, "grep.log", "all.log", "./all.log", "twice.log"), LEADERS)
    check(len(t.lines(OUT)) == events, "events are repeated")


def test_a_truncated_gzip_file_is_refused(t):
    packed = gzip.compress(text_of(LINES).encode(), compresslevel=0)
    cut = t.write("all.gz", packed[: packed.index(b"leader at term 12") + 16])
    t.wavetank("import", cut).expect(2, err=["all.gz", "truncated gzip", "gzip -dc <"])
    t.wavetank("import", t.write("a.zst", b"\x28\xb5\x2f\xfd\x04X")).expect(2, err="unpack it")


@pytest.mark.slow
def test_a_cut_line_invents_no_server_and_no_term(t):
    text = text_of(LINES)
    head = text[: text.index("candidate at term 12") + 19]
    tail = text[text.index(" became leader at term 8") - 5 :]
    for cut in (head, head + "\n", head + NOISE):
        expect_leaders(imported(t, t.write("cut.log", cut)), LEADERS[:4])
    for cut in (tail, text_of(LINES[:2]) + tail):
        expect_leaders(imported(t, t.write("cut.log", cut)), LEADERS)
    whole = text[: text.index("leader at term 12") + 17]
    expect_leaders(imported(t, t.write("pasted.log", whole)), LEADERS[:5])


def test_a_paste_may_end_with_a_repeated_pre_vote(t):
    begins = "INFO a became pre-candidate at term 3"
    asks = "INFO a [logterm: 3, index: 9] sent MsgPreVote request to b at term 3"
    report = imported(t, "-", stdin=f"{begins}\n{asks}\n{begins}")
    check(report["lines"]["used"] == 3, report)


def test_the_newest_line_may_come_first(t):
    for style in (plain, journald):
        expect_leaders(imported(t, t.write("all.log", text_of(LINES[::-1], style))), LEADERS)


def test_files_may_be_joined_with_cat_or_tail(t):
    lines, leaders = history(hashicorp_election)
    for heading in ("", "==> s{}.log <==\n", "Node name: 's{}'\n"):
        text = "".join(heading.format(i) + text_of(of_server(lines, i)) for i in range(3))
        report = imported(t, t.write("all.log", text))
        expect_leaders(report, leaders)
        check(not report["warnings"], report)


def test_zones_are_converted_or_found(t):
    east = timezone(timedelta(hours=5, minutes=30))
    lines = [x._replace(time=x.time.astimezone(east)) if x.server == 1 else x for x in LINES]
    for style, shift in ((plain, 0), (whole_seconds, -19800 * 10**6)):
        report = imported(t, *write_each(t, lines, style))
        expect_leaders(report, LEADERS)
        check([s["clock_shift_us"] for s in report["servers"]] == [0, shift, 0], report)
    first = imported(t, "s2.log", "--zone", "+05:30")["leaderships"][0]["from"]
    check(first["wall_us"] == START.timestamp() * 10**6, first)


def test_reports_without_a_term_show_the_skew(t):
    lines, _ = history(hashicorp_election, terms=9, pauses=(20, 33, 71))
    lines = [x._replace(time=x.time - timedelta(minutes=10 * (x.server == 1))) for x in lines]
    shifts = [s["clock_shift_us"] for s in imported(t, *write_each(t, lines))["servers"]]
    check([round(x / 10**6) for x in shifts] == [0, 600, 0], shifts)


def test_a_missing_year_is_not_invented(t):
    for month, day, year, last in [
        (12, 31, 2023, "2024-01-01"),
        (2, 28, 2023, "2023-03-01"),
        (2, 28, 2024, "2024-02-29"),
    ]:
        lines, leaders = history(etcd_election, start=START.replace(year, month, day, 23, 59, 50))
        t.write("all.log", text_of(lines, journald))
        t.wavetank("import", "all.log").expect(
            0, out=f", {lines[-1].time:%b %d %T})", not_out="h 0min"
        )
        report = imported(t, "all.log", "--year", str(year))
        expect_leaders(report, leaders)
        check(report["leaderships"][-1]["from"]["time"].startswith(last), report)


def test_a_clock_may_be_set_back(t):
    step = LINES[len(LINES) // 2].time
    for servers in ({1}, {0, 1, 2}):
        lines = [
            x._replace(time=x.time - timedelta(hours=x.server in servers and x.time > step))
            for x in LINES
        ]
        expect_leaders(imported(t, *write_each(t, lines)), LEADERS, servers)


def test_one_log_shows_the_other_leaders_indirectly(t):
    report = imported(t, write_each(t, LINES)[0])
    expect_leaders(report, LEADERS)
    check(all(x["indirect"] == (x["server"] != IDS[0]) for x in report["leaderships"]), report)


def scatter(t, rng, lines):
    """Skews the clocks, and writes the lines to rotated files in a random style and order."""
    skews = [timedelta(seconds=rng.choice([0, 0, 0.3, -2, 47, -3600])) for _ in range(3)]
    lines = [x._replace(time=x.time + skews[x.server]) for x in lines]
    together = rng.random() < 0.5
    name, style = rng.choice(sorted((PREFIXED if together else UNPREFIXED).items()))
    files = []
    for i, log in enumerate([lines] if together else [of_server(lines, i) for i in range(3)]):
        cut = rng.randrange(len(log))
        old = text_of(log[: cut + rng.choice([0, 0, 5])], style)
        files.append(t.write(f"s{i}.log.1.gz", gzip.compress(old.encode())))
        files.append(t.write(f"s{i}.log", NOISE + text_of(log[cut:], style)))
    rng.shuffle(files)
    return name, files


@pytest.mark.slow
@pytest.mark.long
def test_leaders_and_split_brains_survive_any_shape(t):
    for seed in range(int(os.environ.get("IMPORT_SEEDS", "30"))):
        rng = random.Random(seed)
        election = rng.choice([etcd_election, hashicorp_election])
        lines, leaders = history(election, seed, terms=9, pauses=(0.2, 1, 30))
        name, files = scatter(t, rng, lines)
        expect_leaders(imported(t, *files), leaders, f"seed {seed}, {name}")
        if seed % 3 == 0:
            winner, term = leaders[-1]
            rival = (winner + 1) % 3
            lines += [
                lines[-1]._replace(server=rival, text=text)
                for _, text in election(rival, [], term)
                if " leader at" in text or "won" in text or "[Leader]" in text
            ]
            t.wavetank("import", *scatter(t, rng, lines)[1]).expect(0)
            t.wavetank("check", OUT).expect(1, err=f"became leader of term {term}")


def test_a_copy_without_stamps_is_left_out(t):
    expected = imported(t, t.write("all.log", text_of(LINES)))
    report = imported(t, t.write("copy.log", text_of(LINES, UNPREFIXED["no time"])), "all.log")
    check(report["leaderships"] == expected["leaderships"], report)
    check(report["lines"]["used"] == len(LINES), report)
    check("copy.log has no time stamps" in report["warnings"][0], report)
