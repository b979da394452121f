"""Copies the messages of wavetank.observed between the two builds of a mixed cluster.

A pickle names each class, and holds the fields of a named tuple by position. So the other build
cannot load it after a harmless change, such as a new field. Here fields travel by their names:

- The receiver leaves out a field that it lacks, and a field that the sender lacks gets its default.
- A class that only the sender has counts as renamed if exactly one class of its module fits its
  fields, and only the receiver has that one.
- Enumerations, and objects that choose how they are pickled, travel as in any pickle.

The bytes are an ordinary pickle, then a pickle by names, its length and a mark. A binding that
knows only ordinary pickles ignores what follows the first one.
"""

import dataclasses
import enum
import functools
import importlib
import inspect
import io
import pickle
import sys
from collections.abc import Callable
from typing import Any

_MARK = b"by name"
_LENGTH_BYTES = 4
_PICKLING = ("__reduce__", "__reduce_ex__", "__getstate__", "__setstate__", "__getnewargs__",
             "__getnewargs_ex__")

# A class of the sender: its module, its name, and the names of all classes in that module.
_Origin = tuple[str, str, tuple[str, ...]]
# For each field, the function that gives its default, or None.
_Fields = dict[str, "Callable[[], Any] | None"]


class NotUnderstood(Exception):
    """This build cannot read a message. The text is the reason for ignoring it."""


def _constant(value: Any) -> Callable[[], Any]:
    return lambda: value


def _is_named_tuple(kind: type) -> bool:
    return issubclass(kind, tuple) and hasattr(kind, "_fields")


@functools.cache
def _is_record(kind: type) -> bool:
    """Whether the attributes of such an object are all that it holds."""
    if any(base.__module__ == "builtins" for base in kind.__mro__[:-1]) or kind is object:
        return False
    return dataclasses.is_dataclass(kind) or (
        bool(kind.__dictoffset__) and not issubclass(kind, enum.Enum)
        and not any(name in vars(base) for base in kind.__mro__[:-1]
                    for name in (*_PICKLING, "__slots__", "__new__")))


@functools.cache
def _fields(kind: Any) -> _Fields:
    """An ordinary class declares no fields, so the parameters of its constructor stand for them."""
    if _is_named_tuple(kind):
        defaults = kind._field_defaults
        return {name: _constant(defaults[name]) if name in defaults else None
                for name in kind._fields}
    if dataclasses.is_dataclass(kind):
        return {it.name: it.default_factory if it.default_factory is not dataclasses.MISSING
                else None if it.default is dataclasses.MISSING else _constant(it.default)
                for it in dataclasses.fields(kind)}
    parameters = list(inspect.signature(kind.__init__).parameters.values())[1:]
    return {it.name: None if it.default is it.empty else _constant(it.default)
            for it in parameters if it.kind not in (it.VAR_POSITIONAL, it.VAR_KEYWORD)}


@functools.cache
def _classes(module: str) -> dict[str, type]:
    return {name: it for name, it in vars(sys.modules[module]).items() if isinstance(it, type)}


@functools.cache
def _origin(kind: type) -> _Origin:
    return kind.__module__, kind.__qualname__, tuple(_classes(kind.__module__))


@functools.cache
def _own_class(origin: _Origin, sent: tuple[str, ...]) -> Any:
    """The class of this build for an object of the sender that has the fields `sent`."""
    module, name, known_to_sender = origin
    try:
        return functools.reduce(getattr, name.split("."), importlib.import_module(module))
    except ImportError:
        raise NotUnderstood(f"this build has no module {module}") from None
    except AttributeError:
        pass
    added = {kind: set(_fields(kind)) for own, kind in _classes(module).items()
             if own not in known_to_sender and (_is_named_tuple(kind) or _is_record(kind))}
    fitting = [kind for kind, own in added.items() if own == set(sent)] or [
        kind for kind, own in added.items() if own and sent and (own < {*sent} or own > {*sent})]
    if len(fitting) != 1:
        raise NotUnderstood(f"this build has no class {name}")
    return fitting[0]


def _values(kind: type, sent: dict[str, Any]) -> dict[str, Any]:
    """The attributes of an object of this build."""
    is_declared = _is_named_tuple(kind) or dataclasses.is_dataclass(kind)
    values = {}
    for name, default in _fields(kind).items():
        if name in sent:
            values[name] = sent[name]
        elif default:
            values[name] = default()
        elif is_declared:
            raise NotUnderstood(f"{kind.__name__} comes without the field {name}, which has no "
                                "default in this build")
    return values if is_declared else {**values, **sent}


# The pickles name the next three functions, so their names and parameters must stay.

def _whole(origin: _Origin, sent: dict[str, Any]) -> Any:
    kind = _own_class(origin, tuple(sent))
    if _is_named_tuple(kind):
        return kind._make(_values(kind, sent).values())
    thing = object.__new__(kind)
    _fill(thing, sent)
    return thing


def _blank(origin: _Origin, sent: tuple[str, ...]) -> Any:
    return object.__new__(_own_class(origin, sent))


def _fill(thing: Any, sent: dict[str, Any]) -> None:
    values = _values(type(thing), sent)
    if dataclasses.is_dataclass(thing):
        for name, value in values.items():
            object.__setattr__(thing, name, value)  # it may be frozen, or have slots
    if hasattr(thing, "__dict__"):  # __post_init__() may have added to the fields
        vars(thing).update({**values, **sent})


class _Writer(pickle.Pickler):
    """Writes named tuples and records by the names of their fields."""

    def __init__(self, file: io.BytesIO) -> None:
        super().__init__(file)
        self.seen: set[int] = set()

    def reducer_override(self, thing: Any) -> Any:
        kind: type = type(thing)
        if _is_named_tuple(kind):
            return _whole, (_origin(kind), dict(zip(thing._fields, thing, strict=False)))
        if not _is_record(kind):
            return NotImplemented
        sent = dict(getattr(thing, "__dict__", {}))
        if dataclasses.is_dataclass(kind):
            sent.update({it: getattr(thing, it) for it in _fields(kind) if hasattr(thing, it)})
        if id(thing) in self.seen:  # it contains itself, so it must exist before its fields
            return _blank, (_origin(kind), tuple(sent)), sent, None, None, _fill
        self.seen.add(id(thing))
        return _whole, (_origin(kind), sent)


def dumps(message: Any) -> bytes:
    """The bytes for either build."""
    file = io.BytesIO()
    _Writer(file).dump(message)
    named = file.getvalue()
    return pickle.dumps(message) + named + len(named).to_bytes(_LENGTH_BYTES, "big") + _MARK


def loads(raw: bytes) -> tuple[str, int | None, Any]:
    """The type, the end and the library's message. It raises only NotUnderstood."""
    if raw.endswith(_MARK):
        end = len(raw) - len(_MARK) - _LENGTH_BYTES
        raw = raw[end - int.from_bytes(raw[end:end + _LENGTH_BYTES], "big"):end]
    try:
        kind, last, message = pickle.loads(raw)
    except NotUnderstood:
        raise
    except Exception as error:  # a pickle can raise anything
        raise NotUnderstood(f"this build cannot unpickle it ({type(error).__name__})") from error
    return kind, last, message
