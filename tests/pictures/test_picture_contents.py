"""What pictures show: causes of a failure, partitions, logs, timelines, slides and papers."""

import json
import os
import re

import pytest
from harness import ROOT, check, needs_bugs
from svg_checks import SVG, letters, look_at, pictures, words_of

FIGURE = "log/figure_3_7_old_entry_is_not_committed"


def run_catalogue(t, options, *names):
    paths = [os.path.join(ROOT, "scenarios", name) for name in names]
    paths = [path if os.path.isdir(path) else path + ".scenario" for path in paths]
    t.wavetank("run", "-q", *options.split(), *paths).expect(0)


def run_text(t, options, text, code=0):
    t.scenario("a.scenario", text)
    t.wavetank("run", "-q", *options.split(), "a.scenario").expect(code)


def load(t, name):
    path = t.path(f"out/{name}.svg")
    return look_at([path])[path]


def having(element, css):
    return [x for x in element.iter() if css in x.get("class", "").split()]


def texts(element):
    return ["".join(x.itertext()) for x in element.iter(SVG + "text")]


def says(t, name, *parts):
    words = words_of(t.path(f"out/{name}.svg"))
    for part in parts:
        check(part in words, f"{name} lacks {part!r}: {words}")
    return words


def span(rect):
    return float(rect.get("x")), float(rect.get("x")) + float(rect.get("width"))


def rows(root, server):
    return [g for g in root.iter(SVG + "g") if g.get("data-node") == server]


def test_the_leaders_crash_stays_strong_and_a_bystanders_is_pale(t):
    needs_bugs(t)  # without a broken rule, nothing is pale
    text = "cluster 7\nbug reply_before_durable\n"
    text += "preset elected n1\ncrash n7\ncrash n1\nelect n2\n"
    text += "expect n2 term 2\n"
    run_text(t, "--svg", text)
    check(not having(load(t, "svg/a_1"), "pale"), "a run that passed has pale parts")
    run_text(t, "--svg", text + 'hold disk n3 n4 n5\npropose n2 "add 1"\nsettle\n', 1)
    root = load(t, "svg/a_1")
    for server, pale in ("n1", False), ("n7", True), ("n3", False), ("n6", True):
        check(bool(having(rows(root, server)[0], "pale")) == pale, server)
    says(t, "svg/a_1", "elected by", "quorum", "✓ n2 term 2")
    t.wavetank("render", "--all", "out/json").expect(0)
    check(not having(load(t, "svg/a_1"), "pale"), "--all leaves pale parts")


def test_heartbeats_before_the_cause_are_pale(t):
    needs_bugs(t)
    text = "cluster 3\nbug reply_before_durable\n"
    text += "preset elected n1\nadvance 1s\ncrash n1\nelect n2\n"
    text += 'hold disk n3\npropose n2 "add 1"\nsettle\n'
    run_text(t, "--svg", text, 1)
    root = load(t, "svg/a_1")
    folds = {words for words in texts(root) if "heartbeats" in words}
    pale = {words for g in having(root, "pale") for words in texts(g)}
    check(folds and folds <= pale and "crash" not in pale, f"{folds} {pale}")


@pytest.mark.slow
def test_every_planted_bug_shows_both_facts_or_why_it_waits(t):
    needs_bugs(t)
    run_catalogue(t, "--svg --logs", "bugs")
    files = os.listdir(t.path("out/svg/bugs"))
    for trace in os.listdir(t.path("out/json/bugs")):
        name = trace.split(".")[0]
        drawn = "".join(t.read("out/svg/bugs/" + f) for f in files if f.rsplit("_", 1)[0] == name)
        on_lifelines = "".join(line for line in drawn.splitlines() if "data-node" in line)
        facts = sorted(re.findall(r'class="z"[^>]*>(\d)', on_lifelines))
        has_failed = re.search(r">Request \S+ to \w+ returned", drawn)
        heading = "Why it failed" if has_failed else "Why it waits"
        check(facts == ["1", "2"] if "Violated" in drawn else heading in drawn, name)
    says(t, "svg/bugs/leader_drops_0", "Before the first section", "elected by n1 n2")
    says(t, "svg/bugs/pre_vote_clears_vote_2", "from n2", "(section 1)")
    says(t, "svg/bugs/prev_term_ignored_1", "prev 2@2", "appends 3@3")
    check(len(having(load(t, "svg/bugs/prev_term_ignored_1"), "proof")) == 3, "evidence")
    check(len(having(load(t, "logs/bugs/commit_old_term"), "proof")) == 1, "evidence in the strip")
    for name, cause in (
        ("reply_before_durable_1", "isolate n3"),
        ("reply_before_durable_1", "disk held"),
        ("snapshot_rolls_back_1", "isolate n3"),
        ("no_noop_2", "elect n2"),
        ("commit_old_term_4", "drop all"),
        ("probe_stuck_2", "installed"),
        ("sole_voter_keeps_term_1", "step_down n1"),
        ("pre_vote_clears_vote_2", "forgets its vote"),
    ):
        root = load(t, "svg/bugs/" + name)
        check(
            cause in texts(root) and all(cause not in texts(g) for g in having(root, "pale")), cause
        )
    write, read = having(load(t, "svg/bugs/read_before_own_term_2"), "op")
    check(span(write)[1] < span(read)[0], "the stale read does not begin after the write")


