"""each_once() tries every value of a product of parameters, but not every pair."""

from each_once import each_once


def test_each_value_is_tried_once():
    assert each_once("abcde", [1, 2]) == [("a", 1), ("b", 2), ("c", 1), ("d", 2), ("e", 1)]
    assert each_once("ab", [1, 2], also=[("a", 1), ("a", 2)]) == [("a", 1), ("b", 2), ("a", 2)]
