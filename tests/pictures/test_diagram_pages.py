"""The slow checks of diagrams: random findings, the slow libraries, and two versions of PlantUML.

$PLANTUML_JARS lists the jars, separated by colons."""

import os
import shutil
from pathlib import Path
from xml.etree import ElementTree

import pytest
from diagram_checks import pages_by_section
from harness import ROOT, bugs_that_can_be, check
from hosted_library import built_engine

pytestmark = pytest.mark.release

SEEDS = os.environ.get("SEEDS", "1..100")
JARS = os.environ.get("PLANTUML_JARS", "/usr/share/plantuml/plantuml.jar")


def check_pages(t, least):
    pages = pages_by_section(t.path("out/svg"))
    print(f"# at most {max(pages.values())} pictures for each of {len(pages)} sections")
    check(len(pages) >= least and max(pages.values()) <= 3, pages.most_common(5))


def test_no_random_finding_needs_more_than_three_pictures_for_a_section(t):
    for bug in bugs_that_can_be(t):
        t.wavetank("fuzz", "--jobs", "1", "--bug", bug, "--seeds", SEEDS, "--found", f"found/{bug}")
        # A remark is no finding.  Its run passes, so no failure ends it.
        shutil.rmtree(t.path(f"found/{bug}/remarks"), ignore_errors=True)
        if any(Path(t.path(f"found/{bug}")).glob("*.scenario")):
            t.wavetank("run", "-q", "--svg", "--bug", bug, "--out", f"runs/{bug}", f"found/{bug}")
    Path(t.path("out/svg")).mkdir(parents=True)
    for folder in Path(t.path("runs")).glob("*/svg"):
        folder.rename(t.path(f"out/svg/{folder.parent.name}"))
    check_pages(t, 30)


def test_nor_does_a_finding_in_c_raft_or_microraft(t):
    engines = {
        "craft": built_engine("craft", "craft.so"),
        "microraft": f"env -C {ROOT} java @{built_engine('microraft', 'microraft/engine')}",
    }
    for name, engine in engines.items():
        t.wavetank("run", "-q", "--svg", "--engine", engine, f"{ROOT}/sim/engines/{name}/found")
    check_pages(t, 15)


def test_plantuml_draws_the_catalogue_without_a_warning_or_a_page_that_it_would_cut_off(t):
    t.wavetank("run", "-q", os.path.join(ROOT, "scenarios"))
    for i, jar in enumerate(JARS.split(":")):
        t.wavetank(
            "render", "-q", "--plantuml-svg", "--jar", jar, "--out", str(i), "out/json"
        ).expect(0)
        sizes = []
        for path in Path(t.path(str(i))).rglob("*.svg"):
            root = ElementTree.parse(path).getroot()
            words = "".join(root.itertext())
            check(
                "deprecated" not in words and "skinparam" not in words,
                f"{jar} warns in {path.name}",
            )
            sizes.append((max(map(float, root.get("viewBox").split())), path.name))
        print(f"# {Path(jar).name}: the largest of {len(sizes)} pages is {max(sizes)}")
        check(len(sizes) > 700 and max(sizes)[0] <= 4096, max(sizes))
