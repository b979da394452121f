"""`figure`, `hide` and notes at nodes, in all three formats."""

import json
import re
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest
from figure_checks import plain_text
from harness import ROOT, needs_bugs
from hosted_library import built_engine
from page_data import data_of
from svg_checks import SVG, look_at, pictures

TRACE = "out/json/a.trace.jsonl"
LED = "cluster 3\npreset elected n1\n"
ELECTION = """cluster 4
preset elected n4
figure "The leader crashes"
  hide AppendEntriesReply
  hide n1 -> n4
  crash n4
  note n1 "Its timer is the shortest."
  timeout n1
  settle
  note n2 n3 "Both restart their timers."
  expect n1 leader
"""
COUNT = "Not drawn: 2 AppendEntriesReply, 1 RequestVote (1 lost), 1 AppendEntries (1 lost)"
GALLERY = dict(
    re.findall(
        r"(?s)`(\w+)\.scenario`:\n\n```scenario\n(.*?)```",
        Path(ROOT, "docs/writing/gallery.md").read_text("utf-8"),
    )
)


def draw(t, text, *options, section=1, code=0):
    """The words of the SVG, of PlantUML and of Mermaid."""
    command = "run", "-q", "--svg", "--plantuml", "--mermaid", *options, t.write("a.scenario", text)
    t.wavetank(*command).expect(code, not_err="warning")
    return texts(t, section)


def texts(t, section=1):
    names = "svg/a_{}.svg", "plantuml/a_{}.puml", "mermaid/a_{}.mmd"
    return [plain_text(Path(t.path("out/" + name.format(section)))) for name in names]


def arrows(text):
    """Of PlantUML or Mermaid: the sender, the receiver and the label."""
    return re.findall(r"(?m)^ *(\w+) -\S*[>x] (\w+) : (.*)", text)


def events(t):
    return [json.loads(line) for line in t.lines(TRACE)[1:-1]]


def test_a_figure_has_no_script_and_counts_what_it_hides(t):
    svg, plantuml, mermaid = draw(t, ELECTION)
    for text in svg, plantuml, mermaid:
        assert COUNT in text and "commits 2" in text and "crash" in text
        assert not re.search("✓|settle|timeout n1|events", text)
    assert len(arrows(plantuml)) == len(arrows(mermaid)) == 6
    assert t.read("out/svg/a_1.svg").count("data-from") == 6
    assert "\nautonumber\n" in plantuml and "\nautonumber\n" in mermaid


def test_a_note_stands_at_its_nodes(t):
    _, plantuml, mermaid = draw(t, ELECTION)
    for text in plantuml, mermaid:
        assert re.search(r"note over n1 (#\w+ )?: Its timer", text)
        assert re.search(r"note over n2, n3 (#\w+ )?: Both", text)
    root = ET.parse(t.path("out/svg/a_1.svg")).getroot()
    columns = {x.text: float(x.get("x")) for x in root.iter(SVG + "text") if x.get("class") == "n"}
    boxes = [x for x in root.iter(SVG + "rect") if x.get("class") == "note"]
    covered = [
        [name for name, x in columns.items() if 0 < x - float(b.get("x")) < float(b.get("width"))]
        for b in boxes
    ]
    assert covered == [["n1"], ["n2", "n3"]]


def test_a_note_names_nodes_that_have_no_lifeline(t):
    draw(t, ELECTION)
    for option in "--svg", "--mermaid":
        t.wavetank("render", option, "--nodes", "n1,n4", TRACE).expect(0)
    svg, _, mermaid = texts(t)
    assert "n2 n3: Both restart" in svg and "n2 n3: Both restart" in mermaid
    assert "n2 n3: Both" in t.wavetank("render", "--summary", "--text", TRACE).out


@pytest.mark.parametrize("load", ["", 'load shop "add 1" every 50ms\n'], ids=["idle", "loaded"])
def test_a_message_from_a_node_without_a_lifeline_names_its_sender(t, load):
    draw(t, LED + load + "advance 300ms\ntimeout n2\nadvance 100ms\n")
    t.wavetank("render", "--svg", "--plantuml", "--mermaid", "--nodes", "n1,n3", TRACE).expect(0)
    svg, plantuml, mermaid = texts(t)
    assert "(from n2)" in svg
    for text in plantuml, mermaid:
        assert re.search(r"note over n3 .*RequestVote T2.*\(from n2\)", text)
        assert arrows(text) and all(a != b for a, b, _ in arrows(text))


