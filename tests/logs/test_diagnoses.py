"""The causes that `wavetank import` names, and what each needs in order to be proven."""

import subprocess
import sys
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, check
from hosted_library import built_engine
from invented_logs import imported

LOG = "[logterm: 4, index: 9]"
VOTER = "[logterm: 4, index: 9, vote: 0]"


def election(second, candidate, term, *voters):
    """The lines of a campaign, each with its second. It is won if it has voters."""
    yield second, f"{candidate} is starting a new election at term {term - 1}"
    yield second, f"{candidate} became candidate at term {term}"
    for peer in sorted(set("abc") - {candidate}):
        yield second, f"{candidate} {LOG} sent MsgVote request to {peer} at term {term}"
    for voter in voters:
        yield from higher_term(second + 0.002, voter, "MsgVote", candidate, term)
        yield second + 0.002, f"{voter} {VOTER} cast MsgVote for {candidate} {LOG} at term {term}"
    if voters:
        yield second + 0.004, f"{candidate} received MsgVoteResp from {voters[0]} at term {term}"
        yield second + 0.004, f"{candidate} became leader at term {term}"


def higher_term(second, server, message, sender, term):
    what = f"a {message} message with higher term from {sender} [term: {term}]"
    yield second, f"{server} [term: {min(4, term - 1)}] received {what}"
    yield second, f"{server} became follower at term {term}"


def ignores(second, voter, candidate):
    yield second, f"{voter} {VOTER} ignored MsgVote from {candidate} {LOG} at term 4: lease is on"


def start(second, server, term):
    yield second, f"{server} [peers] newRaft {server} [peers: [a,b,c], term: {term}, commit: 9]"


def lost_quorum(second):
    yield second, "a stepped down to follower since quorum is not active"
    yield second, "a became follower at term 4"


def campaigns(server, n, first=10.1):
    return [line for i in range(n) for line in election(first + i, server, 5 + i)]


