"""program_help.py - the program's subcommands and options, as its help lists them.

A test that takes its rows from here also meets a subcommand or an option that is added later.
"""

import functools
import re
import subprocess
from typing import NamedTuple

from build_folder import PROGRAM


class Option(NamedTuple):
    name: str  # "--out"
    value: str  # "DIR", or "" for a switch
    help: str


def _output(*arguments: str) -> str:
    return subprocess.run([PROGRAM, *arguments], capture_output=True, text=True, check=True).stdout


@functools.cache
def subcommands() -> list[str]:
    return re.findall(r"^  ([a-z]+)  +\S", _output("--help"), re.M)


@functools.cache
def options(subcommand: str) -> list[Option]:
    rows = re.findall(
        r"^  (?:-\w,|   ) (--[a-z-]+)(?: ([A-Z]\S*))?(.*(?:\n {24}.*)*)",
        _output(subcommand, "--help"),
        re.M,
    )
    return [Option(name, value, " ".join(text.split())) for name, value, text in rows]
