"""Steps that a cancellation leaves alone: cleanup steps, and effects that are final."""

from contextlib import AbstractContextManager

from .._running.context import context, running, within
from .._running.waiting import Done
from .calls import request


def clean_up() -> AbstractContextManager[None]:
    """Protects a block from cancellations and deadlines, so that it can clean up: `with clean_up(): ...`.

    Once a workflow or a method is canceled, it can start no more actions, and neither can the code that it calls. So
    put `with clean_up():` around the steps in a `finally` block. Actions, calls, sleeps, waits for events and child
    workflows then work as usual. Only a forced cancellation stops the block, so give its waits a time limit.
    """
    running("clean_up")
    return within(context.get()._replace(cleans_up=True))


def drop_undos() -> Done:
    """Makes the steps of a workflow so far final: if the run later fails or is canceled, their undos do not run.

    Call it at the end of each round of a loop. For example, a failed payment in March should not refund January and
    February. In async code, await it.

    It covers all parallel branches, and the undos from before a tail call. A step that has not returned yet keeps its
    undo. Each `finally_` among the dropped undos runs now, and `drop_undos` waits for it.
    """
    running("drop_undos")
    return Done("drop_undos", request({"op": "drop_undos"}))
