"""An event loop for an adapter that drives it by itself. wavetank_asyncio.py shows how."""

from typing import Any

import wavetank

from ._virtual_loop import VirtualLoop


class Loop(VirtualLoop):
    """An event loop whose clock is that of the node.

    Once the adapter has started one of Wavetank's timers with the delay of settle(), the loop's
    timers fire only when one of Wavetank's does, so that a scenario decides which node times out.
    If that is a leader's election timer, it also serves as the heartbeat timer.
    """

    def __init__(self) -> None:
        super().__init__()
        self._delay: int | None = None  # what settle() has returned during this call
        self._may_fire = True
        self._waits_for_timer = False
        self._has_own_heartbeat = False
        self._borrows_heartbeat = False
        self._role = ""

    def settle(self) -> int | None:
        """Runs until all tasks wait. Returns the microseconds until the first timer is due, or
        None if only a message can wake a task."""
        self.run_until_idle()
        if self._may_fire:
            self.fire([timer for timer in self.timers() if timer.due <= wavetank.now()])
        if not self._has_node:
            self.raise_failure()
        timers = self.timers()
        self._delay = max(1, timers[0].due - wavetank.now()) if timers else None
        return self._delay

    def before_call(self, call: dict[str, Any]) -> None:
        super().before_call(call)
        self._delay = None
        self._may_fire = call["call"] in ("timer", "wake") or not self._waits_for_timer
        if call["call"] == "timer" and self._borrows_heartbeat:
            call["timer"] = "election"

    def after_call(self, answer: wavetank.Answer) -> None:
        super().after_call(answer)
        self._role = answer.fields.get("role", self._role)
        actions = answer.fields["do"]
        timers = [action for action in actions if action["do"] == "timer"]
        started = [timer for timer in timers if "stop" not in timer]
        own = [timer for timer in started if self._delay and timer.get("max") == self._delay]
        self._waits_for_timer |= bool(own)
        self._has_own_heartbeat |= any(timer["timer"] == "heartbeat" for timer in started)
        if self._has_own_heartbeat:
            self._borrows_heartbeat = False
        elif own and self._role == "leader":
            self._borrows_heartbeat = True
            actions.insert(actions.index(own[-1]), {**own[-1], "timer": "heartbeat"})
        elif self._borrows_heartbeat and (timers or self._role != "leader"):
            self._borrows_heartbeat = False
            answer.stop_timer("heartbeat")
