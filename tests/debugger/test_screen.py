"""What the debugger's screen shows, and what the mouse and the terminal do to it."""

import fcntl
import itertools
import os
import re
import shutil
import signal
import struct
import subprocess
import termios
import time

import pytest
from harness import PROGRAM, golden, needs_bugs
from rule_mistakes import mistaken_engine  # noqa: F401 (the fixture `engine`)
from screen import Screen
from screens import SIZES, WHEEL_DOWN, WHEEL_UP, click, frames, last_frame, lines_of, raw_frames
from text_checks import width_of

STUCK = """scenario "A write survives the loss of one node"
cluster 3
elect n1
isolate n3
crash n2
propose n1 "add 5" as write
await write ok within 1s
"""
FORGOTTEN_VOTE = """cluster 3
bug vote_not_durable
cut n1 <-> n2
timeout n1
timeout n2
deliver n1 -> n3
deliver n3 -> n1
crash n3
restart n3
deliver n2 -> n3
"""
OUTAGE = """cluster 3
option pre_vote on
option check_quorum on
elect n1
load "add 1" every 20ms
advance 1s
isolate n1
advance 2s
heal
advance 1s
expect outage at most 100ms
"""
SITES = """scenario "East and west cannot talk"
cluster e1 e2 w1 w2 c1
site east e1 e2
site west w1 w2
site central c1
option pre_vote on
elect e1
load wuser "add 1" every 200ms at west
load euser "add 1" every 200ms at east
advance 1s
cut east <-> west
advance 5s
expect unserved_writes of wuser at most 10%
"""
MOUSE_ON, MOUSE_OFF = "\x1b[?1000h", "\x1b[?1000l"


def shown(t, text, size=SIZES[0], keys="", *options, env=None):
    return last_frame(t, size, keys, *options, t.write("a.scenario", text), env=env)


def event_of(frame):
    return int(re.search(r"event (\d+) of", frame if isinstance(frame, str) else frame[0])[1])


def place_of(frame, text):
    """The column and the row at which the text stands first."""
    return next((x.index(text), row) for row, x in enumerate(frame.split("\n")) if text in x)


# ---- what it shows ----


@pytest.mark.parametrize("name", ["STUCK", "FORGOTTEN_VOTE", "OUTAGE", "SITES"])
def test_the_first_screen_of_a_failure(t, name):
    needs_bugs(t)
    screens = [shown(t, globals()[name], size) for size in SIZES]
    golden(f"debugger/screen_{name.lower()}.txt", "\n".join(screens))


@pytest.mark.parametrize("size", SIZES)
def test_the_faults_are_marked_in_the_script_and_stay_in_the_diagram(t, size):
    frame = shown(t, STUCK, size)
    for pattern in (
        r"• +4 isolate n3",
        r"• +5 crash n2",
        r"> +7 await",
        r"• E\d+ .*═ (… )?cut n3 \| n1 n2",
        r"• E\d+ .* n2: crash",
        r"●─+×.* lost: ",
    ):
        assert re.search(pattern, frame), (pattern, frame)
    assert frame.count("A write survives") == 1 + (size != SIZES[0]), "the title, and line 1"


@pytest.mark.parametrize("size", SIZES)
def test_the_facts_of_a_violation_are_marked(t, size):
    needs_bugs(t)
    frame = shown(t, FORGOTTEN_VOTE, size, "f")
    assert re.search(r"1!E\d+ .*●─+>.*RequestVote", frame), frame
    assert "! n3 grants its vote to n1 in term 1, and its disk" in frame
    assert re.search(r"2 E\d+ .*●─+>.*RequestVote", frame), frame


