"""What an author can remove from a diagram besides messages, and what Wavetank does not add."""

import json
import re
from pathlib import Path
from xml.etree import ElementTree

import pytest
import real_parsers
from figure_checks import Run, plain_text
from harness import ROOT, check_none, needs_bugs
from label_geometry import read_arrow, rectangle, runs_through
from run_judges import judge, rules_of
from svg_checks import SVG, look_at

TRACE = "out/json/a.trace.jsonl"
WRITE = """cluster 3
option latency 30ms
preset elected n1
figure "A write"
{}
  propose n1 "add 1" as w
  await w ok within 1s
  advance 300ms
  crash n3
"""
PARTS = {
    "logs": r"log \(terms\)|underlined|log \(?1@1|logs: 1@1|committed",
    "time": r"(?<!every 50)\bms\b",
    "appends": r"appends",
    "commits": r"commits \d",
}


def draw(t, scenario, *options, code=0, section=1):
    """What a reader sees in each of the four formats."""
    t.wavetank("run", "-q", t.write("a.scenario", scenario)).expect(code)
    formats = "--svg", "--plantuml", "--mermaid", "--text"
    text = t.wavetank("render", "-q", "--section", str(section), *formats, *options, TRACE).out
    files = {"svg": "svg", "plantuml": "puml", "mermaid": "mmd"}
    seen = {x: plain_text(Path(t.path(f"out/{x}/a_{section}.{y}"))) for x, y in files.items()}
    look_at(sorted(map(str, Path(t.path("out/svg")).glob("*.svg"))), compact="--for" in options)
    return {**seen, "text": " ".join(re.sub("[│┃░]", "", text).split())}


def parts_in(words):
    words = re.sub(r"every 50 ms", "", words)
    return {part for part, pattern in PARTS.items() if re.search(pattern, words)}


@pytest.mark.parametrize("hidden", ["", *PARTS, "logs time", "commits time appends logs"])
def test_hide_removes_these_parts_and_no_others(t, hidden):
    scenario = WRITE.format(f"hide {hidden}" * bool(hidden))
    for name, words in draw(t, scenario).items():
        assert parts_in(words) == set(PARTS) - set(hidden.split()), name
    for name, words in draw(t, scenario, "--all").items():
        assert parts_in(words) == set(PARTS), name


def test_hide_does_not_change_the_run_and_ends_with_its_section(t):
    later = 'figure "Later"\nrestart n3\npropose n1 "add 2"\nadvance 200ms\n'
    digests = []
    for line in "", "hide logs time appends commits":
        for name, words in draw(t, WRITE.format(line) + later, section=2).items():
            assert parts_in(words) == set(PARTS), name
        digests.append(json.loads(t.lines(TRACE)[-1])["digest"])
    assert digests[0] == digests[1]
    t.wavetank("replay", TRACE).expect(0)


def test_appends_and_commits_are_hidden_from_their_line_on(t):
    write = 'propose n1 "add 1"\nsettle\n'
    scenario = f'cluster 3\npreset elected n1\nfigure "Two"\n{write}hide appends commits\n{write}'
    for name, words in draw(t, scenario).items():
        assert "appends 2@1" in words and "commits 2" in words, name
        assert "appends 3@1" not in words and "commits 3" not in words, name


def test_removed_entries_stay(t):
    scenario = (
        'cluster 3\npreset log n1 n2 "1@1 2@2"\npreset log n3 "1@1 2@1 3@1"\n'
        'figure "A repair"\nhide logs appends commits\nelect n1\n'
    )
    for name, words in draw(t, scenario).items():
        assert re.search("removes 2@1…3@1|2@1 3@1 removed", words) and "appends" not in words, name


