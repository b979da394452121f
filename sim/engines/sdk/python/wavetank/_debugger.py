"""pdb for `wavetank replay --debug`. It stops only in the adapter and in its library."""

import os
import pdb
import sys
import traceback
from types import FrameType
from typing import Any

_BINDING = os.path.dirname(__file__) + os.sep
_STANDARD = os.path.dirname(pdb.__file__) + os.sep
_VIEWS = ("memory", "storage", "entry")  # the binding also calls these before it passes an input on


def _is_users(frame: FrameType) -> bool:
    file = frame.f_code.co_filename
    is_standard = file.startswith(_STANDARD) and "-packages" + os.sep not in file
    return not is_standard and not file.startswith((_BINDING, "<"))


class _Pdb(pdb.Pdb):
    has_stopped = False

    def stop_here(self, frame: FrameType) -> bool:
        callers = () if self.has_stopped else traceback.walk_stack(frame)
        if not _is_users(frame) or any(it.f_code.co_name in _VIEWS for it, _ in callers):
            return False
        return super().stop_here(frame)

    def dispatch_opcode(self, frame: FrameType, arg: Any) -> Any:
        return self.trace_dispatch  # or pdb would stop at each instruction of the binding

    def user_call(self, frame: FrameType, argument_list: Any) -> None:
        if self.has_stopped:
            super().user_call(frame, argument_list)

    def user_line(self, frame: FrameType) -> None:
        self.has_stopped = True
        super().user_line(frame)

    def set_quit(self) -> None:
        sys.stdout.flush()
        os._exit(0)  # pdb's exception would count as one of the library


def stop_in_users_code() -> None:
    debugger = _Pdb()
    debugger.set_trace(sys._getframe(1))
    debugger.set_step()  # it would otherwise stop at an instruction


def examine(error: Exception) -> None:
    """Stops where an exception has ended a call, as gdb and Delve do at a crash."""
    sys.settrace(None)
    pdb.post_mortem(error.__traceback__)
