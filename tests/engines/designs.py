"""Correct designs of Raft and bugs of the same size, each as a few edits of a template.

    write("append_cache", wavetank, folder)     returns the arguments that name its engine

No finding on a correct design is true. A design's `waivers` are the rules that it breaks on
purpose. `bench/run legal-styles` searches the designs, and `bench/run search-targets` the bugs.
The arguments for each design are model-labelled.
"""

# ruff: noqa: E501  (an edit quotes whole lines of a template)
import shlex
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

Edit = tuple[str, str, str]  # a file, a text that it has once, and what replaces that


@dataclass
class Variant:
    """A template with its edits."""

    template: str
    argument: str
    edits: list[Edit]
    waivers: tuple[str, ...] = ()


def python(old: str, new: str) -> Edit:
    """An edit of the library in Python."""
    return "raft.py", old, new


def go(old: str, new: str) -> Edit:
    """An edit of the library in Go."""
    return "raft/raft.go", old, new


def before(edit: Edit) -> Edit:
    """The same edit, but it inserts its text and keeps the old one."""
    return edit[0], edit[1], edit[2] + edit[1]


def field(name: str, value: str) -> Edit:
    """Gives the library in Python a further attribute."""
    return before(python("        self.next: dict", f"        self.{name} = {value}\n"))


COMPARES = "        if prev < self._base():  # committed"
ANSWERS = "            self.send(sender, self._on_append_entries(sender, m))\n"
ACCEPTS = "        self._commit_up_to(min(m.commit, match))\n"
REFUSES = "            return AppendEntriesReply(self.term, False, min(prev - 1, self._last()))\n"
ACKNOWLEDGES = (
    '\tr.send(Message{Type: "AppendEntriesReply", To: m.From, Yes: true, Index: agree})\n'
)
# At most two entries in a request, and more after each success. This alone is plain Raft.
BATCHES = [
    python(
        "        self.next[to] = self._last() + 1\n"
        "        entries = self.store.log[prev - self._base():]\n",
        "        entries = self.store.log[prev - self._base():][:2]\n"
        "        self.next[to] = prev + len(entries) + 1\n",
    ),
    before(python(
        "        else:\n            self.next[sender] = m.match_index + 1\n",
        "            if self.next[sender] <= self._last():\n"
        "                self._replicate_to(sender)\n",
    )),
]  # fmt: skip

