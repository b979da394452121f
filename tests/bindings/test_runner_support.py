"""What the program itself does for the bindings' test runners."""

import os
import socket
import subprocess
from pathlib import Path

import pytest
from harness import PROGRAM, seed_that_finds

pytestmark = pytest.mark.usefixtures("planted_bugs")


@pytest.mark.slow
@pytest.mark.long
def test_a_search_replaces_no_file_of_known(t):
    """The stored finding is unedited and passes, and has the name that the new one would get."""
    t.write("long.scenario", 'scenario "Fails"\ncluster 3\nbug vote_twice\n'
                             "timeout n1\ntimeout n2\nsettle\n")
    bug = "commit_regresses"
    search = ("fuzz", "--bug", bug, "--seeds", seed_that_finds(t, bug))
    t.wavetank(*search).expect(1)
    (usual,) = Path(t.path("found")).iterdir()
    t.wavetank("shrink", "--found", "other", "long.scenario").expect(1)
    stored = Path(t.path("other/long-shrunk.scenario")).replace(usual).read_text("utf-8")
    t.wavetank(*search, "--known", t.path("found")).expect(
        1, out=f"{usual.stem}.2.scenario", err="which is a file of --known")
    assert usual.read_text("utf-8") == stored
    t.wavetank(*search, "--known", "found").expect(0, out="1 known")
    assert len([*usual.parent.iterdir()]) == 2
    t.wavetank(*search).expect(1, out=f"{usual.stem}.2.scenario", err="has another failing run")
    assert usual.read_text("utf-8") == stored, "without --known, an earlier finding stays too"
    assert len([*usual.parent.iterdir()]) == 2


@pytest.mark.parametrize("kind", ["pipe", "socket"])
def test_a_search_ends_with_the_reader_of_all_its_output(t, kind):
    reader, writer = os.pipe() if kind == "pipe" else (end.detach() for end in socket.socketpair())
    words = [PROGRAM, "fuzz", "--bug", "vote_twice", "--jobs=1", "--shard=1/1", "--for", "1h"]
    with subprocess.Popen(words, cwd=t.folder, stdout=writer, stderr=writer) as search:
        try:
            os.close(writer)
            assert os.read(reader, 1), "a shard announces its first finding"
            os.close(reader)
            search.wait(timeout=120)
        finally:
            search.kill()
    t.wavetank("run", "--no-trace", "--bug", "vote_twice", "found").expect(1)


def test_a_search_goes_on_if_its_streams_are_separate(t):
    """So it is after ssh has lost its connection."""
    words = [PROGRAM, "fuzz", "--seeds", "1..5", "--shard=1/1"]
    with subprocess.Popen(words, cwd=t.folder, stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE) as search:
        search.stdout.close()
        search.stderr.close()
    t.wavetank("fuzz", "--merge", "found").expect(0, out="5 runs", not_out="missing shard")


def test_each_input_of_a_run_is_logged(t):
    t.write("lib/inner.inc", "define lead\n  elect n1\nend\n")
    t.write("lib/outer.inc", 'include "inner.inc"\n')
    t.scenario("mine/a.scenario", 'include "../lib/outer.inc"\ncluster 1\nlead\n')
    t.scenario("b.scenario", 'include "absent.inc"\ncluster 1\n')
    env = {"WAVETANK_INPUT_LOG": t.write("inputs", "")}
    t.wavetank("run", "--no-trace", "mine", "b.scenario", env=env).expect(2, out="1 passed")
    assert {*t.read("inputs").split("\0")} == {
        "mine/a.scenario", "lib/outer.inc", "lib/inner.inc", "b.scenario", "absent.inc", ""}
    t.wavetank("run", "--no-trace", "mine", env={"WAVETANK_INPUT_LOG": "nowhere"}).expect(
        4, err="cannot append to nowhere")
