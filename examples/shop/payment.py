"""Payments: an actor for each customer.

    PAWL_ENGINE=unix:data/pawl.sock python3 payment.py
"""

import json
import os
from dataclasses import dataclass

import pawl

pawl.default_policy(pawl.backoff(timeout="10s"))

LIMIT = 1000


class Declined(pawl.Failure):
    """The stock, in Java, catches it as a checked exception."""

    def __init__(self, limit: int) -> None:
        super().__init__(f"the limit is {limit}")
        self.limit = limit


@dataclass
class Charge:
    order: str
    amount: int


class Payment(pawl.Actor):
    """If this process is killed, the method runs again. Only the changes of the run that ends are recorded."""

    sum: int = 0
    orders: pawl.Map[str, int]

    def charge(self, c: Charge) -> int:
        self.sum += c.amount
        self.orders[c.order] = c.amount
        if c.amount > LIMIT:
            raise Declined(LIMIT)  # this undoes both changes
        return c.amount

    @pawl.read_only
    def account(self) -> dict[str, object]:
        return {"sum": self.sum, "orders": dict(self.orders.items())}


if __name__ == "__main__":
    pawl.serve(Payment)
    print("ready", json.dumps({"pid": os.getpid()}), flush=True)
    pawl.wait()
