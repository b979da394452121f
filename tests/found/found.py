"""found.py - which unit tests there are, so that nobody has to keep a list of them.

    found.py PATTERN      the names of what fits and is a test, for meson, which cannot look

A test is a C file with a main()."""
import glob
import os
import re
import sys

MAIN = re.compile(r"^int main\(", re.M)


def found(pattern):
    for path in sorted(glob.glob(pattern, recursive=True)):
        with open(path, encoding="utf-8") as f:
            if MAIN.search(f.read()):
                yield path


if __name__ == "__main__":
    for path in found(sys.argv[1]):
        print(os.path.splitext(os.path.basename(path))[0])
