"""Sites: their names, their distances, clients at them, and the shapes between them."""

import itertools
import json
import random
import re
import xml.etree.ElementTree as ET

import pytest

SITES = """cluster e1 e2 w1 w2 t1
site east e1 e2
site west w1 w2
site tie t1
option east <-> west latency 30ms..36ms
option tie <-> others latency 50ms
option pre_vote on
option check_quorum on
option election_timeout 1s..2s
option heartbeat 100ms
"""
SHOP = 'load shop "add 1" every 200ms'


def run(t, lines, *words, setup=SITES):
    t.write("x.scenario", setup + lines.replace("; ", "\n") + "\n")
    return t.wavetank("run", *words, "x.scenario")


def trace(t, name="x"):
    return [json.loads(line) for line in t.lines(f"out/json/{name}.trace.jsonl")]


@pytest.mark.parametrize(
    "lines",
    [
        "elect west; expect w1 leader and leader west and not leader east",
        "preset elected tie; expect leader tie",
        "elect east; transfer e1 -> west; await w1 leader within 1s",
        "elect east; isolate east; await leader other than east within 9s; expect e2 follows e1 or "
        "e1 follower",
        "elect east; isolate east; heartbeat e1; expect message e1 -> e2 and no message e1 -> w1",
        "elect east; let both = east; isolate both; heartbeat e1; expect no message e1 -> e2",
        "elect east; isolate east west; heal east; heartbeat e1; expect message e1 -> t1",
        "elect east; partition east tie | west; heartbeat e1; expect no message e1 -> w2",
        "crash east; expect east crashed and event crash east 2 times and no event crash west",
        "elect east; expect sent e1 -> west PreVote 2 times; let one = any west; crash one",
        "for s in east west; pause $s; end; expect e1 e2 w1 w2 paused",
        "option west election_timeout 100ms..200ms; option west heartbeat 20ms; "
        "await leader west within 900ms",
        "preset term west 4; expect w2 term 4 and e1 term 0",
        'elect east; load west "add 1" every 200ms at west; advance 1s; '
        "expect write_latency of west at least 120ms",
    ],
)
def test_a_site_means_its_nodes(t, lines):
    run(t, lines).expect(0)


def test_the_first_node_is_the_one_that_is_listed_first(t):
    run(t, "elect east; expect n3 leader", setup="cluster 3\nsite east n3 n1\n").expect(0)


@pytest.mark.parametrize("network", ["messages", "tcp"])
def test_heal_and_ok_return_to_the_distance(t, network):
    run(
        t,
        f"option network {network}; elect east; link east <-> west latency 1ms; "
        'propose e1 "add 1" as near; await near ok within 20ms; '
        'link east <-> west ok; propose e1 "add 1" as far; never far ok within 59ms; '
        "await far ok within 1s; link east <-> west latency 1ms; advance 100ms; heal; "
        'propose e1 "add 1" as b; '
        "never b ok within 59ms; await b ok within 1s",
    ).expect(0, not_err="warning")


def test_a_distance_can_have_one_direction_and_gets_later_nodes(t):
    run(
        t,
        'elect n1; propose n1 "add 1" as w; never w ok within 40ms; await w ok within 20ms',
        setup="cluster 3\nsite a n1\nsite b n2\noption a -> b latency 40ms\nsite b n3\n"
        "option a b <-> others latency 1s\n",
    ).expect(0)
    header = trace(t)[0]
    assert header["sites"] == ["a=n1", "b=n2 n3"]
    assert header["latencies"] == ["n1 -> n2 n3 latency 40ms line 4"]


@pytest.mark.parametrize(
    ("fault", "bound"),
    [
        ("isolate w1", "at most 200ms"),
        ("crash west", "at most 200ms"),
        ("link w1 <-> others latency 2s; isolate w1", "at most 200ms"),
        ("isolate west", "at least 4s"),
        ("cut east -> west", "at least 4s"),
    ],
)
def test_only_a_cut_of_its_whole_site_stops_a_client(t, fault, bound):
    run(
        t,
        f"elect east; {SHOP} at west; advance 1s; {fault}; advance 5s; "
        f"expect outage of shop {bound}",
    ).expect(0)


