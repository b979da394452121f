"""An engine with `mirrors_memory` but no folder, whose library loads something else than it had."""

import sys

from harness import ROOT

ENGINE = """
import sys
sys.path[:0] = ["{root}/sim/engines/sdk/python"]
from wavetank import About, Entry, Server, run

class Alone(Server):
    def __init__(self, node):
        self.term, self.log, self.role = node.disk.term, node.disk.entries, "follower"
        self.shown, log = list(self.log), self.log
        self.log = {loads}

    receive = written = lambda *_: None

    def timer(self, name):
        self.term, self.role = self.term + 1, "leader"
        self.log.append(Entry(self.term, kind="noop"))

    def propose(self, data):
        self.log.append(Entry(self.term, data))

    def answer(self, answer):
        leads, vote = self.role == "leader", "n1" if self.term else ""
        if self.log != self.shown:
            same = len(self.shown) if self.log[:len(self.shown)] == self.shown else 0
            answer.save(self.term, vote)
            answer.append(same + 1, self.log[same:])
        self.shown = list(self.log)
        answer.state(self.role, self.term, vote, "n1" * leads, len(self.log) * leads)
        answer.start_timer("election")

run(About("alone", "1", {{}}, can=("mirrors_memory",), synchronous_writes=True), Alone)
"""
RESTARTS = 'timeout n1\npropose n1 "add 1"\npropose n1 "add 2"\nsettle\ncrash n1\nrestart n1\n'


def report(t, loads, script, code):
    t.write("alone.py", ENGINE.format(root=ROOT, loads=loads))
    t.scenario("x.scenario", "cluster 1\n" + script)
    r = t.wavetank("run", "--engine", f"{sys.executable} -S alone.py", "x.scenario")
    return " ".join(r.expect(code).out.split())


def test_the_same_log_passes(t):
    assert "1 passed" in report(t, "log", RESTARTS, 0)


def test_a_preset_that_the_library_does_not_load_is_not_applicable(t):
    said = report(t, "[]", 'preset log n1 "1@1 2@1"\ntimeout n1\n', 0)
    assert said.startswith("not applicable") and "as if it kept its own files" in said


def test_a_violation_calls_no_entry_durable(t):
    t.write("alone.py", ENGINE.format(root=ROOT, loads="log"))
    t.scenario("x.scenario", "cluster 3\ntimeout n1\nsettle\n")
    words = "entry 1@1 is in the log only on n1"
    t.wavetank("run", "--engine", f"{sys.executable} -S alone.py", "x.scenario").expect(
        1, out=words, not_out="durable only"
    )
    t.wavetank("check", "out/json/x.trace.jsonl").expect(1, err=words)


def test_shifted_entries_are_another_log(t):
    said = report(t, "log[:2] + log[1:]", RESTARTS, 1)
    assert "n1 restarted with another log than it had" in said


def test_a_loaded_entry_without_its_command_is_another_log(t):
    said = report(t, 'log[:-1] + [Entry(1, b"")] * len(log[-1:])', RESTARTS, 1)
    assert "n1 restarted with another log than it had" in said
    assert "which nobody has proposed" in said


def test_a_loaded_snapshot_that_nobody_took_is_another_log(t):
    install = 'answer.fields["do"].append({"do": "install", "members": {}, "data": "x"})'
    source = ENGINE.format(root=ROOT, loads="log").replace(
        "        self.shown = list(self.log)\n",
        "        self.shown = list(self.log)\n"
        f"        if self.term and not leads: {install}\n",
    )
    t.write("alone.py", source)
    t.scenario("x.scenario", "cluster 1\n" + RESTARTS)
    r = t.wavetank("run", "--engine", f"{sys.executable} -S alone.py", "x.scenario").expect(1)
    said = " ".join(r.out.split())
    assert "n1 restarted with another log than it had" in said and "nobody has taken" in said


def test_missing_entries_were_lost_in_the_restart(t):
    said = report(t, "log[:1]", RESTARTS, 1)
    assert "Entries 2 to 3 were lost in the restart" in said and "truncates its log" not in said
