"""Hosted classes, and the state of their objects. Changes are found by comparing fields with their recorded text."""

import contextlib
import copy
import dataclasses
import inspect
import os
import sys
import typing
from collections.abc import Callable
from contextlib import AbstractContextManager
from typing import Any

from .._values.annotations import annotations_of
from .._values.codec import as_state, to_record, uncompared
from .._values.data import Codec, Mismatch, at, codec, has_integer_keys, hints_of, key_codec
from .._values.former import paths_into, unusable_path, with_former_names
from .._values.index import described
from .._values.lacks import UNKNOWN, Lack, lacks_of
from .._wire.errors import PawlError
from .._wire.marks import from_text, text_of
from .._wire.messages import Message, seconds
from .._wire.sizes import check_value
from .backoff import policy_of
from .conversions import Conversions
from .default_policy import Default
from .log import Log
from .map import Map
from .method import UNDO, WORKFLOW, method_of


def public_hints(cls: type) -> dict[str, Any]:
    """Leaves private annotations alone: their types may be imported for the type checker only."""
    hints: dict[str, Any] = {}
    for base in reversed(cls.__mro__):
        public = {name: hint for name, hint in annotations_of(base).items() if name[0] != "_" and name != "id"}
        hints |= hints_of(type(base.__name__, (), {"__annotations__": public}), vars(sys.modules[base.__module__]))
    return {name: hint for name, hint in hints.items() if (typing.get_origin(hint) or hint) not in (typing.ClassVar, typing.Final)}


def entry_codec(cls: Any, name: str, hint: Any) -> Codec | None:
    """Returns the codec of the entries, if the annotation of a field is that of a log."""
    if (typing.get_origin(hint) or hint) is not Log:
        return None
    entry = (*typing.get_args(hint), Any)[0]
    return _renaming(codec(entry), cls, name, entry)


def field_codec(cls: Any, name: str, hint: Any) -> Codec:
    """Returns the codec of a field that is no map and no log."""
    return _renaming(as_state(codec(hint)), cls, name, hint)


def _renaming(inner: Codec, cls: Any, field: str, hint: Any) -> Codec:
    """Applies the former names inside a field's values to their codec."""
    return with_former_names(inner, paths_into(field, hint, cls))


class Type:
    """A class that this process hosts. The constructor raises an error if the class has a mistake."""

    def __init__(self, declared: object) -> None:
        cls: Any = getattr(declared, "__pawl_class__", declared)  # of a workflow
        if not hasattr(cls, "__pawl_options__"):
            raise TypeError(
                f"{cls!r} is not a subclass of Actor, and not a function with @workflow or @undo_function: add the "
                "base class or the decorator"
            )
        self.cls, self.name = cls, cls.__pawl_type__
        public = {name: inspect.getattr_static(cls, name) for name in dir(cls) if name[0] != "_" and name not in ("activate", "deactivate")}
        self.methods = {name: method_of(f, name == WORKFLOW) for name, f in public.items() if inspect.isfunction(f)}
        self.observer: Callable[[Any], AbstractContextManager[None]] | None = None  # of each attempt, in a test or a check
        self.fields: dict[str, Codec] = {}
        self.maps: dict[str, tuple[Codec, Codec, bool]] = {}
        self.logs: dict[str, Codec] = {}
        for name, hint in public_hints(cls).items():
            try:
                if typing.get_origin(hint) is Map:
                    key, value = typing.get_args(hint)
                    self.maps[name] = key_codec(key), _renaming(as_state(codec(value)), cls, name, value), has_integer_keys(key)
                elif entry := entry_codec(cls, name, hint):
                    self.logs[name] = entry
                else:
                    self.fields[name] = field_codec(cls, name, hint)
            except Mismatch as e:
                raise Mismatch(f"{self.name}.{name}{e}. If the field is not state, name it _{name}") from None
        self.attributes = {"id", *self.fields, *self.maps, *self.logs}
        was: dict[str, str] = cls.__pawl_options__.get("was") or {}
        paths = [path for path in was if "." in path and not hasattr(cls, path)]
        for path in paths:
            if (name := path.partition(".")[0]) not in self.attributes - {"id"}:
                reason = f"the class has no field {name}. Begin the path with a field, or remove the declaration"
                raise unusable_path(cls, path, reason)
        self.removed = frozenset[str](cls.__pawl_options__.get("removed", ()))
        self.conversions = Conversions(cls, self.fields, {*self.maps, *self.logs})
        self.blank = State(self, "blank").first
        policies = {name: policy.members for name, m in self.methods.items() if (policy := policy_of(m.function))}
        plain = [name for name, m in self.methods.items() if not m.is_async]
        indexes = cls.__pawl_options__.get("indexes")
        self.description: Message = {
            "methods": list(self.methods),
            "readonly": [name for name, m in self.methods.items() if hasattr(m.function, "__pawl_read_only__")],
            "limits": {name: limit for name, m in self.methods.items() if (limit := getattr(m.function, "__pawl_limit__", None))},
            "inputs": {name: schema for name, m in self.methods.items() if (schema := m.schema())},
            **({"threads": plain} if plain else {}),
            **({"backoff": policies} if policies else {}),
            "fields": [*self.fields, *self.maps],
            **({} if UNDO in self.methods else {"maps": list(self.maps)}),
            **({"logs": list(self.logs)} if self.logs else {}),
            **cls.__pawl_options__,
            **({"indexes": [described(index, self.blank) for index in indexes]} if indexes else {}),
            **self.conversions.described(),
            **({"was": {name: former for name, former in was.items() if name not in paths}} if was else {}),
        }
        Default.use(f"the use of {self.name}")
        if WORKFLOW in self.methods:
            self.description = {member: value for member, value in self.description.items() if value} | _suspend_after()


