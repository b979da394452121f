"""What an engine can ask of the simulator beyond the thesis: wake-ups, extras and modes."""

import json
import shlex
import subprocess
import sys

import pytest
from harness import ROOT, check
from scripted import append, members, noop, play, save, step

TRACE = "out/json/x.trace.jsonl"
TICKS = 'cluster 3\noption modes "ticks"\n'
ENGINE = ["--engine", shlex.join([sys.executable, "-S", f"{ROOT}/tests/engines/design_engine.py"])]
WAKER = """import json, sys
for line in sys.stdin:
    call = json.loads(line)
    now, answer = call.get("now"), {}
    if call["call"] == "hello":
        answer = {"protocol": 1, "cannot": [], "name": "waker", "messages": {"RequestVote": {}}}
    elif call["call"] in ("start", "wake"):
        answer = {"do": [{"do": "wake", "at": NEXT}]}
    print(json.dumps(answer), flush=True)
"""


def calls(t, name):
    sent = [json.loads(line[line.index("{") :]) for line in t.lines("log") if '"now"' in line]
    return [call for call in sent if call["call"] == name]


def run(t, text, *options):
    return t.wavetank("run", *ENGINE, *options, t.scenario("x.scenario", text))


def waker(t, next_time, text):
    t.write("waker.py", WAKER.replace("NEXT", next_time))
    engine = ["--engine", shlex.join([sys.executable, "-S", "waker.py"]), "--engine-log", "log"]
    return t.wavetank("run", *engine, t.scenario("x.scenario", f"cluster 1\n{text}"))


