"""A template with one edit is judged without a second declaration, or is told to add it."""

import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import rust_projects
from binding_checks import command, edit
from go_projects import BUILD, go
from harness import ROOT

pytestmark = pytest.mark.slow

PYTHON = f"{sys.executable} mine/main.py"
WRITES = 'cluster 3\nelect n1\npropose n1 "add 1" as write\nawait write ok within 1s\n'
FORWARDS = 'forwards = ("propose", "read", "change", "transfer")'
SAVES = "        self.store.term, self.store.vote = term, vote\n"
OWN_FILES = ("main.py", "reset=True", 'can=("own_files",), reset=True')


def template(t, language, *edits):
    t.wavetank("new", "--engine", language, "mine").expect(0)
    for path, old, new in edits:
        edit(t, f"mine/{path}", old, new)


def run(t, engine, text=WRITES, **env):
    path = t.scenario("x.scenario", text)
    return t.wavetank("run", "--no-trace", "--engine", engine, path, env=env)


def capabilities(t, engine):
    hello = '{"call":"hello","protocol":1}\n'
    answer = subprocess.run(
        engine.split(), input=hello, cwd=t.folder, capture_output=True, text=True, check=True
    )
    return set(json.loads(answer.stdout)["can"])


def not_judged(t, engine):
    result = t.wavetank("fuzz", "-j1", "--json", "--seeds", "1..3", "--engine", engine).expect(0)
    return set(json.loads(result.out.splitlines()[-1])["not_judged"])


@pytest.mark.parametrize(("line", "last"), [("", 1), ("forwards = ()", 0)])
def test_a_follower_gets_requests_unless_that_is_turned_off(t, line, last):
    appends = "        self.raft.store.log.append(raft.Entry(0, command))\n"
    proposes = "        self.raft.propose(command)\n"
    template(t, "python", ("main.py", FORWARDS, line))
    assert ("forwards" in not_judged(t, PYTHON)) == bool(line)
    edit(t, "mine/main.py", proposes, appends)
    edit(t, "mine/main.py", ' if self.raft.role == "leader" else "not_leader"', "")
    result = run(t, PYTHON, 'cluster 3\ntolerant\npropose n2 "add 1"\nexpect n2 last 0\n')
    result.expect(last, "n2 last 1" if last else "1 passed")


@pytest.mark.parametrize(
    ("at_follower", "election", "outcome"),
    [
        ("pass", "elect n1", "refused"),
        ("pass", "", "pending"),
        ("self.send(self.raft.leader, raft.RequestVoteReply(0, False))", "elect n1", "pending"),
        ("self.raft.store.log.append(raft.Entry(1, command))", "elect n1", "pending"),
    ],
)
def test_only_a_follower_that_drops_a_command_has_refused_it(t, at_follower, election, outcome):
    says = 'return None if self.raft.role == "leader" else "not_leader"'
    template(t, "python", ("main.py", says, f'if self.raft.role != "leader": {at_follower}'))
    start = f'cluster 3\noption waive "only_leader_appends"\n{election}\n'
    start += 'propose n2 "add 1" as w\n'
    run(t, PYTHON, f"{start}expect w pending\n").expect(0)  # the template sets `forwards`
    edit(t, "mine/main.py", FORWARDS, "")
    run(t, PYTHON, f"{start}expect w {outcome}\n").expect(0)


def test_votes_with_other_names_are_a_mistake_or_not_judged(t):
    renames = "class Ballot(NamedTuple):\n    term: int\n    yes: bool\n\nRequestVoteReply = Ballot"
    reply = "class RequestVoteReply(NamedTuple):\n    term: int\n    vote_granted: bool"
    template(t, "python", ("raft.py", reply, renames), ("raft.py", "m.vote_granted", "m.yes"))
    t.wavetank("check", "--engine", PYTHON).expect(1, out="wins without one recognized vote")
    edit(t, "mine/main.py", "reset=True", 'cannot=("standard_messages",), reset=True')
    assert not_judged(t, PYTHON) & {"votes", "acknowledgments"} == {"votes"}


@pytest.mark.parametrize(
    ("cannot", "wanted"),
    [((), {"syncs", "folder_syncs"}), (("folder_syncs",), {"syncs"}), (("syncs",), set())],
)
def test_own_files_imply_syncs_in_python(t, cannot, wanted):
    template(t, "python", OWN_FILES, ("main.py", "reset=True", f"cannot={cannot}, reset=True"))
    assert capabilities(t, PYTHON) & {"syncs", "folder_syncs"} == wanted


def test_python_asks_about_the_syncs_of_c_code(t):
    template(t, "python", OWN_FILES, ("main.py", "import raft\n", "import sqlite3\nimport raft\n"))
    run(t, PYTHON).expect(1, out="cannot see syncs in the C code of '_sqlite3'")