def test_the_evidence_of_a_violation_stays(t):
    needs_bugs(t)
    scenario = (
        'cluster 4\nbug half_is_quorum\npreset elected n1\nfigure "Too early"\n'
        'hide logs appends commits\nisolate n1 n2\npropose n1 "add 1"\nsettle\nelect n3\n'
    )
    for name, words in draw(t, scenario, code=1).items():
        assert "appends 2@1" in words and "commits 2" in words, name
        assert "logs" in parts_in(words), name


@pytest.mark.parametrize(
    ("cluster", "line", "said"),
    [
        ("time n2 n3", "hide time", "'hide' leaves out messages, not nodes"),
        ("3\nsite commits n1", "hide commits", "'hide' leaves out messages, not nodes"),
        ("3", "hide log", "did you mean 'logs'?"),
        ("3", "hide logs comits", "did you mean 'commits'?"),
        ("3", "hide logs AppendEntries", "messages need a 'hide' line of their own"),
        ("3\nsite west n1", 'propose n1 "add 1" at west', 'load NAME "command" every DURATION at'),
        ("3", 'note alice "Who?"', "there is no node 'alice'"),
    ],
)
def test_a_mistake_gets_its_hint(t, cluster, line, said):
    t.wavetank("run", t.write("a.scenario", f"cluster {cluster}\n{line}\n")).expect(2, err=said)


def test_a_node_with_the_name_of_a_part_keeps_its_meaning(t):
    seen = draw(t, 'cluster time commits n3\nfigure "A"\nhide time <-> commits\nelect time\n')
    assert "Not drawn: 1 RequestVote" in seen["text"] and "235 ms" in seen["text"]


def test_neighbors_that_do_the_same_share_a_note(t):
    scenario = 'cluster 4\noption latency 1ms..9ms\npreset elected n2\nfigure "A"\n'
    text = draw(t, scenario + 'propose n2 "add 1"\nsettle\n')["text"]
    assert "n1 n3 n4: appends 2@1" in text
    for path in "out/mermaid/a_1.mmd", "out/plantuml/a_1.puml":
        places = re.findall(r"note over ([n\d, ]+?) (?:#\w+ )?: appends", t.read(path))
        assert places == ["n2", "n1", "n3, n4"], path


@pytest.mark.parametrize(
    ("lines", "place"),
    [
        ('note client "Here."\npropose n1 "add 1"', "client_1"),
        ('note client "Here."', "client_1"),
        ('note ann "Here."\npropose n1 "add 1"\nrequest ann "add 1"', "client_1"),
        ('note web n2 "Here."\nload web "add 1" every 1s\nadvance 20ms', "load_1, n2"),
    ],
)
def test_a_note_stands_at_a_client(t, lines, place):
    seen = draw(t, f'cluster 3\npreset elected n1\nfigure "A"\n{lines}\nsettle\n')
    assert f"note over {place} : Here." in t.read("out/mermaid/a_1.mmd")
    assert all("Here." in words for words in seen.values())
    assert " ".join(lines.split('"')[0].split()[1:]) + ": Here." in seen["text"]


def test_a_note_names_a_client_that_has_no_lifeline(t):
    seen = draw(t, 'cluster 3\nnote client "Here."\n')
    assert all("client: Here." in words for words in seen.values())


FOLLOWER_READ = """cluster F L P
tolerant
preset elected L
figure "A read at a follower"
  read F "get" as r
  deliver F -> L
  note L "readIndex = commitIndex"
  settle until sent L -> F ReadIndexReply
  note L "A quorum has answered: still the leader."
  note "A long remark, which is for no node in particular, and reaches over all their lifelines."
  hold L -> P
  settle
"""


@pytest.mark.parametrize("options", [[], ["--for", "paper"]])
def test_no_note_covers_an_arrow(t, options):
    draw(t, FOLLOWER_READ, *options)
    root = ElementTree.parse(t.path("out/svg/a_1.svg")).getroot()
    notes = [rectangle(x) for x in root.iter(SVG + "rect") if x.get("class") == "note"]
    parts = [x for g in root.findall(SVG + "g[@data-from]") for x in read_arrow(g).parts]
    assert len(notes) == 3 and len(parts) > 7
    check_none((part, note) for part in parts for note in notes if runs_through(part, note))


