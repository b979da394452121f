"""The paragraph "Why it differs" tells where each kind of value comes from."""

import pytest
from difference_stories import ORIGINS
from report_parts import explanation


@pytest.mark.parametrize("script", ORIGINS)
def test_the_origin_of_a_value_is_told(t, script):
    assert explanation(t, script) == f"Why it differs: {ORIGINS[script]}"
