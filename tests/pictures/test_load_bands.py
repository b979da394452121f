"""A run under load is drawn in a few pages, and what its bands count is true.

The counts are derived again from the trace file.  LOAD_SEEDS chooses other random runs."""

import os
import re
from collections import Counter, defaultdict
from pathlib import Path

import pytest
from harness import check_none, needs_bugs
from hosted_library import built_engine
from label_claims import of_kind
from load_runs import CLIENTS, CRASH, CUT_OFF, RETURNS
from random_scenarios import under_load
from summary_claims import names
from svg_checks import look_at, pictures, words_of
from test_folded_labels import LIFECYCLE, Run, fold_claims

WORDS = {"election": "campaign", "pre-vote": "pre-vote"}
FIRST_SEED, LAST_SEED = map(int, os.environ.get("LOAD_SEEDS", "1..12").split(".."))
TRACE = "out/json/a.trace.jsonl"
OUTCOME = "ok|unanswered|still under way|redirected|timed out|found the node down|outcome unknown"
OUTCOME += '|told "[^"]+"|waited'
REQUESTS = re.compile(
    r"(?:(\w+): )?(\d+) more (write|read)s?, (\d+) ms(?: to (\d+) ms)?: "
    rf"((?:(?:, )?(?:all |\d+ )?(?:{OUTCOME})(?: \([^)]*ended later[^)]*\))?)+)"
)


def draw(t, text, *options, code=0):
    t.wavetank("run", "-q", "--svg", *options, t.write("a.scenario", text)).expect(code)
    paths = sorted(pictures(t.path("out/svg")), key=lambda path: path.replace(".svg", "-1"))
    return list(map(words_of, paths))


def outcome_of(response):
    words = {"ok": "ok", "redirect": "redirected"}
    return words.get(response["status"], f"told {response['answer'] or response['status']}")


def requests_of(run):
    """By the event at which it first shows: its client, its time if known, and its outcomes."""
    answers, found, waiting, instants = defaultdict(list), {}, {}, defaultdict(list)
    for e in of_kind(run.events, "response"):
        answers[e["id"]].append(outcome_of(e))
    for e in run.events:
        cause = run.events[e["cause"] - 1] if e["cause"] else {}
        if e["kind"] == "request" and cause.get("verb") == "load":
            name = cause["text"].split()[1]
            if name.startswith('"'):
                instants[e["at_us"]].append(e)
            elif name not in waiting:
                waiting[name] = e["seq"]
                found[e["seq"]] = name, None, "unanswered"
        elif e["kind"] == "client" and "cut" not in e["outcome"]:
            words = {"timeout": "timed out", "down": "found the node down", "served": "ok"}
            words |= {"unknown": "outcome unknown"} if cause["kind"] != "response" else {}
            outcome = words.get(e["outcome"]) or outcome_of(cause)
            found[waiting.pop(e["name"], e["seq"])] = e["name"], e["began_us"], outcome
    for us, attempts in instants.items():
        told = [x for e in attempts for x in answers[e["id"]] or ["unanswered"]]
        outcome = next((x for x in ("ok", "unanswered") if x in told), told[0])
        found[attempts[0]["seq"]] = "", us, outcome
    return found


def kind_of(outcome):
    """The nodes may refuse one write for different reasons."""
    outcome = outcome.replace("still under way", "unanswered").replace("waited", "ok")
    return "refused" if outcome.startswith(("told", "redirected")) else outcome


def request_claims(words, folded):
    said = {found[0]: found[1:] for found in REQUESTS.findall(words)}
    yield "clients", set(said), {name for name, _, _ in folded}
    for name, (count, noun, first, last, outcomes) in said.items():
        own = [x for x in folded if x[0] == name]
        yield "requests", int(count), len(own)
        yield "kind", noun, "read" if name == "carol" else "write"
        for ms, (_, us, _) in zip((first, last or first), own[:1] + own[-1:], strict=False):
            if us is not None:
                yield "time", int(ms), us // 1000
        counts = Counter()
        for n, outcome in re.findall(rf"(?:(\d+) )?({OUTCOME})", outcomes):
            counts[kind_of(outcome)] += int(n or count)
        yield "outcomes", counts, Counter(kind_of(x[2]) for x in own)


