"""Draws predicted against real medians as SVG.  Each miss is numbered, and listed beside it."""

import math
from collections.abc import Iterator

from bench.real_servers.compare import CLOSE_MS, CLOSE_SHARE, Pair, pairs

LEFT, TOP, SIDE, LIST_LEFT, WIDTH, HEIGHT, ROW = 70, 20, 460, 560, 1000, 530, 21
LOW_MS, HIGH_MS = 20, 20_000
COLOURS = {"etcd": "#0072b2", "hashicorp": "#d55e00"}
ENOUGH_ROOM = 24
LABEL_OFFSETS = (13, 0), (-13, 0), (0, 12), (0, -12), (10, 10), (-10, -10), (10, -10), (-10, 10)


def place(real: float, predicted: float) -> tuple[int, int]:
    x, y = (
        round(SIDE * math.log(min(max(ms, LOW_MS), HIGH_MS) / LOW_MS, HIGH_MS / LOW_MS))
        for ms in (real, predicted)
    )
    return LEFT + x, TOP + SIDE - y


def text(x: int, y: int, words: object, anchor: str = "start") -> str:
    return f'<text x="{x}" y="{y + 4}" text-anchor="{anchor}">{words}</text>'


def dot(x: int, y: int, system: str, is_scored: bool) -> str:
    fill = COLOURS[system] if is_scored else "white"
    return f'<circle cx="{x}" cy="{y}" r="4" fill="{fill}" stroke="{COLOURS[system]}"/>'


def axes() -> Iterator[str]:
    reals = [LOW_MS * (HIGH_MS / LOW_MS) ** (step / 60) for step in range(61)]
    edge = [
        place(ms, ms + side * max(CLOSE_MS, CLOSE_SHARE * ms))
        for side in (1, -1)
        for ms in reals[::side]
    ]
    points = " ".join(f"{x},{y}" for x, y in edge)
    yield f'<polygon points="{points}" fill="#e8e8e8"/>'
    for ms in 30, 100, 300, 1000, 3000, 10_000:
        x, y = place(ms, ms)
        yield f'<path d="M{x} {TOP}v{SIDE}M{LEFT} {y}h{SIDE}" stroke="#d0d0d0"/>'
        yield text(x, TOP + SIDE + 12, f"{ms / 1000:g} s", "middle")
        yield text(LEFT - 6, y, f"{ms / 1000:g} s", "end")
    yield f'<path d="M{LEFT} {TOP}v{SIDE}h{SIDE}" fill="none" stroke="#555"/>'
    yield text(LEFT + SIDE // 2, TOP + SIDE + 32, "real median", "middle")
    label = text(-TOP - SIDE // 2, 12, "predicted median", "middle")
    yield f'<g transform="rotate(-90)">{label}</g>'


def legend() -> Iterator[str]:
    for row, system in enumerate(COLOURS):
        y = TOP + ROW * row
        yield dot(LIST_LEFT, y, system, True) + text(LIST_LEFT + 10, y, f"{system}, scored")
        yield dot(LIST_LEFT + 170, y, system, False) + text(LIST_LEFT + 180, y, "used to develop")
    yield text(LIST_LEFT - 4, TOP + 2 * ROW, "The grey band is close. These medians miss it:")
    yield text(WIDTH - 80, TOP + 4 * ROW, "predicted", "end")
    yield text(WIDTH - 15, TOP + 4 * ROW, "real", "end")


def label_places(misses: list[Pair], found: list[Pair]) -> Iterator[tuple[int, int]]:
    """Each number stands beside its dot, away from the other dots and numbers."""
    taken = [place(p.real, p.predicted) for p in found]
    for p in misses:
        x, y = place(p.real, p.predicted)
        others = [point for point in taken if point != (x, y)]
        around = [(x + dx, y + dy) for dx, dy in LABEL_OFFSETS]
        room = {at: min(ENOUGH_ROOM, *(math.dist(at, it) for it in others)) for at in around}
        taken.append(max(around, key=room.__getitem__))
        yield taken[-1]


def miss(number: int, p: Pair) -> Iterator[str]:
    y = TOP + ROW * (number + 4)
    yield dot(LIST_LEFT, y, p.system, p.is_scored) + text(LIST_LEFT + 26, y, number, "end")
    yield text(LIST_LEFT + 34, y, f"{p.system}, {p.fault.name}, {p.measure}")
    yield text(WIDTH - 80, y, f"{p.predicted / 1000:.2f} s", "end")
    yield text(WIDTH - 15, y, f"{p.real / 1000:.2f} s", "end")


def svg() -> str:
    found = sorted(pairs(), key=lambda p: p.real)
    misses = [p for p in found if not p.is_close]
    height = max(HEIGHT, TOP + ROW * (len(misses) + 5))
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" '
        f'viewBox="0 0 {WIDTH} {height}" font-family="sans-serif" font-size="13" role="img">',
        "<title>Predicted against real outages and catch-ups</title>",
        '<rect width="100%" height="100%" fill="white"/>',
        *axes(),
        *legend(),
        *(dot(*place(p.real, p.predicted), p.system, p.is_scored) for p in found),
        *(text(*at, number, "middle") for number, at in enumerate(label_places(misses, found), 1)),
        *(part for number, p in enumerate(misses, 1) for part in miss(number, p)),
    ]
    return "\n".join([*parts, "</svg>\n"])
