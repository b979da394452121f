"""Every scenario that Wavetank writes repeats its run by itself, and asks for its engine."""

import re
from pathlib import Path

import pytest
from page_data import data_of
from program_help import options, subcommands

pytestmark = pytest.mark.usefixtures("planted_bugs")

# It fails with a Raft that votes twice.
RACE = "cluster 3\ntimeout n1\ntimeout n2\nsettle\n"
MINE = "python3 mine/main.py"


def first_file(folder):
    return lambda t, done: min(Path(t.path(folder)).glob("**/*.scenario")).read_text()


def scenario_of_report(t, done):
    return re.search(r"Save this as.*?```text\n(.*?)```", t.read("out/report/race.md"), re.S)[1]


def download_of_page(t, done):
    return data_of(t.read("out/html/race.html"))["documents"][0]["download"]


WRITERS = {
    "fuzz --seeds 1..40": first_file("found"),
    "shrink race.scenario": first_file("found"),
    "run --every-order race.scenario": first_file("found"),
    "run --annotate race.scenario": lambda t, done: done.out,
    "run --report race.scenario": scenario_of_report,
    "run --html race.scenario": download_of_page,
    "replay --step race.scenario": lambda t, done: t.read("saved.scenario"),
    "conformance --seeds 1..40 --scenarios good.scenario": first_file("out/conformance"),
}


def write(t, command, *settings):
    t.write("race.scenario", RACE)
    t.write("good.scenario", "cluster 3\nelect n1\n")
    done = t.wavetank(*command.split(), *settings, stdin=":continue\n:save saved.scenario\n")
    t.write("written.scenario", WRITERS[command](t, done))


def new_engine_that_votes_twice(t):
    """Returns the correct source."""
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    correct = t.read("mine/raft.py")
    broken, n = re.subn(r"self\.\w*vote\w* in \((0|None), sender\)", "True", correct)
    assert n == 1
    t.write("mine/raft.py", broken)
    return correct


def test_the_table_has_every_subcommand_that_saves_findings():
    saving = {name for name in subcommands() if "--found" in [o.name for o in options(name)]}
    assert saving
    assert saving <= {command.split()[0] for command in WRITERS}


@pytest.mark.slow
@pytest.mark.parametrize("command", WRITERS)
def test_it_records_its_bug(t, command):
    engine = ["native"] if command.startswith("conformance") else []
    write(t, command, "--bug", "vote_twice", *engine)
    t.wavetank("run", "written.scenario").expect(1, out="is violated")


@pytest.mark.slow
@pytest.mark.parametrize("command", WRITERS)
def test_it_asks_for_its_engine_and_passes_after_the_fix(t, command):
    correct = new_engine_that_votes_twice(t)
    write(t, command, "--engine", MINE)
    t.wavetank("run", "written.scenario").expect(2, err=["there is no engine 'mine'", "--engine"])
    t.wavetank("run", "--engine", MINE, "written.scenario").expect(1, out="is violated")
    t.write("mine/raft.py", correct)
    if not command.startswith(("run --every-order", "replay")):  # these name each message
        t.wavetank("run", "--engine", MINE, "written.scenario").expect(0)


@pytest.mark.parametrize("command", [it for it in WRITERS if it.startswith("run")])
def test_it_records_its_seed_and_options(t, command):
    write(t, command, "--bug=vote_twice", "--seed=4", "--option=batch_max=3")
    assert {"seed 4", "option batch_max 3"} <= set(t.lines("written.scenario"))
    t.wavetank("run", "written.scenario").expect(1)


@pytest.mark.parametrize(
    "setup",
    [
        "cluster 3\nseed 7\noption pre_vote off\n",
        "with cluster 3\nwith seed 1 2\nwith pre_vote on off\n",
        '\ufeffscenario "x"\r\nseed 7 # mine\r\ncluster 3\r\n',
        "define three\n  cluster 3\n  option pre_vote off\nend\nthree\n",
    ],
)
def test_a_setting_takes_the_place_of_the_scenarios_own(t, setup):
    t.write("a.scenario", setup + "timeout n1\nexpect n1 pre_candidate")
    settings = ["--seed", "4", "--option", "pre_vote=on"]
    t.write("b.scenario", t.wavetank("run", "--annotate", *settings, "a.scenario").expect(0).out)
    t.wavetank("run", "b.scenario").expect(0, out="1 passed")
    assert [line for line in t.lines("b.scenario") if "seed" in line] == ["seed 4"]


def test_a_reached_copy_passes_by_itself(t):
    t.write("wish.scenario", "cluster 3\nexpect n1 pre_candidate\n")
    t.wavetank("run", "--reach", "--option", "pre_vote=on", "wish.scenario").expect(0)
    t.wavetank("run", "found/wish-reached.scenario").expect(0)


@pytest.mark.slow
def test_the_scenario_of_a_failed_check_asks_for_its_engine(t):
    new_engine_that_votes_twice(t)
    t.wavetank("check", "--engine", MINE).expect(1)
    t.wavetank("run", "out/check/second_vote.scenario").expect(2, err="there is no engine 'mine'")


@pytest.mark.slow
def test_a_merge_writes_the_settings_of_its_shards(t):
    new_engine_that_votes_twice(t)
    for name, settings, line in (
        ("a", ["--engine", MINE], "engine mine"),
        ("b", ["--bug", "vote_twice"], "bug vote_twice"),
    ):
        t.wavetank("fuzz", "--seeds=1..40", "--shard=1/1", "--found", name, *settings).expect(1)
        t.wavetank("fuzz", "--merge", name, "--found", f"merged/{name}").expect(1)
        assert line in first_file(f"merged/{name}")(t, None).splitlines()


@pytest.mark.slow
def test_a_finding_is_known_also_against_an_engine_of_another_name(t):
    new_engine_that_votes_twice(t)
    search = ["fuzz", "--seeds=1..40", "--engine", MINE]
    t.wavetank(*search).expect(1)
    t.wavetank(*search, "--known", "found").expect(0)
    t.wavetank(*search, "--known", "found", "--shard=1/1", "--found", "shard").expect(0)
    t.wavetank("fuzz", "--merge", "shard", "--known", "found").expect(0)
    compared = t.wavetank(*search, "--known", "found", "--against", "native", "--found", "more")
    assert "there is no engine" not in compared.out + compared.err
    assert " known" in compared.out.splitlines()[-1]
