"""A repair that is offered lasts, and is one that an operator would choose."""

import pytest
from path_reasons import engine_options


def repairs(t, script, *options):
    path = t.write("x.scenario", script.replace("; ", "\n") + "\n")
    out = t.wavetank("run", *options, path).expect(1).out
    return out.partition("What would make it hold\n")[2].split("\n\n")[0]


@pytest.mark.slow
def test_a_leader_hands_over_before_its_shutdown(t):
    script = (
        'cluster 3; elect n1; load "add 1" every 20ms; shutdown n1; advance 600ms; '
        "expect outage at most 100ms"
    )
    assert repairs(t, script).startswith("  with `transfer leader` before line 4")
    assert "transfer" not in repairs(t, script.replace("shutdown", "crash"))


@pytest.mark.slow
@pytest.mark.long
def test_a_removed_node_is_not_restarted_to_lead_for_a_moment(t):
    script = (
        "cluster 5; option pre_vote on; preset elected n3; partition n1 n2 n3 | n4 n5; "
        "remove n3; advance 2s; crash n3; await leader within 5s"
    )
    told = repairs(t, script, *engine_options("etcd.so"))
    assert told.startswith("  with `heal`") and "restart" not in told


@pytest.mark.slow
def test_leases_are_offered_only_for_a_lease_read(t):
    script = 'cluster 3; preset elected n1; crash n2 n3; read n1 "get" as r; await r ok within 50ms'
    assert "lease_reads" not in repairs(t, script, *engine_options("etcd.so"))
    script = 'cluster 3; elect n1; advance 60ms; read n1 "get" lease as r; expect r ok'
    assert "option lease_reads on" in repairs(t, script)
