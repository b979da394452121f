"""Bad input and a system that fails: each a clear message and the right exit code, and what
was finished is kept."""
import json
import os
import re
import resource
import shutil
import signal
import stat
import subprocess
import time
import unicodedata
import xml.etree.ElementTree

import pytest
from build_folder import sanitizers
from harness import PROGRAM, check, version
from screen import Screen

PASSING = 'scenario "x"\ncluster 3\ntimeout n1\nsettle\nexpect n1 leader\n'


def mistakes(t, text, *wanted):
    """Runs a text that is wrong: exit code 2, each message, and nothing of it was run."""
    t.write("scenarios/bad.scenario", text)
    r = t.wavetank("run", "scenarios/bad.scenario").expect(2, err=wanted)
    check(not t.exists("out/json/bad.trace.jsonl"), "it ran")
    t.wavetank("check", "scenarios/bad.scenario").expect(2, err=wanted)
    return r


@pytest.mark.slow
def test_unknown_names_get_the_nearest_one(t):
    mistakes(t, "cluster 3\ndeliver n7 -> n2\n", "bad.scenario:2:9: error:", "there is no node 'n7'",
             "deliver n7 -> n2", "^~", "n1 n2 n3")
    mistakes(t, "cluster 3\nsettel\n", "settel", "settle")
    mistakes(t, "cluster 3\noption pre_vot on\n", "pre_vot", "pre_vote")
    mistakes(t, "cluster 3\napp countr\n", "countr", "counter")
    mistakes(t, "cluster 3\nexpect n1 leadr\n", "leadr", "leader")
    mistakes(t, "cluster 3\ntimeout n1\ndeliver n1 -> n2 RequestVot\n", "RequestVot",
             "RequestVote")
    mistakes(t, 'cluster 3\nsection "s"\n  tests leader_election.re_electoin\n',
             "re_electoin", "leader_election.re_election")


def test_what_may_surprise_is_a_warning_of_check(t):
    text = "cluster 3\noption pre_vote on\n{}\ntimeout n1\ncut n1 -> n2\n"
    t.write("scenarios/half.scenario", text.format(""))
    t.wavetank("check", "scenarios/half.scenario").expect(
        0, out="0 with mistakes", err=["half.scenario:5:1: warning: with pre_vote alone",
                                       "cut n1 -> n2", "check_quorum"])
    t.wavetank("run", "scenarios/half.scenario").expect(0, not_err="warning")
    t.write("scenarios/half.scenario", text.format("option check_quorum off"))
    t.wavetank("check", "scenarios/half.scenario").expect(0, not_err="warning")


def test_a_campaign_within_a_lease_is_refused(t):
    text = "cluster 3\noption lease_reads on\npreset elected n1\n{}\nexpect n3 candidate\n"
    t.write("scenarios/lease.scenario", text.format("campaign n3"))
    t.wavetank("run", "scenarios/lease.scenario").expect(
        1, out=["lease.scenario:4:1: error: n3 cannot campaign: lease_given",
                "campaign n3 anyway"])
    t.write("scenarios/lease.scenario", text.format("campaign n3 anyway"))
    t.wavetank("run", "scenarios/lease.scenario").expect(0)


def test_five_mistakes_get_five_messages(t):
    r = mistakes(t, "cluster 3\noption x 1\ntimeout n9\nfrob\nexpect n1 termm 1\nadvance 5\n")
    lines = [n for n in re.findall(r"bad\.scenario:(\d+):\d+: error:", r.err)]
    check(len(set(lines)) == 5, r.err)


def test_a_count_that_cannot_fail_is_a_mistake(t):
    t.write("scenarios/count.scenario",
            "cluster 3\npreset elected n1\nsection \"one\"\nexpect n1 leader and not sent TimeoutNow\n"
            "expect no message TimeoutNow\ntransfer n1 -> n2\nexpect not sent PreVote\n"
            "section \"two\"\nexpect no event truncate\n")
    r = t.wavetank("check", "scenarios/count.scenario").expect(
        2, out="1 with mistakes", err=["count.scenario:4:1: error: nothing has happened",
                                       "= each section counts anew",
                                       "count.scenario:9:1: error: nothing has happened"])
    check(r.err.count("error:") == 2, r.story())
    t.wavetank("run", "scenarios/count.scenario").expect(2)


