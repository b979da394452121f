"""Regenerates the images of the manual from the product: docs/pictures/ and docs/partition.svg.

It uses $WAVETANK, or else the newest build*/wavetank. An image that needs a missing program is
left as it is, and the output says so. ./tools/page builds what the playground needs, and
`.ci/release toolchains` fetches Neovim."""

import argparse
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from importlib import import_module
from pathlib import Path

sys.dont_write_bytecode = True

import legend  # noqa: E402
import terminal  # noqa: E402
from workshop import ROOT, Missing, Workshop, require  # noqa: E402

sys.path.insert(0, str(ROOT / "tests/support"))  # browser, build_folder
sys.path.append(str(ROOT))  # bench

ONE_WAY = """scenario "A leader that can send but not receive"
cluster 3
preset elected n1
section "The followers get the entry, but n1 cannot commit it"
  cut n2 n3 -> n1
  propose n1 "add 1"
  settle
  expect n1 commit 1
"""
CLIENT = """scenario "A client looks for the new leader"
cluster 3
preset elected n1
prepare "Steady service"
  load alice "add 1" every 50ms timeout 500ms
  advance 200ms
section "The leader is cut off"
  isolate n1
  advance 2s
"""
SITES = """scenario "The east is cut off for four seconds"
cluster e1 e2 w1 w2 t1
site east e1 e2
site west w1 w2
site tie t1
option east <-> west latency 30ms..36ms
option tie <-> others latency 50ms
option pre_vote on
option check_quorum on
option election_timeout 1s..2s
option heartbeat 100ms
elect east
load shop "add 1" every 200ms at west
advance 1s
isolate east
advance 4s
heal
advance 1s
"""
FIGURES = (
    "election",
    "split_vote",
    "write",
    "repair",
    "figure_8",
    "stale_read",
    "joint_change",
    "split_brain",
    "lost_answer",
    "deaf_follower",
)
DEBUGGER_SIZE, EDITOR_SIZE = (112, 30), (88, 19)


def example(name: str) -> str:
    return (ROOT / f"docs/examples/{name}.scenario").read_text("utf-8")


def readme_scenario() -> str:
    return (ROOT / "README.md").read_text("utf-8").split("```scenario\n")[1].split("```")[0]


def failing_split() -> str:
    return example("split").replace("expect lost failed", "expect lost ok")


def drawn(shop: Workshop, scenario: str, output: str, *options: str) -> str:
    """A file that `run` writes for this scenario, whose name is x."""
    shop.write("x.scenario", scenario)
    shop.wavetank("run", *options, "x.scenario")
    return shop.read("out/" + output)


def one_file(name: str, shop: Workshop) -> str:
    shop.write("x.scenario", example(name))
    shop.wavetank("render", "x.scenario", "-o", "x.svg")
    return shop.read("x.svg")


def figure(name: str, shop: Workshop, page: str = "writing/gallery") -> str:
    """The only picture of a scenario of the gallery, or of another page."""
    text = (ROOT / f"docs/{page}.md").read_text("utf-8")
    scenario = text.split(f"`{name}.scenario`:\n\n```scenario\n")[1].split("```")[0]
    return drawn(shop, scenario, f"svg/x_{scenario.count('prepare') + 1}.svg", "--svg")


def reached(shop: Workshop) -> str:
    lesson = (ROOT / "docs/writing/reach.md").read_text("utf-8")
    shop.write("x.scenario", lesson.split("```scenario\n")[1].split("```")[0])
    shop.wavetank("run", "--reach", "--svg", "x.scenario")
    return shop.read("out/svg/found/x-reached_2.svg")


def measures(shop: Workshop) -> str:
    options = "--measure", "--seeds", "1..100", "--for", "slide"
    return drawn(shop, example("three_sites"), "measures/x.svg", *options)


def outage(shop: Workshop, output: str, *options: str) -> str:
    """The tutorial's scenario, with the longer of its timeouts."""
    tutorial = (ROOT / "docs/tutorial/first_measurement.md").read_text("utf-8")
    scenario = tutorial.split("```scenario\n")[1].split("```")[0]
    scenario = re.sub(r"with (\w+) \S+", r"option \1", scenario)
    return drawn(shop, scenario, output, "--seed", "4", *options)


def shapes(shop: Workshop) -> str:
    lesson = (ROOT / "docs/tutorial/every_partition.md").read_text("utf-8")
    scenario = lesson.split("```scenario\n")[1].split("```")[0]
    shop.write("x.scenario", scenario)
    shop.wavetank("run", "--measure", "x.scenario", exit_code=1)
    return shop.read("out/measures/x.svg")


