"""A safe and an unsafe order of three files, in Go, Python and Rust.

In Go, a thread waits for each sync. In the others, syncs return at once."""

import re
import shutil
import subprocess
import sys

import pytest
from go_projects import BUILD, go
from harness import ROOT, Case
from order_stores import GO_STORE, RUST_EDITS, RUST_STORE

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="needs Linux")]

SAFE, UNSAFE = {"ORDER": "SNL"}, {"ORDER": "SLN"}
INSTALLS = """cluster 3; elect n1; converge; isolate n3; propose n1 "add 1"; settle; snapshot n1
heal; hold disk n3; advance 120ms; sync n3 1; crash n3; release disk n3; restart n3; converge
""".replace(";", "\n")


def build_go(t):
    t.wavetank("new", "--engine", "goroutines", "mine").expect(0)
    shutil.copy(f"{ROOT}/docs/examples/own_files/main.go", t.path("mine"))
    t.write("mine/raft/files.go", GO_STORE)
    go(t, "mine", *BUILD)
    return t.path("mine/engine")


def build_rust(t):
    if not shutil.which("rustc"):
        pytest.skip("rustc is not installed")
    shutil.copytree(f"{ROOT}/sim/engines/new/rust/src", t.path("src"))
    adapter = t.read("src/lib.rs")
    for pattern, new in RUST_EDITS.items():
        adapter, count = re.subn(pattern, new + "\n", adapter, flags=re.DOTALL)
        assert count == 1, pattern
    t.write("src/lib.rs", adapter + RUST_STORE)
    binding = "--crate-type=lib", "--crate-name=wavetank", f"{ROOT}/sim/engines/sdk/rust/src/lib.rs"
    for crate in (binding, ("--extern=wavetank", "-oengine", "src/lib.rs")):
        subprocess.run(["rustc", "--edition=2024", "-L.", *crate], cwd=t.folder, check=True)
    return t.path("engine")


@pytest.fixture(scope="module",
                params=["go", "python", pytest.param("rust", marks=pytest.mark.long)])
def engine(request, tmp_path_factory):
    if request.param == "python":
        return f"python3 -S {ROOT}/tests/engines/own_files/orders/order_engine.py"
    build = build_go if request.param == "go" else build_rust
    return build(Case(str(tmp_path_factory.mktemp("orders"))))


def test_a_scenario_crashes_between_the_snapshot_and_the_log(t, engine):
    command = "run", "--engine", engine, t.scenario("x.scenario", INSTALLS)
    t.wavetank(*command, env=SAFE).expect(0, out="1 passed")
    r = t.wavetank(*command, env=UNSAFE).expect(1, out="entries are missing")
    # Python's sync of the folder has returned too. Go has not reached it, and Rust makes none.
    unsynced = '"N.new", a folder' if engine.startswith("python3") else '"N.new"'
    assert f'Synced: "L.new". Not synced: {unsynced}.' in " ".join(r.out.split()), r.story()


@pytest.mark.long
def test_a_search_finds_only_the_unsafe_order(t, engine):
    command = "fuzz", "-j1", "--engine", engine, "--seeds", "1..30"
    t.wavetank(*command, env=SAFE).expect(0, not_out="between two syncs")
    t.wavetank(*command, env=UNSAFE).expect(1, out="entries are missing")
