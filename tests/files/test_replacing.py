"""Every output of every subcommand, aimed at each thing that can be in its way.

Scenarios have more rules; see test_edited_scenarios.py.
"""

import json
import os
import select
import shutil
import stat
import struct
import threading
import zlib
from pathlib import Path
from typing import NamedTuple

import pytest
from harness import check

LOCK = ".wavetank-lock"
HEADER = '{"format":"wavetank-trace/1",'
SERVER = HEADER + '"node":"a","nodes":["a"]}\n{"at_us":5,"kind":"term","to":1}\n'
LOG = (
    "2025-03-01T02:00:00.000Z [INFO]  raft: entering leader state: "
    'leader="Node at 192.0.2.1:8300 [Leader]"\n'
)
ENGINE = """while read -r line; do
    case $line in
    *'"call":"hello"'*)
        echo '{"protocol":1,"cannot":[],"name":"idle","version":"1","messages":{}}' ;;
    *) echo '{}' ;;
    esac
done
"""
JAVA = """#!/bin/sh
for f in "$@"; do case $f in *.puml) echo "<svg>drawn</svg>" >"${f%.puml}.svg" ;; esac; done
"""


def png(*chunks):
    def chunk(name, data):
        crc = struct.pack(">I", zlib.crc32(name + data))
        return struct.pack(">I", len(data)) + name + data + crc

    size = (b"IHDR", struct.pack(">IIBBBBB", 1, 1, 8, 2, 0, 0, 0))
    pixels = (b"IDAT", zlib.compress(bytes(4)))
    return b"\x89PNG\r\n\x1a\n" + b"".join(
        chunk(*c) for c in (size, *chunks, pixels, (b"IEND", b""))
    )


class Output(NamedTuple):
    command: str
    path: str = "file"  # this one is named on the command line
    is_read: bool = False  # the command reads it first, so a pipe would wait for a writer


def exports(command):
    return [
        Output(f"{command} --{option}", "out/" + path)
        for option, path in (
            ("svg", "svg/x_1.svg"),
            ("logs", "logs/x.svg"),
            ("timeline", "timeline/x.svg"),
            ("png", "png/x_1.png"),
            ("html", "html/x.html"),
            ("csv", "csv/x.csv"),
            ("digest-csv", "digest_csv/x.csv"),
            ("plantuml", "plantuml/x_1.puml"),
            ("plantuml-svg", "plantuml/x_1.svg"),
            ("mermaid", "mermaid/x_1.mmd"),
            ("shiviz", "shiviz/x.log"),
            ("chrome", "chrome/x.json"),
            ("summary", "summary/x.svg"),
            ("summary --png", "summary/x.png"),
            ("summary --mermaid", "summary/x.mmd"),
            ("summary --plantuml-svg", "summary/x.puml.svg"),
        )
    ]


CONFORMANCE = "conformance native --seeds none --scenarios x.scenario"
LOGGED = "--engine ./engine --engine-log file"
OUTPUTS = [
    Output("run x.scenario", "out/json/x.trace.jsonl"),
    Output("run x.scenario", "out/metadata/x.json"),
    Output("run x.scenario --measure", "out/measures/x.csv"),
    Output("run x.scenario --measure", "out/measures/x.svg"),
    Output("run x.scenario --junit file"),
    *exports("run x.scenario"),
    *exports("render in/json/x.trace.jsonl"),
    Output("fuzz --seeds 1..1 --junit file"),
    Output("fuzz --seeds 1..1 --shard 1/1", "found/shard-1-of-1.json", True),
    Output(CONFORMANCE + " --junit file"),
    Output(CONFORMANCE + " --html file"),
    Output(CONFORMANCE, "out/conformance.html"),
    Output("page in/json/x.trace.jsonl --out file"),
    Output("page in/json/x.trace.jsonl", "out/wavetank.html"),
    Output("import a.log --out file.trace.jsonl", "file.trace.jsonl"),
    Output("import a.log", "out/imported.trace.jsonl"),
    Output("merge a.jsonl --out file.trace.jsonl", "file.trace.jsonl"),
    Output("merge a.jsonl", "out/merged.trace.jsonl"),
    Output("docs x.scenario", "out/rst/x.rst"),
    Output("docs x.scenario", "out/rst/legend.rst", is_read=True),
    Output("docs x.scenario", "out/docs.made", is_read=True),
    Output("docs x.scenario --into site --map map", "site/x.rst"),
    Output("docs x.scenario --into site --map map", "site/x_1.svg"),
    Output(f"run idle.scenario {LOGGED}"),
    Output(f"replay idle.scenario {LOGGED}"),
]
NAMED = [output for output in OUTPUTS if output.path in output.command.split()]
RECORDED = [output for output in OUTPUTS if output not in NAMED]