def failovers(shop: Workshop) -> str:
    options = ["--measure", "--seeds", "1..300"]
    for name in "etcd.so", "hashicorp", "tikv.so", "openraft.so":
        if not (engine := ROOT / "build/engines" / name).exists():
            raise Missing(f"tools/engines has not built {name}")
        options += ["--engine", str(engine)]
    scenario = example("failover").replace("option check_quorum on\n", "")  # openraft lacks it
    return drawn(shop, scenario, "measures/x.svg", *options)


def violation(shop: Workshop) -> str:
    shop.wavetank("run", "--svg", str(ROOT / "scenarios/bugs/vote_twice.scenario"))
    return shop.read("out/svg/bugs/vote_twice_1.svg")


def imported_timeline(shop: Workshop) -> str:
    # The picture cites the logs by their paths, so they are copied.
    logs = sorted(ROOT.glob("tests/logs/captured/etcd-3.6-*.log"))
    for log in logs:
        shop.write(log.name, log.read_text("utf-8"))
    shop.wavetank("import", *(log.name for log in logs))
    shop.wavetank("render", "--timeline", "out/imported.trace.jsonl")
    return shop.read("out/timeline/imported.svg")


def plantuml(shop: Workshop) -> str:
    require("java")
    require("plantuml")
    return for_any_page(drawn(shop, example("split"), "plantuml/x_2.svg", "--plantuml-svg"))


def design(_: Workshop) -> str:
    require("java")
    source = (ROOT / "tools/pictures/design.puml").read_text("utf-8")
    command = [require("plantuml"), "-tsvg", "-pipe"]
    return for_any_page(subprocess.check_output(command, input=source, encoding="utf-8").strip())


def for_any_page(picture: str) -> str:
    """Adapts an SVG of PlantUML."""
    picture = re.sub(r"<!--.*?-->", "", picture, flags=re.S)  # comments describe the machine
    # PlantUML's black text has no background, so it would vanish on a dark page.
    return picture.replace("<g>", '<rect width="100%" height="100%" fill="#fff"/><g>', 1) + "\n"


def debugger(
    shop: Workshop,
    scenario: str,
    title: str,
    *steps: tuple[str, str],
    size: tuple[int, int] = DEBUGGER_SIZE,
) -> str:
    shop.write("x.scenario", scenario)
    shop.wavetank("run", "x.scenario", exit_code=1)
    command = [str(shop.program), "replay", "--step", "out/json/x.trace.jsonl"]
    screen = terminal.capture(shop, command, size, [("", "q quit"), *steps])
    return terminal.as_svg(screen, size[0], title)


def debugger_cause(shop: Workshop) -> str:
    title = "The debugger, at the fault behind the failure"
    return debugger(shop, failing_split(), title, ("ccccc", r"\nE\d+ > partition.*q quit"))


def readme_debugger(shop: Workshop) -> str:
    broken = readme_scenario().replace("  heartbeat n1\n", "")
    title = "The debugger at the heal, with two leaders"
    return debugger(shop, broken, title, ("c", r"E\d+ heal all.*q quit"), size=(120, 34))


def debugger_branch(shop: Workshop) -> str:
    prompt = (":", r"\n:\s*$")
    return debugger(
        shop,
        example("stuck"),
        "The debugger on a branch in which n2 restarts",
        prompt,
        ("back write pending\r", r"\nE\d+ [^\n]*request.*q quit"),
        prompt,
        ("do restart n2\r", "branch.*q quit"),
    )


def editor_hints(shop: Workshop) -> str:
    """Neovim with the set-up that the manual gives, and with hints in the color of comments."""
    cache = os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache"
    nvim = require(
        "nvim", Path(os.environ.get("WAVETANK_CACHE") or f"{cache}/wavetank", "neovim/bin")
    )
    manual = (ROOT / "docs/writing/editors.md").read_text("utf-8")
    shop.write("init.lua", manual.split("```lua\n")[1].split("```")[0])
    lines = example("split").replace("expect n2 leader", "expect n2 term 3")
    shop.write("split.scenario", lines)
    looks = "set termguicolors background=dark number laststatus=0 noruler shortmess+=F"
    command = [nvim, "-n", "-u", "init.lua", "--cmd", looks, "+hi! link LspInlayHint Comment"]
    steps = [("", "# n1 leader.*ends here.*found")]
    screen = terminal.capture(shop, [*command, "split.scenario"], EDITOR_SIZE, steps)
    return terminal.as_svg(screen.rstrip(), EDITOR_SIZE[0], "A scenario in Neovim")


def playground(shop: Workshop) -> bytes:
    browser = import_module("browser")
    if not browser.find():
        raise Missing("Chromium is not installed")
    if not (shop.program.parent / "tools/wavetank/page/wavetank.wasm").exists():
        raise Missing("this build has no WebAssembly module; ./tools/page builds it")
    shop.wavetank("page", "--out", "playground.html")
    with browser.Browser(shop.folder / "profile") as window:
        window.size(1280, 800)
        window.prefers("light")
        window.open(str(shop.folder / "playground.html"))
        window.wait("document.getElementById('result').textContent == 'passed'")
        window.wait("!!document.querySelector('#overview svg')")
        window.screenshot(shop.folder / "playground.png")
    return (shop.folder / "playground.png").read_bytes()


