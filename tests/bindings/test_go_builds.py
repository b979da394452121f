"""The Go binding and adapters, in cases that need slow builds."""

import itertools
import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from go_projects import BINDING, SHARED, copy_module, go, replace, template
from harness import PROGRAM, ROOT, check

pytestmark = pytest.mark.release

ETCD, HASHICORP = Path(ROOT, "sim/engines/etcd"), Path(ROOT, "sim/engines/hashicorp")
FAILURES = """switch os.Getenv("FAULT") {
    case "panic": panic("no such vote")
    case "goroutine": go func() { panic("no such vote") }(); time.Sleep(time.Hour)
    case "exit": os.Exit(3)
    case "hang": time.Sleep(time.Hour)
    }
"""


def causes(t, engine, *options):
    result = t.wavetank("conformance", "--json", *options, engine)
    return json.loads(result.out)["engines"][0]["causes"]


def files_below(folder):
    paths = sorted(path for path in Path(folder).rglob("*") if path.is_file())
    return {path.relative_to(folder): path.read_bytes() for path in paths}


def test_the_module_is_usable_from_a_local_git_url(t):
    shutil.copytree(BINDING, t.path("clone/sim/engines/sdk/go"))
    only_files = '[protocol]\nallow = never\n[protocol "file"]\nallow = always\n'
    t.write("gitconfig", f"[user]\nname = test\nemail = test@wavetank.invalid\n{only_files}")
    env = {"GIT_CONFIG_GLOBAL": t.path("gitconfig"), "GOMODCACHE": t.path("modules")}
    mine = template(t)
    shutil.rmtree(t.path("mine/wavetank"))
    readme = (BINDING / "README.md").read_text(encoding="utf-8")
    commands = re.search(r"^    git config.*?go mod tidy$", readme, re.M | re.S)[0]
    commands = commands.replace("URL", f"file://{t.path('clone')}")
    script = [
        "cd clone; git init -q; git add .; git commit -qm binding",
        f"commit=$(git rev-parse HEAD); cd ../{mine}",
        commands.replace("COMMIT", "$commit"),
        "go build",
    ]
    subprocess.run(
        ["sh", "-ec", "\n".join(script)],
        cwd=t.folder,
        env=t.environment(**env, GOFLAGS="-buildvcs=false -modcacherw"),
        check=True,
    )
    t.wavetank("run", "--engine", "mine/engine", "mine/first.scenario").expect(0)


def test_gos_test_cache_notices_scenarios_and_seeds(t):
    mine, times = template(t), itertools.count(10**6)

    def is_cached(seeds="2", code=0, only="."):
        for path in Path(t.folder).rglob("*"):
            if path.stat().st_mtime > 10**9:  # Go caches no result that read a fresh file
                os.utime(path, (0, next(times)))
        out = go(t, mine, "test", f"-run=TestRaft/{only}", "./...", code=code, WAVETANK_SEEDS=seeds)
        return "(cached)" in out

    t.write("mine/scenarios/part.txt", "define act\nelect n1\nend\n")
    t.scenario("mine/scenarios/a.scenario", 'cluster 3\ninclude "part.txt"\nact\n')
    check([is_cached(), is_cached(), is_cached("3")] == [False, True, False], "seeds")
    t.write("mine/scenarios/part.txt", "define act\nexpect n1 leader\nend\n")
    check(not is_cached(code=1), "an included file")
    t.write("mine/scenarios/part.txt", "define act\nelect n1\nend\n")
    check([is_cached(), is_cached()][1], "it is cached again")
    t.scenario("mine/found/b.scenario", "cluster 3\nexpect n1 leader\n")
    check(not is_cached(code=1), "a new scenario")

    # The search reads these only through --known, and the innermost lies outside the module.
    t.write("mine/.lib/outer.txt", f'include "{t.path("outside.txt")}"\n')
    t.write("outside.txt", "define act\nelect n1\nend\n")
    t.scenario("mine/found/b.scenario", 'cluster 3\ninclude "../.lib/outer.txt"\nact\n')
    for only in ("found", "search"):
        check([is_cached(only=only), is_cached(only=only)] == [False, True], only)
    t.write("outside.txt", "define act\nelect n9\nend\n")
    for only in ("found", "search"):
        check(not is_cached(only=only, code=1), f"{only}: a nested include outside the module")


