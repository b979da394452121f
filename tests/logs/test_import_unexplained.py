"""The warnings, errors and fatal lines that the answer of `wavetank import` cannot explain."""

import gzip
import json
import re
from pathlib import Path

import pytest
from harness import ROOT
from invented_logs import OUT, imported
from log_lines import KAFKA, KEEPER, LEADS, REFUSED, TIKV, stamp, unexplained, vault
from page_data import data_of

ELECTED = {
    "etcd": "2025-03-01 10:00:00.100000 I | raft: a became leader at term 4\n",
    "hashicorp": vault(LEADS),
    "nuraft": KEEPER.format(0, "Information", "=== LEADER (term 4) ==="),
    "kraft": KAFKA.format(0, "INFO", "Completed transition to Leader(epoch=4, x=1)"),
    "raft-rs": TIKV.format(0, "INFO", "became leader at term 4", 7),
}
TIME = stamp(5)
ZAP = {"ts": TIME, "logger": "raft", "msg": "the moon is odd"}
HCLOG = {"@timestamp": TIME, "@module": "nomad.raft", "@message": "the moon is odd"}
CLICKHOUSE = {"date_time": "1740823205.1", "logger_name": "RaftInstance", "message": "moon is odd"}
SPELLINGS = [
    ("etcd", "warning", "2025-03-01 10:00:05.100000 W | rafthttp: the moon is odd\n"),
    ("etcd", "fatal", "2025-03-01 10:00:05.100000 C | raft: the moon is odd\n"),
    ("etcd", "error", "raft2025/03/01 10:00:05 ERROR: the moon is odd\n"),
    ("etcd", "warning", f"{TIME}\twarn\traft\tthe moon is odd\n"),
    ("etcd", "error", "E250301 10:00:05.100000 7 raft.go:9 raft: the moon is odd\n"),
    ("etcd", "fatal", json.dumps({"level": "panic"} | ZAP) + "\n"),
    ("etcd", "warning", json.dumps({"log": json.dumps({"level": "warn"} | ZAP)}) + "\n"),
    ("hashicorp", "error", "2025/03/01 10:00:05 [ERR] raft: the moon is odd\n"),
    ("hashicorp", "warning", json.dumps({"@level": "warn"} | HCLOG) + "\n"),
    ("hashicorp", "error", f"{TIME} [ERROR] storage.raft.snapshot: the moon is odd\n"),
    ("nuraft", "error", KEEPER.format(5, "Error", "the moon is odd")),
    ("nuraft", "error", json.dumps({"level": "3"} | CLICKHOUSE) + "\n"),
    ("nuraft", "fatal", json.dumps({"level": "Fatal"} | CLICKHOUSE) + "\n"),
    ("kraft", "warning", KAFKA.format(5, "WARN", "the moon is odd")),
    ("raft-rs", "fatal", TIKV.format(5, "FATAL", "the moon is odd", 7)),
]


@pytest.mark.parametrize("name,level,line", SPELLINGS)
def test_an_unknown_line_is_quoted_with_or_without_an_election(t, name, level, line):
    for text in (ELECTED[name] + line, line):
        report = imported(t, t.write("x.log", text))
        (found,) = report["unexplained"]
        assert (report["format"], found["level"], found["count"]) == (name, level, 1)
        assert found["server"] == report["servers"][0]["name"] and not report["diagnoses"]
        assert found["first"]["time"].startswith("2025-03-01 10:00:05")
        assert "unexplained" in report["answer"][0] and "moon is odd" in report["answer"][1]


def test_a_warning_of_any_logger_counts_if_it_mentions_raft(t):
    text = f"{stamp(1)} [ERROR] nomad: cannot add a Raft peer\n"
    text += f"{stamp(2)} [ERROR] client: no draft here\n"
    text += vault((3, *LEADS[1:])) + f"{stamp(4)} [INFO] nomad: a raft peer is fine\n"
    text += json.dumps({"@level": "warn", "@message": "the raft log is odd", "@timestamp": TIME})
    assert unexplained(t, text + "\n") == [("error", "ash:1", 1), ("warning", "ash:1", 1)]


