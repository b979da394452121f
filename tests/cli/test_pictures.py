"""Pictures: what holds for each picture of the catalogue, and for traces of people who mean harm."""
import json
import os
import re
import xml.etree.ElementTree as ElementTree

import pytest
from harness import ROOT, check, golden
from svg_checks import SVG, look_at, pictures, words_of


@pytest.mark.slow
def test_all_pictures_of_the_catalogue_are_whole_and_no_text_covers_another(t):
    t.wavetank("run", "--quiet", "--svg", "--logs", "--out", "o", os.path.join(ROOT, "scenarios"))
    paths = [*pictures(t.path("o/svg")), *pictures(t.path("o/logs"))]
    check(len(paths) > 300, f"only {len(paths)} pictures")
    look_at(paths)
    t.wavetank("render", "--quiet", "--svg", "--logs", "--out", "again", "o/json").expect(0)
    for path in paths:
        other = path.replace(t.path("o"), t.path("again"))
        with open(path, "rb") as one, open(other, "rb") as two:
            check(one.read() == two.read(), f"{path} is another one when it is drawn again")


@pytest.mark.slow
@pytest.mark.long
def test_the_options_of_writers_leave_no_text_over_another_either(t):
    t.wavetank("run", "--quiet", "--out", "o", os.path.join(ROOT, "scenarios/partitions")).expect(0)
    for i, options in enumerate((["--width", "400"], ["--width", "1600"], ["--nodes", "n2,n3"],
                                 ["--events", "40..90"], ["--prepare", "--theme", "dark"])):
        t.wavetank("render", "--quiet", "--svg", "--logs", "--timeline", "--out", f"r{i}", *options, "o/json").expect(0)
        look_at(list(pictures(t.path(f"r{i}"))))


KEPT = ["partitions/partitioned_leader_steps_down", "elections/split_vote", "log/figure_3_6",
        "bugs/vote_twice", "snapshots/by_size_of_the_log", "elections/sixty_four_nodes"]


@pytest.mark.slow
def test_some_pictures_are_as_they_were(t):
    for name in KEPT:
        source = os.path.join(ROOT, "scenarios", name + ".scenario")
        t.wavetank("run", "--quiet", "--out", "o", source)
        t.wavetank("render", "--quiet", "--theme", "light", "--out", "o",
                   f"o/json/{name}.trace.jsonl").expect(0)
    for path in pictures(t.path("o/svg")):
        with open(path, encoding="utf-8") as f:
            text = re.sub("<style>.*?</style>", "", f.read())
        golden("pictures/" + os.path.basename(path), text)


def test_a_disk_that_does_not_report_is_not_one_that_is_held(t):
    t.wavetank("run", "--quiet", "--svg", "--out", "o", os.path.join(
        ROOT, "scenarios/log/leader_hears_late_of_its_disk.scenario")).expect(0)
    drawn = "".join(open(path, encoding="utf-8").read() for path in pictures(t.path("o/svg")))
    for words in ("disk held", "disk does not report", "hears of its disk"):
        check(words in drawn, f"no picture says '{words}'")


def test_the_manual_shows_a_partition_and_an_election(t):
    path = os.path.join(ROOT, "docs/partition.svg")  # tests/tour/test_images.py keeps it current
    look_at([path])
    words = words_of(path)
    check("cut n1 | n2 n3" in words and "elected by n2 n3" in words, words)


