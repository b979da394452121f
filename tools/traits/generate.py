"""Rewrites all that follows the table in sim/engine_traits.c: the flags and calls of the four
bindings, the protocol's schema, and the tables of the manual."""

import argparse
import sys
from pathlib import Path

sys.dont_write_bytecode = True

import bindings  # noqa: E402
import documents  # noqa: E402
import table  # noqa: E402

ROOT = Path(__file__).resolve().parents[2]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="write nothing; fail if one is stale")
    checks = parser.parse_args().check
    traits = table.read(ROOT)
    stale = False
    for name, rewrite in (documents.FILES | bindings.FILES).items():
        old = (ROOT / name).read_text(encoding="utf-8")
        new = rewrite(old, traits)
        if new == old:
            continue
        stale = True
        if checks:
            print(f"{name} is stale: run python3 tools/traits/generate.py")
        else:
            (ROOT / name).write_text(new, encoding="utf-8")
            print(f"wrote {name}")
    return int(checks and stale)


if __name__ == "__main__":
    sys.exit(main())
