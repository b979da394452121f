"""What a reader has in mind at one clause: its period, and what the earlier clauses were about."""

import re

from grammar import Claim, placeholders
from periods import end_of_reason


class Context:
    def __init__(self, run, heading, paragraph):
        self.run, self.paragraph = run, paragraph
        self.failure = next((e["seq"] for e in run.find("expect", passed="no")), len(run.events))
        self.is_summary = heading == "Summary"
        # The trace decides where a reason ends, and not the program.
        self.end, self.is_over = self.failure, False
        if heading.startswith(("Why it", "The outage")):
            self.end, self.is_over = end_of_reason(run, run.event(self.failure), paragraph)
        elif self.is_summary:
            self.end = None
        self.has_plain_names = all(re.fullmatch(r"n\d+", x) for x in run.nodes)
        names = "|".join(map(re.escape, sorted(run.nodes, key=len, reverse=True)))
        self.node_pattern = r"n\d+" if self.has_plain_names else f"(?:{names})"
        # These last for the whole paragraph.
        self.attempt = None  # "it", "the request"
        self.is_aside = False  # that request is only an earlier one
        self.entry = None  # "it", "the entry"
        self.lagging = None  # the node that lacks that entry, or its commit
        self.awaits_news = False  # it has the entry
        self.needs_replies = None  # the leader that waits for a quorum
        self.read_index = None
        self.load = None  # its name
        self.whole = None  # the two ends of the outage or the request that the rows divide
        self.node = None  # "it"; in a row, where the request waits
        self.row_us = None
        self.rows_us = 0  # of all rows so far
        self.command = None
        self.told = []  # the campaigns that the rows of a summary have counted
        self.too_few = None  # the nodes that the clause before has named as no quorum
        self.line = self.clause = self.rest = None

    def begin_line(self, line):
        self.line = line
        self.begin_sentence()

    def begin_sentence(self):
        run, line = self.run, self.line
        self.from_us, self.to_us = line["from_us"], line["to_us"]
        self.now = self.end or line["as_of"]
        self.cited = [run.event(seq) for seq in line["events"]]
        self.first = self.last = self.now
        if self.row_us is not None:
            self.look_at(run.before(self.from_us), min(run.until(self.to_us), self.now))
            self.from_us, self.to_us = line["from_us"], line["to_us"]
        self.callers = None  # whose requests the clauses are about
        self.silence = None  # (speakers, listeners), if the clauses say why these heard nothing
        self.too_few = self.campaign = self.step_down = self.message = self.rows = None
        self.refusers = None  # the nodes whose answer the next clause explains
        self.is_brief = False  # "for a while"

    def look_at(self, first, last):
        """The following clauses are about the time between these two moments."""
        self.first, self.last = first, last
        self.from_us, self.to_us = self.run.time(first), self.run.time(last)

    def claim(self, kind, text, values, holds):
        return Claim(kind, text, values, self.from_us, self.to_us, self.line["events"], holds)

    def listed(self, text):
        return placeholders(self.node_pattern, self.run.header["nodes"])["row"][1](text)

    def is_about(self, node):
        """False if the failed line names nodes, and this is none of them."""
        named = set(self.run.event(self.failure).get("about", ())) & self.run.nodes
        return not named or node in named

    def state(self, node):
        return self.run.state(node, self.now)

    def ever(self, node, holds):
        return any(map(holds, self.run.states(node, self.first, self.last)))

    def moments(self):
        """One for each state of the roles, the members and the faults in the period."""
        return [self.first, *(x for x in self.run.turns if self.first < x < self.last), self.last]

    def find(self, kind, node=None, after=0, **values):
        return self.run.find(kind, node, after, self.now, **values)

    def preferred(self, events):
        """Of several that fit the words, the latest that the line cites."""
        return ([e for e in events if e["seq"] in self.line["events"]] or events)[-1]

    @property
    def leader(self):
        return self.run.leader(self.now)

    @property
    def running(self):
        return self.run.running(self.now)