def test_a_word_in_a_message_is_no_level(t):
    text = vault(LEADS, (1, "INFO", "no ERROR so far"), (2, "DEBUG", "panic: [WARN]"))
    assert unexplained(t, text + f"{stamp(3)} raft: moon without error\n") == []


def test_the_three_gravest_kinds_are_quoted_and_all_are_counted(t):
    lines = [(i, "WARN", f"moon {i} of peer{i} is odd") for i in range(1, 5)]
    lines += [(6, "WARN", "sun"), (7, "WARN", "star"), (8, "ERROR", "comet"), (9, "FATAL", "void")]
    report = imported(t, t.write("x.log", vault(LEADS, *lines)))
    assert report["answer"][0].endswith(
        "But 1 fatal line, 1 error and 6 warnings about Raft are unexplained."
    )
    assert [x.split()[-1] for x in report["answer"][1:]] == ["void", "comet", "odd"]
    assert report["answer"][3].startswith(
        "Unexplained warning on ash:1, 4 times (x.log:2, 2025-03-01 10:00:01 UTC, "
        "until 2025-03-01 10:00:04"
    )
    assert len(report["unexplained"]) == 5
    t.wavetank("import", "x.log").expect(0, out="\n".join(report["answer"]) + "\n\n")
    t.wavetank("import", "x.log").expect(0, out="2 more kinds; list them with --all")
    t.wavetank("import", "--all", "x.log").expect(
        0, out="  Unexplained warning on ash:1, once (x.log:7"
    )


def test_one_line_of_three_servers_leaves_room_for_another(t):
    files = [
        t.write(f"{x}.log", vault((1, "WARN", "moon"), (2 + i, "WARN", "moon")))
        for i, x in enumerate("abc")
    ]
    answer = imported(t, *files, t.write("d.log", vault((3, "WARN", "sun"))))["answer"]
    assert [(x.split()[3], x.split()[-1]) for x in answer[1:4]] == [
        ("a,", "moon"),
        ("d,", "sun"),
        ("b,", "moon"),
    ]


def test_the_warning_of_a_second_leader_is_in_the_answer(t):
    text = "Receive AppendEntriesRequest from another leader (3) with same term"
    answer = imported(t, t.write("x.log", ELECTED["nuraft"] + KEEPER.format(0, "Warning", text)))[
        "answer"
    ]
    assert "But 1 warning" in answer[0] and "another leader (3)" in answer[1]


def test_a_known_line_is_unexplained_too_while_nothing_accounts_for_it(t):
    for text in (
        REFUSED,
        "rejecting vote request since we have a leader: from=elm:1 leader=ash:1",
        "appendEntries rejected, sending older logs: next=4",
        "failed to take snapshot: error=moon",
    ):
        assert unexplained(t, vault(LEADS, (30, "WARN", text))) == [("warning", "ash:1", 1)], text


def test_a_diagnosis_explains_a_refused_connection_but_no_expired_certificate(t):
    lines = [(second, "ERROR", REFUSED) for second in (5, 15, 25)]
    assert unexplained(t, vault(LEADS, *lines)) == []
    expired = vault(LEADS, *lines).replace("connection refused", "certificate has expired")
    assert unexplained(t, expired) == [("error", "ash:1", 3)]
    other = (26, "ERROR", REFUSED.replace("elm", "oak"))
    assert unexplained(t, vault(LEADS, *lines, other)) == [("error", "ash:1", 1)]


def test_the_restart_of_a_peer_explains_the_connections_to_it(t):
    t.write("ash.log", vault(LEADS, (100, "ERROR", REFUSED), (900, "ERROR", REFUSED)))
    follows = 'entering follower state: follower="Node at elm:1 [Follower]"'
    t.write(
        "elm.log", vault((103, "INFO", "initial configuration: index=5"), (103, "INFO", follows))
    )
    (found,) = imported(t, "ash.log", "elm.log")["unexplained"]
    assert (found["count"], found["first"]["source"]) == (1, "ash.log:3")


