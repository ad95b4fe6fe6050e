"""Tickets for shows: no seat is sold twice, and a reservation that is not paid expires."""

from contextlib import contextmanager
from datetime import timedelta
from typing import Literal

import pawl
from django import db

from .models import Sale


class Conflict(pawl.Failure): ...


@contextmanager
def database():
    """Ends connections as Django does around a request, and tries the action again while the database is away."""
    db.close_old_connections()
    try:
        yield
    except (db.OperationalError, db.InterfaceError) as e:
        raise pawl.Retry(e) from e
    finally:
        db.close_old_connections()


@database()
def record_sale(key: str, show: str, seat: str) -> None:
    Sale.objects.get_or_create(key=key, show=show, seat=seat)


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
            pawl.act(self, "record", lambda key: record_sale(key, self.id, seat))
            self.seats[seat] = "paid"

    def expire(self, seat: str) -> None:
        if self.seats.get(seat) == "held":
            del self.seats[seat]

    @pawl.read_only
    def list(self) -> dict[str, str]:
        return dict(self.seats)
