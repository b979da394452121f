"""`disk … error` in scenarios: on the built-in core, in plug-ins and through the protocol."""

import json

import pytest
from build_folder import built
from python_engines import python_engine

LED = "cluster 3; elect n1; converge; "
WRITE = 'propose n1 "add 1" as w; settle; '
NEEDS_N2 = LED + "isolate n3; disk n2 error write 2; " + WRITE + "expect w ok"
FACES = ["plugin", "program"]


def scenario(t, script):
    return t.scenario("x.scenario", script.replace("; ", "\n") + "\n")


def styled(t, face, styles, script, *options):
    engine = built(f"tests/engines/styles/styled_{face}.so")
    arguments = ("run", "--engine", engine, *options, scenario(t, script))
    return t.wavetank(*arguments, env={"STYLE": "0", "STYLES": styles})


def events(t):
    return [json.loads(line) for line in t.lines("out/json/x.trace.jsonl")]


def errors(t):
    """The node, the kind and the remaining count of each error that has come."""
    failed = [e for e in events(t) if e.get("op") == "failed"]
    return [(e["node"], e["what"], e.get("errors", 0)) for e in failed]


# ---- the built-in core

NATIVE = {
    "a write": LED + "disk n2 error write; " + WRITE + "expect n2 crashed last 1; expect w ok",
    "a running node reads nothing": "tolerant; " + LED + "disk n1 error read; " + WRITE
    + "expect w ok",
    "ok ends both": "tolerant; " + LED + "disk n2 error write 5; disk n2 error read; disk n2 ok; "
    "crash n2; restart n2; " + WRITE + "expect n2 last 2",
    "another mode ends none": "tolerant; " + LED + "disk n2 error write; disk n2 slow 1ms; "
    + WRITE + "expect n2 crashed",
    "a later count replaces": "tolerant; " + LED + "disk n2 error write 5; disk n2 error write; "
    + WRITE + "restart n2; converge; expect n2 last 2",
    "a held write": LED + "hold disk n2; " + WRITE + "disk n2 error write; release disk n2; "
    "expect n2 crashed last 1",
    "a shutdown": LED + "hold disk n2; " + WRITE + "disk n2 error write; shutdown n2; "
    "expect n2 last 1",
    "the client": LED + "disk n1 error write; " + WRITE + "expect w refused disk_failed",
    "a wiped start": LED + "crash n2; disk n2 error read 2; restart n2 wiped; restart n2; "
    "expect n2 crashed; restart n2; converge; expect n2 last 1",
    "a backup": LED + "backup n2 as b; crash n2; disk n2 error read; restart n2 from b; "
    "expect n2 crashed",
}  # fmt: skip


@pytest.mark.parametrize("name", NATIVE)
def test_the_built_in_core(t, name):
    t.wavetank("run", scenario(t, NATIVE[name])).expect(0, out="1 passed")
    t.wavetank("replay", "out/json/x.trace.jsonl").expect(0)


@pytest.mark.parametrize(
    ("line", "said"),
    [
        ("disk n1 error", "'write' or 'read'"),
        ("disk n1 error writes", "write"),
        ("disk n1 error write 0", "the number of errors"),
        ("disk n1 error read soon", "the number of errors"),
        ("disk n1 error write 2 3", "'3'"),
        ("io-error n1", "disk n1 error write"),
    ],
)
def test_a_wrong_line_is_refused(t, line, said):
    t.wavetank("check", scenario(t, f"cluster 3; {line}")).expect(2, err=said)


# ---- what shows an error


def test_the_report_names_the_error_and_its_repair(t):
    t.wavetank("run", "--verbose", scenario(t, NEEDS_N2)).expect(
        1,
        out=[
            "n2 is down (storage error, line 6).",
            "with `heal n3` before line",
            "storage error: write W3 fails",
            "crash (storage error)",
        ],
    )


def test_a_stopped_node_is_repaired_by_a_restart(t):
    script = LED + "disk n2 error write; " + WRITE + "converge; expect n2 last 2"
    t.wavetank("run", scenario(t, script)).expect(1, out="with `restart n2` before line")


def test_pictures_summaries_and_the_debugger_show_it(t):
    t.wavetank("run", scenario(t, NEEDS_N2)).expect(1)
    trace = "out/json/x.trace.jsonl"
    t.wavetank("render", "--mermaid", "--svg", "--all", trace).expect(0)
    t.wavetank("render", "--summary", "--mermaid", trace).expect(0)
    for path in ("out/svg/x_1.svg", "out/mermaid/x_1.mmd"):
        assert all(words in t.read(path) for words in ("write fails", "crash: storage error"))
    summary = t.read("out/summary/x.mmd")
    assert "its next 2 writes" in summary and "a write of n2 fails" in summary
    stepped = t.wavetank("replay", "--step", trace, stdin="break event disk op failed\ncontinue\n")
    assert "storage error: write W3 fails" in stepped.out, stepped.story()


def test_an_annotation_shows_it_and_is_replaced(t):
    path = scenario(t, LED + "disk n2 error write; " + WRITE)
    first = t.wavetank("run", "--annotate", path).expect(0, out="n2 disk error write").out
    t.write("x.scenario", first)
    assert t.wavetank("run", "--annotate", path).expect(0).out == first


def test_the_grammars_have_the_new_words(t):
    for grammar in ("--vim", "--textmate"):
        words = t.wavetank("help", grammar).expect(0).out.replace("(", "|").replace(")", "|")
        assert "|error|" in words and "|write|" in words


# ---- hosted engines


@pytest.mark.parametrize("face", FACES)
def test_a_library_may_retry(t, face):
    styled(t, face, "", NEEDS_N2).expect(0, out="1 passed")
    assert errors(t) == [("n2", "write", 1), ("n2", "write", 0)]


