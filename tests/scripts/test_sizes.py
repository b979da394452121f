"""A long file is reported, and fails nothing."""

import sys

from harness import ROOT


def test_only_long_files_are_named(t):
    t.write("docs/long.md", "word " * 3000)
    t.write("docs/short.md", "word " * 10)
    t.write("sim/node/long.c", "\n" * 801)
    t.write("sim/node/short.c", "\n" * 800)
    t.wavetank(f"{ROOT}/tools/linters/sizes.py", program=sys.executable).expect(
        0, out=["3,010 words", "docs/long.md has 3,000", "long.c has 801 lines"], not_out="short"
    )
