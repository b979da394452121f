"""A row of sim/checker/rules.h has every part, or it does not compile."""

import subprocess
from pathlib import Path

import pytest
from harness import ROOT

WHOLE = {
    "ID": "term_leaps",
    "promise": "TERM_RISES",
    "class": "RULE",
    "cause": '"was in term; leaps to term"',
    "title": '"%n skips terms"',
    "harm": '"%n deposes a leader."',
}


def compile_with(t, parts):
    table = Path(ROOT, "sim/checker/rules.h").read_text("utf-8")
    head = "#define RULES(X) \\\n"
    assert head in table
    t.write("rules.h", table.replace(head, f"{head}    X({', '.join(parts)}) \\\n"))
    t.write("use.c", '#include "rules.h"\n')
    command = ["cc", "-std=c23", "-fsyntax-only", "-w", "-I", ROOT, "use.c"]
    return subprocess.run(command, cwd=t.folder, capture_output=True, text=True, check=False)


def test_a_whole_row_compiles(t):
    done = compile_with(t, WHOLE.values())
    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize("part", WHOLE)
@pytest.mark.parametrize("instead", [None, "", '""', "NULL"])
def test_a_row_with_a_missing_part_does_not_compile(t, part, instead):
    parts = [text for text in (WHOLE | {part: instead}).values() if text is not None]
    assert compile_with(t, parts).returncode != 0


@pytest.mark.parametrize("part", ["cause", "title", "harm"])
def test_the_compiler_names_the_empty_text(t, part):
    done = compile_with(t, (WHOLE | {part: '""'}).values())
    assert f"the rule term_leaps has no {part}" in done.stderr
