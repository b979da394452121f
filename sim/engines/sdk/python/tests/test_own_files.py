"""The writes that follow from what a library with its own files shows."""

from wavetank import Disk, Entry, EntryID, Members, Server, Snapshot


class Shows(Server):
    disk = Disk(0, "", [])

    def __init__(self, node):
        pass

    receive = timer = written = propose = snapshot = wake = lambda *_: None

    def answer(self, answer):
        answer.stop_wake()

    def stored(self):
        return self.disk


def test_only_changes_are_written_and_they_come_first(simulate, monkeypatch):
    simulator = simulate(Shows)

    def writes(call, terms, base=None, **fields):
        snapshot = base and Snapshot(EntryID(*base), b"", Members(["n1"]))
        monkeypatch.setattr(Shows, "disk", Disk(2, "", [Entry(it) for it in terms], snapshot))
        *actions, own = simulator.actions(call, **fields)
        assert own["do"] == "wake"
        return [(it["do"], it.get("index"), it.get("keeps_log")) for it in actions]

    assert writes("start", [1, 1], folder="/n1") == [("save", None, None), ("append", 1, None)]
    assert writes("snapshot", [1], (1, 1), last="1@1", data="", members={}) == [
        ("compact", None, None)]
    assert writes("wake", [2, 2], (1, 1)) == [("append", 2, None)]
    assert writes("wake", [2], (2, 2)) == [("install", None, True)]
    assert writes("wake", [], (5, 2)) == [("install", None, None)]
    assert writes("wake", [], (5, 2)) == []
