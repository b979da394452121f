"""An engine that commits late, lacks a request, or goes on after a breach."""

import json
import re

import pytest
from c_templates import c_engine, needs_compiler

pytestmark = pytest.mark.slow

FIELD = "    uint64_t last, durable, applied, capacity;\n"
# A deposed leader's heartbeat timer sends its log once more, in the new term.
LAST_HEARTBEAT = [
    (FIELD, FIELD + "    bool led;\n"),
    ("next = r->next[to];", "next = r->next[to] > r->last ? r->last + 1 : r->next[to];"),
    (
        "for (int i = 0; r->role == RAFT_LEADER && i < r->servers_n; i++)\n",
        "const bool sends = r->role == RAFT_LEADER || (r->led && !r->leader);\n"
        "r->led = r->role == RAFT_LEADER;\n"
        "for (int i = 0; sends && i < r->servers_n; i++)\n",
    ),
]
LOST_WRITE_RETURNS = """cluster 3
option n1 election_timeout 5s..6s
elect n1
converge
cut n1 -> n2 n3
propose n1 "add 1"
timeout n3
deliver n3 -> n2 RequestVote
deliver n3 -> n1 RequestVote
heal
delay n2 -> n3 60ms
hold n3 -> n2 AppendEntries
link n1 -> n2 n3 latency 100ms
advance 2s
"""
# A new leader commits nothing for six heartbeats, as one does that waits for a lease to end.
DEFERRED_COMMIT = [
    (FIELD, FIELD + "    int defer;\n"),
    (
        "    r->match[r->id] = r->durable;\n",
        "r->match[r->id] = r->durable; if (r->defer) return;\n",
    ),
    ("    r->role = RAFT_LEADER;\n", "r->role = RAFT_LEADER; r->defer = r->last ? 6 : 0;\n"),
    (
        "        raft_heartbeat(s->raft);\n",
        "{ if (s->raft->defer && !--s->raft->defer) raft_written(s->raft, UINT64_MAX, 0);\n"
        "  raft_heartbeat(s->raft); }\n",
    ),
]


def test_a_write_that_returns_after_a_breach_is_a_result(t):
    needs_compiler()
    engine = "--engine", c_engine(t, *LAST_HEARTBEAT)
    scenario = t.scenario("a.scenario", LOST_WRITE_RETURNS)
    t.wavetank("run", *engine, scenario).expect(1, out="leads_without_majority")
    waived = "--waive", "leads_without_majority"
    t.wavetank("run", *engine, *waived, scenario).expect(1, not_err="Assertion")


# A request can also be the subject of a drill, or wait at a paused node.
@pytest.mark.parametrize(
    ("call", "more", "line"), [("step_down", "", "n1"), ("transfer", ", sim_id to", "n1 -> n2")]
)
def test_a_random_run_skips_an_unsupported_request(t, call, more, line):
    needs_compiler()
    table = "const sim_engine wavetank_engine"
    refusal = f"""static void {call}(void *self, sim_us now{more}) {{
        server *s = self;
        sim_outbox_begin(&s->out);
        sim_outbox_failed(&s->out, SIM_UNSUPPORTED "do that"); }}
    """
    creates = "    .create = create,\n"
    engine = c_engine(t, (table, refusal + table), (creates, creates + f".{call} = {call},"))
    searched = t.wavetank("fuzz", "--engine", engine, "--seeds", "1..300", "--json").expect(0)
    assert "unsupported" not in json.loads(searched.out)["outcomes"]["not_judged"]
    script = t.scenario("a.scenario", f"cluster 3\nelect n1\n{call} {line}\n")
    t.wavetank("run", "--engine", engine, script).expect(0, out="1 not applicable")


def test_check_waits_as_long_as_a_search(t):
    needs_compiler()
    t.wavetank("check", "--engine", c_engine(t, *DEFERRED_COMMIT)).expect(0, out=" 0 wrong")


def test_the_file_of_a_wrong_check_fails_until_it_is_right(t):
    needs_compiler()
    forever = [(old, new.replace("? 6 :", "? 9999 :")) for old, new in DEFERRED_COMMIT]
    checked = t.wavetank("check", "--engine", c_engine(t, *forever)).expect(1)
    replays = re.findall(r"replay: wavetank (run --engine .*)", checked.out)
    assert len(replays) == checked.out.count("\nwrong ") > 2
    for replay in replays:
        t.wavetank(*replay.split()).expect(1)
    c_engine(t, *DEFERRED_COMMIT)
    for replay in replays:
        t.wavetank(*replay.split()).expect(0)