@pytest.mark.parametrize("kind", ["figure", "section"])
def test_a_new_leader_appends_in_every_format(t, kind):
    for words in draw(t, f'cluster 3\n{kind} "An election"\nhide AppendEntries\nelect n1\n'):
        assert words.count("appends 1@1") == (2 if "over n2, n3" in words else 3)


def test_the_text_formats_keep_the_parts_of_a_label_apart(t):
    sites = "cluster 3\nsite east n1 n2\nsite west n3\npreset elected n1\nisolate west\n"
    draw(t, sites + 'figure "A write"\nrequest ann "add 1"\nsettle\n')
    mermaid = t.read("out/mermaid/a_2.mmd")
    assert "add 1, first opens a session" in mermaid and "still cut  east | west" in mermaid


def test_a_row_of_requests_appends_in_every_format(t):
    for words in draw(t, LED + 'hide AppendEntries\nrepeat 5\npropose n1 "add 1"\nend\n'):
        assert "appends 2@1…6@1" in words


def test_selectors_and_names_are_resolved_at_their_line(t):
    text = LED + 'let old = leader\nhide old -> followers\nnote old "Before"\nelect n2\n'
    draw(t, text + 'note leader "After"\nheartbeat n2\nsettle\n')
    assert [e["on"] for e in events(t) if e["kind"] == "note"] == ["n1", "n2"]
    assert {e["from"] for e in events(t) if "hidden" in e} == {"n1"}


def test_a_note_is_plain_text(t):
    words = "<b>x</b> & **y** #35; %%{z}%% $a [[l]]"
    for text in draw(t, LED + f'note n2 "{words}"\n'.replace("$", "\\$")):
        assert words in text
    for path in "out/svg/a_1.svg", "out/mermaid/a_1.mmd":
        assert "<b>" not in t.read(path)
    assert "<b>x" not in t.read("out/plantuml/a_1.puml")


def test_hiding_changes_no_event(t):
    draw(t, ELECTION)
    hiding = [{k: v for k, v in e.items() if k != "hidden"} for e in events(t)]
    footer = t.lines(TRACE)[-1].partition('"file_checksum"')[0]
    draw(t, ELECTION.replace("hide", "# hide"))
    assert events(t) == hiding and t.lines(TRACE)[-1].startswith(footer)


def test_hiding_ends_with_its_section_and_works_over_tcp(t):
    text = 'cluster 3\noption network tcp\nsection "First"\nhide AppendEntriesReply\nelect n1\n'
    assert "Not drawn: 2" in draw(t, text + 'section "Later"\nheartbeat n1\nsettle\n')[0]
    assert "Not drawn" not in texts(t, 2)[0] and len(arrows(texts(t, 2)[2])) == 4


def test_a_stored_trace_gives_the_same_figure_and_all_draws_everything(t):
    first = draw(t, ELECTION)
    t.wavetank("render", "--svg", "--plantuml", "--mermaid", TRACE).expect(0)
    assert texts(t) == first
    t.wavetank("replay", TRACE).expect(0)
    t.wavetank("render", "--all", "--svg", "--plantuml", "--mermaid", TRACE).expect(0)
    assert "Not drawn" not in "".join(texts(t)) and len(arrows(texts(t)[2])) == 10


def test_the_evidence_of_a_violation_is_drawn_anyway(t):
    needs_bugs(t)
    text = 'cluster 3\nbug vote_twice\nfigure "Two votes"\nhide all <-> all\n'
    svg, _, mermaid = draw(
        t, text + "timeout n1\ntimeout n2\ndeliver n1 -> n3\ndeliver n2 -> n3\n", code=1
    )
    assert {("n1", "n3"), ("n2", "n3")} <= {x[:2] for x in arrows(mermaid)}
    assert "Violated" in svg and not re.search(r"(event|line) \d", svg + mermaid)


def test_a_failed_expectation_stays_without_numbers_of_lines(t):
    text = LED + 'figure "Alone"\nhide n1 -> n2\nisolate n1\npropose n1 "add 1" as w\n'
    text += "await w ok within 100ms\n"
    assert re.search(r"line \d", draw(t, text.replace("figure", "section"), code=1)[0])
    for words in draw(t, text, code=1):
        assert "Expectation failed" in words and "Not drawn" in words
        assert not re.search(r"(event|line) \d", words)


