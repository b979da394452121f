"""Runs `replay --step` on the trace of a scenario, and reads what it shows."""

import re

from screens import last_frame


def traced(t, text, *options, name="a"):
    t.wavetank("run", "-q", *options, t.write(f"{name}.scenario", text))
    return f"out/json/{name}.trace.jsonl"


def step(t, trace, *lines):
    return t.wavetank("replay", "--step", trace, stdin="".join(f"{line}\n" for line in lines))


def places(result):
    return [int(seq) for seq in re.findall(r"^event (\d+) of", result.out, re.M)]


def frame(t, columns, keys, *args):
    return last_frame(t, (columns, 24), keys, *args)
