"""wavetank.observed derives the actions from what an adapter shows, and names its mistakes."""

import base64
import contextlib
import dataclasses
import enum
import pickle
import random

import pytest
import wavetank
from wavetank import observed

MEMBERS = {"voters": ["n1", "n2", "n3"]}


class Puppet(observed.Adapter):
    """Its library is the test: each input runs `self.script`."""

    def start(self, node, disk):
        self.term, self.vote, self.snap = disk.term, disk.vote, disk.snapshot
        self.log, self.first = list(disk.log), None
        self.role, self.leader, self.commit, self.more = "follower", None, 0, {}

    def script(self):
        pass

    def receive(self, sender, message):
        return self.script()

    def election_timeout(self):
        return self.script()

    def propose(self, command):
        return self.script()

    def snapshot(self, index, term):
        return self.script()

    heartbeat_timeout = campaign = election_timeout

    def memory(self):
        return observed.Memory(
            self.role, self.term, self.vote, self.leader, self.commit, **self.more
        )

    def storage(self):
        return observed.Storage(self.term, self.vote, self.log, self.snap, self.first)


class Node:
    def __init__(self, simulate, adapter, name, disk):
        about, host = observed._engine("test", "1", adapter)
        self.simulator, self.name = simulate(host), name
        self.simulator.engine = wavetank._Engine(about, host)
        disk = {"term": 0, "vote": "", "entries": [], **disk}
        self.started = self.simulator.ask("start", name, disk=disk, nodes=["n1", "n2", "n3", "n4"])
        self.it = self.simulator.engine.servers[name].adapter

    def ask(self, call="campaign", script=lambda it: None, fields=None, **changes):
        def run():
            vars(self.it).update(changes)
            return script(self.it)

        self.it.script = run
        return self.simulator.ask(call, self.name, **fields or {})

    def does(self, *arguments, **changes):
        answer = self.ask(*arguments, **changes)
        assert "failed" not in answer
        return [action for action in answer["do"] if action["do"] != "timer"]

    def sent(self, message):
        (action,) = self.does(script=lambda it: it.send("n2", message))
        return action

    def hears(self, message, script=lambda it: None, **changes):
        """The message comes from n2."""
        fields = {"from": "n2", "type": "Other", "raw": self.sent(message)["raw"]}
        return self.ask("receive", script, fields, **changes)


@pytest.fixture
def boot(simulate):
    return lambda adapter=Puppet, name="n1", **disk: Node(simulate, adapter, name, disk)


def with_names(names):
    return type("Named", (Puppet,), {"names": names})


def log(*terms):
    return [{"term": term, "command": f"{i} x"} for i, term in enumerate(terms, 1)]


def values(action):
    return {key: value for key, value in action.items() if key not in ("do", "to", "after", "raw")}


def timers(answer):
    return [
        ("-" if action.get("stop") else "+") + action["timer"]
        for action in answer["do"]
        if action["do"] == "timer"
    ]


def heartbeat(**fields):
    return {
        "term": 1,
        "prevLogIndex": 4,
        "prevLogTerm": 1,
        "entries": [],
        "leaderCommit": 0,
        **fields,
    }


# ---- writes ----


def test_writes_and_messages_keep_the_librarys_order(boot):
    def script(it):
        it.send("n2", "early")
        it.term, it.vote, it.log = 1, "n1", log(1)
        it.send("n3", "late")
        it.send("n2", "late")
        it.term = 2

    done = boot().does(script=script)
    assert [(action["do"], action.get("to"), action.get("term")) for action in done] == [
        ("send", "n2", 0),
        ("save", None, 1),
        ("append", None, None),
        ("send", "n2", 1),
        ("send", "n3", 1),
        ("save", None, 2),
    ]


@dataclasses.dataclass
class Mutable:
    term: int
    data: bytes


@pytest.mark.parametrize("form", ["list", "placeholder", "dict", "store", "in place", "tuples"])
def test_the_disk_follows_any_form_of_log(boot, form):
    class Tuples(Puppet):
        def entry(self, own):
            return wavetank.Entry(*own)

    node, dice, terms, disk = boot(Tuples if form == "tuples" else Puppet), random.Random(1), [], []
    slots = [Mutable(0, b"") for _ in range(200)]
    for _ in range(60):
        before = list(terms)
        terms[dice.randint(max(0, len(terms) - 3), len(terms)) :] = dice.choices(
            [1, 2], k=dice.randrange(4)
        )
        for slot, entry in zip(slots, log(*terms), strict=False):
            slot.term, slot.data = entry["term"], entry["command"].encode()
        shown = {
            "list": log(*terms),
            "placeholder": [None, *log(*terms)],
            "dict": dict(enumerate(log(*terms), 1)),
            "in place": slots[: len(terms)],
            "store": dict(enumerate(log(*terms))).values(),
            "tuples": [(e["term"], e["command"].encode()) for e in log(*terms)],
        }[form]
        done = node.does(log=shown, first=0 if form == "placeholder" else None)
        assert len(done) == (terms != before)
        for append in done:
            kept = append["index"] - 1
            assert before[kept : kept + 1] != terms[kept : kept + 1]  # nothing is written again
            disk[kept:] = append["entries"]
        assert disk == [{"term": e["term"], "data": e["command"]} for e in log(*terms)]


