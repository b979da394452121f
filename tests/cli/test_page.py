"""The web page that the program writes: what stands in the file, and what a person does with it
by keys and clicks in a browser."""
import base64
import json
import os
import re
import shutil
import subprocess
import sys
import xml.etree.ElementTree as xml
import zlib

import pytest
from harness import PROGRAM, ROOT, check, needs_bugs
from page_data import data_of
from playground_page import close_the_browser  # noqa: F401 (the fixture closes the shared browser)
from playground_page import AT_REST, RESULT, WASM, act, ask, downloaded, needs_wasm, playground, window

RECORDING = os.path.join(ROOT, "docs", "examples", "recording.trace.jsonl")


ELECTS = "cluster 3\ntimeout n1\nsettle\nexpect n1 leader\n"


def mark(b, line):
    return b.value(f"document.querySelectorAll('#colours .row')[{line - 1}]"
                   ".querySelector('.mark')?.textContent")


def put_caret(b, line):
    b.click("#text")
    b.value(f"putCaret({line})")


def row(b, node):
    """What the table says of a node: role, term, vote, commit, log."""
    return b.value(f"Array.from(document.querySelectorAll('#nodes tr')[{node}].cells, "
                   "c => c.textContent).slice(1)")


# ---- the file -----------------------------------------------------------------------------------


def test_a_page_needs_nothing_beside_it(t):
    t.scenario("a.scenario", ELECTS)
    t.wavetank("page", "--out", "x/page.html", "a.scenario").expect(0, out="x/page.html")
    page = t.read("x/page.html")
    check("default-src 'none'" in page and "unsafe-inline" not in page, "the policy is not strict")
    check(not re.search(r"(src|href|url)\s*[=(]", page.split("<script")[0]), "it loads something")


def test_it_holds_what_the_trace_says(t):
    t.scenario("a.scenario", ELECTS + 'propose n1 "add 5"\nsettle\ncrash n3\n')
    t.wavetank("run", "--html", "a.scenario").expect(0)
    run, = data_of(t.read("out/html/a.html"))["documents"]
    trace = [json.loads(line) for line in t.lines("out/json/a.trace.jsonl")[1:-1]]
    events = run["events"]
    for field in ("at_us", "line", "cause"):
        check([e[field] for e in trace] == events[field], f"{field} differs")
    check([e.get("node", "") for e in trace] == [([""] + run["nodes"])[n] for n in events["node"]],
          "the nodes differ")
    last = {}
    for seq, node, now, role, term, vote, commit, *log in run["states"]:
        whole = last[node][5] + log[0] if len(log) == 2 else log[0] if log else last[node][5]
        last[node] = [now, role, term, vote, commit, whole]
    log = [[1, 1, "noop"], [2, 1, 'command "add 5"']]
    check(last[0] == ["", "leader", 1, "n1", 2, log], last[0])
    check(last[2][:2] == ["crashed", ""] and last[2][5] == log, last[2])
    shown = {n for n in events["moment"] if n}
    moments = re.findall(r'<g data-seq="(\d+)"(?! data-from)', "".join(run["pictures"]))
    drawn = {int(n) for n in moments}
    check(shown and shown <= drawn, f"not in the picture: {shown - drawn}")


@pytest.mark.slow
def test_another_engine_has_run_before_the_page_is_written(t):
    t.scenario("a.scenario", ELECTS)
    engine = f"{sys.executable} {os.path.join(ROOT, 'sim/engines/new/python/main.py')}"
    t.wavetank("page", "--quiet", "--engine", engine, "--out", "a.html", "a.scenario").expect(0)
    shown, = data_of(t.read("a.html"))["documents"]
    check("events" in shown, "the page would run the scenario with our own core")


def test_a_page_is_the_same_without_gzip_on_the_path(t):
    t.wavetank("page", "--quiet", "--out", "a.html", RECORDING, env={"PATH": t.folder}).expect(0)
    t.wavetank("page", "--quiet", "--out", "b.html", RECORDING).expect(0)
    check(t.read("a.html") == t.read("b.html"), "the two differ")


@pytest.mark.slow
def test_the_catalogue_fits_into_a_small_page(t):
    needs_wasm()
    t.wavetank("page", "--quiet", "--out", "page.html").expect(0)
    size = os.path.getsize(t.path("page.html"))
    print(f"The playground has {size:,} bytes.")
    check(size < 2_000_000, f"{size} bytes")


@pytest.mark.slow
def test_what_is_missing_is_said_and_the_run_is_shown(t):
    os.makedirs(t.path("bin"))
    shutil.copy(PROGRAM, t.path("bin/wavetank"))  # nothing stands beside it
    t.scenario("a.scenario", ELECTS)
    script = "bin/wavetank page --out page.html a.scenario"
    done = subprocess.run(["sh", "-c", script], cwd=t.folder, capture_output=True, text=True,
                          env=t.environment(), check=False)
    check(done.returncode == 0 and "./tools/page" in done.stderr, f"{done}")
    b = window()
    b.open(t.path("page.html"))
    b.wait(RESULT + " == 'passed'")
    check(b.value("$('text').readOnly") and mark(b, 5) == "✓", "the run is not shown")
    check(row(b, 1)[:2] == ["leader", "1"], row(b, 1))
    check(not b.problems, b.problems)


@pytest.mark.slow
def test_a_run_that_expects_its_violation_is_not_simply_passed(t):
    needs_bugs(t)
    t.wavetank("run", "--quiet", "--html", os.path.join(ROOT, "scenarios/bugs/vote_twice.scenario")).expect(0)
    b = window()
    b.open(t.path("out/html/bugs/vote_twice.html"))
    b.wait(RESULT + " != ''")
    shown = b.value(f"[{RESULT}, $('result').className]")
    check(shown == ["violation reproduced", "warn"], shown)


@pytest.mark.slow
def test_the_playground_goes_on_after_a_violation_or_says_that_it_cannot(t):
    needs_bugs(t)
    story = "cluster 3\nbug vote_twice\ncut n1 <-> n2\ntimeout n1\ntimeout n2\nsettle\n"
    story += 'expect violation "Election Safety"\n'
    why = "$('why').textContent"
    assert "not checked" not in playground(t, story).value(why)
    b = playground(t, story + 'propose n2 "add 1"\nexpect n1 n2 leader\n')
    assert b.value(RESULT) == "violation reproduced" and not b.problems
    assert "invariants were not checked after the violation in line 7" in b.value(why)
    with open(os.path.join(ROOT, "scenarios/bugs/leader_drops.scenario"), encoding="utf-8") as f:
        broken = re.sub(r"(?m)^ *expect (?!violation).*\n", "", f.read())
    b = playground(t, broken + "advance 2s\n")
    assert b.value(RESULT) == "failed" and "cannot go on after the violation" in b.value(why)


def test_mistakes_are_told_and_no_page_is_written(t):
    t.scenario("bad.scenario", "cluster 3\ntimeout n7\n")
    t.write("bad.trace.jsonl", "{}\n")
    t.wavetank("page", "--out", "page.html", "bad.scenario").expect(2, err="there is no node 'n7'")
    t.wavetank("page", "--out", "page.html", "bad.trace.jsonl").expect(2, err="bad.trace.jsonl:1")
    t.wavetank("page", "--out", "page.html", "none.scenario").expect(4, err="none.scenario")
    check(not t.exists("page.html"), "a page was written")


def test_render_and_run_write_the_explorer(t):
    t.scenario("a.scenario", ELECTS)
    t.wavetank("run", "--html", "a.scenario").expect(0)
    r = t.wavetank("render", "--html", "--out", "again", "out/json/a.trace.jsonl")
    r.expect(0, out="again/html/a.html")
    check(t.read("out/html/a.html") == t.read("again/html/a.html"), "the two differ")


