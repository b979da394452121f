"""`render --summary`: what its rows say, how it is paged, and its formats."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from harness import ROOT, ROUGH, check, check_none, craft_plugin, needs_bugs
from scripted import play, save, step
from summary_claims import disagreements, pages_of, random_scenario, rows_of, sentences_of
from svg_checks import SVG, look_at, words_of

EXAMPLES = Path(ROOT, "tests/pictures/examples")
TRACE = "out/json/a.trace.jsonl"
SUMMARY = "out/summary/a.svg"
LED = "cluster 3\nelect n1\n"


def summary(t, text, *options):
    """The sentences of its rows."""
    t.scenario("a.scenario", text)
    t.wavetank("run", "-q", "a.scenario")
    t.wavetank("render", "--summary", *options, TRACE).expect(0, out=SUMMARY)
    return sentences_of(t.path(SUMMARY))


def example(name):
    return (EXAMPLES / f"{name}.scenario").read_text("utf-8")


def logs_of(t):
    """Each row of logs, as its texts."""
    rows = [row for _, sentence, row in rows_of(t.path(SUMMARY)) if not sentence]
    groups = [row.findall(SVG + "g[@data-node]") for row in rows]
    return [[" ".join(x.text for x in g.iter(SVG + "text")) for g in row] for row in groups]


def test_two_failovers_fit_one_slide(t):
    assert summary(t, example("two_failovers"), "--for", "slide") == [
        "n5 leads term 1, elected by n1 n2 n5",
        'n5 writes "add 1" to all: ok, returns 1',
        "n5 is cut off",
        'n5 writes "add 2" to no other node: not committed',
        "n4 leads term 2, elected by n2 n3 n4",
        'n4 writes "add 3" to n1 n2 n3: ok, returns 4',
        "the network heals",
        "n5 steps down: it learns of term 2",
        "n4 repairs n5: 3@1 is replaced by 3@2…4@2",
        'write "add 2" (3@1): lost',
        "n4 crashes",
        "n1 leads term 3, elected by n1 n2 n5",
        "n4 restarts",
    ]
    assert logs_of(t) == [
        ["log of n1 n2 n3 n4 1@1 2@1 3@2 4@2", "n5 1@1 2@1 3@1"],
        ["all logs 1@1 2@1 3@2 4@2 5@3"],
    ]
    assert os.listdir(t.path("out/summary")) == ["a.svg"]
    (root,) = look_at([t.path(SUMMARY)], compact=True).values()
    assert root.get("viewBox") == "0 0 528 297"


def test_a_storage_error_precedes_the_step_down_that_it_causes(t):
    error = {"do": "storage_error", "op": "write", "what": "append"}
    steps = [
        "cluster 1",
        step("n1", save(1, "n1"), role="leader", leader="n1"),
        "disk n1 error write",
        step("n1", error, role="follower", leader=""),
    ]
    play(t, steps, synchronous_writes=True, can=["storage_errors"]).expect(0)
    t.wavetank("render", "--summary", "out/json/x.trace.jsonl").expect(0)
    assert sentences_of(t.path("out/summary/x.svg"))[-2:] == [
        "a write of n1 fails in append",
        "n1 steps down: it had a storage error",
    ]


def test_the_storage_errors_of_a_library_that_retries_share_a_row(t):
    error = {"do": "storage_error", "op": "write", "what": "append"}
    steps = ["cluster 1", "tolerant", "disk n1 error write 3", step("n1", error, error, error)]
    play(t, steps, synchronous_writes=True, can=["storage_errors"]).expect(0)
    t.wavetank("render", "--summary", "out/json/x.trace.jsonl").expect(0)
    said = sentences_of(t.path("out/summary/x.svg"))
    assert [s for s in said if "append" in s] == ["a write of n1 fails in append ×3"]


STORIES = {
    "a write whose disk fails": (
        LED + 'isolate n1\ndisk n1 error write\npropose n1 "add 4"\n',
        ['write "add 4" (2@1): lost; outcome unknown (disk_failed)'],
    ),
    "a run of writes": (
        LED + 'repeat 20\npropose n1 "add 1"\nend\nsettle\n',
        ['n1 writes 20× "add 1" to n2 n3: ok, the last returns 20'],
    ),
    "a write that another leader commits": (
        LED + 'propose n1 "add 4"\ndeliver n1 -> n2\ndeliver n1 -> n3\ncrash n1\nelect n2\n',
        [
            'n1 writes "add 4" to n2 n3: not committed',
            "n1 crashes",
            'write "add 4" (2@1): the client times out',
            "n2 leads term 2, elected by n2 n3",
            'write "add 4" (2@1): committed by n2',
        ],
    ),
    "a write that a crash takes": (
        LED + 'isolate n1\nhold disk n1\npropose n1 "add 4"\ncrash n1\n',
        ["n1 crashes (unsaved data is lost)", 'write "add 4" (2@1): lost; the client times out'],
    ),
    "a write that can no longer be committed": (
        LED + 'isolate n1\npropose n1 "add 4"\nelect n2\n',
        ["n2 leads term 2, elected by n2 n3", 'write "add 4" (2@1): lost'],
    ),
    "a read that overtakes a write": (
        LED + 'propose n1 "add 4"\nread n1 "get" stale\nsettle\n',
        [
            'n1 writes "add 4" to n2 n3: not committed',
            'stale read "get" at n1: returns 0',
            'write "add 4" (2@1): ok, returns 4',
        ],
    ),
    "a refusal": (LED + 'propose n2 "add 4"\n', ['write "add 4" at n2: redirected to n1']),
    "a client with a session": (
        LED + 'request anna "add 4" to n2\nadvance 100ms\n',
        ['n1 writes "anna: add 4" to n2 n3: ok, returns 4'],
    ),
    "failed elections": (
        LED + "isolate n3\nrepeat 5\ntimeout n3\nend\n",
        ["n3 is cut off", "n3 stands in terms 2–6: 5 campaigns fail"],
    ),
    "failed pre-votes": (
        "cluster 3\noption pre_vote on\nisolate n3\nrepeat 4\ntimeout n3\nend\n",
        ["n3 wants to stand: 4 pre-votes fail"],
    ),
    "a deposed leader": (LED + "elect n2\n", ["n2 leads term 2, elected by n1 n2; n1 steps down"]),
    "a snapshot": (
        LED + 'crash n3\npropose n1 "add 1"\nconverge\nsnapshot n1\nrestart n3\nconverge\n',
        [
            "n1 takes a snapshot up to 2@1",
            "n3 restarts",
            "n3 installs a snapshot from n1 up to 2@1",
        ],
    ),
    "a change of members": (
        LED + "remove n3\nsettle\n",
        ['n1 writes "remove n3" to n2: ok; members n1 n2'],
    ),
    "a joint configuration": (
        "cluster 3\nspare n4\nelect n1\nreconfigure n1 n2 n4 by hand\nsettle\n",
        ["joint members old n1 n2 n3, new n1 n2 n4"],
    ),
    "faults of links": (
        LED
        + "cut n1 -> n2\nheal\nhold n1 -> n3\nrelease n1 -> n3\nlink n1 <-> n2 loss 20%\nheal\n",
        [
            "links are cut: n1 → n2",
            "the network heals",
            "messages n1 → n3 are held",
            "messages n1 → n3 are released",
            "messages n1 ↔ n2: loss 20%",
            "the links are normal again",
        ],
    ),
    "faults of single messages": (
        LED + "heartbeat n1\nduplicate n1 -> n2\ndelay n1 -> n3 5ms\ndrop all n1 -> n2\n",
        [
            "duplicated: AppendEntries n1 → n2",
            "delayed: AppendEntries n1 → n3",
            "dropped: 2 AppendEntries n1 → n2",
        ],
    ),
    "faults of servers": (
        LED + "disk n2 slow 5ms\ndisk n2 ok\nskew n3 +1s\nfail app n3\nmend app n3\n"
        "crash n2\nrestart n2 wiped\n",
        [
            "the disk of n2 is slow",
            "the disk of n2 is normal again",
            "the clock of n3 jumps by +1s",
            "the application of n3 fails",
            "the application of n3 is mended",
            "n2 crashes",
            "n2 restarts with an empty disk",
        ],
    ),
    "a change that fails later": (
        "cluster 3\nspare n4\nelect n1\ncrash n4\nadd n4\nadvance 2s\n",
        ['change "add n4" at n1: fails (timeout)'],
    ),
    "an entry that only a message keeps is not lost": (
        LED + 'converge\npropose n1 "add 1"\ncrash n1\nrestart n1 wiped\nsettle\nelect n2\n',
        ["the client times out", "an empty disk", "n2 leads term 2", "(2@1): committed by n2"],
    ),
    "a voter with a higher term": (
        LED + "isolate n3\nadvance 1s\ncrash n1\nheal\ntimeout n2\nsettle\n",
        ["not elected (has only its own vote; n3 has a higher term; no answer from n1)"],
    ),
    "a restart with options": (
        LED + "crash n2\nrestart n2 wiped with pre_vote on\n",
        ["n2 restarts with an empty disk and pre_vote on"],
    ),
    "three writes": (
        LED + 'propose n1 "add 1"\npropose n1 "set 7"\npropose n1 "add 2"\nsettle\n',
        ['n1 writes "add 1", "set 7", "add 2" to n2 n3: ok, the last returns 9'],
    ),
    "errors of the application in a run of writes": (
        LED
        + "".join(f'propose n1 "add {n}"{" as w" * n.isalpha()}\n' for n in "1xy2")
        + 'settle\nexpect w ok "error" or w ok\n',
        ["ok, returns 1", '"add x", "add y" to n2 n3: ok, each returns "error: ', "ok, returns 3"],
    ),
    "a failed expectation": (
        LED + 'section "Alone"\nisolate n1\npropose n1 "add 1" as a\nsettle\nexpect a ok\n',
        ["Alone", "n1 is cut off", "not committed", "Expectation failed: expected a ok", "Why it"],
    ),
}


@pytest.mark.parametrize("name", STORIES)
def test_rows_that_follow_each_other(t, name):
    text, wanted = STORIES[name]
    said = summary(t, text)
    runs = (said[i : i + len(wanted)] for i in range(len(said) - len(wanted) + 1))
    check(any(all(w in s for w, s in zip(wanted, run, strict=True)) for run in runs), said)


def test_the_evidence_of_a_violation_stands_where_it_happened(t):
    needs_bugs(t)
    said = summary(t, Path(ROOT, "scenarios/bugs/vote_twice.scenario").read_text("utf-8"))
    marked = [s.split(":")[0][:8] for s in said if s.startswith(("①", "②", "Violated", "The risk"))]
    assert marked == ["① n3 vot", "② n3 vot", "Violated", "The risk"]


@pytest.mark.slow
def test_a_long_run_continues_on_further_slides_with_every_row(t):
    on_screen = summary(t, ROUGH)
    assert len(pages_of(t.path(SUMMARY))) == 1 and sum("crashes" in s for s in on_screen) == 12
    assert summary(t, ROUGH, "--for", "slide") == on_screen
    pages = pages_of(t.path(SUMMARY))
    assert len(pages) > 3 and f"page 2 of {len(pages)}" in words_of(pages[1])
    t.wavetank("render", "--summary", "--mermaid", TRACE).expect(0, out="a.page2.mmd")
    text = "".join(page.read_text("utf-8") for page in pages_of(t.path("out/summary/a.mmd")))
    assert text.count(" crashes") == 12 and "left out" not in text
    assert text.count("deactivate") * 2 == text.count("activate")
    summary(t, LED)
    pictures = [name for name in os.listdir(t.path("out/summary")) if name.endswith(".svg")]
    assert pictures == ["a.svg"], "pages of the earlier run have stayed"


def test_the_text_formats_have_the_same_sentences(t):
    said = summary(t, example("two_failovers"))
    r = t.wavetank("render", "--summary", "--plantuml", "--mermaid", "--out", "text", TRACE)
    assert r.expect(0).out.split() == ["text/summary/a.puml", "text/summary/a.mmd"]
    for path in r.out.split():
        labels = re.findall(r" : (?:[\d.]+m?s · )?(.*)", re.sub(r"\\n|<br/>", " ", t.read(path)))
        assert [label for label in labels if label in said] == said


def test_options_choose_the_nodes_the_theme_and_a_section(t):
    text = LED + 'section "One"\ncrash n2\nsection "Two"\nrestart n2\n'
    assert "n2 crashes" in summary(t, text, "--nodes", "n3,n1", "--theme", "dark")
    svg = t.read(SUMMARY)
    assert re.findall(r'middle">(n\d)<', svg) == ["n3", "n1"] and "prefers-color" not in svg
    assert summary(t, text, "--section", "3") == ["Two", "n2 restarts"]


def test_the_medium_and_the_theme_change_no_text_format(t):
    summary(t, LED)
    for kind in (), ("--summary",):
        texts = []
        for options in (), ("--for", "slide", "--theme", "dark"):
            r = t.wavetank("render", *kind, "--plantuml", "--mermaid", *options, TRACE).expect(0)
            texts.append([t.read(path) for path in r.out.split()])
        assert len(texts[0]) == 2 and texts[0] == texts[1]


@pytest.mark.parametrize("options", [(), ("--for", "slide"), ("--for", "paper")])
def test_the_legend_explains_learners_and_removed_nodes_where_there_are_some(t, options):
    def legend(text):
        summary(t, text, *options)
        (root,) = look_at([t.path(SUMMARY)], compact=bool(options)).values()
        return " ".join(x.text or "" for x in root.iter(SVG + "text")).split("green: leader")[1]

    assert "dashes" not in legend(LED)
    both = legend("cluster 3\nlearner n4\nelect n1\nremove n3\nconverge\n")
    assert "short dashes: learner" in both and "long dashes: removed" in both
    assert both.endswith("committed")


@pytest.mark.parametrize("before", ["", 'elect n1\nhold n1 -> n3\npropose n1 "add 1"\n'])
def test_a_failed_converge_expects_what_the_report_says(t, before):
    said = summary(t, f"cluster 3\n{before}converge\n")
    report = " ".join(t.wavetank("run", "a.scenario").expect(1).out.split())
    why = re.search(r"line \d: expected .*?(?= a\.scenario)", report)[0]
    assert f"converge cannot finish: {why}" in said


def test_a_failed_converge_among_other_failures_does_not_take_their_words(t):
    t.scenario("a.scenario", "cluster 3\nexpect n1 term 4\nconverge\n")
    t.wavetank("run", "-k", "--summary", "a.scenario").expect(1)
    assert "converge cannot finish: found no leader" in sentences_of(t.path(SUMMARY))


def test_a_lifeline_changes_at_the_row_that_changes_its_membership(t):
    changes = ("add n4 learner", "promote n4", "demote n2")
    summary(t, "cluster 3\nspare n4\nelect n1\n" + "".join(f"{c}\nconverge\n" for c in changes))
    rows = {seq: sentence for seq, sentence, _ in rows_of(t.path(SUMMARY))}
    bars = re.findall(r'class="(fol[^"]*) slim" data-seq="([1-9]\d*)"', t.read(SUMMARY))
    assert {rows[int(seq)].split('"')[1]: css for css, seq in bars} == {
        "add n4 learner": "fol thin",
        "promote n4": "fol",
        "demote n2": "fol thin",
    }


def test_the_nodes_that_are_shown_get_arrows_from_a_leader_that_is_not(t):
    summary(t, LED + 'isolate n3\npropose n1 "add 1"\nsettle\n', "--nodes", "n2,n3")
    rows = {s.split()[1]: row for _, s, row in rows_of(t.path(SUMMARY)) if s}
    for verb in "leads", "writes":
        assert len(rows[verb].findall(SVG + "path")) == 2, "the line and the head of n2's arrow"


def test_a_word_that_fits_a_line_is_not_split(t):
    said = summary(t, LED + "remove n3\nremove n2\n", "--for", "paper")
    assert 'change "remove n2" at n1: refused (change_in_progress)' in said


def test_the_text_formats_mark_a_removed_node_and_explain_a_second_arrow(t):
    summary(t, 'cluster 3\nelect n2\npropose n2 "add 1"\nconverge\nremove n3\nconverge\n')
    t.wavetank("render", "--summary", "--plantuml", "--mermaid", TRACE).expect(0)
    plantuml, mermaid = t.read("out/summary/a.puml"), t.read("out/summary/a.mmd")
    assert re.search(r"rnote over n3 \S+ : removed node", plantuml) and "n3 (removed): " in mermaid
    assert " : to n1\n" in plantuml and " : to n1\n" in mermaid


def test_the_text_of_a_scenario_stays_text(t):
    hostile = "</text><b>&amp; #35; %%{x}%% " + "long" * 90
    write = f'propose n1 "{hostile}" as w\nsettle\nexpect w ok "error" or w ok\n'
    summary(t, f'{LED}section "{hostile}"\nnote "{hostile}"\n{write}')
    t.wavetank("render", "--summary", "--for", "paper", "--out", "paper", TRACE).expect(0)
    look_at([t.path(SUMMARY), t.path("paper/summary/a.svg")], compact=True)
    t.wavetank("render", "--summary", "--plantuml", "--mermaid", TRACE).expect(0)
    assert "<b>&" not in t.read("out/summary/a.puml") + t.read("out/summary/a.mmd")


def test_a_recording_and_imported_logs_have_their_leaders(t):
    t.wavetank("import", *map(str, Path(ROOT).glob("tests/logs/captured/etcd-3.6-*.log")))
    recording = os.path.join(ROOT, "docs/examples/recording.trace.jsonl")
    paths = t.wavetank("render", "--summary", "out/imported.trace.jsonl", recording).expect(0).out
    look_at([t.path(path) for path in paths.split()], compact=True)
    assert [" leads term " in words_of(t.path(path)) for path in paths.split()] == [True, True]


@pytest.mark.parametrize(
    ("log", "wanted"),
    [
        ("kraft-4.4-s3", "0 leads term 1, 2 leads term 2, 0 leads term 4, 1 leads term 5"),
        ("hashicorp-consul-1.7-s3", "con1 leads, con3 leads term 4, con1 leads, con2 leads"),
    ],
)
def test_a_leader_whose_log_is_missing_has_one_row(t, log, wanted):
    t.wavetank("import", f"{ROOT}/tests/logs/captured/{log}.log")
    t.wavetank("render", "--summary", "out/imported.trace.jsonl").expect(0)
    said = sentences_of(t.path("out/summary/imported.svg"))
    assert ", ".join(s for s in said if " leads" in s) == wanted


def check_random_runs(t, seeds):
    names = [t.write(f"r{seed}.scenario", random_scenario(seed)) for seed in seeds]
    t.wavetank("run", "-q", "--jobs", "1", "--summary", "--for", "slide", *names).expect(0)
    look_at(Path(t.path("out/summary")).iterdir(), compact=True)
    checked = set()
    for seed in seeds:
        paths = t.path(f"out/json/r{seed}.trace.jsonl"), t.path(f"out/summary/r{seed}.svg")
        wrong, claims = disagreements(*paths)
        check_none(wrong)
        checked |= claims
    return checked


def test_the_rows_of_a_few_random_runs_agree_with_their_traces(t):
    assert {"leader", "fault", "copies"} <= check_random_runs(t, range(3))


@pytest.mark.slow
@pytest.mark.long
def test_so_do_those_of_three_to_nine_nodes(t):
    checked = check_random_runs(t, range(3, 31))
    assert {"lost", "repair", "catch-up", "campaigns", "snapshot", "read", "cuts"} <= checked


@pytest.mark.slow
@pytest.mark.long
def test_nine_in_ten_runs_of_the_catalogue_fit_one_slide(t):
    needs_bugs(t)
    t.wavetank("run", "-q", "--summary", "--for", "slide", os.path.join(ROOT, "scenarios")).expect(
        0
    )
    pages = list(Path(t.path("out/summary")).rglob("*.svg"))
    roots = look_at(pages, compact=True)
    assert {root.get("viewBox") for root in roots.values()} == {"0 0 528 297"}
    runs = sum(".page" not in page.name for page in pages)
    assert runs > 300 and sum(".page2." in page.name for page in pages) <= runs / 10


@pytest.mark.slow
@pytest.mark.long
def test_other_programs_convert_it(t):
    if not all(map(shutil.which, ("java", "plantuml", "rsvg-convert"))):
        pytest.skip("PlantUML or rsvg-convert is not installed")
    said = summary(t, example("two_failovers"))
    r = t.wavetank("render", "--summary", "--png", "--plantuml-svg", TRACE).expect(0)
    assert r.out.split() == ["out/summary/a.png", "out/summary/a.puml.svg"]
    assert said[0] in words_of(t.path("out/summary/a.puml.svg"))
    assert sentences_of(t.path(SUMMARY)) == said


@pytest.mark.slow
def test_mermaid_reads_it(t):
    library = Path(ROOT, "build-mermaid/package/dist/mermaid.esm.min.mjs")
    if not library.exists() or not shutil.which("node"):
        pytest.skip("no Mermaid: tools/test --mermaid fetches it")
    names = [t.scenario(f"s{i}.scenario", text) for i, (text, _) in enumerate(STORIES.values())]
    t.wavetank("run", "-q", "--summary", "--mermaid", *names, t.scenario("long.scenario", ROUGH))
    files = list(Path(t.path("out/summary")).iterdir())
    command = ["node", f"{ROOT}/tests/mermaid/read.mjs", library, *files]
    read = subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines()
    assert len(read) > len(STORIES) and [line for line in read if '"error"' in line] == []


def test_a_hosted_library_gets_the_same_rows(t):
    t.scenario("a.scenario", example("two_failovers"))
    t.wavetank("run", "--engine", craft_plugin(), "--summary", "a.scenario").expect(0)
    said = "\n".join(sentences_of(t.path(SUMMARY)))
    assert said.count(" leads term ") == 3 and "steps down: it hears no majority" in said
    assert re.search(r'"add 1" to .*: ok(?s:.*)"add 3" to .*: ok(?s:.*)"add 2" \(3@1\): lost', said)


def test_a_hosted_leader_that_is_removed_says_why_it_steps_down(t):
    t.scenario("a.scenario", LED + "converge\nremove n1\nadvance 1s\n")
    t.wavetank("run", "--engine", craft_plugin(), "--summary", "a.scenario").expect(0)
    assert "n1 steps down: it is no voter any more" in sentences_of(t.path(SUMMARY))


def test_several_nodes_refuse_to_start(t):
    old = Path(ROOT, "tests/compat/frozen/a45fecb/traces/damaged_records.trace.jsonl")
    path = t.wavetank("render", "--summary", str(old)).expect(0).out.strip()
    assert "n2 n3 refuse to start" in sentences_of(t.path(path))


def test_a_generated_page_begins_with_it(t):
    t.scenario("s/one.scenario", LED)
    t.scenario("s/two.scenario", LED + 'section "More"\ncrash n1\n')
    t.wavetank("docs", "-q", "s").expect(0)
    images = {
        page.stem: re.findall(r"image:: .*?(summary|logs|svg)/", page.read_text("utf-8"))
        for page in Path(t.path("out/rst")).rglob("*.rst")
    }
    assert images["one"] == ["summary", "logs", "svg"]
    assert images["two"] == ["summary", "logs", "svg", "svg"]


def test_a_write_is_not_lost_while_the_newest_leader_has_it(t):
    """n1 wins without the committed 2@2, so it can still commit its own 2@1."""
    needs_bugs(t)
    steps = 'elect n1\npropose n1 "add 1"\npropose n1 "add 2"\ndrop all\n'
    steps += "timeout n2\nsettle until n2 leader\nsettle only n2 n3\ndrop all\n"
    steps += "timeout n1\nsettle\n"
    assert '2 writes "add 1", "add 2" (2@1…3@1): lost' in summary(t, "cluster 3\n" + steps)
    rows = summary(t, "cluster 3\nbug vote_by_length\n" + steps)
    assert "Violated: Leader Completeness" in rows and not any(x.endswith(": lost") for x in rows)


def test_no_sign_says_that_a_node_has_discarded_what_its_log_still_has(t):
    text = 'cluster 3\nelect n1\nisolate n1\npropose n1 "add 1"\ncrash n1\nelect n2\nconverge\n'
    text += 'expect n1 log "1@1 2@1"'
    t.wavetank("run", "--summary", t.scenario("a.scenario", text)).expect(0)
    picture = t.read("out/summary/a.svg")
    assert "red rim: lost" in picture and "discarded" not in picture
