"""The Raft of habit_engine.py with rare behaviors that only one excuse of the rules allows.

Each argument turns one on. They are complete only as far as test_rule_excuses.py needs.

sends_late        with a vote, a former leader sends the last request of its office once more
asks_again        a candidate repeats its requests with the vote of n2
counts_once       it counts only the first answer of each node to its pre-votes
campaigns_late    a quorum of pre-votes starts the campaign in the next wake-up
commits_on_all    a leader appends no no-op, and commits any entry that every node has
skips_old         a request that begins below the commit index is answered with that index
repeats_all       a leader always sends its whole log
one_at_a_time     a leader keeps a command back while it has an uncommitted entry
waits_on          a follower lets the first election timer after a leader's message pass
declines          n3 never campaigns, and says why
insists           a candidate that was ordered to campaign ignores the leader of its term
stands_at_once    n2 campaigns as soon as it has accepted a command
repeats_late      at the first reply after its commit, a leader sends its first request again
retries_same      after a refusal, a leader repeats its request
hints_high        a refusal names the end of the log
rests_learner     any change makes n3 a learner, to which the leader then sends nothing
hides_entries     a request does not show its entries, and a reply does not show `match`
hides_prev        a request does not show `prev`

These are bugs, of which a second step must not be accused:

mislabels         a request that follows a committed entry has the leader's term in its `prev`
restores_commit   a node starts with its whole log committed
"""

import design_engine
import habit_engine
from design_engine import GREETING, VARIANTS

if "insists" in VARIANTS:
    GREETING.update(can=["campaign"])
if "rests_learner" in VARIANTS:
    GREETING.update(can=["change", "learners", "demote"])
if "hides_entries" in VARIANTS:
    del GREETING["messages"]["AppendEntries"]["entries"]
    del GREETING["messages"]["AppendEntriesReply"]["match"]
    GREETING.update(cannot=["standard_messages"])
if "hides_prev" in VARIANTS:
    del GREETING["messages"]["AppendEntries"]["prev"]
DEMOTED = {"voters": ["n1", "n2"], "learners": ["n3"]}


class Server(habit_engine.Server):
    old_request = None
    has_heard = has_repeated = is_ordered = False
    refusers = frozenset()

    def __init__(self, start):
        super().__init__(start)
        if "restores_commit" in VARIANTS:
            self.commit = self.durable

    def peers(self):
        has_demoted = any("members" in entry for entry in self.log)
        return [node for node in super().peers() if node != "n3" or not has_demoted]

    def send(self, to, kind, shown, **hidden):
        if "mislabels" in VARIANTS and 0 < hidden.get("index", 0) <= self.commit:
            shown = shown | {"prev": f"{hidden['index']}@{self.term}"}
        if "hints_high" in VARIANTS and shown.get("ok") is False:
            shown = shown | {"match": len(self.log) - 1}
        if "hides_entries" in VARIANTS:
            hidden |= {name: shown.pop(name) for name in ("entries", "match") if name in shown}
        if "hides_prev" in VARIANTS and kind == "AppendEntries":
            hidden["prev"] = shown.pop("prev")
        super().send(to, kind, shown, **hidden)
        if kind == "AppendEntries" and not self.old_request:
            self.old_request = self.actions[-1]

    def propose(self, content):
        if "commits_on_all" in VARIANTS and "kind" in content:
            self.replicate()
        elif "one_at_a_time" not in VARIANTS or self.commit == len(self.log) - 1:
            super().propose(content)

    def replicate(self, *nodes):
        if "repeats_all" in VARIANTS:
            self.next = dict.fromkeys(self.nodes, 1)
        super().replicate(*nodes)

    def count_matches(self):
        super().count_matches()
        if "commits_on_all" in VARIANTS and self.role == "leader":
            self.commit = max(self.commit, min(self.match.values()))

    def time_out(self):
        if "waits_on" in VARIANTS and self.has_heard:
            self.has_heard = False
            self.restart_timer()
        else:
            self.refusers = frozenset()
            super().time_out()

    def on_append(self, sender, m):
        self.has_heard = True
        if "skips_old" in VARIANTS and m["index"] < self.commit and len(self.log) > 2:
            self.restart_timer()
            shown = {"ok": True, "match": self.commit}
            self.send(sender, "AppendEntriesReply", shown, vote=self.vote, asked=m["term"])
        else:
            super().on_append(sender, m)
        if "stands_at_once" in VARIANTS and self.name == "n2" and len(self.log) > 2:
            self.time_out()

    def on_append_reply(self, sender, m):
        if "repeats_late" in VARIANTS and self.commit and not self.has_repeated:
            self.has_repeated = True
            self.actions.append(self.old_request)
        if m["ok"] or "retries_same" not in VARIANTS:
            super().on_append_reply(sender, m)

    def receive(self, sender, kind, m):
        if kind == "PreVoteReply" and "counts_once" in VARIANTS:
            self.refusers |= set() if m["granted"] else {sender}
            m = m | {"granted": sender not in self.refusers}
        old_request = self.old_request
        super().receive(sender, kind, m)
        if kind == "RequestVoteReply" and "sends_late" in VARIANTS and old_request:
            self.actions.append(old_request)
        if "asks_again" in VARIANTS and self.role == "candidate" and sender == "n2":
            self.ask("RequestVote")

    def handle(self, call):
        if "declines" in VARIANTS and self.name == "n3" and call["call"] == "timer":
            return {"ignored": "it is a witness"}
        if self.is_ordered and call.get("type") == "AppendEntries":
            return {"ignored": "it was ordered to campaign"}
        if call["call"] == "campaign":
            self.is_ordered = True
            self.time_out()
        if "campaigns_late" in VARIANTS and call.get("type") == "PreVoteReply":
            return {"do": [{"do": "wake", "at": call["now"] + 1000}]}
        if "campaigns_late" in VARIANTS and call["call"] == "wake":
            super(habit_engine.Server, self).time_out()
            return super().handle(call | {"call": "campaign"})
        if call["call"] == "change":
            self.propose({"kind": "config", "members": DEMOTED})
        answer = super().handle(call)
        return answer | ({"members": DEMOTED} if "members" in self.log[-1] else {})


if __name__ == "__main__":
    design_engine.Server = Server
    design_engine.main()
