"""test_import_identity.py - `import` keeps real violations, and invents none."""

from datetime import timedelta

from harness import check
from invented_logs import (
    ADDRESSES,
    IDS,
    OUT,
    START,
    Line,
    etcd_election,
    expect_leaders,
    hashicorp_election,
    hashicorp_state,
    history,
    imported,
    text_of,
    write_each,
)

OWN = r"""match (?<server>\S+) votes for (?<peer>\S+) in (?<term>\d+)\.
    grants
match (?<id>\S+) listens on (?<address>\S+)
    alias
"""


def log(t, name, *texts, second=0):
    lines = [Line(START + timedelta(seconds=second + i), 0, x) for i, x in enumerate(texts)]
    return t.write(name, text_of(lines))


def start(server, term, peers="a,b,c"):
    return f"newRaft {server} [peers: [{peers}], term: {term}, commit: 0]"


def configuration(*servers):
    voters = " ".join(f"{{Suffrage:Voter ID:{x} Address:{at}}}" for x, at in servers)
    return f'initial configuration: index=1 servers="[{voters}]"'


def test_two_leaders_of_a_term_are_a_violation_for_check_only(t):
    log(t, "all.log", "a became leader at term 5", "b became leader at term 5")
    t.wavetank("import", "all.log").expect(0, out=["conflict (all.log:1, ", "and all.log:2, "])
    t.wavetank("check", OUT).expect(1, err=["Election Safety", "all.log:2"], not_err="indirect")


def test_a_third_servers_report_is_indirect(t):
    log(
        t,
        "c.log",
        "raft.node: c elected leader a at term 5",
        "raft.node: c changed leader from a to b at term 5",
    )
    t.wavetank("import", "c.log").expect(0)
    t.wavetank("check", OUT).expect(1, err=["Election Safety", "indirect: reported by c"])


def test_an_id_and_an_address_are_no_double_vote(t):
    own = ["--format", t.write("own.format", OWN)]
    votes = ["c votes for a in 5.", "c votes for 10.0.0.1:80 in 5."]
    warnings = imported(t, *own, log(t, "c.log", *votes))["warnings"]
    check("ambiguous" in warnings[0] and "--server" in warnings[0], warnings)
    check(not imported(t, *own, "c.log", "--server", "a=10.0.0.1:80")["warnings"], "warns")
    imported(t, *own, "c.log", "--server", "a=a", "--server", "b=10.0.0.1:80", verdict=1)
    t.wavetank("import", *own, "c.log", "--server", "a=typo").expect(2, err="'typo'")
    check(
        not imported(t, *own, log(t, "c.log", *votes, "a listens on 10.0.0.1:80"))["warnings"],
        "warns",
    )
    imported(t, *own, log(t, "c.log", *votes, "b listens on 10.0.0.1:80"), verdict=1)


def test_a_shared_address_does_not_join_servers(t):
    lines, leaders = history(hashicorp_election)
    lines = [Line(START, i, f"Node ID: '{IDS[i]}'") for i in range(3)] + lines
    for shared in ("127.0.0.1:8201", "[::]:8201"):
        same = [
            x._replace(text=x.text.replace(f"at {ADDRESSES[x.server]}", f"at {shared}"))
            for x in lines
        ]
        expect_leaders(imported(t, *write_each(t, same)), leaders, shared)


def test_a_restart_may_change_the_address(t):
    log(
        t,
        "pod.log",
        hashicorp_state(0, "follower"),
        configuration(),
        hashicorp_state(1, "follower"),
    )
    report = imported(t, "pod.log", log(t, "other.log", hashicorp_state(2, "follower")))
    check([s["aliases"] for s in report["servers"]] == [ADDRESSES[2:], ADDRESSES[:2]], report)


def test_a_server_is_the_voter_that_it_does_not_call(t):
    calls = [f"failed to contact: server-id={x} time=1s" for x in IDS[1:]]
    members = configuration(*zip(IDS, ADDRESSES, strict=False))
    log(t, "x.log", members, "election won: term=4 tally=2", *calls)
    expect_leaders(imported(t, "x.log"), [(0, 4)])


