"""Places one order of three actions, for the test that counts its messages."""

from functools import partial

import pawl


class Order(pawl.Actor):
    def place(self) -> str:
        return "".join(pawl.act(self, step, partial(echo, step)) for step in ("reserve", "charge", "ship"))


def echo(text: str, _key: str) -> str:
    return text


pawl.serve(Order)
print(Order.ref("1").place())
pawl.close()
