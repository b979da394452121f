"""Each command and condition has a scenario in which its line cannot have its effect, and which
does not pass.  A word without one has the reason instead.  A new word needs a row here.

A `!` marks the line that the result must name.  test_lines_that_act.py has what must still pass.
"""

import re
import subprocess
from pathlib import Path

import pytest
from build_folder import PROGRAM
from harness import ROOT, Case
from short_scripts import write

LED = "cluster 3; elect n1"
WRITE = 'propose n1 "add 1"'
WRITTEN = f"{LED}; {WRITE} as w; converge"
LAGGING = f"{LED}; isolate n3; {WRITE} as w; settle"
SPLIT = "cluster 5; elect n1; partition n1 n2 | n3 n4 n5"
SPARE = "cluster 3; spare n4; elect n1"
LEARNER = "cluster 3; learner n4; preset elected n1"
LOAD = 'load "add 1" every 10ms'
OUTAGE = f"{LED}; {LOAD}; advance 1s; crash n1 n2"
NO_LEADER = "cluster 3; crash n2 n3"
NO_READS = f'{NO_LEADER}; load bob read "get" every 10ms; advance 1s'

DESCRIBES = "it only describes the run"
DECLARES = "it declares what the run begins with, and no other line can undo that"

# For each word: scenarios, or a reason.
COMMANDS: dict[str, list[str] | str] = {
    **dict.fromkeys(["scenario", "about", "cite", "note", "show"], DESCRIBES),
    **dict.fromkeys(["prepare", "section", "figure"], "a section always begins"),
    **dict.fromkeys(["cluster", "spare", "learner", "app", "seed", "tolerant"], DECLARES),
    "uses": ["cluster 3; section \"s\"; !uses no.such_feature"],
    "tests": ["cluster 3; section \"s\"; !tests no.such_feature"],
    "include": ['cluster 3; !include "missing.inc"'],
    "hide": "it changes only the pictures, and so no verdict",
    "bug": ["cluster 3; !bug no_such_bug"],
    "option": [
        "cluster 3; !option reconnect_after 1s; elect n1; advance 2s",
        "cluster 3; !option keep_unsynced on; elect n1; crash n1",
        "cluster 3; !option power_loss on; elect n1; crash n1",
    ],
    "engine": ["!engine no_such_engine; cluster 3"],
    "site": ["cluster 3; !site east n4"],
    "preset": ['cluster 3; preset log n1 "1@1 2@3"; !preset term n2 1'],
    "with": ["!with pre_vote on off; cluster 3; option n1 n2 n3 pre_vote off"],
    "deliver": ["cluster 3; !deliver n1 -> n2"],
    "settle": [f"{LED}; !settle until n2 leader"],
    "busy": [f"{LED}; !busy n2"],
    "drop": [
        "cluster 3; !drop n2 -> n3",
        f'{LED}; request c1 "add 1" to n1; !drop n2 -> c1; settle',
    ],
    "duplicate": ["cluster 3; !duplicate n2 -> n3"],
    "delay": ["cluster 3; !delay n2 -> n3 1ms"],
    "reorder": ["cluster 3; !reorder n2 -> n3"],
    "inject": [f"{LED}; isolate n3; !inject n3 -> n1 RequestVote term 9; settle"],
    "ignore": [
        f'{LED}; !ignore n2 -> n1 AppendEntries "x"; {WRITE}; settle',
        f'{LED}; !ignore n1 -> n2 "x"; release n1 -> n2; {WRITE}; settle',
        f'{LED}; ignore n1 -> n2 "x"; !ignore n1 -> n2 AppendEntries "y"; {WRITE}; settle',
    ],
    "refuse": [f'{LED}; !refuse n1 -> n2 RequestVote "x"; {WRITE}; settle'],
    "corrupt": [
        "cluster 3; !corrupt n2 -> n3",
        f"{WRITTEN}; !corrupt disk n2 entry 2; advance 1s",
        f"{LED}; !corrupt disk n2 vote; elect n3; crash n2; restart n2",
    ],
    "converge": ["cluster 3; !converge"],
    "let": ["cluster 3; !let old = leader"],
    "link": [
        f"{LED}; !link n1 <-> n2 n3 latency 2s; {WRITE}; settle",
        f"{LED}; cut n1 <-> n3; !link n1 <-> n3 ok",
    ],
    "partition": [
        f"{LED}; !partition n1 | n3",
        f"{SPARE}; !partition n1 n2 | n3",
        f"{SPLIT}; !partition n1 n2 n3 | n4 n5",
    ],
    "isolate": ["cluster 3; !isolate leader"],
    "cut": ["cluster 3; !cut leader -> n2"],
    "hold": [
        f"{LED}; !hold n2 -> n1 AppendEntries; {WRITE}; settle",
        f"{LED}; !hold disk n2; settle",
    ],
    "release": [f"{LED}; !release n1 -> n2"],
    "heal": [f"{LED}; link n1 <-> n3 loss 100%; !heal n3"],
    "pause": ["cluster 3; crash n1; !pause n1"],
    "resume": ["cluster 3; !resume n1"],
    "crash": ["cluster 3; crash n1; !crash n1"],
    "shutdown": [f"{LED}; pause n3; !shutdown all"],
    "restart": [
        f"{WRITTEN}; !restart all",
        f"{LED}; hold disk n1; {WRITE}; !restart n1",
        f"{LED}; crash n3; corrupt disk n3 vote; !restart n3",
    ],
    "sync": [f"{LED}; hold disk n2; {WRITE}; !sync n2; settle"],
    "disk": [
        f"{LED}; !disk n1 fail; advance 2s",
        f"{LED}; !disk n2 error read; settle",
        f"{LED}; !disk n2 full; disk n2 slow 5ms; {WRITE}; advance 1s",
        f"{LED}; !disk all slow 500ms; {WRITE}; settle",
    ],
    "torn": ["cluster 3; crash n2; !torn crash n2"],
    "skew": "the clock always jumps",
    "drift": [
        f"{LED}; !drift n2 50%; {WRITE}; converge",
        f"{LED}; crash n3; !drift n3 10%; advance 100ms",
        f"{LED}; !drift n3 10%; crash n3; advance 100ms; drift n3 0%; restart n3",
    ],
    "backup": "a disk can always be copied",
    "timeout": [f"{SPARE}; !timeout n4; settle", "cluster 3; crash n1; !timeout n1"],
    "heartbeat": [f"{LED}; !heartbeat n2"],
    "campaign": [f"{LEARNER}; !campaign n4; settle"],
    "preempt": ['cluster 3; !preempt n1 at "nowhere:1"'],
    "proceed": "it only ensures that no thread is stopped, as a plain `heal` does for cuts",
    "elect": [
        f"{NO_LEADER}; !elect n1",
        "cluster 3; option check_quorum on; elect n1; isolate n1; elect n2; !elect n1",
    ],
    "step_down": [f"{LED}; !step_down n2"],
    "transfer": [f"{LED}; !transfer n2 -> n3; settle", f"{LEARNER}; !transfer n1 -> n4; settle"],
    "add": [
        f"{SPARE}; !add n4 at n2; settle",
        "cluster 3; spare n4 n5; elect n1; add n4 learner; !add n5 learner as b; settle",
    ],
    "promote": [f"{LEARNER}; !promote n4 at n2; settle"],
    "demote": [f"{LED}; !demote n3 at n2; settle"],
    "remove": ["cluster 5; elect n1; isolate n1; remove n5; !remove n4; settle"],
    "reconfigure": [f"{LED}; !reconfigure n1 n2 at n2; settle"],
    "leave": [f"{LED}; !leave; settle"],
    "snapshot": ["cluster 3; !snapshot n2"],
    "fail": [
        f"{LED}; !fail app n2; advance 2s",
        f"{LED}; !fail app n2; crash n2; restart n2; {WRITE}; converge",
    ],
    "mend": [f"{LED}; !mend app n2"],
    "propose": [
        f"cluster 3; !{WRITE}; await leader within 2s",
        f'{LED}; isolate n2; timeout n2; !propose n2 "add 1" as w; expect not w committed',
        f"cluster 3; !{WRITE} as w; never w ok within 1s",
        f"cluster 3; !{WRITE} as w; elect n1; expect not w ok",
        f'{LED}; isolate n2; timeout n2; !propose n2 "add 1" as w; expect not w ok',
    ],
    "request": [
        'cluster 3; !request alice "add 1"; elect n1; converge',
        f'{NO_LEADER}; !request alice "add 1" as w; never w ok within 1s',
    ],
    "retry": ['cluster 3; elect n1; !retry w'],
    "read": [f'{LED}; !read n1 "get" lease; settle'],
    "load": [f"{LED}; !{LOAD}; converge", f"{NO_LEADER}; !{LOAD}; advance 1s"],
    "advance": "time always passes",
    "await": [f"{LED}; crash n2 n3; !await leader within 2s"],
    "never": [
        f"{SPLIT}; !never n3 n4 n5 leader within 5s",
        f"{LED}; isolate n3; !never followers not follower within 5s",
        f"{LED}; !never all candidate within 1s",
    ],
    "expect": [
        f"{LAGGING}; !expect not n2 n3 has w",
        f"{LAGGING}; !expect not followers has w",
        f"{LED}; !expect not all up",
        f"{LED}; !expect any n2 n3 leader",
    ],
    **dict.fromkeys(["repeat", "for", "define", "end"], "each line of the block is judged"),
}  # fmt: skip

