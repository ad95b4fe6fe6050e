"""Logs exceptions for loggers and error trackers. The attribute `pawl` of a record has the actor, the step and the invocation."""

import functools

from .method import UNDO
from .run import Run, log

_ORIGIN = "_pawl_origin"  # the attribute of an exception with its action's name, and the live exception if it is a copy


def note_origin(error: BaseException, action: str, live: BaseException) -> None:
    """Notes which action has raised an error. A workflow gets a copy from the record, which lacks the action's frames."""
    vars(error)[_ORIGIN] = action, None if live is error else live


def is_news(key: str, error: BaseException) -> bool:
    """Reports whether an action has not had an error of this class before, in this process.

    Its ten attempts are one problem.
    """
    known = _classes_of(key)
    is_new = type(error) not in known
    known.add(type(error))
    return is_new


@functools.lru_cache(1024)
def _classes_of(key: str) -> set[type]:
    return set()


def log_exception(run: Run, error: BaseException, action: str = "") -> None:
    """Logs the exception that has ended an attempt of an action, or else a method or a workflow."""
    if not action:
        action, live = vars(error).get(_ORIGIN, ("", None))
        error = live or error
    actor, invocation = "/".join(run.message["to"]), run.message["inv"]
    about = {"actor": actor, "method": run.message["method"], "invocation": invocation}
    if action:
        text = 'the action "%s" of %s raised an exception, in invocation %s'
        log.error(text, action, actor, invocation, exc_info=error, extra={"pawl": about | {"action": action}})
    else:
        method = f"{actor}.{run.message['method']}".removesuffix(f".{UNDO}")
        name = f"the workflow {actor}" if run.is_workflow else method
        log.error("%s raised an exception, in invocation %s", name, invocation, exc_info=error, extra={"pawl": about})
