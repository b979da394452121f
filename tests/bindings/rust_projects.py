"""Builds Rust engines for the tests, offline and with an empty Cargo cache."""

import atexit
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest
from harness import PROGRAM, check

SCRATCH = Path(tempfile.mkdtemp(prefix="wavetank-rust-"))
atexit.register(shutil.rmtree, SCRATCH, ignore_errors=True)

# One build serves all faults: the variable FAULT chooses one when the engine runs.
FAULTS = """
pub fn fault(name: &str) -> bool {
    std::env::var("FAULT").map_or(false, |fault| fault == name)
}

fn refuse_vote(depth: u32) {
    assert!(depth > 0, "no such vote");
    refuse_vote(depth - 1);
}

fn panic_if_wanted() {
    if fault("drains") {
        vec![0].drain(..std::env::args().count() + 9);
    }
    if ["panic", "deep_panic", "caught_panic", "thread_panic"].iter().any(|name| fault(name)) {
        print!("printed by the library");
        let helper = std::thread::Builder::new().name("helper".into());
        if fault("thread_panic") {
            let _ = helper.spawn(|| refuse_vote(0)).unwrap().join();
        } else if fault("caught_panic") {
            let _ = std::panic::catch_unwind(|| refuse_vote(0));
        } else {
            refuse_vote(if fault("deep_panic") { 200 } else { 0 });
        }
    }
}
"""
# Each fault changes one line of the library.
PLANTED = {
    "let complete = ": "if self.id == 2 { panic_if_wanted(); } let complete = ",
    "let mut raft = Raft {": 'assert!(!fault("library_boot")); let mut raft = Raft {',
    "self.applied += 1;": """self.applied += 1;
        if fault("skips") && self.applied == 2 { continue; }""",
    "self.ready.apply.push(Apply::Entry(": """
        if fault("twice") { self.ready.apply.push(Apply::Entry(self.applied, data.clone())); }
        self.ready.apply.push(Apply::Entry(""",
    "Apply::Snapshot(snapshot.clone())": """Apply::Snapshot(Snapshot {
        data: if fault("restores") { &self.snapshot } else { &snapshot }.data.clone(),
        ..snapshot })""",
}


def require_cargo():
    if not shutil.which("cargo"):
        pytest.skip("cargo is not installed")


def cargo(folder, *args, code=0, offline=True, **variables):
    require_cargo()
    env = {**os.environ, "CARGO_HOME": str(SCRATCH / "cargo"), "WAVETANK": PROGRAM, **variables}
    env.pop("CARGO_TARGET_DIR", None)
    env.update(CARGO_INCREMENTAL="0", CARGO_PROFILE_DEV_DEBUG="1")  # for the shortest build
    command = ["cargo", *["--offline"] * offline, *args]
    done = subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True, check=False)
    check(done.returncode == code, f"{command}: {done.returncode}\n{done.stdout}{done.stderr}")
    return done


def replace(path, old, new):
    text = Path(path).read_text(encoding="utf-8")
    check(text.count(old) == 1, f"{path} has {old!r} {text.count(old)} times")
    Path(path).write_text(text.replace(old, new), encoding="utf-8")


def shared_template(t):
    """The program and the shared library of a new folder, with faults that FAULT turns on."""
    folder = SCRATCH / "mine"
    if not folder.exists():
        require_cargo()
        t.wavetank("new", "--engine", "rust", str(folder)).expect(0)
        source = folder / "src/raft.rs"
        for old, new in PLANTED.items():
            replace(source, old, new)
        source.write_text(source.read_text(encoding="utf-8") + FAULTS, encoding="utf-8")
        boot = "let disk = &node.disk;"
        replace(folder / "src/lib.rs", boot, f'assert!(!raft::fault("adapter_boot")); {boot}')
        cargo(folder, "build")
    return folder / "target/debug/mine", next(folder.glob("target/debug/libengine.[sd][oy]*"))