def test_an_election_explains_its_timeout_and_that_a_server_had_no_peers(t):
    lines = [(1, "WARN", "no known peers, aborting election")]
    assert unexplained(t, vault(*lines)) == [("warning", "x", 1)]
    lines += [(20, "WARN", "heartbeat timeout reached, starting election: last-leader=")]
    lines += [(20, "INFO", "entering candidate state: term=2"), (21, *LEADS[1:])]
    assert unexplained(t, vault(*lines)) == []


def test_an_election_explains_only_recent_timeouts_and_ordinary_refusals(t):
    timeout = ("WARN", "Election timeout reached, restarting election")
    won = (600, *LEADS[1:])
    assert unexplained(t, vault((590, *timeout), won)) == []
    assert unexplained(t, vault((5, *timeout), (590, *timeout), won)) == [("warning", "ash:1", 1)]
    refusal = "rejecting vote request since {}: from=elm:1"
    assert (
        unexplained(t, vault((599, "WARN", refusal.format("our last term is greater")), won)) == []
    )
    assert unexplained(t, vault((599, "WARN", refusal.format("node is not a voter")), won))
    # A leader that was in office all along explains nothing.
    t.write("elm.log", vault((1, *timeout)))
    report = imported(
        t, "elm.log", t.write("ash.log", vault((2, "INFO", "cluster leadership acquired")))
    )
    assert [x["server"] for x in report["unexplained"]] == ["elm"]


def test_a_majority_that_is_down_explains_the_timeouts_of_the_rest(t):
    lines = [
        (1, "INFO", "entering candidate state: term=2"),
        (1, "DEBUG", "calculated votes needed: needed=2"),
    ]
    for peer in ("elm", "oak"):
        text = f'failed to make requestVote RPC: target={peer}:1 error="connection refused" term=2'
        lines.append((2, "ERROR", text))
    lines += [(3, "WARN", "Election timeout reached, restarting election")]
    lines += [(300, "INFO", "entering candidate state: term=90")]
    report = imported(t, t.write("x.log", vault(*lines)))
    assert report["diagnoses"][0]["cause"] == "no_majority" and not report["unexplained"]


def test_the_lines_of_a_diagnosis_and_harmless_warnings_are_not_quoted(t):
    text = ELECTED["etcd"] + "2025-03-01 10:00:01.1 W | rafthttp: started streaming with peer b\n"
    assert unexplained(t, text + "panic: tocommit(9) is out of range [lastIndex(0)]\n") == []
    assert unexplained(t, text + "panic: the moon fell\n") == [("fatal", "a", 1)]


def test_real_failovers_leave_nothing_unexplained(t):
    for name in ("etcd-3.6", "kraft-4.4"):
        files = sorted(map(str, Path(ROOT, "tests/logs/captured").glob(f"{name}-*")))
        assert imported(t, *files)["unexplained"] == []


def test_another_programs_panic_is_not_about_raft(t):
    text = "Mar 01 10:00:00 ash etcd[7]: a became leader at term 4\n"
    text += "Mar 01 10:00:01 ash mailer[9]: panic: no stamps left\n"
    assert unexplained(t, text) == []
    assert unexplained(t, text.replace("mailer[9]", "etcd[7]")) == [("fatal", "ash", 1)]
    for other in ("panic: no stamps left\n", "[ERROR] mailer: no space left on device\n"):
        t.wavetank("import", "-", stdin=other).expect(2, err="no Raft line")


def test_a_line_in_a_file_of_several_servers_goes_to_the_one_that_it_names(t):
    text = ELECTED["kraft"] + KAFKA.format(
        1, "INFO", "Completed transition to Candidate(epoch=3, x=1)"
    ).replace("id=2", "id=1")
    text += KAFKA.format(2, "ERROR", "moon") + "[2025-03-01 10:00:03,100] ERROR [raft-io] sun\n"
    assert unexplained(t, text) == [("error", "2", 1), ("error", None, 1)]


