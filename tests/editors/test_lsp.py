"""Transcripts of wavetank lsp."""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, check
from lsp_session import START, ask, changed, frame, hints, opened, problems, session


def test_effects_and_failures_have_utf16_positions(t):
    text = "cluster 3\r\nelect n1 # é😀\r\nlet old = leader\r\nexpect old term 2\r\n"
    found, shown, mistake = session(
        t, opened(t, text), ask(t, "inlayHint"), changed(t, 'cluster 3\npropose n1 "😀" oops\n')
    )
    check(problems(found) == [(3, 0, "expected n1 term 2, found n1 term 1")], found)
    wanted = [(1, 14, "# n1 leader T1 last 1@1 commit 1"), (2, 16, "# old = n1")]
    check(hints(shown) == [*wanted, (3, 17, "# the run ends here")], "the failure is repeated")
    check([p[:2] for p in problems(mistake)] == [(1, 16)], mistake)
    check(not os.listdir(t.folder), "a file was written")


def test_a_byte_order_mark_is_one_unit_of_the_first_line(t):
    (plain,) = session(t, opened(t, "cluster 3 oops!\n"))
    (marked,) = session(t, opened(t, "\ufeffcluster 3 oops!\n"))
    check([p[:2] for p in problems(plain) + problems(marked)] == [(0, 10), (0, 11)], marked)


@pytest.mark.slow
def test_half_typed_lines_keep_the_earlier_hints(t):
    line = 'propose n1 "add 1" as w'
    messages = [opened(t, "")]
    for end in range(1, len(line) + 1):
        messages += [changed(t, "cluster 3\nelect n1\n" + line[:end]), ask(t, "inlayHint")]
    replies = session(t, *messages)[1:]
    check(all(hints(reply)[0][0] == 1 for reply in replies[1::2]), replies)
    check(problems(replies[0]) and not problems(replies[-2]), replies)


NAMED = """cluster a b c
elect a
let old = leader
read old "get" as w
define go x
end
"""
COMPLETIONS = {  # what is offered, and after the bar what is not
    "fig": "figure |",
    "hide ": "a AppendEntries |",
    "hide a -> b ": "RequestVote |",
    "note ": "a old leader |",
    "hea": "heal heartbeat go | a",
    "let ": "| a any",
    "let x = ": "any leader old all | x later others other",
    "let x = any ": "follower a old | any",
    "let x = any follower ": "other | a",
    "link old->": "a old | loss later",
    "link old <-> b c ": "loss latency ok |",
    "link a -> b loss 5% ": "latency | ok a",
    "heal ": "a old | w later",
    "option a ": "election_timeout b | leader",
    "option a pre_vote ": "on off | auto a",
    "restart old ": "with wiped | pre_vote",
    "restart old with pre_vote on ": "check_quorum | a on",
    "corrupt disk old ": "vote snapshot entry | a disk",
    "expect ": "w old not | ok commit",
    "expect a leader and ": "any not b |",
    "expect a leader or any ": "b old | any not w",
    "await any a b ": "leader | ok",
    "expect a.commit >= ": "b old | and",
    "expect a.commit >= b ": "commit last | log and",
    "expect a.log != b ": "log | commit",
    "expect a.commit >= b.last ": "and term |",
    "expect a.commit >= 2 ": "and | a",
    "expect w not ": "committed ok | commit",
    "expect a not ": "leader | ok",
    "settle until ": "InstallSnapshot a |",
    "expect w ": "ok committed not | commit a",
    "expect a ": "leader not | ok",
    "expect a b ": "leader | not",
    "expect old leader ": "term and | ok",
    "await leader other than old ": "within or | commit",
    "expect unknown ": "commit ok |",
    "expect old has ": "w | a",
    "expect sent RequestVoteReply ": "granted and | prev",
    "expect event drop ": "reason a | granted",
    "with app ": "bank | seed",
    "with pre_vote ": "on off | every",
    "with shape ": "every | on",
    "with shape every ": "partition cut |",
    "with shape every cut ": "leaving |",
    "hold a -> b AppendEntries ": "entries term | granted at",
    "release AppendEntries entries ": "at |",
    "drop a -> b AppendEntries commit at ": "least most |",
    "delay AppendEntries entries at least 1 ": "term |",
    "deliver RequestVoteReply granted ": "| at",
    "duplicate RequestVoteReply ": "granted | entries",
    "go ": "a w |",
    "disk a ": "error ok | write",
    "disk a error ": "write read | ok",
    "tests leader_": "leader_election.re_election | a",
    'propose a "he': "| a as heal",
    "heal # ": "| a heal",
}
HOVERS = {  # of the last word
    "let": "let - ",
    "let x = all other": "let - ",
    "link a -> b ok": "link - ",
    "link a -> b latency": "link - ",
    "restart a with": "restart - ",
    "restart a with pre_vote": "option pre_vote - ",
    "corrupt disk": "corrupt - ",
    "disk a error": "disk - ",
    "disk a error read": "disk - ",
    "corrupt disk a vote": "corrupt - ",
    "expect a vote": "vote - ",
    "await leader": "leader - ",
    "await leader other": "leader - ",
    "expect all": "expect - ",
    "app bank": "app bank - ",
    "uses leader_election.re_election": "leader_election.re_election",
    "heal old": "line 3: let old = leader\nold = a\n",
    "expect w": 'line 4: read old "get" as w\n',
    "go": "line 5: define go x\n",
}