# fmt: off
DESIGNS = {
    "commit_own_term": Variant("python",
        "A log that ends in the leader's term is a prefix of the leader's, so all of it may commit.",
        [*BATCHES, before(python(COMPARES,
            "        if self._term_at(self._last()) == m.term:\n"
            "            self._commit_up_to(min(m.commit, self._last()))\n"))]),
    "commit_all_have": Variant("python",
        "An older entry that every voter has acknowledged is in every later leader's log.",
        [*BATCHES, before(python("        majority = len(self.voters) // 2 + 1\n",
            "        self._commit_up_to(min([self._last(), *self.match.values()]))\n"))]),
    "no_stored_vote": Variant("python",
        "Elasticsearch stores only the term. After a restart, a node votes for nobody in it.",
        [python("self.store.term, self.store.vote = term, vote", "self.store.term = term"),
         field("boot_term", "store.term"),
         python("yes = m.term == self.term and", "yes = m.term == self.term > self.boot_term and")],
        waivers=("restart_lowers_vote", "candidate_votes_for_itself")),
    "append_cache": Variant("python",
        "braft keeps a request that came too early until the gap is filled: a late delivery.",
        [field("early", "None"), python(ANSWERS, ANSWERS +
            "            early = self.early\n"
            "            if m.term == self.term and m.entries and m.prev_log_index > self._last():\n"
            "                self.early = m\n"
            "            elif (early and early.term == m.term == self.term\n"
            "                  and early.prev_log_index <= self._last()):\n"
            "                self.early = None\n"
            "                self.send(sender, self._on_append_entries(sender, early))\n")]),
    "match_from_refusal": Variant("python",
        "In Kudu a refusal names the last entry. If the leader has it, the logs agree up to there.",
        [python("agree, or may agree\n", "agree, or may agree\n    last: tuple = (0, 0)\n"),
         python(REFUSES, REFUSES.replace("))\n", "), (self._last(), self._term_at(self._last())))\n")),
         before(python("            self.next[sender] = m.match_index + 1\n",
            "            if m.last[0] > self._base() and self._has(*m.last):\n"
            "                self.match[sender] = max(self.match[sender], m.last[0])\n"
            "                self._count_matches()\n"))]),
    "commit_in_vote": Variant("python",
        "RequestVote names a committed entry. A voter that has that entry commits up to it.",
        [python("    last_log_term: int\n", "    last_log_term: int\n    known: tuple\n"),
         python("self._term_at(self._last())))\n        self._count",
                "self._term_at(self._last()), (self.commit, self._term_at(self.commit))))\n"
                "        self._count"),
         before(python("        own = self._term_at",
            '        if self.role != "leader" and m.known[0] > self.commit and self._has(*m.known):\n'
            "            self._commit_up_to(m.known[0])\n"))]),
    "truncate_at_refusal": Variant("python",
        "An entry that differs from the leader's `prev` is not committed, so it can go at once.",
        [before(python(REFUSES, "            del self.store.log[prev - self._base() - 1:]\n"))]),
    "ack_when_written": Variant("go",
        "A follower at once acknowledges what is durable, and the rest when it is written.",
        [before(go("\tready   Ready\n", "\tagreed  ID // with the leader of this term\n")),
         go(ACKNOWLEDGES,
            "\tif r.agreed.Term != r.Term || r.agreed.Index < agree {\n"
            "\t\tr.agreed = ID{agree, r.Term}\n\t}\n"
            "\tif r.durable >= agree || len(m.Entries) == 0 {\n" + ACKNOWLEDGES + "\t}\n"),
         before(go("\tr.count()\n}\n\nfunc (r *Raft) Receive",
            '\tif r.Role == "follower" && r.agreed.Term == r.Term && r.Leader != "" &&\n'
            "\t\tr.durable >= r.agreed.Index {\n"
            + ACKNOWLEDGES.replace("m.From", "r.Leader").replace("agree}", "r.agreed.Index}")
            + "\t}\n"))]),
    "split_save": Variant("go",
        "Term and vote are two writes, so the old vote stays until it is cleared. Nobody hears of it.",
        [("main.go", "\tmachine *stateMachine\n}", "\tmachine *stateMachine\n\tterm uint64\n\tvote string\n}"),
         ("main.go", "log, machine), machine}", "log, machine), machine, n.Disk.Term, n.Disk.Vote}"),
         before(("main.go", "\t\ta.Save(r.Term, r.Vote)\n",
            '\t\tif r.Term > s.term && s.vote != "" {\n'
            '\t\t\ta.Save(r.Term, s.vote)\n\t\t\ta.Save(r.Term, "")\n\t\t}\n'
            "\t\ts.term, s.vote = r.Term, r.Vote\n"))]),
    "leader_as_vote": Variant("python",
        "openraft's page \"Vote\": a follower saves its leader in place of its vote. The term is won.",
        [before(python('        self.role, self.leader = "follower", sender\n',
            "        self._save(self.term, sender)\n")),
         ("main.py", "Adapter, reset=True", "Adapter, stores_leader_as_vote=True, reset=True")]),
    "answers_from_state": Variant("python",
        "openraft's issue 747: a follower remembers how far its leader has confirmed its log.",
        [field("accepted", "(0, 0)"), before(python(ACCEPTS,
            "        self.accepted = max(self.accepted, (self.term, match))\n"
            "        match = self.accepted[1]\n")),
         python("RequestVoteReply(self.term, yes)", "RequestVoteReply(self.term, self.vote == sender)")]),
    "relays": Variant("python",
        "TiKV's RFC \"Follower Replication\": a follower passes its leader's entries on to another.",
        [python(ANSWERS,
            "            reply = self._on_append_entries(m.leader, m)\n"
            "            self.send(m.leader, reply)\n"
            "            others = [name for name in self.peers if name != m.leader]\n"
            "            if reply.success and m.entries and sender == m.leader and others:\n"
            "                self.send(others[0], m)\n"),
         python("    commit: int\n", "    commit: int\n    leader: str\n"),
         python("entries, self.commit))", "entries, self.commit, self.name))")]),
    "truncate_at_divergence": Variant("python",
        "Kafka's KIP-595: the leader tells where each term ends, and a follower cuts its log there.",
        [python("    commit: int\n", "    commit: int\n    ends: Sequence\n"),
         python("entries, self.commit))",
            "entries, self.commit,\n"
            "            list({entry.term: index for index, entry in\n"
            "                  enumerate(self.store.log, self._base() + 1)}.items())))"),
         before(python(COMPARES,
            "        last = self._last()\n"
            "        end = dict(m.ends).get(self._term_at(last), last)\n"
            "        if self._term_at(last) < m.term and self._base() <= end < last:\n"
            "            del self.store.log[end - self._base():]\n"))]),
    "leader_outside_quorum": Variant("go",
        "NuRaft's \"Parallel Log Appending\": the quorum of a commit need not include the leader.",
        [before(go("\tready   Ready\n", "\tcounted uint64 // of the own log, as of the last heartbeat\n")),
         go("\t\tr.ready.ResetTimeout = true\n\t\tr.sendToAll()\n",
            "\t\tr.ready.ResetTimeout, r.counted = true, r.durable\n\t\tr.count()\n\t\tr.sendToAll()\n"),
         go("if r.durable >= index {", "if r.durable >= index && (r.counted >= index || len(r.Peers) < 2) {")]),
}

