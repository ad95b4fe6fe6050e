"""Plays the lives of package lives with asyncio. ../life.go describes the verbs, and serve.go the world's interface."""

from __future__ import annotations

import asyncio
import itertools
import json
import os
import urllib.error
import urllib.request
from collections.abc import Iterator
from dataclasses import asdict, dataclass
from datetime import timedelta
from http import HTTPStatus
from typing import Any

import pawl

pawl.default_policy(pawl.backoff(key_life="876000h"))  # serve.go gives the reason

DECADES = timedelta(days=20000)


@dataclass
class Order:
    deed: str
    what: str
    sum: int = 0


@dataclass
class PricedOrder(Order):
    """The type of an order in a release that has added a field."""

    currency: str = ""


@dataclass
class Step:
    verb: str
    name: str
    order: Order
    reads: bool
    paged: bool
    currency: bool
    booked: bool
    undo: str
    declared: str
    blocks: list[list[Step]]
    form: str = ""


@dataclass
class Leg:
    id: str
    number: int
    books: list[str]


@dataclass
class Price:
    cents: int = 0
    note: str = ""


@dataclass
class RenamedPrice:
    amount: int = 0
    note: str = ""


@dataclass
class WiderPrice(Price):
    currency: str = ""


@dataclass
class NarrowerPrice:
    note: str = ""


@dataclass
class Sale:
    order: Order


@dataclass
class DiscountedSale(Sale):
    discount: int = 0


class Refused(pawl.Failure): ...


def fetch(body: bytes | None) -> str:
    try:
        with urllib.request.urlopen(os.environ["LIVES"], body) as response:
            return str(response.read().decode())
    except urllib.error.HTTPError as error:
        if error.code == HTTPStatus.PAYMENT_REQUIRED:
            raise Refused("refused") from error
        raise RuntimeError(error.reason) from None


def decode(members: dict[str, Any]) -> object:
    return Step(**members) if "verb" in members else Order(**members) if "deed" in members else members


PRICE = 5
DECLARATIONS = {"read": pawl.READ_STEP, "repeat": pawl.REPEAT_STEP, "keep": pawl.KEEP_STEP}
PROGRAMS: dict[str, list[list[Step]]] = json.loads(fetch(None), object_hook=decode)


def request(order: Order, key: str) -> str:
    return fetch(f"{order.deed} {order.what} {order.sum} {key}".encode())


async def send(order: Order, key: str) -> str:
    return await asyncio.to_thread(request, order, key)


async def send_priced(order: PricedOrder, key: str) -> str:
    return await send(order, key)


async def quote(order: Order, key: str) -> Price:
    await send(order, key)
    return Price(PRICE)


async def quote_renamed(order: Order, key: str) -> RenamedPrice:
    await send(order, key)
    return RenamedPrice(PRICE)


async def quote_wider(order: Order, key: str) -> WiderPrice:
    await send(order, key)
    return WiderPrice(PRICE, currency="EUR")


def sum_of(price: object) -> int:
    return int(getattr(price, "cents", getattr(price, "amount", 0)))


def sell(sale: Sale, key: str, deed: str = "pay") -> None:
    request(Order(deed, sale.order.what, sale.order.sum - getattr(sale, "discount", 0)), key)


def sell_discounted(sale: DiscountedSale, key: str) -> None:
    sell(sale, key)


def refund(sale: Sale, key: str) -> None:
    sell(sale, key, "take_back")


def refund_discounted(sale: DiscountedSale, key: str) -> None:
    sell(sale, key, "take_back")


def steps_in(blocks: list[list[Step]]) -> Iterator[Step]:
    for step in itertools.chain(*blocks):
        yield step
        yield from steps_in(step.blocks)


# Each life has its own undo function for sales, since the type depends on the life's build.
FORMS_OF_SALES = {life: step.form for life, code in PROGRAMS.items() for step in steps_in(code) if step.verb == "sell"}
REFUNDS = {
    life: pawl.undo_function(name=f"refund-{life}")(refund_discounted if form else refund)
    for life, form in FORMS_OF_SALES.items()
}


