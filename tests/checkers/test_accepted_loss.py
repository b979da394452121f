"""`accepting loss`: what a recovery gives up, and what is still a violation after it."""

import json
import re
from pathlib import Path

import pytest
import random_recoveries
from harness import ROOT, Case, built, check, needs_bugs
from hosted_library import built_engine
from lsp_session import ask, opened, session
from recovery_runs import CLEARED, FIVE, LAGGING, TRACE, given_up, recovery
from short_scripts import run, write

# The backup has "add 1" as 2@1, and lacks "add 10" at 3@1.
TEN = """cluster 3; elect n1; propose n1 "add 1"; converge; backup n1 as nightly
    propose n1 "add 10" as ten; converge"""
RESTORE = "restart n1 from nightly forcing config n1 accepting loss"
RESTORED = f'{TEN}; crash all; {RESTORE}; await n1 leader state "1" within 2s; converge'
REBUILT = f"""{RESTORED}; restart n2 wiped; add n2 as joined; await joined ok within 3s
    await n2 state "1" within 1s"""
ALL_RESTORED = f"{TEN}; crash all; restart all from nightly accepting loss"
LOST_TEN = "Given up at line 9: the acknowledged write \"add 10\" (3@1, request 'ten')."


def events_of(t: Case, path: str = TRACE) -> list[dict]:
    return [json.loads(line) for line in t.lines(path)]


# Each script, and the writes that it gives up.
PASSING = {
    "rebuilt": (REBUILT, ["add 10"]),
    "all_from_backup": (f'{ALL_RESTORED}; elect n3; converge; expect all state "1"', ["add 10"]),
    "ends_at_the_restart": (ALL_RESTORED, ["add 10"]),
    "one_line_each": (
        f"""{TEN}; crash all; restart n1 from nightly accepting loss
        restart n2 from nightly accepting loss; restart n3 from nightly; elect n2; converge""",
        ["add 10"],
    ),
    "all_wiped": (
        f"""{TEN}; crash all; restart all wiped accepting loss; elect n2; propose n2 "add 7"
        converge; expect all term 1 state "7" """,
        ["add 1", "add 10"],
    ),
    "wrong_survivor": (
        f"{LAGGING}; crash all; restart n3 forcing config n3 accepting loss; elect n3",
        ["add 5"],
    ),
    "right_survivor": (f"{FIVE}; crash all; restart n2 forcing config n2 accepting loss", []),
    "survivor_with_another_entry": (
        f"""{FIVE}; isolate n1; propose n1 "add 9"; elect n2; propose n2 "add 1"; settle; crash all
        restart n1 forcing config n1 accepting loss; await n1 leader state "14" within 2s""",
        ["add 1"],
    ),
    "longer_of_two_survivors": (
        f"""{LAGGING}; crash all; heal; restart n2 n3 forcing config n2 n3 accepting loss
        await n2 n3 state "5" within 3s""",
        [],
    ),
    "follower_of_a_healthy_cluster": (
        f'{FIVE}; crash n3; restart n3 wiped accepting loss; await n3 state "5" within 2s',
        [],
    ),
    "wiped_majority_is_caught_up": (
        f'{FIVE}; crash n2 n3; restart n2 n3 wiped accepting loss; converge; expect all state "5"',
        [],
    ),
    "wiped_majority_elects": (
        f"""{FIVE}; isolate n1; step_down n1; crash n2 n3; restart n2 n3 wiped accepting loss
        elect n2""",
        ["add 5"],
    ),
    "with_options": (
        f"{TEN}; restart all from nightly accepting loss with pre_vote on; elect n2; converge",
        ["add 10"],
    ),
    "old_member_is_overwritten": (
        f"""{TEN}; crash all; restart n1 n2 from nightly accepting loss; elect n2; settle
        restart n3; expect n3 has ten; converge; expect n3 state "1" and not n3 has ten
        elect n3""",
        ["add 10"],
    ),
    "old_leader_stays_cut_off": (
        f"""{TEN}; isolate n1; crash n2 n3; restart n2 from nightly forcing config n2 accepting loss
        propose n1 "add 3"; elect n2; propose n2 "add 4"; advance 1s; expect n2 state "5" """,
        ["add 10"],
    ),
    "old_messages_are_dropped": (
        f"""{TEN}; heartbeat n1; propose n1 "add 3"; crash all
        restart all from nightly accepting loss; expect queue 0""",
        ["add 10"],
    ),
    "read_and_conditions": (
        f"""{RESTORED}; read n1 "get" as r; await r ok "1" within 1s
        expect ten ok and not ten committed and not n1 has ten and n2 has ten""",
        ["add 10"],
    ),
    "session_is_lost_and_its_number_used_again": (
        """cluster 3; elect n1; converge; backup n1 as b; elect n2; request anna "add 1" as a
        await a ok within 1s; crash all; restart all from b accepting loss; elect n2
        request bob "add 2" as b; await b ok "2" within 1s
        request anna "add 4" as c; await c ok "6" within 1s""",
        ["add 1"],
    ),
    "retried_write_is_in_the_backup": (
        """cluster 3; elect n1; request anna "add 1" as a; await a ok within 1s; converge
        request anna "add 2" as b; deliver n1 -> n2; backup n2 as b; crash n1
        await b ok within 3s; crash all; restart n2 from b forcing config n2 accepting loss
        expect n2 state "3" """,
        [],
    ),
    "second_recovery_goes_back_further": (
        f"""{RESTORED}; propose n1 "add 2"; settle; crash n1; restart all wiped accepting loss
        elect n3; converge; expect all state "0" """,
        ["add 10", "add 1", "add 2"],
    ),
}


