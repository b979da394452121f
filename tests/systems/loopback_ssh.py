"""An SSH server on a free loopback port, for tests of recipes that use remote machines.

    loopback_ssh.py FOLDER

Commands run in FOLDER. Once the server listens, FOLDER/config has the settings for `ssh -F`.
OpenSSH's server is not used, because installing it opens a port on every interface.
"""

import asyncio
import os
import sys
from pathlib import Path

import asyncssh


async def forward(source, target):
    while data := await source.read(65536):
        target.write(data)
        await target.drain()


async def feed(session, child):
    await forward(session.stdin, child.stdin)
    child.stdin.close()


async def run_command(session):
    pipe = asyncio.subprocess.PIPE
    child = await asyncio.create_subprocess_shell(
        session.command, stdin=pipe, stdout=pipe, stderr=pipe
    )
    feeding = asyncio.create_task(feed(session, child))
    await asyncio.gather(
        forward(child.stdout, session.stdout), forward(child.stderr, session.stderr)
    )
    session.exit(await child.wait())
    feeding.cancel()


async def serve(folder):
    os.umask(0o077)
    os.chdir(folder)
    os.environ.update(HOME=folder, SHELL="/bin/sh")
    key = asyncssh.generate_private_key("ssh-ed25519")
    key.write_private_key("key")
    key.write_public_key("key.pub")
    server = await asyncssh.listen(
        "127.0.0.1",
        0,
        server_host_keys=[key],
        authorized_client_keys="key.pub",
        process_factory=run_command,
        encoding=None,
        gss_host=None,
    )
    Path("known_hosts").write_bytes(b"* " + key.export_public_key())
    Path("config").write_text(
        f"Host 127.0.0.1\nPort {server.sockets[0].getsockname()[1]}\n"
        f"IdentityFile {folder}/key\nIdentitiesOnly yes\nIdentityAgent none\nBatchMode yes\n"
        f"UserKnownHostsFile {folder}/known_hosts\n",
        encoding="utf-8",
    )
    await server.wait_closed()


asyncio.run(serve(sys.argv[1]))
