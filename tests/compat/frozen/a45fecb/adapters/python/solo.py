"""The engine "solo" (see ../check.sh), which uses the binding of 0.3.0."""
import logging
import os
import time

import wavetank
from wavetank import About, Answer, Disk, Entry, EntryID, Members, Message, Node, Snapshot

VOTE, ENTRY, SNAPSHOT = b"\xff\0vote", b"\xff\0entry", b"\xff\0snapshot"


class Solo(wavetank.Server):
    def __init__(self, node):
        disk = node.disk
        self.node, self.term, self.vote, self.leads = node, disk.term, disk.vote, False
        self.commit = disk.snapshot.last.index if disk.snapshot else 0
        self.log = dict(enumerate(disk.entries, self.commit + 1))
        self.last = self.commit + len(self.log)
        self.todo = [lambda answer: answer.start_timer("election")]
        wavetank.always("the vote has its bytes", disk.extra == (VOTE if disk.term else b""))
        wavetank.always("entries have their bytes", all(e.extra == ENTRY for e in disk.entries))
        wavetank.always("both know of logging", node.log == wavetank.is_logging())
        if disk.snapshot:
            wavetank.always("the snapshot has its bytes", disk.snapshot.extra == SNAPSHOT)
            index, data = disk.snapshot.last.index, disk.snapshot.data
            self.todo.append(lambda answer: answer.restored(index, data=data, digest=str(index)))

    def append(self, data, kind):
        self.last += 1
        entry = self.log[self.last] = Entry(self.term, data, kind, extra=ENTRY)
        self.todo.append(lambda answer: answer.append(self.last, [entry]))

    def receive(self, message):
        return "it is alone"

    def timer(self, name):
        self.term, self.vote, self.leads = self.term + 1, self.node.name, True
        logging.info("leads term %d", self.term)
        wavetank.always("the clock is virtual", time.monotonic_ns() == wavetank.now() * 1000)
        self.todo.append(lambda answer: answer.save(self.term, self.vote, extra=VOTE))
        self.append(b"", "noop")
        if "resigns" in self.node.modes:
            self.todo.append(lambda answer: answer.wake_at(wavetank.now() + 10_000))

    def written(self, last):
        while self.leads and self.commit < last.index:
            self.commit += 1
            self.todo.append(lambda answer, index=self.commit: answer.applied(
                index, data=self.log[index].data, digest=str(index), term=self.log[index].term))

    def propose(self, data):
        if not self.leads:
            return "no_leader_yet"
        wavetank.always("takes no command", "broken" not in self.node.modes,
                        detail=f"it got one in term {self.term}")
        self.append(data, "command")

    def snapshot(self, last, data, members):
        self.todo.append(lambda answer: answer.compact(last, extra=SNAPSHOT))

    def read(self, ticket, lease):
        self.todo.append(lambda answer: answer.ready(ticket, self.commit))

    def wake(self):
        wavetank.sometimes("woken")
        wavetank.sometimes("never", condition=False)
        self.leads = False
        self.todo.append(lambda answer: answer.start_timer("election"))

    def on_stop(self):
        self.log.clear()

    def answer(self, answer):
        for action in self.todo:
            action(answer)
        self.todo.clear()
        answer.state("leader" if self.leads else "follower", self.term, self.vote,
                     self.node.name if self.leads else None, self.commit)
        if self.leads:
            answer.match({})


def use_the_rest():
    """Both ways to pass an argument are part of the interface."""
    last = EntryID(index=1, term=1)
    members = Members(voters=["n1"], outgoing=[], learners=["n2"], manual_leave=False)
    assert members == Members(["n1"], [], ["n2"], False) and last == EntryID(1, 1)
    entry = Entry(term=1, data=b"", kind="config", members=members, extra=ENTRY)
    assert entry == Entry(1, b"", "config", members, ENTRY)
    snapshot = Snapshot(last=last, data=b"", members=members, extra=SNAPSHOT)
    assert snapshot == Snapshot(last, b"", members, SNAPSHOT)
    disk = Disk(term=1, vote="", entries=[entry], snapshot=snapshot, commit=1, extra=VOTE)
    assert disk == Disk(1, "", [entry], snapshot, 1, VOTE)
    fields = dict(name="n1", nodes=["n1"], members=members, disk=disk, election=(1, 2), heartbeat=3,
                  pre_vote=True, check_quorum=False, lease_reads=True, seed=4,
                  disruption_guard=False, limits={"batch_max": 5}, modes=("resigns",), log=True)
    node = Node(**fields)
    assert node == Node(*fields.values()) and (node.id("n1"), node.name_of(1)) == (1, "n1")
    fields = dict(sender="n1", type="Hello", raw=b"x", term=1, values={})
    assert Message(**fields) == Message(*fields.values())
    for name, arguments in {
        "state": dict(role="leader", term=1, vote="n1", leader="n1", commit=2, members=members,
                      transferring="n2"),
        "match": dict(indexes={"n2": 1}),
        "save": dict(term=1, vote=None, commit=2, extra=VOTE),
        "append": dict(index=1, entries=[entry]),
        "send": dict(to="n2", type="Hello", term=1, raw=b"x", after="save"),
        "start_timer": dict(name="heartbeat", min=1, max=2),
        "stop_timer": dict(name="heartbeat"),
        "wake_at": dict(at=1),
        "stop_wake": {},
        "install": dict(last=last, members=members, data=b"x", extra=SNAPSHOT),
        "compact": dict(last=last, extra=SNAPSHOT),
        "applied": dict(index=1, data=b"x", digest="y", term=2),
        "restored": dict(index=1, data=b"x", digest="y"),
        "ready": dict(ticket=1, index=2),
        "done": dict(ticket=1),
        "refuse": dict(ticket=1, why="not_leader"),
        "unsupported": dict(what="run alone"),
    }.items():
        by_name, by_place = Answer(), Answer()
        getattr(by_name, name)(**arguments)
        getattr(by_place, name)(*arguments.values())
        assert by_name.fields == by_place.fields != Answer().fields, name
    assert wavetank.__version__ and wavetank.EPOCH_SECONDS == 1_000_000_000


def about():
    on = bool(os.environ.get("SOLO_DECLARES"))
    fields = dict(
        name="solo", version="1", messages={"Hello": {"last": "entry"}}, members_count="appended",
        no_op=True, always_guards_leader=on, always_checks_quorum=on, deterministic=True,
        can=("applied", "match"), reset=True, synchronous_writes=on, ordered_links=on,
        always_pre_vote=on, commits_with_half=on, stops_when_removed=on, stale_lease_reads=on,
        leases_all_reads=on, settings=("Resigns=true if modes=resigns",), independent_nodes=True,
        leaders_ordered_by_node=on, stores_leader_as_vote=on, leader_resumes=on,
        modes=("resigns", "broken"), sometimes=("woken", "never"))
    assert About(**fields) == About(*fields.values())
    return About(**fields)


use_the_rest()
wavetank.use_virtual_clock()
wavetank.connect_logging(level=logging.INFO)
wavetank.run(about=about(), server=Solo)
