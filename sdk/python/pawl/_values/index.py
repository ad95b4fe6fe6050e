"""The declaration of an index."""

from collections.abc import Mapping
from typing import Any

from .._wire.marks import from_text
from .._wire.messages import Message, text
from .data import loose


class Index:
    """An index that is sorted by several fields, or has a condition. List it in the option `indexes` of an actor:

        class Auction(Actor, indexes=[Index("seller", "ends", where={"status": "open"})]):

    With `where`, the index has only the actors whose fields have those values. A search repeats the condition.
    """

    def __init__(self, *fields: str, where: Mapping[str, object] | None = None) -> None:
        self._fields = [text("a field", field) for field in fields]
        self._where = equalities(where)


def equalities(where: Mapping[str, object] | None) -> Message:
    return {text("a field", field): loose(f"the value of {field}", value) for field, value in (where or {}).items()}


def described(index: str | Index, first: Mapping[str, str]) -> Any:
    """Returns an index as a hello has it. It gets the texts of the fields of a new object."""
    if not isinstance(index, Index):
        return text("an index", index)
    values = {field: from_text(first[field]) for field in (*index._fields, *index._where) if field in first}
    return {"fields": index._fields, "where": index._where, "first": values}
