"""layers.py - includes point down only (docs/CONTRIBUTING.md, "Layout").

Reads every #include of the tree and says which ones point up, sideways, or at what a floor
must not know.  A second test plants bad includes in a copy and expects each to be found.
"""
import os
import re
import shutil

import pytest
from harness import ROOT, check_none

# What every room of sim/ speaks of: the files beside the rooms, and the events.
DATA = ["sim", "sim/base", "sim/event/event.", "sim/event/words."]
# The state of a cluster, and what all that happens in it goes through.
CLUSTER = DATA + ["sim/sim.", "sim/devices", "sim/cluster.", "sim/choose.", "sim/checker", "sim/event"]

# Each floor, a folder or the files of one name, and what it may include besides itself and
# the standard headers.
BELOW = {
    "raft": [],
    "sim/base": [],
    "sim": ["sim/base"],
    "sim/event/words.": ["sim"],
    "sim/event/event.": ["sim", "sim/base", "sim/event/words."],
    "sim/app": ["sim", "sim/base"],
    "sim/engines": ["raft", "sim", "sim/base"],
    "sim/os": ["sim/base"],
    "sim/engines/outside": DATA + ["sim/sim.", "sim/os"],
    "sim/devices": ["sim", "sim/base"],
    "sim/note.": DATA,
    "sim/sim.": DATA + ["sim/note."],
    "sim/accepted_loss.": DATA + ["sim/sim."],
    "sim/going_on.": DATA + ["sim/sim."],
    "sim/effects.": DATA + ["sim/sim."],
    "sim/reactions.": DATA + ["sim/sim."],
    "sim/node_status.": DATA + ["sim/sim."],
    "sim/outstanding.": DATA + ["sim/sim."],
    "sim/load.": DATA + ["sim/sim."],
    "sim/service.": DATA + ["sim/sim."],
    "sim/measures.": DATA + ["sim/sim.", "sim/service."],
    "sim/checker": DATA + ["sim/sim."],
    "sim/hiding.": DATA,
    "sim/cluster.": DATA + ["sim/sim.", "sim/devices", "sim/hiding."],
    "sim/choose.": DATA + ["sim/cluster."],
    "sim/event": CLUSTER,
    "sim/node": CLUSTER + ["sim/accepted_loss.", "sim/reactions."],
    "sim/node/sessions.": CLUSTER + ["sim/node", "raft"], # the table of sessions is the core's
    "sim/client": CLUSTER + ["sim/node", "sim/load.", "sim/measures.", "sim/service."],
    "sim/control": CLUSTER + ["sim/node", "sim/client", "sim/measures.", "sim/outstanding.",
                              "sim/going_on.", "sim/effects.", "sim/reactions.", "sim/node_status."],
    "features": ["sim/base"],
    "scenarios": ["sim", "sim/base"],
    "traces": ["sim", "sim/base"],
    "scenarios/run": ["scenarios", "sim", "sim/base", "traces"],
    "scenarios/search": ["scenarios/run", "scenarios", "sim", "sim/base", "traces"],
    "tools": ["features", "scenarios/search", "scenarios/run", "scenarios", "sim", "sim/base", "traces"],
}
STANDARD = {
    "assert.h", "ctype.h", "errno.h", "inttypes.h", "limits.h", "stdalign.h", "stdarg.h",
    "stdatomic.h", "stdbool.h", "stddef.h", "stdint.h", "stdio.h", "stdlib.h", "string.h",
}
# What the floors below tools/ must not touch: files, clocks, processes.
FORBIDDEN_BELOW_TOOLS = {
    "time.h", "unistd.h", "fcntl.h", "dirent.h", "pthread.h", "signal.h", "sys/stat.h",
    "sys/time.h", "sys/types.h",
}
JSON_FLOORS = {"traces", "tools", "sim/engines/outside"}
# What starts programs or loads them, too.
SYSTEM_FLOORS = {"tools", "sim/os", "sim/engines/outside"}


# The checker's tables are plain data, which the option `waive` names.
TABLES = tuple(f"sim/checker/{name}." for name in ("invariants", "rules", "step_rules", "waivers"))


def floor_of(path):
    if path.startswith(TABLES):
        return "sim"
    best = None
    for floor in BELOW:
        inside = path.startswith(floor if floor.endswith(".") else floor + "/")
        if inside and (best is None or len(floor) > len(best)):
            best = floor
    return best


def includes(root):
    for floor in ("raft", "sim", "features", "scenarios", "traces", "tools"):
        for folder, folders, files in os.walk(os.path.join(root, floor)):
            # A starting point (sim/engines/new) is code of whoever begins with it.
            folders[:] = [f for f in folders if f not in ("test", "new")]
            for name in files:
                if not name.endswith((".c", ".h")):
                    continue
                path = os.path.relpath(os.path.join(folder, name), root)
                with open(os.path.join(root, path), encoding="utf-8") as f:
                    for number, line in enumerate(f, 1):
                        found = re.match(r'\s*#\s*include\s*([<"])([^>"]+)[>"]', line)
                        if found:
                            yield path, number, found.group(1), found.group(2)


