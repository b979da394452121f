"""In 0.7.0, two syncs in a row ended together. That release wrote the trace below."""

import json

from harness import ROOT

ENGINE = f"python3 -S {ROOT}/tests/engines/own_files/scripted_files.py plan.json"


def test_syncs_overlap_only_in_an_old_trace(t):
    t.write("plan.json", json.dumps({"steps": ["sync('a'); sync('b')"]}))
    path = f"{ROOT}/tests/compat/tears/overlap.trace.jsonl"
    t.wavetank("replay", "--engine", ENGINE, path).expect(0, out="the same again")
    for release, code in (("0.6.0", 0), ("0.8.0", 1)):
        t.write("other.trace.jsonl", t.read(path).replace('"0.7.0"', f'"{release}"'))
        t.wavetank("replay", "--engine", ENGINE, "other.trace.jsonl").expect(code)
