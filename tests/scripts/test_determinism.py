"""The script that compares builds can fail. Compilers, meson, ninja and dpkg are stand-ins."""

import os
import shutil
import subprocess

import pytest
from harness import ROOT

COMPILERS = ("gcc", "clang")
WORKING = """#!/bin/sh
while [ "$1" != -o ]; do shift; done
printf '#!/bin/sh\\nexit 0\\n' >"$2"; chmod +x "$2"
"""
PLAYED = {
    "meson": '#!/bin/sh\nif [ "$1" = setup ]; then mkdir -p "$2"; touch "$2/build.ninja"; fi\n'
             'echo "$*" >>meson.calls\n',
    # Builds a program that leaves one trace, which in the folder $DIFFERS is another one.
    "ninja": """#!/bin/sh
text=same
[ "$(basename "$2")" != "$DIFFERS" ] || text=other
cat >"$2/wavetank" <<END
#!/bin/sh
while [ "\\$1" != --out ]; do shift; done
mkdir -p "\\$2/json"; echo $text >"\\$2/json/a.trace.jsonl"
[ "$2" != "build-determinism/$FAILS" ]
END
chmod +x "$2/wavetank"
""",
    "node": '#!/bin/sh\nmkdir -p "$4/json"; echo same >"$4/json/a.trace.jsonl"\n',
    "dpkg": "#!/bin/sh\necho amd64\n",
    "dpkg-query": "#!/bin/sh\nprintf 'installed i386\\ninstalled amd64\\n'\n",
    "apt-get": "#!/bin/sh\necho apt-get was called; exit 1\n",
    "sleep": "#!/bin/sh\n",
    "id": "#!/bin/sh\necho 0\n",  # root: nobody asks sudo, which would find the real ones
}


class Stage:
    """A copy of the scripts with the played commands first in PATH."""

    def __init__(self, folder, working):
        self.folder = folder
        self.bin = os.path.join(folder, "bin")
        shutil.copytree(os.path.join(ROOT, "tools"), os.path.join(folder, "tools"),
                        ignore=lambda _, names: [n for n in names
                                                 if n not in ("determinism", "common.sh")])
        os.mkdir(self.bin)
        for name, text in PLAYED.items():
            self.play(name, text)
        for name in COMPILERS:
            self.play(name, WORKING if name in working else "#!/bin/sh\nexit 1\n")

    def play(self, name, text):
        path = os.path.join(self.bin, name)
        with open(path, "w", encoding="utf-8") as out:
            out.write(text)
        os.chmod(path, 0o755)

    def run(self, *args, **env):
        env = {**os.environ, "DIFFERS": "", "FAILS": "", **env,
               "PATH": self.bin + ":" + os.environ["PATH"]}
        done = subprocess.run([os.path.join(self.folder, "tools/determinism"), *args], env=env,
                              capture_output=True, text=True, check=False)
        return done.returncode, done.stdout + done.stderr


def expect(code, out, wanted, *lines):
    assert code == wanted, f"exit code {code}, not {wanted}:\n{out}"
    for line in lines:
        assert line in out, f"no {line!r} in:\n{out}"


@pytest.mark.slow
def test_the_one_that_differs_is_named(t):
    code, out = Stage(t.folder, ("gcc", "clang")).run("--quick", DIFFERS="gcc-O3")
    expect(code, out, 1, "DIFFERS   gcc-O3 ", "a.trace.jsonl differ",
           "2 builds give the same traces, 1 do not")


@pytest.mark.slow
def test_a_run_that_fails_is_named(t):
    code, out = Stage(t.folder, ("gcc", "clang")).run("--quick", FAILS="gcc-O3")
    expect(code, out, 1, "FAILED    gcc-O3", "the catalogue does not pass",
           "2 builds give the same traces, 1 do not")