def test_the_run_goes_on_and_lists_the_writes_that_are_given_up(t: Case) -> None:
    for name, (script, _) in PASSING.items():
        write(t, script, f"all/{name}")
    out = t.wavetank("run", "all").expect(0, out=f"{len(PASSING)} passed").out
    for part in out.split("passed   ")[1:]:
        name = part.split()[0].removeprefix("all/")
        assert re.findall('acknowledged write "(.*)"', part) == PASSING[name][1], part
    traces = sorted(str(path) for path in Path(t.path("out/json")).rglob("*.jsonl"))
    t.wavetank("check", *traces).expect(0)


def test_every_output_of_a_passing_run_names_the_loss(t: Case) -> None:
    words = "1 acknowledged write was given up"
    run(t, REBUILT, "--no-trace").expect(0, out=[f"but {words}", LOST_TEN])
    run(t, REBUILT, "--tap").expect(0, out=[words, LOST_TEN])
    run(t, REBUILT, "--junit", "results.xml").expect(0)
    assert words in t.read("results.xml")
    t.wavetank("check", TRACE).expect(0, out=LOST_TEN)
    t.wavetank("replay", TRACE).expect(0, out="the same again")
    loss, restart = [e for e in events_of(t) if e.get("kind") in ("loss", "restart")][:2]
    assert restart["accepts_loss"]
    assert (loss["kept"], loss["last"]) == (2, 3)
    assert (loss["requests"], loss["commands"], loss["entries"]) == (["ten"], ["add 10"], ["3@1"])
    shown = t.wavetank("replay", "--step", TRACE, stdin=f":goto {loss['seq']}\n:next\n")
    shown.expect(0, out=["loss: gives up entry 3", "add 10", "forcing config n1 accepting loss"])


def test_other_seeds_and_orders_name_the_loss(t: Case) -> None:
    script = """cluster 3; preset elected n1; backup n1 as b; propose n1 "add 1"; settle; crash all
        restart n1 n2 from b accepting loss; elect n2; expect n2 state "0" """
    assert given_up(run(t, script, "--seeds", "1..5")) == ["add 1"]
    run(t, script, "--every-order").expect(0, out="1 acknowledged write was given up in some order")


def test_annotations_and_pictures_show_the_loss(t: Case) -> None:
    annotated = run(t, REBUILT, "--annotate").expect(0, out="1 write given up").out
    again = t.wavetank("run", "--annotate", t.write("again.scenario", annotated)).expect(0)
    assert again.out == annotated
    run(t, REBUILT).expect(0)
    for folder, options in ("whole", ["--svg"]), ("summary", ["--summary"]):
        t.wavetank("render", *options, TRACE, "-o", folder).expect(0)
        picture = "".join(path.read_text("utf-8") for path in Path(t.path(folder)).rglob("*.svg"))
        for label in "accepting loss", "gives up entry 3", "(1 acknowledged write)":
            check(label in picture, f"{options}: the picture lacks {label}")