def test_a_shared_library_fails_like_the_program(t):
    mine, vote = template(t), "\t\tlast := r.last()\n"
    replace(t, "mine/raft/raft.go", vote, FAILURES + vote)
    replace(t, "mine/raft/raft.go", "\npackage raft\n", '\npackage raft\nimport ("os"; "time")\n')
    go(t, mine, "build", "-o", "../engine")
    go(t, mine, "build", *SHARED, "-o", "../engine.so")
    for fault, texts in {
        "panic": ["ended with code 1", 'n2 failed at the call "receive": no such vote', "raft.go:"],
        "goroutine": ["ended with code 2", "panic: no such vote", "raft.go:"],
        "exit": ["ended with code 3"],
        "hang": ["has not answered for 1 s"],
    }.items():
        reports, findings = [], []
        for engine in ("./engine", "./engine.so"):
            options, env = ["--engine", engine, "--engine-timeout", "1"], {"FAULT": fault}
            run = t.wavetank("run", "--no-trace", *options, "mine/first.scenario", env=env)
            run.expect(1, out=texts)
            # The runtime prints a goroutine's stack with its number and with code offsets.
            # Only the program can be opened in a source debugger, so that advice differs.
            varying = r"debug it .*|\.so\b|\d+\.\d+ s|goroutine \d+.*|\+0x\w+"
            reports.append(re.sub(varying, "", run.out))
            found = t.path(f"found-{fault}-{engine[2:]}")
            t.wavetank("fuzz", *options, "--seeds", "1..10", "--found", found, env=env).expect(1)
            findings.append(list(files_below(found)))
        check(reports[0] == reports[1], "\n".join(reports))
        check(findings[0] == findings[1], findings)


NOTES_ITS_HOST = """package main

import "os"

func init() {
    host, _ := os.Executable()
    notes, _ := os.OpenFile(os.Getenv("HOSTS"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
    notes.WriteString(host + "\\n")
}
"""


@pytest.mark.parametrize("kind", ["go", "goroutines"])
def test_a_long_search_of_go_test_calls_the_tests_as_a_shared_library(t, kind):
    def is_called_directly(*flags, seeds="1000"):
        hosts = t.path(t.write("hosts", ""))
        go(t, "mine", "test", "-run=TestRaft/search", *flags, WAVETANK_SEEDS=seeds, HOSTS=hosts)
        return os.path.realpath(PROGRAM) in t.lines("hosts")

    t.wavetank("new", "--engine", kind, "mine").expect(0)
    t.write("mine/host_test.go", NOTES_ITS_HOST)
    assert is_called_directly()
    assert not is_called_directly(seeds="5")
    if kind == "go":  # no binary records this flag, so the library would have other code
        t.write("other.go", t.read("mine/raft/raft.go") + "\nfunc init() { print() }\n")
        replaced = {t.path("mine/raft/raft.go"): t.path("other.go")}
        overlay = t.path(t.write("overlay.json", json.dumps({"Replace": replaced})))
        assert not is_called_directly(f"-overlay={overlay}")


def test_etcd_has_the_same_traces_and_findings_as_a_shared_library(t):
    outputs = []
    for name, options in (("etcd", []), ("etcd.so", SHARED)):
        go(t, ETCD, "build", *options, "-o", t.path(name), GOPROXY=os.environ.get("GOPROXY"))
        engine, out = ["--engine", t.path(name)], t.path(f"out-{name}")
        t.wavetank("run", "--out", out, *engine, f"{ROOT}/scenarios/snapshots", str(ETCD / "found"))
        t.wavetank("fuzz", "--seeds", "1..200", "--found", f"{out}/found", *engine).expect(1)
        outputs.append(files_below(out))
    check(outputs[0].keys() == outputs[1].keys(), outputs[0].keys() ^ outputs[1].keys())
    different = [path for path in outputs[0] if outputs[0][path] != outputs[1][path]]
    check(not different, different)


def test_the_mode_ticks_notices_wrong_timeouts_of_etcd(t):
    modfile = copy_module(t, ETCD, "go.etcd.io/raft/v3")
    rule = "return r.electionElapsed >= r.randomizedElectionTimeout"
    t.scenario("elects.scenario", 'cluster 3\noption modes "ticks"\nawait leader within 5s\n')
    for broken, text in (("true", "only after ElectionTick ticks"), ("false", "await leader")):
        replace(t, "library/raft.go", rule, f"return {broken} // changed")
        go(t, ETCD, "build", modfile, "-o", t.path("etcd"))
        replace(t, "library/raft.go", f"return {broken} // changed", rule)
        t.wavetank("run", "--engine", "./etcd", "elects.scenario").expect(1, out=text)


