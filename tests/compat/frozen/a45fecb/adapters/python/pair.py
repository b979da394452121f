"""Elections and heartbeats as tasks of asyncio, which use wavetank.aio of 0.3.0."""
import asyncio

import wavetank
import wavetank.aio
import wavetank_asyncio
from wavetank import Entry, EntryID


class Server(wavetank.aio.Server):
    def __init__(self, node):
        super().__init__(node)
        self.role, self.term, self.vote, self.leader = "follower", node.disk.term, node.disk.vote, ""
        self.peer, = set(node.nodes) - {node.name}
        self.last = len(node.disk.entries)
        self.loop.expected_errors = (KeyError,)
        self.election = asyncio.create_task(self.elect())

    def timer_name(self, delay):
        return None if delay == 7000 else super().timer_name(delay)

    async def save(self, term, vote):
        self.term, self.vote = term, vote
        self.pending.save(term, vote)
        await self.durable()

    async def elect(self):
        await asyncio.sleep(self.node.election[0] / 1e6)
        self.role = "candidate"
        await self.save(self.term + 1, self.node.name)
        reply = await self.call(self.peer, "RequestVote", self.term, b"vote?", timeout=0.02,
                                last=EntryID())
        if reply is None:
            self.role = "follower"
            return
        wavetank.always("the reply arrives", (reply.sender, reply.raw) == (self.peer, b"yes"))
        self.role, self.leader = "leader", self.node.name
        await self.append(b"", "noop")
        await asyncio.sleep(0.007)
        while True:
            self.send(self.peer, "Hello", self.term, b"hello")
            await asyncio.sleep(self.node.heartbeat / 1e6)

    async def append(self, data, kind):
        if self.role != "leader":
            return "not_leader"
        self.last += 1
        self.pending.append(self.last, [Entry(self.term, data, kind)])

    async def serve(self, request: wavetank.aio.Request):
        self.election.cancel()
        wavetank.always("only a call has an ID", bool(request.call_id) == (request.raw == b"vote?"))
        if request.type == "RequestVote":
            await self.save(self.term + 1, request.sender)
            self.reply(request, "RequestVoteReply", self.term, b"yes", granted=True)
        else:
            self.leader = request.sender

    def propose(self, data):
        return self.run(self.append(data, "command"))

    def report(self, answer):
        answer.state(self.role, self.term, self.vote, self.leader, 0)


assert issubclass(wavetank_asyncio.Loop, asyncio.AbstractEventLoop) and wavetank_asyncio.Loop.settle
MESSAGES = {"RequestVote": {"last": "entry"}, "RequestVoteReply": {"granted": "yesno"}, "Hello": {}}
wavetank.run(wavetank.About("pair", "1", MESSAGES), Server)
