"""circles.py - the files of a folder use each other in one direction only.

Reads from each library which file defines what, and which file uses it, and says which files use
each other in a circle.
"""
import re
import shutil
import subprocess

import pytest
from build_folder import introspection
from harness import check_none


def uses(library):
    """For each file of the library the other files of it that it uses."""
    listed = subprocess.run(["nm", "-A", library], capture_output=True, text=True, check=True).stdout
    defined, wanted = {}, {}
    for line in listed.splitlines():
        found = re.search(r"([^:/]+)\.o:\s*[0-9a-f]* ([A-Za-z]) (\S+)$", line)
        if not found:
            continue
        file, kind, symbol = found.groups()
        wanted.setdefault(file, set())
        if kind == "U":
            wanted[file].add(symbol)
        elif kind.isupper():
            defined[symbol] = file
    return {file: {defined[s] for s in symbols if s in defined} - {file}
            for file, symbols in wanted.items()}


def circles(graph):
    """What is left when files that use no other, or that no other uses, are taken away."""
    left = {file: set(used) for file, used in graph.items()}
    while True:
        used = set().union(*left.values()) if left else set()
        ends = {file for file in left if not left[file] or file not in used}
        if not ends:
            return sorted(left)
        left = {file: others - ends for file, others in left.items() if file not in ends}


@pytest.mark.parametrize("name", ["scenario", "sim", "trace_data"])
def test_no_circle_among_the_files_of(name):
    if not shutil.which("nm"):
        pytest.skip("nm is not installed")
    libraries = {target["name"]: target["filename"][0] for target in introspection("targets")
                 if target["type"] == "static library"}
    # A release build joins the files of libsim.a into one, and keeps them apart in libsim_files.a.
    graph = uses(libraries.get(name + "_files") or libraries[name])
    # libsim.a also has a copy of the core, which is no part of that folder.
    graph = {file: used for file, used in graph.items() if not file.startswith("raft_")}
    assert sum(map(len, graph.values())) > len(graph)
    found = circles(graph)
    check_none(f"{file} uses {' '.join(sorted(graph[file] & set(found)))}" for file in found)
