"""Examines the outcome with which an operator has settled an action. The engine records that outcome only if it fits."""

from .._values.data import Codec, at
from .._wire.errors import failure_codes
from .._wire.messages import Message
from .readings import lost_by


def verdict_on(finding: Message, result: Codec) -> Message:
    """Returns the fields of the `acted`."""
    reason = _unknown_class(finding["refusal"]) if "refusal" in finding else _unfit_value(finding, result)
    return {"finding": True, "text": reason} if reason else {"finding": True}


def _unknown_class(code: str) -> str:
    if code in failure_codes():
        return ""
    choices = ", ".join([*failure_codes(), "Failure for a declared error without a class"])
    return f"no Failure has the code {code}: use {choices}"


def _unfit_value(finding: Message, result: Codec) -> str:
    plain = finding.get("value")
    try:
        value = at("the result", result.decode, plain)
    except Exception as e:  # noqa: BLE001 - a validator may raise anything
        return str(e) or repr(e)
    for lost in lost_by("the result", result, plain, value):
        return f"{lost.path} is no field of its type"
    return ""
