"""The types in the signature of an action's code."""

import contextlib
import functools
import inspect
import weakref
from types import FunctionType
from typing import Any

from .annotations import parameters_of
from .data import Mismatch, at, codec, hint_in, hints_of, loose
from .hints import is_json

# The types of results by function, since resolving annotations is slow.
_declared = weakref.WeakKeyDictionary[Any, object]()
_inferred = weakref.WeakKeyDictionary[Any, object]()


def function_of(code: Any) -> Any:
    """Returns the function behind a partial or a callable object."""
    while issubclass(code.__class__, functools.partial):
        code = code.func
    return code if code.__class__ is FunctionType or inspect.isroutine(code) else code.__call__


def result_type(code: Any) -> object:
    """Returns the annotation of the result."""
    function = function_of(code)
    if not (getattr(function, "__annotate__", None) or getattr(function, "__annotations__", None)):
        return Any
    known, resolve = (_declared, _declared_type) if function is code else (_inferred, _inferred_type)
    function = getattr(function, "__func__", function)
    if function.__class__ is not FunctionType:
        return resolve(function)
    if (hint := known.get(function)) is None:
        hint = known[function] = resolve(function)
    return hint


def _declared_type(function: Any) -> object:
    return hint_in(function, "return")


def _inferred_type(function: Any) -> object:
    """A partial or an object may return plain JSON, whatever a library has annotated."""
    with contextlib.suppress(NameError, TypeError):
        codec(hint := hints_of(function).get("return", Any))
        return Any if is_json(hint) else hint
    return Any


def encode_input(what: str, code: Any, value: object, position: int) -> Any:
    """Encodes an argument by its class, or else by the annotation of its parameter, as a dict[int, str] needs."""
    try:
        return loose(what, value)
    except Mismatch:
        name = next((p.name for p in parameters_of(code)[position:]), "")
        if (hint := hint_in(function_of(code), name)) is Any:
            raise
    return at(what, at(what, codec, hint).encode, value)
