"""The releases of a till for TestValuesThatCodeCannotRead; till.mjs and Tills.java have the same."""

import sys
from dataclasses import dataclass

import pawl


@dataclass
class Euros:
    cents: int


@dataclass
class Money:
    cents: int
    currency: str = ""


@dataclass
class Amount:
    amount: int


class Till(pawl.Actor):
    opened: int = 0

    def activate(self) -> None:
        self.opened += 1


class Summing(Till):
    sum: int = 0

    def _add(self, cents: int) -> int:
        self.sum += cents
        return self.sum

    @pawl.read_only
    def show(self) -> int:
        return self.sum


class Euro(Summing, type="Till"):
    last: Euros = Euros(0)
    receipts: pawl.Map[str, int]

    def pay(self, paid: Euros) -> int:
        self.last, self.receipts["last"] = paid, paid.cents
        return self._add(paid.cents)


class AnyCurrency(Summing, type="Till"):
    last: Money = Money(0)
    receipts: pawl.Map[str, int]

    def pay(self, paid: Money) -> int:
        self.last = paid
        return self._add(0 if paid.currency else paid.cents)


class Noted(Euro, type="Till"):
    note: str = "none"

    def swap(self, note: str) -> str:
        before, self.note = self.note, note
        return before


class Converting(Euro, type="Till"):
    tenths: int = 0

    def activate(self) -> None:
        self.tenths, self.sum = self.tenths + 10 * self.sum + 1, 0


class RenamedField(Till, type="Till"):
    total: int = 0
    last: Euros = Euros(0)
    receipts: pawl.Map[str, int]

    def pay(self, paid: Euros) -> int:
        self.total += paid.cents
        return self.total


class RemovedField(RenamedField, type="Till", removed=["sum"]):
    pass


class RenamedMap(Summing, type="Till"):
    last: Euros = Euros(0)
    slips: pawl.Map[str, int]

    def pay(self, paid: Euros) -> int:
        return self._add(paid.cents)


class RenamedMember(Summing, type="Till"):
    last: Amount = Amount(0)
    receipts: pawl.Map[str, int]

    def pay(self, paid: Euros) -> int:
        return self._add(paid.cents)


class RenamedInput(Summing, type="Till"):
    last: Euros = Euros(0)
    receipts: pawl.Map[str, int]

    def pay(self, paid: Amount) -> int:
        return self._add(paid.amount)


class RemovedCurrency(Euro, type="Till", removed=["last.currency"]):
    pass


pawl.serve(globals()[sys.argv[1]])
print("hosting", flush=True)
if "yen" in sys.argv:
    print("euros:", sum(AnyCurrency.ref(str(i)).pay(Money(100, "JPY")) for i in range(20)), flush=True)
pawl.wait()