@dataclass(frozen=True)
class Image:
    path: str  # below docs/
    make: Callable[[Workshop], str | bytes]
    deterministic: bool = (
        True  # otherwise it depends on the version of another program, or on fonts
    )

    def content(self, program: Path) -> bytes:
        with tempfile.TemporaryDirectory(prefix="wavetank-pictures-") as folder:
            made = self.make(Workshop(program, Path(folder)))
        if isinstance(made, bytes):
            return made
        return made.encode()


IMAGES = [
    Image("partition.svg", partial(figure, "minority")),
    *(Image(f"pictures/{name}.svg", partial(figure, name)) for name in FIGURES),
    Image("pictures/rollback.svg", partial(figure, "rollback", page="teaching/bug_stories")),
    Image(
        "pictures/readme_sequence.svg",
        lambda shop: drawn(shop, readme_scenario(), "svg/x_2.svg", "--svg"),
    ),
    Image("pictures/readme_debugger.svg", readme_debugger),
    Image("pictures/story.svg", partial(one_file, "new_server")),
    Image("pictures/three_logs.svg", reached),
    Image("pictures/legend.svg", legend.draw),
    Image(
        "pictures/sequence.svg", lambda shop: drawn(shop, example("split"), "svg/x_3.svg", "--svg")
    ),
    Image("pictures/split.svg", partial(one_file, "split")),
    Image("pictures/one_way.svg", lambda shop: drawn(shop, ONE_WAY, "svg/x_1.svg", "--svg")),
    Image("pictures/logs.svg", lambda shop: drawn(shop, example("split"), "logs/x.svg", "--logs")),
    Image(
        "pictures/timeline.svg",
        lambda shop: drawn(shop, example("roles"), "timeline/x.svg", "--timeline"),
    ),
    Image(
        "pictures/slide.svg",
        lambda shop: drawn(shop, example("split"), "svg/x_3.svg", "--svg", "--for", "slide"),
    ),
    Image("pictures/outage.svg", lambda shop: outage(shop, "timeline/x.svg", "--timeline")),
    Image("pictures/load.svg", lambda shop: drawn(shop, CLIENT, "svg/x_2.svg", "--svg")),
    Image(
        "pictures/sites.svg", lambda shop: drawn(shop, SITES, "summary/x.svg", "--svg", "--summary")
    ),
    Image("pictures/measures.svg", measures),
    Image("pictures/shapes.svg", shapes),
    Image(
        "pictures/two_sides.svg",
        lambda shop: drawn(shop, example("two_sides"), "timeline/x.svg", "--timeline"),
    ),
    Image("pictures/failovers.svg", failovers, deterministic=False),
    Image("pictures/real_servers.svg", lambda _: import_module("bench.real_servers.plot").svg()),
    Image("pictures/violation.svg", violation),
    Image("pictures/imported_timeline.svg", imported_timeline),
    Image(
        "pictures/debugger_failure.svg",
        lambda shop: debugger(shop, failing_split(), "The debugger at a failed expectation"),
    ),
    Image("pictures/debugger_cause.svg", debugger_cause),
    Image("pictures/debugger_branch.svg", debugger_branch),
    Image("pictures/plantuml.svg", plantuml, deterministic=False),
    Image("pictures/design.svg", design, deterministic=False),
    Image("pictures/editor_hints.svg", editor_hints, deterministic=False),
    Image("pictures/playground.png", playground, deterministic=False),
]


def main() -> None:
    by_name = {Path(image.path).stem: image for image in IMAGES}
    parser = argparse.ArgumentParser(description=__doc__, epilog="Images: " + ", ".join(by_name))
    parser.add_argument("names", nargs="*", metavar="IMAGE", help="make only these (default: all)")
    names = parser.parse_args().names or list(by_name)
    program = Path(import_module("build_folder").PROGRAM)
    if unknown := [name for name in names if name not in by_name]:
        parser.error(f"there is no image '{unknown[0]}'")
    if not program.is_file():
        parser.error(f"there is no program {program}; ./tools/page builds it")
    for image in (by_name[name] for name in names):
        path = ROOT / "docs" / image.path
        try:
            content = image.content(program)
        except Missing as reason:
            print(f"skipped    docs/{image.path}: {reason}")
            continue
        same = path.exists() and path.read_bytes() == content
        path.write_bytes(content)
        print(f"{'unchanged' if same else 'wrote':<10} docs/{image.path}")


if __name__ == "__main__":
    main()
