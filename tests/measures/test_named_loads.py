"""Loads with a name, which know only what a client can know."""

import pytest
from harness import needs_bugs
from one_line import LOAD, TRACE, events_of, run, values

BOB = 'load bob "add 1" every 20ms'
SIDES = (
    'cluster 5; elect n1; load alice "add 1" every 100ms timeout 2s; '
    'load bob "add 1" every 100ms at n1; load carol read "get" every 50ms; '
    "partition n1 n2 | n3 n4 n5; advance 10s; heal; advance 5s; load bob off"
)


@pytest.mark.parametrize(
    ("lines", "seen"),
    [
        (BOB, "served n2, served n2, served n2"),
        (f"{BOB} to n3", "served n2, served n2, served n2"),
        (f"crash n1; {BOB}", "down n1, served n2, served n2"),
        (f"crash all; {BOB} to n1 n3", "down n1, down n3, down n1"),
        (f"pause n1; {BOB} timeout 30ms", "timeout n1, served n2"),
        (f"pause n1; {BOB}", ""),
        (f"isolate n1; {BOB}", "served n2, served n2, served n2"),
        (f"cut n1 -> n2; {BOB} at n1 timeout 50ms", "request_cut n2, timeout n2"),
        (f"cut n2 -> n1; {BOB} at n1", "answer_cut n2"),
        (f"crash n1; isolate n1; {BOB} at n1", "down n1, request_cut n2"),
        (f"link n1 <-> n2 latency 20ms; {BOB} at n1", "served n2"),
        (
            f"link n1 <-> n2 latency 20ms; {BOB} at n1; advance 5ms; isolate n1; heal",
            "request_cut n2",
        ),
        (
            f"link n1 <-> n2 latency 20ms; {BOB} at n1; advance 39ms; isolate n1; heal",
            "answer_cut n2",
        ),
        (f"{BOB} at leader; advance 1ms; crash n2; load off", "unknown n2"),
        (f"{BOB}; advance 1ms; load bob off", "served n2"),
        ('load bob read "get" stale every 1s at n3; isolate n3', "served n3"),
    ],
)
def test_what_the_client_sees(t, lines, seen):
    run(t, f"cluster 3; tolerant; preset elected n2; {lines}; advance 59ms").expect(0)
    assert ", ".join(f"{e['outcome']} {e['to']}" for e in events_of(t, "client")) == seen


def test_a_late_success_takes_effect_once_and_serves_nobody(t):
    script = 'cluster 3; elect n1; load bob "add 1" every 1s timeout 1ms; advance 100ms'
    run(t, f'{script}; expect n1 state "1" and unserved_writes of bob at least 1').expect(0)


def test_a_timeout_is_one_second_by_default(t):
    run(t, f"cluster 1; pause n1; {BOB}; advance 1s").expect(0)
    assert [e["at_us"] for e in events_of(t, "client")] == [1_000_000]


@pytest.mark.slow
def test_each_side_of_a_partition_has_its_measures(t):
    bounds = "outage of alice at most 5s and outage of bob at least 10s"
    run(t, f"{SIDES}; expect {bounds}", "--measure").expect(0, out="\noutage:alice ", not_out="but")
    assert values(t, "outage") == values(t, "outage:bob")
    assert values(t, "unserved_reads:carol") == [40] and not values(t, "unserved_writes:carol")
    t.wavetank("replay", TRACE).expect(0, out="the same again")


def test_a_steady_reader_finds_an_unconfirmed_read(t):
    needs_bugs(t)
    script = (
        f'cluster 3; elect n1; {LOAD}; load carol read "get" every 50ms; '
        "partition n1 | n2 n3; advance 600ms"
    )
    run(t, script).expect(0)
    run(t, f"bug read_unconfirmed; {script}").expect(1, out=" violated")


