"""Derives an adapter's capabilities from its code, so that it need not declare them again.

For example, a Server with propose_with_ticket() has "answers", unless About.cannot lists that.
"""

from __future__ import annotations

import gc
import os
import sys
from importlib.machinery import EXTENSION_SUFFIXES
from types import CodeType, FunctionType
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from . import About

_ASKS_FOR_ERRORS = frozenset(("write_fails", "read_fails"))
_STANDARD_WAYS_INTO_C = ("_sqlite3", "_dbm", "_gdbm", "_ctypes")


def _mentions_errors(code: CodeType) -> bool:
    inner = (it for it in code.co_consts if isinstance(it, CodeType))
    return not _ASKS_FOR_ERRORS.isdisjoint(code.co_names) or any(map(_mentions_errors, inner))


def _is_users_function(it: object) -> bool:
    """Whether it is in a module that has imported from this package, and is no part of it."""
    if type(it) is not FunctionType:
        return False
    names = it.__globals__
    imports = "wavetank" in names or any(name in names for name in _ASKS_FOR_ERRORS)
    return imports and names.get("__package__") != __package__


def _store_asks_for_errors() -> bool:
    """A call that this misses, as in a module that is imported later, is reported when it comes."""
    functions = filter(_is_users_function, gc.get_objects())
    return any(_mentions_errors(function.__code__) for function in functions)


def derive(about: About, server: object, calls: tuple[str, ...]) -> tuple[str, ...]:
    """The greeting's `can`. `calls` are the optional functions of a Server."""
    has_syncs = "own_files" in about.can and "syncs" not in about.cannot
    derived = {
        **{call: bool(getattr(server, call, None)) for call in calls},
        "answers": bool(getattr(server, "propose_with_ticket", None)),
        "syncs": has_syncs,
        "folder_syncs": has_syncs,
        "storage_errors": _store_asks_for_errors(),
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