@pytest.mark.parametrize("size", SIZES)
def test_the_guilty_step_is_marked_and_stays_in_view(t, size):
    needs_bugs(t)
    text = "cluster 3\nbug vote_by_length\nelect n1\ntimeout n2\nsettle only n2 n3\ndrop all\n"
    text += 'propose n1 "add 1"\n' * 2 + "settle\ntimeout n1\nsettle\n"
    assert re.search(r">!E\d+ .*RequestVote T3 last 3@1; n2", shown(t, text, size))
    frame = shown(t, text, size, "f")
    assert re.search(r"! E\d+ .*RequestVote T3 last 3@1; n2", frame), frame


@pytest.mark.slow
def test_so_is_that_of_a_failed_wait(t, engine):
    path = t.write("a.scenario", "cluster 2\nawait n1 follows leader within 3s\n")
    t.wavetank("run", "--engine", engine, path, env={"MISTAKE": "quorum_elects"}).expect(1)
    frame = last_frame(t, SIZES[0], "f", "out/json/a.trace.jsonl")
    assert re.search(r"\n! E\d+ .* granted T1\b", frame), frame


def test_the_loss_that_the_reason_names_is_marked(t):
    frame = shown(t, "cluster 3\nelect n3\nisolate n3\nelect n1\nheal\nexpect n3 follower\n")
    assert "The AppendEntries to n3 was lost" in frame, frame
    assert re.search(r"• E\d+ .* AppendEntries .* lost: cut", frame), frame


def test_the_election_after_a_fault_stays_in_view(t):
    assert re.search(r"cut n1 \| n2 n3.*~ .*: leader T3", shown(t, OUTAGE, SIZES[1]), re.S)


def test_the_crashes_after_a_cited_fault_stay_in_view(t):
    text = 'cluster 6\nelect n1\ncrash n6\ndisk n4 n5 full\nrequest bob "add 1" as w\n'
    frame = shown(t, text + "await w ok within 1s\n", SIZES[1])
    for words in ("n6: crash", "n4: disk full", "n4: crash", "n5: crash"):
        assert words in frame, frame
    assert re.search(r"\nn4 +crashed .* 1@1 ", frame), "it has committed this entry"


def test_a_gap_without_a_band_has_a_sign(t):
    frame = shown(t, SITES)
    assert re.search(r"lost.*\n> E\d+ .* … FAILED", frame), frame


def test_a_lost_broadcast_is_drawn_whole(t):
    text = 'cluster 5\nelect n1\nisolate n1\npropose n1 "add 1" as w\nawait w ok within 2s\n'
    for size in SIZES:
        lost = re.findall(r"●.*AppendEntries T1 \+2@1 lost", shown(t, text, size))
        assert lost and all(row.count("×") == 4 for row in lost), lost


SNAPSHOT_LOOP = """cluster 3; bug probe_stuck; elect n1; isolate n3; propose n1 "add 1"; settle
snapshot n1; heal; advance 100ms; propose n1 "add 1"; advance 1s; expect logs equal
""".replace("; ", "\n")


@pytest.mark.parametrize("size", SIZES)
def test_a_message_that_the_reason_cites_is_drawn_with_its_request(t, size):
    needs_bugs(t)
    frame = shown(t, SNAPSHOT_LOOP, size)
    cited = int(re.search(r"InstallSnapshotReply,\s.*?event\s.*?(\d+)", frame, re.S)[1])
    assert re.search(rf"E{cited - 1} .*●─+>.*InstallSnapshot", frame)
    assert re.search(r"<╌+● +(… )?has \d+ bytes, done", frame), frame
    assert event_of(shown(t, SNAPSHOT_LOOP, size, "c")) == cited


def test_a_line_of_the_script_has_no_cause(t):
    path = t.write("a.scenario", STUCK)
    out = t.wavetank("replay", "--step", path, stdin="f\n" + "c\n" * 8).expect(0).out
    assert re.search(r"> crash n2\n  another fault that the reason names: .* > isolate n3", out)
    assert "> isolate n3\n  this is a line of the script\n" in out, out


