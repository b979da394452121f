"""Text diagrams give each character as many cells as a terminal does, and --ascii adds no words."""

import re

import pytest
from text_diagrams import text_of


@pytest.mark.parametrize(
    ("letters", "cells"),
    [("ผู้", 1), ("कु", 1), ("e\u0301", 1), ("a\u200d", 1), ("⚠", 1), ("➜", 1), ("✅", 2), ("語", 2)],
)
def test_a_long_word_fills_its_lines(t, letters, cells):
    def per_line(word):
        text = text_of(t, f'cluster 3\nnote n1 "{word * 120}"\n')
        return max(line.count(word) for line in text.splitlines())

    assert per_line(letters) == per_line("z") // cells


@pytest.mark.parametrize("summary", [[], ["--summary"]])
def test_ascii_does_not_translate_the_signs_in_a_users_text(t, summary):
    scenario = 'cluster 3\napp kv\nsection "✓ a → b"\nelect n1\nnote n1 "✓ done … ×"\n'
    scenario += 'propose n1 "put x ✓"\nsettle\nexpect n1 leader\n'
    text = text_of(t, scenario, "--ascii", *summary)
    assert "? a ? b" in text and "? done ? ?" in text and "put x ?" in text
    assert re.findall("passed:.*", text) == ([] if summary else ["passed: n1 leader"])


def test_a_negative_number_keeps_its_sign_in_ascii(t):
    text = text_of(t, "cluster 3\nelect n1\ndrift n1 -25%\nadvance 100ms\n", "--summary", "--ascii")
    assert "drifts by -25%" in text