def campaign_claims(run, words, events):
    """A band changes a role, a term or a vote only for a campaign that fails."""
    wins = {
        (e["node"], run.state(e["node"], e["seq"])["term"])
        for e in of_kind(run.events, "role")
        if e["to"] == "leader"
    }
    votes = {(e["from"], e["term"]) for e in run.sends.values() if e["type"] == "RequestVote"}
    found = {"election": [], "pre-vote": []}
    for timer in of_kind(events, "timer"):
        node, done = timer["node"], run.effects[timer["seq"]]
        if not any(e["kind"] == "term" or "PreVote" in e.get("type", "") for e in done):
            continue
        later = (e for e in run.events[timer["seq"] :] if e["node"] == node)
        end = next(
            (
                e
                for e in later
                if e["kind"] == "term"
                or (
                    "PreVote" in e.get("type", "")
                    and e["kind"] == "send"
                    and e not in done
                    and "Re" not in e["type"][2:]
                )
            ),
            {},
        )
        ends = [
            e
            for e in run.events[timer["seq"] :]
            if e["node"] == node and e not in done and e["kind"] in ("role", "crash")
        ]
        if not end and not ends:  # the run is over before this pre-vote has failed
            continue
        stands = end.get("kind") == "term" and (node, end["to"]) in votes
        found["election" if stands else "pre-vote"].append((node, end["to"] if stands else 0))
    for noun, own in found.items():
        said = re.findall(
            rf"(\d+) more failed {WORDS[noun]}s? of ({run.names})(?:, up to T(\d+))?", words
        )
        said = [(int(n), set(names(nodes)), int(term or 0)) for n, nodes, term in said]
        true = [(len(own), {x for x, _ in own}, max(x for _, x in own))] if own else []
        yield f"failed {noun}s", said, true
    yield "hidden win", wins & set(found["election"]), set()
    roles = of_kind(events, "role")
    yield "hidden office", [e for e in roles if "leader" in (e["from"], e["to"])], []
    cast = {(e["candidate"], e["term"]) for e in of_kind(events, "vote")}
    yield "hidden vote for a winner", wins & cast, set()


