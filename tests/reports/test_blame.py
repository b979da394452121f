"""Libraries with several bugs, or with a legal habit that once hid the guilty step."""

import re
import sys

import pytest
from harness import ROOT, check
from python_templates import template
from report_parts import BYSTANDERS, guilty, listed
from threaded import SOURCE, engine, place_of

EXAMPLE = f"{ROOT}/sim/engines/examples/python"


def run_edited(t, text, *edits):
    command = template(t, *edits)
    return t.wavetank(*command, "--no-trace", t.scenario("a.scenario", text)).expect(1).out


def run_subclass(t, text, methods, env=None):
    """Runs the Python example with these methods added to its Server."""
    t.write(
        "engine.py",
        f"import sys\nsys.path[:0] = [{EXAMPLE!r}]\nimport main, wavetank\n"
        f"class Server(main.Server):\n{methods}\n"
        f"wavetank.run(wavetank.About('x', '1', main.MESSAGES, cannot=('applied',)), Server)\n",
    )
    scenario = t.scenario("a.scenario", text)
    command = f"{sys.executable} -B engine.py"
    return t.wavetank("run", "--no-trace", "--engine", command, scenario, env=env).expect(1).out


@pytest.mark.slow
def test_a_crash_has_only_the_list_of_broken_rules(t):
    campaign = "        self._save(self.term + 1, self.name)"
    report = run_edited(
        t,
        "cluster 3\ntimeout n1\ntimeout n2\nsettle\ntimeout n2\n",
        ("raft.py", "RequestVote(self.term, self._last(),", "RequestVote(self.term, 1,"),
        ("raft.py", 'self.role, self.leader = "follower", sender', "self.leader = sender"),
        ("raft.py", campaign, f'        assert self.role == "follower"\n{campaign}'),
    )
    check("AssertionError" in report and not guilty(report), report)
    check([deed.split(",")[-1] for deed in listed(report)]
          == [" but its log ends at 0@0.", " and stays candidate."], report)


@pytest.mark.slow
def test_a_failed_start_is_not_blamed_on_the_election_before_it(t):
    votes = "        self.votes: set[str] = set()"
    report = run_edited(
        t,
        "cluster 4\nelect n1\ncrash n1\nrestart n1\n",
        ("raft.py", votes, f"        self._save(self.term, None)\n{votes}"),
        ("raft.py", "2 * len(self.votes) <= len", "2 * len(self.votes) < len"),
    )
    check("line 5: the engine" in report and not guilty(report), report)
    check("out of 4 voters" in report.partition(BYSTANDERS)[2], report)


@pytest.mark.slow
def test_a_former_leader_is_guilty_of_a_commit_for_which_it_had_no_majority(t):
    report = run_edited(
        t,
        'cluster 3\npreset elected n1\nisolate n1\npropose n1 "add 1"\nelect n2\nheal\n'
        "heartbeat n2\nsettle\n",
        ("raft.py", "min(m.commit, match)", "min(m.commit, self._last())"),
        # It is legal to send one entry at a time, and to begin with the first.
        ("raft.py", "{name: self._last() + 1 for name", "{name: 1 for name"),
        ("raft.py", "self.next[to] = self._last() + 1", "pass"),
        ("raft.py", "log[prev - self._base():]", "log[prev - self._base():][:1]"),
        ("raft.py", "            self._count_matches()\n",
         "            self._count_matches()\n"
         "            if self.next[sender] <= self._last(): self._replicate_to(sender)\n"),
    )
    deed = "n1 commits its own 2@1, which the request has not confirmed."
    check(guilty(report) == [deed], report)


@pytest.mark.slow
def test_an_engines_reason_is_quoted_and_not_searched(t):
    methods = (
        "    def receive(self, message):\n"
        "        if message.type == 'RequestVote' and message.sender != 'n1':\n"
        "            return 'too low a priority to lead'\n"
        "        return super().receive(message)\n"
    )
    text = "cluster 3\nelect n1\nconverge\ncrash n1\ntimeout n2\nsettle\nexpect n2 leader\n"
    report = run_subclass(t, text, methods)
    check("too low a priority to lead" in report and "still follows" not in report, report)