def prepare(t):
    """Writes the inputs. Small scripts stand in for PlantUML and rsvg-convert."""
    steps = '  elect n1\n  load "add 1" every 9ms\n  advance 20ms\n'
    t.write("x.scenario", f'scenario "x"\ncluster 1\nsection "s"\n{steps}')
    t.write("idle.scenario", "cluster 1\n")
    t.write("a.log", LOG)
    t.write("a.jsonl", SERVER)
    t.write("map", "x .\n")
    t.write("drawn.png", png())
    t.write("plantuml.jar", "")
    for name, text in (
        ("engine", "#!/bin/sh\n" + ENGINE),
        ("bin/java", JAVA),
        ("bin/rsvg-convert", '#!/bin/sh\ncat drawn.png >"$3"\n'),
    ):
        Path(t.path(t.write(name, text))).chmod(0o755)
    t.wavetank("run", "--out", "in", "x.scenario").expect(0)


def attempt(t, output):
    if output.path != "out/docs.made":  # or `docs` would find nothing to do
        Path(t.path("out/docs.made")).unlink(missing_ok=True)
    env = {
        "PATH": t.path("bin") + os.pathsep + os.environ["PATH"],
        "JAVA_HOME": t.folder,
        "WAVETANK_PLANTUML_JAR": "plantuml.jar",
    }
    return t.wavetank(*output.command.split(), env=env)


def each_output(t, outputs=OUTPUTS):
    """Yields each output with its path, where nothing is, and of which nothing is recorded."""
    prepare(t)
    for output in outputs:
        for folder in ("out", "found", "site"):
            shutil.rmtree(t.path(folder), ignore_errors=True)
        path = Path(t.path(output.path))
        path.parent.mkdir(parents=True, exist_ok=True)
        yield output, path
        path.unlink()
        hidden = [x for x in Path(t.folder).rglob(".*") if x.name not in (LOCK, ".gitignore")]
        hidden = [x for x in hidden if x.suffix != ".checksum"]
        check(not hidden, f"{output}: {hidden} is left")


def moved_aside(t):
    return sorted(str(x.relative_to(t.folder)) for x in Path(t.folder).rglob("*.old*"))


@pytest.mark.slow
def test_an_unrecorded_file_is_moved_aside_once_and_an_edited_one_is_refused(t):
    for output, path in each_output(t, RECORDED):
        if "--into" in output.command:
            attempt(t, output).expect(0)  # in a manual it stays; see test_shared_manual.py
            continue
        path.write_text("my notes\n")
        t.write(output.path + ".old", "older notes\n")
        attempt(t, output).expect(0, err=f"{output.path} to {output.path}.old.2")
        check(t.read(output.path + ".old.2") == "my notes\n", f"{output}: the notes are lost")
        check("moved aside" not in attempt(t, output).expect(0).err, f"{output}: once more")
        check(t.read(output.path + ".old") == "older notes\n", output)
        check(len(moved_aside(t)) == 2, f"{output}: {moved_aside(t)}")

        edited = path.read_bytes() + b"my notes\n"
        path.write_bytes(edited)
        attempt(t, output).expect(2, err=[f"{output.path}, which was edited", "\n          = "])
        check(path.read_bytes() == edited, f"{output}: the edit is lost")


@pytest.mark.parametrize(
    ("command", "path"),
    [("render", "out/mermaid/x_1.mmd"), ("render", "link/x_1.mmd"), ("page", "out/html/x.html")],
)
def test_a_named_file_in_the_place_of_a_recorded_one_is_no_edit(t, command, path):
    t.write("x.scenario", "cluster 3\nelect n1\n")
    run = ("run", "--mermaid", "--html", "x.scenario")
    t.wavetank(*run).expect(0)
    Path(t.path("link")).symlink_to("out/mermaid")
    first = t.read(path)
    t.wavetank(command, t.write("y.scenario", "cluster 2\nelect n2\n"), "-o", path).expect(0)
    assert t.read(path) != first
    t.wavetank(*run).expect(0)
    assert t.read(path) == first and not moved_aside(t)

    t.wavetank(command, "y.scenario", "-o", path).expect(0)
    t.write(path, t.read(path) + "my notes\n")
    t.wavetank(*run).expect(2, err="which was edited")


