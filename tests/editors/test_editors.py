"""Highlighting and diagnostics, in Vim and with VS Code's tokenizer."""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, check

EDITORS = Path(ROOT, "tools/editors")
MANUAL = Path(ROOT, "docs/writing/editors.md").read_text(encoding="utf-8")
MISTAKES = "cluster 3\ncrash n7\nsetle\n"
SCOPES = {
    "": "source",
    "Command": "keyword.control",
    "Condition": "support.function",
    "Keyword": "keyword.other",
    "Constant": "constant.language",
    "Message": "entity.name.type",
    "Number": "constant.numeric",
    "Id": "constant.numeric",
    "Operator": "keyword.operator",
    "Variable": "variable",
    "Comment": "comment",
    "String": "string",
}
SAMPLES = [
    ("expect n1.commit >= 2", {"commit": "Condition", ">=": "Operator", "2": "Number"}),
    ("expect n1.term != n2.last", {"term": "Condition", "!=": "Operator", "last": "Condition"}),
    ("hold n1->n2 RequestVoteReply", {"n1": "", "->": "Operator", "RequestVoteReply": "Message"}),
    ("  release #12 # settle #3", {"#12": "Id", "# settle #3": "Comment"}),
    ("settle #12 leader", {"#12 leader": "Comment"}),
    ("expect $n last 3@2 or my-leader up", {"$n": "Variable", "3@2": "Number", "my-leader": ""}),
    (
        "expect n1 has x or queue at most 1",
        {"has": "Condition", "or": "Keyword", "most": "Keyword"},
    ),
    ("with latency 1ms..5ms", {"latency": "Constant", "5ms": "Number"}),
    (r'propose n1 "a \" # b" as c', {'# b"': "String", "as": "Keyword"}),
    ('about """', {}),
    ('crash "n1" # text', {'crash "n1" # text': "String"}),
    ('"""', {}),
    ('note "unfinished', {}),
]


def write_samples(t):
    reference = t.wavetank("help", "--reference").out.split("\n## Conditions")[0]
    commands = re.findall(r"^### `(\w+)`", reference, re.M)
    check("converge" in commands, commands)
    samples = SAMPLES + [(f"  {name} x", {name: "Command", " x": ""}) for name in commands]
    t.write("x.scenario", "".join(line + "\n" for line, _ in samples))
    return samples


def check_samples(samples, found, fits):
    for number, (line, parts) in enumerate(samples):
        for part, kind in parts.items():
            start = line.index(part)
            names = [found[number][i] for i in range(start, start + len(part))]
            check(all(fits(name, kind) for name in names), f"{line}: {part} is {names}")


def in_vim(t, command, expression):
    if not shutil.which("vim"):
        pytest.skip("Vim is not installed")
    t.write("vim/syntax/wavetank.vim", t.wavetank("help", "--vim").expect(0).out)
    for kind in ("ftdetect", "ftplugin"):
        t.write(f"vim/{kind}/wavetank.vim", (EDITORS / f"{kind}.vim").read_text())
    vimrc = re.search(r"```vim\n(.*?)```", MANUAL, re.S)[1]
    t.write("vimrc", vimrc.replace("/usr/local/share/wavetank/editors", t.folder))
    save = f"+call writefile([json_encode({expression})], 'result')"
    path = os.path.dirname(PROGRAM) + os.pathsep + os.environ["PATH"]
    subprocess.run(
        ["vim", "-Nnes", "-u", "vimrc", "-i", "NONE", command, save, "+q", "x.scenario"],
        cwd=t.folder,
        env=t.environment(PATH=path, SHELL="/bin/sh"),
        input="",
        capture_output=True,
        check=True,
    )
    return json.loads(t.read("result"))


@pytest.mark.slow
def test_vim_highlights_the_language(t):
    samples = write_samples(t)
    columns = "map(range(1, 60), {_, c -> synIDattr(synID(l, c, 1), 'name')})"
    found = in_vim(t, "+1", f"map(range(1, line('$')), {{_, l -> {columns}}})")
    check_samples(samples, found, lambda name, kind: name.removeprefix("wavetank") == kind)


def test_vim_lists_mistakes_with_their_hints(t):
    t.write("x.scenario", MISTAKES)
    found = in_vim(t, "+silent make", "getqflist()")
    check([(e["lnum"], e["col"]) for e in found] == [(2, 7), (3, 1)], found)
    check("did you mean 'settle'" in found[1]["text"], found)


def test_the_textmate_grammar_highlights_the_language(t):
    t.write("grammar.json", json.dumps(json.loads(t.wavetank("help", "--textmate").out)))
    if not Path(os.environ.get("NODE_PATH", ""), "vscode-textmate").exists():
        pytest.skip("vscode-textmate is not in NODE_PATH")
    samples = write_samples(t)
    script = Path(ROOT, "tests/editors/textmate_scopes.cjs")
    output = subprocess.check_output(["node", script, "grammar.json", "x.scenario"], cwd=t.folder)
    found = [json.loads(line) for line in output.splitlines()]
    check_samples(samples, found, lambda name, kind: name.startswith(SCOPES[kind]))


def test_the_task_for_vs_code_finds_mistakes(t):
    task = json.loads(re.search(r"```json\n(.*?)```", MANUAL, re.S)[1])["tasks"][0]
    package = json.loads((EDITORS / "vscode-package.json").read_text())
    matcher = package["contributes"]["problemMatchers"][0]
    check(task["problemMatcher"] == "$" + matcher["name"], task)
    t.write("x.scenario", MISTAKES)
    r = t.wavetank(*(arg.replace("${file}", "x.scenario") for arg in task["args"]))
    pattern = matcher["pattern"]
    first = re.match(pattern["regexp"], r.err, re.M)
    found = [first[pattern[part]] for part in ("file", "line", "column", "severity")]
    check(found == ["x.scenario", "2", "7", "error"], found)


def test_the_extension_shows_whole_inlay_hints():
    """By default, VS Code cuts the hints of a line off after 43 characters."""
    adds = json.loads((EDITORS / "vscode-package.json").read_text())["contributes"]
    defaults = adds["configurationDefaults"][f"[{adds['languages'][0]['id']}]"]
    assert defaults["editor.inlayHints.maximumLength"] == 0
