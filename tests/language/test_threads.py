"""`preempt` and `proceed`: events, warnings, other engines, and half-finished state."""

import json
import re
import sys

import pytest
from harness import ROOT
from threaded import PLACE, RACE, SOURCE, STATEMENT, engine, run_race

TRACE = "out/json/race.trace.jsonl"
SCRIPTED = f"{sys.executable} -S {ROOT}/tests/engines/scripted_engine.py script.json"


def events(t, *kinds):
    return [e for e in map(json.loads, t.lines(TRACE)) if e.get("kind") in kinds]


def test_a_stop_and_its_end_are_events(t):
    run_race(t).expect(0, not_err="warning")
    command, stop, end = events(t, "command")[0], *events(t, "preempt", "proceed")
    assert stop["stack"][0] == f"count_vote ({PLACE})" and len(stop["stack"]) == 2
    assert (stop["asked"], end["stopped"]) == (command["seq"], stop["seq"])
    for e in (stop, end):
        assert (e["node"], e["thread"], e["place"]) == ("n1", "thread of receive", PLACE)
        assert (e["function"], e["statement"]) == ("count_vote", STATEMENT)


@pytest.mark.slow
def test_a_race_is_a_violation_and_replays_exactly(t):
    run_race(t, "office").expect(1, out="n1 became leader of term 2")
    t.wavetank("replay", "--engine", engine("office"), TRACE).expect(0, out="the same again")
    t.wavetank("check", TRACE).expect(1, err="Election Safety")


def test_the_statement_decides_and_not_the_line(t):
    text = RACE.replace(f'"{PLACE}"', f'"elsewhere:1" in "count_vote" before "{STATEMENT}"')
    run_race(t, "office", text=text).expect(1, out="Election Safety", not_err="warning")


def test_a_place_that_stops_nothing_fails_unless_tolerant(t):
    text = f"""cluster 3
preempt n1 at "nowhere:1"
repeat 2
  preempt n2 at "{PLACE}"
  proceed n2
end
preempt n3 at "{PLACE}"
crash n3
proceed n3
preempt n2 pick 15
preempt n1 at "{PLACE}"
"""
    run_race(t, text=text).expect(1, out="line 2: there is no such place", not_err="warning")
    err = run_race(t, text=f"tolerant\n{text}").expect(0).err
    assert re.findall(r"race.scenario:(\d+):\d+: warning: (.*)", err) == [
        ("3", "there is no such place: no thread can stop at nowhere:1"),
        *((line, f"no thread of {node} stopped at {PLACE}")
          for line, node in (("5", "n2"), ("8", "n3"), ("12", "n1"))),
    ]  # fmt: skip


@pytest.mark.slow
@pytest.mark.parametrize("options", [[], ["--seeds", "1..2"]])
def test_a_tolerant_race_whose_place_is_gone_is_not_applicable_in_every_format(t, options):
    def results(text, *mistakes, code=0):
        done = run_race(t, *mistakes, text=text,
                        options=["--junit", "r.xml", "--tap", *options]).expect(code)
        return t.read("r.xml"), done.out

    gone, why = 'preempt n2 at "nowhere:1"\n', "no such place: no thread can stop at nowhere:1"
    assert "<failure" in results(RACE + gone, code=1)[0]
    junit, tap = results("tolerant\n" + RACE + gone)
    assert re.search(f'<skipped message=".*{why}"', junit) and re.search(f"# SKIP .*{why}", tap)
    run_race(t, text="tolerant\n" + RACE + gone, options=options).expect(
        0, out="0 passed, 0 failed, 1 not applicable"
    )
    done = run_race(t, text="tolerant\n" + RACE + gone, options=["--json", *options]).expect(0)
    result = json.loads(done.out.splitlines()[0])
    assert result["result"] == "not applicable" and why in result["message"]
    assert "<skipped" not in results("tolerant\n" + RACE + f'preempt n2 at "{PLACE}"\n')[0]
    assert "<failure" in results(RACE.replace("isolate", gone + "isolate"), "office", code=1)[0]


def engine_with(t, field):
    """Returns a copy of the engine whose greeting has this text for its capabilities."""
    t.write("copy.py", SOURCE.read_text("utf-8").replace('"can": ["preempt"]', field))
    return engine(source=t.path("copy.py"))