def test_each_attempt_and_each_answer_is_an_arrow(t):
    text = LED + 'figure "Two writes"\nrequest alice "add 1" to n2\nrequest alice "add 2"\n'
    svg, plantuml, mermaid = draw(t, text + 'note n3 "n3 is slow"\nsettle\nread n1 "get" stale\n')
    for words in plantuml, mermaid:
        assert [x for x in arrows(words) if "client" in x[0] + x[1]] == [
            ("client_1", "n2", "add 1"),
            ("n2", "client_1", "redirect to n1"),
            ("client_1", "n1", "add 1, first opens a session"),
            ("n1", "client_1", "ok: 1"),
            ("client_1", "n1", "add 2"),
            ("n1", "client_1", "ok: 3"),
            ("client_2", "n1", 'read "get" stale'),
            ("n1", "client_2", "ok: 3"),
        ]
    assert "actor client_1 as alice" in mermaid and "actor client_2 as client\n" in mermaid
    assert t.read("out/svg/a_1.svg").count('data-load="alice"><title') == 6
    assert not re.search("client (asks|told)", svg + plantuml + mermaid)


def test_clients_have_lifelines_only_in_their_own_figure(t):
    text = LED + 'figure "One"\nrequest ann "add 1"\nsettle\nsection "Two"\nrequest bob "add 1"\n'
    draw(t, text + 'settle\nfigure "Three"\nheartbeat n1\nsettle\n')
    assert ["\nactor " in texts(t, i)[2] for i in (1, 2, 3)] == [True, False, False]
    assert "client asks: bob" in texts(t, 2)[0]


def test_more_than_four_clients_share_a_lifeline(t):
    _, _, mermaid = draw(
        t, LED + 'figure "Many"\nfor c in a b c d e\nrequest $c "add 1"\nend\nsettle\n'
    )
    assert re.findall("actor .*", mermaid) == ["actor client_1 as 5 clients"]
    assert ("n1", "client_1", "e: ok: 5") in arrows(mermaid)


def test_a_request_to_a_crashed_node_is_lost(t):
    _, _, mermaid = draw(t, f'tolerant\n{LED}figure "Down"\ncrash n2\nrequest ann "add 1" to n2\n')
    assert re.findall(r"client_1 [-:].*", mermaid.split("autonumber")[1])[-1:] == [
        "client_1 -x n2 : add 1, node is down"
    ]
    assert len(arrows(mermaid)) == 1


def test_no_band_counts_hidden_heartbeats(t):
    text = LED + 'figure "Idle"\nhide AppendEntries\n'
    for words in draw(t, text + "hide AppendEntriesReply\nadvance 990ms\n"):
        assert "Not drawn: 38 AppendEntries, 38 AppendEntriesReply" in words.replace("  ", " ")
        assert "heartbeat" not in words
    assert "replies to n1: 19 heartbeats" in draw(t, text + "advance 990ms\n")[0]


@pytest.mark.parametrize(
    "engine", ["native", *(pytest.param(x, marks=pytest.mark.slow) for x in ("etcd", "hashicorp"))]
)
def test_a_figure_under_load_on_any_engine(t, engine):
    options = [] if engine == "native" else ["--engine", built_engine(engine, f"{engine}.so")]
    text = LED + 'figure "A failover"\nhide AppendEntriesReply\nload shop "add 1" every 50ms\n'
    text += 'advance 300ms\npropose n1 "add 5"\nadvance 50ms\nnote n1 "It fails."\n'
    text += "crash n1\nadvance 3s\n"
    svg, _, mermaid = draw(t, text, *options)
    replies = [e for e in events(t) if e["kind"] == "send" and e["section"] and "hidden" in e]
    assert f"Not drawn: {len(replies)} AppendEntriesReply" in mermaid
    assert ("client_1", "n1", "add 5") in arrows(mermaid) and "actor load_2 as shop" in mermaid
    assert "It fails." in svg and "ok match" not in svg + mermaid


@pytest.mark.parametrize("name", GALLERY)
def test_a_figure_of_the_gallery_is_small_and_fits_every_medium(t, name):
    section = GALLERY[name].count("prepare") + 1
    _, plantuml, mermaid = draw(t, GALLERY[name], section=section)
    (path,) = pictures(t.path("out/svg"))
    assert len(GALLERY) == 11 and 2 <= t.read(path).count("data-from") <= 16
    assert [x[:2] for x in arrows(plantuml)] == [x[:2] for x in arrows(mermaid)]
    assert len(arrows(mermaid)) == t.read(path).count("data-from")
    look_at([path])
    for medium in "slide", "paper":
        t.wavetank("render", "--for", medium, "--out", medium, TRACE).expect(0)
        for root in look_at(list(pictures(t.path(medium))), compact=True).values():
            assert medium == "paper" or root.get("viewBox") == "0 0 528 297"


