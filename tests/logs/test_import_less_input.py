"""Cut, wrapped or half readable logs gain no server and no leader."""

import json
import random
import re
from pathlib import Path

import pytest
from build_folder import PROGRAM
from cut_logs import CLUSTERS, Cut, additions, all_cuts, files_of, problems_of, report_of
from invented_logs import OUT, imported

NOMAD = "hashicorp-nomad-1.11"
STAMP = re.compile(r"\d\d:\d\d:[\d.]+")
KNOWN_CUTS = {
    "nuraft-3.0": [Cut("s2.log", "start", 60), *(Cut("s1.log", "width", w) for w in (100, 104))],
    "hashicorp-consul-1.7": [Cut("s3.log", "width", 153)],
    NOMAD: [Cut("s2.log", "start", 33)],
    "hashicorp-vault-2.0": [Cut("s2.log", "width", 120), Cut("s1.log", "width", 370)],
    "etcd-3.6": [Cut("s3.log", "width", 200)],
}


@pytest.mark.parametrize("cluster", CLUSTERS)
def test_a_sample_of_cuts_adds_nothing(tmp_path, cluster):
    files = files_of(cluster)
    cuts = KNOWN_CUTS.get(cluster, []) + random.Random(cluster).sample(all_cuts(files), 8)
    assert not problems_of(str(PROGRAM), tmp_path, files, cuts)


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("cluster", CLUSTERS)
def test_no_cut_adds_anything(tmp_path, cluster):
    files = files_of(cluster)
    cuts = all_cuts(files)
    sample = random.Random(cluster).sample(cuts, len(cuts) // 10)
    assert not problems_of(str(PROGRAM), tmp_path, files, sample)


def collected(wrap):
    files = files_of(NOMAD)
    return "".join(wrap(name[:2], line) + "\n" for name in files for line in files[name])


def counts(report):
    return len(report["servers"]), len(report["leaderships"])


def test_a_named_field_separates_the_servers(t):
    text = collected(lambda pod, line: json.dumps({"labels": {"k8s.pod": pod}, "line": line}))
    t.write("all.jsonl", "".join(sorted(text.splitlines(True), key=lambda x: STAMP.findall(x)[:1])))
    t.wavetank("import", "all.jsonl").expect(2, err=["cannot be told apart", "--server-field"])
    assert counts(imported(t, "all.jsonl", "--server-field", "labels.k8s.pod")) == (3, 4)
    t.wavetank("import", "all.jsonl", "--server-field", "pod").expect(2, err="names 'pod'")


def test_a_syslog_tag_needs_no_colon(t):
    for stamp in "2026-12-25T05:31:09.919000Z", "Dec 25 05:31:09":
        text = collected(lambda host, line, stamp=stamp: f"{stamp} {host} db[41] {line}")
        report = imported(t, t.write("syslog", text))
        assert counts(report) == (3, 4)
        assert "unexplained" not in report["answer"][0]


def test_an_unknown_envelope_is_not_half_read(t):
    t.write("all.jsonl", collected(lambda _, line: json.dumps({"textPayload": line})))
    t.wavetank("import", "all.jsonl").expect(2, err=["not understood", "textPayload"])


ENVELOPES = {
    "logfmt": lambda lines: [f"host=db line={json.dumps(x)}" for x in lines],
    "csv": lambda lines: ['db,"{}"'.format(x.replace('"', '""')) for x in lines],
    "array": lambda lines: [json.dumps([{"message": x} for x in lines[:40]])],
    "batch": lambda lines: [json.dumps({"message": "\n".join(lines[:40])})],
}


@pytest.mark.parametrize("envelope", ENVELOPES)
@pytest.mark.parametrize("cluster", CLUSTERS)
def test_lines_within_a_line_are_not_understood(t, cluster, envelope):
    for name, lines in files_of(cluster).items():
        t.write(f"logs/{name}", "\n".join(ENVELOPES[envelope](lines)) + "\n")
    result = t.wavetank("import", "--json", "logs")
    if result.code:
        result.expect(2, err="jq -c" if envelope == "array" else "not understood")
    else:  # a banner above the first stamp has been read
        report = json.loads(result.out)
        assert not report["leaderships"] and report["lines"]["used"] <= 4


@pytest.mark.parametrize("cluster", CLUSTERS)
def test_lines_that_a_terminal_has_wrapped_name_no_server(tmp_path, cluster):
    files = files_of(cluster)
    lines = [x[i : i + 120] for x in files["s1.log"] for i in range(0, len(x), 120)]
    wrapped = report_of(str(PROGRAM), tmp_path, files | {"s1.log": lines})
    assert not additions(report_of(str(PROGRAM), tmp_path, files), wrapped)
    assert "cut or wrapped at 120 columns" in str(wrapped["warnings"])


def test_names_that_no_line_links_count_once(t):
    for name, lines in files_of("hashicorp-consul-1.7").items():
        t.write(f"logs/{name}", "\n".join(lines[len(lines) * 7 // 10 :]) + "\n")
    report = imported(t, "logs")
    assert [x["file"] is not None for x in report["servers"]] == [True] * 3
    assert report["unmatched_names"]
    t.wavetank("import", "logs").expect(0, out="Names that may belong to these servers")


def test_utf8_after_utf16_is_refused(t):
    lines = [line + "\n" for line in files_of(NOMAD)["s1.log"]]
    t.write("s1.log", "".join(lines[:10]).encode("utf-16") + "".join(lines[10:]).encode())
    t.wavetank("import", "s1.log").expect(2, err=["s1.log:11", "another encoding"])


def test_a_collectors_field_is_no_server(t):
    def record(pod, message, **fields):
        own = {"@message": message, "@module": "agent.server", "@timestamp": "2025-03-01T10:00:00Z"}
        return json.dumps({"date": 1.5, **own, **fields, "kubernetes": {"pod_name": pod}}) + "\n"

    text = record("db-1", "New leader elected", payload="ash") + record(
        "db-2", "New leader elected"
    )
    report = imported(t, "--format", "hashicorp", t.write("all.log", text))
    assert [x["name"] for x in report["servers"] + report["unmatched_names"]] == ["db-1", "ash"]


def raft_line(host, seconds, level, text):
    return f"{host} | 2025-03-01T02:30:{seconds:06.3f}Z [{level}]  storage.raft: {text}\n"


def test_a_join_is_no_incident(t):
    servers = "[{Suffrage:Voter ID:ash Address:ash:1} {Suffrage:Nonvoter ID:elm Address:elm:1}]"
    change = f'updating configuration: command=AddNonvoter server-id=elm servers="{servers}"'
    peer = 'peer="{Nonvoter elm elm:1}"'
    lines = [
        raft_line("ash", 0, "INFO", change),
        raft_line("elm", 0.1, "WARN", "failed to get previous log: previous-index=70"),
        raft_line("ash", 0.2, "WARN", f"appendEntries rejected, sending older logs: {peer}"),
        raft_line("ash", 0.3, "INFO", f"pipelining replication: {peer}"),
    ]
    first, members = imported(t, t.write("join.log", "".join(lines)))["answer"]
    assert "unexplained" not in first and "AddNonvoter elm" in members
    t.wavetank("render", "--text", OUT).expect(0, out="learners")
    assert "2 warnings" in imported(t, t.write("join.log", "".join(lines[:3])))["answer"][0]


@pytest.mark.parametrize(
    "others, lines",
    [
        (["s1.log"], ["heartbeat timeout reached, not part of a stable configuration"]),
        (
            ["s1.log", "s2.log"],
            ["heartbeat timeout reached, starting election", "entering candidate state: term=3"],
        ),
    ],
)
def test_a_removed_follower_without_an_id_ends_no_leadership(t, others, lines):
    folder = Path(__file__).parent / "misread/removed_follower"
    t.write("s3.log", "".join(f"2027-01-05T04:05:31.100Z [INFO]  raft: {x}\n" for x in lines))
    report = imported(t, "s3.log", *(str(folder / name) for name in others))
    assert [x["ended"] for x in report["leaderships"]] == [None]
    assert report["answer"][0].endswith("At the end, s1 leads.")


def test_a_panic_is_drawn(t):
    line = '{"level":"info","ts":"2025-03-01T02:30:00.1Z","msg":"b2 became follower at term 4"}'
    imported(t, t.write("b2.log", f"{line}\npanic: out of range\n"))
    t.wavetank("render", "--text", OUT).expect(0, out="panic: out of range")
