"""Short excerpts as people paste them, from tests/logs/excerpts/. Their names are invented."""

import xml.etree.ElementTree as ET
from pathlib import Path

from harness import ROOT, check
from invented_logs import OUT, imported

LOGS = Path(ROOT, "tests/logs")


def excerpt(t, name):
    return t.write("x.log", (LOGS / "excerpts" / f"{name}.log").read_text())


def leaders(report):
    return [(x["server"], x["term"]) for x in report["leaderships"]]


def test_a_former_leader_can_be_named_again_after_its_successor_has_restarted(t):
    report = imported(t, excerpt(t, "reelected_leader_dropped"))
    check(leaders(report) == [("ash", 7), ("oak", 8), ("ash", None)], report)
    check(not report["why_it_waits"] and not report["leaderships"][-1]["until"], report)


def lane(t, name):
    """The words of a server's bars in the timeline."""
    t.wavetank("render", "--timeline", OUT, "--out", "line").expect(0)
    picture = ET.parse(next(Path(t.path("line")).rglob("*.svg"))).getroot()
    group = next(g for g in picture.iter() if g.get("data-node") == name)
    return [(bar[0].text, float(bar[1].get("width"))) for bar in group if bar.tag.endswith("}g")]


def test_a_killed_leader_is_unknown_in_the_timeline(t):
    imported(t, excerpt(t, "dead_leader_is_green"))
    widths = dict(lane(t, "a1"))
    check(widths["unknown"] > widths["leader T4"] > 100, widths)  # 80 s and 60 s
    imported(t, excerpt(t, "reelected_leader_dropped"))
    check(dict(lane(t, "oak"))["unknown"] > 400, lane(t, "oak"))


def test_older_releases_name_their_groups_differently(t):
    text = t.read(excerpt(t, "older_groups"))
    for other in (text, text.replace("[region ", "[group "), text.replace("[region ", "[range=")):
        report = imported(t, t.write("x.log", other))
        check([group["name"] for group in report["groups"]] == ["10", "20"], report)


def test_the_only_vote_of_a_failed_election_is_the_servers_own(t):
    text = t.read(excerpt(t, "own_id_is_a_peer"))
    report = imported(t, "x.log")
    check(len(report["servers"]) == 1 and not report["warnings"], report)
    check(any("ash got only its own vote" in line for line in report["why_it_waits"]), report)
    # Without the timeout, the first vote may be that of a peer.
    report = imported(t, t.write("x.log", "".join(text.splitlines(True)[:4])))
    check(len(report["servers"]) == len(report["unmatched_names"]) == 1, report)


def test_a_line_counts_for_the_end_of_one_leadership(t):
    t.wavetank("import", excerpt(t, "one_line_counted_twice")).expect(
        0, out=["1 of 3 times: late heartbeats", "cause, proven: the leader a1 stalled"]
    )


def test_no_gap_precedes_a_leader_that_only_its_resignation_shows(t):
    report = imported(t, excerpt(t, "gap_before_the_leader"))
    check(leaders(report) == [("4", 12)], report)
    check(not any(gap["duration_us"] for gap in report["leader_unknown"]), report)
    t.wavetank("import", "x.log").expect(0, out="4 resigned during its shutdown (x.log:2")


def test_the_peer_with_the_newer_term_is_named_and_its_log_shows_why(t):
    t.wavetank("import", excerpt(t, "disruptive_peer")).expect(
        0,
        out=["elm returned with a higher term", "Add the log of server elm"],
        not_out="cause is unknown",
    )
    lines = (
        "10.000Z heartbeat timeout reached, starting election: last-leader-addr=ash:8201",
        '10.001Z entering candidate state: node="Node at elm:8201 [Candidate]" term=12',
        '15.001Z failed to make requestVote RPC: target="{Voter ash ash:8201}" error="i/o timeout"',
        "18.000Z Election timeout reached, restarting election",
        '18.001Z entering candidate state: node="Node at elm:8201 [Candidate]" term=13',
    )
    t.write("elm.log", "".join(f"2025-05-06T09:40:{x[:7]} [INFO] raft: {x[8:]}\n" for x in lines))
    (diagnosis,) = imported(t, "x.log", "elm.log")["diagnoses"]
    evidence = [line["text"] for line in diagnosis["evidence"]]
    check(diagnosis["cause"] == "disruptive_follower", diagnosis)
    check("timed out" in evidence[0] and evidence[1].endswith("i/o timeout"), evidence)


