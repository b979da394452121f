"""PlantUML's own jar and Mermaid's own parser read our diagrams, and show what people wrote
letter by letter.  Each test is left out where its tool is missing."""
import json
import os
import re
import shutil
import subprocess
import xml.etree.ElementTree as xml

from harness import ROOT, Skipped, check, main, test

JAR = os.environ.get("WAVETANK_PLANTUML_JAR") or "/usr/share/plantuml/plantuml.jar"
MERMAID = os.path.join(ROOT, "build-mermaid/package/dist/mermaid.esm.min.mjs")

HOSTILE = [
    "<b>bold</b> <script>alert(1)</script> <br/> <&key> <U+0041> <size:40>x</size>",
    "**a** //b// __c__ ~~d~~ --e-- \"\"f\"\" [[http://x.y z]] {{g}} ^^h^^",
    "$x $$y$$ %date% %%{init: {}}%% %n &amp; &#65; #65; #lt; \\n \\\\ /' no comment '/",
    "end note", "end", "@enduml", "== a ruler ==", "* a list", "# a list", "|= a table |",
    "'a comment", "!include x", "; n1 ->> n2 : forged", "a : b", "note over n1 : x", "---", "...",
    "participant n9", "ends in \\", "", " ", "\u20ac \u00e9 \U0001f30a \u2028 n1",
]


def quoted(text):
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"') + '"'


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


@test
def they_show_standing_partitions_leaders_and_expectations(t):
    for text in both_dialects(t, 'cluster 3\nsection "A"\nelect n1\nisolate n1\nsection "B"\n'
                              "elect n2\nexpect n2 leader\ncrash n1\n", 0, 2):
        places = [text.index(part) for part in (
            "\nactivate n1", "still cut: n1 | n2 n3", "quorum: n2 n3\nactivate n2", "✓ n2 leader",
            "crash\ndeactivate n1")]
        check(places == sorted(places) and "●" not in text, text)


@test
def they_mark_the_causes_of_a_failure(t):
    texts = both_dialects(t, "cluster 3\nbug vote_twice\ntimeout n1\ntimeout n2\n"
                          "deliver n2 -> n3\nsettle\n", 1, 1)
    for text in texts:
        check(text.count("①") == text.count("②") == 2 and ": ● RequestVote" in text, text)
    pale = [line for line in texts[0].splitlines() if "-[#" in line]
    check(pale and not any("●" in line for line in pale), texts[0])


@test
def they_say_why_a_run_is_stuck(t):
    for text in both_dialects(t, "cluster 3\ncrash n2 n3\ntimeout n1\nsettle until n1 leader\n", 1, 1):
        check("n2" in text.partition("Why it waits")[2], text)


@test
def plantuml_draws_them(t):
    if not os.path.exists(JAR) or not shutil.which("java"):
        raise Skipped("no PlantUML, or no java")
    t.write("scenarios/hostile.scenario", hostile_scenario())
    t.wavetank("run", "--plantuml-svg", "scenarios/hostile.scenario",
               *a_section_of_each_kind()).expect(0)
    texts = [t.path(os.path.join(folder, name)) for folder, _, names in
             os.walk(t.path("out/plantuml")) for name in names if name.endswith(".puml")]
    check(len(texts) > 8, texts)
    for text in texts:
        check(os.path.exists(text[:-len("puml")] + "svg"), f"no picture of {text}")
    picture = xml.parse(t.path("out/plantuml/hostile_1.svg"))
    shows_all([e.text or "" for e in picture.iter("{http://www.w3.org/2000/svg}text")], "PlantUML")


@test
def mermaid_reads_them(t):
    if not shutil.which("node"):
        raise Skipped("no node")
    if not os.path.exists(MERMAID):
        raise Skipped("no Mermaid: tools/test --mermaid fetches it")
    t.write("scenarios/hostile.scenario", hostile_scenario())
    r = t.wavetank("run", "--mermaid", "scenarios/hostile.scenario",
                   *a_section_of_each_kind()).expect(0)
    files = re.findall(r"^out/mermaid/.*\.mmd$", r.out, re.M)
    check(len(files) > 8 and "out/mermaid/hostile_1.mmd" in files, r.story())
    t.write("mistake.mmd", "sequenceDiagram\nn1 ->> : x\n")
    done = subprocess.run(["node", os.path.join(ROOT, "tests/mermaid/read.mjs"), MERMAID, *files,
                           "mistake.mmd"], cwd=t.folder, capture_output=True, timeout=500,
                          encoding="utf-8")
    read = [json.loads(line) for line in done.stdout.splitlines()]
    check(len(read) == len(files) + 1, done.stderr)
    check("error" in read.pop(), "Mermaid found no mistake where one is")
    for file, result in zip(files, read):
        check("error" not in result, f"{file}: {result}\n{t.read(file)}")
    shows_all(read[files.index("out/mermaid/hostile_1.mmd")]["texts"], "Mermaid")


main()
