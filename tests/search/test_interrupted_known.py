"""What an interrupt means while a file of --known runs."""

import json
import os
import signal
import subprocess

import pytest
from c_templates import plugin
from fuzz_findings import fuzz
from harness import PROGRAM

pytestmark = pytest.mark.slow

FLAW = "    r->role = RAFT_LEADER;", "r->commit = 99;"
# No random run has so many nodes.  Opening the pipe tells the test that the file runs.
HANGS = "    r->id = id;", 'if (n == 12) fclose(fopen("running", "w")), pause();'
INCLUDES = "#include <stdlib.h>", "#include <stdio.h>\n#include <unistd.h>\n"
SEARCH = "--seeds=1..1", "-j1"


@pytest.fixture
def engine(t):
    return "--engine", plugin(t, "mine", "-g", flaw=FLAW, hangs=HANGS, includes=INCLUDES)


def interrupt(t, *words):
    """Returns the exit code and both streams."""
    os.mkfifo(t.path("running"))
    command = PROGRAM, "fuzz", *SEARCH, "--json", "--known=known", *words
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
    with subprocess.Popen(command, cwd=t.folder, env=t.environment(), **pipes) as search:
        t.read("running")
        search.send_signal(signal.SIGINT)
        out, err = search.communicate()
    return search.returncode, out, err


def test_an_interrupt_before_the_search_names_the_file_that_runs(t, engine):
    t.scenario("known/a.scenario", "cluster 1\n")
    t.scenario("known/b.scenario", "cluster 12\n")
    code, out, err = interrupt(t, *engine)
    assert code == 130 and '"result":"interrupted"' in out
    assert "interrupted in the first run of known/b.scenario; nothing was written" in err


def test_a_late_file_that_is_interrupted_hides_the_cause_that_it_records(t, engine):
    (finding,), _ = fuzz(t, *engine, *SEARCH, "--found=first")
    t.scenario("known/a.scenario", f"cluster 12\n# Cause for --known: {finding['cause']}\n")
    code, out, _ = interrupt(t, *engine, "--for=1us")
    hidden = json.loads(out.splitlines()[0])
    assert code == 130 and hidden["known"] and hidden["file"] == "known/a.scenario"
