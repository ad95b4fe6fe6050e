"""The redo of a workflow's run from a step."""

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


def _plan_of(plan: Message) -> RedoPlan:
    steps = [RedoStep(step["name"], step["kind"], step["fate"]) for step in plan.get("steps", ())]
    children = [_plan_of(child) for child in plan.get("children", ())]
    return RedoPlan(plan["run"], plan.get("from", ""), plan.get("why", ""), steps, children, plan.get("digest", ""))


async def _redo(arguments: Message) -> RedoPlan:
    return _plan_of(await operate("redo", arguments))


def redo_run(workflow: str, id: str, from_step: str, **options: object) -> Work[RedoPlan]:
    run = {"workflow": workflow, "id": text("the id of a run", id)}
    return tracked("aredo", _redo({**run, "from": from_step, **options}))
