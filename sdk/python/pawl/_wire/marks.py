"""Marks restore the parts of a value that JSON lacks. They travel beside it: see the protocol."""

import contextlib
import itertools
import json
import re
from collections.abc import Iterator
from typing import Any, ClassVar

from .messages import Message, dumps

SEVERAL = "0*"  # the mark of an input that is the list of several arguments, for an undo function in TypeScript


class Marked(str):
    """A string of JSON with a note: `b` for bytes in base64, or `t` with the offset and the zone of a time."""

    used: ClassVar[bool] = False  # until the first one is made, no value is searched for them
    note: str


def marked(text: str, note: str) -> Marked:
    Marked.used = True
    made = Marked(text)
    made.note = note
    return made


def _parts(plain: Any) -> Iterator[Any]:
    """Yields the values and names of JSON in their order."""
    waiting = [plain]
    while waiting:
        yield (part := waiting.pop())
        if part.__class__ is list:
            waiting += reversed(part)
        elif part.__class__ is dict:
            for name, member in reversed(part.items()):
                waiting += member, name


def marks_of(plain: Any) -> str:
    if not Marked.used:
        return ""
    found = [(place, part.note) for place, part in enumerate(_parts(plain)) if part.__class__ is Marked]
    return ",".join(f"{place - last}{note}" for (last, _), (place, note) in itertools.pairwise([(0, ""), *found]))


def restore(plain: Any, marks: str = "") -> Any:
    """Returns JSON with its marked strings. It leaves out the notes of other languages."""
    notes: dict[int, str] = {}
    place, places = 0, itertools.count()
    for skipped, note in re.findall(r"(\d{1,9})([^,]+)", marks):
        place += int(skipped)
        if note[0] in "bt":
            notes[place] = note

    def visit(part: Any) -> Any:
        note = notes.get(next(places))
        if part.__class__ is list:
            return list(map(visit, part))
        if part.__class__ is dict:
            return dict(zip(*[map(visit, itertools.chain.from_iterable(part.items()))] * 2))
        return marked(part, note) if note and part.__class__ is str else part

    if notes:
        with contextlib.suppress(RecursionError):  # the codec refuses such a value
            return visit(plain)
    return plain


def restored(m: Message) -> Message:
    """Restores the values of a message of the engine."""
    for place, marks in m.get("marks", {}).items():
        holder, name = (m["state"], place[1:]) if place[0] == "." else (m, place)
        holder[name] = restore(holder[name], marks)
    return m


def with_marks(m: Message) -> Message:
    """Returns a message of the application with the marks of its values."""
    if not Marked.used:
        return m
    values: Message = {place: m[place] for place in ("input", "value") if place in m}
    values |= {place: m[place].get("input") for place in ("tail", "undo") if place in m}
    found = {place: marks for place, value in values.items() if (marks := marks_of(value))}
    if "input" in found and m.get("marks", {}).get("input") == SEVERAL:
        found["input"] = f"{SEVERAL},{found['input']}"
    return m | {"marks": m.get("marks", {}) | found} if found else m


def text_of(plain: Any) -> str:
    """Returns JSON and, on a second line, its marks: one text by which a value can be compared and restored."""
    if plain.__class__ is int:
        return str(plain)
    return f"{dumps(plain)}\n{marks}" if (marks := marks_of(plain)) else dumps(plain)


def from_text(text: str) -> Any:
    plain, _, marks = text.partition("\n")
    return restore(json.loads(plain), marks) if marks else json.loads(plain)


# In the recorded form of a value, its marks follow this text as white space: a space for each bit 0, and a tab for each 1.
_MARKS_BEGIN = "\t \t\t  \t\t"


def recorded(plain: Any) -> str:
    """Returns JSON with its marks as the engine records it. Other readers see plain JSON."""
    text = dumps(plain).encode(errors="backslashreplace").decode()
    bits = "".join(f"{byte:08b}" for byte in marks_of(plain).encode())
    return text + _MARKS_BEGIN + bits.replace("0", " ").replace("1", "\t") if bits else text


def from_recorded(text: str) -> Any:
    bits = text[len(text.rstrip()) + len(_MARKS_BEGIN) :].replace(" ", "0").replace("\t", "1")
    return restore(json.loads(text), bytes(int(bits[i : i + 8], 2) for i in range(0, len(bits), 8)).decode())
