"""Claims about roles, campaigns and the ends of offices."""

import re

from fault_claims import command_of
from grammar import is_shortened, reason
from run_record import CAMPAIGNING, LOG_REQUESTS, VOTE_REQUESTS, is_ahead

# ---- who leads ----


@reason("leads", r"<n> leads term <k>", r"<n> is the leader of term <k>")
def leads(c, node, term):
    return c.state(node).role == "leader" and c.state(node).term == term


@reason("no running leader", "no running node leads")
def no_running_leader(c):
    return not c.leader


@reason("nobody elected", r"(?:no node has been elected in this run|none has been elected yet)")
def nobody_elected(c):
    return not c.run.find("role", until=c.first, to="leader")


@reason(
    "still leads",
    r"<n> still leads, (but reaches no quorum|and is not cut off from a quorum)"
    r"(?: \(check_quorum is (on|off)\))?",
)
def still_leads(c, node, words, setting):
    return setting in (None, c.run.option("check_quorum", node, c.now)) and any(
        c.run.state(node, x).role == "leader"
        and c.run.reaches_quorum(node, x, must_write=True) == words.startswith("and")
        for x in c.moments()
    )


@reason("no higher term", r"<n> has entered no higher term, and is connected to a quorum")
def no_higher_term(c, node):
    return c.state(node).role == "leader" and c.run.reaches_quorum(node, c.now)


def victory(c, node, term):
    return [
        e for e in c.find("role", node, to="leader") if c.run.state(node, e["seq"]).term == term
    ]


@reason("won", r"<n> won term <k> (?:<at>|\(<at>\))(?: with the votes? of <ns>)?")
def won(c, node, term, time, at, voters):
    e = next(e for e in victory(c, node, term) if (time or at).has(e))
    granted = {
        x["from"]
        for x in c.run.find("deliver", node, until=e["seq"], type="RequestVoteReply")
        if c.run.sends[x["id"]]["granted"] == "yes" and c.run.sends[x["id"]]["term"] == term
    }
    return not voters or voters <= granted | {node}


@reason("was the leader", r"<n> was the leader")
def was_leader(c, node):
    return any(node in c.run.leaders(x) for x in (c.run.until(c.from_us), c.now))


# ---- campaigns ----


def series_of(c, node):
    """Its campaigns since it last led, restarted or heard a leader."""
    run = c.run
    heard = [
        e["seq"]
        for e in c.find("deliver", node, type=LOG_REQUESTS)
        if run.sends[e["id"]].get("term", 0) >= run.state(node, e["seq"] - 1).term
        and "scripted" not in e
    ]
    since = max(
        [
            0,
            *heard[-1:],
            *(e["seq"] for e in c.find("restart", node) + c.find("role", node, to="leader")),
        ]
    )
    return [x for x in run.campaigns if x.node == node and since < x.began <= c.now]


@reason("started", r"<ns> started (?:<k> elections?)?(?: and )?(?:<k> pre-votes?)?(?<=[sne])")
def started(c, nodes, elections, pre_votes):
    c.callers = nodes
    found = [x for node in nodes for x in series_of(c, node)]
    stood = sum(0 < x.stood <= c.now and x.term > 0 for x in found)
    return (stood, len(found) - stood) == (elections or 0, pre_votes or 0)


@reason(
    "started and won", r"<n> started <k> elections? \((?:<at>|first <at>, last <at>)\) and won <k>"
)
def started_and_won(c, node, count, only, first, last, wins):
    own = [x for x in c.run.campaigns if x.node == node and x.term and x.stood <= c.now]
    return (
        len(own) == count
        and sum(x.won and x.ended <= c.now for x in own) == wins
        and (only or first).has(c.run.event(own[0].stood))
        and (only or last).has(c.run.event(own[-1].stood))
    )


@reason("others campaigned", "others campaigned too")
def others_campaigned(c):
    return len(
        {x.node for x in c.run.campaigns if x.term and x.stood <= c.now}
    ) > c.paragraph.count(" and won ")


@reason(
    "no campaign",
    r"no node has started an election in this run()",
    r"<n> has not campaigned in this run",
)
def no_campaign(c, node):
    return not any(x.began <= c.now and node in ("", x.node) for x in c.run.campaigns)