def test_the_index_of_a_read_that_waits_is_named(t):
    methods = (
        "    def read(self, ticket, lease):\n"
        "        self.ticket = ticket\n"
        "    def answer(self, answer):\n"
        "        super().answer(answer)\n"
        "        if ticket := self.__dict__.pop('ticket', None):\n"
        "            answer.ready(ticket, self.raft.commit + 41)\n"
    )
    text = 'cluster 3\nelect n1\nread n1 "get" as r\nheartbeat n1\nsettle\nexpect r ok\n'
    report = run_subclass(t, text, methods)
    check("confirmed the read at index 42" in report and "has no entry 42" in report, report)


def test_a_stopped_thread_is_guilty_of_an_entry_after_the_wrong_one(t):
    source = SOURCE.read_text("utf-8")
    last = '"prev": f"{len(self.log) - 1}@{self.log[-2][\'term\']}", "entries": self.log[-1:]'
    edits = {
        '"commit": self.commit, "entries": self.log}': f'"commit": self.commit, {last}}}',
        'entries, ok = m["entries"],': 'yield\n        entries, ok = self.log + m["entries"],',
        'index=1, entries=entries)': 'index=len(entries), entries=m["entries"])',
    }
    for old, new in edits.items():
        check(old in source, old)
        source = source.replace(old, new)
    line = source[: source.index("entries, ok =")].count("\n") + 1
    t.write("engine.py", source)
    text = ('cluster 3\npreset log n1 n2 "1@1 2@2"\npreset log n3 "1@1 2@1"\n'
            f'preempt n3 at "engine.py:{line}"\ntimeout n1\nsettle\nproceed n3\n')
    done = t.wavetank("run", "--engine", engine(source="engine.py"), t.scenario("a.scenario", text))
    done.expect(1, out=["line 8: Log Matching is violated", "goes on from engine.py"])
    deed = "n3 appends 3@3, which follows 2@2 in the request, although its log has 2@1."
    check(guilty(done.out) == [deed], done.out)


@pytest.mark.slow
def test_what_happens_during_a_stop_is_told_in_its_order(t):
    place = place_of('self.send(sender, "RequestVoteReply", term, granted=granted)')
    text = (f'cluster 3\npreempt n2 at "{place}"\ntimeout n1\nsettle\nheartbeat n1\nsettle\n'
            "timeout n2\nproceed n2\nexpect n2 leader\n")
    done = t.wavetank("run", "--engine", engine(), t.scenario("a.scenario", text)).expect(1)
    told = "n2 appended entry 1, committed up to index 1 and became candidate in term 2;"
    check(told in " ".join(done.out.split()), done.out)


def test_the_end_of_a_write_is_told_after_the_steps_that_came_first(t):
    text = ('cluster 2\nelect n1\nhold disk n2\npropose n1 "add 1"\nsettle\n'
            'propose n1 "add 2"\nsettle\nrelease disk n2\nsettle\nexpect n1 commit 1\n')
    t.wavetank("run", t.scenario("a.scenario", text)).expect(1)
    why = t.wavetank("replay", "--step", "out/json/a.trace.jsonl", stdin="f\n:why\n").out
    late = re.search(r"append 2@1.*; after (E\d+) durable", why)
    check(late and re.search(rf"(?m)^ +{late[1]} ", why[late.end():]), why)


@pytest.mark.slow
def test_an_engines_words_do_not_make_a_line_a_shell_command(t):
    methods = (
        "    def timer(self, name):\n"
        "        print('What next\\n' + 'a long line ' * 9, file=sys.stderr, flush=True)\n"
        "        sys.exit(1)\n"
    )
    report = run_subclass(t, "cluster 1\ntimeout n1\n", methods, {"COLUMNS": "50"})
    before, _, commands = report.rpartition("What next")
    check("a long line" in before and "\\\n" not in before and "\\\n" in commands, report)
