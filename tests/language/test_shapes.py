"""`with shape every partition`: which shapes there are, and what each of them cuts."""

import itertools
import json
import re
import xml.etree.ElementTree as ET

import pytest

STORY = """cluster 3
option pre_vote on
with check_quorum on off
with shape every cut leaving a majority
elect n1
load "add 1" every 200ms
advance 200ms
cut $shape
advance 2s
expect outage at most 1500ms
"""


def canonical(n, cuts):
    renamings = [(0, *rest) for rest in itertools.permutations(range(1, n))]
    return min(tuple(sorted((r[a], r[b]) for a, b in cuts)) for r in renamings)


def brute_force(n, one_way, majority):
    links = list((itertools.permutations if one_way else itertools.combinations)(range(n), 2))
    found = set()
    for chosen in itertools.product((False, True), repeat=len(links)):
        cuts = set(itertools.compress(links, chosen))
        broken = cuts | {(b, a) for a, b in cuts}
        reach = max(sum((a, b) not in broken for b in range(n)) for a in range(n))
        if cuts and (reach > n / 2 or not majority):
            found.add(canonical(n, cuts if one_way else broken))
    return found


def names(t, *words):
    return re.findall(r"(?m)^(?:not )?ok \d+ - (\S+)", t.wavetank("run", "--tap", *words).out)


def events(t, name):
    return [json.loads(line) for line in t.lines(f"out/json/{name}.trace.jsonl")[1:-1]]


def cuts_in(t, name, kind="partition"):
    cuts = set()
    for a, arrow, b in (e["links"].split() for e in events(t, name) if e["kind"] == kind):
        link = int(a[1]) - 1, int(b[1]) - 1
        cuts |= {link, link[::-1]} if arrow == "<->" else {link}
    return cuts


@pytest.mark.parametrize(
    ("n", "words", "count"),
    [
        (3, "partition", 5),
        (3, "cut leaving a majority", 20),
        (4, "partition leaving a majority", 15),
        pytest.param(3, "cut", 35, marks=pytest.mark.slow),
        pytest.param(5, "partition", 89, marks=pytest.mark.slow),
        pytest.param(5, "partition leaving a majority", 84, marks=pytest.mark.slow),
        pytest.param(4, "cut", 751, marks=[pytest.mark.slow, pytest.mark.long]),
    ],
)
def test_the_runs_cut_each_shape_of_a_brute_force_search_once(t, n, words, count):
    t.write("x.scenario", f"with shape every {words}\ncluster {n}\nelect n1\ncut $shape\n")
    found = [canonical(n, cuts_in(t, name)) for name in names(t, "x.scenario")]
    assert sorted(found) == sorted(brute_force(n, "cut" in words, "majority" in words))
    assert len(found) == count and found == sorted(found, key=len)


@pytest.mark.parametrize("sizes", ["with cluster 2 3", "with n 2 3\ncluster $n"])
def test_each_size_of_the_cluster_has_its_own_shapes_with_stable_names(t, sizes):
    t.write("x.scenario", f"{sizes}\nwith s every partition\ncut $s\n")
    assert [name.partition("=")[2] for name in names(t, "x.scenario")] == [
        "2,s=L-a",
        "3,s=L-a",
        "3,s=a-b",
        "3,s=L-ab",
        "3,s=L-a_a-b",
        "3,s=L-ab_a-b",
    ]


@pytest.mark.parametrize(
    ("setup", "complaint"),
    [
        ("cluster 7\nwith s every partition", "up to six nodes"),
        ("cluster 64\nwith s every partition leaving a majority", "up to six nodes"),
        ("with cluster 3 5\nwith s every cut", "'every cut' up to four"),
        (
            "cluster 6\nwith s every partition\nwith seed 1 2",
            "1086 combinations, and the limit is 1024",
        ),
        ("cluster 2\nwith s every partition leaving a majority", "no such shape"),
        ("cluster 3\nwith s L-a L-c", "more nodes than this cluster"),
        ("cluster 3\nwith s all partitions", "with s every partition"),
    ],
)
def test_impossible_shapes_are_one_mistake(t, setup, complaint):
    t.write("x.scenario", f"{setup}\ncut $s\n")
    assert t.wavetank("run", "x.scenario").expect(2, err=complaint).err.count("error:") == 1


def test_only_a_shape_of_the_line_can_be_selected(t):
    t.write("x.scenario", STORY)
    t.wavetank("run", "x@shape=a2L.scenario").expect(0)
    t.wavetank("run", "x@shape=L-ab_a-b.scenario").expect(2, err="there is no combination")


