"""The script that compares builds finds the one that differs, says what it
left out, and asks only for packages that are missing: with compilers, meson, ninja and dpkg
that are played, so that it takes no time."""
import os
import shutil
import subprocess

import pytest
from harness import ROOT

COMPILERS = ("gcc", "clang", "i686-linux-gnu-gcc", "aarch64-linux-gnu-gcc", "s390x-linux-gnu-gcc")
WORKING = """#!/bin/sh
while [ "$1" != -o ]; do
    case "$1" in -m32) exit 1 ;; esac
    shift
done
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


def test_the_one_that_differs_is_named(t):
    code, out = Stage(t.folder, ("gcc", "clang")).run("--quick", DIFFERS="gcc-O3")
    expect(code, out, 1, "DIFFERS   gcc-O3 ", "a.trace.jsonl differ",
           "2 builds give the same traces, 1 do not")


def test_a_run_that_fails_is_named(t):
    code, out = Stage(t.folder, ("gcc", "clang")).run("--quick", FAILS="gcc-O3")
    expect(code, out, 1, "FAILED    gcc-O3", "the catalogue does not pass",
           "2 builds give the same traces, 1 do not")


@pytest.mark.slow
def test_what_is_not_there_is_left_out(t):
    code, out = Stage(t.folder, ("gcc",)).run()
    expect(code, out, 0, "left out, not installed: clang\n",
           "left out, not installed: WebAssembly (", "left out, not installed: i686 (",
           "left out, not installed: m32 (", "left out, not installed: arm64 (",
           "left out, not installed: s390x (", "4 builds give the same traces, 0 do not")


@pytest.mark.slow
def test_a_compiler_without_sanitizers_is_used_without(t):
    stage = Stage(t.folder, ("gcc",))
    stage.play("clang", WORKING.replace("-m32)", "-fsanitize*)"))
    code, out = stage.run()
    expect(code, out, 0, "the same  clang-O3 ", "left out, not installed: clang's sanitizers")


@pytest.mark.slow
def test_equal_builds_pass_and_a_second_run_takes_the_folders_that_are_there(t):
    stage = Stage(t.folder, ("gcc", "clang"))
    code, out = stage.run("--quick")
    expect(code, out, 0, "first     gcc-O0", "the same  gcc-O3",
           "the same  webassembly", "3 builds give the same traces, 0 do not")
    assert "left out" not in out and "apt-get" not in out, out
    expect(*stage.run("--quick"), 0, "3 builds give the same traces")
    with open(os.path.join(t.folder, "meson.calls"), encoding="utf-8") as calls:
        calls = calls.read().splitlines()
    assert [c.split()[0] for c in calls] == ["setup"] * 3 + ["configure"] * 3, calls
    assert calls[0] == "setup build-determinism/gcc-O0 --buildtype=debug", calls
    script = "source tools/common.sh; mkdir x; touch x/build.ninja; configure x --cross-file f -Da=b"
    subprocess.run(["bash", "-c", script], cwd=t.folder, check=True,
                   env={**os.environ, "PATH": stage.bin + ":" + os.environ["PATH"]})
    with open(os.path.join(t.folder, "meson.calls"), encoding="utf-8") as calls:
        assert calls.read().splitlines()[-1] == "configure x -Da=b"


@pytest.mark.parametrize(("variable", "name"), [("WAVETANK_RELEASE_BUILD", "gcc-O3"),
                                                ("WAVETANK_DEBUG_BUILD", "gcc-O0")])
def test_a_build_that_exists_is_compared_instead_of_a_new_one(t, variable, name):
    stage = Stage(t.folder, ("gcc",))
    t.write("mine/ninja.log", "")
    subprocess.run([t.path("bin/ninja"), "-C", "mine"], cwd=t.folder, env={"DIFFERS": "mine"},
                   check=True)
    code, out = stage.run("--quick", **{variable: "mine"})
    expect(code, out, 1, "DIFFERS   gcc-O3")
    assert name not in t.read("meson.calls")


def test_apt_is_locked_while_it_runs(t):
    stage = Stage(t.folder, ("gcc",))
    stage.play("dpkg-query", "#!/bin/sh\n")  # nothing is installed
    stage.play("apt-get", '#!/bin/sh\nflock --nonblock "$0" echo free >>lock || echo held >>lock\n')
    stage.run("--quick")
    assert set(t.lines("lock")) == {"held"}


@pytest.mark.slow
def test_what_can_be_had_is_installed(t):
    stage = Stage(t.folder, ("gcc", "clang"))
    stage.play("dpkg-query", "#!/bin/sh\n")  # nothing is installed
    stage.play("apt-get", """#!/bin/sh
case "$*" in *s390x*) echo 'E: you have held broken packages'; exit 100 ;; esac
echo "$*" >>apt-get.calls
""")
    code, out = stage.run("--install")
    expect(code, out, 0, "held broken packages", "could not install gcc-s390x-linux-gnu",
           "left out, not installed: s390x (")
    with open(os.path.join(t.folder, "apt-get.calls"), encoding="utf-8") as calls:
        calls = calls.read()
    for package in ("clang", "qemu-user", "libjansson-dev:i386", "gcc-aarch64-linux-gnu"):
        assert package in calls, f"{package} was not installed:\n{calls}"


def test_a_warning_fails_the_build_for_i686(t):
    stage = Stage(t.folder, ("gcc", "i686-linux-gnu-gcc"))
    t.write("lib/i386-linux-gnu/libjansson.a", "")
    t.write("tools/determinism", t.read("tools/determinism").replace("=/usr/lib/", "=lib/"))
    stage.run()
    (call,) = (line for line in t.lines("meson.calls") if "i686.ini" in line)
    assert "-Dwerror=true" in call
