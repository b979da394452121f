"""What the headers and docs/library/from_c.md show in C compiles as it stands."""
import os
import re
import shlex
import subprocess

import pytest
from build_folder import BUILD, ROOT, built, compiler, option, sanitizers
from manual_blocks import blocks_of, commands_of

# A header whose first comment shows its smallest use, and what that use takes for granted.
HEADERS = {
    "raft/raft.h": "raft_config config; raft_event event; void carry_out(const raft_effect *);",
    "scenarios/run/run.h": "const char *text; size_t len; scenario_diagnostics mistakes; sim_text report;",
    "scenarios/lang/scenario.h": "bool read_file(void *, const char *, const char *, "
                                 "const char **, const char **, size_t *, const char **);"
                                 "void *self; const char *text; size_t len; "
                                 "scenario_features features; scenario_diagnostics diags; "
                                 "scenario_outcome outcome;",
    "sim/base/arena.h": "",
    "sim/base/text.h": "",
    "sim/devices/schedule.h": "sim_pool *pool;",
    "sim/sim.h": "",
    "tools/c_tests/wavetank_test.h": "",
    "traces/out.h": "trace_sink sink;",
}
TAKEN = "sim *t; sim_error error; sim_options options; uint64_t request; sim_request r;"


def read(path):
    with open(os.path.join(ROOT, path), encoding="utf-8") as f:
        return f.read()


def example_of(header):
    """The first lines that are indented; what they leave out is a statement."""
    found = re.search(r"(^ \*     .*\n)+", read(header), re.M).group()
    return re.sub(r"^ \*     ", "", found, flags=re.M).replace("…", ";")


def calls_of_the_table():
    """The second column: `.field = …` is part of a configuration, all else is an expression."""
    table = read("docs/library/from_c.md").split("| Scenario | C |")[1]
    rows = re.findall(r"^\| `.*?(?<!\\)\| (.*) \|$", table, re.M)
    for row in rows:
        for code in re.findall(r"`([^`]+)`", row.replace("\\|", "|")):
            if re.match(r"\.\w+ = ", code):
                yield f"(void)(sim_config){{{code}}};"
            elif "(" in code:
                yield f"(void)({code});"


def programs():
    for header, taken in HEADERS.items():
        yield header, [header], taken, example_of(header)
    page = read("docs/library/from_c.md")
    for block in re.findall(r"```c\n(.*?)```", page, re.S):
        if "wavetank_check.h" in block:  # test_manual.py runs it
            continue
        is_whole = "#include" in block  # else a piece of one that has a cluster
        taken = ([], "") if is_whole else (["sim/sim.h"], TAKEN)
        yield "docs/library/from_c.md", *taken, block.replace("…", ";")
    yield "the table of from_c.md", ["sim/sim.h"], TAKEN, "\n".join(calls_of_the_table())


@pytest.mark.parametrize(("headers", "taken", "body"),
                         [pytest.param(*program, id=name) for name, *program in programs()])
def test_it_compiles(t, headers, taken, body):
    includes = re.findall(r"^#include .*$", body, re.M)
    body = re.sub(r"^#include .*$", "", body, flags=re.M)
    lines = [f'#include "{h}"' for h in headers] + includes
    lines += [body] if "int main(" in body else [
        "#include <assert.h>", "#include <stdio.h>",
        "void example(void);", "void example(void)", "{", taken, body, "}", ""]
    path = t.path(t.write("example.c", "\n".join(lines)))
    done = subprocess.run([*compiler(), "-std=c23", "-fsyntax-only",
                           "-Werror=implicit-function-declaration",
                           "-Werror=incompatible-pointer-types", "-I", ROOT, path],
                          capture_output=True, text=True, check=False)
    assert done.returncode == 0 and body.strip(), done.stderr + body


def test_the_last_example_prints_what_the_page_shows(t):
    """Its `cc` is the build's compiler, with what the build's libraries need for linking."""
    source, session = list(blocks_of(read("docs/library/from_c.md")))[-2:]
    ((command, shown),) = commands_of(session)
    t.write(source.file, source.text)
    built("libsim.a")
    os.symlink(BUILD, t.path("build"))
    os.symlink(os.path.join(ROOT, "sim"), t.path("sim"))
    cc = [*compiler(), *option("c_args"), *option("c_link_args")]
    cc += [f"-fsanitize={sanitizers()}"] if sanitizers() else []
    cc += ["--coverage"] if option("b_coverage") else []
    done = subprocess.run(["bash", "-c", f'cc() {{ command {shlex.join(cc)} "$@"; }}; {command}'],
                          cwd=t.folder, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout) == (0, shown), done.stderr