def traffic_claims(run, words, events, rises):
    def number(pattern):
        return sum(map(int, re.findall(rf"(\d+) {pattern}", words)))

    yield from campaign_claims(run, words, events)
    notable = (*LIFECYCLE, "partition", "heal", "truncate")
    yield "hidden", [e for e in events if e["kind"] in notable or e.get("op") == "installed"], []
    ms = [int(x) for found in REQUESTS.findall(words) for x in found[3:5] if x]
    begins = ms or map(int, re.findall(r"more messages?, (\d+) ms", words))
    first_ms = min(begins, default=0)
    events = [e for e in events if e["at_us"] // 1000 >= first_ms]
    drops = of_kind(events, "drop")
    if ms and drops:
        by = re.search(r"\(by (\d+) ms", words)
        end = int(by[1]) if by else max(ms) + 100
        yield "lost within the period", drops[-1]["at_us"] // 1000 <= end, True
    for receivers in re.findall(r"messages? to ([\w ]+) lost", words):
        yield "receivers", set(receivers.split()), {e["to"] for e in drops}
    arrived = [run.sends[e["id"]] for e in of_kind(events, "deliver")]
    yield "lost", number(r"messages? (?:to [\w ]+ )?lost"), len(drops)
    acted = {e["cause"] for e in events if e["kind"] != "send"}
    ignored = [e for e in of_kind(events, "deliver") if "ignored" in e and e["seq"] not in acted]
    yield "late", number("late message") >= len(ignored), True
    yield "late at most", number("late message") <= len(arrived), True
    yield "refusals", number("refused append"), sum(e.get("ok") == "no" for e in arrived)
    yield "chunks", number("snapshot chunk"), sum(e["type"] == "InstallSnapshot" for e in arrived)
    yield "snapshots", number("snapshots? taken"), sum(e.get("op") == "taken" for e in events)
    if "more message" in words:
        yield "messages", number("more message"), len(arrived) + len(drops)
    own = [rises[e["seq"]] for e in events if e["seq"] in rises]
    said = [tuple(map(int, x)) for x in re.findall(r"commit (\d+) to (\d+)", words)]
    yield "commit", said, [(own[0][0], own[-1][1])] if own else []


def leaderless_claims(run):
    loads = [e["text"] for e in run.events if e.get("text", "").startswith('load "')]
    pattern = r">(\d+) writes?, (\d+) ms(?: to (\d+) ms)?: no leader"
    for count, first, last in re.findall(pattern, "".join(run.data["pictures"])):
        ms = [int(x) for x in (first, last or first)]
        every = int(re.search(r"every (\d+)", loads[0])[1])
        yield "leaderless writes", int(count), (ms[1] - ms[0]) // every + 1
        for due in range(ms[0], ms[1] + 1, every):
            seqs = [sum(e["at_us"] < (due + late) * 1000 for e in run.events) for late in (0, 1)]
            states = [[run.state(node, seq) for node in run.nodes] for seq in seqs]
            led = [any(x["role"] == "leader" and not x["down"] for x in now) for now in states]
            yield "no leader", all(led), False


def was_cut(run, seq):
    """The event in which a cut has taken the request that times out in this one, or None."""
    end = run.events[seq - 1]
    same = [e for e in of_kind(run.events[:seq], "client") if e["name"] == end.get("name")]
    return next((e["seq"] for e in same if e["began_us"] == end["began_us"]), None)


def claims_of(run):
    requests, rises, highest = requests_of(run), {}, 0
    for e in of_kind(run.events, "commit"):
        if e["to"] > highest:
            rises[e["seq"]], highest = (highest, e["to"]), e["to"]
    missing = set(requests)
    for words, kind, events in run.labels():
        seqs = [e["seq"] for e in events if e["seq"] in requests]
        if kind is fold_claims and re.search(r"more (write|read|message)", words):
            yield from ((x, words) for x in request_claims(words, [requests[x] for x in seqs]))
            yield from ((x, words) for x in traffic_claims(run, words, events, rises))
            missing -= set(seqs)
        elif "asks" in words:
            missing -= set(seqs)
    pattern = r'data-seq="(\d+)" data-from="(\d+)" data-load'
    drawn = {int(x) for pair in re.findall(pattern, "".join(run.data["pictures"])) for x in pair}
    yield ("drawn and counted", drawn & (set(requests) - missing), set()), ""
    missing -= drawn | {seq for seq in missing if was_cut(run, seq) in drawn}
    yield ("drawn or counted", missing, set()), ""
    yield from ((x, "") for x in leaderless_claims(run))


@pytest.mark.slow
def test_the_bands_of_random_runs_are_true(t):
    checked, wrong = Counter(), []
    # 90 has stray messages before a band's period, and 237 ends during a repeated pre-vote.
    seeds = [*range(FIRST_SEED, LAST_SEED + 1), 90, 237]
    texts = {seed: under_load(seed).text() for seed in seeds}
    for seed, text in {**texts, "without a leader": CRASH}.items():
        path = t.write("a.scenario", text)
        t.wavetank("run", "-q", "--html", path, env={"PATH": t.folder}).expect(0)  # without gzip
        run = Run(Path(t.path(TRACE)), Path(t.path("out/html/a.html")), is_plain=False)
        assert run.data["timeline"]
        for (claim, said, true), words in claims_of(run):
            checked[claim] += 1
            if said != true:
                wrong.append(f"seed {seed}, {claim}: {said}, but {true} in {words}")
    print(f"# {checked.total()} claims: {dict(checked)}")
    check_none(wrong[:30])
    assert checked["outcomes"] > 30 and checked["no leader"]


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["native", "etcd", "hashicorp"])
def test_a_leader_that_is_cut_off_takes_two_pages(t, engine):
    options = [] if engine == "native" else ["--engine", built_engine(engine, engine)]
    pages = draw(t, CUT_OFF.format(after="2s"), *options)
    assert len(pages) <= 2 and "client told: 1 " in " ".join(pages)


@pytest.mark.slow
def test_ten_times_the_steady_service_takes_at_most_one_more_page(t):
    short, long = (draw(t, RETURNS.format(every="20ms", steady=x)) for x in ("500ms", "5s"))
    assert len(short) <= 3 and len(long) <= len(short) + 1
    assert "removed" in " ".join(long)


def test_a_band_counts_no_commit_from_before_its_period(t):
    (page,) = draw(t, 'cluster 5\nawait leader within 2s\nload "add 1" every 20ms\nadvance 1s\n')
    assert "49 more writes, 204 ms to 1164 ms: all ok, commit 2 to 51" in page


def test_a_band_counts_no_loss_from_before_its_period(t):
    text = 'cluster 3\nelect n1\nload "add 1" every 20ms\nadvance 1s\n'
    pages = draw(t, text + "crash n1 n2\nadvance 3s\nrestart n1\nadvance 1s\n")
    assert "19 messages to n2 lost" in " ".join(pages)


