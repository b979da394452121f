"""`option power_loss`: names that a crash undoes, zeros that it leaves, and the search for both."""

import json
import shlex
import sys
from pathlib import Path

import own_files_store as store
import pytest
from harness import ROOT, built
from own_files_store import words
from own_folders import RESTART, events, run
from storage_ways import WRONG, variables

ON = "option power_loss on\n"
CLEAR = "[os.remove(name) for name in os.listdir()]; put('a', 'old'); sync('a')"
WAYS = "--engine", built("tests/engines/own_files/ways.so")
DOUBT = "the adapter may leave those out"
PLANTED = {
    "vote_name": (store.VOTES_TWICE, '"state" was renamed, and no sync of its directory had'),
    "zeros_fatal": (store.CRASHES_IN_AN_APPEND, "zeros in place of the others"),
}


def outcomes(t, step, setup=ON, end=RESTART, **plan):
    script = f"{setup}repeat 24\ntimeout n1\ntimeout n1\n{end}end\n"
    found = run(t, script, *[CLEAR, step] * 24, **plan)[1]
    return {" ".join(f"{name}={text}" for name, text in sorted(it.items())) for it in found}


def with_power_loss(script):
    return script.replace("\n", "\n" + ON, 1)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("step", "written", "changes"),
    [
        ("os.rename('a', 'b')", "b=old", {"b renamed"}),
        ("os.remove('a'); put('c', '')", "c=", {"a removed", "c created"}),
        ("os.link('a', 'b')", "a=old b=old", {"b created"}),
    ],
)
def test_all_names_are_undone_or_none(t, step, written, changes):
    assert outcomes(t, step) == {"a=old", written}
    undone = [e for e in events(t, "disk") if e.get("what") == "name"]
    assert {f"{e['file']} {e['change']}" for e in undone} == changes


@pytest.mark.slow
def test_a_crash_that_undoes_a_name_also_reports_its_other_losses(t):
    left = outcomes(t, "put('a', 'new'); put('b', '')")
    assert {it for it in left if "b=" not in it} == {"a=old"}
    assert sum(e["op"] == "unsynced" and e["file"] == "a" for e in events(t, "disk")) == 24


@pytest.mark.slow
@pytest.mark.parametrize(
    ("more", "setup", "end"),
    [
        ("; sync('b')", ON, RESTART),
        ("; wait('.')", ON, RESTART),
        ("", "", RESTART),
        ("", "option power_loss auto\n", RESTART),
        ("", ON + "option keep_unsynced on\n", RESTART),
        ("", ON, "shutdown n1\nrestart n1\n"),
    ],
    ids=["any sync", "a thread's sync", "off", "auto", "keep_unsynced", "shutdown"],
)
def test_a_name_is_kept(t, more, setup, end):
    assert outcomes(t, "os.rename('a', 'b')" + more, setup, end) == {"b=old"}


@pytest.mark.slow
def test_auto_undoes_names_once_any_node_has_synced_a_directory(t):
    start = "node == 'n2' and wait('.')"
    assert "a=old" in outcomes(t, "os.remove('a')", "option power_loss auto\n", start=start)


@pytest.mark.slow
@pytest.mark.parametrize("value", ["on", "auto"])
def test_zeros_begin_at_the_old_end_or_at_a_sector(t, value):
    left = outcomes(t, "put('a', 'x' * 997)", f"option power_loss {value}\n")
    expected = {"a=" + ("old" + "x" * kept).ljust(1000, "\0") for kept in (0, 509)}
    assert {it for it in left if "\0" in it} == expected


@pytest.mark.parametrize("bug", PLANTED)
def test_a_report_names_the_loss(t, bug):
    script, sentence = PLANTED[bug]
    store.run(t, script, "--seeds", "1..6", bug=bug).expect(0)
    store.run(t, with_power_loss(script), "--seeds", "1..6").expect(0)
    report = words(store.run(t, with_power_loss(script), "--seeds", "1..6", bug=bug).expect(1).out)
    assert sentence in report
    assert DOUBT not in report


