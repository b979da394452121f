"""Breaks the C template in one known way at a time, which leaves some runs stuck."""

import random
import subprocess
from pathlib import Path

from waiting_claims import explain

TYPES = ["RequestVote", "RequestVoteReply", "AppendEntries", "AppendEntriesReply"]
# How the template is broken, and what the text must name.  A request that is ignored and a reply
# that is not sent look the same from outside, so the text must name both types for either.
BREAKS = [(f"{way} {kind}", kind) for way in ("send", "receive") for kind in TYPES] + [
    ("ignore election", "election timer"),
    ("ignore heartbeat", "heartbeat timer"),
    ("stop election", "election timer"),
    ("stop heartbeat", "heartbeat timer"),
]
SWITCH = """
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
static inline bool broken(const char *way, const char *what, int id)
{
    char name[64];
    snprintf(name, sizeof name, "%s %s", way, what);
    return strcmp(getenv("BREAK"), name) == 0 && strchr(getenv("SERVERS"), '0' + id);
}
#define TYPE(t) ((t) == RAFT_VOTE ? "RequestVote" : (t) == RAFT_VOTED ? "RequestVoteReply" \\
                 : (t) == RAFT_APPEND ? "AppendEntries" : "AppendEntriesReply")
"""
GUARDS = {
    "static void send(raft *r, raft_message m)\n{": 'broken("send", TYPE(m.type), r->id)',
    "void raft_receive(raft *r, const raft_message *m)\n{": (
        'broken("receive", TYPE(m->type), r->id)'
    ),
}
TIMERS = """
#define WHICH(w) ((w) == SIM_TIMER_ELECTION ? "election" : "heartbeat")
#define sim_outbox_timer(o, w, low, high) \\
    (broken("stop", WHICH(w), s->config.id) ? (void)0 : sim_outbox_timer(o, w, low, high))
#define raft_elect(r) (broken("ignore", "election", s->config.id) \\
    ? sim_outbox_timer(&s->out, SIM_TIMER_ELECTION, 150000, 300000) : raft_elect(r))
#define raft_heartbeat(r) \\
    (broken("ignore", "heartbeat", s->config.id) ? (void)0 : raft_heartbeat(r))
"""


def build(program, folder):
    subprocess.run([program, "new", "--engine", "c", "broken"], cwd=folder, check=True,
                   capture_output=True)
    raft, adapter = Path(folder, "broken/raft.c"), Path(folder, "broken/broken.c")
    text = raft.read_text().replace('#include "raft.h"', '#include "raft.h"' + SWITCH)
    for head, guard in GUARDS.items():
        assert head in text, head
        text = text.replace(head, f"{head} if ({guard}) return;")
    raft.write_text(text)
    mark = "typedef struct server {"
    adapter.write_text(adapter.read_text().replace(mark, SWITCH + TIMERS + mark))
    subprocess.run(["make", "-s", "CFLAGS=-O0"], cwd=raft.parent, check=True, capture_output=True)
    return "broken/broken.so"


def draw(dice, how):
    """A scenario, and the servers that are broken."""
    nodes = dice.choice([2, 3, 3, 5])
    servers = range(1, nodes + 1) if dice.random() < 0.5 else [dice.randint(1, nodes)]
    lines = [f"cluster {nodes}", f"seed {dice.randrange(10**6)}"]
    lines.append(f"option latency {dice.choice(['1ms', '1ms..10ms', '20ms'])}")
    within = f"within {dice.choice([3000, 4010, 5500])}ms"
    goal = dice.choice(["write", "all"])
    if "heartbeat" in how:  # only a heartbeat brings the last commit to the followers
        lines += [f"elect n{servers[0]}", f'propose n{servers[0]} "add 1"']
        lines.append(f"await all commit 2 term 1 {within}")
    else:
        lines += ['request client "add 1" as probe', f"await probe ok {within}"]
        lines += [f'await all state "1" {within}'] * (goal == "all")
    return "\n".join(lines) + "\n", {f"n{i}" for i in servers}


def template_runs(program, folder, count, seed):
    """Yields the name, explanation, guilty servers and guilty word of each run."""
    engine, dice = build(program, folder), random.Random(seed)
    for i in range(count):
        how, word = BREAKS[i % len(BREAKS)]
        script, servers = draw(dice, how)
        env = {"BREAK": how, "SERVERS": "".join(servers)}
        found = explain(program, folder, script, "--engine", engine, env=env)
        yield f"{how} on {sorted(servers)}: {script!r}", found, servers, word