def test_a_write_after_a_drawn_row_counts_for_the_band_below(t):
    lines = 'load "add 1" every 10ms\nadvance 195ms\nsnapshot n2\nadvance 200ms\n'
    words = " ".join(draw(t, f"cluster 3\nelect n1\n{lines}"))
    assert re.search("19 more writes, 245 ms to 425 ms.*taken.*writes, 435 ms", words)


def test_a_refusal_is_drawn_with_its_request(t):
    draw(t, CLIENTS, "--mermaid")
    asked = set()
    for sender, receiver, words in re.findall(
        r"(n\d) -+>> (n\d) : (.*)", t.read("out/mermaid/a_1.mmd")
    ):
        assert not words.startswith("refused") or (receiver, sender) in asked
        asked.add((sender, receiver))
    assert " : refused" in t.read("out/mermaid/a_1.mmd")


def test_writes_that_are_lost_alike_share_one_outcome(t):
    words = " ".join(draw(t, RETURNS.format(every="20ms", steady="100ms")))
    assert 'all told "lost" (ended later, by ' in words


@pytest.mark.slow
def test_the_outages_of_a_lossy_link_are_counted(t):
    text = CRASH.replace("crash n1", "link n2 n3 -> n1 loss 80%").replace(
        "restart n1", "advance 5s"
    )
    pages = draw(t, text)
    assert len(pages) <= 2 and "more outages" in " ".join(pages)


def test_a_leader_that_goes_on_after_a_pause_does_not_send_a_tangle(t):
    draw(t, CRASH.replace("crash", "pause").replace("restart", "resume"), "--mermaid")
    after = t.read("out/mermaid/a_1.mmd").split("goes on")[1]
    assert after.count("AppendEntries T1") <= 2 and "removes" in after


def test_overlapping_writes_share_a_band_and_the_last_are_no_failures(t):
    text = CRASH.replace("elect", "option latency 20ms\nelect").split("crash", maxsplit=1)[0]
    (page,) = draw(t, text)
    assert re.search(r"49 more writes, [^:]*: 4\d ok, \d still under way", page)


def test_the_stale_read_of_a_steady_reader_is_drawn(t):
    needs_bugs(t)
    text = CRASH.replace("crash n1", 'load carol read "get" every 20ms at n1\nisolate n1')
    pages = draw(t, text, "--bug", "read_unconfirmed", code=1)
    assert re.search("more reads.*commits 51–52.*ok: 50.*Violated", " ".join(pages))


def test_a_loop_under_load_keeps_the_count_of_its_lines(t):
    loop = 'repeat 20\nread n1 "get"\nadvance 33ms\nend\n'
    (page,) = draw(t, CRASH.split("advance", maxsplit=1)[0] + loop)
    assert sum(int(n or 1) for n in re.findall(r"(?:(\d+)× )?advance 33ms", page)) == 20


def test_all_formats_have_the_same_bands(t):
    texts = [" ".join(draw(t, CRASH, "--plantuml", "--mermaid"))]
    look_at(list(pictures(t.path("out/svg"))))
    texts += [t.read("out/plantuml/a_1.puml"), t.read("out/mermaid/a_1.mmd")]
    texts.append(" ".join(draw(t, CRASH, "--for", "slide")))
    look_at(list(pictures(t.path("out/svg"))), compact=True)
    texts = [re.sub(r"\\n|<br/>", " ", text) for text in texts]
    for text in texts:
        assert sorted(REQUESTS.findall(text)) == sorted(REQUESTS.findall(texts[0]))
        for words in "49 more writes", "crash", "no leader", "client told: 51", "restart":
            assert words in text


def test_a_short_range_shows_every_write(t):
    draw(t, CUT_OFF.format(after="400ms"))
    t.wavetank("render", "--mermaid", "--events", "1..", TRACE).expect(0)
    asked = t.read(TRACE).count('"kind":"request"')
    assert t.read("out/mermaid/a_2.mmd").count("client asks: add 1") == asked == 40


def test_bands_name_their_clients(t):
    words = " ".join(draw(t, CLIENTS))
    assert {x[0] for x in REQUESTS.findall(words)} == {"alice", "bob", "carol"}


