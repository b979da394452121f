"""wavetank_asyncio.py - for a library with coroutines: they live in the time of the simulator.

    self.loop = wavetank_asyncio.Loop()             # one for each Server
    self.loop.create_task(library.main())           # in __init__()
    ...
    delay = self.loop.settle()                      # at the beginning of answer()
    if delay is not None:                           # it wants to wake up then
        answer.start_timer("election", delay, delay)
"""
import asyncio
import math
from typing import Optional

import wavetank


class Loop(asyncio.SelectorEventLoop):
    """An event loop whose clock is that of the node."""

    def time(self) -> float:
        return wavetank.now() / 1e6

    def settle(self) -> Optional[int]:
        """Has them run until all of them wait.  Gives the microseconds until the first wants to
        wake up; None: only a message can wake them."""
        while True:
            timers = [timer for timer in self._scheduled if not timer.cancelled()]  # type: ignore
            first = min((timer.when() for timer in timers), default=math.inf) - self.time()
            if not self._ready and first > 0:  # type: ignore
                return None if first == math.inf else math.ceil(first * 1e6)
            self.call_soon(self.stop)
            self.run_forever()