def test_a_stored_commit_index_follows_its_entries(boot):
    class Commits(Puppet):
        def storage(self):
            return super().storage()._replace(commit=self.commit)

    done = boot(Commits).does(term=1, log=log(1), commit=1)
    assert [(action["do"], action.get("commit")) for action in done] == [
        ("save", None),
        ("append", None),
        ("save", 1),
    ]


def test_a_library_may_send_before_it_can_be_shown(boot):
    class Eager(Puppet):
        def start(self, node, disk):
            self.send("n2", "hello")
            super().start(node, disk)
            self.term = 3

    assert [(a["do"], a.get("term")) for a in boot(Eager).started["do"]] == [
        ("save", 3),
        ("send", 3),
        ("timer", None),
    ]


# ---- the state machine and snapshots ----

ASKED = {"last": "2@1", "data": "snapshot 7", "members": MEMBERS}


def applied_two(node):
    return node.does(
        script=lambda it: [it.apply("1 x"), it.apply(None), it.apply(b"2 x", 2)],
        term=1,
        log=log(1, 1, 1),
        commit=2,
    )


def compact(it):
    it.snap, it.log = observed.Snapshot(2, 1, it.save_state(), b"own\nbytes"), it.log[2:]


def test_a_snapshot_is_taken_installed_and_found_after_a_crash(boot):
    leader = boot()
    first, second = applied_two(leader)[-2:]
    assert (first["index"], second["index"]) == (1, 2) and first["digest"] != second["digest"]
    (compacted,) = leader.does("snapshot", compact, ASKED)
    assert (compacted["do"], compacted["last"]) == ("compact", "2@1")
    restored = {"do": "restored", "index": 2, "data": "snapshot 7", "digest": second["digest"]}
    for kept in ([], log(1, 1, 1)[2:]):
        follower = boot()
        follower.does(term=1, log=log(1, 1, 1))
        done = follower.does(
            script=lambda it: it.load_state(it.snap.state), snap=leader.it.snap, log=kept
        )
        assert done == [
            restored,
            {
                "do": "install",
                **ASKED,
                "extra": compacted["extra"],
                **({"keeps_log": True} if kept else {}),
            },
        ]
    assert boot(term=1, snapshot={**ASKED, "extra": compacted["extra"]}).it.snap == leader.it.snap


def test_a_snapshot_of_a_scenario_has_no_digest(boot):
    node = boot(term=1, snapshot=ASKED)
    done = node.does(script=lambda it: [it.load_state(it.snap.state), it.apply("3 x", 3)])
    assert [(a["do"], a.get("digest")) for a in done] == [("restored", None), ("applied", None)]


@pytest.mark.parametrize("first", [0, 2])
def test_a_library_keeps_its_own_indexes(boot, first):
    class Shifted(Puppet):
        first_index = first

        def start(self, node, disk):
            super().start(node, disk)
            self.commit, self.first = disk.commit, disk.first

        def snapshot(self, index, term):
            self.snap = observed.Snapshot(index, term, self.save_state())

    node = boot(Shifted)
    assert (node.started["commit"], node.it.commit, node.it.first) == (0, first - 1, first)
    sent = node.sent(heartbeat(prevLogIndex=first - 1, prevLogTerm=-1, leaderCommit=first))
    assert (sent["prev"], sent["commit"]) == ("0@0", 1)
    assert node.sent({"success": True, "matchIndex": first})["match"] == 1
    answer = node.ask(
        script=lambda it: it.apply("2 x", first + 1), log=log(1, 1, 1), commit=first + 1
    )
    assert [answer["commit"], *[action["index"] for action in answer["do"]]] == [2, 2, 1]
    (compacted,) = node.does("snapshot", fields=ASKED)
    assert (compacted["last"], node.it.snap.index) == ("2@1", first + 1)
    again = boot(Shifted, snapshot={**ASKED, "extra": compacted["extra"]})
    assert (again.it.snap, again.it.first) == (node.it.snap, first + 2)
    assert "failed" not in again.started


