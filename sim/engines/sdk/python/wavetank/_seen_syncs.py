"""Passes the standard library's ways to sync a file on to wavetank.sync()."""

import fcntl
import functools
import io
import mmap
import os
import sys
from collections.abc import Callable
from types import BuiltinFunctionType
from typing import Any

from . import _own_files


def _seen_sync(real: Callable[..., Any]) -> Callable[..., Any]:
    return lambda fd: _own_files.sync(fd) if _own_files.current else real(fd)


def _seen_write(real: Callable[..., Any]) -> Callable[..., Any]:
    def write(fd: int, *data: Any) -> Any:
        if not _own_files.current or not fcntl.fcntl(fd, fcntl.F_GETFL) & os.O_SYNC:
            return real(fd, *data)
        offset = os.lseek(fd, 0, os.SEEK_CUR)
        written = real(fd, *data)
        try:
            _own_files.sync(fd)
        except OSError:  # Linux leaves the bytes in its cache, and the offset where it was
            os.lseek(fd, offset, os.SEEK_SET)
            raise
        return written

    return write


def _seen_open(real: Callable[..., Any], /, *arguments: Any, **named: Any) -> Any:
    """A file object writes in C, unless its raw file has a `write` of its own."""
    file = real(*arguments, **named)
    binary = getattr(file, "buffer", file)
    raw = getattr(binary, "raw", binary)
    if fcntl.fcntl(raw, fcntl.F_GETFL) & os.O_SYNC:
        raw.write = functools.partial(os.write, raw.fileno())
    return file


class _SeenMap(mmap.mmap):
    def __init__(self, fileno: int, *_: Any, **__: Any) -> None:
        self._file = os.fstat(fileno) if fileno >= 0 else None

    def flush(self, *part: Any, **flags: Any) -> None:
        super().flush(*part, **flags)
        if self._file:
            _own_files.sync(self._file)


def install() -> None:
    """Leaves alone what the adapter has replaced itself."""
    seen: list[tuple[str, Any, Any]] = [("mmap", _SeenMap.__base__, _SeenMap)]
    if isinstance(io.open, BuiltinFunctionType):
        seen.append(("open", io.open, functools.partial(_seen_open, io.open)))
    for name in ("fsync", "fdatasync", "write", "writev", "pwrite", "pwritev"):
        if isinstance(real := getattr(os, name, None), BuiltinFunctionType):
            seen.append((name, real, (_seen_sync if "sync" in name else _seen_write)(real)))
    for module in list(sys.modules.values()):  # also for `from os import fsync`
        names = getattr(module, "__dict__", {})
        for name, real, replacement in seen:
            if names.get(name) is real:
                names[name] = replacement