# What repeats itself is told in one line, and what does not is drawn.
TOLD = {
    "elections/heartbeat_slower_than_the_timeout_3": ["T4", "elected by", "8 more elections, up to T12: commits 3–12"],
    "bugs/pre_vote_never_learns_1": ["pre-candidate T1", "pre-vote denied", "n1: 42 more × PreVote, refused by n2, no answer from n3"],
    "partitions/flapping_link_2-2": ["2 times more, with different answers (3 … 6): commits 4–7"],
    "commands/twenty_commands_while_time_flows_2-3": ["client told: 40"],
    "commands/sessions_expire_by_the_log_1": ["client told: 4", "client told ×6: 6 … 11"],
    "partitions/half_cut_with_pre_vote_alone_1": ["n1: 4 heartbeats, no answer from n2 n3"],
    "log/reply_waits_for_its_own_entry_3": ["ok → n3 cut"],
    "elections/equal_timeouts_collide_1": ["candidate T3 election timeout again candidate T3 election timeout again"],
    "commands/disabled_until_mended_3": ["T5→T10 votes n3", "RequestVote ×5 T6–T10 last 3@1"],
    "membership/learner_behind_is_not_promoted_1": ["client asks ×10: add 1 AppendEntries → n4 cut "
                                                    "settle AppendEntries ×10"],
    "bugs/rolls_back_committed_2": ["n3 had committed up to 2@1  (section 1)"],
    "applications/bank_through_a_crash_and_a_partition_3": ["propose n2 \"transfer bob alice 30\" as lost"],
    "log/late_answer_lowers_nothing_2": ["deliver n2 -> n1 AppendEntries Reply"],
    "membership/cluster_grows_from_one_2": ["not a member not a member", "dark corner: members"],
    "snapshots/chunks_3": ["has 200 bytes ignored duplicate"],
    "bugs/change_before_own_term_3": ["AppendEntries cut while held (from n2)"],
    "partitions/leader_hears_nobody_4": ["elected by n2 n3", "still cut"],
}


def drawn(t, text):
    """The words of the picture of a scenario with one section, and its text."""
    t.scenario("a.scenario", text)
    t.wavetank("run", "--quiet", "--svg", "--out", "o", "a.scenario").expect(0)
    look_at([t.path("o/svg/a_1.svg")])
    return words_of(t.path("o/svg/a_1.svg")), t.read("o/svg/a_1.svg")


def test_of_many_nodes_those_that_are_cut_off_stand_apart(t):
    words, _ = drawn(t, "cluster 64\npreset elected n7\npartition n1 n2 n3 n4 n5 n6 n7 n8 | others\n"
                        "propose n7 \"add 1\"\nsettle\n")
    for told in ("n1…n8 ×7", "n9…n64 ×56", "cut n1–n8 | n9–n64", "AppendEntries → n9–n64 cut"):
        check(told in words, f"{told!r} is not told:\n{words}")
    alone = "".join(f"isolate n{n}\nheartbeat n1\nsettle\nheal\n" for n in range(2, 13))
    _, picture = drawn(t, "cluster 12\nelect n1\n" + alone)
    check('class="cut"' not in picture, "11 nodes are shaded because one of them is cut off")


def test_a_command_that_cannot_be_carried_out_ends_the_picture(t):
    t.scenario("a.scenario", "cluster 3\nsection \"Nothing is in flight\"\n  deliver n1 -> n2\n")
    t.wavetank("run", "--quiet", "--svg", "--mermaid", "--out", "o", "a.scenario").expect(1)
    look_at([t.path("o/svg/a_1.svg")])
    why = "line 4: no message n1 -> n2 is in flight"
    check("deliver n1 -> n2 The scenario ends here " + why in words_of(t.path("o/svg/a_1.svg")),
          words_of(t.path("o/svg/a_1.svg")))
    check(f"note over n1, n3 : The scenario ends here<br/>{why}" in t.read("o/mermaid/a_1.mmd"), t.read("o/mermaid/a_1.mmd"))


def test_only_what_is_held_is_told_to_be(t):
    words, _ = drawn(t, "cluster 3\npreset elected n1\nhold n1 -> n2\npropose n1 \"add 1\"\n")
    check("AppendEntries → n2 held" in words and "AppendEntries → n3 in flight" in words, words)


def test_long_names_and_titles_become_small_before_they_are_cut(t):
    names = ["frankfurt-db-01", "frankfurt-db-02", "dublin-db-01", "dublin-db-02", "stockholm-witness"]
    title = "A title that says in so many words what the picture is about that it hardly fits above it"
    words, _ = drawn(t, f'scenario "{title}"\ncluster {" ".join(names)}\nelect {names[0]}\n')
    for told in names + [title]:
        check(told in words, f"{told!r} is not told:\n{words}")


