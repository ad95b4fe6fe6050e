"""Keeps the fields of a recorded value that its type lacks, as after a rollback or a rename by mistake."""

import os
from collections import defaultdict, deque
from collections.abc import Iterator
from typing import Any, NamedTuple

from .._wire.errors import PawlError
from .._wire.messages import Message, dumps
from .codec import Codec, Mismatch, at, uncompared
from .compare import is_dict, is_sequence, lost, warn_of_lost
from .former import as_declared, former_names_of
from .members import is_empty


class _Ambiguous(Exception):
    """Several neighbouring items of a list have changed."""


class Unknown(NamedTuple):
    """A recorded value with such fields."""

    name: str  # Type.field
    codec: Codec
    recorded: Any
    known: Any  # recorded, after it was decoded and encoded

    def kept_in(self, plain: Any) -> Any:
        """Returns a later value with the unknown fields. A field stays with its object, and goes with that."""
        try:
            kept = _keep(self.recorded, self.known, plain)
        except _Ambiguous:
            text = f"an item of a list in {self.name} has a recorded field that its type lacks"
            advice = f"restore the field, or set PAWL_CHECK_IGNORE={self.name} to drop it"
            raise PawlError("bad_state", f"{text}, and cannot be found among the changed items: {advice}") from None
        try:  # a validator may read such a field, to migrate it
            return kept if self._recoded(kept) == self._recoded(plain) else plain
        except Mismatch:
            return plain

    def finding_of_read(self, value: Any) -> Message | None:
        """Returns the body of the op unknown_field, if an unknown field may have been renamed. `value` is decoded."""
        formers = former_names_of(self.codec)
        for path, name, recorded, known in _unknown_members("", value, self.recorded, self.known):
            if formers.get(name) in known:
                return {"stored": name, "own": formers[name], "both": True}
            if absent := [field for field in known if field not in recorded]:
                return None if self._reads_unknown() else {"stored": name, "own": absent[0], "path": path}
        return None

    def finding_of_write(self, kept: Any, plain: Any) -> Message | None:
        """Returns the body of that op, if kept_in added an unknown field to a later value."""
        return next(({"stored": name} for _, name, _, _ in _unknown_members("", None, kept, plain)), None)

    def _reads_unknown(self) -> bool:
        """Reports whether an alias or a validator reads such a field. A default that differs each time says nothing."""
        try:
            is_stable = self._recoded(self.recorded) == self.known
            return bool(is_stable and self._recoded(_without_unknown(self.recorded, self.known)) != self.known)
        except Mismatch:
            return True

    def _recoded(self, plain: Any) -> Any:
        return uncompared("", self.codec, at("", self.codec.decode, plain))


def changed_on_purpose() -> list[str]:
    return os.environ.get("PAWL_CHECK_IGNORE", "").replace(",", " ").split()


def unknown_of(name: str, id: str, codec: Codec, value: Any, recorded: Any, known: Any) -> Unknown | None:
    """Looks for unknown fields in a value that has just been decoded, and logs them."""
    if recorded == known:
        return None
    recorded = as_declared(codec, recorded)
    if not any(lost("", recorded, known)) or name in changed_on_purpose():
        return None
    recorded = without_computed(codec, value, recorded, known)
    warn_of_lost(name, id, recorded, known)
    return Unknown(name, codec, recorded, known) if any(lost("", recorded, known)) else None


def _unknown_members(path: str, value: Any, recorded: Any, known: Any) -> Iterator[tuple[str, str, Any, Any]]:
    """Yields the path, the name and both forms of the object of each unknown field that is not empty.

    The decoded value, which may be None, tells the keys of a dict from fields: the path has `*` for them.
    """
    if recorded.__class__ is known.__class__ is list:
        items = list(value) if is_sequence(value) and len(value) == len(known) else [None] * len(known)
        for forms in zip(items, recorded, known, strict=False):
            yield from _unknown_members(path, *forms)
    elif recorded.__class__ is known.__class__ is dict:
        entries = dict(zip(known, value.values(), strict=False)) if is_dict(value) else None
        for name, member in recorded.items():
            if name in known:
                step, part = (name, getattr(value, name, None)) if entries is None else ("*", entries.get(name))
                yield from _unknown_members(f"{path}.{step}", part, member, known[name])
            elif not is_empty(member):
                yield path, name, recorded, known


def _without_unknown(recorded: Any, known: Any) -> Any:
    if recorded.__class__ is known.__class__ is dict:
        return {name: _without_unknown(member, known[name]) for name, member in recorded.items() if name in known}
    if recorded.__class__ is known.__class__ is list and len(recorded) == len(known):
        return list(map(_without_unknown, recorded, known))
    return recorded


def without_computed(codec: Codec, value: Any, recorded: Any, known: Any) -> Any:
    """Removes the computed fields of pydantic, which earlier releases have recorded."""

    def prune(recorded: Any, whole: Any, known: Any) -> Any:
        if recorded.__class__ is whole.__class__ is known.__class__ is dict:
            return {
                name: prune(member, whole.get(name), known.get(name))
                for name, member in recorded.items()
                if name in known or name not in whole
            }
        if recorded.__class__ is whole.__class__ is known.__class__ is list and len(recorded) == len(known):
            return list(map(prune, recorded, whole, known))
        return recorded

    return prune(recorded, uncompared("", codec.whole or codec, value), known)


def _keep(recorded: Any, known: Any, later: Any) -> Any:
    if recorded == known or not (recorded.__class__ is known.__class__ is later.__class__):
        return later
    if later.__class__ is dict:
        unknown = {name: member for name, member in recorded.items() if name not in known and name not in later}
        return {name: _keep(recorded.get(name), known.get(name), member) for name, member in later.items()} | unknown
    if later.__class__ is list and len(recorded) == len(known):
        return _keep_items(recorded, known, later)
    return later


def _keep_items(recorded: list[Any], known: list[Any], later: list[Any]) -> list[Any]:
    """An item is recognized if it is unchanged, or if it is the only changed one between unchanged ones."""
    places = defaultdict[str, deque[int]](deque)
    for i, item in enumerate(known):
        places[dumps(item)].append(i)
    sources = {j: same.popleft() for j, item in enumerate(later) if (same := places[dumps(item)])}
    added = _gaps(len(later), set(sources))
    for gap, gone in _gaps(len(known), set(sources.values())).items():
        if len(gone) == len(added[gap]) == 1:
            sources[added[gap][0]] = gone[0]
        elif added[gap] and any(any(lost("", recorded[i], known[i])) for i in gone):
            raise _Ambiguous
    return [
        _keep(recorded[sources[j]], known[sources[j]], item) if j in sources else item for j, item in enumerate(later)
    ]


def _gaps(length: int, unchanged: set[int]) -> defaultdict[int, list[int]]:
    """Returns the indexes of the changed items, by the number of unchanged items before them."""
    gaps, gap = defaultdict[int, list[int]](list), 0
    for i in range(length):
        if i in unchanged:
            gap += 1
        else:
            gaps[gap].append(i)
    return gaps
