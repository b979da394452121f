"""Libraries that differ from the built-in core: no false accusation, and no hidden bug."""

import json
import shlex
import struct
import sys

import pytest
from harness import ROOT, check

ELECTED = "cluster 3\nelect n1\n"
PROPOSE = 'propose n1 "add 1"\n'
SYNCHRONOUS = "counts_itself_at_once synchronous_writes"
TRACE = "out/json/x.trace.jsonl"


def engine(variants):
    script = f"{ROOT}/tests/engines/variant_engine.py"
    return ["--engine", shlex.join([sys.executable, "-S", script, *variants.split()])]


def run(t, variants, text, *options):
    return t.wavetank("run", *engine(variants), *options, t.scenario("x.scenario", text))


def fuzz(t, variants, seeds):
    """Returns the scenario of each finding."""
    result = t.wavetank("fuzz", *engine(variants), "--json", "-j", "1", "--seeds", seeds)
    *findings, summary = map(json.loads, result.out.splitlines())
    check(summary["complete"] and all(f["shrunk"] for f in findings), result.story())
    return [t.read(f["file"]) for f in findings]


@pytest.mark.slow
def test_a_synchronous_leader_commits_in_the_call_that_appends(t):
    text = 'cluster 1\nawait leader within 1s\npropose n1 "add 1" as one\nexpect one ok\n'
    run(t, "counts_itself_at_once", text).expect(1, out="is durable on no node")
    text += f"disk n1 full\n{PROPOSE}expect n1 crashed last 2\nexpect event commit 2 times\n"
    run(t, SYNCHRONOUS, text, "--option", "disk_latency=5s").expect(0, out="1 passed")
    t.wavetank("check", TRACE).expect(0)


@pytest.mark.slow
@pytest.mark.long
def test_ordered_links_keep_order_under_random_latency(t):
    text = f"cluster 3\noption latency 1ms..40ms\nelect n1\nrepeat 30\n{PROPOSE}advance 3ms\nend\n"
    text += "advance 200ms\nexpect all commit 31\n"
    run(t, "needs_order", text).expect(1, out="overtaken")
    run(t, "needs_order ordered_links", text).expect(0, out="1 passed")


@pytest.mark.slow
def test_a_delayed_message_holds_up_its_ordered_link(t):
    text = f"{ELECTED}{PROPOSE}delay n1 -> n2 20ms\n{PROPOSE}settle\nadvance 10ms\n"
    text += "expect n2 last 1 and n3 last 3\nadvance 20ms\nexpect n2 last 3\n"
    run(t, "ordered_links", text).expect(0, out="1 passed")


@pytest.mark.slow
def test_scenarios_that_contradict_a_declaration_are_not_applicable(t):
    cases = {
        "go on while a write is pending": [
            "hold disk n1",
            "hold persisted n1",
            "disk n1 slow 1s",
        ],
        "take messages out of order or twice": [
            "reorder n1 -> n2",
            "duplicate",
            "hold RequestVote",
            "timeout n1\ntimeout n1\ndeliver #3",
        ],
        "start an election without pre-vote": ["option pre_vote off"],
    }
    for i, lines in enumerate(line for group in cases.values() for line in group):
        t.scenario(f"all/{i}.scenario", f"cluster 3\n{lines}\n")
    t.scenario("all/on.scenario", "cluster 3\noption pre_vote on\n")
    t.scenario("all/alone.scenario", "cluster 1\n")
    declared = engine("synchronous_writes ordered_links always_pre_vote needs_peers")
    result = t.wavetank("run", *declared, "all")
    result.expect(0, out=["1 passed", "9 not applicable", "cannot run alone"])
    for reason, group in cases.items():
        check(result.out.count(f"cannot {reason}") == len(group), result.story())


@pytest.mark.slow
@pytest.mark.long
def test_searches_respect_the_declarations(t):
    variants = f"{SYNCHRONOUS} needs_order ordered_links busy no_noop"
    findings = fuzz(t, variants, "1..8")
    check(not findings, findings)
    text = f"cluster 1\nelect n1\n{PROPOSE}"
    run(t, variants, text, "--every-order", "--crashes", "1").expect(0)


@pytest.mark.slow
def test_half_of_four_voters_commit_only_if_that_is_declared(t):
    text = f"cluster 4\nelect n1\nisolate n3 n4\n{PROPOSE}settle\nexpect n1 commit 2\n"
    run(t, "counts_half", text).expect(1, out="a quorum is 3 of 4")
    run(t, "counts_half commits_with_half", text).expect(0, out="1 passed")
    t.wavetank("check", TRACE).expect(0)


@pytest.mark.slow
@pytest.mark.long
def test_fuzz_finds_the_bug_of_a_busy_server(t):
    text = f"{ELECTED}{PROPOSE}{PROPOSE}settle\n"
    run(t, "busy saves_last_append_only", text).expect(0, out="1 passed")
    findings = fuzz(t, "busy saves_last_append_only", "1..24")
    check(findings and all("busy n" in f for f in findings), findings)


@pytest.mark.slow
def test_a_clean_shutdown_completes_the_last_answer(t):
    text = f"{ELECTED}hold disk n1\nshutdown n1\nexpect queue 2\nexpect event crash how shutdown\n"
    text += "disk n2 fail\nshutdown n2\nexpect event disk n2 op failed\n"
    run(t, "", text).expect(0, out="1 passed")


