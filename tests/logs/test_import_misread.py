"""Ordinary logs that are easy to misread: each gives the answer that its library means."""

import re
from datetime import datetime, timedelta
from pathlib import Path

import pytest
from harness import ROOT, Case
from invented_logs import OUT, imported

LOGS = Path(ROOT, "tests/logs/misread")
CAPTURED = Path(ROOT, "tests/logs/captured")
UNNAMED = {path.name: path.read_text() for path in sorted((LOGS / "unnamed_servers").iterdir())}


def story(t: Case, *paths: str) -> list[object]:
    report = imported(t, *paths)
    return [
        report["answer"][:2],
        [(server["name"], server["aliases"]) for server in report["servers"]],
        [(x["server"], x["term"], x["from"]["time"]) for x in report["leaderships"]],
        (report["lines"]["used"], report["lines"]["not_understood"]),
    ]


def folder_of(t: Case, folder: str, files: dict[str, str]) -> str:
    for name, text in files.items():
        t.write(f"{folder}/{name}", text)
    return folder


def names(t: Case, folder: str) -> list[str]:
    return [server["name"] for server in imported(t, folder)["servers"]]


def test_copies_of_servers_that_never_name_themselves_change_nothing(t: Case) -> None:
    expected = story(t, folder_of(t, "plain", UNNAMED))
    lines = UNNAMED["s3.log"].splitlines(True)
    everything = "".join(UNNAMED.values())
    by_time = sorted(everything.splitlines(True), key=lambda x: x.split("@timestamp")[1])
    copies = {
        "s3.log.bak": UNNAMED["s3.log"],
        "a.log": UNNAMED["s3.log"],
        "incident.log": "".join(lines[2:6]),
        "won.log": lines[4],
        "all.log": everything,
        "sorted.log": "".join(by_time),
    }
    for name, text in copies.items():
        assert story(t, folder_of(t, f"with {name}", UNNAMED | {name: text})) == expected, name


def test_a_copy_that_is_cut_within_a_line_is_no_server(t: Case) -> None:
    line = "2025-03-01T02:00:0{}.100Z [INFO] raft: {}\n".format
    text = line(1, "entering candidate state: term=3") + line(2, "election won: term=3 tally=2")
    text += line(3, "failed to contact quorum of nodes, stepping down")
    assert names(t, folder_of(t, "logs", {"s1.log": text, "cut.log": text[:-20]})) == ["s1"]


def test_a_shared_line_does_not_make_two_servers_one(t: Case) -> None:
    line = "2025-03-01T02:00:0{}.100Z [INFO] raft: {}\n".format
    start = line(0, "initial configuration: index=1 servers=[]")
    files = {f"s{i}.log": start + line(i, "election won: term=3 tally=2") for i in (1, 2)}
    report = imported(t, folder_of(t, "logs", files), verdict=1)
    assert [x["server"] for x in report["leaderships"]] == ["s1", "s2"]


def test_numbered_files_are_one_server_only_if_they_follow_each_other(t: Case) -> None:
    lines = UNNAMED["s3.log"].splitlines(True)
    pods = {
        "a/db/0.log": UNNAMED["s1.log"],
        "c/db/0.log": "".join(lines[:2]),
        "c/db/1.log": "".join(lines[2:]),
    }
    assert names(t, folder_of(t, "pods", pods)) == ["a", "c", "id2"]
    servers = {"0.log": UNNAMED["s1.log"], "1.log": UNNAMED["s3.log"]}
    assert names(t, folder_of(t, "servers", servers)) == ["0", "1", "id2"]


def test_a_csv_file_is_read_and_other_files_are_listed(t: Case) -> None:
    files = {
        "a1.log": "2025-03-01T02:00:00.000Z raft: a1 became leader at term 2\n",
        "b2.csv": "Time,Line\n2025-03-01T02:05:00.100Z,raft: b2 became leader at term 3\n",
        "raft.db": "",
    }
    report = imported(t, folder_of(t, "logs", files))
    assert "At the end, b2 leads" in report["answer"][0]
    assert report["warnings"] == ["Pictures, formats and data files are left out: logs/raft.db"]


