"""A diagram shows the evidence of a failure, in all three formats."""

import json
import re
from pathlib import Path

import pytest
from harness import ROOT, check, needs_bugs
from hosted_library import built_engine
from partition_geometry import Sheet
from svg_checks import look_at, pictures, words_of

FORMATS = ("--svg", "--plantuml", "--mermaid")


def texts_of(t, name):
    """The words of the picture, of PlantUML and of Mermaid, with line breaks as blanks."""
    look_at(list(pictures(t.path("out/svg"))))
    texts = [words_of(t.path(f"out/svg/{name}.svg"))]
    for path in f"out/plantuml/{name}.puml", f"out/mermaid/{name}.mmd":
        texts.append(re.sub(r"(\\n|<br/>|<color:#\w+>| )+", " ", t.read(path)))
    return texts


def draw(t, script, *options, code=0, section=1):
    t.write("a.scenario", script.replace("; ", "\n") + "\n")
    t.wavetank("run", "-q", *FORMATS, *options, "a.scenario").expect(code)
    return texts_of(t, f"a_{section}")


def all_say(texts, *parts):
    for text in texts:
        for part in parts:
            check(part in text, f"no {part!r} in\n{text}")


def found(name, scenario):
    return Path(ROOT, "sim/engines", name, "found", scenario + ".scenario").read_text("utf-8")


def draw_finding(t, name, path, scenario, *options, code=0):
    t.write("a.scenario", found(name, scenario))
    t.wavetank(
        "run", "-q", *FORMATS, *options, "--engine", built_engine(name, path), "a.scenario"
    ).expect(code)


def test_a_range_of_entries_has_no_gap(t):
    script = "cluster 2; preset elected n1; " + 'propose n1 "add 1"; ' * 3
    all_say(draw(t, script + "settle"), "AppendEntries ×3 T1 +2@1…4@1", "ok ×3 match 2–4")
    all_say(draw(t, script + "drop #8; settle"), "AppendEntries ×2 T1 +2@1, +4@1")


def test_an_entry_that_is_not_on_disk_looks_different(t):
    needs_bugs(t)
    script = "cluster 2; timeout n1; hold disk n1; settle"
    _, plantuml, mermaid = texts = draw(
        t, script, "--logs", "--bug", "leader_counts_unwritten", code=1
    )
    all_say(texts, "not on disk", "The risk If a node without the no-op 1@1 can win")
    check(
        "log of n1: 1@1* log of n2: (1@1)" in mermaid and "with *: not on disk" in mermaid, mermaid
    )
    check("**1@1**__*" in plantuml, plantuml)
    for name in "svg/a_1", "logs/a":
        boxes = re.findall(r'<rect class="e t1( mem)?', t.read(f"out/{name}.svg"))
        check(boxes == [" mem", ""], f"{name}: {boxes}")


def test_so_does_one_that_replaces_an_entry_on_disk(t):
    logs = 'preset log n1 "1@1 2@2"; preset log n2 "1@1 2@1"; preset log n3 "1@1"'
    script = f'cluster 3; {logs}; section "a"; timeout n1; settle until n1 leader; '
    script += "hold disk n2; settle; "
    check(
        "n2: 1@1 2@2* 3@3*" in draw(t, script + "heartbeat n1; settle")[2],
        t.read("out/mermaid/a_1.mmd"),
    )
    check("*" not in draw(t, script + "release disk n2")[2], t.read("out/mermaid/a_1.mmd"))


def test_a_crash_says_what_it_loses(t):
    start = "cluster 3; preset elected n1; hold disk n2; "
    for script, lost in (
        ('propose n1 "add 1"; propose n1 "add 2"; settle', "loses 2@1…3@1 (not on disk)"),
        ("timeout n3; settle until n2 term 2", "loses T2, its vote (not on disk)"),
    ):
        all_say(draw(t, f"{start}{script}; crash n2"), lost)
    check(
        not any("loses" in text for text in draw(t, f"tolerant; {start}crash n2")),
        "a loss is invented",
    )


