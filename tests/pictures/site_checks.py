"""Random runs at several sites, and what their pictures must show.

What is expected comes from the dice, and what is shown from coordinates and markup."""

import random
import re
from dataclasses import dataclass, field
from xml.etree import ElementTree

from label_geometry import rectangle
from svg_checks import SVG, words_of


@dataclass
class Story:
    nodes: list
    sites: dict  # the nodes of each name
    lines: list = field(default_factory=list)
    loads: dict = field(default_factory=dict)  # where each stands: a site, a node or None
    latencies: list = field(default_factory=list)
    sides: list = field(default_factory=list)  # of the last partition
    cut_off: str = ""  # the site, if that describes this partition

    def site_of(self, name):
        place = self.loads.get(name, name)
        return next((s for s, nodes in self.sites.items() if place in (s, *nodes)), None)

    def sides_of(self, name):
        place = self.loads.get(name, name)
        nodes = self.sites.get(place, [place])
        return {i for i, side in enumerate(self.sides) if set(side) & set(nodes)}

    def text(self):
        return "\n".join(self.lines) + "\n"


def add_partition(dice, story, kind):
    site = dice.choice(list(story.sites))
    rest = [n for n in story.nodes if n not in story.sites[site]]
    story.sides, story.cut_off = [story.sites[site], rest], site
    if kind == "isolate":
        story.lines.append(f"isolate {site}")
    elif kind == "cuts":
        story.lines += [f"cut {site} <-> {other}" for other in story.sites if other != site]
    elif kind == "apart" and len(story.sites) > 2:
        story.sides, story.cut_off = list(story.sites.values()), ""
        story.lines.append("partition " + " | ".join(story.sites))
    else:
        mixed = dice.sample(story.nodes, len(story.nodes))
        story.sides, story.cut_off = [mixed[:2], mixed[2:]], ""
        story.lines.append("partition " + " | ".join(" ".join(side) for side in story.sides))


def random_story(seed, nodes_n=None, loads_n=None):
    dice = random.Random(seed)
    names = dice.sample(["red", dice.choice(["east", "end-1", "b_2"])], 2)
    names += ["tie"] * dice.choice([0, 1, 1])
    nodes = [f"n{i + 1}" for i in range(nodes_n or dice.choice([4, 5, 5, 6]))]
    mixed = dice.sample(nodes, len(nodes))
    story = Story(nodes, {name: mixed[i :: len(names)] for i, name in enumerate(names)})
    story.lines = [f"cluster {len(nodes)}", f"seed {seed}", "option pre_vote on"]
    story.lines += ["option election_timeout 600ms..900ms", "option heartbeat 150ms"]
    story.lines += [f"site {name} {' '.join(at)}" for name, at in story.sites.items()]
    for i, name in enumerate(names[1:]):
        latency = f"{21 + i}ms..{31 + i}ms"
        story.lines.append(f"option {names[0]} <-> {name} latency {latency}")
        story.latencies.append(f"{names[0]} ↔ {name} {latency}")
    story.lines += [f"preset elected {names[0]}", dice.choice(['section "Cut"', 'figure "Cut"'])]
    for name in ["ann", "bob", "cy", "dan", "eve", "fay"][: loads_n or dice.choice([1, 2, 3])]:
        place = story.loads[name] = dice.choice([*names, *names, dice.choice(nodes), None])
        story.lines.append(f'load {name} "add 1" every 400ms' + (f" at {place}" if place else ""))
    story.lines.append("advance 500ms")
    if dice.random() < 0.4:  # it asks for an order of the columns that splits the sites
        add_partition(dice, story, "any")
        story.lines += ["advance 200ms", "heal", "advance 200ms"]
    add_partition(dice, story, ("isolate", "cuts", "apart", "any")[seed % 4])
    story.lines.append("advance 2s")
    return story


def svg_columns(path):
    """The x, the name and the name of the bracket above it for each column, and the root."""
    root = ElementTree.parse(path).getroot()
    brackets = []
    for g in root.iterfind(f"{SVG}g[@class='site']"):
        xs = [float(x) for x in re.findall(r"[ML]([\d.]+)", g.find(SVG + "path").get("d"))]
        brackets.append((min(xs), max(xs), g.findtext(SVG + "title")))
    heads = [
        x
        for x in root.iterfind(SVG + "text[@text-anchor='middle']")
        if x.get("class") in ("n", "n c", "b", "b c")
    ]
    columns = []
    for head in heads:
        x = float(head.get("x"))
        above = [(i, name) for i, (left, right, name) in enumerate(brackets) if left < x < right]
        columns.append((x, head.text, above[0] if above else None))
    return columns, root


def markup_columns(path):
    """The same for PlantUML and Mermaid, without an x."""
    columns, box = [], None
    for i, line in enumerate(path.read_text("utf-8").splitlines()):
        line = re.sub(r"<U\+(\w+)>", lambda found: chr(int(found[1], 16)), line)
        line = re.sub(r"#(\d+);", lambda found: chr(int(found[1])), line)
        if found := re.fullmatch(r'box "(.*)"|box transparent (.*)', line):
            assert not box, path
            box = i, found[1] or found[2]
        elif line in ("end box", "end"):
            box = None
        elif found := re.match(r'(?:actor|participant) (?:"<b>|\w+ as )([\w…]+)', line):
            columns.append((None, found[1], box))
    assert not box, path
    return columns


def site_faults(story, columns, may_split=False):
    """Each column is under the name of its site, which appears once."""
    for _, name, above in columns:
        for end in name.split(" ×")[0].split("…"):
            if (above and above[1]) != story.site_of(end):
                yield f"{name} is under {above}"
    found = [name for _, name in {above for _, _, above in columns if above}]
    if not found or (len(found) != len(set(found)) and not may_split):
        yield f"the sites are {found}"


def frame_faults(story, columns, root):
    """The lowest frames are the sides of the last partition, with the clients of each side."""
    frames = [x for x in root.iter(SVG + "rect") if x.get("class").split()[0] == "cut"]
    frames = [(*rectangle(x), x.get("class")) for x in frames]
    bottom = max(frame[3] for frame in frames)
    seen = {}
    for x, name, _ in columns:
        around = [f for f in frames if f[3] == bottom and f[0] < x < f[2]]
        sides = story.sides_of(name)
        if bool(around) != (len(sides) == 1):
            yield f"{name} reaches the sides {sides}, and is in {len(around)} frames"
        elif around:
            look = around[0][4] if "tint" in around[0][4] else around[0][0]
            seen.setdefault(look, set()).update(sides)
    if any(len(sides) > 1 for sides in seen.values()) or len(seen) != len(story.sides):
        yield f"the frames hold the sides {seen}"


def plain_words(path):
    if path.suffix == ".svg":
        return words_of(path)
    text = re.sub(r"<U\+(\w+)>", lambda found: chr(int(found[1], 16)), path.read_text("utf-8"))
    text = re.sub(r"#(\d+);", lambda found: chr(int(found[1])), text)
    return re.sub(r"<size:12><color:#\w+>", "", re.sub(r"\\n|<br/>", " ", text))


def word_faults(story, paths):
    texts = [plain_words(path) for path in paths]
    for text in texts:
        yield from (f"{x}: {text.count(x)} times" for x in story.latencies if text.count(x) != 1)
        if re.search(r"latency \d", text):
            yield "a distance is told as a fault"
    if story.cut_off and f"{story.cut_off} is cut off" not in " ".join(texts):
        yield f"it does not say that {story.cut_off} is cut off"