# ---- writing a scenario -------------------------------------------------------------------------


@pytest.mark.slow
def test_each_key_runs_the_scenario(t):
    b = playground(t, ELECTS)
    check(mark(b, 5) == "✓", "the expectation has no ✓")
    put_caret(b, 6)
    for key in "expect n2 leader":
        b.press(key)
    b.wait(RESULT + " == 'failed'")
    check("found n2 follower" in mark(b, 6), mark(b, 6))
    b.value("redraw(shown)")  # as after the reruns, which must leave the caret alone
    b.press("Backspace", "Backspace")
    b.wait(RESULT + " == 'mistakes'")
    b.wait("""$('remarks').textContent.includes("did you mean 'leader'")""")
    check(b.value("document.querySelector('.wrong').textContent") == "lead", "it is not underlined")
    check(b.value("$('pictures').classList.contains('old')"), "the old picture looks new")
    check("expect -" in b.value("$('help').textContent"), "no help for the line")
    check(not b.problems, b.problems)


TRAP = 'scenario "t"\ncluster 3\nelect n1\nisolate n3\npropose n1 "add 1"\nsettle\nheal\nsettle\n'


def effects(b):
    """The effect beside each line that has one."""
    texts = b.value("Array.from($('colours').children, row => row.querySelector('.effect')?.textContent)")
    return {line: text for line, text in enumerate(texts, 1) if text}


def annotations(t):
    """The same from the command line, for a scenario without comments."""
    lines = t.wavetank("run", "--annotate", "a.scenario").expect(0).out.splitlines()
    return {line: text.split("# ")[1] for line, text in enumerate(lines, 1)
            if "# " in text and not text.startswith("expect")}


@pytest.mark.slow
def test_effects_stand_beside_the_lines_and_follow_an_edit(t):
    b = playground(t, TRAP + "expect n1 commit 2\nrepeat 2\nheartbeat n1\nsettle\nend\n")
    check(effects(b) == annotations(t) and 10 in effects(b), (effects(b), annotations(t)))
    check(b.value("document.querySelector('.idle').parentNode.textContent") == "settlenothing changes",
          "the idle line does not stand out")
    check(mark(b, 9) == "✓", mark(b, 9))
    put_caret(b, 8)
    b.type("heartbeat n1\n")
    b.wait("shownText === $('text').value")
    check("n3 last 2@1 commit 2" in effects(b)[9], effects(b))
    check(not b.problems, b.problems)


@pytest.mark.slow
def test_a_stored_run_has_its_effects(t):
    t.scenario("a.scenario", TRAP)
    t.wavetank("run", "--html", "a.scenario").expect(0)
    b = window()
    b.open(t.path("out/html/a.html"))
    b.wait(RESULT)
    check(effects(b) == annotations(t) and effects(b)[8] == "nothing changes", effects(b))


NEW_WORDS = """cluster 3
option n1 election_timeout 20ms..30ms
await all follows leader within 5s
let old = leader
let buddy = any follower
partition old buddy | others
heal
isolate old
await leader other than old within 5s
heal old
link old -> buddy loss 20%
link n1 <-> n2 n3 latency 5ms..20ms
request alice "add 1" as w
await w ok within 10s
link old -> buddy ok
heal
crash n2
restart n2 with pre_vote on
await all state "1" within 10s
snapshot n3
advance 10ms
crash n3
corrupt disk n3 snapshot
restart n3
expect n3 crashed
crash n2
corrupt disk n2 vote
restart n2
expect n2 crashed
"""


@pytest.mark.slow
def test_names_links_and_damaged_disks_work_as_on_the_command_line(t):
    b = playground(t, NEW_WORDS)
    check(b.value(RESULT) == "passed", b.value("$('why').textContent"))
    check(effects(b) == annotations(t), (effects(b), annotations(t)))
    t.wavetank("run", "--html", "a.scenario").expect(0)
    stored, = data_of(t.read("out/html/a.html"))["documents"]
    check(b.value("shown.events") == stored["events"], "the events differ")
    for line, word in (5, "let"), (12, "link"):
        put_caret(b, line)
        b.wait(f"$('help').textContent.startsWith('{word} - ')")
    check(not b.problems, b.problems)


@pytest.mark.slow
def test_commands_can_be_chosen(t):
    b = playground(t, ELECTS)
    put_caret(b, 6)
    b.wait("!!document.querySelector('#help button[title^=partition]')")
    b.click("#help button[title^=partition]")
    b.type("n1 | n2 n3")
    b.wait("shown.events.words.includes('cut n1 | n2 n3')")
    b.wait("$('help').textContent.startsWith('partition - ')")


@pytest.mark.slow
def test_a_line_and_its_picture_light_each_other_up(t):
    b = playground(t, ELECTS)
    b.size(1920, 1000)  # only a wide diagram has the lines in its margin
    b.wait("shownJob.width === widthOfPictures()")
    put_caret(b, 4)
    b.wait("document.querySelectorAll('#pictures .mine').length > 3")
    b.click("#pictures g[data-line='3'] text")
    b.wait("document.querySelector('.row.here').textContent.startsWith('timeout n1')")


@pytest.mark.slow
def test_a_scenario_is_a_link(t):
    b = playground(t, ELECTS)
    put_caret(b, 6)
    b.type('note "♥"')
    b.click("#share")
    b.wait("location.hash.length > 20")
    link = b.value("location.hash")
    t.wavetank("page", "--quiet", "--out", "other.html").expect(0)
    b.open(t.path("other.html"), link)
    b.wait(RESULT + " == 'passed'")
    check(b.value("$('text').value").endswith('note "♥"'), b.value("$('text').value"))
    b.open(t.path("page.html"), "#s=AAAA")
    b.wait("$('why').textContent.includes('this link is incomplete')")
    b.value(f"location.hash = {link!r}")
    b.wait(RESULT + " == 'passed'")


@pytest.mark.slow
def test_the_link_of_a_generated_page_opens_compressed_or_stored(t):
    text = ELECTS + 'note "♥"\n' * 20
    t.wavetank("docs", "--playground", "https://example.org/p", t.write("x.scenario", text))
    link = re.search(r"(#s=[\w\\-]+)>`__", t.read("out/rst/x.rst"))[1].replace("\\", "")
    stored = zlib.compress(text.encode(), level=0, wbits=-15)  # as 0.14.0 wrote its links
    stored_link = "#s=" + base64.urlsafe_b64encode(stored).decode().rstrip("=")
    check(len(link) < len(stored_link) / 2, link)
    b = playground(t, "cluster 1\n")
    for ending in (link, stored_link):
        b.open(t.path("page.html"), ending)
        b.wait(f"$('text').value === {json.dumps(text)} && {RESULT} == 'passed'")


@pytest.mark.slow
def test_what_a_scenario_includes_comes_along(t):
    t.write("lib/two.inc", 'include "one.inc"\ndefine two\n  one\nend')
    t.write("lib/one.inc", "define one\n  elect n1\nend\n")
    b = playground(t, 'cluster 3\n  include "lib/two.inc"\ntwo\nexpect n1 leader\n')
    check(b.value(RESULT) == "passed" and mark(b, 5) == "✓", b.value("$('why').textContent"))
    put_caret(b, 5)
    b.type("expect n2 leader\n")
    b.wait(RESULT + " == 'failed'")
    t.wavetank("run", "a.scenario").expect(0)
    t.wavetank("page", "--quiet", "--out", "page.html", "out/json/a.trace.jsonl").expect(0)
    b.open(t.path("page.html"))
    b.wait(RESULT + " == 'passed'")
    put_caret(b, 5)
    b.type("expect n2 leader\n")
    b.wait(RESULT + " == 'failed'")


