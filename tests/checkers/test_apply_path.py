"""A library with a wrong apply path or a failed assertion gets its cause in every search."""

import json

import pytest
from c_templates import RESTORE, replaced_plugin
from harness import check
from scripted import play

APPLY = "r->io->apply(r->program, r->applied, &r->log[r->applied]);"
OLDER_DATA = """{ raft_snapshot *kept = &r->snapshot;
    if (kept->index)
        r->io->restore(r->program, &(raft_snapshot){s->index, 0, kept->data, kept->bytes});
    else r->io->restore(r->program, s); }"""
ENGINE = "const sim_engine wavetank_engine = {"
END = "    sim_outbox_term(&s->out, s->raft->term);"
# How the template is broken, and the cause.
BREAKS = {
    "twice": ({APPLY: APPLY * 2}, "gets a command twice"),
    "skips": ({APPLY: f"if (r->applied != 3) {APPLY}"}, "misses a command"),
    "wrong_snapshot": (
        {RESTORE: "", "    keep_snapshot(r, s);": OLDER_DATA + "keep_snapshot(r, s);"},
        "restores a snapshot that is not the one of its index",
    ),
    "loses_state": (
        {"s->state = data->state;": "s->state = 0;"},
        "has another digest after it restores a snapshot",
    ),
    "by_node": ({"+ command->checksum": "+ s->config.id"}, "has two digests after one entry"),
}
CATCH_UP = """cluster 3
elect n1
propose n1 "add 1"
converge
snapshot n3
isolate n3
propose n1 "add 2"
converge
snapshot n1
heal
converge
crash n2
restart n2
converge
expect all applied equal
"""


def conformance(t, engine, *options):
    t.scenario("own.scenario", CATCH_UP)
    return t.wavetank("conformance", engine, "--scenarios", "own.scenario", *options)


def fuzz(t, *arguments):
    shown = t.wavetank("fuzz", "--json", *arguments)
    *findings, summary = map(json.loads, shown.out.splitlines())
    return findings, summary


@pytest.mark.slow
@pytest.mark.long
def test_the_template_is_not_accused(t):
    shown = conformance(t, replaced_plugin(t, "right"), "--seeds", "1..200", "--json").expect(0)
    (result,) = json.loads(shown.out)["engines"]
    check(result["apply_path_judged"] and result["as_expected"] == 1, result)


@pytest.mark.slow
@pytest.mark.long
def test_each_break_is_a_safety_cause_of_conformance(t):
    summaries = set()
    for name, (changes, _) in BREAKS.items():
        engine = replaced_plugin(t, name, changes)
        shown = conformance(t, engine, "--seeds", "none", "--json").expect(1)
        (cause,) = json.loads(shown.out)["engines"][0]["causes"]
        check(cause["class"] == "safety" and "state machine" in cause["summary"], (name, cause))
        check("did not recur" not in cause["summary"], cause)
        summaries.add(cause["summary"])
    check(len(summaries) == len(BREAKS), summaries)


@pytest.mark.slow
@pytest.mark.long
def test_a_search_shrinks_each_break_and_the_repair_passes(t):
    right = replaced_plugin(t, "right")
    for name in ("twice", "skips", "loses_state"):
        changes, cause = BREAKS[name]
        engine = replaced_plugin(t, name, changes)
        findings, _ = fuzz(t, "--engine", engine, "--seeds", "1..100", "--found", f"found/{name}")
        (finding,) = (f for f in findings if cause in f["cause"])
        check(finding["commands"] <= 10, finding)
        report = t.wavetank("run", "--no-trace", "--engine", engine, finding["file"])
        report.expect(1, out=["The harm", "reported (=) in these steps"])
        t.wavetank("run", "--no-trace", "--engine", right, finding["file"]).expect(0)


@pytest.mark.slow
def test_a_state_machine_that_lags_forever_is_stuck(t):
    changes = {"r->applied < r->commit &&": "r->applied + 1 < r->commit &&"}
    engine = replaced_plugin(t, "lags", changes)
    findings, _ = fuzz(t, "--engine", engine, "--seeds", "1..60")
    check(["never gets a committed command" in f["cause"] for f in findings] == [True], findings)
    t.wavetank("run", "--engine", engine, findings[0]["file"]).expect(1, out="state machine lacks")
    t.wavetank("check", "--engine", engine).expect(1, out="neither `applied` nor `restored`")


