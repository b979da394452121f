"""How tools/mutate draws its mutants, and the limits on what it runs."""

import os
import sys
from pathlib import Path

import pytest
from harness import ROOT, check

sys.path.insert(0, os.path.join(ROOT, "tools/testing"))
from mutants import by_line, draw
from mutation_score import run

SOURCE = """/* a == b
   is 1 */
void f(int a)
{
    assert(a > 0);
    if (a == 7)
        say("a == 7");
    say(a,
        b(a));
}
"""


def test_only_code_is_mutated(t):
    lines = [[m.new.strip() for m in mutants] for mutants in by_line("f.c", SOURCE)]
    check(lines == [["if (a != 7)", "if (a == 8)", "if (true)", "if (false)"], [";"]], lines)


def test_a_sample_depends_on_its_seed_and_survives_an_edit(t):
    def sample(seed):
        return [m.new for m in draw(Path(t.folder), ["f.c"], seed)]

    source = "".join(f"    x += {i};\n" for i in range(40))
    t.write("f.c", source)
    first = sample(1)
    check(len(first) == 40 and sample(2) != first, first)
    t.write("f.c", "/* a new comment */\n" + source)
    check(sample(1) == first, sample(1))


def test_a_command_ends_at_the_limit_of_all_its_processes(t):
    if not Path("/proc/self/stat").exists():
        pytest.skip("there is no /proc")
    endless = "echo begun; while :; do sh -c 'ulimit -t 1; while :; do :; done'; done"
    result = run(["sh", "-c", endless], 0, t.folder, dict(os.environ))
    check(result == (-9, b"begun\n"), result)