@pytest.mark.slow
@pytest.mark.long
def test_fuzz_finds_the_bug_of_a_clean_shutdown(t):
    findings = fuzz(t, "shutdown_clears_term", "1..24")
    # The restart of a running node shuts it down first.
    check(findings and all("restart n" in f and "crash n" not in f for f in findings), findings)


@pytest.mark.slow
def test_a_withheld_noop_follows_its_release(t):
    text = "cluster 3\nhold noop all\nelect n1\nelect n2\nrelease noop n1\nexpect all last 0\n"
    text += "pause n2\nrelease noop n2\nexpect n2 last 0\nresume n2\nsettle\nexpect n2 commit 1\n"
    run(t, "no_noop", text).expect(0, out="1 passed")


@pytest.mark.slow
@pytest.mark.long
def test_fuzz_finds_a_bug_that_the_substitute_noop_hides(t):
    findings = fuzz(t, "no_noop commits_old_terms", "31..60")
    check(any("hold noop" in f and "counting replicas" in f for f in findings), findings)


def test_the_new_words_stay_free_for_nodes_and_definitions(t):
    text = "cluster noop b\ndefine busy\nhold noop -> b\nend\ndefine shutdown\ntimeout noop\nend\n"
    text += "busy\nshutdown\nsettle\nexpect queue 1\n"
    t.wavetank("run", t.scenario("x.scenario", text)).expect(0)


@pytest.mark.slow
@pytest.mark.long
def test_a_term_that_falls_only_in_memory_is_a_violation(t):
    text = "cluster 3\ntimeout n1\ntimeout n2\ntimeout n2\ndeliver n1 -> n2\n"
    for variants in ("adopts_old_terms", "adopts_old_terms never_saves_term"):
        run(t, variants, text).expect(1, out=["n2 was in term 2", "n2 is in term 1"])


@pytest.mark.slow
def test_a_sole_voter_may_lead_at_its_start(t):
    run(t, "leads_at_start no_noop", "cluster 1\nexpect n1 leader commit 1\n").expect(0)


@pytest.mark.slow
def test_a_read_can_fail_in_a_later_call(t):
    text = f'{ELECTED}read n1 "get" as r\nexpect r pending\nelect n2\nexpect r retry\n'
    run(t, "slow_reads", text).expect(0, out="1 passed")


@pytest.mark.slow
def test_a_log_may_begin_with_a_configuration_and_a_proposal_may_wait(t):
    text = f'{ELECTED}propose n1 "add 1" as one\nexpect n1 last 2\nawait one ok within 1s\n'
    run(t, "first_configuration appends_later", text + "crash n2\nrestart n2\n").expect(0)
    t.wavetank("check", TRACE).expect(0)


@pytest.mark.slow
def test_a_busy_server_may_acknowledge_entries_that_it_replaces_unwritten(t):
    text = f"cluster 5\nelect n1\npause n5\ncut n1 <-> n2 n3 n4\n{PROPOSE * 3}elect n2\n"
    text += 'resume n5\nbusy n5\ncrash n5\npropose n2 "add 1"\nsettle\nrestart n5\n'
    run(t, "busy", text).expect(0, out="1 passed")


@pytest.mark.slow
def test_a_stored_trace_is_held_to_no_more_than_its_run(t):
    text = "cluster 3\nhold disk n1\ntimeout n1\nexpect queue 2\ncrash n1\nrestart n1\n"
    run(t, "asks_before_saving", text).expect(0, out="1 passed")
    t.wavetank("check", TRACE).expect(0)


@pytest.mark.slow
def test_a_removal_may_commit_older_entries_by_the_smaller_quorum(t):
    text = f"cluster 4\nelect n1\n{PROPOSE}settle only n1 n2\nremove n3\nexpect n1 commit 2\n"
    run(t, "removes", text).expect(0, out="1 passed")


@pytest.mark.slow
def test_elect_breaks_the_tie_that_its_own_timeouts_cause(t):
    run(t, "guards", f"{ELECTED}crash n1\nelect n2\nexpect n2 term 4\n").expect(0)


@pytest.mark.slow
def test_a_leader_that_keeps_its_role_in_a_new_term_is_a_second_leader(t):
    run(t, "stays_leader", f"{ELECTED}elect n2\n").expect(1, out="n1 became leader of term 2")
    t.wavetank("check", TRACE).expect(1, err="Election Safety")


@pytest.mark.slow
@pytest.mark.long
def test_check_tries_what_is_declared(t):
    t.wavetank("check", *engine(f"busy {SYNCHRONOUS} no_noop first_configuration")).expect(
        0, out=["ok      busy", "ok      shutdown", "-       slow disk"]
    )
    t.wavetank("check", *engine("always_pre_vote")).expect(1, out="declares always_pre_vote")


def test_a_panic_under_faketime_is_shown_in_spite_of_long_stacks(t):
    writes = [b"panic: ", b"index out of range", b"\n", *[b"\tmain.go:1\n"] * 1000]
    t.write("panic", b"".join(b"\0\0PB" + struct.pack(">QI", 10, len(w)) + w for w in writes))
    greeting = json.dumps({"protocol": 1, "cannot": [], "name": "go", "messages": {"Ping": {}}})
    t.write("go.sh", f"read call; echo '{greeting}'; read call; cat panic >&2; exit 2\n")
    t.wavetank("run", "--engine", "sh go.sh", t.scenario("x.scenario", "cluster 1\n")).expect(
        1, out="panic: index out of range\n", not_out="is empty"
    )