def test_the_summary_tells_a_new_write_from_the_one_that_it_repeats(t: Case) -> None:
    history = 'elect n1; propose n1 "add 5"; converge'
    script = f"cluster 3; {history}; crash all; restart all wiped accepting loss; {history}"
    run(t, script).expect(0)
    t.wavetank("render", "--summary", TRACE).expect(0)
    words = re.sub("<[^>]*>", "", t.read("out/summary/x.svg"))
    assert words.count("n1 writes") == 2 and words.count("gives up") == 1, words
    assert "given up" not in words and "although" not in words


@pytest.mark.parametrize("writes, told", [
    (1, '(1 acknowledged write): "add 1"'),
    (3, '(3 acknowledged writes): "add 1", "add 2", "add 3"'),
    (5, '(5 acknowledged writes): "add 1" … "add 5"'),
])  # fmt: skip
def test_the_summary_tells_what_is_given_up_in_one_row(t: Case, writes: int, told: str) -> None:
    history = "; ".join(f'propose n1 "add {i + 1}"' for i in range(writes))
    recovery = "crash all; restart all wiped accepting loss"
    run(t, f"cluster 3; elect n1; {history}; converge; {recovery}").expect(0)
    t.wavetank("render", "--summary", "--mermaid", TRACE).expect(0)
    text = t.read("out/summary/x.mmd").replace("<br/>", " ").replace("#40;", "(")
    [row] = (line for line in text.splitlines() if re.search("giv|lost", line))
    assert row.endswith(told), text


@pytest.mark.parametrize("later, blames_disk", [
    ("", False),
    ("restart n2 wiped; add n2; converge;", False),
    ("restart n2 wiped; add n2; converge; crash n2; restart n2 wiped;", True),
])  # fmt: skip
def test_a_failed_line_blames_no_recovered_disk(t: Case, later: str, blames_disk: bool) -> None:
    script = f"""cluster 3; elect n1; converge; backup n1 as b; propose n1 "add 10"; converge
        crash all; restart n1 from b forcing config n1 accepting loss; await n1 leader within 2s
        converge; {later} expect {"n2 last 9" if blames_disk else 'n1 state "10"'}"""
    result = run(t, script).expect(1, out="What was lost")
    assert ("Raft assumes" in result.out) == blames_disk, result.out
    assert blames_disk or 'the acknowledged write "add 10"' in result.out, result.out


def test_a_stored_trace_is_judged_by_its_loss(t: Case) -> None:
    run(t, RESTORED).expect(0)
    t.write("edited.jsonl", t.read(TRACE).replace('"kept":2', '"kept":3'))
    t.wavetank("check", "edited.jsonl").expect(1, err="Leader Completeness is violated")


def test_a_failed_line_counts_the_writes_that_it_does_not_list(t: Case) -> None:
    writes = "; ".join(f'propose n1 "add {n}"' for n in (20, 30, 40, 50))
    script = f"""{TEN}; {writes}; converge; crash all; {RESTORE}; await n1 leader within 2s
        expect n1 state "151\""""
    run(t, script).expect(1, out=['write "add 30"', "2 more acknowledged writes."])


def test_a_summary_tells_what_a_second_recovery_brings_back(t: Case) -> None:
    script = f"""{RESTORED}; propose n1 "add 2"; settle; crash n1
        restart n2 forcing config n2 accepting loss; expect n2 crashed"""
    run(t, script).expect(1, out="Brought back at line 15")
    t.wavetank("render", "--summary", "--mermaid", TRACE).expect(0)
    summary = t.read("out/summary/x.mmd").replace("<br/>", " ")
    assert "gives up entries 3..4, and brings back the earlier entry 3" in summary
    assert 'at the cost of 1 acknowledged write): "add 2"' in summary


