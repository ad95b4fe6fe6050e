"""The bounds of values and of lines."""

from .errors import PawlError
from .messages import Message, dumps

VALUE_LIMIT = 256 << 20
_LINE_LIMIT = 1000 << 20


def _check(what: str, size: int, limit: int = VALUE_LIMIT) -> None:
    if size > limit:
        advice = "keep the data in a file or an object store and pass its name"
        raise PawlError("too_large", f"{what} has {size} bytes, the limit is {limit}: {advice}")


def check_value(what: str, text: str) -> None:
    """Refuses the JSON of a value that the engine would refuse."""
    if len(text) > VALUE_LIMIT // 4:
        _check(what, len(text) if text.isascii() else len(text.encode(errors="backslashreplace")))


def check_line(m: Message, size: int) -> None:
    """Refuses a message whose line has this size, if the engine would refuse the line or its value."""
    if size <= VALUE_LIMIT:
        return
    if "input" in m and m["op"] != "act":  # the engine does not record the input of an action
        check_value("the argument", dumps(m["input"]))
    if "value" in m:
        check_value(_name_of_value(m), dumps(m["value"]))
    _check("the message, with all of its values,", size, _LINE_LIMIT)


def _name_of_value(m: Message) -> str:
    """Returns the engine's words."""
    match m["op"]:
        case "end":
            return "the result"
        case "acted":
            return f"the result of the action {m['name']}"
        case "put":
            return f"entry {dumps(m['key'])} of {m['map']}"
        case "offer":
            return "the offer"
        case _:
            return "the value"