def test_a_cut_link_ends_at_its_nodes_whatever_they_are_called(t):
    nodes = ["db-1", "db-2", "db-3", "db-4"]
    drawn(t, f"cluster {' '.join(nodes)}\npreset elected db-1\nisolate db-4\ncut db-2 -> db-3\nheartbeat db-1\nsettle\n")
    root = ElementTree.parse(t.path("o/svg/a_1.svg")).getroot()
    at = {x.text: float(x.get("x")) for x in root.iter(SVG + "text")}
    check([at["db-2"], at["db-3"]] == [at["cannot send to db-3"], at["cannot hear db-2"]], at)
    check(at["db-3"] < at["cut  db-4 | db-1 db-2 db-3"] < at["db-4"] - 9, "its words stand on a lifeline")


def test_words_that_belong_together_share_a_line(t):
    drawn(t, "cluster 9\npreset elected n1\npropose n1 \"add 1\"\nisolate n9\nsettle\n")
    root = ElementTree.parse(t.path("o/svg/a_1.svg")).getroot()
    lines = ["".join(x.itertext()) for x in root.iter(SVG + "text")]
    for line in "client asks:", "add 1", "→ n9 cut":
        check(line in lines, f"{line!r} has no line of its own: {lines}")


@pytest.mark.slow
def test_what_repeats_itself_is_told_once(t):
    for name, told in TOLD.items():
        scenario = name.rsplit("_", 1)[0]
        t.wavetank("run", "--quiet", "--svg", "--out", "o", os.path.join(ROOT, "scenarios", scenario + ".scenario"))
        words = words_of(t.path(f"o/svg/{name}.svg"))
        for text in told:
            check(" ".join(text.split()) in words, f"{name} does not say {text!r}:\n{words}")


STORY = """cluster 3
section "n1 is elected"
  elect n1
  propose n1 "add 1"
  settle
"""
HOSTILE = '</text><script>alert(1)</script><!-- &amp; "\' ]]> \u202e\u2066 \u0001\u007f \ufffe 漢字 🌊 '


def test_texts_of_a_trace_are_never_markup(t):
    t.scenario("scenarios/s.scenario", STORY)
    t.wavetank("run", "--out", "o", "scenarios").expect(0)
    hostile = HOSTILE + "long " * 2000
    lines = [json.loads(line) for line in t.lines("o/json/s.trace.jsonl")]
    lines[0]["title"] = hostile
    for e in lines:
        for field in ("title", "text", "command", "answer", "why"):
            if field in e and "seq" in e:
                e[field] = hostile
        e.pop("digest", None) if "result" not in e else None
    t.write("hostile.trace.jsonl", "".join(json.dumps(e) + "\n" for e in lines))
    t.wavetank("render", "--svg", "--logs", "--timeline", "--out", "h", "hostile.trace.jsonl").expect(0)
    t.wavetank("render", "--summary", "--out", "h", "hostile.trace.jsonl").expect(0)
    roots = look_at(list(pictures(t.path("h"))))
    for root in roots.values():
        check("<script>" in root.get("aria-label"), "the title is lost")
        check("\u202e" not in ElementTree.tostring(root, "unicode"), "a text turns its neighbours")


def test_a_long_run_has_pages_and_no_end_of_memory(t):
    t.scenario("scenarios/long.scenario", """cluster 3
section "Much"
  elect n1
  repeat 200
    propose n1 "add 1"
    timeout n2
    settle
    timeout n1
    settle
  end
""")
    t.wavetank("run", "--quiet", "--svg", "--out", "o", "scenarios").expect(0)
    paths = list(pictures(t.path("o/svg")))
    look_at(paths)
    for path in paths:
        check(os.path.getsize(path) < 200000, f"{path} is too large for a page")


