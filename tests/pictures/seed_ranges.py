"""The further seeds that a release gives to the tests of random runs."""

import pytest


def for_a_release(seeds):
    """The seeds in ranges of 20, each of which becomes a case."""
    ranges = [seeds[first : first + 20] for first in range(0, len(seeds), 20)]
    return [pytest.param(part, marks=[pytest.mark.long]) for part in ranges]
