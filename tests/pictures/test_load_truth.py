"""A diagram under load suggests nothing false, and has one row for what repeats."""

import random
import re
from collections import Counter
from pathlib import Path

import pytest
from band_checks import campaign_claims
from fold_checks import Run
from harness import check_none, needs_bugs
from hosted_library import built_engine
from load_checks import check
from load_pictures import ENGINE, TRACE, draw, outages, pages, rows
from random_scenarios import under_load, with_outage
from seed_ranges import for_a_release
from svg_checks import look_at, words_of

FIVE = "cluster 5\noption pre_vote on\npreset elected n1\n"
WRITES = 'load web "add 1" every 100ms\n'
SIDES = (
    FIVE + 'load west "add 1" every 100ms at n2\nload east read "get" every 100ms at n4\n'
    "advance 500ms\npartition n1 n2 | n3 n4 n5\nadvance 5s\nheal\nadvance 1s\n"
)
LOSSY = (
    f"cluster 3\noption network tcp\noption election_timeout 1s..2s\npreset elected n1\n{WRITES}"
    "advance 500ms\nlink n1 <-> others loss 20%\nadvance 3s\nheal\nadvance 1s\n"
)
LIBRARIES = [pytest.param(x, marks=pytest.mark.long) for x in ("etcd", "hashicorp", "tikv")]
FEW = 1, 2, 3, 4, 135, 144
MANY = for_a_release(range(5, 45))


@pytest.mark.slow
@pytest.mark.parametrize("seeds", [FEW, *MANY], ids=lambda seeds: f"from{seeds[0]}")
def test_random_runs(t, seeds):
    wrong, checked = [], Counter()
    for seed in seeds:
        run = with_outage(seed, ENGINE, "1h") if seed % 4 > 1 else under_load(seed, ENGINE)
        loss = "link n1 <-> others loss 10%\n" * (seed % 3 == 0)
        problems, rules = check(t, run.text().replace("advance", loss + "advance", 1))
        wrong += [f"seed {seed}: {problem}" for problem in problems]
        checked += rules
    print(f"# {dict(checked)}")
    check_none(wrong[:40])
    assert checked["quorum of commit"] and checked["side of band"]


@pytest.mark.slow
@pytest.mark.parametrize("seeds", [(9, 55), *MANY[:3]], ids=lambda seeds: f"from{seeds[0]}")
def test_quorums_without_a_load(t, seeds):
    wrong, checked = [], Counter()
    for seed in seeds:
        dice = random.Random(seed)
        text = f"cluster 5\nseed {seed}\noption network {('tcp', 'messages')[seed % 2]}\n"
        text += "option election_timeout 3s..4s\n"  # so n1 leads to the end
        text += "preset elected n1\nlink n1 <-> others loss 15% latency 1ms..30ms\n"
        for request in dice.choices(['propose n1 "add 1"', 'read n1 "get"'], k=10):
            text += f"{request}\nadvance {dice.choice([3, 40, 200])}ms\n"
        problems, rules = check(t, text)
        wrong += [f"seed {seed}: {problem}" for problem in problems]
        checked += rules
    check_none(wrong[:40])
    assert checked["quorum of commit"] and checked["quorum of scripted read"]


@pytest.mark.slow
@pytest.mark.parametrize("pre_vote", ["on", "off"])
@pytest.mark.parametrize("library", ["", *LIBRARIES])
def test_a_minority_campaigns_once_and_a_band_counts_the_rest(t, library, pre_vote):
    text = f"cluster 5\noption pre_vote {pre_vote}\npreset elected n1\n"
    text += f'section "It is split"\n{WRITES}advance 200ms\n'
    text += 'partition n1 n2 n3 | n4 n5\nadvance 3s\nsection "It heals"\nheal\nadvance 1s\n'
    engine = built_engine(library, f"{library}.so") if library else "native"
    check_none(check(t, text, engine)[0])
    words = words_of(t.path("out/svg/a_1.svg"))
    assert len(set(re.findall(r"candidate T\d+", words))) == 1 and words.count("more failed") == 1
    run = Run(Path(t.path(TRACE)), Path(t.path("out/html/a.html")), is_plain=False)
    ((words, _, events),) = [x for x in run.labels() if re.search(r"\d\d more failed", x[0])]
    assert not [x for x in campaign_claims(run, words, events) if x[1] != x[2]]


