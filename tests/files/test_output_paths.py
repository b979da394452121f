"""Every format as one file, its reader's limit, and each thing that an output's path can mean."""

import json
import os
import shutil
import struct
import subprocess
import zlib
from pathlib import Path
from xml.etree import ElementTree

import pytest
from build_folder import PROGRAM
from program_help import options

SHORT = 'cluster 3\nsection "One"\n  elect n1\n'
# name: the options that it needs, and a text that only its format has
FORMATS = {
    "x.svg": ([], b"<svg xmlns"),
    "x.png": ([], b"\x89PNG"),
    "x.pdf": ([], b"%PDF"),
    "x.mmd": ([], b"sequenceDiagram"),
    "x.puml": ([], b"@startuml"),
    "x.txt": ([], "│".encode()),
    "x.csv": ([], b"seq,"),
    "x.HTML": ([], b"</html>"),
    "digest.csv": (["--digest-csv"], b"seq,"),
    "ascii.txt": (["--ascii"], b" | "),
    "drawn.svg": (["--plantuml-svg"], b"<svg xmlns"),
    "x.json": (["--chrome"], b"traceEvents"),
    "x.log": (["--shiviz"], b'{"n1":'),
}
PLANTUML = "/usr/share/plantuml/plantuml.jar"


def needs(*tools):
    for tool in tools:
        if not (shutil.which(tool) or os.path.exists(tool)):
            pytest.skip(f"{tool} is not installed")


def writes(count):
    """One section that neither a loop nor a count can shorten."""
    lines = (f'note "step {i}"\npropose n1 "add {i}"\nsettle\n' for i in range(count))
    return 'cluster 3\nsection "Long"\nelect n1\n' + "".join(lines)


@pytest.mark.slow
@pytest.mark.parametrize("name", FORMATS)
def test_each_format_is_one_file_and_the_same_on_standard_output(t, name):
    words, sign = FORMATS[name]
    needs(*["rsvg-convert"] * name.endswith(("png", "pdf")))
    needs(*["java", PLANTUML] * ("--plantuml-svg" in words))
    t.wavetank("render", t.write("x.scenario", SHORT), *words, "-o", name).expect(0, out=name)
    written = Path(t.path(name)).read_bytes()
    assert sign in written and b"Checksum" not in written
    if words and "--plantuml-svg" not in words:
        assert t.wavetank("render", "x.scenario", *words, "-o", "-").out.encode() == written


def test_the_table_above_has_each_format_that_render_lists(t):
    hint = t.wavetank("render", t.write("x.scenario", SHORT), "-o", "x.jpg").expect(2).err
    listed = {word.strip(",;") for word in hint.split("=")[1].split() if word[0] == "."}
    assert listed == {Path(name).suffix.lower() for name in FORMATS}
    used = {word for words, _ in FORMATS.values() for word in words}
    exports = {o.name for o in options("render") if o.help.startswith("write")}
    assert exports - used == {"--csv", "--html", "--mermaid", "--plantuml"}  # by their endings


@pytest.mark.parametrize(
    "words",
    [
        "render -o x.jpg",
        "render -o x.JPEG",
        "render -o issue.md",
        "render --mermaid -o d.md",
        "render -o x.mermaid",
        "render -o x.json",
        "render --csv -o x.log",
        "run -o x.jpg",
        "run -o r.json",
    ],
)
def test_an_ending_that_we_do_not_write_is_a_mistake_that_lists_ours(t, words):
    t.wavetank(*words.split(), t.write("x.scenario", SHORT)).expect(2, err=".svg, .png, .pdf")
    assert os.listdir(t.folder) == ["x.scenario"]


@pytest.mark.parametrize(
    "words",
    [
        "run -o r.csv",
        "run -o -",
        "run -o /dev/null",
        "run --junit -",
        "run --reach --found x.scenario",
        "docs -o x.html",
        "docs --into x.rst",
        "page -o x.svg",
        "shrink --found short.scenario",
        "fuzz --found x.json",
        "merge -o -",
        "import -o -",
        "conformance native -o x.html --scenarios",
    ],
)
def test_no_subcommand_takes_one_kind_of_path_for_another(t, words):
    t.wavetank(*words.split(), t.write("x.scenario", SHORT)).expect(2)
    assert os.listdir(t.folder) == ["x.scenario"]


