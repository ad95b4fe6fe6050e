"""The methods that requests name."""

import inspect
import types
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from .._running.context import context
from .._running.method import Method, method_of
from .._running.misuse import misuse
from .._running.run import Run
from .._values.defaults import defaults_of
from .._wire.errors import Mismatch
from .._wire.marks import SEVERAL
from .._wire.messages import Message


class Target:
    """A method of one actor."""

    __slots__ = ("method", "name", "to")

    def __init__(self, to: list[str], name: str, method: Method) -> None:
        self.to, self.name, self.method = to, name, method

    def named(self) -> Message:
        return {"to": self.to, "method": self.name}

    def members(self, args: tuple[Any, ...], kwargs: dict[str, Any] | None = None) -> Message:
        m = {"to": self.to, "method": self.name, **self.method.input(args, kwargs or {})}
        return described(m, args[0] if args else next(iter((kwargs or {}).values()), None))


def described(m: Message, value: object) -> Message:
    """Adds the defaults of a step's input to its message, if the engine has asked the run for them."""
    if (run := context.get().run) and "describes" in run.message and "input" in m:
        m["defaults"] = defaults_of(value, m["input"])
    return m


def target_of(method: object) -> Target:
    """Returns the target for a method of a reference, or of the running actor."""
    if isinstance(method, Target):
        return method
    if hasattr(method, "__pawl_class__"):
        raise misuse("bad_method", f"a run of a workflow needs an id: write {getattr(method, 'name', '')}.ref(id)")
    run = context.get().run
    own = method.__name__ if run and isinstance(method, types.MethodType) and method.__self__ is run.actor else ""
    if run and own in run.methods:
        return Target(run.message["to"], own, run.methods[own])
    raise misuse(
        "bad_method",
        "this call needs a workflow's run or a method of an actor, followed by its input: write "
        "(order.ref(id), input), (Type.ref(id).method, input) or (self.method, input), without calling the method. "
        "To run any other function, use act",
    )


@dataclass(frozen=True)
class Undo:
    """An option that gives a step its undo (compensation). Create it with `undo` or `finally_`."""

    members: Message
    actor: object = None  # if it was given as self.method
    # Of an undo function: gets the step's input, the number of its arguments, and its result type.
    check_step: Callable[[Any, int, object], None] | None = None


def undo_of_method(method: object, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Undo:
    actor: Any = method.__self__ if isinstance(method, types.MethodType) else None
    name = getattr(method, "__name__", "_")
    if (
        not isinstance(actor, type)
        and hasattr(actor, "__pawl_type__")
        and name[0] != "_"
        and name not in ("activate", "deactivate")
    ):
        target = Target([actor.__pawl_type__, actor.id], name, method_of(getattr(actor.__class__, name)))
        return Undo(target.members(args, kwargs), actor)  # the context may be that of a shared queue
    if inspect.isfunction(method) and "." not in method.__qualname__.rpartition("<locals>.")[2]:
        raise misuse(
            "bad_method",
            f"{name} is not declared as an undo: write @undo_function above {name}, and pass it to serve",
        )
    return Undo(target_of(method).members(args, kwargs))


def undo_members(run: Run, option: object, step: Message, result_type: object) -> Message:
    """Returns the fields for the undo of a step, whose message has its input."""
    if option is None:
        return {}
    if not isinstance(option, Undo):
        raise Mismatch(
            "an undo must be created with pawl.undo: write undo(refund) for an @undo_function, or undo(self.refund, "
            "input) for a method"
        )
    if option.actor is not None and option.actor is not run.actor:
        text = f"an undo of another actor is used in the context of {run.name}, as happens behind a shared queue"
        raise misuse("bad_method", f"{text}: write act(self, name, ...)")
    if option.check_step and not run.replays:
        count = len(step["input"]) if step.get("marks", {}).get("input") == SEVERAL else 1
        option.check_step(step.get("input"), count, result_type)
    return {"undo": option.members}