async def send_paged(order: Order, key: str) -> str:
    """Begins with the pages that no earlier try has committed."""
    for page in range(pawl.saved_progress(int) or 0, order.sum):
        await send(Order("page", order.what, page), key)
        await pawl.commit_progress(page + 1)
    return await send(order, key)


@pawl.workflow
async def digest(_: str) -> None:
    for what in await pawl.receive_batch("note", str, most=2):
        await pawl.act_on("mail", send, Order("mail", what))


@pawl.workflow
async def claim(what: str) -> None:
    await pawl.act_on("give up", send, Order("give_up", what))


@pawl.workflow(keep=1)
async def parcel(what: str) -> str:
    return what


@pawl.undo_function
def revoke(order: Order, key: str) -> None:
    request(Order("take_back", order.what), key)


def undo_of(step: Step) -> object:
    if step.undo == "undo":
        return pawl.undo(Desk.ref(step.order.what).take_back, step.order.what)
    return pawl.finally_(revoke) if step.undo == "finally" else pawl.undo(revoke)


class Desk(pawl.Actor):
    def take_back(self, what: str) -> None:
        request(Order("take_back", what), pawl.undone_id())

    def checkout(self, what: str) -> None:
        pawl.once("debit", Wallet.ref(what).debit, what)
        pawl.act_on(self, "book", request, Order("boot", what))


class Wallet(pawl.Actor):
    debits: int = 0

    def debit(self, what: str) -> None:
        self.debits += 1
        request(Order("debit", what), f"{what}/{self.debits}")


async def patched(step: Step) -> bool:
    """Is a helper, so that only the call stack tells two places apart."""
    return bool(await pawl.patched(step.name))


