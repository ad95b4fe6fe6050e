"""Tickets for shows: no seat is sold twice, and a reservation that is not paid expires. And the shop of the theatre."""

from datetime import timedelta
from typing import Literal

import pawl
from django.db import connection
from django.db.models import F

from .models import Account, Payment, Product, Purchase, Sale

# snippet: django-checkout

db = pawl.Database(connection)
# end of snippet


class Conflict(pawl.Failure): ...


class Show(pawl.Actor):
    seats: dict[str, Literal["held", "paid"]] = {}

    def hold(self, seat: str) -> None:
        if seat in self.seats:
            raise Conflict(f"{seat} is taken")
        self.seats[seat] = "held"
        pawl.later(timedelta(minutes=15), self.expire, seat)

    def pay(self, seat: str) -> None:
        if seat not in self.seats:
            raise Conflict(f"{seat} is not held")
        if self.seats[seat] == "held":
            db.transact(self, "record", lambda _: Sale.objects.create(show=self.id, seat=seat).pk)
            self.seats[seat] = "paid"

    def expire(self, seat: str) -> None:
        if self.seats.get(seat) == "held":
            del self.seats[seat]

    @pawl.read_only
    def list(self) -> dict[str, str]:
        return dict(self.seats)


# snippet: django-checkout
@pawl.workflow(name="Checkout")
def checkout() -> None:
    """Reserves a product, and charges for it or puts it back. The id of a run is that of its purchase."""
    id = pawl.workflow_id()
    cents = db.transact("reserve", lambda _: reserve(id))
    pawl.sleep("packing", timedelta(seconds=1))
    if not db.transact("charge", lambda _: charge(id, cents)):
        db.transact("put back", lambda _: put_back(id))


def reserve(id: str) -> int:
    Product.objects.filter(purchase=id).update(stock=F("stock") - 1)
    return Product.objects.get(purchase=id).cents


# end of snippet
def charge(id: str, cents: int) -> bool:
    """Returns a declined payment as a result, which is committed. An exception would be in doubt after a crash."""
    customer = Purchase.objects.get(id=id).account_id
    if not Account.objects.filter(pk=customer, cents__gte=cents).update(cents=F("cents") - cents):
        return False
    Purchase.objects.filter(id=id).update(status="paid")
    Payment.objects.create(purchase_id=id, cents=cents)
    return True


def put_back(id: str) -> None:
    Product.objects.filter(purchase=id).update(stock=F("stock") + 1)
    Purchase.objects.filter(id=id).update(status="declined")