@pytest.mark.slow
def test_impossible_values_are_refused(t):
    mistakes(t, "cluster 0\n", ":1:")
    mistakes(t, "cluster 65\n", "64")
    mistakes(t, "cluster 99999999999999999999999\n", ":1:")
    mistakes(t, "cluster 3\noption election_timeout 300ms..150ms\n", ":2:")
    mistakes(t, "cluster 3\noption heartbeat 0ms\n", ":2:")
    mistakes(t, "cluster 3\noption batch_max 0\n", ":2:")
    mistakes(t, "cluster 3\noption clock_drift 900%\n", ":2:")
    mistakes(t, "cluster 3\nadvance -5s\n", ":2:")
    mistakes(t, "cluster 3\nadvance 1000000000000h\n", ":2:")
    mistakes(t, 'cluster 3\nexpect n1 log "1@1 3@1"\n', ":2:")
    mistakes(t, 'cluster 3\nsection "open\n', ":2:")
    mistakes(t, "cluster 3\nrepeat 99999999\nsettle\nend\n", "bad.scenario:")
    mistakes(t, "cluster 3\nrepeat 2\nsettle\n", "end")


def test_binary_junk_is_no_scenario_and_no_trace(t):
    junk = bytes((i * 167 + 13) % 256 for i in range(20000))
    t.write("scenarios/junk.scenario", junk)
    r = t.wavetank("run", "scenarios/junk.scenario").expect(2, err="junk.scenario:")
    check(len(r.err) < 200_000, "a flood of messages")
    t.write("junk.trace.jsonl", junk)
    t.wavetank("replay", "junk.trace.jsonl").expect(2, err="junk.trace.jsonl")
    t.wavetank("check", "junk.trace.jsonl").expect(2, err="junk.trace.jsonl")
    t.wavetank("render", "junk.trace.jsonl").expect(2, err="junk.trace.jsonl")
    t.write("scenarios/zero.scenario", b"cluster 3\0\n")
    t.wavetank("run", "scenarios/zero.scenario").expect(2, err="zero.scenario:1:")


@pytest.mark.slow
@pytest.mark.long
def test_a_line_of_100_megabytes_is_refused_quickly(t):
    with open(t.path("long.scenario"), "wb") as f:
        f.write(b"# " + b"x" * 1_000_000)
        f.truncate(100_000_000)  # the rest is a hole, which costs no time
    r = t.wavetank("run", "long.scenario").expect(2, err="long.scenario")
    check(len(r.err) < 2000, "the line is not printed")
    check(r.cpu_s < 30, "it took too long")
    os.rename(t.path("long.scenario"), t.path("long.trace.jsonl"))
    r = t.wavetank("replay", "long.trace.jsonl").expect(2, err="long.trace.jsonl")
    check(len(r.err) < 2000, "the line is not printed")


def test_a_line_of_100_kilobytes_is_refused_with_its_place(t):
    r = mistakes(t, "cluster 3\n# " + "x" * 100_000 + "\n", "bad.scenario:2:")
    check(len(r.err) < 2000, "the line is not printed whole")


def test_a_file_that_includes_itself_is_refused(t):
    mistakes(t, 'include "bad.scenario"\ncluster 3\n', "bad.scenario:1:", "include")
    t.write("scenarios/a.scenario", 'scenario "x"\ninclude "b.scenario"\ncluster 3\n')
    t.write("scenarios/b.scenario", 'include "./../scenarios/a.scenario"\n')
    t.wavetank("run", "scenarios/a.scenario").expect(2, err="b.scenario:1:")
    mistakes(t, 'include "nowhere.scenario"\ncluster 3\n', "bad.scenario:1:", "nowhere")


def test_paths_that_are_not_there_or_cannot_be_read(t):
    t.wavetank("run", "nowhere").expect(
        4, err="cannot read nowhere: No such file or directory")
    t.write("empty/readme.txt", "x")
    t.wavetank("run", "empty").expect(2, err="no scenario under empty")
    t.wavetank("replay", "nowhere.trace.jsonl").expect(4, err="cannot read nowhere.trace.jsonl")
    t.wavetank("check", "nowhere").expect(4, err="cannot read nowhere")
    t.wavetank("render", "nowhere.trace.jsonl").expect(4, err="cannot read nowhere")
    t.wavetank("check", "empty/readme.txt").expect(2, err="no scenario, trace or feature")
    os.makedirs(t.path("a_folder.scenario"))
    t.wavetank("replay", "a_folder.scenario").expect(4, err="Is a directory")


