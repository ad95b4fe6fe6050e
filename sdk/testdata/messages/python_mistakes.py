"""Mistakes with the API, in a client and in the methods of an actor."""

from datetime import datetime

import pawl
from pawl.testing import advance
from python_situations import SITUATIONS, situation


def charge(cents: int, key: str) -> None: ...


def ship(order: str, address: str) -> None: ...


@pawl.undo_function
def refund(cents: int) -> None: ...


@pawl.workflow
def order(cents: int) -> None: ...


class Cart(pawl.Actor):
    total: int = 0
    tags: pawl.Map[str, list[str]]

    def add(self, n: int) -> None:
        self.total += n

    def misspell(self) -> None:
        self.totl = 1

    @pawl.read_only
    def peek(self) -> None:
        self.total += 1

    def reset(self) -> None:
        self.tags = {}

    def tag(self) -> None:
        self.tags["book"] = []
        self.tags["book"].append("gift")

    def pay(self) -> None:
        pawl.act_on("charge", charge, 100)

    def pay_and_count(self) -> None:
        pawl.act(self, "charge", lambda key: self.add(1))

    def nap(self) -> None:
        pawl.sleep("nap", "1h")

    def pass_on(self) -> None:
        pawl.tail(self.add, 1)


pawl.serve(Cart)

SITUATIONS |= {
    "You call a workflow without an id": lambda: order(100),
    "You pass a workflow to start without an id": lambda: pawl.start(order, 100),
    "You give the start of a workflow a key": lambda: pawl.start(order.ref("1"), 100, key="k"),
    "You pass an ordinary function to start": lambda: pawl.start(charge, 100),
    "You pass an input of the wrong type": lambda: pawl.start(order.ref("1"), "100"),
    "You use a number as the id of a run": lambda: order.ref(17),
    "You read a field through a reference": lambda: Cart.ref("ann").total,
    "You serve a function without a decorator": lambda: pawl.serve(charge),
    "You use a function without @undo_function as an undo": lambda: pawl.undo(charge),
    "You give an undo function an input": lambda: pawl.undo(refund, 100),
    "You give a workflow two parameters": lambda: pawl.workflow(ship),
    "You sleep outside of a workflow": lambda: pawl.sleep("trial", "3d"),
    "You send a tell from a client": lambda: pawl.tell(Cart.ref("ann").add, 1),
    "You misspell a duration": lambda: pawl.backoff(timeout="10 sek"),
    "You pass a datetime without a time zone": lambda: pawl.start(order.ref("1"), 100, after=datetime(2030, 1, 1)),
    "You set two different default policies": lambda: pawl.default_policy(pawl.backoff(timeout="1h")),
    "You attach to an invocation without a type": lambda: pawl.attach("some-id"),
    "You pass or_start an input that is not a tuple": lambda: pawl.offer(order.ref("1"), "paid", True, or_start=100),
    "You call connect after serve": lambda: pawl.connect("./other"),
    "You call advance in a test without virtual time": lambda: advance("1d"),
    "A method assigns a field that has no annotation": lambda: Cart.ref("ann").misspell(),
    "A read-only method changes a field": lambda: Cart.ref("ann").peek(),
    "A method assigns to a Map": lambda: Cart.ref("ann").reset(),
    "A method changes a value from a Map, and does not assign it again": lambda: Cart.ref("ann").tag(),
    "A method runs an action without self": lambda: Cart.ref("ann").pay(),
    "An action changes a field of its actor": lambda: Cart.ref("bob").pay_and_count(),
    "A method sleeps": lambda: Cart.ref("ann").nap(),
    "A method does not return its tail call": lambda: Cart.ref("ann").pass_on(),
}


@situation("You call a plain method from async code without await")
async def _() -> None:
    Cart.ref("ann").add(1)
