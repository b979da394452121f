"""A node of any engine acts as the leader only of a term that it has won."""

import json
from pathlib import Path

import pytest
import threaded
from scripted import append, config, play, run_script, save, step

MESSAGES = {
    "RequestVote": {},
    "RequestVoteReply": {"granted": "yesno"},
    "AppendEntries": {"prev": "entry"},
    "AppendEntriesReply": {"ok": "yesno", "match": "number"},
    "InstallSnapshot": {"last": "entry"},
    "Ballot": {},
}
LEADS = step("n1", role="leader", leader="n1")


def send(kind, to, term, **values):
    return {"do": "send", "type": kind, "to": to, "term": term, "after": "writes", **values}


def campaigns(term):
    return step("n1", save(term, "n1"), send("RequestVote", "n2", term), role="candidate")


def replies(kind="RequestVoteReply", **values):
    return step("n2", save(1, "n1"), send(kind, "n1", 1, **values))


WINS = [campaigns(1), replies(granted=True), "deliver n2 -> n1", LEADS]


def run(t, steps, nodes=3):
    return play(t, [f"cluster {nodes}", *steps], messages=MESSAGES)


def broken_rules(t):
    events = map(json.loads, t.lines("out/json/x.trace.jsonl"))
    return [e["rule"] for e in events if e.get("kind") == "violation"]


LEGAL = {
    "majority": WINS,
    "vote_of_another_name": [campaigns(1), replies("Ballot"), "deliver n2 -> n1", LEADS],
    "late_request_of_its_term": [
        *WINS,
        step("n1", save(2), send("AppendEntries", "n2", 1, prev="0@0"), role="follower"),
    ],
    "snapshot_of_a_follower": [*WINS, step("n2", send("InstallSnapshot", "n3", 1, last="1@1"))],
}


@pytest.mark.parametrize("name", LEGAL)
def test_a_winner_leads(t, name):
    run(t, LEGAL[name]).expect(0)


WRONG = {
    "vote_on_its_way": [campaigns(1), replies(granted=True), LEADS],
    "refusal": [campaigns(1), replies(granted=False), "deliver n2 -> n1", LEADS],
    "vote_of_an_earlier_term": [*WINS[:2], campaigns(2), *WINS[2:]],
    "deposed_leader_appends": [
        *WINS,
        step("n1", save(2), send("AppendEntries", "n2", 2, prev="0@0"), role="follower"),
    ],
}


@pytest.mark.parametrize("name", WRONG)
def test_any_other_leader_is_a_violation(t, name):
    words = ["Election Safety is violated", "n1 has got no vote of another node"]
    run(t, [*WRONG[name], "expect n3 follower"]).expect(1, out=words)
    assert broken_rules(t) == ["leads_without_majority"]


def test_half_of_the_votes_are_too_few(t):
    run(t, WINS, nodes=4).expect(1, out="n1 has got a vote only from n2 since it entered")


def test_a_run_in_which_the_mistake_does_harm_reports_the_harm(t):
    rival = step("n2", save(1, "n2"), role="leader", leader="n2")
    run(t, [campaigns(1), LEADS, rival]).expect(1)
    assert broken_rules(t) == ["two_leaders"]


def test_a_scenario_can_expect_it(t):
    engine_steps = [*WRONG["refusal"], 'expect violation "Election Safety"']
    answers = [s[1] for s in engine_steps if not isinstance(s, str)]
    t.write("s.json", json.dumps({"greeting": {"messages": MESSAGES}, "answers": answers}))
    lines = [s if isinstance(s, str) else s[0] for s in ["cluster 3", *engine_steps, ""]]
    engine = threaded.engine("s.json", source=threaded.SOURCE.with_name("scripted_engine.py"))
    t.wavetank("run", "--engine", engine, t.scenario("x.scenario", "\n".join(lines))).expect(0)


@pytest.mark.parametrize(
    ("kind", "value"), [("AppendEntries", "prev"), ("InstallSnapshot", "last")]
)
def test_a_request_names_no_entry_of_a_later_term(t, kind, value):
    late = step("n1", send(kind, "n2", 1, **{value: "1@2"}))
    run(t, [*WINS, late]).expect(1, out="no leader of term 1 can have the entry 1@2")
    assert broken_rules(t) == ["sends_later_entry"]


FORMER_CAUSE = (
    "assertion: does not hold: only the winner of a term's election sends requests as its leader"
)


@pytest.mark.slow
@pytest.mark.long
def test_a_search_finds_it_and_knows_it_by_the_former_assertion(t):
    source = threaded.SOURCE.read_text("utf-8").replace(
        "len(self.voters) // 2 + 1:", "max(len(self.voters) // 2, 1):"
    )
    engine = threaded.engine(source=t.path(t.write("lenient.py", source)))
    search = ("fuzz", "-j1", "--json", "--engine", engine, "--seeds", "1..3")
    lines = map(json.loads, t.wavetank(*search).out.splitlines())
    (file,) = (f["file"] for f in lines if "without the votes" in f.get("cause", ""))
    t.wavetank("run", "--engine", engine, file).expect(1, out="has got no vote of another node")
    path = Path(t.path(file))
    kept = [line for line in t.lines(file) if not line.startswith("# Cause for --known")]
    path.write_text("\n".join([*kept, f"# Cause for --known: {FORMER_CAUSE}", ""]), "utf-8")
    t.wavetank(*search, "--known", "found", "--found", "again").expect(0, not_err="--known:")


def test_a_commit_by_members_that_have_just_ended_names_no_supporters(t):
    removal = append(1, config(1))
    steps = [
        *WINS,
        step("n1", removal),
        step("n2", removal, send("AppendEntriesReply", "n1", 1, ok=True, match=1)),
        "deliver n2 -> n1",
        step("n1", voters="n1 n3"),
        step("n1", commit=1),
    ]
    run(t, steps).expect(1, out="] commit 1\n")
    run_script(t, ["cluster 3", *steps], "--verbose", messages=MESSAGES).expect(
        1, out="config n1 n3 at 1\n"
    )
