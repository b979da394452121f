"""For every mix of known and new causes, the text, JUnit, JSON and the exit code agree."""

import itertools
import json
import re
from xml.etree import ElementTree

import pytest

pytestmark = pytest.mark.usefixtures("planted_bugs")

BUGS = ("--bug", "vote_twice", "--bug", "commit_regresses")
VOTES = "timeout n1\ntimeout n2\ndeliver n1 -> n3\ndeliver n2 -> n3\n"
# The first two have one cause, but a file with a storage error hides only runs that have one.
SCENARIOS = {
    "with_error": "cluster 4\ndisk n4 error write\ntimeout n4\n" + VOTES,
    "plain": "cluster 4\n" + VOTES,
    "other": (
        'cluster 3\npreset elected n1\npropose n1 "add 1"\nduplicate n1 -> n2\n'
        "delay n1 -> n2 60ms\nsettle\nheartbeat n1\nsettle\nadvance 15ms\n"
    ),
}
HIDES = {"with_error": {"with_error"}, "plain": {"plain", "with_error"}, "other": {"other"}}
MIXES = [mix for n in range(4) for mix in itertools.combinations(SCENARIOS, n)]


def write_scenarios(t, known):
    """Returns the options that make these scenarios known."""
    for name, text in SCENARIOS.items():
        t.write(f"all/{name}.scenario", text)
    for name in known:
        shown = t.wavetank("shrink", "--json", *BUGS, f"all/{name}.scenario").expect(1)
        record = f"# Cause for --known: {json.loads(shown.out)['cause']}\n"
        t.write(f"known/{name}.scenario", SCENARIOS[name] + record)
    return ["--known", "known"] if known else []


def junit_cases(t, tag):
    root = ElementTree.parse(t.path("j.xml")).getroot()
    names = [case.get("name") for case in root.iter("testcase") if case.find(tag) is not None]
    (suite,) = root.iter("testsuite")
    assert int(suite.get({"failure": "failures"}.get(tag, tag))) == len(names)
    return sorted(names)


def paths_of(names):
    return sorted(f"all/{name}.scenario" for name in names)


@pytest.mark.slow
@pytest.mark.parametrize("known", MIXES, ids="+".join)
def test_conformance(t, known):
    command = ["conformance", "native", *BUGS, "--scenarios", "all", "--seeds", "none", "-j1"]
    command += write_scenarios(t, known)
    hidden = set().union(*(HIDES[name] for name in known))
    new = set(SCENARIOS) - hidden
    text = t.wavetank(*command, "--junit", "j.xml").expect(int(bool(new))).out
    assert junit_cases(t, "failure") == paths_of(new)
    assert junit_cases(t, "skipped") == paths_of(hidden)

    data = t.wavetank(*command, "--json").expect(int(bool(new))).out
    causes = json.loads(data)["engines"][0]["causes"]
    for is_known, names in (True, hidden), (False, new):
        listed = [c["scenarios"] for c in causes if c.get("known", False) == is_known]
        assert sorted(itertools.chain(*listed)) == paths_of(names)
    headings = re.findall(r"(?m)^safety +(known: )?", text)
    assert [bool(word) for word in headings] == [c.get("known", False) for c in causes]


@pytest.mark.slow
@pytest.mark.parametrize("known", MIXES, ids="+".join)
def test_fuzz(t, known):
    command = ["fuzz", *BUGS, "--seeds", "1..40", "-j1", *write_scenarios(t, known)]
    shown = t.wavetank(*command, "--junit", "j.xml")
    data = t.wavetank(*command, "--json").expect(shown.code)
    *findings, summary = map(json.loads, data.out.splitlines())
    files = {
        is_known: sorted(f["file"].split("/")[-1] for f in findings if f["known"] == is_known)
        for is_known in (True, False)
    }
    assert shown.code == int(bool(files[False]))
    assert bool(files[True]) >= bool({"plain", "other"} & set(known))
    assert bool(files[False]) >= (not {"plain", "other"} <= set(known))
    assert junit_cases(t, "failure") == files[False]
    assert junit_cases(t, "skipped") == files[True]
    assert len(re.findall(r"(?m)^found ", shown.out)) == summary["new"] == len(files[False])
    assert len(re.findall(r"(?m)^known ", shown.out)) == summary["known"] == len(files[True])


@pytest.mark.slow
@pytest.mark.parametrize("second", ["with_error", "plain"])
def test_a_file_with_a_storage_error_hides_an_older_record_only_if_all_examples_have_one(t, second):
    """A record of an earlier release has another cause, so the merge runs its first example."""
    known = write_scenarios(t, ["with_error"])
    t.wavetank("fuzz", *BUGS, "--seeds=1..4", "--shard=1/1", "--found=shard").expect(1)
    path = "shard/shard-1-of-1.json"
    record = json.loads(t.read(path))
    finding = record["findings"][0]
    examples = [
        finding["examples"][0] | {"seed": str(seed), "text": SCENARIOS[name]}
        for seed, name in enumerate(("with_error", second), 1)
    ]
    record["findings"] = [finding | {"cause": "an earlier wording", "examples": examples}]
    t.write(path, json.dumps(record))
    is_hidden = second == "with_error"
    shown = t.wavetank("fuzz", "--merge", "shard", "--json", *BUGS, *known)
    merged = json.loads(shown.expect(int(not is_hidden)).out.splitlines()[0])
    assert merged["known"] == is_hidden
    assert (merged["cause"] == "an earlier wording") != is_hidden