def test_a_gap_has_the_time_between_its_rows(t):
    text = 'cluster 3\noption network tcp\nelect n1\nload bob "add 1" every 100ms timeout 500ms\n'
    draw(t, text + "advance 450ms\nisolate n1\nadvance 1s\npause all\nadvance 1s\n")
    gaps = 0
    for path in pictures(t.path("out/svg")):
        labels = re.findall(r'<text class="d" x="(?:42|8)"[^>]*>(\+?)(\d+)(?: ms)?<', t.read(path))
        times = []
        for plus, number in labels:  # a gap is written after the row below it
            if not plus:
                times.append(int(number))
            elif len(times) > 1:
                gaps += 1
                assert abs(times[-2] + int(number) - times[-1]) <= 1, labels
    assert gaps


def test_a_timeout_after_a_band_is_not_called_an_answer(t):
    text = 'cluster 3\nelect n1\nload bob "add 1" every 50ms to n1 timeout 300ms\nadvance 220ms\n'
    words = " ".join(draw(t, text + "pause all\nadvance 1s\nresume n2\nadvance 1s\n"))
    assert "timed out (1 ended later, by" in words and "answered later" not in words


def test_changes_of_members_are_drawn_and_automatic_snapshots_are_counted(t):
    text = CRASH.replace("elect", "option snapshot_every 60\nelect") + "remove n1\nadvance 200ms\n"
    words = " ".join(draw(t, text))
    counted = sum(map(int, re.findall(r"(\d+) snapshots? taken", words)))
    assert counted == t.read(TRACE).count('"op":"taken"') > 3
    assert "installed" in words and "members n2 n3" in words


def test_a_long_mermaid_diagram_keeps_its_faults_and_elections(t):
    writes = 'propose leader "add 1"\nsettle\n' * 120
    text = f"cluster 3\nelect n1\n{writes}crash n1\nelect n2\n{writes}"
    t.wavetank("run", "--mermaid", t.write("a.scenario", text)).expect(0)
    diagram = t.read("out/mermaid/a_1.mmd")
    assert re.search("are left out.*crash.*leader T2.*more left out", diagram, re.S)
    assert len(diagram) < 50000


def test_the_text_formats_of_a_summary_have_times_and_ranges(t):
    path = t.write("a.scenario", CRASH)
    t.wavetank("run", "--summary", "--mermaid", "--plantuml", path).expect(0)
    ms = int(re.search(r'"at_us":(\d+).*"kind":"crash"', t.read(TRACE))[1]) // 1000
    for text in t.read("out/summary/a.mmd"), t.read("out/summary/a.puml"):
        assert f"{ms}ms · n1 crashes" in text and "1–51@1" in text


def test_a_run_removes_every_earlier_picture_but_no_editable_text(t):
    draw(t, "cluster 3\nelect n1\n", "--mermaid", "--plantuml", "--timeline", "--logs")
    t.write("out/svg/a_7.svg", "<svg>my own</svg>")
    for path in "out/mermaid/a_1.mmd", "out/plantuml/a_1.puml":
        t.write(path, t.read(path).replace("leader", "primary"))
    t.wavetank("run", "--seed", "99", "a.scenario").expect(0)
    left = {Path(path).name for path in pictures(t.path("out"))}
    assert left == {"a.trace.jsonl", "a.json", "a_7.svg", "a_1.mmd", "a_1.puml"}


def test_a_band_of_more_writes_follows_the_first_such_write(t):
    text = 'cluster 3\npreset elected n1\nload alice "add 1" every 100ms at n2\nadvance 250ms\n'
    draw(t, text + "crash n1\nadvance 1s\n", "--mermaid")
    diagram = t.read("out/mermaid/a_1.mmd")
    assert diagram.index("load_1 -x n1 : add 1 node is down") < diagram.index("found the node down")


def test_a_chunk_that_a_band_counts_has_no_arrow_too(t):
    """With `hide`, each message is drawn or counted once.  The 12 chunks have 4 bytes each."""
    t.write(
        "a.scenario",
        "cluster 3\noption snapshot_chunk 4\nhide RequestVote\nelect n1\ncrash n3\n"
        'load bob "add 1" every 400ms\nadvance 500ms\nsnapshot n1\nrestart n3\nadvance 500ms\n',
    )
    t.wavetank("run", "a.scenario").expect(0)
    out = t.wavetank("render", "--text", TRACE).expect(0).out
    drawn = set(re.findall(r"InstallSnapshot \S+ bytes (\d+)", out))
    counted = [int(n) for n in re.findall(r"(\d+) more chunks", out)]
    assert counted and len(drawn) + sum(counted) == 12
