"""Reads the recorded values of a workflow's run, whose types a release may have changed."""

import contextlib
from typing import Any

from .._values.codec import FAULTS, Codec, Mismatch, at, uncompared
from .._values.data import ANY
from .._values.members import defaults_in, lost_members
from .._values.quoted import without_values
from .._values.snapshot import Snapshot, rebuilt
from .._values.stored_texts import field_with_default, lost_field, result_of_call
from .._wire.errors import PawlError
from .._wire.messages import Message
from .method import Method
from .run import Run, line_of


def decode_or_park(run: Run, what: str, kind: Codec, plain: Any, only_renamed: bool) -> Any:
    """Parks the run if a recorded value does not fit its type, or would lose a field.

    Once an operator has accepted a value that does not fit, the result is the recorded JSON. `what` is a stored text.
    """
    try:
        value = at(what, kind.decode, plain)
    except Mismatch as e:
        run.park_unless_waived(what, f"{without_values(e)}: fix the type and resume the run")
        return plain
    if kind is not ANY and plain.__class__ in (dict, list):
        with contextlib.suppress(Mismatch):  # a type that only reads cannot be compared
            for lost in lost_members(what, plain, uncompared(what, kind, value)):
                if lost.is_renamed or not (only_renamed or run.waivers.has(field_with_default(lost.name, lost.value))):
                    why = (
                        f"{lost.path} is recorded, but its type lacks that field: restore the field and resume the run"
                    )
                    run.park_unless_waived(lost_field(lost.name), why)
    return value


def note_defaults(run: Run, kind: Codec, value: Any, plain: Any) -> None:
    """Records which fields of an action's new result have their defaults, since a release without those fields cannot know that."""
    if run.is_workflow and kind is not ANY:
        for cause in set(defaults_in(value, plain)):
            run.waivers.note_default(cause)


def decode_result(run: Run | None, kind: Codec, plain: Any) -> Any:
    """Decodes the result of a call. Its type may be narrower than the callee's, so only a replay is parked."""
    if run and run.replays:
        return decode_or_park(run, result_of_call(), kind, plain, only_renamed=True)
    return at("the result", kind.decode, plain)


def park_if_input_is_lossy(run: Run, method: Method, arguments: tuple[Any, ...]) -> None:
    """Parks a run that a newer release has started, if the type of its input lacks a field."""
    with contextlib.suppress(Mismatch):  # a type that only reads cannot be compared
        for lost in lost_members("input", run.message.get("input"), method.input(arguments, {}).get("input")):
            remedy = "deploy that release, or resume the run with --accept recorded to continue without the field"
            run.park(f"a newer release started the run with {lost.path}, which this release's type lacks: {remedy}")


async def parsed_arguments(run: Run, method: Method) -> tuple[Any, ...]:
    """Returns the arguments of a workflow as its first attempt has parsed them, unless their type has changed since.

    A validator or a default factory may depend on the time, as one that demands a date in the future does.
    """
    assert run.replay
    note: Message = {"op": "note", "name": "input", "run": run.message["run"]}
    if not run.replay.replays:
        arguments = method.arguments(run.message)
        with contextlib.suppress(*FAULTS):  # without a note, each attempt parses the input
            value = {"type": method.parser, "arguments": Snapshot().of(arguments)}
            run.writer.add(line_of(note | {"value": value}))
        return arguments
    try:
        noted = (await run.request(note))["value"]
    except PawlError as e:
        if e.code != "not_found":
            raise
    else:
        with contextlib.suppress(*FAULTS):  # a class has moved
            if method.parses_as(noted["type"]):
                return tuple(rebuilt(noted["arguments"]))
    return method.arguments(run.message)
