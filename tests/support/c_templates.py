"""Builds plug-ins from the C template, with changes that plant a bug."""

import shutil
import subprocess

import pytest
from harness import ROOT, check
from template_edits import TEMPLATES, edited

ON_APPEND = "    const uint64_t agreed"
ON_ANSWER = "    send(r, (raft_message){.type = RAFT_APPENDED"
ON_VOTE = "    const uint64_t last_term"
ON_REPLY = "    if (m->yes && m->index > r->match"
TEMPLATE = TEMPLATES / "c"
RESTORE = "r->io->restore(r->program, &r->snapshot);"


def plugin(t, name, flags="-g -O2", file="raft.c", **changes):
    """The C template.  Each change is a line's beginning and the text to put before it."""
    needs_compiler()
    t.wavetank("new", "--engine", "c", name).expect(0)
    text = t.read(f"{name}/{file}")
    for before, addition in changes.values():
        check(before in text, before)
        text = text.replace(before, f"{addition} {before}", 1)
    t.write(f"{name}/{file}", text)
    shell(t, name, f"make -s CFLAGS='{flags}'")
    return f"{name}/{name}.so"


def replaced_plugin(t, name, changes=None):
    if not shutil.which("cc"):
        pytest.skip("cc is not installed")
    texts = {file: (TEMPLATE / file).read_text() for file in ("raft.c", "my_raft.c")}
    for old, new in (changes or {}).items():
        (file,) = (file for file, text in texts.items() if old in text)
        texts[file] = texts[file].replace(old, new)
    sources = [t.write(f"{name}/{file}", text) for file, text in texts.items()]
    flags = ["-shared", "-fPIC", f"-I{ROOT}", f"-I{TEMPLATE}", "-o", f"{name}.so"]
    subprocess.run(["cc", *flags, *sources], cwd=t.folder, check=True)
    return f"./{name}.so"


def shell(t, folder, command):
    done = subprocess.run(command, shell=True, cwd=t.path(folder), capture_output=True, text=True,
                          env=t.environment(), check=False)
    check(done.returncode == 0, f"$ {command}\n{done.stdout}{done.stderr}")
    return done.stdout


def needs_compiler():
    if not shutil.which("cc") or not shutil.which("make"):
        pytest.skip("cc and make are not both installed")


def build_plugin(t, name, old="", new=""):
    """A plug-in of the starting point for C, in which something is other than it should be."""
    needs_compiler()
    t.wavetank("new", "--engine", "c", name).expect(0)
    found = False
    for file in (f"{name}.c", "raft.c"):
        text = t.read(f"{name}/{file}")
        found = found or old in text
        t.write(f"{name}/{file}", text.replace(old, new, 1) if old else text)
    check(found, f"{old!r} stands nowhere")
    shell(t, name, "make CFLAGS=")
    return f"{name}/{name}.so"


def c_engine(t, *edits, flags=()):
    edited(t, {name: TEMPLATES / "c" / name for name in ("my_raft.c", "raft.c", "raft.h")}, edits)
    compiler = ["cc", "-g", "-w", "-shared", "-fPIC", f"-I{ROOT}", *flags]
    subprocess.run([*compiler, "-o", "mine.so", "my_raft.c", "raft.c"], cwd=t.folder, check=True)
    return "./mine.so"
