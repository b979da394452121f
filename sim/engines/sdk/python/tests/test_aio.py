"""The event loop of a node, and the server around it."""

import asyncio
import contextlib
import traceback

import pytest
import wavetank
import wavetank.aio
import wavetank_asyncio

DAY = 86400 * 10**6


def hosting(main, serve=None):
    """A server whose library is the coroutine main(server)."""
    class Server(wavetank.aio.Server):
        def __init__(self, node):
            super().__init__(node)
            self.task = asyncio.create_task(main(self))

        async def serve(self, request):
            await serve(self, request)

        def propose(self, data):
            return self.run(asyncio.sleep(float(data), "refusal"))

        def report(self, answer):
            pass

    return Server


def timer(name, delay):
    return {"do": "timer", "timer": name, "min": delay, "max": delay}


def deliver(simulator, sender, send):
    message = {"from": sender, "type": send["type"], "raw": send["raw"]}
    return simulator.ask("receive", send["to"], **message)


def test_each_sleep_ends_only_with_its_own_timer(simulate):
    woke = []

    async def sleep(seconds):
        await asyncio.sleep(seconds)
        woke.append(seconds)

    async def main(_):
        await asyncio.gather(*map(sleep, (0.2, 0.05, 0.001, 3600)))

    simulator = simulate(hosting(main))
    simulator.now = 49 * DAY + 1
    assert simulator.actions("start") == [
        timer("election", 200000), timer("heartbeat", 50000), {"do": "wake", "at": 49 * DAY + 1001}]
    simulator.now += 250000
    assert simulator.actions("written", last="0@0") == [] and woke == []
    assert simulator.actions("wake") == [{"do": "wake", "at": 49 * DAY + 3600000001}]
    assert woke == [0.001]
    simulator.ask("timer", timer="election")
    assert woke == [0.001, 0.2]


def test_a_jump_of_the_clock_ends_a_periodic_sleep_once(simulate):
    ticks = []

    async def main(_):
        while True:
            await asyncio.sleep(0.05)
            ticks.append(wavetank.now())

    simulator = simulate(hosting(main))
    simulator.ask("start")
    for simulator.now in (49999, 49 * DAY):  # the first is early, as on a drifting clock
        assert simulator.actions("timer", timer="heartbeat") == [timer("heartbeat", 50000)]
    assert ticks == [49999, 49 * DAY]


def test_a_cancelled_timer_is_stopped(simulate):
    async def main(server):
        server.pending.save(1, "")
        await asyncio.wait_for(server.durable(), 0.2)

    simulator = simulate(hosting(main))
    assert timer("election", 200000) in simulator.actions("start")
    assert simulator.actions("written", last="0@0") == [
        {"do": "timer", "timer": "election", "stop": True}]


def test_a_write_is_awaited_until_its_own_notification(simulate):
    durable = []

    async def write(server, term):
        server.pending.save(term, "")
        await server.durable()
        durable.append(term)

    async def main(server):
        await server.durable()  # nothing is written yet
        server.loop.call_later(1, asyncio.create_task, write(server, 3))
        await asyncio.gather(write(server, 1), write(server, 2))

    simulator = simulate(hosting(main))
    simulator.ask("start")
    simulator.now = 10**6
    simulator.ask("wake")
    for wanted in ([1, 2], [1, 2, 3]):
        simulator.ask("written", last="0@0", writes=1)
        assert durable == wanted


def test_sends_follow_writes_in_the_order_of_their_receivers(simulate):
    async def main(server):
        for to, term in (("n3", 1), ("n2", 2), ("n2", 1)):
            server.send(to, "Ping", term, b"")
        server.pending.save(1, "")

    actions = simulate(hosting(main)).actions("start")
    assert [(a.get("to"), a["term"], a.get("after")) for a in actions] == [
        (None, 1, None), ("n2", 2, "nothing"), ("n2", 1, "nothing"), ("n3", 1, "nothing")]


def test_a_call_gets_its_own_reply_once_or_none(simulate):
    replies = []

    async def main(server):
        while server.node.name == "n1":
            reply = await server.call("n2", "Ping", 1, b"ping", timeout=0.2)
            replies.append(reply and reply.raw)

    async def serve(server, request):
        server.reply(request, "Pong", 1, request.raw.upper())

    simulator = simulate(hosting(main, serve))
    simulator.ask("start", "n2")
    request, wake = simulator.actions("start")
    assert wake == {"do": "wake", "at": 200000}  # not the election timer, despite its length
    (reply,) = deliver(simulator, "n1", request)["do"]
    assert "ignored" not in deliver(simulator, "n2", reply)
    assert "ignored" in deliver(simulator, "n2", reply)
    simulator.now = 200000
    simulator.ask("wake")
    simulator.ask("stop")
    simulator.ask("start", seed=7 << 20)
    assert "ignored" in deliver(simulator, "n2", reply)
    assert replies == [b"PING", None]


