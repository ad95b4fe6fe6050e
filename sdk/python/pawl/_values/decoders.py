"""The types of answers by name. The engine lets a host decode an answer before it counts, so validators can refuse it."""

import ast
import functools
from typing import Any

from .._wire.messages import Message
from .codec import at
from .data import codec
from .ending import ending

_types: dict[str, Any] = {}


def decoder_of(hint: Any) -> str:
    """Returns the name of a type, which is the same in each process of the application."""
    _types[name := repr(hint)] = hint
    return name


def verdict(name: str, answer: Any) -> Message:
    """Returns the fields of a `decoded`."""
    if name not in _types:
        wanted = _normalized(name)
        name = next((known for known in list(_types) if _normalized(known) == wanted), "")
        if not name:
            return {"unknown": True}
    try:
        at("the answer", codec(_types[name]).decode, answer)
    except Exception as e:  # noqa: BLE001 - a validator may raise anything
        return {"error": ending(e)["error"]}
    return {}


@functools.cache
def _normalized(name: str) -> str:
    """Returns a name with all unions in one style. Python 3.13 and older record `A | None` as `typing.Optional[A]`."""
    try:
        return _written(ast.parse(name, mode="eval").body)
    except SyntaxError:  # such as <class 'A'>, which no version of Python has renamed
        return name


def _written(node: ast.expr) -> str:
    return " | ".join(sorted(_members(node)))


def _members(node: ast.expr) -> list[str]:
    """Returns the names of the members of a union, or the one name of another type."""
    match node:
        case ast.BinOp(left, ast.BitOr(), right):
            return _members(left) + _members(right)
        case ast.Subscript(ast.Attribute(attr="Optional"), member):
            return [*_members(member), "None"]
        case ast.Subscript(ast.Attribute(attr="Union"), ast.Tuple(members)):
            return [name for member in members for name in _members(member)]
        case ast.Subscript(kind, arguments):
            return [f"{ast.unparse(kind)}[{_written(arguments)}]"]
        case ast.Tuple(arguments):
            return [", ".join(map(_written, arguments))]
        case ast.Name("NoneType"):
            return ["None"]
        case _:
            return [ast.unparse(node)]
