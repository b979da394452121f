"""Variants of the lab's stand-in, on the whole catalogue."""
import re
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, check
from lab_variants import FIRST, VOTE, build, judge, layout, new, paste, replaced, shell, write
from manual_blocks import blocks_of, commands_of, matches

pytestmark = pytest.mark.release


def manual_blocks():
    return list(blocks_of(Path(ROOT, "docs/teaching/lab.md").read_text(encoding="utf-8")))


def judge_variant(t, files, *options):
    engine = build(t, write(t, "lab", files), "x", *options)
    [result] = judge(t, [engine], [], seeds="1..30")
    return engine, result


def test_the_printed_commands_accuse_only_planted_faults(t):
    done = paste(t, new(t, write(t, "my lab", layout(2025)), "my adapters/x").expect(0), 3)
    check(done.returncode == 0 and "3A 3B 3C 3D" in done.stdout, done.stdout + done.stderr)
    engine = "'my adapters/x/engine'"
    t.wavetank("check", "--engine", engine).expect(0, out="0 wrong")
    for fault, scenarios, text in [("forgets_log", [], "Committed stays"),
                                   ("counts_forever", [FIRST], "endless loop")]:
        [result] = judge(t, [engine], scenarios, fault, code=1)
        check(any(text in cause["summary"] for cause in result["causes"]), result)


def test_the_manuals_example_leads_to_the_forgotten_vote(t):
    session, excerpt = manual_blocks()[:2]
    write(t, "6.5840", layout(2025))
    commands, shown = zip(*commands_of(session), strict=False)
    printed = shell(t, ["export FAULT=forgets_vote", *commands]).stdout
    printed = printed.replace(PROGRAM, "wavetank")
    assert matches("".join(shown), printed), printed
    pasted = re.findall(r"wavetank run .*", printed)
    reports = shell(t, ["export FAULT=forgets_vote", "cd anna", *pasted]).stdout
    assert excerpt.text in reports


def test_the_manuals_script_lists_every_student_and_can_be_repeated(t):
    script = manual_blocks()[-1].text.rstrip() + " --scenarios a --seeds none"
    t.scenario("a/a.scenario", "cluster 3\nelect n1\n")
    t.write("submissions/empty/README", "")
    for files, row in [(layout(2025), "Bo_Li +passed +not tried "),
                       (replaced(layout(2025), ("r.Log[7]", "typo")),
                        "class/Bo Li/engine +not judged ")]:
        write(t, "submissions/Bo Li", files)
        done = shell(t, [script])
        rows = f"{row}.*\nclass/empty/engine +not judged"
        check(done.returncode == 1 and re.search(rows, done.stdout), done)


def test_a_rollback_that_needs_a_snapshot_is_found(t):
    files = replaced(layout(2025), ("offered.rank() >= r.rank()",
                                    "(offered.rank() >= r.rank() || r.Base > 0)"),
                     ("offered.Base < r.Base", "offered.Base < r.Base && r.Base <= in.LastIndex"))
    [result] = judge(t, [build(t, write(t, "lab", files), "x")], [], code=1, seeds="1..500")
    check(any(cause["class"] == "safety" for cause in result["causes"]), result)


def test_part_3a_alone_is_judged_on_elections(t):
    _, result = judge_variant(t, replaced(
        layout(2026), ("r.disk.Save(state, image)", "_, _ = state, image"),
        ("r.Log = append(r.Log, item{r.CurrentTerm, command.(string)})", "fmt.Println(command)")))
    check(result["version"] == "3A" and result["safe"] > 10, result)


def test_unusual_names_and_pointers_to_entries(t):
    engine, result = judge_variant(t, replaced(
        layout(2025), ("CurrentTerm", "Epoch"), ("RequestVote", "Canvass"), ("Log", "Diary"),
        ("AppendEntries", "Sync"), ("[]item", "[]*item"), (", item{", ", &item{"),
        ("in *Request", "in Request")),
        "--field", "currentTerm=Epoch", "--field", "RequestVote=Canvass")
    check(result["as_expected"] > 50, result)
    judge(t, [engine], [VOTE], "forgets_vote", code=1)


def test_relative_imports_without_a_module_and_other_timers(t):
    files = replaced(
        layout(2024), ("6.824/labrpc", "../labrpc"), ('"os"', '"os"; "context"'),
        ("time.Sleep(20 * time.Millisecond)", """ticker := time.NewTicker(5 * time.Millisecond)
         <-ticker.C; <-ticker.C; ticker.Stop()
         timer := time.NewTimer(time.Hour); timer.Reset(5 * time.Millisecond); <-timer.C
         limit, cancel := context.WithTimeout(context.Background(), 5 * time.Millisecond)
         <-limit.Done(); cancel()"""))
    del files["go.mod"]
    _, result = judge_variant(t, files)
    check(result["as_expected"] > 50, result)


def test_a_saved_role_and_a_leader_in_voted_for_are_not_accused(t):
    _, result = judge_variant(t, replaced(
        layout(2025), ("leads", "Leads"), ("offered := ", "r.VotedFor = in.From; offered := "),
        ("r.VotedFor < 0", "(r.VotedFor < 0 || r.VotedFor == in.From)")))
    check(result["safe"] > 50, result)


def test_a_snapshot_may_be_saved_with_the_next_write(t):
    engine, result = judge_variant(t, replaced(layout(2025), ("image}\n\tr.save()", "image}")))
    check(result["safe"] > 50, result)
    t.scenario("equal_snapshots.scenario", """
        cluster 3
        tolerant
        preset elected n1
        heartbeat n1
        settle
        isolate n2
        snapshot n1
        propose n1 "add 1"
        settle
        propose n1 "add 1"
        settle
        snapshot n2
        snapshot n1
    """)
    t.wavetank("run", "--engine", engine, "equal_snapshots.scenario").expect(0)


def test_a_runtime_that_cannot_be_seeded_still_judges(t):
    printed = new(t, write(t, "lab", layout(2025)), "x").expect(0)
    edits = "x/wavetank/goroutines/overlay/changes.go"
    t.write(edits, t.read(edits).replace("pp.schedtick", "a line that this Go lacks"))
    done = paste(t, printed, 2)
    check(done.returncode == 0 and "may differ" in done.stdout, done)
    t.scenario("chance.scenario", "cluster 5\nadvance 2s\n")
    t.wavetank("run", "--engine", "x/engine", "chance.scenario", env={"FAULT": "gambles"}).expect(0)
    judge(t, ["x/engine"], [FIRST, VOTE])
    [result] = judge(t, ["x/engine"], [VOTE], "forgets_vote", code=1)
    check(result["causes"][0]["class"] == "safety", result)


def test_a_compiler_error_points_into_the_solution_and_removes_the_old_engine(t):
    printed = new(t, write(t, "lab", replaced(layout(2025), ("r.Log[7]", "typo"))), "x").expect(0)
    t.write("x/engine", "old")
    done = paste(t, printed, 2)
    check(done.returncode and "raft1/planted_faults.go:27: undefined: typo" in done.stderr, done)
    check(not t.exists("x/engine"), "the old engine is still there")
