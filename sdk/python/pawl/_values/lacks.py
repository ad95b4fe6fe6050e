"""Finds the members of a recorded value that its type lacks, as after a rollback or a rename.

A member is suspect if it is missing after the value was decoded and encoded. An alias or a validator may have read it
all the same, so it counts only if the decoded value does not depend on it.
"""

import contextlib
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from .codec import Codec, Mismatch, at, uncompared
from .former import without_former_names
from .members import is_empty
from .outline import Outline, outline_of

UNKNOWN: Any = object()
_JUNK = {"\0": ["\0"]}  # no code reads it as it would a real value


class Lack(NamedTuple):
    """A member for which the type has no place."""

    steps: tuple[str, ...]  # with `*` for a key of a dict, and none for an index
    is_renamed: bool  # its object lacks a member that the type has

    @property
    def path(self) -> str:
        return ".".join(step for step in self.steps if step != "*")


class _Suspect(NamedTuple):
    steps: tuple[str, ...]
    owner: dict[str, Any]  # its recorded object
    is_renamed: bool


def lacks_of(
    codec: Codec,
    recorded: Any,
    known: Any = UNKNOWN,
    is_excused: Callable[[Lack], bool] = lambda _: False,
    counts_empty: bool = False,
) -> list[Lack]:
    """Returns the lost members of a value, which need not fit its type. `known` is that value, decoded and encoded."""
    if recorded.__class__ not in (dict, list) or recorded == known:
        return []
    inner, present, renamed_to = without_former_names(codec, recorded)
    if known is UNKNOWN or inner is not codec:
        known = _recoded(inner, present)
    if not (fits := known is not UNKNOWN) and _is_read_only(inner, present):
        return []
    outline = outline_of(inner)
    groups: dict[tuple[str, ...], list[_Suspect]] = {}
    for suspect in _suspects((), outline, present, known if fits else outline.kept_of(present)):
        if counts_empty or not is_empty(suspect.owner[suspect.steps[-1]]):
            groups.setdefault(suspect.steps, []).append(suspect)
    lacks: list[Lack] = []
    for (*parents, name), group in groups.items():
        lack = Lack((*parents, name), any(suspect.is_renamed for suspect in group))
        if renamed_to.get(name) in group[0].owner:  # it has both names, and the former one counts
            lack = Lack((*parents, renamed_to[name]), True)
        if not is_excused(lack) and not (fits and _is_used(inner, present, group)):
            lacks.append(lack)
    return lacks


def _suspects(steps: tuple[str, ...], outline: Outline, recorded: Any, known: Any) -> Iterator[_Suspect]:
    if recorded == known:
        return
    if recorded.__class__ is known.__class__ is list:
        for pair in zip(recorded, known, strict=False):
            yield from _suspects(steps, outline, *pair)
    elif recorded.__class__ is known.__class__ is dict:
        for (name, member), counterpart in zip(recorded.items(), _counterparts(outline, recorded, known), strict=True):
            if counterpart is not UNKNOWN:
                yield from _suspects(
                    (*steps, "*" if outline.is_key(name) else name), outline.below(name), member, counterpart
                )
            else:
                yield _Suspect((*steps, name), recorded, not known.keys() <= recorded.keys())


def _counterparts(outline: Outline, recorded: dict[str, Any], known: dict[str, Any]) -> list[Any]:
    """A key of a dict may come back in another spelling, but keeps its position."""
    if len(recorded) == len(known) and recorded.keys() != known.keys() and all(map(outline.is_key, recorded)):
        return list(known.values())
    return [known.get(name, UNKNOWN) for name in recorded]


def _recoded(codec: Codec, recorded: Any, writer: Codec | None = None) -> Any:
    try:
        return uncompared("", writer or codec, codec.decode(recorded))
    except Exception:  # noqa: BLE001 - a validator may raise anything
        return UNKNOWN


def _is_read_only(codec: Codec, recorded: Any) -> bool:
    """Reports whether a type decodes a value that it cannot encode again. Such a type cannot be compared."""
    with contextlib.suppress(Mismatch):
        at("", codec.decode, recorded)
        return True
    return False


def _is_used(codec: Codec, recorded: Any, group: list[_Suspect]) -> bool:
    """Reports whether the type reads a member, or computes it."""
    name, owners = group[0].steps[-1], {id(suspect.owner) for suspect in group}
    if codec.whole and (whole := _recoded(codec, recorded, codec.whole)) is not UNKNOWN:
        still_missing = _suspects((), outline_of(codec), recorded, whole)
        if all(suspect.steps != group[0].steps for suspect in still_missing):
            return True
    before = _recoded(codec, recorded)
    probes = [_recoded(codec, _replaced(recorded, owners, name, other)) for other in (UNKNOWN, _JUNK)]
    after = _recoded(codec, recorded)
    return any(_differs(before, after, probe) for probe in probes)


def _replaced(plain: Any, owners: set[int], name: str, other: Any) -> Any:
    """Returns a copy in which a member of some objects has another value, or is absent."""
    if plain.__class__ is list:
        return [_replaced(item, owners, name, other) for item in plain]
    if plain.__class__ is not dict:
        return plain
    copy = {key: _replaced(member, owners, name, other) for key, member in plain.items()}
    if id(plain) in owners:
        copy[name] = other
    return {key: member for key, member in copy.items() if member is not UNKNOWN}


def _differs(before: Any, after: Any, probe: Any) -> bool:
    """Compares a probe with the parts that two decodings share. A default that differs each time says nothing."""
    if before == after:
        return bool(probe != before)
    if before.__class__ is after.__class__ is dict:
        return probe.__class__ is not dict or any(
            _differs(part, after.get(name), probe.get(name)) for name, part in before.items()
        )
    if before.__class__ is after.__class__ is list:
        return probe.__class__ is not list or any(map(_differs, before, after, probe))
    return False
