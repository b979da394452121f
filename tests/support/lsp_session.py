"""Sends messages to wavetank lsp, and reads its replies."""

import json
import re
import subprocess
from pathlib import Path

from harness import PROGRAM, check

START = {"id": "start", "method": "initialize", "params": {"capabilities": {}}}
END = [{"id": "end", "method": "shutdown"}, {"method": "exit"}]


def frame(message):
    if isinstance(message, bytes):
        return message
    body = json.dumps({"jsonrpc": "2.0", **message}).encode()
    return b"Content-Length: %d\r\n\r\n%s" % (len(body), body)


def session(t, *messages):
    """What the server sends between its answers to `initialize` and `shutdown`."""
    sent = b"".join(map(frame, [START, *messages, *END]))
    done = subprocess.run(
        [PROGRAM, "lsp"], input=sent, cwd=t.folder, env=t.environment(), capture_output=True,
        check=False,
    )  # fmt: skip
    check(done.returncode == 0 and not done.stderr, done)
    replies, rest = [], done.stdout
    while rest:
        header = re.match(rb"Content-Length: (\d+)\r\n\r\n", rest)
        end = header.end() + int(header[1])
        replies.append(json.loads(rest[header.end() : end]))
        rest = rest[end:]
    check(replies[0]["result"]["capabilities"]["inlayHintProvider"], replies[0])
    return replies[1:-1]


def document(t, name="x.scenario", **more):
    return {"textDocument": {"uri": Path(t.path(name)).as_uri(), **more}}


def opened(t, text, name="x.scenario"):
    return {"method": "textDocument/didOpen", "params": document(t, name, text=text, version=1)}


def changed(t, text, name="x.scenario"):
    params = {**document(t, name, version=2), "contentChanges": [{"text": text}]}
    return {"method": "textDocument/didChange", "params": params}


def ask(t, method, line=0, character=0):
    at = {"line": line, "character": character}
    whole = {"start": at, "end": {"line": 9999, "character": 0}}
    params = {**document(t), "position": at, "range": whole}
    return {"id": 1, "method": f"textDocument/{method}", "params": params}


def problems(reply):
    return [
        (d["range"]["start"]["line"], d["range"]["start"]["character"], d["message"].split("\n")[0])
        for d in reply["params"]["diagnostics"]
    ]


def hints(reply):
    found = reply["result"]
    return [(h["position"]["line"], h["position"]["character"], h["label"]) for h in found]
