"""Which time a reason is about, and in which tense it must therefore stand.

A reason ends at the failed line.  If the answer to a request has decided that line, the reason
ends with the step that gives the answer, and nothing that happens later is a cause.  It begins with
the wait, and a fault whose effects were over by then is no cause either."""

import re

from grammar import TIME, is_shortened
from run_record import LOG_REQUESTS, microseconds

MEASURES = re.compile(r"outage|elections|unserved|latency")
RETURNED = re.compile(r"Request (?:'(.*?)'|(\d+)) to (\S+) returned ")
QUOTED = re.compile(r"""`[^`]*`|(?<= )(['"]).*?\1(?=[ ;:,.)]|$)|\((?:[^()]|\([^()]*\))*\)""")
TIMELESS = re.compile(
    r"That is the engine's reason|An applied command is|whatever the application answers"
    r"|a snapshot makes room|some engines restart|The cause is unknown"
    r"|gives no vote while it knows a leader"
)
PRESENT = re.compile(
    r"(?<!\bnot )(?<!\bto )(?<!\bcould )(?<!\bthe )(?<!\ba )(?<!\bits )(?<![\w-])"
    r"(?:is|are|has|have|does|do|can|cannot|must|try|acts|answers|asks|comes?|counts?|fails?|fires"
    r"|gets?|hears?|ignores?|keeps?|knows?|lacks?|leads|loses?|needs?|raises|reach(?:es)?"
    r"|reconnects?|refuses?|replaces|retransmits?|runs|stands|starts?|stays|takes?|waits?)"
    r"(?![\w-])"
)


def present_verbs(text):
    return PRESENT.findall(QUOTED.sub("…", TIMELESS.sub("", text)))


def final_answer(run, failure, is_meant):
    """The response with which the latest such request has ended before the failed line, or None."""
    own = [x for x in run.attempts if x.request["seq"] < failure["seq"] and is_meant(x.request)]
    answers = [e for x in own[-1:] for e in x.responses if e["seq"] < failure["seq"]]
    return answers[-1] if answers and not run.is_retried(own[-1], answers[-1]) else None


def deciding_answers(run, failure, paragraph):
    """One for each alternative of the condition; None for an alternative that still waits."""
    parts = list(zip(failure.get("subjects", ()), failure.get("about", ()), strict=True))
    if parts and all(subject == "pending" and name for subject, name in parts):
        return [final_answer(run, failure, lambda e, x=name: e["name"] == x) for _, name in parts]
    # Any other condition may depend on a request, which the reason names after the faults.
    found = RETURNED.search(paragraph)
    if not found:
        return []
    answer = final_answer(
        run,
        failure,
        lambda e: e["node"] == found[3]
        and is_shortened(found[1] or found[2], e["name"] or e["command"] or str(e["id"])),
    )
    goes_on = answer and parts and parts[0][0] == "committed" and run.has_appended(answer)
    return [] if goes_on else [answer]


def end_of_step(run, e):
    """An engine may report its state only after its answer."""
    seq = e["seq"]
    for later in run.events[seq:]:
        is_input = later["kind"] in ("deliver", "timer", "request")
        if is_input or (later["node"], later["at_us"]) != (e["node"], e["at_us"]):
            break
        seq = later["seq"]
    return seq


def end_of_reason(run, failure, paragraph):
    """Its last moment, and whether the run has gone on since then.  None: it is about a measure,
    and its first sentence names its period."""
    if MEASURES.search(" ".join(failure.get("subjects", ()))):
        return None, False
    answers = deciding_answers(run, failure, paragraph)
    if not answers or not all(answers):
        return failure["seq"], False
    answer = max(answers, key=lambda e: e["seq"])
    if answer["status"] == "ok" and " had then applied " in paragraph:
        return answer["seq"], False
    end = end_of_step(run, answer)
    between = run.events[end : failure["seq"] - 1]
    if failure["at_us"] == answer["at_us"] and all(e["kind"] == "expect" for e in between):
        return failure["seq"], False
    return end, True


def last_held(c, node):
    """The crash before which the node last had the entry, or knew it to be committed; or 0."""

    def has_it(seq):
        s = c.run.state(node, seq)
        return (s.commit if c.awaits_news else s.last[0]) >= c.entry[0]

    return max((e["seq"] for e in c.find("crash", node) if has_it(e["seq"] - 1)), default=0)


def last_contact(c):
    """Of the nodes in the failed condition, with the leader."""
    failure = c.run.event(c.failure)
    nodes = {*failure.get("about", ()), *failure.get("wanted", ())} & c.run.nodes - {c.leader}
    heard = [c.find("deliver", x, sender=c.leader, type=LOG_REQUESTS)[-1:] for x in nodes]
    return min((x[0]["seq"] if x else 0 for x in heard), default=0)


def start_of_refusal(c):
    """A refusal can rest on what happened before the request: on the heartbeats since the lease
    began, or on the entries since the first that a node has not applied.  Else now."""
    leader = c.attempt.request["node"]
    if ended := re.search(rf"lease of \S+ had ended at ({TIME})", c.paragraph):
        longest_lease_us = c.run.longest("election_timeout", leader, c.now)
        return c.run.before(microseconds(ended[1]) * 0.995 - longest_lease_us)
    applied = re.findall(r"had applied its log up to (\d+)", c.paragraph)
    if applied and "'not_caught_up'" in c.paragraph:
        index = min(map(int, applied)) + 1
        return next(x for x in range(c.now + 1) if c.run.state(leader, x).last[0] >= index)
    return c.now


def start_of_wait(c):
    """The moment at which the request was made, or at which the awaited state last held."""
    if c.attempt and not c.is_aside:
        made = c.run.attempts_by_id[c.attempt.request["id"]][0].request["seq"]
        return min(made, start_of_refusal(c))
    if c.entry:
        appends = [e["seq"] for e, _, _ in c.run.origins(c.entry, c.now)[-1:]]
        return max([0, *appends, last_held(c, c.lagging) if c.lagging else 0])
    if not c.run.has_working_leader(c.now):
        led = [x for x in c.run.turns if x <= c.now and c.run.has_working_leader(x)]
        return max(led, default=0)
    subjects = set(c.run.event(c.failure).get("subjects", ()))
    is_about_more = " started " in c.paragraph or "transferring" in c.paragraph
    is_about_contact = subjects <= {"follows", "follower", "sees"} and not is_about_more
    return last_contact(c) if is_about_contact else 0
