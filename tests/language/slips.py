"""Writes a line of a bundled scenario as an author might: misspelled, or with other habits."""

import random
import re
import string
from collections.abc import Callable

# These include words with a second meaning, such as `stop`.
OTHER_WORDS = {
    "crash": "kill stop fail halt down",
    "shutdown": "stop close terminate halt",
    "pause": "stop freeze suspend hang",
    "restart": "start recover reboot revive restore up",
    "resume": "continue unpause start wake",
    "isolate": "disconnect partition offline block",
    "cut": "block disconnect drop partition sever",
    "hold": "block delay stall pause",
    "release": "unblock resume deliver allow",
    "heal": "reconnect repair restore connect recover",
    "partition": "split divide isolate",
    "advance": "sleep wait tick run delay",
    "settle": "wait run flush deliver_all sync",
    "converge": "sync wait commit catch_up",
    "deliver": "step receive send next",
    "drop": "lose discard delete remove",
    "expect": "assert check verify ensure",
    "await": "wait wait_for eventually expect",
    "never": "forbid always",
    "propose": "write put submit send set",
    "request": "client write send",
    "read": "get query",
    "elect": "leader make_leader promote election",
    "timeout": "election expire tick",
    "remove": "delete evict leave",
    "add": "join add_node",
    "define": "def macro function",
    "include": "import use source",
    "cluster": "nodes servers",
    "spare": "standby node",
    "option": "set config",
    "commit": "commit_index committed",
    "last": "last_index length",
    "vote": "voted_for voted",
    "ok": "done success committed_ok",
    "crashed": "down dead stopped",
    "config": "members configuration",
    "heartbeat": "heartbeat_interval ping",
    "within": "in after for",
    "and": "&& , but",
}
SEPARATORS = {
    " | ": [" vs ", " / ", " - ", ", ", " and ", "; ", " against ", " from ", " || ", "/"],
    " -> ": [" to ", " => ", " → ", " --> ", " > ", " ", ", ", " - "],
    " <-> ": [" and ", " <=> ", " ↔ ", " - ", " ", ", ", " to ", " <> "],
    "..": ["-", " to ", "..."],
}
UNITS = {"ms": [" ms", "msec", " milliseconds", "m", ""], "s": [" s", "sec", " seconds", ""]}
FILLERS = "the all is node to a then now of only not exactly at with from for"
NODE = r"\bn\d+\b"


def replace_one(line: str, pattern: str, change: Callable[[str], str], rng: random.Random) -> str:
    """Changes one match outside the texts in quotes."""
    places = [m for m in re.finditer(pattern, line) if line.count('"', 0, m.start()) % 2 == 0]
    if not places:
        return line
    found = rng.choice(places)
    return line[: found.start()] + change(found[0]) + line[found.end() :]


def misspell(line: str, rng: random.Random) -> str:
    def slip(word: str) -> str:
        for _ in range(rng.choice([1, 1, 1, 2])):
            at, letter = rng.randrange(len(word) or 1), rng.choice(string.ascii_lowercase)
            head, own, rest = word[:at], word[at : at + 1], word[at + 1 :]
            middle = rng.choice(["", letter, own + own, own + letter, own.upper(), None])
            word = head + rest[:1] + own + rest[1:] if middle is None else head + middle + rest
        return word

    return replace_one(line, r"(?<![\w$])[A-Za-z]\w+", slip, rng)


def rename(line: str, rng: random.Random) -> str:
    pattern = rf"\b({'|'.join(OTHER_WORDS)})\b"
    return replace_one(line, pattern, lambda word: rng.choice(OTHER_WORDS[word].split()), rng)


def separate(line: str, rng: random.Random) -> str:
    if rng.random() < 0.6:
        line = re.sub(rf"({NODE}) (?={NODE})", r"\1" + rng.choice([", ", ",", " and "]), line)
    for sign, others in SEPARATORS.items():
        if rng.random() < 0.8:
            line = line.replace(sign, rng.choice(others))
    return line


def change_unit(line: str, rng: random.Random) -> str:
    return replace_one(line, r"(?<=\d)m?s\b", lambda unit: rng.choice(UNITS[unit]), rng)


def change_quotes(line: str, rng: random.Random) -> str:
    return line.replace('"', rng.choice(["", "'"]))


def add_filler(line: str, rng: random.Random) -> str:
    return replace_one(line, r"(?<=\S) ", lambda _: f" {rng.choice(FILLERS.split())} ", rng)


def with_slip(text: str, rng: random.Random) -> tuple[str, int]:
    """The text with one line changed, and the index of that line."""
    lines = text.split("\n")
    in_long_text = re.compile(r'(?s)""".*?"""')
    masked = in_long_text.sub(lambda found: re.sub(r"[^\n]", "#", found[0]), text).split("\n")
    places = [i for i, line in enumerate(masked) if line.strip() and "#" not in line]
    while True:
        kinds = [misspell, misspell, rename, separate, change_unit, change_quotes, add_filler]
        kind = rng.choice(kinds)
        for at in rng.sample(places, len(places)):
            if (line := kind(lines[at], rng)) != lines[at]:
                return "\n".join([*lines[:at], line, *lines[at + 1 :]]), at
