"""Reads the source of a workflow, and of the application's functions that it calls by name."""

import ast
from types import BuiltinFunctionType, ClassMethodDescriptorType, FunctionType, MethodDescriptorType, MethodType
from typing import Any

from .application import Application
from .findings import Findings, Place
from .kinds import WITHOUT_ARGUMENTS, Kind, is_unseeded, kind_of, module_of
from .sets import ordered_sets
from .source import Source


class Scan:
    """The search in one workflow."""

    def __init__(self, workflow: str, application: Application, findings: Findings) -> None:
        self._workflow, self._application, self._findings = workflow, application, findings
        self._takes_steps: dict[FunctionType, bool] = {}

    def visit(self, function: Any) -> bool:
        """Adds the mistakes of a function, if it is the application's. Reports whether the function uses Pawl."""
        if type(function) is not FunctionType:
            return False
        if function not in self._takes_steps:
            self._takes_steps[function] = module_of(function).startswith("pawl.")
            if self._application.has(function.__globals__):
                self._read(function)
            else:  # a decorator of the application may run its function as an action, so only a library's is passed
                self._takes_steps[function] |= self.visit(vars(function).get("__wrapped__"))
        return self._takes_steps[function]

    def _read(self, function: FunctionType) -> None:
        source = Source(function, may_import=True)

        def add(node: ast.expr, line: int, kind: Kind) -> None:
            self._findings.add(self._workflow, Place(function.__code__.co_filename, line), kind, ast.unparse(node))

        for call in source.nodes:
            if isinstance(call, ast.Call):
                callee = source.value_of(call.func)
                self._takes_steps[function] |= self.visit(callee)
                if kind := _kind_of_call(call, callee):
                    add(call.func, call.func.end_lineno or call.lineno, kind)
        for node in ordered_sets(source, self.visit):
            add(node, node.lineno, Kind.ORDER)


def _kind_of_call(call: ast.Call, callee: Any) -> Kind | None:
    if type(callee) in (ClassMethodDescriptorType, MethodDescriptorType):
        return kind_of(callee.__objclass__.__module__, callee.__name__)
    if type(callee) not in (FunctionType, BuiltinFunctionType, MethodType, type) or not hasattr(callee, "__name__"):
        return None
    if is_unseeded(getattr(callee, "__self__", None)):
        return Kind.RANDOM
    module, name = module_of(callee), callee.__name__
    match module, name, [*call.args, *call.keywords]:
        case _, "sleep", [ast.Constant(0)]:  # it only lets other tasks run
            return None
        case "time", "strftime", [_]:
            return Kind.CLOCK
        case _, _, []:
            return WITHOUT_ARGUMENTS.get(f"{module}.{name}") or kind_of(module, name)
        case _:
            return kind_of(module, name)