@pytest.mark.slow
def test_a_paused_leader_costs_mostly_one_timeout_and_sometimes_two(t):
    script = (
        'cluster 3; option election_timeout 1s..3s; prepare "p"; await leader within 1min; '
        'advance 1s; section "s"; load bob "add 1" every 100ms timeout 2s; advance 550ms; '
        "pause leader; advance 10s"
    )
    run(t, script, "--measure", "--seeds=1..100").expect(0)
    timeouts = [int(ms // 2000) for ms in values(t, "outage:bob")]
    assert timeouts.count(1) > 60 and timeouts.count(2) > 10 and 0 not in timeouts


@pytest.mark.parametrize(
    ("lines", "said"),
    [
        ('load read "get" every 1s', "'read' cannot name a load"),
        ('load off "add 1" every 1s', "'off' cannot name a load"),
        ('load n1 "add 1" every 1s', "is a node, not a client"),
        (f'load {"x" * 32} "add 1" every 1s', "at most 31 characters"),
        ("; ".join(f'load c{i} "add 1" every 1s' for i in range(17)), "at most 16 named loads"),
        (f"{LOAD} at n1", ["only a load with a name", 'load alice "add 1" every 10ms at n1']),
        (f"{BOB}; load off bob", "write: load bob off"),
        (f"{BOB}; expect outage:bob at most 1s", "write: expect outage of bob at most 1s"),
        (f"{BOB} timeout 0s", "longer than 0"),
        (f"{BOB}; load bop off", "no load is called 'bop'"),
        (f"{BOB}; expect outage of bop at most 1s", "did you mean 'bob'"),
        (f"{BOB}; expect outage of carol at most 1s", "the loads are"),
        (f"{BOB}; expect unserved_reads of bob 0", "'bob' only writes"),
        (f"{BOB}; expect unserved_writes at most 101%", "no share"),
        (f'{BOB}; load bob read "get" every 1s', "writes in an earlier line"),
        (f"{LOAD}; stop load", "write: load off"),
    ],
)
def test_mistakes(t, lines, said):
    run(t, f"cluster 3; {lines}").expect(2, err=said)


def test_two_waits_give_the_events_of_one(t):
    script = f"cluster 3; elect n1; {BOB} at n2 timeout 40ms; {LOAD}; advance 30ms; isolate n1"
    seen = []
    for waits in "advance 400ms", "repeat 200; advance 2ms; end":
        run(t, f"{script}; {waits}").expect(0)
        seen.append([(e["at_us"], e.get("id")) for e in events_of(t, "client", "deliver")])
    assert seen[0] == seen[1]


@pytest.mark.slow
@pytest.mark.parametrize(
    "bound", ["outage of bob at most 99ms", "unserved_writes of bob at most 5"]
)
def test_shrinking_keeps_the_client_of_the_bound(t, bound):
    script = f'cluster 3; elect n1; load alice "add 1" every 1s; {BOB} at n1 timeout 2s; isolate n1'
    run(t, f"{script}; advance 300ms; expect {bound}").expect(1)
    t.wavetank("shrink", "x.scenario").expect(1)
    shrunk = t.read("found/x-shrunk.scenario")
    assert "alice" not in shrunk and "timeout 2s" not in shrunk and "isolate" in shrunk
    t.wavetank("run", "found").expect(1, out=f"expected {bound}")


@pytest.mark.parametrize("kind", ["request", "client"])
def test_a_branch_can_end_one_load_and_begin_another(t, kind):
    run(t, 'cluster 3; elect n1; load bob "add 1" every 50ms to n1 at n2; advance 300ms').expect(0)
    keys = ':do load bob off\n:do load ann "add 10" every 1s\n:do advance 200ms\n:save y.scenario\n'
    at = str(events_of(t, kind)[2]["seq"])
    t.wavetank("replay", "--step", "--at", at, TRACE, stdin=keys).expect(0)
    t.write("y.scenario", t.read("y.scenario") + 'expect all state "13"\n')
    t.wavetank("run", "y.scenario").expect(0)