def wrong(path, bracket, header):
    floor = floor_of(path)
    if bracket == "<":
        if header.startswith("jansson") and floor not in JSON_FLOORS:
            return "JSON lives in traces/ and tools/ only"
        if floor == "raft" and header not in STANDARD:
            return "raft/ includes standard headers only"
        if floor not in SYSTEM_FLOORS and header in FORBIDDEN_BELOW_TOOLS:
            return "no files, clocks or processes below tools/"
        return None
    if header == "raft/raft.h" and floor.startswith("sim") and floor != "sim/engines":
        return "only an engine may know raft.h"
    target = floor_of(header)
    if target is None:
        return "includes are written from the root of the tree"
    if floor.split("/")[0] != "sim" and target.startswith("sim/") and target != "sim/base":
        target = "sim" # its rooms are one floor for those above
    if target != floor and target not in BELOW[floor]:
        return f"{floor}/ must not know {target}/"
    return None


def problems(root):
    found = []
    for path, number, bracket, header in includes(root):
        why = wrong(path, bracket, header)
        if why:
            found.append(f"{path}:{number}: {header}: {why}")
    return found


def sections(header):
    """Functions of a header whose sections are files, each with the place of its file."""
    place, files = {}, []
    with open(header, encoding="utf-8") as f:
        for line in f:
            begins = re.match(r"/\* ---- (\w+\.c) ", line)
            if begins:
                files.append(begins.group(1))
            elif files and not line.startswith((" ", "/*")):
                place.update((name, len(files)) for name in re.findall(r"\b(sim_\w+)\(", line))
    return place, files


def circles(root, folder="sim/node", header="node.h"):
    """Each file of a room uses only those whose sections stand above its own."""
    found = []
    place, files = sections(os.path.join(root, folder, header))
    for i, name in enumerate(files):
        path = os.path.join(folder, name)
        if not os.path.exists(os.path.join(root, path)):
            continue
        with open(os.path.join(root, path), encoding="utf-8") as f:
            for number, line in enumerate(f, 1):
                found += [f"{path}:{number}: {used}() stands below it in {header}"
                          for used in re.findall(r"\b(sim_\w+)\(", line)
                          if place.get(used, 0) > i + 1]
    return found


PLANTED = [
    ("raft/planted.c", '#include "sim/sim.h"', "raft/ must not know sim/"),
    ("raft/planted.c", "#include <unistd.h>", "standard headers only"),
    ("sim/planted.c", '#include "traces/trace.h"', "sim/ must not know traces/"),
    ("sim/planted.c", '#include "raft/raft.h"', "only an engine"),
    ("sim/base/planted.h", '#include "sim/sim.h"', "sim/base/ must not know sim/"),
    ("sim/devices/planted.c", '#include "sim/cluster.h"', "sim/devices/ must not know"),
    ("sim/checker/planted.c", '#include "sim/cluster.h"', "sim/checker/ must not know"),
    ("sim/node/planted.c", '#include "sim/client/client.h"', "sim/node/ must not know"),
    ("traces/planted.c", '#include "scenarios/lang/scenario.h"', "must not know scenarios/"),
    ("traces/planted.c", '#include "raft/raft.h"', "traces/ must not know raft/"),
    ("scenarios/lang/planted.c", '#include "traces/trace.h"', "must not know traces/"),
    ("scenarios/lang/planted.c", "#include <jansson.h>", "JSON lives in"),
    ("scenarios/run/planted.c", "#include <unistd.h>", "no files, clocks"),
    ("scenarios/run/planted.c", "#include <jansson.h>", "JSON lives in"),
    ("scenarios/run/planted.c", '#include "tools/wavetank/cli/cmd.h"', "scenarios/run/ must not know tools/"),
    ("traces/planted.c", '#include "scenarios/run/run.h"', "traces/ must not know scenarios/run/"),
    ("features/planted.c", "#include <time.h>", "no files, clocks"),
    ("tools/planted.c", '#include "raft/raft.h"', "tools/ must not know raft/"),
    ("tools/planted.c", '#include "cmd.h"', "from the root"),
]


@pytest.mark.slow
def test_includes_point_down():
    assert len({path for path, *_ in includes(ROOT)}) > 20
    check_none(problems(ROOT))


@pytest.mark.parametrize(("path", "line", "why"), PLANTED)
def test_a_planted_include_is_found(t, path, line, why):
    t.write(path, line + "\n")
    found = problems(t.folder)
    assert len(found) == 1 and why in found[0]


def test_no_circle_among_the_files_of_sim_node():
    check_none(circles(ROOT))


def test_a_planted_circle_is_found(t):
    t.write("sim/node/storage.c", "    sim_input_start(t, n, 0);\n")
    shutil.copy(os.path.join(ROOT, "sim/node/node.h"), t.path("sim/node"))
    assert len(circles(t.folder)) == 1