@pytest.mark.slow
def test_a_run_that_goes_on_and_on_is_stopped(t):
    b = playground(t, ELECTS)
    put_caret(b, 6)
    b.type("advance 10000000s")
    b.wait(RESULT + " == 'stopped'")
    check("did not end" in b.value("$('why').textContent"), b.value("$('why').textContent"))
    b.value("$('text').value = 'cluster 1'; edited()")
    b.wait(RESULT + " == 'passed'")


@pytest.mark.slow
def test_a_run_that_takes_long_waits_for_a_pause(t):
    b = playground(t, ELECTS + 'repeat 300\npropose n1 "add 1"\nsettle\nend\n')
    typed = "for (const c of '# why') { $('text').value += c; edited(); }"
    check(b.value(f"lasted = 1000; {typed} !started && !waiting"), "it runs while one types")
    b.wait(f"shown.text === $('text').value && {RESULT} == 'passed'")


@pytest.mark.slow
@pytest.mark.long
def test_a_stored_run_that_is_long_can_be_changed(t):
    needs_wasm()
    t.scenario("a.scenario", 'cluster 5\nelect n1\nrepeat 1200\npropose n1 "add 1"\nsettle\nend\n')
    t.wavetank("run", "a.scenario").expect(0)
    t.wavetank("page", "--quiet", "--out", "page.html", "out/json/a.trace.jsonl").expect(0)
    b = window()
    b.open(t.path("page.html"))
    b.wait(RESULT + " == 'passed'")
    check(b.value("shown.events.words.length") > 50000, "the run is short")
    b.value("$('text').value += '# as it was'; edited()")
    b.wait("shown !== subject")
    check(b.value(RESULT) == "passed", b.value("$('why').textContent"))


@pytest.mark.slow
def test_planted_bugs_break_what_they_should(t):
    with open(os.path.join(ROOT, "scenarios/bugs/vote_twice.scenario"), encoding="utf-8") as f:
        text = f.read()
    b = playground(t, re.sub(r"^\s*expect violation.*", "", text, flags=re.M))
    check(b.value(RESULT) == "violation", b.value(RESULT))
    check("Election Safety" in b.value("$('report').textContent"), "no report")


@pytest.mark.slow
def test_exercises_are_solved_in_the_gap(t):
    with open(os.path.join(ROOT, "docs/exercises/09_hidden_bug.scenario"), encoding="utf-8") as f:
        text = f.read()
    b = playground(t)
    b.value("open(documents.find(d => d.path.endsWith('/09_hidden_bug')))")
    b.wait(RESULT + " == 'not solved yet'")
    b.click("#text")
    b.value("$('text').setSelectionRange(0, 1e6)")
    b.press("Delete")
    check(b.value("$('text').value") == text, "what is given can be changed")
    b.value("$('text').setSelectionRange(gap.before.length, gap.before.length)")
    b.type("partition n1 n2 | n3 n4\ntimeout n1\ntimeout n3\nsettle")
    b.wait(RESULT + " == 'solved'")
    b.click("#share")  # the class gets it as it stands, with its bug
    b.wait("location.hash.length > 20")
    b.open(t.path("page.html"), b.value("location.hash"))
    b.wait(RESULT + " == 'solved'")


# ---- stepping through a run ---------------------------------------------------------------------


@pytest.mark.slow
def test_keys_step_through_the_run(t):
    b = playground(t, ELECTS)
    b.click("#main")
    b.press("Home")
    check(row(b, 1)[:2] == ["follower", "0"], row(b, 1))
    b.press("n")
    check(row(b, 1)[:2] == ["candidate", "1"], row(b, 1))
    while row(b, 1)[0] != "leader":
        b.press("ArrowRight")
    at = b.value("at")
    check(b.value("$('to_cause').ariaDisabled") == "false", "it has a cause")
    b.press("c")
    b.wait("!keysAfterCause")
    check("granted" in b.value("$('now').textContent"), b.value("$('now').textContent"))
    b.press("b")
    check(b.value("at") == at, "b does not go back")
    b.press("ArrowLeft")
    check(row(b, 1)[0] == "candidate", row(b, 1))
    b.press("2")
    check(b.value("only == 'n2' && !!document.querySelector('#pictures .off')"), "n2 is not alone")
    b.value("document.querySelectorAll('#nodes button')[0].focus()")
    b.press("Enter", "Enter")
    check(b.value("document.activeElement.textContent == 'n1'"), "the focus is lost")


@pytest.mark.slow
def test_two_keys_step_by_the_rows_of_the_summary(t):
    text = 'cluster 3\nelect n1\nisolate n1\npropose n1 "put k <b>"\nelect n2\nheal\nconverge\n'
    text = text.replace("elect n1", "app kv\nelect n1")
    r = t.wavetank("run", "--html", "--summary", "--text", t.scenario("a.scenario", text))
    rows = re.findall(r"(?m)^\S+ +E(\d+) +(.*)$", r.expect(0).out)
    wanted = [[int(e), f"row {i + 1} of {len(rows)}: {x}"] for i, (e, x) in enumerate(rows)]
    b = window()
    b.open(t.path("out/html/a.html"))
    b.wait("$('row').textContent")
    b.click("[data-key=Home]")
    seen = []
    for key in "j" * (len(rows) + 1) + "k" * (len(rows) - 1):
        b.press(key)
        seen.append(b.value("[at, $('row').textContent]"))
    assert seen == wanted + wanted[::-1] and len(rows) > 8 and not b.problems


@pytest.mark.slow
def test_debugger_commands_print_stop_and_list(t):
    b = playground(t, TRAP)
    b.click("[data-key=End]")
    check(ask(b, ":print n1 commit") == "n1 commit 2", "at the end")
    ask(b, "break 5")
    check(ask(b, "rc") == "breakpoint 1: line 5", "it does not stop")
    check(b.value("document.querySelector('.row.here').textContent").startswith("propose"), "the line is not lit")
    check(ask(b, "print n1 commit") == "n1 commit 1", "at the breakpoint")
    check(re.search(r"^> +5 \| propose.*# n1 last 2@1", ask(b, "list"), re.M), ask(b, "list"))
    ask(b, "watch all commit")
    for node, before in (2, 0), (1, 1):
        answer = ask(b, "continue")
        check(answer == f"watch 2: n{node} commit {before} -> {before + 1}", answer)
        check(row(b, node)[3] == str(before + 1), "the table did not follow")
    b.click("[data-key=Home]")
    check(ask(b, "print n1 term") == "n1 term 0", "it does not follow the slider")
    check("write 'crash n1' into the scenario" in ask(b, "crash n1"), "no hint")
    check(":help expect lists" in ask(b, "until n1 zzzzzz"), "the hint is for a terminal")
    b.press("ArrowUp", "ArrowUp")
    check(b.value("$('command').value") == "crash n1", "no history")
    b.press("Escape")
    check(b.value("$('reply').hidden") and not b.problems, b.problems)


