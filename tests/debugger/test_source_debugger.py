"""`replay --debug` and `:debug` with gdb and pdb.

test_other_source_debuggers.py has Go, Rust and Java."""

import json
import os
import re
import shlex
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from each_once import each_once
from harness import PROGRAM, ROOT, needs_bugs
from screen import Screen
from source_endings import SIGNALS, check_ending
from source_stops import (
    CALLS,
    GDB_SETTINGS,
    STORY,
    TRACE,
    check_program,
    debug,
    events_of,
    need,
    sample,
    template,
)

C_TEMPLATE = Path(ROOT, "sim/engines/new/c")
PYTHON = shlex.join([sys.executable, "-B", f"{ROOT}/sim/engines/new/python/main.py"])
COUNTS = [4, pytest.param(30, marks=pytest.mark.long)]
VOTE = "cluster 3\ntimeout n1\nsettle\n"


def compile_plugin(folder, *arguments, adapter=C_TEMPLATE / "my_raft.c"):
    flags = "-shared", "-fPIC", f"-I{ROOT}", f"-I{C_TEMPLATE}", "-o", f"{folder}/mine.so"
    subprocess.run(["cc", *flags, *arguments, adapter, C_TEMPLATE / "raft.c"], check=True)
    return f"{folder}/mine.so"


@pytest.fixture(scope="module")
def plugin(tmp_path_factory):
    need("gdb")
    return compile_plugin(tmp_path_factory.mktemp("plugin"), "-g")


def at(events, **fields):
    return "--at=E{}".format(next(e["seq"] for e in events if fields.items() <= e.items()))


def greeting_only(t, **fields):
    greeting = {"protocol": 1, "cannot": [], "name": "idle", "messages": {"RequestVote": {}}}
    greeting |= fields
    t.write("idle.sh", f"read x; echo '{json.dumps(greeting)}'; read x; exit 1\n")
    return "sh idle.sh"


@pytest.mark.slow
@pytest.mark.parametrize("count", COUNTS)
def test_gdb_stops_in_the_call_that_made_an_event(t, plugin, count):
    for e, source in sample(events_of(t, plugin), count):
        commands = "print/d ((server *)self)->config.id"
        done = debug(t, plugin, commands, f"--at={e['seq']}").expect(
            0, out=f"$1 = {e['node'][1]}\n"
        )
        assert re.search(
            rf"#0  {CALLS[source['kind']]} \(self=\w+, now={source['at_us']},", done.out
        )


@pytest.mark.slow
@pytest.mark.parametrize("count", COUNTS)
def test_pdb_stops_in_the_call_that_made_an_event(t, count):
    places = {call: r"^.*\n> .*/new/python/\w+\.py\(" for call in CALLS.values()}
    check_program(t, PYTHON, count, places | {"receive": r"main\.py\(\d+\)receive\(\)"})


LAMBDA = """#include "sim/engine.h"
extern "C" const sim_engine inner;
static sim_engine with_lambda() {
    sim_engine e = inner;
    e.timer = [](void *self, sim_us now, sim_timer which) {
        inner.timer(self, now, which);
    };
    return e;
}
extern "C" const sim_engine wavetank_engine = with_lambda();
"""


@pytest.mark.slow
def test_gdb_stops_in_a_lambda(t):
    need("gdb")
    need("c++")
    t.write("x.cpp", LAMBDA)
    subprocess.run(["c++", "-g", "-fPIC", f"-I{ROOT}", "-c", "x.cpp"], cwd=t.folder, check=True)
    engine = compile_plugin(t.folder, "-Dwavetank_engine=inner", f"{t.folder}/x.o")
    timer = next(e for e in events_of(t, engine, VOTE) if e["kind"] == "timer")
    done = debug(t, engine, "print now", f"--at={timer['seq']}")
    done.expect(0, out=["x.cpp:6", f"$1 = {timer['at_us']}\n"])


@pytest.mark.slow
def test_a_message_that_waited_for_the_disk_belongs_to_the_call_that_made_it(t, plugin):
    story = "cluster 3\nhold disk n2\ntimeout n1\nsettle\n"
    story += "heartbeat n1\nsettle\nrelease disk n2\nsettle\n"
    reply = at(events_of(t, plugin, story), kind="send", node="n2", type="RequestVoteReply")
    commands = "tbreak raft_receive; continue; continue"
    done = debug(t, plugin, commands, reply).expect(0, out=["raft.c:", "The run has ended: passed"])
    assert re.match(
        r"n2 handles the call 'receive', which makes .* deliver #\d+ RequestVote ", done.out
    )


@pytest.mark.slow
@pytest.mark.long
def test_a_pause_in_the_debugger_is_no_hang(t, plugin):
    for engine, pause in (
        (plugin, "call (int)usleep(2500000)"),
        (PYTHON, "!__import__('os').system('sleep 2.5')"),
    ):
        delivery = at(events_of(t, engine, VOTE), kind="deliver")
        done = debug(t, engine, f"{pause}; continue", delivery, "--engine-timeout=1")
        done.expect(0, out="The run has ended: passed")


