"""A scenario that is right on the built-in Raft passes on a library, or its report says why not."""

import json
import re
import shlex
import sys
from pathlib import Path

import pytest
from harness import ROOT, craft_plugin
from hosted_library import built_engine

pytestmark = pytest.mark.slow

PASSES = "The scenario passes on the built-in Raft"
BOTH = "the scenario then passes on both engines"
REFUSED = "cluster 3; elect n1; isolate n1; timeout n2; settle; expect n2 leader"
PAUSED = "cluster 3; elect n1; pause n1; elect n2; expect n2 leader"
LATER_TERMS = "cluster 3; elect n1; isolate n1; " + "; ".join(
    f"timeout {node}; settle" for node in ("n2", "n3", "n2")
)
TRACE = "out/json/x.trace.jsonl"
FILES = {
    "etcd": "etcd.so", "hashicorp": "hashicorp.so", "tikv": "tikv.so", "openraft": "openraft.so",
    "go": "go", "goroutines": "goroutines", "rust": "rust.so", "c": "c.so",
}  # fmt: skip
ENGINES = [*FILES, "craft", "microraft", "java", "python"]


def python(path, *words):
    return shlex.join([sys.executable, "-S", f"{ROOT}/{path}", *words])


def engine(name):
    if name == "craft":
        return craft_plugin()
    if name == "python":
        return python("sim/engines/new/python/main.py")
    if name == "microraft":
        return shlex.join(["java", "@" + built_engine(name, "microraft/engine")])
    if name == "java":
        return shlex.join(["java", "-cp", built_engine(name, "java"), "Main"])
    return built_engine(name, FILES[name])


def guarding(*variants):
    return python("tests/engines/guarding_engine.py", *variants)


def run(t, library, text, *options):
    path = t.write("x.scenario", text.replace("; ", "\n") + "\n")
    return t.wavetank("run", "--engine", library, *options, path)


def scenarios_of(page):
    return re.findall(r"```scenario\n(.*?)```", Path(ROOT, page).read_text("utf-8"), re.S)


# ---- the first scenarios


@pytest.mark.parametrize("name", ENGINES)
def test_the_first_scenarios_pass_on_every_engine(t, name):
    texts = [Path(ROOT, "docs/examples/split.scenario").read_text("utf-8")]
    for page in "faults", "time", "how_it_works":
        texts += scenarios_of(f"docs/tutorial/{page}.md")
    # The README's list of commands needs every feature, which a template lacks.
    for i, text in enumerate(scenarios_of("README.md")[:1] + texts):
        t.write(f"s/{i}.scenario", text)
    t.wavetank("run", "--no-trace", "--engine", engine(name), "s").expect(
        0, not_out="not applicable"
    )


def test_the_commands_of_the_readme_pass_on_the_library_that_it_names(t):
    path = t.write("x.scenario", scenarios_of("README.md")[1])
    t.wavetank("run", "--engine", engine("etcd"), path).expect(0, out="1 passed")


@pytest.mark.parametrize("name", ["etcd", "hashicorp", "craft", "python"])
def test_the_readme_fails_without_its_heartbeat_on_a_library_too(t, name):
    text = scenarios_of("README.md")[0].replace("  heartbeat n1\n", "")
    run(t, engine(name), text).expect(1, out="found n3 leader", not_out=PASSES)


@pytest.mark.parametrize("name", ["hashicorp", "craft"])
def test_elect_gets_past_a_paused_leader(t, name):
    run(t, engine(name), PAUSED).expect(0)


# ---- a library that guards its leader