def test_a_path_that_is_misspelt_gets_the_nearest_one(t):
    t.write("scenarios/log/figure_7.scenario", PASSING)
    t.write("scenarios/log/other.scenario", PASSING)
    for given, meant in (("scenarios/log/figur_7.scenario", "scenarios/log/figure_7.scenario"),
                         ("scenarios/logs", "scenarios/log"), ("scenarois", "scenarios")):
        for command in ("run", "check", "replay"):
            t.wavetank(command, given).expect(4, err=f"No such file or directory; there is {meant}\n")


def test_a_name_that_is_empty_is_told_as_such(t):
    for command in ("run", "check", "render", "replay", "docs", "page", "merge"):
        t.wavetank(command, "").expect(4, err="cannot read '': No such file or directory")


def test_nothing_on_standard_input_is_no_trace(t):
    for command in ("replay", "render"):
        t.wavetank(command, "-").expect(2, err="-: error: the file is empty")


def test_what_is_no_place_for_a_file_is_said(t):
    t.write("scenarios/a.scenario", PASSING)
    for command, option in (("run", "--out"), ("run", "--junit"), ("page", "--out"),
                            ("docs", "--into")):  # of a variable that is not set
        t.wavetank(command, option, "", "scenarios/a.scenario").expect(
            2, err=f"{command}: {option} wants a value")
    for name in ("/", ".", "below/", ".hidden"):
        t.wavetank("new", name).expect(2, err=f"new: '{name}' is no name for a file")
    t.wavetank("new", "--engine", "c", "mine/").expect(0, out="wrote mine\n")


def test_a_folder_without_anything_to_do_is_a_mistake(t):
    os.makedirs(t.path("empty"))
    t.wavetank("check", "empty").expect(2, err="there is no scenario, trace or feature below empty")
    t.wavetank("docs", "--from", "empty").expect(2, err="there is no trace below empty")


def test_a_trace_is_no_scenario(t):
    t.write("scenarios/a.scenario", PASSING)
    t.wavetank("run", "scenarios").expect(0)
    r = t.wavetank("docs", "out/json/a.trace.jsonl")
    r.expect(2, err=["out/json/a.trace.jsonl is a trace, not a scenario", "wavetank replay"])
    check(r.err.count("\n") == 2, r.story())
    t.wavetank("scenarios/a.scenario").expect(2, err="= wavetank run scenarios/a.scenario")
    t.wavetank("out/json/a.trace.jsonl").expect(2, err="= wavetank replay --step out/json/a.trace")


def test_a_merge_that_fails_leaves_what_was_there(t):
    t.write("n1.jsonl", "[]\n[]\n")
    t.write("notes", "of an earlier day\n")
    t.write("a.jsonl", '{"format":"wavetank-trace/1","node":"a","nodes":["a"]}\n')
    t.wavetank("merge", "--out", "earlier", "a.jsonl").expect(0)
    for command, out, why in (("merge", "earlier", "n1.jsonl:1: error:"),
                              ("merge", "notes", "would overwrite notes"),
                              ("merge", "n1.jsonl", "n1.jsonl is one of the recordings"),
                              ("page", "n1.jsonl", "'n1.jsonl' is a trace")):
        before = t.read(out)
        t.wavetank(command, "--out", out, "n1.jsonl").expect(2, err=why)
        check(t.read(out) == before, f"{out} is lost")
    device = t.path("full")
    try:
        os.mknod(device, 0o666 | stat.S_IFCHR, os.makedev(1, 7))
    except PermissionError:
        pytest.skip("making a device needs more rights")
    t.wavetank("merge", "--out", "full", "n1.jsonl").expect(2)
    t.write("a.scenario", PASSING)
    t.wavetank("page", "--out", "full", "a.scenario").expect(
        4, err="cannot write full: No space left on device")
    check(stat.S_ISCHR(os.stat(device).st_mode), "the device was replaced by a file")


