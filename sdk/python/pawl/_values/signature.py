"""The types in the signature of an action's code."""

import contextlib
import functools
import inspect
from typing import Any

from .data import Mismatch, at, codec, hints_of, loose
from .hints import is_json


def _function_of(code: Any) -> Any:
    """Returns the function behind a partial or a callable object."""
    while issubclass(code.__class__, functools.partial):
        code = code.func
    return code if inspect.isroutine(code) else code.__call__


def result_type(code: Any) -> object:
    """Returns the annotation of the result. Resolving annotations is slow, and most code of actions has none."""
    function = _function_of(code)
    if "return" not in getattr(function, "__annotations__", ()):
        return Any
    if function is code:
        return hints_of(code)["return"]
    # A partial or an object may return plain JSON, whatever a library has annotated.
    with contextlib.suppress(NameError, TypeError):
        codec(hint := hints_of(function)["return"])
        return Any if is_json(hint) else hint
    return Any


def encode_input(what: str, code: Any, value: object) -> Any:
    """Encodes an input by its class, or else by the annotation of the first parameter, as a dict[int, str] needs."""
    try:
        return loose(what, value)
    except Mismatch:
        first = next(iter(inspect.signature(code).parameters), "")
        if (hint := hints_of(_function_of(code)).get(first)) is None:
            raise
    return at(what, at(what, codec, hint).encode, value)