@pytest.mark.parametrize("face", FACES)
def test_a_library_may_refuse_or_resign(t, face):
    script = LED + "disk n1 error write; " + WRITE
    styled(t, face, "SKIPS_WORK", script + "expect w refused disk_failed; expect n1 leader").expect(
        0
    )
    styled(t, face, "RESIGNS", script + "expect n1 follower").expect(0)


@pytest.mark.parametrize("face", FACES)
def test_a_leader_that_resigns_is_explained_by_its_error(t, face):
    script = LED + "disk n1 error write; " + WRITE + "expect n1 leader"
    said = ["n1 stepped down (line 6): it had a storage error", "follower: it had a storage error"]
    styled(t, face, "RESIGNS", script, "--verbose").expect(1, out=said, not_out="wrote anything")


def test_a_lost_election_is_not_blamed_on_a_leader_that_nobody_knows(t):
    styles, hint = "ALWAYS_GUARDS DIES_AT_ERROR", "while it hears a leader"
    script = "cluster 3; disk n2 n3 error write; elect n1"
    styled(t, "plugin", styles, script).expect(1, out="storage error", not_out=hint)


@pytest.mark.parametrize("face", FACES)
@pytest.mark.parametrize("style", ["DIES_AT_ERROR", "HALTS_AFTER_STEP"])
def test_a_stop_ends_only_its_node(t, face, style):
    script = LED + "disk n2 error write; " + WRITE + "expect n2 crashed; expect w ok; "
    script += "disk n2 error read; restart n2; expect n2 crashed; restart n2; converge; "
    styled(t, face, style, script + "expect n2 applied 2").expect(0, out="1 passed")
    assert errors(t) == [("n2", "write", 0), ("n2", "read", 0)]
    assert [e["how"] for e in events(t) if e.get("kind") == "crash"] == ["storage error"] * 2
    t.wavetank("check", "out/json/x.trace.jsonl").expect(0)


@pytest.mark.parametrize("face", FACES)
def test_errors_wait_for_a_paused_node_and_end_with_ok(t, face):
    script = "tolerant; " + LED + "pause n2 n3; disk n2 n3 error write; disk n3 ok; " + WRITE
    script += "resume all; settle; expect n2 crashed; expect n3 last 2"
    styled(t, face, "DIES_AT_ERROR", script).expect(0)


def test_a_legal_reaction_is_not_called_a_broken_rule(t):
    script = "cluster 3; isolate n3; disk n2 error write; elect n1"
    styled(t, "program", "SKIPS_WORK", script).expect(1, not_out=["Raft's rule", "Broken rules"])
    styled(t, "program", "DIES_AT_ERROR", NEEDS_N2).expect(
        1, not_out=["Raft's rule", "Broken rules"]
    )


@pytest.mark.slow
def test_a_running_node_that_gave_up_is_named(t):
    engine = python_engine("storage_engine", "skips")
    t.wavetank("run", "--verbose", "--engine", engine, scenario(t, NEEDS_N2)).expect(
        1,
        out=["n2 has had a storage error (line 6).", "fails in Store.write"],
        not_out="Raft's rule",
    )


@pytest.mark.slow
def test_an_ignored_error_is_a_violation_with_its_step(t):
    engine = python_engine("storage_engine", "ignores")
    t.wavetank("run", "--engine", engine, scenario(t, NEEDS_N2)).expect(
        1,
        out=[" violated", "6  disk n2 error write 2", "! n2 accepts 2@1, but does not write"],
    )


@pytest.mark.slow
def test_without_the_capability_it_is_not_applicable_and_not_judged(t):
    engine = python_engine("design_engine")
    result = t.wavetank("run", "--engine", engine, scenario(t, NEEDS_N2))
    assert "not applicable" in result.out and "cannot get errors from its storage" in result.out
    searched = t.wavetank("fuzz", "--engine", engine, "--seeds", "1..1", "--json").expect(0)
    assert "storage_errors" in json.loads(searched.out)["not_judged"]


ERROR = {"do": "storage_error", "op": "write"}
SAVE = {"do": "save", "term": 1}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("actions", "said"),
    [
        ([ERROR, ERROR], "reports a failed write, but no such error was due"),
        ([ERROR | {"op": "read"}], "reports a failed read, but no such error was due"),
        ([ERROR | {"op": "sync"}], "known are write, read"),
        ([{"do": "halt"}], "has had no storage error since its start"),
        ([ERROR, {"do": "halt"}, SAVE], "halts, but then writes or sends"),
    ],
)
def test_a_wrong_report_is_the_adapters_mistake(t, actions, said):
    script = {"greeting": {"can": ["storage_errors"]}, "answers": [{"do": actions}]}
    engine = python_engine("scripted_engine", t.write("script.json", json.dumps(script)))
    path = scenario(t, "cluster 1; disk n1 error write; timeout n1")
    t.wavetank("run", "--no-trace", "--engine", engine, path).expect(1, out=said)


@pytest.mark.slow
@pytest.mark.long
def test_check_has_a_trial(t):
    def trial(variant):
        out = t.wavetank("check", "--engine", python_engine("storage_engine", variant)).out
        return out[out.rindex("\n", 0, out.index("storage_errors")) + 1 :]

    assert trial("halts").startswith("ok")
    assert "it reports no storage error" in trial("deaf")


def test_a_proposal_ends_if_the_library_stops_at_its_write(t):
    script = f"{LED}disk n1 error write; {WRITE}expect n1 crashed; expect w refused disk_failed"
    engine = python_engine("storage_engine", "halts")
    t.wavetank("run", "--engine", engine, scenario(t, script)).expect(0, out="1 passed")
