"""template.py OUT.c - the page without its data, as C: everything of it that is the same in each
page.  What the policy allows it names by hash, so the page is put together here."""
import base64
import hashlib
import json
import os
import re
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
MODULES = ("traffic", "ring", "menu", "actions", "downloads", "commands", "measures", "course",
           "selection", "panels", "drafts", "changes", "links")


def read(name):
    with open(os.path.join(HERE, name), encoding="utf-8") as f:
        text = f.read()
    # Indentation and comment lines would be a fifth of the script. No literal spans lines.
    return re.sub(r"^ *(//.*\n)?", "", text, flags=re.M) if name.endswith("js") else text


def module(name):
    """An ES module as part of one script: its exports become global, the rest stays private."""
    text = read(name)
    names = ", ".join(re.findall(r"^export (?:async )?\w+ (\w+)", text, re.M))
    body = re.sub(r"^export |^import .*\n|^ */\*\*(?s:.*?)\*/\n", "", text, flags=re.M)
    return f"const {{ {names} }} = (() => {{\n{body}return {{ {names} }};\n}})();\n"


def hash_of(text):
    return base64.b64encode(hashlib.sha256(text.encode()).digest()).decode()


def literal(text):
    """One string of C, a line of it for each line of the text."""
    lines = text.encode().splitlines(keepends=True)
    return "\n".join('    "' + "".join(escape(b) for b in line) + '"' for line in lines) or '    ""'


def escape(byte):
    return chr(byte) if 32 <= byte < 127 and byte not in b'"\\?' else f"\\{byte:03o}"


def main():
    worker = read("wasm.js") + read("worker.js")
    script = (f"'use strict';\nconst WORKER = {json.dumps(worker)};\n"
              f"const WELCOME = {json.dumps(read('welcome.scenario'))};\n"
              + "".join(module(f"{name}.mjs") for name in MODULES)
              + read("editor.js") + read("explorer.js") + read("page.js"))
    assert "</script" not in script and "<!--" not in script
    style = read("page.css")
    page = read("page.html")
    for name, value in {"SCRIPT_HASH": hash_of(script), "STYLE_HASH": hash_of(style),
                        "STYLE": style, "SCRIPT": script}.items():
        page = page.replace(f"@{name}@", value)
    before, rest = page.split("@DATA@")
    between, behind = rest.split("@WASM@")
    with open(sys.argv[1], "w", encoding="ascii") as out:
        out.write('/* Written by tools/wavetank/page/template.py. */\n#include "tools/wavetank/page/page.h"\n')
        for name, text in (("before", before), ("between", between), ("behind", behind)):
            out.write(f"const char page_{name}[] =\n{literal(text)};\n")


main()
