"""The verdict and the reason leave the program before the repairs do."""

import socket
import subprocess

import pytest
from harness import PROGRAM

STUCK = 'cluster 3\nelect n1\nisolate n1\npropose n1 "add 1"\nsettle\nexpect n1 commit 2\n'


def writes(t, *args):
    """Standard output, in the pieces in which it was written, up to the counts."""
    ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    command = [PROGRAM, "run", *args]
    with ours, subprocess.Popen(command, stdout=theirs, cwd=t.path("."), env=t.environment()):
        theirs.close()
        return [piece.decode() for piece in iter(lambda: ours.recv(1 << 16), b"")][:-1]


@pytest.mark.parametrize("options", [(), ("--seeds", "1..3"), ("--verbose",)])
def test_the_reason_is_written_before_the_repairs(t, options):
    first, *rest = writes(t, t.write("a.scenario", STUCK), *options)
    assert first.startswith("failed ") and "is durable only on n1" in first
    assert "would make it hold" not in first
    assert rest[0].startswith("\nWhat would make it hold\n")


def test_the_text_is_the_same_for_any_number_of_jobs(t):
    for name in "abc":
        t.write(f"all/{name}.scenario", STUCK)
    t.write("all/bb.scenario", "with who n1 n2 n3\n" + STUCK.replace("late n1", "late $who"))
    one, four = ("".join(writes(t, "all", jobs)) for jobs in ("-j1", "-j4"))
    assert one == four
    assert one.count("What would make it hold") == one.count("error: ") == 4
