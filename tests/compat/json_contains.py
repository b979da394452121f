"""Checks that JSON output still has every key of a release's output, with the same type.

    wavetank … --json | json_contains.py FROZEN_FILE [KEY…]

Each KEY must also keep its value, wherever it occurs.  Other values, such as sentences and counts
of random runs, may change.  New keys and new array elements are allowed, and a null may become a
value.  Both inputs hold one or more JSON values.
"""

import json
import sys
from pathlib import Path


def type_name(value):
    names = {bool: "boolean", int: "number", float: "number", str: "string", list: "array",
             dict: "object", type(None): "null"}
    return names[type(value)]


def array_differences(old, new, path, fixed):
    for element in old:
        if not isinstance(element, dict):
            yield from (f"{path}[] was {type_name(element)}, and is {type_name(other)}"
                        for other in new if type_name(other) != type_name(element))
            continue
        # Some element must match.  The report names the differences of the closest one.
        candidates = [list(differences(element, other, path + "[]", fixed)) for other in new]
        yield from min(candidates, key=len, default=[f"{path} is empty"])


def differences(old, new, path, fixed):
    if old is not None and type_name(old) != type_name(new):
        yield f"{path} was {type_name(old)}, and is {type_name(new)}"
    elif isinstance(old, list):
        yield from array_differences(old, new, path, fixed)
    elif isinstance(old, dict):
        for key, value in old.items():
            if key not in new:
                yield f"{path}.{key} is missing"
            elif key in fixed and new[key] != value:
                yield f"{path}.{key} was {json.dumps(value)}, and is {json.dumps(new[key])}"
            else:
                yield from differences(value, new[key], f"{path}.{key}", fixed)


def values(text):
    found = []
    while text := text.lstrip():
        value, end = json.JSONDecoder().raw_decode(text)
        found.append(value)
        text = text[end:]
    return found


def compare(frozen, output, fixed):
    unknown = [f"the frozen file has no key {key}" for key in fixed if f'"{key}":' not in frozen]
    return unknown + list(differences(values(frozen), values(output), "output", fixed))


if __name__ == "__main__":
    found = compare(Path(sys.argv[1]).read_text(encoding="utf-8"), sys.stdin.read(), sys.argv[2:])
    sys.exit("\n".join(found) or 0)
