"""The shared generator draws every kind of fault, network and load that the language has."""

import re
import subprocess

import pytest
from build_folder import built
from command_forms import OPTIONAL, TABLE, choices
from random_scenarios import stuck, under_load, with_outage, with_reactions, with_writes

SHAPES = with_writes, under_load, with_outage, stuck, with_reactions
# Repairs are in the rows of faults, and a named place belongs to the source of one library.
NO_KINDS = re.compile(r'.* ok$|preempt NODE at "PLACE"')
PLACEHOLDERS = {
    "A": r"n\d", "B": r"(?:n\d|others)", "NODE": r"n\d", "NODES": r"(?:n\d ?|others|all)+",
    "TYPE": r"[A-Z]\w+", "#ID": r"#\d+", "NAME": r"\w+", '"command"': '".*"', '"query"': '".*"',
    '"reason"': '".*"', "+DURATION": r"\+\w+", "-DURATION": r"-\w+",
}  # fmt: skip


@pytest.fixture(scope="module")
def lines():
    runs = [(seed, "hashicorp" if seed % 10 == 0 else "native") for seed in range(200)]
    return {line for shape in SHAPES for run in runs for line in shape(*run).lines}


def pattern_of(form):
    """Matches the lines of this form, with or without its optional parts."""
    words = [
        PLACEHOLDERS.get(word, r"\S+" if word.isupper() else re.escape(word))
        for word in re.sub(OPTIONAL, " []", re.sub(OPTIONAL + r"(?=\])", "", form)).split()
    ]
    return " ".join(words).replace(r" \[\]", "(?: .+)?")


def undrawn(forms, lines):
    return [x for x in forms if not any(re.fullmatch(pattern_of(x), line) for line in lines)]


def test_a_form_that_is_never_drawn_is_noticed():
    forms = ["hold disk NODES", "hold TYPE", "disk NODES error read [N]", "skew NODES -DURATION"]
    assert undrawn(forms, ["hold disk n1", "disk n2 error read", "skew n1 +2s"]) == forms[1::2]


@pytest.mark.slow
def test_every_form_of_a_fault_is_drawn(lines):
    names = subprocess.check_output([built("tests/fault_commands")], text=True).split()
    assert "partition" in names
    forms = [form for name in names for form in TABLE[name].forms if not NO_KINDS.match(form)]
    # The direction of a link is no kind of its own.
    assert not undrawn(forms, lines | {line.replace("<->", "->") for line in lines})


@pytest.mark.slow
def test_every_part_of_a_load_is_drawn(lines):
    forms = [
        choice
        for form in TABLE["load"].forms
        for part in re.finditer(OPTIONAL, form)
        for choice in choices(f"{form[: part.start()]} {part[1]}{form[part.end() :]}")
    ]
    assert not undrawn(TABLE["load"].forms + forms, lines)


@pytest.mark.parametrize("shape", SHAPES)
def test_every_shape_has_every_network(t, shape):
    networks = re.findall(r"(\w+): ", t.wavetank("help", "network").out)
    assert "tcp" in networks
    drawn = {line for seed in range(4) for line in shape(seed).lines}
    assert {f"option network {x}" for x in networks} <= drawn


@pytest.mark.slow
def test_the_scenarios_have_no_mistakes(t):
    for shape in SHAPES:
        for seed in range(50):
            run = shape(seed)
            t.write(f"{shape.__name__}{seed}.scenario", run.text(run.faults[: seed % 3]))
    t.wavetank("check", ".").expect(0)
