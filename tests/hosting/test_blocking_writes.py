"""The protocol of blocking writes and unsaved entries, with a scripted engine."""

from build_folder import built
from harness import check
from scripted import append, noop, play, save, step

BLOCKING = {"synchronous_writes": True, "can": ["blocking_writes"]}
LEADS = ["cluster 1", step("n1", save(1, "n1"), role="leader", term=1, vote="n1", leader="n1")]


def unsaved(index, *entries):
    return {**append(index, *entries), "do": "unsaved"}


def test_a_write_is_durable_at_once_until_the_disk_is_held(t):
    commits = step("n1", append(1, noop(1)), commit=1)
    play(t, [*LEADS, commits], **BLOCKING).expect(0)
    play(t, [*LEADS, "hold disk n1", commits], **BLOCKING).expect(1, out="durable on no node")


def test_only_the_calls_of_a_delayed_disk_say_so(t):
    steps = ["tolerant", *LEADS, "hold disk n1", step("n1")]
    play(t, steps, "--engine-log", "calls", **BLOCKING).expect(0)
    told = ["slow_disk" in line for line in t.lines("calls") if '"call":"propose"' in line
            or '"call":"timer"' in line or '"call":"campaign"' in line]  # fmt: skip
    check(told[:2] == [False, True], t.read("calls"))


def test_an_append_writes_a_part_of_the_unsaved_entries(t):
    play(t, [*LEADS, step("n1", unsaved(1, noop(1), noop(1), noop(1))),
             "expect n1 last 3 durable 0", step("n1", append(1, noop(1), noop(1))),
             "expect n1 last 3 durable 2", "crash n1", "expect n1 last 2"],
         **BLOCKING).expect(0)  # fmt: skip


def test_unsaved_entries_need_threads_and_follow_the_log(t):
    play(t, [*LEADS, step("n1", unsaved(1, noop(1)))]).expect(1, out="neither 'blocking_writes'")
    play(t, [*LEADS, step("n1", unsaved(2, noop(1)))], **BLOCKING).expect(1, out="goes on at 1")


def test_a_node_that_halts_in_a_write_keeps_the_term_that_it_has_saved(t):
    """Its status still has the old term, because the thread has never got further."""
    lags = "timeout n1", {"do": [save(1)]}
    error = {"do": "storage_error", "op": "write", "what": "save"}
    halts = step("n1", error, {"do": "halt", "why": "panic", "abrupt": True}, call="written",
                 command="release persisted n1")  # fmt: skip
    steps = ["cluster 2", "hold persisted n1", lags, "disk n1 error write", halts]
    play(t, [*steps, "expect n1 crashed term 1"], synchronous_writes=True,
         can=["blocking_writes", "storage_errors"]).expect(0, out="1 passed")  # fmt: skip


def test_a_commit_that_divides_a_write_does_not_confirm_the_next_one(t):
    """In this style, a follower saves its commit index after an append, and votes after `save`."""
    text = """cluster 4; seed 1180757; preset elected n3; propose n3 "add 1"; settle
        propose n3 "add 1"; settle; timeout n2; hold disk n4; settle; crash n4; restart n4"""
    t.scenario("x.scenario", text.replace(";", "\n"))
    engine = built("tests/engines/styles/styled_program.so")
    t.wavetank("run", "--engine", engine, "x.scenario", env={"STYLE": "1001"}).expect(0)
