#!/usr/bin/env python3
"""Measures the wall time from opening or changing a scenario to its inlay hints.

    bench/hint_latency.py [--rounds N] WAVETANK [FOLDER]

One `wavetank lsp` gets each scenario of the catalogue, or of FOLDER, as from an editor. A
scenario's time is the median of its rounds. It fails if one takes more than 50 ms, or gets no
hints or a diagnostic."""

import argparse
import json
import statistics
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

TARGET_MS = 50
CATALOGUE = Path(__file__).resolve().parent.parent / "scenarios"
Json = dict[str, Any]


class Client:
    """The editor's side of one session."""

    def __init__(self, server: subprocess.Popen[bytes]) -> None:
        assert server.stdin and server.stdout
        self.input, self.output = server.stdin, server.stdout
        self.diagnostics: list[Json] = []

    def send(self, method: str, params: Json, **more: int) -> None:
        """Sends a notification, or with `id` a request."""
        body = json.dumps({"jsonrpc": "2.0", "method": method, "params": params, **more}).encode()
        self.input.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        self.input.flush()

    def request(self, method: str, params: Json) -> Any:
        """Returns the result, and keeps the last diagnostics that precede it."""
        self.send(method, params, id=1)
        while header := self.output.readline():
            self.output.readline()
            message = json.loads(self.output.read(int(header.split(b":")[1])))
            if "id" in message:
                return message["result"]
            self.diagnostics = message["params"]["diagnostics"]
        sys.exit("the server has ended")


def time_to_hints(client: Client, uri: str, method: str, params: Json) -> float:
    """Returns milliseconds. A scenario that stops early would make the server look fast."""
    whole = {"start": {"line": 0, "character": 0}, "end": {"line": 10**6, "character": 0}}
    began = time.perf_counter()
    client.send(f"textDocument/{method}", params)
    hints = client.request("textDocument/inlayHint", {"textDocument": {"uri": uri}, "range": whole})
    took = (time.perf_counter() - began) * 1000
    if client.diagnostics or not hints:
        sys.exit(f"{uri}: {client.diagnostics[0]['message'] if client.diagnostics else 'no hints'}")
    return took


def measure(client: Client, path: Path) -> tuple[float, float]:
    """Opens the scenario, adds a line and closes it. Returns the first two times."""
    uri, text = path.as_uri(), path.read_text(encoding="utf-8")
    opened = {"textDocument": {"uri": uri, "version": 1, "text": text}}
    changed = {
        "textDocument": {"uri": uri, "version": 2},
        "contentChanges": [{"text": "# one more line\n" + text}],
    }
    opening = time_to_hints(client, uri, "didOpen", opened)
    changing = time_to_hints(client, uri, "didChange", changed)
    client.send("textDocument/didClose", {"textDocument": {"uri": uri}})
    return opening, changing


def main() -> int:
    """Returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("wavetank")
    parser.add_argument("folder", nargs="?", type=Path, default=CATALOGUE)
    args = parser.parse_args()
    folder = args.folder.resolve()
    paths = sorted(folder.rglob("*.scenario"))
    if not paths or args.rounds < 1:
        parser.error("it needs a folder with scenarios, and at least one round")
    pipe = subprocess.PIPE
    with subprocess.Popen([args.wavetank, "lsp"], stdin=pipe, stdout=pipe) as server:
        client = Client(server)
        client.request("initialize", {"capabilities": {}})
        rounds = [{path: measure(client, path) for path in paths} for _ in range(args.rounds)]
        client.request("shutdown", {})
    longest = 0.0
    for column, action in enumerate(("open", "change")):
        times = {path: statistics.median(r[path][column] for r in rounds) for path in paths}
        slowest = max(times, key=times.__getitem__)
        print(
            f"{action}: {len(paths)} scenarios, median {statistics.median(times.values()):.1f} ms, "
            f"slowest {times[slowest]:.1f} ms ({slowest.relative_to(folder)})"
        )
        longest = max(longest, times[slowest])
    return 0 if longest <= TARGET_MS else 1


if __name__ == "__main__":
    sys.exit(main())
