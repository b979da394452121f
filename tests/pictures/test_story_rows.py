"""A row of a story keeps the kind, the reason and the count of its messages, and no more."""

import re
from pathlib import Path

import pytest
from harness import ROOT
from hosted_library import built_engine
from summary_claims import sentences_of

LED = "cluster 3\nelect n1\n"
# With these lines, every message needs more than a page.
ROUTINE = "".join(f'propose leader "add {n}"\nadvance 60ms\nsnapshot leader\n' for n in range(12))
UNHEARD_SNAPSHOT = """cluster 3
elect n1
isolate n2
propose n1 "add 7"
converge
snapshot n1
heal
ignore n2 -> n1 InstallSnapshotReply "too late"
"""


def render(t, text, name, *options):
    return t.wavetank("render", t.write("a.scenario", text), "-o", name, *options)


def story(t, text):
    render(t, text, "a.svg").expect(0, err="drew the story")
    return "\n".join(sentences_of(t.path("a.svg")))


def summary(t, text):
    return t.wavetank("render", "--summary", "--text", t.write("a.scenario", text)).expect(0).out


@pytest.mark.parametrize(
    ("line", "told", "summed_up"),
    [
        ('read n1 "get" lease', 'lease read "get" at n1', '  read "get" at n1'),
        ('read n1 "get" stale', 'stale read "get" at n1', '  stale read "get" at n1'),
        ('read n1 "get"', '\nread "get" at n1', '  read "get" at n1'),
        ('load r read "get" lease every 20ms', 'lease reads "get" of r', ' reads "get" of r'),
    ],
)
def test_a_read_keeps_its_kind(t, line, told, summed_up):
    text = f"cluster 3\noption lease_reads on\nelect n1\nheartbeat n1\nsettle\n{line}\n{ROUTINE}"
    assert told in story(t, text)
    assert summed_up in summary(t, text) and "lease read" not in summary(t, text)


def test_an_ignored_request_has_its_reason(t):
    text = "cluster 3\noption disruption_guard on\nelect n1\ncampaign n2\nsettle\nelect n2\n"
    assert "n3 ignores it: the leader lives" in story(t, text + ROUTINE)


def test_a_pre_vote_has_its_name_only_in_a_story(t):
    text = "cluster 3\noption pre_vote on\nelect n1\nisolate n2\nadvance 400ms\nheal\n" + ROUTINE
    assert "n2 starts a pre-vote" in story(t, text)
    assert "n2 wants to stand" in summary(t, text)


def test_a_request_is_counted_with_its_replies(t):
    told = story(t, UNHEARD_SNAPSHOT + ROUTINE + "await n1 sees n2 match 2 within 300ms\n")
    counts = re.findall(r"(?m)^InstallSnapshot(?:Reply)? .*\((\d+) more follow\)", told)
    assert len(counts) == 2 and counts[0] == counts[1], told
    assert re.search(r"times since \d+ ms", told) and "earlier step" not in told


@pytest.mark.parametrize("options", [["--for", "paper"], ["--hide", "time", "--for", "paper"]])
def test_a_count_has_its_duration_in_a_picture_without_times(t, options):
    text = UNHEARD_SNAPSHOT + "await n1 sees n2 match 2 within 300ms\n"
    render(t, text, "a.svg", *options).expect(0)
    words = " ".join(re.findall(r">([^<>]+)<", t.read("a.svg")))
    assert re.search(r"times in the last \d+ms", words) and "earlier step" not in words, words


@pytest.mark.slow
def test_members_are_only_requested_until_the_change_is_in_effect(t):
    start = "cluster 4\nelect n1\ncrash n3 n4\nremove n4 as undo\nadvance 1s\n"
    scenario = t.write("a.scenario", start + "restart n4\nawait undo ok within 2s\n")
    options = "render", "--summary", "--text", scenario
    t.wavetank(*options).expect(0, out="members n1 n2 n3\n", not_out="(requested)")
    on_etcd = t.wavetank(*options, "--engine", built_engine("etcd", "etcd"))
    on_etcd.expect(0, out="not committed; members n1 n2 n3 (requested)")


def test_a_held_message_shares_no_row(t):
    lines = 'propose n1 "add 5"\nhold n1 -> n2\nisolate n1\nheal\nrelease n1 -> n2\n'
    told = story(t, LED + lines + ROUTINE)
    assert "n1 → n2 T1 +2@1 was held · lost" in told and "n1 → n3 T1 +2@1 · lost" in told


