"""PlantUML's own jar and Mermaid's own parser read our diagrams, and show what people wrote
letter by letter.  Each test is left out where its tool is missing."""
import os
import re
import xml.etree.ElementTree as xml

import pytest
from harness import ROOT, check
from real_parsers import missing_mermaid, missing_plantuml, read_by_mermaid

HOSTILE = [
    "<b>bold</b> <script>alert(1)</script> <br/> <&key> <U+0041> <size:40>x</size>",
    "**a** //b// __c__ ~~d~~ --e-- \"\"f\"\" [[http://x.y z]] {{g}} ^^h^^",
    "$x $$y$$ %date% %%{init: {}}%% %n &amp; &#65; #65; #lt; \\n \\\\ /' no comment '/",
    "end note", "end", "@enduml", "== a ruler ==", "* a list", "# a list", "|= a table |",
    "'a comment", "!include x", "; n1 ->> n2 : forged", "a : b", "note over n1 : x", "---", "...",
    "``` $beside %version()", "participant n9", "ends in \\", "", " ", "\u20ac \u00e9 \U0001f30a \u2028 n1",
]


def quoted(text):
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"') + '"'


def long_scenario():
    """Each round differs from the others, so none is folded."""
    return "cluster 5\nelect n1\nisolate n5\n" + 'propose n1 "add 1"\nsettle\n' * 24


def hostile_scenario():
    notes = "".join(f"  note {quoted(text)}\n" for text in HOSTILE)
    return (f"scenario {quoted(' '.join(HOSTILE[:3]))}\ncluster 3\n"
            f"section {quoted(HOSTILE[1])}\n{notes}  elect n1\n  propose n1 \"add 5\"\n  settle\n")


def squeezed(text):
    """Blanks and line breaks are the diagram's own."""
    return re.sub(r"\s", "", text)


def shows_all(texts, dialect):
    shown = squeezed("".join(texts))
    for text in HOSTILE:
        check(squeezed(text) in shown, f"{dialect} does not show {text!r}:\n{shown}")


def a_section_of_each_kind():
    """Of the catalogue: partitions, crashes, snapshots, other members, much time."""
    folder = os.path.join(ROOT, "scenarios")
    return [os.path.join(folder, name) for name in (
        "partitions/partitioned_leader_steps_down.scenario",
        "log/full_disk_stops_the_server.scenario",
        "elections/heartbeats_prevent_elections.scenario",
        "bugs/vote_twice.scenario",
        "snapshots/chunks.scenario")]


def both_dialects(t, text, code, section):
    t.scenario("a.scenario", text)
    t.wavetank("run", "--plantuml", "--mermaid", "a.scenario").expect(code)
    return t.read(f"out/plantuml/a_{section}.puml"), t.read(f"out/mermaid/a_{section}.mmd")


def in_order(text, *parts):
    at = 0
    for part in parts:
        at = text.find(part, at)
        check(at >= 0, f"no {part!r} at its place in\n{text}")


def test_they_show_standing_partitions_leaders_and_expectations(t):
    plantuml, mermaid = both_dialects(t, 'cluster 3\nsection "A"\nelect n1\nisolate n1\nsection "B"\n'
                                      "elect n2\nexpect n2 leader\nheal\ncrash n1\n", 0, 2)
    in_order(plantuml, 'leader T1" as n1 #8FDBA3', "__**1@1**__", "(1@1)", "group #FFF8F8 cut [n1 | n2 n3]",
             " ms ...", "hnote over n2 #FFD970 : candidate T2", "n2 -[#7B3FB5]> n3 : RequestVote T2",
             "#8FDBA3 : leader T2", "appends 2@2", "commits 1–2", "#E6F6EA : ✓ n2 leader",
             "\nend\n== ", "healed  all", "crash", "__**2@2**__")
    in_order(mermaid, "activate n1", "n1 leads T1", "log of n1: 1@1<br/>logs of n2 n3: (1@1)", "\nrect ",
             "still cut  n1 | n2 n3", "candidate T2", "leader T2", "appends 2@2", "commits 1–2", "✓ n2 leader",
             "healed  all", "crash", "\nend\n", "log of n2: 1@1 2@2")
    check("●" not in mermaid and "gray" not in plantuml, "a run that passed has causes")


