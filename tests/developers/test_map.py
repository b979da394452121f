"""The picture of the design and the READMEs of the folders agree with the tree."""

import re
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest
from harness import ROOT

FILE = re.compile(r"\b(?:\w+/)+\w+\.\w+")
SOURCE = Path(ROOT, "tools/pictures/design.puml")


def test_each_file_in_the_picture_exists():
    named = FILE.findall(SOURCE.read_text("utf-8"))
    assert len(named) > 10
    assert not [path for path in named if not Path(ROOT, path).is_file()]


def test_the_picture_has_the_files_of_its_source():
    drawn = " ".join(ET.parse(Path(ROOT, "docs/pictures/design.svg")).getroot().itertext())
    source = SOURCE.read_text("utf-8").partition("@startuml")[2]
    assert set(FILE.findall(drawn)) == set(FILE.findall(source)), (
        "run `python3 tools/pictures/generate.py design`"
    )


@pytest.mark.parametrize("folder", ["tests", "bench", "tools", "tools/wavetank"])
def test_the_readme_names_exactly_the_folders(folder):
    tables = re.findall(r"(?m)^\|.*", Path(ROOT, folder, "README.md").read_text("utf-8"))
    named = set(re.findall(r"`(\w+)/`(?=,| \|)", "\n".join(tables)))
    present = {x.name for x in Path(ROOT, folder).iterdir() if x.is_dir() and x.name[0] not in "_."}
    assert named == present


def test_the_readme_of_the_tools_names_every_script():
    text = Path(ROOT, "tools/README.md").read_text("utf-8")
    scripts = [x.name for x in Path(ROOT, "tools").iterdir() if x.is_file() and not x.suffix]
    assert scripts and not [name for name in scripts if f"`{name}`" not in text]


def table_rows(heading):
    text = Path(ROOT, "sim/README.md").read_text("utf-8").partition(f"## {heading}")[2]
    rows = re.findall(r"(?m)^\|.*`.*", text.partition("\n## ")[0])
    assert rows
    return [re.findall(r"`(.+?)`", row) for row in rows]


def test_each_file_of_the_reading_order_has_its_entry_function():
    for path, function in table_rows("Reading order"):
        head = rf"(?m)^\w.*[ *]{function.removesuffix('()')}\("  # a call would be indented
        assert re.search(head, Path(ROOT, path).read_text("utf-8")), f"{path}: {function}"


def test_the_way_of_a_message_follows_the_reading_order():
    text = Path(ROOT, "sim/README.md").read_text("utf-8").partition("## From `deliver`")[2]
    way = re.findall(r"`(\w+\(\))`", text.partition("\n## ")[0])
    order = [function for _, function in table_rows("Reading order")]
    assert {"sim_deliver()", "sim_pause()", "sim_input_message()", "page_draw()"} <= set(way)
    assert set(way) <= set(order)
    assert [function for function in order if function in way[1:]][-4:] == way[-4:]


@pytest.mark.parametrize(
    ("heading", "folder"), [("What you can skip", ""), ("Files that serve only", "sim/node")]
)
def test_what_a_newcomer_can_skip_exists(heading, folder):
    named = [path for row in table_rows(heading) for path in row]
    assert not [path for path in named if not Path(ROOT, folder, path).exists()]


def test_the_readme_of_the_manual_leads_to_every_page():
    docs = Path(ROOT, "docs")
    linked = set(re.findall(r"\]\(([\w/]+\.md)", (docs / "README.md").read_text("utf-8")))
    pages = {str(x.relative_to(docs)) for x in docs.rglob("*.md") if "examples" not in x.parts}
    assert pages - linked == {"README.md", "index.md"}


def test_a_maintainer_needs_at_most_7000_words():
    docs = Path(ROOT, "docs")
    row = re.search(r"In this order:.*", (docs / "README.md").read_text("utf-8"))[0]
    pages = ["tutorial/install.md", "tutorial/how_it_works.md", *re.findall(r"\((\S+\.md)", row)]
    assert "library/engines.md" in pages
    assert sum(len((docs / page).read_text("utf-8").split()) for page in pages) <= 7000
