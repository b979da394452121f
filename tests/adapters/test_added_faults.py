"""Only the script makes faults: neither the simulator nor an adapter adds one."""

import pytest
from hosted_library import built_engine

FILES = {"etcd": "etcd.so", "tikv": "tikv.so", "craft": "craft.so", "hashicorp": "hashicorp"}
LIBRARIES = [pytest.param(name, marks=pytest.mark.slow) for name in FILES]
LED = "cluster 5; elect n1; converge; "


def run(t, lines, engine="native", *options):
    chosen = [] if engine == "native" else ["--engine", built_engine(engine, FILES[engine])]
    scenario = t.scenario("a.scenario", lines.replace("; ", "\n") + "\n")
    return t.wavetank("run", "--no-trace", *chosen, *options, scenario)


@pytest.mark.parametrize("engine", ["native", *LIBRARIES])
@pytest.mark.parametrize("option", ["", "option check_quorum on; "])
def test_one_timer_does_not_age_the_others(t, engine, option):
    lines = "elect n1; converge; isolate n5; timeout n5; advance 400ms; expect n1 leader term 1"
    run(t, f"cluster 5; {option}{lines}", engine, "--seeds", "1..6").expect(0)


@pytest.mark.parametrize("fault", ["crash n1", "pause n1", "isolate n1"])
def test_skipped_time_counts_for_a_node_that_is_out_of_touch(t, fault):
    lines = f"{fault}; isolate n5; timeout n5; advance 1us; expect n2 candidate"
    run(t, f"cluster 5; option election_timeout 200ms..200ms; preset elected n1; {lines}").expect(0)


def test_skipped_time_does_not_lengthen_a_lease(t):
    start = "cluster 3; option lease_reads on; elect n1; converge; isolate n3; timeout n3; "
    lines = 'advance 1us; isolate n1; read n1 "get" lease as r; expect not r ok'
    run(t, start + lines).expect(0)


@pytest.mark.parametrize("engine", ["native", *LIBRARIES])
def test_elect_leaves_the_other_side_of_a_partition_alone(t, engine):
    lines = "partition n1 n2 | n3 n4 n5; elect n3; expect n2 follower term 1"
    run(t, LED + lines, engine).expect(0)


@pytest.mark.slow
@pytest.mark.parametrize("mode", ["", 'option modes "own_timers"; '])
def test_a_call_stays_open_while_it_travels(t, mode):
    lines = "await leader within 3s; let boss = leader; link all <-> all latency 60ms; "
    lines += 'propose boss "add 1" as w; advance 1s; expect w ok and boss leader'
    start = f"cluster 3; option election_timeout 300ms..600ms; {mode}"
    lines += '; expect no event deliver ignored "its call has already ended"'
    run(t, start + lines, "hashicorp").expect(0)


@pytest.mark.slow
@pytest.mark.parametrize("fault", ["cut n1 -> n2", 'ignore n1 -> n2 "deaf"', "hold n1 -> n2"])
def test_a_call_that_does_not_travel_still_ends(t, fault):
    lines = f'{fault}; advance 140ms; expect sent n1 -> n2 AppendEntries at least 4 times'
    run(t, f'cluster 3; elect n1; converge; section "Unheard"; {lines}', "hashicorp").expect(0)


@pytest.mark.slow
def test_a_lost_call_in_a_full_pipeline_does_not_end_a_transfer(t):
    lines = 'elect n1; isolate n2; propose n1 "add 1"; settle; heal; transfer n1 -> n2; '
    run(t, f"cluster 5; {lines}await n2 leader within 1s", "hashicorp", "--seeds", "1..6").expect(0)


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["etcd", "tikv"])
def test_many_calls_at_one_moment_do_not_age_a_follower(t, engine):
    lines = 'elect n1; converge; repeat 1100; propose n2 "add 1" as w; expect w refused; end; '
    lines += "cut n1 <-> n3; campaign n3; settle; expect n2 term 1"
    run(t, f"cluster 3; option check_quorum on; {lines}", engine).expect(0)


@pytest.mark.slow
@pytest.mark.parametrize("load", ["", 'load "add 1" every 7ms; '])
def test_the_clock_of_craft_keeps_the_pace(t, load):
    lines = "advance 150ms; isolate n1; never n1 follower within 110ms; "
    run(t, f"cluster 3; elect n1; {load}{lines}await n1 follower within 400ms", "craft").expect(0)


@pytest.mark.slow
def test_a_transfer_of_craft_gets_its_whole_timeout(t):
    lines = "advance 140ms; isolate n2; transfer n1 -> n2 as move; advance 140ms; "
    lines += "expect n1 transferring n2; await n1 transferring nobody within 70ms"
    run(t, "cluster 3; elect n1; " + lines, "craft").expect(0)


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["etcd", "tikv"])
def test_another_option_may_give_the_guard(t, engine):
    guard, quorum = "option disruption_guard on; ", "option check_quorum on; "
    lines = "elect n1; converge; campaign n3; settle; expect n1 leader term 1 and n2 term 1"
    for options in guard + quorum, quorum + guard:
        run(t, f"cluster 3; {options}{lines}", engine).expect(0, out="1 passed")
    run(t, f"cluster 3; {guard}{lines}", engine).expect(0, out="unless check_quorum is on")


def test_an_engine_that_is_not_loaded_is_named_in_the_hint(t):
    run(t, "engine etcd; cluster 3").expect(2, err="--engine etcd")


def status(t, engine, lines, node):
    scenario = t.scenario("a.scenario", lines.replace("; ", "\n") + "\n")
    chosen = "--engine", built_engine(engine, FILES[engine])
    keys = f":continue\n:print {node}\n:quit\n"
    return t.wavetank("replay", "--step", *chosen, scenario, stdin=keys).out


@pytest.mark.slow
def test_a_status_shows_only_true_values(t):
    lines = 'cluster 3; option modes "conf_change_v2"; elect n1; converge; demote n3; '
    lines += "settle until n1.applied == 2"
    assert "Learners=[] LearnersNext=[n3] AutoLeave=true" in status(t, "etcd", lines, "n1")
    shown = status(t, "hashicorp", "cluster 3; elect n1; isolate n3; advance 100ms", "n3")
    assert "commit_index=" in shown and "last_contact" not in shown