@pytest.mark.slow
def test_metadata_that_stays_the_same_gets_a_new_time(t):
    x = t.scenario("x.scenario", "cluster 3\n")
    t.wavetank("run", x).expect(0)
    path = Path(t.path("out/metadata/x.json"))
    os.utime(path, (1, 1))
    t.wavetank("run", x).expect(0)
    assert path.stat().st_mtime > 1
    with path.open("rb") as reader:
        t.wavetank("run", t.scenario("x.scenario", "cluster 4\n")).expect(0)
        assert os.fstat(reader.fileno()).st_nlink == 0, "rewritten in place"
    assert '"n4"' in path.read_text("utf-8")


def test_a_named_file_is_replaced_and_not_recorded(t):
    for output, path in each_output(t, NAMED):
        path.write_text("an earlier result\n")
        attempt(t, output).expect(0)
        check(path.read_text("utf-8") != "an earlier result\n", f"{output}: it stays")
        check(not moved_aside(t) and not list(path.parent.glob(".*.checksum")), output)


@pytest.mark.slow
@pytest.mark.long
def test_its_own_output_is_replaced_atomically_and_keeps_its_permissions(t):
    for output, path in each_output(t):
        attempt(t, output).expect(0)
        path.chmod(0o662)
        if output.path.startswith("site/"):  # `docs --into` leaves a current file alone
            t.write("x.scenario", t.read("x.scenario").replace('section "s', 'section "ss'))
        with path.open("rb") as reader:
            attempt(t, output).expect(0)
            is_kept = output.is_read or output.path.startswith("out/metadata/")
            if not is_kept and LOGGED not in output.command:
                check(os.fstat(reader.fileno()).st_nlink == 0, f"{output}: rewritten in place")
        check(stat.S_IMODE(path.stat().st_mode) == 0o662, f"{output}: other permissions")


def drain(pipe, ended, received):
    while True:
        was_last = ended.is_set()
        if select.select([pipe], [], [], 0 if was_last else 0.01)[0]:
            received += os.read(pipe, 1 << 16)
        elif was_last:
            return


def through_pipe(t, output, path):
    os.mkfifo(path)
    pipe, ended, received = os.open(path, os.O_RDWR), threading.Event(), bytearray()
    reader = threading.Thread(target=drain, args=(pipe, ended, received))
    reader.start()
    try:
        attempt(t, output).expect(0)
    finally:
        ended.set()
        reader.join()
        os.close(pipe)
    return received


@pytest.mark.slow
@pytest.mark.long
def test_empty_files_devices_and_pipes_are_written(t):
    for output, path in each_output(t):
        path.touch()
        attempt(t, output).expect(0)
        check(path.stat().st_size, f"{output}: still empty")
        path.unlink()
        path.symlink_to(os.devnull)
        attempt(t, output).expect(0)
        check(path.is_symlink() and path.is_char_device(), f"{output}: the device is gone")
        if not output.is_read:
            path.unlink()
            check(through_pipe(t, output, path), f"{output}: nothing came through the pipe")
            check(path.is_fifo(), f"{output}: the pipe is gone")


@pytest.mark.slow
@pytest.mark.long
def test_a_link_stays_and_the_rules_apply_to_its_target(t):
    for output, path in each_output(t):
        target = Path(t.path(t.write("elsewhere/target", "")))
        path.symlink_to(os.path.relpath(target, path.parent))
        attempt(t, output).expect(0)
        check(path.is_symlink() and target.stat().st_size, f"{output}: not through the link")
        if output in RECORDED:
            edited = target.read_bytes() + b"my notes\n"
            target.write_bytes(edited)
            attempt(t, output).expect(2, err="which was edited")
            check(target.read_bytes() == edited, f"{output}: the edit is lost")


def test_the_table_has_every_option_that_writes(t):
    """A new export or a new FILE option must get a row above."""
    commands = " ".join(output.command for output in OUTPUTS).split()
    only_read = {"--jar", "--format"}
    for line in t.wavetank("help", "--commands").expect(0).out.splitlines():
        if not line.startswith("| `-"):
            continue
        form, text = line[3:].split("` | ")
        option = "--" + form.split("--")[1].split()[0]
        is_export = " " not in form and text.startswith(("write a", "draw a", "draw roles"))
        if (is_export or form.endswith(" FILE")) and option not in only_read:
            check(option in commands, f"{option} has no row")


