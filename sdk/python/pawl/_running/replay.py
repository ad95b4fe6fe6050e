"""The state of a workflow's attempt, to which the engine hands over one end at a time."""

from collections.abc import Callable
from typing import Any

from .._wire.messages import Message
from .ahead import Ahead
from .skipping import Timers
from .steady import Steady


class Replay(Steady):
    def __init__(self, run: Message) -> None:
        super().__init__(run["now"], run["seed"])
        self.replays: bool = run.get("replays", False)  # an earlier attempt has run the code that runs now
        self.waits: set[object] = set()  # the requests and actions whose ends the code has not got
        self.ahead = Ahead()
        self.threads = False  # a step has come from another thread or event loop than that of the function
        self.acting = False  # a plain function is in the code of an action
        self.stays = False  # the last answer to `idle` had `stay`
        # The timers and pool jobs of the code, each with a function that reports whether it is over.
        self.wakers: dict[object, Callable[[], bool]] = {}
        self.losers: dict[Any, list[str]] = {}  # by task of losers.py: the waits whose events it received
        self.timers = Timers()
        self.has_input = False  # until then the run records nothing, so that a start with a valid input can replace it
        self.caught_all_at = 0  # see former_handlers.py

    def advance(self, m: Message) -> None:
        """Takes the clock from the message with which a step ends."""
        self.now, self.replays = m["now"], m.get("replays", False)

    def idleness(self) -> Message:
        """Returns the fields of the answer to `idle`. Code without an open step waits for something of its own."""
        if self.threads:
            return {"threads": True}
        self.stays = self._has_waker() or not self.waits
        return {"stay": True} if self.stays else {}

    def may_take(self) -> bool:
        """Reports whether the code, once it is idle, may take an answer that was sent ahead."""
        return bool(self.ahead.answers) and not self.threads and not self._has_waker()

    def _has_waker(self) -> bool:
        while self.wakers:
            waker, is_over = self.wakers.popitem()
            if not is_over():
                self.wakers[waker] = is_over
                return True
        return False
