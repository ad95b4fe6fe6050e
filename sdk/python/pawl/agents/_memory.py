"""Records the changes that a tool or a callback makes to objects in memory, and makes them again in a replay.

A change is made again only where the object has the value from before the change. So an object that outlives an attempt
is not changed twice, and the changes of parallel tools may be replayed in any order.
"""

import contextlib
import dataclasses
import functools
import logging
import types
import zlib
from collections.abc import Callable, Generator, Iterator, Sequence
from datetime import date
from typing import Any, NamedTuple, cast

from .._running.misuse import log_once
from .._values import stored_texts
from .._values.codec import FAULTS
from .._values.snapshot import Snapshot, rebuilt
from .._wire.sizes import VALUE_LIMIT

_MOST_VALUES = 50_000  # in one view; they are compared for each step
_MAX_DEPTH = 32
_ABSENT = object()
# By package and name, since the frameworks need not be installed.
_MACHINERY = {
    "pawl": {"Actor", "Recording"},
    "agents": {"AgentBase", "FunctionTool", "RunContextWrapper"},
    "pydantic_ai": {"AbstractAgent", "AbstractToolset", "Model", "RunContext"},
}

Change = list[Any]  # the path, the digest of the old value, and the new value unless the field was removed


@functools.lru_cache(1024)
def _is_machinery(kind: type) -> bool:
    return any(c.__name__ in _MACHINERY.get(c.__module__.partition(".")[0], ()) for c in kind.__mro__)


def _cells(function: types.FunctionType) -> dict[str, types.CellType]:
    return dict(zip(function.__code__.co_freevars, function.__closure__ or (), strict=True))


def _members(value: Any, is_root: bool) -> dict[Any, Any] | None:
    """Returns None for a scalar, and for an object that is not data, such as a client or an agent."""
    kind: Any = value.__class__
    if issubclass(kind, dict):
        return {**value}
    if issubclass(kind, (list, tuple)):
        return dict(enumerate(cast(Sequence[Any], value)))
    if issubclass(kind, set):
        return dict.fromkeys(value, True)
    if issubclass(kind, functools.partial):
        return dict(enumerate((value.func, *value.args)))
    if isinstance(value, types.FunctionType):
        return _cells(value)
    if isinstance(value, types.CellType):
        return {} if value == types.CellType() else {"cell_contents": value.cell_contents}
    if isinstance(value, (type, types.ModuleType)) or _is_machinery(kind):
        return None
    if dataclasses.is_dataclass(kind) and not hasattr(value, "__dict__"):
        return {field.name: getattr(value, field.name, None) for field in dataclasses.fields(kind)}
    is_data = dataclasses.is_dataclass(kind) or hasattr(kind, "model_fields") or kind is types.SimpleNamespace
    if not (is_data or is_root) or not hasattr(value, "__dict__"):
        return None
    attributes: dict[str, Any] = value.__dict__
    return {name: member for name, member in attributes.copy().items() if is_data or name[0] != "_"}


class View(NamedTuple):
    """A value, and its fields at one moment."""

    value: Any
    members: dict[Any, View] | None = None

    def digest(self) -> int:
        """Leaves out what differs between attempts: addresses and times."""
        if self.members is not None:
            text = str(sorted((View(key).digest(), member.digest()) for key, member in self.members.items()))
        else:
            text = "" if isinstance(self.value, date) else repr(self.value).partition(" at 0x")[0]
        return zlib.crc32(text.encode(errors="replace"))


def _log(text: str) -> None:
    log_once(logging.WARNING, text)


def view_of(root: object, depth: int = 0, note_loss: Callable[[str], None] = _log) -> View:
    path: set[int] = set()
    room = _MOST_VALUES

    def visit(value: object) -> View:
        nonlocal room
        if value is None or isinstance(value, (str, int, float)) or id(value) in path or len(path) > _MAX_DEPTH:
            return View(value)
        if (members := _members(value, depth + len(path) == 0)) is None:
            return View(value)
        if len(members) > room:
            note_loss(stored_texts.context_too_large(type(root).__name__, _MOST_VALUES))
            return View(value)
        room -= len(members)
        path.add(id(value))
        view = View(value, {key: visit(member) for key, member in members.items()})
        path.remove(id(value))
        return view

    return visit(root)


