"""A library may hand a confirmed read to the wrong server. Its client then gets no answer."""

from scripted import play, step

READY = {"do": "ready", "ticket": 1, "index": 0}


def test_only_the_node_that_was_asked_answers_a_read(t):
    steps = [
        "cluster 2",
        'read n1 "get" as query',
        step("n2", READY),
        "expect query pending",
        step("n1", READY),
        'expect query ok "0"',
    ]
    play(t, steps, can=["read"]).expect(0)