def test_each_page_says_which_events_it_shows(t):
    t.wavetank("run", "--quiet", "--svg", "--out", "o", os.path.join(
        ROOT, "scenarios/applications/queue_each_server_killed_in_turn.scenario")).expect(0)
    words = " ".join(map(words_of, pictures(t.path("o/svg"))))
    shown = sorted(tuple(map(int, x)) for x in re.findall(r"page (\d) of 4 · events (\d+)–(\d+)", words))
    check(len(shown) == 4 and shown[0][1] == 1, shown)
    check(all(b[1] == a[2] + 1 for a, b in zip(shown, shown[1:])), shown)


def test_a_section_and_a_node_that_are_not_there_are_mistakes(t):
    t.scenario("scenarios/s.scenario", STORY)
    t.wavetank("run", "--out", "o", "scenarios").expect(0)
    trace = "o/json/s.trace.jsonl"
    t.wavetank("render", "--section", "3", trace).expect(
        2, err=["has no such section", "its last section is 1"])
    t.wavetank("render", "--events", "900..", trace).expect(
        2, err=["has no such events", "its last event is "])
    t.wavetank("render", "--nodes", "n1,n8", trace).expect(2, err=["no node 'n8'", "it has n1, n2, n3"])
    t.wavetank("render", "--events", "7", trace).expect(2, err="'7' is no range")
    t.wavetank("render", "--theme", "pink", trace).expect(2, err="light, dark or auto")


def test_png_needs_a_program_that_is_named_when_it_is_missing(t):
    t.scenario("scenarios/s.scenario", STORY)
    t.wavetank("run", "--out", "o", "scenarios").expect(0)
    t.wavetank("render", "--png", "--out", "o", "o/json", env={"PATH": t.folder}).expect(
        4, err="apt-get install librsvg2-bin", out="o/svg/s_1.svg", not_out="png")
    t.write("rsvg-convert", '#!/bin/sh\necho "$*" >"$3"\n')
    os.chmod(t.path("rsvg-convert"), 0o755)
    r = t.wavetank("render", "--png", "--out", "o", "o/json", env={"PATH": t.folder}).expect(0)
    check(r.out == "o/png/s_1.png\n", r.story())
    with open(t.path("o/png/s_1.png"), "rb") as file:
        check(b"o/svg/s_1.svg" in file.read(), "it did not get the SVG")


def test_png_is_drawn_for_the_longest_names(t):
    names = ["ä" * 118 + "a", "ö" + "ä" * 117 + "a"]  # they differ only at the start
    t.write("rsvg-convert", '#!/bin/sh\necho "$*" >"$3"\n')
    os.chmod(t.path("rsvg-convert"), 0o755)
    paths = [t.write(f"{name}.scenario", STORY) for name in names]
    t.wavetank("run", "--png", *paths, env={"PATH": t.folder}).expect(0)
    for name in names:
        with open(t.path(f"out/png/{name}_1.png"), encoding="utf-8", errors="replace") as file:
            drawn = file.read()
        check(f"out/svg/{name}_1.svg" in drawn, drawn)
    check(len(os.listdir(t.path("out/png"))) == 2, os.listdir(t.path("out/png")))


def test_png_of_one_section_leaves_those_of_the_others(t):
    t.scenario("scenarios/s.scenario", STORY + 'section "More"\n  heartbeat n1\n  settle\n')
    t.write("rsvg-convert", '#!/bin/sh\necho "$*" >"$3"\n')
    os.chmod(t.path("rsvg-convert"), 0o755)
    t.wavetank("run", "--png", "--out", "o", "scenarios", env={"PATH": t.folder}).expect(0)
    drawn = sorted(os.listdir(t.path("o/png")))
    check(len(drawn) > 1, drawn)
    t.wavetank("render", "--png", "--section", "2", "--out", "o", "o/json",
               env={"PATH": t.folder}).expect(0)
    check(sorted(os.listdir(t.path("o/png"))) == drawn, os.listdir(t.path("o/png")))