@pytest.mark.parametrize(("network", "pre_vote"), [("messages", "off"), ("tcp", "on")])
def test_a_minority_is_folded_without_a_load(t, network, pre_vote):
    text = f"cluster 5\noption network {network}\noption pre_vote {pre_vote}\npreset elected n1\n"
    check_none(check(t, text + "partition n1 n2 n3 | n4 n5\nadvance 3s\nheal\nadvance 1s\n")[0])
    words = " ".join(words_of(path) for path in sorted(pages(t), key=lambda x: (len(x), x)))
    assert re.search(r"n1 n2 n3 (cut|stalled).*\d\d more failed \S+ of n4 n5", words)
    assert not re.search("heard the leader.*more failed", words)
    run = Run(Path(t.path(TRACE)), Path(t.path("out/html/a.html")), is_plain=False)
    words, _, events = next(x for x in run.labels() if "more failed" in x[0])
    assert not [x for x in campaign_claims(run, words, events) if x[1] != x[2]]


def test_a_fault_on_the_other_side_does_not_draw_the_same_campaign_again(t):
    faults = "partition n1 n2 n3 | n4 n5\nadvance 1s\npause n3\nadvance 1s\n"
    (path,) = draw(t, FIVE.replace("pre_vote on", "pre_vote off") + WRITES + faults)
    assert len(set(re.findall(r"candidate T\d+", words_of(path)))) == 2  # the last is still open


def test_the_outages_of_a_repeated_fault_share_a_row(t):
    faults = "repeat 4\nadvance 500ms\npause n2\nadvance 400ms\nresume n2\nend\n"
    draw(t, f"{FIVE}crash n4 n5\n{WRITES}{faults}{faults}advance 500ms\n")
    summary = t.wavetank("render", "--summary", "--text", TRACE).expect(0).out
    assert summary.count("outage of web") == summary.count("and 3 similar outages") == 2


def test_no_delay_of_plantuml_breaks_a_red_bar(t):
    draw(t, f"{FIVE}{WRITES}advance 300ms\npause n1\nadvance 2s\n", "--plantuml")
    during = re.search(r"(?s)activate.*deactivate", t.read("out/plantuml/a_1.puml"))[0]
    assert " : ... " in during
    assert not re.search(r"(?m)^ *\.\.\. ", during)


def test_a_deaf_leader_campaigns_once_and_no_reply_comes_from_nowhere(t):
    text = "cluster 5\nseed 76\noption check_quorum on\noption pre_vote on\npreset elected n1\n"
    text += 'load "add 1" every 25ms\nadvance 400ms\ncut others -> n1\nadvance 3s\nheal\n'
    draw(t, text + "advance 100ms\n", "--plantuml")
    during = t.read("out/plantuml/a_1.puml").split("== ", 1)[1]
    assert during.count("more failed pre-votes of n1") == 1  # some denials wait for a disk
    assert during.index("AppendEntries T1") < during.index("ok lost")


@pytest.mark.slow
def test_heartbeats_name_a_member_that_gets_none(t):
    text = "cluster 3\noption network tcp\npreset elected n1\npause n3\nadvance 1s\n"
    check(t, text + 'section "Later"\nadvance 300ms\n', built_engine("hashicorp", "hashicorp.so"))
    first, later = map(words_of, pages(t))
    assert "of them not sent to n3" in first
    assert "heartbeats, not sent to n3" in later and "all acknowledged" not in later


