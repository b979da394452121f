"""A manual has pages of several trees of scenarios, and of its author. `docs --into` loses none."""

import shutil
from pathlib import Path

import pytest

pytestmark = pytest.mark.slow

BUILT_IN = "network_partition.leader_isolation"
STORED = Path(__file__).parent / "manual_of_0_16"


def script(title, feature=BUILT_IN):
    head = f'scenario "{title}"\nabout "About {title}."\ncluster 1\n'
    return head + f'section "One"\n  tests {feature}\n  elect n1\n'


def docs(t, tree, *options):
    return t.wavetank("docs", "-q", tree, "--into", "manual", *options)


def files(t):
    top = Path(t.path("manual"))
    return {str(x.relative_to(top)): x.read_bytes() for x in top.rglob("*") if x.is_file()}


def two_trees(t, rules="* raft\n"):
    t.write("manual/wavetank.map", rules)
    for name in ("bank/scenarios/pay/a", "bank/scenarios/pay/b", "queue/scenarios/put/c"):
        t.write(name + ".scenario", script("Story " + name[-1]))
    docs(t, "bank/scenarios").expect(0)
    docs(t, "queue/scenarios").expect(0)


def append(t, path, text):
    t.write(path, t.read(path) + text)


def test_two_trees_give_the_manual_of_one_command(t):
    two_trees(t)
    apart = files(t)
    for part in ("bank/scenarios", "queue/scenarios", "bank/scenarios/pay/a.scenario"):
        docs(t, part, "--check").expect(0)
        docs(t, part).expect(0)
        assert files(t) == apart
    shutil.rmtree(t.path("manual/raft"))
    docs(t, "bank/scenarios", "queue/scenarios").expect(0)
    assert files(t) == apart
    for name in ("index", "matrix", f"features/{BUILT_IN}"):
        assert all(f"raft/{x}>" in t.read(f"manual/raft/{name}.rst") for x in ("pay/a", "put/c"))


@pytest.mark.parametrize("words", [":doc:`<y>`", ":doc:`x", ":doc:`x <y>`", ".. image:: z.svg"])
def test_markup_in_a_scenarios_texts_is_neither_link_nor_picture(t, words):
    t.write("manual/wavetank.map", "* raft\n")
    t.write("bank/a.scenario", script(f"A {words} b").replace('"One"', f'"{words}"'))
    docs(t, "bank").expect(0)
    page = t.read("manual/raft/bank/a.rst")
    assert f":alt: {words}\n" in page
    assert f"About A {words} b." in page.replace("\\", "")


def test_a_page_goes_only_with_its_own_scenario(t):
    two_trees(t)
    before = files(t)
    shutil.move(t.path("queue"), t.path("not_checked_out"))
    docs(t, "bank/scenarios").expect(0)
    assert files(t) == before

    shutil.move(t.path("not_checked_out"), t.path("queue"))
    shutil.move(t.path("queue/scenarios/put"), t.path("queue/scenarios/get"))
    docs(t, "queue/scenarios").expect(0, err="manual/raft/put/c.rst")
    assert set(before) - set(files(t)) == {name for name in before if "put" in name}
    assert "put/c" not in t.read("manual/raft/index.rst")
    docs(t, "bank/scenarios", "--check").expect(0)


def test_folders_that_the_map_joins_have_one_index(t):
    two_trees(t, "pay/* raft\nput/* raft\n")
    assert all(f"About Story {x}." in t.read("manual/raft/index.rst") for x in "abc")
    docs(t, "bank/scenarios", "--check").expect(0)
    docs(t, "queue/scenarios", "--check").expect(0)


def test_each_tree_may_have_its_own_features(t):
    t.write("manual/wavetank.map", "* .\n")
    for tree in ("bank", "queue"):
        t.write(f"{tree}/features/{tree}/works.md", f"The {tree} works\n\nIt does.\n")
        t.write(f"{tree}/scenarios/{tree}.scenario", script(tree, f"{tree}.works"))
        docs(t, f"{tree}/scenarios", "--features", f"{tree}/features").expect(0)
    assert "The bank works" in t.read("manual/features/index.rst")
    assert "It does." in t.read("manual/features/bank.works.rst")
    docs(t, "bank/scenarios", "--features", "bank/features", "--check").expect(0)

    t.write("bank/features/bank/works.md", "The bank works\n\nIt really does.\n")
    docs(t, "bank/scenarios", "--features", "bank/features").expect(0)
    assert "It really does." in t.read("manual/features/bank.works.rst")
    Path(t.path("bank/features/bank/works.md")).rename(t.path("bank/features/bank/pays.md"))
    t.write("bank/scenarios/bank.scenario", script("bank", "bank.pays"))
    docs(t, "bank/scenarios", "--features", "bank/features").expect(0, err="bank.works.rst")


