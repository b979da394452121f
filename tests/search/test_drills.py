"""Drills say which of two builds serves better, and hold one build to two rules."""

import csv
import json
import re
import shlex
import signal
import statistics
import subprocess
import time
from pathlib import Path
from xml.etree import ElementTree

import pytest
from c_templates import plugin
from faulty_timers import faulty_template
from fuzz_findings import fuzz
from harness import PROGRAM
from stories import without_bugs, without_engine

pytestmark = pytest.mark.usefixtures("planted_bugs")
BUG = "--bug=transfer_takes_writes"
TRANSFER = ("--seeds=21..21", BUG, "--against=native")
ELECTION_TIMER = "sim_outbox_timer(&s->out, SIM_TIMER_ELECTION, s->config.election_min,"
LINE = re.compile(
    r"(?m)^(worse |better) (\w+): >?([\d.]+)m?s? -> >?([\d.]+)m?s? when .+; "
    r"\w+ with (\d+) of (\d+) seeds, \w+ with (\d+)\n.*\n((?: +\S*wavetank run .*\n)+)"
)
SET_UP = "cluster 3\noption pre_vote on\noption check_quorum on\n"
CALM = 'prepare "calm"\nawait leader within 2s\nadvance 125ms\nlet peer = any follower\n'
LOAD = 'section "drill"\nload "add 1" every 3ms\n'
ORDER = "transfer leader -> peer as order\nadvance 60ms\nload off\nawait peer leader within 1min\n"


def with_timer(t, name, code):
    return plugin(t, name, file=f"{name}.c", timer=(ELECTION_TIMER, code))


def slow_plugin_with(t, code):
    """It runs the code whenever it creates a node."""
    late = ELECTION_TIMER.replace("s->config.election_min,", "400000, 500000); if (0)")
    return plugin(
        t,
        "slow",
        flags="-D_GNU_SOURCE -include signal.h -include unistd.h",
        file="slow.c",
        timer=(ELECTION_TIMER, late),
        create=("server *s = calloc(1, sizeof *s);", code),
    )


def worse(findings):
    return {f["cause"]: f for f in findings if f["title"] == "worse"}


def values(t, folder, measure):
    """By engine."""
    found = {}
    (table,) = Path(t.path(folder), "measures").rglob("*.csv")
    for row in csv.DictReader(table.read_text().splitlines()):
        if row["measure"] == measure:
            found.setdefault(row["engine"], []).append(float(row["value"]))
    return found


def test_the_core_passes_its_drills(t):
    _, summary = fuzz(t, "-j1", "--seeds=1..1480", "--shard=37/37", code=0)
    assert summary["outcomes"] == {"judged": 40, "failed": 0, "not_judged": {}}


@pytest.mark.parametrize("cause", ["worse: outage", "difference: n1 appends entries"])
def test_shrink_says_why_a_finding_of_two_builds_passes(t, cause):
    t.write("x.scenario", f"cluster 3\nelect n1\n# Cause for --known: {cause}\n")
    t.wavetank("shrink", "x.scenario").expect(2, err="a change between two builds")


@pytest.mark.slow
def test_a_line_comes_first_and_its_commands_give_its_figures(t):
    shown = t.wavetank("fuzz", *TRANSFER, "--junit=j.xml").expect(1, out="1 judged to the end, 0 f")
    assert "new: native with transfer_takes_writes; old: native\n" in shown.out
    assert shown.out.startswith("worse  ") and "\nfound  difference" in shown.out
    line = next(line for line in LINE.findall(shown.out) if line[1] == "elections")
    for command in line[7].splitlines():
        t.wavetank(*shlex.split(command)[1:]).expect(0)
    old, new = (values(t, f"out/{side}", "elections")["native"] for side in ("old", "new"))
    means = [statistics.mean(old), statistics.mean(new)]
    assert means == pytest.approx([float(line[2]), float(line[3])], abs=0.0051)
    changes = [new[i] - before for i, before in enumerate(old)]
    counts = [sum(c > 0 for c in changes), len(changes), sum(c < 0 for c in changes)]
    assert counts == [int(number) for number in line[4:7]]
    types = [f.get("type") for f in ElementTree.parse(t.path("j.xml")).iter("failure")]
    assert types == ["worse"] * shown.out.count("worse  ") + ["difference"]


