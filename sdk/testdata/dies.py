"""Places an order, and prints each try of its action. With an argument, it dies in the line after the action."""

import os
import sys

import pawl


class Order(pawl.Actor):
    def place(self) -> None:
        pawl.act(self, "charge", lambda _key: os.write(1, b"charged\n"))
        if sys.argv[1:]:
            os._exit(0)

    def wait(self) -> None:
        pass


pawl.serve(Order)
if sys.argv[1:]:
    Order.ref("1").place()
Order.ref("1").wait()
pawl.close()
