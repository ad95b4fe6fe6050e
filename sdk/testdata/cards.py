"""Each run has two steps with equal errors, and then fails as its input says."""

import contextlib
import sys
import threading

import pawl


class Declined(pawl.Failure):
    pass


class Rejected(pawl.Failure):
    pass


def decline(card: str, key: str) -> None:
    raise Declined("declined")


class Till(pawl.Actor):
    def pay(self) -> None:
        raise Declined("declined")


@pawl.workflow
def child() -> None:
    raise Declined("declined")


def error_of_step(how: str, card: str) -> Exception:
    try:
        if how == "call":
            Till.ref("t").pay()
        elif how == "delegate":
            pawl.delegate("pay", child.ref(card)).wait()
        elif how == "wait":
            _ = pawl.receive("pay", str, within="1ms")
        else:
            pawl.act_on("pay", decline, card)
    except pawl.Failure as e:
        return e
    raise AssertionError("the step has succeeded")


@pawl.workflow
def cards(how: str) -> None:
    first, second = error_of_step(how, "A"), error_of_step(how, "C")
    pawl.sleep("grace", 0)
    if how == "own":
        try:
            raise first
        except Declined:
            raise Rejected("the review has declined it")  # the context of an exception is not its cause
    if how == "second":
        raise second
    if how == "group":
        raise ExceptionGroup("both", [Rejected("no"), first])
    if how == "equal":
        raise Declined("declined")
    raise Rejected("no") from first


pawl.serve(Till, child, cards)
for name in sys.argv[1:]:
    with contextlib.suppress(pawl.Failure):
        pawl.start(cards.ref(name), name).result()
print("all have failed", flush=True)
threading.Event().wait()
