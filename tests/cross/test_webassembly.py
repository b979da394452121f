"""The playground's WebAssembly writes the same traces as the program. It has another compiler and
32-bit pointers, so this finds most faults that `tools/determinism` does, without another build."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest
from build_folder import BUILD, ROOT
from harness import check_none


def traces(folder):
    return {
        path.relative_to(folder): re.sub(rb',"file_checksum":"\w+"', b"", path.read_bytes())
        for path in folder.rglob("*.trace.jsonl")
    }


@pytest.mark.slow
@pytest.mark.usefixtures("planted_bugs")
def test_the_catalogue_has_the_same_traces(t):
    wasm = BUILD / "tools/wavetank/page/wavetank.wasm"
    if not (wasm.exists() and shutil.which("node")):
        pytest.skip("it needs Node.js, and Wavetank as WebAssembly")
    t.wavetank("run", "--quiet", "--out", t.path("native"), "scenarios", cwd=ROOT).expect(0)
    subprocess.run(
        ["node", "tools/wavetank/page/catalogue.mjs", wasm, "scenarios", t.path("wasm")],
        cwd=ROOT,
        check=True,
    )
    native, web = (traces(Path(t.path(name))) for name in ("native", "wasm"))
    assert len(native) > 200
    check_none(name for name in native.keys() | web.keys() if native.get(name) != web.get(name))


def test_a_page_does_not_reveal_where_it_was_built():
    wasm = BUILD / "tools/wavetank/page/wavetank.wasm"
    if not wasm.exists():
        pytest.skip("it needs Wavetank as WebAssembly")
    check_none(re.findall(rb"(?<=\0)/[ -~]+/\w+\.[ch](?=\0)", wasm.read_bytes()))
