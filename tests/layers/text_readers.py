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
INSPECTING = r"str(?:n?cmp|str|r?chr|cspn|toul+)|memcmp|sscanf|\w*starts_with"
KEYWORDS = "bug|cluster|expect|option|preset|slow|tolerant|until|within"
KEYWORD_SEARCH = rf'\bsearch_line_is\(|\bstrstr\([^,]*, "(?:\\n| )?(?:{KEYWORDS})[ \\]'

READERS = {
    "scenarios/lang/": "the language",
    "traces/model/typed_fields.c": "the fallback for traces without typed fields",
    "scenarios/search/shrinker.c": "edits lines",
    "scenarios/search/flat_text.c": "edits lines for the shrinker",
    "scenarios/search/crash_cause.c": "reads the stack traces that engines print",
    "traces/import/": "reads the lines of logs",
}
# These should use typed fields, too.  Do not add to them.
EXCEPTIONS = {
    "scenarios/search/orders/transcript.c": "looks for `tolerant` in the set-up",
    "scenarios/search/random_run.c": "looks for a slow disk in a starting scenario",
    "tools/conformance/": "selects the lines of traps and probes",
    "tools/search/": "selects the lines of starting scenarios",
    "tools/replay/branch_point.c": "splits a command into two",
    "tools/replay/branches.c": "looks for `expect violation` in the rest of a scenario",
    "tools/run/one.c": "cuts the facts off the message of a violation",
    "traces/picture/bands.c": "removes the event's number from a fact",
    "traces/picture/excerpt.c": "folds equal commands",
    "traces/waiting/logged.c": "folds equal remarks of a log",
}


def readers(source):
    """The names of the functions that read scenario text or a report."""
    source = re.sub(r"/\*.*?\*/", "", source, flags=re.DOTALL)
    definition = r"^\w[^;{}(]*?(\w+)\([^;{]*\)\n(\{\n.*?\n\})"
    bodies = dict(re.findall(definition, source, re.MULTILINE | re.DOTALL))
    helpers = [name for name, body in bodies.items() if re.search(rf"\b(?:{INSPECTING})\(", body)]
    call = rf"\b(?:{'|'.join([INSPECTING, *helpers])})\((?:[^;()]|\([^;()]*\))*?"
    found = []
    for name, body in bodies.items():
        variables = [rf"(?<![\w.>]){v}\b" for v in re.findall(rf"\*(\w+) =[^;]*?{TEXT}", body)]
        if re.search(f"{call}(?:{'|'.join([TEXT, *variables])})|{KEYWORD_SEARCH}", body):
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
    allowed = (*READERS, *EXCEPTIONS)
    unexpected = [f"{path}: {name}()" for path, name in found if not path.startswith(allowed)]
    files = {path for path, _ in found}
    stale = [path for path in EXCEPTIONS if path.endswith(".c") and path not in files]
    helper = function("strchr(e, '@')", "helper")
    planted = [
        function('strncmp(e->as->text.text, "crash", 5)'),
        function('strstr(e->as->violation.other, "durable")'),
        function('0;\n    const char *line = e->as->text.text;\n    return strchr(line, 32)'),
        function('search_line_is(line, "torn")'),
        function('strstr(flat, "\\nbug ")'),
        helper + function("helper(e->as->expect.actual)"),
    ]
    missed = [source for source in planted if readers(source) != ["planted"]]
    results = {
        "no other file reads scenario text or a report": unexpected,
        "each exception is still needed": stale,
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
