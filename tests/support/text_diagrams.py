"""Draws a scenario with `render --text`."""


TRACE = "out/json/a.trace.jsonl"


def text_of(t, scenario, *options):
    t.wavetank("run", "-q", t.write("a.scenario", scenario))
    return t.wavetank("render", "--text", *options, TRACE).expect(0).out
