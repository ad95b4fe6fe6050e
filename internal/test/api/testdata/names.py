"""Prints the public names of the package for Python, with the parameters of its functions."""

import annotationlib
import inspect
from types import ModuleType

import pawl
import pawl.agents.openai_agents
import pawl.agents.pydantic_ai
import pawl.testing


def show(path: str, value: object) -> None:
    print(path)
    if inspect.isclass(value):
        for base in value.__mro__:
            if base.__module__.startswith("pawl"):
                for name in {*vars(base), *annotationlib.get_annotations(base, format=annotationlib.Format.STRING)}:
                    if not name.startswith("_"):
                        show(f"{path}.{name}", inspect.getattr_static(value, name, None))
        value = value.__init__
    if isinstance(value, (classmethod, staticmethod)):
        value = value.__func__
    if inspect.isfunction(value):
        for parameter in inspect.signature(value).parameters.values():
            if parameter.name != "self" and parameter.kind in (parameter.POSITIONAL_OR_KEYWORD, parameter.KEYWORD_ONLY):
                print(f"{path}({parameter.name}=)")


def public(module: ModuleType) -> list[str]:
    own = [name for name, value in vars(module).items() if getattr(value, "__module__", "") == module.__name__]
    return [name for name in getattr(module, "__all__", own) if not name.startswith("_")]


for module in pawl, pawl.testing, pawl.agents, pawl.agents.openai_agents, pawl.agents.pydantic_ai:
    for name in public(module):
        show(f"{module.__name__}.{name}", getattr(module, name))
