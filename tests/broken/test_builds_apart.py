"""`fuzz --against` shows the real differences of two builds, and only those."""

import json
from pathlib import Path
from xml.etree import ElementTree

import pytest
from broken_engine import cc
from build_folder import ROOT, sanitizers
from harness import Case

pytestmark = pytest.mark.slow

TEMPLATE = Path(ROOT, "sim/engines/new/c")
CREATE = "    server *s = calloc(1, sizeof *s);\n"
BOOT = "    if (details->snapshot_extra.n"
NAME = '.name = "my_raft",'


def adapter(t: Case, name: str, *changes: tuple[str, str], flags: tuple[str, ...] = ()) -> str:
    """The C template.  Each change is a text and its replacement."""
    text = (TEMPLATE / "my_raft.c").read_text("utf-8")
    for old, new in changes:
        assert old in text
        text = text.replace(old, new, 1)
    headers = "".join(f"#include <{header}.h>\n" for header in ("dlfcn", "pthread"))
    source = t.write(f"{name}/mine.c", headers + text)
    words = f"-I{TEMPLATE}", "-o", f"{name}/mine.so", source, TEMPLATE / "raft.c"
    cc(t.folder, "-shared", *words, *flags)
    return f"{name}/mine.so"


def compare(new: str, old: str, seeds: int = 2) -> tuple[str, ...]:
    return "fuzz", "-j1", "--engine", new, "--against", old, "--seeds", f"1..{seeds}"


def needs_namespaces() -> None:
    if sanitizers():
        pytest.skip("a sanitizer cannot follow a library into a namespace")


@pytest.mark.parametrize("way", ["linked", "opened"])
@pytest.mark.long
def test_each_build_gets_its_own_library_of_one_name(t: Case, way: str) -> None:
    needs_namespaces()
    value = {"linked": "&delay", "opened": 'dlsym(dlopen("libmine.so.1", RTLD_NOW), "delay")'}[way]
    change = "s->config = *config;", f"s->config = *config; s->config.heartbeat += *(int *){value};"
    builds = []
    for name, delay in ("new", 1000), ("old", 0):
        source = t.write(f"{name}/delay.c", f"int delay = {delay};\n")
        cc(t.folder, "-shared", "-Wl,-soname,libmine.so.1", "-o", f"{name}/libmine.so.1", source)
        flags = "-Wl,-rpath,$ORIGIN", *[f"{name}/libmine.so.1"] * (way == "linked")
        declaration = CREATE, f"extern int delay; {CREATE}"
        builds.append(adapter(t, name, declaration, change, flags=flags))
    assert not t.wavetank(*compare(*builds)).expect(1, out="found  difference").err
    t.wavetank(*compare(builds[0], builds[0])).expect(0)


def test_the_builds_share_no_value_of_a_thread(t: Case) -> None:
    """The two copies of libc would give out the same key."""
    needs_namespaces()
    own_value = """static pthread_key_t key; static int has_key;
        if (!has_key++ && !pthread_key_create(&key, NULL)) pthread_setspecific(key, &key);
        if (pthread_getspecific(key) != &key) abort();\n"""
    engine = adapter(t, "mine", (CREATE, own_value + CREATE))
    t.wavetank(*compare(engine, engine, 3)).expect(0, out="3 judged to the end")


@pytest.mark.long
def test_a_comparison_never_shuffles(t: Case) -> None:
    modes = NAME, NAME + '.modes = (const char *const[]){"shuffle", "other", NULL},'
    old = adapter(t, "old", modes)
    in_mode = "if (details->modes & {}) abort();\n" + BOOT
    new = adapter(t, "new", modes, (BOOT, in_mode.format(1)))
    t.wavetank("fuzz", "-j1", "--engine", new, "--seeds", "1..12").expect(1)
    t.wavetank(*compare(new, old, 12)).expect(0)
    start = t.scenario("start.scenario", 'cluster 3\noption modes "shuffle other"\nelect n1\n')
    t.wavetank(*compare(new, old), start).expect(0)
    other = adapter(t, "other", modes, (BOOT, in_mode.format(2)), flags=("-g1",))
    t.wavetank(*compare(other, old, 1), start).expect(1, out="introduced  crash")


def test_a_lost_capability_fails_in_every_output(t: Case) -> None:
    old = adapter(t, "old", (NAME, NAME + '.modes = (const char *const[]){"other", NULL},'))
    new = adapter(t, "new", (".snapshot = take_snapshot,", ""), (".can = SIM_CAN_APPLIED,", ""))
    lost = ["take snapshots", "report what its state machine applies", "run in the mode other"]
    for words in (*compare(new, old, 1), "--shard", "1/1"), ("fuzz", "--merge", "found"):
        result = t.wavetank(*words, "--json", "--junit", "j.xml").expect(1)
        assert json.loads(result.out.splitlines()[-1])["lost_capabilities"] == lost
        report = ElementTree.parse(t.path("j.xml"))
        failures = report.iterfind(".//failure[@type='lost capability']")
        assert [f.get("message") for f in failures] == [f"only the old build can {x}" for x in lost]
