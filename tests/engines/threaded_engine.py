"""A small Raft with threads, which speaks the engine protocol with the capability `preempt`.

Each input starts a thread, which is a generator. A `yield` is a place at which it can stop, and
the line after it is the statement there. Without arguments the engine is correct, but its state
is half finished at several places. Each argument plants a mistake:

    office    a candidate that has won does not check its term again before it takes office
    deadlock  a proposal during a stopped election leaves two threads waiting for each other
    markup    no mistake: its threads have names that look like markup
    dense     no mistake: every pick has a third of its few places, so that a short search stops
"""

import json
import linecache
import os
import sys
import zlib

MISTAKES = set(sys.argv[1:])
FILE = os.path.basename(__file__)
MARKUP = ' <b>&"**x**"</b> \x1b[31m[[y]] $z' * ("markup" in MISTAKES)


class Raft:
    """The protocol. It has no snapshots, and sends the whole log in each AppendEntries."""

    def __init__(self, call):
        self.name, self.voters, disk = call["node"], call["members"]["voters"], call["disk"]
        self.term, self.vote, self.log = disk["term"], disk["vote"], disk["entries"]
        self.role, self.leader, self.commit = "follower", "", 0
        self.office = 0  # the term that it has won
        self.votes, self.match, self.actions = set(), {}, []
        self.do("timer", timer="election")

    def do(self, what, **values):
        self.actions.append({"do": what, **values})

    def send(self, to, kind, term, **values):
        raw = json.dumps({"term": term, **values})
        self.do("send", to=to, type=kind, term=term, raw=raw, **values)

    def others(self):
        return [name for name in self.voters if name != self.name]

    def leads(self):
        return self.role == "leader" and self.office == self.term

    def enter_term(self, term):
        self.term, self.vote, self.leader = term, "", ""
        self.do("save", term=term, vote="")
        self.do("timer", timer="election")
        yield
        self.role = self.role if self.leads() or self.vote == self.name else "follower"

    def campaign(self):
        self.term, self.vote, self.role, self.leader = self.term + 1, self.name, "candidate", ""
        self.votes, term = set(), self.term
        self.do("save", term=term, vote=self.name)
        self.do("timer", timer="election")
        last = f"{len(self.log)}@{self.log[-1]['term'] if self.log else 0}"
        yield
        for name in self.others():
            self.send(name, "RequestVote", term, last=last)
        yield from self.count_vote(self.name, term)

    def count_vote(self, voter, term):
        campaigns = (term, self.vote, self.role) == (self.term, self.name, "candidate")
        if not campaigns or voter in self.votes:
            return
        self.votes.add(voter)
        if len(self.votes) == len(self.voters) // 2 + 1:
            yield
            self.take_office(term)

    def take_office(self, term):
        if term != self.term and "office" not in MISTAKES:
            return
        self.role, self.leader, self.office, self.match = "leader", self.name, self.term, {}
        self.do("timer", timer="election", stop=True)
        self.append({"kind": "noop"})

    def append(self, entry):
        self.log = [*self.log, {"term": self.term, **entry}]
        self.do("append", index=len(self.log), entries=self.log[-1:])
        self.replicate()

    def replicate(self):
        self.do("timer", timer="heartbeat")
        values = {"prev": "0@0", "commit": self.commit, "entries": self.log}
        for name in self.others():
            self.send(name, "AppendEntries", self.term, **values)
        self.acknowledge(self.name, len(self.log))

    def acknowledge(self, name, index):
        self.match[name] = max(index, self.match.get(name, 0))
        ends = sorted(self.match.get(voter, 0) for voter in self.voters)
        held = ends[(len(ends) - 1) // 2]
        if held > self.commit and self.log[held - 1]["term"] == self.term:
            self.commit = held

    def grant(self, sender, m):
        index, term = map(int, m["last"].split("@"))
        is_current = (term, index) >= (self.log[-1]["term"] if self.log else 0, len(self.log))
        granted = m["term"] == self.term and self.vote in ("", sender) and is_current
        if granted:
            self.vote = sender
            self.do("save", term=self.term, vote=sender)
            self.do("timer", timer="election")
        term = self.term
        yield
        self.send(sender, "RequestVoteReply", term, granted=granted)

    def follow(self, sender, m):
        entries, ok = m["entries"], m["term"] == self.term
        if ok:
            self.role, self.leader = "follower", sender
            self.do("timer", timer="election")
            if entries != self.log[: len(entries)]:
                self.log = entries
                self.do("append", index=1, entries=entries)
            self.commit = max(self.commit, m["commit"])
        term = self.term
        yield
        self.send(sender, "AppendEntriesReply", term, ok=ok, match=len(entries) * ok)

    def receive(self, call):
        m, sender, kind = json.loads(call["raw"]), call["from"], call["type"]
        if m["term"] > self.term:
            yield from self.enter_term(m["term"])
        if kind == "RequestVote":
            yield from self.grant(sender, m)
        elif kind == "AppendEntries":
            yield from self.follow(sender, m)
        elif kind == "RequestVoteReply" and m["granted"]:
            yield from self.count_vote(sender, m["term"])
        elif kind == "AppendEntriesReply" and self.leads() and m["term"] == self.term:
            self.acknowledge(sender, m["match"])

    def timer(self, call):
        if call["timer"] == "election":
            yield from self.campaign()
        elif self.leads():
            self.replicate()


def source(line):
    return linecache.getline(__file__, line).strip()


def stack_of(thread):
    """The function and the line of each call, innermost first."""
    calls = []
    while thread:
        calls.insert(0, (thread.gi_code.co_name, thread.gi_frame.f_lineno))
        thread = thread.gi_yieldfrom
    return [(calls[0][0], calls[0][1] + 1), *calls[1:]]


def places():
    """The function of each line that follows a `yield`."""
    found, function = {}, ""
    for number, line in enumerate(map(str.strip, linecache.getlines(__file__)), 1):
        function = line[4 : line.index("(")] if line.startswith("def ") else function
        if line == "yield":
            found[number + 1] = function
    return found


PLACES = places()


def lines_meant(call):
    if "pick" in call:
        pick = call["pick"]
        keys = {line: f"{pick} {PLACES[line]}".encode() for line in PLACES}
        one_in = 3 if "dense" in MISTAKES else 2 ** (pick % 16)
        return {line for line in PLACES if zlib.crc32(keys[line]) % 65521 % one_in == 0}
    if "function" in call:
        meant = call["function"], call["statement"]
        return {line for line in PLACES if (PLACES[line], source(line)) == meant}
    return {line for line in PLACES if f"{FILE}:{line}" == call["place"]}


class Node:
    """Runs the threads of one Raft."""

    def __init__(self, call):
        self.raft, self.requests, self.armed, self.stopped = Raft(call), 0, {}, []

    def run(self, thread):
        for _ in thread:
            stack = stack_of(thread)
            function, line = stack[0]
            request = next((r for r, lines in self.armed.items() if line in lines), None)
            if request:
                del self.armed[request]
                self.stopped.append(thread)
                self.raft.do(
                    "preempted",
                    request=request,
                    thread=f"thread of {stack[-1][0]}{MARKUP}",
                    place=f"{FILE}:{line}",
                    function=function,
                    statement=source(line),
                    stack=[f"{name} ({FILE}:{at})" for name, at in stack],
                )
                return

    def propose(self, call):
        if "deadlock" in MISTAKES and self.stopped and self.raft.role == "candidate":
            stacks = "thread of propose waits in append\nthread of timer waits in campaign"
            return {"failed": f"2 threads wait for each other\n{stacks}", "deadlock": True}
        if not self.raft.leads():
            return {"refused": "not_leader"}
        self.raft.append({"data": call["data"]})
        return {}

    def answer(self, call):
        raft, more = self.raft, {}
        if call["call"] in ("receive", "timer"):
            self.run(getattr(raft, call["call"])(call))
        elif call["call"] == "propose":
            more = self.propose(call)
        elif call["call"] == "preempt":
            self.requests += 1
            self.armed[self.requests] = lines_meant(call)
            if "place" in call and not self.armed[self.requests]:
                raft.do("no_place", why=f"no thread can stop at {call['place']}")
        elif call["call"] == "proceed":
            threads, self.stopped, self.armed = self.stopped, [], {}
            for thread in threads:
                self.run(thread)
        actions, raft.actions = raft.actions, []
        state = {key: getattr(raft, key) for key in ("role", "term", "vote", "leader", "commit")}
        return {"do": actions, **state, **more}


GREETING = {
    "protocol": 1,
    "processes": "one",
    "name": "threaded",
    "version": "1",
    "reset": True,
    "synchronous_writes": True,
    "can": ["preempt"],
    "cannot": [],
    "messages": {
        "RequestVote": {"last": "entry"},
        "RequestVoteReply": {"granted": "yesno"},
        "AppendEntries": {"prev": "entry", "commit": "number", "entries": "entries"},
        "AppendEntriesReply": {"ok": "yesno", "match": "number"},
    },
}


def main():
    nodes = {}
    for call in map(json.loads, sys.stdin):
        if call["call"] == "start":
            nodes[call["node"]] = Node(call)
        if call["call"] == "hello":
            answer = GREETING
        else:
            answer = nodes[call["node"]].answer(call) if "node" in call else {}
        print(json.dumps(answer), flush=True)


if __name__ == "__main__":
    main()
