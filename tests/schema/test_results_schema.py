"""What --json prints fits docs/reference/results.schema.json, which explains a search's keys."""

import json
from pathlib import Path

import pytest
from harness import ROOT, needs_bugs
from validate import Validator


@pytest.mark.slow
@pytest.mark.parametrize("command", [
    "fuzz --bug vote_twice --seeds 1..3",
    "fuzz --bug vote_twice --against native --seeds 1..3",
    "conformance native --bug vote_twice --seeds 1..3"
    " --scenarios scenarios/partitions/bridge.scenario",
    "run --bug vote_twice scenarios/partitions/bridge.scenario missing.scenario",
    f"import {ROOT}/docs/examples/logs/three_servers.txt",
], ids=["search", "comparison", "conformance", "run", "import"])
def test_the_output_fits_the_schema(t, command):
    needs_bugs(t)
    schema = json.loads(Path(ROOT, "docs/reference/results.schema.json").read_text("utf-8"))
    for name in ("finding", "summary", "engine", "cause", "run_result", "run_summary"):
        schema["$defs"][name]["additionalProperties"] = False
    out = t.wavetank(*command.split(), "--json").out
    assert out
    for text in out.splitlines() if command.startswith(("fuzz", "run")) else [out]:
        assert not Validator(schema).errors(json.loads(text)), text
