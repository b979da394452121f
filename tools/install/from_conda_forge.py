"""from_conda_forge.py FOLDER PACKAGE… installs packages, such as gcc=16, into the folder.

It runs on the system's Python, which is older than the one that Wavetank needs.
"""

import asyncio
import os
import sys

from rattler import VirtualPackage, install, solve  # type: ignore[import-not-found]


async def main(folder: str, *packages: str) -> None:
    records = await solve(["conda-forge"], packages, virtual_packages=VirtualPackage.detect())
    await install(records, folder, show_progress=False)


asyncio.run(main(*sys.argv[1:]))
os._exit(0)  # Rattler's threads can crash an interpreter that shuts down
