"""What happens to a node's folder: syncs, crashes, operators, limits and cleaning up."""

import json
import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from harness import PROGRAM
from own_folders import ENGINE, RESTART, events, first_run, run

NO_SYNCS = {"can": ["own_files"]}


def crashes(t, step, times=40):
    """What each of many crashes leaves of the same step."""
    empties = "[os.remove(name) for name in os.listdir()]\n"
    script = f"repeat {times}\ntimeout n1\ntimeout n1\n{RESTART}end\n"
    return run(t, script, *[empties + step[0], step[1]] * times)[1]


@pytest.mark.slow
def test_appended_bytes_are_cut_anywhere(t):
    left = {it["a"] for it in crashes(t, ("put('a', 'old'); sync('a')", "put('a', 'abcdefgh')"))}
    assert {"old", "oldabcdefgh"} < left and len(left) > 4
    assert all("oldabcdefgh".startswith(it) and len(it) >= 3 for it in left)


@pytest.mark.slow
def test_overwritten_bytes_change_in_whole_sectors(t):
    left = {it["a"] for it in crashes(t, ("put('a', 'o' * 1536); sync('a')",
                                          "put('a', 'n' * 1000, 24)"))}
    first, second = ("o" * 512, "o" * 24 + "n" * 488), ("o" * 512, "n" * 512)
    assert left == {a + b + "o" * 512 for a in first for b in second}


@pytest.mark.slow
def test_a_truncation_survives_or_not(t):
    left = {it["a"] for it in crashes(t, ("put('a', 'abcdef'); sync('a')", "os.truncate('a', 2)"))}
    assert left == {"ab", "abcdef"}


@pytest.mark.slow
def test_a_cut_favors_the_first_and_the_last_byte(t):
    left = crashes(t, ("put('a', '')", "put('a', 'x' * 3000)"))
    assert {0, 1, 2999, 3000} < {len(it["a"]) for it in left}


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="only there a truncation is seen")
@pytest.mark.parametrize("new", ["old", "newer"])
def test_a_truncation_can_survive_without_the_write_after_it(t, new):
    left = {it["a"] for it in crashes(t, ("put('a', 'old'); sync('a')",
                                          f"os.truncate('a', 0); put('a', '{new}')"))}
    assert {"", "old"} < left and all(new.startswith(it) for it in left - {"old"})


def test_a_sync_ends_the_danger_of_a_truncation(t):
    steps = "put('a', 'old'); sync('a')", "os.truncate('a', 0); put('a', 'new'); wait('a')"
    assert {it["a"] for it in crashes(t, steps, 10)} == {"new"}


@pytest.mark.skipif(sys.platform != "linux", reason="only there the mark lasts")
@pytest.mark.parametrize("change, left", [("put('a', 'er')", {"old", "older"}),
                                          ("os.truncate('a', 1)", {"o"}),
                                          ("os.truncate('a', 4)", {"old\0"})])
def test_a_sync_after_a_failed_one_saves_a_size_but_no_data(t, change, left):
    steps = "put('a', 'old'); sync('a')", f"{change}; os.utime('a', (1e9, 1e9)); sync('a')"
    assert {it["a"] for it in crashes(t, steps, 15)} == left


def test_holes_do_not_count_and_a_preallocation_is_not_cut(t):
    left = crashes(t, ("open('a', 'w').truncate(1 << 32); put('a', 'x', 1 << 31); sync('a')",
                       "open('b', 'w').truncate(1 << 32)"), 10)
    whole = f"{1 << 32} bytes"
    assert {(it["a"], it["b"]) for it in left} == {(whole, ""), (whole, whole)}


def test_hard_links_stay_one_file(t):
    _, found = run(t, f"repeat 9\ntimeout n1\n{RESTART}end\n", "put('b', ''); os.link('b', 'a')",
                   *["put('b', 'x'); sync('b'); put('a', 'torn')"] * 8)
    assert all(it["a"] == it["b"] for it in found) and found[-1]["a"].count("x") == 8


def test_a_file_beside_the_folder_is_named_by_every_command(t):
    words = "files are outside the node's folder"
    r, _ = run(t, "timeout n1\n", start="put(folder + 'state', 'x')")
    r.expect(0, out=["not applicable", '"n1state"', words])
    assert words in " ".join(t.wavetank("check", "--engine", ENGINE).expect(1).out.split())
    r = t.wavetank("fuzz", "-j1", "--json", "--engine", ENGINE, "--seeds", "1..2").expect(2)
    assert "storage" in json.loads(r.out)["not_judged"]


