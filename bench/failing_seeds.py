"""Lets a soak's search hand its failing seeds to .ci/long, and run them again when it asks.

For example, seed 71 finds a new variant of a bug in etcd. The search calls hand_over(), and
.ci/long stores the soak as failed, with that seed. A developer reads the finding, and stores it in
sim/engines/etcd/found. In the soak's next run, IS_REPEAT is true. Each search then calls
repeat_fuzz() or repeat() instead of trying new seeds.

Both directions use lines of JSON. $WAVETANK_LONG_REPEAT names the file with the seeds to run
again, and the searches append to $WAVETANK_LONG_SEEDS. A seed stays open until a search has
written it with the state "cleared".
"""

import json
import os
import re
import subprocess
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

IS_REPEAT = bool(os.environ.get("WAVETANK_LONG_REPEAT"))


@dataclass(frozen=True)
class Seeds:
    """The seeds of one cause: `count` of them lie in first..last."""

    search: str
    first: int
    last: int
    count: int = 1
    scenario: str = ""  # the text of the finding


def seeds_of(search: str, finding: dict[str, Any], last: int) -> Seeds:
    """`fuzz --json` names only a cause's first seed, so the others are anywhere up to `last`."""
    first, count = int(finding["first_seed"]), finding["runs"]
    text = Path(finding["file"]).read_text("utf-8")
    return Seeds(search, first, first if count == 1 else last, max(count, 1), text)


def write(seeds: Seeds, state: str) -> None:
    with open(os.environ["WAVETANK_LONG_SEEDS"], "a", encoding="utf-8") as file:
        print(json.dumps({"state": state, "seeds": asdict(seeds)}), file=file)


def hand_over(failing: Sequence[Seeds]) -> bool:
    """Returns whether .ci/long has taken them. It then fails the soak itself, so the search must
    not fail for them: an exit code other than 0 means that something else is wrong."""
    if not os.environ.get("WAVETANK_LONG_SEEDS"):
        return False
    for seeds in failing:
        write(seeds, "fails")
    return True


def repeat(search: str, is_cleared: Callable[[Seeds], bool]) -> None:
    """Runs the failing seeds of this search again."""
    lines = Path(os.environ["WAVETANK_LONG_REPEAT"]).read_text("utf-8").splitlines()
    for seeds in (Seeds(**json.loads(line)) for line in lines):
        if seeds.search != search:
            continue
        state = "cleared" if is_cleared(seeds) else "fails"
        print(f"{state:8}{search}, seeds {seeds.first}..{seeds.last}", flush=True)
        write(seeds, state)


def recorded_causes(text: str) -> set[str]:
    return set(re.findall(r"(?m)^# Cause for --known(?: while this passes)?: (.*)", text))


def repeat_fuzz(
    search: str, program: str, engine: Callable[[], list[str]], found: str, known: Path | None
) -> None:
    """`engine` gives the options that name the engine, and is called only if there are seeds.

    A later commit may make another run from the same seed. So a seed that merely passes proves
    nothing: its finding must pass too, or its cause must be stored. A false finding may go on
    failing, such as a wait that was too short, if the search no longer takes it for a finding."""

    def wavetank(command: str, *options: str) -> subprocess.CompletedProcess[str]:
        words = [program, command, *engine(), *options]
        return subprocess.run(words, stdout=subprocess.PIPE, text=True, check=False)

    def is_stored(seeds: Seeds) -> bool:
        causes = recorded_causes(seeds.scenario)
        files = known.rglob("*.scenario") if known else ()
        return any(causes & recorded_causes(file.read_text("utf-8")) for file in files)

    def is_no_finding(finding: Path, seed: int) -> bool:
        options = f"--known={finding}", f"--found={found}", f"--seeds={seed}..{seed}"
        words = [program, "fuzz", *engine(), *options]
        done = subprocess.run(words, capture_output=True, text=True, check=False)
        return f"{finding} shows no finding" in done.stderr

    def is_fixed(seeds: Seeds) -> bool:
        Path(found).mkdir(parents=True, exist_ok=True)
        finding = Path(found, f"seed-{seeds.first}.scenario")
        finding.write_text(seeds.scenario, "utf-8")
        print(f"The finding of seed {seeds.first} is {finding}")
        code = wavetank("run", "--no-trace", str(finding)).returncode
        return code == 0 or (code == 1 and is_no_finding(finding, seeds.first))

    def is_cleared(seeds: Seeds) -> bool:
        options = ["--json", "-j1", f"--found={found}", f"--seeds={seeds.first}..{seeds.last}"]
        done = wavetank("fuzz", *options, *([f"--known={known}"] if known else []))
        if done.returncode != 0:
            print(done.stdout, end="")
            return False
        findings = map(json.loads, done.stdout.splitlines())
        is_known = any(it.get("first_seed") == str(seeds.first) for it in findings)
        return is_known or is_stored(seeds) or is_fixed(seeds)

    repeat(search, is_cleared)
