"""Compiles the library of library.h, and gives out copies with a flaw."""

import shutil
import subprocess
from pathlib import Path

from build_folder import ROOT, built, compiler, link_flags

HERE = Path(__file__).parent
FACES = ("plugin", "program")
LIBRARY = (HERE / "library.c", Path(ROOT, "sim/engines/new/c/raft.c"))
BASE = ("json", "arena", "pool", "memory", "text")


def cc(folder: Path | str, *words: str | Path) -> None:
    command = [*compiler(), "-D_GNU_SOURCE", "-fPIC", f"-I{ROOT}", *words, *link_flags()]
    subprocess.run(command, cwd=folder, check=True)


def build(folder: Path) -> None:
    """Leaves `plugin.so`, `program` and the objects in the folder."""
    base = [Path(ROOT, f"sim/base/{name}.c") for name in BASE]
    cc(folder, "-c", HERE / "plugin.c", *LIBRARY)
    cc(folder, "-shared", "-o", "plugin.so", "plugin.o", "library.o", "raft.o")
    cc(folder, "-o", "program", HERE / "program.c", "library.o", "raft.o", *base)


def build_check_test(folder: Path) -> bool:
    """Adds `check_test`.  False: Check is not installed."""
    words = ["pkg-config", "--cflags", "--libs", "check"]
    check = subprocess.run(words, capture_output=True, text=True, check=False)
    if check.returncode:
        return False
    objects = "plugin.o", "library.o", "raft.o", built("libwavetank.a")
    cc(folder, "-o", "check_test", HERE / "check_test.c", *objects, *check.stdout.split())
    return True


def with_flaw(folder: Path, face: str, flaw: str) -> str:
    """The path of the engine.  `face` is one of FACES, or "check_test"."""
    ending = ".so" if face == "plugin" else ""
    copy = folder / f"{face}s" / f"{flaw}{ending}"
    if not copy.exists():
        copy.parent.mkdir(exist_ok=True)
        shutil.copy(folder / f"{face}{ending}", copy)
    return str(copy)
