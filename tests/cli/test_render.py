"""`wavetank render`: where diagrams go, and what is said when they cannot be drawn.

The tests have a java of their own, a script, so that they need none."""
import os
import shutil
import stat

from harness import check

STORY = """cluster 3
section "n1 is elected"
  timeout n1
  settle
section "and works"
  propose n1 "add 1" as one
  settle
  expect one ok
"""

# Draws every text; the one that is named like $BROKEN it does not understand, and for $TORN there
# is no room.
JAVA = """#!/bin/sh
echo "$*" >>"$CALLS"
[ -z "$FAIL" ] || { echo "Fontconfig head is null" >&2; exit 1; }
for f in "$@"; do
  case $f in
  *"$BROKEN") echo "Error line 3 in file: $f" >&2; exit 200 ;;
  *"$TORN") echo "<svg>half a pict" >"${f%.puml}.svg" ;;
  *.puml) echo "<svg>a picture of $(grep -c . "$f") lines</svg>" >"${f%.puml}.svg"
    [ -z "$PAGES" ] || echo "<svg>a second page</svg>" >"${f%.puml}_001.svg" ;;
  esac
done
"""


def prepare(t, **env):
    """A trace, and what stands for java and the jar."""
    t.scenario("scenarios/deep/story.scenario", STORY)
    t.wavetank("run", "--out", "o", "scenarios").expect(0)
    t.write("jdk/bin/java", JAVA)
    os.chmod(t.path("jdk/bin/java"), stat.S_IRWXU)
    t.write("plantuml.jar", "no jar")
    return {"JAVA_HOME": t.path("jdk"), "WAVETANK_PLANTUML_JAR": t.path("plantuml.jar"),
            "CALLS": t.path("calls"), "BROKEN": "nothing", "TORN": "nothing", **env}


TRACE = "o/json/deep/story.trace.jsonl"


def test_texts_are_written_and_their_paths_printed(t):
    prepare(t)
    no_java = {"PATH": t.folder, "JAVA_HOME": None}
    r = t.wavetank("render", "--out", "o", TRACE, env=no_java).expect(0)
    check(r.out == "o/svg/deep/story_1.svg\no/svg/deep/story_2.svg\n", r.story())
    r = t.wavetank("render", "--plantuml", "--out", "o", TRACE, env=no_java).expect(0)
    check(r.out == "o/plantuml/deep/story_1.puml\no/plantuml/deep/story_2.puml\n", r.story())
    r = t.wavetank("render", "--mermaid", "--out", "p", TRACE, env=no_java).expect(0)
    check(r.out == "p/mermaid/deep/story_1.mmd\np/mermaid/deep/story_2.mmd\n", r.story())
    check(os.listdir(t.path("p")) == ["mermaid"], "more than was asked for")
    t.wavetank("render", "--quiet", TRACE).expect(0, not_out="story")
    t.wavetank("render").expect(2, err="name a scenario, a trace")


def test_an_arrow_for_what_arrives_and_a_cross_for_what_does_not(t):
    t.scenario("cut.scenario", "cluster 3\nelect n1\nsection \"n3 is cut off\"\n"
               "  partition n3 | n1 n2\n  heartbeat n1\n  settle\n  crash n2\n")
    t.wavetank("run", "--plantuml", "--mermaid", "cut.scenario").expect(0)
    for name, parts in (
        ("plantuml/cut_2.puml", ["cut  n3 | n1 n2 ==\n", "n1 -[#0B5CAD]> n2 : heartbeat T1\n",
                                 "n1 -[#C1121F]>x n3 : <color:#C1121F>heartbeat lost to n3: cut\n",
                                 "n2 -[#0B5CAD]-> n1 : ok match 1\n", "over n2 #FFD7D3 : crash\n"]),
        ("mermaid/cut_2.mmd", ["note over n1, n3 : cut  n3 | n1 n2\n", "n1 ->> n2 : heartbeat T1\n",
                               "n1 -x n3 : 50 ms later: heartbeat lost\n",
                               "n2 -->> n1 : ok match 1\n", "note over n2 : crash\n"])):
        text = t.read("out/" + name)
        for part in parts:
            check(part in text, f"no {part!r} in\n{text}")


def test_a_diagram_begins_where_its_section_does(t):
    t.scenario("a.scenario", "cluster 3\npreset elected n1\nsection \"n2 is gone\"\n  crash n2\n")
    t.wavetank("run", "--plantuml", "--mermaid", "a.scenario").expect(0)
    for name in "plantuml/a_1.puml", "mermaid/a_1.mmd":
        text = t.read("out/" + name)
        check(("leader T1" in text or "n1 leads T1" in text) and " : crash\n" in text, text)
        check("RequestVote" not in text, f"the preset stands in the section:\n{text}")


def test_one_jvm_draws_all_texts(t):
    env = prepare(t)
    t.scenario("scenarios/other.scenario", STORY)
    t.wavetank("run", "--out", "o", "scenarios").expect(0)
    t.wavetank("render", "--plantuml-svg", "--out", "o", "o/json", env=env).expect(
        0, out=["o/plantuml/deep/story_1.svg", "o/plantuml/other_2.svg"])
    calls = t.lines("calls")
    check(len(calls) == 1, f"{len(calls)} JVMs")
    for option in ("-Djava.awt.headless=true", "-failfast2", "-nometadata", "-charset UTF-8",
                   "-jar " + t.path("plantuml.jar")):
        check(option in calls[0], f"no {option}: {calls}")
    check("a picture" in t.read("o/plantuml/deep/story_2.svg"), "no picture")


