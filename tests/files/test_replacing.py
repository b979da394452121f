"""Every output of every subcommand, aimed at each thing that can be in its way.

Scenarios have more rules; see test_edited_scenarios.py.
"""

import os
import re
import select
import stat
import struct
import threading
import zlib
from pathlib import Path
from typing import NamedTuple

import pytest
from harness import ROOT, check

EARLIER = Path(ROOT, "tests/files/earlier_output")
LAST_RELEASE = EARLIER / "5853071"
XML = '<?xml version="1.0" encoding="UTF-8"?>\n'
HEADER = '{"format":"wavetank-trace/1",'
SERVER = HEADER + '"node":"a","nodes":["a"]}\n{"at_us":5,"kind":"term","to":1}\n'
LOG = (
    "2025-03-01T02:00:00.000Z [INFO]  raft: entering leader state: "
    'leader="Node at 192.0.2.1:8300 [Leader]"\n'
)
ENGINE = """while read -r line; do
    case $line in
    *'"call":"hello"'*) echo '{"protocol":1,"name":"idle","version":"1","messages":{}}' ;;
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


RECORDINGS = [
    SERVER,
    LOG,
    HEADER + '"nodes":["a"]}\n{"seq":1,"at_us":0,"kind":"term","node":"a","source":"raft.go:8"}\n',
    HEADER + '"program":"my server","scenario":"night","nodes":["a"]}\n{"seq":1}\n',
]
PAGES = [
    '<!doctype html>\n<html lang="en"><head><meta charset="utf-8">\n<title>Wavetank</title>\n',
    "<!DOCTYPE html>\n<html>\n<title>Raft conformance</title>\n<p>My notes\n",
]
COUNTS = 'tests="1" failures="0" errors="0" skipped="0"'
# What users and other programs write in the same format.
OTHERS = {
    "trace": RECORDINGS,
    "imported": RECORDINGS,
    "merged": RECORDINGS,
    "metadata": ['{\n  "format": "mine",\n  "program": "x"\n}\n', SERVER],
    "csv": ["seq,at_us,latency\n1,0,5\n"],
    "digest_csv": ["original_seq,note\n1,look\n"],
    "shiviz": [LOG, '(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)\n\na {"a":1}\nstart\n'],
    "chrome": ['{"displayTimeUnit":"ms","traceEvents":[\n{"ph":"B","pid":1,"name":"main"}]}\n'],
    "svg": ['<svg xmlns="http://www.w3.org/2000/svg" role="img"><title>Mine</title></svg>\n'],
    "png": [png(), png((b"tEXt", b"Software\0mine"))],
    "plantuml": ["@startuml\nhide footbox\na -> b : mine\n@enduml\n"],
    "plantuml_svg": [
        "<svg>mine</svg>",
        '<svg zoomAndPan="magnify"><text lengthAdjust="spacing"/><!--@startuml\n--></svg>',
    ],
    "mermaid": ["sequenceDiagram\nparticipant a\n"],
    "page": PAGES,
    "conformance_page": PAGES,
    "junit": [
        f'<?xml version="1.0" encoding="utf-8"?><testsuites><testsuite name="pytest" {COUNTS}>',
        f'{XML}<testsuite name="com.example.RaftTest" {COUNTS}>\n</testsuite>\n',
        f'{XML}<testsuites>\n  <testsuite name="wavetank" {COUNTS}>\n'
        '    <testcase classname="tests.test_raft" name="elects"/>\n',
    ],
    "shard_record": ['{\n "search": "my notes"\n}\n'],
    "rst": [":orphan:\n\nMy page\n=======\n\nText.\n", "Legend\n======\n"],
    "docs_keys": ["42 pages made today\n"],
    "engine_log": [ENGINE, LOG, "> a quoted mail\n"],
}


class Output(NamedTuple):
    kind: str
    command: str
    path: str = "file"
    is_read: bool = False  # the command reads it first, so a pipe would wait for a writer


def exports(command):
    return [
        Output(kind, f"{command} --{option}", "out/" + path)
        for kind, option, path in (
            ("svg", "svg", "svg/x_1.svg"),
            ("svg", "logs", "logs/x.svg"),
            ("svg", "timeline", "timeline/x.svg"),
            ("png", "png", "png/x_1.png"),
            ("page", "html", "html/x.html"),
            ("csv", "csv", "csv/x.csv"),
            ("digest_csv", "digest-csv", "digest_csv/x.csv"),
            ("plantuml", "plantuml", "plantuml/x_1.puml"),
            ("plantuml_svg", "plantuml-svg", "plantuml/x_1.svg"),
            ("mermaid", "mermaid", "mermaid/x_1.mmd"),
            ("shiviz", "shiviz", "shiviz/x.log"),
            ("chrome", "chrome", "chrome/x.json"),
        )
    ]


CONFORMANCE = "conformance native --seeds none --scenarios x.scenario"
LOGGED = "--engine ./engine --engine-log file"
OUTPUTS = [
    Output("trace", "run x.scenario", "out/json/x.trace.jsonl"),
    Output("metadata", "run x.scenario", "out/metadata/x.json"),
    Output("trace", "run x.scenario --golden g --bless", "g/x.trace.jsonl", is_read=True),
    Output("junit", "run x.scenario --junit file"),
    *exports("run x.scenario"),
    *exports("render in/json/x.trace.jsonl"),
    Output("junit", "fuzz --seeds 1..1 --junit file"),
    Output("shard_record", "fuzz --seeds 1..1 --shard 1/1", "found/shard-1-of-1.json", True),
    Output("junit", CONFORMANCE + " --junit file"),
    Output("conformance_page", CONFORMANCE + " --html file"),
    Output("conformance_page", CONFORMANCE, "out/conformance.html"),
    Output("page", "page in/json/x.trace.jsonl --out file"),
    Output("imported", "import a.log --out file"),
    Output("merged", "merge a.jsonl --out file"),
    Output("rst", "docs x.scenario", "out/rst/x.rst"),
    Output("rst", "docs x.scenario", "out/rst/legend.rst", is_read=True),
    Output("docs_keys", "docs x.scenario", "out/docs.made", is_read=True),
    Output("rst", "docs x.scenario --into site --map map", "site/x.rst"),
    Output("svg", "docs x.scenario --into site --map map", "site/x_1.svg"),
    Output("engine_log", f"run idle.scenario {LOGGED}"),
    Output("engine_log", f"replay idle.scenario {LOGGED}"),
]


def prepare(t):
    """Writes the inputs. Small scripts stand in for PlantUML and rsvg-convert."""
    t.write("x.scenario", 'scenario "x"\ncluster 1\nsection "s"\n  elect n1\n')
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
    if output.kind != "docs_keys":  # or `docs` would find nothing to do
        Path(t.path("out/docs.made")).unlink(missing_ok=True)
    env = {
        "PATH": t.path("bin") + os.pathsep + os.environ["PATH"],
        "JAVA_HOME": t.folder,
        "WAVETANK_PLANTUML_JAR": "plantuml.jar",
    }
    return t.wavetank(*output.command.split(), env=env)


def each_output(t):
    """Yields each output with its path, where nothing is."""
    prepare(t)
    for output in OUTPUTS:
        path = Path(t.path(output.path))
        path.parent.mkdir(parents=True, exist_ok=True)
        path.unlink(missing_ok=True)
        yield output, path
        path.unlink()
        hidden = list(Path(t.folder).rglob(".*"))
        check(not hidden, f"{output}: {hidden} is left")


def expect_refusal(t, output, path, content):
    t.write(path, content)
    before = path.read_bytes()
    result = attempt(t, output).expect(2, err=[output.path, "\n          = "])
    check(path.read_bytes() == before, f"{before[:200]} is lost\n{result.story()}")


def outdated(path):
    """Other bytes that still count as Wavetank's own.  A picture with a checksum would not."""
    return re.sub(rb"<!-- Once you edit .*? -->", b"", path.read_bytes()) + b"\n"


