"""The order of a record's keys changes nothing, and JSON that is no log is refused."""

import json
from pathlib import Path

import pytest
from harness import ROOT

CAPTURED = Path(ROOT, "tests/logs/captured")
LOGS = ["etcd-3.6-s1.log", "hashicorp-vault-2.0-s3.log", "hashicorp-nomad-1.11-s3.log"]
ORDERS = {"sorted": sorted, "reversed": reversed, "from z": lambda x: sorted(x, reverse=True)}


def records_of(name, order=list):
    lines = (CAPTURED / name).read_text().splitlines()
    return [
        json.loads(x, object_pairs_hook=lambda pairs: dict(order(pairs)))
        for x in lines
        if x.startswith("{")
    ]


def result_of(t, records):
    """The servers, and each event without the quotation of its line."""
    t.write("a.log", "".join(json.dumps(x, separators=(",", ":")) + "\n" for x in records))
    t.wavetank("import", "a.log").expect(0)
    header, *events, _ = map(json.loads, t.read("out/imported.trace.jsonl").splitlines())
    return header["nodes"], [{**e, "quote": None} for e in events]


@pytest.mark.parametrize("order", ORDERS)
@pytest.mark.parametrize("name", LOGS)
def test_the_order_of_keys_changes_nothing(t, name, order):
    assert result_of(t, records_of(name, ORDERS[order])) == result_of(t, records_of(name))


@pytest.mark.parametrize(
    "layout",
    [
        lambda records: json.dumps(records, indent=2),
        lambda records: "\ufeff" + json.dumps(records, indent="\t").replace("\n", "\r\n"),
        json.dumps,
        lambda records: "[\n" + ",\n".join(map(json.dumps, records)) + "\n]\n",
        lambda records: "\n".join(json.dumps(x, indent=2) for x in records),
        lambda records: json.dumps({"hits": records}, indent=1),
        lambda records: "$ cat export.json\n" + json.dumps(records, indent=2),
        lambda records: json.dumps(records, indent=2).split("\n", 3)[3],
    ],
)
def test_json_without_a_line_for_each_record_is_refused(t, layout):
    t.write("a.json", layout(records_of(LOGS[2])))
    t.wavetank("import", "a.json").expect(2, err="jq -c '.[]'")


@pytest.mark.parametrize("start", ['{\n  "name": "a1"\n}\n', "[main] ", '[{"a":1}]\n', "\n"])
def test_a_log_may_begin_like_json(t, start):
    t.write("a.log", start + "2025-03-01 02:00:00.010000 I | raft: a1 became leader at term 3\n")
    t.wavetank("import", "a.log").expect(0, out="term 3")