# In each story, a leads term 4 until about second 10.
BEGINNING = [*start(0.1, "a", 3), *start(0.1, "b", 3), *start(0.1, "c", 3)]
BEGINNING += election(1.1, "a", 4, "b", "c")
BEGINNING += [(1.11, f"{x} raft.node: {x} elected leader a at term 4") for x in "bc"]
RETURN = [*higher_term(12.6, "a", "MsgAppResp", "b", 7), *election(13.6, "b", 8, "a", "c")]
STALE = "c [term: 5] ignored a MsgHeartbeat message with lower term from a [term: 4]"
STORIES = {
    "healthy": [*start(10.1, "b", 4)],
    "returning follower": [*campaigns("b", 3), *RETURN],
    "one direction": [
        *campaigns("b", 3),
        *ignores(10.102, "a", "b"),
        *ignores(11.102, "a", "b"),
        *RETURN,
    ],
    "one link": [
        *campaigns("b", 3),
        *(x for i in range(3) for x in ignores(10.102 + i, "c", "b")),
        *RETURN,
    ],
    "first campaign wins": [*election(10.1, "b", 5, "c", "a")],
    "leader answers": [*election(10.1, "b", 5, "a", "c")],
    "two leaders": [
        *election(10.1, "b", 5, "c"),
        *((10.15 + i / 20, STALE) for i in range(5)),
        *higher_term(12.1, "a", "MsgHeartbeat", "b", 5),
    ],
    "relayed term": [*election(10.1, "b", 5, "c"), *higher_term(10.15, "a", "MsgAppResp", "c", 5)],
    "pause": [*election(10.1, "b", 5, "c"), *higher_term(14.1, "a", "MsgVote", "b", 5)],
    "pause, two time out": [
        *election(10.1, "c", 5),
        *election(10.3, "b", 6, "c"),
        *higher_term(14.1, "a", "MsgVote", "b", 6),
    ],
    "slow link of one": [
        *election(10.1, "b", 5),
        *ignores(13.1, "c", "b"),
        *higher_term(13.2, "a", "MsgVote", "b", 5),
    ],
    "cut off, then restarts": [
        *campaigns("b", 9),
        *start(13.6, "a", 4),
        *start(13.7, "c", 4),
        *election(14.6, "c", 5, "a"),
    ],
    "short cut": [
        *election(10.1, "b", 5),
        *ignores(10.102, "c", "b"),
        *higher_term(10.9, "a", "MsgAppResp", "b", 5),
        *election(11.6, "b", 6, "a", "c"),
    ],
    "long pause": [
        *campaigns("b", 2),
        *ignores(10.102, "c", "b"),
        *ignores(14.1, "a", "b"),
        *ignores(14.101, "a", "b"),
        *higher_term(14.101, "a", "MsgApp", "b", 6),
    ],
    "disk": [
        *election(10.1, "b", 5, "c"),
        (14.1, "a slow fdatasync: took=5s"),
        *higher_term(14.101, "a", "MsgApp", "b", 5),
    ],
    "late write": [
        *election(10.1, "b", 5, "c", "a"),
        (13.1, "a [term: 5] ignored a MsgAppResp message with lower term from a [term: 4]"),
    ],
    "earlier complaint": [
        (8.1, "a failed to send out heartbeat on time"),
        *election(10.1, "b", 5, "c"),
        *higher_term(14.1, "a", "MsgApp", "b", 5),
    ],
    "kill": [*election(10.1, "b", 5, "c"), *start(20.1, "a", 4)],
    "kill for good": [*election(10.1, "b", 5, "c")],
    "refused connection": [
        (9.6, "c failed to dial a on stream Message (connection refused)"),
        *election(10.1, "b", 5, "c"),
        *start(20.1, "a", 4),
    ],
    "transfer": [
        (10.09, "a [term 4] starts to transfer leadership to b"),
        *list(election(10.1, "b", 5, "a", "c"))[1:],
    ],
    "quiet transfer": [
        *list(election(10.1, "b", 5, "c"))[1:],
        (10.102, "a became follower at term 5"),
    ],
    "majority killed": [
        *campaigns("b", 3),
        *start(12.6, "a", 4),
        *start(12.7, "c", 4),
        *election(13.6, "b", 8, "a"),
    ],
    "all restart": [*campaigns("b", 3), *(x for s in "abc" for x in start(12.6, s, 7))],
    "majority refuses": [
        *campaigns("b", 3),
        *((10.2, f"b failed to dial {x} on stream Message (connection refused)") for x in "ac"),
    ],
    "leader cut off": [
        *lost_quorum(10.05),
        *election(10.1, "b", 5, "c"),
        *campaigns("a", 3, 11.1),
        *election(20.1, "c", 9, "a", "b"),
    ],
    "silent leader cut off": [
        *election(10.1, "b", 5, "c"),
        *higher_term(14.1, "a", "MsgApp", "b", 5),
    ],
    "deaf leader": [
        *lost_quorum(10.05),
        *campaigns("a", 3),
        *ignores(10.102, "b", "a"),
        *ignores(11.102, "b", "a"),
    ],
    "all cut off": [
        *campaigns("b", 3),
        *campaigns("c", 3, 10.3),
        *higher_term(12.6, "a", "MsgAppResp", "b", 7),
        *election(13.6, "b", 8, "a", "c"),
    ],
}
# A story, the logs that are given, and its first diagnosis. Without a mark, that is suggested.
EXPECTED = """
    healthy                abc  none
    returning follower     abc  disruptive_follower b!
    returning follower     a    disruptive_follower b
    returning follower     b    none
    one direction          ab   broken_link b!
    one direction          a    broken_link b
    one link               abc  broken_link b!
    one link               ab   disruptive_follower b
    first campaign wins    abc  broken_link b
    first campaign wins    a    none
    leader answers         abc  disruptive_follower b
    two leaders            abc  broken_link b!
    relayed term           abc  broken_link b
    pause                  abc  leader_stalled a
    pause, two time out    abc  leader_stalled a!
    slow link of one       abc  disruptive_follower b!
    cut off, then restarts  abc  leader_stopped a
    short cut              abc  broken_link b
    pause                  bc   none
    long pause             abc  leader_stalled a!
    long pause             a    leader_stalled a
    disk                   abc  leader_stalled a!
    disk                   a    leader_stalled a
    late write             abc  leader_stalled a
    earlier complaint      abc  leader_stalled a
    kill                   abc  leader_stopped a
    kill for good          abc  leader_stopped a
    refused connection     abc  leader_stopped a!
    refused connection     bc   leader_stopped a
    transfer               abc  handover a!
    quiet transfer         abc  handover a
    majority killed        abc  no_majority a!
    majority killed        b    none
    all restart            abc  no_majority a
    majority refuses       b    no_majority a
    leader cut off         abc  no_majority a!
    leader cut off         a    no_majority a
    silent leader cut off  abc  no_majority a
    deaf leader            abc  broken_link a
    all cut off            abc  no_majority c
"""


def write_story(t, lines, servers="abc"):
    """A line begins with the server that writes it."""
    for server in servers:
        own = sorted((x for x in lines if x[1].startswith(server)), key=lambda x: x[0])
        stamped = (f"2025-03-01T02:{int(s) // 60:02}:{s % 60:06.3f}Z raft: {x}\n" for s, x in own)
        yield t.write(f"{server}.log", "".join(stamped))


