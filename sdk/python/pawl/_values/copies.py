"""A read of a Map returns a copy. A change of a copy that is not assigned again is reported."""

import itertools
from collections.abc import Callable
from typing import Any, NamedTuple

from . import stored_texts
from .codec import Codec, Mismatch, uncompared

_WATCHED = 1024  # so many unchanged copies are watched, so that an iteration needs the memory of a few pages


class _Copy(NamedTuple):
    value: Any
    plain: Any
    codec: Codec
    map: str
    key: str
    since: int


class Copies:
    """The values of maps that one run holds."""

    def __init__(self) -> None:
        self._all: dict[int, _Copy] = {}
        self._written: dict[tuple[str, str | None], int] = {}  # when an entry was written, or its map cleared
        self._clock = itertools.count(1)
        self._room = 2 * _WATCHED

    def write(self, map: str, key: str | None) -> None:
        self._written[map, key] = next(self._clock)

    def watch(self, map: str, key: str, codec: Codec, value: Any, plain: Any) -> None:
        """Watches a value, which an entry has now."""
        if plain.__class__ not in (list, dict):
            return
        self._all[id(value)] = _Copy(value, plain, codec, map, key, next(self._clock))
        if len(self._all) > self._room:
            for copy in list(self._all.values())[:-_WATCHED]:
                if not self._lost(copy):
                    self._all.pop(id(copy.value), None)
            self._room = 2 * len(self._all)

    def _lost(self, copy: _Copy) -> bool:
        if any(self._written.get((copy.map, key), 0) > copy.since for key in (copy.key, None)):
            return False
        try:
            return bool(uncompared("", copy.codec, copy.value) != copy.plain)
        except Mismatch:
            return True

    def check(self, complain: Callable[[str, str], None]) -> None:
        """Complains of each copy that has changed after the last write of its entry."""
        for copy in filter(self._lost, list(self._all.values())):
            complain("bad_payload", stored_texts.changed_copy(copy.map, copy.key))