def test_standard_output_that_is_full_is_told_with_its_reason(t):
    t.write("a.scenario", PASSING)
    with open("/dev/full", "w", encoding="utf-8") as full:
        done = subprocess.run([PROGRAM, "page", "a.scenario"], cwd=t.folder, stdout=full,
                              stderr=subprocess.PIPE, env=t.environment(), check=False)
    check(done.returncode == 4 and b"output: No space left on device" in done.stderr, done.stderr)


def without_root(t, *args):
    """Runs a copy of the program, because other users may be unable to enter the checkout."""
    def drop_rights():
        if os.geteuid() == 0:
            os.setgroups([])
            os.setgid(65534)
            os.setuid(65534)

    program = shutil.copyfile(PROGRAM, t.path("wavetank"))
    os.makedirs(t.path("features"))
    for path in (program, t.folder, t.path("features")):
        os.chmod(path, 0o755)
    return t.wavetank(*args, program=program, limits=drop_rights,
                      env={"WAVETANK_FEATURES": t.path("features")})


def test_an_unreadable_scenario_is_named(t):
    os.chmod(t.path(t.write("secret.scenario", PASSING)), 0)
    without_root(t, "run", "--no-trace", "secret.scenario").expect(
        4, err="cannot read secret.scenario: Permission denied")


def test_who_may_not_write_is_told_the_name_of_the_file(t):
    os.makedirs(t.path("locked"))
    os.chmod(t.path("locked"), 0o555)
    without_root(t, "new", "locked/mine").expect(
        4, err="cannot write locked/mine.scenario: Permission denied")


def test_an_output_folder_that_cannot_be_written(t):
    t.write("scenarios/a.scenario", PASSING)
    t.write("scenarios/b.scenario", PASSING)
    t.write("a_file", "x")
    t.wavetank("run", "--out", "a_file", "scenarios").expect(2, err="-o takes a folder")
    r = t.wavetank("run", "--jobs", "1", "--out", "a_file/out", "scenarios").expect(
        4, err="cannot make the folder a_file", out="1 not run")
    check(t.read("a_file") == "x", "the file was harmed")
    check(r.err.count("cannot") == 1, "told once")
    t.wavetank("run", "--out", "/proc/nowhere", "scenarios").expect(4, err="cannot make")
    t.wavetank("run", "--junit", "a_file/x.xml", "scenarios").expect(4, err="a_file")
    t.wavetank("new", "a_file/x").expect(4, err="a_file")
    t.wavetank("run", "--engine", "true", "--engine-log", "a_file/x", "scenarios").expect(
        4, err="run: --engine-log: cannot write a_file/x: Not a directory")
    t.wavetank("run", "--junit", "/dev/full", "scenarios").expect(
        4, err="cannot write /dev/full: No space left on device")
    check(not os.path.isfile("/dev/full"), "a device was replaced by a file")