@pytest.mark.parametrize(("commit", "applied"), [(3, 3), (3, 2), (2, 1)])
def test_a_library_at_another_index_is_not_asked_for_a_snapshot(boot, commit, applied):
    node = boot()
    node.does(script=lambda it: it.apply(f"{applied} x"), term=1, log=log(1, 1, 1), commit=commit)
    answer = node.ask("snapshot", compact, ASKED)
    assert answer["do"] == [] and "another index" in answer["ignored"]


# ---- timers, refusals and optional calls ----


def test_timers_follow_the_thesis(boot):
    node = boot()
    assert timers(node.started) == ["+election"]
    assert timers(node.hears("news", term=1)) == []
    assert timers(node.hears("a candidate", vote="n2")) == ["+election"]
    assert timers(node.hears("the same again")) == []
    assert timers(node.hears(heartbeat(), leader="n2")) == ["+election"]
    assert timers(node.hears({"type": "PreVote", "lastLogIndex": 0, "lastLogTerm": 0})) == []
    assert timers(node.hears(heartbeat(), leader="n3")) == []
    assert timers(node.ask("timer", fields={"timer": "election"})) == ["+election"]
    assert timers(node.ask(role="leader")) == ["-election", "+heartbeat"]
    assert timers(node.ask()) == []
    assert timers(node.ask("timer", fields={"timer": "heartbeat"})) == ["+heartbeat"]
    assert timers(node.ask(role="follower")) == ["-heartbeat", "+election"]


def test_a_library_with_a_deadline_restarts_its_own_timer(boot):
    node = boot()
    node.ask(more={"deadline": 1.5})
    assert timers(node.hears(heartbeat(), leader="n2")) == []
    assert timers(node.hears("anything", more={"deadline": 1.7})) == ["+election"]


def test_a_spare_waits_for_a_leader(boot):
    spare = boot(name="n4")
    assert timers(spare.started) == []
    answer = spare.hears(heartbeat(), term=1, more={"members": {"n4", "n1"}})
    assert timers(answer) == ["+election"] and answer["members"] == {"voters": ["n1", "n4"]}


def test_only_a_leader_gets_requests_if_the_library_trusts_its_caller(boot):
    request = {"ticket": 1, "data": "1 x"}
    node = boot(type("Trusts", (Puppet,), {"forwards": ()}))
    assert node.ask("propose", fields=request)["refused"] == "no_leader_yet"
    node.ask(leader="n2")
    assert node.ask("propose", fields=request)["refused"] == "not_leader"
    answer = node.ask(role=enum.Enum("Role", "LEADER").LEADER, more={"match": {"n1": 1, "n2": 0}})
    assert (answer["role"], answer["leader"], answer["match"]) == ("leader", "n1", {"n2": 0})
    assert node.ask("propose", lambda it: "log_full", request)["refused"] == "log_full"
    assert "refused" not in node.ask("propose", lambda it: 17, request)
    assert "refused" not in boot().ask("propose", fields=request)


def test_optional_calls_are_offered_and_the_librarys_loop_runs_after_them(boot):
    class Reads(Puppet):
        snapshot, tickets = None, ()

        def read(self, ticket, lease):
            self.tickets = [ticket]

        def step(self):
            for ticket in self.tickets:
                self.answer.ready(ticket, self.commit)

    node = boot(Reads)
    assert set(node.ask("hello")["can"]) == {"campaign", "read", "applied"}
    node.ask(role="leader", commit=4)
    assert node.does("read", fields={"ticket": 9, "lease": False}) == [
        {"do": "ready", "ticket": 9, "index": 4}
    ]


def test_the_module_random_does_not_depend_on_other_nodes(boot):
    drawn = []
    for others in (0, 3):
        node = boot()
        for _ in range(2):
            random.choices("ab", k=others)
            node.ask(script=lambda it: drawn.append(random.random()))
    assert drawn[:2] == drawn[2:] and drawn[0] != drawn[1]


# ---- messages ----


class Kind(enum.IntEnum):
    REQUEST_VOTE_RESPONSE = 2
    ACK = 3


class AppendEntriesArgs:
    __slots__ = ("Entries", "LeaderCommit", "PrevLogIndex", "PrevLogTerm", "Term")

    def __init__(self):
        self.Term, self.PrevLogIndex, self.PrevLogTerm, self.LeaderCommit = 3, 5, 2, 4
        self.Entries = None


