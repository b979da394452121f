"""The parts of the test runner that need no simulator."""

import pytest
from wavetank import testing


def test_scenarios_are_named_by_their_paths(tmp_path):
    for name in ("first", "search", "scenarios/a/b.c", "found/x", "found/.hidden", "other/y"):
        path = tmp_path / f"{name}.scenario"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
    assert testing._scenario_names(tmp_path) == [
        "first", "search.scenario", "scenarios/a/b.c", "found/x"]


def test_a_finding_replaces_no_file_and_is_saved_once(tmp_path):
    finding, found = tmp_path / "bug.scenario", tmp_path / "found"
    for text, name in (("a", "bug"), ("b", "bug.2"), ("c", "bug.3"), ("b", "bug.2")):
        finding.write_text(text)
        assert testing._save(finding, found) == found / f"{name}.scenario"
    assert sorted(path.read_text() for path in found.iterdir()) == ["a", "b", "c"]


@pytest.mark.parametrize("named, problem",
                         [("", "not on the PATH"), ("nothing", "is nothing, which")])
def test_a_missing_program_is_explained(monkeypatch, tmp_path, named, problem):
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setenv("WAVETANK", named)
    with pytest.raises(pytest.fail.Exception, match=f"(?s){problem}.*tools/demo"):
        testing._program()


@pytest.mark.parametrize("seeds", ["0", "1..5", "-3", "many"])
def test_a_wrong_number_of_seeds_is_explained(tmp_path, seeds):
    with pytest.raises(pytest.fail.Exception, match="must be a number of seeds"):
        testing._search(tmp_path, "engine", seeds, tmp_path)
