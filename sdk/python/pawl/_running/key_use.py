"""Tells whether the function of an action can have passed its idempotency key on."""

import dis
import inspect
from collections.abc import Callable
from types import CodeType
from typing import Any

from .._values.annotations import parameters_of
from .._values.signature import function_of
from .key_parameter import key_among


def uses_key(code: Callable[..., Any], inputs: int) -> bool:
    """Reports whether a parameter behind the inputs gets the key, and the function reads that parameter."""
    try:
        parameters = parameters_of(code)
    except ValueError:  # a compiled function may have no signature
        return inputs < 2
    key = key_among(parameters[inputs:]) if inputs < 2 else next((p for p in parameters if p.name == "key"), None)
    body = getattr(inspect.unwrap(function_of(code)), "__code__", None)
    return key is not None and (not isinstance(body, CodeType) or _reads(body, key.name))


def _reads(body: CodeType, name: str) -> bool:
    loads = (i.argval for i in dis.get_instructions(body) if "LOAD_FAST" in i.opname)
    return name in body.co_cellvars or any(name in (names if type(names) is tuple else [names]) for names in loads)
