"""Runs a program in tmux, and turns its screen into an SVG file.

A screenshot would be large, and would differ with the fonts of each machine. tmux reports each
cell's character and colors instead, so the same screen always gives the same few kilobytes."""

import re
import subprocess
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from html import escape

from workshop import Workshop, require

PATIENCE_S = 60
CELL_WIDTH, CELL_HEIGHT, PADDING = 7.8, 17, 12
BACKGROUND, FOREGROUND, DIM = "#14161b", "#e6edf3", "#9aa4af"
PALETTE = ["#484f58", "#ff7b72", "#56d364", "#e3b341", "#6cb6ff", "#d2a8ff", "#56c8cf", "#e6edf3"]
# Many fonts leave gaps between these characters, so they become rectangles: top and height.
BARS = {"█": (2, CELL_HEIGHT - 4), "─": (CELL_HEIGHT // 2, 1), "━": (CELL_HEIGHT // 2 - 1, 3)}
LIFELINES = {"│": 1, "┃": 3}  # their widths


def capture(
    shop: Workshop,
    command: Sequence[str],
    size: tuple[int, int],
    steps: Sequence[tuple[str, str]],
) -> str:
    """The screen with its color codes, after these steps. `size` is columns and rows.

    A step is the keys to type, and a regular expression that the screen matches afterwards."""
    tmux = [require("tmux"), "-u", "-f", "/dev/null", "-S", "tmux.socket"]

    def ask(*arguments: str) -> str:
        return subprocess.check_output(
            [*tmux, *arguments], cwd=shop.folder, env=shop.environment(), encoding="utf-8"
        )

    def wait_for(pattern: str) -> str:
        deadline, before = time.monotonic() + PATIENCE_S, ""
        while time.monotonic() < deadline:
            screen = ask("capture-pane", "-p", "-e")
            if screen == before and re.search(pattern, re.sub(r"\x1b\[.*?m", "", screen), re.S):
                return screen
            before = screen
            time.sleep(0.05)
        raise TimeoutError(f"the screen does not show {pattern!r}:\n{before}")

    ask("new-session", "-d", "-x", str(size[0]), "-y", str(size[1]), *command)
    try:
        for keys, pattern in steps:
            if keys:
                ask("send-keys", "-l", keys)
            screen = wait_for(pattern)
        return screen
    finally:
        ask("kill-server")


@dataclass(frozen=True)
class Style:
    color: str = ""
    background: str = ""
    bold: bool = False
    dim: bool = False
    inverse: bool = False

    def after(self, sequence: str) -> Style:
        """The style after an escape sequence with these parameters, such as "1;31"."""
        style = self
        for code in re.findall(r"[345]8;2;\d+;\d+;\d+|[345]8;5;\d+|[\d:]+", sequence or "0"):
            if code == "0":
                style = Style()
            elif code in ("1", "2", "22"):
                style = replace(style, bold=code == "1", dim=code == "2")
            elif code in ("7", "27"):
                style = replace(style, inverse=code == "7")
            elif re.match(r"[39]\d", code):
                style = replace(style, color=color_of(code))
            elif re.match(r"4\d", code):
                style = replace(style, background=color_of(code))
        return style

    def ink_and_paper(self) -> tuple[str, str]:
        ink = self.color or (DIM if self.dim else FOREGROUND)
        paper = self.background or BACKGROUND
        return (paper, ink) if self.inverse else (ink, paper)


def color_of(code: str) -> str:
    """The color of a code such as "31" or "38;2;255;0;0". It is empty for the default color."""
    if code[1] == "8":
        _, kind, *values = code.split(";")
        assert kind == "2", f"the palette of 256 colors is not supported: {code}"
        return "#" + bytes(map(int, values)).hex()
    return "" if code[1] == "9" else PALETTE[int(code[1])]


def runs_of(screen: str) -> Iterator[tuple[int, int, str, Style]]:
    """The row, column, text and style of each run of cells. Every character takes one cell."""
    style = Style()
    for row, line in enumerate(screen.splitlines()):
        column = 0
        for piece in re.finditer(r"\x1b\[(.*?)m|█+|─+|━+|[│┃]|[^\x1b█─━│┃]+", line):
            if piece[1] is not None:
                style = style.after(piece[1])
            else:
                yield row, column, piece[0], style
                column += len(piece[0])


def shapes_of(row: int, column: int, text: str, style: Style) -> Iterator[str]:
    ink, paper = style.ink_and_paper()
    top = PADDING + row * CELL_HEIGHT

    def bar(offset: int, height: int, fill: str) -> str:
        return (
            f'<rect x="{PADDING + column * CELL_WIDTH:g}" y="{top + offset}" '
            f'width="{len(text) * CELL_WIDTH:g}" height="{height}" fill="{fill}"/>'
        )

    if paper != BACKGROUND:
        yield bar(0, CELL_HEIGHT, paper)
    if text in LIFELINES:
        left = PADDING + (column + 0.5) * CELL_WIDTH - LIFELINES[text] / 2
        yield f'<path d="M{left:g} {top}v{CELL_HEIGHT}h{LIFELINES[text]}V{top}" fill="{ink}"/>'
        return
    if text[0] in BARS:
        yield bar(*BARS[text[0]], ink)
        return
    # Each phrase has its own place and length, so the columns line up in any monospaced font.
    for phrase in re.finditer(r"\S+(?: \S+)*", text):
        weight = ' font-weight="700"' if style.bold else ""
        yield (
            f'<text x="{PADDING + (column + phrase.start()) * CELL_WIDTH:g}" y="{top + 13}" '
            f'textLength="{len(phrase[0]) * CELL_WIDTH:g}" fill="{ink}"{weight}>'
            f"{escape(phrase[0], quote=False)}</text>"
        )


def as_svg(screen: str, columns: int, title: str) -> str:
    """A dark terminal with its own background, which is readable on a light or a dark page."""
    width = round(columns * CELL_WIDTH) + 2 * PADDING
    height = len(screen.splitlines()) * CELL_HEIGHT + 2 * PADDING
    shapes = "\n".join(shape for run in runs_of(screen) for shape in shapes_of(*run))
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" '
        f'height="{height}" role="img" font-size="13" '
        "font-family=\"Menlo,Consolas,'DejaVu Sans Mono',monospace\">"
        f"<title>{escape(title)}</title>\n"
        f'<rect x=".5" y=".5" width="{width - 1}" height="{height - 1}" rx="6" '
        f'fill="{BACKGROUND}" stroke="#57626e"/>\n{shapes}\n</svg>\n'
    )
