"""Decides which parameter of an action's function gets the idempotency key, if any."""

import contextlib
import functools
import inspect
from collections.abc import Callable
from inspect import Parameter
from types import FunctionType
from typing import Any, NoReturn

from .._values.annotations import parameters_of
from .._values.signature import function_of
from .misuse import misuse
from .run import Run

_NAMES = "key", "idempotency_key"
_VARIADIC = Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD

type Caller = Callable[[Callable[..., Any], str], Callable[[], Any]]
"""Gives the key to a function that has its arguments already."""


def _by_position(code: Callable[..., Any], key: str) -> Callable[[], Any]:
    return functools.partial(code, key)


def by_name(code: Callable[..., Any], key: str) -> Callable[[], Any]:
    return functools.partial(code, key=key)


def _without_key(code: Callable[..., Any], _key: str) -> Callable[[], Any]:
    return code


def caller_of(run: Run, what: str, code: Callable[..., Any], inputs: int) -> Caller:
    """Raises an error for a function that Pawl cannot call, or that might lose its key in silence."""
    if inputs > 1:
        return _caller_of_several(run, what, code, inputs)
    if _takes_only_input_and_key(code, inputs):
        return _by_position
    try:
        parameters = parameters_of(code)
    except ValueError:  # a compiled function may have no signature; the call fails unless it takes a key
        return _by_position
    positional = [p for p in parameters if p.kind <= Parameter.POSITIONAL_OR_KEYWORD]
    given = _keywords_of(code)
    free = [p for p in parameters[len(positional[:inputs]) :] if p.name not in given]
    key = key_among(free)
    _require_values(run, what, code, [p for p in free if p is not key])
    if key is None:
        optional = positional[inputs:]
        for p in optional[:1] + optional[-1:]:
            if p.default is None or (isinstance(p.default, str) and not p.default):
                advice = (
                    "name it key if it is meant for the idempotency key, or else add a parameter _key after the input"
                )
                refuse(run, code, f"{what} would leave the parameter {p.name} empty: {advice}")
        return _without_key
    return _giving(key, free)


def _giving(key: Parameter, free: list[Parameter]) -> Caller:
    if key is free[0] and key.kind is not Parameter.KEYWORD_ONLY:
        return _by_position
    return lambda code, value: functools.partial(code, **{key.name: value})


def _caller_of_several(run: Run, what: str, code: Callable[..., Any], inputs: int) -> Caller:
    """The key goes by its name alone, so that it never takes the place of a forgotten argument."""
    if code.__class__ is FunctionType and not (code.__defaults__ or code.__code__.co_kwonlyargcount):
        names = code.__code__.co_varnames[: code.__code__.co_argcount]  # a signature is slow to make
        if len(names) >= inputs and "key" not in names[:inputs] and names[inputs:] in ((), ("key",)):
            return _by_position if names[inputs:] else _without_key
    try:
        parameters = parameters_of(code)
    except ValueError:  # a compiled function may have no signature
        return _without_key
    for place, p in enumerate(parameters[:inputs], 1):
        if p.name == "key" and p.kind <= Parameter.POSITIONAL_OR_KEYWORD:
            advice = "make the idempotency key the last parameter, or rename this one"
            refuse(run, code, f"{what} would get its argument {place} as the parameter key: {advice}")
    free = _left_by(run, what, code, parameters, inputs)
    key = next((p for p in free if p.name == "key" and p.kind not in _VARIADIC), None)
    if key is None and any(p.name == "idempotency_key" for p in free):
        refuse(run, code, f"{what} has several arguments, and so gives no key to idempotency_key: name it key")
    _require_values(run, what, code, [p for p in free if p is not key])
    return _giving(key, free) if key else _without_key


def check_arguments(run: Run, what: str, code: Callable[..., Any], count: int) -> None:
    """Raises an error unless a function without a key takes this many arguments."""
    with contextlib.suppress(ValueError):  # a compiled function may have no signature
        _require_values(run, what, code, _left_by(run, what, code, parameters_of(code), count))


def _left_by(run: Run, what: str, code: Callable[..., Any], parameters: list[Parameter], count: int) -> list[Parameter]:
    """Returns the parameters that have no value after this many arguments."""
    takes = sum(p.kind <= Parameter.POSITIONAL_OR_KEYWORD for p in parameters)
    if count > takes and all(p.kind is not Parameter.VAR_POSITIONAL for p in parameters):
        advice = "remove the others. To create an undo, call undo(...)"
        refuse(run, code, f"{what} gets {count} arguments, but its function takes {takes}: {advice}")
    given = _keywords_of(code)
    return [p for p in parameters[min(takes, count) :] if p.name not in given]


def _require_values(run: Run, what: str, code: Callable[..., Any], left: list[Parameter]) -> None:
    if hasattr(function_of(code), "__wrapped__"):  # a decorator may supply arguments
        return
    for p in left:
        if p.default is p.empty and p.kind not in _VARIADIC:
            refuse(
                run,
                code,
                f"{what} has no value for the parameter {p.name}: pass an argument for each parameter but key",
            )


def _takes_only_input_and_key(code: Any, inputs: int) -> bool:
    """Recognizes the usual function without its signature, which is slow to make."""
    if code.__class__ is not FunctionType or code.__defaults__ or code.__code__.co_kwonlyargcount:
        return False
    return bool(code.__code__.co_argcount == inputs + 1)


def key_among(free: list[Parameter]) -> Parameter | None:
    """Returns the parameter after the input, if that is meant for the key, or else a later one that is named for it."""
    first = free[0] if free and free[0].kind <= Parameter.VAR_POSITIONAL else None
    if first and (first.default is first.empty or is_named_for_key(first.name)):
        return first
    by_name = Parameter.POSITIONAL_OR_KEYWORD, Parameter.KEYWORD_ONLY
    return next((p for p in free if p.name in _NAMES and p.kind in by_name), None)


def is_named_for_key(name: str) -> bool:
    return name in _NAMES or name[0] == "_"


def _keywords_of(code: object) -> dict[str, Any]:
    return code.keywords if isinstance(code, functools.partial) else {}


def refuse(run: Run, code: Callable[..., Any], text: str) -> NoReturn:
    source = getattr(inspect.unwrap(function_of(code)), "__code__", None)
    run.mistake = misuse("bad_method", f"{source.co_filename}:{source.co_firstlineno}: {text}" if source else text)
    raise run.mistake