KEPT = "every node has this value at all times, also on the disk of a crashed one"
COUNTED = "it counts what the run has done, so it always has a value"


def of_crashed(condition: str) -> list[str]:
    """It holds neither with `not` nor without."""
    return [f"{WRITTEN}; crash n2; !expect {denial}n2 {condition}" for denial in ("", "not ")]


CONDITIONS: dict[str, list[str] | str] = {
    **dict.fromkeys(["term", "vote", "first", "durable", "log", "snapshot"], KEPT),
    **dict.fromkeys(["config", "voters", "learners", "up", "crashed", "paused"], KEPT),
    **dict.fromkeys(["role_changes", "queue", "sent", "event", "elections", "messages"], COUNTED),
    "follower": [
        f"{LED}; isolate n3; timeout n3; !expect followers follower",
        f"{LED}; crash n2; !expect n2 follower",
    ],
    "pre_candidate": [
        "cluster 3; option pre_vote on; timeout n1; crash n1; !expect n1 pre_candidate"
    ],
    "candidate": ["cluster 3; timeout n1; crash n1; !expect n1 candidate"],
    "learner": [f"{LEARNER}; crash n4; !expect n4 learner"],
    "leader": [
        f"{LED}; crash n2 n3; !expect leader",
        f"{LED}; hold n1 -> n2 n3; heartbeat n1; !expect leader",
        f"{LED}; isolate n1; elect n2; crash n2; !expect leader n1",
        f"{LED}; crash n1; !expect not leader term 1",
    ],
    "follows": [f"{LED}; crash n2; !expect n2 follows n1"],
    "commit": of_crashed("commit at most 1"),
    "applied": [*of_crashed("applied 0"), f"{LAGGING}; !await all applied equal within 50ms"],
    "last": [f"{LED}; isolate n1; {WRITE}; elect n2; !expect n1.last == n2.last"],
    "transferring": [f"{LED}; isolate n2; transfer n1 -> n2; crash n1; !expect n1 transferring n2"],
    "sessions": of_crashed("sessions 0"),
    "state": [*of_crashed('state "1"'), f"{WRITTEN}; crash n2 n3; !expect n2.state == n3.state"],
    "logs": [f"{LAGGING}; !expect logs equal"],
    "message": ["cluster 3; timeout n1; !expect message #99"],
    "violation": [f'{LED}; !expect violation "Election Safety"'],
    "pending": [
        f"{WRITTEN}; !expect w pending",
        f"{LED}; {WRITE} as w; deliver n1 -> n2; crash n1; elect n2; !expect w refused",
        'cluster 3; app bank; elect n1; propose n1 "deposit al 5" as w; settle; !expect w ok',
    ],
    "latency": [f"{LED}; isolate n1; {WRITE} as w; advance 10ms; !expect w.latency < 1s"],
    "committed": [f"{LED}; isolate n1; {WRITE} as w; settle; !expect w committed"],
    "has": [f"{LAGGING}; !expect n2 n3 has w"],
    "sees": [f"{WRITTEN}; crash n1; !expect n1 sees n2 match 2"],
    "outage": [f"{OUTAGE}; !await outage at most 100ms within 2s"],
    "unserved_writes": [f"{OUTAGE}; !await unserved_writes at most 5 within 2s"],
    "unserved_reads": [f"{NO_READS}; !await unserved_reads at most 5000 within 1s"],
    "write_latency": [f"{OUTAGE}; !await write_latency at most 1s within 2s"],
    "slowest_write": [f"{OUTAGE}; !await slowest_write at most 1s within 2s"],
    "read_latency": [f"{NO_READS}; !expect read_latency at most 1s"],
    "catch_up": [f"{LAGGING}; advance 1s; !expect catch_up at most 100ms"],
}  # fmt: skip

