"""Methods of actors: their signatures, and the requests that name them."""

import functools
import inspect
import types
import typing
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Generic, ParamSpec, TypeVar, cast

from .context import context
from .._values.data import Codec, Mismatch, at, codec
from .._wire.errors import Failure, PawlError, error_of
from .._wire.messages import Message

T = TypeVar("T")
P = ParamSpec("P")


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
        self._input: Codec = at(f"the parameter of {self.name}", codec, hint)
        self.result: Codec = at(f"the result of {self.name}", codec, hints.get("return", Any))
        if hints.get("return") is types.NoneType:  # its last step may return anything
            self.result = Codec(self.result.encode, lambda _: None)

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


class Target:
    """A method of one actor."""

    __slots__ = ("to", "name", "method")

    def __init__(self, to: list[str], name: str, method: Method) -> None:
        self.to, self.name, self.method = to, name, method

    def named(self) -> Message:
        return {"to": self.to, "method": self.name}

    def members(self, args: tuple[Any, ...], kwargs: dict[str, Any] | None = None) -> Message:
        return {"to": self.to, "method": self.name, **self.method.input(args, kwargs or {})}


def target_of(method: object) -> Target:
    """Returns the target for a method of a reference, or of the running actor."""
    if isinstance(method, Target):
        return method
    run = context.get().run
    if run and isinstance(method, types.MethodType) and method.__self__ is run.actor and method.__name__ in run.type.methods:
        return Target(run.message["to"], method.__name__, run.type.methods[method.__name__])
    raise PawlError(
        "bad_method",
        "a method of an actor is needed here, and then its input: write (Type.ref(id).method, input) or (self.method, input), "
        "without calling it. For any other function there is act",
    )


@dataclass(frozen=True)
class Undo:
    """The result of `undo`."""

    members: Message


def undo(method: Callable[P, object], /, *args: P.args, **kwargs: P.kwargs) -> Undo:
    """An option of `act` and `once`: the method that takes it back if the invocation ends with an error."""
    return Undo(target_of(method).members(args, kwargs))


def undo_members(option: object) -> Message:
    if option is not None and not isinstance(option, Undo):
        raise Mismatch("an undo is a method of an actor: write undo(self.refund, input)")
    return {"undo": option.members} if option else {}