def test_a_stuck_run_says_why_even_in_its_preparation(t):
    run_text(
        t,
        "--svg",
        'cluster 3\nsection "a"\ncrash n2\ncrash n3\nprepare "b"\nawait leader within 2s\n',
        1,
    )
    check("down" in says(t, "svg/a_2", "Why it waits").split("Why it waits")[1][:200], "no reason")


def test_frames_and_signs_show_the_cuts_of_earlier_sections(t):
    for cut, caption, groups, signs in (
        ("partition n1 n2 | n3 n4", "n1 n2 | n3 n4", ["n1 n2", "n3 n4"], 0),
        ("isolate n2", "n1 n3 n4 | n2", ["n1 n3 n4", "n2"], 0),
        ("cut n3 -> n1", "n3 → n1", [], 2),
        ("isolate n4\ncut n1 <-> n2", "n1 n2 n3 | n4, n1 ↔ n2", ["n1 n2 n3", "n4"], 2),
    ):
        run_text(t, "--svg", f'cluster 4\nprepare "a"\n{cut}\nsection "b"\nexpect no leader\n')
        root = load(t, "svg/a_2")
        says(t, "svg/a_2", "still cut " + caption)
        framed = [
            " ".join(n.text for n in having(root, "n") if left < float(n.get("x")) < right)
            for left, right in map(span, having(root, "cut"))
        ]
        check(framed == groups and len(having(root, "sign")) == signs, f"{cut}: {framed}")


def test_a_configuration_is_shown_once(t):
    run_text(t, "--svg", "cluster 4\npreset elected n1\nremove n4\nsettle\n")
    check(says(t, "svg/a_1").count("members n1 n2 n3") == 1, says(t, "svg/a_1"))


def test_the_strip_reads_like_figure_8_of_the_paper(t):
    run_catalogue(t, "--logs", FIGURE)
    root = load(t, "logs/" + FIGURE)
    check(float(root.get("width")) <= 1000 and float(root.get("height")) <= 600, root.attrib)
    cells = [
        (" ".join(texts(g)), len(having(g, "new")), len(having(g, "act"))) for g in rows(root, "s1")
    ]
    check(
        cells
        == [
            ("T1 T2 leader T2", 1, 0),
            ("T1 T2 down T2", 0, 0),
            ("T1 T2 T4 leader T4", 1, 0),
            ("T1 T3 T5 T5", 2, 1),
        ],
        cells,
    )


def test_overviews_of_a_long_run_stay_small(t):
    run_text(
        t,
        "--logs --timeline",
        'cluster 3\npreset elected n1\nisolate n3\nrepeat 300\npropose n1 "add 1"\n'
        "advance 60ms\nend\nadvance 1s\nsnapshot n1\nsettle\ncrash n2\nadvance 5s\n",
    )
    load(t, "logs/a")
    says(t, "logs/a", "snapshot T1", "301", "…", "cut n1 n2 | n3")
    root = load(t, "timeline/a")
    lanes = [texts(rows(root, server)[0]) for server in ("n1", "n2", "n3")]
    check(lanes == [["n1", "leader T1", "301"], ["n2", "down"], ["n3", "1"]], lanes)
    says(t, "timeline/a", "n1 n2 | n3", "20s", "commit index 0–301")
    check(len(t.read("out/timeline/a.svg")) < 20000, "the timeline grows with the run")


def test_overviews_of_a_recording_invent_no_state(t):
    lines = [
        {"format": "wavetank-trace/1", "nodes": ["a", "b"]},
        {"seq": 1, "at_us": 0, "kind": "role", "node": "a", "from": "candidate", "to": "leader"},
        {"seq": 2, "at_us": 9000000, "kind": "crash", "node": "a"},
    ]
    t.write("r.trace.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
    t.wavetank("render", "--logs", "--timeline", "r.trace.jsonl").expect(0)
    check(texts(rows(load(t, "timeline/r"), "b")[0]) == ["b", "unknown"], says(t, "timeline/r"))
    check(texts(rows(load(t, "logs/r"), "b")[0]) == ["T?"], says(t, "logs/r"))


@pytest.mark.slow
def test_slides_and_papers_have_large_text(t):
    needs_bugs(t)
    names = [
        FIGURE,
        "log/figure_3_6",
        "elections/sixty_four_nodes",
        "membership/joint_needs_both_majorities",
        "bugs/late_read_index",
        "bugs/probe_stuck",
        "bugs/snapshot_rolls_back",
    ]
    for medium, width_pt, least_pt in ("slide", 960, 18), ("paper", 85 / 25.4 * 72, 7):
        run_catalogue(t, f"--svg --logs --timeline --for {medium}", *names)
        paths = [path for path in pictures(t.path("out")) if path.endswith(".svg")]
        for path, root in look_at(paths, compact=True).items():
            _, _, width, height = map(float, root.get("viewBox").split())
            size = min(piece[0] for x in root.iter(SVG + "text") for piece in letters(x, True))
            check(size * width_pt / width >= least_pt, f"{path}: {size} px of {width}")
            check(
                width * 9 == height * 16 if medium == "slide" else root.get("width") == "85mm", path
            )


def test_a_message_from_the_previous_page_names_its_sender(t):
    run_catalogue(t, "--for paper", "commands/twenty_commands_while_time_flows")
    says(t, "svg/commands/twenty_commands_while_time_flows_2-2", "(from n")


def test_a_wrong_medium_is_refused(t):
    for command in "run", "render":
        t.wavetank(command, "--for", "poster", "x").expect(2, err="slide or paper")
    t.wavetank("render", "--for", "slide", "--width", "500", "x").expect(2, err="--width")
