"""Reads annotations, which Python evaluates only when they are read.

Two things can fail at that time. A type may be imported for the type checker only. And in a class, a method such as
`list` hides the type of that name, also from the annotations above that method.
"""

import annotationlib
import inspect
import typing
from annotationlib import Format
from collections.abc import Callable
from types import CellType, FunctionType, SimpleNamespace
from typing import Any

_CLASS_SCOPE = "__classdict__"  # the variable through which annotations see the names in their class
_METHODS = FunctionType, staticmethod, classmethod, property


def parameters_of(code: Callable[..., Any]) -> list[inspect.Parameter]:
    """Returns the parameters of a function, also if their annotations cannot be evaluated."""
    return list(inspect.signature(code, annotation_format=Format.FORWARDREF).parameters.values())


def annotations_of(owner: Any) -> dict[str, Any]:
    """Returns the own annotations of a class or a function. An undefined name in them is a ForwardRef."""
    if annotate := _without_methods(owner):
        return annotationlib.call_annotate_function(annotate, Format.FORWARDREF, owner=owner)
    return annotationlib.get_annotations(owner, format=Format.FORWARDREF)


def type_hints(
    owner: Any, names: dict[str, Any] | None = None, *, only: str = "", include_extras: bool = False
) -> dict[str, Any]:
    """Is `typing.get_type_hints`, but no method hides a type. `only` selects one annotation of a function."""
    if not isinstance(owner, type):
        owner = _stand_in_for_function(owner, only)
    elif any(map(_without_methods, owner.__mro__)):
        owner = type(owner.__name__, tuple(map(_stand_in_for_class, owner.__mro__)), {})
    return typing.get_type_hints(owner, names, include_extras=include_extras)


def _stand_in_for_function(function: Any, only: str) -> object:
    return SimpleNamespace(
        __annotations__={name: hint for name, hint in annotations_of(function).items() if only in ("", name)},
        __wrapped__=function,  # its module has the names of quoted annotations
        __type_params__=getattr(function, "__type_params__", ()),
        __no_type_check__=getattr(function, "__no_type_check__", False),
    )


def _stand_in_for_class(cls: type) -> type:
    nested = {name: member for name, member in vars(cls).items() if isinstance(member, type)}
    return type(cls.__name__, (), nested | {"__module__": cls.__module__, "__annotations__": annotations_of(cls)})


def _without_methods(owner: Any) -> Any:
    """If the annotations name a method of their class, returns a copy of `__annotate__` that sees no methods."""
    annotate = getattr(owner, "__annotate__", None)
    if type(annotate) is not FunctionType or _CLASS_SCOPE not in annotate.__code__.co_freevars:
        return None
    cells = dict(zip(annotate.__code__.co_freevars, annotate.__closure__ or (), strict=True))
    members: dict[str, object] = cells[_CLASS_SCOPE].cell_contents
    hiding = {name for name in annotate.__code__.co_names if isinstance(members.get(name), _METHODS)}
    if not hiding:
        return None
    cells[_CLASS_SCOPE] = CellType({name: member for name, member in members.items() if name not in hiding})
    return FunctionType(annotate.__code__, annotate.__globals__, closure=tuple(cells.values()))