@pytest.mark.slow
@pytest.mark.long
def test_a_kept_file_hides_its_measure_while_it_shows_it(t):
    first = worse(fuzz(t, *TRANSFER, "--found=kept")[0])
    findings, summary = fuzz(t, *TRANSFER, "--known=kept", code=0)
    assert worse(findings).keys() == first.keys() and summary["known"] == len(findings)
    path = first["worse: outage"]["file"]
    harmless = t.read(path).replace("transfer leader -> peer as order", "")
    t.write(path, harmless.replace("\n", "\r\n"))
    findings, _ = fuzz(t, *TRANSFER, "--known=kept")
    assert [f["cause"] for f in findings if not f["known"]] == ["worse: outage"]


@pytest.mark.slow
@pytest.mark.long
def test_jobs_and_shards_do_not_change_the_lines(t):
    def lines(*words):
        findings, summary = fuzz(t, *words)
        return [*worse(findings).values(), *summary["better"]]

    search = ("--seeds=2655..2680", *TRANSFER[1:])
    whole = lines("-j1", *search)
    assert {line["kind"] for line in whole} == {"finding", "better"}
    assert lines("-j3", *search) == whole
    for shard in (1, 2):
        t.wavetank("fuzz", *search, f"--shard={shard}/2", f"--found=shards/{shard}")
    assert lines("--merge", "shards") == whole


@pytest.mark.slow
@pytest.mark.long
def test_an_improvement_is_shown_but_is_no_finding(t):
    late = ELECTION_TIMER.replace("s->config.election_min,", "400000, 500000); if (0)")
    old, new = with_timer(t, "slow", late), plugin(t, "quick")
    search = ("--seeds=1..70", "--shard=7/7", f"--engine={new}", f"--against={old}")
    findings, summary = fuzz(t, *search, "--found=kept")
    assert summary["new"] == len(findings) and "worse: outage" not in worse(findings)
    shown = t.wavetank("fuzz", *search, "--known=kept", "--junit=j.xml").expect(0)
    assert not shown.err and "better-" not in t.read("j.xml")
    line = next(line for line in LINE.findall(shown.out) if line[:2] == ("better", "outage"))
    t.wavetank(*shlex.split(line[7])[1:]).expect(0)
    assert [len(each) for each in values(t, "out", "outage").values()] == [int(line[5])] * 2


@pytest.mark.slow
@pytest.mark.long
def test_a_build_that_serves_less_is_not_better_for_its_fewer_messages(t):
    late = ELECTION_TIMER.replace("s->config.election_min,", "600000, 690000); if (0)")
    new, old = with_timer(t, "slow", late), plugin(t, "quick")
    findings, summary = fuzz(t, "--seeds=1..70", "--shard=7/7", "--engine", new, "--against", old)
    t.wavetank(*shlex.split(worse(findings)["worse: unserved_writes"]["reproduce"])[1:]).expect(0)
    before, now = map(sum, values(t, "out", "messages").values())
    assert now < 0.9 * before
    seed = worse(findings)["worse: unserved_writes"]["first_seed"]
    assert seed not in [line["first_seed"] for line in summary["better"]]


def backing_off(t, name, first, last):
    """Of the heartbeats since a follower's latest reply, a leader leaves out this range."""
    count = "r->match[RAFT_SERVERS_MAX - {}]".format  # no drill has that many nodes
    silent = count("r->servers[i]")
    tick = "for (int i = 1; i <= 5; i++) s->raft->match[RAFT_SERVERS_MAX - i]++;\n"
    skip = f"if ({silent} < {first} || {silent} > {last})"
    engine = plugin(
        t,
        name,
        skip=("replicate(r, r->servers[i]);", skip),
        reset=("    if (m->yes && m->index > r->match", f"{count('m->from')} = 0;"),
    )
    path, anchor = f"{name}/{name}.c", "    if (which == SIM_TIMER_ELECTION)"
    t.write(path, t.read(path).replace(anchor, tick + anchor))
    subprocess.run(["make", "-sB"], cwd=t.path(name), check=True, capture_output=True)
    return engine


