"""A new folder in each language, compiled once, and the way to call its test runner.

The folder's path has a space, and its name a hyphen.  While the variable FAULT is set, its adapter
asserts that nobody leads, so that one build serves for a correct engine and for a faulty one.
ENDING makes its first leader end the process: by `exit` with the code 0, by `abort`, or by a
`fault` of memory, as far as the language has one.
"""

import contextlib
import os
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from binding_checks import command, edit
from build_folder import compiler, link_flags
from go_projects import go
from rust_projects import cargo

FOLDER = "my raft/my-tests"
PATIENCE_S = 120  # only a hang takes so long
JUNIT = "/usr/share/java/junit4.jar"
QUICK_START = ("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
VERDICTS = {
    "PASS": "passed",
    "PASSED": "passed",
    "ok": "passed",
    "FAIL": "failed",
    "FAILED": "failed",
    "SKIP": "skipped",
    "SKIPPED": "skipped",
    "ignored": "skipped",
}

# JUnit's own main() neither selects a test nor names those that pass.
JUNIT_MAIN = """
import org.junit.runner.*;
import org.junit.runner.notification.*;

public class RunTests extends RunListener {
    String verdict;

    public void testStarted(Description test) { verdict = "PASS"; }
    public void testAssumptionFailure(Failure why) { end("SKIP", why); }
    public void testFailure(Failure why) { end("FAIL", why); }
    public void testFinished(Description test) {
        System.out.println("test " + test.getMethodName() + " ... " + verdict);
    }

    void end(String word, Failure why) {
        verdict = word;
        System.out.println(why.getMessage());
    }

    public static void main(String[] only) throws Exception {
        Thread main = Thread.currentThread();
        boolean timesOut = System.getenv("TIMES_OUT") != null;
        if (timesOut) {
            sun.misc.Signal.handle(new sun.misc.Signal("TERM"), signal -> main.interrupt());
        }
        JUnitCore core = new JUnitCore();
        core.addListener(new RunTests());
        Result result = core.run(only.length == 0 ? Request.aClass(EngineTest.class)
                : Request.method(EngineTest.class, only[0]));
        if (timesOut) {
            Thread.sleep(Long.MAX_VALUE); // as if other tests followed
        }
        System.exit(result.wasSuccessful() ? 0 : 1);
    }
}
"""


class Project:
    """`t` is the Case that holds the folder."""

    language = ""
    result_line = r"(?m)^test (?P<name>.+?) \.\.\. (?P<word>\w+)"
    code_of_failure = 1

    def __init__(self, t):
        self.t, self.folder = t, Path(t.path(FOLDER))
        t.wavetank("new", "--engine", self.language, FOLDER).expect(0)
        (self.folder / "first.scenario").unlink()
        self.build()
        self.own_files = {*self.folder.iterdir()}

    def build(self):
        raise NotImplementedError

    def words(self, only):
        """The command that runs all tests in their order, or the one with that name."""
        raise NotImplementedError

    def add_after(self, path, line, more):
        edit(self.t, f"{FOLDER}/{path}", line, line + more)

    def added_files(self):
        """What has appeared at the folder's top since the build, apart from gcov's data."""
        return {*self.folder.iterdir()} - self.own_files - {*self.folder.glob("*.gcda")}

    def clear(self):
        for path in self.added_files():
            if path.is_dir() and not path.is_symlink():
                shutil.rmtree(path)
            else:
                path.unlink()

    @contextlib.contextmanager
    def start(self, only=None, **variables):
        """The runner leads a process group, as in a shell.  Afterwards the group is killed."""
        env = self.t.environment(
            **{
                "WAVETANK_SEEDS": "1",
                "TMPDIR": self.t.folder,
                "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
                **variables,
            }
        )
        with subprocess.Popen(
            self.words(only),
            cwd=self.folder,
            env=env,
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        ) as runner:
            try:
                yield runner
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(runner.pid, signal.SIGKILL)

    def run(self, only=None, **variables):
        """Returns each test's name and verdict, in the order of the run, and all output."""
        with self.start(only, **variables) as runner:
            output = runner.communicate(timeout=PATIENCE_S)[0]
        results = [
            (line["name"], VERDICTS[line["word"]]) for line in re.finditer(self.result_line, output)
        ]
        failed = any(verdict == "failed" for _, verdict in results)
        assert runner.returncode == (self.code_of_failure if failed else 0), output
        return results, output


class C(Project):
    language = "c"

    def build(self):
        if not shutil.which("make") or subprocess.call(["pkg-config", "--exists", "check"]):
            pytest.skip("make and Check are not both installed")
        self.add_after(
            "my-tests.c",
            "const sim_role role = roles[s->raft->role];",
            '\nsim_outbox_always(&s->out, "nobody leads",'
            ' !getenv("FAULT") || role != SIM_LEADER, NULL);'
            + """
            const char *ending = role == SIM_LEADER && getenv("ENDING") ? getenv("ENDING") : "";
            if (!strcmp(ending, "exit")) exit(0);
            if (!strcmp(ending, "abort")) abort();
            if (!strcmp(ending, "fault")) *(volatile int *)0 = 1;""",
        )
        command(
            self.t,
            "make",
            "my-tests.so",
            "my-tests_test",
            "CFLAGS=",
            f"CC={' '.join(compiler())}",
            f"LDFLAGS={' '.join(link_flags())}",
            folder=FOLDER,
        )
        (self.folder / "out").mkdir()  # for the traces of failures

    def words(self, only):
        return [shutil.which("env"), *([f"CK_RUN_CASE={only}"] if only else []), "./my-tests_test"]


class Go(Project):
    language = "go"
    result_line = r"--- (?P<word>\w+): TestRaft/(?P<name>\S+)"

    def build(self):
        edit(self.t, f"{FOLDER}/main.go", '"encoding/json"', '"encoding/json"\n"os"\n"syscall"')
        self.add_after(
            "main.go",
            "todo := r.Ready()",
            '\nwavetank.Always("nobody leads",'
            ' os.Getenv("FAULT") == "" || r.Role != "leader")'
            + """
            switch ending := os.Getenv("ENDING"); {
            case r.Role != "leader":
            case ending == "exit": os.Exit(0)
            case ending == "abort": syscall.Kill(os.Getpid(), syscall.SIGABRT); select {}
            case ending == "fault": var nowhere *int; *nowhere = 1
            }""",
        )
        go(self.t, FOLDER, "test", "-vet=off", "-ldflags=-w", "-c")

    def words(self, only):
        chosen = [f"-test.run=TestRaft/^{only}$"] if only else []
        return [self.folder / "engine.test", "-test.v", *chosen]


class Rust(Project):
    language = "rust"
    code_of_failure = 101

    def build(self):
        self.add_after(
            "src/lib.rs",
            "let raft = &self.raft;",
            'wavetank::always("nobody leads",'
            ' std::env::var("FAULT").is_err() || raft.role != Role::Leader);'
            + """
            match std::env::var("ENDING").unwrap_or_default().as_str() {
                _ if raft.role != Role::Leader => {}
                "exit" => std::process::exit(0),
                "abort" => std::process::abort(),
                "fault" => unsafe { std::ptr::write_volatile(8 as *mut u8, 1) },
                _ => {}
            }""",
        )
        built = cargo(self.folder, "test", "--no-run", "--test", "scenarios").stderr
        self.program = self.folder / re.search(r"target/debug/\S*scenarios-\w+", built)[0]

    def words(self, only):
        chosen = ["--exact", only] if only else []
        return [self.program, "--test-threads=1", "--show-output", *chosen]


class Python(Project):
    language = "python"
    result_line = r"(?m)^test_engine.py::test_engine\[(?P<name>.+?)\] (?P<word>[A-Z]+)"

    def build(self):
        self.add_after("main.py", "import raft", "\nimport os, wavetank")
        self.add_after(
            "main.py",
            "def memory(self):\n        library = self.raft",
            '\n        wavetank.always("nobody leads",'
            ' "FAULT" not in os.environ or library.role != "leader")'
            + """
        ending = os.environ.get("ENDING") if library.role == "leader" else None
        if ending == "exit": raise SystemExit(0)
        if ending == "abort": os.abort()
        if ending == "fault": __import__("ctypes").string_at(0)""",
        )

    def words(self, only):
        chosen = [f"test_engine.py::test_engine[{only}]"] if only else []
        return [
            sys.executable,
            "-B",
            "-m",
            "pytest",
            "-p",
            "no:cacheprovider",
            "-v",
            "-rsP",
            *chosen,
        ]


class Java(Project):
    language = "java"

    def build(self):
        if not shutil.which("javac") or not Path(JUNIT).exists():
            pytest.skip("javac and junit4 are not both installed")
        self.add_after(
            "Main.java",
            "Raft.Ready ready = raft.takeReady();",
            'Wavetank.always("nobody leads",'
            ' System.getenv("FAULT") == null || !raft.role().equals("leader"));'
            + """
            String ending = raft.role().equals("leader") ? System.getenv("ENDING") : null;
            if ("exit".equals(ending)) System.exit(0);
            if ("abort".equals(ending)) Runtime.getRuntime().halt(134);
            if ("fault".equals(ending)) ((Object) null).hashCode();""",
        )
        self.t.write(f"{FOLDER}/test/RunTests.java", JUNIT_MAIN)
        command(
            self.t,
            "javac",
            *(f"-J{option}" for option in QUICK_START),
            "-d",
            "classes",
            "-cp",
            f".:{JUNIT}",
            "test/EngineTest.java",
            "test/RunTests.java",
            folder=FOLDER,
        )
        self.program = shutil.which("java")

    def words(self, only):
        return [
            self.program,
            *QUICK_START,
            f"-Djava.io.tmpdir={self.t.folder}",
            "-cp",
            f"classes:{JUNIT}",
            "RunTests",
            *([only] if only else []),
        ]
