"""`ignore`, `refuse` and `inject` with a reason tell a bug that one node has."""

import html
import json
import re
from pathlib import Path

import pytest
from c_templates import replaced_plugin
from short_scripts import run, write

STORIES = sorted((Path(__file__).parent / "bugs_of_one_node").glob("*.scenario"))
LED = "cluster 3; preset elected n1"
WRITE = 'propose n1 "add 1"'
DEAF = f'{LED}; ignore n1 -> n3 AppendEntries "it sleeps"; {WRITE}; settle'
VOTE = 'cluster 3; refuse n1 -> n2 RequestVote "it sulks"; timeout n1; settle'
FORGED = f'{LED}; inject n2 -> n3 AppendEntries prev 1@1 "it dreams"; settle'

PASSING = {
    "a caught message changes no term": """
        cluster 3; ignore n1 -> n2 "x"; elect n1; expect n2 term 0 and n3 term 1""",
    "nor does it restart a timer": f"""
        {LED}; ignore n1 -> n3 "x"; await n3 term at least 2 within 1s""",
    "fields select": f"""
        {LED}; ignore n1 -> n3 AppendEntries entries 0 "x"; heartbeat n1; {WRITE}; settle
        expect n3 last 2 and event deliver scripted ignore 1 times""",
    "a message in flight is caught": f"""
        {LED}; {WRITE}; ignore n1 -> n3 "x"; settle; expect n3 last 1""",
    "one message": """
        cluster 3; timeout n1; ignore #1 "x"; settle; expect n2 vote nobody and n3 vote n1""",
    "both directions": f"""
        {LED}; ignore n3 <-> n1 "x"; {WRITE}; timeout n3; deliver n1 -> n3; deliver n3 -> n1
        expect n1 leader and n3 last 1""",
    "all links": 'cluster 3; ignore RequestVote "x"; never leader within 1s',
    "its own filter ends it": f"{DEAF}; release n1 -> n3 AppendEntries; converge; expect n3 last 2",
    "a wider filter ends it": f"{DEAF}; release n1 <-> n3; converge; expect n3 last 2",
    "heal and a restart do not": f"""
        {DEAF}; heal; restart n3; heartbeat n1; settle; expect n3 last 1""",
    "a release ends it on its own link": f"""
        {LED}; ignore n1 -> n2 n3 "x"; {WRITE}; settle; release n1 -> n2; heartbeat n1; settle
        expect n2 last 2 and n3 last 1""",
    "a hold comes first": f"""
        {LED}; hold n1 -> n3 AppendEntries entries 1; ignore n1 -> n3 "x"; {WRITE}; settle
        expect queue 1; release n1 -> n3 AppendEntries entries 1; settle; expect n3 last 1""",
    "the oldest rule acts": f"""
        {LED}; ignore n1 -> n3 AppendEntries entries 0 "x"; refuse n1 -> n3 AppendEntries "y"
        heartbeat n1; deliver n1 -> n3; expect no message n3 -> n1
        {WRITE}; deliver n1 -> n3; expect message n3 -> n1 AppendEntriesReply ok no prev 1""",
    "busy": f"""
        {LED}; ignore n1 -> n3 AppendEntries prev 2@1 "x"; {WRITE}; {WRITE}; busy n3
        expect n3 last 2 durable 2""",
    "tcp": f"""
        cluster 3; option network tcp; elect n1; ignore n1 -> n3 AppendEntries "x"; {WRITE}; settle
        expect n3 last 1; release n1 -> n3 AppendEntries; converge; expect n3 last 2""",
    "a refusal has the sender's higher term": """
        cluster 3; refuse n1 -> n2 RequestVote "x"; timeout n1; deliver n1 -> n2
        expect message n2 -> n1 RequestVoteReply term 1 granted no""",
    "a refusal has the receiver's higher term": """
        cluster 3; preset term n2 5; refuse n1 -> n2 RequestVote "x"; timeout n1; deliver n1 -> n2
        deliver n2 -> n1; expect n1 follower term 5""",
    "a refused pre-vote raises no term": """
        cluster 3; option pre_vote on; refuse PreVote "x"; advance 1s; expect all term 0""",
    "many rules": f"""
        {LED}; repeat 20; ignore n1 -> n3 "x"; heartbeat n1; settle; release n1 -> n3; end""",
    "a quoted value is no reason": f"""
        {LED}; inject n1 -> n3 AppendEntries prev 1@1 entries "2@1 add 1"; settle
        expect n3 last 2 and not event send scripted inject""",
}
MISTAKES = {
    "ignore n1 -> n2": "'ignore' needs a reason",
    'ignore n1 -> n2 " "': "the reason is empty",
    f'ignore n1 -> n2 "{"x" * 121}"': "at most 120 characters",
    'refuse n1 -> n2 "x"': "'refuse' needs the type",
    'refuse n1 -> n2 InstallSnapshot "x"': "only a vote or an append can be refused",
    'refuse n1 -> n2 AppendEntriesReply "x"': "only a vote or an append can be refused",
    "send n1 -> n2 AppendEntries": "'send'",
}


@pytest.mark.parametrize("path", STORIES, ids=lambda path: path.stem)
def test_a_reported_bug_can_be_told(t, path):
    t.wavetank("run", "--no-trace", str(path)).expect(0)


