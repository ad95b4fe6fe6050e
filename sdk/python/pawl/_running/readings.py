"""Finds the fields that decoding drops from the input and the events of a run, and from the arguments of an undo."""

import contextlib
import re
from collections.abc import Sequence
from typing import Any

from .._values.codec import Codec, Mismatch, at, uncompared
from .._values.compare import lost
from .._values.members import LostMember, lost_members
from .._values.quoted import without_values
from .._wire.errors import PawlError
from .._wire.messages import Message
from .run import Run

REJECTED: Any = object()
"""Stands for the decoded value if the type has rejected the recorded one. That loses all fields."""

_INDEX = re.compile(r"\[\d+\]")


def _kept(kind: Codec, recorded: Any, value: Any) -> Any:
    """Returns the JSON of a decoded value, to compare with the recorded one."""
    if recorded.__class__ in (dict, list):
        with contextlib.suppress(Mismatch):  # a type that only reads cannot be compared
            return {} if value is REJECTED else uncompared("", kind, value)
    return recorded


def lost_by(what: str, kind: Codec, recorded: Any, value: Any) -> list[LostMember]:
    """Returns the fields of a recorded value that are not empty, and that its decoded value lacks."""
    return list(lost_members(what, recorded, _kept(kind, recorded, value)))


def report_reading(run: Run, question: str, kind: Codec, readings: Sequence[tuple[Any, Any]]) -> None:
    """Tells the engine which recorded fields the code cannot see, in the events of a wait or else in the run's input.

    Each reading is a recorded value with its decoded value. The engine parks the run if an earlier attempt has seen
    more.
    """
    if not run.replay:
        return
    pairs = [(recorded, _kept(kind, recorded, value)) for recorded, value in readings if _has_members(recorded)]
    paths = {_INDEX.sub("", member.path).removeprefix(".") for pair in pairs for member in lost_members("", *pair)}
    if paths or (pairs and not run.replay.replays):
        m: Message = {"op": "members", "lost": sorted(paths), **({"inv": question} if question else {})}
        has_further_member = any(any(lost("", kept, recorded)) for recorded, kept in pairs)
        run.link.notify(run, m | {"renamed": True} if has_further_member else m)


def _has_members(plain: Any) -> bool:
    return plain.__class__ is dict or (plain.__class__ is list and any(map(_has_members, plain)))


def check_undo_argument(run: Run, what: str, kind: Codec, recorded: Any) -> None:
    """Ends an undo before any effect if its type cannot read all of a recorded argument. The engine then tries other releases."""
    if recorded is None:
        return
    advice = "deploy a release whose type can read the recorded value"
    try:
        value = at(what, kind.decode, recorded)
    except Mismatch as e:
        raise PawlError("bad_state", f"the undo {run.type_name} cannot read {without_values(e)}: {advice}") from None
    for member in lost_by(what, kind, recorded, value):
        text = f"{member.path} is recorded for the undo {run.type_name}, but its type lacks that field"
        raise PawlError("bad_state", f"{text}: {advice}")
