"""Steps with several syncs: their times, and a crash in each of them."""

import json
import re
import resource

import pytest
from harness import ROOT, built
from order_labels import HAZARDS, ORDERS

ENGINE = ("--engine", built("tests/engines/own_files/orders.so"))
SCRIPTED = ("--engine", f"python3 -S {ROOT}/tests/engines/own_files/scripted_files.py plan.json")
TRACE = "out/json/x.trace.jsonl"
TRIMS = 'cluster 3; elect n1; propose n1 "add 1"; settle; hold disk n1; snapshot n1;'
CUT_FIRST = TRIMS + "sync n1 2; crash n1; restart n1"
RETURNS = """cluster 3; elect n1; converge; isolate n1; propose n1 "add 1"; elect n2; {}
    heal; hold disk n1; heartbeat n2; settle;"""


def run(t, script, *options, order="SNLC", engine=ENGINE):
    t.scenario("x.scenario", script.replace(";", "\n") + "\n")
    return t.wavetank("run", *engine, *options, "x.scenario", env={"ORDER": order})


def scripted(t, script, *steps, **plan):
    t.write("plan.json", json.dumps({"steps": steps, **plan}))
    return run(t, "cluster 2; option disk_latency 0ms..0ms;" + script, engine=SCRIPTED)


def words(r):
    return " ".join(r.out.split())


def sync_ends_ms(t):
    syncs = [e for e in map(json.loads, t.lines(TRACE)[1:-1]) if e.get("file")]
    return [(e["at_us"] - syncs[0]["at_us"]) // 1000 for e in syncs if e["op"] == "durable"]


@pytest.mark.parametrize("step, ends", [
    ("sync('a'); sync('b'); sync('a')", [10, 20, 30]),
    ("wait('a'); wait('b')", [10, 10]),
    ("sync('a'); wait('b'); wait('c')", [10, 20, 20]),
])
def test_only_the_syncs_of_different_threads_overlap(t, step, ends):
    scripted(t, "crash n2; disk n1 slow 10ms; advance 101s", step).expect(0)
    assert sync_ends_ms(t) == ends


def test_a_sync_waits_for_earlier_steps_unless_those_were_settled(t):
    run(t, """cluster 3; elect n1; disk n2 n3 slow 20ms
        repeat 5; propose n1 "add 1"; settle; end; converge
        propose n1 "add 1" as one; advance 10ms; propose n1 "add 1" as two
        advance 30ms; expect one pending; advance 20ms; expect one ok
        advance 20ms; expect two pending; advance 20ms; expect two ok""").expect(0)


@pytest.mark.slow
def test_a_backlog_of_syncs_keeps_no_replaced_file_open(t):
    t.scenario("x.scenario", 'cluster 3\nelect n1\ndisk n2 slow 100ms\nload "add 1" every 10ms\n'
               "advance 500ms\ncrash n2\nrestart n2\nexpect n2 last 2\n")
    r = t.wavetank("run", *ENGINE, "--no-trace", "x.scenario",
                   limits=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (64, 64)))
    r.expect(0, out="1 passed")


@pytest.mark.parametrize("count, sentence", [
    (1, 'Synced: "L.new". Not synced: a folder, "N.new", a folder.'),
    (2, 'Synced: "L.new", a folder. Not synced: "N.new", a folder.'),
])
def test_the_report_names_the_syncs_on_both_sides_of_the_crash(t, count, sentence):
    r = run(t, TRIMS + f"sync n1 {count}; crash n1; restart n1", order="SLNC").expect(1)
    assert f"fell into sync {count + 1} of the step" in words(r) and sentence in words(r), r.story()


def test_a_crash_that_resets_a_connection_still_names_its_syncs(t):
    stalled = 'cluster 3; option network tcp; elect n1; propose n1 "add 1"; settle; cut n1 -> n2;'
    script = stalled + "heartbeat n1; hold disk n1; snapshot n1; sync n1 2; crash n1; restart n1"
    report = words(run(t, script, order="SLNC").expect(1))
    assert '"op":"reset"' in t.read(TRACE)
    assert "fell into sync 3 of the step" in report


def test_the_example_of_the_manual(t):
    page = t.read(f"{ROOT}/docs/reference/storage.md")
    blocks = page.split("between two syncs\n")[1].split("```")
    script, report = (block.removeprefix("text").strip() for block in blocks[1:4:2])
    r = run(t, script, order="SLNC").expect(1)
    assert all(part in words(r) for part in report.split("…")), r.story()


