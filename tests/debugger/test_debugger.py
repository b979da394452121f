"""The command line and the screen of replay --step."""

import os
import re

import pytest
from debugger_runs import frame, places, step, traced
from harness import check, golden, needs_bugs, without_ansi
from recorded import record
from screen import Screen

HEALTHY = """scenario "Two leaders"
cluster 3
prepare "n1 leads"
  elect n1
  propose n1 "add 5" as first   # a comment
  settle
  expect first ok
section "n2 takes over"
  timeout n2
  settle
  expect n2 leader
"""
STUCK = """scenario "No majority"
cluster 3
partition n1 n2 | n3
crash n2
timeout n1
settle until n1 leader
expect n3 follows nobody
"""
BUGGY = "cluster 3\nbug vote_twice\ntimeout n1\ntimeout n2\nsettle\n"


def transcript(t, name, trace, script, code=0):
    """Compares a session with its golden file. Of each state, only the event is kept."""
    lines = [line.strip() for line in script.split("\n")]
    step(t, trace, *lines).expect(code)
    out = step(t, trace, *(f":quit now\n{line}" for line in lines)).out
    text = ""
    for line, part in zip(lines, out.split("usage: :quit\n\n")[1:], strict=False):
        answer = re.sub(r".*\nevent \d+ of .*\n.*\n(.*\n)(.+\n)*", r"at \1", part)
        text += f"> {line}\n{answer.rstrip()}\n"
        if line.split()[0] == ":save" and answer.startswith("saved"):
            text += re.sub(r"(?m)^(?=.)", "    ", t.read(line.split()[1]))
    golden(f"debugger/{name}.txt", text)


def test_conditions_move_both_ways(t):
    script = """:until n1 leader
        :until n1 leader
        :until first committed
        :until first ok "5"
        :back n1 state "5"
        :back leader
        :back leader
        :until n1 sees n3 match 2
        :until sent RequestVote 2 times
        :back message n1 -> n3 AppendEntries entries "2@1 add 5"
        :until logs equal
        o
        o"""
    transcript(t, "until", traced(t, HEALTHY), script)


def test_breakpoints_and_watches_stop(t):
    script = """:break n1 leader
        :watch n1 role
        :watch n3 commit
        :continue
        :continue
        :continue
        :reverse
        :delete 2
        :reverse
        :delete
        :continue"""
    transcript(t, "stops", traced(t, HEALTHY), script)


def test_every_field_can_be_watched(t):
    text = 'cluster 3\nelect n1\nrequest ann "add 1"\nsettle\nsnapshot n1\nremove n3\nsettle\n'
    trace = traced(t, text + "transfer n1 -> n2\nsettle\ncrash n1\n")
    fields = step(t, trace, ":watch n1").expect(2).out.split("choose from:")[1].split()
    check(len(fields) > 10, fields)
    out = step(t, trace, *(f"<\n:delete\n:watch n1 {f}\n:continue" for f in fields)).expect(0).out
    golden("debugger/watches.txt", "".join(re.findall(r"^watch .* -> .*\n", out, re.M)))


def test_a_restarted_application_begins_anew(t):
    trace = traced(t, HEALTHY + "crash n1\nrestart n1\n")
    step(t, trace, ">", ':print n1 state "0"').expect(0, out="true: ")


def test_an_event_leads_to_its_first_effect(t):
    trace = traced(t, "cluster 3\ntimeout n1\n")
    assert places(step(t, trace, "g 2", "v", ":down").expect(0)) == [1, 2, 3, 4]
    step(t, trace, ">", "v").expect(0, out="it led to nothing")


@pytest.mark.parametrize(
    ("line", "code", "answer"),
    [
        (":info frame", 0, ", line "),
        (":info x", 2, "there is no info 'x'"),
        (":undisplay 7", 2, "there is no display '7'"),
        (":list x", 2, "'x' is no line number"),
        (":list 99", 2, "the scenario has only 11 lines"),
        (":help print", 0, "Fields: role term"),
    ],
)
def test_a_question_is_answered_or_refused(t, line, code, answer):
    step(t, traced(t, HEALTHY), line).expect(code, out=answer)