def test_a_failure_without_a_cause_says_so(t):
    frame = shown(t, "cluster 3\nexpect n1 term 1\n", SIZES[0], "c")
    assert frame.endswith("no cause was found\n"), frame


def test_a_band_has_the_marks_of_its_events(t):
    path = t.write("a.scenario", OUTAGE)
    marked = re.findall(r"•.E(\d+) ", last_frame(t, SIZES[2], "", path))
    at_start = last_frame(t, SIZES[1], "<", path)
    rows = re.findall(r"([ >•]).E(\d+) ", at_start)
    for (mark, first), (_, end) in itertools.pairwise(rows):
        assert mark == "•" or not any(int(first) < int(seq) < int(end) for seq in marked), at_start
    assert re.search(r"• E\d+ .*~~~", at_start), at_start


def test_the_help_begins_with_the_signs_and_eight_keys(t):
    page = "\n".join(frames(t, SIZES[0], "hx", t.write("a.scenario", STUCK))[1])
    assert page.startswith("Signs\n")
    keys = re.search(r"\nKeys\n(.*)\nMore keys", page, re.S)[1]
    assert [line.split()[0] for line in keys.splitlines()] == list("npjkfc/q")


def test_the_strip_names_the_leader_of_the_highest_term(t):
    frame = shown(t, "cluster 3\nelect n1\nisolate n1\nelect n2\nadvance 300ms\n", (100, 40), ">")
    assert re.search(r"n1 leads T1.*n2 leads T2", frame), frame


def test_a_paused_leader_is_drawn_as_paused(t):
    path = t.write("a.scenario", "cluster 3\nelect n1\npause n1\nelect n2\n")
    for text in t.wavetank("run", "--text", path).out, last_frame(t, SIZES[1], ">", path):
        assert re.search(r"┊ .*n2: candidate", text), text


def test_sites_and_clients_have_their_rows(t):
    for keys in ("", ":goto 3s\r"):
        frame = shown(t, SITES, keys=keys)
        assert re.search(r"\neast +e1 .*\nwest +w1 .*\ncentral +c1 ", frame, re.S), frame
        assert re.search(r"\nwuser waits since .*\neuser asked add 1; e1 answered", frame), frame
        assert frame.count("East and west") == 1 and "request_cut" not in frame
    assert "cut east ↔ west" in shown(t, SITES)


def test_print_knows_every_kind_of_client(t):
    text = """cluster 3
elect n1
request alice "add 2"
settle
load bob "add 1" every 50ms
advance 120ms
load bob off
isolate n1
propose n1 "add 3"
propose n1 "add 4"
request alice "add 5"
settle
"""
    script = ":print alice\n>\n:print alice\n:print bob\n:print client\n:print carol\n"
    result = t.wavetank("replay", "--step", t.write("a.scenario", text), stdin=script).expect(2)
    answers = re.findall(r"(?m)^(?:alice|bob|client) .*", re.sub(r"\d+ms", "T", result.out))
    assert answers == [
        "alice has asked nothing yet",
        "alice waits since T: add 5 at n1",
        "bob asked add 1; n1 answered at T: ok, 5",
        "client waits since T: add 4 at n1, and 1 more",
    ]


def test_a_request_that_has_waited_for_its_session_belongs_to_its_client(t):
    requests = 'request ann "add 1"\nrequest ann "add 2"\nrequest bob "add 3"\n'
    path = t.write("a.scenario", f"cluster 3\nelect n1\n{requests}settle\n")
    result = t.wavetank("replay", "--step", path, stdin=">\n:print ann\n:print bob\n")
    result.expect(0, out=["ann asked add 2; n1 answered", "bob asked add 3; n1 answered"])


def test_a_crashed_node_is_not_said_to_answer(t):
    text = 'cluster 3\nelect n1\nisolate n1\npropose n1 "add 1"\ncrash n1\n'
    result = t.wavetank("replay", "--step", t.write("a.scenario", text), stdin=">\n:print client\n")
    result.expect(0, out="client asked add 1; the request to n1 ended at 235ms: timeout\n")


