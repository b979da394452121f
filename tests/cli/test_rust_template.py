"""A new Rust engine: `cargo test`, the judged apply path, panics, and the shared library."""

import re
import shutil
from pathlib import Path

from harness import check
from rust_projects import cargo, shared_template

PASSES = 'scenario "Passes"\ncluster 3\nelect n1\n'


def folder_without_scenarios(t):
    folder = shared_template(t)[0].parents[2]
    for name in ("scenarios", "found"):
        shutil.rmtree(folder / name, ignore_errors=True)
    return folder


def cargo_test(folder, *args, code=0, **variables):
    variables.setdefault("WAVETANK_SEEDS", "3")
    done = cargo(folder, "test", "--test", "scenarios", "--", *args, code=code, **variables)
    return done.stdout + done.stderr


def results(output):
    return dict(re.findall(r"^test (.+?) \.\.\. (\w+)", output, re.MULTILINE))


def test_each_scenario_is_a_test(t):
    folder = folder_without_scenarios(t)
    check(results(cargo_test(folder)) == {"first": "ok", "search": "ok"}, "a new folder fails")
    t.write(folder / "scenarios/a b/deep.scenario", PASSES)
    t.write(folder / "scenarios/reads.scenario", PASSES + 'read n1 "get"\n')
    t.write(folder / "found/wrong.scenario", PASSES + "expect n2 leader\n")
    output = cargo_test(folder, "--skip", "search", code=101)
    wanted = {
        "first": "ok",
        "found/wrong": "FAILED",
        "scenarios/a b/deep": "ok",
        "scenarios/reads": "ignored",
    }
    check(results(output) == wanted, output)
    for text in (
        "found/wrong.scenario:4:",
        "expect n2 leader",
        "the engine 'mine' cannot",
        "test result: FAILED. 2 passed; 1 failed; 1 ignored; 0 measured; 1 filtered out;",
    ):
        check(text in output, f"{text!r} is missing in\n{output}")
    check(results(cargo_test(folder, "deep")) == {"scenarios/a b/deep": "ok"}, "no filter")
    check(not results(cargo_test(folder, "--exact", "deep")), "--exact takes a part of a name")
    listed = re.findall(r"^(.*): test$", cargo_test(folder, "--list"), re.MULTILINE)
    check(listed == [*wanted, "search"], listed)
    check(not (folder / "out").exists(), "the tests have left output in the folder")


def test_a_finding_is_saved_and_fails_until_the_repair(t):
    folder = folder_without_scenarios(t)
    output = cargo_test(folder, "search", code=101, FAULT="twice")
    (finding,) = (folder / "found").rglob("*.scenario")
    name = str(finding.relative_to(folder).with_suffix(""))
    check(f"{name}.scenario is a test from now on" in output, output)
    check(results(cargo_test(folder, code=101, FAULT="twice"))[name] == "FAILED", "it passes")
    check(len([*(folder / "found").rglob("*.*")]) == 1, "the same finding is saved again")
    check(results(cargo_test(folder, "found/")) == {name: "ok"}, "it fails after the repair")
    finding.write_text(PASSES, encoding="utf-8")
    cargo_test(folder, "search", code=101, FAULT="twice")
    check(t.read(finding) == PASSES, "a file was replaced")
    check(len([*(folder / "found").rglob("*.*")]) == 2, "the finding is not saved beside it")


def test_a_missing_program_and_bad_settings_are_explained(t):
    folder = folder_without_scenarios(t)
    for text, args, variables in (
        ("set WAVETANK to its absolute path", [], {"WAVETANK": t.path("absent")}),
        ("WAVETANK_SEEDS is 'many'", ["search"], {"WAVETANK_SEEDS": "many"}),
        ("unknown option --fast", ["--fast"], {}),
    ):
        output = cargo_test(folder, *args, code=101, **variables)
        check(text in output, output)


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
    t.wavetank(*command).expect(0, not_out="not judged")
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
        "--engine",
        str(engine),
        str(engine.parents[2] / "first.scenario"),
        env={"FAULT": fault, "RUST_BACKTRACE": "0"},
    )
    return result.expect(1, out=["ended with code 1", "n2 failed at the call 'receive'"]).out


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


def test_a_deep_stack_does_not_hide_the_message(t):
    report = failure(t, shared_template(t)[0], "deep_panic")
    check("no such vote" in report and "    ...\n" in report, report)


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
