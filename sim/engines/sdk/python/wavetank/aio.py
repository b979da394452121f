"""Hosts a Raft library that uses asyncio.

    class Server(wavetank.aio.Server):
        def __init__(self, node):
            super().__init__(node)
            self.raft = library.Raft(node.name, storage=self, transport=self)
            asyncio.create_task(self.raft.run())

        async def serve(self, request):
            reply = await self.raft.handle(decode(request.raw))
            self.reply(request, reply.type, reply.term, encode(reply))

        def propose(self, data):
            return self.run(self.raft.submit(data))

        def report(self, answer):
            answer.state(self.raft.role, self.raft.term, ...)

Each node has its own event loop, which follows the node's clock. It is the running loop during
every call to the node, and runs until all tasks wait before Wavetank gets the answer.

There are no sockets or subprocesses, and run_in_executor() runs its function in the loop. If the
library reads time.monotonic(), call wavetank.use_virtual_clock() before you import it.
"""

import abc
import asyncio
import collections
import struct
from collections.abc import Coroutine
from dataclasses import dataclass
from typing import Any, TypeVar

import wavetank

from ._virtual_loop import VirtualLoop

__all__ = ["Request", "Server"]

T = TypeVar("T")
_HEADER = struct.Struct("!?Q")  # before a message's bytes: is it a reply, and its call's ID
_WRITES = ("save", "append", "install")


@dataclass(frozen=True)
class Request(wavetank.Message):
    """A message of Server.send() or Server.call()."""

    call_id: int = 0  # 0: no call waits for a reply


class _NodeLoop(VirtualLoop):
    def before_call(self, call: dict[str, Any]) -> None:
        super().before_call(call)
        self.set_running(True)

    def after_call(self, answer: wavetank.Answer) -> None:
        self.set_running(False)
        super().after_call(answer)


