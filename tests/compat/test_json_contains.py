"""The comparison of tests/compat notices each change that would break a script."""
import subprocess
import sys

import pytest
from harness import ROOT, check

FROZEN = '{"kind":"a","n":1,"list":[{"id":1,"tags":["x"]}],"end":null}\n{"kind":"b","ok":true}\n'
ALLOWED = {
    "another value": ('"n":1', '"n":2.5'),
    "a new key": ('"n":1', '"n":1,"more":0'),
    "a new element": ('[{"id"', '[{"id":2},{"id"'),
    "a new line": ('{"kind":"b"', '{"kind":"c"}\n{\n"kind":"b"'),
    "a value for null": ("null", "3"),
}
BROKEN = {
    ".n is missing": ('"n"', '"count"'),
    ".n was number, and is string": ('"n":1', '"n":"1"'),
    ".ok was boolean, and is number": ("true", "1"),
    ".end is missing": (',"end":null', ""),
    ".id was 1, and is 2": ('"id":1', '"id":2'),
    ".tags[] was string, and is number": ('["x"]', "[1]"),
    ".list is empty": ('{"id":1,"tags":["x"]}', ""),
    "output is empty": (FROZEN, ""),
}


def compare(t, output, keys=("kind", "id")):
    frozen = t.path(t.write("frozen.jsonl", FROZEN))
    return subprocess.run([sys.executable, f"{ROOT}/tests/compat/json_contains.py", frozen, *keys],
                          input=output, capture_output=True, text=True, check=False)


def test_additions_and_other_values_are_allowed(t):
    for name, change in ALLOWED.items():
        done = compare(t, FROZEN.replace(*change))
        check(done.returncode == 0, f"{name}: {done.stderr}")


@pytest.mark.slow
def test_each_break_is_named(t):
    for message, change in BROKEN.items():
        done = compare(t, FROZEN.replace(*change))
        check(done.returncode == 1 and message in done.stderr, f"{message}: {done.stderr}")


def test_a_misspelled_key_is_an_error(t):
    done = compare(t, FROZEN, ["knid"])
    check(done.returncode == 1 and "no key knid" in done.stderr, done.stderr)