def test_mixed_lines_without_a_server_are_refused(t):
    lines, _ = history(hashicorp_election)
    t.wavetank("import", t.write("all.log", text_of(lines))).expect(2, err="cannot be told apart")
    won = "election won: term=4 tally=2"
    imported(
        t,
        log(t, "all.log", won, hashicorp_state(0, "leader"), won, hashicorp_state(1, "leader")),
        verdict=1,
    )


def test_an_extract_is_not_a_second_leader(t):
    won = "election won: term=4 tally=2"
    files = [log(t, "s1.log", won, hashicorp_state(0, "leader")), log(t, "extract.log", won)]
    expect_leaders(imported(t, *files), [(0, 4)])


def test_a_stale_report_does_not_revive_a_leader(t):
    lines, leaders = history(hashicorp_election, terms=2)
    (old, _), (new, _) = leaders
    stale = "rejecting vote request since we have a leader: "
    stale += f"from={ADDRESSES[new]} leader={ADDRESSES[old]}"
    lines[-2:] = [lines[-1]._replace(server=3 - old - new, text=stale)]
    expect_leaders(imported(t, *write_each(t, lines)), leaders)


def test_a_term_may_fall_only_with_a_restart(t):
    lines = ["a became candidate at term 7", "a became follower at term 6"]
    imported(t, log(t, "a.log", *lines), verdict=1)
    warnings = imported(t, log(t, "a.log", *lines, start("a", 6)))["warnings"]
    check("restart at a.log:3 has a lower term than a.log:1" in warnings[0], warnings)
    imported(t, log(t, "a.log", "=== RUN   TestSetsTerm", *lines))


def test_a_new_process_may_have_lost_its_last_term(t):
    text = "Mar  1 10:00:01 box etcd[7]: a became candidate at term 7\n"
    text += "Mar  1 10:00:09 box etcd[8]: a became follower at term 6\n"
    check("not judged" in imported(t, "-", stdin=text)["warnings"][0], "no warning")


def test_a_cluster_that_is_made_again_is_judged_separately(t):
    lines, leaders = [], []
    for seed in (1, 5):
        now = START + timedelta(hours=seed)
        more, winners = history(etcd_election, seed, start=now)
        lines += [Line(now, i, start(IDS[i], 0, "")) for i in range(3)] + more
        leaders += winners
    report = imported(t, *write_each(t, lines))
    expect_leaders(report, leaders)
    check("without their data" in report["warnings"][0], report)


def test_a_first_start_with_a_late_clock_begins_no_cluster(t):
    lines, leaders = history(etcd_election)
    for i, name in enumerate(IDS):
        texts = [f"starting member {name} in cluster c1", start(name, 0, "")]
        lines = [Line(START, i, text) for text in texts] + lines
    lines = [x._replace(time=x.time + timedelta(hours=x.server != 2)) for x in lines]
    expect_leaders(imported(t, *write_each(t, lines)), leaders)


def test_unconnected_clusters_are_judged_separately(t):
    log(t, "a.log", start("a", 4), "a became leader at term 5")
    report = imported(
        t, "a.log", log(t, "d.log", start("d", 4, "d,e,f"), "d became leader at term 5")
    )
    check("split brain" in report["warnings"][0], report)
    imported(
        t, "a.log", log(t, "d.log", start("d", 4, "c,d,e"), "d became leader at term 5"), verdict=1
    )


def test_a_term_that_is_not_logged_stays_unknown(t):
    campaign = hashicorp_state(0, "candidate") + " term=5"
    log(t, "s1.log.1", campaign)
    log(t, "s1.log", hashicorp_state(0, "leader"), second=3600)
    log(t, "s2.log", "election won: term=5 tally=2", hashicorp_state(1, "leader"), second=1)
    expect_leaders(imported(t, "s1.log", "s1.log.1", "s2.log"), [(1, 5), (0, None)])
