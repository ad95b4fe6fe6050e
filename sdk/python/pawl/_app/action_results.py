"""Finds the actions whose result has a type that does not exist at run time, before a run reaches them."""

import ast
import logging
from collections.abc import Iterator
from types import FunctionType

from .._calls.flow import act, act_on
from .._running.misuse import log_once
from .._running.state import Type
from .._values.data import UndefinedType, codec
from .._values.signature import result_type
from .._wire.errors import Mismatch
from .slips.application import Application
from .slips.source import Source


def log_undefined_results(hosted: list[Type]) -> None:
    """Logs them and raises nothing, since no run may ever reach such an action."""
    functions = [method.function for of in hosted for method in of.methods.values()]
    application = Application(str(function.__module__) for function in functions)
    for place, code in _actions(list(functions), application):
        try:
            codec(result_type(code))
        except UndefinedType as e:
            log_once(logging.ERROR, f"{place}: each run that reaches this action will stop: {e}")
        except Mismatch, TypeError, AttributeError:  # the run that reaches the action names these
            continue


def _actions(functions: list[object], application: Application) -> Iterator[tuple[str, FunctionType]]:
    """Yields the functions that these functions, or those that they call by name, run as actions without `returns`."""
    for function in functions:
        if type(function) is not FunctionType or not application.has(function.__globals__):
            continue
        source = Source(function)
        for call in (node for node in source.nodes if isinstance(node, ast.Call)):
            callee = source.value_of(call.func)
            if type(callee) is FunctionType and callee not in functions:
                functions.append(callee)
            runs_code = (
                callee is act or callee is act_on or getattr(call.func, "attr", "") in ("transact", "transact_on")
            )
            if runs_code and all(keyword.arg not in ("returns", None) for keyword in call.keywords):
                codes = (code for code in map(source.value_of, call.args[1:3]) if type(code) is FunctionType)
                yield from ((f"{function.__code__.co_filename}:{call.lineno}", code) for code in codes)
