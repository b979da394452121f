"""What is made for sharing does not name the folders of this machine."""

import base64
import contextlib
import json
import os
import re
import shutil
import zlib
from pathlib import Path

import pytest
from build_folder import ROOT
from program_help import options

PRIVATE = "private name"
# These need Java or a rasterizer, and are made from the other pictures.
CONVERTED = {"--plantuml-svg", "--png", "--all"}


def unpacked(data):
    for text in re.findall(rb"[A-Za-z0-9+/]{200,}", data):
        with contextlib.suppress(ValueError, zlib.error):
            yield zlib.decompress(base64.b64decode(text + b"=="), zlib.MAX_WBITS | 32)


def assert_no_paths(folder):
    files = [path for path in Path(folder).rglob("*") if path.is_file()]
    assert files
    for path in files:
        data = path.read_bytes()
        for text in (data, *unpacked(data)):
            assert b"private" not in text, path


def outputs():
    """The switches that `run` and `render` share are the kinds of output."""
    shared = {o.name for o in options("run")} & {o.name for o in options("render") if not o.value}
    return sorted(shared - CONVERTED - {"--help", "--quiet", "--text", "--ascii"})


def new_engine_that_crashes(t):
    t.wavetank("new", "--engine", "python", f"{PRIVATE}/mine").expect(0)
    crash = r'\1        raise ValueError("cannot store /config/a in " + __file__)\n'
    source = t.read(f"{PRIVATE}/mine/raft.py")
    t.write(f"{PRIVATE}/mine/raft.py", re.sub(r"(def _on_request_vote\(.*\n)", crash, source))
    t.write(f"{PRIVATE}/a.scenario", 'cluster 3\napp kv\nelect n1\npropose n1 "put /config/a 1"\n')
    return f"python3 '{t.path(PRIVATE)}/mine/main.py'"


@pytest.mark.slow
def test_the_outputs_of_a_crash(t):
    engine = ["--engine", new_engine_that_crashes(t)]
    scenario = t.path(f"{PRIVATE}/a.scenario")
    here = t.path(PRIVATE)
    assert {"--html", "--svg", "--chrome"} <= set(outputs())
    t.wavetank("run", *engine, "-o../out", "--report", *outputs(), scenario, cwd=here).expect(1)
    t.wavetank("page", *engine, "-o../out/page.html", scenario, cwd=here).expect(0)
    t.wavetank("docs", *engine, "-o../out/docs", scenario, cwd=here)
    t.wavetank(
        "conformance", *engine, "-o../out", "--seeds=none", "--scenarios", scenario, cwd=here
    ).expect(1)
    shutil.rmtree(t.path("out/conformance"), ignore_errors=True)  # findings are the user's tests
    assert_no_paths(t.path("out"))
    trace = t.read("out/json/a.trace.jsonl")
    assert "…/raft.py" in trace
    assert "cannot store /config/a" in trace


@pytest.mark.slow
def test_a_trace_loses_only_folders_that_are_known_to_be_this_machines(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    kept = "PUT /v1/kv/config/app via /raft/stream/n2, ../up/x and /etc/hosts"
    local = [t.path("mine/a.py"), "/srv/anna/raft/b.go", "/scratch/c.log"]
    printing = f"\\1        print({kept!r}, *{local!r}, file=__import__('sys').stderr)\n"
    source = t.read("mine/raft.py")
    t.write("mine/raft.py", re.sub(r"(def _on_request_vote\(.*\n)", printing, source))
    t.write("work/a.scenario", "cluster 3\nelect n1\n")
    os.mkdir(t.path("tmp"))
    t.wavetank(
        *("run", "--engine", f"python3 {t.path('mine/main.py')}", "a.scenario"),
        cwd=t.path("work"),
        env={"HOME": "/srv/anna", "TMPDIR": t.path("tmp")},
    ).expect(0)
    assert f"{kept} …/a.py …/b.go /scratch/c.log" in t.read("work/out/json/a.trace.jsonl")


def draw(t, trace):
    t.wavetank(
        "render", "-o", "out", *(set(outputs()) - {"--summary", "--keep-going"}), trace
    ).expect(0)
    t.wavetank("page", "-o", "out/page.html", trace).expect(0)
    assert_no_paths(t.path("out"))


@pytest.mark.slow
def test_the_pictures_of_an_earlier_releases_trace(t):
    t.write("a.scenario", "cluster 3\nelect n1\n")
    t.wavetank("run", "-o", "first", "a.scenario").expect(0)
    lines = [json.loads(line) for line in t.lines("first/json/a.trace.jsonl")]
    lines[5]["library_output"] = "stack:\n\t/home/private/raft.go:7\n"
    t.write("old.trace.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
    draw(t, "old.trace.jsonl")


@pytest.mark.slow
@pytest.mark.parametrize("form", [[], ["--json"]])
def test_logs_that_are_imported_by_absolute_path(t, form):
    logs = min(Path(ROOT, "docs/examples").glob("**/*.log")).parent
    shutil.copytree(logs, t.path(f"{PRIVATE}/logs"))
    t.wavetank("import", *form, "-o", "out/r.trace.jsonl", t.path(f"{PRIVATE}/logs")).expect(0)
    draw(t, "out/r.trace.jsonl")


def test_sources_keep_the_folders_that_tell_them_apart(t):
    line = "2025-01-01T00:00:0{0}.000Z [INFO]  raft: entering candidate state: node={0} term={0}\n"
    logs = [t.write(f"{PRIVATE}/{n}/s{n}/raft.log", line.format(n)) for n in (1, 2)]
    t.wavetank("import", "-o", "out/r.trace.jsonl", *map(t.path, logs)).expect(0)
    assert_no_paths(t.path("out"))
    sources = {json.loads(line)["source"] for line in t.lines("out/r.trace.jsonl")[1:]}
    assert sources == {"s1/raft.log:1", "s2/raft.log:1"}