SCRIPTS = {
    f"{kind}_{word}_{i}": (word, script)
    for kind, table in (("command", COMMANDS), ("condition", CONDITIONS))
    for word, scripts in table.items()
    if isinstance(scripts, list)
    for i, script in enumerate(scripts, 1)
}


def results(t: Case, *options: str) -> dict[str, tuple[str, str]]:
    """For each name: the verdict and its reason."""
    for name, (_, script) in SCRIPTS.items():
        write(t, script.replace("!", ""), f"s/{name}")
    out = t.wavetank("run", "--no-trace", *options, "s").out
    found = re.findall(r"^([a-z][a-z ]*?) +s/(\w+) +(.*)", out, re.M)
    assert {name for _, name, _ in found} == SCRIPTS.keys()
    return {name: (verdict, why) for verdict, name, why in found}


def test_each_word_of_the_language_has_a_row() -> None:
    command = [PROGRAM, "help", "--reference"]
    page = subprocess.run(command, capture_output=True, encoding="utf-8", check=True).stdout
    commands, _, conditions = page.partition("\n## Options")[0].partition("\n## Conditions")
    assert set(re.findall(r"^#+ `(\w+)`$", commands, re.M)) == COMMANDS.keys()
    assert set(re.findall(r"^#+ `(\w+)`$", conditions, re.M)) == CONDITIONS.keys()


def test_each_scenario_ends_at_its_marked_line(t: Case) -> None:
    wrong = {}
    for name, (verdict, why) in results(t).items():
        line = SCRIPTS[name][1].partition("!")[0].count(";") + 1
        if verdict == "passed" or not re.match(rf"(line )?{line}:", why):
            wrong[name] = f"not line {line}: {verdict} {why}"
    assert not wrong, "\n".join(f"{name}: {what}" for name, what in wrong.items())


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["etcd", "hashicorp"])
def test_none_passes_on_a_real_library(t: Case, engine: str) -> None:
    program = Path(ROOT, "build/engines", engine)
    if not program.exists():
        pytest.skip(f"run tools/engines {engine}")
    found = results(t, "--engine", str(program))
    assert [name for name, (verdict, _) in found.items() if verdict == "passed"] == []
