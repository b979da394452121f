"""What a library prints belongs to its event, is plain and limited, and is never compared."""

import json
import re
import shlex
import shutil
import subprocess
import sys

import pytest
from harness import ROOT, check
from scripted import append, noop, play, save, step

TRACE = "out/json/x.trace.jsonl"
# Prints each call with its process ID.  With a second election, n1's term falls.
MOCK = """
import json, os, sys
terms = {}
for line in sys.stdin:
    call = json.loads(line)
    name, node, out = call["call"], call.get("node"), {}
    if name == "hello":
        out = {"protocol": 1, "name": "mock", "version": "1", "messages": {}, "cannot": []}
    elif name == "start":
        open("flags", "a").write(str(call.get("log", False)) + " ")
    elif name == "timer":
        terms[node] = 1 - terms.get(node, 0)
        out = {"term": terms[node], "do": [{"do": "save", "term": terms[node]}]}
    elif name == "propose":
        out = {"refused": "not_leader"}
    if name in ("start", "timer"):
        out["do"] = [*out.get("do", []), {"do": "timer", "timer": "election"}]
    print(f"{name} of {node} in {os.getpid()}", file=sys.stderr, flush=True)
    if name == "timer" and node == "n3":
        sys.exit("it gives up")
    print(json.dumps(out), flush=True)
"""


def run(t, commands, *options):
    t.write("mock.py", MOCK)
    t.scenario("x.scenario", "cluster 3\n" + commands.replace("; ", "\n") + "\n")
    return t.wavetank("run", "--engine", engine(), *options, "x.scenario")


def engine():
    return f"{shlex.quote(sys.executable)} -S mock.py"


def outputs(t):
    """The kind and the output of each event that has any."""
    events = map(json.loads, t.lines(TRACE))
    return [(e["kind"], e["library_output"]) for e in events if "library_output" in e]


def section(report, heading):
    check(heading in report, report)
    return report.split(heading)[1].split("\n\n")[0]


def prints(node, *pieces, **answer):
    return step(node, prints=pieces, **answer)


def test_each_call_has_its_event(t):
    run(t, 'tolerant; timeout n1; propose n2 "add 1"; crash n2; restart n2').expect(0)
    found = [(kind, re.sub(r" in \d+", "", text)) for kind, text in outputs(t)]
    boots = "".join(f"n{i} at start: start of n{i}\n" for i in (1, 2, 3))
    check(
        found[0][1] == boots
        and found[1:]
        == [
            ("timer", "timer of n1\n"),
            ("disk", "written of n1\n"),
            ("request", "propose of n2\n"),
            ("crash", "stop of n2\n"),
            ("restart", "start of n2\n"),
        ],
        found,
    )


@pytest.mark.slow
@pytest.mark.long
def test_a_report_has_the_output_of_the_guilty_steps(t):
    blameless = "timeout n1; timeout n2; expect n1 term 2"
    run(t, blameless).expect(1, not_out="What the library printed")
    for done in (run(t, "timeout n1; timeout n2; timeout n1"), run(t, blameless, "--verbose")):
        shown = section(done.expect(1).out, "What the library printed in these steps")
        check("election timer\n      | timer of n1" in shown and "of n2" not in shown, shown)
    shown = section(run(t, "timeout n1; timeout n3").expect(1).out, "What the library printed last")
    check(re.search(r"n3  election timer\n.*timer of n3.*\n +\| it gives up", shown), shown)


def test_a_report_shows_a_stack_once(t):
    t.write("mock.py", MOCK.replace('"it gives up"', '"top\\nframe 1\\nframe 2\\nbottom"'))
    t.scenario("x.scenario", "cluster 3\ntimeout n3\n")
    report = t.wavetank("run", "--engine", engine(), "x.scenario").expect(1).out
    check(report.count("frame 1") == 1, report)
    check("| bottom" in section(report, "What the library printed last"), report)


def test_the_debugger_and_the_page_show_it(t):
    run(t, "timeout n2; timeout n1").expect(0)
    seq = next(json.loads(line)["seq"] for line in t.lines(TRACE) if "timer of n1" in line)
    t.wavetank("replay", "--at", str(seq), TRACE).expect(0, out="| timer of n1", not_out="of n2")
    shown = t.wavetank("replay", "--step", "--at", str(seq), TRACE, stdin="q\n")
    shown.expect(0, out="election timer\n  | timer of n1")


@pytest.mark.slow
def test_no_comparison_sees_it(t):
    run(t, "timeout n1", "--golden", "golden", "--bless").expect(0)
    check("library_output" not in t.read("golden/x.trace.jsonl"), "a golden trace has output")
    first = t.write("first.trace.jsonl", t.read(TRACE))
    run(t, "timeout n1", "--golden", "golden").expect(0)
    check(t.read(first) != t.read(TRACE), "the process IDs should differ")
    t.wavetank("diff", first, TRACE).expect(0)
    t.wavetank("replay", "--engine", engine(), first).expect(0, out="the same again")


@pytest.mark.slow
@pytest.mark.long
def test_a_search_asks_for_no_log(t):
    run(t, "timeout n1").expect(0)
    check(set(t.read("flags").split()) == {"True"}, t.read("flags"))
    t.write("flags", "")
    t.wavetank("fuzz", "--engine", engine(), "--seeds", "1..1").expect(1)
    flags = t.read("flags").split()
    check("True" not in flags and flags.count("False") > 10, flags)