def test_a_term_that_outlasts_an_empty_folder_is_from_another_place(t):
    start = "actions.append({'do': 'save', 'term': 1, 'vote': ''}) if kept else None"
    r, _ = run(t, RESTART, stop="kept['term'] = 1", start=start)
    r.expect(0, out=["not applicable", "although its folder is empty"])


@pytest.mark.parametrize(("command", "start"), [
    ("run x.scenario", "try: put('a', 'x' * 99999)\nexcept OSError: sys.exit(1)"),
    ("fuzz -j2 --seeds 1..4",
     "os.posix_fallocate(os.open('a', os.O_CREAT | os.O_RDWR), 0, 99999)")],
    ids=["write", "allocate"])
def test_a_full_file_system_is_a_failure_of_the_system(t, command, start):
    def on_small_disk(*words):
        script = 'mount -t tmpfs -o size=60k none small && TMPDIR=small "$@"'
        return subprocess.run(["unshare", "-rm", "sh", "-c", script, "sh", *words], cwd=t.folder,
                              env=t.environment(), capture_output=True, text=True, check=False)

    os.mkdir(t.path("small"))
    if not shutil.which("unshare") or on_small_disk("true").returncode:
        pytest.skip("a small file system cannot be mounted")
    t.write("steps.json", json.dumps({"start": start}))
    t.scenario("x.scenario", "cluster 1\ntimeout n1\n")
    done = on_small_disk(PROGRAM, *command.split(), "--engine", ENGINE)
    assert done.returncode == 4 and "TMPDIR" in done.stderr, done
    assert not list(Path(t.folder).glob("found/*.scenario"))


def test_names_are_durable_at_once_and_synced_bytes_follow_a_rename(t):
    first = "os.mkdir('d'); put('d/a', 'one'); wait('d/a'); put('gone', 'x'); wait('gone')"
    _, found = run(t, "timeout n1\ntimeout n1\n" + RESTART, first,
                   "os.rename('d', 'e'); os.remove('gone'); put('empty', '')")
    assert found == [{"e/a": "one", "empty": ""}]


@pytest.mark.slow
def test_a_new_file_does_not_inherit_what_was_synced_under_its_name(t):
    left = {it["a"] for it in crashes(t, ("put('a', 'old'); sync('a')",
                                          "os.remove('a'); put('a', 'new')"))}
    assert "" in left and all("new".startswith(it) for it in left)


@pytest.mark.slow
@pytest.mark.parametrize("form", ["sync", "wait"])
def test_a_crash_can_fall_into_a_sync(t, form):
    script = f"repeat 20\nhold disk n1\ntimeout n1\n{RESTART}release disk n1\nend\n"
    step = f"put('a', ''); os.remove('a'); put('a', 'new'); {form}('a')"
    _, left = run(t, script, *[step] * 20)
    assert {"", "new"} <= {it["a"] for it in left}


def test_a_crash_in_a_sync_undoes_what_the_library_did_after_it_returned(t):
    step = "put('new', 'two'); sync('new'); os.rename('new', 'a'); put('later', 'x'); sync('later')"
    _, [found] = run(t, "timeout n1\nhold disk n1\ntimeout n1\n" + RESTART,
                     "put('a', 'one'); sync('a')", step)
    assert found["a"] == "one" and set(found) == {"a", "new"}


def test_only_messages_after_a_returned_sync_wait_for_it(t):
    script = ("hold disk n1\ntimeout n1\nexpect sent n1 -> n2 Ping 2 times\n"
              "timeout n1\nexpect sent n1 -> n2 Ping 2 times\n"
              "release disk n1\nexpect sent n1 -> n2 Ping 4 times\n")
    run(t, script, "put('a', 'x'); ping(); wait('a'); ping(); sync('a'); ping()", "ping()")
    assert len(first_run(t, "written", "n1")) == 1