def kind_of(sample):
    return sample.name.partition("-")[0]


@pytest.mark.slow
def test_a_users_file_is_refused(t):
    for output, path in each_output(t):
        for content in ["my notes\n", b"\x7fELF\2\1\1\0\0", *OTHERS[output.kind]]:
            expect_refusal(t, output, path, content)


@pytest.mark.slow
@pytest.mark.long
def test_output_of_another_kind_is_refused(t):
    """One output of each kind meets all other kinds, and the rest meet one."""
    seen = set()
    for output, path in each_output(t):
        samples = {kind_of(s): s for s in sorted(LAST_RELEASE.iterdir())}
        del samples[output.kind]
        for sample in list(samples.values())[: 1 if output.kind in seen else None]:
            expect_refusal(t, output, path, sample.read_bytes())
        seen.add(output.kind)
    check(seen == {kind_of(s) for s in LAST_RELEASE.iterdir()} == set(OTHERS), seen)


@pytest.mark.slow
@pytest.mark.long
def test_its_own_output_is_replaced_atomically_and_keeps_its_permissions(t):
    for output, path in each_output(t):
        attempt(t, output).expect(0)
        old = outdated(path)
        path.write_bytes(old)
        path.chmod(0o662)
        with path.open("rb") as reader:
            attempt(t, output).expect(0)
            if output.kind != "engine_log":
                check(reader.read() == old, f"{output}: it was rewritten in place")
        check(path.read_bytes() != old, f"{output}: it was not replaced")
        check(stat.S_IMODE(path.stat().st_mode) == 0o662, f"{output}: other permissions")


