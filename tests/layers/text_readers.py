"""Only scenarios/lang/ reads scenario text, and nothing reads the sentences of a report.

A function reads such a text if it passes the text, or a variable that holds it, to a function that
inspects strings: one of the C library's, or one in the same file.  Printing and copying are fine.
"""

import os
import re
import sys
from pathlib import Path

ROOT = Path(os.environ.get("ROOT") or Path(__file__).resolve().parents[2])
TEXT = (
    r"(?:\bas(?:\.|->)text\.text|\bcommand\.text|\bexpect\.(?:condition|actual)|\bwhere\.text"
    r"|\bviolation(?:\.|->)(?:one|other)|\bverdict->message|\bsim_failure\(\w+\)(?=[,;]))(?!\w)"
)
# These texts may be compared and cut for display, but not searched for a word.
SHOWN = r"\b(?:(?:role|message)\.why|message\.ignored|request\.command|source\[\w+\]\.text)\b"
INSPECTING = r"str(?:n?cmp|str|r?chr|cspn|toul+)|memcmp|sscanf|\w*starts_with"
KEYWORDS = "bug|cluster|expect|option|preset|slow|tolerant|until|within"
KEYWORD_SEARCH = rf'\bsearch_line_is\(|\bstrstr\([^,]*, "(?:\\n| )?(?:{KEYWORDS})[ \\]'

READERS = {
    "scenarios/lang/": "the language",
    "traces/model/typed_fields.c": "the fallback for what a trace has only as text",
    "scenarios/search/shrinker.c": "edits lines",
    "scenarios/search/flat_text.c": "edits lines for the shrinker",
    "scenarios/search/story.c": "divides lines into sections",
    "scenarios/search/crash_cause.c": "reads the stack traces that engines print",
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


def readers_in_tree():
    for folder in ("scenarios", "traces", "tools"):
        for path in sorted((ROOT / folder).rglob("*.c")):
            name = path.relative_to(ROOT).as_posix()
            if "/test/" not in name:
                yield from ((name, function) for function in readers(path.read_text("utf-8")))


def function(body, name="planted"):
    return f"static bool {name}(const trace_event *e)\n{{\n    return {body};\n}}\n"


def main():
    found = list(readers_in_tree())
    unexpected = [f"{path}: {name}()" for path, name in found if not path.startswith((*READERS,))]
    files = {path for path, _ in found}
    stale = [reader for reader in READERS if not any(path.startswith(reader) for path in files)]
    helper = function("strchr(e, '@')", "helper")
    planted = [
        function('strncmp(e->as->text.text, "crash", 5)'),
        function('strstr(e->as->violation.other, "durable")'),
        function('0;\n    const char *line = e->as->text.text;\n    return strchr(line, 32)'),
        function('strstr(e->as->role.why, "removed")'),
        function('strncmp(e->as->request.command, "add ", 4)'),
        function('search_line_is(line, "torn")'),
        function('strstr(flat, "\\nbug ")'),
        helper + function("helper(e->as->expect.actual)"),
    ]
    missed = [source for source in planted if readers(source) != ["planted"]]
    results = {
        "no other file reads scenario text or a report": unexpected,
        "each listed reader still reads": stale,
        "planted readers are found": missed,
        "printing is no reading": readers(helper + function("puts(e->as->text.text)")),
    }
    print(f"1..{len(results)}")
    for number, (name, problems) in enumerate(results.items(), 1):
        print(f"{'not ok' if problems else 'ok'} {number} - {name}")
        for problem in problems:
            print(f"# {problem!r}")
    sys.exit(any(results.values()))


main()