def test_entries_with_different_commands_differ(t):
    """The same server leads term 1 twice, because its disk is wiped."""
    header = {"format": "wavetank-trace/1", "nodes": ["a", "b"], "engine": "mine 1.2"}
    events = [
        {
            "kind": "append",
            "node": node,
            "index": 1,
            "entries": ["1@1 noop", f'2@1 command "{command}"'],
        }
        for node, command in (("a", "add 1"), ("b", "add 2"))
    ]
    lines = [header, *({"seq": i + 1, "at_us": i, **e} for i, e in enumerate(events))]
    t.write("a.trace.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
    t.wavetank("render", "-q", *FORMATS, "--logs", "--timeline", "a.trace.jsonl").expect(0)
    all_say(
        texts_of(t, "a_1"),
        "appends 1@1…2@1b",
        '2@1a is command "add 1" · 2@1b is command "add 2"',
        "mine 1.2",
    )
    all_say([words_of(t.path("out/logs/a.svg"))], "T1a", "T1b", "mine 1.2")
    all_say([words_of(t.path("out/timeline/a.svg"))], "mine 1.2")
    for medium in "slide", "paper":
        t.wavetank("render", "-q", "--for", medium, "a.trace.jsonl").expect(0)
        all_say([words_of(t.path("out/svg/a_1.svg"))], "1 1a", "1 1b", "mine 1.2")


def test_so_they_do_in_the_term_that_etcd_leads_twice(t):
    draw_finding(t, "etcd", "etcd", "led_twice")
    library = json.loads(t.lines("out/json/a.trace.jsonl")[0])["engine"]
    texts = texts_of(t, "a_3")
    check(re.fullmatch(r"etcd [\d.]+", library), library)
    all_say(texts, library, '2@1a is command "add 1"', '2@1 is "add 2" on n1 and "add 1" on n5')
    check("n1: 1@1 2@1b log of n5: 1@1 2@1a" in texts[2], texts[2])


def test_a_panic_is_one_band_with_its_message(t):
    draw_finding(t, "tikv", "rust/release/tikv", "sole_voter_with_pending_write", code=1)
    for text in texts_of(t, "a_1"):
        check(text.count("ended with code") == 1 and "Why it waits" not in text, text)
        check("The engine failed on n2" in text and "assertion" in text, text)


def test_a_snapshot_that_is_sent_again_and_again_is_one_loop(t):
    draw_finding(t, "hashicorp", "hashicorp", "snapshot_sent_again_and_again")
    _, plantuml, mermaid = texts_of(t, "a_3")
    for text in plantuml, mermaid:
        check(re.search(r"loop .*\d\d more × AppendEntries \+ InstallSnapshot", text), text)
        check(text.count(": InstallSnapshot 2@1") <= 3 and "newpage" not in text, text)


@pytest.mark.slow
@pytest.mark.long
def test_a_minute_of_retries_is_one_page_of_plantuml(t):
    needs_bugs(t)
    script = (
        "cluster 3; preset elected n1; transfer n1 -> n3; isolate n3; "
        'request anna "add 1" as write; await write ok within 1min'
    )
    texts = draw(t, script, "--bug", "transfer_never_ends", code=1)
    labels = {
        re.search(r"\d+ more elections.*?; includes \d+ heartbeats", text.replace("#59;", ";"))[0]
        for text in texts
    }
    check(len(labels) == 1 and texts[1].count("\n") < 100 and "newpage" not in texts[1], texts[1])


def test_a_transfer_is_not_folded_into_the_writes_around_it(t):
    writes = 'propose n1 "add 1"; ' * 4
    texts = draw(t, f"cluster 3; preset elected n1; {writes}transfer n1 -> n2; settle")
    all_say(texts, "client asks ×4: add 1", "client asks: transfer n1 -> n2")


def test_a_loop_of_the_script_counts_what_timers_do_in_it(t):
    script = "cluster 2; crash n2; repeat 12; advance 300ms; end"
    texts = draw(t, script)
    timers = t.read("out/json/a.trace.jsonl").count('"timer":"election"')
    included = int(re.search(r"includes (\d+) elections", texts[0])[1])
    check(included + texts[0].count("election timeout") == timers, texts[0])


def test_names_hold_in_later_sections(t):
    script = 'cluster 3; section "a"; elect n2; let old = leader; section "b"; crash old'
    all_say(draw(t, script, section=2), "old = n2")
    t.wavetank("render", "-q", "--for", "slide", "out/json").expect(0)
    slides = " ".join(map(words_of, pictures(t.path("out/svg"))))
    all_say([slides], "let old = leader (n2)", "old = n2")


def test_links_that_a_folded_loop_leaves_cut_stay_cut(t):
    script = "cluster 5; elect n1; for n in n2 n3 n4 n5; cut n1 -> $n; end; heartbeat n1; settle"
    _, plantuml, _ = draw(t, script)
    check("loop" in plantuml and "cut [n1 → n2 n3 n4 n5]" in plantuml, plantuml)


def test_a_slide_draws_every_cut(t):
    t.wavetank(
        "run", "-q", "--for", "slide", f"{ROOT}/scenarios/partitions/two_against_two.scenario"
    ).expect(0)
    path = t.path("out/svg/partitions/two_against_two_4-2.svg")
    look_at([path], compact=True)
    sheet = Sheet.read(Path(path))
    cuts = {("n1", "n3"), ("n2", "n3"), ("n2", "n4")}
    assert sheet.cut_links(sheet.end()) == cuts | {(b, a) for a, b in cuts}


def test_an_attempt_that_only_opens_a_session_says_so(t):
    texts = draw(t, 'cluster 2; preset elected n1; request c "add 1"; advance 40ms')
    t.wavetank("render", "-q", *FORMATS, "out/json").expect(0)
    for text in texts + texts_of(t, "a_1"):
        check(text.count("client asks") == 2 and text.count("first opens a session") == 1, text)


def test_a_retry_stands_below_the_answer_that_caused_it(t):
    script = 'cluster 3; preset elected n1; crash n1; request c "add 1" to n2 as w; advance 1ms'
    script += "; expect w pending"
    for text in draw(t, script):
        check(0 < text.find("told: not_leader") < text.find("told: timeout"), text)


def test_a_failure_names_its_request_if_a_later_one_could_be_meant(t):
    script = 'cluster 2; preset elected n1; propose n1 "add 1" as one; propose n1 "add 2"; crash n1'
    for text in draw(t, script):
        check("for one: add 1" in text and "for add 2" not in text, text)


def test_two_answers_are_no_range(t):
    script = 'cluster 2; preset elected n1; propose n1 "add 1"; propose n1 "add 2"; settle'
    all_say(draw(t, script), "client told ×2: 1, 3")


def test_a_heartbeat_reply_without_an_index_claims_none(t):
    script = "cluster 2; preset elected n1; inject n2 -> n1 AppendEntriesReply ok yes; settle"
    for text in draw(t, script):
        check("ok T1" in text and "match 0" not in text, text)


def test_the_label_of_a_loop_in_mermaid_is_broken_between_its_clauses(t):
    draw(t, "cluster 3; preset elected n1; isolate n3; advance 2s")
    labels = re.findall(r"^ *loop (.*)", t.read("out/mermaid/a_1.mmd"), re.M)
    lines = [label.split("<br/>") for label in labels]
    check(any(x[1:] for x in lines) and all(y[-1] in ",;:" for x in lines for y in x[:-1]), labels)


def test_a_fold_does_not_lift_a_later_line_of_the_script(t):
    script = "cluster 3; preset elected n1; advance 100ms; crash n1; advance 2s"
    picture = draw(t, script)[0]
    check(0 < picture.find("crash n1") < picture.find("advance 2s"), picture)


def test_run_takes_a_theme(t):
    for theme, light, dark in ("light", True, False), ("dark", False, True), ("auto", True, True):
        draw(t, "cluster 1", "--theme", theme)
        picture = t.read("out/svg/a_1.svg")
        check((".bg{fill:#fff}" in picture, ".bg{fill:#0d1117}" in picture) == (light, dark), theme)
    t.wavetank("run", "--png", "--theme", "pink", "a.scenario").expect(2, err="light, dark or auto")


def test_the_thumbnails_of_the_site_are_strips_of_logs(t):
    t.wavetank("docs", "-q", t.scenario("a.scenario", "cluster 3\nelect n1\n")).expect(0)
    pages = "".join(path.read_text("utf-8") for path in Path(t.path("out/rst")).rglob("*.rst"))
    thumbnails = re.findall(r"image:: (\S+)\n +:width: \d+px", pages)
    check(thumbnails and all(path.endswith("logs/a.svg") for path in thumbnails), thumbnails)
