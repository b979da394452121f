"""Logs that are compressed, joined, or in a folder with other things: all is read, or the cause
is named."""

import bz2
import gzip
import io
import json
import lzma
import os
import random
import socket
import subprocess
import tarfile
import zipfile

import pytest
from harness import PROGRAM, check
from invented_logs import etcd_election, expect_leaders, history, imported, text_of

LINES, LEADERS = history(etcd_election)
TEXT = text_of(LINES).encode()
HALF = len(text_of(LINES[: len(LINES) // 2]))
OLD, NEW = TEXT[:HALF], TEXT[HALF:]
NOISE = b"2025-03-01T10:00:00.000Z [INFO]  http: GET /\n"
BUFFER_BYTES = 128 << 10


def zipped(data):
    archive = io.BytesIO()
    with zipfile.ZipFile(archive, "w") as files:
        files.writestr("old.log", data)
    return archive.getvalue()


def tarred(data):
    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w") as files:
        member = tarfile.TarInfo("old.log")
        member.size = len(data)
        files.addfile(member, io.BytesIO(data))
    return archive.getvalue()


NOT_TEXT = ["this is not UTF-8 text", "unpack it, or convert it to UTF-8"]
# Python cannot write zstd and lz4. These frames have one stored block, with readable lines.
FOREIGN = {
    "bzip2": bz2.compress(OLD),
    "xz": lzma.compress(OLD),
    "lzma": lzma.compress(OLD, lzma.FORMAT_ALONE),
    "ZIP": zipped(OLD),
    "tar": tarred(OLD),
    "zstd": b"\x28\xb5\x2f\xfd\x00\x58" + (len(OLD) << 3 | 1).to_bytes(3, "little") + OLD,
    "lz4": b"\x04\x22\x4d\x18\x60\x40\x82" + (len(OLD) | 1 << 31).to_bytes(4, "little") + OLD,
    "UTF-16 without a mark": OLD.decode().encode("utf-16-le"),
    "UTF-32": OLD.decode().encode("utf-32"),
}


def from_shell(t, command):
    """$0 is the program. Returns the JSON report."""
    done = subprocess.run(
        ["bash", "-c", command, PROGRAM], cwd=t.folder, capture_output=True, check=False
    )
    check(done.returncode == 0, done.stderr)
    return json.loads(done.stdout)


def expect_all(report, case):
    expect_leaders(report, LEADERS, case)
    check(not report["warnings"], f"{case}: {report['warnings']}")


@pytest.mark.slow
def test_plain_and_gzipped_logs_can_be_joined_in_any_order(t):
    pack = gzip.compress
    for case, joined in {
        "text, gzip": NEW + pack(OLD),
        "gzip, text": pack(OLD) + NEW,
        "two members": pack(NEW) + pack(OLD),
        "members that split a line": pack(TEXT[: HALF + 40]) + pack(TEXT[HALF + 40 :]),
        "an empty member": pack(OLD) + pack(b"") + NEW,
        "alternating": NOISE + pack(OLD) + NOISE + pack(NEW) + NOISE,
        "no newline before gzip": NEW + NOISE.strip() + pack(OLD),
        "no newline in gzip": pack(OLD + NOISE.strip()) + NEW,
        "padding": pack(OLD) + bytes(100_000) + pack(NEW) + bytes(512),
        "another encoding": NEW + pack(OLD.decode().encode("utf-16")),
    }.items():
        expect_all(imported(t, t.write("all", joined)), case)
        expect_all(from_shell(t, 'cat all | "$0" import --json -'), f"{case}, piped")


@pytest.mark.slow
@pytest.mark.long
def test_a_signature_is_found_across_the_end_of_a_buffer(t):
    for before in range(BUFFER_BYTES - 16, BUFFER_BYTES + 2):
        text = (NEW + NOISE * 3000)[: before - 1] + b"\n"
        expect_all(imported(t, t.write("all", text + gzip.compress(OLD))), before)
        t.wavetank("import", t.write("all", text + FOREIGN["bzip2"])).expect(2, err=NOT_TEXT)


def test_a_pipe_may_deliver_one_byte_at_a_time(t):
    t.write("all", NEW + gzip.compress(OLD) + NOISE)
    expect_all(from_shell(t, 'dd bs=1 if=all | "$0" import --json -'), "dd")


def test_a_damaged_member_is_refused_whatever_the_name_of_its_file(t):
    packed = bytearray(gzip.compress(OLD))
    packed[-6] ^= 1  # in the checksum
    path = t.write("logs/all", bytes(packed) + NOISE + NEW)
    for named in path, "logs":
        t.wavetank("import", named).expect(2, err="logs/all: it is a damaged gzip file")


def test_a_tar_file_is_not_read_as_text(t):
    for name, data in ("a.tar", tarred(TEXT)), ("b.tgz", gzip.compress(tarred(TEXT))):
        path = t.write(f"{name[0]}/{name}", data)
        for named in path, name[0]:
            t.wavetank("import", named).expect(2, err=[path, *NOT_TEXT])


@pytest.mark.slow
def test_another_compression_is_refused_wherever_it_begins(t):
    line = NEW.count(b"\n") + 1
    for name, packed in {**FOREIGN, "gzip": gzip.compress(OLD)}.items():
        cases = [(gzip.compress(NEW + packed), f"all:{line}: ")]
        if name != "gzip":
            cases += [
                (packed + NEW, "all: "),
                (NEW + packed, f"all:{line}: "),
                (gzip.compress(NEW) + packed, f"all:{line}: "),
            ]
        for joined, place in cases:
            t.wavetank("import", t.write("all", joined)).expect(2, err=[place, *NOT_TEXT])


@pytest.mark.slow
def test_another_compression_in_a_folder_is_a_warning(t):
    alone = imported(t, t.write("logs/new.log", NEW))
    for name, packed in FOREIGN.items():
        t.write("logs/old.1", packed)
        report = imported(t, "logs")
        check(report["leaderships"] == alone["leaderships"], f"{name}: {report}")
        (warning,) = report["warnings"]
        check(all(x in warning for x in ("logs/old.1: ", "left out", *NOT_TEXT)), warning)


def test_other_content_that_is_not_text_is_named_with_its_line(t):
    line = TEXT.count(b"\n") + 1
    report = imported(t, t.write("all", TEXT + NOISE.strip() + b" key=\x02\xc3\n" + NOISE))
    expect_leaders(report, LEADERS)
    (warning,) = report["warnings"]
    check(warning.startswith(f"all:{line} has binary data."), warning)
    joined = t.write("all", TEXT + NOISE.strip() + FOREIGN["xz"] + random.Random(1).randbytes(4000))
    t.wavetank("import", joined).expect(2, err=NOT_TEXT)


def test_text_that_resembles_binary_data_gets_no_warning(t):
    for case in (bytes(3000), "größe".encode("latin-1") + b"\xfe", b"\x1f a \x01 b", b"BZh9"):
        expect_all(imported(t, t.write("all", OLD + case + b"\n" + NEW)), case[:9])


def add_irregular_files(t, folder, ending):
    os.mkfifo(t.path(f"{folder}/pipe{ending}"))
    os.symlink("/dev/null", t.path(f"{folder}/device{ending}"))
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(t.path("socket"))  # a socket's path must be short
    os.rename(t.path("socket"), t.path(f"{folder}/socket{ending}"))
    kinds = {"device": "a device", "pipe": "a named pipe", "socket": "a socket"}
    return [f"{folder}/{name}{ending} is {kind}, and is left out" for name, kind in kinds.items()]


def test_what_is_no_file_in_a_folder_of_logs_is_a_warning(t):
    t.write("logs/all.log", TEXT)
    expected = add_irregular_files(t, "logs", "")
    for name, target in (("gone", "nowhere"), ("loop", "loop")):
        os.symlink(target, t.path(f"logs/{name}"))
        expected += [f"logs/{name} is a broken link, and is left out"]
    report = imported(t, "logs")
    expect_leaders(report, LEADERS)
    check(report["warnings"] == sorted(x + "." for x in expected), report["warnings"])
    t.wavetank("import", "logs/gone").expect(2, err="cannot read logs/gone")
    os.symlink("nowhere", t.path("logs/gone.log"))
    t.wavetank("import", "logs").expect(2, err="cannot read logs/gone.log")


@pytest.mark.parametrize("name", ["a.log.1", "a.gz", "a.xz", "a.zst", "a.bz2", "a.zip"])
def test_an_unreadable_log_in_a_folder_ends_the_import(t, name):
    t.write("logs/new.log", NEW)
    t.write(f"logs/{name}", lzma.compress(OLD))
    t.wavetank("import", "logs").expect(2, err=f"logs/{name}")
    check(not t.exists("out"), "something was written")


def test_a_pipe_that_is_named_is_read(t):
    t.write("old", OLD)
    t.write("logs/new.log", NEW)
    expect_all(from_shell(t, '"$0" import --json logs <(gzip <old)'), "process substitution")
    os.mkfifo(t.path("logs/pipe"))
    command = 'cat old >logs/pipe & "$0" import --json logs logs/pipe'
    expect_all(from_shell(t, command), "also in a folder")


@pytest.mark.slow
def test_no_subcommand_waits_for_a_pipe_in_a_folder(t):
    t.scenario("cases/a.scenario", "cluster 3\nelect n1\n")
    t.wavetank("run", "cases").expect(0)
    scenarios = add_irregular_files(t, "cases", ".scenario")
    traces = add_irregular_files(t, "out/json", ".trace.jsonl")
    for warnings, *command in (
        (scenarios, "run", "--no-trace", "cases"),
        (scenarios, "check", "cases"),
        (scenarios, "fuzz", "--seeds", "1..1", "--known", "cases"),
        (scenarios, "conformance", "native", "--seeds", "none", "--scenarios", "cases"),
        (scenarios, "docs", "--out", "pages", "cases"),
        (traces, "check", "out/json"),
        (traces, "render", "out/json"),
        (traces, "page", "out/json"),
    ):
        t.wavetank(*command).expect(0, err=warnings)
    t.wavetank("fuzz", "--seeds", "1..1", "--shard", "1/1", "--found", "shard").expect(0)
    records = add_irregular_files(t, "shard", ".json")
    t.wavetank("fuzz", "--merge", "shard").expect(0, err=records)