def test_the_hint_of_run_draws_the_same_run(t):
    t.write("x.scenario", "cluster 3\nexpect n2 leader\nelect n3\n")
    hint = t.wavetank("run", "-k", "x.scenario", "-o", "x.svg").expect(2).err
    t.wavetank(*hint.split("for one file: wavetank ")[1].split()).expect(0)
    assert "RequestVote" in t.read("x.svg")  # of the election after the failed line


@pytest.mark.parametrize("folder", ["etcd-3.7.0", "out.new", "x.svg/", "x.jpg/", "there.svg"])
@pytest.mark.parametrize("command", ["render", "run"])
def test_these_are_folders(t, command, folder):
    os.mkdir(t.path("there.svg"))
    t.wavetank(command, "--svg", t.write("x.scenario", SHORT), "-o", folder).expect(0)
    assert t.exists(f"{folder}/svg/x_1.svg")


@pytest.mark.parametrize(
    ("words", "end"),
    [("render -o /dev/stdout", "</svg>\n"), ("page -o -", "</html>\n")],
)
def test_a_stream_gets_the_bytes_and_not_its_path(t, words, end):
    assert t.wavetank(*words.split(), t.write("x.scenario", SHORT)).expect(0).out.endswith(end)


def test_a_process_substitution_gets_the_diagram(t):
    t.write("x.scenario", SHORT)
    command = '"$0" render --mermaid x.scenario -o >(cat)'
    shown = subprocess.check_output(["bash", "-c", command, PROGRAM], cwd=t.folder, text=True)
    assert shown == t.wavetank("render", "--mermaid", "x.scenario", "-o", "-").out


# ---- limits of the readers ----


@pytest.mark.slow
def test_plantuml_draws_a_long_diagram_to_its_end(t):
    needs("java", PLANTUML)
    t.wavetank("render", "--all", t.write("x.scenario", writes(25)), "-o", "x.puml").expect(0)
    t.write("cut.puml", t.read("x.puml").replace("scale max", "' "))
    subprocess.run(
        ["java", "-Djava.awt.headless=true", "-jar", PLANTUML, "x.puml", "cut.puml"],
        cwd=t.folder,
        check=True,
    )
    whole, cut = (
        struct.unpack(">II", Path(t.path(name)).read_bytes()[16:24])
        for name in ("x.png", "cut.png")
    )
    assert cut[1] == 4096, "the diagram is too short for this test"
    assert whole[1] < 4096 and whole[0] < cut[0]


@pytest.mark.slow
def test_a_picture_that_its_reader_cannot_show_is_refused(t):
    t.write("x.scenario", writes(130))
    for name, reader in (("x.png", "a PNG"), ("x.pdf", "a page of a PDF")):
        t.wavetank("render", "--all", "x.scenario", "-o", name).expect(
            2, err=f"too tall for {reader}", not_err=".pdf"
        )
        assert not t.exists(name)
    sections = "".join(f'section "s{i}"\npropose n1 "add 1"\nsettle\n' for i in range(260))
    t.write("y.scenario", "cluster 5\nelect n1\n" + sections)
    no_converter = {"PATH": t.folder}  # it would take long for the 260 other pictures
    t.wavetank("render", "--logs", "--png", "y.scenario", env=no_converter).expect(
        4, err="out/logs/y.svg is too tall for a PNG"
    )


# ---- stamps ----


@pytest.mark.slow
def test_a_stamp_leaves_its_format_valid(t):
    needs("rsvg-convert")
    t.wavetank("render", "--png", t.write("x.scenario", SHORT)).expect(0)
    ElementTree.parse(t.path("out/svg/x_1.svg"))
    rest, kinds = Path(t.path("out/png/x_1.png")).read_bytes()[8:], []
    while rest:
        end = 8 + int.from_bytes(rest[:4], "big")
        assert zlib.crc32(rest[4:end]) == int.from_bytes(rest[end : end + 4], "big")
        kinds.append(rest[4:8])
        rest = rest[end + 4 :]
    assert kinds[-2:] == [b"tEXt", b"IEND"]