@pytest.mark.parametrize("name", ["guarding", "hashicorp", "craft"])
@pytest.mark.parametrize(
    ("text", "edit"),
    [
        (REFUSED, "with `elect n2` in place of line 4"),
        (
            "cluster 3; elect n1; crash n1; elect n2; expect n2 leader term 2",
            "with `expect n2 leader term at least 2` in place of line 5",
        ),
        (
            "cluster 3; elect n1; isolate n1; timeout n2; deliver n2 -> n3; "
            "expect n3 vote n2 term 2; expect n2 candidate",
            "with `crash n3` and `restart n3` before line 4",
        ),
    ],
    ids=["elect", "term", "restart"],
)
def test_the_step_comes_first_and_an_edit_passes_on_both(t, name, text, edit):
    library = guarding() if name == "guarding" else engine(name)
    out = run(t, library, text).expect(1, not_out=["unknown reason", "is correct"]).out
    assert out.splitlines()[1].startswith(PASSES + ". The runs part here")
    assert re.search(f"{re.escape(edit)}.*{BOTH}", out), out


@pytest.mark.parametrize(
    ("ending", "has_edit"), [("settle; expect n2 leader", True), ("expect n2 term 2", False)]
)
def test_the_edit_is_found_beside_a_constant_pre_vote_but_not_for_it(t, ending, has_edit):
    library = python("tests/engines/pre_voting_template.py")
    out = run(t, library, f"cluster 3; elect n1; crash n1; timeout n2; {ending}").expect(1).out
    assert (f"with `elect n2` in place of line 4: {BOTH}" in out) == has_edit


def test_an_edit_is_found_if_only_the_leader_itself_refuses(t):
    text = "cluster 2; elect n1; timeout n2; settle; expect n2 leader"
    run(t, engine("craft"), text).expect(1, out="with `elect n2` in place of line 3: " + BOTH)


def test_the_reason_names_the_declaration_also_in_a_stored_trace(t):
    words = "in this engine a node gives no vote while it knows a leader"
    run(t, guarding(), REFUSED).expect(1, out=words)
    out = t.wavetank("replay", "--step", TRACE, stdin="f\n:why\n").out
    assert words in " ".join(out.split())


@pytest.mark.parametrize("options", [["--seeds", "1..3"], ["--keep-going"], ["--verbose"]])
def test_it_is_named_in_every_kind_of_run_and_in_junit(t, options):
    run(t, guarding(), REFUSED, "--junit", "x.xml", *options).expect(1, out=[PASSES, BOTH])
    assert PASSES in t.read("x.xml")


def test_of_several_failures_only_the_first_is_explained(t):
    result = run(t, guarding(), REFUSED + "; expect n2 term 7", "--keep-going")
    result.expect(1, not_out=PASSES)  # the built-in Raft fails too
    result = run(t, guarding(), REFUSED + "; expect n3 follows n2", "--keep-going")
    result.expect(1, out=[PASSES, "line 5: n3 receives n2's RequestVote"])


def test_a_line_that_names_the_engine_does_not_hide_the_difference(t):
    run(t, guarding(), "engine guarding; " + REFUSED).expect(1, out=[PASSES, BOTH])


@pytest.mark.parametrize(
    ("variant", "text"),
    [
        ("undeclared", REFUSED),
        ("plain", REFUSED + "; expect n2 follower"),
        ("never_votes_again", "cluster 3; elect n1; crash n1; elect n2; expect n2 leader"),
        ("never_votes_again", "cluster 3; elect n1; crash n1; await leader within 5s"),
        ("never_votes_again", LATER_TERMS + "; expect n2 leader term 4"),
        ("stops", REFUSED),
    ],
    ids=["undeclared", "fails_on_the_core", "bug_at_elect", "bug_in_time", "other_value", "crash"],
)
def test_no_other_failure_gets_such_an_edit(t, variant, text):
    run(t, guarding(variant), text).expect(1, not_out=["legal", BOTH])


@pytest.mark.parametrize("variant", ["plain", "never_votes_again"])
def test_a_report_costs_at_most_five_more_runs_of_the_library(t, variant):
    text = REFUSED.replace("elect n1", "elect n1; await n1 leader within 1s")
    documented = "name=hashicorp", "version=1.7.3"
    run(t, guarding(variant, *documented, f"count={t.path('with')}"), text).expect(1, out=PASSES)
    run(t, guarding(variant, "undeclared", f"count={t.path('without')}"), text).expect(1)
    assert 0 < len(t.read("with")) - len(t.read("without")) <= 5