def at_the_end_of(t, lines, method, back=0):
    """The result for each line, when it follows NAMED."""
    messages = []
    for line in lines:
        text = f"{NAMED}{line}\nlet later = a\n"
        messages += [opened(t, text), ask(t, method, NAMED.count("\n"), len(line) - back)]
    return zip(lines, (r["result"] for r in session(t, *messages)[1::2]), strict=True)


@pytest.mark.slow
def test_completion_offers_what_can_follow(t):
    for line, items in at_the_end_of(t, COMPLETIONS, "completion"):
        labels = {item["label"] for item in items}
        wanted, unwanted = (set(part.split()) for part in COMPLETIONS[line].split("|"))
        check(wanted <= labels and not unwanted & labels, f"{line!r}: {sorted(labels)}")


@pytest.mark.slow
@pytest.mark.long
def test_completion_offers_the_words_of_the_examples_in_the_help(t):
    """This fails when the forms of a new command have something that completion cannot read."""
    reference = t.wavetank("help", "--reference").expect(0).out
    messages, words = [], []
    for name, text in re.findall(r"^#+ `(\w+)`.*?```scenario\n(.*?)```", reference, re.M | re.S):
        if name in ("about", "cluster", "define", "for", "let", "request", "site", "tests", "uses"):
            continue  # these have new names or free text
        messages.append(opened(t, text))
        for number, line in enumerate(text.splitlines()):
            bare = re.sub(r'"(\\.|[^"])*"| as \w+|#.*', lambda m: " " * len(m[0]), line)
            if name not in bare.split() or re.search(r"\b(event|inject|message|sent)\b", bare):
                continue  # the values of fields are not completed
            for word in re.finditer(r"(?<!\S)[A-Za-z]\w*(?!\S)", bare):
                if f"${word[0]}" in text or bare[: word.start()].endswith(" granted "):
                    continue  # a variable's new name, or a field's value
                messages.append(ask(t, "completion", number, word.start()))
                words.append((word[0], line))
    results = [reply["result"] for reply in session(t, *messages) if "id" in reply]
    missing = [
        word
        for word, items in zip(words, results, strict=True)
        if word[0] not in {item["label"] for item in items}
    ]
    check(len(words) > 200 and not missing, (len(words), missing))


@pytest.mark.slow
def test_hover_explains_a_word_as_what_it_means_in_its_line(t):
    for line, result in at_the_end_of(t, HOVERS, "hover", back=1):
        check(result["contents"]["value"].startswith(HOVERS[line]), f"{line!r}: {result}")


def test_a_restart_as_spare_gives_no_name(t):
    text = 'cluster 3\nelect n1\npropose n1 "add 1" as spare\ncrash n3\n'
    text += "restart n3 wiped as spare\nexpect spare ok\n"
    shown = session(t, opened(t, text), ask(t, "hover", 5, 9))[1]["result"]["contents"]["value"]
    assert "propose" in shown and "restart" not in shown


def test_sections_are_symbols(t):
    text = 'cluster 3\nprepare "P"\nelect n1\nsection "S"\n'
    symbols = session(t, opened(t, text), ask(t, "documentSymbol"))[1]["result"]
    ends = [(s["name"], s["range"]["end"]["line"]) for s in symbols]
    check(ends == [("P", 2), ("S", 3)], symbols)


def test_links_restarts_and_damaged_disks_have_hints(t):
    lines = {
        "link old -> c loss 20%": "a -> c loss 20%",
        "isolate c": "cut c | a b",
        "heal c": "healed",
        "restart b with pre_vote on": "b option pre_vote on; b restarted follower T1",
        "crash c": "c crashed",
        "corrupt disk c vote": "c disk damaged (vote)",
        "restart c": "c refuses to start (corrupt vote)",
        "expect c crashed": "holds",
        "expect c up": "the run ends here",
    }
    found, shown = session(t, opened(t, NAMED + "\n".join(lines)), ask(t, "inlayHint"))
    for hint, wanted in zip(hints(shown)[-len(lines) :], lines.values(), strict=True):
        check(hint[2].startswith(f"# {wanted}"), (hint, wanted))
    check(problems(found) == [(14, 0, "expected c up, found c crashed")], found)