class Server(wavetank.Server):
    """One node. Write serve(), propose() and report(), and the optional calls of wavetank.Server.

    `pending` is an Answer that tasks may add to at any time: writes, applied entries, ready reads.
    It becomes part of the next answer.

    An exception that ends a task, a future or a callback fails the engine with its traceback,
    unless the library retrieves it during the same call. If it does that later, add the exception's
    type to `self.loop.expected_errors`. When the node stops, its tasks are cancelled, and what they
    then write or send is dropped.
    """

    def __init__(self, node: wavetank.Node) -> None:
        self.node = node
        self.pending = wavetank.Answer()
        self.loop = _NodeLoop(lambda delay: None if self.__times_call else self.timer_name(delay))
        self.loop.set_running(True)
        self.__times_call = False
        self.__sends = wavetank.Answer()
        self.__calls: dict[tuple[str, int], asyncio.Future[wavetank.Message | None]] = {}
        self.__calls_made: collections.Counter[str] = collections.Counter()
        self.__writes_answered = self.__writes_durable = 0
        self.__waiting: collections.deque[tuple[int, asyncio.Future[None]]] = collections.deque()
        self.__requested: dict[str | None, int] = {}  # the due time of each timer; None: wake

    # What you write.

    @abc.abstractmethod
    async def serve(self, request: Request) -> None:
        """Handles a message that is no reply, in a task of its own."""

    @abc.abstractmethod
    def report(self, answer: wavetank.Answer) -> None:
        """Calls answer.state(). All tasks are waiting."""

    def timer_name(self, delay: int) -> str | None:
        """Says which of a scenario's timers a sleep or timeout of `delay` microseconds is.

        "election" and "heartbeat" expire only with Wavetank's timer of that name, so `timeout n1`
        and `heartbeat n1` work. None expires as time flows. The default decides by the length.
        Override it if other sleeps of the library have such lengths; asyncio.current_task() is the
        task that starts the timer.
        """
        if delay == self.node.heartbeat:
            return "heartbeat"
        return "election" if self.node.election[0] <= delay <= self.node.election[1] else None

    # What you call.

    def run(self, coroutine: Coroutine[Any, Any, T]) -> T | None:
        """Starts a task and runs until all tasks wait. Returns its result, or None if it is still
        waiting. Use it in propose() and the like, which must refuse at once."""
        assert asyncio.current_task() is None, "a task must await the coroutine instead"
        task = self.loop.create_task(coroutine)
        self.loop.run_until_idle()
        return task.result() if task.done() else None

    def durable(self) -> asyncio.Future[None]:
        """Completes when all writes that were added to `pending` so far are durable."""
        future: asyncio.Future[None] = self.loop.create_future()
        writes = self.__writes_answered + self.__has_write(self.pending)
        if writes > self.__writes_durable:
            self.__waiting.append((writes, future))
        else:
            future.set_result(None)
        return future

    def send(self, to: str, type: str, term: int, raw: bytes, **values: Any) -> None:
        """Sends a message to serve() of another node; the arguments are those of Answer.send().

        It does not wait for the disk, because that is the library's task. The messages of one call
        follow its writes and are ordered by receiver, whatever order the tasks ran in.
        """
        self.__send(to, type, term, _HEADER.pack(False, 0) + raw, values)

    async def call(self, to: str, type: str, term: int, raw: bytes, timeout: float | None = None,
                   **values: Any) -> wavetank.Message | None:
        """Sends a message and returns its reply, or None after `timeout` seconds."""
        self.__calls_made[to] += 1
        # The seed differs at each boot, so a reply from before a restart matches no new call.
        key = to, (self.node.seed + self.__calls_made[to]) % 2**63 + 1
        self.__send(to, type, term, _HEADER.pack(False, key[1]) + raw, values)
        future = self.__calls[key] = self.loop.create_future()
        timer = None
        if timeout is not None:
            self.__times_call = True
            timer = self.loop.call_later(timeout, self.__complete, key, None)
            self.__times_call = False
        try:
            reply: wavetank.Message | None = await future
            return reply
        finally:
            del self.__calls[key]
            if timer:
                timer.cancel()

    def reply(self, request: Request, type: str, term: int, raw: bytes, **values: Any) -> None:
        """Sends the reply that completes the sender's call()."""
        self.__send(request.sender, type, term, _HEADER.pack(True, request.call_id) + raw, values)

    # What wavetank.run() calls.

    def receive(self, message: wavetank.Message) -> str | None:
        if 0 < len(message.raw) < _HEADER.size:
            return "not understood: it lacks the header of wavetank.aio"
        is_reply, call_id = _HEADER.unpack_from(message.raw) if message.raw else (False, 0)
        parts = (message.sender, message.type, message.raw[_HEADER.size:], message.term,
                 message.values)
        if not is_reply:
            self.loop.create_task(self.serve(Request(*parts, call_id)))
        elif not self.__complete((message.sender, call_id), wavetank.Message(*parts)):
            return "no call waits for this reply"
        return None

    def timer(self, name: str) -> str | None:
        self.__expire(name)
        return None

    def wake(self) -> None:
        self.__expire(None)

    def written(self, last: wavetank.EntryID) -> str | None:
        self.__writes_durable += 1
        while self.__waiting and self.__waiting[0][0] <= self.__writes_durable:
            _, future = self.__waiting.popleft()
            if not future.cancelled():
                future.set_result(None)
        return None

    def answer(self, answer: wavetank.Answer) -> None:
        self.loop.run_until_idle()
        self.loop.raise_failure()  # before report() stumbles over what the failure left
        actions = answer.fields["do"] + self.pending.fields["do"]
        answer.fields.update(self.pending.fields, do=actions)
        self.pending.fields = {"do": []}
        self.report(answer)
        self.__writes_answered += self.__has_write(answer)
        actions += sorted(self.__sends.fields["do"], key=lambda send: send["to"])
        self.__sends.fields["do"].clear()
        self.__request_timers(answer)

    @staticmethod
    def __has_write(answer: wavetank.Answer) -> bool:
        return any(action["do"] in _WRITES for action in answer.fields["do"])

    def __send(self, to: str, type: str, term: int, raw: bytes, values: dict[str, Any]) -> None:
        values.setdefault("after", "nothing")
        self.__sends.send(to, type, term, raw, **values)

    def __complete(self, key: tuple[str, int], reply: wavetank.Message | None) -> bool:
        future = self.__calls.get(key)
        if future is None or future.done():
            return False
        future.set_result(reply)
        return True

    def __expire(self, name: str | None) -> None:
        # A drifting clock can be slightly behind the time for which Wavetank's timer was started.
        now = wavetank.now()
        limits = {None: now, name: max(now, self.__requested.pop(name, now))}
        self.loop.fire([t for t in self.loop.timers() if t.due <= limits.get(t.name, -1)])

    def __request_timers(self, answer: wavetank.Answer) -> None:
        earliest = {timer.name: timer.due for timer in reversed(self.loop.timers())}
        for name in ("election", "heartbeat", None):
            due = earliest.pop(name, None)
            if due == self.__requested.get(name):
                continue
            if due is None:
                del self.__requested[name]
                answer.stop_timer(name) if name else answer.stop_wake()
            else:
                self.__requested[name] = due
                delay = max(1, due - wavetank.now())
                answer.start_timer(name, delay, delay) if name else answer.wake_at(due)
        if earliest:
            raise ValueError(f"timer_name() returned {next(iter(earliest))!r}; "
                             "it must return 'election', 'heartbeat' or None")
