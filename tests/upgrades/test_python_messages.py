"""The Python binding copies messages between two builds by the names of their fields."""

import pickle
import re
import shutil
import sys
import types

import pytest
from upgrade_builds import ENGINES

SCENARIO = """cluster 2
option n1 build old
elect n2
propose n2 "add 1"
await all applied 2 within 1s
elect n1
propose n1 "add 1"
await all applied 4 within 1s
"""
COMMIT = "    entries: Sequence[Entry]\n    commit: int\n"
HEAD = "from dataclasses import *\nfrom typing import *\n"


def builds(t, *edits):
    for name in ("old", "new"):
        t.wavetank("new", "--engine", "python", name).expect(0)
    for file in ("new/main.py", "new/raft.py"):
        text = t.read(file)
        for before, after in edits:
            text = re.sub(before, after, text)
        with open(t.path(file), "w", encoding="utf-8") as out:
            out.write(text)
    assert t.read("new/raft.py") != t.read("old/raft.py")
    t.scenario("u.scenario", SCENARIO)
    python = shutil.which("python3")
    return "--engine", f"{python} new/main.py", "--against", f"{python} old/main.py"


@pytest.mark.slow
@pytest.mark.parametrize(
    "edit", [(r"\bEntry\b", "LogEntry"), (re.escape(COMMIT), COMMIT + "    extra: int = 3\n")]
)
def test_a_harmless_change_passes(t, edit):
    t.wavetank("run", *builds(t, edit), "u.scenario").expect(0, out="1 passed")


@pytest.mark.slow
def test_a_message_that_cannot_be_read_is_ignored(t):
    pair = builds(t, (r"\bvote_granted\b", "voteGranted"))
    t.wavetank("run", *pair, "u.scenario").expect(1, not_out="Traceback")
    trace = t.read("out/json/u.trace.jsonl")
    assert "not understood: RequestVoteReply comes without the field voteGranted" in trace


@pytest.fixture
def by_name(monkeypatch):
    monkeypatch.syspath_prepend(ENGINES / "sdk/python")
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    return pytest.importorskip("wavetank._by_name")


@pytest.fixture
def cross(by_name, monkeypatch):
    """Sends `m` of one text of a module to another text of it."""

    def load(text):
        module = types.ModuleType("two_builds")
        monkeypatch.setitem(sys.modules, "two_builds", module)
        exec(HEAD + text, vars(module))  # noqa: S102
        by_name._classes.cache_clear()
        by_name._own_class.cache_clear()
        return module

    def send(sender, receiver):
        raw = by_name.dumps(("Other", None, load(sender).m))
        assert pickle.loads(raw)[0] == "Other"  # noqa: S301
        load(receiver)
        return by_name.loads(raw)[2]

    return send


@pytest.mark.parametrize(
    "receiver",
    [
        "class M(NamedTuple): b: int; c: int = 3",
        "@dataclass(frozen=True)\nclass M: b: int; c: int = field(default_factory=lambda: 3)",
        "class M:\n def __init__(self, b, c=3): pass",
        "class Renamed(NamedTuple): b: int; a: int; c: int = 3",
    ],
)
@pytest.mark.parametrize(
    "sender",
    [
        "class M(NamedTuple): a: int; b: int",
        "@dataclass\nclass M: a: int; b: int",
        "class M:\n def __init__(self, a, b): self.a, self.b = a, b",
    ],
)
def test_fields_go_by_their_names(cross, sender, receiver):
    got = cross(sender + "\nm = {'in': [M(1, 2)]}", receiver)["in"][0]
    assert (got.b, got.c) == (2, 3)


def test_an_object_may_contain_itself(cross):
    got = cross("class M: pass\nm = M(); m.all = [m]", "class M: pass")
    assert got.all[0] is got


def test_a_new_type_is_not_taken_for_an_old_one_with_its_fields(by_name, cross):
    vote = "class Vote(NamedTuple): term: int\n"
    with pytest.raises(by_name.NotUnderstood, match="no class PreVote"):
        cross(vote + "class PreVote(NamedTuple): term: int\nm = PreVote(1)", vote)


@pytest.mark.parametrize("raw", [b"", b'{"term":1}', b"by name", pickle.dumps(1)])
def test_other_bytes_are_not_understood(by_name, raw):
    with pytest.raises(by_name.NotUnderstood):
        by_name.loads(raw)


@pytest.mark.usefixtures("by_name")
def test_the_asyncio_module_ignores_bytes_without_its_header():
    aio = pytest.importorskip("wavetank.aio")
    reason = aio.Server.receive(None, sys.modules["wavetank"].Message("n2", "Other", b"{}"))
    assert reason.startswith("not understood")
