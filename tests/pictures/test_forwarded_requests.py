"""A request that a follower passes on keeps its own entry and its quorum, also in a failover."""

import random

import pytest
from harness import check_none
from hosted_library import built_engine
from load_checks import check
from load_pictures import TRACE

pytestmark = pytest.mark.slow


def on_etcd(t, text):
    wrong, checked = check(t, text, built_engine("etcd", "etcd.so"))
    check_none(wrong)
    return checked


@pytest.mark.parametrize("disk", ["", "tolerant\ndisk n3 slow 30ms\n"])
def test_a_write_that_never_arrives_does_not_get_the_entry_of_an_equal_one(t, disk):
    on_etcd(
        t,
        f'cluster 3\noption modes "advance forwarding"\noption pre_vote on\n{disk}elect n1\n'
        'isolate n3\nload lost "add 1" every 100ms to n3\nload a "add 2" every 100ms to n1\n'
        'load b "add 1" every 100ms to n2\ndisk n1 slow 10ms\nadvance 1500ms\n',
    )
    summary = t.wavetank("render", "--summary", "--text", TRACE).expect(0).out
    assert "30 commands" in summary
    assert "committed all the same" not in summary


@pytest.mark.parametrize("node", ["n2", "n3"])
@pytest.mark.parametrize("fault", ["isolate n1", "cut n1 -> others"])
def test_a_read_that_the_next_leader_confirms_shows_its_quorum(t, node, fault):
    checked = on_etcd(
        t,
        f'cluster 5\noption modes "own_timers"\ncampaign n1\nadvance 100ms\n{fault}\n'
        f'load r read "get" every 20ms to {node}\nadvance 60ms\ncampaign n2\nadvance 500ms\n',
    )
    assert checked["quorum of read"]


def test_the_leader_repairs_a_log_and_not_the_node_that_has_forwarded_a_write(t):
    on_etcd(
        t,
        'cluster 3\noption modes "advance forwarding"\npreset elected n1\npause n1\n'
        'propose n3 "add 1"\nadvance 10ms\nelect n2\nadvance 20ms\nresume n1\nadvance 200ms\n',
    )
    t.wavetank("render", "--summary", "--text", TRACE).expect(0, out="n2 repairs n1")


@pytest.mark.long
@pytest.mark.parametrize("seed", range(12))
def test_random_failovers(t, seed):
    dice = random.Random(seed)
    fault = dice.choice(["isolate n1", "pause n1", "crash n1", "cut others -> n1"])
    checked = on_etcd(
        t,
        f"cluster 5\nseed {seed}\noption network {('tcp', 'messages')[seed % 2]}\n"
        'option modes "own_timers advance forwarding"\noption check_quorum on\ncampaign n1\n'
        'advance 100ms\nload a "add 1" every 50ms\nload b "add 1" every 70ms at n2\n'
        f'load r read "get" every 50ms to n{dice.randint(2, 5)}\nadvance 200ms\n{fault}\n'
        "advance 2500ms\n",
    )
    assert checked["quorum of read"]
