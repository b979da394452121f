"""The properties of a search's verdict, over all classes, grades, known files and options.

Each combination is one cause in a shard's record, so that one merge judges all of them.
"""

import itertools
import json
from collections import namedtuple

import pytest
from each_once import each_once

GRADES = ("transient", "stuck", "outage")
FEW, MANY = 2, 80
FEWER_OPTIONS = "", "transient", "differences"
# What the cross-check has found.  In a mixed search: on the new and on the old build alone.
EVIDENCE = {
    "plain": ["not_tried"],
    "compared": ["not_tried", "not_repeated", "masked", "absent", "reached"],
    "mixed": [
        "not_tried",
        "passes passes rollback",
        *map(" ".join, itertools.product(("passes", "other_failure", "same_failure"), repeat=2)),
    ],
}
TEXT = "cluster 1\n"
Cause = namedtuple("Cause", "evidence old_runs runs grade known")


def all_causes(kind):
    old_runs = (0,) if kind == "plain" else (0, FEW)
    values = EVIDENCE[kind], old_runs, (FEW, MANY), (None, *GRADES), (None, *GRADES)
    return [Cause(*each) for each in itertools.product(*values)]


def finding(cause, seed=1, /, **changes):
    new, old, *rollback = cause.evidence.split() if " " in cause.evidence else ["not_tried"] * 2
    result = "absent" if " " in cause.evidence else cause.evidence
    check = {"result": result, "runs": 1, "cause": "", "original": TEXT, "original_message": "m"}
    mixed = {"builds": "", "alone": {"new": new, "old": old}, "needs_rollback": bool(rollback)}
    example = {"seed": str(seed), "cost": 1, "shrunk": True, "message": "m", "text": TEXT}
    return {
        "cause": str(cause),
        "title": "no progress",
        "known": "",
        "runs": cause.runs,
        "grade": cause.grade,
        "build": "new",
        "examples_max": 3,
        "examples": [example | {"cross_check": check, "mixed": mixed}],
    } | changes


def old_findings(causes):
    return [
        finding(c._replace(evidence="not_tried"), cause=str(c), build="old", runs=c.old_runs)
        | {"grade": "stuck"}
        for c in causes
        if c.old_runs
    ]


def write_shards(t, kind, *shards, complete=True):
    """A shard is a list of findings, or None if it is missing."""
    record = dict.fromkeys(("commands", "events", "cut_short", "microseconds", "situations"), 0)
    record |= {"search": "s", "subject": "", "reached": 0, "runs": 500, "complete": complete}
    if kind != "plain":
        record["against"] = {"subject": " --engine native", "failed_alike": 0, "not_compared": 0}
    if kind == "mixed":
        record["unshared"] = []
    for i, findings in enumerate(shards, 1):
        if findings is not None:
            own = record | {"shard": i, "shards": len(shards), "findings": findings}
            t.write(f"shards/shard-{i}-of-n.json", json.dumps(own))


def failing(t, options, causes):
    for grade in GRADES:
        text = f"{TEXT}# Grade for --known: {grade}\n"
        for cause in (c for c in causes if c.known == grade):
            text += f"# Cause for --known while this passes: {cause}\n"
        t.scenario(f"known/{grade}.scenario", text)
    allowed = [f"--allow-{word}" for word in options.split()]
    done = t.wavetank("fuzz", "--merge", "shards", "--known=known", "--json", *allowed)
    lines = list(map(json.loads, done.out.splitlines()))[:-1]
    names = {line["cause"] for line in lines if line.get("fails", not line["known"])}
    done.expect(int(bool(names)))
    return {cause for cause in causes if str(cause) in names}


def is_known(c):
    return c.known and (not c.grade or GRADES.index(c.grade) <= GRADES.index(c.known))


def is_old(c):
    return c.old_runs or c.evidence.endswith(("reached", "same_failure"))


def graver_forms(c):
    yield c._replace(runs=MANY)
    if c.grade:
        yield from (c._replace(grade=grade) for grade in GRADES[GRADES.index(c.grade) :])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "options"),
    [
        *((kind, "differences transient") for kind in EVIDENCE),
        *(pytest.param(*it, marks=pytest.mark.long) for it in each_once(EVIDENCE, FEWER_OPTIONS)),
    ],
)
def test_the_rule_has_its_properties(t, kind, options):
    causes = all_causes(kind)
    write_shards(t, kind, [*map(finding, causes), *old_findings(causes)])
    failed = failing(t, options, causes)
    assert failed and failed != set(causes)

    for c in set(causes) - failed:
        is_allowed = "transient" in options and c.grade == "transient"
        assert is_known(c) or is_old(c) or (is_allowed and kind == "plain"), c
        assert not c.evidence.startswith("passes passes"), c
        if c.evidence in ("reached", "same_failure same_failure"):
            assert c.runs == FEW or is_allowed, c
    for c in failed:
        assert failed.issuperset(graver_forms(c)), c
        # Only an unfinished shard lacks a check.  With a known cause, its verdict is unknown.
        if not is_known(c) and c.evidence != "not_repeated":
            assert c._replace(evidence="not_tried") in failed, c
            assert c._replace(evidence="not_tried", old_runs=0) in failed, c

    # The same runs in two shards, in either order.  Only one run has the gravest grade.
    mild = [finding(c, 2, runs=c.runs - 1, grade=c.grade and "transient") for c in causes]
    grave = [finding(c, runs=1) for c in causes] + old_findings(causes)
    for shards in (mild, grave), (grave, mild):
        write_shards(t, kind, *shards)
        assert not failed - failing(t, options, causes)


@pytest.mark.parametrize(("kind", "is_absent"), each_once(EVIDENCE, [False, True]))
def test_a_merge_without_all_shards_never_passes(t, kind, is_absent):
    failure = finding(Cause("not_tried", 0, FEW, None, None))
    for findings, code, verdict in ([], 2, "unknown"), ([failure], 1, "failed"):
        write_shards(t, kind, findings, None if is_absent else [], complete=is_absent)
        merge = "fuzz", "--merge", "shards", "--allow-differences"
        t.wavetank(*merge).expect(code, out=["missing shard 2/2", f"\nverdict: {verdict}; "])
        t.wavetank(*merge, "--json").expect(code, out=f'"verdict":"{verdict}"')


@pytest.mark.parametrize("kind", EVIDENCE)
def test_the_known_file_of_one_shard_hides_no_graver_run_of_another(t, kind):
    cause = Cause("not_tried", 0, FEW, "outage", None)
    hidden = {"known_as": ["k"] * 3} if kind == "mixed" else {"known": "k"}
    mild = [finding(cause, 2, grade="stuck", **hidden)]
    for *shards, code in (mild, [], 0), (mild, [finding(cause)], 1), ([finding(cause)], mild, 1):
        write_shards(t, kind, *shards)
        t.wavetank("fuzz", "--merge", "shards").expect(code)
        t.scenario("known/other.scenario", f"{TEXT}# Cause for --known while this passes: other\n")
        t.wavetank("fuzz", "--merge", "shards", "--known=known").expect(code)