def test_an_edit_that_only_the_library_fails_is_not_offered(t):
    run(t, guarding("never_votes_again"), REFUSED).expect(1, out=PASSES, not_out=BOTH)


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("etcd", 'cluster 3; elect n1; propose n1 "add 1"; settle; expect n2 commit 1'),
        ("etcd", "cluster 3; elect n1; remove n1; settle; expect not n1 leader"),
        ("craft", "cluster 1; campaign n1"),
    ],
)
def test_no_difference_is_called_legal(t, name, text):
    run(t, engine(name), text).expect(1, out=PASSES, not_out=["legal", "engines differ"])


def test_the_reason_says_that_a_promotion_counts_only_when_it_is_applied(t):
    text = "cluster 2; learner n3; elect n1; converge; crash n2; promote n3 as p"
    result = run(t, engine("etcd"), text + "; await p ok within 1s")
    result.expect(1, out="in this engine it counts only when it is applied")


def test_a_leader_without_a_timer_is_not_told_to_turn_on_check_quorum(t):
    text = "cluster 3; option check_quorum on; elect n1; timeout n1"
    run(t, engine("hashicorp"), text).expect(1, out="checks its quorum without that timer")


# ---- documented bugs

LOOKS = "looks like a documented bug of "
CONFLICT = (
    'cluster 3; elect n1; isolate n1; repeat 3; propose n1 "add 2"; end; elect n3; '
    'propose n3 "add 4"; settle; snapshot n3; heal; advance 300ms'
)


def test_a_run_names_the_file_and_the_search_that_accepts_it(t):
    out = run(t, engine("hashicorp"), CONFLICT).expect(1, out="(same symptom; not proved)").out
    assert Path(out.splitlines()[2].strip()).samefile(
        f"{ROOT}/sim/engines/hashicorp/found/snapshot_keeps_conflicting_entries.scenario"
    )
    assert re.search(r"fuzz --engine \S+ --known \S*sim/engines/hashicorp/found\n", out)


def test_a_run_with_a_recovery_that_the_file_lacks_gets_no_pointer(t):
    text = CONFLICT.replace("elect n1; ", "crash n2; restart n2 wiped; elect n1; ")
    run(t, engine("hashicorp"), text).expect(1, out="Log Matching", not_out=LOOKS)


@pytest.mark.parametrize(
    ("name", "finding"),
    [
        ("etcd", "led_twice"),
        ("hashicorp", "snapshot_reverts_membership"),
        ("craft", "old_term_counted"),
        ("tikv", "batch_follows_the_wrong_entry"),
        ("microraft", "removed_leader_votes_for_itself"),
        ("openraft", "learner_obeys_a_transfer"),
    ],
)
def test_each_bundled_library_has_the_version_of_its_findings(t, name, finding):
    text = Path(ROOT, f"sim/engines/{name}/found/{finding}.scenario").read_text("utf-8")
    path = t.write("x.scenario", re.sub(r"(?m)^ *expect violation.*\n", "", text))
    result = t.wavetank("run", "--engine", engine(name), path)
    result.expect(1, out=[LOOKS + name, f"found/{finding}.scenario"])


@pytest.mark.parametrize(("version", "is_named"), [("1.7.3", True), ("1.7.30", False)])
def test_another_version_gets_no_pointer(t, version, is_named):
    library = guarding("any_previous_term", "name=hashicorp", f"version={version}")
    text = 'cluster 3; elect n1; isolate n1; propose n1 "add 1"; elect n2; heal; propose n2 "add 2"'
    result = run(t, library, text + "; settle").expect(1, out="Log Matching")
    assert (LOOKS in result.out) == is_named


