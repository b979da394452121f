"""Claims about quorums, and about what each node takes for the members."""

from fault_claims import WHOLE, command_of, read_when
from grammar import is_shortened, reason
from run_record import CAMPAIGNING, is_ahead, members


def configs(c):
    """All that some node uses in the period."""
    return {s.config for x in c.run.nodes for s in c.run.states(x, c.first, c.last)}


def size_of(c, voters):
    return {
        len(voters) // 2 + 1,
        *[len(voters) // 2] * ("commits_with_half" in c.run.header and len(voters) % 2 == 0),
    }


@reason("a quorum is", r"a quorum is <k> of (?:<k>|the voters <ns>)")
def quorum_is(c, size, count, voters):
    return (
        count in (None, len(c.run.nodes))
        and size in size_of(c, voters or c.run.nodes)
        and any(x.halves == (voters or c.run.nodes,) for x in configs(c))
        and len((c.too_few or set()) & (voters or c.run.nodes)) < size
    )


@reason(
    "joint quorum", r"the (old|new) voters of the joint configuration must agree too: <k> of <ns>"
)
def joint_quorum(c, half, size, voters):
    return (
        size in size_of(c, voters)
        and len((c.too_few or set()) & voters) < size
        and any(len(x.halves) == 2 and x.halves[half == "new"] == voters for x in configs(c))
    )


@reason(
    "left to vote", r"(?:of the (old|new) voters, )?(?:only <ns>|no node) (?:is|are) left to vote"
)
def left_to_vote(c, half, nodes):
    c.too_few = nodes
    return any(x.halves[-(half == "new")] & c.running == (nodes or set()) for x in configs(c))


@reason("reaches only", r"<n> (reaches|has two-way contact with) (?:only <ns>|no other voter)")
def reaches_only(c, node, verb, others):
    c.too_few = (others or set()) | {node}
    voters = c.state(node).config.voters
    reached = (
        {x for x in c.running if c.run.is_open(node, x, c.now)}
        if verb == "reaches"
        else c.run.side(node, c.now)
    )
    return reached & voters - {node} == (others or set())


@reason("no majority", r"none of <ns> reaches a majority", r"no node reaches a majority()")
def no_majority(c, nodes):
    nodes = nodes or {
        x
        for x in c.running
        if x in c.state(x).config.voters
        and not any(
            is_ahead(c.state(y).last, c.state(x).last) and c.state(y).config != c.state(x).config
            for y in c.run.nodes
        )
    }
    return not any(c.run.reaches_quorum(x, c.now) for x in nodes)


@reason("no side has a majority", r"no side has a majority \(([^)]*)\)")
def no_side(c, text):
    sides = [set(x.replace(",", " ").split()) & c.run.nodes for x in text.split(" | ")]
    listed = [x for x in text.replace(",", " ").split() if x in c.run.nodes]
    if len(set(listed)) < len(listed) or not set(listed) <= c.running:
        return False
    return all(
        not c.run.reaches_quorum(x, c.now)
        and side <= c.run.side(x, c.now)
        and ("more" in text or c.run.side(x, c.now) & set().union(*sides) <= side)
        for side in sides
        for x in side
    )


@reason(
    "the connected nodes are no majority", "the nodes that can reach each other are no majority"
)
def connected_are_no_majority(c):
    def is_so(seq):
        return not any(c.run.reaches_quorum(x, seq) for x in c.run.nodes)

    us = c.run.time_with(is_so, c.from_us, c.to_us)
    if when := read_when(c):
        return abs((when[1] or c.to_us) - (when[0] or c.from_us) - us) <= (
            (c.to_us - c.from_us) * (1 - WHOLE) + c.to_us * 0.01
        ) and all(
            any(time.is_about(c.run.time(x)) for x in c.run.turns) for time in filter(None, when)
        )
    return us > 0 and (c.is_brief or us >= (c.row_us or 0) * WHOLE)


def is_removal(c, node, text, at):
    return not text or any(
        at.has(e)
        and is_shortened(text, e["command"])
        and (node in e["command"].split()) != e["command"].startswith("reconfigure")
        or at.has(e)
        and "learner" in e["command"]
        for e in c.find("request")
    )


SINCE = r"(?:, since <command> \(<at>\))?"


@reason(
    "is no voter",
    r"<n> (campaigns, although it |campaigns, and does not know that it )?is "
    rf"(a learner, not a voter|only a learner|not a voter|no member|not a member){SINCE}",
)
def is_no_voter(c, node, campaigns, what, text, at):
    """Without those words, a reader takes it that such a node does not campaign."""
    if "member" not in what and not any(
        (s.role in CAMPAIGNING and not s.paused) == bool(campaigns)
        for s in c.run.states(node, c.first, c.last)
    ):
        return False
    if campaigns and not c.ever(node, lambda s: (node in s.config.voters) == ("know" in campaigns)):
        return False
    return is_removal(c, node, text, at) and any(
        node not in x.voters
        and (node in x.learners if "learner" in what else "voter" in what or node not in x.learners)
        for x in configs(c)
    )


@reason(
    "campaigns without a vote",
    r"<n> campaigns, because it does not know that its (demotion|removal) is committed, but it "
    rf"does not count itself{SINCE}",
)
def campaigns_without_vote(c, node, change, text, at):
    return is_removal(c, node, text, at) and any(
        (s := c.run.state(node, seq)).role in CAMPAIGNING
        and node not in s.config.voters
        and (node in s.config.learners) == (change == "demotion")
        and c.run.find("config", node, until=seq)[-1].get("index", 0) > s.commit
        for seq in c.moments()
    )


@reason("the voters are", r"the voters are <ns>")
def voters_are(c, voters):
    return c.state(c.leader).config.voters == voters


@reason("not in the configuration", r"<ns> runs?, but (?:is|are) not in the configuration of <n>")
def not_in_configuration(c, nodes, node):
    return any(
        nodes <= c.run.running(x) and not nodes & c.run.state(node, x).config.voters
        for x in c.moments()
    )


@reason(
    "has changed the quorum",
    r"<command> \(<at>\) has (?:raised the quorum|made <ns> (?:a voter|voters))",
)
def changed_quorum(c, text, at, voters):
    command = command_of(c, text, at)
    for e in c.find("config", after=command["seq"]):
        old, new = (
            c.run.state(e["node"], command["seq"]).config.halves[-1],
            members(e["members"]).halves[-1],
        )
        if voters <= new - old if voters else len(new) // 2 > len(old) // 2:
            return True
    return False


@reason("in its configuration", r"<n> is (a voter|no member) in its configuration")
def in_its_configuration(c, node, what):
    own = c.state(node).config
    return node in own.voters if what == "a voter" else node not in own.voters | own.learners


@reason(
    "adopted",
    r"<n> adopted this membership with entry <k> \(<at>\)(, which counts before it is committed)?",
)
def adopted(c, node, index, at, is_early):
    e = c.find("config", node)[-1]
    return e["index"] == index and at.has(e) and bool(is_early) == (index > c.state(node).commit)


@reason(
    "learners are not listed", r"<ns> (?:is a learner|are learners), which `config` does not list"
)
def learners_not_listed(c, nodes):
    return any(x.learners == nodes for x in configs(c))


@reason(
    "change does not count yet",
    r"<ns> ha(?:s|ve) the (?:change <e>|removal of <ns> \(<e>\)) in (?:its log|their logs), but in "
    r"this engine it counts only when it is (applied|durable) \(`help config`\)",
)
def does_not_count_yet(c, nodes, change, removed, removal, stage):
    entry = change or removal
    commands = [e["command"].split() for e in c.find("request") if e["command"].strip()]
    return (
        c.run.header["members_count"] == stage
        and all(
            c.run.has(x, entry, c.now)
            and " config" in c.run.entry(x, entry[0], c.now)[1]
            and getattr(c.state(x), stage) < entry[0]
            and (removed or set()) <= c.state(x).config.voters
            for x in nodes
        )
        and all(
            any(verb == ("remove" if x in words else "reconfigure") for verb, *words in commands)
            for x in removed or ()
        )
    )


@reason("waits for leave", "the joint configuration is committed and waits for `leave`")
def waits_for_leave(c):
    s = c.state(c.leader)
    return len(s.config.halves) == 2 and c.find("config", c.leader)[-1].get("index", 0) <= s.commit


# ---- views that differ: `c.outdated` are the nodes whose view is behind ----


def is_behind(c, nodes, holds):
    c.outdated = nodes
    return all(c.ever(x, holds) for x in nodes)


@reason(
    "does not know that it votes",
    r"<n> (has the longest log, but )?(still takes itself for a learner|does not know that "
    r"it is a voter)",
)
def unaware_voter(c, node, is_longest, words):
    def has_longest(seq):
        return all(
            is_ahead(c.run.state(node, seq).last, c.run.state(x, seq).last)
            for x in c.run.running(seq) - {node}
        )

    return is_behind(
        c,
        {node},
        lambda s: (
            node not in s.config.voters and (node in s.config.learners) == ("learner" in words)
        ),
    ) and (not is_longest or any(map(has_longest, c.moments())))


@reason("counts as a voter", r"<ns> (still )?counts? (?:<ns>|itself) as (?:a voter|voters)")
def counts_as_voter(c, nodes, is_old, voters):
    return is_behind(c, nodes, lambda s: (voters or nodes) <= s.config.voters)


@reason("not among the members", r"<ns> (?:is|are) not among the (voters|members) that <ns> knows?")
def not_among(c, added, what, nodes):
    return is_behind(
        c,
        nodes,
        lambda s: (
            not added & (s.config.voters | (s.config.learners if what == "members" else set()))
        ),
    )


@reason(
    "why a view is behind",
    r", (?:because|although) (?:<n> has|it has|they have) (not )?(?:learned that (?:its|the) \w+ "
    r"is committed|(received|applied|stored) the entry of (?:its|the) \w+)",
)
def why_view_is_behind(c, subject, has_not, verb):
    if subject and {subject} != c.outdated:
        return False
    changes = {
        (e["index"] + i, text)
        for e in c.run.find("append", until=c.last)
        for i, text in enumerate(e["entries"])
        if " config" in text or e.get("members", [""] * (i + 1))[i]
    }

    def lags(node, seq):
        s = c.run.state(node, seq)
        reached = {None: s.commit, "applied": s.applied, "stored": s.durable}
        return any(
            c.run.entry(node, index, seq)[1] != text and index > s.snapshot[0]
            if verb == "received"
            else c.run.entry(node, index, seq)[1] == text and reached[verb] < index
            for index, text in changes
        )

    return changes and all(
        any(lags(node, seq) == bool(has_not) for seq in c.moments()) for node in c.outdated
    )


@reason(
    "does not stand",
    rf"<n> does not stand: it is no voter in its own, uncommitted configuration{SINCE}",
)
def does_not_stand(c, node, text, at):
    return is_removal(c, node, text, at) and any(
        node not in (s := c.run.state(node, seq)).config.voters
        and c.run.find("config", node, until=seq)[-1].get("index", 0) > s.commit
        for seq in c.moments()
    )


@reason("no voter is left", r"(?:<command> \(<at>\)|a change of members) has left no voter")
def no_voter_is_left(c, text, at):
    """Some node has an empty membership since that request, and had a voter before."""
    requests = c.find("request") if text else []
    asked = [e for e in requests if at.has(e) and is_shortened(text, e["command"])]
    if text and not asked:
        return False
    since = asked[0]["seq"] - 1 if asked else 1
    return any(
        c.run.state(x, since).config.voters and not c.state(x).config.voters for x in c.run.nodes
    )