def test_each_broken_promise_of_etcd_is_an_assertion(t):
    modfile = copy_module(t, ETCD, "go.etcd.io/raft/v3")
    for number, (file, old, new, words) in enumerate((
        ("rawnode.go", "rd.SoftState = &escapingSoftSt",
         "rn.prevSoftSt = &escapingSoftSt", "each new role"),
        ("rawnode.go", "m.Commit = new(rd.GetCommit())",
         "m.Commit = new(uint64(0))", "each new term"),
        ("raft.go", "(pr.Next, r.maxMsgSize)", "(pr.Next, noLimit)", "MaxSizePerMsg"),
        ("log.go", "l.slice(lo, hi, maxSize)", "l.slice(lo, hi, noLimit)", "MaxCommittedSize"),
        ("log.go", "l.applyingEntsSize += size", "l.applyingEntsSize += 0", "wait to be applied"),
        ("rawnode.go", "return !rn.asyncStorageWrites", "return !false", "durable on its"),
        ("raft.go", "r.uncommittedSize -= s", "r.uncommittedSize -= 0", "its whole log"),
        ("raft.go", "if r.stepDownOnRemoval {",
         "if false && r.stepDownOnRemoval {", "only a voter"),
        ("raft.go", "if r.disableProposalForwarding {",
         "if true || r.disableProposalForwarding {", "forwards a proposal"),
        ("raft.go", "if pr.IsLearner {", "if false && pr.IsLearner {", "another voter"),
        ("raft.go", "if c.Applied > 0 {", "if c.Applied > 1 {", "once each"),
        ("raft.go", "if r.hasUnappliedConfChanges() {",
         "if false && r.hasUnappliedConfChanges() {", "campaigns only"),
        ("log.go", "if i > l.lastIndex() {\n\t\treturn 0,",
         "if i > l.lastIndex()+9 {\n\t\treturn 0,", "Storage.Term"),
        ("tracker/progress.go", "max(pr.Next, n+1)", "max(pr.Next, n+0)", "less than Next"),
        ("tracker/progress.go", "pr.State = state", "_ = state", "only in StateSnapshot"),
        ("quorum/majority.go", "slices.Sort(sl)\n\treturn sl",
         "slices.Sort(sl)\n\tslices.Reverse(sl)\n\treturn sl", "are sorted"),
        ("tracker/inflights.go", "in.count -= i",
         "in.count, in.bytes, bytes = 0, 0, 0", "MaxInflight"),
        ("raft.go", "r.uncommittedSize += s", "r.uncommittedSize += 0", "obeys MaxUncommitted"),
        ("rawnode.go", "pb.MsgForgetLeader.Enum()", "(pb.MsgSnapStatus).Enum()", "ForgetLeader"),
        ("quorum/joint.go", "if r1 == r2 {", "if true || r1 == r2 {", "no vote of another node"),
        ("confchange/confchange.go", "c.remove(cfg, trk, cc.GetNodeId())",
         "c.remove(cfg, trk, 99)", "makes the change"),
    )):  # fmt: skip
        replace(t, f"library/{file}", old, new)
        go(t, ETCD, "build", *SHARED, modfile, "-o", t.path("etcd.so"))
        replace(t, f"library/{file}", new, old)
        search = ("--seeds", "1..600", "--found", f"found-{number}")
        t.wavetank("fuzz", "--engine", "./etcd.so", *search).expect(1, out=words)


def test_three_breaks_of_hashicorps_apply_path_are_safety_causes(t):
    modfile = copy_module(t, HASHICORP, "github.com/hashicorp/raft")
    apply, restore = "resp = r.fsm.Apply(req.log)", "fsm.Restore(crc)"
    catalogue = [f"--scenarios={ROOT}/scenarios/{name}" for name in ("commands", "snapshots")]
    for old, new, words in (
        (apply, f"r.fsm.Apply(req.log); {apply}", "again"),
        (apply, f"if req.log.Index != 3 {{ {apply} }}", "without the command at index 3"),
        (restore, "fsm.Restore(io.NopCloser(io.LimitReader(crc, 0)))", "unknown data"),
    ):
        replace(t, "library/fsm.go", old, new)
        build = [HASHICORP / "deterministic_build", t.path("hashicorp")]
        subprocess.run(build, env=t.environment(GOFLAGS=modfile), check=True)
        replace(t, "library/fsm.go", new, old)
        found = causes(t, "./hashicorp", "--seeds", "none", *catalogue)
        check(any(c["class"] == "safety" and words in json.dumps(c) for c in found), found)


def test_etcds_adapter_encodes_messages_as_package_proto_does(t):
    check("ok" in go(t, ETCD, "test", ".", GOPROXY=os.environ.get("GOPROXY")), "no test ran")
