"""etcd's Raft library as an engine, where Go is and can fetch it."""
import functools
import os
import shutil
import subprocess
import tempfile

from harness import ROOT, Skipped, check, main, test
from hosted_library import READY_CASES, check_cases, check_found, check_version, pass_list

ETCD = os.path.join(ROOT, "sim/engines/etcd")
FOLDER = tempfile.TemporaryDirectory(prefix="wavetank-etcd-")


def go(*args, cwd):
    return subprocess.run(["go", *args], cwd=cwd, capture_output=True, text=True, check=False)


@functools.cache
def built():
    """The program, and why there is none.  It ends before it would have garbage to collect."""
    if not shutil.which("go"):
        return None, "Go is not installed"
    fetched = go("mod", "download", cwd=ETCD)
    if fetched.returncode:
        return None, f"Go cannot fetch the modules: {fetched.stderr.strip().splitlines()[-1]}"
    program = os.path.join(FOLDER.name, "etcd")
    done = go("build", "-buildvcs=false", "-o", program, ".", cwd=ETCD)
    check(done.returncode == 0, done.stderr)
    os.environ["GOGC"] = "off"
    return program, None


def build():
    program, missing = built()
    if missing:
        raise Skipped(missing)
    return program


@test
def etcd_passes_what_it_has_passed_before_and_leaves_the_same_bytes(t):
    engine = build()
    t.wavetank("check", "--engine", engine).expect(0)
    scenarios = pass_list(t, engine, "sim/engines/etcd/passes.txt")
    some = scenarios[::7]
    others = [name for name in scenarios if name not in some]
    for out, which in (("first", some), ("second", some), ("others", others)):
        t.wavetank("run", "--quiet", "--out", out, "--engine", engine, *which).expect(
            0, out="0 failed")
    differ = subprocess.run(["diff", "-rq", t.path("first"), t.path("second")],
                            capture_output=True, text=True, check=False)
    check(differ.returncode == 0, differ.stdout)


@test
def what_was_found_in_etcd_is_found_again(t):
    check_found(t, build(), "etcd", {})


@test
def it_reports_the_version_of_the_module(t):
    engine = build()
    module = go("list", "-m", "go.etcd.io/raft/v3", cwd=ETCD).stdout
    check_version(t, engine, module.split(" v")[1].strip())


@test
def the_adapter_keeps_the_librarys_contract(t):
    check_cases(t, build(), READY_CASES)


@test
def what_is_committed_with_a_change_is_counted_by_either_side(t):
    engine = build()
    t.scenario("after.scenario", """
cluster 4
preset elected n1
remove n3 as gone
propose n1 "add 1" as one
deliver n1 -> n4
deliver n1 -> n4
deliver n4 -> n1
deliver n4 -> n1
deliver n1 -> n2
expect n1 commit 1 and n2 last 2     # n2 has the change, and not what is behind it
deliver n2 -> n1
expect n1 config n1 n2 n4 commit 3   # of four n1, n2 and n4 have the one, of three n1 and n4 the other
expect one ok "1"
""")
    t.scenario("before.scenario", """
cluster 3
preset elected n1
isolate n3
remove n2 as gone
propose n1 "add 1" as one
deliver n1 -> n2
deliver n1 -> n2
drop n2 -> n1                        # the next answer is for both
deliver n2 -> n1
expect n1 config n1 n3 commit 3      # of three n1 and n2 have both, of n1 and n3 only n1
expect one ok "1"
""")
    t.wavetank("run", "--engine", engine, "after.scenario", "before.scenario").expect(0)


@test
def each_server_writes_the_librarys_log_with_simulated_time(t):
    t.scenario("logs.scenario",
               "cluster 3\noption election_timeout 200ms..200ms\nelect n1\ncrash n1\nadvance 5ms\nrestart n1\n")
    t.wavetank("run", "--engine", build(), "logs.scenario",
               env={"WAVETANK_ENGINE_LOGS": "logs"}).expect(0)
    check(sorted(os.listdir(t.path("logs"))) == ["n1.log", "n2.log", "n3.log"], "one file each")
    lines = t.lines("logs/n1.log")
    for line in ("raft2000/01/01 00:00:00.200000 INFO: 1 became leader at term 1",
                 "raft2000/01/01 00:00:00.205000 INFO: 1 became follower at term 1"):
        check(lines.count(line) == 1, "\n".join(lines))


main()
