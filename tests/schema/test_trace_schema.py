"""Traces fit docs/reference/trace.schema.json, and what is broken does not.

The story is a short trace with every kind of event that needs no threads."""
import copy
import glob
import json
import os
import re
import subprocess

import pytest
from build_folder import built
from from_tables import REFERENCE, generated_files
from harness import PROGRAM, ROOT, check, check_none
from threaded import run_race
from validate import Validator


def no_twins(pairs):
    keys = [key for key, _ in pairs]
    if len(set(keys)) != len(keys):
        raise ValueError("a key stands twice")
    return dict(pairs)


def lines_of(text):
    return [json.loads(line, object_pairs_hook=no_twins) for line in text.splitlines()]


def shape(line):
    """The same for events that differ only in numbers which the schema does not tell apart:
    those from 1 up to nine digits."""
    return re.sub(r"[1-9]\d{0,8}", "1", line) if '"kind"' in line else line


def misfits(validator, text, name, seen):
    """What is wrong with the lines of a trace whose shape was not seen before."""
    for n, line in enumerate(text.splitlines(), 1):
        if (known := shape(line)) not in seen:
            seen.add(known)
            errors = validator.errors(*lines_of(line))
            if errors:
                yield f"{name}:{n}: {'; '.join(errors)}"


def kinds_of_the_tank():
    with open(os.path.join(ROOT, "sim/event/event.h"), encoding="utf-8") as f:
        table = re.search(r"#define SIM_EVENTS\(X\)(.*?)#define", f.read(), re.S).group(1)
    return re.findall(r'"(\w+)"', table)


def required(validator, line):
    """What the schema wants of this line."""
    defs = validator.root["$defs"]
    if "kind" in line:
        return defs["event"]["required"] + defs["event_" + line["kind"]].get("required", [])
    return defs["header" if "format" in line else "footer"]["required"]


def broken(validator, line):
    """The line with one thing wrong at a time, and what that is."""
    for key in required(validator, line):
        yield f"without {key}", {k: v for k, v in line.items() if k != key}
    for key in line:
        yield f"{key} is null", {**line, key: None}
        yield f"{key} is a fraction", {**line, key: 1.5}
        yield f"{key} is true", {**line, key: True}
        if isinstance(line[key], int):
            yield f"{key} is negative", {**line, key: -1}
        if isinstance(line[key], list):
            yield f"{key} has a number in it", {**line, key: [7]}
    if line.get("kind") != "send":
        yield "one field too many", {**line, "mood": "good"}
    if "state" in line:
        yield "a state of the mood", {**line, "state": {"mood": 1}}
        yield "a last without term", {**line, "state": {"last": "3"}}
    if "kind" in line:
        yield "a kind that is none", {**line, "kind": "nap"}
        yield "a node with a blank", {**line, "node": "n 1"}
    if "digest" in line:
        yield "a digest that is too short", {**line, "digest": "feed"}
        yield "a result that is none", {**line, "result": "great"}
    if "format" in line:
        yield "another version", {**line, "format": "wavetank-trace/2"}
        yield "two nodes of one name", {**line, "nodes": ["n1", "n1"]}
        yield "no nodes", {**line, "nodes": []}
    if line.get("kind") == "append":
        yield "an entry without kind", {**line, "entries": ["1@1"]}
        yield "an entry with an open quote", {**line, "entries": ['1@1 command "a']}
    if line.get("kind") == "role":
        yield "a role that is none", {**line, "to": "king"}


def catalogue(wavetank, folder):
    # Some scenarios are there to fail: their traces are as good as any.
    subprocess.run([wavetank, "run", os.path.join(ROOT, "scenarios"), "--out", folder],
                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=False)
    return sorted(glob.glob(os.path.join(folder, "**", "*.trace.jsonl"), recursive=True))


def schema_file(name):
    return json.loads((REFERENCE / name).read_text("utf-8"), object_pairs_hook=no_twins)


@pytest.fixture(scope="module")
def validator():
    return Validator(schema_file("trace.schema.json"))


@pytest.fixture(scope="module")
def story():
    return subprocess.check_output([built("traces/print_story")]).decode("utf-8")


def kinds_of_the_schema(schema):
    return {name[len("event_"):] for name in schema["$defs"] if name.startswith("event_")}


def test_the_schema_has_every_kind_of_event_and_no_other():
    schema = schema_file("trace.schema.json")
    named = {choice["$ref"].split("event_")[-1] for choice in schema["oneOf"][2:]}
    assert kinds_of_the_schema(schema) == set(kinds_of_the_tank()) == named


def test_the_story_a_race_and_a_recovery_have_every_kind_of_event(t, validator, story):
    run_race(t).expect(0)
    race = t.read("out/json/race.trace.jsonl")
    t.write("loss.scenario", 'cluster 1\ntolerant\nelect n1\npropose n1 "add 1"\nsettle\ncrash n1\n'
            'restart n1 wiped accepting loss\nload bob "add 1" every 1s at n1\nadvance 1ms\n')
    t.wavetank("run", "loss.scenario").expect(0)
    loss = t.read("out/json/loss.trace.jsonl")
    check_none(misfits(validator, loss, "loss", set()))
    t.write("tcp.scenario", "cluster 2\noption network tcp\nisolate n1\ntimeout n1\nheal\nsettle\n")
    t.wavetank("run", "tcp.scenario").expect(0)
    tcp = t.read("out/json/tcp.trace.jsonl")
    check_none(misfits(validator, tcp, "tcp", set()))
    known = kinds_of_the_schema(schema_file("trace.schema.json"))
    check_none(known - {line.get("kind") for line in lines_of(story + race + loss + tcp)})
    check_none(misfits(validator, race, "race", set()))


def test_every_line_of_the_story_fits(validator, story):
    check_none(misfits(validator, story, "story", set()))


@pytest.mark.slow
def test_a_broken_line_does_not_fit(validator, story):
    check_none(f"{line.get('kind', 'header or footer')} {what}" for line in lines_of(story)
               for what, bad in broken(validator, copy.deepcopy(line))
               if not validator.errors(bad))


def test_the_recording_that_was_written_by_hand_fits():
    small = Validator(schema_file("recording.schema.json"))
    with open(os.path.join(ROOT, "docs/examples/recording.trace.jsonl"), encoding="utf-8") as f:
        check_none(misfits(small, f.read(), "recording", set()))


@pytest.mark.slow
def test_every_line_of_the_catalogues_traces_fits(t, validator):
    traces, seen = catalogue(PROGRAM, t.folder), set()
    assert traces
    for path in traces:
        check_none(misfits(validator, t.read(path), os.path.relpath(path, t.folder), seen))


def test_the_schemas_and_the_reference_follow_from_the_tables():
    tables = json.loads(subprocess.check_output([built("traces/print_tables")]))
    for name, content in generated_files(tables).items():
        if os.environ.get("BLESS"):
            (REFERENCE / name).write_text(content, "utf-8")
        check((REFERENCE / name).read_text("utf-8") == content,
              f"{name} is out of date: tools/regenerate schemas")