@pytest.mark.parametrize(
    ("options", "lines"),
    [
        ("", 'isolate n1\nelect n2\nread n1 "get"\nsettle\nheal\nheartbeat n2\nsettle\n'),
        ("", 'isolate n1\nread n1 "get"\nelect n2\nheal\nconverge\n'),
        ("option check_quorum on\n", 'isolate n1\nread n1 "get"\nadvance 900ms\nheal\nconverge\n'),
    ],
)
def test_a_read_fails_below_the_step_down(t, options, lines):
    told = story(t, f"cluster 3\n{options}elect n1\n{lines}{ROUTINE}")
    assert told.index("n1 steps down") < told.index('read "get" at n1: fails'), told


@pytest.mark.parametrize("seed", [1, 2, 4])
def test_each_loss_that_delays_a_write_is_drawn_or_counted(t, seed):
    lossy = 'link n1 <-> n2 n3 loss 70%\npropose n1 "add 5" as w\nawait w ok within 9s\nheal\n'
    text = f"cluster 3\nseed {seed}\noption election_timeout 20s..30s\nelect n1\nconverge\n{lossy}"
    rows = re.findall(
        r"(?m)^\w+ (.*) → (n\d(?: n\d)?) .*lost: lossy(?: \((\d+))?", story(t, text + ROUTINE)
    )
    told = sum(len(f"{a} {b}".split()) - 1 + int(more or 0) for a, b, more in rows)
    t.wavetank("run", "-q", "a.scenario").expect(0)
    assert told == t.read("out/json/a.trace.jsonl").count('"reason":"lossy"') > 2


def test_an_ignored_denial_is_left_out(t):
    lines = "isolate n3\nelect n2\nelect n1\nheal\ntimeout n3\nsettle\n"
    told = story(t, LED + lines + ROUTINE)
    assert told.count("denied") == 1 and "ignores" not in told, told


@pytest.mark.parametrize("ending", ["svg", "mmd", "puml"])
def test_a_picture_gives_no_advice(t, ending):
    render(t, "cluster 3\nexpect n2 leader\n", f"a.{ending}").expect(0)
    assert "stands still" in re.sub(r"<br/>|\\n", " ", t.read(f"a.{ending}"))
    assert "try " not in t.read(f"a.{ending}")
    t.wavetank("render", "--text", "a.scenario").expect(0, out="`timeout n2`")


def test_the_timer_of_a_spare_is_drawn_only_on_request(t):
    text = "cluster 3\nspare n4\nelect n1\nadvance 700ms\n"
    render(t, text, "a.txt").expect(0)
    render(t, text, "all.txt", "--all").expect(0)
    assert "not a voter" in t.read("all.txt") and "not a voter" not in t.read("a.txt")


@pytest.mark.parametrize("ending", ["mmd", "puml"])
def test_a_further_arrow_names_its_message(t, ending):
    render(t, LED + ROUTINE, f"a.{ending}").expect(0, err="drew the story")
    text = t.read(f"a.{ending}")
    assert len(re.findall(r"(?m)n2 : (?:\S+ · )?AppendEntries \+\d+@1$", text)) == 12
    assert "the same" not in text
    assert text.splitlines()[-1 - (ending == "puml")].count("<br/>") <= 1
    assert "delivered" not in text


def test_the_legend_has_two_lines_at_most(t):
    lines = "spare n4 n5\nelect n1\nadd n4 learner\nsettle\ncut n2 -> n3\npause n4\n"
    render(t, f'cluster 3\n{lines}{ROUTINE}propose n1 "add 1"\n', "a.svg").expect(0, err="story")
    legend = re.findall(
        r'<text class="d" x="8"[^>]*>([^<]* · [^<]*|routine[^<]*)<', t.read("a.svg")
    )
    assert 1 <= len(legend) <= 2
    assert "2@1: index 2, term 1" in " ".join(legend) and "arrow" not in " ".join(legend)


def test_an_import_tells_a_refusal_and_a_lost_quorum_once(t):
    logs = sorted(Path(ROOT, "tests/logs/captured").glob("hashicorp-nomad-*.log"))
    t.wavetank("import", *map(str, logs)).expect(0)
    t.wavetank("render", "out/imported.trace.jsonl", "-o", "a.txt").expect(0, err="story")
    told = t.read("a.txt")
    assert "refuses: it still has a leader" in told and "refuses to vote" not in told
    assert "lost its quorum" in told and "has no quorum" not in told
    assert "nom3.global campaigns in term" not in told  # its pre-votes were for later terms


