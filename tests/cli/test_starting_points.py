"""Starting points in C, Python, Rust, Go and Java: what their pages tell to type works, and the tiny
libraries in them elect, replicate, crash and come back."""
import os
import re
import shlex
import shutil
import subprocess
import sys

import pytest
from harness import PROGRAM, ROOT, check

# Of the catalogue; what the others lack is no fault of a tiny library, or is a matter of pace.
SCENARIOS = """
commands/client_finds_the_leader commands/exactly_once_across_leaders commands/full_catch_up
commands/minority_is_not_enough commands/two_leaders
elections/doubled_vote_replies_count_once elections/leader_crashes_before_its_no_op_spreads
elections/newer_term_beats_longer_log elections/one_node elections/stale_log_loses
elections/vote_survives_a_crash
log/corrupt_entry_is_cut_off log/leader_returns_with_an_empty_disk log/torn_tail
log/unsynced_entries_are_lost
partitions/leader_cut_off_from_four partitions/paused_leader_wakes_up partitions/two_against_two
""".split()

PENDING_WRITES = ("elections/one_node", "log/torn_tail", "log/unsynced_entries_are_lost")

ROUGH = """
cluster 3
section "One after the other is cut off, and crashes"
  repeat 2
    for n in n1 n2 n3
      isolate $n
      request anna "add 1"
      advance 1s
      heal
      crash $n
      request anna "add 1"
      advance 1s
      restart $n
      advance 1s
    end
  end
  expect all state "12"
"""


@pytest.fixture(autouse=True)
def quick_tools(monkeypatch):
    """A page's python3 is the one that runs this, whatever else is called so; and Cargo does not
    spend its time on a program that is as quick as the next one."""
    monkeypatch.setenv("PATH", os.path.dirname(sys.executable), prepend=os.pathsep)
    monkeypatch.setenv("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0")
    monkeypatch.setenv("CARGO_PROFILE_RELEASE_INCREMENTAL", "true")


def page(t, language, tool):
    """Runs the commands of the template's README; gives what is written behind --engine."""
    if not shutil.which(tool):
        pytest.skip(f"{tool} is not installed")
    with open(os.path.join(ROOT, f"sim/engines/new/{language}/README.md"), encoding="utf-8") as f:
        readme = f.read().replace("my_raft", "mine")
    typed = [f"wavetank new --engine {language} mine", "cd mine",
             *re.findall(r"^    (.*)$", readme, re.M)]
    script = f"set -e\nwavetank() {{ {shlex.quote(PROGRAM)} \"$@\"; }}\n" + "\n".join(typed)
    done = subprocess.run(["sh", "-c", script], cwd=t.folder, capture_output=True, text=True,
                          env=t.environment(), check=False)
    check(done.returncode == 0 and "1 passed, 0 failed" in done.stdout,
          f"{script}\n{done.stdout}{done.stderr}")
    check("n1 is elected" in t.read("mine/out/svg/first_1.svg"), "the election has no picture")
    return re.search(r'--engine ("[^"]*"|\S+)', typed[-1]).group(1).strip('"')


def run(t, engine, *args):
    return t.wavetank("run", "--no-trace", "--engine", engine, *args, cwd=t.path("mine"))


def live(t, engine, names=SCENARIOS):
    """All that a tiny library can."""
    t.scenario("mine/rough.scenario", ROUGH)
    paths = ["rough.scenario", *(f"scenarios/{name}.scenario" for name in names)]
    run(t, engine, *paths).expect(0, out=f"{len(paths)} passed, 0 failed", not_out="not applicable")


def said_again(t, engine):
    """What --engine-log has kept, asked by hand."""
    run(t, engine, "--engine-log", "said", "first.scenario").expect(0)
    said = t.lines("mine/said")
    done = subprocess.run([*engine.split(), "--calls", "said"], cwd=t.path("mine"),
                          capture_output=True, text=True, env=t.environment(PYTHONHASHSEED="0"),
                          check=False)
    answers = [line[2:] for line in said if line.startswith("< ")]
    check(len(answers) > 100 and done.stdout.splitlines() == answers, done.stdout + done.stderr)


def breaks(t, engine, error):
    """The library prints what is no answer, and then fails in n2."""
    run(t, engine, "--verbose", "first.scenario").expect(
        1, out=["ended with code 1", "printed by the library", error, "n2 failed at the call"])


@pytest.mark.slow
def test_c_can_what_the_others_can(t):
    if not shutil.which("cc") or not shutil.which("make"):
        pytest.skip("cc and make are not both installed")
    t.wavetank("new", "--engine", "c", "mine").expect(0)
    subprocess.run(["make"], cwd=t.path("mine"), env=t.environment(), check=True,
                   capture_output=True)
    live(t, "./mine.so")


