"""A member counts as lost only if decoding ignores it."""

import unittest
import uuid
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, NamedTuple, TypedDict

from pawl._values.codec import as_state
from pawl._values.data import codec
from pawl._values.lacks import lacks_of


@dataclass(frozen=True)
class Card:
    number: str


@dataclass(frozen=True)
class Cash:
    cents: int


@dataclass
class Ticket:
    seat: int
    id: uuid.UUID = field(default_factory=uuid.uuid4)


class Pair(NamedTuple):
    card: Card
    count: int = 0


class Open(TypedDict):
    name: str


def lost(hint: Any, recorded: Any) -> dict[str, bool]:
    """Returns for each lost member whether it may have been renamed."""
    return {lack.path: lack.is_renamed for lack in lacks_of(as_state(codec(hint)), recorded)}


class PlainTypes(unittest.TestCase):
    def test_a_value_that_is_read_in_full_loses_nothing(self) -> None:
        for hint, recorded in (
            (Open, {"name": "a", "further": 1}),
            (Any, {"a": {"b": 1}}),
            (set[Card | Cash], [{"number": "4"}, {"cents": 1}]),
            (dict[datetime, Cash], {"2026-01-01T00:00:00.000+00:00": {"cents": 1}}),
            (Cash, {"cents": 1, "note": "", "tags": [], "tip": {"cents": 0}}),
        ):
            self.assertEqual(lost(hint, recorded), {}, hint)

    def test_a_lost_member_has_a_path_without_indexes_and_keys(self) -> None:
        self.assertEqual(lost(Card | Cash, {"cents": 1, "currency": "JPY"}), {"currency": False})
        self.assertEqual(lost(dict[int, list[Pair]], {"01": [[{"number": "4", "cvc": 7}]]}), {"cvc": False})
        self.assertEqual(lost(Ticket, {"seat": 1, "row": 2}), {"row": True})
        self.assertEqual(lost(list[Cash], [{"amount": 1}]), {"amount": True})
        self.assertEqual(lost(Open, {"title": "a"}), {"title": True})
