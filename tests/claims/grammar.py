"""Splits the lines of a reason or a summary into claims, and has each one judged.

    @reason("leads", "<n> leads term <k>")
    def leads(c, node, term):
        return c.state(node).role == "leader" and c.state(node).term == term

A line must consist entirely of such clauses and of the words that join them.  Anything else is a
claim of an unknown kind.  The values are read from the printed words, so a check sees what a
reader sees, after all rounding.  A clause can narrow the context for those that explain it: after
"n1 stepped down (at 2s)", a fault counts only if it was in force before that step."""

import re
from dataclasses import dataclass
from functools import cache, lru_cache

from run_record import microseconds, point

TIME = r"(?:\d[\d.]*(?:us|ms|s|min|h))+"
VARIABLE_DIGIT = re.compile(r"(?<!step )[1-9]")  # "step 2 of" and "0@0" are parts of rules
# After its words, each clause must end or go on with one of these.
JOINT = re.compile(r"(?P<stop>\.(?: |$))|; |: |, (?:as|after|but|and) |(?=,? )|$")

NODES = ("n", "ns")
# These kinds of clauses have no node on both sides.
BETWEEN_NODES = {
    *("does not hear", "cut off", "cannot reach", "slow link", "lossy link", "link was faulty"),
    *("votes are slow or lost", "late heartbeats", "messages were lost", "messages are held"),
    *("reaches only", "exchanges messages", "redirects", "deposed", "still hears"),
    *("has sent nothing", "no further heartbeat", "has not asked", "sent no TimeoutNow"),
}

# A pattern in the present tense also reads the past.  The keys are pieces of patterns.
PAST = {
    "is": "was",
    "are": "were",
    "ha(?:s|ve)": "had",
    "has": "had",
    "have": "had",
    "do(?:es)?": "did",
    "does": "did",
    "do": "did",
    "cannot": "could not",
    "can": "could",
    "must": "had to",
    "acts": "acted",
    "answers": "answered",
    "asks": "asked",
    "come": "came",
    "counts?": "counted",
    "counts": "counted",
    "fail": "failed",
    "fails": "failed",
    "fires": "fired",
    "gets?": "got",
    "hears?": "heard",
    "ignores": "ignored",
    "knows?": "knew",
    "lacks": "lacked",
    "leads": "led",
    "loses": "lost",
    "needs": "needed",
    "reach": "reached",
    "reaches": "reached",
    "refuses?": "refused",
    "replaces": "replaced",
    "restart": "restarted",
    "runs?": "ran",
    "starts?": "started",
    "stays": "stayed",
    "take": "took",
    "takes": "took",
    "waits?": "waited",
    "waits": "waited",
}
VERB = re.compile(rf"(?<![\w<])(?:{'|'.join(map(re.escape, PAST))})(?![\w\[?]|\(\?:[se])")
# For the words that a check gets from such a pattern.
PRESENT = {"had to": "must", "had": "has", "was": "is", "did": "does", "reached": "reaches"}
PAST_VERB = re.compile(rf"\b(?:{'|'.join(PRESENT)})\b")


class Time(float):
    """As it is printed, with at least three significant digits."""

    def is_about(self, us):
        return abs(self - us) <= max(us * 0.0051, 1)


@dataclass(frozen=True)
class Place:
    """ "line 5", or "at 1.2s"."""

    text: str

    @property
    def line(self):
        return int(self.text[5:]) if self.text.startswith("line ") else None

    def has(self, e):
        if self.line:
            return e["line"] == self.line
        return Time(microseconds(self.text)).is_about(e["at_us"])

    def __repr__(self):
        return self.text


def placeholders(node, nodes):
    """Of each: its pattern, and what makes a value of the text."""

    def listed(text):
        found = []
        for word, last in re.findall(rf"(?<![\w-])({node})(?:–({node}))?(?![\w-])", text):
            found += nodes[nodes.index(word) : nodes.index(last or word) + 1]
        return frozenset(found)

    return {
        "n": (node, str),
        "ns": (rf"{node}(?:(?:, | and ){node}(?![\w-]))*(?: and \d+ more)?", listed),
        "row": (rf"{node}(?:[ –]{node}(?![\w-]))*", listed),  # as a summary lists nodes
        "k": (r"\d+(?:,\d\d\d)*|no|none", lambda x: int(x.replace(",", "")) if x[0] != "n" else 0),
        "e": (r"0@0|\d+(?:@(?!0\b)\d+|(?![@\d]))", point),  # a bare index has an unknown term
        "t": (TIME, lambda x: Time(microseconds(x))),
        "at": (rf"line \d+|at {TIME}", Place),
        "lines": (r"lines? \d+(?:(?:, | and )\d+)*", lambda x: [*map(int, re.findall(r"\d+", x))]),
        "type": (r"[A-Z]\w+", str),
        "command": (r"`[^`]*`", lambda x: x[1:-1]),
        "quoted": (r"'(?:[^']|'(?![ ;:,.)]|$))*'", lambda x: x[1:-1]),
        "text": (r'".*?"(?=[ ;:,.)]|$)', lambda x: x[1:-1]),
        "request": (
            r"request (?:'(?:[^']|'(?![ ,]))*'|\d+)",
            lambda x: x[8:].removeprefix("'").removesuffix("'"),
        ),
    }


