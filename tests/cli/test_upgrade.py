"""`wavetank new --upgrade` renews a folder's binding and leaves the user's files."""

import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from binding_checks import command
from harness import ROOT, check, version

FROZEN = Path(ROOT, "tests/compat/frozen/5853071")
LANGUAGES = ("go", "java", "python", "rust")


def contents(t, folder="mine"):
    top = Path(t.path(folder))
    return {str(path.relative_to(top)): path.read_bytes()
            for path in top.rglob("*") if path.is_file()}


def users_files(t, folder="mine"):
    return {path: text for path, text in contents(t, folder).items() if "wavetank" not in path}


def released(t, name, folder="mine"):
    shutil.copytree(FROZEN / name, t.path(folder))


def upgrade(t, folder="mine"):
    return t.wavetank("new", "--upgrade", folder)


def upgrades_cleanly(t, folder):
    before = users_files(t, folder)
    upgrade(t, folder).expect(0, out=f"of wavetank {version()}; build", not_out="kept")
    check(users_files(t, folder) == before, f"a file of the user's changed in {folder}")
    after = contents(t, folder)
    upgrade(t, folder).expect(0, out="already has", not_out="renewed")
    check(contents(t, folder) == after, f"a second upgrade changed {folder}")


def test_every_binding_has_the_programs_version(t):
    for path, pattern in {
        "go/wavetank.go": r'const Version = "(.*)"',
        "java/pom.xml": r"(?m)^  <version>(.*)<",
        "java/src/main/java/wavetank/Wavetank.java": r'VERSION = "(.*)"',
        "python/pyproject.toml": r'(?m)^version = "(.*)"',
        "python/wavetank/__init__.py": r'__version__ = "(.*)"',
        "rust/Cargo.toml": r'(?m)^version = "(.*)"',
    }.items():
        found = re.search(pattern, Path(ROOT, "sim/engines/sdk", path).read_text("utf-8"))[1]
        check(found == version(), f"{path} has {found}")


def test_a_new_folder_is_current_and_a_damaged_one_is_repaired(t):
    for language in LANGUAGES:
        t.wavetank("new", "--engine", language, language).expect(0)
        fresh = contents(t, language)
        upgrade(t, language + "/").expect(0, out=f"{language} already has")
        shutil.rmtree(t.path(f"{language}/wavetank"))
        upgrade(t, language).expect(0, out=f"added    {language}/wavetank/")
        check(contents(t, language) == fresh, language)


def test_folders_of_the_last_release_get_the_new_binding(t):
    for language in LANGUAGES:
        released(t, f"new/my_{language}", language)
        upgrades_cleanly(t, language)
    check(not t.exists("python/wavetank.py"), "the obsolete module is still there")
    check(not t.exists("go/wavetank/go.mod"), "the package has become a module")
    check(not t.exists("rust/src/wavetank/lib.rs") and not t.exists("rust/wavetank"), "a crate")
    t.wavetank("run", "--no-trace", "--engine", f"{sys.executable} -S python/main.py",
               "python/first.scenario").expect(0, out="1 passed")


def test_the_last_releases_java_adapter_compiles_against_the_new_binding(t):
    """tests/long/own-repository also builds those in Go and Rust."""
    if not shutil.which("javac"):
        pytest.skip("javac is not installed")
    released(t, "new/my_java")
    upgrade(t).expect(0)
    command(t, "javac", "-J-XX:TieredStopAtLevel=1", "-d", "classes", "Main.java")


def test_folders_of_the_first_release_count_as_unchanged(t):
    git = ["git", "-C", ROOT, "-c", f"safe.directory={ROOT}", "archive", "c5ea910:sim/engines/new"]
    archive = shutil.which("git") and subprocess.run(git, capture_output=True, check=False).stdout
    if not archive:
        pytest.skip("this tree has no history")
    subprocess.run(["tar", "-x"], input=archive, cwd=t.folder, check=True)
    t.write("rust/src/wavetank/mod.rs", t.read("rust/src/wavetank/mod.rs").replace("my_raft", "r2"))
    for language in LANGUAGES:
        upgrades_cleanly(t, language)


def test_a_lab_gets_the_new_adapter_and_keeps_its_settings(t):
    released(t, "lab/anna")
    settings = t.read("mine/lab.json")
    t.write("mine/adapter/notes.txt", "mine")
    upgrade(t).expect(0, out=["renewed  mine/adapter/lab_server.go", "removed  mine/kit/go.mod",
                              "now has the lab adapter"], not_out="kept")
    check((t.read("mine/lab.json"), t.read("mine/adapter/notes.txt")) == (settings, "mine"), "lost")
    check(not t.exists("mine/kit") and "=> ./wavetank" in t.read("mine/go.mod"), "the old binding")