def test_a_period_selects_and_counts_exactly(t):
    text = vault(LEADS, *((second, "WARN", "moon") for second in range(10, 4000, 10)))
    for period, count in [
        (["--since", "10:20:05", "--until", "10:21:00"], 6),
        (["--since", "2025-03-01T16:35:00+05:30"], 10),
        (["--until", "10:00:30"], 3),
    ]:
        assert unexplained(t, text, *period) == [("warning", "ash:1", count)], period
    assert unexplained(t, text, "--until", "10:00:05") == []
    t.wavetank("import", "x.log", "--since", "2025-03-02").expect(2, err="no Raft line lies in")


def test_a_group_selects_its_lines(t):
    text = (
        ELECTED["raft-rs"] + TIKV.format(1, "WARN", "moon", 7) + TIKV.format(2, "ERROR", "sun", 8)
    )
    assert [x[0] for x in unexplained(t, text)] == ["error", "warning"]
    assert [x[0] for x in unexplained(t, text, "--group", "7")] == ["warning"]
    assert [x[0] for x in unexplained(t, text, "--group", "8")] == ["error"]


def test_copies_count_once_and_the_order_of_a_file_does_not_matter(t):
    warnings = vault(*((second, "WARN", "moon") for second in (10, 20, 30, 200)))
    text = vault(LEADS) + warnings
    assert unexplained(t, text + warnings) == [("warning", "ash:1", 4)]
    t.write("x.err.log.gz", gzip.compress(warnings.encode()))
    assert unexplained(t, text, "x.err.log.gz") == [("warning", "ash:1", 4)]
    assert unexplained(t, text, "--server", "one=x.log") == [("warning", "one", 4)]
    (found,) = imported(t, t.write("x.log", "".join(text.splitlines(True)[::-1])))["unexplained"]
    assert (found["count"], found["first"]["source"], found["last"]["source"]) == (
        4,
        "x.log:4",
        "x.log:1",
    )
    t.write("x.log.1", vault(LEADS, *((second, "WARN", "moon") for second in (1, 2, 10, 20))))
    t.write("x.log", text)
    t.wavetank("import", "x.log", "x.log.1").expect(0, out="at least 5 times")


def test_countless_kinds_are_counted_and_hide_no_fatal_line(t):
    words = [a + b + c for a in "ghijklmnop" for b in "ghijklmnop" for c in "ghijklmnop"]
    report = imported(
        t, t.write("x.log", vault(LEADS, *((1, "WARN", x) for x in words), (2, "FATAL", "void")))
    )
    assert "1 fatal line and 1000 warnings" in report["answer"][0] and "void" in report["answer"][1]
    assert len(report["unexplained"]) < 500


def test_lines_without_an_election_are_not_refused(t):
    for text in (
        KEEPER.format(1, "Information", "the listener is ready"),
        vault((1, "INFO", "compacting logs: from=1 to=9")),
        "2025-03-01 10:00:01.1 N | etcdserver: alarm NOSPACE raised by peer a\n",
        KEEPER.format(1, "Fatal", "no leader is in sight") * 2,
    ):
        t.wavetank("import", t.write("x.log", text)).expect(0, not_out="--format")
    for command in (["check"], ["render"], ["render", "--timeline"], ["replay", "--step"]):
        t.wavetank(*command, OUT, stdin="q\n").expect(0)


def zap(level, message, **fields):
    return json.dumps({"level": level, "ts": TIME, "msg": message} | fields) + "\n"