def _suspend_after() -> Message:
    if not (setting := os.environ.get("PAWL_SUSPEND_AFTER")):
        return {}
    with contextlib.suppress(ValueError):
        if seconds(setting) >= 0:
            return {"suspend_after": seconds(setting)}
    raise ValueError(f"PAWL_SUSPEND_AFTER must be a duration such as 0, 1s or 2m; it is {setting!r}")


class State:
    """A new object of a type, with the texts of its fields."""

    def __init__(self, of: Type, id: str) -> None:
        self._type = of
        self.actor: Any = object.__new__(of.cls)
        self._values: dict[str, Any] = self.actor.__dict__
        self._values["id"] = id
        for name, codecs in of.maps.items():
            self._values[name] = Map(self.actor, name, *codecs)
        for name, entry in of.logs.items():
            self._values[name] = Log(self.actor, name, entry)
        for name in of.fields:
            default: Any = getattr(of.cls, name, dataclasses.MISSING)
            if default.__class__ is dataclasses.Field:
                default = default.default_factory() if callable(default.default_factory) else default.default
            if default is not dataclasses.MISSING:
                self._values[name] = copy.deepcopy(default)
        of.cls.__init__(self.actor)
        self._inexact: set[str] = set()  # fields whose recorded values would be refused; they pass while unchanged
        self.lacks: list[tuple[str, Lack]] = []  # the members of the loaded fields that their types lack
        self._rewritten: set[str] = set()  # fields that the next commit records, even if they are unchanged
        self.first = self._texts = self._encode_all()
        self._unrecorded = set(of.fields)
        self._cleared = False  # by the present method, which must not record the new first values unless it changes a field

    def _encode(self, name: str) -> str:
        path = f"{self._type.name}.{name}"
        if name not in self._values:
            raise Mismatch(f"{path} has no value: give it a default")
        field, value = self._type.fields[name], self._values[name]
        if name in self._inexact and text_of(uncompared(path, field, value)) == self._texts[name]:
            return self._texts[name]
        return str(at(path, text_of, to_record(path, field, value)))

    def _strays(self) -> list[str]:
        return [name for name in self._values.keys() - self._type.attributes if name[0] != "_"]

    def _encode_all(self) -> dict[str, str]:
        for name in self._strays():
            advice = f"To make it durable, annotate it in the class; to keep it only in memory, name it _{name}"
            raise Mismatch(f"{self._type.name}.{name} would be lost: the class does not declare it. {advice}")
        return {name: self._encode(name) for name in self._type.fields}

    def load(self, state: Message) -> None:
        """Replaces the fields by the recorded ones."""
        self._cleared = False
        try:
            self._inexact.clear()
            self.lacks.clear()
            self._texts = {name: self._load(name, state) for name in self._type.fields}
        except Mismatch as e:
            raise PawlError("bad_state", f"the recorded {e}") from None
        self._unrecorded = self._type.fields.keys() - state.keys()

    def reset(self) -> None:
        """Gives the fields the first values of a new object, since those of this object may be random, or a time."""
        self.first = State(self._type, self._values["id"]).first
        self.load({})
        self._rewritten.clear()
        self._cleared = True

    def _load(self, name: str, state: Message) -> str:
        path, field = f"{self._type.name}.{name}", self._type.fields[name]
        recorded = state[name] if name in state else from_text(self.first[name])
        try:
            value = self._values[name] = at(path, field.decode, recorded)
        except Mismatch:
            self._note_lacks(name, recorded, UNKNOWN)  # a renamed field may be the cause
            raise
        try:
            plain = to_record(path, field, value)
        except Mismatch:
            plain = uncompared(path, field, value)
            self._inexact.add(name)
        if name in state:
            self._note_lacks(name, recorded, plain)
        return text_of(plain)

    def _note_lacks(self, name: str, recorded: Any, known: Any) -> None:
        lacks = lacks_of(self._type.fields[name], recorded, known, lambda lack: f"{name}.{lack.path}" in self._type.removed)
        self.lacks += [(name, lack) for lack in lacks]

    def give_up_lacks(self) -> None:
        """Has the fields written without the members that they lack, so that later requests do not stop for those."""
        self._rewritten.update(name for name, _ in self.lacks)
        self.lacks.clear()

    def texts(self) -> dict[str, str]:
        return self._encode_all()

    def changed(self) -> list[str]:
        return [name for name, text in self._encode_all().items() if text != self._texts[name]]

    def has_own_first_value(self) -> bool:
        """Reports whether a first value differs from object to object, and is not recorded yet."""
        return any(self._texts[name] != self._type.blank[name] for name in self._unrecorded)

    def commit(self, m: Message, line_of: Callable[[Message, str], bytes]) -> bytes:
        """Returns the line of a message with the changes; afterwards they count as recorded."""
        texts = self._encode_all()
        changes = self._changes(texts)
        self._cleared = False
        if not changes:
            return line_of(m, "")
        line = line_of(*_with_changes(m, changes))
        self._texts = texts
        self._unrecorded.clear()
        self._rewritten.clear()
        return line

    def peek(self, m: Message, line_of: Callable[[Message, str], bytes]) -> bytes:
        """Is `commit` for changes that do not count as recorded."""
        changes = self._changes(self._encode_all())
        if m["op"] == "activated" and (unchanged := [name for name, text in changes.items() if text == self._texts[name]]):
            m = m | {"unchanged": unchanged}
        return line_of(*_with_changes(m, changes)) if changes else line_of(m, "")

    def _changes(self, texts: dict[str, str]) -> dict[str, str]:
        """Returns the texts to record.

        First values are recorded with the first change, or at once if they differ from object to object.
        """
        is_due = self._rewritten or not self._cleared and self._unrecorded and self.has_own_first_value()
        if texts == self._texts and not is_due:
            return {}
        also = self._unrecorded | self._rewritten
        return {name: text for name, text in texts.items() if text != self._texts[name] or name in also}

    def roll_back(self) -> None:
        """Undoes the changes since the last commit."""
        for name in self._strays():
            del self._values[name]
        for name, text in self._texts.items():
            try:
                if self._encode(name) == text:
                    continue
            except Exception:
                pass  # it holds something that is not data
            self._values[name] = self._type.fields[name].decode(from_text(text))


def _with_changes(m: Message, changes: dict[str, str]) -> tuple[Message, str]:
    """Returns a message with the marks of some texts, and its encoded field `set`."""
    members: list[str] = []
    for name, text in changes.items():
        plain, _, marks = text.partition("\n")
        check_value(f'state "{name}"', plain)
        members.append(f'"{name}":{plain}')
        if marks:
            m = m | {"marks": m.get("marks", {}) | {f".{name}": marks}}
    return m, f',"set":{{{",".join(members)}}}'
