"""Errors of the store, and which exceptions stop only their node."""

import asyncio
import functools

import pytest
import wavetank
import wavetank.aio

ONE = {"storage_errors": {"writes": 1, "reads": 0}}
FAILED = {"do": "storage_error", "op": "write", "what": "append"}


@pytest.fixture
def simulate(simulate):
    return functools.partial(simulate, can=("storage_errors",))


class Plain(wavetank.Server):
    """A command is a line of Python, which runs when the answer is made."""

    def __init__(self, node):
        self.code = ""
        if wavetank.read_fails():
            raise OSError("unreadable")

    receive = timer = written = lambda *_: None

    def propose(self, data):
        self.code = data.decode()

    def answer(self, answer):
        code, self.code = self.code, ""
        exec(code, vars(wavetank) | {"answer": answer})


def run(simulator, code, **fields):
    simulator.ask("start")
    return simulator.actions("propose", ticket=1, data=code, **fields)


def test_the_errors_of_a_call_are_counted_down_and_come_first(simulate):
    code = "while write_fails('append'): pass\nassert not read_fails()\nanswer.save(1, '')"
    actions = run(simulate(Plain), code, storage_errors={"writes": 2, "reads": 0})
    assert actions == [FAILED, FAILED, {"do": "save", "term": 1, "vote": ""}]
    assert not run(simulate(Plain), "assert not write_fails()")


def test_an_exception_right_after_the_error_halts_the_node(simulate):
    actions = run(simulate(Plain), "write_fails('append'); raise OSError('full')", **ONE)
    assert actions == [FAILED, {"do": "halt", "why": "OSError: full", "abrupt": True}]


def test_a_start_can_halt_and_the_next_one_succeeds(simulate):
    simulator = simulate(Plain)
    assert simulator.actions("start", storage_errors={"writes": 0, "reads": 1})[1]["do"] == "halt"
    simulator.ask("stop")
    assert simulator.actions("start") == []


def test_a_halt_with_a_state_is_not_abrupt(simulate):
    code = "write_fails('append'); halt('gave up'); answer.state('follower', 1, '', '', 0)"
    assert run(simulate(Plain), code, **ONE)[1] == {"do": "halt", "why": "gave up", "abrupt": False}


@pytest.mark.parametrize("between", ["answer.save(1, '')", "answer.send('n2', 'Reply', 1)"])
def test_an_exception_after_the_next_write_or_message_is_a_crash(simulate, between):
    with pytest.raises(KeyError):
        run(simulate(Plain), f"write_fails(); {between}; raise KeyError", **ONE)


def test_an_exception_in_a_later_call_is_a_crash(simulate):
    simulator = simulate(Plain)
    run(simulator, "write_fails()", **ONE)
    with pytest.raises(KeyError):
        simulator.ask("propose", ticket=2, data="raise KeyError")


class Tasks(wavetank.aio.Server):
    serve = report = lambda *_: None

    def propose(self, data):
        self.run(self.write(data.decode()))

    async def write(self, how):
        wavetank.write_fails("append")
        if how == "sends":
            self.send("n2", "Reply", 1, b"")
        if how == "other":
            asyncio.create_task(self.fail())
        else:
            await self.fail()

    async def fail(self):
        await asyncio.sleep(0.001)
        raise OSError("late")


def wake_after(simulate, how):
    simulator = simulate(Tasks)
    assert run(simulator, how, **ONE)[0] == FAILED
    simulator.now = 1000
    return simulator.actions("wake")


def test_the_task_that_got_the_error_may_stop_in_a_later_call(simulate):
    assert wake_after(simulate, "same") == [{"do": "halt", "why": "OSError: late", "abrupt": True}]


@pytest.mark.parametrize("how", ["sends", "other"])
def test_any_other_failed_task_is_a_crash(simulate, how):
    with pytest.raises(OSError, match="late"):
        wake_after(simulate, how)
