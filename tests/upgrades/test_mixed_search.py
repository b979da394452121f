"""`fuzz --mixed` and `--rollback` give each cause a class, in every output."""

import json
import re
import shlex
import shutil
from xml.etree import ElementTree

import pytest
from upgrade_builds import template

pytestmark = pytest.mark.slow
# The new build misreads a snapshot of the old one, or every build does if it has entry 3.
STRICT = ("my_raft.c", "if (extra.n >= sizeof s->stored)", "if (extra.n == sizeof s->record)")
OLD_BUG = (
    "my_raft.c",
    "    const raft_snapshot kept =",
    "    s->stored += disk->snapshot.last.index == 3;\n    const raft_snapshot kept =",
)
EXITS = ("raft.c", "r->role = RAFT_LEADER;", "r->role = RAFT_LEADER; if (r->id == 2) _Exit(3);")
# Both builds fail if n3 wins the first election, but they draw other timeouts from one seed.
RARE_BUG = ("raft.c", "r->leader = r->id;", "r->commit += r->id == 3 && r->term == 1 ? 99 : 0;")
EXTRA_DRAW = ("raft.c", "r->durable = r->last;", "r->durable = r->last; r->io->wait(r->program);")


@pytest.fixture(scope="module")
def engines(tmp_path_factory):
    if not shutil.which("cc"):
        pytest.skip("cc is not installed")
    recipes = {
        "plain": ("c", []),
        "buggy": ("c", [OLD_BUG]),
        "exits": ("c", [EXITS]),
        "rare": ("c", [RARE_BUG]),
        "rare_redrawn": ("c", [RARE_BUG, EXTRA_DRAW]),
        "header": ("c_snapshot_header", []),
        "strict": ("c_snapshot_header", [STRICT]),
        "strict_buggy": ("c_snapshot_header", [STRICT, OLD_BUG]),
    }
    built = {}

    def pair(new, old):
        for name in {new, old} - set(built):
            built[name] = template(tmp_path_factory.mktemp(name), *recipes[name])
        return "-j1", "--engine", built[new], "--against", built[old]

    return pair


def search(t, code, *words):
    out = t.wavetank("fuzz", "--json", *words).expect(code).out
    *findings, summary = map(json.loads, out.splitlines())
    return findings, summary


def test_a_build_mixes_with_itself(t, engines):
    done = t.wavetank("fuzz", *engines("plain", "plain"), "--rollback", "--seeds=1..30").expect(0)
    verdict = done.out.splitlines()[-1]
    assert verdict.startswith("verdict: passed; no new finding; not judged: ")
    assert verdict.endswith(
        "the encoding, the stored format, the transport's handshakes, the application's commands"
    )
    assert "difference" not in done.out


def test_a_mixed_run_counts_as_judged_if_only_the_old_build_alone_ends_the_process(t, engines):
    """After one such end, the library runs in another process.  So each seed has its search."""
    for seed in range(1, 9):
        _, summary = search(t, 0, *engines("plain", "exits"), "--mixed", f"--seeds={seed}..{seed}")
        failed = sum(fixed["runs_on"]["mixed"] for fixed in summary["fixed"])
        assert summary["outcomes"] == {"judged": 1 - failed, "failed": failed, "not_judged": {}}


def test_a_bug_that_each_build_shows_only_with_other_seeds_is_in_both(t, engines):
    _, *pair = engines("rare_redrawn", "rare")
    alone = t.scenario("alone.scenario", "cluster 3\nseed 3\nadvance 400ms\n")
    for build in pair[1], pair[3]:
        t.wavetank("run", "--engine", build, alone).expect(0)
    mixed = t.scenario("mixed.scenario", "cluster 3\nseed 3\noption n1 build old\nadvance 400ms\n")
    t.wavetank("run", *pair, "--report", mixed).expect(1)
    report = t.read("out/report/mixed.md")
    assert re.search(r"Class:\*\* in both \(.*; fails on either build alone\)", report), report


def test_a_rollback_is_only_tried_on_request(t, engines):
    pair = *engines("header", "plain"), "--seeds=1..40"
    t.wavetank("fuzz", *pair, "--mixed").expect(0)
    lines = t.wavetank("fuzz", *pair, "--rollback").expect(1, not_out="adapter").out.splitlines()
    assert lines[0].startswith("only at rollback  equal state: ")
    assert re.fullmatch(
        r" {18}old 0.1: n1; new 0.1: no node; passes on either build alone, "
        "and without its rollbacks",
        lines[1],
    )
    t.wavetank(*shlex.split(lines[3])[1:]).expect(1, out="equal state")
    assert lines[-1].startswith("verdict: failed; 1 only at rollback; ")