def differences(old: View, new: View, path: tuple[Any, ...] = ()) -> Iterator[tuple[tuple[Any, ...], View, Any]]:
    """Yields the path, the old view and the new value of each field that was assigned, added or removed."""
    if old.value is not new.value:
        yield path, old, new.value
    elif old.members is not None and new.members is not None:
        for key, member in new.members.items():
            yield from differences(old.members.get(key, View(_ABSENT)), member, (*path, key))
        for key in reversed(old.members):
            if key not in new.members:
                yield (*path, key), old.members[key], _ABSENT


def _member(owner: Any, key: Any) -> Any:
    if issubclass(owner.__class__, dict):
        return owner.get(key, _ABSENT)
    if issubclass(owner.__class__, list) and isinstance(key, int):
        return owner[key] if key < len(owner) else _ABSENT
    return (_members(owner, True) or {}).get(key, _ABSENT)


def _applied(root: object, change: Change) -> bool:
    """Makes a change if the field has its old value."""
    *path, key = rebuilt(change[0])
    owner: Any = functools.reduce(_member, path, root)
    if owner is _ABSENT or owner is None or view_of(_member(owner, key), 1).digest() != change[1]:
        return False
    values = [rebuilt(value) for value in change[2:]]
    if issubclass(owner.__class__, list):
        if key > len(owner):
            return False
        owner[key : key + 1] = values
    elif issubclass(owner.__class__, set):
        owner ^= {key}
    elif issubclass(owner.__class__, dict):
        owner.__setitem__(key, *values) if values else owner.pop(key)
    else:
        object.__setattr__(owner, key, *values) if values else object.__delattr__(owner, key)
    return True


class Tracked:
    """An object that open steps may change. Each change goes into the record of the next step that ends."""

    def __init__(self, root: object) -> None:
        self.steps = 0
        self._root = root
        self._view: View | None = None  # None while the steps only replay
        self._unrecorded: list[Change] = []
        self._waiting: list[Change] = []  # for the change of another open step
        self.loss = ""  # why the records lack a change

    def _note_loss(self, text: str) -> None:
        self.loss = self.loss or text

    def _new_view(self) -> View:
        return view_of(self._root, note_loss=self._note_loss)

    def begin(self) -> None:
        self._view = self._view or self._new_view()

    def changes(self) -> list[Change]:
        """Returns the changes that no record has."""
        assert self._view
        old, self._view = self._view, self._new_view()
        changes, self._unrecorded = self._unrecorded, []
        for path, before, value in differences(old, self._view):
            try:
                after = [] if value is _ABSENT else [Snapshot(VALUE_LIMIT).of(value)]
                changes.append([Snapshot().of(path), before.digest(), *after])
            except FAULTS:
                self._note_loss(stored_texts.context_without_data(type(value).__name__, type(self._root).__name__))
                return []  # the others may depend on it, as a flag does on a connection
        return changes

    def replay(self, changes: list[Change]) -> None:
        if self._view:
            self._unrecorded = self.changes()
        waiting, count = changes + self._waiting, -1
        while len(waiting) != count:
            count, waiting = len(waiting), [change for change in waiting if not _applied(self._root, change)]
        self._waiting, self._view = waiting, self._view and self._new_view()


class Memory:
    """The objects of the open steps."""

    def __init__(self) -> None:
        self._tracked: dict[int, Tracked] = {}

    @contextlib.contextmanager
    def tracking(self, roots: Sequence[object]) -> Generator[list[Tracked]]:
        objects = [self._tracked.setdefault(id(root), Tracked(root)) for root in roots]
        for tracked in objects:
            tracked.steps += 1
        try:
            yield objects
        finally:
            for root, tracked in zip(roots, objects, strict=True):
                tracked.steps -= 1
                if not tracked.steps:
                    del self._tracked[id(root)]