def test_a_changed_file_of_the_binding_is_kept_beside_it(t):
    released(t, "new/my_python")
    first = t.read("mine/wavetank.py") + "# mine\n"
    t.write("mine/wavetank.py", first)
    upgrade(t).expect(0, out=["kept     mine/wavetank.py.yours", "removed  mine/wavetank.py"],
                      err="your changes to 1 file")
    current = t.read("mine/wavetank/aio.py")
    for text in ("second", ""):
        t.write("mine/wavetank/aio.py", text)
        upgrade(t).expect(0, out="renewed  mine/wavetank/aio.py")
    names = ("wavetank.py.yours", "wavetank/aio.py.yours", "wavetank/aio.py.yours.2",
             "wavetank/aio.py")
    check([t.read(f"mine/{name}") for name in names] == [first, "second", "", current], "lost")


def test_the_lock_file_tells_an_older_file_from_a_changed_one(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    fresh, lock = contents(t), t.read("mine/wavetank.lock")
    checksum = re.search(r"(\w+) wavetank_asyncio.py", lock)[1]
    old = fresh["wavetank_asyncio.py"]
    for path in ("mine/wavetank/aio.py", "mine/wavetank/old/gone.py", "outside.py"):
        t.write(path, old)
    paths = ("wavetank/aio.py", "wavetank/old/gone.py", "../outside.py", t.path("outside.py"))
    t.write("mine/wavetank.lock", lock + "".join(f"{checksum} {path}\r\n" for path in paths))
    upgrade(t).expect(0, out="removed  mine/wavetank/old/gone.py", not_out=["kept", "outside"])
    check(contents(t) == fresh and not t.exists("mine/wavetank/old"), sorted(contents(t)))
    check(t.exists("outside.py"), "a file outside the folder was removed")


def test_a_users_file_or_a_link_in_the_way_stops_everything(t):
    released(t, "new/my_java")
    t.write("mine/wavetank/Scenarios.java", "// mine")
    before = contents(t)
    upgrade(t).expect(2, err=["overwrite mine/wavetank/Scenarios.java", "nothing was changed"])
    check(contents(t) == before, "a refusal changed files")
    Path(t.path("mine/wavetank/Scenarios.java")).unlink()
    shutil.move(t.path("mine/wavetank"), t.path("shared"))
    Path(t.path("mine/wavetank")).symlink_to("../shared")
    before = contents(t, "shared")
    upgrade(t).expect(2, err="mine/wavetank is a link")
    check(contents(t, "shared") == before, "it wrote through a link")


def test_other_folders_and_options_are_refused(t):
    t.write("other/main.py", "import wavetank")
    upgrade(t, "other").expect(2, err=["other is no engine's folder", "wavetank new --engine"])
    upgrade(t, "other/main.py").expect(2, err="there is no folder other/main.py")
    upgrade(t, f"{ROOT}/sim/engines/new/python").expect(2, err="own template")
    for words in ([], ["a", "b"], ["--engine", "go", "other"]):
        t.wavetank("new", "--upgrade", *words).expect(2, err="takes one folder and no other option")
    check(list(contents(t, ".")) == ["other/main.py"], "a refusal wrote files")


def test_an_engine_in_a_folder_named_wavetank_is_not_taken_for_a_binding(t):
    for language in ("go", "rust"):
        t.wavetank("new", "--engine", language, f"{language}/wavetank").expect(0)
        before = contents(t, language)
        upgrade(t, language).expect(2, err=f"but {language}/wavetank is one")
        check(contents(t, language) == before, language)
    for number, path in enumerate(("wavetank/__init__.py", "wavetank.py", "wavetank/Server.java",
                                   "src/wavetank/mod.rs", "wavetank/run.go", "lab.json")):
        t.write(f"own{number}/{path}", "mine")
        upgrade(t, f"own{number}").expect(2, err="is no engine's folder with a binding")
        check(contents(t, f"own{number}") == {path: b"mine"}, path)


def test_a_binding_is_recognized_without_its_lock_file_and_with_every_file_changed(t):
    for language in LANGUAGES:
        released(t, f"new/my_{language}", f"old_{language}")
        t.wavetank("new", "--engine", language, language).expect(0)
        Path(t.path(f"{language}/wavetank.lock")).unlink()
        for folder in (language, f"old_{language}"):
            for path, text in contents(t, folder).items():
                t.write(f"{folder}/{path}", text.replace(b"\n", b"\r\n"))
            upgrade(t, folder).expect(0, out=["kept", "now has"])


def test_names_that_cannot_work_are_refused(t):
    for language, name in (("c", "raft"), ("python", "native"), ("rust", "build")):
        t.wavetank("new", "--engine", language, name).expect(2, err=f"'{name}' is no name")
        check(not t.exists(name), f"{name} was written")
    t.wavetank("new", "--engine", "go", "raft").expect(0)


def test_a_plugin_has_nothing_to_renew(t):
    released(t, "new/my_c")
    before = contents(t)
    upgrade(t).expect(0, out="has no copy of a binding")
    check(contents(t) == before, "a file changed")
