"""Builds and calls the shared library that relays the protocol to a program."""

import os
import shlex
import subprocess
import sys

import pytest
from harness import ROOT

TEMPLATE = shlex.join([sys.executable, "-B", f"{ROOT}/sim/engines/new/python/main.py"])
LIBRARY = "./relay.so"
RARE = '"type":"RequestVoteReply"'


def build(t):
    if not os.path.exists("/proc/self/cmdline"):
        pytest.skip("the test library reads /proc")
    source = f"{ROOT}/tests/engines/relay_library.c"
    flags = ["-shared", "-fPIC", "-D_GNU_SOURCE"]
    subprocess.run(["cc", *flags, "-o", t.path(LIBRARY), source], check=True)


def call(t, *args, fault="", at=RARE):
    return t.wavetank(*args, env={"RELAY_ENGINE": TEMPLATE, "RELAY_FAULT": fault, "RELAY_AT": at})