@reason("a candidate raises its term", "a candidate raises its term even if it does not win")
def raises_term(c):
    return any(
        x.term and x.stood <= c.now and not (x.won and x.ended <= c.now) for x in c.run.campaigns
    )


@reason(
    "has not started",
    r"<ns> ha(?:s|ve) not started (an|a new) election"
    r"(?: within <t> of (?:the start|<lines>|event <k>))?",
)
def has_not_started(c, nodes, which, time, lines, seq):
    start = c.find("command", line=lines[0])[-1]["seq"] if lines else seq or 0
    # A line that fires a timer by hand moves the clock.
    starts = [start, *(x for x in c.run.turns if lines and c.run.event(x)["line"] == lines[0])]
    since_us = c.run.time(c.now) - (time or 0) * 0.994
    own = [x for x in c.run.campaigns if x.node in nodes and x.began <= c.now]
    return (
        bool(own) == (which == "a new")
        and (not time or any(time.is_about(c.run.time(c.now) - c.run.time(x)) for x in starts))
        and not any(c.run.time(x.began) > since_us for x in own)
        and not any(c.state(x).role in CAMPAIGNING and series_of(c, x) for x in nodes)
    )


def is_in_step(c, seq, e):
    own = c.run.event(seq)
    return (own["node"], own["at_us"]) == (e["node"], e["at_us"])


@reason(
    "campaigned",
    r"<n> (?:started a pre-vote|campaigned(?: <k> times in a row, last)? in term "
    r"<k>)(?: \(<at>\))?",
)
def campaigned(c, node, count, term, at):
    own = [x for x in c.run.campaigns if x.node == node and x.began <= c.now]
    found = [
        x
        for x in own
        if (x.term if x.stood <= c.now else 0) == (term or 0)
        and (not at or at.has(c.run.event(x.began)))
    ]
    cited = [x for x in found if any(is_in_step(c, x.stood, e) for e in c.cited)]
    c.campaign, c.callers = (cited or found)[-1], {node}
    c.silence = (c.run.nodes, {node})
    c.look_at(0, c.campaign.began)
    now, c.now = c.now, c.campaign.began
    series, c.now = series_of(c, node), now
    return not count or count == len(series)


@reason("needless pre-vote", r"<n> granted the pre-vote, although it had heard <n> <t> before")
def needless_pre_vote(c, voter, leader, silence):
    for grant in c.find("send", voter, type="PreVoteReply", granted="yes"):
        heard = c.run.find("deliver", voter, until=grant["seq"], sender=leader, type=LOG_REQUESTS)
        leads = c.run.leader(grant["seq"]) == leader
        if heard and leads and silence.is_about(grant["at_us"] - heard[-1]["at_us"]):
            return True
    return False


def trigger_of(c):
    return c.run.input_of(c.run.event(c.campaign.began))


@reason("campaign by command", r" because of (?:<command> \(<at>\)|`preset elected`)")
def by_command(c, text, at):
    e = c.run.event(c.campaign.began)
    if not text:
        return not e["line"] and "preset elected" in c.run.header["source"][0]["text"]
    command = command_of(c, text, at)
    return command in c.run.causes(e) or (
        c.run.command_at(e["seq"]) is command
        and command["verb"] in ("elect", "timeout", "campaign")
    )


TRANSFER = r"\((?:<command>, |(forged), )?<at>\)"


def is_order(c, send, text, is_forged, at):
    if is_forged or not text:
        return at.has(send) and bool(is_forged) == ("forged" in send)
    return command_of(c, text, at)["seq"] < send["seq"]


@reason("campaign by transfer", rf" because <n> handed over to it {TRANSFER}")
def by_transfer(c, leader, *order):
    e = c.run.find(
        "deliver", c.campaign.node, until=c.campaign.began, type="TimeoutNow", sender=leader
    )[-1]
    return e["at_us"] == c.run.time(c.campaign.began) and is_order(c, c.run.sends[e["id"]], *order)


@reason("first timeout", "no node had led yet, and its election timer expired")
def first_timeout(c):
    return (
        not c.run.find("role", until=c.campaign.began, to="leader")
        and trigger_of(c)["kind"] != "command"
    )


def contacts(c, node, leader, until):
    arrived = c.run.find("deliver", node, until=until, type=LOG_REQUESTS, sender=leader)
    return [e for e in arrived if "scripted" not in e]


