"""The script that counts instructions can fail. Valgrind is a stand-in."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from harness import ROOT

PLAYED = {
    "meson": '#!/bin/sh\nmkdir -p "$2"\n',
    "ninja": "#!/bin/sh\n",
    "cc": "#!/bin/sh\n",
    "dpkg": "#!/bin/sh\necho amd64\n",
    "dpkg-query": "#!/bin/sh\necho installed amd64\n",
    "readelf": "#!/bin/sh\necho '  [ 0]  GCC: (Debian 12.2.0-14) 12.2.0'\n",
    # The case has number 8 and costs 5000 and, each time, what the file says; who waits for it
    # has number 7.  Each of the two processes of a whole command saves its cost twice.
    "valgrind": """#!/bin/sh
for word; do
    case $word in --callgrind-out-file=*) file=${word#*=} ;; esac
    scale=$word
done
folder=$(dirname "$file")
case $file in *.%p.callgrind)
    for pid in 7 8 7 8; do echo "summary: $(cat whole)" >>"${file%.%p.*}.$pid.callgrind"; done
    exit
esac
case $scale in 1..*) n=${scale#1..} ;; *) n=$((100000 / scale)) ;; esac
touch "$folder/7" "$folder/8"
echo "==8== Collected : $((5000 + n * $(cat cost)))" >&2
echo "==7== Collected : 128393" >&2
echo "{\\"commands\\":$n,\\"runs\\":$n,\\"events\\":$n,\\"virtual_s\\":$n.000000}"
""",
}


class Stage:
    """A copy of the script with the played commands first in PATH."""

    def __init__(self, folder):
        self.folder = folder
        for name in ("bench", "tools", "bin", "build-release", "sim/engines/new/c"):
            os.makedirs(os.path.join(folder, name))
        self.write("build-release/wavetank", "#!/bin/sh\n")
        self.write("whole", "1000000000")
        for name in ("tools/instructions", "tools/common.sh", "sim/engines/new/c/raft.c"):
            shutil.copy(os.path.join(ROOT, name), os.path.join(folder, name))
        for name, text in PLAYED.items():
            self.write("bin/" + name, text)

    def write(self, name, text):
        path = os.path.join(self.folder, name)
        with open(path, "w", encoding="utf-8") as out:
            out.write(text)
        os.chmod(path, 0o755)

    def expect(self, cost, args, wanted, *lines):
        self.write("cost", str(cost))
        env = {**os.environ, "PATH": os.path.join(self.folder, "bin") + ":" + os.environ["PATH"]}
        done = subprocess.run([os.path.join(self.folder, "tools/instructions"), *args], env=env,
                              capture_output=True, text=True, check=False)
        out = done.stdout + done.stderr
        assert done.returncode == wanted, f"exit code {done.returncode}, not {wanted}:\n{out}"
        for line in lines:
            assert line in " ".join(out.split()), f"no {line!r} in:\n{out}"


@pytest.fixture
def stage(t):
    return Stage(t.folder)


@pytest.mark.slow
@pytest.mark.long
def test_more_than_two_per_cent_fail(stage):
    stage.expect(1000, ["--bless"], 0, "a command - 1000 new")
    stage.expect(1020, [], 0, "a heartbeat round 100 102 +2.0 %", "passed")
    stage.expect(1021, [], 1, "a command 1000 1021 +2.1 %", "plug-in event 1000 1021", "failed")
    stage.expect(1021, ["--bless"], 0)
    stage.expect(1021, [], 0, "+0.0 %", "passed")


@pytest.mark.slow
def test_a_whole_command_counts_with_all_its_processes(stage):
    rows = "200 seeds on the template", "a comparison with a shared bug", "summary of a long trace"
    stage.expect(1000, ["--bless"], 0, *(f"{row} - 4000000000 new" for row in rows))
    stage.write("whole", "1030000000")
    stage.expect(1000, [], 1, *(f"{row} 4000000000 4120000000 +3.0 %" for row in rows))


def test_each_row_has_a_figure_to_compare_with():
    script, figures = (Path(ROOT, name).read_text("utf-8")
                       for name in ("tools/instructions", "bench/instructions.txt"))
    names = re.findall(r'(?m)^add_row "(.+?)"', script)
    assert len(names) == 3 and all(re.search(rf"(?m)^ *\d+  {name}$", figures) for name in names)
