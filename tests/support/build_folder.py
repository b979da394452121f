"""The build that the tests run against.

$WAVETANK names the program; `meson test` sets it.  Without it, the tests take the program that was
linked last in any folder build*/ of the checkout.  After `ninja -C build-work wavetank`, that is
build-work/wavetank.  A fixed default such as build/wavetank would silently test an old program.
"""

import fcntl
import functools
import json
import os
import subprocess
from pathlib import Path

ROOT = os.environ.get("ROOT") or str(Path(__file__).resolve().parents[2])


def newest_program():
    programs = [path for path in Path(ROOT).glob("build*/wavetank") if path.is_file()]
    return max(programs, key=os.path.getmtime, default=Path(ROOT, "build/wavetank"))


NAMED_PROGRAM = os.environ.get("WAVETANK")
PROGRAM = os.path.abspath(NAMED_PROGRAM or newest_program())
BUILD = Path(PROGRAM).parent


@functools.cache
def introspection(name):
    """What Meson says about the build, such as its "targets" or "compilers"."""
    return json.loads((BUILD / f"meson-info/intro-{name}.json").read_text("utf-8"))


def option(name):
    return next(row["value"] for row in introspection("buildoptions") if row["name"] == name)


def compiler():
    program = next(row for row in introspection("targets") if row["id"] == "wavetank@exe")
    return program["target_sources"][0]["compiler"]


def sanitizers():
    """Such as "address,undefined", or empty.  Since Meson 1.8, the option is a list."""
    value = option("b_sanitize") if (BUILD / "meson-info").exists() else ""
    return (value if isinstance(value, str) else ",".join(value)).replace("none", "")


def link_flags():
    """A program that links this build's libraries needs the same instrumentation."""
    words = [*option("c_link_args"), *["--coverage"] * option("b_coverage")]
    return words + ["-fsanitize=" + sanitizers()] * bool(sanitizers())


def has_planted_bugs():
    """An installed program has no build folder, and always has them."""
    return not (BUILD / "meson-info").exists() or "-DRAFT_PLANTED_BUGS=0" not in option("c_args")


def has_target(path):
    return any(str(BUILD.resolve() / path) in row["filename"] for row in introspection("targets"))


@functools.cache
def built(path):
    """The full path of another file of the build, such as "tests/text_widths".

    `meson test` has built them all.  A developer may have built only the program, so ninja is
    asked here, by one process at a time."""
    if not (NAMED_PROGRAM and (BUILD / path).exists()):
        with open(BUILD / "meson-info/intro-tests.json", "rb") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            subprocess.run(["ninja", "--quiet", "-C", BUILD, path], check=True)
    return str(BUILD / path)
