"""Releases 0.6.0 and 0.7.0 tear an own file differently, and the traces of both replay.

Each release wrote its trace in tears/ with the engine and the plan below."""

import json
import sys

import pytest
from harness import ROOT

ENGINE = f"python3 -S {ROOT}/tests/engines/own_files/scripted_files.py plan.json"
PLAN = {
    "start": "[Path(x).write_text('old') for x in ('appended', 'emptied', 'grown', 'retried')]",
    "steps": ["put('retried', 'more'); os.utime('retried', (1e9, 1e9)); sync('retried'); "
              "put('appended', 'abcdefgh'); os.truncate('emptied', 0); put('emptied', 'newer'); "
              "os.truncate('grown', 20000)"] * 6,
}


@pytest.mark.skipif(sys.platform != "linux", reason="only there a truncation is seen")
@pytest.mark.parametrize(("release", "other"), [("0.6.0", "0.7.0"), ("0.7.0", "0.6.0")])
def test_the_traces_program_chooses_the_tear(t, release, other):
    t.write("plan.json", json.dumps(PLAN))
    path = f"{ROOT}/tests/compat/tears/{release}.trace.jsonl"
    t.wavetank("replay", "--engine", ENGINE, path).expect(0, out="the same again")
    t.write("other.trace.jsonl", t.read(path).replace(f'"{release}"', f'"{other}"'))
    t.wavetank("replay", "--engine", ENGINE, "other.trace.jsonl").expect(1)
