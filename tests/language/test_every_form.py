"""Every form of every command passes through shrinking, reruns, --annotate, pictures and debugger.

The forms come from the table, by way of `wavetank help --reference`, so a new command needs no line
here.  Each form is filled with words, and is put into the first scenario in which it is possible.
"""

import re
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest
from command_forms import OPTIONAL, TABLE, Row, choices
from harness import Case
from rerun_changes import Files, changes_in
from threaded import PLACE, STATEMENT, engine


def spellings(form: str) -> list[str]:
    """Without any optional part, with each one alone, and with all."""
    form = form.replace("[TYPE [FIELD VALUE]…]", "[TYPE] [FIELD VALUE]…")
    parts = [m.start() for m in re.finditer(OPTIONAL, form)]
    kept = [[], *([part] for part in parts), parts]
    forms = [re.sub(OPTIONAL, lambda m, k=k: f" {m[1]}" * (m.start() in k), form) for k in kept]
    if "TYPE" in form:  # fields belong to a type
        forms = [x for x in forms if "TYPE" in x or "FIELD" not in x]
    forms = [x for x in forms if x != "hide"]  # it needs one of its optional parts
    return list(dict.fromkeys(choice for form in forms for choice in choices(form)))


WORDS = {
    "A": "n1", "B": "n2", "TYPE": "AppendEntries", "FIELD VALUE": "term 1", "CONDITION": "n1 up",
    "OPTION VALUE": "pre_vote on", "NAME VALUE": "pre_vote on", "DURATION": "20ms", "N": "1",
    "RANGE": "5ms..9ms", "PERCENT": "10%", "CLIENT": "alice", "WORD": "n1", "PARAMETER": "p",
    "FEATURE": "leader_election.re_election", "PLACE": PLACE, "FUNCTION": "count_vote",
    "STATEMENT": STATEMENT, '"command"': '"add 1"', '"query"': '"get"', "  …": "  settle",
    "NODES | NODES | NODES": "n1 | n2 | n3", "NODES | NODES": "n1 | n2 n3", "#ID": "#11",
    "not CONDITION": "not n1 paused", "than NODES": "than n5", "as NAME": "as fresh",
    "NODE -> NODE": "n1 -> n2", "cluster NAME": "cluster n1 n2 n3", "SHAPE": "L-a",
    "VARIABLE VALUE": "length 20ms", "VARIABLE": "shape", "NODE -> CLIENT": "n1 -> alice",
    "at NODE": "at n1",
}  # fmt: skip


def fillings(form: str, row: Row) -> Iterator[str]:
    for placeholder in sorted(WORDS, key=len, reverse=True):
        pattern = rf"(?<![\w#]){re.escape(placeholder)}(?!\w)…?"
        form = re.sub(pattern, lambda _, word=WORDS[placeholder]: word, form)
    own = [line.split()[1] for line in row.example if line.startswith(f"{row.name} ")]
    lines = (
        re.sub(r"\bNAME\b…?", name, re.sub(r"\bNODES?\b…?", node, form))
        for name in ["old", "fresh", "kv", *own]
        for node in ("n2", "n1", "n4", "n5")
    )
    return iter(dict.fromkeys(lines))


BUSY = [
    "cluster 3", "spare n4", "learner n5", "elect n1", "backup n2 as old",
    'request alice "add 1" as old', 'propose n1 "add 1"', 'propose n1 "add 1"',
]  # fmt: skip
HELD = ["n1 <-> n2", "n1 <-> n2 AppendEntries", "AppendEntries", "#11"]
HELD += ["n1 <-> n2 AppendEntries term 1", "AppendEntries term 1"]
CONTEXTS = [
    [],
    ["cluster 3"],
    BUSY,
    [*BUSY, "crash n2"],
    [*BUSY, *(f"hold {what}" for what in [*HELD, "noop n2"])],
    [*BUSY, "hold persisted n2", "settle"],
    [*BUSY, "disk n2 full", "settle"],
    [*BUSY, "cut n1 <-> n2"],
    [*BUSY, "cut L-a"],
    [*BUSY, "converge", "snapshot n2"],
    ["cluster 3", "option lease_reads on", "elect n1", "advance 100ms"],
    ["cluster 3", "preset term all 1"],
    ["cluster 3", 'load bob "add 1" every 10ms'],
    ["cluster 3", "site east n1 n2", "site west n3"],
]
# A fault that never strikes fails the scenario. These lines let it strike.
SEQUELS = {
    r"drop \w+ -> alice": "settle\n",
    r"inject|ignore|refuse": "deliver n1 -> n2\n",
    r"hold (disk|persisted)|disk \w+ (fail|full)": "settle\n",
    r"fail app": "settle\nheartbeat n1\nsettle\n",
    r"corrupt disk n2 entry": "restart n2\n",
    r"corrupt disk n2 (snapshot|vote)": "restart n2\nexpect n2 crashed\n",
    r"disk \w+ error write": 'propose n1 "add 1"\nsettle\n',
    r"disk \w+ error read": "crash n2\nrestart n2\n",
    r"preempt \w+ at": "timeout n2\nsettle\n",
    r"link .* latency|disk \w+ slow|drift|load": 'propose n1 "add 1"\nadvance 100ms\n',
}