def test_includes_come_from_the_editor_or_the_disk(t):
    t.write("my parts.inc", "define go\n  elect n2\nend\n")
    os.mkfifo(t.path("pipe"))
    replies = session(
        t,
        opened(t, 'cluster 3\ninclude "my parts.inc"\ngo\n'),
        ask(t, "inlayHint"),
        opened(t, "define go\n  elect n7\nend\n", "my parts.inc"),
        changed(t, 'cluster 3\ninclude "pipe"\n'),
    )
    check(hints(replies[1]) == [(2, 2, "# n2 leader T1 last 1@1 commit 1")], replies[1])
    (place,) = problems(replies[2])
    check(place[0] == 1 and "my parts.inc:2:9: " in place[2] and not problems(replies[3]), replies)
    check("cannot be included" in problems(replies[4])[0][2], replies[4])


@pytest.mark.slow
def test_an_endless_scenario_stops_at_the_budget(t):
    text = "cluster 3\nelect n1\nadvance 1000h\n"
    found, shown = session(t, opened(t, text), ask(t, "inlayHint"))
    check("budget of 100000 events" in problems(found)[0][2], found)
    check(hints(shown)[1][2].endswith("the run ends here"), shown)


@pytest.mark.slow
def test_the_budget_is_for_all_combinations_together(t):
    text = "with seed {}\ncluster 3\nelect n1\nadvance 4min\n"
    one, four = session(t, opened(t, text.format("1")), changed(t, text.format("1 2 3 4")))
    check(not problems(one) and "budget of 100000 events" in problems(four)[0][2], (one, four))


@pytest.mark.slow
def test_no_program_is_started_and_no_plug_in_is_loaded(t):
    if not shutil.which("cc"):
        pytest.skip("there is no C compiler")
    t.write("engine.sh", "#!/bin/sh\nmkdir started\n")
    os.chmod(t.path("engine.sh"), 0o755)
    t.write(
        "engine.c",
        "#include <sys/stat.h>\n"
        '__attribute__((constructor)) static void mark(void) { mkdir("started", 0700); }\n',
    )
    subprocess.run(["cc", "-shared", "-fPIC", "engine.c", "-oengine.so"], cwd=t.folder, check=True)
    t.scenario("plain.scenario", "cluster 3\nelect n1\n")
    for engine in ("./engine.sh", "./engine.so", t.path("engine.so")):
        t.write("engine.inc", f"engine {engine}\n")
        heads = [f"engine {engine}", f'engine "{engine}"', 'include "engine.inc"']
        replies = session(t, *(opened(t, f"{head}\ncluster 3\nelect n1\n") for head in heads))
        check(len(replies) == 3 and all(problems(reply) for reply in replies), replies)
        check("not run" in problems(replies[0])[0][2], replies[0])
        check(not t.exists("started"), engine)
        t.wavetank("run", "--no-trace", "--engine", engine, "plain.scenario")
        check(t.exists("started"), f"{engine} leaves no mark, so this test shows nothing")
        os.rmdir(t.path("started"))


def test_it_has_help_completion_and_a_manual_page(t):
    t.wavetank("--help").expect(0, out="\n  lsp ")
    t.wavetank("lsp", "--help").expect(0, out=["Usage: wavetank lsp", "100,000", "  wavetank lsp"])
    t.wavetank("help", "--man").expect(0, out='.SS "lsp')
    t.write("completion.bash", t.wavetank("help", "--completion").expect(0).out)
    for words, wanted in (("wavetank ls", "lsp"), ("wavetank lsp --h", "--help")):
        script = f"""source completion.bash; COMP_WORDS=({words}); COMP_CWORD={words.count(" ")}
            _wavetank; echo "${{COMPREPLY[@]}}" """
        found = subprocess.check_output(["bash", "-c", script], cwd=t.folder, text=True)
        check(found.split() == [wanted], found)
    t.wavetank("lsp", "x.scenario").expect(2, err="it takes no file")


@pytest.mark.slow
def test_the_benchmark_measures_only_scenarios_that_run_to_their_end(t):
    def benchmark(text):
        t.write("x.scenario", text)
        command = [sys.executable, Path(ROOT, "bench/hint_latency.py"), PROGRAM, t.folder]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    done = benchmark("cluster 3\nelect n1\n")
    check(len(re.findall(r"median [\d.]+ ms, slowest .*\(x.scenario\)", done.stdout)) == 2, done)
    done = benchmark("cluster 3\nelect n1\nexpect n2 leader\n")
    check(done.returncode == 1 and "expected n2 leader" in done.stderr and not done.stdout, done)