def test_a_branch_splits_a_number_of_deliveries(t):
    trace = traced(t, "cluster 3\ntimeout n1\ndeliver 5\n")
    step(t, trace, ":until n2 term 1", ':do note "x"', ":resume", ":save b.scenario").expect(0)
    assert 'deliver 1\nnote "x"\ndeliver 4\n' in t.read("b.scenario")


def test_a_moment_is_inspected(t):
    script = """:until n1 leader
        :why
        :log n2
        :until n2 last 2
        :print n2 commit 2
        :print first pending and n1 leader
        :log n2
        :queue
        :until n1 commit 2
        :why
        :help"""
    transcript(t, "inspect", traced(t, HEALTHY), script)


def test_values_lines_and_the_words_of_gdb(t):
    script = """:break 9
        :break 3
        :break 99
        :continue
        :list
        :print n1 term
        :print all commit
        :print n1
        :print first
        :print queue
        :print n1 terms
        :watch all term
        :next
        :continue
        :rc
        :info break
        :delete 3
        :re"""
    trace = traced(t, HEALTHY)
    transcript(t, "values", trace, script, code=2)
    check(step(t, trace, "g 30", "bt").out == step(t, trace, "g 30", ":why").out, "bt differs")


def test_calls_and_loops_inside_blocks_take_breakpoints(t):
    text = """cluster 1
define twice
  repeat 2
    note "a"
  end
end
note "first"
repeat 2
  twice
  for i in 1..2
    note "b"
  end
end
repeat 3
  twice
end
"""
    trace = traced(t, text)
    first = places(step(t, trace, "/first"))[-1]
    for line, wanted in ((9, [1, 5]), (10, [3, 4, 7, 8]), (15, [9, 11, 13]), (8, [1])):
        out = step(t, trace, f":break {line}", *[":continue"] * 5).expect(0).out
        stops = re.findall(r"(?m)^breakpoint 1: line \d+\n.+\nevent (\d+)", out)
        check([int(seq) - first for seq in stops] == wanted, (line, out))
    step(t, trace, ":break 2").expect(2, out="no event of this run begins at line 2")


def test_selectors_and_names_can_be_watched_and_printed(t):
    text = "cluster 3\nelect n1\nlet old = leader\nelect n2\nlet old = leader\n"
    script = """:print old
        :print leader
        :watch old role
        :continue
        :print leader
        :print followers
        :print followers term
        :print n1 leader
        :continue
        :continue
        :delete
        :watch leader term
        :rc
        :rc
        :delete
        :watch n1 n3 term
        :continue
        :watch n1 odl term"""
    transcript(t, "selectors", traced(t, text), script, code=2)


def test_a_branch_is_extended_resumed_saved_and_undone(t):
    script = """:until n2 vote n1
        :do crash n3
        :do deliver
        :save short.scenario
        :resume
        :undo
        :do crash n2
        :resume
        :undo
        :undo
        :undo
        :undo
        :undo
        :until n2 leader
        :do isolate n1
        :resume
        :save whole.scenario"""
    transcript(t, "branch", traced(t, HEALTHY), script)
    t.wavetank("run", "short.scenario", "whole.scenario").expect(0)


def test_a_stuck_run_is_explained_and_fixed(t):
    script = "f\n:why\n:do heal\n:resume\n:do timeout n1\n:resume\n:save fixed.scenario"
    transcript(t, "stuck", traced(t, STUCK), script)
    t.wavetank("run", "fixed.scenario").expect(0)


@pytest.mark.slow
def test_a_failed_command_is_tried_again_after_the_branch(t):
    for failing, remedy in (
        ("await leader within 1s", 'note "wait"'),
        ("expect n2 up", 'note "look"'),
        ("elect n1", "settle"),
        ("deliver", "timeout n1"),
        ("deliver 2", "timeout n1"),
        ("converge", "elect n1"),
        ("never n1 candidate within 1s", "crash n1"),
    ):
        trace = traced(t, f"cluster 3\ncrash n2 n3\n{failing}")
        lines = ["f", ":save same.scenario", ":do restart n2", f":do {remedy}", ":resume"]
        step(t, trace, *lines).expect(0, out="\npassed")
        t.wavetank("run", "same.scenario").expect(1)


