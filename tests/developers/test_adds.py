"""What docs/extending.md says of adding a subcommand and an export works as it stands.

Each block of the page follows the name of its file: a whole new file, or lines that are added to
one that there is.  What they change is compiled as the program was, and linked with the rest of it.
"""
import os
import re
import shlex
import subprocess

from build_folder import BUILD, ROOT

SCENARIO = 'scenario "x"\ncluster 3\nelect n1\nelect n2\n'


def read(path):
    with open(os.path.join(ROOT, path), encoding="utf-8") as f:
        return f.read()


def write(folder, path, text):
    path = os.path.join(folder, path)
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w", encoding="utf-8") as f:
        f.write(text)


def changed(path, block):
    """The file with the added lines beside those that the block shows with them."""
    lines = block.splitlines(keepends=True)
    before = "".join(line[1:] for line in lines if line[0] == " ")
    text = read(path)
    assert text.count(before) == 1, f"{path} does not have this once:\n{before}"
    return text.replace(before, "".join(line[1:] for line in lines))


def steps():
    page = read("docs/extending.md")
    page = page[page.index("## Add a subcommand"):page.index("## Add a planted bug")]
    for before, kind, block in re.findall(r"(.*?)```(c|diff)\n(.*?)```", page, re.S):
        path = re.findall(r"`([\w/]+\.[\w.]+)`", before)[-1]
        yield path, block if kind == "c" else changed(path, block)


def run(*command, cwd):
    done = subprocess.run(command, cwd=cwd, capture_output=True, text=True, check=False)
    assert done.returncode == 0, f"{shlex.join(command)}\n{done.stdout}{done.stderr}"
    return done.stdout


def commands():
    """How the program's files are compiled, by their place in the tree, and how it is linked."""
    lines = run("ninja", "-t", "commands", "wavetank", cwd=BUILD).splitlines()
    compiled = {}
    for words in map(shlex.split, lines):
        if "-c" in words:
            source = os.path.realpath(os.path.join(BUILD, words[words.index("-c") + 1]))
            compiled[os.path.relpath(source, ROOT)] = words
    return compiled, shlex.split(lines[-1])


def without_lto(words):
    return [word for word in words if not word.startswith("-flto")] + ["-fno-lto"]


def build(folder, files):
    compiled, link = commands()
    for path in (path for path in files if path.endswith(".c")):
        neighbour = {"tools": "tools/cmd_new.c", "traces/export": "traces/export/csv.c"}
        words = without_lto(compiled.get(path) or compiled[neighbour[os.path.dirname(path)]])
        old, new = words[words.index("-o") + 1], os.path.join(folder, path + ".o")
        words[words.index("-o") + 1] = new
        words[words.index("-c") + 1] = os.path.join(folder, path)
        first = next(i for i, word in enumerate(words) if word.startswith("-I"))
        words.insert(first, "-I" + folder)  # what the page changes comes before what there is
        run(*words, cwd=BUILD)
        if path in compiled:
            link[link.index(old)] = new
        else:
            link.insert(link.index("-o") + 2, new)
    link = without_lto(link)
    link[link.index("-o") + 1] = os.path.join(folder, "wavetank")
    run(*link, cwd=BUILD)


def test_a_subcommand_and_an_export_are_added_as_the_page_says(t):
    folder = t.folder
    files = dict(steps())
    for path, text in files.items():
        write(folder, path, text)
        room, name = path.split("/", 1)
        assert (os.path.exists(os.path.join(ROOT, path)) or
                f"'{name}'" in files[room + "/meson.build"]), f"nobody builds {path}"
    build(folder, files)
    write(folder, "scenarios/a.scenario", SCENARIO)
    program = os.path.join(folder, "wavetank")
    for _ in range(2):
        run(program, "run", "--leaders", "scenarios", cwd=folder)
    with open(os.path.join(folder, "out/leaders/a.txt"), encoding="utf-8") as f:
        leaders = [line.split()[1] for line in f]
    assert leaders == ["leader", "n1", "n2"], leaders
    count = run(program, "count", "--kind", "section", "out/json/a.trace.jsonl", cwd=folder)
    assert count == "1\n", count
    assert "count the events" in run(program, "help", cwd=folder)