@reason("had last heard", r", <t> after it had last (heard|followed) <n>")
def had_last_heard(c, time, verb, leader):
    node, began = c.campaign.node, c.campaign.began
    heard = contacts(c, node, leader, began)
    if verb == "followed":
        heard = [
            e for e in heard if c.run.sends[e["id"]]["term"] >= c.run.state(node, e["seq"] - 1).term
        ]
    c.first = heard[-1]["seq"]
    return time.is_about(c.run.time(began) - heard[-1]["at_us"])


@reason("without hearing the leader", r" without hearing the leader <n>")
def without_hearing(c, leader):
    c.first = c.run.find("role", leader, until=c.campaign.began, to="leader")[-1]["seq"]
    lives = c.run.find("restart", c.campaign.node, until=c.campaign.began)
    return leader != c.campaign.node and not any(
        e["seq"] > max([c.first, *(x["seq"] for x in lives)])
        for e in contacts(c, c.campaign.node, leader, c.campaign.began)
    )


@reason("elected since", r"<n> had been elected since")
def elected_since(c, leader):
    return c.run.find("role", leader, until=c.last, to="leader") and any(
        c.run.state(leader, c.last).term >= c.run.state(x, c.first).term for x in c.silence[1]
    )


@reason("had stopped leading", r"(?:<n>|it) had stopped leading")
def stopped_leading(c, node):
    node = node or c.campaign.node
    return c.run.find("role", node, until=c.last, to="leader") and c.ever(
        node, lambda s: s.role != "leader"
    )


@reason("no longer counted", r"<n> no longer counted it as a member(?: \(<at>\))?")
def no_longer_counted(c, leader, at):
    nodes = c.silence[1] if c.campaign else c.silence[0]
    return (not at or any(at.has(e) for e in c.find("request"))) and c.ever(
        leader, lambda s: s.role == "leader" and nodes - s.config.voters - s.config.learners
    )


@reason("no further heartbeat", r"<n> had sent <n> no further heartbeat")
def no_further_heartbeat(c, leader, follower):
    sends = c.run.find("send", leader, until=c.last, to=follower, type=LOG_REQUESTS)[-1:]
    return all(c.run.end_of(e, c.last).get("kind") == "deliver" for e in sends)


@reason("ignored its leader", r"<n> ignored <n>, because (?:<n>|it) had raised the term")
def ignored_leader(c, follower, leader, rival):
    terms = {x.term for x in c.run.campaigns if x.node == (rival or follower) and x.began <= c.last}
    return any(
        c.run.sends[e["id"]]["term"] < (term := c.run.state(follower, e["seq"]).term)
        and any(
            c.run.sends[e["id"]]["term"] < x <= max(term, c.run.state(follower, c.last).term)
            for x in terms
        )
        for e in contacts(c, follower, leader, c.last)
    )


@reason("has missed its removal", r"<n> still takes itself for a voter, despite <command> \(<at>\)")
def missed_removal(c, node, text, at):
    command_of(c, text, at)

    def is_unaware(seq):
        voters = {x: c.run.state(x, seq).config.voters for x in c.run.nodes}
        return node in voters[node] and any(node not in x for x in voters.values())

    if "takes" in c.clause:
        role = c.run.state(node, c.failure).role
        return is_unaware(c.failure) and role in (*CAMPAIGNING, "leader")
    return any(is_unaware(x.began) for x in c.run.campaigns if x.node == node and x.began <= c.now)


@reason("got votes", r" and got only its own vote(?: and (?:that|those) of <ns>)?")
def got_votes(c, voters):
    x = c.campaign
    kind = "RequestVoteReply" if x.term else "PreVoteReply"
    replies = [
        c.run.sends[e["id"]] for e in c.run.find("deliver", x.node, x.stood, x.ended, type=kind)
    ]
    granted = {e["from"] for e in replies if e["granted"] == "yes" and x.term in (0, e["term"])}
    c.silence = None
    c.look_at(x.began, c.now)
    return not x.won and (granted == (voters or set()) if x.term else granted >= (voters or set()))


@reason("candidate stopped", r"it stopped \(<at>\)")
def candidate_stopped(c, at):
    end = c.run.event(c.campaign.ended)
    return end["kind"] == "crash" and at.has(end)


@reason("candidate gave up", r"it became (\w+) first \((.*?); <at>\)")
def candidate_gave_up(c, role, why, at):
    end = c.run.event(c.campaign.ended)
    return end["to"] == role and at.has(end) and is_reason(c, end, why)