BUGS = {
    "match_survives_term": Variant("go",
        "A node that leads again keeps the match indexes of its earlier term.",
        [go("\t\tr.match, r.next = map[string]uint64{}, map[string]uint64{}\n",
            "\t\tif r.match == nil {\n"
            "\t\t\tr.match, r.next = map[string]uint64{}, map[string]uint64{}\n\t\t}\n"),
         go("\t\t\tr.match[m.From] = max(r.match[m.From], m.Index)\n"
            "\t\t\tr.next[m.From] = r.match[m.From] + 1\n",
            "\t\t\tr.match[m.From] = max(r.match[m.From], m.Index)\n")]),
    "prev_zero_after_snapshot": Variant("go",
        "A late request with `prev` 0 skips the comparison, and lands behind the snapshot.",
        [before(go("\tif base := r.Snapshot.Last.Index;",
            '\tif m.Type == "AppendEntries" && m.Last.Index == 0 {\n'
            "\t\tm.Last = r.Snapshot.Last\n\t}\n"))]),
    "old_snapshot_unanswered": Variant("go",
        "A follower does not answer a snapshot that is older than its own, so its leader stays there.",
        [go("the leader has it, too\n",
            'the leader has it, too\n\t\tif m.Type == "InstallSnapshot" {\n\t\t\treturn\n\t\t}\n')]),
    "written_aba": Variant("go",
        "A finished write counts by its index, although another entry has taken that place.",
        [go("if r.at(last.Index) == last {", "if last.Index <= r.last().Index {")]),
}
# fmt: on


def write(variant: Variant, wavetank: str, folder: Path) -> list[str]:
    """Writes and builds it in a new folder. Returns the options that choose this engine."""
    command = [wavetank, "new", "--engine", variant.template, str(folder)]
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
    for file, old, new in variant.edits:
        text = (folder / file).read_text("utf-8")
        if text.count(old) != 1:
            raise ValueError(f"{file} has this {text.count(old)} times: {old!r}")
        (folder / file).write_text(text.replace(old, new), "utf-8")
    if variant.template == "go":
        subprocess.run(["go", "build"], cwd=folder, check=True)
        return ["--engine", str(folder / "engine")]
    return ["--engine", shlex.join([sys.executable, str(folder / "main.py")])]