def test_an_outage_that_has_ended_has_its_obstacles_and_its_cause(t):
    t.wavetank("import", excerpt(t, "past_outage_unexplained")).expect(
        0,
        out=[
            "The logs prove that ash and oak were down or unreachable",
            "    observed on elm: cannot reach ash: connection refused (x.log:17",
            "    observed on elm: cannot reach oak: connection refused (x.log:18",
        ],
    )
    gap = imported(t, "x.log")["leader_unknown"][-1]
    check(len(gap["observations"]) == 2, gap)


def test_a_wrong_configuration_is_named_with_its_lines(t):
    for name, cause, lines in (
        ("asks_itself", "wrong_address", ["x.log:4"]),
        ("mismatch_at_the_receiver", "wrong_cluster_id", ["x.log:4", "x.log:5"]),
        ("nonvoter_wins", "nonvoter_leads", ["x.log:1", "x.log:4"]),
    ):
        report = imported(t, excerpt(t, name))
        (diagnosis,) = report["diagnoses"]
        check(diagnosis["cause"] == cause and diagnosis["text"] in report["answer"][1], report)
        check([line["at"]["source"] for line in diagnosis["evidence"]] == lines, diagnosis)
        check("The cause is unknown." not in report["why_it_waits"], report)
    t.wavetank("import", "-q", "x.log").expect(0, err=["elm is no voter", "x.log:1", "x.log:4"])


def test_a_nonvoter_that_has_had_a_leader_may_have_been_promoted(t):
    text = t.read(excerpt(t, "nonvoter_wins"))
    for other in (
        text.replace('from ""', 'from "192.0.2.1:8300"'),
        text.replace("00:08", "09:08"),
        text.replace("Node at 192.0.2.2", "Node at 192.0.2.9"),  # the voter, with a new address
    ):
        report = imported(t, t.write("x.log", other))
        check(not report["diagnoses"] and "no voter" not in str(report["warnings"]), report)
    lines = text.splitlines(True)
    (diagnosis,) = imported(t, t.write("x.log", "".join(lines[:1] + lines[2:])))["diagnoses"]
    check(not diagnosis["proven"], "without its timeout, it may have been asked to take over")


def test_grep_in_a_system_log_keeps_the_hosts_apart(t):
    line = (
        "{}:Feb 10 03:45:53 {} consul[7]: raft: Failed to contact quorum of nodes, stepping down\n"
    )
    text = line.format("/var/log/syslog.1", "ash") + line.format("messages", "elm")
    report = imported(t, t.write("x.log", text))
    check([server["name"] for server in report["servers"]] == ["ash", "elm"], report)


def test_the_loss_of_a_leadership_shows_that_the_server_led(t):
    (led,) = imported(t, excerpt(t, "leadership_lost"))["leaderships"]
    check(led["until"]["source"] == "x.log:2", led)
    # The line comes from another goroutine, and may follow the next election.
    won = "2024-09-12T03:10:00.100Z [INFO]  agent.server.raft: election won: term=3 tally=2\n"
    (led,) = imported(t, t.write("x.log", won + t.read("x.log")))["leaderships"]
    check(led["until"] is None, led)


def test_the_folder_of_the_logs_is_named_once(t):
    files = sorted(map(str, LOGS.glob("captured/etcd-3.6-*")))
    out = t.wavetank("import", *files).expect(0, out="(etcd-3.6-s2.log:").out
    check(out.count("logs/captured") == 1, out)
    check(imported(t, *files)["leaderships"][0]["from"]["source"].startswith(files[1]), "JSON")
    for folder in ("logs/a", "logs/b"):
        t.write(f"{folder}/x.log", Path(files[folder == "logs/a"]).read_text())
    t.wavetank("import", "logs").expect(0, out=["files of logs/ as", "(a/x.log:", "(b/x.log:"])
