"""Tells the arguments of an action from the options that follow them."""

import typing
from collections.abc import Callable
from inspect import Parameter
from types import NoneType
from typing import Any

from .._values.annotations import parameters_of
from .._values.data import hint_in
from .._values.signature import function_of
from .key_parameter import is_named_for_key, refuse
from .run import Run

type Values = tuple[Any, ...]


def split(
    run: Run, what: str, code: Callable[..., Any], values: Values, is_option: Callable[[object], bool], skip: int = 0
) -> tuple[Values, Values]:
    """Returns the arguments and the options. `skip` counts the parameters before the arguments, such as a transaction."""
    count = next((i for i, value in enumerate(values) if is_option(value)), len(values))
    if not count:
        raise TypeError(f"{what} needs an argument before its options: for a function without arguments, use act")
    if not all(value is None or is_option(value) for value in values[count:]):
        refuse(
            run,
            code,
            f"{what} has an argument after an option: write the arguments first. To create an undo, call undo(...)",
        )
    if count > 1 and all(value is None for value in values[1:count]) and not _takes_none(run, what, code, skip + 1):
        count = 1
    return values[:count], values[count:]


def _takes_none(run: Run, what: str, code: Callable[..., Any], position: int) -> bool:
    """After one argument, None is a second argument or an absent option. A wrong guess would lose the key, or send it as data."""
    try:
        p, *later = [p for p in parameters_of(code) if p.kind <= Parameter.POSITIONAL_OR_KEYWORD][position:]
    except ValueError:  # the function has no further parameter, or no signature
        return False
    if is_named_for_key(p.name):
        return False
    is_transaction = position > 1  # its function gets no key
    if p.default is None or (is_transaction and p.default is p.empty) or any(q.default is q.empty for q in later):
        return True
    hint = hint_in(function_of(code), p.name)
    if hint in (Any, object):
        advice = "annotate it as optional, or name it key if it is for the idempotency key"
        refuse(run, code, f"{what} cannot tell whether None is meant for the parameter {p.name}: {advice}")
    return _admits_none(hint)


def _admits_none(hint: Any) -> bool:
    if isinstance(hint, typing.TypeAliasType):
        return _admits_none(hint.__value__)
    if typing.get_origin(hint) in (typing.Union, typing.Annotated, typing.Literal):
        return any(map(_admits_none, typing.get_args(hint)))
    return hint is None or hint is NoneType
