"""Claims about the distances between sites, judged by the header's `sites` and `latencies`."""

import re

from grammar import reason
from path_claims import exchanges_messages, is_client, load_command
from run_record import microseconds

PLACE = r"([A-Za-z_][\w-]*)"
RANGE = r"(\d[\w.]*)"
TAKES = rf"\(from {PLACE} to {PLACE} takes {RANGE}, <lines>\)"


def nodes_at(c, place):
    sites = dict(x.split("=") for x in c.run.header.get("sites", ()))
    return sites[place].split() if place in sites else [place]


def bounds(text):
    ends = text.split("..")
    return microseconds(ends[0]), microseconds(ends[-1])


def distance(c, sender, receiver):
    """The bounds of the link's normal latency and the line that sets it, or None."""
    for text in c.run.header.get("latencies", ()):
        found = re.fullmatch(r"(.*?) (<?->) (.*) latency (\S+) line (\d+)", text)
        one, other = found[1].split(), found[3].split()
        is_back = found[2] == "<->" and sender in other and receiver in one
        if sender != receiver and (is_back or (sender in one and receiver in other)):
            return bounds(found[4]), int(found[5])
    return None


@reason("distance of a link", TAKES)
def distance_of_link(c, one, other, span, lines):
    wanted = bounds(span), lines[0]
    return any(distance(c, a, b) == wanted for a in nodes_at(c, one) for b in nodes_at(c, other))


def load_stands_at(c):
    """The nodes whose links it may use."""
    command = load_command(c)
    sites = [x.split("=")[1].split() for x in c.run.header.get("sites", ())]
    own = command["site"]
    return next(x for x in sites if own in x) if "at_site" in command else [own]


@reason(
    "waits for a site",
    rf"(?:(?:<n>|it) )?(waits for|exchanges messages with|with) {PLACE}, {RANGE} away"
    r"( in one direction)? \(<lines>\)",
)
def waits_for_site(c, node, verb, place, span, is_one_way, lines):
    """A node must have a message under way to or from there, and that link that distance.  It
    waits for that site only if it exchanges messages with no other one in this clause."""
    if verb == "waits for" and c.rest.startswith(", and with "):
        return False
    node = c.node = node or c.node
    wanted = bounds(span), lines[0]
    for own in [node] if node else load_stands_at(c):
        for peer in nodes_at(c, place):
            ways = distance(c, own, peer), distance(c, peer, own)
            is_used = exchanges_messages(c, own, [peer]) if node else was_asked(c, peer)
            if is_used and wanted in ways and (ways[0] != ways[1]) == bool(is_one_way):
                return all(not way or way[0][1] <= wanted[0][1] for way in ways)
    return False


@reason("and with near nodes", r"with <ns>")
def with_near_nodes(c, peers):
    return exchanges_messages(c, c.node, peers) if c.node else all(was_asked(c, x) for x in peers)


def was_asked(c, node):
    asked = {x.request["node"] for x in c.run.attempts} | {e["to"] for e in c.run.find("client")}
    return node in asked or c.last == c.now


@reason(
    "client's site",
    rf"{PLACE}, (at|beside) {PLACE},"
    r"(?= (?:waits for|exchanges messages|cannot (?:reach|hear)|has a \w+ link) )",
)
def clients_site(c, client, how, place):
    c.node, c.rest = None, ": it" + c.rest
    c.site = load_command(c)["site"]
    is_at_site = "at_site" in load_command(c)
    return is_client(c, client) and is_at_site == (how == "at") and (
        load_stands_at(c) == nodes_at(c, place)
    )