@reason("a vote of another term", r"the reply of <n> grants its vote in term <k>")
def vote_of_other_term(c, voter, term):
    own_terms = {c.run.state(node, c.now).term for node in c.callers}
    replies = c.find("send", voter, type="RequestVoteReply", to=c.callers)
    return term not in own_terms and any(
        e["term"] == term and e.get("granted") == "yes" for e in replies
    )


@reason("no vote request", r"no vote request has been sent(?: to <ns>)? yet")
def no_vote_request(c, peers):
    return not any(
        e["to"] in (peers or c.run.nodes) and e["seq"] <= c.now
        for node in c.callers
        for x in series_of(c, node)
        for e in x.requests
    )


@reason("has not asked", r"<n> has not asked <n> for its vote")
def has_not_asked(c, node, voter):
    return not c.find("send", node, to=voter, type="RequestVote", term=c.state(node).term)


@reason("a quorum by itself", r"<n> is a quorum by itself(, but has not become leader)?")
def quorum_by_itself(c, node, has_not):
    return c.run.is_quorum(node, {node}, c.now) and not (has_not and c.state(node).role == "leader")


@reason("cannot win", r"<n> cannot win these votes until a leader has updated its log")
def cannot_win(c, node):
    refusers = {
        x for x in c.run.nodes - {node} if any(y.is_refused for y in c.run.calls(node, x)[-1:])
    }
    side = c.run.side(node, c.now)
    able = refusers | {x for x in side if not c.run.faults("disk held", x, "", c.now, c.now)}
    willing = {x for x in able if not is_ahead(c.state(x).last, c.state(node).last)}
    return c.run.is_quorum(node, able, c.now) and not c.run.is_quorum(node, willing, c.now)


@reason(
    "has the votes of a quorum",
    r"<n> has the votes of a quorum \(<ns>\) in term <k>, but has not become leader",
)
def has_quorum_of_votes(c, node, voters, term):
    replies = [c.run.sends[e["id"]] for e in c.find("deliver", node, type="RequestVoteReply")]
    granted = {e["from"] for e in replies if (e["granted"], e["term"]) == ("yes", term)}
    return (
        (c.state(node).role, c.state(node).term) == ("candidate", term)
        and voters == granted | {node}
        and c.run.is_quorum(node, voters, c.now)
    )


@reason("a pre-vote raises no term", "a pre-vote raises no term unless a majority grants it")
def pre_vote_raises_no_term(c):
    return any(not x.term or x.stood > c.now for node in c.running for x in series_of(c, node)[-1:])


@reason("still hears", r"<ns> still hears? (?:<n>|a leader), and so starts? no election")
def still_hears(c, nodes, leader):
    def hears(node, seq):
        s = c.run.state(node, seq)
        heard = contacts(c, node, s.leader, seq)
        return (
            node in s.config.voters
            and s.role == "follower"
            and leader in (None, s.leader)
            and heard
            and c.run.time(seq) - heard[-1]["at_us"] <= c.run.longest("election_timeout", node, seq)
        )

    moments = (
        [c.now]
        if c.first == c.last
        else [e["seq"] for e in c.run.find("deliver", None, c.first, c.last, type=LOG_REQUESTS)]
        + c.moments()
    )
    return all(any(hears(node, seq) for seq in moments) for node in nodes)


@reason(
    "gave votes",
    r"<ns> gave <k> votes? to <ns>, whose campaigns restart (?:its|their) election timers?",
)
def gave_votes(c, voters, count, candidates):
    """It cites the first vote of each.  A row tells this as of some moment within it."""

    def votes(node):
        first = next(
            e
            for e in c.cited
            if (e["kind"], e["node"]) == ("vote", node) and e["candidate"] != node
        )
        return [
            e
            for e in c.find("vote", node, first["seq"] - 1, candidate=candidates)
            if "leads" not in e
        ]

    given = sum(len(votes(x)) for x in voters)
    return all(x in c.state(x).config.voters for x in voters) and (
        count <= given if c.row_us else count == given
    )


