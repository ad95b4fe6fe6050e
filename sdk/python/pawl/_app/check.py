"""The check before a deployment, which serve also makes."""

import os
import sys
import threading
from collections.abc import Sequence
from typing import Any

from .._calls.actor import Actor
from .._calls.link import Link
from .._calls.undo import UndoFunction
from .._calls.workflow import Workflow
from .._running.run import log
from .._running.state import Type
from .._running.waiting import block
from .._values.data import Mismatch, at
from .._values.lacks import lacks_of
from .._values.quoted import without_values
from .._wire.marks import restore
from .._wire.messages import Message
from .rehearse import reading_link, request_with_code

_PATIENCE = 1  # the seconds that serve waits for its check, which then continues in the background


def check(*classes: "type[Actor] | Workflow[..., Any] | UndoFunction", ignore: Sequence[str] = ()) -> list[str]:
    """Checks, before you deploy, that this code is compatible with the stored data and the open runs.

    It returns one sentence for each problem, such as a removed method with queued calls, or a renamed step. An empty
    list means that it found none. It hosts nothing and changes nothing.

    It replays open runs as `rehearse` does, at most PAWL_CHECK_SAMPLE for each workflow, and prints a summary. Like
    `explore`, it also names the lines of a workflow that are not deterministic.

    - ignore: the types ("Cart"), fields, methods and steps ("Order.note") that you changed on purpose.
    """
    types = [Type(cls) for cls in classes]
    with reading_link() as own:
        found = request_with_code(own, types, {"op": "check", "ignore": list(ignore), "sample": os.environ.get("PAWL_CHECK_SAMPLE", "")})
    if "summary" in found:
        print(found["summary"], file=sys.stderr)
    return _misfits(found, types, ignore)


def warn_of_misfits(own: Link, hosted: list[Type]) -> None:
    """Logs a warning for the stored data that is not compatible with the newly hosted types."""
    ignore = os.environ.get("PAWL_CHECK_IGNORE", "").replace(",", " ").split()

    def warn() -> None:
        try:
            request = {"op": "check", "types": {t.name: t.description for t in hosted}, "ignore": list(ignore), "serving": True}
            for text in _misfits(block(own.request(request))["value"], hosted, ignore):
                log.warning("%s", text)
        except Exception as e:
            if not own.failure:
                log.warning("cannot compare the classes with the recorded data: %s", e)

    if hosted and "*" not in ignore:
        (thread := threading.Thread(target=warn, name="pawl check", daemon=True)).start()
        thread.join(_PATIENCE)


def _misfits(found: Message, hosted: list[Type], ignore: Sequence[str]) -> list[str]:
    types = {t.name: t for t in hosted}
    misfits: dict[str, str] = {}
    for sample in found["samples"]:
        name = f"{sample['type']}.{sample.get('field') or sample['method']}"
        try:
            _decode_strictly(types[sample["type"]], sample)
        except Mismatch as e:
            misfits.setdefault(name, f"{name} does not fit {sample['where']}: {without_values(e)}")
    return [*found["misfits"], *(text for name, text in misfits.items() if name not in ignore)]


def _decode_strictly(of: Type, sample: Message) -> None:
    value, name = restore(sample["value"], sample.get("marks", "")), sample.get("field", "input")
    if "method" in sample:
        method = of.methods[sample["method"]]
        method.arguments({"input": value})
        codec = method.parameter_codec
    elif sample.get("map", False) != (name in of.maps or name in of.logs):
        raise Mismatch("one release declares it as a Map or a Log, and the other does not")
    else:
        codec = of.maps[name][1] if name in of.maps else of.logs.get(name) or of.fields[name]
        at(name, codec.decode, value)
    owner = sample.get("method", name)
    for lack in lacks_of(codec, value, is_excused=lambda lack: f"{owner}.{lack.path}" in of.removed, counts_empty=True):
        raise Mismatch(f"{name}.{lack.path} would be lost")