@pytest.mark.parametrize(
    ("names", "message", "expected"),
    [
        (
            {},
            {"type": "ballot", "last_log_index": 5, "lastLogTerm": 1},
            {"type": "RequestVote", "last": "5@1"},
        ),
        (
            {},
            {"type": "pre_vote_request", "lastLogIndex": 5, "lastLogTerm": 1},
            {"type": "PreVote", "last": "5@1"},
        ),
        ({}, {"pre_vote": True, "voteGranted": True}, {"type": "PreVoteReply", "granted": True}),
        (
            {},
            {"type": Kind.REQUEST_VOTE_RESPONSE, "vote_granted": False},
            {"type": "RequestVoteReply", "granted": False},
        ),
        (
            {},
            AppendEntriesArgs(),
            {"type": "AppendEntries", "term": 3, "prev": "5@2", "commit": 4, "entries": []},
        ),
        (
            {},
            heartbeat(entries=[{"term": 1, "command": None}, {"term": 1, "data": b"1 x"}]),
            {
                "type": "AppendEntries",
                "term": 1,
                "prev": "4@1",
                "commit": 0,
                "entries": [{"term": 1, "kind": "noop"}, {"term": 1, "data": "1 x"}],
            },
        ),
        (
            {},
            {"lastIncludedIndex": 7, "lastIncludedTerm": 2},
            {"type": "InstallSnapshot", "last": "7@2"},
        ),
        ({}, {"type": "client_reply", "success": True}, {"type": "Other"}),
        ({}, {"type": 7, "voteGranted": False, "prevLogIndex": 0}, {"type": "Other"}),
        ({}, b"opaque", {"type": "Other"}),
        ({"Forward": ("ask", "tell")}, {"type": "tell"}, {"type": "Forward"}),
        (
            {
                "type": "kind",
                "AppendEntriesReply": Kind.ACK,
                "success": "yes",
                "matchIndex": lambda m: m["next"] - 1,
            },
            {"kind": Kind.ACK, "yes": 1, "next": 8},
            {"type": "AppendEntriesReply", "ok": True, "match": 7},
        ),
        (
            {"RequestVoteReply": "vote", "voteGranted": lambda m: True},
            {"type": "vote"},
            {"type": "RequestVoteReply", "granted": True},
        ),
        ({"voteGranted": lambda m: True}, {"type": "ping"}, {"type": "Other"}),
    ],
)
def test_a_message_is_described_by_its_names(boot, names, message, expected):
    node = boot(with_names(names))
    assert values(node.sent(message)) == {"term": 0, **expected}
    declared = node.ask("hello")["messages"][expected["type"]]
    assert set(declared) == set(expected) - {"type", "term"}


def test_the_thesiss_reply_acknowledges_the_entries_of_its_request(boot):
    for success, match in ((True, 6), (False, 0)):
        reply = {"term": 1, "success": success}
        answer = boot().hears(heartbeat(entries=log(1, 1)), lambda it, m=reply: it.send("n2", m))
        assert values(answer["do"][0]) == {
            "type": "AppendEntriesReply",
            "term": 1,
            "ok": success,
            "match": match,
        }


def test_an_impossible_index_is_left_to_the_checkers_once_there_is_a_log(boot):
    node, impossible = boot(), heartbeat(prevLogIndex=-1)
    answer = boot().ask(script=lambda it: it.send("n2", impossible))
    assert "set `first_index`" in answer["failed"]
    node.does(log=log(1))
    assert node.sent(impossible)["type"] == "Other"
    reply = {"type": "AppendEntriesReply", "success": True}
    assert node.hears(impossible, lambda it: it.send("n2", reply))["do"][0]["type"] == "Other"


def test_a_message_is_copied_when_it_is_sent(boot):
    message = ["a"]
    (send,) = boot().does(script=lambda it: [it.send("n2", message), message.clear()])
    assert pickle.loads(base64.b64decode(send["raw"]))[-1] == ["a"]


# ---- mistakes ----


def mistake_of(answer):
    assert answer["mistake"] and answer["do"] == []
    return answer["failed"]


def swallowed(it):
    with contextlib.suppress(Exception):
        it.send("n9", "hello")


