"""The redo of a workflow's run from a step."""

from collections.abc import Sequence
from dataclasses import dataclass

from .._running.waiting import Work, tracked
from .._wire.messages import Message, text
from .in_transaction import refuse_in_transaction
from .runs import operate


@dataclass(frozen=True)
class RedoStep:
    """One step in a `RedoPlan`. `fate` says what the redo does with it."""

    name: str
    kind: str
    fate: str
    """One of again, was_undone, undo, report, repeat, keeps_result, same_key, keeps_answer and goes_on."""
    below: tuple[RedoStep, ...] = ()
    """The steps that happen again inside this call or child."""


@dataclass(frozen=True)
class RedoPlan:
    """What a redo does with a run and its children, step by step.

    `Workflow.plan_redo` and `Workflow.redo` return it.
    """

    run: str
    from_step: str
    """The step from which the run is repeated. It is empty if the run continues where it is."""
    why: str
    """If `from_step` is not the step that you named, this says why."""
    steps: list[RedoStep]
    children: list[RedoPlan]
    digest: str
    keep: tuple[str, ...] = ()
    """The steps that you passed to `Workflow.plan_redo` as `keep`. Likewise for `repeat`."""
    repeat: tuple[str, ...] = ()


def _step_of(step: Message) -> RedoStep:
    return RedoStep(step["name"], step["kind"], step["fate"], tuple(map(_step_of, step.get("below", ()))))


def _plan_of(plan: Message) -> RedoPlan:
    steps = [_step_of(step) for step in plan.get("steps", ())]
    children = [_plan_of(child) for child in plan.get("children", ())]
    keep, repeat = (tuple(plan.get("choices", {}).get(choice, ())) for choice in ("keep", "repeat"))
    texts = plan["run"], plan.get("from", ""), plan.get("why", "")
    return RedoPlan(*texts, steps, children, plan.get("digest", ""), keep, repeat)


async def _redo(arguments: Message) -> RedoPlan:
    return _plan_of(await operate("redo", arguments))


def redo_run(
    workflow: str, id: str, from_step: str, keep: Sequence[str], repeat: Sequence[str], **options: object
) -> Work[RedoPlan]:
    run: Message = {"workflow": workflow, "id": text("the id of a run", id)}
    for choice, names in {"keep": keep, "repeat": repeat}.items():
        if names:
            run[choice] = [names] if isinstance(names, str) else list(names)
    if "dry_run" not in options:
        refuse_in_transaction("redo")
    return tracked("aredo", _redo({**run, "from": from_step, **options}))