def test_a_python_store_that_asks_must_declare_that(t):
    asks = '        if wavetank.write_fails("vote"):\n            return\n'
    imports = ("raft.py", "class Entry(", "import wavetank\nclass Entry(")
    template(t, "python", imports, ("raft.py", SAVES, asks + SAVES))
    run(t, PYTHON).expect(1, out='list "storage_errors" in `can`')
    edit(t, "mine/main.py", "Adapter, reset=True", 'Adapter, can=("storage_errors",), reset=True')
    run(t, PYTHON, "cluster 3\ndisk n2 error write 9\nelect n1\n").expect(1, out="has not saved it")


def test_a_function_for_tickets_implies_answers(t):
    with_ticket = "    def propose_with_ticket(self, ticket, command): ...\n    def campaign("
    template(t, "python")
    assert capabilities(t, PYTHON) == {"campaign", "snapshot", "applied", "status"}
    edit(t, "mine/main.py", "    def campaign(", with_ticket)
    assert "answers" in capabilities(t, PYTHON)


def test_goroutines_need_no_flag_for_blocking_writes_but_a_word_for_answers(t):
    template(t, "goroutines", ("main.go", " BlockingWrites: true,", ""))
    waits = """if os.Getenv("WAITS") != "" {
        index := s.raft.Status().Commit + 1
        s.node.WaitUntil(func() bool { return s.raft.Status().Commit >= index })
    }
    return nil\n}\n\n// Wavetank decides"""
    edit(t, "mine/main.go", "return nil\n}\n\n// Wavetank decides", waits)
    status = "\tstatus := s.raft.Status()\n"
    writes = 'if os.Getenv("STATUS") != "" { s.node.SaveVote(status.Term, "") }\n'
    edit(t, "mine/main.go", status, status + writes)
    edit(t, "mine/main.go", '\t"wavetank"\n', '\t"os"\n\t"wavetank"\n')
    go(t, "mine", *BUILD)
    engine = t.path("mine/engine")
    assert capabilities(t, engine) >= {"blocking_writes", "storage_errors"}
    slow = WRITES.replace("propose", "disk n1 slow 30ms\npropose")
    run(t, engine, slow).expect(0, out="1 passed")
    run(t, engine, WAITS="1").expect(1, out="Propose waits for the commit")
    run(t, engine, STATUS="1").expect(1, out="Status writes")


def test_a_plain_go_store_that_asks_must_declare_that(t):
    saves = "\t\ta.Save(r.Term, r.Vote)\n"
    template(t, "go", ("main.go", saves, '_ = s.node.WriteError("vote")\n' + saves))
    go(t, "mine", "build", "-ldflags=-w", "-o", "engine")
    run(t, t.path("mine/engine")).expect(1, out="set About.StorageErrors")


def test_java_uses_the_methods_that_the_adapter_has(t):
    if not shutil.which("javac"):
        pytest.skip("javac is not installed")
    reads = "public void read(long ticket, boolean lease) {}\n    private void apply("
    asks = 'if (Boolean.getBoolean("asks")) StorageErrors.writeFails("vote");\nraft.saved('
    template(
        t,
        "java",
        ("Main.java", '"campaign", "snapshot", ', ""),
        ("Main.java", "private void apply(", reads),
        ("Main.java", "raft.saved(", asks),
    )
    command(t, "javac", "-J-XX:TieredStopAtLevel=1", "-d", "classes", "Main.java")
    java = "java -XX:TieredStopAtLevel=1 -cp mine/classes"
    assert capabilities(t, f"{java} Main") == {"campaign", "snapshot", "read", "applied", "match"}
    run(t, f"{java} -Dasks=true Main").expect(1, out='list "storage_errors" in About.can()')


def test_rust_tries_the_calls_that_are_not_declared(t):
    reads = """fn read(&mut self, _: u64, _: bool) -> Done { unimplemented!() }
    fn campaign(&mut self)"""
    declares = """can: if std::env::var("READS").is_ok() {
        &["read", "campaign", "snapshot", "status"] }
        else { &["campaign", "snapshot", "status"] },"""
    saves = "answer.save(raft.term"
    template(
        t,
        "rust",
        ("src/lib.rs", "fn campaign(&mut self)", reads),
        ("src/lib.rs", 'can: &["campaign", "snapshot", "applied", "match", "status"],', declares),
        ("src/lib.rs", saves, f'let _ = wavetank::write_fails("vote"); {saves}'),
    )
    rust_projects.cargo(t.path("mine"), "build", "--bin", "mine")
    engine = t.path("mine/target/debug/mine")
    run(t, engine).expect(1, out='it implements read(); list "read" in About::can')
    run(t, engine, READS="1").expect(1, out='list "storage_errors" in About::can')


def test_a_plug_in_whose_store_asks_needs_the_function(t):
    template(t, "c")
    source = t.read("mine/mine.c")
    asks = source.replace("sim_outbox_save(", "ASKS(")
    macro = "#define ASKS(o, ...) (sim_outbox_write_fails(o, 0), sim_outbox_save(o, __VA_ARGS__))\n"
    t.write("mine/mine.c", macro + asks)
    sources = map(str, Path(t.path("mine")).glob("*.c"))
    command(t, "cc", "-w", "-shared", "-fPIC", "-I", str(ROOT), *sources, "-o", "x.so")
    run(t, t.path("mine/x.so")).expect(1, out="has no storage_errors()")
