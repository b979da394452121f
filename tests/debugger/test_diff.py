"""wavetank diff: the first event where two traces part."""

import json

from harness import check, golden
from recorded import jsonl, lines_of

START = "cluster 3\ntimeout n1\n"


def traced(t, name, text):
    t.wavetank("run", "-q", t.write(f"{name}.scenario", 'scenario "x"\n' + text))
    return f"out/json/{name}.trace.jsonl"


def test_both_states_are_shown(t):
    a = traced(t, "a", START + "deliver n1 -> n2\n")
    b = traced(t, "b", START + "deliver n1 -> n3\n")
    golden("debugger/diff.txt", t.wavetank("diff", a, b).expect(1).out)
    result = json.loads(t.wavetank("diff", "--json", "--ignore-script", a, b).expect(1).out)
    check(not result["same"] and "n3  deliver" in result["b"]["event"], result)
    check(result["a"]["nodes"][0]["role"] == "candidate", result)


def test_equal_events_are_the_same_under_any_name(t):
    a, b = traced(t, "a", START), traced(t, "b", START)
    t.wavetank("diff", a, b).expect(0, out="the same")
    check(json.loads(t.wavetank("diff", "--json", a, b).expect(0).out)["same"], "not the same")


def test_the_script_can_be_ignored(t):
    a, b = traced(t, "a", START + "settle\n"), traced(t, "b", "cluster 3\n\nelect n1\n")
    t.wavetank("diff", a, b).expect(1)
    t.wavetank("diff", "--ignore-script", a, b).expect(0)


def test_the_order_of_the_traces_does_not_matter(t):
    whole = traced(t, "a", START)
    cut = t.write("cut.jsonl", "\n".join(t.lines(whole)[:5]) + "\n")
    unfinished = t.write("unfinished.jsonl", "\n".join(t.lines(whole)[:-1]) + "\n")
    send = {"id": 1, "to": "b", "type": "Ping"}
    fewer = t.write("fewer.jsonl", jsonl(lines_of([("a", "send", send)])))
    more = t.write("more.jsonl", jsonl(lines_of([("a", "send", {**send, "size": 7})])))
    for a, b, shown in (
        (whole, cut, "ends here"),
        (whole, unfinished, "results differ"),
        (fewer, more, "absent"),
        (whole, more, "from event 1 on"),
    ):
        t.wavetank("diff", a, b).expect(1, out=shown)
        t.wavetank("diff", b, a).expect(1, out=shown)


def test_bad_input_is_not_a_difference(t):
    a = traced(t, "a", START)
    t.wavetank("diff", a).expect(2, err="name two traces")
    t.wavetank("diff", a, t.write("b.jsonl", "nonsense\n")).expect(2, err="b.jsonl")
    t.wavetank("diff", "missing.jsonl", a).expect(4, err="missing.jsonl")


def test_a_difference_of_the_scripts_names_the_option_that_ignores_it(t):
    for name, node in (("first", "n2"), ("second", "n3")):
        t.wavetank("run", t.write(f"{name}.scenario", f"cluster 3\nelect n1\ncrash {node}\n"))
    traces = "out/json/first.trace.jsonl", "out/json/second.trace.jsonl"
    t.wavetank("diff", *traces).expect(1, out="With --ignore-script")
    t.wavetank("diff", "--ignore-script", *traces).expect(1, out="crash", not_out="With --ignore")
