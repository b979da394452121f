"""In random runs with random `hide` lines, every message is accounted for exactly once."""

from collections import Counter

import pytest
from figure_checks import Hide, Run, rules_of
from harness import check_none
from random_figures import shaped
from seed_ranges import for_a_release
from svg_checks import look_at, pictures

MANY = for_a_release(range(1, 41))


def draw(t, text, out):
    path = t.write("a.scenario", text)
    t.wavetank("run", "-q", "--svg", "--plantuml", "--mermaid", "--out", out, path).expect(0)
    trace = f"{out}/json/a.trace.jsonl"
    t.wavetank("render", "--for", "slide", "--out", f"{out}/slides", trace).expect(0)
    return Run(t.path(out))


@pytest.mark.slow
@pytest.mark.parametrize("seeds", [(201, 202, 203, 204), *MANY], ids=lambda x: f"from{x[0]}")
def test_random_runs(t, seeds):
    wrong, checked = [], Counter()
    for seed in seeds:
        text, hides = shaped(seed)
        for rule, said, true in rules_of(draw(t, text, f"out{seed}"), hides):
            checked[rule] += 1
            if said != true:
                wrong.append(f"seed {seed}, {rule}: {said}, but {true}")
    print(f"# {dict(checked)}")
    check_none(wrong[:40])
    assert checked["accounted by arrow"] and checked["accounted by band"] and checked["attempt"]
    look_at(list(pictures(t.path(f"out{seeds[0]}/svg"))))
    look_at(list(pictures(t.path(f"out{seeds[0]}/slides"))), compact=True)


LED = 'preset elected n1\nfigure "A story"\n'
STALLED = f"cluster 3\noption network tcp\n{LED}isolate n3\nadvance 1500ms\nheal\nadvance 2s\n"


def broken_rules(run, hides):
    return [rule for rule, said, true in rules_of(run, hides) if said != true]


@pytest.mark.slow
@pytest.mark.parametrize(
    "seed",
    [
        pytest.param(76, id="from a band of elections to a row"),
        pytest.param(151, id="from a band of heartbeats to a row"),
        pytest.param(44, id="from a row to a band of elections"),
        pytest.param(36, id="from a row to a band of a load"),
        pytest.param(151056, id="one of many has a short arrow"),
    ],
)
def test_a_message_between_a_band_and_a_row_counts_once(t, seed):
    text, hides = shaped(seed)
    check_none(broken_rules(draw(t, text, "out"), hides))


def test_no_band_counts_a_stalled_message_that_has_an_arrow(t):
    run = draw(t, STALLED, "out")
    check_none(broken_rules(run, {}))
    svg = t.read("out/svg/a_1.svg")
    assert "n2 stalled" in svg and "no other message arrives" in svg
    t.write("out/svg/a_1.svg", svg.replace("stands for 120 ", "stands for 121 "))
    assert set(broken_rules(run, {})) == {"band: messages", "bands as text"}


@pytest.mark.parametrize(
    ("old", "new", "rule"),
    [
        ("Not drawn: 2", "Not drawn: 3", "count in svg"),
        ('data-id="{to_n2}"', 'data-id="{reply}"', "hidden and drawn"),
        ('data-id="{to_n2}"', 'data-id="{to_n3}"', "accounted by None"),
        ('data-load="client"', 'data-id="{to_n2}"', "attempt"),
        ("appends", "", "append"),
    ],
)
def test_the_check_notices_a_false_picture(t, old, new, rule):
    text = 'cluster 3\npreset elected n1\nfigure "A write"\nhide AppendEntriesReply\n'
    hides = {4: Hide(type="AppendEntriesReply")}
    run = draw(t, text + 'propose n1 "add 1"\nsettle\n', "out")
    assert not broken_rules(run, hides)
    to_n2, to_n3, reply, _ = (x.id for x in run.messages if x.send["section"])
    old, new = (x.format(to_n2=to_n2, to_n3=to_n3, reply=reply) for x in (old, new))
    t.write("out/svg/a_1.svg", t.read("out/svg/a_1.svg").replace(old, new))
    assert rule in broken_rules(run, hides)