@pytest.mark.parametrize(
    ("changes", "script", "says"),
    [
        ({"role": 2}, None, "the role in memory() is 2"),
        ({"leader": 2}, None, "the leader in memory() is 2, but must be a node's name"),
        ({"vote": -1}, None, "the vote in storage() is -1"),
        ({"more": {"x": 1}}, None, "memory() raises TypeError"),
        ({"log": None}, None, "the log in storage() raises TypeError"),
        ({"log": [(1, "x")]}, None, "add entry(self, own)"),
        ({"log": [{"term": 1, "cmd": "1 x"}]}, None, "add entry(self, own)"),
        ({"log": [wavetank.Entry(1, b"x", "noop")]}, None, "a no-op with the data b'x'"),
        ({"snap": (1, 1)}, None, "which is no observed.Snapshot"),
        ({"snap": observed.Snapshot(1, 1, b"x")}, None, "which save_state() has not returned"),
        ({}, swallowed, "the receiver in send() is 'n9'"),
        ({}, lambda it: it.send("n2", lambda: 0), "pickling a message raises"),
        ({}, lambda it: it.send("n2", heartbeat(leaderCommit=None)), "has no field leaderCommit"),
        (
            {},
            lambda it: it.send("n2", {"prevLogIndex": 0, "prevLogTerm": 0, "leaderCommit": 0}),
            "has no field entries",
        ),
        (
            {},
            lambda it: it.send("n2", {"type": "AppendEntriesReply", "success": True}),
            "has no field matchIndex",
        ),
        ({}, lambda it: it.apply({"op": 1}, 1), "which is no text"),
        ({}, lambda it: it.save_state(), "switch off the library's own schedule"),
        ({}, lambda it: it.load_state(None), "the argument of load_state() is None"),
        ({}, observed.Adapter.heartbeat_timeout, "no function heartbeat_timeout(self)"),
    ],
)
def test_a_broken_rule_is_a_mistake_of_the_adapter(boot, changes, script, says):
    assert says in mistake_of(boot().ask(script=script or (lambda it: None), **changes))


@pytest.mark.parametrize(
    ("script", "says"),
    [
        (
            lambda it: [it.apply("3 x"), compact(it)],
            "asked for index 2, but save_state() is called after the command at 3",
        ),
        (
            lambda it: setattr(it, "snap", observed.Snapshot(3, 1, it.save_state())),
            "a snapshot at 3@1, but its state was saved for 2@1",
        ),
    ],
)
def test_a_wrong_snapshot_is_a_mistake_of_the_adapter(boot, script, says):
    node = boot()
    applied_two(node)
    assert says in mistake_of(node.ask("snapshot", script, ASKED))


@pytest.mark.parametrize(
    ("lost", "says"),
    [
        ({"term": 0}, "term 2 and a vote for n2"),
        ({"vote": None}, "term 2 and a vote for n2"),
        ({"log": []}, "the entry 3@2"),
        ({"snapshot": None}, "a snapshot at 2@1"),
    ],
)
def test_a_disk_that_is_not_loaded_is_named_without_blaming_the_adapter(boot, lost, says):
    class Forgets(Puppet):
        def start(self, node, disk):
            super().start(node, disk._replace(**lost))

    node = boot(Forgets, term=2, vote="n2", snapshot=ASKED, entries=[{"term": 2, "kind": "noop"}])
    assert f"a disk with {says}, which storage() does not show" in node.started["failed"]
    assert not node.started.get("mistake")


@pytest.mark.parametrize(
    ("changes", "script", "says"),
    [
        ({"commit": -1}, None, "is -1, but must be a whole number from 0 on; if the log begins at"),
        ({"log": log(1), "first": 2}, None, "begins at index 2, but no snapshot"),
        ({"log": dict(zip((1, 3), log(1, 1), strict=False))}, None, "the indexes [1, 3]"),
        ({}, lambda it: it.apply("1 x"), "storage() has never shown it"),
        ({}, lambda it: it.send(None, "hello"), "send() gets no receiver"),
    ],
)
def test_what_a_library_may_really_have_fails_without_blame(boot, changes, script, says):
    answer = boot().ask(script=script or (lambda it: None), **changes)
    assert says in answer["failed"] and "mistake" not in answer


def test_a_snapshot_that_vanishes_fails_without_blame(boot):
    node = boot()
    applied_two(node)
    answer = node.ask(
        "snapshot", lambda it: [compact(it), it.send("n2", ""), setattr(it, "snap", None)], ASKED
    )
    assert "no longer shows the snapshot" in answer["failed"] and "mistake" not in answer


def test_a_misspelled_name_is_a_mistake_of_the_adapter(boot):
    assert "the field 'leaderComit'" in mistake_of(boot(with_names({"leaderComit": "c"})).started)


def test_an_exception_of_the_library_is_no_mistake(boot):
    with pytest.raises(ZeroDivisionError):
        boot().ask(script=lambda it: 1 / 0)
