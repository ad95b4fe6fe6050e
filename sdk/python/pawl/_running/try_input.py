"""Keeps the changes that an attempt makes to its input from the next attempt."""

from .._values.structure import copy_of


class TryInput[T]:
    def __init__(self, value: T) -> None:
        self._value = copy_of(value)  # other tasks may change the original

    def take(self) -> T:
        """Returns the input of the next attempt."""
        return copy_of(self._value)
