"""An asyncio event loop in a node's virtual time. It runs only when it is told to."""

import asyncio
import collections
import contextlib
import contextvars
import math
import threading
from collections.abc import Callable, Iterable, Iterator
from typing import Any, NamedTuple, NoReturn

import wavetank

CALLBACKS_MAX = 200_000  # without becoming idle
# A task may sleep for no time again and again until a deadline has passed.  So a busy loop takes
# time, as a real one does.
CALLBACKS_PER_STEP, STEP_MICROSECONDS = 2000, 100
CANCELLATIONS_MAX = 10  # of a task that catches them while its loop closes


class Timer(NamedTuple):
    due: int  # on the node's clock
    number: int  # orders timers that are due at once
    name: str | None
    handle: asyncio.TimerHandle


class _NoSelector:
    def select(self, timeout: float | None) -> list[Any]:
        if timeout != 0:
            raise RuntimeError("this would block: neither time nor messages come during a call")
        return []


class VirtualLoop(asyncio.BaseEventLoop):
    """Runs callbacks in the order in which they were scheduled, and fires no timer by itself.

    An exception that ends a task, a future or a callback fails the engine, unless the library
    retrieves it during the same call of Wavetank. If it does that later, add the exception's type
    to `expected_errors`. The loop is closed when its node stops.
    """

    expected_errors: tuple[type[BaseException], ...] = ()
    _ready: collections.deque[asyncio.Handle]

    def __init__(self, timer_name: Callable[[int], str | None] = lambda _: None) -> None:
        super().__init__()
        self._selector = _NoSelector()
        self._timer_name = timer_name
        self._timers: list[Timer] = []
        self._timers_made = 0
        self._tasks: dict[asyncio.Task[Any], None] = {}  # a set with a fixed order
        self._failed: list[asyncio.Future[Any]] = []
        self._errors: list[BaseException] = []
        self._spent = range(0)  # the times that a busy loop has left behind
        self._has_node = wavetank._hooks is not None
        if wavetank._hooks is not None:
            wavetank._hooks.append(self)

    # What asyncio calls.

    def time(self) -> float:
        return wavetank.now() / 1e6

    def call_at(  # type: ignore[override]
        self, when: float, callback: Callable[..., object], *args: Any,
        context: contextvars.Context | None = None,
    ) -> asyncio.TimerHandle:
        handle = asyncio.TimerHandle(when, callback, args, self, context)
        seconds = when - self.time()
        if seconds <= 0:
            self._ready.append(handle)
        elif seconds != math.inf:
            delay = max(1, math.ceil(seconds * 1e6 - 0.01))  # a rounding error is no microsecond
            self._timers_made += 1
            self._timers.append(
                Timer(wavetank.now() + delay, self._timers_made, self._timer_name(delay), handle))
        return handle

    def create_future(self) -> asyncio.Future[Any]:
        future = super().create_future()
        future.add_done_callback(self._finished)
        return future

    def create_task(self, coro: Any, **options: Any) -> asyncio.Task[Any]:
        task = super().create_task(coro, **options)
        self._tasks[task] = None  # asyncio itself keeps only weak references
        task.add_done_callback(self._finished)
        return task

    def run_in_executor(  # type: ignore[override]
        self, executor: Any, func: Callable[..., Any], *args: Any
    ) -> asyncio.Future[Any]:
        """Runs the function in the loop, because a thread would not be deterministic."""
        async def call() -> Any:
            return func(*args)

        return self.create_task(call())

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        error = context.get("exception")
        is_expected = "future" in context and isinstance(error, self.expected_errors)
        if error is not None and not is_expected:
            self._errors.append(error)

    def _process_events(self, events: list[Any]) -> None:
        """There are no sockets."""

    def _write_to_self(self) -> None:
        """The loop never sleeps, so nothing has to wake it."""

    def close(self) -> None:
        """Cancels all tasks now, so that their `finally` blocks cannot run in another's call."""
        if self.is_closed():
            return
        for _ in range(CANCELLATIONS_MAX):
            for task in self._tasks:
                task.cancel()
            self.run_until_idle()
        with self._running():
            for coroutine in filter(None, [task.get_coro() for task in self._tasks]):
                with contextlib.suppress(Exception):
                    coroutine.close()
        self._tasks.clear()
        self._timers.clear()
        super().close()

    # What wavetank.run() calls.

    def before_call(self, call: dict[str, Any]) -> None:
        """A call to the loop's node begins."""
        if wavetank.now() in self._spent:
            wavetank._now = self._spent.stop

    def after_call(self, answer: wavetank.Answer) -> None:
        """The call ends."""
        self.raise_failure()

    # What drives the loop.

    def set_running(self, is_running: bool) -> None:
        """Makes this the loop that asyncio.get_running_loop() returns, or ends that."""
        self._thread_id = threading.get_ident() if is_running else None
        asyncio._set_running_loop(self if is_running else None)

    @contextlib.contextmanager
    def _running(self) -> Iterator[None]:
        """The garbage collector may close this loop while another one runs."""
        thread, running = self._thread_id, asyncio._get_running_loop()
        self.set_running(True)
        try:
            yield
        finally:
            self._thread_id = thread
            asyncio._set_running_loop(running)

    def run_until_idle(self) -> None:
        """Runs until every task waits for a timer, a message or a write."""
        if not self._ready:
            return
        with self._running():
            for count in range(1, CALLBACKS_MAX + 1):
                if not self._ready:
                    return
                if count % CALLBACKS_PER_STEP == 0:
                    self._spend_time()
                handle = self._ready.popleft()
                if not handle.cancelled():
                    handle._run()
        if self._ready:
            self._fail_busy()

    def _spend_time(self) -> None:
        now = wavetank.now()
        wavetank._now = now + STEP_MICROSECONDS
        self._spent = range(self._spent.start if now == self._spent.stop else now, wavetank.now())

    def _fail_busy(self) -> NoReturn:
        owner = getattr(self._ready[0]._callback, "__self__", None)  # type: ignore[attr-defined]
        busy = owner if isinstance(owner, asyncio.Task) else self._ready[0]
        raise RuntimeError(f"the event loop never becomes idle; it keeps running {busy}")

    def timers(self) -> list[Timer]:
        """Returns the pending timers, the earliest first."""
        self._timers = sorted(timer for timer in self._timers if not timer.handle.cancelled())
        return list(self._timers)

    def fire(self, timers: Iterable[Timer]) -> None:
        """Fires each timer that is still pending, and runs until idle after each."""
        for timer in timers:
            if not timer.handle.cancelled():
                self._timers.remove(timer)
                self._ready.append(timer.handle)
                self.run_until_idle()

    def _finished(self, future: asyncio.Future[Any]) -> None:
        self._tasks.pop(future, None)  # type: ignore[call-overload]
        if future._log_traceback:  # it has an exception that has not been retrieved
            self._failed.append(future)

    def raise_failure(self) -> None:
        """Raises the first exception that the library has not handled."""
        for future in self._failed:
            if future._log_traceback:
                self.call_exception_handler({"future": future, "exception": future.exception()})
        self._failed.clear()
        if self._errors:
            raise self._errors.pop(0)