def test_a_trace_has_the_option_and_is_replayed_and_drawn(t):
    crashes = 'hold disk n2\npropose n1 "add 2"\nsettle\ncrash n2\nrelease disk n2\nrestart n2\n'
    votes = "hold disk n3\ntimeout n3\ncrash n3\nrelease disk n3\nrestart n3\n"
    store.run(t, with_power_loss(store.WRITES) + (crashes + votes + "converge\n") * 6).expect(0)
    header = t.lines(store.TRACE)[0]
    assert '"power_loss":"on"' in header
    assert "power_loss=3" in header
    assert '"build"' not in header
    t.wavetank("replay", *store.ENGINE, store.TRACE).expect(0, out="the same again")
    t.wavetank("render", store.TRACE, "--out", "drawn").expect(0)
    pictures = t.read("drawn/svg/x_1.svg") + t.read("drawn/svg/x_1-2.svg")
    assert "name undone:" in pictures
    assert "ends in zeros:" in pictures


@pytest.mark.slow
@pytest.mark.parametrize(
    ("bug", "mixed"),
    [*((bug, False) for bug in PLANTED), pytest.param("vote_name", True, marks=pytest.mark.long)],
)
def test_a_search_finds_a_planted_fault(t, bug, mixed):
    engine = *store.ENGINE, *(("--against", store.ENGINE[1]) if mixed else ())
    search = "fuzz", "-j1", *engine, *["--mixed"] * mixed, "--seeds", "1..60"
    t.wavetank(*search, env={"STORE_BUG": bug}).expect(0 if mixed else 1)
    report = t.wavetank("run", *engine, "found", env={"STORE_BUG": bug}).expect(1).out
    assert PLANTED[bug][1] in words(report)


@pytest.mark.slow
def test_every_order_loses_power_too(t):
    script = f'cluster 2\n{ON}elect n1\npropose n1 "add 1"\nsettle\n'
    options = "--every-order", "--crashes", "1"
    store.run(t, script, *options).expect(0)
    seeded = (script.replace(ON, f"{ON}seed {seed}\n") for seed in range(1, 9))
    assert any(store.run(t, it, *options, bug="zeros_fatal").code == 1 for it in seeded)


def not_judged(t, *options, **env):
    out = t.wavetank("fuzz", "-j1", "--json", *options, env=env).expect(0).out
    return json.loads(out.splitlines()[-1])["not_judged"]


@pytest.mark.slow
def test_an_adapter_that_may_omit_syncs_of_directories_is_not_accused(t):
    way = variables(WRONG["folder_not_synced"])
    assert "unsynced_names" in not_judged(t, *WAYS, "--seeds", "1..20", **way)
    assert "unsynced_names" not in not_judged(t, *store.ENGINE, "--seeds", "1..1")
    t.scenario("x.scenario", with_power_loss(store.VOTES_TWICE))
    r = t.wavetank("run", *WAYS, "--seeds", "1..6", "x.scenario", env=way).expect(1)
    assert DOUBT in words(r.out)


@pytest.mark.slow
def test_python_reports_the_sync_of_a_directory_at_its_start(t):
    t.write(
        "engine.py",
        f"""import sys
sys.path.insert(0, "{ROOT}/tests/engines/own_files/ways")
from way_engine import Adapter, base
import wavetank
class Syncing(Adapter):
    def open(self, folder):
        wavetank.sync(folder)
        return super().open(folder)
base.observed.run("ways", "1", Syncing, can=("own_files", "syncs"), cannot=("folder_syncs",))
""",
    )
    t.scenario("x.scenario", store.VOTES_TWICE.replace("\n", "\noption power_loss auto\n", 1))
    command = "run", "--engine", "python3 -SB engine.py", "--seeds", "1..3", "x.scenario"
    r = t.wavetank(*command, env=variables(WRONG["folder_not_synced"])).expect(1)
    assert "no sync of its directory" in words(r.out)


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("saves_name", [False, True])
def test_with_folder_syncs_a_store_that_never_syncs_its_directory_fails(t, saves_name):
    way = variables(WRONG["folder_not_synced"] + " sync_folder" * saves_name)
    source = Path(ROOT, "tests/engines/own_files/ways/way_engine.py")
    engine = "--engine", shlex.join([sys.executable, str(source)])
    script = store.VOTES_TWICE.replace("\n", "\noption power_loss auto\n", 1)
    run_it = "run", *engine, "--seeds=1..6", t.scenario("x.scenario", script)
    t.wavetank(*run_it, env=way).expect(0)
    t.wavetank(*run_it, env=way | {"ALSO_CAN": "folder_syncs"}).expect(
        0 if saves_name else 1, not_out=DOUBT
    )