@reason(
    "refused new terms",
    r"<ns> refused <k> vote requests? of <ns> and never campaigned; each had a new term, "
    "with which some engines restart the election timer",
)
def refused_new_terms(c, voters, count, candidates):
    """It cites the first refusal of each."""
    firsts = {x: next(e for e in c.cited if (e["kind"], e["node"]) == ("term", x)) for x in voters}
    refused = sum(
        c.run.input_of(firsts[voter])["seq"] <= x.delivery["seq"] <= c.now
        and x.request["type"] == "RequestVote"
        and (x.is_refused or not x.reply or x.reply["seq"] > c.now)
        and x.request["term"] > c.run.state(voter, x.delivery["seq"] - 1).term
        for voter in voters
        for node in candidates - {voter}
        for x in c.run.calls(node, voter)
    )
    if c.row_us:
        return count <= refused
    return count <= refused < count * 1.2 + len(voters) and not any(
        x.node in voters and firsts[x.node]["seq"] < x.began <= c.now for x in c.run.campaigns
    )


# ---- the end of an office ----


def end_office(c, node, is_so):
    ends = [e for e in c.run.find("role", node, until=c.now, sender="leader") if is_so(e)]
    c.step_down = c.preferred([e for e in ends if e["seq"] <= c.last] or ends)
    c.node_that_led, c.campaign = node, None
    c.silence = (c.run.nodes - {node}, {node})
    c.look_at(
        c.run.find("role", node, until=c.step_down["seq"], to="leader")[-1]["seq"],
        c.step_down["seq"],
    )
    return True


def is_reason(c, role, words):
    """A node's own reason, or what the events show in place of a library's "gave up"."""
    if words == "it had a storage error":
        return c.run.find("disk", role["node"], until=c.run.until(role["at_us"]), op="failed")
    if words == "heard a higher term":
        return c.run.input_of(role)["kind"] == "deliver"
    return words == role.get("why", "") or (
        words == "it shuts down" and c.find("crash", role["node"], how="shutdown")
    )


@reason("stepped down", r"<n> stepped down(?: \(<at>\))?")
def stepped_down(c, node, at):
    return end_office(c, node, lambda e: not at or at.has(e)) and stated_reason(c)


def stated_reason(c):
    """Reads the node's own words, if they follow."""
    found = re.match(r": (.+?)(?: \(line (\d+)\))?(?=\.(?: |$)|; |$)", c.rest)
    if found and is_reason(c, c.step_down, found[1]) and found[1] not in OWN_CLAUSES:
        c.rest = c.rest[found.end() :]
        return not found[2] or any(
            int(found[2]) in f.lines for f in c.run.faults("errors", c.node_that_led)
        )
    return True


OWN_CLAUSES = ("it is no voter any more", "the scenario told it to", "its application failed")


@reason("leaders stepped down", r"leaders stepped down <k> times, for example <n>")
def leaders_stepped_down(c, count, node):
    calm = max(
        [
            0,
            *(
                e["seq"]
                for e in c.find("command")
                if e["verb"] not in ("await", "advance", "never")
            ),
            *(
                x
                for x in c.run.turns
                if x <= c.now and c.run.event(x)["kind"] not in ("role", "config")
            ),
            *(e["seq"] for e in c.find("disk", write=0)),
        ]
    )
    lowest, highest = (len(c.find("role", None, since, sender="leader")) for since in (calm, 0))
    return lowest <= count <= highest and end_office(c, node, bool) and stated_reason(c)


def higher_term(c):
    """The message whose term has ended the office."""
    run, e = c.run, c.step_down
    delivery = run.input_of(e)
    if delivery["kind"] != "deliver":
        delivery = run.find("deliver", e["node"], until=e["seq"])[-1]
    send = run.sends[delivery["id"]]
    if send["term"] <= run.state(e["node"], c.first).term:
        raise ValueError("it is not higher")
    return send


@reason("had a higher term", r"<n> had a higher term(?:, which <n> had begun)?")
def had_higher_term(c, messenger, rival):
    send = higher_term(c)
    return send["from"] == messenger and (
        not rival or any(x.node == rival and x.term == send["term"] for x in c.run.campaigns)
    )


@reason("forged term", r"a forged message had a higher term \(<at>\)")
def forged_term(c, at):
    return "forged" in higher_term(c) and at.has(higher_term(c))


