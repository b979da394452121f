"""What the scenarios of each feature reach of raft/, as a page.

    features.py BUILD PAGE

BUILD was made with gcov.  Each scenario runs alone and leaves its data in a folder of its own, so
that it is known who reached what.  The page says for each feature how much of the core the scenarios
that test it reach, for each function which features reach it, and what no scenario reaches.
"""
import collections
import concurrent.futures
import csv
import glob
import io
import json
import os
import re
import subprocess
import sys
import tempfile

BUILD, PAGE = os.path.abspath(sys.argv[1]), sys.argv[2]
PROGRAM = os.path.join(BUILD, "wavetank")
NAMED_MAX = 6  # features at a function; of more, their number is told


def exclusions(kind):
    with open("tests/coverage-exclusions.cfg", encoding="utf-8") as config:
        return [re.compile(line.split(None, 1)[1].strip()) for line in config
                if line.startswith(f"exclude-{kind}-by-pattern")]


def source(path, cache={}):
    if path not in cache:
        with open(path, encoding="utf-8") as file:
            cache[path] = file.read().splitlines()
    return cache[path]


class Reached:
    """Lines, branches and functions of raft/: those that there are, and those that were reached."""

    def __init__(self):
        self.all = {"line": set(), "branch": set(), "function": set()}
        self.hit = {"line": set(), "branch": set(), "function": set()}

    def add(self, kind, place, count):
        self.all[kind].add(place)
        if count:
            self.hit[kind].add(place)

    def merge(self, other):
        for kind in self.all:
            self.all[kind] |= other.all[kind]
            self.hit[kind] |= other.hit[kind]

    def percent(self, kind, of):
        return 100 * len(self.hit[kind]) / max(len(of.all[kind]), 1)


def read(text, without):
    reached = Reached()
    for report in text.splitlines():
        for file in json.loads(report)["files"]:
            path = os.path.relpath(os.path.join(BUILD, file["file"]))
            if not re.match(r"raft/\w+\.c$", path):
                continue
            for function in file["functions"]:
                reached.add("function", (path, function["name"]), function["execution_count"])
            for line in file["lines"]:
                text_there = source(path)[line["line_number"] - 1]
                if any(p.match(text_there) for p in without["lines"]):
                    continue
                place = (path, line["line_number"])
                reached.add("line", place, line["count"])
                for i, branch in enumerate(line["branches"]):
                    if not any(p.match(text_there) for p in without["branches"]):
                        reached.add("branch", (*place, i), branch["count"])
    return reached


def run(scenario, without):
    """One scenario, whatever comes of it: its data are complete when its processes have ended."""
    with tempfile.TemporaryDirectory(prefix="reached-") as folder:
        done = subprocess.run([PROGRAM, "run", "--quiet", "--no-trace", scenario], check=False,
                              env=dict(os.environ, GCOV_PREFIX=folder), capture_output=True)
        assert done.returncode in (0, 1, 3), done.stderr.decode()
        data = glob.glob(f"{folder}/**/libsim.a.p/raft_*.gcda", recursive=True)
        assert data, f"{scenario} left no data: was {BUILD} made with -Db_coverage=true?"
        for path in data:  # what belongs to them stands where they were compiled
            notes = path[len(folder):-len("gcda")] + "gcno"
            os.symlink(notes, path[:-len("gcda")] + "gcno")
        gcov = subprocess.run(["gcov", "--json-format", "--stdout", "--branch-probabilities", *data],
                              capture_output=True, text=True, check=True, cwd=folder)
        return read(gcov.stdout, without)


def ranges(numbers):
    """[1, 2, 3, 7] as "1-3, 7"."""
    parts = []
    for n in sorted(numbers):
        if parts and parts[-1][1] == n - 1:
            parts[-1][1] = n
        else:
            parts.append([n, n])
    return ", ".join(str(a) if a == b else f"{a}-{b}" for a, b in parts)


def page(features, reached, whole):
    yield "Coverage by feature\n===================\n"
    yield ("How much of the core, ``raft/``, the scenarios reach that test a feature. All "
           f"{len(reached)} scenarios together reach {whole.percent('line', whole):.1f} % of its "
           f"lines and {whole.percent('branch', whole):.1f} % of its branches. Unit tests are not "
           "counted here.\n")
    yield '.. csv-table::\n   :header: "feature","scenarios","lines","branches"\n'
    of_function = collections.defaultdict(set)
    for name, scenarios in sorted(features.items()):
        sum_of = Reached()
        for scenario in scenarios:
            sum_of.merge(reached[scenario])
        for function in sum_of.hit["function"]:
            of_function[function].add(name)
        yield (f'   "{name}","{len(scenarios)}","{sum_of.percent("line", whole):.0f} %",'
               f'"{sum_of.percent("branch", whole):.0f} %"')
    yield "\nWhat no scenario reaches\n------------------------\n"
    missed = collections.defaultdict(list)
    for path, line in whole.all["line"] - whole.hit["line"]:
        missed[path].append(line)
    for path, lines in sorted(missed.items()):
        yield f"- ``{path}``: {ranges(lines)}"
    yield "\nFunctions, and the features that reach them\n-------------------------------------------\n"
    yield '.. csv-table::\n   :header: "file","function","features"\n'
    for path, function in sorted(whole.all["function"]):
        names = sorted(of_function[path, function])
        told = ", ".join(names) if len(names) <= NAMED_MAX else f"{len(names)} features"
        yield f'   "{path}","``{function}``","{told or "none"}"'


def main():
    without = {kind: exclusions(kind) for kind in ("lines", "branches")}
    matrix = subprocess.run([PROGRAM, "features", "--csv"], capture_output=True, text=True, check=True)
    features = collections.defaultdict(set)
    for row in csv.DictReader(io.StringIO(matrix.stdout)):
        if row["relation"] == "tests":
            features[row["feature"]].add(row["scenario"])
    names = [os.path.relpath(path, "scenarios")[:-len(".scenario")]
             for path in sorted(glob.glob("scenarios/**/*.scenario", recursive=True))]
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        results = pool.map(lambda name: run(f"scenarios/{name}.scenario", without), names)
        reached = dict(zip(names, results))
    whole = Reached()
    for one in reached.values():
        whole.merge(one)
    os.makedirs(os.path.dirname(PAGE), exist_ok=True)
    with open(PAGE, "w", encoding="utf-8") as file:
        file.write("\n".join(page(features, reached, whole)) + "\n")
    print(f"{len(names)} scenarios reach {whole.percent('line', whole):.1f} % of the lines of raft/ "
          f"and {whole.percent('branch', whole):.1f} % of its branches: {PAGE}")


if __name__ == "__main__":  # tools/coverage runs it, not meson
    main()
