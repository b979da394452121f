"""Checks that files and commands written for a released state still work.

    released.py [PART_OF_A_TEST_NAME...]

frozen/RELEASE/commands.txt holds one test per paragraph: a title, then shell commands that
must each exit with 0.  They run in a copy of that folder.  The release itself wrote the traces,
findings, shard records, JSON, .out files and engine folders; only absolute paths were replaced.
Never edit a frozen file to make a test pass.

A line `needs TOOL…` skips the test if a tool is missing.  FUNCTIONS defines two more commands.

To validate a new frozen file, set ROOT to a checkout of the release and WAVETANK to its program.
"""

import os
import shutil
import subprocess
import sys
from pathlib import Path

from harness import PROGRAM, ROOT, Skipped, check, main, test

HERE = Path(__file__).resolve().parent
BUILD = Path(PROGRAM).parent
COMPILER = os.environ.get("COMPILER", "cc")
VARIABLES = {
    "PATH": f"{BUILD}{os.pathsep}{os.environ['PATH']}",
    "ROOT": ROOT,
    "CC": f"{COMPILER} -std=c17 -Wall -Wextra -Werror -no-pie -I../root",
    "PLUGIN_CC": f"{COMPILER} -std=c17 -shared -fPIC",
    "PYTHON": sys.executable,
    "JSON_CONTAINS": str(HERE / "json_contains.py"),
    "CARGO_PROFILE_RELEASE_OPT_LEVEL": "0",
}
FUNCTIONS = """
exits() { local wanted=$1; shift; "$@"; test $? = "$wanted"; }
json_contains() { "$PYTHON" "$JSON_CONTAINS" "$@"; }
"""


def require(tools):
    for tool in tools:
        if not shutil.which(tool):
            raise Skipped(f"{tool} is not installed")


def add_test(release, title, *commands):
    def run(t):
        os.symlink(ROOT, t.path("root"))
        os.symlink(BUILD, t.path("build"))
        folder = shutil.copytree(release, t.path("work"))
        for command in commands:
            if command.startswith("needs "):
                require(command.split()[1:])
                continue
            done = subprocess.run(
                ["bash", "-o", "pipefail", "-c", FUNCTIONS + command],
                cwd=folder,
                env=t.environment(**VARIABLES),
                stdin=subprocess.DEVNULL,
                capture_output=True,
                text=True,
                check=False,
            )
            check(done.returncode == 0, f"$ {command}\n{done.stdout}{done.stderr}")

    run.__name__ = f"{release.name}: {title.removeprefix('# ')}"
    test(run)


for frozen in sorted((HERE / "frozen").iterdir()):
    for paragraph in (frozen / "commands.txt").read_text(encoding="utf-8").split("\n\n"):
        add_test(frozen, *paragraph.splitlines())
main()