@pytest.mark.parametrize(
    ("lines", "words"),
    [
        ("site far e1", "'e1' stands at east already"),
        ("site e1 e2", "write the site's name first"),
        ("site heartbeat e1", "is the name of an option"),
        ("site all e1", "is a word of the language"),
        ("site america east west", "a site cannot stand in a site"),
        ("learner x1; option east heartbeat 50ms; site east x1", "an earlier line has used 'east'"),
        ("option e1 -> w2 latency 5ms", "the latency of e1 -> w2 is set twice"),
        ("option e1 <-> e2 loss 5%", "option A <-> B latency"),
        ("option e1 <-> e2 heartbeat 5ms", "option A <-> B latency"),
        ("option leader <-> e2 latency 5ms", "before the first action"),
        ("option east latency 5ms", "option A <-> B latency"),
        ("crash est", "did you mean 'east'?"),
        ("crash east e1", "'e1' is named twice"),
        ('propose east "add 1"', "name one of its nodes, such as e1"),
        ("timeout tie", "'tie' is a site"),
        ("expect east leader", "write: leader east"),
        ("expect leader in east", "write: expect leader east"),
        ("isolate site east", "write: isolate east"),
        ('load shop "add 1" every 200ms in west', 'write: load shop "add 1" every 200ms at west'),
        (
            "learner x1; site far x1; latency far west 30ms",
            "write: option far <-> west latency 30ms",
        ),
        ("learner x1; site far x1; option far west latency 9ms", "option far <-> west latency 9ms"),
        ("distance e1 -> e2 3ms..4ms", "write: option e1 -> e2 latency 3ms..4ms"),
        ("let east = e1", "is the name of a site"),
        ("learner x1; region far x1", "site far x1"),
        ("elect east; option e1 <-> e2 latency 5ms", "move it up"),
        ("cut A-D", "has more sites than this cluster"),
        ("spare x1; with shape every partition between sites; cut $shape", "x1 has none"),
        ("with shape every partition of the sites; cut $shape", "every partition between sites"),
    ],
)
def test_mistakes(t, lines, words):
    run(t, lines).expect(2, err=words)


@pytest.mark.parametrize(
    "text",
    [
        "cluster site a b; elect site; let east = a; expect site leader",
        "define site n; crash $n; end; cluster 3; site n1; expect n1 crashed",
        "cluster 3; with site n1 n2; let site = $site; isolate site",
        "cluster A-B C D; with x A-B C; isolate $x",
    ],
)
def test_the_words_are_still_free_as_names(t, text):
    run(t, text, setup="").expect(0)


def test_a_scenario_overrides_the_distance_of_an_include(t):
    t.write("places.scenario", "define places\n" + SITES + "end\n")
    lines = 'include "places.scenario"; places; option east <-> west latency 7ms'
    run(t, lines, setup="").expect(0)
    assert "e1 e2 <-> w1 w2 latency 7ms line 3" in trace(t)[0]["latencies"]


def test_no_repair_changes_a_distance(t):
    failed = run(t, 'elect east; propose e1 "add 1" as w; await w ok within 40ms').expect(1)
    repairs = (failed.out + failed.err).split("What would make it hold")[1]
    assert "await w ok within" in repairs and "latency" not in repairs


# ---- traces and the tools that read them ----


def test_a_stored_trace_replays_and_the_debugger_knows_the_sites(t):
    run(t, f"elect east; {SHOP} at west; isolate east; await leader other than east within 9s")
    t.wavetank("replay", "out/json/x.trace.jsonl").expect(0)
    t.wavetank(
        "replay",
        "--step",
        "out/json/x.trace.jsonl",
        stdin=":until leader other than east\n:do heal east\nq\n",
    ).expect(0, out="leader other than east", not_out="there is no")


def test_render_takes_a_site_for_its_nodes(t):
    run(t, "elect east").expect(0)
    drawn = []
    for nodes in "west,e1", "w1,w2,e1":
        shown = t.wavetank("render", "--mermaid", "--nodes", nodes, "out/json/x.trace.jsonl")
        drawn.append(t.read(shown.expect(0).out.strip()))
    assert drawn[0] == drawn[1] and "participant e2" not in drawn[0]


def test_a_request_that_a_cut_takes_at_the_end_of_a_run_is_drawn(t):
    setup = "cluster 5\nsite a n1 n4\nsite b n2 n5\noption a <-> b latency 20ms\n"
    run(
        t,
        'preset elected n1; load c "add 1" every 100ms at b; load d "add 1" every 100ms at n3; '
        "advance 150ms; partition n1 n2 | n3 n4 n5; advance 300ms",
        "--mermaid",
        setup=setup,
    ).expect(0)
    assert "lost at a cut" in t.read("out/mermaid/x_1.mmd")


