"""The verdicts of `conformance` for the parts of a lab, on a mock that greets like a lab engine."""

import json
import re
import shlex
import sys
from xml.etree import ElementTree

import pytest
from harness import ROOT, check

ALL = "3A 3B 3C 3D"
WRITE = 'cluster 3\nelect n1\npropose n1 "add 1"\nsettle\n'
SCENARIOS = {
    "two_elections": "cluster 3\nelect n1\ntimeout n2\ntimeout n3\nsettle\n",
    "write": WRITE + "expect n1 commit 2\n",
    "isolated": 'cluster 3\nelect n1\nisolate n1\npropose n1 "add 1"\nsettle\n',
    "restart": """cluster 3
        timeout n1
        deliver n1 -> n2
        isolate n1
        crash n2
        restart n2
        timeout n3
        settle
        """,
    "snapshot": WRITE + "snapshot n1\n",
}
P, U = "passed", "undecided"


def student(name, *faults, parts=ALL):
    mock = f"{ROOT}/tests/engines/lab_mock.py"
    return shlex.join([sys.executable, "-S", mock, name, parts, *faults])


def run(t, *args, code=1, scenarios=SCENARIOS, seeds="none"):
    paths = [t.scenario(f"{name}.scenario", text) for name, text in scenarios.items()]
    chosen = [word for path in paths for word in ("--scenarios", path)]
    return t.wavetank("conformance", "--seeds", seeds, *chosen, *args).expect(code)


def judge(t, *engines, **options):
    return json.loads(run(t, "--json", *engines, **options).out)["engines"]


def verdicts(engine):
    return [part["verdict"] for part in engine["parts"]]


def table(printed):
    rows = printed.split("\nstudent ")[1].split("\n\n")[0].splitlines()[1:]
    return [re.split("  +", row) for row in rows]


@pytest.mark.slow
@pytest.mark.long
def test_a_fault_counts_against_the_part_that_it_needs(t):
    wanted = {
        "none": [P, P, P, P],
        "votes_twice": ["unsafe", P, "unsafe", P],
        "dies_in_second_election": ["crash", P, P, P],
        "never_stands": ["stuck", *["not tried"] * 3],
        "dies_in_start": ["not tried", "crash", P, "not tried"],
        "dies_at_entries": ["not tried", "crash", P, "not tried"],
        "never_commits": [P, "stuck", P, "not tried"],
        "commits_alone": ["not tried", "unsafe", P, "not tried"],
        "forgets_vote": [P, P, "unsafe", P],
        "dies_at_restart": [P, P, "crash", P],
        "dies_in_snapshot": [P, P, P, "crash"],
        "ignores_snapshots": [P, P, P, "not tried"],
    }
    results = judge(t, *(student(fault, fault) for fault in wanted))
    found = {engine["name"]: verdicts(engine) for engine in results}
    check(found == wanted, found)


@pytest.mark.slow
@pytest.mark.long
def test_a_cause_is_shown_with_a_scenario_of_its_earliest_part(t):
    race = "timeout n2\ntimeout n3\nsettle\n"
    scenarios = {
        "short": "cluster 3\ncrash n1\nrestart n1\n" + race,
        "long": "cluster 3\nsettle\nsettle\nsettle\nsettle\n" + race,
    }
    [result] = judge(t, student("a", "votes_twice"), scenarios=scenarios)
    [cause] = result["causes"]
    check(cause["part"] == "3A" and cause["scenarios"][0].endswith("long.scenario"), cause)
    check(verdicts(result) == ["unsafe", "not tried", U, "not tried"], result)


@pytest.mark.slow
@pytest.mark.long
def test_a_prepared_disk_needs_persistence(t):
    scenarios = {"disk": "cluster 3\npreset term n1 2\nelect n1\n", "write": WRITE}
    [result] = judge(t, student("a", "dies_at_restart"), scenarios=scenarios)
    check(verdicts(result) == [P, P, "crash", "not tried"], result)


@pytest.mark.slow
@pytest.mark.long
def test_a_part_that_is_not_started_or_not_tried_does_not_pass(t):
    run(t, student("a", parts="3A 3B"), code=0).expect(
        0, out=["3C persistence  not started", "Not tried: 2 runs", "data races"]
    )
    [result] = judge(t, student("a"), code=0, scenarios={"a": "cluster 3\nelect n1\n"})
    check(verdicts(result) == [P, "not tried", "not tried", "not tried"], result)
    [result] = judge(t, student("a", "dies_at_entries", parts="3A"))
    check(verdicts(result) == ["crash", *["not started"] * 3], result)


@pytest.mark.slow
@pytest.mark.long
def test_random_runs_try_parts_too(t):
    idle = {"idle": "cluster 3\nsettle\n"}
    [result] = judge(t, student("a", parts="3A 3B 3C"), code=0, scenarios=idle, seeds="1..6")
    check(verdicts(result) == [P, P, P, "not started"], result)


