"""What a cancel leaves alone: the steps that clean up, and the effects that are final."""

from contextlib import AbstractContextManager

from .._running.context import context, running, within
from .._running.waiting import Done
from .calls import request


def clean_up() -> AbstractContextManager[None]:
    """Marks code whose actions, calls, sleeps, questions and delegates no cancel and no deadline reaches.

    Write `with clean_up():` in a `finally`. Without it, a canceled method or workflow begins no action, and neither do its
    callees. Only a forced cancel ends the code, so give its waits a limit.
    """
    running("clean_up").link.need("replay")
    return within(context.get()._replace(cleans_up=True))


def drop_undos() -> Done:
    """Declares the effects of a workflow so far final: a later error or cancel does not send their undos.

    A loop calls it at the end of each round, with await on an event loop. It covers all branches, and the undos from before
    a tail call. It sends each `finally_` among them, and waits for those. A step that has not returned its result keeps its undo.
    """
    running("drop_undos").link.need("replay")
    return Done("drop_undos", request({"op": "drop_undos"}))