@pytest.mark.slow
@pytest.mark.parametrize("seed", [1213, 1216])
def test_a_read_shows_the_reply_to_an_earlier_call_that_its_library_counts(t, seed):
    text = under_load(seed, "hashicorp").text()
    text = text.replace("advance", "link n1 <-> others loss 10%\nadvance", 1)
    wrong, checked = check(t, text, built_engine("hashicorp", "hashicorp.so"))
    assert checked["quorum of read"] and not wrong


@pytest.mark.slow
def test_a_row_with_replies_to_a_heartbeat_and_to_an_append_claims_no_match_0(t):
    text = 'cluster 5\npreset elected n1\npropose n1 "add 1"\nread n1 "get"\nadvance 40ms\n'
    check(t, text, built_engine("etcd", "etcd.so"))
    words = " ".join(map(words_of, pages(t)))
    assert "ok ×" in words and "match 0" not in words


def test_heartbeats_do_not_name_a_removed_node(t):
    text = 'cluster 3\npreset elected n1\nremove n3\nadvance 100ms\ncrash n3\nsection "Later"\n'
    assert "not sent" not in words_of(draw(t, text + "advance 300ms\n")[-1])


def test_elections_that_tcp_delivers_after_the_heal_stay_folded(t):
    text = f"cluster 3\noption network tcp\npreset elected n1\n{WRITES}advance 200ms\n"
    words = " ".join(map(words_of, draw(t, text + "isolate n3\nadvance 3s\nheal\nadvance 2s\n")))
    assert re.search(r"\d\d more failed campaigns of n3.*earlier elections to n1", words)


def test_the_disk_write_of_a_counted_campaign_gets_no_band_of_its_own(t):
    text = "cluster 5\noption network tcp\npreset elected n1\nadvance 200ms\n"
    paths = draw(t, text + "partition n1 n2 n3 | n4 n5\nadvance 4s\nheal\nadvance 3s\n")
    words = " ".join(map(words_of, paths))
    assert "earlier elections" in words and "no message arrives" not in words


def test_a_lifeline_takes_the_role_that_a_band_has_counted(t):
    faults = "advance 200ms\npartition n1 n2 n3 | n4 n5\nadvance 1s\ncrash n4 n5\n"
    (path,) = draw(t, FIVE + WRITES + faults)
    assert words_of(path).count("pre-candidate") == 1
    assert len(set(re.findall(r'class="can pre"[^>]* d="M(\S+)', t.read(path)))) == 2


@pytest.mark.slow
def test_a_partition_of_five_nodes(t):
    wrong, checked = check(t, SIDES)
    check_none(wrong)
    assert checked["quorum of read"] and checked["does not reach"] and checked["longest request"]


def test_a_counted_outage_has_no_bar(t):
    check_none(check(t, LOSSY)[0])
    assert "more outage" in " ".join(map(words_of, pages(t)))


@pytest.mark.slow
def test_a_broadcast_after_a_reply_is_not_split(t):
    text = 'cluster 5\npreset elected n1\ncrash n2 n3 n4\nadvance 101ms\nsection "The read"\n'
    check(t, text + 'read n1 "get"\nadvance 500ms\n', built_engine("etcd", "etcd"))
    words = words_of(pages(t)[-1])
    assert "all acknowledged" not in words and "no answer from n2 n3 n4" in words


def test_failed_pre_votes_are_counted_in_the_band(t):
    (path,) = draw(t, f"{FIVE}{WRITES}advance 200ms\nisolate n5\nadvance 2s\nheal\nadvance 200ms\n")
    campaigns = len(re.findall(r'"send".*"to":"n1","type":"PreVote"', t.read(TRACE)))
    assert f"{campaigns - 2} more failed pre-votes of n5" in words_of(path)  # one follows the heal


