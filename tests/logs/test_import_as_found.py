"""Logs as operators find them: with false reports, repeated lines, wrappers and two time zones."""

import gzip
import json
import re
from datetime import datetime
from pathlib import Path

import pytest
from harness import ROOT, Case
from invented_logs import imported

LOGS = Path(ROOT, "tests/logs")
KEEPERS = {s: (LOGS / f"captured/nuraft-3.0-{s}.log").read_text() for s in ("s1", "s2", "s3")}
RECORD = re.compile(r"(?sm)^(\d{4}\.\S+ \S+) .*?<(\w+)> (\w+): (.*?)\n(?=\d{4}\.|\Z)")


def excerpt(name: str) -> str:
    return (LOGS / "excerpts" / f"{name}.log").read_text()


def without(text: str, *words: str) -> str:
    return "".join(x for x in text.splitlines(True) if not any(word in x for word in words))


def leaders(t: Case, text: str, verdict: int = 0) -> str:
    report = imported(t, t.write("x.log", text), verdict=verdict)
    return " ".join(f"{x['server']}@{x['term']}" for x in report["leaderships"])


def warnings(t: Case, text: str) -> str:
    return " ".join(imported(t, t.write("x.log", text))["warnings"])


@pytest.mark.slow
def test_the_sender_of_a_reply_with_a_higher_term_is_no_leader(t: Case) -> None:
    text = excerpt("deposer_taken_for_leader")
    later = "Mar 01 02:30:21 ash etcd[400]: raft.node: a1a1 changed leader from c3c3 to b2b2"
    for variant in (text, without(text, " oak "), without(text, " oak ") + f"{later} at term 8\n"):
        assert leaders(t, variant) == "ash@7 elm@8"
        assert not warnings(t, variant)


def test_two_leaders_that_no_reply_explains_are_reported(t: Case) -> None:
    text = without(excerpt("deposer_taken_for_leader"), " oak ", "MsgAppResp")
    assert {"c3c3@8", "elm@8"} <= set(leaders(t, text, verdict=1).split())


def test_a_leader_is_left_out_if_its_own_log_shows_that_it_did_not_win(t: Case) -> None:
    text = without(excerpt("deposer_taken_for_leader"), "MsgAppResp")
    assert "oak" not in leaders(t, text)
    assert "x.log:12 names oak as the leader of term 8" in warnings(t, text)
    # A killed server may have lost its last lines.
    assert "oak@8" in leaders(t, without(text, "shutting down"), verdict=1)


def test_one_campaign_before_a_restart_suggests_a_disruption(t: Case) -> None:
    text = excerpt("deposer_taken_for_leader").replace(
        "changed leader from a1a1 to c3c3", "lost leader a1a1"
    )
    elected = "Mar 01 02:00:00 ash etcd[400]: a1a1 became leader at term 7\n"
    for variant in (text, elected + text):
        answer = imported(t, t.write("x.log", variant))["answer"]
        assert "suggest that oak returned with a higher term" in answer[1], answer
        assert "why oak did not hear its leader" in answer[-1], answer
    assert not imported(t, t.write("x.log", without(text, " oak ")))["diagnoses"]


def test_terms_that_contradict_the_clocks_get_a_warning(t: Case) -> None:
    text = excerpt("two_time_zones")
    assert leaders(t, text) == "ash@7"
    assert "The terms contradict the clocks: x.log:7 shows oak in term 10" in warnings(t, text)
    assert not warnings(t, text.replace(" 00:30", " 02:30"))


def test_a_panic_under_the_name_of_a_wrapper_is_no_server(t: Case) -> None:
    text = excerpt("panic_under_a_wrapper")
    report = imported(t, t.write("x.log", text))
    assert [server["name"] for server in report["servers"]] == ["a1a1", "oak"]
    assert len(report["diagnoses"]) == 1


def test_containers_with_the_process_id_of_docker_stay_apart(t: Case) -> None:
    line = "Mar 01 02:30:05 box {0}[400]: [INFO] raft: entering follower state: leader=\n"
    report = imported(t, t.write("x.log", line.format("one") + line.format("two")))
    assert len(report["servers"]) == 2


def test_an_address_without_a_port_is_not_a_second_id(t: Case) -> None:
    text = excerpt("own_id_with_name")
    own_vote = "2019/08/01 12:00:07 [DEBUG] raft: voting for self: term=21 id=elm\n"
    for variant in (text, text + own_vote):
        report = imported(t, t.write("x.log", variant))
        assert len(report["servers"]) == 1
        assert not report["warnings"]
        assert "got only its own vote" in " ".join(report["why_it_waits"])


def story(t: Case, folder: str) -> list[object]:
    """What a report says, without the places of its lines."""
    report = imported(t, "--zone", "UTC", folder)
    return [
        report["answer"][:2],
        [(server["name"], server["aliases"]) for server in report["servers"]],
        [(x["server"], x["term"], x["from"]["time"], x["ended"]) for x in report["leaderships"]],
        [(d["text"], d["proven"]) for d in report["diagnoses"]],
        report["warnings"],
    ]


def story_of_keepers(t: Case) -> list[object]:
    for server, text in KEEPERS.items():
        t.write(f"logs/{server}/clickhouse-keeper.log", text)
    return story(t, "logs")


@pytest.mark.slow
def test_keepers_error_logs_add_nothing(t: Case) -> None:
    expected, used = story_of_keepers(t), imported(t, "logs")["lines"]["used"]
    for server, text in KEEPERS.items():
        errors = "".join(re.findall(r".*<(?:Warning|Error|Fatal)>.*\n", text))
        t.write(f"logs/{server}/clickhouse-keeper.err.log", errors)
    assert story(t, "logs") == expected
    assert imported(t, "logs")["lines"]["used"] == used
    # After a rotation, the error log begins before the present main log.
    for server, text in KEEPERS.items():
        middle = text.index("\n2026", len(text) // 2) + 1
        path = Path(t.path(f"logs/{server}/clickhouse-keeper.log"))
        path.write_text(text[middle:])
        path.with_suffix(".log.0.gz").write_bytes(gzip.compress(text[:middle].encode()))
    assert story(t, "logs") == expected


def as_clickhouse_json(text: str, time_key: str) -> str:
    records = (
        {
            time_key: f"{datetime.strptime(at + 'Z', '%Y.%m.%d %H:%M:%S.%f%z').timestamp():.6f}",
            "thread_id": "30",
            "level": level,
            "logger_name": logger,
            "message": message,
            "source_line": "1",
        }
        for at, level, logger, message in RECORD.findall(text)
    )
    return "".join(json.dumps(record) + "\n" for record in records)


def test_keepers_json_says_the_same_as_its_text(t: Case) -> None:
    for server, text in KEEPERS.items():
        t.write(f"json/{server}/clickhouse-keeper.log", as_clickhouse_json(text, "date_time"))
    assert story(t, "json") == story_of_keepers(t)
    renamed = as_clickhouse_json(KEEPERS["s1"], "when")
    assert "No time was found in the JSON records of x.log" in warnings(t, renamed)


def test_the_answer_is_printed_if_the_recording_cannot_be_written(t: Case) -> None:
    t.write("out", "")
    log = str(Path(ROOT, "docs/examples/logs/three_servers.txt"))
    t.wavetank("import", log).expect(
        4, out=["a1 leads", "could not be written"], not_out=["Wrote", "What next"], err="out"
    )
    report = json.loads(t.wavetank("import", "--json", log).expect(4).out)
    assert "a1 leads" in report["answer"][0]
    assert (report["recording"], report["next"]) == (None, None)