@pytest.mark.slow
def test_the_core_stops_in_the_guilty_step_long_before_the_violation(t):
    need("gdb")
    needs_bugs(t)
    done = debug(t, "native", "quit", subject=f"{ROOT}/scenarios/bugs/snapshot_ack_early.scenario")
    if "no debug information" in done.err:
        pytest.skip("built without debug information")
    done.expect(0, out=["n3 handles the call 'receive'", ": E120 ", "raft_step ("])


@pytest.mark.slow
def test_the_command_that_a_crash_report_offers_leads_to_the_crash(t):
    need("gdb")
    first = "server *s = self;\n    const message *m = (const message *)head;"
    text = (C_TEMPLATE / "my_raft.c").read_text("utf-8")
    t.write("bad.c", text.replace(first, first + "if (head->to == 3) *(volatile int *)8 = 0;"))
    engine = compile_plugin(t.folder, "-g", adapter=t.path("bad.c"))
    done = t.wavetank("run", "--engine", engine, t.scenario("a.scenario", VOTE))
    offer = re.search(r"debug it +wavetank (.*)", done.expect(1, not_out="show the state").out)
    t.wavetank(*shlex.split(offer[1]), stdin="continue\n").expect(0, out=["n3 handles", "SIGSEGV"])


@pytest.mark.slow
def test_pdb_examines_an_exception(t):
    template(t, "python")
    t.write("raft.py", t.read("raft.py").replace("complete = (", "complete = 1 // 0 and ("))
    done = debug(t, "python3 main.py", "continue; p own", subject=t.scenario("a.scenario", VOTE))
    done.expect(0, out=["_on_request_vote()", "(0, 0)"], err="ZeroDivisionError")


@pytest.mark.slow
def test_a_library_with_its_own_files_stops_before_it_loads_them(t):
    need("gdb")
    adapter, *others = Path(ROOT, "tests/engines/own_files").glob("*.c")
    engine = compile_plugin(
        t.folder, "-g", "-Wl,--wrap=fsync,--wrap=fdatasync", *others, adapter=adapter
    )
    restart = at(events_of(t, engine), kind="restart")
    done = debug(t, engine, "break store_open; continue; continue", restart)
    done.expect(0, out=["n2 handles the call 'start'", "The run has ended: passed"])
    assert done.out.count(", store_open (") == 1


@pytest.mark.slow
def test_under_a_debugger_it_stops_there_and_starts_none(t, plugin):
    delivery = at(events_of(t, plugin, VOTE), kind="deliver", node="n3")
    commands = (
        "set environment PATH /none",
        "run",
        "tbreak my_raft.c:receive",
        "continue",
        "print/d head->to",
    )
    arguments = PROGRAM, "replay", "--debug", delivery, "--engine", plugin, "story.scenario"
    done = t.wavetank(
        "-batch", *(f"-ex={it}" for it in commands), "--args", *arguments, program="gdb"
    )
    done.expect(0, out=["SIGTRAP", "$1 = 3"])


@pytest.mark.slow
def test_under_a_debugger_it_stops_before_the_call_of_a_program(t):
    need("gdb")
    delivery = at(events_of(t, PYTHON, VOTE), kind="deliver", node="n3")
    arguments = PROGRAM, "replay", "--debug", delivery, "--engine", PYTHON, "story.scenario"
    commands = "-ex=run", "-ex=continue"
    done = t.wavetank("-batch", *commands, "--args", *arguments, program="gdb")
    done.expect(0, out="exited normally", not_out="(Pdb)")
    assert done.out.count("SIGTRAP") == 1, done.story()


@pytest.mark.slow
def test_the_command_debug_returns_also_on_a_branch(t):
    delivery = at(events_of(t, PYTHON, VOTE), kind="deliver")
    commands = ":debug\np 6 * 7\nquit\n:do timeout n3\n:debug\n:frame\n"
    done = t.wavetank("replay", "--step", delivery, "--engine", PYTHON, TRACE, stdin=commands)
    done.expect(0, out=["(Pdb) 42", "n3 handles the call 'timer'"])
    assert done.out.count("back at event") == 2


@pytest.mark.slow
def test_the_screen_gives_the_terminal_to_the_debugger_and_takes_it_back(t):
    delivery = at(events_of(t, PYTHON, VOTE), kind="deliver")
    screen = Screen(t, 24, 100, "replay", "--step", delivery, "--engine", PYTHON, TRACE)
    screen.wait_for("q quit")
    screen.press(":debug\r", "(Pdb)")
    screen.press("p hex(255)\r", "0xff")
    screen.press("quit\r", "q quit")
    os.write(screen.fd, b"q")
    assert screen.end()[0] == 0


