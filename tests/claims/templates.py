"""The templates of reasons and summaries, as in their sources, and which of them are used."""

import re
from pathlib import Path

TRACES = Path(__file__).resolve().parents[2] / "traces"
# Sentences about imported logs have their tests in tests/logs/.  past_tense.c has only verbs.
WITHOUT_TEMPLATES = ("logged.c", "past_tense.c")
SOURCES = [
    *(x for x in sorted(TRACES.glob("waiting/*.c")) if x.name not in WITHOUT_TEMPLATES),
    *(TRACES / f"picture/{x}.c" for x in ("summary", "summary_words", "summary_requests")),
]
# Only stories have these, and tests/pictures has their cases.
OF_STORIES = {
    " from here on)",
    "from now on,",
    "no longer held",
    "(no entries)",
    "as expected:",
    "(not applied again)",
    " for each write)",
    "starts a pre-vote",
    "start a pre-vote",
    "it fails",
    "RequestVoteReply granted",
}
WITHOUT_LINE = "the script"  # stands for the line of a rule that has none
LITERAL = r'"(?:[^"\\\n]|\\.)*"'
PLACEHOLDER = r"%[-.*\d]*(?:s|z?u|c)|[%#@~$]"


def templates():
    """Each string with at least two words, and the file that has it."""
    found = {}
    for path in SOURCES:
        code = re.sub(
            rf"(?s)({LITERAL})|/\*.*?\*/|#include[^\n]*|'\\?.'",
            lambda x: x[1] or "",
            path.read_text("utf-8"),
        )
        for strings in re.findall(rf"{LITERAL}(?:\s*(?:PRIu64|{LITERAL}))*", code):
            text = re.sub(r'"\s*"', "", re.sub(r'"\s*PRIu64', 'u"', strings))[1:-1].replace(
                '\\"', '"'
            )
            if len(re.findall(r"[a-zA-Z]{2,}", re.sub(PLACEHOLDER, " ", text))) > 1 and " " in text:
                found.setdefault(text, path.name)
    return {x: name for x, name in found.items() if x not in {*OF_STORIES, WITHOUT_LINE}}


def is_in(form, lines):
    """Few lines have the longest of its pieces, so the pattern is tried only on those."""
    pieces = [x for x in re.split(PLACEHOLDER, form.strip(" ,;.")) if x]
    longest = max(pieces, key=len)
    pattern = re.compile(".*".join(map(re.escape, pieces)))
    return any(pattern.search(x) for x in lines if longest in x)


def unused(lines):
    """The templates that none of these lines has.  A phrase may have a singular and a plural."""
    lines = {re.sub(r"\d+", "1", x).lower() for x in lines}

    def is_used(template):
        forms = re.sub(r"(?<![%-])\d+", "1", template).lower().split("|")
        return any(is_in(form, lines) for form in forms)

    return {x: name for x, name in templates().items() if not is_used(x)}
