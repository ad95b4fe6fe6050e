"""The time and the random values that are the same in each attempt of a method or a workflow."""

import hashlib

from .._wire.messages import Message


class Steady:
    def __init__(self, now: int, seed: str) -> None:
        self.now: int = now  # the recorded clock, in Unix milliseconds
        self._seed = seed
        self._draws: dict[str, int] = {}

    def draw(self, name: str) -> bytes:
        """Returns the next random bytes with a name."""
        n = self._draws[name] = self._draws.get(name, 0) + 1
        return hashlib.sha256(f"{self._seed}\n{name}\n{n}".encode()).digest()


class MethodClock(Steady):
    """The values of a method. Only some attempts run `activate`, so that hook must shift none of them."""

    def __init__(self, run: Message) -> None:
        super().__init__(run["now"], run["method_seed"])
        self.in_activate = False
        self._start = self.now

    def advance(self, to: int) -> int:
        """Takes the time at which a step has ended, and returns the new time."""
        self.now = max(self.now, to)
        return self.now

    def end_activate(self) -> None:
        self.in_activate, self.now = False, self._start

    def draw(self, name: str) -> bytes:
        return super().draw(f"activate\n{name}" if self.in_activate else name)