@pytest.mark.slow
def test_debugger_commands_are_about_the_run_that_is_shown(t):
    b = playground(t, "with cluster 3 5\nelect n1\nexpect n1 leader\n")
    check("no node 'n5'" in ask(b, "print n5 term"), "the first combination has three nodes")
    b.value("$('combination').value = 'cluster=5'; $('combination').onchange()")
    b.wait("shown.nodes.length == 5")
    check(ask(b, "print n5 term") == "n5 term 1", "it is another combination")
    ask(b, "break 3")
    b.value("$('text').value += 'elect n2'; edited(run)")
    b.wait("shownText === $('text').value")
    check(ask(b, "print n5 term") == "n5 term 2", "it is the run before the edit")
    check(ask(b, "break") == "breakpoint 1: line 3", "the edit removed the breakpoint")
    b.value("open({ text: 'cluster 5\\nelect n1' })")
    b.wait("shownText === $('text').value")
    check("no breakpoints" in ask(b, "break"), "it belongs to another scenario")
    b.value("['until n1 leader', 'back n1 candidate', 'print n1 role'].forEach((line, i) => "
            "{ if (!i) go(1); runCommand(line); })")
    b.wait("!busy")
    check("candidate" in b.value("$('reply').textContent"), "a command did not wait for the one before it")
    b.value("$('text').value += '\\nadvance 10000000s'; edited(run)")
    b.wait(RESULT + " == 'stopped'")
    check("shorten the scenario" in ask(b, "print n1 term"), "an endless run was repeated")
    check(not b.problems, b.problems)


@pytest.mark.slow
def test_a_failed_line_says_what_would_make_it_hold(t):
    b = playground(t, "cluster 3\nelect n1\ncrash n1\nexpect n2 leader\n")
    change = "with `elect n2` before line 5"  # after the title
    b.wait("!$('changes').hidden")
    check(b.value("$('changes_text').textContent") == change, "in the stored run")
    b.value("$('text').value = 'cluster 3\\ntimeout n1\\nexpect n1 leader\\n'; run()")
    change = "with `settle` before line 3"
    b.wait(f"$('changes_text').textContent === '{change}'")
    check(change in b.value("$('report').textContent"), "in the full report")
    check(change in ask(b, "why"), "in the debugger")
    b.value(f"$('text').value = {ELECTS!r}; run()")
    b.wait(f"{RESULT} === 'passed'")
    check(b.value("$('changes').hidden") and not b.problems, b.problems)


@pytest.mark.slow
def test_a_failure_can_be_read_to_its_end(t):
    b = window()
    t.wavetank("run", "--quiet", "--html", os.path.join(ROOT, "scenarios/bugs/learner_counts.scenario")).expect(0)
    b.open(t.path("out/html/bugs/learner_counts.html"))
    b.wait(RESULT)
    for width in 1500, 900:
        b.size(width, 800)
        b.click("#to_failure")
        check("a quorum is 2 of 3" in b.value("$('now').textContent"), b.value("$('now').textContent"))
        check(b.value("$('now').scrollWidth <= $('now').clientWidth"), f"it is cut off in {width} pixels")


@pytest.mark.slow
def test_a_failure_is_shown_first_and_found_again(t):
    t.scenario("a.scenario", ELECTS + "expect n3 leader\nexpect n1 leader\n")
    t.wavetank("run", "a.scenario").expect(1)
    t.wavetank("page", "--quiet", "--out", "page.html", "out/json/a.trace.jsonl").expect(0)
    b = window()
    b.open(t.path("page.html"))
    b.wait(RESULT + " == 'failed'")
    check("FAILED" in b.value("$('now').textContent"), b.value("$('now').textContent"))
    b.press("c")
    b.wait("!keysAfterCause")
    check("deliver #6 AppendEntries" in b.value("$('now').textContent"), b.value("$('now').textContent"))
    b.click("[data-key=Home]")
    check(b.value("$('to_cause').ariaDisabled") == "true", "a line of the scenario has no cause")
    b.click("#to_failure")
    check("FAILED" in b.value("$('now').textContent"), b.value("$('now').textContent"))
    check(not b.problems, b.problems)


@pytest.mark.slow
def test_a_command_that_fails_is_shown_first_and_found_again(t):
    t.scenario("a.scenario", "cluster 7\nelect n1\nelect n2\nisolate n7\nelect n7\n")
    t.wavetank("run", "--html", "a.scenario").expect(1)
    b = window()
    b.open(t.path("out/html/a.html"))
    b.wait(RESULT + " == 'failed'")
    at_end = "$('slider').value == $('slider').max"
    assert b.value(at_end)
    b.click("[data-key=Home]")
    assert not b.value(at_end)
    b.click("#to_failure")
    assert b.value(at_end) and not b.problems


@pytest.mark.slow
def test_the_line_that_failed_is_in_view(t):
    t.scenario("a.scenario", ELECTS + "\n" * 60 + "expect n3 leader\n")
    t.wavetank("run", "a.scenario").expect(1)
    t.wavetank("page", "--quiet", "--out", "page.html", "out/json/a.trace.jsonl").expect(0)
    b = window()
    b.open(t.path("page.html"))
    b.wait("$('help').textContent")
    b.wait("(() => { const [x, y] = ['#colours .here', '#edit'].map(s => document.querySelector(s)"
           ".getBoundingClientRect()); return x.top >= y.top && x.bottom <= y.bottom; })()")


ROLLS_BACK = """cluster 2
bug snapshot_rolls_back
seed 160
option batch_max 1
option snapshot_every 3
preset elected n2
propose n2 "add 1"
propose n2 "add 1"
reconfigure n2
request client_z "add 1" as probe
advance 1min
"""


@pytest.mark.slow
def test_the_causes_of_a_violation_are_marked_and_the_loss_is_named(t):
    b = playground(t, ROLLS_BACK)
    b.click("#to_failure")
    loss = "n1 loses 4@1 here"
    pale = b.value("Array.from(document.querySelectorAll('#pictures text'), "
                   "x => [x.textContent, !!x.closest('.pale')])")
    check([loss, False] in pale, "the diagram does not name the loss")
    check({is_pale for text, is_pale in pale if "ignored" in text} == {True}, "ignored replies are not pale")
    b.click("#tab_events")
    marked = b.value("Array.from(document.querySelectorAll('#list .why'), x => x.textContent).join('|')")
    check(loss in marked and "InstallSnapshotReply" not in marked, marked)


@pytest.mark.slow
def test_the_harm_says_which_commands_differ(t):
    with open(os.path.join(ROOT, "scenarios/bugs/deposed_appends.scenario"), encoding="utf-8") as f:
        b = playground(t, f.read())
    harm = '3@2 is "add 1" on n1 and "add 5" on n2.'
    check(harm in b.value("$('harm').innerText") and not b.value("$('harm').hidden"), "it is not shown")
    b.value("$('text').value = 'cluster 1'; edited()")
    b.wait("$('harm').hidden")
    t.wavetank("run", "--html", "a.scenario").expect(0)
    b.open(t.path("out/html/a.html"))
    b.wait(RESULT)
    check(harm in b.value("$('harm').innerText") and not b.value("$('harm').hidden"), "it is not stored")


@pytest.mark.slow
def test_a_recording_is_explored_by_its_events(t):
    t.wavetank("page", "--quiet", "--out", "page.html", RECORDING).expect(0)
    b = window()
    b.open(t.path("page.html"))
    b.wait(RESULT)
    check(b.value("$('scenario').hidden && !$('events').hidden"), "there is no scenario to show")
    rows = b.value("document.querySelectorAll('#list .event').length")
    # The first redraw replaces the rows, and could come between a press and its release.
    b.value("document.querySelector('#list .event:nth-child(3)').click()")
    check(rows > 5 and b.value("at") == 2, (rows, b.value("at")))
    check(not b.problems, b.problems)


@pytest.mark.slow
def test_of_a_long_run_only_what_is_seen_is_there(t):
    t.scenario("a.scenario", "cluster 3\nelect n1\nrepeat 400\npropose n1 'add 1'\nsettle\nend\n"
               .replace("'", '"'))
    t.wavetank("run", "a.scenario").expect(0)
    t.wavetank("page", "--quiet", "--out", "page.html", "out/json/a.trace.jsonl").expect(0)
    b = window()
    b.open(t.path("page.html"))
    b.wait(RESULT)
    b.click("#tab_events")
    b.press("Home", "End")
    check(b.value("shown.events.words.length") > 8000, "the run is short")
    check(b.value("document.querySelectorAll('#list .event').length") < 100, "it has all rows")