def test_a_row_names_a_client_once(t):
    frame = shown(t, 'cluster 3\nelect n1\nrequest ann "add 2"\nsettle\n', SIZES[2], ">")
    assert "n1: ann asks: add 2" in frame and "ann told: 2" in frame, frame


def test_a_client_at_a_cut_is_told_in_plain_words(t):
    script = "/lost at a cut\n:print wuser\n"
    out = t.wavetank("replay", "--step", t.write("a.scenario", SITES), stdin=script).expect(0).out
    assert "client wuser: request lost at a cut, asked e1" in out
    assert re.search(r"wuser waits since \S+: its request to e1 is lost at a cut", out), out


def test_a_cause_does_not_speak_of_a_wait(t):
    text = 'cluster 3\nelect n1\nisolate n1\npropose n1 "add 1" as w\nelect n2\nheal\nconverge\n'
    path = t.write("a.scenario", text + "expect w ok\n")
    out = t.wavetank("replay", "--step", path, stdin="f\n" + "c\n" * 6).out
    assert "  traced back to E" in out and "wait goes" not in out, out


@pytest.mark.parametrize("size", SIZES)
def test_the_queue_counts_what_it_leaves_out(t, size):
    frame = shown(t, "cluster 30\ntimeout n1\n", size, ">")
    listed = len(re.findall(r"(?<!send )#\d+ n1→", frame))
    rest = re.search(r"and (\d+) more(?! nodes)", frame)
    assert "Queue (29)" in frame and listed and listed + int(rest[1]) == 29, frame
    assert "Queue" not in shown(t, "cluster 3\nelect n1\n", size, ">")


def test_a_log_is_shown_as_runs(t):
    text = """cluster 3
elect n1
repeat 8
  propose n1 "add 1"
end
converge
snapshot n2
isolate n1
propose n1 "add 1"
settle
hold disk n1
propose n1 "add 1"
"""
    frame = shown(t, text, SIZES[2], ">")
    assert re.search(r"\nn1 .* 1–9@1 \(10@1\) \[11@1\]", frame), frame
    assert re.search(r"\nn2 .* ≤9@1", frame) and "(after commit), [not on disk]" in frame, frame


@pytest.mark.parametrize("size", SIZES)
def test_of_64_nodes_the_one_that_acts_is_shown(t, size):
    frame = shown(t, "cluster 64\ntimeout n50\nsettle\n", size, "/-> candidate\r")
    assert re.search(r"\nn50 +candidate\*", frame) and "n50: candidate T1" in frame, frame


def test_a_long_run_of_entries_is_shown_with_its_beginning(t):
    writes = 'repeat 150\npropose leader "add 1"\nend\nconverge\n'
    frame = shown(t, f"cluster 3\nelect n1\n{writes}elect n2\n{writes}", SIZES[1], ">")
    assert frame.count(" 1–151@1 152–302@2 ") == 3, frame


def test_a_branch_has_its_own_diagram(t):
    frame = shown(t, STUCK, SIZES[1], ":back write pending\r:do restart n2\r:resume\rn")
    assert "[branch" in frame and "n2: restart" in frame and "FAILED" not in frame, frame
    assert "FAILED" in shown(t, STUCK, SIZES[1], ":do restart n2\r:undo\rf")


def test_a_hidden_bug_is_named_nowhere(t):
    needs_bugs(t)
    for size in (*SIZES, (110, 24)):
        path = t.write("a.scenario", FORGOTTEN_VOTE)
        for frame in frames(t, size, "<jjcc", "--hide-bug", path):
            assert "vote_n" not in "".join(frame), frame


