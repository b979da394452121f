"""Code decides by roles, disk operations, verbs and kinds of messages as enums, not as strings.

`strcmp(node->role, "leeder")` compiles and is never true; `node->role_id == SIM_LEEDER` does not
compile.  A search for `strcmp` would miss most such comparisons, because they hide in helpers such
as `is(verb, "crash")` and in tables of words.  So this test first finds every function that
compares one of its parameters, directly or through other functions.  A call counts if it passes
one of these in such a position:

- a string literal that is one of the words, or a list of them;
- a member that holds such a word as text, or a variable that was set from one;
- an element of a table that has one of the words.

The count errs on the high side: the status `ok` and the condition `durable` are spelled like disk
operations, and count too.  So does a test whether two messages have the same type.
"""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
LIMIT = 29

# These turn text into the enums, so they must compare it.
READERS = {
    "scenarios/lang/": "scenario text",
    "sim/event/event.c": "the words of events",
    "sim/message_kind.c": "the names of messages",
    "sim/engines/outside/": "the engine protocol",
    "traces/io/": "traces and recordings",
    "traces/import/": "logs",
    "traces/model/typed_fields.c": "what an older trace has only as text",
}
# Asking one of these for an enum is the right way, so it is no comparison.
LOOKUPS = {"sim_message_classify", "sim_role_named", "sim_verb_named"}
# These take the name of an option, a field or an attribute, a duration, or a sentence with gaps.
# The option `heartbeat` and the field `ok` are only spelled like a verb and a disk operation.
OTHER_NAMES = {
    "trace_own", "put_change", "add_attribute", "sim_parse_us", "put_filled",
}  # fmt: skip
# Libraries under test and applications have their own vocabulary, such as `add 1`.
OTHER_PROGRAMS = ("sim/engines/craft/", "sim/engines/new/", "sim/app/")

LIBRARY = {
    name: {0, 1}
    for name in ("strcmp", "strncmp", "strcasecmp", "strncasecmp", "strstr", "strcasestr", "memcmp")
}
MESSAGE_WORD = r"\w*(?:Vote|Snap|Resp|Reply|Append|Heartbeat|TimeoutNow|ReadIndex)\w*"
TEXT_MEMBER = (
    r"(?:\.|->)role\b(?!\.)|\b(?:disk|snapshot|text|head)\.op\b|\bdisk\.what\b|\bcommand\.verb\b"
    r"|\btypes\[[^\]]*\]\.name\b|(?:\.|->)type\b|\bsim_(?:role|verb|disk_op|snapshot_op)_name\("
)
FIELD_NAME = r"(?:f|field|v)->name"  # a field may be called "ok" or "leader"
STRING = r'"(?:[^"\\\n]|\\.)*"'


def vocabulary():
    """The words of the enums, from their lists in the headers."""
    headers = "".join((ROOT / p).read_text("utf-8") for p in ("sim/types.h", "sim/event/words.h"))
    words = set()
    for name in ("ROLES", "DISK_OPS", "DISK_SUBJECTS", "SNAPSHOT_OPS", "VERBS"):
        rows = re.search(rf"#define SIM_{name}\(X\)((?:.*\\\n)+.*)", headers)[1]
        words |= set(re.findall(r'"(\w+)"', rows))
    return words


def without_comments(source):
    """Keeps the line numbers."""
    token = rf"{STRING}|'(?:[^'\\]|\\.)*'|/\*.*?\*/"

    def replace(m):
        return {'"': m[0], "'": "'c'", "/": "\n" * m[0].count("\n")}[m[0][0]]

    return re.sub(token, replace, source, flags=re.DOTALL)


def arguments(text, start):
    """The arguments of the call whose first one begins at `start`."""
    found, depth = [], 0
    for m in re.compile(rf"{STRING}|[][(){{}},]").finditer(text, start):
        if depth == 0 and m[0] in ",)":
            found.append(text[start : m.start()].strip())
            start = m.end()
            if m[0] == ")":
                break
        elif m[0] in "([{":
            depth += 1
        elif m[0] in ")]}":
            depth -= 1
    return found


class Function:
    def __init__(self, path, source, match):
        self.path, self.source, self.name, self.body = path, source, match[1], match[3]
        self.line = source.count("\n", 0, match.start(3)) + 1
        self.is_local = match[0].startswith("static") and path.endswith(".c")
        self.parameters = [
            re.findall(r"\w+", p)[-1] if "char" in p else None for p in match[2].split(",")
        ]
        self.calls = [
            (m[1], m.start(), arguments(self.body, m.end()))
            for m in re.finditer(r"\b(\w+)\(", self.body)
        ]
        self.compares = set()  # the positions of the parameters that it compares


def functions_of(path, source):
    source = without_comments(source)
    definition = r"^\w[^;{}(]*?(\w+)\(([^;{]*)\)\n(\{\n.*?\n\})"
    return [Function(path, source, m) for m in re.finditer(definition, source, re.M | re.S)]


def compared_arguments(function, callees):
    """For each call that compares strings: its offset, and the arguments that it compares."""
    for name, offset, given in function.calls:
        callee = callees.get((function.path, name)) or callees.get(name)
        positions = callee.compares if callee else LIBRARY.get(name, ())
        if positions and name not in LOOKUPS | OTHER_NAMES:
            yield offset, [given[i] for i in positions if i < len(given)]


