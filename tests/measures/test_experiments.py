"""Several scenarios give one table, a varied value gives a plot, and each measure has a bound."""

import csv
import re

import pytest

STORY = """cluster 3
elect n1
load bob "add 1" every 50ms
load carol read "get" every 50ms
crash n3
advance 200ms
pause n2
advance 120ms
resume n2
restart n3
advance 300ms
"""


def values(t, name, measure):
    return [
        r for r in csv.DictReader(t.lines(f"out/measures/{name}.csv")) if r["measure"] == measure
    ]


def write_folder(t):
    t.write("scenarios/a/good.scenario", "with pre_vote on off\n" + STORY)
    t.write("scenarios/a/bad.scenario", STORY + "expect outage at most 1ms\n")
    t.write("scenarios/idle.scenario", "cluster 3\nelect n1\n")


def test_a_folder_gives_one_table(t):
    write_folder(t)
    t.write("scenarios/mixed.scenario", "cluster 3\noption build old\nelect n1\n")
    out = t.wavetank("run", "--measure", "--seeds", "1..3", "scenarios").expect(1).out
    rows = {
        r[0]: r[2:] for r in (re.split("  +", line) for line in out.splitlines()) if "native" in r
    }
    assert len(rows) == 5 and out.count("  load ") == 6 and out.count("\n") < 25 + 6
    runs = sorted((float(r["value"]), r["seed"]) for r in values(t, "a/bad", "outage"))
    assert rows["a/bad"] == [
        "3 of 3 failed",
        f"{runs[1][0]:.0f}ms",
        f"{runs[2][0]:.0f}ms",
        runs[2][1],
    ]
    assert rows["idle"] == ["passed", "-", "-", "-"] and rows["mixed"][0] == "not applicable"
    assert t.exists("out/measures/a/good.svg")


@pytest.mark.slow
def test_verbose_has_each_table_and_the_index_has_each_outage(t):
    write_folder(t)
    t.wavetank("run", "--measure", "-v", "scenarios").expect(1, ["slowest_write", "Why it failed"])
    outage = float(values(t, "a/bad", "outage")[0]["value"])
    for _ in ("made", "kept"):
        t.wavetank("docs", "scenarios")
        for page in ("index", "a/index"):
            text = t.read(f"out/rst/{page}.rst")
            assert f"**(failed)**, outage {outage:.0f}ms" in text
            assert text.count("(passed), outage") == 2


def test_long_labels_have_only_their_values(t):
    varied = "with pre_vote on off\nwith election_timeout 150ms..300ms 200ms..400ms\n"
    out = t.wavetank("run", "--measure", t.write("x.scenario", varied + STORY)).expect(0).out
    rows = out.split("\noutage\n")[1].splitlines()[:4]
    assert [row.rsplit(maxsplit=1)[0] for row in rows] == [
        "  on, 150ms..300ms",
        "  on, 200ms..400ms",
        "  off, 150ms..300ms",
        "  off, 200ms..400ms",
    ]


def test_the_outage_is_plotted_against_a_varied_duration(t):
    t.write("x.scenario", "with length 140ms 60ms 80ms\n" + STORY.replace("120ms", "$length"))
    t.wavetank("run", "--measure", "x.scenario").expect(0, "x@length=80ms ")
    points = re.findall(
        r'length=(\d+)ms: .*?<rect[^>]* x="(.*?)" y="(.*?)"', t.read("out/measures/x.svg"), re.S
    )
    lengths, xs, ys = zip(*([float(n) for n in point] for point in points), strict=True)
    assert lengths == (60, 80, 140) and ys[0] > ys[1] > ys[2]
    assert (xs[2] - xs[0]) / (xs[1] - xs[0]) == pytest.approx(4, abs=0.01)


@pytest.mark.parametrize(
    "measure", ["write_latency", "slowest_write:bob", "read_latency", "catch_up", "messages"]
)
def test_a_bound_has_the_measured_value(t, measure):
    t.wavetank("run", "--measure", t.write("x.scenario", STORY)).expect(0)
    scale, unit = (1, "") if measure == "messages" else (1000, "us")
    value = round(float(values(t, "x", measure)[0]["value"]) * scale)
    name = measure.replace(":", " of ")
    t.write(
        "x.scenario",
        STORY
        + "".join(
            f"expect {line}{unit}\n"
            for line in (
                f"{name} at most {value}",
                f"{name} at least {value}",
                f"not {name} at least {value + 1}",
                f"not {name} at most {value - 1}",
            )
        ),
    )
    t.wavetank("run", "x.scenario").expect(0, "4 expectations")


