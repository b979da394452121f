"""Each patch of pairs/ makes a new build of a template, whose rolling upgrade gets its verdict.

The verdicts are model-labelled, and were written down before any run.  test_real_libraries.py has
the pairs in Go."""


import pytest
from pair_verdicts import VERDICTS, check_verdict
from upgrade_builds import UPGRADES


def test_each_patch_has_a_verdict():
    assert sorted(path.stem for path in UPGRADES.glob("pairs/*")) == sorted(VERDICTS)


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("name", [name for name in VERDICTS if name.startswith("c_")])
def test_a_pair_gets_its_verdict(t, name):
    check_verdict(t, name)