def test_a_second_recovery_can_bring_the_writes_back(t: Case) -> None:
    script = f"""{RESTORED}; propose n1 "add 2" as two; settle; crash n1
        restart n2 forcing config n2 accepting loss; await n2 leader state "11" within 2s
        converge; restart n1 wiped; add n1; await n1 state "11" within 3s
        expect ten committed and not two committed"""
    result = run(t, script)
    assert given_up(result) == ["add 10", "add 2"]
    result.expect(0, out=["but 1 acknowledged write was", "Brought back at line 15"])
    t.wavetank("check", TRACE).expect(0)


@pytest.mark.slow
def test_an_old_backup_outlasts_what_a_long_run_forgets(t: Case) -> None:
    script = """cluster 3; option snapshot_every 50; elect n1; repeat 70; propose n1 "add 1"; end
        converge; backup n3 as b; repeat 2200; propose n1 "add 1"; settle; end; crash all
        restart all from b accepting loss; elect n2; propose n2 "add 1"; converge
        expect all state "71" """
    run(t, script).expect(0, out=["2200 acknowledged writes were", "2195 more"])
    t.wavetank("check", TRACE).expect(0)


# ---- what is still a violation ----

RETURNING = {
    "became leader": f"{RESTORED}; isolate n1; restart n2 n3; advance 2s",
    "started with a state": f"""{TEN}; snapshot n2; crash all; {RESTORE}; restart n2""",
    "answered a client": f"""{TEN}; isolate n2; crash n2
        restart n2 from nightly forcing config n2 accepting loss; read n1 "get"; settle""",
    "committed them": f"""{TEN}; isolate n2; crash n2
        restart n2 from nightly forcing config n2 accepting loss; propose n1 "add 2"; settle""",
    # The new leader has another entry with the index and term of the old member's last one.
    "acknowledged them": """cluster 3; elect n1; converge; backup n1 as b; elect n2
        propose n2 "add 10"; converge; crash all; restart n1 n2 from b accepting loss; elect n1
        propose n1 "add 2"; settle; restart n3; heartbeat n1; settle""",
}


@pytest.mark.parametrize("deed", RETURNING)
def test_an_old_member_must_not_serve_what_was_given_up(t: Case, deed: str) -> None:
    result = run(t, RETURNING[deed])
    result.expect(1, out=["State Machine Safety is violated", "gave up the entries from index"])
    assert re.search(f"still has them, and ({deed}|committed them)", result.out), result.story()
    lines = recovery(result)
    check(lines[-1] == CLEARED and "must stay down until it is wiped" in lines[-2], lines)
    t.wavetank("check", TRACE).expect(1, err="still has them")


@pytest.mark.parametrize(
    "script",
    [
        f"{FIVE}; crash n2 n3; restart n2 n3 wiped accepting loss; isolate n1; elect n2",
        """cluster 3; elect n1; converge; backup n3 as b; elect n2; propose n2 "add 1"; converge
        isolate n3; crash n3; restart n3 from b forcing config n3 accepting loss; elect n3""",
    ],
    ids=["wiped", "forced"],
)
def test_the_term_of_an_old_leader_that_still_runs_is_not_free(t: Case, script: str) -> None:
    result = run(t, script)
    result.expect(1, out=["Election Safety is violated", CLEARED], not_out="add `accepting loss`")
    assert re.search("An old leader must be stopped first|The cluster is split", result.out)
    t.wavetank("check", TRACE).expect(1, err="Election Safety is violated")


def test_a_snapshot_that_was_given_up_does_not_have_a_later_write(t: Case) -> None:
    script = f"""{TEN}; propose n1 "add 10"; converge; snapshot n3; crash all; {RESTORE}
        await n1 leader within 2s; propose n1 "add 2" as new; settle
        expect new ok and n1 last 4@2 and n3 snapshot 4@1; expect n1 has new and not n3 has new"""
    run(t, script).expect(0)


def test_an_entry_that_was_given_up_is_not_the_later_write_in_its_place(t: Case) -> None:
    script = f"""cluster 3; elect n1; backup n1 as nightly; elect n2; propose n2 "add 10" as ten
        converge; crash all; {RESTORE}; await n1 leader within 2s; propose n1 "add 2" as new; settle
        expect new ok and n1 last 3@2 and n3 last 3@2
        expect n1 has new and not n3 has new; expect n3 has ten and not n1 has ten"""
    run(t, script).expect(0)


