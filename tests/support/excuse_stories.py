"""Traces of recoveries, and what each excuse of the second opinion must say about them."""

from recoveries import NEEDLESSLY_GIVEN_UP
from written_traces import COMPLETENESS, answers, appends, asks, commits, leads, restarts, wiped

X = '1@1 command "add 5"'
ACCEPTS = {"accepts_loss": "yes"}


def durable(node, index):
    return [(node, "disk", {"op": "durable", "state": {"durable": index}})]


def stores(node, entry):
    return appends(node, entry) + durable(node, int(entry.split("@")[0]))


def crashes(*nodes):
    return [(node, "crash", {}) for node in nodes]


def forces(node, last, config):
    state = {"role": "follower", "term": 1, "last": last, "config": config}
    return [*crashes(node), (node, "restart", {"state": state, "forced": "yes", **ACCEPTS})]


def lists(entry="1@1"):
    return [("c", "loss", {"kept": 0, "requests": ["1"], "entries": [entry]})]


# a and b have the acknowledged write.
WRITTEN = (leads("a", 1) + asks(1, "add 5") + stores("a", X) + stores("b", X) + commits("a", 1)
           + answers(1, "5"))
MINORITY = WRITTEN + wiped("b", **ACCEPTS)
C_LEADS = crashes("a") + leads("c", 2)

# For each excuse, a legal case that needs it, and then the nearest illegal ones.
EXCUSES = {
    "is_shut_out": [
        (WRITTEN + lists() + forces("c", "0@0", "c"), []),
        (WRITTEN + lists() + forces("c", "0@0", "b c"), [NEEDLESSLY_GIVEN_UP])],
    "is_left_to_next_leader": [
        (MINORITY + lists() + C_LEADS, []),
        (MINORITY + appends("b", X) + lists() + C_LEADS, []),
        (MINORITY + stores("b", X) + C_LEADS, [COMPLETENESS]),
        (MINORITY + stores("b", X) + restarts("b", 1) + C_LEADS, [COMPLETENESS]),
        (WRITTEN + wiped("c", **ACCEPTS) + C_LEADS, [COMPLETENESS]),
        (MINORITY + appends("a", "2@1 noop") + commits("a", 2) + C_LEADS, [COMPLETENESS])],
}
