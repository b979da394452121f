"""Checks a paragraph "Why it waits" against the trace of its run."""

import os
import re
import subprocess
import sys
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[1] / x) for x in ("claims", "support")]

import checker
from build_folder import built
from stuck_runs import paragraph

NAMES = r"((?:n\d(?:, | and )?)+)"


def names(text):
    return set(re.findall(r"\bn\d\b", text))


def blames(text, servers, word):
    """Whether a clause with the word has only guilty servers as the last subject before it.  So
    a text cannot pass by listing all servers and types."""
    for sentence in re.split(r"(?<=\.) ", text):
        for clause in re.split(r"(?:[:;]|, but|, and|, although) (?=n\d [a-z]+ )", sentence):
            subject = re.match(rf"(?:The [a-z ]+ of )?{NAMES}", clause)
            if subject and names(subject[1]) <= servers and re.search(rf"\b{word}\b", clause):
                return True
    return False


def explain(program, folder, script, *arguments, env=None):
    """The paragraph of a run and its false claims, or None if it is not stuck."""
    Path(folder, "x.scenario").write_text(script)
    command = [program, "run", "--out", "out", *arguments, "x.scenario"]
    result = subprocess.run(
        command,
        cwd=folder,
        text=True,
        capture_output=True,
        env=os.environ | (env or {}),
        check=False,
    )
    lines = paragraph(result.stdout)
    if not lines or result.returncode != 1:
        return None
    trace = Path(folder, "out/json/x.trace.jsonl")
    return " ".join(lines), checker.problems(built("tests/print_claims"), [trace])


def score(runs):
    """Returns the number of stuck runs, those without the guilty party, and false claims."""
    stuck, missed, wrong = 0, [], []
    for name, found, servers, word in runs:
        if found:
            stuck += 1
            missed += [f"{name}\n  {found[0]}"] * (not blames(found[0], servers, word))
            wrong += [f"false: {claim}: {name}" for claim in found[1]]
    return stuck, missed, wrong
