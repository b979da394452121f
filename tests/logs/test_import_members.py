"""The broken members that `wavetank import` names in its answer, also if the leader stays."""

from pathlib import Path

import pytest
from harness import ROOT, Case
from invented_logs import imported

LOGS = Path(ROOT, "tests/logs")
PANIC = "tocommit(700) is out of range [lastIndex({})]. Was the raft log corrupted?"
Line = tuple[int, str, str]  # second, server and text
ELECTED: list[Line] = [
    (1, "a", "a became leader at term 7"),
    *((1, x, f"{x} became follower at term 7") for x in "bc"),
    *((1, x, f"raft.node: {x} elected leader a at term 7") for x in "bc"),
]


def start(second: int, server: str, term: int) -> Line:
    return second, server, f"newRaft {server} [peers: [a,b,c], term: {term}, commit: 9]"


def misses(server: str, peer: str, *seconds: int) -> list[Line]:
    text = f"health check for peer {peer} could not connect: connection refused"
    return [(second, server, text) for second in seconds]


def journal(t: Case, lines: list[Line]) -> str:
    text = "".join(
        f"Mar 01 02:{second // 60:02}:{second % 60:02} {server} etcd[7]: {text}\n"
        for second, server, text in sorted(lines, key=lambda line: line[0])
    )
    return str(t.write("x.log", text))


def found(t: Case, *files: str) -> list[str]:
    """The diagnoses, with "!" if proven. The answer must have those about a member."""
    report = imported(t, *files)
    for d in report["diagnoses"]:
        if d["cause"] in ("lost_log", "unreachable_member", "forced_membership", "shared_address"):
            assert any(d["text"] in line for line in report["answer"]), report["answer"]
    return [f"{d['cause']} {d['server']}{'!' * d['proven']}" for d in report["diagnoses"]]


def pre_votes(*seconds: int, voters: str = "ab") -> list[Line]:
    ignored = "[logterm: 7, index: 9, vote: 0] ignored MsgPreVote from c [logterm: 7, index: 5] "
    ignored += "at term 7: lease is not expired"
    return [
        line
        for s in seconds
        for line in [
            (s, "c", "c is starting a new election at term 7"),
            (s, "c", "c became pre-candidate at term 7"),
            *((s, x, f"{x} {ignored}") for x in voters),
        ]
    ]


def refused_elections(count: int, logs: tuple[str, ...]) -> list[str]:
    ash = "192.0.2.3:8300"
    lines = [
        f"Mar 11 08:15:{7 * i:02} {host} consul[410]: raft: {text}"
        for i in range(count)
        for host, text in [
            ("ash", f"Node at {ash} [Candidate] entering Candidate state in term {52 + i}"),
            ("elm", f"Rejecting vote request from {ash} since we have a leader: 192.0.2.1:8300"),
        ]
        if host in logs
    ]
    return [line + "\n" for line in lines]


@pytest.mark.parametrize(("logs", "name"), [(("ash", "elm"), "ash"), (("elm",), "192.0.2.3:8300")])
def test_the_answer_names_an_endless_candidate(t: Case, logs: tuple[str, ...], name: str) -> None:
    answer = imported(t, str(t.write("x.log", "".join(refused_elections(6, logs)))))["answer"]
    said = f"{name} campaigned 6 times in 35s, and was refused each time, although 192"
    assert any(said in line for line in answer), answer
    assert not found(t, str(t.write("x.log", "".join(refused_elections(3, logs)))))


@pytest.mark.parametrize(("logs", "is_proven"), [(("ash", "elm"), True), (("elm",), False)])
def test_a_follower_cannot_prove_that_the_last_election_was_lost(t, logs, is_proven):
    report = imported(t, str(t.write("x.log", "".join(refused_elections(6, logs)))))
    assert [d["proven"] for d in report["diagnoses"]] == [is_proven]


