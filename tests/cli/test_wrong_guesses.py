"""A wrong guess is refused, and gets the user's own command line with the correction."""

import re
import shlex
from pathlib import Path

import pytest
from harness import ROOT

GUESSES = {
    "debug 'a b.scenario' --seed 4": "replay --step 'a b.scenario' --seed 4",
    "draw x.scenario --output x.svg": "render x.scenario --out x.svg",
    "test x.scenario --runs=2": "run x.scenario --seeds 1..2",
    "rnu --sede 3 x.scenario": "run --seed 3 x.scenario",
    "run -seed 3 -qj1 x.scenario": "run --seed 3 -qj1 x.scenario",
    "run -count=2 x.scenario": "run --seeds 1..2 x.scenario",
    "run ./...": "run .",
    "run x": "run x.scenario",
    "replay x --at 3": "replay x.scenario --at 3",
    "run --debug x.scenario": "replay --step x.scenario",
    "run --step x.scenario": "replay --step x.scenario",
    "replay --text x.scenario": "render --text x.scenario",
    "render --format mermaid x.scenario": "render --mermaid x.scenario",
    "render x.scenario --format=puml": "render x.scenario --plantuml",
    "render --text --to 30 --from 10 x.scenario": "render --text --events 10..30 x.scenario",
    "render --no-heartbeats x.scenario": "render --hide heartbeats x.scenario",
    "compare x.scenario x.scenario": "diff x.scenario x.scenario",
    "explain x.scenario": "replay x.scenario",
    "x.scenario --seed 2": "run x.scenario --seed 2",
    "fuzz --seed 3 --time-limit 5": "fuzz --seeds 3..3 --for 5s",
}


def hint(done):
    return done.err.split("= ", 1)[1].strip()


@pytest.mark.parametrize("guess", GUESSES)
def test_the_corrected_command_works(t, guess):
    for name in "x.scenario", "a b.scenario":
        t.write(name, "cluster 3\nelect n1\n")
    done = t.wavetank(*shlex.split(guess)).expect(2)
    assert (done.out, hint(done)) == ("", f"wavetank {GUESSES[guess]}")
    t.wavetank(*shlex.split(GUESSES[guess])).expect(0)


def test_what_has_no_counterpart_is_named(t):
    done = t.wavetank("fuzz", "--nodes", "5", "--runs", "20").expect(2)
    assert hint(done) == "without --nodes:  wavetank fuzz --seeds 1..20"
    assert hint(t.wavetank("run", "--fail-fast", "x.scenario")) == "see: wavetank run --help"


@pytest.mark.parametrize("guess", [
    "render --seeds 1..3",
    "render --last 20", "render --first 20", "render --from n1", "run --sede 1..3",
    "run --config raft.toml", "replay --until crash", "run --sedes 5",
])  # fmt: skip
def test_no_command_is_suggested_with_a_refused_value_or_another_meaning(t, guess):
    done = t.wavetank(*guess.split(), t.write("x.scenario", "cluster 3\n")).expect(2)
    assert hint(done) == f"see: wavetank {guess.split()[0]} --help"


def test_commands_for_the_debugger_go_through_a_pipe(t):
    done = t.wavetank("replay", "-ex", "break n1 leader", "-ex", "continue", "x.scenario")
    piped = "printf '%s\\n' ':break n1 leader' :continue"
    assert hint(done.expect(2)) == f"{piped} | wavetank replay --step x.scenario"


@pytest.mark.slow
def test_every_row_of_the_table_names_what_exists(t):
    table = Path(ROOT, "tools/wavetank/cli/guess_table.c").read_text("utf-8")
    rows = re.findall(r'\{(?:NULL|"([^"]+)"),\s*"[^"]+",\s*"([^"]+)"', table)
    assert len(rows) > 50
    for after, right in rows:
        words = right.replace("%", "1").split()
        for command in after.split() if right.startswith("-") else [words.pop(0)]:
            t.wavetank(command, *words, "--help").expect(0)
