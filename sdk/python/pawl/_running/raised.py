"""The exception that the code gets for the error in an answer of the engine."""

import logging
from typing import Protocol

from .._values import stored_texts
from .._values.thrown import located, raised_by, with_last_try
from .._wire.errors import (
    KEY_IN_DOUBT,
    PROBLEM,
    UNCONFIRMED,
    UNDECLARED,
    InDoubt,
    PawlError,
    PawlException,
    error_of,
    set_doubt,
)
from .._wire.messages import Message
from .._wire.sources import STEPS
from .misuse import log_once


class _Run(Protocol):
    is_workflow: bool

    @property
    def module(self) -> str: ...
    def complain(self, code: str, text: str, cause: str = "") -> None: ...


def with_present_classes(problem: Message, run: _Run) -> Message:
    """Stops a run that lacks a class of a recorded error, since another handler might get that error."""

    def lose(name: str) -> None:
        text = f"the recorded error of an action needs the class {name.replace(':', '.')}, which this process lacks"
        run.complain("bad_state", f"{text}: restore the class under that name", stored_texts.missing_class(name))

    return located(problem, run.module, lose)


def exception_of(problem: Message, run: _Run | None, is_of_action: bool) -> Exception:
    if run and is_of_action:
        problem = with_present_classes(problem, run)
    is_thrown = is_of_action and "thrown" in problem
    error = raised_by(problem, exact=run.is_workflow) if run and is_thrown else error_of(problem)
    if run and problem.get("code") == "key_reused":  # a misuse, such as two actions with one name
        log_once(logging.ERROR, str(error))
    if not (is_of_action and "undeclared" in problem and "code" in problem):  # else only an adapter gets the error
        error = _without_doubtful_failure(error, problem)
    if is_of_action and "last_thrown" in problem:
        error = with_last_try(error, problem["last_thrown"])
    if "undeclared" in problem:
        vars(error)[UNDECLARED] = True
    if "unconfirmed" in problem:
        vars(error)[UNCONFIRMED] = True
    if "key" in problem:
        vars(error)[KEY_IN_DOUBT] = problem["key"]
    if "steps" in problem:
        vars(error)[STEPS] = problem["steps"]
    return error


def _without_doubtful_failure(e: Exception, problem: Message) -> Exception:
    """Keeps an error whose action may have happened from the handlers of other errors."""
    is_refusal = isinstance(e, PawlException) and not isinstance(e, PawlError)
    if not (problem.get("unknown") and is_refusal):
        return e
    doubtful = InDoubt(problem["message"])
    doubtful.__cause__ = e.__cause__
    vars(doubtful)[PROBLEM] = {name: problem[name] for name in ("message", "stack") if name in problem}
    set_doubt(doubtful, True)
    return doubtful
