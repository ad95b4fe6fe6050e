"""Code that would lose a member of a value does not run. The engine moves the actor to another release, or holds it."""

from collections.abc import Iterable
from typing import Any

from .._values.codec import Codec
from .._values.lacks import UNKNOWN, Lack, lacks_of
from .._values.members import is_empty
from .._wire.errors import PawlError
from .._wire.messages import Message
from .method import Method
from .run import Run, line_of


def refuse_loss(run: Run, lacks: Iterable[tuple[str, Lack]], is_input: bool = False) -> None:
    """Stops the attempt if one of some members counts. Each comes with the name of its field, or of its method."""
    m = run.message
    only_renamed = m["check_input"] == "renamed" if is_input else "read" in m
    counted = [
        (of, lack) for of, lack in lacks if (lack.is_renamed or not only_renamed) and not _is_excused(run, of, lack)
    ]
    if not counted:
        return
    if not run.ended:
        run.writer.add(
            line_of({"op": "lacks", "run": m["run"], "lacks": [_described(*each, is_input) for each in counted]})
        )
    of, lack = counted[0]
    what = f"the input of {run.type_name}.{of}" if is_input else f"the stored {run.type_name}.{of}"
    raise PawlError("bad_state", f"{what} has the field {lack.path}, which this release lacks")


def _is_excused(run: Run, of: str, lack: Lack) -> bool:
    name = f"{of}.{lack.path}"
    return name in run.removed or name in run.message.get("accepted", ())


def _described(of: str, lack: Lack, is_input: bool) -> Message:
    return {"of": of, "path": lack.path, "place": ".".join(lack.steps), "renamed": lack.is_renamed, "input": is_input}


def _check(run: Run, of: str, codec: Codec, recorded: Any, known: Any, is_input: bool) -> None:
    lacks = lacks_of(codec, recorded, known, lambda lack: _is_excused(run, of, lack))
    refuse_loss(run, ((of, lack) for lack in lacks), is_input)


def check_entry(run: Run, field: str, codec: Codec, recorded: Any, known: Any = UNKNOWN) -> None:
    """Checks an entry of a map or a log. `known` is the entry, decoded and encoded."""
    if recorded != known:
        _check(run, field, codec, recorded, known, is_input=False)


def check_input(run: Run, method: Method) -> None:
    """Checks the input of a method, if the engine asks for that."""
    m = run.message
    if "check_input" not in m or "input" not in m or "answer" in m:
        return
    if method.has_parameter:
        _check(run, m["method"], method.parameter_codec, m["input"], UNKNOWN, is_input=True)
        return
    members = m["input"] if m["input"].__class__ is dict else {"1": m["input"]}
    lacks = [(m["method"], Lack((name,), False)) for name, member in members.items() if not is_empty(member)]
    refuse_loss(run, lacks, is_input=True)
