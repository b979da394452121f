"""harness.py - runs wavetank as a person would.

    def test_an_unknown_node_is_a_mistake(t):
        t.scenario("bad.scenario", "cluster 3\\ntimeout n7\\n")
        r = t.wavetank("run", "bad.scenario")
        r.expect(2, err="there is no node 'n7'")

`t` is a Case, from the fixture in tests/conftest.py.  build_folder.py chooses the program.
"""
import os
import re
import resource
import subprocess
import tempfile

import pytest
from build_folder import NAMED_PROGRAM, PROGRAM, ROOT, built, has_target

# Time flows, and one after the other is cut off or crashes.
ROUGH = """
cluster 3
section "One after the other is gone"
  repeat 4
    for n in n1 n2 n3
      isolate $n
      request anna "add 1"
      advance 1s
      heal
      advance 1s
      crash $n
      request anna "add 1"
      advance 1s
      restart $n
      advance 1s
    end
  end
  expect all state "24"
"""

PROGRESS_LINE = re.compile(r"^wavetank: still working after .*\n", re.M)


def check(condition, message):
    __tracebackhide__ = True  # pytest shows the caller
    if not condition:
        raise AssertionError(message)


def check_none(problems):
    """Fails with one line for each problem."""
    __tracebackhide__ = True
    lines = [str(problem) for problem in problems]
    check(not lines, "\n".join(lines))


class Result:
    """What a run of the program left: exit code, both streams, and the seconds of CPU time that
    it took, which are the same on a busy machine.  The lines that say how far a long command has
    come are not the same there, so they are in `progress` instead of `err`."""

    def __init__(self, args, code, out, err, cpu_s):
        self.args, self.code, self.cpu_s = args, code, cpu_s
        self.out, self.err = (text.replace(PROGRAM, "wavetank") for text in (out, err))
        self.progress = "".join(PROGRESS_LINE.findall(self.err))
        self.err = PROGRESS_LINE.sub("", self.err)

    def story(self):
        return (f"$ wavetank {' '.join(self.args)}\nexit code {self.code}\n--- stdout\n"
                f"{self.out[-6000:]}\n--- stderr\n{self.err[-6000:]}")

    def expect(self, code, out=None, err=None, not_out=None, not_err=None):
        """Exit code, and texts that must (or must not) be in the streams."""
        __tracebackhide__ = True

        def texts(x):
            return [] if x is None else [x] if isinstance(x, str) else x
        check(self.code == code, f"expected exit code {code}\n{self.story()}")
        for text in texts(out):
            check(text in self.out, f"expected {text!r} on stdout\n{self.story()}")
        for text in texts(err):
            check(text in self.err, f"expected {text!r} on stderr\n{self.story()}")
        for text in texts(not_out):
            check(text not in self.out, f"did not expect {text!r} on stdout\n{self.story()}")
        for text in texts(not_err):
            check(text not in self.err, f"did not expect {text!r} on stderr\n{self.story()}")
        return self


def cpu_of_children():
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


class Case:
    """One test: its folder, and what it can do there."""

    def __init__(self, folder):
        self.folder = folder

    def environment(self, **more):
        env = {k: v for k, v in os.environ.items()
               if k not in ("NO_COLOR", "WAVETANK_FEATURES", "TERM")
               and not k.startswith(("PYTEST_", "CK_"))}  # some tests run tests themselves
        env.update(WAVETANK_FEATURES=os.path.join(ROOT, "features"), LC_ALL="C.UTF-8",
                   TERM="xterm")
        env.update(more)
        return {k: v for k, v in env.items() if v is not None}

    def wavetank(self, *args, stdin="", env=None, cwd=None, limits=None, program=PROGRAM):
        if limits:  # a write that a limit cuts off would corrupt the coverage data of all tests
            env = dict(env or {}, GCOV_PREFIX=os.devnull, GCOV_ERROR_FILE=os.devnull)
        if args[:3] == ("new", "--engine", "c") and not NAMED_PROGRAM:
            built("libwavetank.a")  # the folder's tests link it
        before = cpu_of_children()
        done = subprocess.run([program, *args], cwd=cwd or self.folder, capture_output=True,
                              env=self.environment(**(env or {})), input=stdin.encode(),
                              preexec_fn=limits, check=False)
        return Result(args, done.returncode, done.stdout.decode(errors="replace"),
                      done.stderr.decode(errors="replace"), cpu_of_children() - before)

    def path(self, name):
        return os.path.join(self.folder, name)

    def write(self, name, text):
        path = self.path(name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "wb") as f:
            f.write(text.encode() if isinstance(text, str) else text)
        return name

    def read(self, name):
        with open(self.path(name), encoding="utf-8") as f:
            return f.read()

    def lines(self, name):
        return self.read(name).splitlines()

    def exists(self, name):
        return os.path.exists(self.path(name))

    def scenario(self, name, text):
        """A scenario with a title, so that a test names only what it is about."""
        return self.write(name, text if text.startswith("scenario") or "\nscenario" in text
                          else f'scenario "{name}"\n{text}')


def golden(name, text):
    """Compares with tests/golden/NAME; BLESS=1 in the environment rewrites it."""
    path = os.path.join(ROOT, "tests", "golden", name)
    if os.environ.get("BLESS"):
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as f:
            f.write(text)
        return
    with open(path, encoding="utf-8") as f:
        wanted = f.read()
    check(text == wanted, f"differs from tests/golden/{name} (`tools/regenerate golden` rewrites it):\n"
          f"--- golden\n{wanted}\n--- now\n{text}")


def version():
    """The version that the root meson.build declares."""
    with open(os.path.join(ROOT, "meson.build"), encoding="utf-8") as f:
        return re.search(r"^  version: '(.*)'", f.read(), re.M)[1]


def without_ansi(text):
    return re.sub(r"\x1b\[[0-9;?]*[A-Za-z]", "", text)


def bugs_that_can_be(t):
    page = t.wavetank("help", "language").expect(0).out
    return re.findall(r"^  (\w+) ", page.split("Bugs that can be planted")[1], re.M)


def violated(invariant):
    """As a verdict says it.  Only the thesis's own properties go without quotes."""
    is_in_thesis = invariant.istitle()
    return f"{invariant} is violated" if is_in_thesis else f'Invariant "{invariant}" violated'


def needs_bugs(t):
    if not bugs_that_can_be(t):
        pytest.skip("built without bugs that could be planted")


def seed_that_finds(t, bug):
    """A range of one seed whose random run finds the bug, such as "7..7"."""
    with tempfile.TemporaryDirectory(prefix="wavetank-") as folder:
        for seed in range(1, 500):
            seeds = f"{seed}..{seed}"
            if t.wavetank("fuzz", "--bug", bug, "--seeds", seeds, cwd=folder).code == 1:
                return seeds
    raise AssertionError(f"no seed finds {bug}")


def craft_plugin():
    if not has_target("craft.so"):
        pytest.skip("Debian's libraft-dev was not there when this was built")
    return built("craft.so")