def test_a_mistake_gets_a_hint_and_loses_nothing(t):
    script = """:resume
        :until n1 leader
        :do crash n2
        :untill n1 leader
        :crash n3
        :until
        :queue n1
        :until n1 leeder
        :break frist ok
        :log n7
        :watch n1 comit
        :delete 3
        :do crsh n3
        :do crash n2
        :do cluster 5
        :save out/json/a.trace.jsonl
        :print n2 crashed
        :undo"""
    trace = traced(t, HEALTHY)
    transcript(t, "mistakes", trace, script, code=2)
    step(t, trace, ":save a.scenario/x").expect(2, out="cannot")


def test_a_recording_answers_as_far_as_it_can(t):
    events = [("a", "term", {"to": 7}), ("a", "role", {"to": "leader"}), ("b", "crash", {})]
    script = """:until a leader
        :print leader a
        :print a term 7
        :print c term 0
        :print queue 0
        :until a commit 1
        :print a state "1"
        :log a
        :do crash a
        :save x.scenario"""
    transcript(t, "recording", record(t, events), script, code=2)


def test_a_branch_needs_a_faithful_rerun(t):
    text = t.read(traced(t, HEALTHY))
    for old, new, reason in (
        ('"engine":"native"', '"engine":"mine 1"', "--engine"),
        ("elect n1", "elect n3", "the rerun diverges"),
        ("elect n1", "elekt n1", "cannot be run"),
    ):
        trace = t.write("changed.jsonl", text.replace(old, new, 1))
        step(t, trace, "g 30", ":do crash n2", "n").expect(2, out=reason, not_out="crashed")
        step(t, trace, ':print n1 state "0"').expect(2, out=reason, not_out="true")


def test_a_saved_branch_carries_the_settings_of_its_run(t):
    needs_bugs(t)
    t.write("parts.inc", 'define write\npropose leader "put k \\$1"\nadvance 9ms\nend\n')
    text = 'cluster 3\napp kv\ninclude "parts.inc"\nawait leader within 2s\nrepeat 2\nwrite\nend\n'
    trace = traced(t, text, "--seed", "9", "--bug", "vote_twice", "--option", "pre_vote=on")
    os.remove(t.path("parts.inc"))
    step(t, trace, ":until n2 last 2", ':do note "x"', ":resume", ':save "b c.scenario"').expect(0)
    check("bug vote_twice" in t.read("b c.scenario"), t.read("b c.scenario"))
    t.wavetank("run", "b c.scenario").expect(0)
    t.wavetank("diff", "--ignore-script", trace, "out/json/b c.trace.jsonl").expect(0)


def test_a_saved_branch_is_one_combination(t):
    t.write("a.scenario", "with cluster 3 5\nelect n1\n")
    step(t, "a@cluster=5.scenario", "g 20", ":do crash n5", ":save b.scenario").expect(0)
    t.wavetank("run", "b.scenario").expect(0, out="1 passed, 0 failed")


def test_a_run_that_kept_going_branches_after_its_failure(t):
    trace = traced(t, "cluster 3\nexpect leader\nelect n1\n", "--keep-going")
    lines = [":until n1 leader", ":do crash n2", ":print n1 leader and n2 crashed", ":save b"]
    step(t, trace, *lines).expect(0, out="true: ")
    check("--keep-going" in t.read("b"), t.read("b"))


def test_a_violation_is_avoided_only_before_its_step(t):
    needs_bugs(t)
    trace = traced(t, BUGGY)
    step(t, trace, "f", ":do crash n2").expect(2, out="go back")
    step(t, trace, "/settle", ":do drop all", ":resume").expect(0, out="\npassed")
    step(t, trace, "/settle", ":do crash n3", ":resume").expect(0, out="\nviolation: ")