def test_they_mark_the_causes_of_a_failure(t):
    plantuml, mermaid = both_dialects(t, "cluster 3\nbug vote_twice\ntimeout n1\ntimeout n2\n"
                                      "deliver n2 -> n3\nsettle\n", 1, 1)
    for text in plantuml, mermaid:
        check(text.count("①") == text.count("②") == 2 and "The risk" in text, text)
    pale = ["#AAB6C3" in line for line in plantuml.splitlines() if " -[#" in line]
    marked = ["●" in line for line in mermaid.splitlines() if re.search(" --?(>>|x) ", line)]
    check(any(pale) and any(marked) and pale == [not x for x in marked], plantuml + mermaid)


def test_a_repetition_is_one_loop(t):
    start = 'cluster 3\npreset elected n1\nheartbeat n1\nsettle\nsection "A"\n'
    for script, label in (
        ("advance 520ms\n", "loop n1: 10 heartbeats, all acknowledged, every 50 ms\n"),
        ("repeat 6\nheartbeat n1\nsettle\nend\n", "loop once, then the same 5 times more, every 50 ms\n"),
    ):
        for text in both_dialects(t, start + script, 0, 2):
            in_order(text.replace("<br/>", " "), label, "n2 : heartbeat T1", "n1 : ok match 1", "\nend\n")
            check(text.count(": heartbeat T1") == 2, text)


def test_loops_that_overlap_in_time_say_so(t):
    for text in both_dialects(t, 'cluster 3\nelect n1\nisolate n1\nelect n2\nsection "A"\nadvance 1s\n', 0, 2):
        loops = re.findall(r"^ *loop .*", text, re.M)
        check(["meanwhile" in loop for loop in loops] == [False, True], text)


def test_a_message_that_outlives_its_senders_role_says_so(t):
    for text in both_dialects(t, 'cluster 2\npreset elected n1\npropose n1 "add 1"\n'
                              "step_down n1\nsettle\n", 0, 1):
        in_order(text, "step_down n1", "follower T1", "AppendEntries T1 +2@1, sent earlier", "ok match 2")
        check(text.count("sent earlier") == 1, text)


def test_they_say_why_a_run_is_stuck(t):
    for text in both_dialects(t, "cluster 3\ncrash n2 n3\ntimeout n1\nsettle until n1 leader\n", 1, 1):
        check("n2" in text.partition("Why it waits")[2], text)


@pytest.mark.slow
@pytest.mark.long
def test_plantuml_draws_them(t):
    if missing_plantuml():
        pytest.skip(missing_plantuml())
    t.write("scenarios/hostile.scenario", hostile_scenario())
    t.scenario("scenarios/long.scenario", long_scenario())
    t.wavetank("run", "--plantuml-svg", "scenarios/hostile.scenario", "scenarios/long.scenario",
               *a_section_of_each_kind()).expect(0)
    texts = [t.path(os.path.join(folder, name)) for folder, _, names in
             os.walk(t.path("out/plantuml")) for name in names if name.endswith(".puml")]
    check(len(texts) > 8, texts)
    for text in texts:
        check(os.path.exists(text[:-len("puml")] + "svg"), f"no picture of {text}")
    pages = [xml.parse(t.path(f"out/plantuml/long_1{page}.svg")).getroot() for page in ("", "-2")]
    for page in pages:
        words = "".join(page.itertext())
        check(float(page.get("viewBox").split()[3]) <= 4096, page.attrib)
        check("leader T1" in words and "n1 n2 n3 n4 | n5" in words, words)
    picture = xml.parse(t.path("out/plantuml/hostile_1.svg"))
    shows_all([e.text or "" for e in picture.iter("{http://www.w3.org/2000/svg}text")], "PlantUML")


@pytest.mark.slow
def test_mermaid_reads_them(t):
    if missing_mermaid():
        pytest.skip(missing_mermaid())
    t.write("scenarios/hostile.scenario", hostile_scenario())
    r = t.wavetank("run", "--mermaid", "scenarios/hostile.scenario",
                   *a_section_of_each_kind()).expect(0)
    files = re.findall(r"^out/mermaid/.*\.mmd$", r.out, re.M)
    check(len(files) > 8 and "out/mermaid/hostile_1.mmd" in files, r.story())
    t.write("mistake.mmd", "sequenceDiagram\nn1 ->> : x\n")
    read = list(read_by_mermaid([t.path(x) for x in (*files, "mistake.mmd")]).values())
    check("error" in read.pop(), "Mermaid found no mistake where one is")
    for file, result in zip(files, read):
        check("error" not in result, f"{file}: {result}\n{t.read(file)}")
    shows_all(read[files.index("out/mermaid/hostile_1.mmd")]["texts"], "Mermaid")