def test_a_label_has_no_raw_fields(t):
    for words in draw(t, FOLLOWER_READ).values():
        assert "read index 1" in words and not re.search("ticket|ok yes", words)


def test_only_a_cut_that_the_figure_shows_orders_its_columns(t):
    scenario = 'cluster 3\npreset elected n1\nprepare "Cut"\nisolate n2\nheal\nfigure "Whole"\n'
    scenario += 'heartbeat n1\nfigure "Cut"\nisolate n2\nfigure "Still cut"\nheartbeat n1\n'
    for section, order in (2, "n1 n2 n3"), (3, "n1 n3 n2"), (4, "n1 n3 n2"):
        draw(t, scenario, section=section)
        text = t.read(f"out/mermaid/a_{section}.mmd")
        assert " ".join(re.findall(r"participant (n\d)", text)) == order


def test_times_need_a_clock_that_runs(t):
    scenario = 'cluster 3\nfigure "A"\nelect n1\ncrash n2\n'
    assert "at 235 ms" not in draw(t, scenario)["plantuml"]
    assert "at 235 ms" in draw(t, scenario + "advance 1ms\n")["plantuml"]


def test_an_answer_says_how_long_it_took(t):
    assert all(re.search(r"after 6\d ms", x) for x in draw(t, WRITE.format("")).values())


def test_a_picture_says_where_messages_ignore_their_distance(t):
    scenario = "cluster 3\nsite a n1\nsite b n2 n3\noption a <-> b latency 35ms\n"
    for words in draw(t, scenario + "elect n1\nadvance 200ms\n").values():
        assert re.search("(?s)messages take no time.*from here on, messages take the time", words)
    assert "take no time" not in draw(t, scenario + "await leader within 5s\n")["svg"]


def test_a_failing_figure_has_no_numbers_of_lines(t):
    scenario = 'cluster 3\npreset elected n1\nfigure "A"\nisolate n3\nheal\nexpect n3 leader\n'
    for words in draw(t, scenario, code=1).values():
        assert "lasted until" in words and not re.search(r"line \d", words)


def test_the_number_of_a_fact_has_words(t):
    needs_bugs(t)
    scenario = "cluster 3\nbug vote_not_durable\ntimeout n1\ntimeout n2\ndeliver n1 -> n3\n"
    seen = draw(t, scenario + "crash n3\nrestart n3\ndeliver n2 -> n3\n", code=1)
    assert all("② grants its vote to n2" in seen[x] for x in ("plantuml", "mermaid", "text"))


def test_the_number_of_a_sent_message_stands_before_that_message(t):
    needs_bugs(t)
    t.wavetank("run", "-q", str(Path(ROOT, "scenarios/bugs/snapshot_ack_early.scenario")))
    (trace,) = Path(t.path("out/json")).rglob("*.trace.jsonl")
    text = t.wavetank("render", "--text", "--width", "160", str(trace)).expect(0).out
    assert re.search(r"n3: snapshot 3@1 arrived, ① sends to n1: has \d+ bytes, done", text), text


def test_a_fact_without_an_event_is_not_earlier(t):
    needs_bugs(t)
    scenario = "cluster 3\nbug vote_twice\ntimeout n1\ntimeout n2\nsettle\n"
    t.wavetank("run", "-q", t.write("a.scenario", scenario)).expect(1)
    trace, removed = re.subn(r'"one_seq":\d+,', "", t.read(TRACE))
    text = t.wavetank("render", "--text", t.write("b.trace.jsonl", trace)).expect(0).out
    assert removed and "\n  ① " in text and "(earlier)" not in text, text


# ---- the user's words ----