@pytest.mark.slow
@pytest.mark.long
def test_output_of_every_release_is_replaced(t):
    for output, path in each_output(t):
        samples = [s for s in sorted(EARLIER.glob("*/*")) if kind_of(s) == output.kind]
        check(samples, f"no sample of {output.kind}")
        for sample in samples:
            path.write_bytes(sample.read_bytes() + b"\n")
            attempt(t, output).expect(0)
            check(path.read_bytes() != sample.read_bytes() + b"\n", f"{output}: {sample} stays")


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
        expect_refusal(t, output, target, "my notes\n")
        target.unlink()
        attempt(t, output).expect(0)
        old = outdated(target)
        target.write_bytes(old)
        with target.open("rb") as reader:
            attempt(t, output).expect(0)
            if output.kind != "engine_log":
                check(reader.read() == old, f"{output}: it was rewritten in place")
        check(path.is_symlink() and target.read_bytes() != old, f"{output}: not through the link")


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


def test_a_refusal_costs_only_its_own_scenario(t):
    names = [t.write(f"{name}.scenario", "cluster 1\n") for name in "abc"]
    t.write("out/json/a.trace.jsonl", SERVER)
    t.wavetank("run", "--jobs", "1", *names).expect(2, out="2 passed")


def test_only_its_own_outdated_files_are_removed(t):
    prepare(t)
    t.wavetank("run", "--csv", "--svg", "--logs", "x.scenario").expect(0)
    own = ["out/csv/x.csv", "out/logs/x.svg", t.write("out/svg/x_7.svg", t.read("out/svg/x_1.svg"))]
    users = ["out/html/x.html", "out/svg/x_8.svg", "out/timeline/x.page2.svg", "out/png/x_9.png"]
    for name in users:
        t.write(name, "mine")
    attempt(t, Output("png", "run --png --seed 99 x.scenario")).expect(0)
    check(not any(map(t.exists, own)), "an outdated file stays")
    check(all(t.exists(name) for name in users), "a user's file is lost")


@pytest.mark.slow
def test_output_is_recognized_whatever_its_title_and_options(t):
    event = '{"seq":1,"kind":"term","node":"a","to":1}\n'
    for title in ("", "two\\nlines", "<&>\\u0001größer", "long " * 20000):
        t.write("r.trace.jsonl", f'{HEADER}"nodes":["a"],"title":"{title}"}}\n{event}')
        for command in 2 * [
            "docs --from r.trace.jsonl",
            "render --theme dark --for paper --svg --logs --timeline r.trace.jsonl",
            "render --theme auto --for slide --svg --logs --timeline r.trace.jsonl",
        ]:
            Path(t.path("out/docs.made")).unlink(missing_ok=True)
            t.wavetank(*command.split()).expect(0)
    t.write("x.scenario", f'scenario "{"long " * 2000}"\ncluster 1\n')
    for _ in range(2):
        t.wavetank("run", "x.scenario").expect(0)


def test_new_replaces_nothing(t):
    t.wavetank("new", "x").expect(0)
    t.write("empty.scenario", "")
    Path(t.path("link.scenario")).symlink_to("x.scenario")
    for name in ("x", "empty", "link"):
        t.wavetank("new", name).expect(2, err="is not overwritten")