@pytest.mark.slow
def test_only_the_page_of_a_failed_run_carries_its_trace(t):
    needs_wasm()
    t.scenario("a.scenario", NEW_WORDS + "expect n2 up\n")
    t.scenario("b.scenario", ELECTS)
    t.wavetank("run", "--html", "a.scenario", "b.scenario").expect(1)
    failed, passed = (data_of(t.read(f"out/html/{name}.html"))["documents"][0] for name in "ab")
    stored = re.sub(r',"file_checksum":"\w+"', "", t.read("out/json/a.trace.jsonl"))
    assert failed["trace"] == stored and "trace" not in passed


@pytest.mark.slow
def test_a_stored_run_gets_the_debugger_of_the_terminal(t):
    """Also for another engine, a recording and an earlier release, which cannot be rerun."""
    needs_wasm()
    t.write("parts.inc", "define go\n  elect n1\nend\n")
    t.scenario("a.scenario", 'with cluster 3\ninclude "parts.inc"\ngo\nexpect n3 leader\n')
    t.wavetank("run", "a.scenario").expect(1)
    own, = (f"out/json/{name}" for name in os.listdir(t.path("out/json")) if "trace" in name)
    t.write("mine.jsonl", t.read(own).replace('"engine":"native"', '"engine":"mine"'))
    old = os.path.join(ROOT, "tests/compat/frozen/c5ea910/traces/violation.trace.jsonl")
    b = window()
    for trace in own, "mine.jsonl", RECORDING, old:
        t.wavetank("page", "--quiet", "--out", "page.html", trace).expect(0)
        b.open(t.path("page.html"))
        b.wait("shown && !busy")
        for command in "print all", "list", "why":
            wanted = t.wavetank("replay", "--step", trace, stdin=f">\n:{command}\n").out
            ask(b, "step 9999")
            answer = ask(b, command)
            answer = re.sub(r"in a terminal: .* --engine COMMAND .*", "give it with --engine", answer)
            assert len(answer) > 30 and answer in wanted, (trace, command)
    assert not b.problems


def names_in_view(b):
    return b.value("[...$('names').children].filter(x => x.offsetParent && "
                   "x.getBoundingClientRect().right < innerWidth).map(x => x.textContent)")


@pytest.mark.slow
def test_a_phone_draws_a_stored_failure_for_its_width(t):
    needs_wasm()
    t.scenario("a.scenario", TRAP + "expect n3 leader\n")
    t.wavetank("run", "--html", "a.scenario").expect(1)
    b = window()
    b.size(390, 844, narrow=True)
    b.open(t.path("out/html/a.html"))
    b.wait("document.querySelector('.picture svg')?.viewBox.baseVal.width < 390")
    assert names_in_view(b) == ["n1", "n2", "n3"] and "FAILED" in b.value("$('now').textContent")
    assert ask(b, "print n1 match") == "n1 match: n2 2, n3 1" and not b.problems


@pytest.mark.slow
def test_the_first_screen_shows_one_moment_and_whole_effects(t):
    b = playground(t)
    now_is_in_view = """(() => {
        const [x, y] = [[...document.querySelectorAll('#pictures g[data-seq]:not(.later, [data-id])')]
            .sort((p, q) => q.dataset.seq - p.dataset.seq)[0], $('main')].map(e => e.getBoundingClientRect());
        return x.top >= y.top && x.bottom <= y.bottom; })()"""
    for width, height in (390, 844), (1440, 900):
        b.size(width, height, narrow=width < 500)
        b.open(t.path("page.html"))
        b.wait("shown")
        assert b.value("at == shown.events.words.length"), "the summary shows the whole run"
        b.value("$('main').scrollTop = $('overview').offsetHeight; followView()")
        assert b.value(now_is_in_view) and b.value("at < shown.events.words.length"), width
        if width < 500:
            assert b.value("getComputedStyle(document.querySelector('.now .card')).strokeWidth") == "3px"
        assert b.value("lineAtHand == shown.events.line[at - 1]") and row(b, 1)[:2] == ["leader", "1"]
    assert b.value("$('edit').scrollWidth <= $('edit').clientWidth")
    assert b.value("[...document.querySelectorAll('.mark')].every(x => x.scrollWidth <= x.clientWidth)")
    assert not names_in_view(b)
    b.value("$('main').scrollTop += 300")
    b.wait("!$('names').hidden")
    assert names_in_view(b) == ["n1", "n2", "n3"] and b.value(now_is_in_view)
    b.value("$('main').scrollTop = 1e6")
    b.wait("at == shown.events.words.length")
    b.click("[data-key=Home]")
    b.value("$('main').scrollTop = 300; followView()")
    assert b.value("at") == 1, "a chosen event must stay"


@pytest.mark.slow
def test_effects_stay_in_view_beside_comments_and_before_a_mistake(t):
    b = playground(t, f'scenario "t"\ncluster 3\nelect n1 # {"long " * 40}\nexpect n1 leader\n')
    assert b.value("document.querySelector('.effect').getBoundingClientRect().right"
                   "<= $('edit').getBoundingClientRect().right")
    b.value("$('text').value += 'repeat 2\\nsetle\\nend'; edited(run)")
    assert effects(b) == {3: "n1 leader T1 last 1@1 commit 1"}
    b.wait(RESULT + " == 'mistakes'")
    assert effects(b) == {3: "n1 leader T1 last 1@1 commit 1"} and mark(b, 4) == "✓"


@pytest.mark.slow
def test_only_the_diagram_has_dashed_entries(t):
    """There, a dashed entry is not on disk."""
    b = playground(t, 'cluster 3\nelect n1\npropose n1 "add 1"\n')
    b.click("#tab_logs")
    styles = b.value("[...document.querySelectorAll('.entry, .slot rect')].map(getComputedStyle)"
                     ".map(s => s.borderTopStyle + s.strokeDasharray)")
    assert len(styles) == 8 and set(styles) == {"solidnone", "nonenone"}


# ---- the ring and the menus ---------------------------------------------------------------------


def ring(t, text=None):
    b = playground(t, text)
    b.call("Emulation.setEmulatedMedia",
           features=[{"name": "prefers-reduced-motion", "value": "reduce"}])
    b.click("#tab_ring")
    return b


@pytest.mark.slow
def test_the_ring_keeps_each_site_together(t):
    text = "cluster 4\nsite red n1 n3\nsite blue n2 n4\noption red <-> blue latency 9ms\nelect n1\n"
    t.wavetank("run", "-q", "--html", t.write("a.scenario", text)).expect(0)
    b = window()
    b.open(t.path("out/html/a.html"))
    b.wait("shown")
    b.click("#tab_ring")
    texts = b.value("[...document.querySelectorAll('.site_arc text, #ring .aside')]"
                    ".map(x => x.textContent)")
    assert texts == ["red", "blue", "one-way latency: red ↔ blue 9ms"]
    places = b.value("[...document.querySelectorAll('.server circle')]"
                     ".map(c => [c.cx, c.cy].map(v => Math.sign(Math.round(v.baseVal.value)) + 1))")
    assert places == [[1, 0], [1, 2], [2, 1], [0, 1]]  # top, bottom, right, left


def labels(b, selector):
    return b.value(f"[...document.querySelectorAll('#ring {selector}')].map(x => x.ariaLabel)")


@pytest.mark.slow
def test_the_ring_shows_that_a_message_stalls_at_a_cut(t):
    b = ring(t, "cluster 3\noption network tcp\nisolate n3\ntimeout n1\n")
    assert labels(b, ".message") == ["#1 RequestVote n1 -> n2", "#2 RequestVote n1 -> n3 stalled"]