@reason("deposed", r"<n> deposed <n>")
def deposed(c, rival, node):
    def is_by_rival(e):
        elected = c.run.find("role", node, until=e["seq"], to="leader")[-1]["seq"]
        term = c.run.state(node, elected).term
        heard = c.run.find("deliver", node, elected, e["seq"])
        # A library may store the new term first, and receive further messages meanwhile.
        stored = c.run.state(node, e["seq"]).term
        heard = [d for d in heard if c.run.sends[d["id"]].get("term") == stored][:1] + heard[-1:]
        return [
            x
            for x in c.run.campaigns
            for d in heard
            if x.node == rival and term < x.term == c.run.sends[d["id"]].get("term")
        ]

    end_office(c, node, is_by_rival)
    c.campaign = is_by_rival(c.step_down)[-1]
    c.silence = (c.run.nodes, c.run.nodes)  # the rival may have taken its term from another
    c.look_at(0, c.campaign.began)
    return True


def heard_by_leader(c, since):
    node = c.node_that_led
    replies = c.run.find(
        "deliver",
        node,
        since,
        c.step_down["seq"] - 1,
        type=tuple(x + "Reply" for x in LOG_REQUESTS),
    )
    return {e["from"] for e in replies if "ignored" not in e} | {node}


@reason("had heard no quorum", r"it had heard no quorum for <t>")
def heard_no_quorum(c, time):
    e = c.step_down
    since = c.run.until(e["at_us"] - time * 0.994 + 1)
    earlier = c.run.before(e["at_us"] - time * 1.006 - 1)
    heard = {x["from"] for x in c.run.find("deliver", e["node"], earlier, e["seq"])} | {e["node"]}
    had_quorum = earlier <= c.first or c.run.is_quorum(e["node"], heard, e["seq"] - 1)
    c.first = max(c.first, earlier)
    return had_quorum and not c.run.is_quorum(e["node"], heard_by_leader(c, since), e["seq"] - 1)


@reason("heard no quorum and stepped down", r"<n> heard no quorum and stepped down")
def lost_quorum(c, node):
    end_office(
        c, node, lambda e: c.run.state(node, e["seq"]).term == c.run.state(node, e["seq"] - 2).term
    )
    e = c.step_down
    since = c.run.until(e["at_us"] - c.run.longest("heartbeat", node, c.now) / 2)
    return not c.run.is_quorum(node, heard_by_leader(c, since), e["seq"] - 1)


@reason("had handed over", rf"it had (?:told <n> to take over|handed over to <n>) {TRANSFER}")
def handed_over(c, told, successor, *order):
    send = c.run.find(
        "send",
        c.node_that_led,
        c.first,
        c.run.until(c.step_down["at_us"]),
        type="TimeoutNow",
        to=told or successor,
    )[-1]
    return is_order(c, send, *order)


@reason("was told to step down", "the scenario told it to")
def told_to(c):
    return c.run.command_at(c.last)["verb"] == "step_down"


@reason("leader is no voter", r"it is no voter any more(?: \(<at>\))?")
def leader_is_no_voter(c, at):
    node = c.node_that_led
    return node not in c.run.state(node, c.run.until(c.step_down["at_us"])).config.voters and (
        not at or any(at.has(e) for e in c.find("request"))
    )


@reason("leader's application fails", r"its application fails \(<at>\)")
def application_fails(c, at):
    return any(
        at.line in f.lines for f in c.run.faults("app", c.node_that_led, "", c.first, c.last)
    )


@reason(
    "leader stopped",
    r"<n> (?:led term <k> until )?(the scenario shut it down|its disk failed|it crashed"
    r"|was shut down|stopped when its disk failed|crashed) \(<at>\)",
)
def leader_stopped(c, node, term, how, at):
    hows = (
        ("shutdown",)
        if "shut" in how
        else (("disk failed", "disk full", "storage error") if "disk" in how else ("", "torn"))
    )

    def led(seq):
        """A leader may step down in the step in which it stops."""
        states = c.run.states(node, c.run.before(c.run.time(seq)), seq - 1)
        return any(s.role == "leader" and term in (None, s.term) for s in states)

    return any(
        f.value in hows and (at.line in f.lines or at.has(c.run.event(f.began))) and led(f.began)
        for f in c.run.faults("down", node, "", 0, c.now)
    )


# ---- terms and votes ----