def test_a_sync_takes_the_time_of_a_write(t):
    run(t, "option disk_latency 7ms\noption election_timeout 1s\nhold disk n1\ntimeout n1\n"
           "release disk n1\nadvance 101s\n", "", "put('a', 'x'); sync('a'); wait('a')")
    submitted, _, first, second = [e["at_us"] for e in events(t, "disk") if "file" in e][:4]
    assert (first, second) == (submitted + 7000, submitted + 14000)


def test_a_sync_of_the_folder_is_named_so(t):
    run(t, "timeout n1\n", "sync('.'); wait(folder)")
    assert {e["file"] for e in events(t, "disk") if "file" in e} == {"a folder"}


def test_a_failing_disk_stops_the_node_in_its_sync(t):
    run(t, "disk n1 fail\ntimeout n1\nexpect n1 crashed\nexpect sent n1 -> n2 Ping 0 times\n",
        "put('a', 'x'); sync('a'); ping()")


def test_a_crash_ignores_what_a_library_flushes_while_it_stops(t):
    _, found = run(t, RESTART + "shutdown n1\nrestart n1\n", stop="put('a', 'flushed')")
    assert found == [{}, {"a": "flushed"}]


def test_a_file_that_a_crashed_instance_holds_open_is_another_file(t):
    _, found = run(t, "timeout n1\n" + RESTART + "timeout n1\nshutdown n1\nrestart n1\n",
                   "kept['f'] = open('a', 'wb', 0); kept['f'].write(b'one'); sync('a')",
                   "kept['f'].write(b' two')")
    assert found == [{"a": "one"}] * 2


@pytest.mark.parametrize("setup, plan", [("option keep_unsynced on\n", {}),
                                         ("", {"greeting": NO_SYNCS})])
def test_unsynced_bytes_can_all_survive(t, setup, plan):
    script = f"{setup}repeat 12\ntimeout n1\n{RESTART}end\n"
    _, found = run(t, script, *["put('a', 'x')"] * 12, **plan)
    assert found[-1] == {"a": "x" * 12}


@pytest.mark.slow
@pytest.mark.long
def test_a_finding_says_that_it_needs_all_unsynced_bytes(t):
    writes = "[put(str(i), 'xx') for i in range(30)]"
    start = ("assert min(map(os.path.getsize, os.listdir()), default=0) < 2\n"
             "for name in os.listdir(): os.remove(name)")
    plan = {"steps": [writes] * 2000, "start": start, "stop": "put('after_a_shutdown', '')"}
    t.write("steps.json", json.dumps(plan))
    t.wavetank("fuzz", "-j1", "--engine", ENGINE, "--seeds", "1..30").expect(1)
    found = (path.read_text("utf-8") for path in Path(t.path("found")).glob("*.scenario"))
    assert any("\noption keep_unsynced on\n" in it for it in found)


def test_wiped_backup_and_from_act_on_the_folder(t):
    script = ("timeout n1\nbackup n1 as early\ntimeout n1\ncrash n1\nbackup n1 as late\n"
              "restart n1 wiped\ncrash n1\nrestart n1 from early\ncrash n1\nrestart n1 from late\n"
              "crash n2\nrestart n2 from late\n")
    _, found = run(t, script, "put('a', 'one'); sync('a'); put('a', ' two')", "sync('a')")
    assert found == [{}, {"a": "one"}, {"a": "one two"}]
    assert first_run(t, "start", "n2") == [{}, {"a": "one two"}]


def test_no_link_is_followed_out_of_a_folder(t):
    t.write("outside/precious", "safe")
    step = (f"os.symlink({t.path('outside')!r}, 'd');"
            f"os.symlink({t.path('outside/precious')!r}, 'f');"
            f"os.link({t.path('outside/precious')!r}, 'hard'); sync('d/precious'); sync('f')")
    _, found = run(t, "timeout n1\nshutdown n1\nrestart n1\ncrash n1\nrestart n1 wiped\n", step)
    assert found == [{"d": "-> " + t.path("outside"), "f": "-> " + t.path("outside/precious"),
                      "hard": "safe"}, {}]
    assert os.listdir(t.path("outside")) == ["precious"] and t.read("outside/precious") == "safe"


@pytest.mark.parametrize("step, reason", [
    ("put('a', 'x' * (65 << 20)); sync('a')", "the folder of n1 holds more than 64 MiB"),
    ("[put(str(i), '') for i in range(257)]", "the folder of n1 holds more than 256 files"),
])
def test_a_folder_has_limits(t, step, reason):
    r, _ = run(t, "timeout n1\n" + RESTART, step)
    r.expect(0, out=["not applicable", reason])