def test_further_pages_of_plantuml_are_named_like_those_of_a_picture(t):
    for pages, more in ("yes", ["story_1-2.svg", "story_2-2.svg"]), ("", []):
        t.wavetank("render", "--plantuml-svg", "--out", "p", TRACE, env=prepare(t, PAGES=pages)).expect(0)
        left = sorted(os.listdir(t.path("p/plantuml/deep")))
        check(left == sorted(["story_1.puml", "story_1.svg", "story_2.puml", "story_2.svg", *more]), left)


def test_without_java_it_says_how_to_get_it(t):
    env = prepare(t, JAVA_HOME=None, PATH=t.folder)
    t.wavetank("render", "--plantuml-svg", "--out", "p", TRACE, env=env).expect(
        4, out="p/plantuml/deep/story_1.puml", err=["java is needed", "apt-get install"])
    check(t.exists("p/plantuml/deep/story_1.puml"), "the texts are kept")


def test_a_jar_that_is_not_there_is_named(t):
    env = prepare(t)
    t.wavetank("render", "--plantuml-svg", "--jar", "nowhere.jar", TRACE, env=env).expect(
        4, err=["there is no PlantUML jar at nowhere.jar", "--jar"])
    env["WAVETANK_PLANTUML_JAR"] = "gone.jar"
    t.wavetank("render", "--plantuml-svg", TRACE, env=env).expect(
        4, err=["gone.jar", "$WAVETANK_PLANTUML_JAR"])


def test_what_plantuml_says_when_it_fails_is_passed_on(t):
    env = prepare(t, BROKEN="story_2.puml")
    t.wavetank("render", "--plantuml-svg", "--out", "o", TRACE, env=env).expect(
        4, out="story_1.puml", err=["Error line 3 in file: o/plantuml/deep/story_2.puml",
                                    "exit code 200"])
    env = prepare(t, FAIL="yes")
    t.wavetank("render", "--plantuml-svg", TRACE, env=env).expect(4, err="Fontconfig head is null")


def test_half_a_picture_is_a_failure_whatever_plantuml_returns(t):
    env = prepare(t, TORN="story_2.puml")
    t.wavetank("render", "--plantuml-svg", "--out", "o", TRACE, env=env).expect(
        4, out="story_1.svg", not_out="story_2.svg",
        err="PlantUML did not finish o/plantuml/deep/story_2.svg")


def test_diagrams_of_sections_that_are_gone_are_removed(t):
    env = prepare(t)
    t.wavetank("render", "--plantuml-svg", "--out", "o", TRACE, env=env).expect(0)
    t.write("o/plantuml/deep/story_9.svg", t.read("o/plantuml/deep/story_1.svg"))
    lines = t.read(TRACE).splitlines(keepends=True)
    second = [i for i, line in enumerate(lines) if '"kind":"section"' in line][1]
    t.write("short.trace.jsonl", "".join(lines[:second]))
    t.wavetank("render", "--plantuml-svg", "--out", "o", "short.trace.jsonl", env=env)
    left = sorted(os.listdir(t.path("o/plantuml/deep")))
    check(left == ["story_1.puml", "story_1.svg", "story_9.svg"], left)


def test_a_bad_trace_does_not_keep_the_others_from_being_drawn(t):
    prepare(t)
    t.write("bad.jsonl", '{"format":"wavetank-trace/1"\n')
    t.wavetank("render", "--out", "o", "bad.jsonl", TRACE).expect(
        2, out="story_1.svg", err="bad.jsonl")
    t.wavetank("render", "--out", "o", "nowhere.jsonl").expect(4, err="nowhere.jsonl")
    os.makedirs(t.path("empty"))
    t.wavetank("render", "empty").expect(2, err="there is no trace below empty")


def test_a_trace_that_was_cut_short_is_drawn_and_says_so(t):
    prepare(t)
    lines = t.read(TRACE).splitlines(keepends=True)
    t.write("cut.jsonl", "".join(lines[:30]) + lines[30][:40])
    t.wavetank("render", "--svg", "--plantuml", "--out", "p", "cut.jsonl").expect(
        0, err="cut short")
    for name in ("plantuml/deep/story_1.puml", "svg/deep/story_1.svg"):
        check("the run was cut short here" in t.read("p/" + name), f"{name} does not say it")


def test_a_trace_cannot_write_outside_the_output_folder(t):
    prepare(t)
    lines = t.read(TRACE).splitlines(keepends=True)
    lines[0] = lines[0].replace('"deep/story.scenario"', '"/../../../x/../evil.scenario"')
    t.write("evil.jsonl", "".join(lines))
    r = t.wavetank("render", "--out", "a/b/c", "evil.jsonl").expect(0)
    check(r.out.startswith("a/b/c/svg/x/evil_1.svg\n"), r.story())


def test_two_traces_of_one_scenario_do_not_overwrite_each_other(t):
    prepare(t)
    shutil.copy(t.path(TRACE), t.path("second.jsonl"))
    t.wavetank("render", "--out", "p", TRACE, "second.jsonl").expect(
        2, err="second.jsonl is a second trace of deep/story")