def test_piped_commands_may_come_from_any_editor(t):
    trace = traced(t, HEALTHY)
    plain = places(step(t, trace, ":until n1 leader"))
    for line in ("\ufeff:until n1 leader\r", " : until\u00a0n1\tleader ", "until n1 leader"):
        check(places(step(t, trace, line, ":quit", "n").expect(0)) == plain, line)
    step(t, trace, ":\0w\0h\0y\0").expect(2, err="this is not UTF-8 text")


@pytest.mark.slow
def test_the_screen_of_a_run_that_passes(t):
    trace = traced(t, HEALTHY)
    for columns in (80, 160):
        golden(f"debugger/screen{columns}.txt", frame(t, columns, ":until n2 last 3\rhq<o", trace))


def test_a_failed_run_opens_at_its_readable_violation(t):
    needs_bugs(t)
    trace = traced(t, BUGGY, name="vote_twice")
    long_fact = " ".join(f"word{i}" for i in range(30))
    t.write("long.jsonl", re.sub(r'"one":"[^"]*"', f'"one":"{long_fact}"', t.read(trace)))
    shown = frame(t, 80, "", "long.jsonl")
    check(long_fact in " ".join(shown.split()) and "planted: vote_twice" in shown, shown)
    check("event 2 of" in frame(t, 80, "", "--at", "2", trace), "--at is ignored")
    check("vote_twice" not in frame(t, 80, "", "--hide-bug", trace), "the bug is named")
    for mode in (["--step"], ["--at", "3"]):
        result = t.wavetank("replay", "--hide-bug", *mode, trace, stdin=":do crash n3\n:resume\n")
        result.expect(0, out="n1", not_out="vote_twice")


def test_a_narrow_screen_wraps_the_event_and_marks_what_it_cuts(t):
    for name in ("c", "a_server_with_a_long_name"):
        trace = traced(t, f'cluster a b {name}\nelect a\nisolate {name}\npropose a "add 1"\n')
        shown = frame(t, 80, "/drop\r", trace)
        drops = re.findall(rf"drop #\d+ [^#]* {name}: cut", " ".join(shown.split()))
        assert len(drops) == 1 and bool(re.search(r"(?m)\S…|…\s*$", shown)) == (name != "c"), shown


def test_a_narrow_screen_shows_views_of_the_members_that_differ(t):
    start = "cluster 5\nlearner n6\nelect n3\npartition n1 n2 n3 | n4 n5 n6\n"
    trace = traced(t, start + "remove n3\nsettle\n")
    shown = frame(t, 80, ":until n2 last 2\r:step 12\r", trace)
    assert "config of n1 n2 n3: n1 n2 n4 n5 learners n6\n" in shown, shown
    assert "config of n4 n5 n6: n1 n2 n3 n4 n5 learners n6\n" in shown, shown
    assert "config of" not in frame(t, 80, ":until n3 leader\r", trace)


def test_the_causes_of_a_failure_open_at_the_failure(t):
    needs_bugs(t)
    screen = Screen(t, 12, 60, "replay", "--step", traced(t, BUGGY))
    screen.wait_for("h help")
    page = without_ansi(screen.press("f:why\r", "q goes back").split("\x1b[H")[-1])
    last, total = re.search(r"line (\d+) of (\d+)", page).groups()
    assert "VIOLATION" in page and int(last) > 11 and last == total, page
    os.write(screen.fd, b"qq")
    screen.end()


def test_an_empty_command_repeats_the_last_move(t):
    assert "event 10 of" in frame(t, 80, ":step 3\r:\r:print n1\r:\r", traced(t, HEALTHY))


def test_the_habits_of_gdb_and_rr(t):
    script = """:step
        :s 9
        :reverse-step 2
        :next 2
        :finish
        :reverse-finish
        :reverse-next
        :until n2 leader
        :up 2
        :down 2
        :when
        :seek E30
        :step many
        :break a.scenario:10 if n3 leader
        :run
        :condition 1 n2 candidate
        :run
        :disable 1
        :tbreak 9
        :run
        :info b
        :enable
        :cont
        :clear 10
        :clear 10
        :watch n2 last if n2 leader
        :run
        :break if n1 term 2
        :break 6 if n1 leeder
        :delete 3 4
        :watch n1 match
        :display n1 match
        :goto 1
        :continue 3
        :undisplay 1
        :watch n1 lease
        :help until
        :help clock"""
    transcript(t, "habits", traced(t, HEALTHY), script, code=2)


