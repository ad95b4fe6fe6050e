"""The declaration of workflows."""

import functools
import inspect
from collections.abc import Callable, Sequence
from typing import Any, Generic, ParamSpec, TypeVar, overload

from .._running.context import context
from .._running.default_policy import Default
from .._running.limit import Limit, limit_members
from .._running.method import WORKFLOW, method_of
from .._running.misuse import misuse
from .._running.waiting import Work, block, tracked
from .._values.annotations import parameters_of
from .._wire.messages import Duration, Message, seconds, text
from .calls import WorkflowRef
from .redo import RedoPlan, redo_run
from .run_queries import RunQueries
from .runs import operate

P = ParamSpec("P")
R = TypeVar("R")


class Workflow(RunQueries, Generic[P, R]):
    """A function decorated with `@workflow`. Pass it to `serve` to host it, and use `ref(id)` to refer to one run."""

    def __init__(self, function: Callable[P, R], name: str | None, options: Message) -> None:
        _check_function(function)
        functools.update_wrapper(self, function)
        self._function = function
        self.name = function.__name__ if name is None else text("the name of a workflow", name)
        Default.use(f"the workflow {self.name}")
        members = {"__pawl_type__": self.name, "__pawl_options__": options, WORKFLOW: function}
        self._class = type(self.name, (), members)

    @property
    def __pawl_class__(self) -> type:
        """The actor type that hosts the runs. It has no fields, and the function as its only method."""
        marks = {name: value for name, value in vars(self).items() if name.startswith("__pawl_")}
        vars(self._function).update(marks)  # @limited and @retried may stand above @workflow
        return self._class

    def ref(self, id: str) -> WorkflowRef[P, R]:
        """Returns a reference to the run with this id, which need not exist yet: `start(order.ref("17"), purchase)`.

        The id is the run's idempotency key, so two starts with the same id create one run.
        """
        return WorkflowRef([self.name, text("the id of a run", id)], WORKFLOW, method_of(self._function, True))

    def wait_undos(self, id: str) -> None:
        """Waits until the run has ended, and its undos and those of its children have finished.

        A caller gets a run's error before the undos are done, so use this if you need to know that a refund went
        through. It raises the error `parked` if the run or an undo is waiting for an operator. In async code, use
        `await_undos`.
        """
        return block(self.await_undos(id), f"await {self.name}.await_undos(id)")

    def await_undos(self, id: str) -> Work[None]:
        """The async form of `wait_undos`: waits until a run and its undos have finished."""
        return tracked("await_undos", operate("undos", {"workflow": self.name, "id": text("the id of a run", id)}))

    def plan_redo(
        self, id: str, from_step: str = "", *, keep: Sequence[str] = (), repeat: Sequence[str] = ()
    ) -> RedoPlan:
        """Returns what `redo` would do with each step, without changing anything.

        For steps that have neither an undo nor a `Declaration`, you choose: the steps in `keep` keep their results, and
        those in `repeat` run again. Pass the plan to `redo` to apply these choices.
        """
        return block(
            self.aplan_redo(id, from_step, keep=keep, repeat=repeat), f"await {self.name}.aplan_redo(id, step)"
        )

    def aplan_redo(
        self, id: str, from_step: str = "", *, keep: Sequence[str] = (), repeat: Sequence[str] = ()
    ) -> Work[RedoPlan]:
        """The async form of `plan_redo`: returns what a redo would do."""
        return redo_run(self.name, id, from_step, keep, repeat, dry_run=True)

    def redo(self, id: str, from_step: str = "", plan: RedoPlan | None = None) -> RedoPlan:
        """Rewinds a waiting, parked or failed run to `from_step`, so that it repeats its steps from there.

        Use it after you fix a bug that gave a step a wrong result. It returns the plan that it carried out. Without
        `from_step`, the run is replayed, and continues where it is. If you pass a `plan` from `plan_redo`, Pawl rejects
        the redo unless it would do exactly that.
        """
        return block(self.aredo(id, from_step, plan), f"await {self.name}.aredo(id, step)")

    def aredo(self, id: str, from_step: str = "", plan: RedoPlan | None = None) -> Work[RedoPlan]:
        """The async form of `redo`: rewinds a run to a step."""
        keep, repeat, digest = (plan.keep, plan.repeat, plan.digest) if plan else ((), (), "")
        return redo_run(self.name, id, from_step, keep, repeat, digest=digest)

    def __call__(self, *args: P.args, **kwargs: P.kwargs) -> R:
        """Raises an error, because a run needs an id: write `start(order.ref(id), input)` or `order.ref(id)(input)`.

        This method exists only so that a type checker can follow `tail(billing, input)`.
        """
        raise misuse("bad_method", f"a run of a workflow needs an id: write start({self.name}.ref(id), input)")

    def __repr__(self) -> str:
        return f"<workflow {self.name}>"