def test_a_scenario_does_not_take_the_page_of_its_namesake(t):
    two_trees(t)
    page = t.read("manual/raft/pay/a.rst")
    t.write("queue/scenarios/pay/a.scenario", script("Another story"))
    docs(t, "queue/scenarios").expect(2, err="bank/scenarios/pay/a.scenario")
    assert t.read("manual/raft/pay/a.rst") == page


def test_a_tree_may_move(t):
    two_trees(t)
    shutil.move(t.path("bank"), t.path("teller"))
    docs(t, "teller/scenarios", "--check").expect(0)
    docs(t, "teller/scenarios").expect(0)
    Path(t.path("teller/scenarios/pay/b.scenario")).unlink()
    docs(t, "teller/scenarios").expect(0, err="manual/raft/pay/b.rst")


def test_all_files_in_the_way_stay_and_are_named_at_once(t):
    two_trees(t)
    written = ["index.rst", "pay/b.rst", "pay/pay-b_1.svg"]
    edited = ["pay/a.rst", "pay/pay-a_1.svg", "pay/index.rst", "matrix.rst"]
    for name in written:
        t.write(f"manual/raft/{name}", "How we operate\n")
    for name in edited:
        append(t, f"manual/raft/{name}", "\nAsk the on-call engineer.\n")
    before = files(t)
    said = [f"raft/{name}, which wavetank has not written" for name in written]
    said += [f"raft/{name}, which was edited" for name in edited]
    docs(t, "bank/scenarios").expect(2, err=[*said, "another folder in the map"])
    assert files(t) == before

    for name in written[1:] + edited:
        Path(t.path(f"manual/raft/{name}")).unlink()
    t.write("manual/wavetank.map", "index raft/all\n* raft\n")
    docs(t, "bank/scenarios").expect(0)
    assert t.read("manual/raft/index.rst") == "How we operate\n"


MARK = "\n.. wavetank's page"
LIST_EDITS = [
    ("index", "Scenarios\n", "Our drills\n"),
    ("index", ".. list-table::", "Read these first.\n\n.. list-table::"),
    ("index", "(passed)\n", "(passed), but slowly\n"),
    ("index", MARK, "\n.. toctree::\n\n   mine\n" + MARK),
    ("pay/index", "About Story a.", "Our most important test."),
    ("pay/index", MARK, "\n   * - Mine\n     - by hand\n" + MARK),
    ("pay/index", MARK, "\nNotes\n=====\n" + MARK),
    ("matrix", "     - no\n", "     - soon\n"),
    ("features/index", MARK, "\n- Backups (planned)\n" + MARK),
    (f"features/{BUILT_IN}", "\nTested by", "\nWe saw this in March.\n\nTested by"),
    (f"features/{BUILT_IN}", MARK, "\n- our staging cluster\n" + MARK),
]


def test_a_list_with_a_line_of_its_author_stays(t):
    two_trees(t)
    for name, old, new in LIST_EDITS:
        path = f"manual/raft/{name}.rst"
        unedited = t.read(path)
        t.write(path, unedited.replace(old, new, 1))
        docs(t, "bank/scenarios").expect(2, err=f"{path}, which was edited")
        assert new in t.read(path)
        t.write(path, unedited)


def entry(indent, target, rest=""):
    return MARK, f"\n{' ' * indent}- :doc:`Mine <{target}>`{rest}\n{MARK}"


LINK_EDITS = [
    ("manual/raft/index", *entry(7, "../runbook")),
    ("manual/raft/index", *entry(7, "../raft/mine", " (passed)")),
    ("manual/raft/index", *entry(7, "../raft/notes")),
    ("manual/raft/index", *entry(7, "../raft/copy")),
    ("manual/raft/index", *entry(7, "../planned/index")),
    ("manual/raft/index", *entry(7, "/runbook")),
    ("manual/raft/index", MARK, "\n       - :doc:`mine` (passed)\n" + MARK),
    ("manual/raft/index", MARK, "\n   ./planned\n" + MARK),
    ("manual/raft/index", "<../raft/legend>", "<../runbook>"),
    ("manual/raft/pay/index", *entry(5, "../mine")),
    ("manual/raft/matrix", *entry(7, "../runbook")),
    ("manual/raft/features/index", *entry(0, "../../runbook")),
    (f"manual/raft/features/{BUILT_IN}", *entry(0, "../../raft/mine", ": in March")),
    ("out/rst/index", "   matrix\n", "   matrix\n   ./mine\n"),
    ("out/rst/index", *entry(7, "mine")),
    ("out/rst/index", *entry(7, "../planned")),
]