@pytest.mark.slow
def test_a_message_stalls_in_the_ring_until_its_connection_resumes(t):
    b = ring(t, "cluster 3\noption network tcp\nisolate n3\ntimeout n1\nheal\n")
    assert labels(b, ".message.stalled") == ["#2 RequestVote n1 -> n3 stalled"]
    b = ring(t, "cluster 3\noption network tcp\nisolate n3\ntimeout n1\nheal\ndeliver n1 -> n3\n")
    b.value("go(traffic.stalls[0].end)")
    assert labels(b, ".message") == ["#1 RequestVote n1 -> n2", "#2 RequestVote n1 -> n3"]


@pytest.mark.slow
@pytest.mark.parametrize(("number", "verbs"), [(1, ["deliver", "drop"]), (2, ["drop"]), (3, ["drop"])])
def test_the_ring_offers_only_what_tcp_allows(t, number, verbs):
    b = ring(t, "cluster 3\noption network tcp\nisolate n3\ntimeout n1\ntimeout n1\n")
    b.click(f"[data-part='message {number}']")
    offered = b.value("[...document.querySelectorAll('#menu [data-label]')].map(x => x.dataset.label)")
    assert [label for label in offered if "#" in label] == [f"{verb} #{number}" for verb in verbs]


@pytest.mark.slow
def test_clicks_in_the_ring_build_a_partition_scenario_for_the_command_line(t):
    b = ring(t, ELECTS)
    act(b, "#new", "5 nodes")
    b.wait("shown?.nodes.length == 5")
    act(b, "server 0", "timeout")
    check(labels(b, ".message") == [f"#{i} RequestVote n1 -> n{i + 1}" for i in range(1, 5)],
          labels(b, ".message"))
    act(b, "message 4", "drop")
    act(b, "[data-write=settle]")
    act(b, "server 0", "partition", "add n2", "partition")
    check(len(labels(b, ".severed")) == 6, labels(b, ".severed"))
    act(b, "server 0", "propose")
    act(b, "server 2", "timeout")
    act(b, "[data-write=settle]")
    act(b, "server 0", "expect")
    act(b, "server 2", "expect")
    act(b, "link 0 2", "heal n3 -> n1")
    check("link n1 -> n3, cut" in labels(b, ".severed"), labels(b, ".severed"))
    act(b, "server 2", "heartbeat")
    act(b, "[data-write=settle]")
    act(b, "server 0", "expect")
    shutil.copy(downloaded(t, b, "Download the scenario", ".scenario"), t.path("played.scenario"))
    check(t.lines("played.scenario")[1:] == [
        "cluster 5", "timeout n1", "drop #4", "settle", "partition n1 n2 | n3 n4 n5",
        'propose n1 "add 1"', "timeout n3", "settle", "expect n1 leader term 1 commit 1",
        "expect n3 leader term 2 commit 2", "heal n3 -> n1", "heartbeat n3", "settle",
        "expect n1 follower term 2 commit 2"], t.read("played.scenario"))
    t.wavetank("run", "--html", "played.scenario").expect(0)
    run, = data_of(t.read("out/html/played.html"))["documents"]
    check(run["events"] == b.value("shown.events"), "the command line runs it differently")
    check(not b.problems, b.problems)


@pytest.mark.slow
def test_the_ring_works_by_keys(t):
    b = ring(t, "cluster 3\n")
    for keys in (["r", "Tab", "Enter", "Enter"], ["Tab"] * 3 + ["Enter", "ArrowDown", "Enter"],
                 ["Tab", "Tab", "Enter", "h", "Enter"], ["Enter", "r", "Enter"],
                 ["Enter", "Escape"], ["Enter", "Enter"], ["u"]):
        b.press(*keys)
        b.wait(AT_REST)
    text = b.value("$('text').value")
    check(text.endswith("\ntimeout n2\ncut n1 -> n3\nhold #1\nrelease #1\n"), text)
    b.press("?")
    check(b.value("$('keys').open"), "? does not list the keys")
    b.press("Escape", "l")
    check(b.value("!$('keys').open && !$('view_logs').hidden"), "l does not show the logs")
    check(not b.problems, b.problems)


@pytest.mark.slow
def test_the_ring_and_the_logs_follow_the_slider(t):
    b = ring(t, ELECTS)
    place = "document.querySelector('[data-part=\"message 2\"] circle').cy.baseVal.value"
    b.value("go(traffic.messages[1].sent)")
    start = b.value(place)
    b.value("$('slider').focus()")
    b.press("ArrowRight")
    check(b.value(place) > start, "the message does not move")
    b.click("#tab_logs")
    check(b.value("$('logs').querySelectorAll('.slot').length") == 0, "entries before the election")
    b.value("go(traffic.messages.at(-1).sent)")
    b.click("#play")
    b.wait("at == shown.events.words.length && !playing")
    check(b.value("$('logs').querySelectorAll('.slot').length") == 3, "not one entry in each log")


@pytest.mark.slow
def test_actions_in_the_ring_go_where_they_take_effect(t):
    b = ring(t, ELECTS + "expect n3 crashed\n")
    act(b, "server 2", "crash")
    b.value("go(traffic.messages[2].sent)")
    act(b, "message 3", "drop")
    text = b.value("$('text').value")
    check(text.endswith("timeout n1\ndeliver #1\ndrop #3\nsettle\nexpect n1 leader\ncrash n3\n"
                        "expect n3 crashed\n") and b.value(RESULT) == "passed", text)


def without_checksum(text):
    return re.sub(r"(?m)^.* Checksum: .*\n", "", text)


@pytest.mark.slow
def test_a_menu_exports_each_view_and_diagram(t):
    b = ring(t, 'cluster 3\nsection "One"\nelect n1\nsection "Two"\nisolate n1\nelect n2\n')
    t.wavetank("run", "--plantuml", "--mermaid", "a.scenario").expect(0)
    for view, words in ("ring", ["leader"]), ("logs", ["noop"]), ("diagram", ["One", "Two", "fill:"]):
        b.click(f"#tab_{view}")
        text = "".join(xml.parse(downloaded(t, b, "Download as SVG", ".svg")).getroot().itertext())
        check(all(word in text for word in words), f"{view}: {text}")
    b.value("navigator.clipboard.writeText = async text => { window.copied = text; }")
    act(b, "#export", "Copy as PlantUML")
    check(b.value("copied") == without_checksum(t.read("out/plantuml/a_2.puml")), b.value("copied"))
    b.press("Home")
    act(b, "#export", "Copy as Mermaid")
    check(b.value("copied") == without_checksum(t.read("out/mermaid/a_1.mmd")), b.value("copied"))
    check(not b.problems, b.problems)


@pytest.mark.slow
def test_a_menu_plants_and_removes_a_bug(t):
    b = playground(t, 'about """\nTwo candidates.\n"""\ncluster 3\ntimeout n1\ntimeout n2\nsettle\n')
    act(b, "#plant", "vote_twice")
    check("cluster 3\nbug vote_twice\n" in b.value("$('text').value"), b.value("$('text').value"))
    check(b.value(RESULT) == "violation", b.value(RESULT))
    act(b, "#plant", "vote_twice")
    check(b.value(RESULT) == "passed", b.value(RESULT))


