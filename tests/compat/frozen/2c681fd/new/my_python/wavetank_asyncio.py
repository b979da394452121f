"""An event loop in virtual time, for an adapter that drives it by itself.

    self.loop = wavetank_asyncio.Loop()             # one for each Server
    self.loop.create_task(library.main())           # in __init__()
    ...
    delay = self.loop.settle()                      # at the beginning of answer()
    if delay is not None:
        answer.start_timer("election", delay, delay)

wavetank.aio.Server does this for you, and adds awaitable writes and calls.
"""

from wavetank._manual_loop import Loop

__all__ = ["Loop"]