def test_malformed_messages_get_errors_and_the_session_goes_on(t):
    replies = session(
        t,
        b"Content-Length: 3\r\n\r\n{x}",
        b"Content-Length: -1\r\n\r\n{}",
        b"Content-Length: 2\r\n\r\n[]",
        {"id": 1, "method": "unknown"},
        {"id": 2, "method": "textDocument/hover", "params": 7},
        {"method": "textDocument/didOpen", "params": []},
        opened(t, "cluster 3 # \ud800\n"),
    )
    codes = [reply["error"]["code"] for reply in replies[:-1]]
    check(codes == [-32700, -32700, -32600, -32601, -32602], replies)
    check(not problems(replies[-1]), replies[-1])
    t.wavetank("lsp").expect(1)


@pytest.mark.slow
def test_a_finding_of_a_library_gets_a_note_and_no_error(t):
    findings = sorted(Path(ROOT, "sim/engines").glob("*/found/*.scenario"))
    own = (
        "engine mine\ncluster 3\nbug own_bug\nhold n1 -> n2 MsgApp\ndrop n1 -> n2 n3 MsgApp\n"
        "expect sent MsgVote own_field 1\nexpect event send type MsgVote\n"
    )
    texts = [own] + [path.read_text() for path in findings[::4]]
    for reply in session(t, *(opened(t, text) for text in texts if "\nengine " in "\n" + text)):
        (note,) = reply["params"]["diagnostics"]
        assert note["severity"] == 3 and note["message"].startswith("not run"), note
    found, shown = session(t, opened(t, "cluster 3\nengine mine\ncrash n7\n"), ask(t, "inlayHint"))
    assert problems(found)[1][2] == "there is no node 'n7' in this cluster" and not hints(shown)


@pytest.mark.parametrize("with_a_request", [True, pytest.param(False, marks=pytest.mark.slow)])
def test_the_verdict_follows_an_include_on_the_disk(t, with_a_request):
    def send(message):
        server.stdin.write(frame(message))
        server.stdin.flush()

    def next_problems():
        while True:
            reply = json.loads(server.stdout.read(int(server.stdout.readline().split()[1]) + 2))
            if "params" in reply:
                return [text for _, _, text in problems(reply)]

    def problems_with(node):
        t.write("new.inc", f"define go\n  elect {node}\nend\n")
        os.replace(t.path("new.inc"), t.path("steps.inc"))
        if with_a_request:
            send(ask(t, "inlayHint"))
        return next_problems()

    command = [PROGRAM, "lsp", "--stdio", "--clientProcessId", str(os.getpid())]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
        send(START)
        send(opened(t, 'include "steps.inc"\ncluster 3\ngo\nexpect n1 leader\n'))
        assert "cannot be included" in next_problems()[0]
        assert problems_with("n1") == []
        assert problems_with("n2") == ["expected n1 leader, found n1 follower follows n2"]


def test_completions_have_descriptions(t):
    wanted = {
        "hea": ("heal", "link"),
        "option ": ("pre_vote", "vote"),
        "bug ": ("vote_twice", "vote"),
        "expect a ": ("term", "term"),
        "link a -> b ": ("loss", "link: "),
        "heal ": ("old", "line 3: let old = leader"),
    }
    for line, items in at_the_end_of(t, wanted, "completion"):
        label, words = wanted[line]
        (item,) = (item for item in items if item["label"] == label)
        assert words in item["detail"] and len(item["detail"].split()) > 3, item
        assert item["labelDetails"]["description"] == item["documentation"] == item["detail"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "wanted"),
    [
        ("advance ", {"$length"}),
        ("advance $", {"$length"}),
        ("cut $sh", {"$length", "$shape"}),
        ("advance 1s ", set()),
        ("with other ", set()),
    ],
)
def test_completion_offers_the_variables_of_with(t, line, wanted):
    text = f"cluster 3\nwith pre_vote on off\nwith length 1s 2s\nwith shape every cut\n{line}\n"
    items = session(t, opened(t, text), ask(t, "completion", 4, len(line)))[1]["result"]
    assert {item["label"] for item in items if "$" in item["label"]} == wanted


@pytest.mark.slow
def test_completion_among_many_names(t):
    names = "".join(f'propose n2 "x" as r{i}\n' for i in range(5000))
    text = f'cluster 3\n{names}expect r\npropose n2 "x" as later\n'
    items = session(t, opened(t, text), ask(t, "completion", 5001, 7))[1]["result"]
    labels = {item["label"] for item in items}
    assert {"r0", "r4999"} <= labels and "later" not in labels