@pytest.mark.parametrize("options", [[], ["--for", "paper"], ["--for", "slide"]])
def test_long_words_of_the_user_are_whole_or_counted(t, options):
    long = "Лидер ждёт подтверждения от последователя. " * 9
    name = "a-node-with-a-name-that-is-much-too-wide-for-its-column"
    scenario = f'cluster n1 n2 n3 n4 {name}\napp kv\npreset elected n1\nfigure "{long}ONE"\n'
    scenario += f'note n1 "{long}TWO"\nnote "{long}THREE"\npropose n1 "put k {"v-" * 300}"\n'
    draw(t, scenario, *options)
    pages = " ".join(plain_text(x) for x in Path(t.path("out/svg")).glob("*.svg"))
    for words in pages, *list(draw(t, scenario).values())[1:]:
        assert all(x in words for x in ("ONE", "TWO", "THREE", "more characters)"))
        assert name in words.replace("- ", "-")


def test_a_note_that_may_not_fit_a_page_gets_a_warning(t):
    for words, is_warned in ("word " * 400, False), ("word " * 401, True), ("a\\n" * 70, True):
        r = t.wavetank("run", t.write("a.scenario", f'cluster 1\nnote "{words}"\n')).expect(0)
        assert ("may not show all of so long a note" in r.err) == is_warned


def regions(n, name="us-region-{}"):
    names = [name.format(i) for i in range(1, n + 1)]
    lines = [f"cluster {n}", *(f"site {x} n{i}" for i, x in enumerate(names, 1))]
    lines += [
        f"option {a} <-> {b} latency {1000 + 64 * i + k}us"
        for i, a in enumerate(names)
        for k, b in enumerate(names[:i])
    ]
    return "\n".join(lines) + '\nfigure "An election"\nelect n1\n'


@pytest.mark.parametrize("n", [5, 7])
def test_sites_have_different_labels_and_all_distances_are_shown_or_counted(t, n):
    for words in draw(t, regions(n), "--for", "paper").values():
        left_out = re.search(r"(\d+) more distances? not shown", words)
        assert words.count("↔") + int(left_out[1] if left_out else 0) == n * (n - 1) // 2
    root = ElementTree.parse(t.path("out/svg/a_1.svg")).getroot()
    sites = [g.iter(SVG + "text") for g in root.findall(SVG + "g[@class='site']")]
    assert ["".join(x.text for x in g) for g in sites] == [f"us-region-{i + 1}" for i in range(n)]
    t.wavetank("render", "--timeline", "--for", "paper", TRACE).expect(0)
    labels = re.findall(r">(\d\. [^<]*…)<", t.read("out/timeline/a.svg"))
    assert len(set(labels)) == n


@pytest.mark.slow
def test_many_distances_fit_mermaid(t):
    t.wavetank("run", "-q", "--mermaid", t.write("a.scenario", regions(64, "zone{}x"))).expect(0)
    assert len(t.read("out/mermaid/a_1.mmd")) <= 45000


@pytest.mark.slow
def test_the_title_counts_for_the_height_of_a_page_of_plantuml(t):
    if real_parsers.missing_plantuml():
        pytest.skip(real_parsers.missing_plantuml())
    scenario = regions(16) + 'repeat 3\ncrash n2\npropose n1 "add 1"\nsettle\nrestart n2\nend\n'
    t.wavetank("run", "-q", "--plantuml-svg", t.write("a.scenario", scenario)).expect(0)
    pages = [ElementTree.parse(x).getroot() for x in Path(t.path("out/plantuml")).glob("*.svg")]
    assert len(pages) > 1 and max(float(x.get("viewBox").split()[3]) for x in pages) <= 4096


# ---- runs in which a judge has found a false diagram ----

