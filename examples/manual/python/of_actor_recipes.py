"""The recipes for actors, and their scenes."""

from dataclasses import dataclass
from datetime import timedelta

import pawl
from pawl.testing import advance
from stand_ins import play


# snippet: convert-state
class GiftCard(pawl.Actor):
    dollars: int = 0  # earlier releases stored the balance here
    cents: int = 0

    def activate(self) -> None:
        self.cents += 100 * self.dollars
        self.dollars = 0

    def spend(self, cents: int) -> int:
        if cents > self.cents:
            raise pawl.Failure("not enough funds")
        self.cents -= cents
        return self.cents

    @pawl.read_only
    def balance(self) -> int:
        return self.cents + 100 * self.dollars  # the balance may not be converted yet


# snippet: drop-duplicates
@dataclass
class Receipt:
    id: str
    cents: int


class Revenue(pawl.Actor):
    total: int = 0
    seen: pawl.Map[str, bool]

    def book(self, receipt: Receipt) -> int:
        if not self.seen.get(receipt.id):
            self.seen[receipt.id] = True
            self.total += receipt.cents
            pawl.later("30d", self.forget, receipt.id)
        return self.total

    def forget(self, id: str) -> None:
        del self.seen[id]


# snippet: expire
class Room(pawl.Actor):
    posted: int = 0
    messages: pawl.Log[str]

    def post(self, text: str) -> int:
        self.messages.append(text)
        self.posted += 1
        pawl.schedule("expire", pawl.now() + timedelta(days=30), self.expire)
        return self.posted

    def expire(self) -> None:
        pawl.clear_state()


# end of snippet


class FilledGiftCard(GiftCard, type="GiftCard"):
    def fill(self, dollars: int) -> None:
        """Writes as the earlier release did."""
        self.dollars = dollars


class ReadRoom(Room, type="Room"):
    def size(self) -> int:
        return len(self.messages)


def main() -> None:
    @play("convert state", FilledGiftCard)
    def _() -> None:
        card = FilledGiftCard.ref("ann")
        card.fill(50)
        advance("1h")  # the actor leaves memory
        before = card.balance()
        try:
            card.spend(9000)
        except pawl.Failure:
            print(before, card.balance(), card.spend(150), card.balance())

    @play("drop duplicates", Revenue)
    def _() -> None:
        totals: list[int] = []
        for id in "r1", "r1", "r2", "r1":
            totals.append(Revenue.ref("shop").book(Receipt(id, 5)))
            advance("11d")
        print(*totals)

    @play("expire", ReadRoom)
    def _() -> None:
        room = ReadRoom.ref("lobby")
        posted: list[int] = []
        for silence in "29d", "29d", "31d", "0s":
            posted.append(room.post("hi"))
            advance(silence)
        print(*posted, room.size())
