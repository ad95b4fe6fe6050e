"""The former names of the fields inside a field's value. Such a field stays recorded under its former name."""

import dataclasses
from typing import Any

from .codec import Codec
from .hints import fields_at


class FormerNames:
    """Those at one place of a value, and below it. A list has no place of its own, and `*` stands for each key of a dict."""

    def __init__(self) -> None:
        self._former: dict[str, str] = {}  # by the present names
        self._present: dict[str, str] = {}  # by the former names
        self._below: dict[str, FormerNames] = {}

    def add(self, path: list[str], former: str) -> None:
        name, *rest = path
        if rest:
            self._below.setdefault(name, FormerNames()).add(rest, former)
            return
        self._former[name], self._present[former] = former, name

    def pairs(self) -> dict[str, str]:
        """Returns the present names at any depth, by the former ones."""
        return {
            former: name for below in self._below.values() for former, name in below.pairs().items()
        } | self._present

    def apply(self, plain: Any, stores: bool) -> Any:
        """Converts JSON to the recorded names, or back. If an object has both names, they swap, so the former one counts."""
        if plain.__class__ is list:
            return [self.apply(item, stores) for item in plain]
        if plain.__class__ is not dict:
            return plain
        renamed: dict[Any, Any] = {}
        for name, member in plain.items():
            # A release without the declaration has recorded the present name alone.
            stays = not stores and self._former.get(name, name) not in plain
            other = name if stays else self._former.get(name) or self._present.get(name, name)
            converted = member
            for step in self._below.keys() & {name if stores else other, "*"}:
                converted = self._below[step].apply(converted, stores)
            renamed[other] = converted
        return renamed


@dataclasses.dataclass(frozen=True)
class _Renaming(Codec):
    names: FormerNames = dataclasses.field(default_factory=FormerNames)
    inner: Codec | None = None


def paths_into(field: str, hint: Any, cls: Any) -> dict[str, str]:
    """Returns the former names that a class declares inside a field's values, by their paths.

    Raises an error for a name that cannot work.
    """
    was: dict[str, str] = cls.__pawl_options__.get("was") or {}
    paths = {path: former for path, former in was.items() if path.startswith(field + ".") and not hasattr(cls, path)}
    used = [*paths, *(f"{path.rpartition('.')[0]}.{former}" for path, former in paths.items())]
    for path, former in paths.items():
        place, _, name = path.rpartition(".")
        if twice := [each for each in (name, former) if used.count(f"{place}.{each}") > 1]:
            reason = f"it has the name {twice[0]} twice at one place. Keep one declaration with that name"
            raise unusable_path(cls, path, reason)
        if former in fields_at(hint, place.split(".")[1:]):
            reason = f"{place} still has a field {former}. Remove the declaration, or rename that field"
            raise unusable_path(cls, path, reason)
    return paths


def unusable_path(cls: Any, path: str, reason: str) -> TypeError:
    return TypeError(f"the option was of {cls.__pawl_type__} cannot apply {path}: {reason}")


def with_former_names(inner: Codec, paths: dict[str, str]) -> Codec:
    """Returns the codec of a field's values under the former names that `paths_into` has found."""
    names = FormerNames()
    for path, former in paths.items():
        names.add(path.split(".")[1:], former)
    if not paths:
        return inner
    return _Renaming(
        lambda value: names.apply(inner.encode(value), stores=True),
        lambda plain: inner.decode(names.apply(plain, stores=False)),
        inner.whole and with_former_names(inner.whole, paths),
        names,
        inner,
    )


def without_former_names(codec: Codec, recorded: Any) -> tuple[Codec, Any, dict[str, str]]:
    """Returns a codec and a recorded value with the present names, and those names by the former ones."""
    if isinstance(codec, _Renaming) and codec.inner:
        return codec.inner, codec.names.apply(recorded, stores=False), codec.names.pairs()
    return codec, recorded, {}