def long_scenario(events):
    return ('scenario "long"\ncluster 3\nelect n1\nrepeat %d\n  heartbeat n1\n  settle\nend\n'
            % (events // 14))


@pytest.mark.slow
def test_a_disk_that_fills_while_a_trace_is_written(t):
    t.write("scenarios/a.scenario", PASSING)
    t.write("scenarios/b.scenario", long_scenario(20000))
    t.write("scenarios/c.scenario", PASSING)

    def limits():
        resource.setrlimit(resource.RLIMIT_FSIZE, (200_000, 200_000))

    for jobs in ("1", "2"):
        out = "out" + jobs
        t.wavetank("run", "--jobs", jobs, "--out", out, "scenarios", limits=limits).expect(
            4, err=[f"cannot write {out}/json/b.trace.jsonl: File too large", "is kept"])
        t.wavetank("check", f"{out}/json/a.trace.jsonl").expect(0)
        cut = t.wavetank("replay", f"{out}/json/b.trace.jsonl")
        cut.expect(0, err="cut short", out="the same as far as it goes")


def test_a_full_disk_of_its_own(t):
    small = t.path("small")
    os.makedirs(small)
    if os.geteuid() != 0 or subprocess.run(
            ["mount", "-t", "tmpfs", "-o", "size=256k", "tmpfs", small],
            capture_output=True, check=False).returncode != 0:
        pytest.skip("mounting needs more rights")
    try:
        t.write("scenarios/a.scenario", PASSING)
        t.write("scenarios/b.scenario", long_scenario(20000))
        t.wavetank("run", "--jobs", "1", "--out", "small/out", "scenarios").expect(
            4, err=["cannot write small/out/json/b.trace.jsonl: No space left on device"])
        t.wavetank("check", "small/out/json/a.trace.jsonl").expect(0)
        # Of two at a time, either may find that the other has taken the room.
        t.wavetank("run", "--jobs", "2", "--out", "small/out", "scenarios").expect(
            4, err=["cannot write small/out/", "No space left on device"])
    finally:
        subprocess.run(["umount", small], check=False)


def test_half_a_picture_is_neither_kept_nor_named(t):
    t.write("a.scenario", PASSING)
    t.wavetank("run", "a.scenario").expect(0)

    def limits():
        resource.setrlimit(resource.RLIMIT_FSIZE, (1000, 1000))

    t.wavetank("render", "out/json/a.trace.jsonl", limits=limits).expect(
        4, err="cannot write out/svg/a_1.svg: File too large", not_out="a_1.svg")
    check(not t.exists("out/svg/a_1.svg"), "half of it is left")


def test_a_golden_trace_that_cannot_be_rewritten_is_not_said_to_be(t):
    t.write("scenarios/a.scenario", PASSING)
    run = ("run", "--no-trace", "--golden", "golden", "scenarios")
    t.wavetank(*run, "--bless").expect(0, out="new golden trace")
    before = t.read("golden/a.trace.jsonl")
    t.write("scenarios/a.scenario", PASSING.replace("n1", "n2"))

    def limits():
        resource.setrlimit(resource.RLIMIT_FSIZE, (1000, 1000))

    t.wavetank(*run, "--bless", limits=limits).expect(
        4, err="cannot write golden/a.trace.jsonl: File too large", not_out="rewrote")
    check(t.read("golden/a.trace.jsonl") == before, "the golden trace was harmed")
    os.remove(t.path("golden/a.trace.jsonl"))
    t.wavetank(*run, "--bless", limits=limits).expect(4, err="cannot write", not_out="new golden")
    check(os.listdir(t.path("golden")) == [], "something is left of it")


@pytest.mark.slow
@pytest.mark.long
def test_no_memory_is_told(t):
    if sanitizers():
        pytest.skip("the address sanitizer wants all the memory there is")
    # only who reports or makes tables holds a run in memory
    t.write("scenarios/a.scenario", 'scenario "long"\ncluster 3\nadvance 100min\nexpect n1 term 99\n')

    def limits():
        resource.setrlimit(resource.RLIMIT_AS, (40 << 20, 40 << 20))

    t.wavetank("run", "--jobs", "1", "--no-trace", "scenarios", limits=limits).expect(
        4, err="out of memory")
    t.write("scenarios/b.scenario", PASSING)
    t.wavetank("run", "--jobs", "2", "--no-trace", "scenarios", limits=limits).expect(
        4, err=["out of memory", "ended with code 4"], out="1 passed")


def start(t, *args):
    return subprocess.Popen([PROGRAM, *args], cwd=t.folder, stdout=subprocess.PIPE,
                            stderr=subprocess.PIPE, env=t.environment())


def wait_until(condition, what, seconds=120):
    until = time.monotonic() + seconds
    while not condition():
        check(time.monotonic() < until, f"waited for {what}")
        time.sleep(0.02)


def parent_of(pid):
    """None: it has ended, even if nobody has asked yet how."""
    try:
        with open(f"/proc/{pid}/stat", encoding="utf-8", errors="replace") as f:
            state, above = f.read().rpartition(")")[2].split()[:2]
    except OSError:
        return None
    return None if state == "Z" else int(above)


def wait_for_end(pid, seconds):
    """False: it had to be killed."""
    for _ in range(seconds * 20):
        if parent_of(pid) is None:
            return True
        time.sleep(0.05)
    os.kill(pid, signal.SIGKILL)
    return False


def workers_of(parent):
    """The processes that it started, by their ids."""
    return [int(pid) for pid in os.listdir("/proc") if pid.isdigit() and parent_of(pid) == parent]


def unfinished(t, folder):
    """The size of the hidden file that is being written there."""
    try:
        return sum(e.stat().st_size for e in os.scandir(t.path(folder)) if e.name.startswith("."))
    except FileNotFoundError:
        return 0


def earlier_run(t, name, *options):
    t.wavetank("run", *options, t.write(f"earlier/scenarios/{name}.scenario", PASSING)).expect(0)


@pytest.mark.slow
def test_an_interrupt_keeps_what_was_finished(t):
    t.write("scenarios/a.scenario", PASSING)
    t.write("scenarios/b.scenario", 'scenario "long"\ncluster 3\nadvance 20000min\n')
    t.write("scenarios/c.scenario", PASSING)
    for jobs in ("1", "2"):
        out = f"out{jobs}"
        earlier_run(t, "b", "--csv", "--out", out)
        running = start(t, "run", "--jobs", jobs, "--out", out, "scenarios")
        trace = t.path(f"{out}/json/b.trace.jsonl")
        # Of two workers, the one with the others ends when they are finished.
        wait_until(lambda: unfinished(t, f"{out}/json") > 50_000 and
                   len(workers_of(running.pid)) == 1, "the long one to be alone")
        # Some signal the program and then its group, too: that is one interrupt.  Both come at
        # once here, however busy the machine is: while it is stopped, they wait.
        running.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, running.pid, os.WSTOPPED)
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGCONT):
            running.send_signal(number)
        stdout, stderr = (s.decode() for s in running.communicate())
        story = stdout + stderr
        check(running.returncode == 130, f"exit code {running.returncode}\n{story}")
        check("interrupted:" in stderr and "up to the interruption" in stderr, story)
        check("1 interrupted" in stdout and "passed" in stdout, story)
        t.wavetank("check", f"{out}/json/a.trace.jsonl").expect(0)
        t.wavetank("check", trace).expect(2, err="cut short")
        check(not os.path.exists(t.path(f"{out}/csv/b.csv")), "an old table stands beside it")


