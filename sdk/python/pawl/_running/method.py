"""Methods of actors, and their signatures."""

import functools
import inspect
import types
import typing
from collections.abc import Callable
from typing import Any, Generic, TypeVar, cast

from .._values.data import Codec, at, codec
from .._values.shape import shape_of
from .._wire.errors import Failure, error_of
from .._wire.messages import Message

T = TypeVar("T")


class Answer(Generic[T]):
    """The input of the method that `on_answer` names."""

    def __init__(self, value: T | None = None, error: Failure | None = None) -> None:
        self._value = value
        self.error = error
        """Without an answer in time, a PawlError with the code `expired`."""

    @property
    def value(self) -> T:
        """Returns the answer, or raises the error."""
        if self.error:
            raise self.error
        return cast(T, self._value)


class Method:
    """The constructor raises an error for a function that cannot be a method of an actor."""

    def __init__(self, function: Callable[..., Any]) -> None:
        self.function, self.name = function, function.__qualname__
        self.is_async = inspect.iscoroutinefunction(function)
        parameters = list(inspect.signature(function).parameters.values())[1:]
        if len(parameters) > 1 or any(p.kind > p.POSITIONAL_OR_KEYWORD for p in parameters):
            raise TypeError(f"{self.name} may have one positional parameter: take a dataclass, or name a helper _{function.__name__}")
        self._parameter = parameters[0] if parameters else None
        hints = typing.get_type_hints(function)
        hint = hints.get(parameters[0].name, Any) if parameters else Any
        if (typing.get_origin(hint) or hint) is Answer:
            hint = (*typing.get_args(hint), Any)[0]
        self._hint = hint
        self._input: Codec = at(f"the parameter of {self.name}", codec, hint)
        self.result: Codec = at(f"the result of {self.name}", codec, hints.get("return", Any))
        if hints.get("return") is types.NoneType:  # its last step may return anything
            self.result = Codec(self.result.encode, lambda _: None)

    def schema(self) -> Message:
        """Returns the JSON Schema of the input, for the forms of the console; empty if it is not known."""
        try:
            return shape_of(self._hint)
        except (TypeError, NameError):  # a type with a codec of its own, or a hint that cannot be hashed
            return {}

    def input(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Message:
        """Returns the members of a message for the arguments of a call."""
        p, given = self._parameter, (*args, *kwargs.values())
        if p and len(given) == 1 and (args or p.name in kwargs):
            return {"input": at("input", self._input.encode, given[0])}
        if given or p and p.default is p.empty:
            raise TypeError(f"{self.name} takes {f'one argument, {p.name}' if p else 'no argument'}")
        return {}

    def arguments(self, run: Message) -> tuple[Any, ...]:
        p = self._parameter
        if p and "error" in run:
            return (Answer[Any](error=error_of(run["error"])),)
        if p is None or "input" not in run and p.default is not p.empty:
            return ()
        value = at("input", self._input.decode, run.get("input"))
        return (Answer(value) if "answer" in run else value,)


method_of = functools.cache(Method)
