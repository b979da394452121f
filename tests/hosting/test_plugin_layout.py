"""A plug-in with a longer sim_engine loads, and one with another struct layout is refused."""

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
def test_the_interface_grows_at_its_end(t):
    run_with_header(t, "sim/engine.h", "} sim_engine;",
                    "void (*later)(void); } sim_engine;").expect(0, out="1 passed")
    t.scenario("y.scenario", "cluster 3\nelect n1\ndemote n2\n")
    t.wavetank("run", "--engine", "./x.so", "y.scenario").expect(
        0, out="cannot make a voter a learner")


@pytest.mark.slow
@pytest.mark.long
def test_another_layout_is_refused(t):
    changes = [("sim/engine.h", f"}} {name};", f"uint64_t more; }} {name};")
               for name in ("sim_message", "sim_durable", "sim_message_type")]
    changes += [("sim/types.h", "} sim_entry;", "uint64_t more; } sim_entry;"),
                ("sim/types.h", "uint64_t index, term;", "uint64_t term, index;"),
                ("sim/engine.h", "    SIM_DO_DISARM,", "SIM_DO_MORE, SIM_DO_DISARM,"),
                ("sim/engine.h", "void (*start)", "void (*more)(void); void (*start)")]
    for change in changes:
        run_with_header(t, *change).expect(2, err="another version of the interface",
                                           not_out="violated")