@pytest.mark.slow
def test_gdb_attaches_to_our_process_in_any_radix(t, plugin):
    """This gdb only records to which process it is told to attach."""
    refuse = """python
def execute(command, real=gdb.execute, **options):
    if not command.startswith("attach"):
        return real(command, **options)
    import os
    with open(f"/proc/{command.split()[1]}/stat") as stat:
        print("a sibling:", int(stat.read().rpartition(")")[2].split()[1]) == os.getppid())
    raise gdb.error("not in this test")
gdb.execute = execute
end
"""
    t.write(".gdbinit", refuse + "set radix 16\n")
    arguments = at(events_of(t, plugin, VOTE), kind="deliver"), "--engine", plugin, TRACE
    done = t.wavetank("replay", "--debug", *arguments, env={"HOME": t.folder})
    done.expect(2, out=["a sibling: True", "not in this test"])


@pytest.mark.slow
@pytest.mark.parametrize("language", ["rust", pytest.param("ada", marks=pytest.mark.long)])
def test_the_users_settings_of_gdb_count_only_from_the_prompt_on(t, plugin, language):
    t.write(".gdbinit", f"{GDB_SETTINGS}break raft_timer\nset language {language}\n")
    events = events_of(t, plugin, STORY)
    arguments = at(events, kind="deliver"), "--engine", plugin, TRACE
    commands = "set height 0\nshow language\nshow step-mode\ninfo breakpoints\n"
    done = t.wavetank("replay", "--debug", *arguments, stdin=commands, env={"HOME": t.folder})
    done.expect(0, out=["#0  receive (", f'is "{language}"', "step operation is on", "keep y"])
    assert "Traceback" not in done.err


@pytest.mark.slow
@pytest.mark.parametrize(
    ("debugger", "number"),
    each_once(["gdb", "pdb"], SIGNALS),
    ids=lambda value: getattr(value, "name", None),
)
def test_a_signal_leaves_no_process_and_a_usable_terminal(t, plugin, debugger, number):
    engine, prompt = (plugin, "(gdb)") if debugger == "gdb" else (PYTHON, "(Pdb)")
    delivery = at(events_of(t, engine, VOTE), kind="deliver")
    starts_helper = "import subprocess; p = subprocess.Popen(['sleep', '600']); print(hex(255))\n"
    keys = ("python " if debugger == "gdb" else "") + starts_helper
    steps = [("", prompt), (keys, "0xff\r\n")]
    check_ending(t, number, ["--debug", delivery, "--engine", engine, TRACE], steps)


@pytest.mark.slow
def test_ctrl_c_is_for_the_debugger(t, plugin):
    delivery = at(events_of(t, plugin, VOTE), kind="deliver")
    steps = [("", "(gdb)"), ("\x03", "(gdb)"), ("print/x 255\n", "0xff\r\n(gdb)")]
    check_ending(t, signal.SIGTERM, ["--debug", delivery, "--engine", plugin, TRACE], steps)


@pytest.mark.slow
def test_sigquit_restores_the_terminal_of_our_own_screen(t):
    check_ending(t, signal.SIGQUIT, ["--step", t.scenario("a.scenario", VOTE)], [("", "q quit")])


@pytest.mark.slow
def test_each_obstacle_has_a_message_that_says_what_to_do(t, plugin):
    events = events_of(t, plugin, STORY)
    delivery = at(events, kind="deliver")
    debug(t, plugin, "", at(events, kind="crash")).expect(
        2, err=["no call of the engine", "such as E"]
    )
    debug(t, plugin, "").expect(2, err=["no failure", "--at"])
    debug(t, plugin, "", "--step").expect(2, err=":debug")
    debug(t, "native", "", delivery).expect(2, err="a finished run of 'my_raft")
    debug(t, compile_plugin(t.folder), "", delivery).expect(2, err=["no debug information", "-g"])
    mixed = debug(
        t,
        plugin,
        "",
        delivery,
        "--against=./mine.so",
        subject=t.scenario("m.scenario", "cluster 3\noption n1 build old\nelect n1\n"),
    )
    mixed.expect(2, err="mixed builds")
    missing = t.wavetank(
        "replay", "--debug", delivery, "--engine", plugin, TRACE, env={"PATH": "/none"}
    )
    missing.expect(2, err="apt install gdb")
    t.write(TRACE, t.read(TRACE).replace("1ms..9ms", "2ms..5ms"))
    debug(t, plugin, "", delivery).expect(2, err="give the scenario instead")


@pytest.mark.parametrize(
    ("fields", "hint"),
    [
        ({}, "wavetank new --upgrade"),
        ({"debugger": "own", "processes": "each"}, "one process"),
    ],
)
def test_an_engine_that_is_not_supported_gets_a_hint_and_no_offer(t, fields, hint):
    engine, name = greeting_only(t, **fields), t.scenario("a.scenario", VOTE)
    debug(t, engine, "", subject=name).expect(2, err=hint)
    t.wavetank("run", "--engine", engine, name).expect(1, out="show the state", not_out="--debug")
