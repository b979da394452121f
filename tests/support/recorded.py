"""Writes small recordings for tests. An event is (node, kind, fields)."""
import html
import json
import re


def jsonl(lines):
    return "".join(json.dumps(line, ensure_ascii=False) + "\n" for line in lines)


def lines_of(events, nodes="abc"):
    return [{"format": "wavetank-trace/1", "nodes": list(nodes)},
            *({"seq": seq, "kind": kind, "node": node, **fields}
              for seq, (node, kind, fields) in enumerate(events, 1))]


def record(t, events, nodes="abc"):
    return t.write("x.trace.jsonl", jsonl(lines_of(events, nodes)))


def message(number, sender, receiver, name, **fields):
    return [(sender, "send", {"id": number, "to": receiver, "type": name, **fields}),
            (receiver, "deliver", {"id": number})]


def picture_words(t, path):
    t.wavetank("render", path).expect(0)
    svg = re.sub(r"<style.*?</style>", "", t.read("out/svg/x_1.svg"), flags=re.S)
    return " ".join(html.unescape(re.sub(r"<[^>]*>", " ", svg)).split())
