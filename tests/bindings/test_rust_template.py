"""A new Rust engine: the judged apply path, panics, and the shared library."""

import re
import shutil
from pathlib import Path

import pytest
from harness import check
from rust_projects import shared_template


@pytest.mark.slow
@pytest.mark.long
def test_a_broken_apply_path_is_a_safety_cause(t):
    engine = str(shared_template(t)[1])
    t.scenario(
        "cases/catch_up.scenario",
        """
cluster 3
isolate n3
elect n1
propose n1 "add 1"
propose n1 "add 2"
settle
snapshot n1
heal
await n3 state "3" within 1s
""",
    )
    command = ["conformance", engine, "--seeds", "none", "--scenarios", "cases"]
    t.wavetank(*command).expect(0, out="not judged: answers", not_out="apply path")
    for fault, fact in (
        ("twice", "again"),
        ("skips", "without the command"),
        ("restores", "restor"),
    ):
        result = t.wavetank(*command, env={"FAULT": fault}).expect(1)
        check(re.search(f"safety.*{fact}", result.out, re.DOTALL), result.story())


def failure(t, engine, fault):
    result = t.wavetank(
        "run",
        "--verbose",
        "--engine",
        str(engine),
        str(engine.parents[2] / "first.scenario"),
        env={"FAULT": fault, "RUST_BACKTRACE": "0"},
    )
    return result.expect(1, out=["ended with code 1", "n2 failed at the call 'receive'"]).out


@pytest.mark.slow
@pytest.mark.long
def test_program_and_library_report_a_panic_alike(t):
    program, library = shared_template(t)
    for fault, thread in (("panic", "main"), ("caught_panic", "main"), ("thread_panic", "helper")):
        report = failure(t, program, fault)
        for text in (
            "printed by the library",
            f"thread '{thread}' panicked at src/raft.rs:",
            "no such vote",
            "at engine::raft::refuse_vote (mine/src/raft.rs:",
        ):
            check(text in report, f"{text!r} is missing in\n{report}")
        other = failure(t, library, fault).replace(str(library), str(program))
        check(other.split("What next")[0] == report.split("What next")[0], report + other)


@pytest.mark.slow
@pytest.mark.long
def test_a_panic_in_the_standard_library_has_the_place_of_its_caller(t):
    command = ["fuzz", "-j1", "--json", "--seeds", "1..3", "--engine", str(shared_template(t)[0])]
    t.wavetank(*command, env={"FAULT": "drains"}).expect(1, out='"engine failure: at raft.rs:')


@pytest.mark.slow
@pytest.mark.long
def test_a_deep_stack_does_not_hide_the_message(t):
    report = failure(t, shared_template(t)[0], "deep_panic")
    check("no such vote" in report and "    ...\n" in report, report)


@pytest.mark.slow
@pytest.mark.long
def test_a_panic_in_the_first_boot_is_a_contradiction_only_in_the_adapter_alone(t):
    command = ["check", "--quiet", "--engine", str(shared_template(t)[0])]
    t.wavetank(*command, env={"FAULT": "adapter_boot"}).expect(
        1, out="contradiction: n1 is asked to boot from an empty disk, but crashes in the source"
    )
    t.wavetank(*command, env={"FAULT": "library_boot"}).expect(
        1, out="src/raft.rs", not_out="contradiction"
    )


@pytest.mark.slow
def test_program_and_library_give_the_same_traces_and_findings(t):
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
