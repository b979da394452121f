"""`let`, `link`, `heal NODES`, options of single nodes, and damaged votes and snapshots."""

import json
import os
from pathlib import Path

import pytest
from harness import ROOT, check, needs_bugs

TRAP = os.path.join(ROOT, "scenarios/partitions/any_leader_is_replaced.scenario")
WITH_NAMES = [TRAP] + [
    os.path.join(ROOT, "scenarios", name + ".scenario")
    for name in (
        "partitions/leader_and_one_follower_cut_off",
        "partitions/lossy_link",
        "partitions/slow_link",
        "elections/rolling_upgrade_to_pre_vote",
        "elections/short_timeout_wins",
        "snapshots/damaged_snapshot_stops_a_server",
    )
]
EVERY_WORD = """cluster 5; option n1 election_timeout 20ms..30ms; await leader within 2s
let old = leader; let buddy = any follower; partition old buddy | others
await leader other than old within 2s; heal n3; link n1 -> n2 loss 20%
link n1 <-> n2 n3 latency 50ms..200ms; advance 200ms; link n1 -> n2 ok; heal; advance 1s
restart n2 with pre_vote on; snapshot n3; advance 20ms; crash n3; corrupt disk n3 snapshot
restart n3; expect n3 crashed; corrupt disk n3 vote; restart n3; expect n3 crashed"""


def write(t, text):
    return t.write("x.scenario", text.replace("; ", "\n") + "\n")


def run(t, text, *options):
    return t.wavetank("run", "--out", "out", *options, write(t, text))


def trace_path(t):
    return next(
        os.path.join(folder, name)
        for folder, _, names in os.walk(t.path("out"))
        for name in names
        if name.endswith(".trace.jsonl")
    )


def events(t, text, *options):
    run(t, text, *options).expect(0)
    with open(trace_path(t), encoding="utf-8") as lines:
        return [e for e in map(json.loads, lines) if "seq" in e and "kind" in e]


def etcd():
    program = os.path.join(ROOT, "build/engines/etcd")
    if not os.path.exists(program):
        pytest.skip("run tools/engines etcd")
    return program


@pytest.mark.slow
@pytest.mark.long
def test_scenarios_with_names_hold_for_1000_seeds(t):
    t.wavetank("run", "--no-trace", "--seeds", "1..1000", *WITH_NAMES).expect(
        0, out="holds with 1000 seeds"
    )


def test_the_leader_trap_holds_for_100_seeds_on_etcd(t):
    t.wavetank("run", "--no-trace", "--seeds", "1..100", "--engine", etcd(), TRAP).expect(
        0, out="holds with 100 seeds"
    )