@reason(
    "has a term from", r"<n> has term <k> from (?:(a forged message|a `preset`)|<n>)(?: \(<at>\))?"
)
def term_from(c, node, term, origin, messenger, at):
    e = c.find("term", node, to=term)[-1]
    if origin == "a `preset`":
        return not e["cause"] and c.state(node).term == term
    send = c.run.sends[c.run.input_of(e)["id"]]
    return c.state(node).term == send["term"] == term and (
        "forged" in send and at.has(send) if origin else send["from"] == messenger and at.has(e)
    )


@reason("forgot its term", r"<n> had term <k>, but restarted without it \(<at>\)")
def forgot_term(c, node, term, at):
    return any(
        at.has(e)
        and c.run.find("term", node, until=e["seq"], to=term)
        and e["state"]["term"] < term
        for e in c.find("restart", node)
    )


@reason(
    "voted", r"<n> voted for (?:<n>|itself) in term <k> \(<at>\)(, and a vote ends with its term)?"
)
def voted(c, node, candidate, term, at, has_ended):
    e = c.find("vote", node)[-1]
    return (
        (e["candidate"], e["term"]) == (candidate or node, term)
        and at.has(e)
        and bool(has_ended) == (term < c.state(node).term)
    )


@reason("began a term", r"<n> began term <k> \(<at>\)")
def began_term(c, node, term, at):
    e = c.find("term", to=term)[0]
    return e["node"] == node and at.has(e)


def measured_terms(c):
    found, highest = [], 0
    for e in c.find("term"):
        sections = c.run.find("section", until=e["seq"])
        found += [e] * (e["to"] > highest and bool(sections) and sections[-1]["role"] != "prepare")
        highest = max(highest, e["to"])
    return found


@reason("no term has begun", "no term has begun outside the sections that prepare")
def no_term(c):
    return not measured_terms(c)


@reason("elections go back", r"<k> of the <k> elections go back to <command> \(<at>\)")
def elections_go_back(c, count, total, text, at):
    first = min(e["seq"] for e in c.find("command") if at.has(e) and is_shortened(text, e["text"]))
    terms = measured_terms(c)
    return total == len(terms) and 1 < count <= sum(e["seq"] > first for e in terms)


@reason("campaigns fail", r"(?:at least )?<k> campaigns fail( while no leader can commit)?")
def campaigns_fail(c, count, is_limited):
    first, last = c.run.before(c.line["from_us"]), min(c.now, c.run.until(c.line["to_us"]))
    failed = [x for x in c.run.campaigns if not x.won and first < x.ended <= last]
    c.look_at(first, last)
    c.first = min([first, *(x.began for x in failed)])
    c.rows = (count, failed)

    def is_leaderless(x):
        moments = [x.began, *(t for t in c.run.turns if x.began < t <= x.ended)]
        return not any(map(c.run.has_working_leader, moments))

    return (
        sum(x.began > first and x.ended < last and is_leaderless(x) for x in failed)
        <= count
        <= len(failed)
    )


@reason(
    "heard no leader since a timeout", r"<n> has heard no leader since its timer fired \(<at>\)"
)
def unheard_since_timeout(c, node, at):
    timer = c.find("timer", node, timer="election")[-1]
    return at.has(timer) and not any(
        c.run.sends[e["id"]]["term"] >= c.run.state(node, e["seq"] - 1).term
        for e in c.find("deliver", node, timer["seq"], type=LOG_REQUESTS)
    )


@reason("heard no leader since it was down", r"<n> has heard no leader since it was down \(<at>\)")
def unheard_since_crash(c, node, at):
    f = c.run.faults("down", node, "", 0, c.now)[-1]
    return at.line in f.lines and not any(
        c.run.sends[e["id"]]["term"] >= c.run.state(node, e["seq"] - 1).term
        for e in c.find("deliver", node, f.ended, type=LOG_REQUESTS)
    )


@reason(
    "role",
    r"<n> is a (follower|candidate|pre-candidate|learner)(?: of <n>|( without a "
    r"leader))? in term <k>",
)
def role(c, node, name, leader, _, term):
    s = c.state(node)
    return (s.role, s.leader, s.term) == (name.replace("-", "_"), leader or "", term)


@reason("asks for votes in vain", r"<n> campaigns, although <n> still leads")
def campaigns_although(c, node, leader):
    return any(
        c.run.state(node, x).role in CAMPAIGNING and leader in c.run.leaders(x) for x in c.moments()
    ) and (c.find("send", node, type=VOTE_REQUESTS) or c.find("role", node))