def _check_function(function: object) -> None:
    stateless = "keep its state in local variables, or in an actor that it calls"
    if inspect.isclass(function):
        raise TypeError(f"a workflow is one function without fields, and {function.__name__} is a class: {stateless}")
    if not inspect.isfunction(function):
        raise TypeError(
            f'@workflow needs a function, but received {function!r}: to set a name, write @workflow(name="...")'
        )
    name, parameters = function.__name__, parameters_of(function)
    if parameters and parameters[0].name in ("self", "cls"):
        raise TypeError(
            f"the workflow {name} cannot have {parameters[0].name}: move it out of its class, and {stateless}"
        )
    if len(parameters) > 1 or any(p.kind > p.POSITIONAL_OR_KEYWORD for p in parameters):
        raise TypeError(
            f"the workflow {name} may have one positional parameter at most: to pass several values, take a dataclass"
        )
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
    keep: Duration | None = None,
    limit_runs: Limit | None = None,
    was: dict[str, str] | None = None,
) -> _Decorator: ...
def workflow(
    function: Any = None,
    /,
    *,
    name: str | None = None,
    keep: Duration | None = None,
    limit_runs: Limit | None = None,
    was: dict[str, str] | None = None,
) -> Any:
    """Declares a plain or an async function as a workflow: it survives crashes, and can wait for months.

    Pawl records the result of each step, such as an action or a sleep. After a crash or a long wait, the function runs
    again from its top, and the recorded steps return their results in the recorded order (a replay). So the function
    must be deterministic: use the network only in actions, take times and random values from `now`, `random` and
    `uuid`, and keep state in local variables.

    If the function raises a `Failure`, the run fails, and Pawl runs its undos (compensations). An unexpected exception,
    such as a KeyError, counts as a bug: Pawl parks the run (pauses it until a fix or an operator's command), and undoes
    nothing. The same happens if the code does not match the run's recorded steps.

    During a wait of more than two minutes, or PAWL_SUSPEND_AFTER, Pawl unloads the run by raising CancelledError from
    the wait, and from each use of Pawl in a `finally` block. Do not swallow that exception.

    - name: the name under which runs are stored. Default: the function's name.
    - keep: how long an ended run keeps its id and its result. Default: 7 days.
    - limit_runs: limits the open runs with `at_once` and `each`: `Limit("refunds", share="tenant", each=3)`. A run
      holds its concurrency slot until it and its undos have ended, even while it sleeps or is parked. Further runs wait
      on disk.
    - was: maps the current names of renamed actions, sleeps, children and named calls to their former names:
      `{"collect": "charge"}`. An open run keeps the name and the result that it recorded. If the names contain ids, end
      both with *: `{"collect/*": "charge/*"}`.

    `@retried` and `@limited` work as on a method. A process that only starts the workflow can declare it with the body
    `...`, and must not serve it.
    """
    options: Message = {}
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
    """Returns the id of the current run, as it was passed to `ref`. It works in a workflow and in its actions."""
    run = context.get().run
    if run is None or not run.is_workflow:
        raise misuse("not_in_method", "workflow_id works only in a workflow: in a method of an actor, use self.id")
    return str(run.message["to"][1])


def unique_id() -> str:
    """In a workflow: returns an id that is unique to this run, even if another run has the same `workflow_id`.

    Use it to name the runs and children that this run starts: `start(delivery.ref(unique_id()), address)`. It is the
    run's id, such as "o-17", with a number added if that id may have been used before: "o-17@2". It stays the same in a
    redo and after a tail call, so in a loop, append the number of the round.
    """
    run = context.get().run
    if run is None or not run.is_workflow:
        raise misuse(
            "not_in_method", "unique_id works only in a workflow: in a method, count the starts in the actor's state"
        )
    return str(run.message["unique_id"])
