"""A temporary folder in which the program runs as it does for a reader of the manual."""

import os
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class Missing(Exception):
    """An image needs an optional program that this machine does not have."""


def require(name: str, *first_in: Path) -> str:
    """The path of an optional program."""
    path = shutil.which(name, path=os.pathsep.join([*map(str, first_in), os.environ["PATH"]]))
    if not path:
        raise Missing(f"{name} is not installed")
    return path


@dataclass
class Workshop:
    program: Path
    folder: Path

    def environment(self) -> dict[str, str]:
        """The user's own settings, such as NO_COLOR or an editor's, must not change an image."""
        return {
            "PATH": f"{self.program.parent}{os.pathsep}{os.environ['PATH']}",
            "HOME": str(self.folder),
            "LC_ALL": "C.UTF-8",
            "SHELL": "/bin/sh",
        }

    def wavetank(self, *arguments: str, exit_code: int = 0) -> None:
        done = subprocess.run(
            [self.program, *arguments],
            cwd=self.folder,
            env=self.environment(),
            capture_output=True,
            text=True,
            check=False,
        )
        if done.returncode != exit_code:
            raise RuntimeError(f"{done.args} exited with {done.returncode}:\n{done.stderr}")

    def write(self, name: str, text: str) -> None:
        (self.folder / name).write_text(text, "utf-8")

    def read(self, name: str) -> str:
        return (self.folder / name).read_text("utf-8")
