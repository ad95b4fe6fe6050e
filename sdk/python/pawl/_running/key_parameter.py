"""Decides which parameter of an action's function gets the idempotency key, if any."""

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
"""Gives the key to a function that has its input already."""


def _by_position(code: Callable[..., Any], key: str) -> Callable[[], Any]:
    return functools.partial(code, key)


def _without_key(code: Callable[..., Any], _key: str) -> Callable[[], Any]:
    return code


def caller_of(run: Run, what: str, code: Callable[..., Any], inputs: int) -> Caller:
    """Raises an error for a function that Pawl cannot call, or that might lose its key in silence."""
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
    is_wrapped = hasattr(function_of(code), "__wrapped__")  # a decorator may supply arguments
    for p in free:
        if p is not key and p.default is p.empty and p.kind not in _VARIADIC and not is_wrapped:
            _refuse(run, code, f"{what} has no value for the parameter {p.name}: pass all values in the one input")
    if key is None:
        optional = positional[inputs:]
        for p in optional[:1] + optional[-1:]:
            if p.default is None or (isinstance(p.default, str) and not p.default):
                advice = (
                    "name it key if it is meant for the idempotency key, or else add a parameter _key after the input"
                )
                _refuse(run, code, f"{what} would leave the parameter {p.name} empty: {advice}")
        return _without_key
    if key is free[0] and key.kind is not Parameter.KEYWORD_ONLY:
        return _by_position
    return lambda code, value: functools.partial(code, **{key.name: value})


def _takes_only_input_and_key(code: Any, inputs: int) -> bool:
    """Recognizes the usual function without its signature, which is slow to make."""
    if code.__class__ is not FunctionType or code.__defaults__ or code.__code__.co_kwonlyargcount:
        return False
    return bool(code.__code__.co_argcount == inputs + 1)


def key_among(free: list[Parameter]) -> Parameter | None:
    """Returns the parameter after the input, if that is meant for the key, or else a later one that is named for it."""
    first = free[0] if free and free[0].kind <= Parameter.VAR_POSITIONAL else None
    if first and (first.default is first.empty or first.name in _NAMES or first.name[0] == "_"):
        return first
    by_name = Parameter.POSITIONAL_OR_KEYWORD, Parameter.KEYWORD_ONLY
    return next((p for p in free if p.name in _NAMES and p.kind in by_name), None)


def _keywords_of(code: object) -> dict[str, Any]:
    return code.keywords if isinstance(code, functools.partial) else {}


def _refuse(run: Run, code: Callable[..., Any], text: str) -> NoReturn:
    source = getattr(inspect.unwrap(function_of(code)), "__code__", None)
    run.mistake = misuse("bad_method", f"{source.co_filename}:{source.co_firstlineno}: {text}" if source else text)
    raise run.mistake
