"""found.py - which tests there are, so that nobody has to keep a list of them.

    found.py PATTERN      the names of what fits and is a test, for meson, which cannot look
    found.py --in BUILD   a test itself: whatever is a test in the tree is one of this build

A test is a C file with a main(), or a script that calls its own or has a @test."""
import glob
import os
import re
import sys

ROOT = os.environ.get("ROOT") or os.path.abspath(os.path.join(os.path.dirname(__file__), "../.."))
MAIN = re.compile(r"^(int main\(|(sys\.exit\()?main\((at_once=\d+)?\)+$)", re.M)
CASE = re.compile(r"^@test$", re.M)


def found(pattern):
    for path in sorted(glob.glob(pattern, recursive=True)):
        with open(path, encoding="utf-8") as f:
            if MAIN.search(f.read()):
                yield path


def built(build):
    """Every path that stands in meson's account of what it builds and runs."""
    for name in ("targets", "tests"):
        with open(os.path.join(build, f"meson-info/intro-{name}.json"), encoding="utf-8") as f:
            yield from map(os.path.normpath, re.findall(r'"(/[^"]+)"', f.read()))


def texts(*patterns):
    """The files of the tree that fit, without those of build folders."""
    for pattern in patterns:
        for path in glob.glob(os.path.join(ROOT, pattern)):
            if os.path.isfile(path) and not os.path.relpath(path, ROOT).startswith("build"):
                with open(path, encoding="utf-8") as f:
                    yield path, f.read()


def report(number, title, paths, *advice):
    print(f"{'not ok' if paths else 'ok'} {number} - {title}")
    if paths:
        print("\n".join("#   " + os.path.relpath(path, ROOT) for path in sorted(paths)))
        print("\n".join("# " + line for line in advice))


def main():
    if sys.argv[1] != "--in":
        for path in found(sys.argv[1]):
            print(os.path.splitext(os.path.basename(path))[0])
        return
    files = dict(texts("*/test/*.c", "*/*/test/*.c", "*/*/*/test/*.c", "tests/*/*.py"))
    tests = {path for path, text in files.items() if MAIN.search(text) or CASE.search(text)}
    long_checks = "".join(text for _, text in texts("tests/long/*"))
    missing = {path for path in tests - set(built(sys.argv[2]))
               if os.path.basename(path).startswith("test_")
               or os.path.relpath(path, ROOT) not in long_checks}
    late = {path for path, text in files.items()
            if (call := MAIN.search(text)) and CASE.search(text, call.end())}
    print("1..2")
    report(1, f"all {len(tests)} tests of the tree are built, or run by a long check", missing,
           "Left out for want of Check (Debian: check) or of a call of main(), or because",
           f"they are new.  Then: meson setup --reconfigure {sys.argv[2]}")
    report(2, "no case is defined after the call of main()", late, "Move that call to the end.")
    sys.exit(1 if missing or late else 0)


main()
