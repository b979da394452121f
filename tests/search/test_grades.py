"""A missed goal has the grade of what follows it, and a transient one can be allowed."""

import json
from xml.etree import ElementTree

import pytest
from c_templates import plugin
from flawed_builds import CATCH_UP, COUNTS, FLAWS, SENDS, flawed
from fuzz_findings import fuzz

pytestmark = pytest.mark.slow

ALLOW = "--allow-transient"
WRITE = 'cluster 3\npreset elected n1\npropose n1 "add 1" as probe\n'
WRITE += "await not probe pending within 1min\n"
# It has the transient flaw too, and the same cause.
WORSE_WITH_FIVE = (COUNTS, "if (r->last == 2 || (r->last > 1 && r->servers_n == 5)) return;")
OTHER_RECORD = "# Cause for --known: engine failure: at other.c:1\n"


def junit_messages(t, tag):
    return [case.get("message") for case in ElementTree.parse(t.path("j.xml")).iter(tag)]


@pytest.mark.parametrize("grade", FLAWS)
def test_only_a_transient_finding_can_be_allowed(t, grade):
    """A known file that fails in another way is a finding, so no seed has to reach the flaw."""
    t.scenario("known/x.scenario", (CATCH_UP if grade == "stuck" else WRITE) + OTHER_RECORD)
    search = "--engine", flawed(t, grade), "--known=known", "--seeds=1..1"
    t.wavetank("fuzz", *search, "--shard=1/1").expect(1, out=f"\n       grade: {grade} (")
    fails = grade != "transient"
    for words in (*search, "--found=again"), ("--merge", "found", "--found=merged"):
        (finding, *_), _ = fuzz(t, *words, ALLOW, "--junit=j.xml", code=int(fails))
        assert (finding["grade"], finding["fails"]) == (grade, fails) and t.exists(finding["file"])
        assert junit_messages(t, "failure" if fails else "skipped")[0].endswith(f"grade: {grade}")
    t.wavetank("shrink", *search[:2], finding["file"]).expect(1, out=f"grade: {grade} (")


def test_a_transient_finding_that_is_introduced_still_fails(t):
    t.scenario("known/x.scenario", WRITE + OTHER_RECORD)
    new, old = flawed(t, "transient"), plugin(t, "old", "-g")
    gate = "fuzz", "--engine", new, "--known=known", "--seeds=1..1", "--allow-differences", ALLOW
    t.wavetank(*gate, "--against", old).expect(
        1, out=["introduced  no progress", "grade: transient"]
    )


def test_a_transient_file_hides_no_outage(t):
    engine = plugin(t, "mine", "-g", flaw=WORSE_WITH_FIVE)
    t.wavetank(
        "shrink", "--engine", engine, "--found=known", t.scenario("x.scenario", WRITE)
    ).expect(1, out="grade: transient")
    search = "--engine", engine, "--known=known", "--seeds=1..12", ALLOW
    (finding,), _ = fuzz(t, *search, "--shard=1/1")
    assert finding["grade"] == "outage" and finding["known_as_transient"]
    assert finding["cause"] in t.read("known/x-shrunk.scenario")
    assert fuzz(t, "--merge", "found", "--found=merged")[0][0]["known_as_transient"]

    words = "--json", "--scenarios", t.scenario("y.scenario", "cluster 1\n"), "--seeds=1..12"
    result = t.wavetank("conformance", *words, "--known=known", "--junit=j.xml", engine).expect(1)
    (cause,) = json.loads(result.out)["engines"][0]["causes"]
    assert (cause["grade"], cause["known"]) == ("outage", False)
    assert junit_messages(t, "failure")[0].endswith("; grade: outage")

    t.write("known/lasting.scenario", t.read(finding["file"]))
    fuzz(t, *search, code=0)


def test_an_outage_is_introduced_if_the_old_build_has_its_cause_only_as_transient(t):
    """Both flaws end with the first term, so that no variation makes the old one graver."""
    transient = "if (r->term == 1 && r->last == 2) return;"
    lasting = "if (r->term == 1 && r->last > 1 && r->servers_n == 5) return;"
    old = plugin(t, "old", "-g", flaw=(COUNTS, transient))
    new = plugin(t, "new", "-g", flaw=(COUNTS, transient + lasting))
    t.wavetank("shrink", "--engine", old, "--found=known", t.scenario("x.scenario", WRITE))
    t.scenario("known/five.scenario", WRITE.replace("cluster 3", "cluster 5") + OTHER_RECORD)
    gate = "fuzz", "--engine", new, "--known=known", "--seeds=1..1", "--allow-differences"
    t.wavetank(*gate, "--against", old).expect(
        1, out=["introduced  no progress", "grade: outage", "known, but only as transient"]
    )
    t.wavetank(*gate, "--against", new).expect(0, out="in both     no progress")


def test_a_finding_has_the_gravest_grade_of_its_runs_for_any_shards(t):
    """The seed 81 is only stuck, and later seeds with five nodes are outages."""
    search = "--engine", plugin(t, "mine", "-g", flaw=WORSE_WITH_FIVE), "--seeds=81..100"
    (whole,), _ = fuzz(t, *search, "-j1")
    assert (whole["grade"], whole["first_seed"]) == ("outage", "81")
    assert "seed 81." not in t.read(whole["file"])
    for shard in 1, 2, 3:
        t.wavetank("fuzz", *search, f"--shard={shard}/3", f"--found=shards/{shard}")
    assert fuzz(t, "--merge", "shards")[0] == [whole]


def test_a_record_without_a_grade_hides_the_outage_of_an_earlier_attempt(t):
    search = "--engine", flawed(t, "outage"), "--seeds=1..4", "--shard=1/1"
    (outage,), _ = fuzz(t, *search, "--found=shards/earlier")
    path = "shards/earlier/shard-1-of-1.json"
    t.write(path, json.dumps(json.loads(t.read(path)) | {"complete": False}))
    record = f"# Cause for --known while this passes: {outage['cause']}\n"
    t.write("known/a.scenario", f"cluster 1\n{record}")
    fuzz(t, *search, "--known=known", "--found=shards/later", code=0)
    (merged,), _ = fuzz(t, "--merge", "shards", code=0)
    assert merged["known"] and merged["runs"] == outage["runs"]


def test_graver_findings_come_first(t):
    both = {
        "late": FLAWS["transient"],
        "deaf": (SENDS, "if (to == 3 && r->servers_n == 4) return;"),
    }
    t.scenario("known/a.scenario", WRITE + OTHER_RECORD)
    script = CATCH_UP.replace("cluster 3", "cluster 4").replace(
        "settle", 'propose n1 "add 2"\nsettle'
    )
    t.scenario("known/b.scenario", script + OTHER_RECORD)
    findings, _ = fuzz(
        t, "--engine", plugin(t, "mine", "-g", **both), "--known=known", "--seeds=1..1"
    )
    assert [finding["grade"] for finding in findings] == ["stuck", "transient"]