def test_tikvs_json_says_the_same_as_its_text(t: Case) -> None:
    assert story(t, str(LOGS / "tikv_json")) == story(t, str(LOGS / "tikv_text"))


def test_a_heading_names_the_server_of_the_lines_below_it(t: Case) -> None:
    text = (LOGS / "default_logger.log").read_text()
    collected = "".join(f"db-1  | {line}" for line in text.splitlines(True))
    for variant in text, collected:
        report = imported(t, t.write("x.log", variant))
        assert [x["term"] for x in report["leaderships"]] == [1, 5, 6]
        assert [server["name"] for server in report["servers"]] == ["1", "2", "3"]


def test_the_timeout_of_a_removed_follower_is_expected(t: Case) -> None:
    first, change = imported(t, str(LOGS / "removed_follower"))["answer"]
    assert first == (
        "These logs show a leader's election, and no later change of leader. At the end, s1 leads."
    )
    assert change.startswith("Members: s1 changed the members with RemoveServer node3")


def test_the_campaign_of_a_removed_follower_ends_no_leadership(t: Case) -> None:
    files = {path.name: path.read_text() for path in (LOGS / "removed_follower").iterdir()}
    campaign = "2027-01-05T04:05:31.101Z [INFO]  raft: entering candidate state: term=3"
    files["s3.log"] = re.sub("not part of.*", f"starting election\n{campaign}", files["s3.log"])
    report = imported(t, folder_of(t, "logs", files))
    (leadership,) = report["leaderships"]
    assert not leadership["ended"]
    assert "At the end, s1 leads." in report["answer"][0]


def test_a_leader_that_loses_its_vote_is_demoted_or_removed(t: Case) -> None:
    text = (LOGS / "demoted_leader/s1.log").read_text()
    variants = {
        "s1 was demoted": text,
        "s1 was removed from": re.sub(r"\{Suffrage:Nonvoter [^}]*\} ", "", text),
        "s1 was removed or demoted": re.sub(r".*updating configuration.*\n", "", text),
    }
    other = str(LOGS / "demoted_leader/s2.log")
    for words, variant in variants.items():
        t.wavetank("import", t.write("s1.log", variant), other).expect(
            0, out=[f"First sign: {words}", f"s: {words}"]
        )


def test_the_errors_of_each_call_to_a_dead_follower_are_explained(t: Case) -> None:
    folder = LOGS / "snapshot_to_a_dead_follower"
    files = {path.name: path.read_text() for path in folder.iterdir()}
    assert "unexplained" not in imported(t, str(folder))["answer"][0]
    files["s1.log"] = re.sub(r".*failed to get log.*\n", "", files["s1.log"], count=1)
    assert "unexplained" in imported(t, folder_of(t, "fewer", files))["answer"][0]


def test_a_failed_call_does_not_blame_the_leader(t: Case) -> None:
    text = (LOGS / "snapshot_to_a_dead_follower/s1.log").read_text()
    full = re.sub(r'error="dial[^"]*"', 'error="write: no space left on device"', text)
    for variant in text, full:
        t.wavetank("import", t.write("s1.log", variant)).expect(0, out="cannot reach node3")
        assert not re.search("cannot (install|write)", Path(t.path(OUT)).read_text())


def test_the_vote_requests_of_an_old_tikv_are_used(t: Case) -> None:
    text = (LOGS / "old_raft_rs.log").read_text()
    unknown = "2019/01/02 03:04:06.100 INFO raft.rs:100: [region 7] 11 hums a tune\n"
    report = imported(t, t.write("x.log", text + unknown))
    assert (report["lines"]["used"], report["lines"]["not_understood"]) == (5, 1)


def test_what_the_cluster_waits_for_is_not_unexplained(t: Case) -> None:
    t.wavetank("import", str(LOGS / "failed_elections.log")).expect(
        0, out=["Why it waits", "cannot reach server-c"], not_out="nexplained"
    )