FOUND = {
    "two outages meet": 'cluster 3\nseed 2\npreset elected n1\nload app "add 1" every 20ms\n'
    "link all <-> all loss 30% latency 20ms..60ms\nadvance 3s\n",
    "a handover": "cluster e1 e2 e3 w1 w2\nseed 2\nsite east e1 e2 e3\nsite west w1 w2\n"
    "option east <-> west latency 10ms\noption latency 200us..500us\n"
    "option disk_latency 4ms..6ms\noption heartbeat 100ms\noption election_timeout 1s..2s\n"
    'elect e1\nload "add 1" every 100ms\nadvance 300ms\nsection "The handover"\n'
    "transfer e1 -> w1\nadvance 400ms\n",
}


@pytest.mark.slow
@pytest.mark.parametrize("name", FOUND)
def test_its_diagrams_are_true_now(t, name):
    wrong, checked = judge(t, FOUND[name], {}, "out")
    assert checked["arrowheads"] and not wrong
    if not real_parsers.missing_plantuml():
        assert not real_parsers.plantuml_errors(list(Path(t.path("out/plantuml")).iterdir()))


def test_two_requests_that_arrive_together_are_both_drawn_or_counted(t):
    scenario = "cluster 3\nsite east n1 n2\nsite west n3\noption east <-> west latency 20ms\n"
    scenario += 'preset elected n1\nload web "add 1" every 40ms at n1\nadvance 400ms\n'
    scenario += "crash all\nrestart all wiped\nadvance 150ms\n"
    text = draw(t, scenario, code=1)["text"]
    assert "in flight" not in text
    end = text[text.rindex("redirect to n1") :]
    assert end.count("add 1") == end.count("refused no_leader_yet") == 1
    assert "web: 2 more writes, 725 ms to 805 ms" in end


@pytest.mark.slow
def test_the_judges_notice_false_diagrams(t):
    def broken(text):
        rules = rules_of(Run(t.path("out")), text, {})
        return {rule for rule, said, true in rules if said != true}

    draw(t, 'cluster 3\nfigure "A"\nelect n1\ntransfer n1 -> n2\nsettle\n')
    text = t.wavetank("render", "--text", TRACE).out
    assert not broken(text)
    assert broken(text.replace("●────────>│────────>│", "●────────>│         │", 1)) == {
        "arrowheads",
        "all messages",
        "order in text",
    }
    assert "arrowheads" in broken(text.replace("│<╌╌╌╌╌╌╌╌●         │", "│         │<╌╌╌╌╌╌╌╌●", 1))
    assert broken(text.replace("┃<╌╌╌╌╌╌╌╌●         │", "┃<╌╌╌╌╌╌╌╌●         ┃")) == {
        "two leaders as text",
        "order in text",
    }
    svg = t.read("out/svg/a_1.svg")
    t.write("out/svg/a_1.svg", re.sub(r'(class="lead"[^>]*V)[\d.]+', r"\g<1>9999", svg))
    assert broken(text) == {"two leaders"}
    t.write("bad.puml", "@startuml\na -> b\nactivate a\ndeactivate a\nactivate a\n@enduml\n")
    if not real_parsers.missing_plantuml():
        assert real_parsers.plantuml_errors([t.path("bad.puml")])


def test_a_message_of_a_node_to_itself_is_not_distant(t):
    """The built-in Raft sends none, so the trace is edited."""
    scenario = "cluster 2\noption n1 n2 <-> n1 n2 latency 35ms\ntimeout n1\ndeliver n1 -> n2\n"
    t.wavetank("run", "-q", t.write("a.scenario", scenario)).expect(0)
    t.wavetank("render", "--text", TRACE).expect(0, out="take no time")
    header, *events = map(json.loads, t.lines(TRACE))
    events = events[: [e.get("kind") for e in events].index("deliver") + 1]
    text = "".join(json.dumps(e) + "\n" for e in events).replace('"n2"', '"n1"')
    path = t.write("own.trace.jsonl", f"{json.dumps(header)}\n{text}")
    shown = t.wavetank("render", "--text", path).out
    assert "RequestVote" in shown and "take no time" not in shown