def test_a_search_keeps_its_findings_new_and_names_their_files(t):
    search = "fuzz", "--engine", engine("hashicorp"), "--seeds", "20..20"
    out = t.wavetank(*search).expect(1, out=[LOOKS, "1 new finding; 1 has a documented"]).out
    finding = json.loads(t.wavetank(*search, "--json").expect(1).out.splitlines()[0])
    assert not finding["known"] and all(path in out for path in finding["resembles"])
    assert finding["resembles"][0].endswith("found/snapshot_reverts_membership.scenario")


def test_the_command_that_accepts_a_finding_keeps_the_settings(t):
    own = "--waive", "two_votes", t.write("ours.scenario", "cluster 5\n")
    result = t.wavetank("fuzz", "--engine", engine("hashicorp"), "--seeds", "6..6", *own)
    assert re.search(rf"To accept \w+:\n.* --known \S+ {' '.join(own)}\n", result.expect(1).out)


# ---- a team's own settings


@pytest.mark.usefixtures("planted_bugs")
def test_a_finding_keeps_the_options_of_its_starting_scenario(t):
    options = ["option election_timeout 1s..2s", "option pipeline_max 2", "option batch_max 7"]
    t.write("start.scenario", "\n".join(["cluster 3", *options, ""]))
    t.wavetank("fuzz", "--bug", "vote_twice", "--seeds", "1..60", "start.scenario").expect(1)
    found = list(Path(t.path("found")).glob("*.scenario"))
    assert found and all(set(options) <= set(f.read_text().splitlines()) for f in found)
    t.wavetank("shrink", "--bug", "vote_twice", "--found", "short", str(found[0])).expect(1)
    assert "batch_max" not in next(Path(t.path("short")).glob("*.scenario")).read_text()


def test_a_kept_mode_is_not_said_to_be_needed(t):
    t.write("start.scenario", 'cluster 3\noption modes "default_lease"\n')
    search = "fuzz", "--engine", engine("hashicorp"), "--seeds", "1..12", "start.scenario"
    t.wavetank(*search).expect(1, not_out="only in the mode")
    assert all("default_lease" in f.read_text() for f in Path(t.path("found")).glob("*.scenario"))


def test_the_default_trailing_logs_spare_a_follower_the_snapshot(t):
    text = (
        'elect n1; isolate n3; repeat 5; propose n1 "add 1"; end; settle; snapshot n1; heal; '
        'converge; expect n3 state "5" and not sent InstallSnapshot'
    )
    run(t, engine("hashicorp"), "cluster 3; " + text).expect(1)
    mode = 'option modes "default_trailing_logs"'
    run(t, engine("hashicorp"), f"cluster 3; {mode}; {text}").expect(0)


def test_a_search_does_not_draw_that_mode(t):
    search = "fuzz", "--seeds", "1..20", "-j1", "--engine-log", "log"
    t.wavetank(*search, "--engine", guarding("modes=other,default_trailing_logs"))
    starts = [line for line in t.lines("log") if line.startswith(">") and '"modes"' in line]
    assert any("other" in x for x in starts) and not any("default_trailing" in x for x in starts)


def test_the_help_and_the_hint_agree_with_each_row_of_the_manual(t):
    page = Path(ROOT, "docs/library/settings.md").read_text("utf-8")
    rows = re.findall(r"(?m)^\| (`.*`) \| (.*) \|$", page)
    assert len(rows) > 25
    for names, how in rows:
        for field in re.findall(r"\w+", names):
            helped = t.wavetank("help", field).expect(0).out
            hint = t.wavetank("check", t.write("x.scenario", f"cluster 3\noption {field} 1s\n"))
            for text in helped, hint.expect(2, not_err="write: option").err:
                assert how.replace("`", "'") in " ".join(text.split())


@pytest.mark.parametrize(
    ("field", "hint"),
    [("Pulse", "sets Pulse='option heartbeat'."), ("Depth", "No option or mode changes that")],
)
def test_the_hint_for_another_library_comes_from_its_settings(t, field, hint):
    library = python("tests/engines/variant_engine.py", "Pulse={heartbeat}", "Depth=2")
    run(t, library, f"cluster 3; option {field} 1s").expect(2, err=hint)
