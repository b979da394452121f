"""Reads the table of sim/engine_traits.c, by compiling it with a program that prints it."""

import subprocess
import tempfile
from pathlib import Path
from typing import NamedTuple


class Trait(NamedTuple):
    """A row of the table. sim/engine_traits.h explains the parts."""

    key: str
    kind: str  # "deviation", "process", "capability" or "limit"
    member: str
    declared_by: str  # of a flag: "true" or "false"
    call: str  # "plain", "with values", or "" if it is no call
    meaning: str

    @property
    def is_flag(self) -> bool:
        return self.kind in ("deviation", "process")

    @property
    def negated(self) -> bool:
        return self.declared_by == "false"


def read(root: Path) -> list[Trait]:
    sources = [root / "tools/traits/print_traits.c", root / "sim/engine_traits.c"]
    with tempfile.TemporaryDirectory() as folder:
        program = Path(folder, "print_traits")
        subprocess.run(["cc", f"-I{root}", *map(str, sources), "-o", str(program)], check=True)
        rows = subprocess.check_output([program], encoding="utf-8").splitlines()
    traits = [Trait(*row.split("\t")) for row in rows]
    for trait in traits:
        if not trait.meaning and (trait.is_flag or trait.call == "plain"):
            raise SystemExit(f"sim/engine_traits.c: '{trait.key}' has no meaning")
    return traits