@pytest.mark.parametrize(
    ("rule", "noun"),
    [
        ('ignore n1 -> n2 AppendEntries "busy"', "ignored"),
        ('ignore n2 -> n1 AppendEntriesReply "late"', "ignored"),
        ('refuse n1 -> n2 AppendEntries "bad"', "refused"),
    ],
)
def test_an_outage_names_a_rule_only_if_it_needs_it(t, rule, noun):
    start = f'cluster 3\noption pre_vote on\nelect n1\nload "add 1" every 50ms\n{rule}\n'
    start += "advance 400ms\n"
    needed = summary(t, start + "crash n3\nadvance 900ms\nrestart n3\nadvance 400ms\n")
    assert f"{noun} messages (line 5)" in needed and "the crash of n3" in needed
    needless = summary(t, start + "pause n1\nadvance 140ms\nresume n1\nadvance 400ms\n")
    assert "caused by the pause of n1" in needless and "messages (line" not in needless


def test_a_picture_names_a_kind_of_fault_once(t):
    text = 'cluster 3\noption check_quorum on\nelect n1\nload "add 1" every 50ms\nadvance 200ms\n'
    text += "cut n2 -> n1\ncut n3 -> n1\nadvance 1s\n"
    assert "caused by the cut: " in story(t, text)
    assert "caused by the cut (line 6) and the cut (line 7)" in summary(t, text)


def test_a_reply_to_a_later_request_does_not_seem_to_time_the_disk(t):
    lines = 'converge\ncrash n3\ndisk n2 slow 120ms\npropose n1 "add 1" as w\nadvance 300ms\n'
    told = story(t, LED + lines + "restart n3\nadvance 300ms\n")
    # The reply to a heartbeat arrives first.  That heartbeat came 50 ms after the write began.
    assert re.search(r"heartbeat T1.*\n.*\(waited for the disk\)", told), told
    assert "the disk of n2 is slow (120ms for each write)" in told


def test_a_commit_names_a_quorum_that_its_arrow_does_not_show(t):
    lines = 'propose n1 "add 1"\nsettle until n2 last 2\ncrash n1\nadvance 1s\n'
    assert re.search(r"match 3 \(quorum n. n. n.\) · ", story(t, "cluster 5\nelect n1\n" + lines))
    assert "quorum" not in story(t, LED + lines + ROUTINE)


def test_the_pre_vote_that_lets_a_winner_stand_is_drawn(t):
    lines = "elect n1\ncut n1 -> n2\nadvance 1s\ncrash n1\nadvance 1s\n"
    told = story(t, "cluster 3\noption pre_vote on\n" + lines)
    assert told.rindex("denied") < told.index("pre-vote granted") < told.index("RequestVote n2")
    assert "keeps its term and its log" not in told  # of the last heartbeat before the crash


def test_each_loss_to_a_node_that_is_down_is_counted(t):
    lines = 'crash n2 n3\npropose n1 "add 1"\nadvance 1s\nrestart n2 n3\nconverge\n'
    told = story(t, LED + lines + ROUTINE)
    more = re.search(r"n1 → n2 n3 .* node is down \((\d+) more", told)[1]
    t.wavetank("run", "-q", "a.scenario").expect(0)
    assert 2 + int(more) == t.read("out/json/a.trace.jsonl").count('"reason":"crashed"') > 20


def test_a_refusal_is_followed_by_its_catch_up(t):
    told = story(t, "cluster 3\nspare n4\nelect n1\nadd n4\nadvance 1s\n")
    assert told.index("log is empty") < told.index("n4 appends 1@1") < told.index('writes "add n4"')


@pytest.mark.parametrize(("verb", "noun"), [("ignore", "ignored"), ("refuse", "refused")])
def test_an_outage_names_a_rule_that_catches_votes(t, verb, noun):
    text = f'{LED}load "add 1" every 50ms\n{verb} RequestVote "no"\ncrash n1\nadvance 1s\n'
    told = summary(t, text + "release RequestVote\nadvance 1s\n")
    assert f"the crash of n1 (line 5) and {noun} messages (line 4)" in told