@pytest.mark.parametrize(
    "wrong",
    [
        {"sites": ["east=e1 e9"]},
        {"sites": ["east=e1", "west=e1"]},
        {"sites": ["east"]},
        {"sites": ["east=e1", "east=e2"]},
        {"latencies": ["e1 <-> latency 3ms line 1"]},
        {"latencies": ["e1 -> w1 latency 9ms..3ms line 1"]},
        {"latencies": ["-> w1"]},
    ],
)
def test_a_wrong_header_is_refused(t, wrong):
    run(t, "elect east").expect(0)
    lines = trace(t)
    lines[0].update(wrong)
    t.write("wrong.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
    t.wavetank("replay", "wrong.jsonl").expect(2, err="is no site or latency")


@pytest.mark.usefixtures("planted_bugs")
def test_shrink_drops_the_sites_that_a_failure_does_not_need(t):
    t.write(
        "x.scenario",
        "cluster 5\nsite a n1\nsite b n2 n3\nsite c n4 n5\nbug vote_twice\n"
        "option a <-> others latency 9ms\ntimeout n1\ntimeout n2\nsettle\n",
    )
    t.wavetank("shrink", "x.scenario")
    short = t.read("found/x-shrunk.scenario")
    assert "cluster 2\nbug vote_twice\n\n" in short and "site" not in short


def test_a_correct_cluster_that_is_far_apart_has_no_finding(t):
    for distance in "20ms..30ms", "90ms..120ms", "400ms":
        t.write(
            "far.scenario",
            "cluster 5\nsite a n1 n2\nsite b n3 n4\nsite c n5\n"
            f"option a <-> others latency {distance}\n"
            f"option b <-> c latency {distance}\n",
        )
        t.wavetank("fuzz", "--seeds", "1..150", "--jobs", "1", "far.scenario").expect(0)


# ---- the same story without sites ----


def story_in_two_spellings(seed):
    """With sites, and with `link` and `cut` alone."""
    r = random.Random(seed)
    nodes = [f"n{i + 1}" for i in range(r.randint(3, 7))]
    order = r.sample(nodes, len(nodes))
    ends = [0, *sorted(r.sample(range(1, len(nodes)), r.randint(1, 2))), len(nodes)]
    sites = {f"s{i}": order[a:b] for i, (a, b) in enumerate(itertools.pairwise(ends))}
    setup = [
        'scenario "A story"',
        f"cluster {len(nodes)}",
        f"seed {seed}",
        f"option pre_vote {r.choice(['on', 'off'])}",
        f"option network {r.choice(['messages', 'tcp'])}",
    ]
    new = setup + [f"site {name} {' '.join(members)}" for name, members in sites.items()]
    distances = []
    for a, b in itertools.combinations(sites, 2):
        rest = f"latency {r.randint(5, 20)}ms..{r.randint(20, 40)}ms"
        arrow = r.choice(["<->", "<->", "->"])
        new.append(f"option {a} {arrow} {b} {rest}")
        distances.append(f"link {' '.join(sites[a])} {arrow} {' '.join(sites[b])} {rest}")
    old = setup + distances
    for lines in new, old:
        lines += ['load "add 1" every 70ms', "advance 700ms"]
    for _ in range(4):
        a, b = r.sample(list(sites), 2)
        one, other = " ".join(sites[a]), " ".join(sites[b])
        fault, plain, undo, plain_undo = r.choice(
            [
                (f"isolate {a}", f"partition {one} | others", "heal", "heal"),
                (f"cut {a} -> {b}", f"cut {one} -> {other}", "heal", "heal"),
                (f"crash {a}", f"crash {one}", f"restart {a}", f"restart {one}"),
                (
                    f"link {a} <-> {b} latency 90ms",
                    f"link {one} <-> {other} latency 90ms",
                    f"link {a} <-> {b} ok",
                    f"link {one} <-> {other} ok",
                ),
            ]
        )
        wait = f"advance {r.randint(50, 600)}ms"
        new += [fault, wait, undo, wait]
        old += [plain, wait, plain_undo, *distances, wait]
    return "\n".join(new) + "\n", "\n".join(old) + "\n"


def what_happened(events):
    numbers = "seq", "cause", "causes", "stall", "line"
    return [
        {key: value for key, value in e.items() if key not in numbers}
        for e in events[1:-1]
        if e["kind"] != "command"
    ]


@pytest.mark.slow
@pytest.mark.parametrize("seeds", [range(30), pytest.param(range(30, 200), marks=pytest.mark.long)])
def test_random_stories_have_the_events_of_link_and_cut(t, seeds):
    for seed in seeds:
        for name, text in zip(("new", "old"), story_in_two_spellings(seed), strict=True):
            t.write(f"stories/{name}{seed}.scenario", text)
    t.wavetank("run", "stories").expect(0)
    for seed in seeds:
        new, old = (trace(t, f"stories/{name}{seed}") for name in ("new", "old"))
        assert what_happened(new) == what_happened(old), seed


# ---- shapes ----


def placed(*sizes):
    ends = [0, *itertools.accumulate(sizes)]
    return f"cluster {ends[-1]}\n" + "".join(
        f"site s{i} {' '.join(f'n{k + 1}' for k in range(a, b))}\n"
        for i, (a, b) in enumerate(itertools.pairwise(ends))
    )


def combinations(t, lines, setup):
    return re.findall(r"(?m)^(?:not )?ok \d+ - (\S+)", run(t, lines, "--tap", setup=setup).out)


@pytest.mark.parametrize(
    ("sizes", "words", "count"),
    [
        ((2, 1), "partition", 1),
        ((2, 1), "cut", 3),
        ((2, 2, 1), "partition", 7),
        ((2, 2, 1), "partition leaving a majority", 6),
        ((2, 2, 1), "cut", 63),
        ((2, 2, 1), "cut leaving a majority", 36),
        ((1, 1, 1, 1), "partition", 63),
        ((1, 1, 1, 1), "partition leaving a majority", 53),
        ((3, 1, 1), "partition leaving a majority", 7),
    ],
)
def test_each_shape_cuts_other_whole_sites_apart(t, sizes, words, count):
    words = re.sub(r"^\w+", r"\g<0> between sites", words)
    names = combinations(t, f"with shape every {words}; cut $shape; heal $shape", placed(*sizes))
    assert len(names) == count
    site_of = dict(
        zip(
            (f"n{i + 1}" for i in range(sum(sizes))),
            (letter for letter, n in zip("ABCD", sizes, strict=False) for _ in range(n)),
            strict=True,
        )
    )
    for name in names:
        wanted = set()
        for a, kind, targets in re.findall(r"([A-D])([-2])([A-D]+)", name):
            wanted |= {(a, b) for b in targets} | {(b, a) for b in targets if kind == "-"}
        for kind in "partition", "heal":
            found = set()
            events = [e for e in trace(t, name) if e.get("kind") == kind]
            for a, arrow, b in (e["links"].split() for e in events):
                found |= {(a, b), (b, a)} if arrow == "<->" else {(a, b)}
            assert found == {
                (a, b) for a in site_of for b in site_of if (site_of[a], site_of[b]) in wanted
            }


@pytest.mark.parametrize(
    ("setup", "words", "mistake"),
    [
        (placed(2, 2), "partition between sites leaving a majority", "no cut between these sites"),
        (
            "cluster 4\nlearner n5\nsite a n1 n2\nsite b n3 n4 n5\n",
            "partition between sites leaving a majority",
            "no cut between these sites",
        ),
        (placed(1, 1, 1, 1), "cut between sites", "4 sites have too many shapes"),
        (placed(1, 1, 1, 1, 1), "partition between sites", "5 sites have too many shapes"),
        ("cluster 3\n", "partition between sites", "needs at least two sites"),
    ],
)
def test_shapes_that_are_refused(t, setup, words, mistake):
    run(t, f"with shape every {words}; cut $shape", setup=setup).expect(2, err=mistake)


def test_the_shapes_follow_a_placement_that_varies(t):
    setup = (
        "cluster 5\nwith fifth east west third\nsite east n1 n2\nsite west n3 n4\nsite $fifth n5\n"
    )
    names = combinations(t, "with shape every partition between sites; cut $shape", setup)
    assert [name.split(",")[0] for name in names] == [
        "x@fifth=east",
        "x@fifth=west",
        *7 * ["x@fifth=third"],
    ]


def test_the_report_and_the_picture_name_the_sites(t):
    failed = run(
        t,
        "with shape every partition between sites; elect east; "
        'load "add 1" every 200ms; advance 1s; cut $shape; advance 9s; '
        "expect outage at most 6s",
        "--measure",
    )
    assert "cut east <-> west tie\n  cut west <-> tie" in failed.expect(1).out + failed.err
    texts = {e.text for e in ET.fromstring(t.read("out/measures/x.svg")).iter() if e.text}
    assert {"east", "west", "tie"} <= texts and not {"A", "L", "a"} & texts