@pytest.mark.slow
@pytest.mark.long
def test_a_change_that_another_length_of_the_fault_reverses_gives_no_line(t):
    """A fault of 700 ms ends in the new build's gap, and one of 570 ms in the old build's."""
    new = f"--engine={backing_off(t, 'new', 14, 15)}"
    search = ("--seeds=161..161", new, "--against")
    assert "worse: outage" in worse(fuzz(t, *search, plugin(t, "steady"))[0])
    assert not worse(fuzz(t, *search, backing_off(t, "old", 11, 13))[0])


@pytest.mark.slow
@pytest.mark.long
def test_other_random_numbers_are_neither_worse_nor_better(t):
    new = with_timer(t, "twice", f"{ELECTION_TIMER} s->config.election_max);")
    builds = ("--engine", new, "--against", plugin(t, "once"))
    findings, summary = fuzz(t, "--seeds=1..700", "--shard=7/7", *builds)
    assert summary["differing_runs"] > 90 and not worse(findings) and not summary["better"]


@pytest.mark.slow
@pytest.mark.long
def test_a_slower_last_step_shows_in_its_wait_and_in_no_other_measure(t):
    announce = "uint64_t c = r->commit; count_copies(r); if (r->commit > c) raft_heartbeat(r);"
    old = plugin(t, "prompt", announce=("count_copies(r);\n    } else if", announce))
    builds = ("--engine", plugin(t, "late"), "--against", old)
    findings, summary = fuzz(t, "--seeds=1..70", "--shard=7/7", *builds)
    timed = worse(findings)["worse: await"]
    assert " until all nodes have applied a write at the end, when " in timed["message"]
    t.wavetank(*shlex.split(timed["reproduce"])[1:])
    (table,) = Path(t.path("out/measures")).rglob("*.csv")
    (measure,) = set(re.findall(r"await:\d+", table.read_text()))
    before, now = map(sum, values(t, "out", measure).values())
    assert now > 1.1 * before
    assert ">messages<" in table.with_suffix(".svg").read_text()
    assert "better: messages" in [line["cause"] for line in summary["better"]]
    for line in [*worse(findings).values(), *summary["better"]]:
        assert ("await order" in t.read(line["file"])) == line["cause"].endswith("await")


@pytest.mark.slow
@pytest.mark.long
def test_a_library_with_timeouts_of_a_second_fails_over_in_some_drills(t):
    engine = faulty_template(t)
    builds = (f"--engine=env FIXED=1500ms {engine}", f"--against=env FIXED=1s {engine}")
    findings, _ = fuzz(t, "--seeds=217..217", *builds)
    before = re.match(r"outage: ([\d.]+)s -> ", worse(findings)["worse: outage"]["message"])
    assert 1 < float(before[1]) < 2.5


@pytest.mark.slow
@pytest.mark.long
def test_a_search_that_ends_within_a_proof_names_the_seed(t):
    """The new build interrupts the search in its 24th run, when a change looks promising."""
    stop = "static int runs; if (config->id == 1 && ++runs == 24) kill(getppid(), SIGINT), pause();"
    new = slow_plugin_with(t, stop)
    search = ("--engine-timeout=1", "--seeds=7..7", f"--engine={new}", "--against")
    findings, summary = fuzz(t, *search, plugin(t, "quick"), code=130)
    assert [f["title"] for f in findings] == ["difference"] and summary["unconfirmed_seed"] == "7"


@pytest.mark.slow
@pytest.mark.long
def test_a_process_that_ends_within_a_proof_leaves_one_run_and_no_line(t):
    stop = "static int runs; if (config->id == 1 && ++runs == 24) _Exit(3);"
    new = slow_plugin_with(t, stop)
    findings, summary = fuzz(t, "--seeds=7..7", f"--engine={new}", "--against", plugin(t, "quick"))
    assert sorted(f["title"] for f in findings) == ["difference", "not repeatable"]
    assert sum(f["runs"] for f in findings) == 1
    assert summary["runs"] == 1 and "unconfirmed_seed" not in summary


