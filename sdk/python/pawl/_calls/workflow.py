"""The declaration of workflows."""

import functools
import inspect
from collections.abc import Callable, Sequence
from typing import Any, Generic, ParamSpec, TypeVar, overload

from .._running.context import context
from .._running.edition import Edition
from .._running.limit import Limit, limit_members
from .._running.method import WORKFLOW, method_of
from .._running.misuse import misuse
from .._running.sessions import watch_sessions
from .._running.waiting import Work, block, tracked
from .._wire.messages import Duration, Message, seconds, text
from .calls import WorkflowRef
from .redo import RedoPlan, redo_run
from .run_queries import RunQueries
from .runs import operate

P = ParamSpec("P")
R = TypeVar("R")


class Workflow(RunQueries, Generic[P, R]):
    """A function that `@workflow` has declared. Pass it to `serve`, and use `ref` to name a run."""

    def __init__(self, function: Callable[P, R], name: str | None, options: Message) -> None:
        _check_function(function)
        functools.update_wrapper(self, function)
        self._function = function
        self.name = function.__name__ if name is None else text("the name of a workflow", name)
        Edition.use(f"the workflow {self.name}")
        watch_sessions()
        members = {"__pawl_type__": self.name, "__pawl_options__": options, WORKFLOW: function}
        self._class = type(self.name, (), members)

    @property
    def __pawl_class__(self) -> type:
        """The actor type that hosts the runs. It has no fields, and the function as its only method."""
        marks = {name: value for name, value in vars(self).items() if name.startswith("__pawl_")}
        vars(self._function).update(marks)  # @limited and @retried may stand above @workflow
        return self._class

    def ref(self, id: str) -> WorkflowRef[P, R]:
        """Refers to the run with this id, which need not have started. The id is the run's idempotency key."""
        return WorkflowRef([self.name, text("the id of a run", id)], WORKFLOW, method_of(self._function, True))

    def wait_undos(self, id: str) -> None:
        """Returns when a run has ended, and so have its undos and those of its children.

        It raises `parked` if the run or one of the undos waits for an operator.
        """
        return block(self.await_undos(id), f"await {self.name}.await_undos(id)")

    def await_undos(self, id: str) -> Work[None]:
        """Is `wait_undos` for an event loop."""
        return tracked("await_undos", operate("undos", {"workflow": self.name, "id": text("the id of a run", id)}))

    def plan_redo(
        self, id: str, from_step: str = "", *, keep: Sequence[str] = (), repeat: Sequence[str] = ()
    ) -> RedoPlan:
        """Returns what `redo` would do, and changes nothing.

        `keep` names undeclared steps that keep their results, and `repeat` those that run again. Pass
        the plan to `redo` for these choices to count.
        """
        return block(
            self.aplan_redo(id, from_step, keep=keep, repeat=repeat), f"await {self.name}.aplan_redo(id, step)"
        )

    def aplan_redo(
        self, id: str, from_step: str = "", *, keep: Sequence[str] = (), repeat: Sequence[str] = ()
    ) -> Work[RedoPlan]:
        """Is `plan_redo` for an event loop."""
        return redo_run(self.name, id, from_step, keep, repeat, dry_run=True)

    def redo(self, id: str, from_step: str = "", plan: RedoPlan | None = None) -> RedoPlan:
        """Lets a waiting, parked or failed run repeat its steps from one on, and returns what it has done.

        Without a step the run is replayed, and goes on where it is. With a plan, any other redo is refused.
        """
        return block(self.aredo(id, from_step, plan), f"await {self.name}.aredo(id, step)")

    def aredo(self, id: str, from_step: str = "", plan: RedoPlan | None = None) -> Work[RedoPlan]:
        """Is `redo` for an event loop."""
        keep, repeat, digest = (plan.keep, plan.repeat, plan.digest) if plan else ((), (), "")
        return redo_run(self.name, id, from_step, keep, repeat, digest=digest)

    def __call__(self, *args: P.args, **kwargs: P.kwargs) -> R:
        """Raises an error. It only lets a type checker follow `tail(billing, input)`."""
        raise misuse("bad_method", f"a run of a workflow needs an id: write start({self.name}.ref(id), input)")

    def __repr__(self) -> str:
        return f"<workflow {self.name}>"


