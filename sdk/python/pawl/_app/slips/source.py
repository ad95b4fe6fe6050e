"""The syntax of a function, with the objects for which its names stand. It calls no function of the application."""

import ast
import builtins
import contextlib
import functools
import inspect
import linecache
import sys
import types
from collections import defaultdict
from collections.abc import Iterator
from types import FunctionType
from typing import Any

Definition = ast.FunctionDef | ast.AsyncFunctionDef

_LAZY_IMPORT = getattr(types, "LazyImportType", None)  # the tests under Wine have Python 3.14


def nodes_in(node: ast.AST) -> Iterator[ast.AST]:
    """Yields a node and its parts, without the code of nested functions, which may be actions."""
    yield node
    if not isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef, ast.Lambda, ast.ClassDef)):
        for child in ast.iter_child_nodes(node):
            yield from nodes_in(child)


@functools.lru_cache(maxsize=64)
def _definitions(text: str) -> dict[tuple[str, int], Definition]:
    """Returns the functions of a file by their names and first lines."""
    try:
        functions = [node for node in ast.walk(ast.parse(text)) if isinstance(node, Definition)]
    except SyntaxError, ValueError:  # the file has changed since its import
        return {}
    return {(f.name, min([f.lineno, *(d.lineno for d in f.decorator_list)])): f for f in functions}


class Source:
    """It has no nodes if the function's file is missing. Unless it may import, a pending lazy import stays unknown."""

    def __init__(self, function: FunctionType, *, may_import: bool = False) -> None:
        self._may_import = may_import
        code = function.__code__
        text = "".join(linecache.getlines(code.co_filename, function.__globals__))
        definition = _definitions(text).get((code.co_name, code.co_firstlineno))
        self.nodes = [node for statement in definition.body for node in nodes_in(statement)] if definition else []
        self.assigned: dict[str, list[ast.expr]] = defaultdict(list)  # the values of each local variable
        self.annotations: dict[str, ast.expr] = {}  # of parameters and local variables
        self._names: dict[str, Any] = vars(builtins) | function.__globals__
        self._names |= dict.fromkeys(code.co_varnames + code.co_cellvars + code.co_freevars)
        for name, cell in zip(code.co_freevars, function.__closure__ or (), strict=True):
            with contextlib.suppress(ValueError):  # it is not assigned yet
                self._names[name] = cell.cell_contents
        for node in [*ast.walk(definition.args), *self.nodes] if definition else ():
            self._note_binding(node)

    def _note_binding(self, node: ast.AST) -> None:
        match node:
            case ast.Import(names):
                for alias in names:
                    module = alias.name if alias.asname else alias.name.partition(".")[0]
                    self._names[alias.asname or module] = sys.modules.get(module)
            case ast.ImportFrom(str(module), names, 0):
                for alias in names:
                    self._names[alias.asname or alias.name] = _member(sys.modules.get(module), alias.name)
            case ast.arg(name, ast.expr() as annotation) | ast.AnnAssign(ast.Name(name), annotation):
                self.annotations[name] = annotation
            case ast.Assign([ast.Name(name)], value):
                self.assigned[name].append(value)
            case _:
                pass

    def value_of(self, node: ast.AST | None) -> Any:
        """Returns the object for a name such as `partners.client.post`, or None."""
        if isinstance(node, ast.Attribute):
            return self._imported(_member(self.value_of(node.value), node.attr))
        return self._imported(self._names.get(node.id)) if isinstance(node, ast.Name) else None

    def _imported(self, value: Any) -> Any:
        if self._may_import and type(value) is _LAZY_IMPORT:
            with contextlib.suppress(Exception):  # the code that needs the module reports its failure
                return value.resolve()
        return value


def _member(owner: object, name: str) -> Any:
    member: Any = inspect.getattr_static(owner, name, None)
    return member.__func__ if type(member) in (staticmethod, classmethod) else member
