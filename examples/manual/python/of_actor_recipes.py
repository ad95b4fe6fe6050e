"""The recipes for actors, and their scenes."""

from dataclasses import dataclass
from datetime import timedelta

import pawl
from pawl.testing import advance
from stand_ins import play


# snippet: convert-state
def to_cents(dollars: int) -> dict[str, int]:
    return {"cents": 100 * dollars}


class GiftCard(pawl.Actor, conversions={2: to_cents}):
    cents: int = 0

    def add(self, cents: int) -> int:
        self.cents += cents
        return self.cents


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


class ReadRoom(Room, type="Room"):
    def size(self) -> int:
        return len(self.messages)


def main() -> None:
    @play("convert state", GiftCard)
    def _() -> None:
        card = GiftCard.ref("ann")
        before = card.add(to_cents(50)["cents"])
        advance("1h")  # the actor leaves memory
        print(before, card.add(150))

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
