"""Shrunk random runs that failed about once in ten million seeds."""

LATE_REFUSAL = """cluster 2
option batch_max 1
preset elected n1
repeat 5
  propose n1 "add 1"
end
deliver #11  # the last entry overtakes the others and is refused
hold #12
drop #10
settle until n1 commit 2
snapshot n1
settle
expect n1 commit 4 snapshot 2@1
release #12
settle
await n1 commit 6 within 1s
"""
OLD_DISK = """cluster 3
preset elected n1
snapshot n1
elect n2
repeat {entries}
  propose n2 "add 1"
  settle
end
isolate n2
propose n2 "add 1"
elect n3
propose n3 "add 1"
settle
crash n1
heal
disk n2 full
heartbeat n3
settle
expect n2 crashed
snapshot n3
disk n2 ok
restart n1 n2
crash n3
await n2 state "{total}" within 5s
"""


def test_replication_resumes_after_a_needless_snapshot(t):
    t.wavetank("run", t.scenario("a.scenario", LATE_REFUSAL)).expect(0)


def test_a_disk_with_a_replaced_and_compacted_entry_is_no_violation(t):
    for entries in (1, 60, 61, 62, 70):  # the checkers keep the first 64 indexes for good
        t.scenario(f"all/{entries}.scenario", OLD_DISK.format(entries=entries, total=entries + 1))
    t.wavetank("run", "all").expect(0, out="5 passed")


def test_a_wait_that_fails_again_has_repeated_although_it_shows_no_missed_goal(t, planted_bugs):
    """In this run, the first node that fails the wait is a stale leader, which is excused."""
    shown = t.wavetank("fuzz", "--bug", "old_term_accepted", "--seeds", "405..407")
    assert "not repeatable" not in shown.out + shown.err
    assert "missed a goal that Raft is not known to promise there: 1" in shown.out