def test_shards_json_and_junit_have_the_class(t, engines):
    pair = *engines("strict", "plain"), "--mixed", "--seeds=1..60"
    (whole,), _ = search(t, 1, *pair)
    for shard in "12":
        t.wavetank("fuzz", *pair, f"--shard={shard}/2", f"--found=shards/{shard}")
    (merged,), summary = search(t, 1, "--merge", "shards", "--junit=j.xml")
    assert merged == whole and summary["verdict"] == "failed"
    assert (whole["class"], whole["alone"]) == ("only_mixed", {"new": "passes", "old": "passes"})
    assert whole["runs_on"] == {"mixed": summary["outcomes"]["failed"], "old": 0}
    assert {"encoding", "stored_format", "handshakes", "commands"} <= set(summary["not_judged"])
    (failure,) = ElementTree.parse(t.path("j.xml")).iter("failure")
    assert failure.get("message").startswith("only mixed: equal state")


@pytest.mark.parametrize(
    ("new", "old", "expected", "code"),
    [
        ("buggy", "plain", "introduced", 1),
        ("plain", "buggy", "fixed", 0),
        ("buggy", "buggy", "in_both", 0),
    ],
)
def test_the_bug_of_one_build_keeps_its_class(t, engines, new, old, expected, code):
    findings, summary = search(t, code, *engines(new, old), "--mixed", "--seeds=1..200")
    assert [f["class"] for f in findings + summary["fixed"] + summary["in_both"]] == [expected]


@pytest.mark.long
def test_an_old_bug_hides_no_mixed_one_with_its_cause(t, engines):
    seeds = "--mixed", "--seeds=1..100"
    _, summary = search(t, 0, *engines("buggy", "buggy"), *seeds, "--found=known/old")
    pair = *engines("strict_buggy", "buggy"), *seeds, "--known=known"
    (mixed,), _ = search(t, 1, *pair)
    assert mixed["cause"] == summary["in_both"][0]["cause"] and mixed["runs_on"]["old"]
    assert (mixed["class"], mixed["known"]) == ("only_mixed", False)
    shutil.move(t.path("found"), t.path("known/mixed"))
    (hidden,), _ = search(t, 0, *pair)
    assert hidden["known"] and hidden["file"].startswith("known/mixed") and not t.exists("found")
    t.wavetank("fuzz", *pair[:3], "--seeds=1..1", "--known=known").expect(0, not_err="known/mixed")


def test_a_known_rollback_hides_no_upgrade(t, engines):
    search(t, 1, *engines("header", "plain"), "--rollback", "--seeds=1..40", "--found=known")
    findings, _ = search(
        t, 1, *engines("strict", "plain"), "--mixed", "--seeds=1..40", "--known=known"
    )
    assert [(f["class"], f["known"]) for f in findings] == [("only_mixed", False)]


def test_a_starting_scenario_begins_on_the_old_build(t, engines):
    t.scenario(
        "start.scenario", 'cluster 3\nelect n1\npropose n1 "add 1"\nsettle\nsnapshot n1\nsettle\n'
    )
    (finding,), _ = search(
        t, 1, *engines("strict", "plain"), "--mixed", "--seeds=1..20", "start.scenario"
    )
    assert finding["class"] == "only_mixed"


def test_what_only_one_build_has_is_not_used(t, engines):
    lacking = template(t.folder, "c", [("my_raft.c", "    .snapshot = take_snapshot,", "")])
    pair = *engines("header", "header")[:-1], lacking
    t.wavetank("fuzz", *pair, "--rollback", "--seeds=1..30").expect(
        0, out="what only one build has (snapshot)"
    )


def test_no_goal_demands_what_the_old_build_lacks(t, engines):
    """The new build only claims to check its quorum, so the goal must fail on its nodes alone."""
    claims = template(t.folder, "c", [("my_raft.c", "SIM_LACKS_CHECK_QUORUM |", "")])
    pair = "-j1", "--engine", claims, *engines("plain", "plain")[-2:]
    findings, summary = search(t, 1, *pair, "--mixed", "--seeds=1..150")
    assert findings and not summary["in_both"] and not summary["fixed"]
    for finding in findings:
        assert "does not step down" in finding["cause"] and finding["class"] == "introduced"
        assert finding["runs_on"]["old"] == 0
