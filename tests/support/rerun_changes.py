"""Reads the changes under "What would make it hold", and makes them as a user would."""

import re
from dataclasses import dataclass, field

HEADING = "What would make it hold"
PLACE = r"line (\d+)(?: of (\S+?))?"
CLUSTER = r"^\s*(with )?cluster "


def changes_in(report: str) -> list[str]:
    found = re.search(rf"^{HEADING}\n((?:  .*(?:\n|$))+)", report, re.M)
    return [line.strip() for line in found[1].splitlines()] if found else []


def reports_in(out: str) -> dict[str, str]:
    """The verdict and the report of each scenario of a `run`, by its name."""
    verdict = r"(?:passed|failed|mistakes|no progress|not applicable)  +"
    parts = re.split(rf"^(?={verdict})", out, flags=re.M)[1:]
    return {re.sub(verdict, "", part, count=1).split()[0]: part for part in parts}


@dataclass
class Files:
    """A scenario and its includes.  An inserted line joins the next, so no number moves."""

    main: str
    lines: dict[str, list[str]]
    arguments: list[str] = field(default_factory=list)

    @staticmethod
    def of(texts: dict[str, str]) -> Files:
        return Files(next(iter(texts)), {name: text.split("\n") for name, text in texts.items()})

    def texts(self) -> dict[str, str]:
        return {name: "\n".join(lines) for name, lines in self.lines.items()}

    def moved(self, line: int) -> int:
        """The number that a line of the scenario has now."""
        return line + "".join(self.lines[self.main][:line]).count("\n")

    def _lines_of(self, path: str | None) -> list[str]:
        return self.lines[path.rsplit("/", 1)[-1] if path else self.main]

    def apply(self, change: str) -> None:
        change = change.removesuffix(" (shown only for this seed)")
        change = re.sub(r": it holds after \S+$", "", change)
        first, *others = change.split(", and with ")
        for other in others:
            self.apply(f"with {other}")
        change = first
        if found := re.match(r"with seed (\d+) ", change):
            self.arguments += ["--seed", found[1]]
        elif found := re.fullmatch(r"with `(option [^`]*)`", change):
            own = self.lines[self.main]
            at = next(i for i, line in enumerate(own) if re.search(CLUSTER, line, re.M))
            own[at] = f"{found[1]}\n{own[at]}"
        elif found := re.fullmatch(rf"with `(.*)` (before|in place of) {PLACE}", change):
            lines, at = self._lines_of(found[4]), int(found[3]) - 1
            lines[at] = found[1] + (f"\n{lines[at]}" if found[2] == "before" else "")
        else:
            for part in change.split(", and "):
                found = re.fullmatch(rf"without {PLACE}: (.*)", part)
                assert found, f"this is no change that a user can make: {change}"
                lines, at = self._lines_of(found[2]), int(found[1]) - 1
                assert lines[at].strip().startswith(found[3].rstrip("…")), (change, lines[at])
                lines[at] = ""