@pytest.mark.slow
@pytest.mark.long
def test_an_interrupted_search_prints_what_it_has_confirmed(t):
    command = [PROGRAM, "fuzz", "--for=9min", *TRANSFER[1:]]
    with subprocess.Popen(command, cwd=t.folder, stdout=subprocess.PIPE, text=True) as search:
        while not any(Path(t.folder).glob("found/worse-*.scenario")) and search.poll() is None:
            time.sleep(0.01)
        search.send_signal(signal.SIGINT)
        lines = LINE.findall(search.stdout.read())
        assert search.wait() == 130
    assert lines[0][0] == "worse " and all(int(line[4]) >= 36 for line in lines)


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(
    ("change", "title"),
    [
        (("if (n > r->servers_n / 2)\n            r->commit", "n++;"), "Committed stays"),
        (("save(r, r->term + 1, r->id);", "if (r->last > 3) abort();"), "engine failure"),
    ],
)
def test_a_failure_in_a_drill_is_not_hidden_by_an_earlier_difference(t, change, title):
    early = ("append(r, r->last + 1, &(raft_entry){.term", "raft_heartbeat(r);")
    builds = ("--seeds=1..70", "--shard=7/7", "--against", plugin(t, "old"), "--engine")
    fuzz(t, *builds, plugin(t, "early", early=early), "--found=kept")
    builds += (plugin(t, "broken", early=early, change=change), "--known=kept")
    findings, _ = fuzz(t, *builds, "--junit=j.xml", "--found=kept/more")
    failure = next(f for f in findings if f["title"] == title)
    assert failure["shrunk"] and 'type="failed"' in t.read("j.xml")
    t.wavetank(*shlex.split(failure["reproduce"])[1:]).expect(1)
    t.wavetank("run", "--engine=old/old.so", without_engine(t, failure["file"])).expect(0)
    t.wavetank("fuzz", *builds).expect(0, out=f"known  {title}: ", not_err="--known")


@pytest.mark.slow
@pytest.mark.long
def test_a_build_that_refuses_requests_is_not_better_for_the_work_that_it_saves(t):
    search = ("--seeds=1..420", "--shard=7/7", "--bug=no_noop", "--against=native")
    findings, summary = fuzz(t, *search)
    assert "worse: await" in worse(findings) and not summary["better"]


@pytest.mark.slow
def test_a_failed_transfer_is_a_finding_that_the_fix_passes(t):
    (finding,), _ = fuzz(t, "--seeds=74..74", BUG, "--found=kept")
    assert finding["cause"].startswith("failed request: a leadership transfer under load")
    t.wavetank("run", BUG, finding["file"]).expect(1)
    t.wavetank("run", "--seeds=1..20", without_bugs(t, finding["file"])).expect(0)
    assert fuzz(t, "--seeds=74..74", BUG, "--known=kept", code=0)[1]["known"] == 1


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "is_finding"),
    [
        (SET_UP + CALM + LOAD + ORDER, True),
        (SET_UP + CALM + LOAD + "isolate peer\n" + ORDER, False),
        (SET_UP + CALM + LOAD + ORDER.replace("1min", "1ms"), False),
        (SET_UP + "option latency 30ms..40ms\n" + CALM + LOAD + ORDER, False),
        (SET_UP + CALM + LOAD + "crash leader\nadvance 1s\nexpect elections 0\n", False),
        ("cluster 3\n" + CALM + LOAD + "isolate peer\nadvance 1s\nexpect elections 0\n", False),
        (SET_UP + CALM.replace("prepare", "section") + "pause peer\nexpect elections 0\n", False),
    ],
)
def test_a_rule_holds_only_where_raft_promises_it(t, text, is_finding):
    t.wavetank("run", "--no-trace", BUG, t.scenario("kept/x.scenario", text)).expect(1)
    shown = t.wavetank("fuzz", "--json", "--seeds=1..1", BUG, "--known=kept").expect(0)
    assert json.loads(shown.out)["runs"] == 1
    assert ("shows no finding" not in shown.err) == is_finding, shown.err


@pytest.mark.slow
@pytest.mark.long
def test_a_follower_that_begins_a_term_despite_pre_vote_is_a_finding(t):
    claims = (".timer = timer,", ".always_pre_vote = true, .always_checks_quorum = true,")
    engine = plugin(t, "boastful", file="boastful.c", traits=claims)
    findings, _ = fuzz(t, "--seeds=1..740", "--shard=37/37", "--engine", engine)
    assert [f["title"] for f in findings] == ["needless election"]
    assert findings[0]["commands"] <= 8
    t.wavetank("run", "--option=pre_vote=on", without_engine(t, findings[0]["file"])).expect(0)
