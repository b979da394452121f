"""The Python binding with the simulator: its template, pytest, and libraries that use asyncio."""

import importlib.util
import re
import shlex
import shutil
import sys
from pathlib import Path

import pytest
from binding_checks import causes, command, edit, expect_unsafe
from harness import ROOT, check

PYTHON = f"{shlex.quote(sys.executable)} -S"
ASYNCIO_RAFT = f"{PYTHON} {shlex.quote(ROOT)}/tests/engines/asyncio_engine.py"
EXAMPLE = Path(ROOT, "sim/engines/examples/python")
PYTEST = (sys.executable, "-m", "pytest", "-p", "no:cacheprovider", "-v")

# Adapters that drive wavetank_asyncio.Loop by themselves.
DYING_TASK = """
class Server(main.Server):
    def __init__(self, node):
        super().__init__(node)
        self.loop = wavetank_asyncio.Loop()
    def receive(self, message):
        async def check_invariant():
            raise ValueError("the task dies")
        self.task = self.loop.create_task(check_invariant())
    def answer(self, answer):
        self.loop.settle()
        super().answer(answer)
"""
LOOP_TIMERS = """
class Server(main.Server):
    def __init__(self, node):
        super().__init__(node)
        self.node, self.loop, self.handle = node, wavetank_asyncio.Loop(), None
    def timer(self, name):
        pass
    def answer(self, answer):
        self.loop.settle()
        if self.raft.ready.restart_timer:
            self.raft.ready.restart_timer = False
            if self.handle:
                self.handle.cancel()
            if self.raft.role == "leader":
                self.handle = self.loop.call_later(0.05, self.raft.heartbeat)
            else:  # n1 is the last to time out
                seconds = 0.3 - 0.04 * self.node.id(self.node.name)
                self.handle = self.loop.call_later(seconds, self.raft.campaign)
        delay = self.loop.settle()
        super().answer(answer)
        answer.start_timer("election", delay, delay)
"""
TIMERS = """cluster 3
timeout n1
settle
expect n1 leader term 1 and n2 n3 follower
section "A heartbeat"
  heartbeat n1
  expect queue 2
  advance 1s
  expect n1 leader term 1
  crash n1
  await leader within 2s
"""
# Additions to the template's adapter, with which it answers each write when it is applied.
ANSWERING = """
    def propose_with_ticket(self, ticket, command):
        self.tickets[len(self.raft.store.log) + 1] = ticket
        return self.propose(command)

    def apply(self, command, index):
        super().apply(command, index)
        if index in self.tickets:
            self.answer.ANSWER
"""


def needs(*modules):
    for module in modules:
        if not importlib.util.find_spec(module):
            pytest.skip(f"{module} is not installed")


def new(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)


def outcomes(printed):
    return dict(re.findall(r"::test_engine\[(\S+)\] ([A-Z]+)", printed))


def run_adapter(t, source, scenario):
    new(t)
    for name in ("main.py", "raft.py"):
        shutil.copy(EXAMPLE / name, t.path("mine"))
    t.write("mine/other.py", f"import wavetank_asyncio, wavetank, main\n{source}\n"
            'about = wavetank.About("other", "1", main.MESSAGES, cannot=("applied",))\n'
            "wavetank.run(about, Server)\n")
    path = t.scenario("x.scenario", scenario)
    return t.wavetank("run", "--no-trace", "--engine", f"{PYTHON} mine/other.py", path)


@pytest.mark.slow
def test_the_packages_own_tests_pass(t):
    needs("pytest")
    command(t, *PYTEST, folder=Path(ROOT, "sim/engines/sdk/python"))


def test_the_template_in_the_checkout_has_the_binding_on_its_path(t):
    template = str(Path(ROOT, "sim/engines/new/python"))
    code = "import wavetank_asyncio, wavetank.aio; print(wavetank.now(), wavetank.__file__)"
    printed = command(t, sys.executable, "-S", "-c", code, folder="", PYTHONPATH=template)
    check(printed.startswith("0 ") and "/sdk/python/wavetank/" in printed, printed)


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(("answer", "rule"), [
    ("done(self.tickets.pop(index), index)", None),
    ("done(self.tickets.pop(index), index - 1)", "library_names_other_index"),
    ('refuse(self.tickets.pop(index), "not_leader")', "library_failure_takes_effect"),
], ids=["right", "wrong_index", "false_failure"])
def test_an_adapters_own_answers_are_judged(t, answer, rule):
    new(t)
    answering = ANSWERING.replace("ANSWER", answer)
    edit(t, "mine/main.py", '"not_leader"\n', '"not_leader"\n' + answering)
    edit(t, "mine/main.py", "self.raft = ", "self.tickets = {}\n        self.raft = ")
    path = t.scenario("x.scenario", 'cluster 3\nelect n1\npropose n1 "add 1" as write\n'
                      'await write ok "1" within 1s\n')
    t.wavetank("run", "--engine", f"{PYTHON} mine/main.py", path).expect(1 if rule else 0)
    assert not rule or f'"rule":"{rule}"' in t.read("out/json/x.trace.jsonl")


