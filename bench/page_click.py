#!/usr/bin/env python3
"""Measures the wall time from a click on an outage to its reason and its messages on the screen.

    bench/page_click.py [--rounds N] WAVETANK

It runs waits/failing.scenario, which has 26,000 events, and clicks alice's outage in headless
Chromium. Each round opens the page anew, and clicks as soon as the run is shown. It does so in the
page of the stored trace, and in the playground, which needs `tools/page` first. It fails if a
median exceeds half a second."""

# The tests' browser has no annotations.
# mypy: allow-untyped-calls

import argparse
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent))
from bench.figure_record import record, rounded  # noqa: E402
from tests.support import browser  # noqa: E402

TARGET_MS = 500
SCENARIO = HERE / "waits" / "failing.scenario"
# The clock runs from the button's release to the first task after a frame that has both.
STOPWATCH = """window.took = new Promise(resolve => addEventListener('pointerup', click => {
    const isShown = () => $('reason_heading').textContent == 'The outage' &&
        $('reason_text').textContent.includes('alice') && selector.excerpt &&
        document.querySelector('#pictures [data-from][data-load=alice]');
    const stop = () => resolve(performance.now() - click.timeStamp);
    const look = () => (isShown() ? setTimeout(stop) : requestAnimationFrame(look));
    requestAnimationFrame(look);
}, { capture: true, once: true })), 0"""


def click_ms(window: browser.Browser, page: Path) -> float:
    """One round."""
    window.open(str(page))
    window.wait("!!shown")
    window.value(STOPWATCH)
    window.click('[aria-label^="outage of alice"]')
    return float(window.value("took"))


def write_pages(wavetank: str, folder: Path) -> dict[str, Path]:
    """Returns them by their names."""
    quiet = subprocess.DEVNULL
    run = [wavetank, "run", "--html", "--out", str(folder), str(SCENARIO)]
    if subprocess.run(run, stdout=quiet, check=False).returncode != 1:
        sys.exit("the scenario must fail its expectation")
    playground = folder / "playground.html"
    subprocess.run(
        [wavetank, "page", "--out", str(playground), str(SCENARIO)], stdout=quiet, check=True
    )
    return {"stored trace": next((folder / "html").rglob("*.html")), "playground": playground}


def main() -> int:
    """Returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("wavetank")
    args = parser.parse_args()
    if args.rounds < 1 or not browser.find():
        parser.error("it needs Chromium, and at least one round")
    longest = 0.0
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as folder:
        pages = write_pages(args.wavetank, Path(folder))
        with browser.Browser(f"{folder}/profile") as window:
            for name, page in pages.items():
                times = [click_ms(window, page) for _ in range(args.rounds)]
                median = statistics.median(times)
                print(f"{name}: median {median:.0f} ms, slowest {max(times):.0f} ms")
                longest = max(longest, median)
    record("speeds.page-click", f"{rounded(longest)} ms")
    return 0 if longest <= TARGET_MS else 1


if __name__ == "__main__":
    sys.exit(main())
