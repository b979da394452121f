"""The verdict that the rolling upgrade to each patched build must get."""

import json
import shutil

import pytest
from upgrade_builds import template

VERDICTS = {
    "c_first_uncommitted": "only_mixed",
    "c_refusal_hint": None,
    "c_small_batches": None,
    "c_snapshot_header": "only_at_rollback",
    "c_state_as_text": "only_at_rollback",
    "go_conflict_hint": None,
    "go_pre_vote": "only_mixed",
    "go_renamed_field": "only_mixed",
    "goroutines_added_field": None,
    "goroutines_renamed_call": "only_mixed",
}


def check_verdict(t, name):
    language = name.split("_")[0]
    if not shutil.which("cc" if language == "c" else "go"):
        pytest.skip(f"there is no compiler for {language}")
    builds = "--engine", template(t.folder, name), "--against", template(t.folder, language)
    if name == "c_first_uncommitted":  # its adapter shows the changed field as `commit`
        builds += ("--waive=request_shows_the_commit",)
    seeds = "1..10" if name == "go_renamed_field" else "1..200"

    def classes(option, code):
        out = (
            t.wavetank("fuzz", "-j1", "--json", *builds, option, "--seeds", seeds).expect(code).out
        )
        return {line["class"] for line in map(json.loads, out.splitlines()[:-1])}

    verdict = VERDICTS[name]
    assert classes("--rollback", int(bool(verdict))) == ({verdict} if verdict else set())
    if verdict == "only_at_rollback":
        assert not classes("--mixed", 0)