def test_a_candidate_that_only_a_follower_ignores(t: Case) -> None:
    lines = [line for line in ELECTED + pre_votes(5, 7, 9, 11, voters="b") if line[1] != "c"]
    assert found(t, journal(t, lines)) == ["endless_candidate c"]


def test_a_broken_link_says_more_than_the_vain_elections(t: Case) -> None:
    assert found(t, journal(t, ELECTED + pre_votes(5, 7, 9, 11))) == ["broken_link c!"]


def copied(t: Case, name: str) -> str:
    return str(t.write("x.log", (LOGS / f"{name}.log").read_text()))


STORIES: dict[str, tuple[list[Line], list[str]]] = {
    "panic in a loop": (
        [x for s in (5, 6, 7) for x in (start(s, "c", 7), (s, "c", PANIC.format(90)))],
        ["lost_log c!"],
    ),
    "restart without data": ([start(5, "c", 0)], ["lost_log c"]),
    "restart below an earlier start": ([start(5, "c", 7), start(9, "c", 6)], ["lost_log c!"]),
    "restart below a term that it had for long": (
        [(200, "c", "received terminated signal, shutting down"), start(300, "c", 6)],
        ["lost_log c"],
    ),
    "killed before the term was durable": ([start(5, "c", 6)], []),
    "restart with its data": ([start(5, "c", 7), start(200, "c", 7)], []),
    "dead": (misses("a", "c", 5, 10, 15), ["unreachable_member c!"]),
    "dead, as two servers report": (
        misses("a", "c", 5, 15) + misses("b", "c", 4, 16),
        ["unreachable_member c!"],
    ),
    "short absence": (misses("a", "c", 5, 10), []),
    "two short absences": (misses("a", "c", 5, 200), []),
    "reached again": ([*misses("a", "c", 5, 15), (16, "a", "peer c became active")], []),
    "started again": ([*misses("a", "c", 5, 15), start(16, "c", 7)], []),
    "the reports cease": ([*misses("b", "c", 5, 15), start(200, "b", 7)], []),
    "removed": (
        [
            (2, "a", "a switched to configuration voters=(10 11 12)"),
            *misses("a", "c", 5, 15),
            (16, "a", "a switched to configuration voters=(10 11)"),
        ],
        [],
    ),
    "removed, and no earlier list of the reporter": (
        [*misses("a", "c", 5, 15), (16, "a", "a switched to configuration voters=(10 11)")],
        [],
    ),
    "the reporter is cut off": (misses("b", "a", 5, 15) + misses("b", "c", 5, 15), []),
    "the reporter campaigns": (
        [(4, "b", "b became pre-candidate at term 7"), *misses("b", "c", 5, 15)],
        [],
    ),
    "two broken members": (
        [(5, "b", PANIC.format(0)), *misses("a", "c", 5, 15)],
        ["lost_log b!", "unreachable_member c!"],
    ),
    "dead, and the leader hands over": (
        [
            *misses("b", "c", 2, 4),
            (5, "a", "a [term 7] starts to transfer leadership to b"),
            (5, "a", "a sends MsgTimeoutNow to b"),
            (5, "a", "a became follower at term 8"),
            (5, "b", "b became candidate at term 8"),
            (5, "b", "b became leader at term 8"),
            *misses("b", "c", 6, 20),
        ],
        ["handover a!", "unreachable_member c!"],
    ),
}


@pytest.mark.parametrize("story", STORIES)
def test_a_story_has_its_diagnoses(t: Case, story: str) -> None:
    lines, expected = STORIES[story]
    assert found(t, journal(t, ELECTED + lines)) == expected


