"""The template for libraries with goroutines, and Go folders inside a module.

test_goroutine_styles.py has other styles of libraries."""

import re
import shutil
from pathlib import Path

import pytest
from go_projects import BUILD, go, replace
from goroutine_edits import ENGINE, LATE, PROGRAM_FILES, printed_at_start, racy
from harness import ROOT

GO_MOD = "// Not module wrong.\nmodule example.com/lib // the library\n\ngo 1.22\n"


def files_below(t, folder):
    top = Path(t.path(folder))
    paths = [path for path in top.rglob("*") if path.is_file()]
    return {str(path.relative_to(top)): path.read_text() for path in paths}


@pytest.mark.parametrize(("adapter", "lines_max"), [("new/goroutines", 130), ("hashicorp", 1350)])
def test_an_adapter_is_short(t, adapter, lines_max):
    folder = Path(ROOT, "sim/engines", adapter)
    sources = set(folder.glob("*.go")) - set(folder.glob("*_test.go"))
    lines = [line for path in sources for line in path.read_text().splitlines()]
    assert 50 < len(lines) <= lines_max
    assert max(len(line.expandtabs(4)) for line in lines) <= 110


def test_outside_a_module_the_folder_is_one(t):
    t.wavetank("new", "--engine", "goroutines", "mine").expect(
        0, out="    go run wavetank/goroutines/builder\n")
    assert "replace wavetank => ./wavetank" in t.read("mine/go.mod")
    t.wavetank("new", "--upgrade", "mine").expect(0, out="already has the Go binding")


@pytest.mark.parametrize(("template", "build"), [
    ("go", "go build -o engine"), ("goroutines", "go run ./wavetank/goroutines/builder")])
def test_inside_a_module_the_folder_is_a_package(t, template, build):
    t.write("lib/go.mod", GO_MOD)
    t.wavetank("new", "--engine", template, "lib/tests/sim").expect(
        0, out=["is the package example.com/lib/tests/sim\n", f"    {build}\n"], not_err="warning")
    files = files_below(t, "lib")
    assert files.pop("go.mod") == GO_MOD
    assert all(name.startswith("tests/sim/") and not name.endswith("go.mod") for name in files)
    assert [name for name in files if name.endswith("_test.go")] == ["tests/sim/main_test.go"]
    assert '\t"example.com/lib/tests/sim/raft"\n' in files["tests/sim/main.go"]
    assert not re.search(r'(?m)^\t"(wavetank|engine)["/]|^//go:build go1', "".join(files.values()))


@pytest.mark.parametrize("go_mod", ['module "a.b/c"\r\ngo 1.12\r\n', "module (\n// x\n\ta.b/c\n)",
                                    "go 1.21.5\nmodule\ta.b/c// x"])
def test_an_older_module_gets_the_language_of_the_binding(t, go_mod):
    t.write("go.mod", go_mod)
    t.wavetank("new", "--engine", "go", "sim").expect(0, out="the package a.b/c/sim\n")
    assert t.read("sim/main.go").startswith("//go:build go1.22\n\n")
    assert t.read("sim/wavetank/library.go").startswith("//go:build go1.22 && wavetank_library\n")


@pytest.mark.slow
def test_an_upgrade_follows_the_package_and_keeps_the_adapter(t):
    t.write("lib/go.mod", GO_MOD)
    t.wavetank("new", "--engine", "goroutines", "lib/sim").expect(0)
    t.wavetank("new", "--upgrade", "lib/sim").expect(0, out="already has")
    adapter = t.read("lib/sim/main.go")
    shutil.move(t.path("lib/sim"), t.path("lib/moved"))
    t.wavetank("new", "--upgrade", "lib/moved").expect(0, out="renewed", not_out=["kept", "added"])
    assert '"example.com/lib/moved/wavetank"' in t.read("lib/moved/wavetank/goroutines/server.go")
    assert (t.read("lib/moved/main.go"), t.read("lib/go.mod")) == (adapter, GO_MOD)
    shutil.move(t.path("lib/moved"), t.path("outside"))
    t.wavetank("new", "--upgrade", "outside").expect(2, err="no go.mod in it or above it")


def test_a_place_that_go_refuses_or_skips_is_named(t):
    t.write("lib/go.mod", GO_MOD)
    t.wavetank("new", "--engine", "go", "lib/a b/sim").expect(2, err="cannot be a package")
    t.wavetank("new", "--engine", "go", "lib/testdata/sim").expect(0, err="skips lib/testdata/sim")
    t.wavetank("new", "--engine", "python", "lib/other").expect(0, not_out="package")
    t.write("broken/go.mod", "go 1.22\n")
    t.wavetank("new", "--engine", "go", "broken/sim").expect(2, err="has no line `module`")
    assert not t.exists("lib/a b") and not t.exists("broken/sim")


@pytest.mark.slow
def test_the_builder_keeps_the_program_and_its_race(t):
    """test_goroutine_builder.py has each of these edits alone, and others of their kinds."""
    library = "mine/raft/raft.go"
    racy(t, (library, '\t"time"\n', '\t"time"\n\t"wavetank"\n'), (library, "\tleads :=", """
        var gate sync.Mutex
        done := make(chan bool)
        gate.Lock()
        go func() { gate.Unlock(); close(done) }()
//line extra.tmpl:1
        wavetank.Always("the gate is open", !<-done)
        leads :="""), ("mine/main.go", "s.raft.Propose(", "s.raft.Wrapped("))
    t.write("mine/raft/wrapper.go", """package raft
        import "slices"
        func (r *Raft) Wrapped(c []byte) bool { return slices.ContainsFunc([][]byte{c}, r.Propose) }
    """)
    for name, text in PROGRAM_FILES.items():
        t.write(f"mine/{name}", text)
    shutil.move(t.path(library), t.path("mine/raft/node.go"))
    go(t, "mine", "mod", "vendor")
    go(t, "mine", *BUILD, GOFLAGS="-tags=fast")
    assert {"kinds 2", "fast"} <= {*printed_at_start(t, ENGINE)}
    t.wavetank("run", "--engine", ENGINE, t.scenario("late.scenario", LATE)).expect(
        1, out=["Log Matching", "stopped at node.go:"])


@pytest.mark.slow
@pytest.mark.long
def test_go_test_at_the_root_of_an_old_module_runs_an_internal_library(t):
    t.write("lib/go.mod", GO_MOD.replace("1.22", "1.15"))
    t.wavetank("new", "--engine", "goroutines", "lib/sim").expect(0)
    shutil.move(t.path("lib/sim/raft"), t.path("lib/internal/raft"))
    replace(t, "lib/sim/main.go", "lib/sim/raft", "lib/internal/raft")
    t.scenario("lib/sim/stop.scenario", """
        cluster 3
        option modes "shuffle"
        elect n1
        preempt n1 at "raft.go:1" in "Raft.Propose" before "r.mu.Lock()"
        propose n1 "add 1"
        expect n1 last 1
        proceed n1
        expect n1 last 2
    """)
    out = go(t, "lib", "test", "-vet=off", "-ldflags=-w", "-v", "./...", WAVETANK_SEEDS="10")
    assert "--- PASS: TestRaft/first" in out and "--- PASS: TestRaft/search" in out
    assert "--- PASS: TestRaft/stop" in out
    go(t, "lib/sim", "run", "./wavetank/goroutines/builder", "-ldflags=-w")
    t.wavetank("check", "--engine", "lib/sim/engine").expect(
        0, out=["ok      snapshot kept", "ok      deterministic", " 0 wrong"])
