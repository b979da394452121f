"""The timeline shows what each client saw."""

import re
import shlex

import pytest
from load_runs import CLIENTS, CRASH, RETURNS
from svg_checks import SVG, look_at, pictures, words_of

TIMELINE = "out/timeline/a.svg"


def timeline(t, text, *options):
    t.wavetank("run", "--timeline", *options, t.write("a.scenario", text)).expect(0)
    return look_at(list(pictures(t.path("out/timeline"))), compact=True)[t.path(TIMELINE)]


def spans(root, css):
    found = root.findall(f".//{SVG}g/{SVG}rect[@class='{css}']")
    return [(float(x.get("x")), float(x.get("x")) + float(x.get("width"))) for x in found]


def marks(root, css):
    path = root.find(f"{SVG}g[@class='client']/{SVG}path[@class='{css}']")
    return [] if path is None else [float(x) for x in re.findall(r"M([\d.]+)", path.get("d"))]


def test_an_outage_lines_up_with_the_crash_and_the_next_leader(t):
    root = timeline(t, CRASH)
    ((began, ended),) = spans(root, "t7")
    assert began == pytest.approx(spans(root, "halt")[0][0], abs=1)
    assert ended == pytest.approx(max(spans(root, "pl rim"))[0], abs=6)
    assert marks(root, "r") and all(began - 3 <= x <= ended + 3 for x in marks(root, "r"))
    assert marks(root, "a") and not any(began + 3 < x < ended - 6 for x in marks(root, "a"))


def test_a_healthy_run_on_a_slow_network_has_no_mark(t):
    text = 'cluster 3\noption latency 30ms\nelect n1\nload "add 1" every 10ms\nadvance 500ms\n'
    root = timeline(t, text)
    assert marks(root, "a") and not marks(root, "r") and not spans(root, "t7")


def test_an_outage_after_the_last_event_is_drawn_as_a_lower_bound(t):
    timeline(t, CRASH.split("crash", maxsplit=1)[0] + "crash all\nadvance 2s\n")
    assert "outage >2s" in words_of(t.path(TIMELINE))


def test_a_fault_without_a_lane_has_a_bar(t):
    text = CRASH.replace("crash n1", "disk n2 n3 slow 90ms").replace("restart n1", "disk n2 n3 ok")
    assert len(spans(timeline(t, text), "t5")) == 1
    assert "disk n2 n3 slow 90ms" in words_of(t.path(TIMELINE))


@pytest.mark.slow
def test_its_size_does_not_grow_with_the_requests(t):
    sizes = []
    for every in "10ms", "2ms":
        timeline(t, RETURNS.format(every=every, steady="1s").replace("cluster 5", "cluster 3"))
        sizes.append(len(t.read(TIMELINE)))
    assert sizes[1] < 1.25 * sizes[0]


@pytest.mark.parametrize("options", [[], ["--for", "slide"], ["--for", "paper"]])
def test_each_client_has_a_lane_that_names_a_leader_out_of_reach(t, options):
    lanes = timeline(t, CLIENTS, *options).findall(f"{SVG}g[@class='client']")
    assert [lane.findtext(SVG + "text") for lane in lanes] == ["alice", "bob", "carol"]
    assert re.search("bob did not reach the leader n[345]", "".join(lanes[1].itertext()))


def test_without_a_majority_no_group_looks_connected(t):
    text = "cluster 5\nelect n1\npartition n1 n2 | n3 | n4 n5\nadvance 1s\n"
    assert len(spans(timeline(t, text), "ribbon")) == 5
    assert len(spans(timeline(t, text.replace("| n3", "n3")), "ribbon")) == 2


def test_a_measured_run_and_the_worst_seed_get_their_timelines(t):
    table = t.wavetank("run", "--measure", t.write("a.scenario", CRASH)).expect(0).out
    outage = re.search(r"(?m)^outage +(\S+)", table)[1]
    assert f"outage {outage}" in words_of(t.path("out/measures/a.svg"))
    table = t.wavetank("run", "--measure", "--seeds", "1..3", "a.scenario").expect(0).out
    t.wavetank(*shlex.split(re.search(r"outage +wavetank (.*)", table)[1])).expect(0)
    outage = re.search(r"(?m)^outage .* (\S+s) +\d+$", table)[1]
    assert f"outage {outage}" in words_of(t.path(TIMELINE))


def test_a_pre_candidate_has_its_own_look_and_name(t):
    root = timeline(t, "cluster 3\noption pre_vote on\npreset elected n1\nisolate n3\nadvance 2s\n")
    ((began, ended),) = spans(root, "bg stands")
    assert ended - began > 400 and all(end - start < 5 for start, end in spans(root, "pc rim"))
    assert "<title>pre-candidate<" in t.read(TIMELINE)
    assert "pre-candidate" in words_of(t.path(TIMELINE))
