"""Gives diagrams to the real PlantUML and to Mermaid's parser, all in one process."""

import json
import os
import shutil
import subprocess
from pathlib import Path

from build_folder import ROOT

JAR = os.environ.get("WAVETANK_PLANTUML_JAR") or "/usr/share/plantuml/plantuml.jar"
MERMAID = os.path.join(ROOT, "build-mermaid/package/dist/mermaid.esm.min.mjs")


def missing_plantuml():
    """Why it cannot run, or None."""
    return None if os.path.exists(JAR) and shutil.which("java") else "no PlantUML, or no java"


def missing_mermaid():
    if not shutil.which("node"):
        return "no node"
    return None if os.path.exists(MERMAID) else "no Mermaid: tools/test --mermaid fetches it"


def plantuml_errors(paths):
    """`-syntax` answers each diagram with its kind and a description, or with an error."""
    texts = b"".join(Path(path).read_bytes() for path in paths)
    command = ["java", "-Djava.awt.headless=true", "-jar", JAR, "-charset", "UTF-8", "-syntax"]
    lines = subprocess.run(command, input=texts, capture_output=True).stdout.decode().splitlines()
    starts = [i for i, line in enumerate(lines) if line in ("SEQUENCE", "ERROR")]
    assert len(starts) == len(paths), lines[-5:]
    return {
        path: " ".join(lines[i : i + 3])
        for path, i in zip(paths, starts, strict=True)
        if lines[i] == "ERROR"
    }


def read_by_mermaid(paths):
    """For each file, its "texts" or its "error"."""
    command = ["node", os.path.join(ROOT, "tests/mermaid/read.mjs"), MERMAID, *paths]
    done = subprocess.run(command, capture_output=True, encoding="utf-8")
    read = [json.loads(line) for line in done.stdout.splitlines()]
    assert len(read) == len(paths), done.stderr
    return dict(zip(paths, read, strict=True))


def mermaid_errors(paths):
    return {path: x["error"] for path, x in read_by_mermaid(paths).items() if "error" in x}