def test_the_restored_node_must_not_get_the_writes_back_from_an_old_leader(t: Case) -> None:
    script = f"{TEN}; crash n2; restart n2 from nightly forcing config n2 accepting loss; converge"
    run(t, script).expect(1, out="n2 still has them")
    compacted = script.replace("crash n2", "snapshot n1; crash n2")
    run(t, compacted).expect(1, out="n2 still has them, and installed them with a snapshot")


@pytest.mark.parametrize(
    "script",
    [
        f"""{RESTORED}; propose n1 "add 2"; settle; crash n1
        restart n1 from nightly forcing config n1""",
        f"{ALL_RESTORED}; crash n1 n2; restart n1 n2 wiped; isolate n3; timeout n1",
        f"""{FIVE}; crash n1 n2; restart n1 n2 wiped accepting loss; elect n3; converge
        isolate n3; crash n1 n2; restart n1 n2 wiped""",
    ],
    ids=["of_a_new_write", "of_a_kept_write", "after_a_catch_up"],
)
def test_a_later_loss_is_a_violation(t: Case, script: str) -> None:
    result = run(t, f"{script}; elect n1")
    result.expect(1, out=["Leader Completeness is violated", "add `accepting loss`"])
    check('leads without the acknowledged write "add 10"' not in result.out, result.story())


def test_the_report_mentions_the_words_only_where_they_help(t: Case) -> None:
    advice = "add `accepting loss` to the restart in line 9."
    run(t, REBUILT.replace(" accepting loss", "")).expect(1, out=advice)
    t.wavetank("check", TRACE).expect(1, err=advice)
    split = f"{FIVE}; crash all; restart n1 forcing config n1; restart n2 forcing config n2"
    run(t, f"{split}; advance 2s").expect(1, not_out="accepting loss")


# ---- the language ----


def test_a_node_may_be_called_accepting(t: Case) -> None:
    script = """cluster accepting loss n3; elect n3; crash all; restart accepting loss
        expect accepting loss up; restart n3 forcing config n3 accepting loss
        expect n3 config accepting loss n3; crash loss; restart loss wiped accepting loss"""
    run(t, script).expect(0)
    assert [e["node"] for e in events_of(t) if e.get("accepts_loss")] == ["loss"]
    ambiguous = "cluster accepting n2; restart n2 forcing config n2 accepting loss"
    run(t, ambiguous).expect(2, err="'accepting' is the name of a node")
    twice = ambiguous.replace("config n2", "config accepting n2")
    run(t, twice).expect(2, err=["'accepting' is named twice", "give that node another name"])


def test_each_mistake_is_named(t: Case) -> None:
    mistakes = {
        "restart n1 accepting loss": "a plain restart loses nothing",
        "restart n1 wiped accepting": "'loss' must follow 'accepting'",
        "restart n1 from b acepting loss": "did you mean 'accepting loss'?",
        "restart n1 forcing config n1 accept loss": "forcing config n1 accepting loss",
        "restart n1 from b accepting loss forcing config n1": "'forcing' does not belong here",
        "restart n1 wiped with pre_vote on accepting loss": "must come before 'with'",
        "restart n1 accepting loss wiped": "the words are 'wiped accepting loss'",
    }
    result = run(t, "; ".join(["cluster 3; backup n1 as b", *mistakes])).expect(2)
    for words in mistakes.values():
        check(words in result.err, f"{words}\n{result.story()}")


@pytest.mark.parametrize(
    "parts, hint",
    [
        ("accepting loss forcing config n1", "the order is: from NAME, forcing config NODES,"),
        ("forcing config n1 from nightly", "the order is: from NAME, forcing config NODES,"),
        ("form nightly", "did you mean 'from nightly'?"),
        ("nightly", "did you mean 'from nightly'?"),
        ("from backup nightly", "did you mean 'from nightly'?"),
    ],
)
def test_a_wrong_restart_gets_its_repair(t: Case, parts: str, hint: str) -> None:
    run(t, f"cluster 3; backup n1 as nightly; crash n1; restart n1 {parts}").expect(2, err=hint)