def test_a_refusal_comes_before_the_work(t):
    """Each of these commands would run the engine, which leaves a file."""
    prepare(t)
    t.write("mine.so", b"\x7fELF")
    t.write("engine", "#!/bin/sh\n: >started\n" + ENGINE)
    for command in (
        "conformance --junit ./mine.so ./engine",
        "conformance --html ./mine.so ./engine",
        "fuzz --engine ./engine --junit mine.so",
        "run idle.scenario --engine ./engine --junit mine.so",
        "page idle.scenario --engine ./engine --out mine.so",
        *(
            f"{name} --engine ./engine --engine-log engine"
            for name in ("run x", "fuzz", "shrink x", "replay x", "page x", "check", "explain")
        ),
    ):
        t.wavetank(*command.split()).expect(2, err="would overwrite")
        check(not t.exists("started"), f"{command}: the engine ran")
        check(t.read("mine.so") == "\x7fELF" and t.read("engine").endswith(ENGINE), command)


def test_a_glob_after_out_costs_no_log(t):
    logs = [t.write(f"controller.log.{day}", LOG) for day in ("2025-03-01", "2025-03-02")]
    t.wavetank("import", "--out", *logs).expect(2, err=f"would overwrite {logs[0]}")
    check(t.read(logs[0]) == LOG, "the first log is lost")
    for _ in range(2):
        t.wavetank("import", "--out", "recording.log", *logs).expect(0)


def test_a_glob_after_an_option_costs_no_scenario_and_no_recording(t):
    names = [t.write(f"{name}.scenario", "cluster 1\n") for name in "ab"]
    t.wavetank("run", "--junit", *names).expect(2, err="is no scenario")
    servers = [t.write(f"{name}.trace.jsonl", SERVER) for name in "ab"]
    t.wavetank("merge", "--out", *servers).expect(2, err="would overwrite a.trace.jsonl")
    assert (t.read("a.scenario"), t.read("a.trace.jsonl")) == ("cluster 1\n", SERVER)


@pytest.mark.parametrize(
    ("options", "path"), [([], "g/x.trace.jsonl"), (["--summary", "--text"], "g/x.summary.txt")]
)
def test_bless_replaces_only_golden_files(t, options, path):
    command = ["run", t.write("x.scenario", "cluster 1\n"), "--golden", "g", "--bless", *options]
    for mine in ("my notes\n", SERVER):
        t.write(path, mine)
        t.wavetank(*command).expect(2, err=f"would overwrite {path}")
        assert t.read(path) == mine


def test_a_refusal_costs_only_its_own_scenario(t):
    names = [t.write(f"{name}.scenario", "cluster 1\n") for name in "abc"]
    t.wavetank("run", "a.scenario").expect(0)
    t.write("out/json/a.trace.jsonl", SERVER + t.read("out/json/a.trace.jsonl"))
    t.wavetank("run", "--jobs", "1", *names).expect(2, out="2 passed")


def test_only_its_own_outdated_files_are_removed(t):
    prepare(t)
    t.wavetank("run", "--csv", "--svg", "--logs", "--mermaid", "--html", "x.scenario").expect(0)
    own = ["out/csv/x.csv", "out/logs/x.svg", "out/mermaid/x_1.mmd"]
    users = [
        t.write("out/svg/x_2027-01-05.svg", t.read("out/svg/x_1.svg")),
        t.write("out/logs/x.page2.svg", t.read("out/logs/x.svg")),
        t.write("out/html/x.html", t.read("out/html/x.html") + "<!-- mine -->"),
        t.write("out/png/x_9.png", png()),
    ]
    attempt(t, Output("run --png --seed 99 x.scenario")).expect(0)
    check(not any(map(t.exists, own)), "an outdated file stays")
    check(all(t.exists(name) for name in users), "a user's file is lost")
    t.wavetank("run", "--seed", "98", "x.scenario").expect(0, err="out/png/x_1.png")


def test_the_default_folder_is_ignored_by_git_only_when_it_is_made(t):
    t.wavetank("run", t.write("x.scenario", "cluster 1\n")).expect(0)
    assert t.read("out/.gitignore") == "*\n"
    os.unlink(t.path("out/.gitignore"))
    t.wavetank("run", "x.scenario").expect(0)
    t.wavetank("run", "x.scenario", "--out", "kept").expect(0)
    assert not list(Path(t.folder).rglob(".gitignore"))