def test_an_outage_names_the_rule_that_costs_the_leader_its_office(t):
    text = 'cluster 3\noption check_quorum on\nelect n1\nload "add 1" every 50ms\nadvance 200ms\n'
    text += 'ignore n2 n3 -> n1 AppendEntriesReply "late"\nadvance 2s\n'
    assert "caused by ignored messages (line 6)" in summary(t, text)


@pytest.mark.parametrize(
    "line", ["expect n1 leader", 'note "Still quiet"', "await n1 leader within 1s"]
)
def test_the_margin_keeps_the_order_of_the_script(t, line):
    text = f"cluster 3\npreset elected n1\nadvance 500ms\n{line}\nadvance 700ms\n"
    render(t, text, "a.svg").expect(0)
    found = re.findall(r'<text[^>]* y="([\d.]+)"[^>]*>([^<]*)', t.read("a.svg"))
    order = [text for _, text in sorted(found, key=lambda x: float(x[0]))]
    wanted = "advance 500ms.*(n1 leader|Still quiet).*advance 700ms"
    assert re.search(wanted, " ".join(order)), order


@pytest.mark.parametrize("fault", ["", "cut n1 -> n2"])
def test_hide_covers_a_message_in_flight(t, fault):
    text = 'cluster 3\nprepare "Start"\nelect n1\npropose n1 "add 1"\nsection "It"\n'
    render(t, f"{text}hide n1 -> n2\n{fault}\nsettle\n", "a.mmd").expect(0, not_err="warning")
    arrows = re.findall(r"(?m)^ *n1 -\S+ (n\d)", t.read("a.mmd"))
    assert arrows == ["n3"]


@pytest.mark.slow
def test_plantuml_that_will_be_too_small_names_the_folder(t):
    text = "cluster 3\n" + "elect n1\nelect n2\n" * 25
    render(t, text, "a.puml").expect(0, err=["too small to read", "--plantuml -o FOLDER"])
    render(t, text, "pages", "--plantuml").expect(0, not_err="too small")
    render(t, LED + ROUTINE, "b.puml").expect(0, not_err="too small")


@pytest.mark.parametrize("code", [0x1B, 0x7F, 0x80, 0x9B, 0x9F])
def test_no_control_character_reaches_a_picture(t, code):
    text = LED + 'ignore n1 -> n2 AppendEntries "a\u00a0b"\nheartbeat n1\nsettle\n'
    render(t, text.replace("\u00a0", chr(code)), "a.svg").expect(2, err=f"character 0x{code:02x}")
    t.wavetank("run", "-q", t.write("a.scenario", text)).expect(0)
    trace = t.read("out/json/a.trace.jsonl").replace("\u00a0", f"\\u{code:04x}")
    for name in "a.svg", "a.mmd", "a.puml", "a.txt":
        t.wavetank("render", t.write("b.trace.jsonl", trace), "-o", name).expect(0)
        assert chr(code) not in t.read(name)


def test_a_snapshot_that_is_sent_again_stands_above_the_entries_that_wait_for_it(t):
    text = LED + "crash n3\n" + 'propose n1 "add 1"\n' * 6 + "settle\nsnapshot n1\nrestart n3\n"
    text += "heartbeat n1\nsettle until message n3 -> n1 InstallSnapshotReply\n"
    text += 'drop n3 -> n1 InstallSnapshotReply\npropose n1 "add 10"\n'
    text += 'await n3 state "16" within 2s\n'
    told = story(t, text + ROUTINE)
    assert re.search(r'(?s)dropped.*"add 10" to n2:.*InstallSnapshot n1 → n3.*n3 appends 8@1', told)


def test_a_story_under_a_load_draws_the_first_append_that_a_cut_takes(t):
    text = LED + 'load "add 1" every 50ms\nadvance 200ms\nisolate n1\nadvance 1s\nheal\n'
    told = story(t, text + "advance 500ms\n" + ROUTINE)
    assert re.search(r"AppendEntries n1 → n2 n3 .*lost: cut \(\d+ more follow\)", told)


def test_the_logs_of_a_story_put_in_parentheses_what_no_node_has_committed(t):
    text = LED + ROUTINE + 'isolate n1\npropose n1 "add 1"\nsettle\n'
    render(t, text, "a.mmd").expect(0, err="drew the story")
    assert "in parentheses: not committed" in t.read("a.mmd")
