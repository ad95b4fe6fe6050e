"""Writes the log of a workflow's run."""

from .._running.context import acting_context, running
from .._running.log import show
from .._running.misuse import misuse
from .._running.run import Run
from .._values.data import loose
from .progress import running_try


def append(entry: object) -> None:
    """In a workflow: adds an entry to the run's log, which clients read with `follow(order.ref(id))`.

    Each entry is stored once, also after a crash. It replaces the text that finished actions have shown with `preview`.

    In the workflow's own code, `append` is a step like `tell`, and the entry is stored at once. Inside an action it is
    no step: the entry is stored together with the action's result, and dropped if the attempt fails.
    """
    c = acting_context()
    run = _of_workflow("append", c.run if c.run and c.own else running("append"))
    message = {"op": "append", "value": loose("the entry", entry)}
    if c.own:
        run.link.notify(run, message | {"key": c.own.key, "turn": c.own.turn})
    else:
        run.effect(message)


def preview(text: str) -> None:
    """In an action of a workflow: streams provisional text, such as a model's tokens, to the clients that follow the run.

    The text is never recorded. It disappears if the attempt fails, and otherwise when the run appends an entry, ends,
    or leaves memory for a wait. Text beyond 1 MiB is dropped, and readers see `cut`.
    """
    run, _, own = running_try("preview")
    show(_of_workflow("preview", run), own, "", {"key": own.key}, text)


def _of_workflow(what: str, run: Run) -> Run:
    if not run.is_workflow:
        raise misuse(
            "bad_method",
            f"pawl.{what} works only in a workflow. In an actor, declare a field `messages: pawl.Log[str]`, and write "
            f"self.messages.{what}",
        )
    return run
