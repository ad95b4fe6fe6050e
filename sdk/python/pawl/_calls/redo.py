"""The redo of a workflow's run from a step."""

from collections.abc import Sequence
from dataclasses import dataclass

from .._running.waiting import Work, tracked
from .._wire.messages import Message, text
from .runs import operate


@dataclass(frozen=True)
class RedoStep:
    """A step that a redo changes."""

    name: str
    kind: str
    fate: str
    """One of again, was_undone, undo, report, repeat, keeps_result, same_key, keeps_answer and goes_on."""
    below: tuple["RedoStep", ...] = ()
    """What happens again within a call or a delegate."""


@dataclass(frozen=True)
class RedoPlan:
    """What `Workflow.redo` does with a run and its children."""

    run: str
    from_step: str
    """The step at which the redo begins; empty if the run goes on where it is."""
    why: str
    """The reason if that is not the step that was named."""
    steps: list[RedoStep]
    children: list["RedoPlan"]
    digest: str
    keep: tuple[str, ...] = ()
    """The choices of `Workflow.plan_redo`, as is repeat."""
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
    return tracked("aredo", _redo({**run, "from": from_step, **options}))
