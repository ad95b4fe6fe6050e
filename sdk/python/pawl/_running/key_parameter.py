"""The parameter in which the function of an action gets its idempotency key."""

import inspect
import logging
from collections.abc import Callable
from typing import Any

from .._values.annotations import parameters_of
from .._values.signature import function_of
from .misuse import log_once, misuse
from .run import Run

_NAMES = "key", "idempotency_key"


def check_key_parameter(run: Run, what: str, code: Callable[..., Any], inputs: int) -> None:
    """Names a function such as `embed(text, model="small")`, whose default the key replaces: an error in tests, else a warning."""
    function = inspect.unwrap(function_of(code))
    if not getattr(function, "__defaults__", None):
        return
    try:
        parameter = parameters_of(code)[inputs]
    except IndexError, ValueError:  # the call itself reports a function that cannot take its arguments
        return
    name, default = parameter.name, parameter.default
    if default is parameter.empty or parameter.kind is parameter.KEYWORD_ONLY or name in _NAMES or name[0] == "_":
        return
    text = (
        f"{function.__code__.co_filename}:{function.__code__.co_firstlineno}: {what} gets its idempotency key as {name}, "
        "in place of the default, because Pawl passes the key by position: "
        f"put a parameter key before {name}, or name that parameter key"
    )
    may_be_optional_key = default is None or (isinstance(default, str) and not default)
    if run.link.is_of_test and not may_be_optional_key:
        run.mistake = misuse("bad_method", text)
        raise run.mistake
    log_once(logging.WARNING, text)
