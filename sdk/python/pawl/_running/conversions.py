"""The conversions between the versions of an actor's state. The engine decides when they run, and applies their results."""

import inspect
from collections.abc import Callable, Mapping
from typing import Any

from .._values.annotations import parameters_of
from .._values.codec import Codec, to_record, uncompared
from .._values.data import Mismatch, at, codec, hints_of, loose
from .._values.members import lost_members
from .._values.quoted import without_values
from .._wire.marks import marks_of
from .._wire.messages import Message


class Conversion:
    """A function whose parameters name the fields that it reads. The constructor raises an error if it has a mistake."""

    def __init__(self, what: str, function: Callable[..., Mapping[str, object]]) -> None:
        if not callable(function) or inspect.iscoroutinefunction(function):
            raise TypeError(f"{what} must be a plain function, which only computes the new fields from the old ones")
        self._function, self._parameters = function, parameters_of(function)
        if any(p.kind not in (p.POSITIONAL_OR_KEYWORD, p.KEYWORD_ONLY) for p in self._parameters):
            raise TypeError(f"{what} must have a named parameter for each field that it reads, and no others")
        hints = hints_of(function)
        self._codecs: dict[str, Codec] = {
            p.name: at(f"{p.name} of {what}", codec, hints.get(p.name, Any)) for p in self._parameters
        }

    def run(self, state: Message) -> tuple[list[str], Mapping[str, object]]:
        """Returns the names of the fields that the function has read, and its result."""
        arguments: dict[str, object] = {}
        for p in self._parameters:
            if p.name in state:
                arguments[p.name] = self._decode(p.name, state[p.name])
            elif p.default is p.empty:
                raise Mismatch(f"{p.name} has no stored value: give the parameter a default")
        result: object = self._function(**arguments)
        if not isinstance(result, Mapping):  # pyright: ignore[reportUnnecessaryIsInstance]
            raise TypeError(f"it must return a dict of the new fields, and not a {type(result).__name__}")
        return list(arguments), result

    def _decode(self, name: str, recorded: Any) -> object:
        value = at(name, self._codecs[name].decode, recorded)
        for member in lost_members(name, recorded, uncompared(name, self._codecs[name], value)):
            raise Mismatch(f"{member.path} would be lost: add it to the type of the parameter")
        return value


class Conversions:
    """The conversions of a class, by the versions to which they lead."""

    def __init__(self, cls: Any, fields: dict[str, Codec], collections: set[str]) -> None:
        self._fields, self._collections = fields, collections
        self._by_version: dict[int, Conversion] = {}
        for to, function in getattr(cls, "__pawl_conversions__", {}).items():
            if to.__class__ is not int:
                raise TypeError(
                    f"the conversions of {cls.__pawl_type__} need the numbers of versions as keys, and not {to!r}"
                )
            self._by_version[to] = Conversion(f"the conversion of {cls.__pawl_type__} to version {to}", function)

    def described(self) -> Message:
        return {"conversions": list(self._by_version)} if self._by_version else {}

    def answer(self, m: Message, line_of: Callable[[Message], bytes]) -> bytes:
        """Returns the line that answers a message `convert`. It runs code of the application."""
        answer: Message = {"op": "converted", "run": m["run"]}
        try:
            return line_of(answer | self._convert(m["state_version"], m["state"]))
        except Mismatch as e:
            error = without_values(e)
        except BaseException as e:  # noqa: BLE001 - the engine waits for an answer, also after a SystemExit
            error = f"{type(e).__name__}: {e}"
        return line_of(answer | {"error": {"message": error[:2000]}})

    def _convert(self, to: int, state: Message) -> Message:
        reads, result = self._by_version[to].run(state)
        values = {name: self._encode(name, value) for name, value in result.items()}
        if to == max(self._by_version):  # the command that converts all actors makes no object, which would try them
            for name, recorded in (
                {name: value for name, value in state.items() if name not in reads} | values
            ).items():
                if name in self._fields:
                    at(name, self._fields[name].decode, recorded)
        return {
            "reads": reads,
            "set": values,
            "marks": {f".{name}": marks for name, value in values.items() if (marks := marks_of(value))},
        }

    def _encode(self, name: str, value: object) -> Any:
        """The value of an earlier version need not have the present type of its field."""
        if name.__class__ is not str or name in self._collections:
            raise TypeError(f"it returns {name}, but can only return fields with a single value")
        try:
            return to_record(name, self._fields[name], value)
        except KeyError, Mismatch:
            return loose(name, value)