@pytest.mark.parametrize("script, reason, greeting", [
    ('preset log n1 "1@1"\ntimeout n1\n', "cannot put a preset into them", {}),
    ("torn crash n1\n", "cannot tear an entry", {}),
    ("corrupt disk n1 vote\n", "cannot find an entry, a vote or a snapshot in them", {}),
    ("disk n1 full\n", "cannot fill its disk", {}),
    ("crash n1\nrestart n1 forcing config n1\n", "cannot write the snapshot with the forced",
     {"can": ["own_files", "force_config"]}),
    ("hold disk n1\n", "and reports no syncs, so Wavetank cannot delay or fail", NO_SYNCS),
    ("disk n1 fail\n", "and reports no syncs, so Wavetank cannot delay or fail", NO_SYNCS),
])
def test_what_cannot_be_done_to_files_is_not_applicable(t, script, reason, greeting):
    r, _ = run(t, script, greeting=greeting)
    assert "not applicable" in r.out and reason in " ".join(r.out.split()), r.story()


def test_a_capability_that_is_tied_to_a_mode_leaves_other_runs_alone(t):
    greeting = {"modes": ["files"], "own_files_mode": "files"}
    _, found = run(t, 'preset log n1 "1@1"\n' + RESTART, greeting=greeting)
    assert found[0] is None and "mirrors_memory" not in t.lines("out/json/x.trace.jsonl")[0]
    _, found = run(t, 'option modes "files"\n' + RESTART, greeting=greeting)
    assert found == [{}] and "mirrors_memory" in t.lines("out/json/x.trace.jsonl")[0]


@pytest.mark.parametrize("greeting, step, words", [
    ({"can": ["syncs"]}, "", "need the capability own_files"),
    ({"own_files_mode": "files"}, "", "its own_files_mode is none of its modes"),
    (NO_SYNCS, "wait('a')", "reports a sync, but lacks the capability syncs"),
    ({"can": []}, "wait('a')", "reports a sync, but has no folder"),
    ({}, "actions.append({'do': 'sync'})", "has not announced that sync"),
    ({}, "sync('a'); actions.clear()", "has no action 'sync' for it"),
])
def test_a_mistake_of_the_adapter_is_named(t, greeting, step, words):
    r, _ = run(t, "timeout n1\n", step, code=1 if step else 2, greeting=greeting)
    assert words in " ".join((r.out + r.err).split()), r.story()


def test_paths_reach_neither_the_report_nor_the_trace(t):
    start = "print('opening', folder + '/a', file=sys.stderr)\nif os.listdir(): open(folder + '/b')"
    r, _ = run(t, "timeout n1\n" + RESTART, "put('a', 'x')", code=1, start=start)
    trace = t.read("out/json/x.trace.jsonl")
    r.expect(1, out=["'n1/b'", 'Its file "a" was unsynced since'])
    assert "opening n1/a" in trace and t.path("tmp") not in r.out + r.err + trace


def test_a_temporary_place_that_cannot_be_written_is_no_finding(t):
    t.write("steps.json", "{}")
    t.scenario("x.scenario", "cluster 1\ntimeout n1\n")
    r = t.wavetank("run", "--engine", ENGINE, "x.scenario", env={"TMPDIR": t.path("missing")})
    r.expect(0, out=["not applicable", "set TMPDIR"])


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGKILL])
def test_the_folders_go_after_a_signal(t, number):
    os.mkdir(t.path("tmp"))
    os.mkfifo(t.path("ready"))
    hangs = f"put('a', 'x'); open({t.path('ready')!r}, 'w').close(); sys.stdin.read()"
    t.write("steps.json", json.dumps({"steps": [hangs]}))
    t.scenario("x.scenario", "cluster 1\ntimeout n1\n")
    with subprocess.Popen([PROGRAM, "run", "--engine", ENGINE, "x.scenario"], cwd=t.folder,
                          env=t.environment(TMPDIR=t.path("tmp")), stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE) as program:
        t.read("ready")
        assert len(os.listdir(t.path("tmp"))) == 1
        program.send_signal(number)
        program.communicate()
    assert os.listdir(t.path("tmp")) == []