def test_a_request_is_refused_only_at_once(simulate):
    simulator = simulate(hosting(lambda _: asyncio.sleep(0)))
    simulator.ask("start")
    assert simulator.ask("propose", data="0")["refused"] == "refusal"
    assert "refused" not in simulator.ask("propose", data="1")


def fail():
    raise KeyError("planted")


async def kept_task(_):
    fail()


async def callback(server):
    server.loop.call_soon(fail)


async def executor(server):
    server.kept = server.loop.run_in_executor(None, fail)


async def future(server):
    server.kept = server.loop.create_future()
    try:
        fail()
    except KeyError as error:
        server.kept.set_exception(error)


@pytest.mark.parametrize("main", [kept_task, callback, executor, future])
def test_an_unhandled_exception_fails_the_call_with_its_traceback(simulate, main):
    with pytest.raises(KeyError) as raised:
        simulate(hosting(main)).ask("start")
    assert traceback.extract_tb(raised.tb)[-1].name == "fail"


def test_handled_and_expected_exceptions_are_no_failures(simulate):
    async def main(server):
        await asyncio.gather(kept_task(server), return_exceptions=True)
        await asyncio.sleep(1)
        server.loop.expected_errors = (KeyError,)
        server.kept = asyncio.create_task(kept_task(server))

    simulator = simulate(hosting(main))
    simulator.ask("start")
    simulator.now = 10**6
    simulator.ask("wake")
    assert simulator.engine.servers["n1"].kept.done()


def test_the_clock_moves_on_for_sleeps_without_a_delay_and_does_not_go_back(simulate):
    async def main(server):
        end = server.loop.time()
        while server.loop.time() <= end:
            await asyncio.sleep(end - server.loop.time())
        return wavetank.now()

    simulator = simulate(hosting(main))
    simulator.ask("start")
    simulator.ask("wake")
    assert wavetank.now() == simulator.engine.servers["n1"].task.result() > simulator.now


def test_a_task_that_never_waits_is_named(simulate, monkeypatch):
    async def spinner(_):
        while True:
            await asyncio.sleep(0)

    monkeypatch.setattr("wavetank._virtual_loop.CALLBACKS_MAX", 100)
    with pytest.raises(RuntimeError, match="never becomes idle.*spinner"):
        simulate(hosting(spinner)).ask("start")


def test_a_crash_ends_all_tasks_at_once_and_drops_their_output(simulate):
    ended = []

    async def main(server):
        try:
            while True:
                with contextlib.suppress(asyncio.CancelledError):
                    await asyncio.sleep(1)
        finally:
            ended.append(server.loop)
            server.send("n2", "Bye", 1, b"")
            fail()

    simulator = simulate(hosting(main))
    simulator.ask("start")
    assert simulator.actions("stop") == []
    assert len(ended) == 1 and ended[0].is_closed()


def test_an_adapters_own_loop_keeps_its_timers_and_lends_a_leader_a_heartbeat(simulate):
    events = []

    class Server(wavetank.Server):
        role = "leader"

        def __init__(self, _):
            self.loop = wavetank_asyncio.Loop()
            assert self.loop.run_until_complete(asyncio.sleep(0, 5)) == 5
            self.loop.call_later(0.05, events.append, "fired")

        def timer(self, name):
            events.append(name)
            self.role = "follower"

        def answer(self, answer):
            delay = self.loop.settle()
            answer.state(self.role, 1, "", "", 0)
            if delay is not None:
                answer.start_timer("election", delay, delay)

        receive = written = propose = lambda *_: None

    simulator = simulate(Server)
    assert simulator.actions("start") == [timer("heartbeat", 50000), timer("election", 50000)]
    simulator.now = 60000
    simulator.ask("written", last="0@0")
    assert events == []
    assert simulator.actions("timer", timer="heartbeat") == [
        {"do": "timer", "timer": "heartbeat", "stop": True}]
    assert events == ["election", "fired"]