def test_the_timeline_of_logs_without_times_counts_events(t: Case) -> None:
    text = re.sub(r"(?m)^\S+ ", "", (LOGS / "failed_elections.log").read_text())
    imported(t, t.write("x.log", text))
    t.wavetank("render", "--timeline", OUT).expect(0)
    picture = Path(t.path("out/timeline/imported.svg")).read_text()
    assert re.search(r">E\d<", picture)
    assert not re.search(r"\dms\b", picture)


@pytest.mark.parametrize(("server", "seconds"), [(1, -10), (1, 10), (3, 10)])
def test_a_report_of_a_leader_before_its_win_corrects_the_clock(
    t: Case, server: int, seconds: int
) -> None:
    files = {i: (CAPTURED / f"hashicorp-consul-1.7-s{i}.log").read_text() for i in (1, 2, 3)}
    files[server] = re.sub(
        r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d",
        lambda m: (datetime.fromisoformat(m[0]) + timedelta(seconds=seconds)).isoformat(),
        files[server],
    )
    folder = folder_of(t, "logs", {f"s{i}.log": text for i, text in files.items()})
    out = t.wavetank("import", folder).expect(0, out="its clock seems to be").out
    longest = re.search(r"longest time without a leader was (?:at least )?([\d.]+)s", out)
    assert longest
    assert float(longest[1]) == pytest.approx(3.278, abs=0.3)


def test_a_later_cluster_does_not_undo_the_correction_of_a_clock(t: Case) -> None:
    def later(text: str, seconds: int) -> str:
        return re.sub(
            r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d",
            lambda m: (datetime.fromisoformat(m[0]) + timedelta(seconds=seconds)).isoformat(),
            text,
        )

    def shifts(files: dict[str, str]) -> list[int]:
        report = imported(t, folder_of(t, "logs", files))
        return [server["clock_shift_us"] for server in report["servers"]]

    right = {f"s{i}.log": (CAPTURED / f"etcd-3.6-s{i}.log").read_text() for i in (1, 2, 3)}
    skewed = right | {"s2.log": later(right["s2.log"], -20)}
    expected = shifts(skewed)
    assert max(map(abs, expected)) > 19_000_000
    assert shifts({name: skewed[name] + later(right[name], 3600) for name in right}) == expected
    t.wavetank("import", "logs").expect(0, out=["its clock seems to be", "judged separately"])


def test_a_followers_late_term_does_not_count_a_leadership_twice(t: Case) -> None:
    """The log of con1 begins after its election, so only con2 names that term, after the stop."""
    files = {}
    for server, first_line in (1, 32), (2, 0), (3, 0):
        lines = (CAPTURED / f"hashicorp-consul-1.7-s{server}.log").read_text().splitlines(True)
        files[f"s{server}.log"] = "".join(lines[first_line:])
    report = imported(t, folder_of(t, "logs", files))
    assert [x["server"] for x in report["leaderships"]] == ["con1", "con3", "con1", "con2"]


@pytest.mark.parametrize(
    ("cluster", "deposed", "first_line"),
    [("consul-1.7", 1, n) for n in (18, 19, 21)] + [("nomad-1.11", 2, n) for n in (29, 30)],
)
def test_a_log_that_begins_as_its_leader_is_deposed_adds_no_leadership(
    t: Case, cluster: str, deposed: int, first_line: int
) -> None:
    """The paused leader wakes up in the time of its successor, and no line has its own term."""

    def leaderships(first: int) -> list[tuple[str, int]]:
        files = {}
        for server in 1, 2, 3:
            lines = (CAPTURED / f"hashicorp-{cluster}-s{server}.log").read_text().splitlines(True)
            files[f"s{server}.log"] = "".join(lines[first if server == deposed else 0 :])
        report = imported(t, folder_of(t, "logs", files))
        return [(x["server"], x.get("term")) for x in report["leaderships"]]

    assert leaderships(first_line) == leaderships(0)
