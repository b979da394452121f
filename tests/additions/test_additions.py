"""What docs/extending.md says of adding a command and a condition works as it stands there."""

import re

import pytest
from additions import additions
from build_folder import ROOT, built

ROWS = [row for _, _, row in additions(f"{ROOT}/docs/extending.md")]


@pytest.mark.parametrize("name", [re.search(r'\.name = "(\w+)"', row)[1] for row in ROWS])
def test_help_knows_the_addition_and_its_example_passes(t, name):
    assert len(ROWS) == 2
    program = built("docs/wavetank-additions")
    example = t.wavetank("help", name, program=program).out.partition("For example:\n\n")[2]
    assert name in example
    t.wavetank("run", t.write(f"{name}.scenario", example), program=program).expect(0)
