"""Processes that end early leave their coverage data whole: the figures count them.

    early.py BUILD

BUILD was made with gcov.  Each run has a folder of its own for its data; what must be in them is told
by how often a function ran.
"""
import glob
import json
import os
import signal
import subprocess
import sys
import tempfile

BUILD = os.path.abspath(sys.argv[1])
PROGRAM = os.path.join(BUILD, "wavetank")


def counts(folder):
    """How often each function ran, in all processes together."""
    data = glob.glob(f"{folder}/data/**/*.gcda", recursive=True)
    for path in data:
        notes = path[len(f"{folder}/data"):-len("gcda")] + "gcno"
        os.symlink(notes, path[:-len("gcda")] + "gcno")
    gcov = subprocess.run(["gcov", "--json-format", "--stdout", *data], capture_output=True,
                          text=True, check=True, cwd=folder)
    return {function["name"]: function["execution_count"]
            for report in gcov.stdout.splitlines() for file in json.loads(report)["files"]
            for function in file["functions"]}


def start(folder, scenarios, *options):
    for name, text in scenarios.items():
        with open(f"{folder}/{name}.scenario", "w", encoding="utf-8") as file:
            file.write(text)
    return subprocess.Popen([PROGRAM, "run", *options, folder, "--out", f"{folder}/out"],
                            env=dict(os.environ, GCOV_PREFIX=f"{folder}/data"),
                            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def failed(folder):
    run = start(folder, {"fails": "cluster 3\nelect n1\nexpect n2 leader\n"})
    assert run.wait() == 1
    assert counts(folder)["run_report_short"] == 3  # at once, then with and without reruns


def parallel(folder):
    run = start(folder, {f"s{i}": "cluster 3\nelect n1\n" for i in range(8)}, "--jobs", "4")
    assert run.wait() == 0
    assert counts(folder)["run_scenario"] == 8


def interrupted(folder):
    run = start(folder, {"long": "cluster 3\noption advance_limit 1000000000\nadvance 1000h\n"})
    # The trace has a hidden temporary name until its run ends.
    while not glob.glob(f"{folder}/out/json/.wavetank-*"):
        assert run.poll() is None
    run.send_signal(signal.SIGINT)
    assert run.wait() == 130
    found = counts(folder)
    assert found["cmd_message"] >= 1 and found["run_scenario"] == 1


def main():
    for case in (failed, parallel, interrupted):
        with tempfile.TemporaryDirectory(prefix="early-") as folder:
            case(folder)
        print(f"complete  data of a run that was {case.__name__}")


if __name__ == "__main__":  # tools/coverage runs it, not meson
    main()
