"""Exceptions as fields of messages."""

import contextlib
import traceback

from .._wire.errors import DOUBT, PROBLEM, UNCONFIRMED, UNDECLARED, Mismatch, PawlError, PawlException, Retry
from .._wire.messages import Message
from .data import loose

_TEXT_LIMIT = 1 << 19  # beyond it the texts of an error are cut, and its attributes dropped


def ending(e: BaseException) -> Message:
    """Returns the fields of a message for an exception of a method or an action."""
    m = _describe(e)
    problem = m["error"]
    problem["message"] = problem["message"][:_TEXT_LIMIT]
    if "stack" in problem:
        problem["stack"] = problem["stack"][:_TEXT_LIMIT]
    if len(str(problem.get("detail"))) > _TEXT_LIMIT:
        del problem["detail"]
    if DOUBT in vars(e):
        problem["unknown"] = True
    if UNDECLARED in vars(e):
        problem["undeclared"] = True
    if UNCONFIRMED in vars(e):
        problem["unconfirmed"] = True
    return m


def _describe(e: BaseException) -> Message:
    if PROBLEM in vars(e):
        return {"error": dict(vars(e)[PROBLEM])}
    if isinstance(e, Retry):
        m: Message = {"error": {"message": str(e)}, "retry": True}
        return m if e.after is None else m | {"after": e.after}
    if isinstance(e, (PawlError, Mismatch)):
        return {"error": {"code": e.code, "message": str(e), "pawl": True}}
    if not isinstance(e, PawlException):
        return {"error": {"message": f"{type(e).__name__}: {e}", "stack": "".join(traceback.format_exception(e))}}
    problem: Message = {"code": str(e.code), "message": str(e)}
    if not e.code and e.__cause__:
        problem["stack"] = str(e.__cause__)
    if detail := {name: value for name, value in vars(e).items() if name != "code" and name[0] != "_"}:
        with contextlib.suppress(Mismatch):  # code and message are of use without it
            problem["detail"] = loose("detail", detail)
    return {"error": problem}
