"""What docs/extending.md says of adding a command and a condition works as it stands there.

    additions.py write PAGE FILE COPY [FILE COPY…]   copies files with what the page adds to them
    additions.py try WAVETANK PAGE                   runs the examples of what was added
"""
import os
import re
import subprocess
import sys
import tempfile

TABLE = "/* ---- the table"
END = "    {0},\n"


def additions(page):
    """Path, functions and row of the sections "Add a command" and "Add a condition"."""
    with open(page, encoding="utf-8") as f:
        sections = re.findall(r"^## Add a co.*?(?=^## )", f.read(), re.M | re.S)
    for section in sections:
        path = re.search(r"`(scenarios/lang/\w+/\w+\.c)`", section).group(1)
        functions, row = re.findall(r"```c\n(.*?)```", section, re.S)
        yield path, functions, row


def write(page, pairs):
    added = {path: (functions, row) for path, functions, row in additions(page)}
    for source, copy in zip(pairs[::2], pairs[1::2]):
        functions, row = next(text for path, text in added.items() if source.endswith(path))
        with open(source, encoding="utf-8") as f:
            before, table = f.read().split(TABLE)
        rows, end, rest = table.rpartition(END)
        with open(copy, "w", encoding="utf-8") as f:
            f.write(before + functions + "\n" + TABLE + rows + row + end + rest)


def passes(wavetank, name, folder):
    """Whether help knows the name, and its example is a scenario that passes."""
    told = subprocess.run([wavetank, "help", name], capture_output=True, text=True, check=False)
    example = told.stdout.partition("For example:\n\n")[2]
    path = os.path.join(folder, name + ".scenario")
    with open(path, "w", encoding="utf-8") as f:
        f.write(example)
    ran = subprocess.run([wavetank, "run", "--out", folder, path], capture_output=True, text=True,
                         check=False)
    for line in (told.stderr + ran.stdout + ran.stderr).splitlines():
        print("#", line)
    return name in example and ran.returncode == 0


def main():
    if sys.argv[1] == "write":
        write(sys.argv[2], sys.argv[3:])
        return 0
    names = [re.search(r'\.name = "(\w+)"', row).group(1) for _, _, row in additions(sys.argv[3])]
    bad = len(names) != 2
    print(f"1..{len(names)}")
    with tempfile.TemporaryDirectory() as folder:
        for i, name in enumerate(names, 1):
            well = passes(sys.argv[2], name, folder)
            bad |= not well
            print(f"{'ok' if well else 'not ok'} {i} - {name}, as the page adds it")
    return bad


if __name__ == "__main__":
    sys.exit(main())
