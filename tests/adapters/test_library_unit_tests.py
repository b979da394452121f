"""Stopping points do not change what a library does: its own unit tests still pass.

The tests have the engine's runtime, but Go's own
clock, because no simulator moves a virtual one. That runtime has no time slices, so the loop in
which etcd's rafttest waits for a leader gets a sleep."""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from go_projects import BINDING, go, replace
from harness import ROOT

pytestmark = pytest.mark.release

PROXY = {"GOPROXY": ""}
RUNNER = """package main

import ("os"; "path/filepath"; "wavetank/goroutines/overlay")

func must[T any](value T, err error) T { if err != nil { panic(err) }; return value }

// The arguments are GOROOT, and then those of `go test`.
func main() {
    files := must(overlay.New())
    defer files.Remove()
    for _, name := range []string{"time/sleep.go", "time/tick.go", "time/time.go",
        "runtime/time.go"} {
        path := filepath.Join(os.Args[1], "src", name)
        must(0, files.Add(path, string(must(os.ReadFile(path)))))
    }
    must(0, files.AddPoints("-test", "./..."))
    command := must(files.Command("test", os.Args[2:]...))
    command.Stdout, command.Stderr = os.Stdout, os.Stderr
    _ = command.Run() // the caller reads each test's result
}
"""
# It runs after the other tests of its package, and fails if they have passed no point.
LAST_TEST = """package %s_test

import ("runtime"; "slices"; "testing")

var counted = runtime.WavetankNode{Visits: make([]uint32, 100000)}

func init() { runtime.WavetankEnter(&counted) }

func TestPointsWerePassed(t *testing.T) {
    if slices.Max(counted.Visits) == 0 { t.Fatal("no point was passed") }
}
"""
# These files start clusters that wait in real time, or open sockets.
HASHICORP_LEFT_OUT = ("raft_test.go", "integ_test.go", "net_transport_test.go",
                      "tcp_transport_test.go")
# It expects a permission error, so it fails for root with a plain `go test` too.
NOT_FOR_ROOT = {"TestFileSS_BadPerm"}


def names_of_tests(paths):
    return {name for path in paths
            for name in re.findall(r"(?m)^func (Test\w*)\(\w+ \*testing\.T\)", path.read_text())}


@pytest.mark.parametrize(("adapter", "module", "left_out", "count_min"), [
    ("etcd", "go.etcd.io/raft/v3", (), 250),
    ("hashicorp", "github.com/hashicorp/raft", HASHICORP_LEFT_OUT, 50)])
def test_the_librarys_own_tests_pass(t, adapter, module, left_out, count_min):
    source = go(t, Path(ROOT, "sim/engines", adapter), "mod", "download", "-json", module, **PROXY)
    library = Path(t.path("library"))
    shutil.copytree(json.loads(source[source.index("{"):])["Dir"], library,
                    copy_function=shutil.copyfile)
    for folder in [library, *library.rglob("*/")]:  # the module cache is read-only
        folder.chmod(0o700)
    if adapter == "etcd":
        loop = "\t\tl = make(map[uint64]struct{})\n"
        replace(t, "library/rafttest/node_test.go", loop, f"time.Sleep(time.Millisecond)\n{loop}")
    go(t, "library", "list", "-deps", "-test", "./...", **PROXY)  # downloads what the tests need
    listing = go(t, "library", "list", "-f", "{{if .TestGoFiles}}{{.Name}} {{.Dir}}{{end}}",
                 "./...")
    packages = dict(reversed(line.split(" ", 1)) for line in listing.splitlines())
    for folder, name in packages.items():
        Path(folder, "zz_test.go").write_text(LAST_TEST % name)
    wanted = names_of_tests(path for folder in packages for path in Path(folder).glob("*_test.go")
                            if path.name not in left_out)
    if os.geteuid() == 0:
        wanted -= NOT_FOR_ROOT

    t.write("runner/main.go", RUNNER)
    t.write("runner/go.mod", "module runner\ngo 1.22\nrequire wavetank v0.0.0\n"
                             f'replace wavetank => "{BINDING}"\n')
    go(t, "runner", "build")
    words = [t.path("runner/runner"), go(t, "library", "env", "GOROOT").strip(), "-json",
             "-vet=off", "-count=1", "-timeout=2m",
             f"-run=^({'|'.join(sorted(wanted))})$", "./..."]
    done = subprocess.run(words, cwd=library, env=t.environment(), capture_output=True, text=True,
                          check=True)

    events = [json.loads(line) for line in done.stdout.splitlines()]
    failed = {event.get("Test", event.get("Package")) for event in events
              if event["Action"] in ("fail", "build-fail")}
    assert not failed, done.stderr + "".join(
        event.get("Output", "") for event in events if event.get("Test") in failed | {None})
    passed = [event.get("Test") for event in events if event["Action"] == "pass"]
    assert wanted <= {*passed} and len(wanted) >= count_min
    assert passed.count("TestPointsWerePassed") == len(packages)
    print(f"{module}: {len(wanted) - 1} tests pass in {len(packages)} packages")
