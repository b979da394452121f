"""The further seeds that `.ci/long diagrams` gives to the tests of random runs."""

import os


def for_the_long_check(seeds):
    """The seeds in ranges of 20, each of which becomes a case.  Elsewhere there are none."""
    if not os.environ.get("DIAGRAMS_WHOLE"):
        return []
    return [seeds[first : first + 20] for first in range(0, len(seeds), 20)]
