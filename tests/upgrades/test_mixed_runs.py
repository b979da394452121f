"""Two builds in one cluster: scenarios, traces, refusals, and what the outputs show of them."""

import json
import re
import shlex
import shutil
from pathlib import Path
from xml.etree import ElementTree

import pytest
from upgrade_builds import ENGINES, template

UPGRADE = """cluster 3
option build old
option n2 build new
elect n3
propose n3 "add 1"
advance 200ms
section "The upgrade"
restart n1 with build new
advance 200ms
show nodes
"""
ROLLBACK = """cluster 1
option build old
elect n1
propose n1 "add 1"
settle
restart n1 with build new
elect n1
snapshot n1
settle
restart n1 with build old
"""
TRACE = "out/json/u.trace.jsonl"
NEWER = ("my_raft.c", '.version = "0.1"', '.version = "0.2"')


@pytest.fixture(scope="module")
def builds(tmp_path_factory):
    if not shutil.which("cc"):
        pytest.skip("cc is not installed")
    work = tmp_path_factory.mktemp("builds")
    return (
        "--engine",
        template(work, "c_snapshot_header", [NEWER]),
        "--against",
        template(work, "c"),
    )


def python(granted='"yesno"'):
    """The Python template, whose greeting declares this in place of the kind of `granted`."""
    edit = shlex.quote(f'1s/"granted": *"yesno"/"granted":{granted}/g')
    return shlex.join(["sh", "-c", f"python3 {ENGINES}/new/python/main.py | sed -u {edit}"])


@pytest.mark.parametrize(
    "line", ["option build old", "option n2 build new", "restart n1 with build new"]
)
def test_a_scenario_with_build_needs_the_old_one(t, line):
    t.scenario("u.scenario", f"cluster 3\n{line}\n")
    t.wavetank("run", "u.scenario").expect(
        0,
        out="not applicable  u  line 3: 'build' needs two builds: give --engine NEW --against OLD",
    )


@pytest.mark.parametrize(
    ("line", "hint"),
    [
        ("upgrade n1", "restart n1 with build new"),
        ("rollback n1", "restart n1 with build old"),
        ("option version old", "'build old' or 'build new'"),
        ("restart n1 with new", "'build old' or 'build new'"),
        ("restart n1 with build 1.6.0", "expected old or new"),
        ("restart n1 build new", "with build new"),
    ],
)
def test_a_mistake_gets_a_hint(t, line, hint):
    t.scenario("u.scenario", f"cluster 3\n{line}\n")
    t.wavetank("run", "u.scenario").expect(2, err=hint)


@pytest.mark.slow
def test_a_trace_names_both_versions_and_replays(t, builds):
    t.scenario("u.scenario", UPGRADE)
    shown = t.wavetank("run", *builds, "u.scenario").expect(0).out
    assert re.findall(r"(n\d) .* # build (\w+)", shown) == [
        ("n1", "new"),
        ("n2", "new"),
        ("n3", "old"),
    ]
    header = json.loads(t.lines(TRACE)[0])
    assert (header["engine"], header["against"]) == ("my_raft 0.2", "my_raft 0.1")
    assert json.loads(t.read("out/metadata/u.json"))["against"] == "my_raft 0.1"
    assert header["options"]["build"] == "old"
    t.wavetank("replay", *builds, TRACE).expect(0, out="the same again")
    t.wavetank("replay", *builds[:2], TRACE).expect(2, err="--engine NEW --against OLD")
    t.wavetank("replay", *builds[:2], "--against", builds[1], TRACE).expect(
        0, err="has version 0.2"
    )


@pytest.mark.slow
def test_a_trace_of_one_build_does_not_mention_builds(t, builds):
    t.scenario("u.scenario", "cluster 3\nelect n1\nadvance 1s\n")
    t.wavetank("run", *builds[:2], "u.scenario").expect(0)
    alone = t.lines(TRACE)
    assert not {"against", "build"} & {*json.loads(alone[0]), *json.loads(alone[0])["options"]}
    t.wavetank("replay", *builds, TRACE).expect(0, out="the same again")
    t.wavetank("run", *builds, "u.scenario").expect(0)
    assert t.lines(TRACE)[1:-1] == alone[1:-1]
    footers = json.loads(t.lines(TRACE)[-1]), json.loads(alone[-1])
    assert footers[0]["digest"] == footers[1]["digest"]


@pytest.mark.slow
def test_the_debugger_shows_builds_and_branches(t, builds):
    t.scenario("u.scenario", UPGRADE)
    t.wavetank("run", *builds, "u.scenario").expect(0)
    table = re.compile(r"(?m)^ +(n\d) +(old|new) ")
    assert dict(table.findall(t.wavetank("replay", "--at", "100ms", TRACE).expect(0).out)) == {
        "n1": "old",
        "n2": "new",
        "n3": "old",
    }
    at_end = "replay", "--step", "--at", str(len(t.lines(TRACE)) - 2), TRACE
    t.wavetank(*at_end, stdin=":print n1\n").expect(0, out="new, my_raft 0.2; restarted with it")
    branch = ":do restart n3 with build new\n"
    assert dict(table.findall(t.wavetank(*at_end, *builds, stdin=branch).out))["n3"] == "new"
    done = t.wavetank(*at_end, *builds[:2], stdin=branch)
    assert "--engine and --against" in done.out + done.err


