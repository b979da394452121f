"""The crate in sim/engines/sdk/rust: its own tests, the ways to depend on it, and its panics."""

import re
import shutil
import subprocess
from pathlib import Path

from harness import ROOT, check, main, test, version
from rust_projects import cargo, replace, require_cargo, shared_template

SDK = Path(ROOT, "sim/engines/sdk/rust")
RELEASED = Path(ROOT, "tests/compat/frozen/5853071/new/my_rust")


@test
def its_own_tests_pass(t):
    folder = shutil.copytree(SDK, t.path("sdk"), ignore=shutil.ignore_patterns("target"))
    passed = re.findall(r"test result: ok\. (\d+) passed", cargo(folder, "test").stdout)
    check(sum(map(int, passed)) > 10, passed)


@test
def it_has_the_version_of_wavetank(t):
    check(f'\nversion = "{version()}"\n' in t.read(SDK / "Cargo.toml"), "the versions differ")


@test
def a_released_adapter_runs_with_it_as_a_module(t):
    folder = Path(shutil.copytree(RELEASED, t.path("old")))
    shutil.copytree(SDK / "src", folder / "src/wavetank", dirs_exist_ok=True)
    (folder / "src/wavetank/lib.rs").replace(folder / "src/wavetank/mod.rs")
    built = cargo(folder, "build")
    check("warning" not in built.stderr, built.stderr)
    t.wavetank("run", "--engine", "old/target/debug/my_rust", "old/first.scenario").expect(
        0, out="1 passed"
    )


@test
def a_project_can_take_it_from_a_git_repository(t):
    require_cargo()
    repository = t.path("repository")
    ignored = shutil.ignore_patterns("target", "Cargo.lock")
    for part in ("sim/engines/sdk/rust", "sim/engines/new/rust", "sim/engines/tikv"):
        shutil.copytree(Path(ROOT, part), Path(repository, part), ignore=ignored)
    identity = ["-c", "user.name=Test", "-c", "user.email=test@example.org"]
    for command in (["init"], ["add", "."], [*identity, "commit", "-m", "Add the crate"]):
        subprocess.run(["git", *command], cwd=repository, capture_output=True, check=True)
    t.wavetank("new", "--engine", "rust", "mine").expect(0)
    shutil.rmtree(t.path("mine/wavetank"))
    replace(t.path("mine/Cargo.toml"), 'path = "./wavetank"', f'git = "file://{repository}"')
    cargo(t.path("mine"), "check", offline=False)


def failure(t, engine, fault):
    result = t.wavetank(
        "run",
        "--engine",
        str(engine),
        str(engine.parents[2] / "first.scenario"),
        env={"FAULT": fault, "RUST_BACKTRACE": "0"},
    )
    return result.expect(1, out=["ended with code 1", "n2 failed at the call 'receive'"]).out


@test
def program_and_library_report_a_panic_alike(t):
    program, library = shared_template(t)
    for fault, thread in (("panic", "main"), ("caught_panic", "main"), ("thread_panic", "helper")):
        report = failure(t, program, fault)
        for text in (
            "printed by the library",
            f"thread '{thread}' panicked at src/raft.rs:",
            "no such vote",
            "at mine::raft::refuse_vote (mine/src/raft.rs:",
        ):
            check(text in report, f"{text!r} is missing in\n{report}")
        other = failure(t, library, fault).replace(str(library), str(program))
        check(other.split("What next")[0] == report.split("What next")[0], report + other)


@test
def a_deep_stack_does_not_hide_the_message(t):
    report = failure(t, shared_template(t)[0], "deep_panic")
    check("no such vote" in report and "    ...\n" in report, report)


@test
def program_and_library_give_the_same_traces_and_findings(t):
    results = []
    for engine in shared_template(t):
        t.wavetank(
            "run", "--engine", str(engine), str(engine.parents[2] / "first.scenario")
        ).expect(0)
        files = [t.read(path) for path in Path(t.path("out/json")).rglob("*.jsonl")]
        t.wavetank(
            "fuzz", "--engine", str(engine), "--seeds", "1..3", env={"FAULT": "panic"}
        ).expect(1)
        files += [t.read(path) for path in sorted(Path(t.path("found")).rglob("*.scenario"))]
        results.append([text.replace(str(engine), "ENGINE") for text in files])
        for folder in ("out", "found"):
            shutil.rmtree(t.path(folder))
    check(len(results[0]) > 1 and results[0] == results[1], results)


main()
