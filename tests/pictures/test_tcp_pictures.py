"""Pictures of a run over TCP are short, and explain the silence after a heal."""

import json
import re
from collections import Counter
from pathlib import Path

import pytest
from band_checks import claims_of
from fold_checks import Run
from load_pictures import TRACE, draw_words
from svg_checks import words_of

START = "cluster 3\noption network tcp\noption pre_vote on\n"
LOAD = 'load "add 1" every 50ms\n'
CUT = "isolate n3\nadvance 2s\nheal\nadvance 2s\n"
LOSS = "link n1 <-> n3 loss 20%\nadvance 2s\nheal\nadvance 2s\n"


def scenario(*steps, option=""):
    return START + option + "preset elected n1\n" + "".join(steps)


def connections(t):
    events = map(json.loads, t.read(TRACE).splitlines())
    return [e for e in events if e.get("kind") == "connection"]


@pytest.mark.parametrize("load", ["", LOAD], ids=["idle", "load"])
def test_every_picture_explains_the_silence(t, load):
    pages = draw_words(t, scenario(load, CUT), "--plantuml", "--mermaid", "--timeline")
    assert len(pages) <= 2
    retry_us = min(e["retry_us"] for e in connections(t) if e["op"] == "waits")
    texts = [" ".join(pages), words_of(t.path("out/timeline/a.svg"))]
    for text in *texts, t.read("out/plantuml/a_1.puml"), t.read("out/mermaid/a_1.mmd"):
        words = re.sub(r"\\n|<br/>", " ", text)
        said = re.search(r"the cut ended at .*? only at ([\d.]+) ?(m?s)", words)
        assert round(float(said[1]) * (1000 if said[2] == "s" else 1)) == retry_us // 1000


@pytest.mark.parametrize("option", ["", "option reconnect_after 1s\n"], ids=["waits", "resets"])
@pytest.mark.parametrize("fault", [CUT, LOSS], ids=["cut", "loss"])
def test_the_counts_of_bands_are_true(t, fault, option):
    path = t.write("a.scenario", scenario(LOAD, fault, option=option))
    t.wavetank("run", "-q", "--html", path, env={"PATH": t.folder}).expect(0)  # without gzip
    run = Run(Path(t.path(TRACE)), Path(t.path("out/html/a.html")), is_plain=False)
    assert not [x for x in claims_of(run) if x[0][1] != x[0][2]]
    ops, said = {"stall": "stalled", "resumption": "resumed", "reset": "reset"}, Counter()
    for n, noun in re.findall(r">TCP: (\d+) (\w+?)s?,", "".join(run.data["pictures"])):
        said[ops[noun]] += int(n)
    assert said and said == Counter(e["op"] for e in connections(t) if e["op"] != "waits")


@pytest.mark.parametrize("end", ["", "heal\nadvance 2s\n"], ids=["cut", "healed"])
def test_stalled_heartbeats_fold_and_are_not_called_acknowledged(t, end):
    pages = draw_words(t, scenario("isolate n3\nadvance 2s\n", end))
    during = " ".join(pages).split("healed")[0]
    assert len(pages) <= 2 and "stalled on the link with n3" in during
    assert "all acknowledged" not in during


def test_a_fold_does_not_show_the_state_in_which_its_messages_arrive(t):
    writes = 'propose leader "add 1"\nadvance 200ms\n' * 12
    text = scenario("isolate n1\nadvance 2s\n", writes, "heal\nadvance 4s\n")
    draw_words(t, text, "--plantuml")
    during = t.read("out/plantuml/a_1.puml").split("healed")[0]
    assert set(re.findall(r"hnote over n1 \S+ : (\w+ T\d)", during.split("newpage")[1])) == {
        "leader T1"
    }


def test_the_exports_name_resets(t):
    text = scenario(LOAD, CUT, option="option reconnect_after 1s\n")
    draw_words(t, text, "--csv", "--chrome", "--shiviz")
    for folder in "csv", "chrome", "shiviz":
        text = "".join(x.read_text() for x in Path(t.path(f"out/{folder}")).iterdir())
        assert "tcp n1 -> n3 reset" in text
    assert set(re.findall(r"^tcp .*\n(\S+)", text, re.M)) == {"network"}