def test_links_to_folders_are_followed_and_circles_end(t):
    t.write("elsewhere/more/a.scenario", PASSING)
    t.write("scenarios/b.scenario", PASSING)
    os.symlink("../elsewhere", t.path("scenarios/linked"))
    os.symlink("../../scenarios", t.path("elsewhere/more/back"))
    os.symlink(".", t.path("scenarios/self"))
    t.wavetank("run", "scenarios").expect(0, out=["linked/more/a ", "2 passed, 0 failed"])
    t.wavetank("check", "scenarios").expect(0, out="2 files checked")
    t.wavetank("render", "out/json").expect(0, out="linked/more/a_1.svg")
    os.symlink("nowhere", t.path("scenarios/gone.scenario"))
    t.wavetank("run", "scenarios").expect(4, err="cannot read scenarios/gone.scenario")
    t.write("deep/" + "d/" * 70 + "a.scenario", PASSING)
    t.wavetank("run", "deep").expect(0, out="1 passed, 0 failed")


def test_no_worker_outlives_its_parent(t):
    for name in "abc":
        t.write(f"scenarios/{name}.scenario", 'scenario "long"\ncluster 3\nadvance 20000min\n')
    running = start(t, "run", "--jobs", "2", "--no-trace", "scenarios")
    wait_until(lambda: len(workers_of(running.pid)) == 2, "two workers")
    workers = workers_of(running.pid)
    running.kill()
    running.wait()
    ended = [wait_for_end(pid, 20) for pid in workers]
    check(all(ended), "a worker went on")


@pytest.mark.slow
def test_an_interrupt_does_not_wait_for_files_and_leaves_none_in_half(t):
    sections = 8000
    t.write("scenarios/a.scenario", 'scenario "many"\ncluster 3\nelect n1\n'
            f'repeat {sections}\n  section "s"\n  heartbeat n1\nend\n')
    earlier_run(t, "a", "--csv")
    pictures = t.path("out/svg")
    running = start(t, "run", "--svg", "scenarios")
    wait_until(lambda: os.path.isdir(pictures) and len(os.listdir(pictures)) > 20, "pictures")
    running.terminate()
    out, err = (s.decode() for s in running.communicate(timeout=60))
    check(running.returncode == 130, f"exit code {running.returncode}\n{out}{err}")
    written = os.listdir(pictures)
    check(len(written) < sections, "it waited for all of them")
    check(all(t.read("out/svg/" + name).endswith("</svg>\n") for name in written), "halves")
    check(not t.exists("out/csv/a.csv"), "a table of an earlier run")
    t.wavetank("check", "out/json/a.trace.jsonl").expect(0)