@pytest.mark.parametrize("name", PASSING)
def test_what_a_rule_does(t, name):
    run(t, PASSING[name], "--no-trace").expect(0)


@pytest.mark.parametrize("line", MISTAKES)
def test_a_mistake_is_named(t, line):
    run(t, f"cluster 3; {line}").expect(2, err=MISTAKES[line])


def test_the_trace_marks_the_steps_as_the_scripts(t):
    run(t, f"{VOTE}; {FORGED.removeprefix(LED)}").expect(0)
    (trace,) = Path(t.folder).rglob("*.jsonl")
    events = [json.loads(line) for line in trace.read_text().splitlines()]
    steps = [e for e in events if "scripted" in e]
    assert [(e["kind"], e["scripted"], e.get("ignored") or e["why"]) for e in steps] == [
        ("deliver", "refuse", "it sulks"),
        ("send", "refuse", "it sulks"),
        ("send", "inject", "it dreams"),
    ]
    (command,) = [e for e in events if e.get("seq") == steps[0]["rule"]]
    assert command["verb"] == "refuse" and steps[1]["cause"] == steps[0]["seq"]
    t.wavetank("replay", str(trace)).expect(0, out="the same again")


@pytest.mark.parametrize(
    ("script", "reason"), [(DEAF, "it sleeps"), (VOTE, "it sulks"), (FORGED, "it dreams")]
)
@pytest.mark.parametrize("view", ["--messages", "story", "--summary"])
def test_every_diagram_has_the_reason(t, script, reason, view):
    is_story = view == "story"
    script += (
        f"; {WRITE}; advance 50ms; crash n1; advance 1s; restart n1; advance 1s" * is_story
    )  # more than a page
    for ending in "svg", "mmd", "puml", "txt":
        options = [view] * (not is_story)
        done = t.wavetank("render", *options, "-o", f"x.{ending}", write(t, script)).expect(0)
        assert ("the story," in done.out + done.err) == is_story
        text = html.unescape(re.sub(r"<[^<>\n]*>", "", t.read(f"x.{ending}")))
        rows = [x for x in text.splitlines() if reason.split()[1] in x]
        if view != "--summary":  # the line of the script does not count
            rows = [x for x in rows if not re.search(r"(ignore|refuse|inject) n\d", x)]
        assert rows and "forged" not in text, text


def test_a_reason_names_the_line(t):
    run(t, f"{DEAF}; expect n3 last 2").expect(
        1, out='n3 ignores AppendEntries, as line 3 says: "it sleeps"'
    )


@pytest.mark.parametrize("verb", ["ignore", "refuse"])
def test_a_healed_cut_is_not_blamed_for_the_time_in_which_a_rule_acts(t, verb):
    script = f"""
        {LED}; crash n2; isolate n3; {WRITE} as w; advance 20ms
        {verb} n1 -> n3 AppendEntries "it sleeps"; heal; advance 100ms
        release n1 -> n3 AppendEntries; await w ok within 100ms"""
    run(t, script).expect(0)
    events = map(json.loads, t.lines("out/json/x.trace.jsonl"))
    commit = max(event["seq"] for event in events if event.get("kind") == "commit")
    keys = f":goto {commit}\n:why\n"
    why = t.wavetank("replay", "--step", "out/json/x.trace.jsonl", stdin=keys).expect(0).out
    assert re.findall(r"(\d+)ms .*\(cut, line 5\)", why) == ["50"], why


def test_the_harm_is_judged(t):
    lie = 'inject n2 -> n1 AppendEntriesReply ok yes match 2 "it confirms what it lacks"'
    script = f'{LED}; ignore n1 -> n2 n3 "x"; {WRITE}; {lie}; settle'
    run(t, script).expect(1, out='"Committed stays" violated')


def test_no_step_of_a_library_is_blamed_for_a_caught_message(t):
    engine = replaced_plugin(t, "plain")
    script = f"""
        cluster 3; elect n1; ignore n1 -> n3 AppendEntries "x"; {WRITE}; advance 100ms
        release n1 -> n3 AppendEntries; ignore RequestVote "y"; crash n1; advance 1s"""
    run(t, script, "--engine", engine).expect(0, not_out="breaks")
    run(t, VOTE, "--engine", engine).expect(0, out="not applicable")


def test_every_order_tells_states_apart_by_their_rules(t):
    script = f"{DEAF}; release n1 -> n3; {WRITE}; settle; expect n3 last 3"
    run(t, f"{DEAF}; expect n3 last 1", "--every-order").expect(0)
    run(t, f"{VOTE}; expect n2 vote nobody and n1 leader", "--every-order").expect(0)
    run(t, script.replace("last 3", "last 1"), "--every-order").expect(1)


def test_shrink_keeps_only_the_rule_that_matters(t):
    script = f"""
        {LED}; ignore n1 -> n2 AppendEntries "needless"; heartbeat n1; settle
        release n1 -> n2 AppendEntries; ignore n1 -> n3 AppendEntries "it sleeps"
        {WRITE} as w; await n3 has w within 100ms"""
    t.wavetank("shrink", write(t, script)).expect(1)
    small = t.read("found/x-shrunk.scenario")
    assert '"it sleeps"' in small and "needless" not in small and "release" not in small