@pytest.mark.slow
@pytest.mark.long
def test_python_from_nothing_to_an_election(t):
    engine = page(t, "python", "python3")
    live(t, engine, [name for name in SCENARIOS if name not in PENDING_WRITES])
    said_again(t, engine)
    text = t.read("mine/raft.py").replace(
        "    def _on_request_vote(self, sender: str, m: RequestVote) -> None:\n",
        "    def _on_request_vote(self, sender: str, m: RequestVote) -> None:\n"
        "        print('printed by the library')\n"
        "        assert self.name != 'n2', 'no such vote'\n")
    t.write("mine/raft.py", text)
    breaks(t, engine, "AssertionError: no such vote")


@pytest.mark.slow
@pytest.mark.long
def test_the_python_example_goes_on_while_writes_are_pending(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    for name in ("main.py", "raft.py"):
        shutil.copy(os.path.join(ROOT, "sim/engines/examples/python", name), t.path("mine"))
    live(t, "python3 -S main.py", PENDING_WRITES)


def test_coroutines_live_in_the_time_of_the_simulator(t):
    t.write("sleeps.py", """
import asyncio, wavetank, wavetank_asyncio
loop, woke = wavetank_asyncio.Loop(), []
async def sleeps(seconds):
    await asyncio.sleep(seconds)
    woke.append((seconds, wavetank.now()))
for seconds in (3600, 0.1, 0):
    loop.create_task(sleeps(seconds))
while (delay := loop.settle()) is not None:
    wavetank._now += delay
print(woke)
""")
    done = subprocess.run(
        [sys.executable, "sleeps.py"], cwd=t.folder, capture_output=True, text=True, check=False,
        env=t.environment(PYTHONPATH=os.path.join(ROOT, "sim/engines/new/python")))
    check(done.stdout == "[(0, 0), (0.1, 100000), (3600, 3600000000)]\n", done.stdout + done.stderr)


@pytest.mark.slow
@pytest.mark.long
def test_rust_from_nothing_to_an_election(t):
    engine = page(t, "rust", "cargo")
    live(t, engine)
    said_again(t, engine)
    text = re.sub(r"(    fn on_request_vote\(.*?\{\n)",
                  r'\1        println!("printed by the library");'
                  '\n        assert!(self.id != 2, "no such vote");\n',
                  t.read("mine/src/raft.rs"), count=1, flags=re.S)
    t.write("mine/src/raft.rs", text)
    subprocess.run(["cargo", "build", "--release"], cwd=t.path("mine"), capture_output=True,
                   env=t.environment(), check=True)
    breaks(t, engine, "no such vote")


@pytest.mark.slow
@pytest.mark.long
def test_go_from_nothing_to_an_election(t):
    engine = page(t, "go", "go")
    live(t, engine)
    said_again(t, engine)
    glue = t.read("mine/main.go")
    t.write("mine/main.go", re.sub(r'\{Name: "RequestVote", .*\n', "", glue))
    subprocess.run(["go", "build"], cwd=t.path("mine"), env=t.environment(), check=True)
    run(t, engine, "first.scenario").expect(
        1, out='n1 failed at the call "timer": a message of the type "RequestVote": add '
               '{Name: "RequestVote"} to About.Messages')
    t.write("mine/main.go", glue)
    text = t.read("mine/raft/raft.go").replace(
        'case "RequestVote":\n',
        'case "RequestVote":\nprintln("printed by the library")\n'
        'if r.Name == "n2" { panic("no such vote") }\n')
    t.write("mine/raft/raft.go", text)
    subprocess.run(["go", "build"], cwd=t.path("mine"), env=t.environment(), check=True)
    breaks(t, engine, "no such vote")


@pytest.mark.slow
@pytest.mark.long
def test_java_from_nothing_to_an_election(t):
    engine = page(t, "java", "javac")
    live(t, engine, SCENARIOS[::6])  # each starts Java twice
    said_again(t, engine)
    text = t.read("mine/tinyraft/Raft.java").replace(
        "    private void onRequestVote(Message m) {\n",
        "    private void onRequestVote(Message m) {\n"
        "        System.out.println(\"printed by the library\");\n"
        "        if (name.equals(\"n2\")) throw new IllegalStateException(\"no such vote\");\n")
    t.write("mine/tinyraft/Raft.java", text)
    subprocess.run(["javac", "-d", "classes", "Main.java"], cwd=t.path("mine"),
                   env=t.environment(), check=True)
    breaks(t, engine, "no such vote")
