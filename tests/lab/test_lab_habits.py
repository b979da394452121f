"""Lab solutions that the adapter could misread: false acknowledgments, enums, files and timers."""

import pytest
from harness import check
from lab_variants import FIRST, VOTE, build, judge, layout, new, paste, replaced, shell, write

INSIDE_SNAPSHOT = """cluster 3
elect n1
hold n3 -> n1
propose n1 "add 1"
repeat 3
  settle
  heartbeat n1
end
settle
snapshot n3
isolate n2
drop all n3 -> n1
release n3 -> n1
propose n1 "add 2" as two
settle
"""
KEEPS_THE_REST = "offered = History{r.Base, offered.Log[r.Base-offered.Base:], r.Image}"
STORES_NOTHING = """if fault == "says_yes" || fault == "says_how_far" {
    if out.Term = r.CurrentTerm; fault == "says_how_far" { out.MatchIndex = r.Base }
    return
}
"""
DEBUG_FILE = """func init() {
    if _, err := os.OpenFile("debug.log", os.O_CREATE|os.O_EXCL, 0666); err != nil { panic(err) }
}"""

INSTALLS = """func (r *Raft) InstallSnapshot(in *Request, out *Response) {
    if r.isCurrent(in.Term) && fault == "restarts_timer" { r.wait() }
    out.Term = r.CurrentTerm
}
"""
SENDS_ONLY_SNAPSHOTS = """if r.CurrentTerm == 1 && r.Base > 0 {
    r.ask("Raft.InstallSnapshot", func(Request) {})
    return
}
"""


@pytest.mark.slow
@pytest.mark.long
def test_a_yes_without_the_entries_is_reported_when_it_is_sent(t):
    files = replaced(
        layout(2025),
        (KEEPS_THE_REST, STORES_NOTHING + KEEPS_THE_REST),
        ("Yes  bool", "Yes bool; MatchIndex int"),
        ("&& response.Yes {", "&& response.Yes && response.MatchIndex == 0 {"),
    )
    run = ["run", "--engine", build(t, write(t, "lab", files), "x")]
    run.append(t.scenario("inside.scenario", INSIDE_SNAPSHOT))
    t.wavetank(*run, env={"FAULT": "says_yes"}).expect(
        1, out="n3 acknowledged that its log matches that of n1 up to index 3"
    )
    for habit in ("", "says_how_far"):
        t.wavetank(*run, env={"FAULT": habit}).expect(0, out="1 passed")


@pytest.mark.slow
@pytest.mark.long
def test_a_reply_without_a_boolean_and_a_debug_file_do_not_prevent_judging(t):
    files = replaced(
        layout(2025),
        ("Yes  bool", "Yes string"),
        ("in.From, true", 'in.From, "yes"'),
        (
            "if out.Yes = r.isCurrent(in.Term); out.Yes {",
            'if r.isCurrent(in.Term) { out.Yes = "yes"',
        ),
        ("response.Yes {", 'response.Yes == "yes" {'),
        ('func init() { fmt.Println("a debug print at start-up") }', DEBUG_FILE),
    )
    new(t, write(t, "lab", files), "notes").expect(
        0, out="note: cannot find the field VoteGranted", not_out="--field"
    )
    engine = build(t, "lab", "x")
    votes = """cluster 3
        timeout n1
        timeout n3
        deliver n1 -> n2
        deliver n3 -> n2
        expect message n2 -> n1 RequestVoteReply granted yes
        expect message n2 -> n3 RequestVoteReply granted no"""
    t.wavetank("run", "--engine", engine, FIRST, t.scenario("votes.scenario", votes)).expect(0)
    [result] = judge(t, [engine], [FIRST, VOTE], seeds="1..10")
    check(result["safe"] == 2, result)
    [result] = judge(t, [engine], [VOTE], "forgets_vote", code=1)
    check(any("voted for" in cause["summary"] for cause in result["causes"]), result)
    check(t.exists("x/scratch/1/debug.log") and not t.exists("debug.log"), "not in its own folder")


@pytest.mark.slow
@pytest.mark.long
def test_a_follower_that_gets_only_snapshots_times_out_if_the_solution_would(t):
    heartbeat, tick = 'r.ask("Raft.AppendEntries"', "func (r *Raft) tick"
    files = replaced(
        layout(2025), (heartbeat, SENDS_ONLY_SNAPSHOTS + heartbeat), (tick, INSTALLS + tick)
    )
    engine = build(t, write(t, "lab", files), "x")
    stalls = t.scenario(
        "stalls.scenario",
        """cluster 3
        elect n1
        converge
        snapshot n1
        advance 8s
        expect all term 1""",
    )
    t.wavetank("run", "--engine", engine, stalls, env={"FAULT": "restarts_timer"}).expect(0)
    t.wavetank("run", "--engine", engine, stalls).expect(1, out="term 2")


@pytest.mark.slow
@pytest.mark.long
def test_a_solution_that_does_not_build_is_not_judged(t):
    done = paste(t, new(t, write(t, "lab", replaced(layout(2025), ("r.Log[7]", "typo"))), "x"), 2)
    check(done.returncode, done)
    [result] = judge(t, ["x/engine"], [FIRST], code=1)
    for part in result["parts"]:
        check(part["verdict"] == "not judged" and "undefined: typo" in part["reason"], result)
    write(t, "lab", layout(2025))
    done = shell(t, ["cd x && go run ./builder"])
    check(done.returncode == 0 and not t.exists("x/build_errors.txt"), done)
    [result] = judge(t, ["x/engine"], [VOTE], "forgets_vote", code=1)
    check(result["parts"][2]["verdict"] == "unsafe", result)


REFUSED_SNAPSHOT = """cluster 3
elect n1
heartbeat n1
settle
snapshot n3
isolate n3
propose n1 "add 1"
settle
snapshot n1
heal
disk n3 full
heartbeat n1
settle
restart n3
"""
# n2 saves the snapshot of n1, but the simulator keeps the entry that it stands for.
LEADER_WITH_A_SNAPSHOT = """cluster 2
preset elected n1
snapshot n1
heartbeat n1
settle
elect n2
crash n2
restart n2
"""


@pytest.mark.slow
@pytest.mark.long
def test_a_persister_with_a_newer_snapshot_than_the_simulators_disk_is_not_accused(t):
    engine = build(t, write(t, "lab", replaced(layout(2025), ("leads", "Leads"))), "x")
    for text, reason in [
        (REFUSED_SNAPSHOT, "cannot start from this prepared or damaged disk"),
        (LEADER_WITH_A_SNAPSHOT, "cannot restart a leader as a follower"),
    ]:
        done = t.wavetank("run", "--engine", engine, t.scenario("x.scenario", text))
        check("0 failed, 1 not applicable" in done.out and reason in done.out, done.out)
