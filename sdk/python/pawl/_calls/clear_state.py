"""The removal of an actor's whole state."""

from typing import cast

from .._running.context import running
from .._running.execution import Execution
from .._running.misuse import misuse


def clear_state() -> None:
    """Deletes the durable fields, maps and logs of the current actor, so that it is like a new actor.

    Call it in a method.

    The fields return to their defaults at once. Like any write, the deletion is recorded when the method succeeds. The
    positions of a log start again at 1, and clients that follow the log get a `gap`. Private fields, schedules,
    subscriptions and queued requests stay.
    """
    run = cast(Execution, running("clear_state"))
    if run.is_workflow:
        advice = "use the option keep to limit how long an ended run stays"
        raise misuse("bad_method", f"clear_state is for actors, and a workflow has no state: {advice}")
    assert run.instance.state
    for name in run.type.maps:
        getattr(run.actor, name).clear()
    run.effect({"op": "clear_state", "unset": list(run.type.fields)})
    run.instance.state.reset()
