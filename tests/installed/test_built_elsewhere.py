"""A program finds the data of its checkout, wherever its build folder is."""

import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest
from build_folder import BUILD, PROGRAM, ROOT

NOTE = "wavetank.checkout"


def finds_its_data(t, program):
    def wavetank(*words):
        return t.wavetank(*words, program=program, env={"WAVETANK_FEATURES": None})

    wavetank("new", "--engine", "python", "mine").expect(0)
    assert t.exists("mine/main.py") and t.exists("mine/wavetank/aio.py")
    wavetank("new", "--engine", "c", "plugin").expect(0)
    assert f"WAVETANK_INCLUDE = {os.path.realpath(ROOT)}" in t.lines("plugin/Makefile")
    wavetank("run", "scenarios/partitions/bridge.scenario").expect(0, out="1 passed")
    wavetank("features", "leader_election.re_election").expect(0, out="leadership_wanders")


def copy_of_the_program(t):
    os.makedirs(t.path("far away/build"))
    return shutil.copy(PROGRAM, t.path("far away/build/wavetank-copy"))


def test_the_build_names_its_checkout_beside_the_program():
    relative = Path((BUILD / NOTE).read_text("utf-8"))
    assert not relative.is_absolute()
    assert (BUILD.resolve() / relative).samefile(ROOT)


@pytest.mark.slow
def test_the_named_checkout_is_preferred_to_the_folder_above_the_build(t):
    program = copy_of_the_program(t)
    t.write("far away/scenarios/partitions/bridge.scenario", "not Wavetank's")
    os.symlink(ROOT, t.path("my checkout"))
    t.write(f"far away/build/{NOTE}", "../../my checkout")
    finds_its_data(t, program)


@pytest.mark.parametrize("note", ["../gone", "", "x" * 5000], ids=["gone", "empty", "too long"])
def test_without_its_checkout_the_program_says_what_it_lacks(t, note):
    program = copy_of_the_program(t)
    t.write(f"far away/build/{NOTE}", note)
    t.wavetank("new", "--engine", "c", "mine", program=program).expect(
        4, err="share/wavetank is missing"
    )


@pytest.mark.slow
def test_a_subproject_provides_its_libraries_with_jansson_alone(t):
    wanted = "subproject('wavetank')\ndependency('wavetank')\ndependency('wavetank-sim')\n"
    t.write("parent/meson.build", "project('parent', 'c')\n" + wanted)
    os.mkdir(t.path("parent/subprojects"))
    os.symlink(ROOT, t.path("parent/subprojects/wavetank"))
    folder = subprocess.check_output(["pkg-config", "--variable=pcfiledir", "jansson"], text=True)
    t.write("only/jansson.pc", Path(folder.strip(), "jansson.pc").read_text("utf-8"))
    environment = os.environ | {"PKG_CONFIG_LIBDIR": t.path("only"), "CMAKE": "false"}
    said = subprocess.check_output(
        ["meson", "setup", "build", "parent"], cwd=t.folder, env=environment, text=True
    )
    assert "the program wavetank is not provided" in said


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("source", [ROOT, "parent"], ids=["alone", "as a subproject"])
def test_meson_prepares_a_build_folder_anywhere(t, source):
    """The program of this build stands in for the one that would take minutes to compile there."""
    t.write("parent/meson.build", "project('parent', 'c')\nsubproject('wavetank')\n")
    os.mkdir(t.path("parent/subprojects"))
    os.symlink(ROOT, t.path("parent/subprojects/wavetank"))
    subprocess.run(["meson", "setup", "far away/build", source], cwd=t.folder, check=True)
    targets = json.loads(t.read("far away/build/meson-info/intro-targets.json"))
    [path] = [row["filename"][0] for row in targets if row["id"].endswith("wavetank@exe")]
    finds_its_data(t, shutil.copy(PROGRAM, path))