@pytest.mark.slow
@pytest.mark.long
def test_no_part_passes_after_runs_were_left_out(t):
    stalls = {f"stall{i}": WRITE + "expect n1 commit 2\n" for i in range(10)}
    [result] = judge(t, student("a", "never_commits"), scenarios=stalls, seeds="1..2")
    check(verdicts(result) == [U, "stuck", U, U], result)


@pytest.mark.slow
@pytest.mark.long
def test_no_part_passes_if_a_failure_has_no_known_part(t):
    [result] = judge(t, student("a", "gambles"), scenarios={"write": WRITE})
    check(verdicts(result) == [U] * 4 and "part" not in result["causes"][0], result)


@pytest.mark.slow
@pytest.mark.long
def test_a_class_has_one_row_for_each_student_and_no_counts(t):
    for name in ("typo", "unbuilt", "panics"):
        t.write(f"{name}/lab.json", "{}")
    t.write("typo/build_errors.txt", "raft does not compile:\nraft.go:7: undefined: <typo>\n")
    t.write("panics/engine", "")
    absent = [f"{name}/engine" for name in ("typo", "unbuilt", "panics", "refused")]
    done = run(t, "--junit", "junit.xml", student("ada"), student("bo", "forgets_vote"), *absent)
    unjudged = ["not judged"] * 4
    check(
        table(done.out)
        == [
            ["ada", P, P, P, P],
            ["bo", P, P, "unsafe", P, "Election Safety, after a restart"],
            ["typo/engine", *unjudged, "it does not build"],
            ["unbuilt/engine", *unjudged, "it is not built"],
            ["panics/engine", *unjudged, "the engine does not start"],
            ["refused/engine", *unjudged, "it has no adapter"],
        ],
        done.out,
    )
    done.expect(
        1,
        out=[
            "safety   3C: Election Safety",
            "compile: raft.go:7: undefined",
            "`wavetank new` refused",
        ],
        not_out=["as expected", "crash  "],
    )
    page = t.read("out/conformance.html")
    check("as expected<" not in page and "undefined: &lt;typo&gt;" in page, page)
    rows = re.search('id="class".*?</table>', page, re.DOTALL)[0]
    shown = re.findall(r'data-verdict="[^"]*">([a-z ]+)', rows)
    check(shown == [word for row in table(done.out) for word in row[1:5]], rows)
    suites = ElementTree.fromstring(t.read("junit.xml"))
    cases = [suite.findall("testcase") for suite in suites]
    outcomes = [[[child.tag for child in case] for case in suite[:4]] for suite in cases[:3]]
    check(outcomes == [[[]] * 4, [[], [], ["failure"], []], [["error"]] * 4], outcomes)
    check("run -k --engine" in cases[1][2][0].text, cases[1][2][0].text)


@pytest.mark.slow
@pytest.mark.long
def test_differences_are_shown_only_on_request(t):
    differs = {"a": WRITE + "expect n1 term 9\n"}
    title = "elections take another course"
    for options in ([], ["--differs"]):
        done = run(t, "--junit", "junit.xml", *options, student("a"), code=0, scenarios=differs)
        outputs = [done.out, t.read("out/conformance.html"), t.read("junit.xml")]
        check([title in text for text in outputs] == [bool(options)] * 3, outputs)
        check(("--differs shows 1 difference " in done.out) != bool(options), done.out)
        check(table(done.out) == [["a", P, P, "not tried", "not tried"]], done.out)
    check(t.read("junit.xml").count('"not tried: ') == 2, t.read("junit.xml"))
    [result] = judge(t, student("a"), code=0, scenarios=differs)
    check((result["safe"], result["as_expected"], result["not_applicable"]) == (1, 0, 0), result)
    check(
        [sorted(cause) for cause in result["causes"]]
        == [["class", "library", "scenarios", "summary"]],
        result,
    )


@pytest.mark.slow
@pytest.mark.long
def test_other_engines_keep_their_report(t):
    write = {"write": WRITE + "expect n1 term 9\n"}
    others = [student(f"v{i}", parts=text) for i, text in enumerate(["3A.1", "3B", "3A 3C 3B"])]
    results = judge(t, *others, "missing/engine", scenarios=write)
    check(not any("parts" in result for result in results), results)
    done = run(t, "native", "./missing", student("ada"), scenarios=write)
    counts = done.out.split("\nengine ")[1].split("\n\n")[0].splitlines()[1:]
    check([row.split()[0] for row in counts] == ["native", "./missing"], done.out)
    check([row[0] for row in table(done.out)] == ["ada"], done.out)
    check(done.out.count("\ndiffers  ") == 1, done.out)