def test_the_page_draws_every_message_and_exports_the_figure(t):
    t.wavetank("run", "--html", t.write("a.scenario", ELECTION), env={"PATH": t.folder}).expect(0)
    page = data_of(t.read("out/html/a.html"))["documents"][0]
    assert "Not drawn" not in page["pictures"][-1] and "data-line" in page["pictures"][-1]
    for exported in page["figures"][-1], page["plantuml"]["1"], page["mermaid"]["1"]:
        assert "Not drawn: 2 AppendEntriesReply" in exported


def test_the_documentation_has_the_figure(t):
    t.wavetank("docs", t.write("a.scenario", ELECTION)).expect(0)
    diagrams = [x for x in Path(t.path("out")).rglob("*") if x.suffix in (".svg", ".puml")]
    assert diagrams and all(
        "Not drawn: 2" in x.read_text("utf-8") for x in diagrams if "a_1" in x.name
    )


def test_a_filter_that_matches_nothing_gets_a_warning(t):
    text = LED + "repeat 2\nhide RequestVote\nhide AppendEntries\nheartbeat n1\nend\n"
    result = t.wavetank("run", t.write("a.scenario", text))
    result.expect(0, err="a.scenario:4:1: warning: this 'hide' matches no message")
    assert result.err.count("warning") == 1
    t.wavetank("run", "--seeds", "1..2", t.write("b.scenario", ELECTION)).expect(
        0, not_err="warning"
    )


@pytest.mark.parametrize(
    ("line", "hint"),
    [
        ("hide n3", "render --nodes"),
        ("hide heartbeats", "hide AppendEntries entries 0"),
        ("omit RequestVote", "hide RequestVote"),
        ("hide AppendEntrys", "AppendEntries"),
        ('diagram "A"', 'figure "A"'),
        ("figure A write", 'figure "A write"'),
        ('note over n2 "A"', 'note n2 "A"'),
        ('note n7 "A"', "the cluster is n1 n2 n3"),
        ("note n2 is slow", '"'),
    ],
)
def test_a_mistake_gets_a_hint(t, line, hint):
    result = t.wavetank("check", t.write("a.scenario", f"{LED}{line}\n")).expect(2)
    assert hint in result.err.split(" = ", 1)[1]


def test_the_new_words_are_still_free_as_names(t):
    text = "cluster figure hide n3\ndefine hide who\nisolate $who\nend\n"
    text += "define figure\nelect figure\n"
    text += 'end\nfigure\nhide hide\nnote figure hide "Both"\nrequest figures "add 1" as it\n'
    _, _, mermaid = draw(t, text + "settle\nexpect figure leader and it ok and hide last 1\n")
    assert "autonumber" not in mermaid and "Not drawn" not in mermaid


def test_a_message_may_have_its_own_field_called_hidden(t):
    draw(t, LED + "heartbeat n1\nsettle\n")
    t.write("b.trace.jsonl", t.read(TRACE).replace('"entries":[]', '"entries":[],"hidden":7'))
    t.wavetank("render", "b.trace.jsonl").expect(0)
    assert '"hidden":7' in t.read("b.trace.jsonl") and "Not drawn" not in t.read("out/svg/a_1.svg")


def test_shrink_drops_hide_and_keeps_a_figure_as_a_section(t):
    needs_bugs(t)
    text = 'cluster 3\nbug vote_twice\nfigure "Two votes"\nhide n1 -> n2\nnote n3 "Here"\n'
    text += "timeout n1\ntimeout n2\ndeliver n1 -> n3\ndeliver n2 -> n3\n"
    outputs = []
    for source in text, text.replace("figure", "section").replace("hide n1 -> n2\n", ""):
        t.wavetank("shrink", t.write("a.scenario", source))
        (path,) = Path(t.folder).rglob("*shrunk*.scenario")
        outputs.append([x for x in path.read_text("utf-8").splitlines() if not x.startswith("#")])
    assert outputs[0] == outputs[1] and 'section "Two votes"' in outputs[0]
