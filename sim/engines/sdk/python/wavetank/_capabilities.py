"""Derives an adapter's capabilities from its functions, so that it need not declare them again.

For example, a Server with propose_with_ticket() has "answers", unless About.cannot lists that.
"""

import os
import sys
from importlib.machinery import EXTENSION_SUFFIXES
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from . import About

_STANDARD_WAYS_INTO_C = ("_sqlite3", "_dbm", "_gdbm", "_ctypes")


def derive(about: About, server: object, calls: tuple[str, ...]) -> tuple[str, ...]:
    """The greeting's `can`. `calls` are the optional functions of a Server."""
    has_syncs = "own_files" in about.can and "syncs" not in about.cannot
    derived = {
        **{call: bool(getattr(server, call, None)) for call in calls},
        "answers": bool(getattr(server, "propose_with_ticket", None)),
        "syncs": has_syncs,
        "folder_syncs": has_syncs,
    }
    words = dict.fromkeys([*(word for word in derived if derived[word]), *about.can])
    return tuple(word for word in words if word not in about.cannot)


def module_with_unseen_syncs() -> str | None:
    """The name of a loaded module in C that may sync files, which the binding would not see."""
    standard = os.path.join(os.path.dirname(os.__file__), "lib-dynload")
    for name, module in sorted(sys.modules.items()):
        file = getattr(module, "__dict__", {}).get("__file__") or ""
        is_foreign = file.endswith(tuple(EXTENSION_SUFFIXES)) and not file.startswith(standard)
        if is_foreign or name in _STANDARD_WAYS_INTO_C:
            return name
    return None
