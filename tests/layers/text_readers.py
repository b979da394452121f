"""Only scenarios/lang/ reads scenario text, and nothing reads the sentences of a report.

A function reads such a text if it passes the text, or a variable that holds it, to a function that
inspects strings: one of the C library's, or one in the same file.  Printing and copying are fine.
"""

import functools
import re
from pathlib import Path

import pytest
from harness import ROOT, check_none

TEXT = (
    r"(?:\bas(?:\.|->)text\.text|\bcommand\.text|\bexpect\.(?:condition|actual)|\bwhere\.text"
    r"|\bviolation(?:\.|->)(?:one|other)|\bverdict->message|\bsim_failure\(\w+\)(?=[,;]))(?!\w)"
)
# These texts may be compared and cut for display, but not searched for a word.
SHOWN = r"\b(?:(?:role|message)\.why|message\.ignored|request\.command|source\[\w+\]\.text)\b"
INSPECTING = r"str(?:n?cmp|str|r?chr|cspn|toul+)|memcmp|sscanf|\w*starts_with"
KEYWORDS = "bug|cluster|expect|option|preset|slow|tolerant|until|within"
KEYWORD_SEARCH = rf'\blang_has_word\(|\bstrstr\([^,]*, "(?:\\n| )?(?:{KEYWORDS})[ \\]'

READERS = {
    "scenarios/lang/": "the language",
    "traces/model/typed_": "the fallback for what a trace has only as text",
    "scenarios/search/crash_cause.c": "reads the stack traces that engines print",
    "scenarios/search/move_text.c": "turns the waits that it has just written into `advance`",
    "tools/wavetank/fuzz/findings.c": "removes the numbers of events from a finding's message",
}


def holders(text, body):
    """A pattern for the text, and for the variables of the function that hold it."""
    variables = re.findall(rf"\*(\w+) =[^;]*?{text}", body)
    return "|".join([text, *(rf"(?<![\w.>]){v}\b" for v in variables)])


def readers(source):
    """The names of the functions that read scenario text or a report."""
    source = re.sub(r"/\*.*?\*/", "", source, flags=re.DOTALL)
    definition = r"^\w[^;{}(]*?(\w+)\([^;{]*\)\n(\{\n.*?\n\})"
    bodies = dict(re.findall(definition, source, re.MULTILINE | re.DOTALL))
    helpers = [name for name, body in bodies.items() if re.search(rf"\b(?:{INSPECTING})\(", body)]
    call = rf"\b(?:{'|'.join([INSPECTING, *helpers])})\((?:[^;()]|\([^;()]*\))*?"
    found = []
    for name, body in bodies.items():
        read = f"{call}(?:{holders(TEXT, body)})"
        searched = rf'\b(?:strstr|strn?cmp|\w*starts_with)\([^;,]*(?:{holders(SHOWN, body)}), "\w'
        if re.search(f"{read}|{searched}|{KEYWORD_SEARCH}", body):
            found.append(name)
    return found


@functools.cache
def readers_in_tree():
    found = []
    for folder in ("scenarios", "traces", "tools"):
        for path in sorted(Path(ROOT, folder).rglob("*.c")):
            name = path.relative_to(ROOT).as_posix()
            if "/test/" not in name:
                found += [(name, function) for function in readers(path.read_text("utf-8"))]
    return found


def function(body, name="planted"):
    return f"static bool {name}(const trace_event *e)\n{{\n    return {body};\n}}\n"


HELPER = function("strchr(e, '@')", "helper")


@pytest.mark.slow
def test_no_other_file_reads_scenario_text_or_a_report():
    found = readers_in_tree()
    check_none(f"{path}: {name}()" for path, name in found if not path.startswith((*READERS,)))


@pytest.mark.slow
def test_each_listed_reader_still_reads():
    files = {path for path, _ in readers_in_tree()}
    check_none(reader for reader in READERS if not any(path.startswith(reader) for path in files))


def test_planted_readers_are_found():
    planted = [
        function('strncmp(e->as->text.text, "crash", 5)'),
        function('strstr(e->as->violation.other, "durable")'),
        function("0;\n    const char *line = e->as->text.text;\n    return strchr(line, 32)"),
        function('strstr(e->as->role.why, "removed")'),
        function('strncmp(e->as->request.command, "add ", 4)'),
        function('lang_has_word("torn", line)'),
        function('strstr(flat, "\\nbug ")'),
        HELPER + function("helper(e->as->expect.actual)"),
    ]
    check_none(source for source in planted if readers(source) != ["planted"])


def test_printing_is_no_reading():
    check_none(readers(HELPER + function("puts(e->as->text.text)")))