@pytest.mark.parametrize("name", ["two\nlines", "a b", "größer", "x" * 243])
def test_a_checksum_has_any_name_and_moves_with_its_folder(t, name):
    t.wavetank("run", "--csv", t.write(f"{name}.scenario", "cluster 1\n")).expect(0)
    shutil.copytree(t.path("out"), t.path("copy"))
    t.wavetank("run", f"{name}.scenario", "--seed", "2", "--out", t.path("copy/")).expect(0)
    assert not moved_aside(t)
    assert not t.exists(f"copy/csv/{name}.csv")


def test_a_table_without_its_checksum_is_moved_aside_only_if_it_would_be_lost(t):
    command = ["run", "--csv", t.write("x.scenario", "cluster 1\nelect n1\n"), "--seed"]
    t.wavetank(*command, "1").expect(0)
    for seed, moved in (("1", []), ("2", ["out/csv/x.csv.old"])):
        Path(t.path("out/csv/.x.csv.checksum")).unlink()
        t.wavetank(*command, seed).expect(0)
        assert moved_aside(t) == moved
    t.wavetank(*command, "3").expect(0, not_err="moved aside")


@pytest.mark.parametrize("path", ["json/x.trace.jsonl", "metadata/x.json", "chrome/x.json"])
def test_json_carries_its_own_checksum(t, path):
    command = ["run", "--chrome", t.write("x.scenario", "cluster 1\nelect n1\n")]
    t.wavetank(*command).expect(0)
    text = t.read("out/" + path)
    last = json.loads(text.splitlines()[-1] if path.endswith("l") else text)
    assert len(last["file_checksum"]) == 16
    t.write("copy/" + path, text)
    t.wavetank(*command, "--seed", "2", "-o", "copy").expect(0, not_err="moved aside")
    t.write("copy/" + path, text.replace('"n1"', '"n9"', 1))
    t.wavetank(*command, "-o", "copy").expect(2, err=f"copy/{path}, which was edited")


@pytest.mark.parametrize("first", ["json/x.trace.jsonl", "metadata/x.json"])
def test_all_edited_outputs_of_a_run_are_named_at_once(t, first):
    command = ["run", "--svg", "--csv", t.write("x.scenario", "cluster 1\nelect n1\n")]
    t.wavetank(*command, "--logs").expect(0)
    edited = [f"out/{name}" for name in (first, "svg/x_1.svg", "csv/x.csv")]
    for path in [*edited, "out/logs/x.svg"]:
        t.write(path, "<<<<<<< HEAD\n" + t.read(path))
    t.wavetank(*command).expect(2, err=edited, not_err="out/logs/x.svg")


def test_a_copy_of_a_trace_serves_as_a_golden_one(t):
    t.wavetank("run", t.write("x.scenario", "cluster 1\nelect n1\n")).expect(0)
    t.write("g/x.trace.jsonl", t.read("out/json/x.trace.jsonl"))
    result = t.wavetank("run", "x.scenario", "--golden", "g", "--bless").expect(0)
    assert "rewrote" not in result.out and not result.err


def test_new_replaces_nothing(t):
    t.wavetank("new", "x").expect(0)
    t.write("empty.scenario", "")
    Path(t.path("link.scenario")).symlink_to("x.scenario")
    for name in ("x", "empty", "link"):
        t.wavetank("new", name).expect(2, err="is not overwritten")


def test_a_folder_that_git_has_converted_to_crlf_is_still_known(t):
    script = 'cluster 3\nelect n1\npropose n1 "add 1"\nadvance {}ms\n'
    t.wavetank("run", "--svg", t.scenario("a.scenario", script.format(500))).expect(0)
    for path in Path(t.path("out")).rglob("*"):
        if path.is_file():
            path.write_bytes(path.read_bytes().replace(b"\n", b"\r\n"))
    t.scenario("a.scenario", script.format(600))
    t.wavetank("run", "a.scenario").expect(0, not_err="moved aside")
    t.wavetank("run", "--svg", "a.scenario").expect(0, not_err="moved aside")
    assert not moved_aside(t) and b"\r" not in Path(t.path("out/svg/a_1.svg")).read_bytes()