def in_short(diagnosis):
    return f"{diagnosis['cause']} {diagnosis['server']}{'!' * diagnosis['proven']}"


@pytest.mark.slow
@pytest.mark.long
def test_each_cause_needs_its_evidence(t):
    wrong = []
    for row in EXPECTED.strip().splitlines():
        story, servers, expected = filter(None, map(str.strip, row.split("  ")))
        report = imported(t, *write_story(t, BEGINNING + STORIES[story], servers))
        found = [*map(in_short, report["diagnoses"]), "none"][0]
        wrong += [f"{row}: {found}"] if found != expected else []
        rest = [x for x in report["answer"] if not x.startswith(("Unexplained", "A coincidence"))]
        check(len(rest) <= 5, report["answer"])
    check(not wrong, "\n".join(wrong))


def test_the_report_opens_with_the_answer_and_cites_the_evidence(t):
    files = list(write_story(t, BEGINNING + STORIES["returning follower"]))
    out = t.wavetank("import", *files).expect(0).out
    answer = out[: out.index("\n\n")].splitlines()
    check(answer == imported(t, *files)["answer"] and len(answer) == 4, out)
    check(answer[0].startswith("A leadership ended once.") and answer[0].endswith("b leads."), out)
    check(answer[1].startswith("The logs prove that b returned with a higher term"), out)
    check("(b.log:" in answer[2] and answer[3].startswith("Look at why b did not hear"), out)
    check(out.index("cause, proven: b returned") < out.index("Diagnoses"), out)
    check("a received AppendEntriesReply of term 7 from b (a.log:" in out, out)


def test_a_follower_that_was_cut_off_earlier_is_no_evidence_against_the_leader(t):
    lines = [*BEGINNING, *campaigns("b", 9), *election(15.5, "c", 5), *start(16.4, "a", 4)]
    lines += election(16.6, "c", 6, "a")
    diagnosis = imported(t, *write_story(t, lines))["diagnoses"][0]
    check(diagnosis["evidence"][0]["text"].startswith("c timed out"), diagnosis)


def test_a_stray_request_long_ago_is_not_the_answer(t):
    stray = (2.1, "a request cluster ID mismatch: local-member-id=a")
    later = [(second + 100, text) for second, text in STORIES["returning follower"]]
    report = imported(t, *write_story(t, [*BEGINNING, stray, *later]))
    check("b returned" in report["answer"][1] and "wrong cluster id" in report["answer"][3], report)


def test_without_a_cause_the_answer_has_the_last_complaint_once(t):
    text = Path(ROOT, "docs/examples/logs/one_server.txt").read_text()
    for level in "W", "I":
        path = t.write("x.log", text.replace(" W | ", f" {level} | "))
        answer = imported(t, path, "--since", "02:40")["answer"]
        (line,) = (x for x in answer if "x.log:8" in x)
        check(line.startswith("Last complaint: a1: cannot"), answer)


def test_an_unknown_cause_names_who_began_and_which_log_is_missing(t):
    files = write_story(t, BEGINNING + STORIES["pause"], "bc")
    t.wavetank("import", *files).expect(
        0, out=["no cause, but b was the first", "Add the log of server a to"], not_out="Diagnoses"
    )


def test_the_most_frequent_cause_comes_first_and_the_others_are_counted(t):
    lines = [*BEGINNING, *STORIES["kill"], *election(30.1, "a", 6, "c"), *start(35.1, "b", 5)]
    lines += [*election(40.1, "c", 7, "b"), *start(45.1, "a", 6)]
    files = list(write_story(t, lines))
    out = t.wavetank("import", *files).expect(0, out="… 1 more; list them with --all").out
    check("This happened twice." in out and "Other incidents: 1× leader stopped." in out, out)
    check(t.wavetank("import", "--all", *files).out.count("  suggested: ") == 3, out)


def diagnoses_of(t, lines, servers="abc"):
    return imported(t, *write_story(t, lines, servers))["diagnoses"]


def pre_votes(server, *seconds):
    """It gives up half a second after the last one."""
    yield from ((second, f"{server} became pre-candidate at term 4") for second in seconds)
    yield seconds[-1] + 0.5, f"{server} became follower at term 4"


@pytest.mark.parametrize(("second", "expected"), [(5.1, ["broken_link b"]), (10.9, [])])
def test_a_broken_link_is_suggested_only_if_no_other_follower_was_away(t, second, expected):
    ignored = f"c {VOTER} ignored MsgPreVote from b {LOG} at term 4: lease is on"
    lines = [*BEGINNING, *pre_votes("b", 10.1, 11.1), (10.102, ignored), (11.102, ignored)]
    lines += [*start(0.1, "d", 4), *pre_votes("d", second)]
    assert [*map(in_short, diagnoses_of(t, lines, "abcd"))] == expected