def test_the_templates_adapter_has_at_most_seventy_ordinary_lines(t):
    new(t)
    lines = t.lines("mine/main.py")
    assert len(lines) <= 70 and max(map(len, lines)) <= 100
    assert "    def snapshot(self, index, term):" in lines


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(("old", "new_text", "says"), [
    ("self.raft.compact(index,", "self.raft.compact(index - 1,",
     "storage() shows a snapshot at 1@1, but its state was saved for 2@1"),
    ("self.raft.receive(sender, message)", "pass",
     "receive() is empty, so the library never gets this input"),
], ids=["snapshot", "empty"])
def test_a_broken_rule_of_the_binding_is_the_adapters_mistake(t, old, new_text, says):
    new(t)
    edit(t, "mine/main.py", old, new_text)
    t.wavetank("check", "--quiet", "--engine", f"{PYTHON} mine/main.py").expect(
        1, out=[f"breaks a rule of its binding: {says}", "contradiction: "], not_out=" violated")


@pytest.mark.slow
@pytest.mark.long
def test_a_failure_late_in_a_random_run_of_check_is_named_and_replayed(t):
    """Before the failure, the run has a `settle … until` that is not fulfilled."""
    new(t)
    edit(t, "mine/raft.py", "self.store.log[index - self._base() - 1:] = [entry]",
         "self.store.log.append(entry)")
    engine = ["--engine", f"{PYTHON} mine/main.py"]
    t.wavetank("check", "--quiet", *engine).expect(1, out="random run ", not_out="was repeated")
    t.wavetank("run", *engine, "out/check/random_runs.scenario").expect(1, out="gives n")


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(("old", "new_text"), [
    ("self.commit = self._base()", "self.commit = -1"),
    ("self.commit = self._base()", "pass"),
    ("self.store.term, self.store.vote = term, vote",
     "self.store.term, self.store.vote = term + 1, vote"),
    ("prev = self.next[to] - 1", "prev = self.next[to] - 2"),
("self.commit = self._base()", "self.commit = self._base(); store.vote = self.vote = None"),
], ids=["commit -1", "no commit", "stores another term", "prev -1", "erases its vote"])
def test_a_bug_of_the_library_is_not_the_adapters_mistake(t, old, new_text):
    new(t)
    edit(t, "mine/raft.py", old, new_text)
    t.wavetank("check", "--quiet", "--engine", f"{PYTHON} mine/main.py").expect(
        1, not_out=["rule of its binding", "contradiction"])


@pytest.mark.slow
@pytest.mark.long
def test_each_fault_of_the_apply_path_is_unsafe(t):
    new(t)
    engine = f"{PYTHON} -B mine/main.py"
    check(causes(t, engine) == [], "the template has a cause")
    for path, old, broken, fault in (
        ("raft.py", "    self.apply(", "    for _ in 1, 2: self.apply(", "twice"),
        ("raft.py", "self.commit += 1", "self.commit = index", "skip"),
        ("machine.py", 'int.from_bytes(saved, "big")', "0", "snapshot"),
    ):
        source = t.read(f"mine/{path}")
        edit(t, f"mine/{path}", old, broken)
        expect_unsafe(t, engine, fault)
        t.write(f"mine/{path}", source)


@pytest.mark.slow
def test_pytest_measures_the_library(t):
    needs("pytest", "pytest_cov")
    new(t)
    printed = command(t, *PYTEST, "--cov", "-k", "first")
    check(outcomes(printed) == {"first": "PASSED"}, printed)
    check(50 < int(re.search(r"(?m)^raft.py .* (\d+)%", printed)[1]) < 100, printed)
    check("wavetank/" not in printed.split("Stmts")[1] and not t.exists("mine/out"), printed)


def test_a_hint_quotes_the_programs_path(t):
    t.wavetank("new", "--engine", "python", "my $raft/x").expect(0)
    code = ("import runpy, sys; sys.stdin.isatty = lambda: True; sys.path.insert(0, 'my $raft/x');"
            "runpy.run_path('my $raft/x/main.py', run_name='__main__')")
    printed = command(t, sys.executable, "-S", "-c", code, folder="", code=1)
    engine = command(t, "sh", "-c", "printf %s " + re.search("--engine (.*) SCEN", printed)[1],
                     folder="")
    check(shlex.split(engine) == ["python3", "my $raft/x/main.py"], printed)


@pytest.mark.slow
@pytest.mark.long
def test_a_task_that_dies_fails_the_engine(t):
    run_adapter(t, DYING_TASK, "cluster 3\ntimeout n1\nsettle\n").expect(
        1, out=["in check_invariant", "n2 failed at the call 'receive': ValueError: the task dies"])


@pytest.mark.slow
@pytest.mark.long
def test_timers_in_a_loop_fire_only_when_the_scenario_says(t):
    run_adapter(t, LOOP_TIMERS, TIMERS).expect(0, out="1 passed")


@pytest.mark.slow
@pytest.mark.long
def test_an_asyncio_raft_is_repeatable_and_safe(t):
    t.wavetank("run", "--no-trace", "--engine", ASYNCIO_RAFT, t.scenario("x.scenario", TIMERS),
               t.scenario("y.scenario", "cluster 2\nelect n1\nexpect n1 sees n2 match 1\n")
               ).expect(0, out="2 passed")
    found = causes(t, ASYNCIO_RAFT, f"{ROOT}/sim/engines/new/first.scenario", seeds="1..12")
    check(found == [], found)


@pytest.mark.slow
@pytest.mark.long
def test_an_asyncio_raft_that_awaits_no_write_is_caught(t):
    steps = "cluster 3; hold disk n2; timeout n1; settle; crash n2; release disk n2; restart n2"
    path = t.scenario("x.scenario", steps.replace("; ", "\n"))
    t.wavetank("run", "--no-trace", "--engine", ASYNCIO_RAFT, path).expect(0, out="1 passed")
    t.wavetank("run", "--no-trace", "--engine", ASYNCIO_RAFT + " hasty", path).expect(
        1, out=" violated")