@pytest.mark.slow
def test_check_lists_the_packages_with_stopping_points_as_plain_text(t):
    def check(points):
        """This engine does nothing, so only the first trials are made."""
        t.write("script.json", json.dumps({"greeting": {"stopping_points": points}, "answers": []}))
        return t.wavetank("check", "--engine", SCRIPTED)

    check(["a/raft", "b\a\nc"]).expect(1, out="are in these packages:\n  a/raft\n  b\\x07\n")
    check([]).expect(1, out="no package has stopping points")
    check(3).expect(2, err="'stopping_points' that are no list of strings")


@pytest.mark.slow
def test_a_search_says_that_a_library_with_threads_has_no_stopping_points(t):
    search = ["fuzz", "--seeds", "1..1", "--engine"]
    t.wavetank(*search, engine_with(t, '"can": []')).expect(0, not_out="no race")
    t.wavetank(*search, engine_with(t, '"can": ["preempt"], "stopping_points": ["a"]')).expect(
        0, not_out="no race")
    search.append(engine_with(t, '"stopping_points": []'))
    t.wavetank(*search, "--shard", "1/1").expect(0, out="no race was tried")
    t.wavetank("fuzz", "--json", "--merge", "found", "--found", "merged").expect(
        0, out='"no_stopping_points":true')


def test_a_crash_ends_a_stopped_thread_and_a_shutdown_lets_it_go_on(t):
    stop = f'preempt n1 at "{PLACE}"\ntimeout n1\nsettle\n'
    text = f"cluster 3\n{stop}crash n1\nrestart n1\nproceed n1\n{stop}shutdown n1\n"
    run_race(t, text=text).expect(0, not_err="warning")
    kinds = [e["kind"] for e in events(t, "preempt", "proceed", "crash")]
    assert kinds == ["preempt", "crash", "preempt", "proceed", "crash"]


def test_other_engines_find_it_not_applicable(t):
    t.write("race.scenario", RACE.replace("cluster 3", "cluster 3\ntolerant"))
    t.wavetank("run", "race.scenario").expect(
        0, out="not applicable  race  line 4: the engine 'native' cannot stop one of its threads"
    )
    t.wavetank("check", "race.scenario").expect(0)


@pytest.mark.parametrize("command", ["preempt", "proceed"])
def test_the_example_of_the_help_passes(t, command):
    reference = t.wavetank("help", "--reference").expect(0).out
    example = re.search(rf"^#+ `{command}`.*?```scenario\n(.*?)```", reference, re.M | re.S)[1]
    run_race(t, text=example.replace("raft.go:383", PLACE)).expect(0, not_err="warning")


@pytest.mark.parametrize(
    ("line", "error"),
    [
        ("preempt n1 at raft.go:3", 'the place must stand in "quotes"'),
        ('preempt n1 at ""', "the place is empty"),
        ('preempt n1 at "a:1" in "f"', "'before'"),
        ("preempt n1 pick x", "a number"),
    ],
)
def test_a_wrong_place_is_a_mistake(t, line, error):
    t.wavetank("check", t.scenario("x.scenario", f"cluster 3\n{line}\n")).expect(2, err=error)


# ---- half-finished state, from scripted answers ---------------------------------------------

STOP = {"do": "preempted", "request": 1, "thread": "worker", "place": "a:1"}
TWO = {"voters": ["n1", "n2"]}


def save(term, vote):
    return {"do": "save", "term": term, "vote": vote}


def append(index, **entry):
    return {"do": "append", "index": index, "entries": [{"term": 1, "kind": "noop", **entry}]}


def leads(*actions, **state):
    own = {"role": "leader", "term": 1, "vote": "n1", "leader": "n1"}
    return own | {"do": [save(1, "n1"), *actions]} | state


# The answer of n2 before, the half-finished answer of n1, what finishes it, and the violation.
HALF_DONE = {
    "the term is saved before it is in memory": (
        None, {"term": 1, "do": [save(2, "")]}, {"term": 2, "do": []}, "monotonic term"),
    "the role is not given up yet": (
        leads(vote="n2", leader="n2", do=[save(1, "n2")]),
        {"role": "leader", "term": 1, "do": [save(1, "")]}, {"role": "follower", "do": []},
        "Election Safety"),
    "the commit index is ahead of the log": (
        None, {"commit": 1, "do": []}, {"commit": 0, "do": []}, "monotonic commit"),
    "the members lag behind the log": (
        None, {"term": 1, "do": [save(1, ""), append(1, kind="config", data="x", members=TWO)]},
        {"members": TWO, "do": [append(2)]}, "Election Safety"),
}  # fmt: skip


def run_answers(t, answers, lines):
    greeting = {"can": ["preempt", "change", "snapshot"], "synchronous_writes": True}
    t.write("script.json", json.dumps({"greeting": greeting, "answers": answers}))
    t.scenario("race.scenario", "cluster 3\n" + "".join(f"{line}\n" for line in lines))
    return t.wavetank("run", "--engine", SCRIPTED, "race.scenario")