@dataclass
class Claim:
    kind: str  # "unknown" if no check reads its words
    text: str
    values: tuple
    from_us: int
    to_us: int
    events: list
    holds: bool


class Grammar:
    def __init__(self, reads_past):
        self.rules, self.reads_past = [], reads_past

    def __call__(self, kind, *patterns):
        def register(check):
            self.rules += [(kind, pattern, check) for pattern in patterns]
            return check

        return register

    @property
    def kinds(self):
        return {kind for kind, _, _ in self.rules}

    @cache  # noqa: B019 - there are only two grammars
    def compiled(self, node, in_past=False):
        """Each rule, with the placeholder of each of its groups."""
        table = placeholders(node, ())
        found = []
        for kind, pattern, check in self.rules:
            numbers = iter(range(100))
            text = re.sub(
                r"<([a-z]+)>",
                lambda x, n=numbers: f"(?P<{x[1]}_{next(n)}>{table[x[1]][0]})",
                VERB.sub(lambda x: f"(?:{x[0]}|{PAST[x[0]]})", pattern) if in_past else pattern,
            )
            regex = re.compile(rf"(?:{text})(?=[.;:, ]|$)")
            names = {i: name.partition("_")[0] for name, i in regex.groupindex.items()}
            found.append((kind, regex, [names.get(i + 1) for i in range(regex.groups)], check))
        return found

    @lru_cache(maxsize=1 << 16)  # noqa: B019 - as above
    def rule_for(self, node, text):
        """The one that reads the most words at the beginning of the text, or None; and whether
        it needs the past tense for that."""
        found = [
            (m.end(), rule, in_past)
            for in_past in {False, self.reads_past}
            for rule in self.compiled(node, in_past)
            if (m := rule[1].match(text))
        ]
        end, rule, in_past = max(found, key=lambda x: (x[0], not x[2]), default=(0, None, False))
        return rule if end else None, in_past

    def read(self, c, text):
        """Yields the claims of one line."""
        table = placeholders(c.node_pattern, c.run.header["nodes"])
        text = lowered(c, text)
        seen = set()  # a check may put words back
        while text:
            rule, in_past = self.rule_for(c.node_pattern, shape_of(c, text))
            m = rule and rule[1].match(text)  # a rule may have a number of its own
            if not m or text in seen:
                if not text.endswith("…"):  # a line that was too long
                    yield c.claim("unknown", text, (), False)
                return
            seen.add(text)
            kind, _, names, check = rule
            values = tuple(
                table[name][1](x) if name and x is not None else in_present(x) if in_past else x
                for name, x in zip(names, m.groups(), strict=True)
            )
            c.clause, c.rest = m[0], text[m.end() :]
            try:
                holds = bool(check(c, *values)) and not repeats_name(kind, names, m.groups())
            except (LookupError, StopIteration, ValueError, RuntimeError):  # it does not exist
                holds = False
            yield c.claim(kind, m[0], values, holds)
            joint = JOINT.match(c.rest)
            text = c.rest[joint.end() :] if joint else c.rest
            if joint and joint["stop"]:
                c.begin_sentence()
                text = lowered(c, text)


def repeats_name(kind, names, texts):
    """No list has a node twice, and no node hears itself."""
    lists = [
        re.split(", | and ", x) for name, x in zip(names, texts, strict=True) if name in NODES and x
    ]
    lists += [[x for own in lists for x in own]] * (kind in BETWEEN_NODES)
    return any(len(set(x)) < len(x) for x in lists)


def in_present(words):
    """A long text is an engine's own, and has kept its tense."""
    is_own = words and ";" not in words and "(" not in words
    return PAST_VERB.sub(lambda x: PRESENT[x[0]], words) if is_own else words


def shape_of(c, text):
    """Clauses that differ only in their numbers have the same rule, which saves most searches."""
    return VARIABLE_DIGIT.sub("1", text) if c.has_plain_names else text


def lowered(c, text):
    is_name = re.match(rf"(?:{c.node_pattern}|TCP)\b", text) or c.is_summary
    return text if is_name else text[:1].lower() + text[1:]


def is_shortened(shown, whole):
    return shown == whole or (shown.endswith("…") and whole.startswith(shown[:-1]))


reason = Grammar(reads_past=True)
summary = Grammar(reads_past=False)
