"""The engine "teller" (see check.sh), which uses the binding of 0.5.0."""
import wavetank
from wavetank import About, Entry, EntryID, Snapshot


class Teller(wavetank.Server):
    def __init__(self, node):
        disk, kept = node.disk, node.disk.snapshot
        self.name, self.term, self.vote, self.leads = node.name, disk.term, disk.vote, False
        self.commit = kept.last.index if kept else 0
        self.last = self.commit + len(disk.entries)
        self.todo, self.waiting = [lambda a: a.start_timer("election")], []
        assert not kept or kept.extra == b"forced"

    @staticmethod
    def force_config(node, members):
        if len(members.voters) > 1:
            return "it takes one voter"
        log = node.disk.entries
        return Snapshot(EntryID(len(log), log[-1].term if log else 0), b"", members, b"forced")

    def append(self, data, kind):
        self.last += 1
        self.todo.append(lambda a: a.append(self.last, [Entry(self.term, data, kind)]))

    def receive(self, message):
        return "it is alone"

    def timer(self, name):
        self.term, self.vote, self.leads = self.term + 1, self.name, True
        self.todo.append(lambda a: a.save(self.term, self.vote))
        self.append(b"", "noop")

    def propose(self, data):
        raise AssertionError("propose_with_ticket takes its place")

    def propose_with_ticket(self, ticket, data):
        if data.endswith(b"3"):
            return "log_full"
        self.append(data, "command")
        self.waiting.append({b"1": lambda a: a.done(ticket, index=self.last),
                             b"2": lambda a: a.done(ticket),
                             b"4": lambda a: a.refuse(ticket, "timeout"),
                             b"5": lambda a: a.done(ticket, 1)}[data[-1:]])

    def written(self, last):
        self.commit, self.todo, self.waiting = last.index, self.waiting, []

    def answer(self, answer):
        for action in self.todo:
            action(answer)
        self.todo = []
        answer.state("leader" if self.leads else "follower", self.term, self.vote,
                     self.name if self.leads else None, self.commit)


wavetank.run(About(name="teller", version="1", messages={"Hello": {}}, can=("answers",)), Teller)
