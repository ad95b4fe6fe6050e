"""Undos that are plain functions, and undos that a success sends too."""

import contextlib
import functools
import inspect
from collections.abc import Callable
from types import GenericAlias
from typing import Any, ParamSpec, overload

from .._running.backoff import Backoff
from .._running.context import running
from .._running.limit import Limit
from .._running.method import UNDO
from .._running.misuse import misuse
from .._running.readings import check_undo_argument, lost_by
from .._running.try_input import TryInput
from .._running.unfinished import finish, finish_async
from .._values.annotations import parameters_of
from .._values.data import Mismatch, at, codec, hints_of
from .._values.hints import classes_with_fields
from .._wire.messages import text
from .flow import act, undone_id
from .target import Undo, undo_of_method

P = ParamSpec("P")


class UndoFunction:
    """A function decorated with `@undo_function`.

    Pass it to `serve`, and attach it to a step with `undo` or `finally_`.
    """

    def __init__(self, function: Callable[..., object], name: str | None, options: tuple[Backoff | Limit, ...]) -> None:
        self._parameters = _parameter_names(function)
        self._count = _count_of_arguments(self._parameters)
        functools.update_wrapper(self, function)
        self._function, self._options = function, options
        self.name = function.__name__ if name is None else text("the name of an undo function", name)

    @functools.cached_property
    def _types(self) -> tuple[Any, Any]:
        """The types of the step's input and of its result."""
        hints = hints_of(self._function)
        types = (*(hints.get(name, Any) for name in self._parameters), Any, Any, Any)
        return (types[0] if self._count == 1 else GenericAlias(tuple, types[: self._count])), types[self._count + 1]

    @functools.cached_property
    def _classes(self) -> tuple[set[Any], set[Any]]:
        return classes_with_fields(self._types[0]), classes_with_fields(self._types[1])

    def _check_step(self, input: Any, count: int, result_type: object) -> None:
        """Refuses a step of which the function would read only a part.

        So a field that it loses later is due to a release.
        """
        if self._parameters and count != self._count:
            text = (
                f"the undo function {self.name} must take the {count} arguments of its step, and then a parameter key"
            )
            if count == 1:
                text = f"the undo function {self.name} takes {self._count} arguments, but its step has one input"
            raise misuse("bad_method", f"{text}: give both the same arguments")
        of_input, of_result = self._classes
        if of_result and not of_result <= classes_with_fields(result_type):
            text = (
                f"the undo function {self.name} takes the result {self._types[1]}, but its step returns {result_type}"
            )
            raise misuse("bad_method", f"{text}: declare the same type for both")
        if of_input:
            kind = codec(self._types[0])
            with contextlib.suppress(Mismatch):  # a validator may accept the input when the undo runs
                for lost in lost_by("input", kind, input, at("input", kind.decode, input)):
                    text = (
                        f"the undo function {self.name} would lose {lost.path} of its step, because the type of its "
                        "parameter lacks that field"
                    )
                    raise misuse("bad_method", f"{text}: declare the type of the step's input")

    @functools.cached_property
    def __pawl_class__(self) -> type:
        """The actor type that hosts the function. It has no fields, and its only method runs the function as an action."""
        input_type, result_type = self._types
        result = at(f"the result that {self.name} takes", codec, result_type)

        def perform(input: Any) -> Any:
            run = running("undo")
            key, value = undone_id(), run.message.get("value")
            check_undo_argument(run, "result", result, value)
            given = (input,) if self._count == 1 else input
            arguments = (*given, key, None if value is None else at("the result", result.decode, value))
            each_try = TryInput(arguments[: len(self._parameters)])

            def plain(_: str) -> None:
                finish(self._function(*each_try.take()))

            async def awaited(_: str) -> None:
                await finish_async(self._function(*each_try.take()))

            return act(self.name, awaited if is_async else plain, *self._options)

        def plain_method(_: object, input: object) -> None:
            perform(input)

        async def async_method(_: object, input: object) -> None:
            await perform(input)

        is_async = inspect.iscoroutinefunction(self._function)
        method = async_method if is_async else plain_method
        method.__annotations__, method.__qualname__ = {"input": input_type, "return": None}, self.name
        return type(self.name, (), {"__pawl_type__": self.name, "__pawl_options__": {}, UNDO: method})

    def __call__(self, *args: Any, **kwargs: Any) -> Any:
        """Calls the function itself, as a unit test does."""
        return self._function(*args, **kwargs)

    def __repr__(self) -> str:
        return f"<undo function {self.name}>"