def find_helpers(functions, callees):
    while True:
        before = sum(len(f.compares) for f in functions)
        for f in functions:
            for _, compared in compared_arguments(f, callees):
                f.compares |= {
                    i
                    for i, parameter in enumerate(f.parameters)
                    if parameter
                    for argument in compared
                    if re.search(rf"(?<![\w.>\"]){parameter}\b(?![\[\"])", argument)
                }
        if before == sum(len(f.compares) for f in functions):
            return


def has_word(text, words):
    for literal in re.findall(STRING, text):
        parts = literal[1:-1].split()
        if parts and all(p in words or re.fullmatch(MESSAGE_WORD, p) for p in parts):
            return True
    return False


def is_word(argument, function, words):
    if has_word(argument, words) or re.search(TEXT_MEMBER, argument):
        return True
    for name in re.findall(r"(?<![\w.>])[a-z_]\w*", re.sub(STRING, "", argument)):
        variable = re.search(rf"\*(?:const )?{name} =((?:[^;,(]|\([^;]*?\))*)", function.body)
        table = re.search(rf"\b{name}\[\w*\](?:\[\w*\])? = (\{{.*?\}};)", function.source, re.S)
        if variable and (has_word(variable[1], words) or re.search(TEXT_MEMBER, variable[1])):
            return True
        if table and f"{name}[" in argument and has_word(table[1], words):
            return True
    return False


def comparisons(sources):
    """Each comparison in {path: source}, as "path:line: function"."""
    words = vocabulary()
    functions = [f for path, source in sources.items() for f in functions_of(path, source)]
    callees = {(f.path, f.name) if f.is_local else f.name: f for f in functions}
    find_helpers(functions, callees)
    for f in functions:
        offsets = [
            offset
            for offset, compared in compared_arguments(f, callees)
            if any(is_word(argument, f, words) for argument in compared)
            and not any(re.fullmatch(FIELD_NAME, argument) for argument in compared)
        ]
        offsets += [m.start() for m in re.finditer(r"\b(?:op|verb|role)\[\d\] *[=!]= *'", f.body)]
        for offset in offsets:
            yield f"{f.path}:{f.line + f.body.count(chr(10), 0, offset)}: {f.name}"


def product_sources():
    sources = {}
    for folder in ("sim", "traces", "scenarios", "features", "tools"):
        for path in sorted((ROOT / folder).rglob("*.[ch]")):
            name = path.relative_to(ROOT).as_posix()
            if "/test/" not in name and not name.startswith(OTHER_PROGRAMS):
                sources[name] = path.read_text("utf-8")
    return sources


def planted(body, more=""):
    source = f"{more}static bool planted(const trace_event *e)\n{{\n    {body};\n}}\n"
    other = "bool far(int n, const char *w)\n{\n    return !strcmp(all[n], w);\n}\n"
    found = comparisons({"traces/planted.c": source, "traces/other.c": other})
    return [place for place in found if place.endswith(": planted")]


HELPERS = (
    "static bool same(const char *a, const char *b)\n{\n    return !strcmp(a, b);\n}\n"
    "static bool is(const trace_event *e, const char *word)\n"
    "{\n    return same(text_of(e), word);\n}\n"
)
TABLE = 'static const struct row rows[] = {{"held", 1}, {"slow", 2}};\n'


@pytest.mark.slow
def test_few_comparisons_remain_outside_the_readers():
    found = list(comparisons(product_sources()))
    outside = [place for place in found if not place.startswith(tuple(READERS))]
    assert len(outside) <= LIMIT, "use the enums of sim/event/words.h:\n" + "\n".join(outside)
    assert len(found) > len(outside), "the readers compare, so the search must find them"
    assert all((ROOT / reader).exists() for reader in READERS)


def test_only_one_function_reads_the_parts_of_message_names():
    searches = rf'\b(?:{"|".join(LIBRARY)})\([^;]*?"{MESSAGE_WORD}"'
    files = [
        path
        for path, source in product_sources().items()
        if re.search(searches, source) and re.search(searches, without_comments(source))
    ]
    assert files == ["sim/message_kind.c"]


@pytest.mark.parametrize(
    ("body", "more"),
    [
        ('return strcmp(word, "candidate") == 0', ""),
        ('return !strcmp(n->role, "leeder")', ""),
        ("return strcmp(word, sim_role_name(SIM_LEADER))", ""),
        ('return strncmp(e->as->disk.op, "su", 2)', ""),
        ("return op[0] == 'd'", ""),
        ('return strstr(name, "Snap")', ""),
        ('return strstr(engine->types[m->type].name, "Ping")', ""),
        ('const char *v = e->as->command.verb;\n    return strcmp(v, "reboot")', ""),
        ('return is(e, "crash")', HELPERS),
        ('return is(e, "advance await never")', HELPERS),
        ('return far(1, "torn")', ""),
        ("return is(e, rows[i].word)", HELPERS + TABLE),
        ('static const char *const v[] = {"skew", "drift"};\n    return !strcmp(w, v[i])', ""),
    ],
)
def test_a_planted_comparison_is_found(body, more):
    assert len(planted(body, more)) == 1


@pytest.mark.parametrize(
    "body",
    [
        "return n->role_id == SIM_LEADER && trace_verb(e) == SIM_VERB_CRASH",
        'return printf("%s %s", n->role, "leader")',
        'return strcmp(path, "-") /* strcmp(n->role, "leader") */',
        'return is(e, "apple")',
    ],
)
def test_enums_printing_and_other_words_are_no_comparisons(body):
    assert not planted(body, HELPERS)
