"""A reply that never comes is explained by the refusal of its request."""

import pytest

PRE_VOTE = "cluster 3; option pre_vote on; preset elected n1; campaign n2; settle"
STORIES = {
    "n1 refused the last PreVote of n2 (line 5): it was the leader.": (
        f"{PRE_VOTE}; expect sent n1 -> n2 PreVoteReply granted yes"
    ),
    "n3 refused the last PreVote of n2 (line 5): it still hears a leader.": (
        f"{PRE_VOTE}; expect sent n3 -> n2 PreVoteReply granted yes"
    ),
    "n3 ignored the last RequestVote of n2 (line 5): the leader lives": (
        "cluster 3; option check_quorum on; preset elected n1; campaign n2; "
        "settle until message n3 -> n2 RequestVoteReply"
    ),
    "n3 refused the last InstallSnapshot of n1 (line 11): it is in a later term.": (
        'cluster 3; elect n1; isolate n3; propose n1 "add 1"; settle; snapshot n1; heal; '
        "heartbeat n1; settle until InstallSnapshot; timeout n3; deliver InstallSnapshot; "
        "expect sent n3 -> n1 InstallSnapshotReply done yes"
    ),
}


@pytest.mark.parametrize("reason", STORIES)
def test_the_refusal_is_the_reason(t, reason):
    t.write("x.scenario", STORIES[reason].replace("; ", "\n") + "\n")
    t.wavetank("run", "x.scenario").expect(1, reason, not_out="may wait for something else")


def test_a_diagram_does_not_say_that_the_leader_hears_a_leader(t):
    t.write("x.scenario", PRE_VOTE.replace("; ", "\n") + "\n")
    t.wavetank("render", "x.scenario", "-o", "-").expect(0, "n1: it is the leader")