def test_a_list_with_a_link_to_a_page_of_its_author_stays(t):
    two_trees(t)
    for name in ("runbook.rst", "raft/mine.rst", "raft/notes.md", "../out/rst/mine.rst"):
        t.write(f"manual/{name}", "How we operate\n")
    t.write("manual/raft/copy.rst", t.read("manual/raft/pay/a.rst"))
    for name, old, new in LINK_EDITS:
        path = f"{name}.rst"
        unedited = t.read(path)
        t.write(path, unedited.replace(old, new, 1))
        docs(t, "bank/scenarios").expect(2, err=[path, "edited"])
        assert new in t.read(path)
        t.write(path, unedited)


def test_a_link_to_a_page_that_has_moved_or_gone_is_no_edit(t):
    t.write("manual/raft/pay/index.rst", "How we pay\n")
    t.write("manual/wavetank.map", "* raft\n")
    for name in "ab":
        t.write(f"bank/scenarios/pay/{name}.scenario", script(name))
    docs(t, "bank/scenarios").expect(2, err="another folder in the map")
    t.write("manual/wavetank.map", "pay/index drills\n* raft\n")
    docs(t, "bank/scenarios").expect(0)

    shutil.move(t.path("manual/raft"), t.path("manual/consensus"))
    t.write("manual/wavetank.map", "pay/index drills\n* consensus\n")
    docs(t, "bank/scenarios").expect(0)

    for path in ("bank/scenarios/pay/b.scenario", "manual/consensus/pay/b.rst"):
        Path(t.path(path)).unlink()
    docs(t, "bank/scenarios").expect(0)
    assert "pay/b" not in t.read("manual/consensus/index.rst")


def test_an_edited_page_that_outlives_its_scenario_is_named(t):
    two_trees(t)
    page = "manual/raft/pay/b.rst"
    append(t, page, "\nAsk the on-call engineer.\n")
    Path(t.path("bank/scenarios/pay/b.scenario")).unlink()
    for options in ([], ["--check"]):
        docs(t, "bank/scenarios", *options).expect(0, err=["kept edited pages", page])
    t.write(page, t.read(page).partition(MARK)[0])
    assert not docs(t, "bank/scenarios").expect(0).err
    assert t.exists(page)


@pytest.mark.parametrize("rules", ["* raft\n", "*index .\nmatrix .\nfeatures/* f\npay/a p\n"])
def test_no_change_of_the_scenarios_or_the_map_counts_as_an_edit(t, rules):
    two_trees(t, rules)
    a = "bank/scenarios/pay/a.scenario"
    for path, text, code in (
        (a, script("A *new* `title` -- <odd> größer"), 0),
        (a, script("It fails") + "  expect n1 follower\n", 1),
        (a, script("Load").replace("tests", "uses") + 'load "add 1" every 9ms\nadvance 50ms\n', 0),
        ("bank/scenarios/loose.scenario", script("Loose", "leader_election.re_election"), 0),
        ("bank/scenarios/loose.scenario", "cluster 1\n", 0),
        ("manual/wavetank.map", rules + "* rest\n", 0),
        ("manual/wavetank.map", rules, 0),
    ):
        t.write(path, text)
        docs(t, "bank/scenarios").expect(code, not_err="overwrite")
        docs(t, "bank/scenarios", "--check").expect(0)


@pytest.mark.parametrize("change", [bytes.rstrip, lambda text: text + b"\n \r\n"])
def test_white_space_at_the_end_is_no_edit(t, change):
    two_trees(t)
    for path in [*Path(t.path("manual/raft")).rglob("*.*"), *Path(t.path("out")).glob("*/**/*.*")]:
        path.write_bytes(change(path.read_bytes()))
    docs(t, "queue/scenarios", "--check").expect(0)
    t.write("queue/scenarios/put/c.scenario", script("New").replace("cluster 1", "cluster 2"))
    docs(t, "queue/scenarios").expect(0, not_err="moved aside")
    assert "New" in t.read("manual/raft/put/c.rst") and "New" in t.read("manual/raft/index.rst")


def test_the_manual_of_0_16_is_renewed_and_keeps_the_other_tree(t):
    shutil.copytree(STORED, t.path("manual"))
    t.write("bank/features/bank/works.md", "The bank works\n\nIt does.\n")
    t.write("bank/scenarios/pay/a.scenario", script("Renamed", "bank.works"))
    before = files(t)
    for options in ([], ["--check"]):
        done = docs(t, "bank/scenarios", "--features", "bank/features", *options).expect(0)
        [line] = done.err.splitlines()
        assert "older version" in line and line.endswith("is gone: manual/put/c.rst")
    assert files(t)["put/c.rst"] == before["put/c.rst"]
    assert "Renamed" in t.read("manual/index.rst") and "<put/c>" in t.read("manual/index.rst")
    assert "Renamed" in t.read("manual/features/bank.works.rst")
    Path(t.path("manual/put/c.rst")).unlink()
    assert not docs(t, "bank/scenarios", "--features", "bank/features").expect(0).err
    assert "put/c" not in t.read("manual/index.rst")