@pytest.mark.parametrize(
    ("bound", "reason"),
    [
        ("slowest_write of bob at most 50ms", r"A write of bob took 1\d\dms(?s:.*)paused \(line"),
        ("read_latency at most 1us", r"A read of carol took [\d.]+ms"),
        ("messages at most 3", "its reason is not known"),
    ],
)
def test_a_failed_bound_shows_a_request_that_has_its_value(t, bound, reason):
    r = t.wavetank("run", t.write("x.scenario", f"{STORY}expect {bound}\n")).expect(1)
    assert re.search(reason, r.out)


@pytest.mark.parametrize("measure", ["outage", "slowest_write"])
def test_the_offered_replay_of_a_bound_gives_its_reason(t, measure):
    out = t.wavetank("run", t.write("x.scenario", f"{STORY}expect {measure} at most 50ms\n")).out
    command = re.search(r"show the state .* (replay .*)", out)[1].split()
    t.wavetank(*command).expect(0, re.search(r"Why it failed\n(.+\n)+", out)[0])


@pytest.mark.parametrize(
    ("lines", "found"),
    [
        (
            'load "add 1" every 9ms\nadvance 20ms\nexpect slowest_write at most 1s',
            "without a value",
        ),
        ("crash n3\nelect n1\nexpect catch_up at most 1s", "without a value"),
        ("crash n3\nelect n1\nrestart n3\nexpect catch_up at most 1s", "not finished"),
    ],
)
def test_a_value_that_is_not_known_proves_no_bound(t, lines, found):
    t.wavetank("run", t.write("x.scenario", f"cluster 3\n{lines}\n")).expect(1, found)


@pytest.mark.parametrize(
    ("guess", "line"),
    [
        ("expect bob downtime < 2s", "expect outage of bob at most 2s"),
        ("expect bob no errors", "expect unserved_writes of bob 0"),
        ("expect carol latency below 9ms", "expect read_latency of carol at most 9ms"),
        ("expect availability >= 99.5%", "expect unserved_writes at most 0.5%"),
        ("assert no more than 2 elections", "expect elections at most 2"),
        ("expect outage between 1s and 2s", "expect outage at least 1s and outage at most 2s"),
        ("stop bob", "load bob off"),
        ('load "add 2" at 20/s as dan on n2', 'load dan "add 2" every 50ms to n2'),
    ],
)
def test_a_guess_gets_the_line_that_it_means(t, guess, line):
    t.wavetank("check", t.write("x.scenario", STORY + guess)).expect(2, err=f"write: {line}\n")


def test_a_folders_table_has_each_named_load_and_names_a_violation(t, planted_bugs):
    t.write("table/two.scenario", "cluster 3\npreset elected n1\n"
            'load near "add 1" every 50ms at n1\nload far "add 1" every 50ms at n3\n'
            "advance 200ms\nisolate n3\nadvance 1s\nheal\nadvance 2s\n")
    unsafe = "cluster 3\nbug vote_twice\ntimeout n1\ntimeout n2\nsettle\n"
    t.write("table/unsafe.scenario", unsafe)
    t.write("table/wanted.scenario", unsafe + 'expect violation "Election Safety"\n')
    out = t.wavetank("run", "--measure", "--seeds", "1..3", "table").expect(1).out
    assert re.search(r"^table/unsafe .* 3 of 3 failed .* Election Safety is violated$", out, re.M)
    assert re.search(r"^table/wanted .* passed .* violated, as expected$", out, re.M)
    for load in ("near", "far"):
        figure, unit = re.search(rf"^  load {load} +\S+ +([\d.]+)(m?s) ", out, re.M).groups()
        worst = max(float(row["value"]) for row in values(t, "table/two", f"outage:{load}"))
        assert float(figure) * (1000 if unit == "s" else 1) == pytest.approx(worst, rel=0.01)