def test_wide_letters_move_no_pane(t):
    text = 'cluster 3\nelect n1\nnote "' + "日本語" * 30 + '"\npropose n1 "add 1"\nsettle\n'
    lines = shown(t, text, SIZES[1], ">").split("\n")
    assert max(map(width_of, lines)) <= 120
    starts = {
        width_of(line[: x.start()]) for line in lines if (x := re.search(r" E\d+ .*[│┃●]", line))
    }
    assert len(starts) == 1, lines


# ---- the mouse ----


def test_the_wheel_moves_by_a_row_and_scrolls_a_page(t):
    path = t.write("a.scenario", STUCK)
    places = list(map(event_of, frames(t, SIZES[0], WHEEL_UP * 2 + WHEEL_DOWN * 3, path)))
    assert places[0] > places[1] > places[2] and places[3:] == [places[1], *[places[0]] * 2]
    assert "line 26 of" in frames(t, SIZES[0], "h" + WHEEL_DOWN + "q", path)[2][-1]


@pytest.mark.parametrize("size", SIZES)
def test_a_click_goes_to_a_row_or_a_line(t, size):
    first = shown(t, STUCK, size)
    frame = shown(t, STUCK, size, click(*place_of(first, "n2: crash")))
    assert re.search(r">•E\d+ .* n2: crash", frame), frame
    assert re.search(r">• 4 isolate n3", shown(t, STUCK, size, click(*place_of(first, "isolate"))))
    assert shown(t, STUCK, size, click(*place_of(first, "isolate")) + "o") == first
    assert shown(t, STUCK, size, click(1, 0) + "\x1b[<2;9;9M\x1b[<2;9;9m") == first


def test_a_click_on_the_strip_goes_to_its_time(t):
    column, row = place_of(shown(t, OUTAGE, SIZES[1]), "╵cut")
    frame = shown(t, OUTAGE, SIZES[1], click(column + 1, row))
    assert re.search(r">  8 advance 2s", frame) and frame.split("\n")[row][column + 1] == "^", frame
    old_report = "\x1b[M " + chr(32 + column + 2) + chr(32 + row + 1)
    assert shown(t, OUTAGE, SIZES[1], old_report) == frame


ENDINGS = "TERM", "INT", "HUP", "QUIT", "ABRT", "SEGV", "USR1", "ALRM", "XCPU"


@pytest.mark.parametrize("ending", ["q", *ENDINGS])
def test_every_ending_switches_the_mouse_off(t, ending):
    screen = Screen(t, 24, 80, "replay", "--step", t.write("a.scenario", STUCK))
    assert MOUSE_ON in screen.wait_for("q quit")
    if ending == "q":
        os.write(screen.fd, b"q")
    else:
        os.kill(screen.pid, signal.Signals[f"SIG{ending}"])
    rest = screen.end()[1]
    assert MOUSE_OFF in rest and MOUSE_ON not in rest, repr(rest)


def test_a_stopped_debugger_leaves_the_mouse_off(t):
    screen = Screen(t, 24, 80, "replay", "--step", t.write("a.scenario", STUCK))
    screen.wait_for("q quit")
    os.kill(screen.pid, signal.SIGTSTP)
    screen.wait_for(MOUSE_OFF)
    os.waitpid(screen.pid, os.WUNTRACED)
    os.kill(screen.pid, signal.SIGCONT)
    screen.wait_for(MOUSE_ON)
    screen.press("q", MOUSE_OFF)
    assert screen.end()[0] == 0


def test_a_typed_line_is_drawn_again_after_a_stop(t):
    screen = Screen(t, 24, 80, "replay", "--step", t.write("a.scenario", STUCK))
    screen.wait_for("q quit")
    screen.press(":until n1", "until n1")
    os.kill(screen.pid, signal.SIGTSTP)
    os.waitpid(screen.pid, os.WUNTRACED)
    os.kill(screen.pid, signal.SIGCONT)
    assert "Why it waits" in screen.wait_for(":until n1")
    screen.press(" leader\r", "q quit")
    screen.press("q", MOUSE_OFF)
    assert screen.end()[0] == 0


# ---- terminals ----


