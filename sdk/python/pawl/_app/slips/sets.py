"""Finds the sets on whose order a function depends. That order is the same within a process, so no test shows it."""

import ast
import re
from collections.abc import Callable, Iterator
from types import FunctionType
from typing import Any

from ..._values.annotations import annotations_of
from .source import Source, nodes_in

# Integers have the same hashes in every process.
_ANNOTATION = re.compile(r"(<class '|typing\.)?(set|frozenset|Set|FrozenSet)\b(?!\[int\]|\.)")
_KEEP_ORDER = {"list", "tuple", "enumerate", "zip", "iter", "join", "extend"}
_IGNORE_ORDER = {"sorted", "set", "frozenset", "len", "sum", "min", "max", "any", "all", "Counter"}
_OPERATIONS = {"union", "intersection", "difference", "symmetric_difference", "copy"}


def ordered_sets(source: Source, takes_steps: Callable[[object], bool]) -> Iterator[ast.expr]:
    """Yields each set that becomes a sequence, or over which a loop takes steps."""
    harmless: set[ast.AST] = set()
    for node in source.nodes:
        if _called_name(node) in _IGNORE_ORDER:
            harmless.update(ast.walk(node))
        if node not in harmless:
            yield from (part for part in _read_in_order(source, node, takes_steps) if _is_set(source, part, ()))


def _called_name(node: ast.AST) -> str:
    match node:
        case ast.Call(ast.Name(name) | ast.Attribute(_, name)):
            return name
        case _:
            return ""


def _read_in_order(source: Source, node: ast.AST, takes_steps: Callable[[object], bool]) -> list[ast.expr]:
    def shows_order(part: ast.AST) -> bool:
        if isinstance(part, ast.Call):
            return _called_name(part) == "append" or takes_steps(source.value_of(part.func))
        return isinstance(part, (ast.Await, ast.Yield))

    match node:
        case ast.For(_, items, body) if any(shows_order(part) for line in body for part in nodes_in(line)):
            return [items]
        case ast.ListComp(_, loops) | ast.GeneratorExp(_, loops):
            return [loop.iter for loop in loops]
        case ast.List(parts) | ast.Tuple(parts):
            return [part.value for part in parts if isinstance(part, ast.Starred)]
        case ast.Call(ast.Attribute(owner, "pop"), []):
            return [owner]
        case ast.Call(_, arguments) if _called_name(node) in _KEEP_ORDER:
            return arguments
        case _:
            return []


def _is_set(source: Source, node: ast.expr, within: tuple[str, ...]) -> bool:
    """Reports whether an expression is known to be a set. It is a part of the values of the variables `within`."""
    match node:
        case ast.Set() | ast.SetComp() | ast.Call(ast.Name("set" | "frozenset")):
            return True
        case ast.BinOp(left, ast.BitOr() | ast.BitAnd() | ast.BitXor() | ast.Sub(), right):
            return any(_is_set(source, side, within) or _called_name(side) == "keys" for side in (left, right))
        case ast.Call(ast.Attribute(owner, name)) if name in _OPERATIONS:
            return _is_set(source, owner, within)
        case ast.Call(function) | ast.Await(ast.Call(function)):
            return _declares_set(source.value_of(function), "return")
        case ast.Name(name) if name not in within:
            if not all(_is_set(source, value, (*within, name)) for value in source.assigned[name]):
                return False  # as after tags = sorted(tags)
            if name in source.annotations:
                return bool(_ANNOTATION.match(ast.unparse(source.annotations[name])))
            if source.assigned[name]:
                return True
        case ast.Attribute(ast.Name(name), field) if name in source.annotations:
            return _declares_set(source.value_of(source.annotations[name]), field)
        case _:
            pass
    value = source.value_of(node)
    return type(value) in (set, frozenset) and any(type(item) is not int for item in value)


def _declares_set(owner: Any, name: str) -> bool:
    if not issubclass(type(owner), (type, FunctionType)):
        return False
    return bool(_ANNOTATION.match(str(annotations_of(owner).get(name))))