def test_help_and_the_editor_know_the_words(t: Case) -> None:
    for words in "accepting", "accepting loss":
        t.wavetank("help", *words.split()).expect(0, out=["restart - ", "from NAME accepting loss"])
    for start, word in ("restart n1 wiped ", "accepting"), ("restart n1 from b accepting ", "loss"):
        text = f"cluster 3\nbackup n1 as b\n{start}"
        _, reply = session(t, opened(t, text), ask(t, "completion", 2, len(start)))
        assert f'"{word}"' in json.dumps(reply)


@pytest.mark.slow
def test_shrinking_keeps_the_words_with_their_recovery(t: Case) -> None:
    t.wavetank("shrink", write(t, RETURNING["became leader"]))
    assert "accepting loss" in t.read("found/x-shrunk.scenario")
    t.wavetank("run", "found/x-shrunk.scenario").expect(1, out="still has them")


def test_no_rerun_offers_to_leave_out_the_recovery(t: Case) -> None:
    script = f'{ALL_RESTORED}; await n2 state "11" within 2s'
    run(t, script).expect(1, not_out="with `restart all`")


# ---- random recoveries ----


def check_survivors(t: Case, path: str) -> int:
    """The final state has exactly the acknowledged writes that are not given up.  Counts these."""
    indexes: dict[str, int] = {}
    lost: dict[str, int] = {}
    events = [json.loads(line) for line in t.lines(path) if re.search('"(response|loss)"', line)]
    for e in events:
        if e.get("kind") == "loss":
            back = [w for w in lost if lost[w] == e.get("undoes") and indexes[w] <= e["regained"]]
            lost = {w: at for w, at in lost.items() if w not in back}
            lost |= dict.fromkeys(e.get("requests", []), e["seq"])
        elif e.get("status") == "ok" and e["name"].startswith("w"):
            indexes[e["name"]] = int(e["at"].split("@")[0])
    total = next(int(e["answer"]) for e in events if e.get("name") == "total" and "at" in e)
    missing = {name for name in indexes if not total >> int(name[1:]) & 1}
    assert missing == set(lost), path
    return len(lost)


def run_random(t: Case, seeds: int, *options: str) -> None:
    for seed in range(seeds):
        t.write(f"all/s{seed}.scenario", random_recoveries.scenario(seed))
    t.wavetank("run", *options, "all").expect(0, out=f"{seeds} passed")
    traces = sorted(str(path) for path in Path(t.path("out/json")).rglob("*.jsonl"))
    assert len(traces) == seeds and sum(check_survivors(t, path) for path in traces) >= seeds // 2
    t.wavetank("check", *traces).expect(0)


@pytest.mark.parametrize("seeds", [6, pytest.param(150, marks=pytest.mark.slow)])
def test_random_recoveries_pass_and_list_exactly_the_lost_writes(t: Case, seeds: int) -> None:
    run_random(t, seeds)


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("library", ["etcd", "hashicorp"])
def test_random_recoveries_pass_on_libraries(t: Case, library: str) -> None:
    run_random(t, 8, "--engine", built_engine(library, library))


@pytest.mark.slow
def test_a_backup_keeps_the_leaders_of_its_entries_where_a_term_has_several(t: Case) -> None:
    script = """cluster 3; elect n2; converge; isolate n3; propose n2 "add 1"; backup n2 as b
        crash all; heal; restart all from b accepting loss; await all state "1" within 3s"""
    run(t, script, "--engine", built_engine("openraft", "openraft.so")).expect(0)


def after_a_loss(text: str, restart: str) -> str:
    """The scenario, after a history of two terms that is given up whole."""
    story = f"""backup n1 as empty; elect n1; propose n1 "add 64"; converge; elect n2
        propose n2 "add 128"; converge; crash all; restart all {restart} accepting loss"""
    elected = re.search(r"^preset elected (\w+)\n", text, re.MULTILINE)
    if elected:
        text = text.replace(elected[0], "")
        story += f"; elect {elected[1]}; heartbeat {elected[1]}; settle"
    start = re.search("^(prepare|section) ", text, re.MULTILINE)
    assert start
    return "\n".join([text[: start.start()], *re.split("; |\n +", story), text[start.start() :]])


