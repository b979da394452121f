"""`replay --debug` for the engines that need a toolchain."""

import re
import subprocess
from pathlib import Path

import pytest
from source_endings import SIGNALS, check_ending
from source_stops import CALLS, GDB_SETTINGS, TRACE, check_program, debug, events_of, need, template

pytestmark = pytest.mark.release

BUILDER = "go", "run", "wavetank/goroutines/builder"


def test_delve_stops_in_the_adapter(t):
    need("dlv")
    template(t, "go", "go", "build", "-o", "engine")
    places = {call: rf"> main\.\S+\.{call.title()}\w*\(" for call in CALLS.values()}
    check_program(t, "./engine", 30, places | {"start": r"> main\."})


def test_delve_stops_in_a_library_with_goroutines_and_finds_its_source(t):
    need("dlv")
    template(t, "goroutines", *BUILDER, "-o", "../elsewhere")
    t.folder = str(Path(t.folder).parent)
    check_program(
        t, "./elsewhere", 30, dict.fromkeys(CALLS.values(), r"(?s)> \S+ \./mine/raft/.*\n=> +\d+:")
    )


@pytest.mark.parametrize("number", SIGNALS, ids=lambda number: number.name)
def test_a_signal_ends_an_engine_that_hangs_under_delve(t, number):
    need("dlv")
    template(t, "go")
    hangs = 'for println("hangs"); s != nil; {\n}\ns.raft.Receive(in)'
    t.write("main.go", t.read("main.go").replace("s.raft.Receive(in)", hangs))
    subprocess.run(["go", "build", "-o", "engine"], cwd=t.folder, check=True)
    arguments = "--debug", "--engine-timeout=1", "--engine=./engine", "first.scenario"
    check_ending(t, number, arguments, [("", "(dlv)")])
    check_ending(t, number, arguments, [("", "(dlv)"), ("continue\n", "hangs")])


def test_pdb_stops_in_the_adapter_and_steps(t):
    template(t, "python")
    places = {call: r"^.*\n> .*/mine/\w+\.py\(" for call in CALLS.values()}
    check_program(t, "python3 main.py", 8, places | {"receive": r"main\.py\(\d+\)receive\(\)"})
    seq = next(e["seq"] for e in events_of(t, "python3 main.py") if e["kind"] == "deliver")
    commands = "break raft.Raft._on_request_vote; step; step; continue; quit"
    done = debug(t, "python3 main.py", commands, f"--at={seq}")
    done.expect(0, out=["Breakpoint 1 at", ")_on_request_vote()"], not_out="wavetank/__init__.py")
    for number in SIGNALS:
        arguments = "--debug", f"--at={seq}", "--engine=python3 main.py", TRACE
        check_ending(t, number, arguments, [("", "(Pdb)")])


def test_a_go_plugin_points_to_the_program(t):
    template(t, "go")
    t.write("main.go", t.read("main.go").replace("s.raft.Receive(in)", 'panic("planted")'))
    build = "go build -tags wavetank_library -buildmode=c-shared -o engine.so"
    subprocess.run(build.split(), cwd=t.folder, check=True)
    t.wavetank("run", "--engine=./engine.so", "first.scenario").expect(1, out="use the Go program")
    debug(t, "./engine.so", "", subject="first.scenario").expect(2, err="program instead")


def test_a_report_says_where_the_handler_of_a_goroutine_waits(t):
    template(t, "goroutines")
    waits = """func(a *raft.AppendEntriesArgs, r *raft.AppendEntriesReply) error {
        if s.raft.Status().Role == "leader" { _ = n.Call("n3", a, r) }
        return s.raft.AppendEntries(a, r) }"""
    t.write("main.go", t.read("main.go").replace("s.raft.AppendEntries", waits))
    subprocess.run(BUILDER, cwd=t.folder, check=True)
    story = "cluster 3\nelect n1\nisolate n1\nelect n2\nheal\ncut n1 -> n3\nheartbeat n2\nsettle\n"
    done = t.wavetank(
        "run", "--engine=./engine", t.scenario("a.scenario", story + "expect n1 follower\n")
    )
    done.expect(1, out=["A handler of n1 has not returned", "(main.go:"], not_out="Raft's rule")


@pytest.mark.parametrize(
    ("file", "count"), [("debug/mine", 30), ("debug/libengine.so", 4), ("release/mine", 4)]
)
def test_gdb_stops_in_a_rust_adapter(t, file, count):
    need("gdb")
    template(t, "rust", "cargo", "build", "--quiet", *(["--release"] if "release" in file else []))
    places = {call: rf"#0  engine::\S+::{call.replace('start', 'new')}" for call in CALLS.values()}
    if "release" in file:  # the adapter is inlined
        places = dict.fromkeys(places, r"at src/\w+\.rs")
    check_program(t, f"target/{file}", count, places)


def test_gdb_starts_a_rust_program_whatever_the_users_settings_and_ends_it(t):
    need("gdb")
    template(t, "rust", "cargo", "build", "--quiet")
    seq = next(e["seq"] for e in events_of(t, "target/debug/mine") if e["kind"] == "deliver")
    t.write("home/.gdbinit", f"{GDB_SETTINGS}break main\nset radix 16\nset language ada\n")
    arguments = "--debug", f"--at={seq}", "--engine=target/debug/mine", TRACE
    done = t.wavetank("replay", *arguments, stdin="\nshow radix\n", env={"HOME": t.path("home")})
    assert re.search(r"(?s)#0  engine::\S+::receive.*decimal 16", done.expect(0).out), done.story()
    for number in SIGNALS:
        check_ending(t, number, arguments, [("", "(gdb)")])


def test_java_calls_its_method_once(t):
    need("javac")
    template(t, "java")
    binding = t.read("wavetank/Wavetank.java")
    writes = 'debugStop() { new java.io.File("stop" + System.nanoTime()).mkdir(); }'
    t.write("wavetank/Wavetank.java", binding.replace("debugStop() {}", writes))
    subprocess.run(["javac", "-d", "classes", "Main.java"], cwd=t.folder, check=True)
    seq = next(e["seq"] for e in events_of(t, "java @engine") if e["kind"] == "deliver")
    debug(t, "java @engine", "", f"--at={seq}", "--engine-log=calls").expect(0, out="debugStop()")
    assert re.findall(r'"@event":(\d+),"@stop"', t.read("calls")) == [str(seq)]
    assert len(list(Path(t.folder).glob("stop*"))) == 1