def test_a_message_is_found_by_its_number(t):
    text = "cluster 3\ntimeout n1\nduplicate #1\ndrop #2\nsettle\n"
    script = """:print #1
        :until #2
        :print message 2
        :print message #1 and sent #2
        :until #2
        :until #2
        :print #2
        g #3
        :break deliver #1
        :continue
        :back #1
        :print #99"""
    transcript(t, "messages", traced(t, text), script, code=2)


@pytest.mark.slow
def test_answers_fit_80_columns_and_a_search_leaves_a_page(t):
    text = """cluster alexandria byzantium carthage damascus ephesus
elect alexandria
repeat 2
  propose alexandria "add 1"
  converge
  snapshot carthage
end
remove ephesus
isolate damascus
"""
    trace = traced(t, text)
    shown = ""
    for command in (":info", ":list 5"):
        screen = Screen(t, 16, 80, "replay", "--step", trace)
        screen.wait_for("q quit")
        page = screen.press(f">{command}\r", "q goes back")
        page = page.split("\x1b[H")[-1].split("q goes back")[0]
        shown += "".join(line.rstrip() + "\n" for line in without_ansi(page).split("\n"))
        screen.press("/section\r", "event 1 of")
        os.write(screen.fd, b"q")
        check(screen.end()[0] == 0, command)
    golden("debugger/narrow.txt", shown)


def test_a_long_answer_scrolls(t):
    trace = traced(t, 'cluster 1\nelect n1\nfor i in 1..40\npropose n1 "add $i"\nend\n')
    screen = Screen(t, 24, 80, "replay", "--step", trace)
    screen.wait_for("q quit")
    screen.press(">:log n1\r", "line 23 of 42")
    screen.press(" ", "line 42 of 42")
    screen.press("q", "q quit")
    screen.press(":log", ":log")
    screen.press("\x03", "q quit")
    os.write(screen.fd, b"q")
    check(screen.end()[0] == 0, "Ctrl-C on the command line has ended the session")


@pytest.mark.slow
def test_the_command_line_has_history_and_completion(t):
    trace = traced(t, HEALTHY)
    for keys, wanted in (
        (":unt\tn1 lead\t\r", "n1  leader*"),
        (":until n1 leader\r:\x1b[A" + "\x1b[D" * 7 + "\x7f2\r", "n2  leader*"),
        (":reverse-n\t\r:print n1 mat\t\r", "n1 match: it is not a leader"),
        (":until n1 leader\r:sa\t! f\r", "saved f"),
        (':do not\t"größer"\r', 'step 1: note "größer"'),
    ):
        shown = frame(t, 80, keys, trace)
        check(wanted in shown, shown)


@pytest.mark.slow
def test_the_question_of_a_key_has_editing_and_a_history_of_its_own(t):
    trace = traced(t, HEALTHY)
    wanted = frame(t, 80, "g12\r", trace)
    check(wanted != frame(t, 80, "g2\r", trace), "the key does not move")
    for keys in ("g2\x1b[D1\t\r", "g12\r:goto 3\rg\x1b[A\r"):
        check(frame(t, 80, keys, trace) == wanted, repr(keys))


@pytest.mark.slow
def test_log_and_watch_complete_a_node_as_their_first_argument(t):
    trace = traced(t, "cluster anna bert carl\nelect bert\n")
    for keys, wanted in (
        (":log be\t\r", "Log of bert"),
        (":watch ca\tterm\r", "watch 1: carl term"),
        (":log bert ca\t\r", "there is no node 'bert ca'"),
        (":save ca\t\r", "saved ca\n"),
    ):
        shown = frame(t, 80, keys, trace)
        check(wanted in shown, shown)


def test_the_caret_stands_right_after_wide_letters(t):
    shown = step(t, traced(t, HEALTHY), "g 30", ':do note "漢字" n9')
    shown.expect(2, out='note "漢字" n9\n    ' + " " * len('note "wide" ') + "^\n")