@pytest.mark.parametrize("reaches_leader", [False, True])
def test_after_others_have_left_a_broken_link_needs_the_log_of_the_leader(t, reaches_leader):
    lines = [*BEGINNING, *campaigns("b", 2), *ignores(10.102, "c", "b"), *ignores(11.102, "c", "b")]
    lines += [*election(11.5, "c", 7, "b"), *higher_term(11.6, "a", "MsgApp", "c", 7)]
    if reaches_leader:
        lines += ignores(11.102, "a", "b")
    assert [*map(in_short, diagnoses_of(t, lines))] == ["broken_link b"] * reaches_leader


@pytest.mark.parametrize(("second", "is_stalled"), [(10.15, True), (12, False), (14.05, True)])
def test_a_leader_that_is_heard_in_the_middle_of_its_silence_has_not_stalled(t, second, is_stalled):
    found = diagnoses_of(t, [*BEGINNING, *STORIES["pause"], (second, STALE)])
    assert [*map(in_short, found)] == ["leader_stalled a"] * is_stalled


@pytest.mark.parametrize(("second", "is_cited"), [(8.1, False), (14.09, True)])
def test_a_stall_cites_only_a_complaint_after_the_first_timeout(t, second, is_cited):
    complaint = (second, "a failed to send out heartbeat on time")
    (found,) = diagnoses_of(t, [*BEGINNING, *STORIES["pause, two time out"], complaint])
    assert in_short(found) == "leader_stalled a!"
    assert ("a: sends heartbeats late" in [x["text"] for x in found["evidence"]]) == is_cited


@pytest.mark.parametrize(("second", "expected"), [(1.1, []), (100.1, ["no_majority a"])])
def test_a_cluster_that_is_starting_up_may_lack_a_majority(t, second, expected):
    lines = [*start(0.1, "b", 4), *campaigns("b", 3, second), *election(second + 3, "b", 8, "a")]
    refused = "b failed to dial {} on stream Message (connection refused)"
    lines += [(second + 0.1, refused.format(peer)) for peer in "ac"]
    assert [*map(in_short, diagnoses_of(t, lines, "b"))] == expected


def test_a_broken_link_is_named_although_the_leader_stays(t):
    lines = [(10.1 + i, "b became pre-candidate at term 4") for i in range(3)]
    pre_vote = f"a {VOTER} ignored MsgPreVote from b {LOG} at term 4: lease is on"
    lines += [(10.102 + i, pre_vote) for i in range(3)]
    for end in ([], [(12.5, "b became follower at term 4")]):
        report = imported(t, *write_story(t, [*BEGINNING, *lines, *end, *start(20.1, "c", 4)]))
        check(list(map(in_short, report["diagnoses"])) == ["broken_link b!"], report)


@pytest.mark.slow
def test_real_servers_get_the_causes_that_were_staged(t):
    """test_log_wordings.py says what was done to them."""
    usual = ["leader_stalled", "leader_stopped", "leader_stopped", "no_majority"]
    for name, causes in (
        ("etcd-3.6", usual),
        ("hashicorp-consul-1.7", usual),
        ("hashicorp-nomad-1.11", usual),
        # Vault restarts its Raft when it is initialized, and hands over when it is shut down.
        ("hashicorp-vault-2.0", ["leader_stopped", *usual[:2], "handover", "no_majority"]),
        ("kraft-4.4", usual),
        ("nuraft-3.0", ["leader_stalled", "handover", "leader_stopped", "no_majority", usual[1]]),
    ):
        report = imported(t, *map(str, Path(ROOT, "tests/logs/captured").glob(f"{name}-*")))
        check([d["cause"] for d in report["diagnoses"]] == causes, (name, report["diagnoses"]))


def test_a_sign_needs_a_topic_and_a_known_name(t):
    for text, message in (
        ("match x\n    suggests down\n", "belongs to no topic"),
        ("topic t x\n    suggests rain\n", "write one of: down stall"),
    ):
        t.write("x.format", text)
        t.wavetank("import", "--format", "x.format", t.write("x.log", "x")).expect(
            2, err=["x.format:2", message]
        )


@pytest.mark.slow
def test_staged_incidents_of_etcd_get_their_causes(t):
    script = Path(ROOT, "tests/logs/staged_incidents.py")
    command = [
        sys.executable,
        script,
        PROGRAM,
        t.path("runs"),
        built_engine("etcd", "etcd"),
        "103",
        "6",
    ]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    check(done.returncode == 0, done.stdout + done.stderr)
