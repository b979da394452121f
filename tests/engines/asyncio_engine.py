"""The adapter of asyncio_raft.py. With the argument `hasty`, the library awaits no write."""

import asyncio
import importlib
import json
import random
import sys
import zlib
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "sim/engines/sdk/python"))

import wavetank
import wavetank.aio

wavetank.use_virtual_clock()
library = importlib.import_module("asyncio_raft")

MESSAGES = {
    "RequestVote": {"last": "entry"},
    "RequestVoteReply": {"granted": "yesno"},
    "AppendEntries": {"prev": "entry", "commit": "number", "entries": "entries"},
    "AppendEntriesReply": {"ok": "yesno", "match": "number"},
}


def entries_of(log):
    return [wavetank.Entry(term, text.encode(), "command" if text else "noop")
            for term, text in log]


def values_of(message):
    convert = {"entry": lambda pair: wavetank.EntryID(*pair), "entries": entries_of}
    kinds = MESSAGES[message["type"]]
    return {name: convert.get(kinds[name], lambda x: x)(message[name]) for name in kinds}


class Server(wavetank.aio.Server):
    def __init__(self, node):
        super().__init__(node)
        dice, disk = random.Random(node.seed), node.disk
        self.hash = 0
        self.raft = library.Raft(
            node.name, node.members.voters, disk.term, disk.vote,
            [(entry.term, entry.data.decode()) for entry in disk.entries], self,
            lambda: dice.randint(*node.election) / 1e6, node.heartbeat / 1e6)
        self.raft.start()

    async def serve(self, request):
        reply = await self.raft.handle(request.sender, json.loads(request.raw))
        raw = json.dumps(reply).encode()
        self.reply(request, reply["type"], reply["term"], raw, **values_of(reply))

    def propose(self, data):
        return self.run(self.raft.submit(data.decode()))

    def campaign(self):
        asyncio.create_task(self.raft.campaign())

    def report(self, answer):
        raft = self.raft
        answer.state(raft.role, raft.term, raft.vote, raft.leader, raft.commit)
        if raft.role == "leader":
            answer.match({name: index for name, index in raft.match.items() if name != raft.name})

    # What the library calls.

    def save_vote(self, term, vote):
        self.pending.save(term, vote)

    def save_entries(self, index, log):
        self.pending.append(index, entries_of(log))

    async def sync(self):
        if "hasty" not in sys.argv:
            await self.durable()

    async def call_peer(self, peer, request, timeout):
        raw = json.dumps(request).encode()
        reply = await self.call(peer, request["type"], request["term"], raw, timeout,
                                **values_of(request))
        wavetank.sometimes("a call times out", reply is None)
        return reply and json.loads(reply.raw)

    def apply(self, index, command):
        self.hash = zlib.crc32(command.encode(), self.hash)
        self.pending.applied(index, command.encode(), str(self.hash))


about = wavetank.About("asyncio_raft", "1", MESSAGES, reset=True, can=("applied", "match"),
                       sometimes=("a call times out",))
wavetank.run(about, Server)
