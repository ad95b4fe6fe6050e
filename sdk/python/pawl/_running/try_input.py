"""Keeps the changes that an attempt makes to its input from the next attempt."""

import contextlib
import logging
from collections.abc import Callable
from typing import Generic, TypeVar

from .._values.structure import copy_of
from .edition import Rules
from .misuse import log_once

T = TypeVar("T")


class TryInput(Generic[T]):
    """Edition 2 notices a change by `encode`. A caller that has the result of that passes it as `encoded`."""

    def __init__(self, what: str, value: T, encode: Callable[[T], object] = repr, encoded: object = None) -> None:
        self._what, self._encode, self._encoded = what, encode, encoded
        self._copies = Rules.OWN_INPUTS.holds()
        self._value = copy_of(value) if self._copies else value  # other tasks may change the original
        self._taken = False

    def take(self) -> T:
        """Returns the input of the next attempt."""
        if self._copies:
            return copy_of(self._value)
        if Rules.CHANGED_INPUTS_ARE_NAMED.holds():
            with contextlib.suppress(Exception):  # a warning must not fail the attempt
                self._warn_of_change()
        self._taken = True
        return self._value

    def _warn_of_change(self) -> None:
        if self._encoded is None:
            self._encoded = self._encode(self._value)
        elif self._taken and self._encode(self._value) != self._encoded:
            advice = "change a copy, or declare pawl.edition(3), in which each attempt gets its own copy"
            log_once(
                logging.WARNING, f"an attempt of {self._what} changed the input that the next attempt gets: {advice}"
            )