def test_it_is_plain_text(t):
    hostile = "\x1b[1;31mred\x1b[0m\ta\r\n\x1b]0;title\x07\x1b[2J\xff\xc2\x9b\r</script><b>&\n"
    plain = "red    a\n\\x1b]0;title\\x07\\x1b[2J\\xff\\xc2\\x9b\\x0d</script><b>&\n"
    steps = ["cluster 1", prints("n1", [hostile, 1], term=1), step("n1", term=0)]
    play(t, steps).expect(1, not_out=["\x1b", "\x07", "\x9b"])
    check(outputs(t) == [("timer", plain)], outputs(t))
    t.write("edited.trace.jsonl", t.read(TRACE).replace("red", "\\u001b[2Jred"))
    t.wavetank("replay", "--at", "3", "edited.trace.jsonl").expect(0, out="\\x1b[2Jred")


def test_an_event_keeps_the_beginning_and_the_end(t):
    pieces = ["first\n", 1], ["\xc3\xa9", 100_000], ["\nlast\n", 1]
    play(t, ["cluster 1", "tolerant", prints("n1", *pieces)]).expect(0)
    ((_, text),) = outputs(t)
    mark = re.search(r"\n\((\d+) bytes left out\)\n", text)
    check(text.startswith("first\né") and text.endswith("é\nlast\n") and mark, text[:99])
    kept = len(text.replace(mark[0], "").encode())
    check(kept < 8192 and kept + int(mark[1]) == 200_012, (kept, mark[1]))


@pytest.mark.slow
@pytest.mark.long
def test_a_run_keeps_its_beginning_and_its_failure(t):
    noise = [prints("n1", [f"{i} " + "x" * 77 + "\n", 100]) for i in range(800)]
    lead = step("n1", save(1, "n1"), append(1, noop(1)), role="leader")
    steps = ["cluster 1", *noise, lead, prints("n1", ["the end\n", 1], term=0)]
    play(t, steps).expect(1, out="| the end")
    texts = [text for _, text in outputs(t)]
    marks = [text for text in texts if text.startswith("(left out: the run has passed its limit")]
    check(len(texts) == 801 and 50 < len(marks) < 200, (len(texts), len(marks)))
    check(texts[0].startswith("0 x") and texts[-2].startswith("799 x"), texts[-2][:20])


def plugin(t, statement, *more_flags):
    """The C template, with a statement at the start of an election."""
    if not shutil.which("cc"):
        pytest.skip("cc is not installed")
    template = f"{ROOT}/sim/engines/new/c"
    head = "const sim_engine wavetank_engine = {"
    elect = f"({{ {statement}; }}), raft_elect(r)"
    t.write(
        "mine.c",
        '#include "raft.h"\n#include <stdio.h>\nstatic bool logs;\n'
        "static void set_logging(bool on) { logs = on; }\n"
        f"#define raft_elect(r) ({elect})\n"
        + t.read(f"{template}/my_raft.c").replace(head, head + ".set_logging = set_logging,"),
    )
    flags = ["-shared", "-fPIC", f"-I{ROOT}", f"-I{template}", "-o", t.path("mine.so")]
    subprocess.run(["cc", *flags, *more_flags, t.path("mine.c"), f"{template}/raft.c"], check=True)
    t.scenario("x.scenario", "cluster 3\nelect n1\nexpect n1 follower\n")
    return "--engine", "./mine.so"


@pytest.mark.slow
def test_both_streams_of_a_plugin_are_kept(t):
    flood = 'for (int i = 0; i < 9000; i++) puts("more than a pipe holds")'
    mine = plugin(t, f'if (logs) {{ {flood}; fputs("error\\n", stderr); printf("no newline"); }}')
    report = t.wavetank("run", "--verbose", *mine, "x.scenario")
    report.expect(1, out=["| error", "| no newline", "more lines"])
    ((kind, text),) = outputs(t)
    check(kind == "timer" and "bytes left out" in text, text)
    shown = t.wavetank("replay", *mine, "--at", "3", "x.scenario")
    shown.expect(0, out=["  | error\n", "no newline", "bytes left out"], not_out="\nmore than")


@pytest.mark.slow
def test_a_passing_run_keeps_a_requested_log_in_its_trace_only(t):
    mine = plugin(t, 'fputs(logs ? "requested\\n" : "unasked\\n", stderr)')
    t.scenario("x.scenario", "cluster 3\nelect n1\n")
    t.wavetank("run", *mine, "x.scenario").expect(0, not_err="requested")
    check([text for _, text in outputs(t)] == ["requested\n"], outputs(t))
    t.wavetank("run", "--no-trace", *mine, "x.scenario").expect(0, err="unasked")


@pytest.mark.slow
def test_the_last_words_of_a_plugin_outlive_the_process(t):
    mine = plugin(t, 'void _exit(int); fputs("last words\\n", stderr); _exit(9)')
    t.wavetank("replay", *mine, "--at", "2", "x.scenario").expect(2, err="last words")


@pytest.mark.slow
def test_a_preloaded_sanitizer_checks_a_plugin(t):
    read = "char *p = malloc(1); free(p); if (s->config.id == 2) putchar(*p)"
    runtime = subprocess.getoutput("cc -print-file-name=libasan.so")
    if not runtime.startswith("/"):
        pytest.skip("cc has no libasan.so")
    mine = plugin(t, read, "-w", "-fsanitize=address")
    env = {"LD_PRELOAD": runtime, "ASAN_OPTIONS": "symbolize=0"}
    scenarios = [t.scenario(f"{n}.scenario", f"cluster 3\nelect {n}\n") for n in ("n1", "n2")]
    shown = t.wavetank("run", *mine, *scenarios, env=env)
    shown.expect(1, out=["1 passed, 1 failed", "heap-use-after-free"], not_err="LeakSanitizer")