def _check_function(function: object) -> None:
    stateless = "keep its state in local variables, or in an actor that it calls"
    if inspect.isclass(function):
        raise TypeError(f"a workflow is one function without fields, and {function.__name__} is a class: {stateless}")
    if not inspect.isfunction(function):
        raise TypeError(f'@workflow needs a function, and has {function!r}: for a name write @workflow(name="...")')
    name, parameters = function.__name__, list(inspect.signature(function).parameters.values())
    if parameters and parameters[0].name in ("self", "cls"):
        raise TypeError(
            f"the workflow {name} cannot have {parameters[0].name}: move it out of its class, and {stateless}"
        )
    if len(parameters) > 1 or any(p.kind > p.POSITIONAL_OR_KEYWORD for p in parameters):
        raise TypeError(f"the workflow {name} may have one positional parameter: take a dataclass")
    if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise TypeError(f"the workflow {name} cannot yield: return its result, and wait with sleep or receive")


class _Decorator:
    def __init__(self, name: str | None, options: Message) -> None:
        self._name, self._options = name, options

    def __call__(self, function: Callable[P, R], /) -> Workflow[P, R]:
        return Workflow(function, self._name, self._options)


@overload
def workflow(function: Callable[P, R], /) -> Workflow[P, R]: ...
@overload
def workflow(
    *,
    name: str | None = None,
    checked: bool = False,
    keep: Duration | None = None,
    limit_runs: Limit | None = None,
    park_on_panic: bool = False,
    was: dict[str, str] | None = None,
) -> _Decorator: ...
def workflow(
    function: Any = None,
    /,
    *,
    name: str | None = None,
    checked: bool = False,
    keep: Duration | None = None,
    limit_runs: Limit | None = None,
    park_on_panic: bool = False,
    was: dict[str, str] | None = None,
) -> Any:
    """Declares a plain or an async function as a workflow, which may wait for months.

    A run goes to disk for a wait of over two minutes, or PAWL_SUSPEND_AFTER: its waits raise CancelledError, and so does
    each use of Pawl in a `finally`. Later the function runs again from its top, and gets the results of its steps in
    their recorded order. So it must use the network only in actions, take times and random values from `now`, `random`
    and `uuid`, and keep its state in local variables.

    A run is parked, with nothing undone, at an unexpected exception and if a replay differs from the record.
    `@retried` and `@limited` work as on a method.

    name: that of the workflow in the engine. Default: that of the function.
    keep: the time for which an ended run keeps its id and its result. Default: 7 days.
    limit_runs: bounds the open runs, by `at_once` and `each`: `Limit("refunds", share="tenant", each=3)`. A run has its
        place until the run and its undos have ended, also while it sleeps or is parked. Further runs wait on disk.
    was: the former names of actions, sleeps, delegates and named calls, by their present ones. A run keeps the name and
        the result that it has recorded. If the names have ids, end both with *: `{"collect/*": "charge/*"}`.
    checked, park_on_panic: deprecated, since `edition(3)` includes both.

    A process that only starts the workflow declares it with the body `...`, and does not serve it.
    """
    options: Message = {"park_on_panic": True} if park_on_panic else {}
    if checked:
        options["checked"] = True
    if was:
        options["former_steps"] = {
            text("the name of a step", now): text("a former name", old) for now, old in was.items()
        }
    if keep is not None:
        if not 0 < seconds(keep) < float("inf"):
            raise ValueError(f"keep of a workflow must be positive; it is {keep!r}")
        options["keep"] = seconds(keep)
    if limit_runs is not None:
        options["limit_runs"] = limit_members(limit_runs)
    declare = _Decorator(name, options)
    return declare if function is None else declare(function)


def workflow_id() -> str:
    """Returns the id of the run, in a workflow and in its actions."""
    run = context.get().run
    if run is None or not run.is_workflow:
        raise misuse("not_in_method", "workflow_id works only in a workflow: a method of an actor has self.id")
    return str(run.message["to"][1])


def unique_id() -> str:
    """Returns an id that no other run of the calling workflow has, not even an earlier or a later run with the same id.

    Use it for the runs and children that a run starts: `start(delivery.ref(unique_id()), address)`. It is the id of the run,
    such as "o-17", and has a number behind it if that id may have had a run before: "o-17@2". It stays the same in a redo and
    after a tail call, so in a loop add the round to it.
    """
    run = context.get().run
    if run is None or not run.is_workflow:
        raise misuse(
            "not_in_method", "unique_id works only in a workflow: in a method, count the starts in the actor's state"
        )
    if "unique_id" not in run.message:
        raise misuse("bad_method", "the engine has no unique ids: use an engine that is as new as the SDK")
    return str(run.message["unique_id"])
