"""A plug-in with another layout of a struct is refused, and is told to be rebuilt."""

import shutil
import subprocess
from pathlib import Path

import pytest
from harness import ROOT, check


def run_with_header(t, header, old, new):
    """Builds the starting point for C against a changed copy of one header, and runs it."""
    if not shutil.which("cc"):
        pytest.skip("cc is not installed")
    text = Path(ROOT, header).read_text()
    check(old in text, f"{header} lacks {old!r}")
    shutil.rmtree(t.path("sim"), ignore_errors=True)
    t.write(header, text.replace(old, new, 1))
    sources = Path(ROOT, "sim/engines/new/c").glob("*.c")
    subprocess.run(["cc", "-w", "-shared", "-fPIC", "-I.", "-I", ROOT, *sources, "-o", "x.so"],
                   cwd=t.folder, check=True)
    t.scenario("x.scenario", 'cluster 3\nelect n1\npropose n1 "add 1" as a\nsettle\nexpect a ok\n')
    return t.wavetank("run", "--no-trace", "--engine", "./x.so", "x.scenario")


@pytest.mark.slow
def test_a_shorter_engine_is_refused_until_it_is_rebuilt(t):
    t.wavetank("new", "--engine", "c", "mine").expect(0)
    t.scenario("x.scenario", "cluster 3\nelect n1\n")
    status = "void (*status)(void *self, char *text, size_t capacity);"
    old_header = Path(ROOT, "sim/engine.h").read_text().replace(status, "")
    t.write("old/sim/engine.h", old_header)
    t.write("mine/mine.c", t.read("mine/mine.c").replace(".status = ", "// "))
    make = ["make", "-s", "-C", t.path("mine")]
    subprocess.run([*make, "CFLAGS=-I../old"], check=True)
    refused = t.wavetank("run", "--engine", "mine/mine.so", "x.scenario")
    refused.expect(2, err=["built for another version of Wavetank", "rebuild it", "make -B"])
    subprocess.run([*make, "-B"], check=True)
    t.wavetank("run", "--engine", "mine/mine.so", "x.scenario").expect(0, out="1 passed")


@pytest.mark.slow
@pytest.mark.long
def test_another_layout_is_refused(t):
    changes = [("sim/engine.h", f"}} {name};", f"uint64_t more; }} {name};")
               for name in ("sim_message", "sim_durable", "sim_message_type")]
    changes += [("sim/types.h", "} sim_entry;", "uint64_t more; } sim_entry;"),
                ("sim/types.h", "uint64_t index, term;", "uint64_t term, index;"),
                ("sim/engine.h", "    SIM_DO_DISARM,", "SIM_DO_MORE, SIM_DO_DISARM,"),
                ("sim/engine.h", "void (*start)", "void (*more)(void); void (*start)"),
                ("sim/engine.h", "} sim_engine;", "void (*later)(void); } sim_engine;")]
    for change in changes:
        run_with_header(t, *change).expect(2, err="another version of Wavetank",
                                           not_out="violated")