def test_a_wiped_disk_and_an_old_backup_differ(t: Case) -> None:
    for lines, words in (
        ([(5, "c", PANIC.format(0))], "c lost all entries"),
        ([start(5, "c", 0), (5, "c", PANIC.format(3))], "c lost all entries"),
        ([start(5, "c", 7), (5, "c", PANIC.format(90))], "c lost the newest entries"),
    ):
        assert words in imported(t, journal(t, ELECTED + lines))["answer"][1]


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("written/etcd-recovery", "lost_log ash!, forced_membership elm!, forced_membership oak!"),
        ("written/hashicorp-recovery", "forced_membership ash!, forced_membership elm!"),
        ("written/kraft-recovery", "shared_address 2!, lost_log 1!"),
        ("written/nuraft-recovery", "forced_membership 1!, lost_log 1"),
        ("written/raft-rs-recovery", "forced_membership 11!"),
        ("excerpts/two_ids_one_address", "shared_address 4!, no_majority 1"),
        ("excerpts/forced_restart", "forced_membership oak!"),
    ],
)
def test_each_format_shows_its_broken_members(t: Case, name: str, expected: str) -> None:
    assert ", ".join(found(t, copied(t, name))) == expected


def test_a_forced_server_explains_the_change_of_leader(t: Case) -> None:
    (diagnosis,) = imported(t, copied(t, "excerpts/forced_restart"))["diagnoses"]
    assert diagnosis["text"] == "oak was restarted with a forced membership"
    assert diagnosis["leadership"] == 0
    report = t.wavetank("import", copied(t, "excerpts/forced_restart")).expect(0).out
    assert "so it may still lead the former members" in " ".join(report.split())
    (diagnosis,) = imported(t, copied(t, "written/raft-rs-recovery"))["diagnoses"]
    assert "restarted" not in diagnosis["text"]


@pytest.mark.parametrize(
    ("line", "lasted"),
    [
        ("Failed to contact 192.0.2.3:4647 in 200h10m1.5s", "200h 10min"),
        ("failed to contact: server-id=192.0.2.3:4647 time=1m2.9s", "1min 2s"),
        ("failed to contact: server-id=192.0.2.3:4647 time=500.3ms", ""),
        ("failed to contact: server-id=192.0.2.3:4647 time=2562047h47m16.854775807s", ""),
        ("failed to contact: server-id=192.0.2.3:4647 time=99", ""),
    ],
)
def test_a_logged_time_without_contact_counts(t: Case, line: str, lasted: str) -> None:
    answer = imported(t, t.write("x.log", f"2025/03/01 02:30:01 [WARN] raft: {line}\n"))["answer"]
    wanted = f"192.0.2.3:4647 was unreachable from x for at least {lasted}"
    assert (wanted in " ".join(answer)) == bool(lasted), answer


def test_an_address_is_shared_only_within_one_list(t: Case) -> None:
    line = '2025-03-01T02:30:0{}Z [INFO] raft: initial configuration: index=1 servers="[{}]"\n'
    own, old, new = (
        f"{{Suffrage:Voter ID:{name} Address:192.0.2.{host}:8300}}"
        for name, host in (("a", 1), ("b", 2), ("c", 2))
    )
    replaced = line.format(1, f"{own} {old}") + line.format(5, f"{own} {new}")
    assert not found(t, t.write("x.log", replaced))
    assert found(t, t.write("x.log", line.format(1, f"{own} {old} {new}"))) == ["shared_address b!"]


@pytest.mark.parametrize(("second", "cited"), [("b", [[1, 2]]), ("d", [[1], [2]])])
def test_each_pair_with_one_address_has_one_diagnosis(t: Case, second: str, cited: list) -> None:
    line = '2025-03-01T02:30:0{}Z [INFO] raft: initial configuration: index=1 servers="[{}]"\n'
    member = "{{Suffrage:Voter ID:{} Address:192.0.2.{}:8300}}".format
    text = "".join(
        line.format(i, f"{member('a', 1)} {member(name, 2)} {member('c', 2)}")
        for i, name in enumerate(["b", second])
    )
    diagnoses = imported(t, t.write("x.log", text))["diagnoses"]
    assert {d["cause"] for d in diagnoses} == {"shared_address"}
    sources = [[x["at"]["source"] for x in d["evidence"]] for d in diagnoses]
    assert sources == [[f"x.log:{number}" for number in lines] for lines in cited]
