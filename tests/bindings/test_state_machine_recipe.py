"""docs/library/state_machines.md finds each bug of state_machines/, and accuses no other."""

import shutil
from pathlib import Path

import pytest
from go_projects import go
from harness import ROOT, check_none

EXAMPLE = Path(ROOT, "docs/examples/state_machine")
MACHINES = Path(__file__).with_name("state_machines")
CHOICE = """package machines
import "os"
var commands []string
var newMachine func(folder string) Machine
func choose() {
    for _, c := range Cases {
        if c.Name == os.Getenv("MACHINE") { commands, newMachine = c.Commands, c.New }
    }
}
func init() { choose() }
"""


def package(t, *sources):
    for path in MACHINES / "go.mod", MACHINES / "go.sum", *sources:
        shutil.copy(path, t.folder)
    if not shutil.which("go") or t.wavetank("mod", "download", program="go").code:
        pytest.skip("Go is not installed, or cannot fetch the modules")


def test_the_recipe_is_short():
    recipe = Path(ROOT, "docs/library/state_machines.md").read_text().partition("\n## ")[0]
    assert len(recipe.split()) <= 300


@pytest.mark.slow
@pytest.mark.long
def test_the_example_passes(t):
    package(t, *EXAMPLE.glob("*.go"))
    assert "ok " in go(t, ".", "test", "-vet=off")


@pytest.mark.slow
@pytest.mark.long
def test_each_machine_gets_its_verdict(t):
    package(t, EXAMPLE / "machine_test.go", *MACHINES.glob("*.go"))
    t.write("z_last.go", CHOICE)  # Go initializes the files in the order of their names
    go(t, ".", "test", "-vet=off", "-c", "-o", "recipe")
    names = {path.stem for path in MACHINES.glob("*.go")} - {"machines"}
    results = {name: t.wavetank(program=t.path("recipe"), env={"MACHINE": name}) for name in names}
    assert len(results) == 14
    check_none(
        f"{name}: {result.story()}"
        for name, result in results.items()
        if ("PASS" if name.startswith("ok_") else "the machines differ") not in result.out
    )