@pytest.mark.slow
def test_pictures_show_each_build_and_its_change(t, builds):
    t.scenario("u.scenario", UPGRADE + 'section "Afterwards"\npropose n3 "add 1"\nsettle\n')
    t.wavetank(
        "run", *builds, "--svg", "--mermaid", "--plantuml", "--timeline", "u.scenario"
    ).expect(0)
    files = sorted(Path(t.path("out")).rglob("*"))
    for ending in (".svg", ".mmd", ".puml"):
        texts = [p.read_text("utf-8") for p in files if p.suffix == ending]
        (during,) = (x for x in texts if "The upgrade" in x and "Afterwards" not in x)
        assert all(
            words in during
            for words in ("n1 (old)", "n2 (new)", "with build new", "my_raft: new 0.2, old 0.1")
        )
        assert any("Afterwards" in x and "n1 (new)" in x for x in texts)
    (timeline,) = (p for p in files if "timeline" in str(p) and p.suffix == ".svg")
    lanes = {
        g.get("data-node"): [x.text for x in g if x.text in ("old", "new")]
        for g in ElementTree.parse(timeline).iter()
        if g.get("data-node")
    }
    assert lanes == {"n1": ["old", "new"], "n2": ["new"], "n3": ["old"]}


@pytest.mark.slow
def test_a_misread_snapshot_is_not_blamed_on_the_adapter(t, builds):
    t.scenario("u.scenario", ROLLBACK)
    done = t.wavetank("run", *builds, "--report", "u.scenario").expect(
        1, out="equal state", not_out="adapter"
    )
    replay = re.search(r"show the state +wavetank (.*)", done.out)[1]
    assert "--against" in replay
    t.wavetank(*shlex.split(replay)).expect(0)
    report = t.read("out/report/u.md")
    assert "**Old build:** my_raft 0.1" in report and "--against" in report
    assert "**Class:** only at rollback (old 0.1: n1; new 0.2: no node; passes on either" in report


@pytest.mark.slow
def test_the_shrinker_does_not_turn_an_upgrade_into_a_rollback(t, builds):
    """Neither build reads the other's snapshot, so without its second line this fails too."""
    strict = ("my_raft.c", "if (extra.n >= sizeof s->stored)", "if (extra.n == sizeof s->record)")
    pair = "--engine", template(t.folder, "c_snapshot_header", [strict]), *builds[2:]
    t.scenario(
        "u.scenario",
        """cluster 1\noption build old\nelect n1\npropose n1 "add 1"\nsettle
        snapshot n1\nsettle\nrestart n1 with build old\nrestart n1 with build new\n""",
    )
    t.wavetank("shrink", *pair, "u.scenario").expect(1, out="--against")
    shrunk = t.read("found/u-shrunk.scenario")
    assert "option build old" in shrunk and "  restart n1 with build new" in shrunk
    assert "  restart n1 with build old" not in shrunk


@pytest.mark.slow
def test_an_upgrade_can_be_measured(t, builds):
    t.scenario(
        "u.scenario",
        'cluster 3\noption build old\nelect n1\nload "add 1" every 20ms\n'
        "advance 100ms\nrestart n1 with build new\nadvance 1s\n",
    )
    t.wavetank("run", *builds, "--measure", "--seeds=1..2", "u.scenario").expect(0, out="outage")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("edit", "difference"),
    [
        (
            ("my_raft.c", "    .can = SIM", "    .ordered_links = true,\n    .can = SIM"),
            "they differ in 'ordered_links' (only the new one)",
        ),
        (
            ("my_raft.c", '{"commit", SIM', '{"committed", SIM'),
            "their tables of messages differ at AppendEntries",
        ),
    ],
)
def test_plugins_that_cannot_be_mixed_are_refused(t, builds, edit, difference):
    t.wavetank("fuzz", "--mixed", "--engine", template(t.folder, "c", [edit]), *builds[2:]).expect(
        2, err=f"these builds cannot be mixed: {difference}"
    )


@pytest.mark.slow
def test_other_kinds_of_engines_are_refused(t, builds):
    t.scenario("u.scenario", UPGRADE)
    t.wavetank("run", *builds[2:], "u.scenario").expect(2, err="the new build is the built-in Raft")
    t.wavetank("run", "--engine", python(), *builds[2:], "u.scenario").expect(
        2, err="the old build is a plug-in"
    )
    t.wavetank("fuzz", "--rollback").expect(2, err="--rollback needs --against")


@pytest.mark.slow
def test_two_programs_need_one_kind_for_each_value(t):
    t.scenario("u.scenario", UPGRADE)
    old = "--against", python(), "u.scenario"
    more = python('"yesno","load":"number"')
    t.wavetank("run", "--engine", more, *old).expect(0)
    t.wavetank("run", "--engine", old[1], "--against", more, "u.scenario").expect(0)
    assert '"load":0' in t.read(TRACE)
    other = python('"number"')
    t.wavetank("run", "--engine", other, *old).expect(
        2, err="they differ in the value 'granted' of RequestVoteReply"
    )
