"""A `partition` whose groups overlap is pointed to `cut`."""

import pytest


@pytest.mark.parametrize(
    ("groups", "cut"),
    [
        ("n1 n2 n3 | n3 n4 n5", "cut n1 n2 <-> n4 n5"),
        ("n5 n2 n3 | n1 n2 n3", "cut n5 <-> n1"),
        ("n1 n2 | n2 n3 | n4", "cut NODES <-> NODES"),
        ("n1 n2 | n2", "cut NODES <-> NODES"),
        ("n1 leader | leader n2", "cut NODES <-> NODES"),
    ],
)
def test_overlapping_groups(t, groups, cut):
    scenario = t.scenario("x.scenario", f"cluster 5\npartition {groups}\n")
    t.wavetank("run", scenario).expect(2, err=["a node stands on both sides", f": {cut}\n"])