@pytest.mark.parametrize("option", ["--svg", "--mermaid", "--plantuml", "--html"])
def test_a_picture_from_another_clone_is_replaced(t, option):
    t.wavetank("run", option, t.write("x.scenario", SHORT), "-o", "ours").expect(0)
    t.wavetank("render", option, t.write("x.scenario", SHORT + "crash n2\n"), "-o", "theirs")
    shutil.copytree(t.path("theirs"), t.path("ours"), dirs_exist_ok=True)
    assert not t.exists("theirs/.wavetank-lock")
    t.write("x.scenario", SHORT + "crash n3\n")
    assert not t.wavetank("run", option, "x.scenario", "-o", "ours").expect(0).err


def test_a_run_removes_no_picture_of_a_run_with_a_similar_name(t):
    names = [t.write(f"{name}.scenario", SHORT) for name in ("x", "x_1", "x-2", "x.page", "xy")]
    needs("rsvg-convert")
    t.wavetank("run", "--png", "--logs", *names).expect(0)
    before = set(Path(t.folder).glob("out/*/*"))
    t.wavetank("run", "--seed", "2", "x.scenario").expect(0)
    gone = {str(path.relative_to(t.path("out"))) for path in before if not path.exists()}
    assert gone == {"svg/x_1.svg", "png/x_1.png", "logs/x.svg", "logs/x.png"}


# ---- named files ----

NAMED = {
    "render": ("x.svg", ["render", "x.scenario", "-o", "x.svg"]),
    "junit": ("r.xml", ["run", "--no-trace", "x.scenario", "--junit", "r.xml"]),
    "fix": ("y.scenario", ["check", "--fix", "y.scenario"]),
}
OLD = "clustr 3\n"


def named_file(t, use):
    name, command = NAMED[use]
    t.write("x.scenario", SHORT)
    return Path(t.path(t.write(name, OLD))), command


@pytest.mark.parametrize("use", NAMED)
def test_a_named_file_keeps_its_owner_its_mode_and_its_other_names(t, use):
    path, command = named_file(t, use)
    path.chmod(0o664)
    if os.geteuid() == 0:
        os.chown(path, 1234, 1235)
    before = path.stat()
    t.wavetank(*command).expect(0)
    after = path.stat()
    assert path.read_text() != OLD
    assert (after.st_uid, after.st_gid, after.st_mode) == (
        before.st_uid,
        before.st_gid,
        before.st_mode,
    )
    path.write_text(OLD + "#" * 50000 + "\n")
    os.link(path, t.path("other"))
    t.wavetank(*command).expect(0)
    assert t.read("other") == path.read_text() and not t.read("other").startswith(OLD)
    assert use == "fix" or "###" not in t.read("other")


@pytest.mark.parametrize("use", NAMED)
def test_a_read_only_file_is_refused(t, use):
    path, command = named_file(t, use)
    path.chmod(0o444)
    t.wavetank(*command).expect(2, err="is read-only")
    assert path.read_text() == OLD


@pytest.mark.parametrize("use", NAMED)
def test_a_writable_file_in_a_closed_folder_is_written(t, use):
    path, command = named_file(t, use)
    path.chmod(0o666)
    is_root = os.geteuid() == 0
    needs(*["setpriv"] * is_root)
    prefix = ["--bounding-set=-all", "--inh-caps=-all", PROGRAM] * is_root
    Path(t.folder).chmod(0o555)
    try:
        t.wavetank(*prefix, *command, program="setpriv" if is_root else PROGRAM).expect(0)
    finally:
        Path(t.folder).chmod(0o755)
    assert path.read_text() != OLD


def test_a_table_that_is_named_as_json_is_one_file(t):
    t.wavetank("render", "--chrome", t.write("x.scenario", SHORT), "-o", "trace.json").expect(0)
    assert json.loads(t.read("trace.json"))