def test_the_leader_is_the_centre_and_the_seed_places_the_others(t):
    for start, senders in (("elect n3\n", {2}), ("", {0, 1, 2})):
        t.write("x.scenario", f"cluster 3\nwith seed 1 2 3 4 5 6 7 8\n{start}cut L2a\n")
        cuts = set().union(*(cuts_in(t, name) for name in names(t, "x.scenario")))
        assert {a for a, _ in cuts} == senders and len(cuts) > 1


def test_a_shape_is_healed_where_it_was_cut(t):
    t.write(
        "x.scenario",
        "cluster 5\nelect n1\ncut L-abcd_a2b\n"
        "await leader other than n1 within 5s\nheal L-abcd_a2b\n",
    )
    t.wavetank("run", "x.scenario").expect(0)
    assert cuts_in(t, "x", "heal") == cuts_in(t, "x") and len(cuts_in(t, "x")) == 9


@pytest.mark.parametrize(
    "lines",
    [
        "cut L-ab; elect n3; cut L-c; heal L-ab; heal L-c",
        "cut L-ab; elect n3; cut L-c; heal L-c; heal L-ab",
        "cut L-a; cut L-ab; heal L-ab; heal L-a",
        "cut L-ab; elect n3; cut L-ab; heal L-ab",
        "cut L-ab; heal; elect n3; cut L-c; heal L-c",
    ],
)
def test_each_of_several_shapes_is_healed_where_it_was_cut(t, lines):
    story = f"cluster 5; elect n1; {lines}; converge; expect all applied equal\n"
    t.wavetank("run", t.write("x.scenario", story.replace("; ", "\n"))).expect(0)
    assert "heal;" in lines or cuts_in(t, "x", "heal") == cuts_in(t, "x")


def test_a_shape_that_was_never_cut_heals_a_part_of_the_latest_one(t):
    story = "cluster 5\nelect n1\ncut L-ab\nelect n3\nheal L-a\n"
    t.wavetank("run", t.write("x.scenario", story)).expect(0)
    healed = cuts_in(t, "x", "heal")
    assert len(healed) == 2 and healed < cuts_in(t, "x")
    t.wavetank("run", t.write("x.scenario", story + "heal L-a\n")).expect(1, out="not cut")


@pytest.mark.slow
def test_only_the_simplest_failure_is_reported_and_it_meets_every_tool(t):
    t.write("x.scenario", STORY)
    out = t.wavetank("run", "-j1", "--junit=j.xml", "x.scenario").expect(1, "37 passed, 3 fail").out
    assert out.splitlines()[:-1] == t.wavetank("run", "-j8", "x.scenario").out.splitlines()[:-1]
    failed = re.findall(r"(?m)^failed +(\S+)", out)
    assert len(failed) == 3 and out.count("What next") == 1 and out.count("\n") < 40
    junit = t.read("j.xml")
    assert (junit.count("<testcase"), junit.count("What would make it hold")) == (40, 1)

    lines = "".join(re.findall(r"(?m)^  cut .*\n", out))
    t.write("pasted.scenario", re.sub("with .*", "", STORY).replace("cut $shape\n", lines))
    t.wavetank("run", "pasted.scenario").expect(1)
    assert cuts_in(t, "pasted") == cuts_in(t, failed[0])
    trace = f"out/json/{failed[0]}.trace.jsonl"
    t.wavetank("replay", trace).expect(0, "the same again")
    t.wavetank("render", "--svg", "--summary", "--plantuml", trace).expect(0)
    shrunk = re.search(r"found/\S+\.scenario", t.wavetank("shrink", f"{failed[0]}.scenario").out)[0]
    t.wavetank("run", shrunk).expect(1, "expected outage at most")


@pytest.mark.slow
def test_the_picture_has_the_working_links_of_each_harmful_shape(t):
    t.write("x.scenario", STORY)
    t.wavetank("run", "--measure", "x.scenario").expect(1, "the worst 12 of 40")
    svg = t.read("out/measures/x.svg")
    cells = ET.fromstring(svg).findall(".//{*}g[@class='shape']")
    assert len(cells) + sum(map(int, re.findall(r"(\d+) harmless", svg))) == 40 > len(cells)
    assert [cell[-1].text.startswith("✗ >") for cell in cells[:4]] == [True, True, True, False]
    for cell in cells:
        cuts = cuts_in(t, "x@" + cell[0].text)
        ways = [((a, b) in cuts) + ((b, a) in cuts) for a, b in itertools.combinations(range(3), 2)]
        lines = [path.get("class") for path in cell.findall("{*}path")]
        assert (lines.count("a"), lines.count("s")) == (ways.count(0), 2 * ways.count(1))


def test_a_spare_may_be_one_of_the_nodes_of_a_larger_cluster(t):
    text = "with cluster 3 4\nspare n4\nwith shape every partition\nelect n1\ncut $shape\n"
    t.wavetank("run", "--no-trace", t.scenario("a.scenario", text)).expect(0, out="38 passed")
