"""Traces of earlier releases replay with their rules, although they now have other events."""

import json
from pathlib import Path

import pytest
from harness import ROOT, Case

STORED = Path(__file__).with_name("stored")


@pytest.mark.parametrize(
    ("name", "library"),
    [("late_await", ""), ("hidden_unknown", "craft.so"), ("second_answer", "hashicorp.so")],
)
def test_it_replays(t: Case, name: str, library: str) -> None:
    built = Path(ROOT, "build/engines", library)
    if library and not built.exists():
        pytest.skip(f"needs `tools/engines {built.stem}`")
    engine = ["--engine", str(built)] if library else []
    stored = STORED / f"{name}.trace.jsonl"
    t.wavetank("replay", *engine, str(stored)).expect(0)
    t.write(f"{name}.scenario", json.loads(stored.read_text().splitlines()[0])["source"][0]["text"])
    t.wavetank("run", *engine, f"{name}.scenario").expect(0)
    t.wavetank("diff", "--ignore-script", str(stored), f"out/json/{name}.trace.jsonl").expect(1)
