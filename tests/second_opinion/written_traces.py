"""Short traces for the tests of the judges.  Each function returns a list of events."""

from stored_trace import Trace

ELECTION, APPEND_ONLY, MATCHING = "Election Safety", "Leader Append-Only", "Log Matching"
COMPLETENESS, MACHINE = "Leader Completeness", "State Machine Safety"


def trace_of(events, **header):
    rows = [{"seq": seq, "node": node, "kind": kind, **fields}
            for seq, (node, kind, fields) in enumerate(events, 1)]
    return Trace({"nodes": ["a", "b", "c"], "app": "counter", **header}, rows, {})


def leads(node, term, **more):
    return [(node, "term", {"state": {"term": term}}),
            (node, "role", {"state": {"role": "leader"}, **more})]


def appends(node, *entries):
    return [(node, "append", {"index": int(entries[0].split("@")[0]), "entries": entries,
                              "state": {"last": entries[-1].split()[0]}})]


def commits(node, index):
    return [(node, "commit", {"to": index})]


def applies(node, index):
    return [(node, "apply", {"to": index, "state": {"applied": index}})]


def restarts(node, term=0, last="0@0", **how):
    state = {"role": "follower", "term": term, "last": last}
    return [(node, "crash", {}), (node, "restart", {"state": state, **how})]


def wiped(node, **more):
    return restarts(node, how="wiped", **more)


def sends(node, term):
    return [(node, "send", {"id": 1, "term": term})]


def receives(node, sender, number=1):
    return [(node, "deliver", {"id": number, "from": sender})]


def gives_up(kept, **more):
    return [("c", "given_up", {"kept": kept, **more})]


def asks(number, command, **more):
    return [("a", "request", {"id": number, "name": "", "command": command, **more})]


def answers(number, answer, status="ok", at="1@1"):
    return [("a", "response", {"id": number, "status": status, "answer": answer, "at": at})]


def reads(number, answer, query="get"):
    return asks(number, f'read "{query}" index', linearizable="yes") + answers(number, answer)


def writes(number, command, answer, at="1@1"):
    return asks(number, command) + answers(number, answer, at=at)
