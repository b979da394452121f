"""Transcripts of wavetank lsp."""

import json
import os
import re
import subprocess
from pathlib import Path

from harness import PROGRAM, check, main, test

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
    return [(h["position"]["line"], h["position"]["character"], h["label"])
            for h in reply["result"]]


@test
def effects_and_failures_have_utf16_positions(t):
    text = 'cluster 3\r\nelect n1 # é😀\r\nlet old = leader\r\nexpect old term 2\r\n'
    found, shown, mistake = session(
        t, opened(t, text), ask(t, "inlayHint"), changed(t, 'cluster 3\npropose n1 "😀" oops\n')
    )
    check(problems(found) == [(3, 0, "expected n1 term 2, found n1 term 1")], found)
    wanted = [(1, 14, "n1 leader T1 last 1@1 commit 1"), (2, 16, "old = n1")]
    check(hints(shown) == [*wanted, (3, 17, "FAILED: found n1 term 1")], shown)
    check([p[:2] for p in problems(mistake)] == [(1, 16)], mistake)
    check(not os.listdir(t.folder), "a file was written")


@test
def half_typed_lines_keep_the_earlier_hints(t):
    line = 'propose n1 "add 1" as w'
    messages = [opened(t, "")]
    for end in range(1, len(line) + 1):
        messages += [changed(t, "cluster 3\nelect n1\n" + line[:end]), ask(t, "inlayHint")]
    replies = session(t, *messages)[1:]
    check(all(hints(reply)[0][0] == 1 for reply in replies[1::2]), replies)
    check(problems(replies[0]) and not problems(replies[-2]), replies)


@test
def words_names_and_features_are_completed_and_explained(t):
    text = 'cluster a b\nsection "S"\ntests \nlet old = a\nread a "get" as w\nexpect \nhea\n'
    places = {(2, 6): "leader_election.", (5, 7): "old w b commit", (6, 3): "heal heartbeat"}
    asked = [ask(t, "completion", *place) for place in places]
    replies = session(t, opened(t, text), *asked, ask(t, "hover", 3, 1), ask(t, "documentSymbol"))
    for reply, wanted in zip(replies[1:4], places.values(), strict=True):
        labels = [re.sub(r"\..*", ".", item["label"]) for item in reply["result"]]
        check(set(wanted.split()) <= set(labels), labels)
    check(replies[4]["result"]["contents"]["value"].startswith("let - "), replies[4])
    check([s["name"] for s in replies[5]["result"]] == ["S"], replies[5])


@test
def includes_come_from_the_editor_or_the_disk(t):
    t.write("my parts.inc", "define go\n  elect n2\nend\n")
    os.mkfifo(t.path("pipe"))
    replies = session(
        t,
        opened(t, 'cluster 3\ninclude "my parts.inc"\ngo\n'),
        ask(t, "inlayHint"),
        opened(t, "define go\n  elect n7\nend\n", "my parts.inc"),
        changed(t, 'cluster 3\ninclude "pipe"\n'),
    )
    check(hints(replies[1]) == [(2, 2, "n2 leader T1 last 1@1 commit 1")], replies[1])
    (place,) = problems(replies[2])
    check(place[0] == 1 and "my parts.inc:2:9: " in place[2] and not problems(replies[3]), replies)
    check("cannot be included" in problems(replies[4])[0][2], replies[4])


@test
def an_endless_scenario_stops_at_the_budget(t):
    text = "cluster 3\nelect n1\nadvance 1000h\n"
    found, shown = session(t, opened(t, text), ask(t, "inlayHint"))
    check("budget of 100000 events" in problems(found)[0][2], found)
    check(hints(shown)[1][2].endswith("STOPPED here"), shown)


@test
def no_program_is_started(t):
    t.write("engine.sh", "#!/bin/sh\ntouch started\n")
    os.chmod(t.path("engine.sh"), 0o755)
    (found,) = session(t, opened(t, "engine ./engine.sh\ncluster 3\nelect n1\n"))
    check("there is no engine" in problems(found)[0][2] and not t.exists("started"), found)


@test
def malformed_messages_get_errors_and_the_session_goes_on(t):
    replies = session(
        t,
        b"Content-Length: 3\r\n\r\n{x}",
        b"Content-Length: -1\r\n\r\n{}",
        b"Content-Length: 2\r\n\r\n[]",
        {"id": 1, "method": "unknown"},
        {"id": 2, "method": "textDocument/hover", "params": 7},
        {"method": "textDocument/didOpen", "params": []},
        opened(t, "cluster 3 # \ud800\n"),
    )
    codes = [reply["error"]["code"] for reply in replies[:-1]]
    check(codes == [-32700, -32700, -32600, -32601, -32602], replies)
    check(not problems(replies[-1]), replies[-1])
    t.wavetank("lsp").expect(1)


main()