@pytest.mark.slow
def test_conformance_says_what_it_has_not_judged(t):
    silent = {".can = SIM_CAN_APPLIED,": "", APPLY: "", RESTORE: ""}
    engine, sentence = replaced_plugin(t, "silent", silent), "the apply path"
    shown = conformance(t, engine, "--seeds", "none").expect(0)
    check(sentence in " ".join(shown.out.split()), shown.out)
    check(sentence in t.read("out/conformance.html"), "the page does not say it")
    shown = conformance(t, engine, "--seeds", "none", "--json")
    check(json.loads(shown.out)["engines"][0]["apply_path_judged"] is False, shown.out)
    conformance(t, "native", "--seeds", "none").expect(0, not_out=sentence)


@pytest.mark.slow
def test_reports_cannot_get_lost(t):
    t.scenario("x.scenario", CATCH_UP)
    lacking = {".reports = reports,": ""}
    refused = t.wavetank("run", "--engine", replaced_plugin(t, "a", lacking), "x.scenario")
    refused.expect(2, err="its engine has no 'reports'")
    engine = replaced_plugin(t, "b", lacking | {".can = SIM_CAN_APPLIED,": ""})
    t.wavetank("run", "--engine", engine, "x.scenario").expect(1, out="has no function 'reports'")


@pytest.mark.slow
def test_each_assertion_is_a_cause(t):
    asserts = """sim_outbox_always(&s->out, "rule 1", s->config.id != 1 || !s->raft->commit, "one");
        sim_outbox_always(&s->out, "rule 2", s->config.id != 2 || !s->raft->commit, NULL);"""
    engine = replaced_plugin(t, "asserts", {END: asserts + END})
    findings, _ = fuzz(t, "--engine", engine, "--seeds", "1..40")
    causes = sorted(f["cause"] for f in findings)
    check(causes == [f"assertion: does not hold: rule {i}" for i in (1, 2)], causes)
    first = next(f for f in findings if f["cause"].endswith("1"))
    t.wavetank("run", "--engine", engine, first["file"]).expect(
        1, out='"rule 1" does not hold: one'
    )


@pytest.mark.slow
def test_an_assertion_may_fail_before_the_first_event(t):
    changes = {END: 'sim_outbox_always(&s->out, "up", false, "why");' + END}
    engine = replaced_plugin(t, "boots", changes)
    for text in ("cluster 3\nelect n1\n", 'cluster 3\npreset log n1 "1@1"\nelect n1\n'):
        result = t.wavetank("run", "--engine", engine, t.scenario("x.scenario", text))
        result.expect(1, out=['"assertion" violated', 'n1 at start: "up" does not hold: why'])
        t.wavetank("check", "out/json/x.trace.jsonl").expect(1)


@pytest.mark.slow
def test_situations_add_up_across_workers_and_shards(t):
    listed = '.sometimes = (const char *const[]){"five servers", "never", NULL},'
    reach = 'if (s->raft->servers_n == 5) sim_outbox_sometimes(&s->out, "five servers");'
    engine = "--engine", replaced_plugin(t, "mine", {ENGINE: ENGINE + listed, END: reach + END})
    _, summary = fuzz(t, *engine, "--seeds", "1..60", "-j2")
    check({"five servers", "never"} & set(summary["never_reached"]) == {"never"}, summary)
    missed = set()
    for shard in range(1, 9):
        options = "--seeds", "1..8", "--shard", f"{shard}/8", "--found", "shards"
        missed.add("five servers" in fuzz(t, *engine, *options)[1]["never_reached"])
    check(len(missed) == 2, "all shards reach the same")
    t.wavetank("fuzz", "--merge", "shards").expect(0, out='"never"', not_out="five servers")


@pytest.mark.slow
def test_every_order_finds_a_command_that_is_applied_twice(t):
    if_n3_is_first = "if (r->role == RAFT_LEADER && r->match[2] < r->applied) "
    engine = replaced_plugin(t, "race", {APPLY: APPLY + if_n3_is_first + APPLY})
    scenario = t.scenario(
        "x.scenario", 'cluster 3\npreset elected n1\npropose n1 "add 1"\nsettle\n'
    )
    t.wavetank("run", "--engine", engine, scenario).expect(0)
    t.wavetank("run", "--every-order", "--engine", replaced_plugin(t, "right"), scenario).expect(0)
    t.wavetank("run", "--every-order", "--engine", engine, scenario).expect(1, out="applied")


def test_a_program_passes_its_situations_on(t):
    reach = ("timeout n1", {"do": [{"do": "sometimes", "name": "b"}]})
    play(t, ["cluster 1", "tolerant", reach], sometimes=["a", "b"]).expect(0)
    check('reached \\"b\\"' in t.read("out/json/x.trace.jsonl"), "the trace does not show it")
