"""Whatever is a test in the tree is run: by this build or by pytest."""

import re
import subprocess
from fnmatch import fnmatch
from pathlib import Path

import pytest
from build_folder import BUILD, ROOT, introspection
from found import MAIN
from harness import check_none

CASE = re.compile(r"^def (test_\w+)\(", re.M)


def texts(root, *patterns):
    """The files of the tree that fit, without those of build folders."""
    paths = [path.relative_to(root) for pattern in patterns for path in Path(root).glob(pattern)]
    return {str(path): Path(root, path).read_text("utf-8") for path in paths
            if Path(root, path).is_file() and not path.parts[0].startswith("build")}


def not_built(root, sources):
    files = texts(root, "*/test/*.c", "*/*/test/*.c", "*/*/*/test/*.c")
    return [path for path in files if MAIN.search(files[path]) and Path(root, path) not in sources]


def not_collected(root, patterns):
    return [path for path, text in texts(root, "tests/*/*.py").items()
            if CASE.search(text)
            and not any(fnmatch(path if "/" in p else Path(path).name, p) for p in patterns)]


def hidden_cases(root):
    """Of two functions with one name, Python keeps the second."""
    for path, text in texts(root, "tests/*/*.py").items():
        names = CASE.findall(text)
        yield from (f"{path}: {name}" for name in set(names) if names.count(name) > 1)


@pytest.mark.usefixtures("planted_bugs")  # without them, some tests are left out on purpose
def test_every_unit_test_is_built():
    if subprocess.call(["pkg-config", "--exists", "check"]):
        pytest.skip("Check is not installed (Debian: check)")
    sources = {Path(source).resolve() for target in introspection("targets")
               for part in target["target_sources"] for source in part.get("sources", [])}
    assert not not_built(Path(ROOT).resolve(), sources), (
        f"they are newer than the build folder.  Run: meson setup --reconfigure {BUILD}")


def test_every_file_with_cases_is_collected(pytestconfig):
    check_none(not_collected(ROOT, pytestconfig.getini("python_files")))


def test_no_case_hides_another():
    check_none(hidden_cases(ROOT))


def test_tests_that_nothing_starts_are_named(t):
    case = "def test_lazy(t): pass\n"
    for name in ("unused", "test_good"):
        t.write(f"tests/cli/{name}.py", case)
    t.write("tests/cli/test_twice.py", case + case)
    for name in ("a/b/c/test/deep.c", "a/test/built.c"):
        t.write(name, "int main(void) {}\n")
    assert not_collected(t.folder, ["test_*.py"]) == ["tests/cli/unused.py"]
    assert list(hidden_cases(t.folder)) == ["tests/cli/test_twice.py: test_lazy"]
    assert not_built(t.folder, {Path(t.path("a/test/built.c"))}) == ["a/b/c/test/deep.c"]
