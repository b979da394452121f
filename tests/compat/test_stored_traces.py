"""Every stored trace opens up to its last event, whether or not today's run is the same."""

import json
from pathlib import Path

import pytest
from page_data import page_run

HERE = Path(__file__).parent
# These are recordings of single servers, which only `merge` reads.
UNMERGED = {"frozen/c5ea910/a.jsonl", "frozen/c5ea910/b.jsonl"}


def is_trace(path):
    return not path.is_symlink() and path.read_bytes().startswith(b'{"format":"wavetank-trace/')


TRACES = sorted(
    {str(path.relative_to(HERE)) for path in HERE.rglob("*.jsonl") if is_trace(path)} - UNMERGED
)


def test_every_release_has_a_stored_trace():
    releases = {name.split("/")[1] for name in TRACES if name.startswith("frozen/")}
    assert releases == {folder.name for folder in (HERE / "frozen").iterdir()}


@pytest.mark.parametrize("name", TRACES)
def test_it_opens_whole(t, name):
    path = str(HERE / name)
    lines = [json.loads(line) for line in Path(path).read_text("utf-8").splitlines()]
    events = sum("kind" in line for line in lines[1:])

    checked = t.wavetank("check", path)
    assert checked.code == 0 or (checked.code == 1 and "violated" in checked.err), checked.story()
    assert "unknown fields" not in checked.err

    t.wavetank("render", "--svg", "--prepare", "--csv", path).expect(0)
    (table,) = Path(t.path("out/csv")).rglob("*.csv")
    assert f"\n{events}," in table.read_text("utf-8")

    t.wavetank("page", "--out", "page.html", path).expect(0)
    shown = page_run(Path(t.path("page.html")))["events"]["words"]
    assert len(shown) in (events, events + checked.code), "a recording gets its violation added"

    t.wavetank("replay", "--at", str(events), path).expect(0, out=f"E{events} ")
    t.wavetank("replay", "--step", path, stdin=f":goto {events}\n").expect(0, out=f"E{events} ")
