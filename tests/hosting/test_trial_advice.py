"""`check --engine` names what an adapter has to change, and keeps a plug-in's log out of sight."""

import pytest
from c_templates import c_engine
from python_templates import edited_example

ELECTS = "void raft_elect(raft *r)\n{\n"
HEADERS = ("#include <string.h>", "#include <stdio.h>\n#include <string.h>\n#include <unistd.h>")
LOGS = (ELECTS, ELECTS + '    fprintf(stderr, "n%d stands\\n", r->id);\n')

pytestmark = pytest.mark.slow


def test_a_follower_that_asks_for_pre_votes_is_told_its_role(t):
    asks = '        return self._send("n2", "PreVote")\n'
    engine = edited_example(
        t,
        ("        self._enter(self.term + 1,", asks + "        self._enter(self.term + 1,"),
        ('    "RequestVote": {', '    "PreVote": {},\n    "RequestVote": {'),
        ('    return {"ok": message.yes, "match": message.index}', "    return {}"),
    )
    t.wavetank("check", "--engine", engine).expect(
        1, out="n1 sends a PreVote, but reports the role follower: report `pre_candidate`"
    )


def test_a_heartbeat_of_another_type_that_restarts_no_timer_is_named(t):
    engine = c_engine(
        t,
        ('[RAFT_APPEND] = {"AppendEntries"', '[RAFT_APPEND] = {"Ping"'),
        ("        r->io->wait(r->program);\n        yes = has", "        yes = has"),
    )
    t.wavetank("check", "--engine", engine).expect(1, out="is a message of the type Ping")


def test_the_log_of_a_correct_plugin_is_not_shown(t):
    t.wavetank("check", "--engine", c_engine(t, HEADERS, LOGS)).expect(
        0, not_out="n1 stands\n", not_err="n1 stands\n"
    )


def test_the_log_stands_beside_a_failure(t):
    engine = c_engine(t, HEADERS, LOGS, (" && (!r->vote || r->vote == m->from)", ""))
    out = t.wavetank("check", "--engine", engine).expect(1, not_err="n1 stands\n").out
    failure = out[out.index("wrong   second vote") :].split("replay:")[0]
    assert " ".join(failure.split()).endswith("the library printed: n1 stands n3 stands")


@pytest.mark.parametrize("function", ["exit", "_exit"])
def test_a_plugin_that_ends_the_process_fails(t, function):
    engine = c_engine(t, HEADERS, (ELECTS, LOGS[1] + f"    {function}(0);\n"))
    t.wavetank("check", "--engine", engine).expect(1, err=["n1 stands\n", "middle of a check"])


def refusing(t, call):
    refusal = '    sim_outbox_failed(&s->out, SIM_UNSUPPORTED "that");\n'
    return c_engine(t, (call, refusal + call))


def test_an_engine_that_supports_no_message_is_wrong(t):
    t.wavetank("check", "--engine", refusing(t, "    raft_receive(\n")).expect(
        1, out="wrong   receive, written  unsupported: that"
    )


def test_trials_and_runs_that_reach_something_unsupported_are_named(t):
    t.wavetank("check", "--engine", refusing(t, "    const uint64_t index = raft_propose(")).expect(
        0, out=["-       propose           not judged: that", "runs, which ended as unsupported"]
    )


@pytest.mark.parametrize("byte", [r"\0", r"\xff"])
def test_data_that_is_no_text_is_judged_as_data(t, byte):
    engine = edited_example(t, ("self.raft.propose(data)", f'self.raft.propose(data + b"{byte}")'))
    scenario = t.scenario("a.scenario", 'cluster 1\nelect n1\npropose n1 "add 1"\n')
    t.wavetank("run", "--engine", engine, scenario).expect(1, out="where '1 add 1' was proposed")