@pytest.mark.slow
def test_an_exercise_shows_its_goal_takes_the_keys_and_leads_on(t):
    b = ring(t)
    stale = b.value("$('documents').focus(); $('documents').value = 1; $('documents').onchange()"
                    f".then(() => {RESULT} + $('ring').textContent + $('pictures').textContent)")
    check(stale == "", f"the previous run stays under the new title: {stale}")
    b.wait(RESULT + " == 'not solved yet'")
    check(b.value("$('goal').innerText").strip() == "Goal: Make n2 the leader.", b.value("$('goal').innerText"))
    check(b.value("!document.querySelector('.bad') && !failureBehind(0)"), "it looks like a failure")
    b.press(*"timeout ")
    b.value("$('documents').focus()")
    b.press(*"n2")
    b.wait(AT_REST)
    act(b, "[data-write=settle]")
    check(b.value(RESULT) == "solved", b.value("$('text').value"))
    b.click("#next")
    b.wait(f"subject === documents[2] && {RESULT} == 'not solved yet' && $('next').hidden")
    check(not b.problems, b.problems)


@pytest.mark.slow
def test_a_half_typed_word_is_flagged_when_the_caret_leaves(t):
    b = playground(t, ELECTS)
    put_caret(b, 6)
    b.value("$('text').addEventListener('input', () => clearTimeout(typingTimer))")  # no pause
    b.type("partit")
    b.wait("$('why').textContent == 'typing…'")
    check(b.value("!document.querySelector('.wrong, .bad, .old')"), "it is flagged at once")
    b.press("ArrowUp")
    b.wait(RESULT + " == 'mistakes'")


@pytest.mark.slow
def test_help_is_wrapped_once(t):
    b = playground(t, ELECTS)
    put_caret(b, 5)
    b.wait("$('help').textContent.startsWith('expect - ')")
    _, forms, prose, *_ = b.value("$('help').textContent").split("\n\n")
    check("\n" in forms and "\n" not in prose and len(prose) > 200, (forms, prose))


@pytest.mark.slow
def test_filters_conditions_and_combinations_run_in_the_ring(t):
    b = ring(t, "with cluster 3 5\nhold n1 -> n2 RequestVote\ntimeout n1\nsettle\n"
             'release n1 -> n2 RequestVote\npropose n1 "add 5" as five\ndrop all n1 -> n2 n3\n'
             "converge\nshow n1 log\nexpect n1 commit at most 3\nexpect n2 leader or n1 leader\n"
             "expect five committed and n3 has five\nexpect n1 sees n2 match 2\n")
    check(b.value(RESULT) == "passed" and len(labels(b, ".server")) == 3, b.value("$('why').textContent"))
    check("2@1" in b.value("$('report').textContent"), b.value("$('report').textContent"))
    b.value("$('combination').value = 'cluster=5'; $('combination').onchange()")
    b.wait("document.querySelectorAll('.server').length == 5")
    check(b.value(RESULT) == "passed", b.value("$('why').textContent"))


@pytest.mark.slow
def test_a_phone_shows_a_legible_picture_first(t):
    b = playground(t, ELECTS.replace("3", "5"))
    b.size(390, 844, narrow=True)
    b.open(t.path("page.html"))
    b.wait("!!document.querySelector('.picture svg')")
    top, scale = b.value("(x => [x.getBoundingClientRect().top, x.getScreenCTM().a])"
                         "(document.querySelector('.picture svg'))")
    check(top < 200 and scale > 0.95, (top, scale))


# ---- for everyone -------------------------------------------------------------------------------

HOSTILE = """scenario "</script><script>window.broken=1</script><img src=x onerror=window.broken=1>"
about \"\"\"<!--<script>\u202e\"\"\"
cluster 3
elect n1
note "</textarea><svg onload=window.broken=1>&lt;b&gt;"
propose n1 "add 1" as x
expect n1 state "<img src=x onerror=window.broken=1>"
"""


@pytest.mark.slow
def test_a_stored_run_can_be_changed(t):
    needs_wasm()
    t.scenario("a.scenario", "cluster 3\nadvance 1s\n")
    t.wavetank("run", "--seed", "7", "a.scenario").expect(0)
    t.wavetank("page", "--quiet", "--out", "page.html", "out/json/a.trace.jsonl").expect(0)
    b = window()
    b.open(t.path("page.html"))
    b.wait(RESULT + " == 'passed'")
    events = b.value("JSON.stringify(shown.events)")
    put_caret(b, 5)
    b.type("# as it was")
    b.wait("shown !== subject")
    check(b.value("JSON.stringify(shown.events)") == events, "it runs with another seed")


@pytest.mark.slow
def test_hostile_text_stays_text(t):
    t.write("a.scenario", HOSTILE)
    t.wavetank("run", "a.scenario").expect(1)
    pages = [["out/json/a.trace.jsonl"]] + ([["a.scenario"]] if os.path.exists(WASM) else [])
    b = window()
    for names in pages:
        t.wavetank("page", "--quiet", "--out", "page.html", *names).expect(0)
        b.open(t.path("page.html"))
        b.wait(RESULT + " == 'failed'")
        b.click("#tab_events")
        check(b.value("!window.broken && !document.querySelector('img, #pictures script')"),
              "it became markup")
        check("<img src=x" in b.value("document.title"), b.value("document.title"))
        check(not b.problems, b.problems)


@pytest.mark.slow
def test_everything_has_a_name_and_can_be_reached_by_keys(t):
    b = playground(t, ELECTS)
    tree = b.call("Accessibility.getFullAXTree")["nodes"]
    roles = {"button", "tab", "textbox", "combobox", "slider", "listbox", "main", "tabpanel",
             "region"}
    nameless = [n["role"]["value"] for n in tree if not n.get("ignored") and
                n["role"]["value"] in roles and not n.get("name", {}).get("value")]
    check(not nameless, f"without a name: {nameless}")
    b.value("document.activeElement.blur()")
    reached = []
    for _ in range(40):
        b.press("Tab")
        reached.append(b.value("document.activeElement.id || document.activeElement.dataset.key"))
    for name in ("documents", "share", "theme", "text", "main", "Home", "n", "slider"):
        check(name in reached, f"Tab does not reach {name}: {reached}")


@pytest.mark.slow
def test_light_and_dark_follow_the_reader_or_the_button(t):
    b = playground(t, ELECTS)
    colour = "getComputedStyle(document.querySelector('.picture .bg')).fill"
    light = b.value(colour)
    b.prefers("dark")
    b.wait(f"{colour} != {light!r}")
    b.click("#theme")
    b.wait(f"{colour} == {light!r}")


@pytest.mark.slow
def test_a_phone_shows_all_without_scrolling_aside(t):
    b = playground(t, ELECTS)
    b.size(390, 844, narrow=True)
    b.wait("innerWidth == 390 && document.scrollingElement.scrollWidth <= 390")
    b.wait("shownJob.width === widthOfPictures()")
    b.click("[data-key=Home]")
    b.click("[data-key=n]")
    check(b.value("at") > 1, "the buttons do nothing")


@pytest.mark.slow
def test_combinations_can_be_chosen_and_show_is_printed(t):
    b = playground(t, "with cluster 3 5\ntimeout n1\nhold #1\nshow queue\nexpect queue at most 2\n")
    b.wait(RESULT + " === 'passed'")
    check("#1 n1 -> n2 RequestVote term 1, held" in b.value("$('report').innerText"), "no output")
    check(not b.value("!!document.querySelector('#colours .comment')"), "#1 is not a comment")
    for chosen, result in ("cluster=5", "failed"), ("cluster=3", "passed"), ("", "failed"):
        b.value(f"$('combination').value = '{chosen}'; $('combination').onchange()")
        b.wait(f"{RESULT} === '{result}'")
    check(b.value("$('why').textContent").startswith("cluster=5: line 6"), "the name is missing")
    menu = b.value("[...$('combination').options].map(option => option.text)")
    assert menu == ["1 of 2 failed", "cluster=3: passed", "cluster=5: failed"]


