"""Builds the engines that the tests of mixed clusters need, each in a folder of its own."""

import json
import re
import shutil
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
UPGRADES = ROOT / "tests/upgrades"
ENGINES = ROOT / "sim/engines"
ETCD = "go.etcd.io/raft/v3"
BUILDER = ("go", "run", "wavetank/goroutines/builder")


def run(folder, *command):
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    assert done.returncode == 0, f"{command}\n{done.stdout}{done.stderr}"
    return done.stdout


def copy(source, work, name):
    """The copy finds the bindings by the same relative path as its source."""
    folder = Path(work, name, source)
    shutil.copytree(ENGINES / source, folder, ignore=shutil.ignore_patterns("found"))
    Path(work, name, "sdk").symlink_to(ENGINES / "sdk")
    return folder


def template(work, name, edits=()):
    """`name` is a language, or a patch of pairs/, whose name begins with its language."""
    language = name.split("_")[0]
    folder = copy(f"new/{language}", work, name)
    if (UPGRADES / f"pairs/{name}.patch").exists():
        run(folder, "patch", "-p1", "-i", UPGRADES / f"pairs/{name}.patch")
    for file, before, after in edits:
        text = (folder / file).read_text("utf-8")
        assert before in text, before
        (folder / file).write_text(text.replace(before, after), "utf-8")
    if language == "c":
        run(
            folder,
            "cc",
            "-g",
            "-std=c23",
            "-D_GNU_SOURCE",
            f"-I{ROOT}",
            "-shared",
            "-fPIC",
            "-o",
            "engine.so",
            "my_raft.c",
            "raft.c",
        )
        return str(folder / "engine.so")
    run(
        folder,
        *(("go", "build", "-buildvcs=false") if language == "go" else BUILDER),
        "-o",
        folder / "engine",
    )
    return str(folder / "engine")


def hashicorp_1_6_0(work):
    folder = copy("hashicorp", work, "hashicorp-1.6.0")
    run(folder, "patch", "-p1", "-i", UPGRADES / "older/hashicorp_1_6_0.patch")
    run(folder, "go", "mod", "tidy")
    run(folder, *BUILDER, "-o", folder / "engine")
    return str(folder / "engine")


def copy_package(source, target):
    """Two packages cannot register the same protocol buffers, and v3.6.0 does not need to."""
    target.mkdir(exist_ok=True)
    for file in source.glob("*.go"):
        text = file.read_text("utf-8")
        if ETCD + "@v3.6.0" in str(source):
            text = re.sub(rf'(?m)(^\t|^import )"{ETCD}/raftpb"', rf'\1raftpb "{ETCD}/raftpb"', text)
            text = text.replace(f'"{ETCD}/raftpb"', f'"{ETCD}/oldpb"')
            text = re.sub(r"proto\.Register\w+\(.*\)", "", text)
        if not file.name.endswith("_test.go"):
            (target / file.name).write_text(text, "utf-8")


def etcd_3_6_0(work):
    folder = copy("etcd", work, "etcd-3.6.0")
    old, new = (
        Path(json.loads(run(folder, "go", "mod", "download", "-json", f"{ETCD}@{v}"))["Dir"])
        for v in ("v3.6.0", "v3.7.0")
    )
    shim = folder.parent / "shim"
    shim.mkdir()
    facade = (UPGRADES / "older/etcd_3_6_0.go").read_text("utf-8")
    (shim / "shim.go").write_text(facade.removeprefix("//go:build never_compiled\n"), "utf-8")
    (shim / "go.mod").write_text((old / "go.mod").read_text("utf-8"), "utf-8")
    run(shim, "go", "mod", "edit", "-go=1.26", "-toolchain=none")
    for source, name in (
        (old, "old"),
        (old / "raftpb", "oldpb"),
        (new / "raftpb", "raftpb"),
        *((old / name, name) for name in ("tracker", "quorum", "confchange")),
    ):
        copy_package(source, shim / name)
    run(folder, "go", "mod", "edit", f"-require={ETCD}@v3.6.0", f"-replace={ETCD}=../shim")
    run(folder, "go", "build", "-mod=mod", "-buildvcs=false", "-o", "engine")
    return str(folder / "engine")
