"""A binding ignores a message without `raw` whose type only the other build declares."""

import json
import shutil
import subprocess

import pytest
from upgrade_builds import ROOT, run


@pytest.mark.slow
@pytest.mark.parametrize(
    ("language", "needs", "command"),
    [("python", "python3", ["python3", "main.py"]), ("java", "javac", ["java", "@engine"])],
)
def test_an_unknown_type_is_not_understood(t, language, needs, command):
    if not shutil.which(needs):
        pytest.skip(f"{needs} is not installed")
    t.wavetank("new", "--engine", language, "mine").expect(0)
    if language == "java":
        run(t.path("mine"), "javac", "-d", "classes", "Main.java")
    lines = (ROOT / "docs/examples/exchange.txt").read_text("utf-8").splitlines()
    hello, start = [line[2:] for line in lines if line.startswith("> ")][:2]
    node = json.loads(start)["node"]
    message = {"call": "receive", "node": node, "now": 1, "from": "n2", "type": "Nudge", "term": 1}
    calls = f"{hello}\n{start}\n{json.dumps(message)}\n"
    done = subprocess.run(
        command, cwd=t.path("mine"), input=calls, capture_output=True, text=True, check=True
    )
    answer = json.loads(done.stdout.splitlines()[-1])
    assert answer["ignored"] == "not understood: this build has no type Nudge"