@pytest.mark.slow
def test_an_edited_trace_keeps_the_settings_of_its_run(t):
    b = playground(t, "cluster 3\ntimeout n1\nexpect n1 candidate\nexpect leader\n")
    t.wavetank("run", "--keep-going", "--option", "pre_vote=on", "a.scenario").expect(1)
    t.wavetank("page", "--out", "trace.html", "out/json/a.trace.jsonl").expect(0)
    b.open(t.path("trace.html"))
    b.wait(RESULT + " === 'failed'")
    b.wait("commands.length")
    put_caret(b, 1)
    b.type(" ")
    b.wait("shown !== subject && /n1 pre_candidate/.test($('report').textContent)")


# ---- what one sees first ------------------------------------------------------------------------

def is_in_view(b, selector):
    return b.value(f"(() => {{ const r = document.querySelector({selector!r}).getBoundingClientRect();"
                   "return r.height > 0 && r.top >= 0 && r.top < innerHeight / 2; })()")


def picture_example(name):
    with open(os.path.join(ROOT, f"tests/pictures/examples/{name}.scenario"), encoding="utf-8") as f:
        return f.read()


@pytest.mark.slow
def test_the_repairs_need_no_scrolling_and_expectations_count_as_in_run(t):
    b = playground(t, "cluster 3\nawait leader within 1s\nnever no leader within 100ms\n"
                      "settle until leader\nconverge\nrepeat 3\nexpect leader\nend\n")
    count = re.search(r"\d+ expectations", t.wavetank("run", "a.scenario").expect(0).out)[0]
    b.wait(f"$('why').textContent.startsWith({count!r})")
    text = "cluster 3\nelect n1\ncut n1 <-> n2\nadvance 1s\nexpect all follows n1\n"
    b.value(f"$('text').value = {text!r}; run()")
    b.wait("!$('changes').hidden")
    b.value("$('reason_text').textContent += '\\nA longer reason.'.repeat(20)")
    bottom = "$('{}').getBoundingClientRect().bottom".format
    assert b.value(f"{bottom('changes')} <= {bottom('explained')} + 1")
    assert not b.problems


@pytest.mark.slow
def test_the_reason_of_a_failure_needs_no_click_and_is_that_of_the_report(t):
    b = playground(t, 'cluster 5\nelect n1\ncrash n5\nsection "Alone"\npartition n1 | n2 n3 n4 n5\n'
                      'propose n1 "add 1" as a\nsettle\nexpect a ok\n')  # reruns clear the crash
    report = t.wavetank("run", "a.scenario").expect(1).out
    reason = re.search(r"^Why it failed\n((?:  .*\n)+)", report, re.M)[1].split()
    b.wait(f"$('reason_text').textContent.trim().split(/\\s+/).join(' ') === {' '.join(reason)!r}")
    assert is_in_view(b, "#reason") and "n5 is down" not in b.value("$('overview').textContent")
    b.value(f"$('text').value = {ELECTS!r}; run()")
    b.wait("$('reason').hidden")
    assert not b.problems


@pytest.mark.slow
def test_the_list_of_commands_begins_with_those_of_the_tutorial(t):
    with open(os.path.join(ROOT, "docs/examples/split.scenario"), encoding="utf-8") as f:
        tutorial = set(re.findall(r"^ *(\w+)", f.read(), re.M))
    b = playground(t, ELECTS)
    put_caret(b, 6)
    b.wait("!!document.querySelector('#help button')")
    listed = b.value("[...document.querySelectorAll('#help button')].map(x => x.textContent)")
    assert set(listed[:len(tutorial)]) == tutorial and len(set(listed)) == len(listed) > 60


@pytest.mark.slow
def test_five_nodes_are_readable_on_a_laptop_below_their_summary(t):
    b = playground(t, picture_example("two_failovers"))
    b.size(1366, 768)
    b.wait("shownJob.width === widthOfPictures() && !!document.querySelector('#pictures svg')")
    assert is_in_view(b, "#overview svg") and "n5 is cut off" in b.value("$('overview').textContent")
    scales = b.value("[...document.querySelectorAll('#view_diagram svg')].map(x => x.getScreenCTM().a)")
    assert min(scales) > 0.98 and b.value("$('pictures').scrollWidth <= $('pictures').clientWidth")
    b.click("#overview g[data-seq]:nth-of-type(3) text:last-child")
    assert "cut" in b.value("$('now').textContent")
    b.value(f"$('text').value = {ELECTS!r}; run()")
    b.wait("!$('overview').firstChild")


@pytest.mark.slow
def test_the_page_measures_as_the_program_does(t):
    b = playground(t, "with cluster 3 5\npreset elected n1\ncrash n1\nawait leader within 9s\n")
    b.click("#measure")
    b.wait("$('measures').textContent.includes('1000 of 1000 seeds')")
    printed = t.wavetank("run", "--measure", "--seeds", "1..1000", "a.scenario").expect(0).out
    assert b.value("$('measures').querySelector('pre').textContent") in printed
    paths = b.value("Array.from($('measures').querySelectorAll('path'), p => p.getAttribute('d'))")
    assert paths == re.findall(r' d="([^"]*)"', t.read("out/measures/a.svg")) and not b.problems


@pytest.mark.slow
def test_the_page_says_that_it_cannot_measure_two_builds(t):
    b = playground(t, "cluster 3\noption build old\nawait leader within 9s\n")
    b.click("#measure")
    b.wait("$('measures').textContent.includes('needs two builds')")


@pytest.mark.slow
def test_the_page_says_that_it_measures_a_library_s_scenario_on_the_core(t):
    b = playground(t, "cluster 3\nawait leader within 9s\n")
    b.value("subject.engine = 'mine'")
    b.click("#measure")
    b.wait("$('measures').textContent.includes('on the built-in Raft, not mine: ')")


@pytest.mark.slow
def test_an_effect_does_not_cover_its_command_beside_a_scrollbar(t):
    text = 'cluster 3\nelect n1\nload alice "add 1" every 100ms\nisolate n1\nadvance 1500ms\n'
    b = playground(t, text + "#\n" * 99)
    b.wait("!!document.querySelectorAll('#colours .row')[5].querySelector('.mark')")
    left, is_cut = b.value("(m => [m.getBoundingClientRect().left, m.scrollWidth > m.clientWidth])"
                           "(document.querySelectorAll('#colours .row')[5].querySelector('.mark'))")
    check(is_cut and b.value("$('edit').offsetWidth > $('edit').clientWidth"), "it all fits")
    check(left >= 44 + 7.8 * len("advance 1500ms"), f"the effect begins at {left}")


@pytest.mark.slow
def test_the_page_answers_during_a_long_measurement(t):
    b = playground(t, 'cluster 5\nload "add 1" every 10ms\nadvance 1s\n')
    b.click("#measure")
    b.wait("!!$('measures').querySelector('svg')")
    b.click("#measures button")
    assert not b.value("$('measures').open") and "n1" in ask(b, "print n1")


@pytest.mark.slow
def test_a_downloaded_scenario_has_the_settings_of_its_run(t):
    needs_wasm()
    t.write("a.scenario", "cluster 3\nawait leader within 5s\nexpect n1 leader or n2 leader\n")
    t.wavetank("run", "--html", "--seed", "4", "a.scenario").expect(1)
    b = window()
    b.open(t.path("out/html/a.html"))
    b.wait(RESULT)
    t.wavetank("run", downloaded(t, b, "Download the scenario", ".scenario")).expect(1)
    put_caret(b, 5)
    b.type("# edited")
    b.wait(AT_REST)
    edited = downloaded(t, b, "Download the scenario", ".scenario")
    check("# edited" in t.read(edited), t.read(edited))
    t.wavetank("run", edited).expect(1)
