"""Asks `wavetank lsp` what an editor asks, and prints each message that it sends as JSON."""
import json
import subprocess

DOCUMENT = {"uri": "file:///unsaved.scenario"}
TEXT = 'cluster 3\nsection "One"\nelect n1\nexpect n2 leader\n'
server = subprocess.Popen(["wavetank", "lsp"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)


def notify(method, params, **more):
    body = json.dumps({"jsonrpc": "2.0", "method": method, "params": params, **more}).encode()
    server.stdin.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
    server.stdin.flush()


def await_message(key, value):
    while True:
        length = int(server.stdout.readline().split(b":")[1])
        while server.stdout.readline().strip():
            pass
        message = json.loads(server.stdout.read(length))
        if message.get(key) == value:
            return print(json.dumps(message))


def ask(method, params):
    notify(method, params, id=method)
    await_message("id", method)


def at(line, character):
    return {"line": line, "character": character}


ask("initialize", {"capabilities": {}})
notify("initialized", {})
notify("textDocument/didOpen",
       {"textDocument": {**DOCUMENT, "languageId": "wavetank", "version": 1, "text": TEXT}})
await_message("method", "textDocument/publishDiagnostics")
ask("textDocument/inlayHint", {"textDocument": DOCUMENT, "range": {"start": at(0, 0), "end": at(4, 0)}})
ask("textDocument/hover", {"textDocument": DOCUMENT, "position": at(2, 1)})
ask("textDocument/completion", {"textDocument": DOCUMENT, "position": at(2, 6)})
ask("textDocument/documentSymbol", {"textDocument": DOCUMENT})
ask("shutdown", None)
notify("exit", None)
raise SystemExit(server.wait())
