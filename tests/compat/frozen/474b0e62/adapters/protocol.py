"""The engine "teller" (see check.sh) without a binding.  Its arguments are more capabilities."""
import json
import sys

nodes = {}


class Node:
    def __init__(self, call):
        disk, self.name = call["disk"], call["node"]
        kept = disk.get("snapshot")
        self.term, self.vote, self.leads, self.waiting = disk["term"], disk["vote"], False, []
        self.commit = int(kept["last"].split("@")[0]) if kept else 0
        self.last = self.commit + len(disk["entries"])
        self.alone = (kept or call)["members"]["voters"] == [self.name]
        assert not kept or kept["extra"] == "forced"

    def append(self, **entry):
        self.last += 1
        return {"do": "append", "index": self.last, "entries": [{"term": self.term, **entry}]}

    def start(self, call):
        return [{"do": "timer", "timer": "election"}]

    def timer(self, call):
        assert self.alone
        self.term, self.vote, self.leads = self.term + 1, self.name, True
        return [{"do": "save", "term": self.term, "vote": self.vote}, self.append(kind="noop")]

    def propose(self, call):
        digit, ticket, index = call["data"][-1], call["ticket"], self.last + 1
        if digit == "3":
            return [{"do": "refuse", "ticket": ticket, "why": "log_full"}]
        self.waiting.append({"ticket": ticket, **{
            "1": {"do": "done", "index": index}, "2": {"do": "done"},
            "4": {"do": "refuse", "why": "timeout"}, "5": {"do": "done", "index": 1}}[digit]})
        return [self.append(data=call["data"])]

    def written(self, call):
        self.commit, answers, self.waiting = self.last, self.waiting, []
        return answers


def answer(call):
    if call["call"] == "hello":
        return {"protocol": 1, "name": "teller", "version": "1", "processes": "one", "no_op": True,
                "messages": {"Hello": {}}, "deterministic": True,
                "can": ["answers", "force_config", *sys.argv[1:]]}
    if call["call"] == "stop":
        return {}
    if call["call"] == "force_config":
        if len(call["forced"]["voters"]) > 1:
            return {"refused": "it takes one voter"}
        log = call["disk"]["entries"]
        return {"do": [{"do": "forced", "last": f"{len(log)}@{log[-1]['term'] if log else 0}",
                        "members": call["forced"], "extra": "forced"}]}
    if call["call"] == "start":
        nodes[call["node"]] = Node(call)
    n = nodes[call["node"]]
    return {"do": getattr(n, call["call"])(call), "role": "leader" if n.leads else "follower",
            "term": n.term, "vote": n.vote, "leader": n.name if n.leads else "", "commit": n.commit}


for line in sys.stdin:
    print(json.dumps(answer(json.loads(line))), flush=True)