@pytest.mark.parametrize("size", SIZES)
def test_without_utf8_every_sign_is_ascii(t, size):
    for text in (STUCK, SITES):
        path = t.write("a.scenario", text)
        seen = frames(t, size, "cck:why\rxhx<", path, env={"LC_ALL": "C"})
        assert all(line.isascii() and len(line) <= size[0] for frame in seen for line in frame)
        assert "?" not in "".join(seen[0]), seen[0]
    assert re.search(r"o-+x.* lost", shown(t, STUCK, size, env={"LC_ALL": "C"}))


def test_colors_say_nothing_of_their_own(t):
    path = t.write("a.scenario", STUCK)
    colored = raw_frames(t, SIZES[1], "c", path)
    plain = raw_frames(t, SIZES[1], "c", path, env={"NO_COLOR": "1"})
    assert list(map(lines_of, colored)) == list(map(lines_of, plain))
    assert set(re.findall(r"\x1b\[([\d;]*)m", "".join(plain))) == {"0"}
    # Yellow and white are hard to read on a light terminal, and blue and black on a dark one.
    used = set(re.findall(r"\x1b\[([\d;]*)m", "".join(colored)))
    assert "1;31" in used and used <= {"0", "1", "2", "7", "31", "32", "35", "36", "1;31"}


def test_it_follows_a_resized_window(t):
    screen = Screen(t, 24, 80, "replay", "--step", t.write("a.scenario", STUCK))
    assert "The whole run" not in screen.wait_for("q quit")
    fcntl.ioctl(screen.fd, termios.TIOCSWINSZ, struct.pack("HHHH", 35, 120, 0, 0))
    screen.wait_for("The whole run")
    os.write(screen.fd, b"q")
    assert screen.end()[0] == 0


@pytest.mark.slow
def test_no_size_is_too_small(t):
    path = t.write("a.scenario", SITES)
    for size in [(c, r) for c in (1, 3, 20, 59, 60, 109, 110, 170) for r in (1, 2, 5, 15, 16, 19)]:
        for frame in frames(t, size, "cc:info\rx<", path):
            assert len(frame) == size[1] and max(map(width_of, frame)) <= size[0], (size, frame)


@pytest.mark.skipif(not shutil.which("tmux"), reason="tmux is not installed")
def test_in_tmux_with_real_keys(t):
    def tmux(*words):
        command = ["tmux", "-u", "-f", os.devnull, "-S", "socket", *words]
        return subprocess.check_output(command, cwd=t.folder, env=t.environment(), text=True)

    def wait_for(pattern):
        deadline = time.monotonic() + 60
        while not re.search(pattern, seen := tmux("capture-pane", "-p")):
            assert time.monotonic() < deadline, seen
            time.sleep(0.02)

    command = PROGRAM, "replay", "--step", t.write("a.scenario", STUCK)
    tmux("new-session", "-d", "-x", "80", "-y", "24", *command)
    try:
        wait_for(r"> E\d+ .*FAILED")
        assert tmux("display-message", "-p", "#{mouse_any_flag}") == "1\n"
        tmux("send-keys", "Home", "Right", "NPage")
        wait_for("event 12 of")
        tmux("resize-window", "-x", "200", "-y", "50")
        wait_for(r"Events .*\n(.*\n)+.*> E12 ")
    finally:
        tmux("kill-server")


def test_the_lifelines_are_straight_beside_a_thai_note(t):
    thai = "ผู้นำได้รับเลือกแล้ว"  # 14 cells

    def screen(note):
        text = f'cluster 3\nfigure "An election"\nelect n1\nnote n1 "{note}"\n'
        t.wavetank("run", "-q", t.write("a.scenario", text)).expect(0)
        return last_frame(t, (130, 35), "G", "out/json/a.trace.jsonl")

    assert thai in screen(thai) and screen(thai).replace(thai, "z" * 14) == screen("z" * 14)