@pytest.mark.slow
def test_a_program_gets_each_servers_own_options(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    engine = "python3 " + t.path("mine/main.py")
    run(
        t,
        """cluster 3; option n2 election_timeout 60ms..70ms; await n2 candidate within 70ms
await n2 leader within 50ms; settle; crash n2; restart n3 with election_timeout 80ms
await n3 candidate within 80ms""",
        "--engine",
        engine,
    ).expect(0)


def test_a_name_keeps_its_node_and_works_wherever_a_node_does(t):
    run(
        t,
        """cluster 4; spare n5; elect n2; let old = leader; let a = any n1; let b = n3
let rest = followers other than a b; let pair = a b
expect leader old and old leader and rest others follower and a not leader
expect pair vote old and old config old pair n4 and old sees a match 1
expect sent old -> a RequestVote 1 times and not sent a -> old RequestVote
expect event role old to leader 1 times and event vote pair candidate old 2 times
expect no event role a to leader and event send from old type RequestVote 3 times
propose a "add 1" as r; expect r redirect old
heartbeat old; expect message old -> a; drop old -> a; delay old -> b 1ms; deliver old -> n4
hold old -> pair; release old -> pair; hold disk a; show pair log; advance 5ms
snapshot old as s; request c "add 1" to old; settle only old pair; release disk a; settle
transfer old -> a; settle; expect leader a and leader other than old b and old follower
remove b at a; settle; reconfigure a old n4 n5; settle; expect a config a old rest
define stop node; crash $node; let stopped = $node; end
for n in old b; stop $n; expect stopped crashed; end; expect n2 n3 crashed
repeat 2; let old = leader; isolate old; heal old; end; expect old leader and leader n1
""",
    ).expect(0)


@pytest.mark.slow
def test_the_seed_chooses_among_the_running_voters_that_follow(t):
    text = "cluster 5; spare n6; learner n7; elect n1; crash n2; let x = any follower other than n3"
    chosen = [events(t, text, "--seed", str(seed))[-1]["on"] for seed in [*range(1, 17), 1]]
    check(set(chosen) == {"n4", "n5"} and chosen[0] == chosen[-1], chosen)


def test_a_let_without_a_node_fails_or_is_skipped_with_its_uses(t):
    run(t, "cluster 3; let old = leader").expect(1, out="there is no leader")
    run(t, "cluster 1; elect n1; let x = any follower").expect(1, out="no followers")
    run(t, "cluster 3; elect n1; let x = any follower other than n2 n3").expect(
        1, out="only n2 n3 can be chosen, but 'other than' excludes them"
    )
    run(t, "cluster 3; tolerant; let x = n1; let x = leader; crash x; expect all up").expect(0)
    run(t, "cluster 3; tolerant; let x = leader; elect n1; expect leader other than x").expect(1)
    run(t, "cluster 3; define unused n; let x = $n; crash x; end; elect n1").expect(0)


def test_heal_of_a_node_removes_only_its_cuts(t):
    run(
        t,
        """cluster 3; elect n1; isolate n3; cut n1 -> n2; link n3 -> n1 loss 100%; heal n3
heartbeat n1; expect message n1 -> n3 and no message n1 -> n2 and event heal 1 times
settle; expect event drop from n3 reason lossy""",
    ).expect(0)


def test_a_link_loses_its_share_of_later_messages_in_manual_mode(t):
    run(
        t,
        """cluster 3; elect n1; heartbeat n1; link n1 -> n2 loss 100%; expect queue 2; settle
link n1 -> n2 loss 20%; repeat 1000; heartbeat n1; settle; end
expect event drop to n2 reason lossy at least 150 times and event drop at most 250 times
expect no event drop to n3 and no event drop from n2""",
    ).expect(0)
    for repair in ("link n1 -> n2 ok", "link all <-> all ok", "heal", "link n1 -> n2 loss 0%"):
        run(
            t,
            f"cluster 3; elect n1; link n2 <-> n1 loss 100%; {repair}; heartbeat n1; "
            "expect queue 2",
        ).expect(0)


def test_a_node_may_have_the_name_of_a_links_setting(t):
    start = "cluster a loss latency; elect a; "
    slowed = events(t, start + "link a -> loss latency 50ms; heartbeat a; advance 1ms")
    check([e["on"] for e in slowed if e.get("latency") == "50ms"] == ["a -> loss"], slowed)
    run(
        t,
        start + "link a -> latency loss 100%; heartbeat a; "
        "expect message a -> loss and no message a -> latency",
    ).expect(0)


def test_a_link_has_its_own_latency_until_it_is_reset(t):
    all_events = events(
        t,
        """cluster 3; elect n1; link n1 -> n2 latency 50ms..60ms
link n1 -> n2 loss 0%; advance 1s; heal; advance 1s""",
    )
    healed = next(e["seq"] for e in all_events if e["kind"] == "heal")
    slowed = next(e["seq"] for e in all_events if e.get("latency") == "50ms..60ms")
    sends = {e["id"]: e for e in all_events if e["kind"] == "send"}
    seen = set()
    for e in (e for e in all_events if e["kind"] == "deliver"):
        send = sends[e["id"]]
        slow = slowed < send["seq"] < healed and send["to"] == "n2"
        took = e["at_us"] - send["at_us"]
        check(50000 <= took <= 60000 if slow else took <= 5000, (send, e))
        seen.add(slow)
    check(seen == {True, False}, seen)


def test_a_nodes_own_option_outlasts_restarts_and_overrides(t):
    run(
        t,
        """cluster 3; option n1 n2 pre_vote on; option n2 election_timeout 20ms..30ms
await n2 pre_candidate within 30ms; settle; crash all; restart all; timeout n1; timeout n3
expect n1 pre_candidate and n3 candidate; restart n1 with pre_vote off heartbeat 10ms
expect event crash n1 how shutdown; crash n1; restart n1; timeout n1; expect n1 candidate""",
        "--option",
        "election_timeout=1s..2s",
    ).expect(0)


@pytest.mark.slow
def test_a_damaged_record_keeps_the_server_down_until_it_is_wiped(t):
    for record in ("vote", "snapshot"):
        start = f"""cluster 3; preset elected n1; snapshot n3; corrupt disk n3 {record}
expect n3 up; crash n3; restart n3; expect n3 crashed; restart all
expect n3 crashed and no event restart; """
        run(
            t,
            start + "restart n3 wiped; expect n3 up term 0; elect n2; converge; crash n3; "
            "restart n3; expect n3 up last 2",
        ).expect(0)
        run(t, start + "await n3 up within 1s").expect(
            1, out=f"n3 refuses to start (corrupt {record}"
        )
        run(t, f"cluster 3; corrupt disk n3 {record}").expect(1, out="on the disk of n3")
    run(
        t,
        """cluster 3; tolerant; preset elected n1; snapshot n3; corrupt disk n3 vote
corrupt disk n3 snapshot; elect n2; converge; snapshot n3; crash n3; restart n3
expect n3 up""",
    ).expect(0)


@pytest.mark.slow
def test_reports_name_the_line_that_a_run_waits_for(t):
    start = "cluster 3; preset elected n1; "
    run(
        t, start + 'link n1 -> others loss 100%; propose n1 "add 1" as w; await w ok within 100ms'
    ).expect(1, out="lossy link, line 3")
    run(
        t, start + 'link n1 -> others latency 1s; propose n1 "add 1" as w; await w ok within 100ms'
    ).expect(1, out="link latency, line 3")
    run(t, start + "await leader other than n1 within 1s").expect(1, out="n1 still leads")
    run(t, "cluster 3; option n1 n2 n3 election_timeout 5s; await leader within 1s").expect(
        1, out="(option election_timeout, line 2)"
    )


def test_a_trace_has_typed_fields_and_every_tool_reads_it(t):
    all_events = events(t, EVERY_WORD)
    for wanted in (
        {"op": "option", "on": "n1", "options": "election_timeout 20ms..30ms"},
        {"op": "let", "name": "old", "on": "n1"},
        {"op": "link", "on": "n1 -> n2", "loss": "20%"},
        {"op": "link", "on": "n1 <-> n2 n3", "latency": "50ms..200ms"},
        {"op": "link", "loss": "0%", "latency": "default"},
        {"op": "option", "verb": "restart", "on": "n2", "options": "pre_vote on"},
        {"op": "damaged", "what": "vote"},
        {"op": "corrupt", "what": "snapshot"},
    ):
        check(any(wanted.items() <= e.items() for e in all_events), wanted)
    t.wavetank("replay", trace_path(t)).expect(0)
    t.wavetank("check", trace_path(t)).expect(0)
    t.wavetank(
        "render",
        "--out",
        "shown",
        "--svg",
        "--plantuml",
        "--csv",
        "--html",
        "--chrome",
        trace_path(t),
    ).expect(0)


def test_diagrams_show_names_settings_and_a_refused_start(t):
    run(
        t,
        """cluster 3; section "one"; elect n2; for n in n1 n3; let x = any $n; end
let old = leader; link old -> x loss 20%; restart n1 with pre_vote on; section "two"; crash x
corrupt disk x vote; restart x; expect x crashed""",
    ).expect(0)
    t.wavetank("render", "--out", "shown", "--svg", "--plantuml", trace_path(t)).expect(0)
    shown = {
        suffix: "".join(p.read_text("utf-8") for p in Path(t.path("shown")).rglob(suffix))
        for suffix in ("*.svg", "*.puml")
    }
    for words in (
        "let old = leader (n2)",
        "link old -> x loss 20",
        "restart n1 with pre_vote on",
        "old = n2, x = n3",
        "refuses to start: corrupt vote",
    ):
        check(words in shown["*.puml"], (words, shown["*.puml"]))
    check(all(f"(n{i})" in shown["*.svg"] for i in (1, 2, 3)), shown["*.svg"])
    t.wavetank("replay", "--step", trace_path(t), stdin="/let old\n/refuses\n").expect(
        0, out=["> let old = leader (n2)", "n3  refuses to start: corrupt vote"]
    )


def test_the_debugger_knows_the_names(t):
    run(t, "cluster 3; elect n2; let old = leader; isolate old; elect n1; heal; converge").expect(0)
    typed = ":until old follower\n:do crash old\n:do let new = leader\n:do isolate new\n"
    t.wavetank("replay", "--step", trace_path(t), stdin=typed).expect(
        0, out=["leader -> follower", "n2  crash"], not_out="no node", not_err="no node"
    )


@pytest.mark.slow
def test_every_order_tells_states_apart_that_differ_only_in_a_name(t):
    # Either node can lead first, and n3 leads in the end.
    text = """cluster 3; timeout n1; timeout n2; settle; let x = leader; expect {}"""
    for node in ("n1", "n2"):
        run(t, text.format(f"x leader and not leader {node}"), "--every-order").expect(1)
    run(t, text.format("x leader"), "--every-order").expect(0)
    run(
        t,
        "cluster 3; link n1 -> others loss 50%; timeout n1; settle; let x = any follower; "
        "crash x; expect x crashed",
        "--every-order",
    ).expect(0)


@pytest.mark.slow
def test_old_scenarios_can_use_the_new_words_as_names(t):
    for word in ("let", "link", "any", "with", "other", "than", "loss", "latency", "heartbeat"):
        run(
            t,
            f"""cluster a {word} c; option heartbeat 40ms; option latency 2ms; elect {word}
expect leader {word}; crash a {word}; restart a {word}; crash {word}; restart {word} wiped
cut a -> {word}; heal a -> {word}; isolate {word}; heal {word}
link a -> {word} loss 1%; link a -> c {word} ok
let x = {word}; restart a {word} with pre_vote on; timeout x; expect {word} pre_candidate
""",
        ).expect(0)
        run(
            t, f'cluster 1; elect n1; request {word} "add 1" as {word}; settle; expect {word} ok'
        ).expect(0)
    for word in ("let", "link"):
        run(t, f"cluster 3; define {word} n; crash $n; end; {word} n2; expect n2 crashed").expect(0)
    run(t, "cluster a other than; elect a; expect leader other than term 1").expect(0)
    run(t, "cluster with pre_vote on; crash all; restart on with pre_vote; expect all up").expect(0)


@pytest.mark.slow
def test_a_mistake_has_its_position_and_a_hint(t):
    for lines, column, text, hint in [
        ("let", 4, "a name is missing", "let NAME = NODES"),
        ("let x leader", 7, "'=' must stand here", "let NAME = NODES"),
        ("let x=leader", 5, "a word of its own", "let x = leader"),
        ("let n2 = leader", 5, "name of a node", "another name"),
        ("let follower = n1", 5, "word of the language", "another name"),
        ("let x = follower", 9, "several followers", "any follower"),
        ("let x = any", 12, "must follow 'any'", "any follower"),
        ("let x = others", 9, "no meaning", "other than"),
        ("let x = n1; let x = followers", 5, "cannot become several", "another name"),
        ("let x = followers; elect x", 7, "can be several", "any x"),
        ("let x = followers; for n in x; end", 10, "only during the run", "without 'for'"),
        ("let buddy = n1; crash budy", 7, "no node 'budy'", "did you mean 'buddy'"),
        ("crash any follower", 7, "no node 'any'", "let one = any follower"),
        ("await leader other n1 within 1s", 20, "'than' must stand", "other than NODES"),
        ("await leader other than leader within 1s", 25, "name the nodes", "let old"),
        ("heal n7", 6, "no node 'n7'", "n1 n2 n3"),
        ("link n1 loss 5%", 6, "a link such as", "link n1 <-> others loss 5%"),
        ("link n1 -> n2", 14, "is missing", "link A -> B"),
        ("link n1 -> n1 ok", 12, "no link to itself", "link A -> B"),
        ("link n1 -> n2 los 5%", 15, "no setting", "did you mean 'loss'"),
        ("link n1 -> n2 loss 20", 20, "no ratio", "like 20%"),
        ("link n1 -> n2 loss 101%", 20, "no ratio", "like 20%"),
        ("link n1 -> n2 loss 1% loss 2%", 23, "earlier setting", "link A -> B"),
        ("link n1 -> n2 latency 9ms..1ms", 23, "begins above", "50ms..200ms"),
        ("option n1 latency 5ms", 11, "single nodes", "option A <-> B"),
        ("option n1 pre_vote", 19, "value of 'pre_vote'", "option n1 pre_vote on"),
        ("option n9 pre_vote on", 8, "no node 'n9'", "n1 n2 n3"),
        ("option leader pre_vote on", 8, "before the first action", "name the nodes"),
        ("option n1 heartbeat 1s; option n2 n1 heartbeat 2s", 14, "set twice", "line 2"),
        ("elect n1; option n1 pre_vote on", 1, "when it starts", "restart NODES with"),
        ("restart n1 with", 16, "name of an option", "with OPTION VALUE"),
        ("restart n1 with prevote on", 17, "no option", "did you mean 'pre_vote'"),
        ("restart n1 with pre_vote yes", 26, "on or off", "with pre_vote on"),
        ("restart n2 pre_vote on", 12, "'with' is missing", "restart n2 with pre_vote on"),
        ("restart n2 wiped log_max 9", 18, "'with' is missing", "n2 wiped with log_max 9"),
        ("restart n2 with pre_vote on wiped", 29, "before 'with'", "NODES wiped with"),
        ("corrupt disk n1 votes", 17, "no part", "did you mean 'vote'"),
    ]:
        line = 2 + lines.count("; ") - lines.endswith("end")
        run(t, "cluster 3; " + lines).expect(2, err=[f"x.scenario:{line}:{column}:", text, hint])


def conformance(t, text, *options):
    return t.wavetank(
        "conformance", "native", "--seeds", "none", "--scenarios", write(t, text), *options
    )


def test_unequal_timeouts_excuse_a_stale_lease_read(t):
    text = """cluster 3; option lease_reads on; option n1 election_timeout 2s..3s; elect n1
advance 200ms; isolate n1; await leader other than n1 within 1s; propose leader "add 1" as w
await w ok within 100ms; read n1 "get" lease"""
    run(t, text).expect(1, out="violat")
    conformance(t, text).expect(0, out="unequal timing")


@pytest.mark.slow
def test_standing_faults_are_not_a_stuck_engine(t):
    probe = 'request client_z "add 1" as probe; await probe ok within 1min'
    for fault in (
        "link all <-> all loss 100%",
        "link all <-> all latency 10s",
        "option n1 n2 election_timeout 10min; option n3 election_timeout 9min",
        "restart all with election_timeout 10min",
    ):
        conformance(t, f"cluster 3; {fault}; {probe}").expect(0, out="differs")


def test_a_damaged_record_excuses_no_bug(t):
    needs_bugs(t)
    conformance(
        t,
        """cluster 3; preset term all 1; corrupt disk n3 vote; timeout n1; timeout n2
settle""",
        "--bug",
        "vote_twice",
    ).expect(1, out="safety")


def test_a_dollar_before_a_name_of_let_is_one_mistake(t):
    text = 'cluster 3; elect n1; let boss = leader; propose $boss "add 1" as w; expect w pending'
    run(t, text).expect(2, err="a name from 'let' has no dollar: boss", not_err="no request")