def _parameter_names(function: object) -> list[str]:
    if not inspect.isfunction(function):
        raise TypeError(
            f"@undo_function needs a function, but received {function!r}: to set a name, write "
            '@undo_function(name="...")'
        )
    parameters = parameters_of(function)
    names = [p.name for p in parameters]
    is_too_long = len(names) > _count_of_arguments(names) + 2
    if is_too_long or any(p.kind > p.POSITIONAL_OR_KEYWORD or p.name in ("self", "cls") for p in parameters):
        raise TypeError(
            f"the undo function {function.__name__} may have only these positional parameters: the arguments of "
            "the step, a parameter named key, and the result"
        )
    return names


def _count_of_arguments(names: list[str]) -> int:
    """The parameter `key` marks the end of several arguments."""
    return max(names.index("key"), 1) if "key" in names else 1


@overload
def undo_function(function: Callable[..., object], /) -> UndoFunction: ...
@overload
def undo_function(
    *options: Backoff | Limit, name: str | None = None
) -> Callable[[Callable[..., object]], UndoFunction]: ...
def undo_function(*options: Any, name: str | None = None) -> Any:
    """Declares a plain or an async function as an undo (compensation), such as the refund of a charge.

        @undo_function
        def refund(cents: int, key: str, receipt: str | None) -> None: ...

    Pass the function to `serve`, and attach it to a step with `undo(refund)`. It receives the step's arguments,
    idempotency key and result; you may leave out trailing parameters. After several arguments it needs the parameter
    `key`, by that name. If a parameter is a dataclass or a model, use the same class as the step does.

    The result is None if the step is in doubt (it may or may not have taken effect). So cancel by the key if your
    provider allows that. For the idempotency key of the undo's own request, call `action_key()`.

    The function runs as an action, and is retried like any action. If it raises a Failure, Pawl parks the undo.

    - options: a `backoff` and `Limit`s for that action.
    - name: the name under which Pawl stores pending undos, so later releases must keep it. Default: the function's
      name.
    """
    if len(options) == 1 and not isinstance(options[0], (Backoff, Limit)):
        return UndoFunction(options[0], name, ())

    def declare(function: Callable[..., object]) -> UndoFunction:
        return UndoFunction(function, name, options)

    return declare


@overload
def undo(method: UndoFunction, /) -> Undo: ...
@overload
def undo(method: Callable[P, object], /, *args: P.args, **kwargs: P.kwargs) -> Undo: ...
def undo(method: Any, /, *args: Any, **kwargs: Any) -> Undo:
    """Attaches an undo (compensation) to a step: `act_on("charge", charge, cents, undo(refund))`.

    Pawl runs the undo if the run later fails with a `Failure` or is canceled. An unexpected exception does not run it:
    Pawl parks the run with nothing undone, so that you can deploy a fix.

    Pass a function decorated with `@undo_function`, or a method of an actor and its input: `undo(stock.release, 2)`.
    The result is an option for `act`, `act_on`, `once`, `call` and `delegate`.
    """
    if not isinstance(method, UndoFunction):
        return undo_of_method(method, args, kwargs)
    if args or kwargs:
        raise misuse(
            "bad_method",
            f"undo takes no input for {method.name}, because an undo function gets the input of its step: "
            f"write undo({method.name})",
        )
    return Undo({"to": [method.name, ""], "method": UNDO}, check_step=method._check_step)  # pyright: ignore[reportPrivateUsage]


@overload
def finally_(method: UndoFunction, /) -> Undo: ...
@overload
def finally_(method: Callable[P, object], /, *args: P.args, **kwargs: P.kwargs) -> Undo: ...
def finally_(method: Any, /, *args: Any, **kwargs: Any) -> Undo:
    """Like `undo`, but also runs if the invocation succeeds. Use it to release a lock, for example.

    Unlike a `finally` block, it does not run while a run is parked or waiting for a retry, and it needs no replay. In a
    workflow, `drop_undos` and a tail call also run it, and the run continues after it has ended.
    """
    option = undo(method, *args, **kwargs)
    return Undo(option.members | {"finally": True}, option.actor, option.check_step)
