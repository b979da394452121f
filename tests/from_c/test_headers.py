"""The public headers leave a program's own names and warnings alone."""

import subprocess

from build_folder import ROOT, compiler


def check_syntax(t, text):
    source = t.write("own.c", f'#include "sim/sim.h"\n{text}\n')
    words = [*compiler(), "-Wall", "-fsyntax-only", f"-I{ROOT}", source]
    done = subprocess.run(words, cwd=t.folder, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return done.stderr


def test_a_member_may_have_any_plain_name(t):
    assert check_syntax(t, "struct change { int by_hand, manual_leave; };") == ""


def test_the_warning_about_missing_braces_stays_on(t):
    assert "missing-braces" in check_syntax(t, "struct pair { int a[2], b; } p = {1, 2, 3};")