def test_the_report_counts_what_it_does_not_name(t):
    script = "hold disk n1; timeout n1; sync n1 12; crash n1; restart n1"
    r = scripted(t, script, "for i in range(25): put(f'f{i}', ''); sync(f'f{i}')",
                 start="assert not os.listdir()").expect(1)
    assert 'Synced: 2 earlier, "f2",' in words(r) and '"f21", 3 more.' in words(r), r.story()


@pytest.mark.parametrize("line", ["", "sync n1 3", "sync n1 4", "sync n1"])
def test_a_crash_outside_the_gap_does_no_harm(t, line):
    run(t, TRIMS + line + "; crash n1; restart n1", order="SLNC").expect(0)


@pytest.mark.slow
@pytest.mark.parametrize("order", ["SNLC", "NSLC", "SLNC", "SNCL"])
def test_a_label_agrees_with_a_crash_after_each_file(t, order):
    scripts = (RETURNS.format(line) + f"sync n1 {count}; crash n1; restart n1"
               for line in ("", "snapshot n2") for count in (2, 4, 6))
    assert max(run(t, script, order=order).code for script in scripts) == bool(ORDERS[order])


def test_each_label_lists_the_hazards_of_its_order():
    assert len(ORDERS) == 24
    for order, label in ORDERS.items():
        assert label.split() == [it for it in HAZARDS if order.index(it[0]) < order.index(it[1])]


@pytest.mark.parametrize("engine, script, texts", [
    (ENGINE, TRIMS + "sync n1 5", ["n1 had only 4 pending syncs, not 5", "'sync n1' completes"]),
    (ENGINE, TRIMS + "sync n2 1", ["n2 has no pending sync", "put 'hold disk n2' before"]),
    (ENGINE, TRIMS + "crash n1; sync n1 1", "n1 is crashed"),
    (ENGINE, "cluster 1; hold disk n1; timeout n1; sync n1 1", "a commit ends"),
    ((), "cluster 3; hold disk n1; timeout n1; sync n1 2", "only 1 pending write, not 2"),
])
def test_a_count_that_is_too_high_is_explained(t, engine, script, texts):
    run(t, script, engine=engine).expect(1, out=texts)


def test_a_count_needs_reported_syncs(t):
    r = scripted(t, "sync n1 1", greeting={"can": ["own_files"]})
    assert "not applicable" in r.out, r.story()


def test_a_count_ends_at_a_failing_disk(t):
    run(t, TRIMS + "sync n1 1; disk n1 fail; sync n1 3; expect n1 crashed").expect(0)


def test_the_run_is_annotated_drawn_replayed_and_branched(t):
    run(t, CUT_FIRST, "--svg").expect(0)
    picture = " ".join(re.sub("<.*?>", " ", t.read("out/svg/x_1.svg")).split())
    assert "sync n1 2" in picture and "in the sync of L.new" in picture, picture
    t.wavetank("replay", *ENGINE, TRACE).expect(0, out="the same again")
    r = run(t, CUT_FIRST, "--annotate").expect(0)
    assert "sync n1 2 # n1 synced (N.new, a folder)" in words(r), r.story()
    t.write("x.scenario", r.out)
    assert t.wavetank("run", *ENGINE, "--annotate", "x.scenario").out == r.out
    run(t, TRIMS).expect(0)
    keys = ">\n:do sync n1 2\n:save y.scenario\n"
    t.wavetank("replay", "--step", *ENGINE, TRACE, stdin=keys).expect(0)
    assert "sync n1 2" in t.read("y.scenario")


def test_every_order_puts_a_crash_into_each_sync(t):
    script, options = "cluster 1; preset elected n1; snapshot n1", ("--every-order", "--crashes=1")
    run(t, script, *options).expect(0, not_out="not applicable")
    run(t, script, *options, order="SLNC").expect(1, out="entries are missing")


def search(t, seeds, order):
    return t.wavetank("fuzz", "-j1", *ENGINE, "--seeds", seeds, env={"ORDER": order})


@pytest.mark.slow
def test_a_search_finds_a_commit_index_that_is_saved_before_the_log(t):
    search(t, "11..22", "SNCL").expect(1, out="State Machine Safety", not_out="between two syncs")
    t.wavetank("run", *ENGINE, "found", env={"ORDER": "SNCL"}).expect(1, out="The crash fell into")
    t.wavetank("run", *ENGINE, "found").expect(0)


def test_the_crash_is_missed_only_where_it_was_possible(t):
    missed = {"between two syncs" in search(t, f"{seed}..{seed}", "SNLC").expect(0).out
              for seed in (1, 2, 7)}
    assert missed == {False, True}
    t.wavetank("fuzz", "--seeds", "1..1").expect(0, not_out="between two syncs")
    no_syncs = search(t, "1..1", "")  # it saves nothing
    assert "never reached" in no_syncs.out and "between two syncs" not in no_syncs.out
