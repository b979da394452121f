"""Makes failing scenarios from the catalogue, with one mistake each that an author could make."""

import random
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

CATALOGUE = Path(__file__).resolve().parents[2] / "scenarios"
FORGOTTEN = ("settle", "converge", "heartbeat", "advance", "await", "heal", "restart", "resume",
             "release", "option")  # fmt: skip
FAULTS = ("isolate n{}", "crash n{}", "pause n{}", "hold disk n{}", "cut n1 -> n{}")
# A failure of another command gets no reruns, and neither does a violation.
FAILED_LINE = re.compile(
    r"^failed +(\S+)  line \d+: (?:expected |it came to hold|\S+ did not become leader)", re.M
)


def run(wavetank: str, *arguments: str | Path, cwd: Path) -> str:
    command: list[str | Path] = [wavetank, "run", "--no-trace", "--jobs", "1", *arguments]
    return subprocess.run(command, cwd=cwd, capture_output=True, text=True, check=False).stdout


def plain_scenarios() -> list[Path]:
    """Those whose lines run once, from top to bottom, and that plant no bug."""
    other = re.compile(r"^\s*(?:include|define|for|repeat|with|bug|tolerant)\b", re.M)
    paths = sorted(CATALOGUE.rglob("*.scenario"))
    return [path for path in paths if not other.search(path.read_text("utf-8"))]


def with_mistake(text: str, rng: random.Random) -> str:
    """Forgets a line, adds a fault, or expects a number that is one too high."""
    lines = text.split("\n")
    words = [(line.split() or [""])[0] for line in lines]
    kind = rng.choice(["forget", "forget", "fault", "number"])
    wanted = {"forget": FORGOTTEN, "fault": ("propose", "settle"), "number": ("expect",)}[kind]
    places = [i for i, word in enumerate(words) if word in wanted]
    if not places:
        return text
    at = rng.choice(places)
    if kind == "forget":
        del lines[at]
    elif kind == "fault":
        lines.insert(at, rng.choice(FAULTS).format(rng.randint(2, 3)))
    else:
        lines[at] = re.sub(r"(?<= )\d+\b", lambda n: str(int(n[0]) + 1), lines[at], count=1)
    return "\n".join(lines)


def variants(paths: list[Path], seed: int) -> Iterator[tuple[Path, str]]:
    """Each scenario once, in random order, with a mistake that may be harmless."""
    rng = random.Random(seed)
    for path in rng.sample(paths, len(paths)):
        yield path, with_mistake(path.read_text("utf-8"), rng)
