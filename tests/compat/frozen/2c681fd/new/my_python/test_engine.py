"""One test for each scenario here, in scenarios/ and in found/, and one for a short search."""

from wavetank.testing import scenario_tests

test_engine = scenario_tests(__file__, "main.py")