def test_a_band_of_slow_heartbeats_does_not_show_a_later_role(t):
    text = "cluster 3\npreset elected n1\nadvance 120ms\nlink n3 <-> others latency 400ms\n"
    page = t.read(min(draw(t, text + "advance 700ms\n"), key=len))
    bar = re.search(r'class="can"[^>]* d="M\S+ ([\d.]+)', page)[1]
    assert 0 < float(re.search(r'y="([\d.]+)"[^>]*>candidate<', page)[1]) - float(bar) < 15


def test_a_minority_is_not_called_a_quorum(t):
    needs_bugs(t)
    text = 'cluster 4\nbug half_is_quorum\npreset elected n1\ncrash n3 n4\npropose n1 "add 1"\n'
    t.wavetank("run", "--mermaid", t.write("a.scenario", text + "settle\n")).expect(1)
    assert re.search(r"commits \d\W+(br/>)?supported by", t.read("out/mermaid/a_1.mmd"))


def test_steady_service_is_folded_in_a_range_of_seconds(t):
    draw(t, f"{FIVE}{WRITES}advance 4s\n")
    t.wavetank("render", "--events", "1s..4s", TRACE).expect(0)
    (path,) = pages(t)
    assert "web: 30 more writes" in words_of(path)


def test_similar_outages_share_a_row(t):
    text = 'cluster 5\nelect n1\nload web "add 1" every 50ms timeout 500ms\nadvance 300ms\n'
    text += "disk n2 n3 slow 120ms\ncrash n5\nadvance 300ms\ncrash n1\nadvance 4s\n"
    _, failover, late = outages(rows(t, text))
    assert "similar" not in failover
    assert late.endswith("succeeded late (and 21 similar outages of up to 129ms, until 4.81s)")


def test_a_refused_write_is_not_called_committed(t):
    text = "cluster 3\noption check_quorum on\npreset elected n1\n"
    text += 'load app "add 1" every 100ms to n1 timeout 400ms\nadvance 250ms\n'
    (row,) = outages(rows(t, text + "crash n2 n3\nadvance 2s\nrestart n2\nadvance 2s\n"))
    assert "timed out (1 is committed all the same); n1 refused" in row


def test_plantuml_has_the_times_of_faults_and_elections(t):
    draw(t, f"{FIVE}{WRITES}advance 100ms\ncrash n1\nadvance 1s\nisolate n2\n", "--plantuml")
    marks = ('"crash"', "crash"), ('"partition"', "== "), ('"role":"leader"', "leader T")
    for event, words in marks:
        ms = int(re.findall(rf'"at_us":(\d+).*{event}', t.read(TRACE))[-1]) // 1000
        assert re.search(f"{words}.*at {ms} ms", t.read("out/plantuml/a_1.puml"))


def test_plantuml_says_when_a_disk_is_released(t):
    faults = "hold disk n2\nadvance 500ms\nrelease disk n2\nadvance 500ms\n"
    draw(t, FIVE + WRITES + faults, "--plantuml")
    assert re.search(r"release disk n2 · at \d+ ms", t.read("out/plantuml/a_1.puml"))


def test_plantuml_has_these_times_of_steps_if_the_scenario_also_lets_time_pass(t):
    text = "cluster 3\ncrash n3\ntimeout n1\ndrop n1 -> n2\ntimeout n1\nsettle\nstep_down n1\n"
    draw(t, text + "advance 1ms\n", "--plantuml")
    for words in "crash", "dropped", "timeout again", "leader T2", "follower T2":
        assert re.search(rf"{words}.*at \d+ ms", t.read("out/plantuml/a_1.puml")), words


@pytest.mark.parametrize("medium", ["", "--for slide", "--for paper"])
def test_a_partial_cut_has_a_graph_of_the_links_that_work(t, medium):
    (path,) = draw(t, f"{FIVE}cut n1 <-> n2 n3\ncut n2 <-> n4\nadvance 20ms\n")
    t.wavetank("render", *medium.split(), TRACE).expect(0)
    (graph,) = re.findall(r'(?s)<g class="shape">.*?</g>', t.read(path))
    assert graph.count("<path") == 10 - 3
    look_at([path])