def contexts(row: Row) -> Iterator[list[str]]:
    yield from CONTEXTS
    for at, line in enumerate(row.example):
        if line.split()[:1] == [row.name] and "end" not in row.example[at + 1 :]:
            yield row.example[:at]


def find_scenario(t: Case, row: Row, form: str, arguments: list[str]) -> tuple[str, str]:
    """A scenario that passes, and the filled form in it."""
    for context in contexts(row):
        for line in fillings(form, row):
            text = "\n".join([*context, line]) + "\n"
            if not re.search(r"^(with )?cluster ", text, re.M):
                text += "cluster 3\n"
            text += "advance $length\n" * ("length" in line) + "cut $shape\n" * ("shape" in line)
            text += "".join(lines for start, lines in SEQUELS.items() if re.match(start, line))
            ran = t.wavetank("run", "--annotate", *arguments, t.write("x.scenario", text))
            if ran.code == 0 and "not applicable" not in ran.out + ran.err:
                return text, line
    text = "\n".join(row.example) + "\n"  # `end` stands in no other place
    assert form in text.splitlines(), f"no scenario has room for: {form}"
    return text, form


def check_reruns(t: Case, text: str, report: str, arguments: list[str]) -> None:
    for change in changes_in(report):
        if not change.startswith("with no planted bug"):
            files = Files.of({"changed.scenario": text})
            files.apply(change)
            path = t.write(files.main, files.texts()[files.main])
            t.wavetank("run", "--no-trace", *arguments, *files.arguments, path).expect(0)


def check_shrinking(t: Case, row: Row, form: str, is_step: bool, arguments: list[str]) -> None:
    """The failure needs the command, but none of the optional parts that begin with a keyword."""
    t.wavetank("shrink", *arguments, "x.scenario").expect(1)
    [path] = Path(t.path("found")).iterdir()
    text = path.read_text("utf-8")
    failure = t.wavetank("run", "--no-trace", *arguments, str(path)).expect(1).out
    path.unlink()
    lines = re.findall(rf"^ *({row.name}\b.*?)(?: +#.*)?$", text, re.M)
    assert lines or not is_step, text
    # `restart … with` leaves nodes with different options, which is a part of a failure's cause.
    for keyword in re.findall(r"\[(?!as |with )([a-z]+)", "".join(row.forms)) if is_step else []:
        for line in lines:
            shorter = re.sub(rf" {keyword}\b.*?(?= as |$)", "", line)
            if shorter != line and f" {keyword}" in form:
                changed = t.write("shorter.scenario", text.replace(line, shorter))
                other = t.wavetank("run", "--no-trace", *arguments, changed).out
                assert found_in(other) != found_in(failure), f"{line} has kept '{keyword}'"


def found_in(report: str) -> list[str]:
    return re.findall(r"line \d+: (.*)", report.partition("\n")[0])


def check_form(t: Case, row: Row, form: str, arguments: list[str]) -> None:
    text, line = find_scenario(t, row, form, arguments)
    absent = f"expect no event command verb {row.name}\n"
    t.write("x.scenario", text + absent)
    is_step = t.wavetank("run", "--annotate", *arguments, "x.scenario").code == 1
    text += absent if is_step else "expect n1 term 99\n"
    t.write("x.scenario", text)

    annotated = t.wavetank("run", "--annotate", *arguments, "x.scenario").expect(1).out
    assert line.partition("\n")[0] in annotated
    outputs = ["--svg", "--timeline", "--plantuml", "--mermaid", "-o", "out"]
    report = t.wavetank("run", *outputs, *arguments, "x.scenario").expect(1).out
    pictures = list(Path(t.path("out")).rglob("*.svg"))
    assert pictures
    for picture in pictures:
        ET.parse(picture)
        picture.unlink()
    check_reruns(t, text, report, arguments)

    [name] = re.findall(r"replay --step '?(out/json/\S+\.jsonl)", report)  # one of all shapes
    trace = Path(t.path(name))
    keys = "f\n:why\n:save branch.scenario\n"
    session = t.wavetank("replay", "--step", *arguments, str(trace), stdin=keys).expect(0).out
    assert changes_in(session) == changes_in(report)
    trace.unlink()
    Path(t.path("branch.scenario")).unlink()
    check_shrinking(t, row, form, is_step, arguments)


def cases() -> list[object]:
    quick, long = {"link"}, [pytest.mark.slow, pytest.mark.long]
    return [pytest.param(n, marks=[] if n in quick else long) for n in TABLE]


@pytest.mark.parametrize("name", cases())
def test_each_form_passes_through_every_tool(t: Case, name: str) -> None:
    row = TABLE[name]
    t.write("file", "define nothing\nend\n")
    example = t.wavetank("run", "--no-trace", t.write("x.scenario", "\n".join(row.example)))
    if "no bug can be planted" in example.err:
        pytest.skip("built without bugs that could be planted")
    arguments = ["--engine", engine()] if "not applicable" in example.out else []
    for form in row.forms:
        for spelling in spellings(form):
            check_form(t, row, spelling, arguments)


def test_the_table_is_read_completely(t: Case) -> None:
    listed = t.wavetank("help", "language").expect(0).out.partition("\nConditions")[0]
    assert list(TABLE) == re.findall(r"^  (\w+) ", listed, re.M)
    assert "restart NODES from NAME" in spellings(TABLE["restart"].forms[2])
