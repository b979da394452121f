"""A small Raft in the usual style of asyncio. It knows nothing of Wavetank.

It has tasks that sleep, remote calls with timeouts, and writes that it awaits. It visits its peers
in an order that no seed fixes, as a library does that iterates over a set.
"""

import asyncio
import random
from time import monotonic


async def is_set_within(event, seconds):
    try:
        await asyncio.wait_for(event.wait(), seconds)
    except TimeoutError:
        return False
    return True


class Raft:
    """`host` has save_vote(), save_entries(), sync(), call_peer() and apply()."""

    def __init__(self, name, voters, term, vote, log, host, election, heartbeat):
        self.name, self.voters, self.term, self.vote = name, voters, term, vote
        self.log = [(0, ""), *log]  # term and command
        self.host, self.election, self.heartbeat = host, election, heartbeat
        self.role, self.leader, self.commit = "follower", "", 0
        self.next, self.match = {}, {}
        self.restart, self.committed = asyncio.Event(), asyncio.Event()
        self.heard_at = monotonic()
        self.tasks = set()

    def start(self):
        self.spawn(self.keep_time())
        self.spawn(self.apply_committed())

    def spawn(self, coroutine):
        task = asyncio.create_task(coroutine)
        self.tasks.add(task)
        task.add_done_callback(self.tasks.discard)

    def peers(self):
        others = [name for name in self.voters if name != self.name]
        return random.SystemRandom().sample(others, len(others))

    def last(self):
        return len(self.log) - 1

    def restart_timer(self):
        self.heard_at = monotonic()
        self.restart.set()

    async def keep_time(self):
        while True:
            self.restart.clear()
            leads = self.role == "leader"
            if await is_set_within(self.restart, self.heartbeat if leads else self.election()):
                continue
            if self.role == "leader":
                self.replicate_to_all()
            elif self.name in self.voters:
                assert monotonic() - self.heard_at < 1e8, "the clock is not the node's"
                self.spawn(self.campaign())

    async def apply_committed(self):
        applied = 0
        while True:
            await self.committed.wait()
            self.committed.clear()
            while applied < self.commit:
                applied += 1
                self.host.apply(applied, self.log[applied][1])

    def enter(self, term, role, vote):
        if self.role == "leader":
            self.restart_timer()
        self.term, self.role, self.vote, self.leader = term, role, vote, ""
        self.host.save_vote(term, vote)

    def see_term(self, term):
        if term > self.term:
            self.enter(term, "follower", "")

    def raise_commit(self, index):
        if index > self.commit:
            self.commit = index
            self.committed.set()

    async def ask(self, peer, request):
        """Returns the reply, if it comes in time and the request's term still lasts."""
        reply = await self.host.call_peer(peer, request, timeout=1.0)
        if reply:
            self.see_term(reply["term"])
        return reply if reply and self.term == request["term"] else None

    async def campaign(self):
        if self.role == "leader":
            return
        self.enter(self.term + 1, "candidate", self.name)
        self.restart_timer()
        term, votes = self.term, {self.name}
        request = {"type": "RequestVote", "term": term, "last": (self.last(), self.log[-1][0])}
        await self.host.sync()

        def count():
            if (self.term, self.role) == (term, "candidate") and 2 * len(votes) > len(self.voters):
                self.lead()

        async def ask_for_vote(peer):
            reply = await self.ask(peer, request)
            if reply and reply["granted"]:
                votes.add(peer)
                count()

        count()
        await asyncio.gather(*map(ask_for_vote, self.peers()))

    def lead(self):
        self.role, self.leader = "leader", self.name
        self.next = dict.fromkeys(self.voters, self.last() + 1)
        self.match = dict.fromkeys(self.voters, 0)
        self.restart_timer()
        self.spawn(self.submit(""))

    async def submit(self, command):
        """Returns a reason at once, or None when the entry is durable here."""
        if self.role != "leader":
            return "not_leader" if self.leader else "no_leader_yet"
        self.log.append((self.term, command))
        term, index = self.term, self.last()
        self.host.save_entries(index, self.log[index:])
        self.replicate_to_all()
        await self.host.sync()
        if (self.term, self.role) == (term, "leader"):
            self.count_match(self.name, index)
        return None

    def replicate_to_all(self):
        for peer in self.peers():
            self.spawn(self.replicate(peer))

    async def replicate(self, peer):
        while self.role == "leader":
            prev, last = self.next[peer] - 1, self.last()
            reply = await self.ask(peer, {
                "type": "AppendEntries", "term": self.term, "prev": (prev, self.log[prev][0]),
                "entries": self.log[prev + 1:], "commit": self.commit})
            if not reply:
                return
            self.next[peer] = reply["match"] + 1
            if reply["ok"]:
                self.count_match(peer, last)
                return

    def count_match(self, name, index):
        self.match[name] = max(self.match[name], index)
        majority = sorted(self.match.values(), reverse=True)[len(self.voters) // 2]
        if self.log[majority][0] == self.term:
            self.raise_commit(majority)

    async def handle(self, sender, request):
        self.see_term(request["term"])
        handler = self.on_request_vote if request["type"] == "RequestVote" else self.on_append
        reply = {"type": request["type"] + "Reply", **handler(sender, request), "term": self.term}
        await self.host.sync()
        return reply

    def on_request_vote(self, sender, request):
        index, term = request["last"]
        is_complete = (term, index) >= (self.log[-1][0], self.last())
        granted = request["term"] == self.term and is_complete and self.vote in ("", sender)
        if granted:
            self.vote = sender
            self.host.save_vote(self.term, sender)
            self.restart_timer()
        return {"granted": granted}

    def on_append(self, sender, request):
        if request["term"] < self.term:
            return {"ok": False, "match": 0}
        self.role, self.leader = "follower", sender
        self.restart_timer()
        prev, term = request["prev"]
        if prev > self.last() or self.log[prev][0] != term:
            return {"ok": False, "match": min(prev - 1, self.last())}
        entries = request["entries"]
        for index, entry in enumerate(entries, prev + 1):
            if index > self.last() or self.log[index][0] != entry[0]:
                self.log[index:] = entries[index - prev - 1:]
                self.host.save_entries(index, self.log[index:])
                break
        self.raise_commit(min(request["commit"], prev + len(entries)))
        return {"ok": True, "match": prev + len(entries)}