class Play:
    """One attempt of a run, with a method for each verb."""

    def __init__(self, books: list[str]) -> None:
        self.books = list(books)
        self.parcels: dict[str, pawl.Invocation[str]] = {}
        self.sums: dict[str, int] = {}

    async def block(self, steps: list[Step]) -> None:
        for step in steps:
            await getattr(self, f"on_{step.verb}")(step)
            if step.booked:
                self.books.append(step.order.what)

    async def on_act(self, step: Step) -> None:
        what = step.order.what
        options: list[Any] = [undo_of(step)] if step.undo else []
        if step.declared:
            options.append(DECLARATIONS[step.declared])
        if step.verb == "insist":
            options.append(pawl.backoff(first=DECADES, max=DECADES, key_life=2 * DECADES))
        if step.order.deed == "transfer":
            receipt = await pawl.act_on(step.name, send, Order("transfer", what, self.sums[what]), *options)
        elif step.currency:
            receipt = await pawl.act_on(step.name, send_priced, PricedOrder(**asdict(step.order)), *options)
        else:
            receipt = await pawl.act_on(step.name, send_paged if step.paged else send, step.order, *options)
        if step.reads and receipt != what:
            raise pawl.Failure(f"{what} has the receipt {receipt}")

    on_insist = on_act

    async def on_sleep(self, step: Step) -> None:
        await pawl.sleep(step.name, DECADES)

    async def on_deposit(self, step: Step) -> None:
        price = {"": Price, "renamed": RenamedPrice, "added": WiderPrice, "dropped": NarrowerPrice}[step.form]
        self.sums[step.order.what] = sum_of(await pawl.receive(step.name, price))

    async def on_quote(self, step: Step) -> None:
        code: Any = {"": quote, "renamed": quote_renamed, "added": quote_wider}[step.form]
        options = [DECLARATIONS[step.declared]] if step.declared else []
        self.sums[step.order.what] = sum_of(await pawl.act_on(step.name, code, step.order, *options))

    async def on_sell(self, step: Step) -> None:
        undo = pawl.undo(REFUNDS[step.order.what.split(".")[0]])
        code: Any = sell_discounted if step.form else sell
        sale = DiscountedSale(step.order, step.order.sum - PRICE) if step.form else Sale(step.order)
        await pawl.act_on(step.name, code, sale, undo)

    async def on_reject(self, step: Step) -> None:
        raise pawl.Failure("the order is not valid")

    async def on_wait(self, step: Step) -> None:
        await pawl.receive(step.name, bool)

    async def on_gather(self, step: Step) -> None:
        events = await pawl.ask_batch(step.name, bool, most=1)
        await events.aresult()
        await events.reply("passed")

    async def on_note(self, step: Step) -> None:
        what = step.order.what
        await pawl.offer(digest.ref(what.split(".")[0]), "note", what, key=what, or_start=("",), next_run=True)

    async def on_withdraw(self, step: Step) -> None:
        await pawl.cancel_run(claim.ref(step.order.what), "withdrawn", or_wait=True)

    async def on_claim(self, step: Step) -> None:
        await pawl.start(claim.ref(step.order.what), step.order.what)

    async def on_send(self, step: Step) -> None:
        self.parcels[step.order.what] = await pawl.start(parcel.ref(step.order.what), step.order.what)

    async def on_collect(self, step: Step) -> None:
        if (result := await self.parcels[step.order.what].aresult()) != step.order.what:
            raise pawl.Failure(f"{step.order.what} has the result {result}")

    async def on_approve(self, step: Step) -> None:
        await (await pawl.ask(step.name, bool, step.order)).aresult()

    async def on_child(self, step: Step) -> None:
        books = await pawl.delegate(step.name, life.ref(step.order.what), Leg(step.order.what, 0, [])).aresult()
        self.books += books

    async def on_queue(self, step: Step) -> None:
        books = await pawl.delegate(step.name, booth.ref(step.order.what), Leg(step.order.what, 0, [])).aresult()
        self.books += books

    async def on_checkout(self, step: Step) -> None:
        await pawl.call(Desk.ref(step.order.what).checkout, step.order.what, declared=DECLARATIONS.get(step.declared))

    async def on_all(self, step: Step) -> None:
        await asyncio.gather(*map(self.block, step.blocks))

    async def on_guard(self, step: Step) -> None:
        try:
            await self.block(step.blocks[0])
        finally:
            with pawl.clean_up():
                await self.block(step.blocks[1])

    async def on_retrying(self, step: Step) -> None:
        try:
            await self.block(step.blocks[0])
        except Exception as error:
            # A refusal that follows saved progress, or a try without an answer, is no Refused.
            if isinstance(error, Refused) or (pawl.outcome_unknown(error) and not isinstance(error, pawl.PawlError)):
                raise pawl.Retry("refused", after=3600) from error
            raise

    async def on_bug(self, step: Step) -> None:
        try:
            raise KeyError("a typo")
        except KeyError:
            await self.block(step.blocks[0])
            raise

    async def on_drop(self, step: Step) -> None:
        await pawl.drop_undos()

    async def on_either(self, step: Step) -> None:
        await self.block(step.blocks[0 if await patched(step) else 1])

    async def on_if(self, step: Step) -> None:
        if await patched(step):
            await self.block(step.blocks[0])

    async def on_unless(self, step: Step) -> None:
        if not await patched(step):
            await self.block(step.blocks[0])


@pawl.workflow(keep=timedelta(days=20000), was={"now *": "*"})
async def life(leg: Leg) -> list[str]:
    code, play = PROGRAMS[leg.id], Play(leg.books)
    await play.block(code[leg.number])
    if leg.number + 1 == len(code):
        return play.books
    return pawl.tail(life.ref(leg.id), Leg(leg.id, leg.number + 1, play.books))


@pawl.workflow(limit_runs=pawl.Limit("booths", at_once=1))
async def booth(leg: Leg) -> list[str]:
    play = Play(leg.books)
    await play.block(PROGRAMS[leg.id][0])
    return play.books


if __name__ == "__main__":
    pawl.serve(Desk, Wallet, revoke, life, digest, claim, parcel, booth, *REFUNDS.values())
    print("the player is ready", flush=True)
    pawl.wait()