@pytest.mark.slow
def test_an_interrupt_leaves_no_table_in_half(t):
    t.write("scenarios/a.scenario", 'scenario "long"\ncluster 3\nelect n1\nadvance 20min\n')
    earlier_run(t, "a", "--digest-csv")
    running = start(t, "run", "--csv", "--digest-csv", "scenarios")
    wait_until(lambda: unfinished(t, "out/csv"), "a table")
    running.terminate()
    out, err = (s.decode() for s in running.communicate(timeout=60))
    check(running.returncode == 130, f"exit code {running.returncode}\n{out}{err}")
    check("not all that is made from its trace was written" in out, out)
    check(not os.listdir(t.path("out/csv")), "half a table")
    check(t.exists("out/metadata/a.json"), "what was finished is gone")
    check(not t.exists("out/digest_csv/a.csv"), "a table of an earlier run")
    with open(t.path("out/json/a.trace.jsonl"), "rb") as trace:
        trace.seek(-1000, os.SEEK_END)
        check(b'\n{"result":"passed"' in trace.read(), "the trace has no end")


def test_mistakes_beyond_a_hundred_are_counted(t):
    lines = "".join(f"deliver n{i} -> n2\n" for i in range(10, 112))
    t.write("many.scenario", 'scenario "x"\ncluster 3\n' + lines)
    r = t.wavetank("run", "many.scenario").expect(
        2, err="wavetank: 2 more mistakes are not shown",
        out="3:9: there is no node 'n10' in this cluster (and 101 more)")
    check(r.err.count("error:") == 100, r.err)
    t.write("one.scenario", 'scenario "x"\ncluster 3\n' + lines[:lines.rindex("deliver")])
    t.wavetank("check", "one.scenario").expect(2, err="wavetank: 1 more mistake is not shown",
                                               out="1 file checked, 1 with mistakes")
    names = " ".join(f"x{i}" for i in range(103))
    t.write("rounds.scenario",
            f'scenario "x"\ncluster 3\nfor n in {names}\n  deliver $n -> n2\nend\n')
    t.wavetank("run", "rounds.scenario").expect(
        2, err="a line has 100 mistakes already; 3 more rounds of it were not looked at")


def test_a_trace_that_is_too_long_is_refused_at_once(t):
    with open(t.path("long.trace.jsonl"), "wb") as f:
        f.truncate((1 << 30) + 1)  # a hole: nobody reads it
    for command in (["replay"], ["replay", "--at", "3"], ["render"], ["check"]):
        t.wavetank(*command, "long.trace.jsonl").expect(
            2, err=["long.trace.jsonl is too large: more than 1024 MiB",
                    "jq, grep and tail read a trace of any length"])