@pytest.mark.parametrize(
    "name,line",
    [
        ("etcd", zap("warn", "alarm raised", alarm="CORRUPT")),
        ("etcd", zap("warn", "alarm raised", alarm="NOSPACE")),
        ("etcd", zap("error", "found data inconsistency with peers")),
        ("etcd", zap("warn", "timed out waiting for read index response")),
        ("etcd", zap("warn", "waiting for ReadIndex response took too long, retrying")),
        ("etcd", zap("warn", "failed to revoke lease", error="etcdserver: no leader")),
        ("etcd", "2025-03-01 10:00:05.1 W | etcdserver: alarm CORRUPT raised by peer b\n"),
        ("etcd", "2025-03-01 10:00:05.1 W | etcdserver: apply entries took too long [9s]\n"),
        ("hashicorp", f"{TIME} [ERROR] snapshot: failed to get snapshots: error=moon\n"),
        ("hashicorp", "==> Error starting agent: Failed to start Raft: moon\n"),
    ],
)
def test_a_line_about_the_replicated_state_counts_with_or_without_an_election(t, name, line):
    assert len(unexplained(t, ELECTED[name] + line)) == len(unexplained(t, line)) == 1


@pytest.mark.parametrize("name", ["etcd", "hashicorp"])
@pytest.mark.parametrize("line", ["panic: moon\n", "fatal error: concurrent map writes\n"])
def test_a_leader_that_dies_is_not_said_to_lead_at_the_end(t, name, line):
    opening = imported(t, t.write("x.log", ELECTED[name] + line))["answer"][0]
    assert "The last known leader is" in opening and "But 1 fatal line" in opening


def test_only_a_fatal_line_of_the_leadership_itself_makes_its_end_unknown(t):
    def opening(*files):
        return imported(t, *files)["answer"][0]

    leads = (5, *LEADS[1:])
    assert "last known" in opening(t.write("a.log", vault(leads, (9, "FATAL", "moon"))))
    assert "ash:1 leads" in opening(t.write("a.log", vault((1, "FATAL", "moon"), leads)))
    assert "ash:1 leads" in opening("a.log", t.write("b.log", vault((9, "FATAL", "moon"))))


def test_lines_without_a_role_do_not_suggest_that_nobody_leads(t):
    answer = imported(t, t.write("x.log", vault((1, "ERROR", "the election is odd"))))["answer"]
    assert answer[0].startswith("These logs do not show who leads.")
    assert answer[-1].startswith("No line shows a server's role.")


def test_an_own_format_has_the_same_rule(t):
    t.write("own.format", "match (?<server>\\w+) won\n  leader\nmatch tea\n  harmless\n")
    text = "10:00:00 INFO elm won\n10:00:01 WARN tea is cold\n10:00:02 level=error moon\n"
    assert unexplained(t, text, "--format", "own.format") == [("error", "elm", 1)]
    t.wavetank("import", "--format", "own.format", "-", stdin="WARN tea\n").expect(
        2, err="no Raft line"
    )


def page_data(t):
    t.wavetank("page", OUT, "--out", "x.html")
    return json.dumps(data_of(t.read("x.html")))


def test_the_recording_and_the_page_have_the_answer_as_plain_text(t):
    report = imported(t, t.write("x.log", vault(LEADS, (1, "ERROR", 'moon </script>"\x07 \u202e'))))
    assert json.loads(t.lines(OUT)[0])["answer"] == report["answer"]
    assert "\x07" not in report["answer"][1] and "\u202e" not in report["answer"][1]
    shown = ["What the logs show", "".join(line + "\n" for line in report["answer"])]
    assert json.dumps(shown) in page_data(t)


def test_the_page_shows_a_violation_before_the_answer(t):
    text = ELECTED["etcd"] + ELECTED["etcd"].replace(" a ", " b ") + SPELLINGS[1][2]
    imported(t, t.write("x.log", text), verdict=1)
    assert re.search(r'"Violated: Election Safety", "[^"]*Unexplained fatal line', page_data(t))


def test_the_page_raises_no_alarm_over_healthy_logs(t):
    imported(t, t.write("x.log", vault(LEADS)))
    assert 'ash:1 leads.\\n", "calm"]' in page_data(t)