@pytest.mark.slow
@pytest.mark.parametrize("restart", ["wiped", "from empty"])
def test_planted_bugs_are_still_found(t: Case, restart: str) -> None:
    needs_bugs(t)
    count = 0
    for path in sorted(Path(ROOT, "scenarios/bugs").glob("*.scenario")):
        text = path.read_text("utf-8")
        if "expect violation" in text and not re.search(r"preset (log|term)|cluster 1|#\d", text):
            t.write(f"all/{path.name}", after_a_loss(text, restart))
            count += 1
    assert count >= 20
    result = t.wavetank("run", "--no-trace", "all").expect(0, out=f"{count} passed")
    assert result.out.count('write "add 128"') >= 40  # a few bugs show before the recovery


# ---- a library with its own files ----


def test_a_folder_is_restored_and_a_missing_sync_is_still_found(t: Case) -> None:
    engine = "--engine", built("tests/engines/own_files/own_files.so")
    restored = f"""{ALL_RESTORED}; elect n2; propose n2 "add 2"; converge; expect all state "3" """
    assert given_up(run(t, restored, *engine)) == ["add 10"]
    wiped = f"""{FIVE}; crash all; restart all wiped accepting loss; elect n2; propose n2 "add 2"
        converge; crash n1 n3; restart n1 n3"""
    assert given_up(run(t, wiped, *engine)) == ["add 5"]
    result = t.wavetank("run", *engine, "x.scenario", env={"STORE_BUG": "no_sync"})
    result.expect(1, out=['11: Invariant "Committed', "Given up at line 6"], not_out=CLEARED)


# ---- etcd ----


def test_etcd_forces_as_its_flag_does(t: Case) -> None:
    force = "crash all; restart n1 forcing config n1"
    scripts = {
        "follower": """cluster 3; elect n1; propose n1 "add 2"; converge; crash all
            restart n2 forcing config n2; await n2 leader state "2" within 3s""",
        "applied_write_stays": f'{FIVE}; {force}; await n1 leader state "5" within 2s',
        "uncommitted_write_goes": f"""{FIVE}; isolate n1; propose n1 "add 1"; settle; {force}
            expect n1 last 2 state "5" """,
        "rebuilt": REBUILT,
    }
    for name, script in scripts.items():
        write(t, script, f"all/{name}")
    engine = "--engine", built_engine("etcd", "etcd")
    t.wavetank("run", *engine, "all").expect(0, out=["4 passed", LOST_TEN])


@pytest.mark.slow
def test_etcd_is_not_blamed_for_the_saved_commit_index_of_an_old_member(t: Case) -> None:
    result = run(t, f"{RESTORED}; restart n3", "--engine", built_engine("etcd", "etcd"))
    result.expect(1, out=["An old member must stay down", CLEARED], not_out="may be at fault")


@pytest.mark.slow
def test_etcd_discards_a_write_that_the_survivor_has_only_stored(t: Case) -> None:
    engine = "--engine", built_engine("etcd", "etcd")
    stored = """cluster 3; elect n1; converge; propose n1 "add 5" as five; deliver n1 -> n2
        deliver n2 -> n1; expect five ok; crash all; restart n2 forcing config n2"""
    run(t, f"{stored}; elect n2", *engine).expect(1, out="own tool has discarded a committed entry")
    assert given_up(run(t, f"{stored} accepting loss; elect n2", *engine)) == ["add 5"]
    two = run(t, f"{FIVE}; crash all; restart n1 n2 forcing config n1 n2", *engine)
    two.expect(0, out=["not applicable", "other members than the restarted node alone"])


def test_a_failed_line_names_a_given_up_write_that_the_survivor_never_had(t: Case) -> None:
    script = """cluster 3; elect n1; converge; isolate n3; propose n1 "add 5"; settle; crash all
        restart n3 forcing config n3 accepting loss; await n3 leader state "5" within 1s"""
    run(t, script).expect(1, out=["What was lost", 'the acknowledged write "add 5" (2@1'])
