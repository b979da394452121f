"""The language server in Neovim, with the set-up of docs/writing/editors.md."""

import subprocess
from pathlib import Path

import pytest
from harness import check
from installation import PATH, SCENARIO, from_manual

pytestmark = pytest.mark.release


def test_neovim_shows_diagnostics_hints_help_completions_and_sections(t):
    t.write("x.scenario", SCENARIO)  # nothing is installed
    t.write("config/nvim/init.lua", from_manual(t, "lua"))
    homes = {f"XDG_{x.upper()}_HOME": t.path(x) for x in ("config", "data", "state", "cache")}
    done = subprocess.run(
        ["nvim", "--clean", "-l", Path(__file__).with_name("neovim_user.lua")],
        cwd=t.folder, env=t.environment(PATH=PATH, **homes), capture_output=True, text=True,
        check=False,
    )  # fmt: skip
    check(done.returncode == 0 and done.stdout == "finished\n", done.stdout + done.stderr)
