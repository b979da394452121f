"""`check --engine` notices an engine that is not deterministic, also in rare situations."""

import shlex
import sys

import pytest
from harness import ROOT

# The Python example with a statement before each answer, and one at a clean shutdown.
ENGINE = f"""
import random, sys
sys.path.insert(0, {ROOT + "/sim/engines/examples/python"!r})
import main, wavetank

PROCESS_SEED = random.getrandbits(64)

class Server(main.Server):
    def __init__(self, node):
        super().__init__(node)
        self.seed = node.seed

    def answer(self, answer):
        %s
        super().answer(answer)

    def shutdown(self):
        %s

wavetank.run(wavetank.About("dice", "1", main.MESSAGES, reset=True, deterministic=%s,
                            cannot=("applied",)), Server)
"""
SHUFFLE = "random.shuffle(self.raft.ready.messages)"


def checked(t, answer="pass", shutdown="pass", declared=True):
    script = t.write("engine.py", ENGINE % (answer, shutdown, declared))
    return t.wavetank("check", "--engine", shlex.join([sys.executable, "-S", script]))


def raise_term(number):
    """Only the random runs compare what follows a shutdown."""
    return f"self.raft.ready.save_state = True; self.raft.term += {number} % 10**9"


@pytest.mark.slow
@pytest.mark.long
def test_messages_in_random_order_are_noticed(t):
    checked(t, SHUFFLE).expect(1, out=["wrong   deterministic", "1 wrong"])


@pytest.mark.slow
@pytest.mark.long
def test_a_difference_that_only_random_runs_reach_is_noticed(t):
    for number in ("random.getrandbits(64)", "PROCESS_SEED"):
        checked(t, shutdown=raise_term(number)).expect(
            1, out=["wrong   deterministic     random run", "differs from its event"]
        )


@pytest.mark.slow
@pytest.mark.long
def test_numbers_from_the_nodes_seed_are_deterministic(t):
    checked(t, shutdown=raise_term("self.seed")).expect(0, out="ok      deterministic")


@pytest.mark.slow
@pytest.mark.long
def test_a_declared_difference_is_not_tried(t):
    checked(t, SHUFFLE, declared=False).expect(0, out="-       deterministic")
