"""An order that charges one of its saved cards at Stripe, and is refunded if it fails: docs/guides/payments.md."""

import argparse
import os
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

import pawl
import stripe

API_BASE = os.environ.get("STRIPE_API_BASE", stripe.DEFAULT_API_BASE)
KEY_LIFE = os.environ.get("KEY_LIFE")
MAX_WAIT = os.environ.get("MAX_WAIT")

# snippet: stripe-client
pawl.default_policy(pawl.backoff(timeout="90s", key_life=KEY_LIFE, max=MAX_WAIT))

api = stripe.StripeClient(
    os.environ["STRIPE_API_KEY"],
    base_addresses={"api": API_BASE},
    http_client=stripe.RequestsClient(timeout=30),
    max_network_retries=0,  # Pawl retries
).v1


@contextmanager
def not_done_if_turned_away() -> Iterator[None]:
    try:
        yield
    except (stripe.AuthenticationError, stripe.PermissionError, stripe.RateLimitError) as e:  # 401, 403, 429
        raise pawl.NotDone(e) from e


# end of snippet


@dataclass
class Order:
    customer: str
    cents: int
    card: str
    second_card: str


@dataclass
class Payment:
    intent: str
    card: str


# snippet: stripe-charge
class Declined(pawl.Failure):
    holds_for_key = True


def prepare(o: Order, key: str) -> str:
    with not_done_if_turned_away():
        return api.payment_intents.create(
            {"amount": o.cents, "currency": "usd", "customer": o.customer}, {"idempotency_key": key}
        ).id


def charge(p: Payment, key: str) -> str:
    try:
        with not_done_if_turned_away():
            intent = api.payment_intents.confirm(
                p.intent, {"payment_method": p.card, "off_session": True}, {"idempotency_key": key}
            )
    except stripe.CardError as e:  # status 402
        raise Declined(e.user_message) from e
    except stripe.InvalidRequestError as e:  # status 400 or 404
        if api.payment_methods.retrieve(p.card).customer:
            raise
        intent = api.payment_intents.retrieve(p.intent)  # the card may have paid before its removal
        if intent.status == "requires_payment_method":
            raise Declined("the card was removed") from e
    if intent.status != "succeeded":
        intent = api.payment_intents.retrieve(p.intent)  # the key only repeats its first answer
    if intent.status != "succeeded":
        raise RuntimeError(f"{intent.id} has the status {intent.status}")
    return str(intent.latest_charge)


# snippet: stripe-refund
class RefundFailed(pawl.Failure):
    holds_for_key = True


@pawl.undo_function
def refund(p: Payment) -> None:
    with not_done_if_turned_away():
        intent = api.payment_intents.retrieve(p.intent)
        if intent.status not in ("succeeded", "canceled"):
            intent = api.payment_intents.cancel(p.intent)  # raises if the charge comes first
        if intent.status == "canceled":
            return
        try:
            r = api.refunds.create({"payment_intent": p.intent}, {"idempotency_key": pawl.action_key()})
        except stripe.InvalidRequestError as e:
            if e.code == "charge_already_refunded":  # by support, for example
                return
            raise
    status = api.refunds.retrieve(r.id).status
    if status in ("failed", "canceled"):
        raise RefundFailed(f"{r.id} has the status {status}")  # parks the undo
    if status != "succeeded":
        raise RuntimeError(f"{r.id} has the status {status}")


@pawl.undo_function
def abandon(_order: Order, _key: str, intent: str | None) -> None:
    with not_done_if_turned_away():
        if intent and api.payment_intents.retrieve(intent).status not in ("succeeded", "canceled"):
            api.payment_intents.cancel(intent)


# snippet: stripe-order
@pawl.workflow
def order(o: Order) -> str:
    intent = pawl.act_on("prepare", prepare, o, pawl.undo(abandon))
    try:
        receipt = pawl.act_on("charge", charge, Payment(intent, o.card), pawl.undo(refund))
    except Declined:
        receipt = pawl.act_on("charge", charge, Payment(intent, o.second_card), pawl.undo(refund))
    if not pawl.ask("packed", bool, within="3d").wait():
        raise pawl.Failure("out of stock")
    return receipt


# end of snippet


def main() -> None:
    parser = argparse.ArgumentParser(description="Starts an order of $25, and hosts all orders until Ctrl-C.")
    for name in "id", "customer", "card", "second_card":
        parser.add_argument(name)
    parser.add_argument("--sold-out", action="store_true", help="let the order fail after its charge")
    args = parser.parse_args()
    pawl.serve(order, refund, abandon)
    run = order.ref(args.id)
    pawl.offer(run, "packed", not args.sold_out, key="warehouse")
    pawl.start(run, Order(args.customer, 2500, args.card, args.second_card))  # a second start finds the run
    print(f"started order/{args.id}", flush=True)
    pawl.wait()


if __name__ == "__main__":
    main()