def wake_times(t, text):
    """The node's clock at each wake-up of an engine that asks for the next 10 ms later."""
    waker(t, "now + 10000", text).expect(0, out="1 passed")
    times = [call["now"] // 1000 for call in calls(t, "wake")]
    return times[: len(times) // 2]  # the run is repeated


def disk_after(t, steps):
    play(t, ["cluster 1", "tolerant", *steps], "--engine-log", "log").expect(0, out="1 passed")
    return calls(t, "start")[-1]["disk"]


def extras(disk):
    return disk.get("extra"), [entry.get("extra") for entry in disk["entries"]]


def write(vote, index, *texts):
    entries = [noop(1) | {"extra": text} for text in texts]
    return step("n1", save(1) | {"extra": vote}, append(index, *entries))


@pytest.mark.slow
@pytest.mark.long
def test_wake_ups_follow_the_nodes_clock_while_time_flows(t):
    cases = {
        "settle\nadvance 35ms\nsettle\n": [10, 20, 30],
        "drift n1 50%\nadvance 21ms\n": [10, 20, 30],
        "skew n1 1176h\nadvance 15ms\n": [4233600000, 4233600010],
        "advance 15ms\nskew n1 -10ms\nadvance 16ms\n": [10, 20],
        "pause n1\nadvance 55ms\nresume n1\nadvance 11ms\n": [55, 65],
        "advance 5ms\ncrash n1\nadvance 20ms\nrestart n1\nadvance 11ms\n": [35],
    }
    for text, wanted in cases.items():
        check(wake_times(t, text) == wanted, (text, t.read("log")))


@pytest.mark.slow
def test_a_request_replaces_or_cancels_the_earlier_one(t):
    def wake(**fields):
        return step("n1", {"do": "wake", **fields})

    second = 10**9  # each timeout moves the clock by so much
    steps = [wake(at=2 * second + 1), wake(at=2 * second + 7), "advance 1ms"]
    steps += [wake(at=4 * second + 1), wake(stop=True), "advance 1ms", wake(at=2**63 - 1)]
    play(t, ["cluster 1", "tolerant", *steps, "advance 1ms"], "--engine-log", "log").expect(0)
    check({call["now"] for call in calls(t, "wake")} == {2 * second + 7}, t.read("log"))
    play(t, ["cluster 1", wake()]).expect(1, out="asks to 'wake' without 'at' or 'stop'")


@pytest.mark.slow
def test_idle_wake_ups_leave_no_event_and_pass_no_limit(t):
    waker(t, "now + 1000", "option advance_limit 10\nadvance 1s\n").expect(0, out="1 passed")
    check(len(calls(t, "wake")) == 2000 and '"timer"' not in t.read(TRACE), t.read(TRACE))
    stuck = waker(t, "now + 10000", "await leader within 2s\n").expect(1)
    check("wake" not in stuck.out.replace("waker", ""), stuck.out)


@pytest.mark.slow
def test_an_engine_that_never_lets_time_pass_fails(t):
    past = "asked 1000 times in a row to be woken at a time that is not in the future"
    for next_time in ("now", "0"):
        waker(t, next_time, "advance 1s\n").expect(1, out=[past, "Skip the ticks"])
    waker(t, "now + 10", "advance 1h\n").expect(1, out="in less than 100us, and did nothing")


@pytest.mark.slow
@pytest.mark.long
def test_ticks_elect_a_leader_and_are_shown_only_when_they_act(t):
    text = TICKS + "await leader within 1s\nadvance 1s\nheartbeat leader\n"
    run(t, text).expect(0, out="1 passed")
    events = [json.loads(line) for line in t.lines(TRACE)]
    timers = [e for e in events if e.get("kind") == "timer"]
    check([e["timer"] for e in timers[-2:]] == ["wake", "heartbeat"], timers)
    check(20 <= len(timers) <= 24, timers)
    check(all(any(x.get("cause") == e["seq"] for x in events) for e in timers), timers)
    check(events[0]["options"]["modes"] == "ticks", events[0])
    t.wavetank("check", TRACE).expect(0)
    t.wavetank("replay", *ENGINE, TRACE).expect(0)
    run(t, TICKS + "elect n1\nadvance 60ms\nexpect n1 leader\n", "--every-order").expect(0)


@pytest.mark.slow
@pytest.mark.long
def test_a_stuck_run_does_not_blame_the_timer_that_ticks_replace(t):
    text = TICKS + 'elect n1\nisolate n1\nrequest c "add 1" to n1 as one\npause n2 n3\n'
    result = run(t, text + "await one ok within 20s\n").expect(1, not_out="never fired")
    check(len(result.out.splitlines()) < 80, result.out)


@pytest.mark.slow
@pytest.mark.long
def test_modes_reach_the_engine_and_others_are_not_applicable(t):
    run(t, 'cluster 1\nwith modes "" "spare ticks"\n', "--engine-log", "log").expect(0, "2 passed")
    check({" ".join(c["modes"]) for c in calls(t, "start")} <= {"", "ticks spare"}, t.read("log"))
    run(t, "cluster 1\n", "--engine-log", "log", "--option", "modes=spare ticks").expect(0)
    check(calls(t, "start")[0]["modes"] == ["ticks", "spare"], t.read("log"))
    run(t, 'cluster 1\noption modes "spare tick"\n').expect(2, err="did you mean 'ticks'?")
    lacks = "cannot run in the mode 'batches'; it has ticks spare"
    run(t, 'cluster 1\noption modes "spare batches"\n').expect(0, out=["1 not applicable", lacks])
    t.wavetank("run", "x.scenario").expect(0, out=["1 not applicable", "it has no modes"])
    mistakes = {
        'modes "a,b"': "a mode is a word",
        'modes "a a"': "listed twice",
        'modes "a b c d e f g h i j k l m n o p q"': "at most 16 modes",
        "n1 modes ticks": "cannot be set for single nodes",
    }
    for option, mistake in mistakes.items():
        run(t, f"cluster 1\noption {option}\n").expect(2, err=mistake)
    play(t, ["cluster 1"], modes=["two words"]).expect(2, err="a mode is a word")


@pytest.mark.slow
@pytest.mark.long
def test_extras_are_exactly_as_durable_as_their_write(t):
    first, second = write('é"1', 1, "a", "", "c"), write("2", 4, "d", "e")
    reboot = ["crash n1", "restart n1"]
    before, after = ('é"1', ["a", None, "c"]), ("2", ["a", None, "c", "d", "e"])
    cases = [
        ([first, second, *reboot], after),
        ([first, "hold disk n1", second, *reboot], before),
        ([first, "hold disk n1", second, *reboot, "release disk n1", *reboot], before),
        ([first, step("n1", save(1) | {"extra": "only"}), *reboot], ("only", before[1])),
        ([first, step("n1", save(1)), *reboot], (None, before[1])),
        ([first, step("n1", append(3)), step("n1", append(3)), *reboot], ('é"1', ["a", None])),
        ([first, step("n1", save(2), append(2, noop(2))), *reboot], (None, ["a", None])),
        ([first, write("2", 2, "B", "C", "D"), *reboot], ("2", ["a", "B", "C", "D"])),
        ([first, "corrupt disk n1 entry 2", *reboot], ('é"1', ["a"])),
        ([first, "crash n1", "restart n1 wiped", *reboot], (None, [])),
    ]
    for steps, wanted in cases:
        check(extras(disk_after(t, steps)) == wanted, (steps, calls(t, "start")[-1]))
    torn = extras(disk_after(t, [first, "hold disk n1", second, "torn crash n1", "restart n1"]))
    check(torn in (("2", after[1][:3]), ("2", after[1][:4])), torn)


@pytest.mark.slow
def test_a_snapshot_keeps_its_extra(t):
    entries = [noop(1) | {"extra": text} for text in "ab"]
    lead = step("n1", save(1, "n1"), append(1, *entries), role="leader")
    taken = [lead, step("n1", commit=1), "snapshot n1"]
    disk = disk_after(t, [*taken, "crash n1", "restart n1"])
    check((disk["snapshot"]["extra"], extras(disk)[1]) == ("compacted", ["b"]), disk)
    install = {"do": "install", "last": "1@1", "members": members("n1"), "extra": "installed"}
    steps = ["spare n2", *taken, step("n2", save(1), install, commit=1), "crash n2", "restart n2"]
    play(t, ["cluster 2", *steps], "--engine-log", "log").expect(0, out="1 passed")
    check(calls(t, "start")[-1]["disk"]["snapshot"]["extra"] == "installed", t.read("log"))


@pytest.mark.slow
def test_an_installed_snapshot_can_keep_the_entries_after_it(t):
    entries = [noop(1) | {"extra": text} for text in "ab"]
    taken = [step("n1", save(1, "n1"), append(1, *entries), role="leader", commit=0)]
    taken += [step("n1", commit=1), "snapshot n1", step("n2", save(1), append(1, *entries))]
    for keeps_log, wanted in ((True, ["b"]), (False, [])):
        install = {"do": "install", "last": "1@1", "members": members("n1"), "keeps_log": keeps_log}
        steps = ["spare n2", *taken, step("n2", install, commit=1), "crash n2", "restart n2"]
        play(t, ["cluster 2", "tolerant", *steps], "--engine-log", "log").expect(0, out="1 passed")
        check(extras(calls(t, "start")[-1]["disk"])[1] == wanted, t.read("log"))


def test_a_plug_in_has_all_three(t):
    source = f"{ROOT}/tests/engines/waking_plugin.c"
    subprocess.run(
        ["cc", "-shared", "-fPIC", f"-I{ROOT}", source, "-o", t.path("w.so")], check=True
    )
    text = "advance 35ms\nhold disk n1\nadvance 10ms\ncrash n1\nrestart n1\nexpect n1 term "
    t.scenario("on.scenario", f"cluster 1\noption modes ticks\n{text}303\n")
    t.scenario("off.scenario", f"cluster 1\ntolerant\n{text}0\n")
    t.wavetank("run", "--engine", "./w.so", "on.scenario", "off.scenario").expect(0, "2 passed")