def test_a_trace_cut_in_half_is_used_as_far_as_it_goes(t):
    t.write("scenarios/a.scenario", PASSING)
    t.wavetank("run", "scenarios").expect(0)
    whole = t.read("out/json/a.trace.jsonl")
    t.write("half.trace.jsonl", whole[:len(whole) // 2 + 7])
    t.wavetank("replay", "half.trace.jsonl").expect(
        0, err="cut short", out="the same as far as it goes")
    t.wavetank("check", "half.trace.jsonl").expect(2, err="cut short")
    t.wavetank("replay", "--at", "3", "half.trace.jsonl").expect(0, out="Nodes after event 3")
    t.write("none.trace.jsonl", "")
    t.wavetank("replay", "none.trace.jsonl").expect(2, err="none.trace.jsonl")
    t.write("little.trace.jsonl", whole[:40])
    t.wavetank("replay", "little.trace.jsonl").expect(2, err="little.trace.jsonl")


def test_a_trace_that_was_changed_is_refused_or_found(t):
    t.write("scenarios/a.scenario", PASSING)
    t.wavetank("run", "scenarios").expect(0)
    lines = t.lines("out/json/a.trace.jsonl")

    def changed(name, new):
        return t.write(name, "\n".join(new) + "\n")

    gone = changed("gone.trace.jsonl", lines[:4] + lines[5:])
    t.wavetank("replay", gone).expect(2, err=["gone.trace.jsonl:5:", "error"])
    bad = changed("bad.trace.jsonl", lines[:4] + ['{"seq":4,'] + lines[5:])
    t.wavetank("replay", bad).expect(2, err="bad.trace.jsonl:5:")
    future = changed("future.trace.jsonl",
                     [lines[0].replace("wavetank-trace/1", "wavetank-trace/2")] + lines[1:])
    t.wavetank("replay", future).expect(2, err=["wavetank-trace/2", "wavetank-trace/1"])
    old = changed("old.trace.jsonl",
                  [lines[0].replace(f'"program":"{version()}"', '"program":"0.0.9"')] + lines[1:])
    t.wavetank("replay", old).expect(0, err=f"written by version 0.0.9, this is {version()}",
                                     out="the same again")


# What a terminal would act on: a window's title, a cleared screen, colours, the same in the
# second set of control characters, text that runs backwards.
WILD = "\x1b]0;title\x07 \x1b[2J \x1b[31mred\x1b[0m \x9b31m \x7f \r \u202eback\u2066"


def is_tame(text):
    return not [c for c in text if c != "\n" and
                (unicodedata.category(c) == "Cc" or "\u202a" <= c <= "\u202e" or c == "\u2066")]


def test_no_text_of_a_trace_moves_the_terminal(t):
    t.write("scenarios/a.scenario", 'scenario "TITLE"\ncluster 3\nsection "SECTION"\n'
            '  note "NOTE"\n  propose n1 "add 1" as first\n  expect first refused\n')
    t.wavetank("run", "--quiet", "scenarios")
    text = t.read("out/json/a.trace.jsonl").replace("\\n", "\\n# ")
    for word in ("TITLE", "SECTION", "NOTE", "first", "a.scenario"):
        text = text.replace(word, word + json.dumps(WILD)[1:-1])
    wild = t.write("wild.trace.jsonl", text)
    for args, stdin in ((["--at", "5"], ""), (["--step"], "e\n/ NOTE\n>\n"), ([], "")):
        r = t.wavetank("replay", *args, wild, stdin=stdin)
        check(is_tame(r.out + r.err) and "TITLE" in r.out + r.err, repr(r.story()))
    cut = t.write("cut.trace.jsonl", text.replace('"kind":"note"', '"kind":"' + WILD[:2] + '"'))
    r = t.wavetank("check", cut).expect(2)
    check(is_tame(r.err), repr(r.err))
    s = Screen(t, 24, 80, "replay", "--step", wild)
    s.wait_for("event 1 of")
    s.press("/NOTE\r", "NOTE")
    os.write(s.fd, b"q")
    seen = s.seen + s.end()[1]
    check(not [x for x in ("\x1b]", "\x1b[2J", "\x1b[31m", "\x9b", "\x07", "\u202e")
               if x in seen], repr(seen))


@pytest.mark.slow
def test_no_name_of_a_file_moves_the_terminal(t):
    name = "scenarios/a" + WILD.replace("/", "")
    t.write(name + ".scenario", PASSING.replace("expect n1 leader", "expect n1 term 9"))
    t.write(name + "2.scenario", "nonsense\n")
    t.write(name + ".trace.jsonl", "nonsense\n")
    for args in (["run", "scenarios"], ["run", "--tap", "scenarios"], ["check", "scenarios"],
                 ["features", "--scenarios", "scenarios", "--matrix"], ["run", name],
                 ["replay", name + ".trace.jsonl"], ["replay", name + ".scenario"],
                 ["render", name], ["new", name + ".scenario"], ["help", WILD], ["run", "--" + WILD]):
        r = t.wavetank(*args)
        check(is_tame(r.out + r.err) and r.out + r.err, repr(r.story()))
    seen = Screen(t, 24, 200, "run", "scenarios").end()[1]
    check(not [x for x in ("\x1b]", "\x1b[2J", "\x1b[31m", "\x9b", "\x07", "\u202e")
               if x in seen], repr(seen))


def test_junit_is_xml_whatever_the_texts_hold(t):
    t.write("scenarios/a.scenario", 'scenario "x"\ncluster 3\nnonsense \ufffe \uffff \x85\n')
    t.write(b"scenarios/b\xff\xed\xa0\x80\x01.scenario".decode(errors="surrogateescape"),
            PASSING)
    t.wavetank("run", "--junit", "junit.xml", "scenarios").expect(2)
    suite = xml.etree.ElementTree.parse(t.path("junit.xml")).getroot()
    check([c.get("name") for c in suite] == ["a", "b?????"], [c.attrib for c in suite])