def stopping(answer):
    return answer | {"do": [*answer["do"], STOP]}


@pytest.mark.parametrize("case", HALF_DONE)
@pytest.mark.slow
def test_half_finished_state_is_judged_only_if_it_stays(t, case):
    first, half, finished, invariant = HALF_DONE[case]
    lines = ["timeout n2"] * bool(first) + ['preempt n1 at "a:1"', "timeout n1", "proceed n1"]
    lines.insert(0, 'option waive "only_leader_appends"')  # the script has no leader
    answers = [first] * bool(first) + [stopping(half)]
    run_answers(t, [*answers, finished | {"call": "proceed"}], lines).expect(0)
    t.wavetank("check", TRACE).expect(0)
    stays = {"call": "proceed", "do": finished["do"]}
    run_answers(t, [*answers, stays], lines).expect(1, out=[invariant, "| proceed n1"])


@pytest.mark.slow
def test_a_half_written_vote_counts_only_if_it_stays(t):
    voted = {"term": 1, "vote": "n2", "do": [save(1, "n2")]}
    half = stopping({"term": 2, "do": [save(2, "n2")]})
    lines = ["timeout n1", 'preempt n1 at "a:1"', "timeout n1", "proceed n1"]
    for actions, vote in (([save(2, "n3")], "n3"), ([], "n2")):
        end = {"call": "proceed", "vote": vote, "do": actions}
        run_answers(t, [voted, half, end], lines).expect(0)
        assert [(e["term"], e["candidate"]) for e in events(t, "vote")] == [(1, "n2"), (2, vote)]


def test_a_stopped_thread_compacts_the_log_when_it_goes_on(t):
    """The snapshot has the state of its own index, although more is applied by then."""
    entry = {"do": "append", "entries": [{"term": 1, "data": "1 add 5"}], "index": 2}
    answers = [
        leads(append(1), commit=1, members={"voters": ["n1"]}),
        {"call": "snapshot", "do": [STOP]},
        {"commit": 2, "do": [entry]},
        {"call": "proceed", "do": [{"do": "compact", "last": "1@1"}]},
    ]
    lines = ["spare n2 n3", "timeout n1", 'preempt n1 at "a:1"', "snapshot n1"]
    lines += ['propose n1 "add 5"', "snapshot n1", "proceed n1", "crash n1", "restart n1"]
    run_answers(t, answers, [*lines, 'expect n1 applied 1 state "0"']).expect(0)


def test_what_leaves_a_preempted_node_is_judged_at_once(t):
    def grants(to):
        reply = {"do": "send", "to": to, "type": "RequestVoteReply", "term": 1, "granted": True}
        reply["after"] = "writes"
        return {"term": 1, "vote": to, "do": [save(1, to), reply]}

    lines = ['preempt n1 at "a:1"', "timeout n1", "timeout n1"]
    run_answers(t, [stopping(grants("n2")), grants("n3")], lines).expect(1, out="votes twice")


@pytest.mark.parametrize(
    ("action", "complaint"),
    [
        (STOP | {"request": 2}, "stops a thread for a request that is not open"),
        (STOP | {"thread": ""}, "names no thread or no place"),
        (STOP | {"stack": [1]}, "a 'stack' that is no list of strings"),
        ({"do": "no_place", "why": "x"}, "says 'no_place', but was not asked for 'preempt'"),
    ],
)
def test_a_wrong_report_of_a_stop_is_the_engines_failure(t, action, complaint):
    lines = ['preempt n1 at "a:1"', "timeout n1"]
    run_answers(t, [{"do": [action]}], lines).expect(1, out=complaint)


def test_a_deadlock_is_reported_with_its_stacks(t):
    text = f'cluster 3\npreempt n1 at "{PLACE}"\ntimeout n1\nsettle\npropose n1 "add 1"\n'
    run_race(t, "deadlock", text=text).expect(
        1, out=["has a deadlock: 2 threads wait for each other", "thread of timer waits in"]
    )


@pytest.mark.slow
def test_conformance_does_not_count_a_race_whose_place_is_gone(t):
    path = t.write("race.scenario", f'tolerant\n{RACE}preempt n2 at "nowhere:1"\n')
    options = "--scenarios", path, "--seeds", "none"
    t.wavetank("conformance", engine(), *options).expect(
        2, out="0 judged to the end, 0 failed, 1 not judged", err="no run of threaded was judged"
    )
