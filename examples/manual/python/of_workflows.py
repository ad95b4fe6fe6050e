"""The snippets of docs/guides/workflows.md."""

import asyncio

import pawl
from pawl.testing import advance
from stand_ins import (
    charge_card,
    charge_month,
    create_server,
    delete_server,
    lock,
    migrate,
    play,
    quote,
    remind,
    screen,
)


# snippet: trial
@pawl.workflow
async def trial(email: str) -> str:
    await pawl.sleep("trial", "3d")
    for _ in range(3):
        await pawl.act_on("remind", remind, email)
        try:
            return await pawl.receive("paid", str, within="7d")
        except pawl.Expired:
            continue
    return "lapsed"


# snippet: branches
@pawl.workflow
async def cheapest(carriers: list[str]) -> int:
    prices = await asyncio.gather(*(pawl.act_on("quote", quote, carrier) for carrier in carriers))
    return min(prices)


# snippet: auction
@pawl.workflow
async def auction(best: int) -> int:
    closes = await pawl.timer("closes", "7d")
    while True:
        bid = await pawl.ask("bid", int)
        first = await pawl.any_of([bid, closes])
        if first.question is closes:
            return best
        best = max(best, await bid.aresult())


# snippet: start-in-workflow
@pawl.workflow
async def fulfill(customer: str) -> str:
    parcel = await pawl.start(ship.ref(pawl.unique_id()), "express")
    greeting = await pawl.start(welcome.ref(customer))
    if await greeting.has_begun():  # in code without async, use greeting.began
        await pawl.act_on("coupon", send_coupon, customer)
    return await parcel.aresult()


# snippet: children
@pawl.workflow
async def ship_all(parcels: list[str]) -> list[str]:
    children = [pawl.delegate("ship", ship.ref(id), "express") for id in parcels]
    return [answer.value for answer in await pawl.all_of(children)]


# snippet: finally
@pawl.workflow
async def maintain(table: str) -> str:
    await pawl.act_on("lock", lock, table, pawl.finally_(unlock))
    return await pawl.act_on("migrate", migrate, table, pawl.backoff(timeout="1h"))


# snippet: clean-up
@pawl.workflow
async def preview(server: str) -> None:
    try:
        await pawl.act_on("create", create_server, server, pawl.REPEAT_STEP)
        await pawl.sleep("review", "7d")
    finally:
        with pawl.clean_up():
            await pawl.act_on("delete", delete_server, server)


# snippet: monthly
@pawl.workflow
async def monthly(month: int) -> None:
    await pawl.act_on("charge", charge_month, month, pawl.undo(credit))
    await pawl.sleep("month", "30d")  # a cancellation refunds only this month
    await pawl.drop_undos()
    return pawl.tail(monthly, month + 1)


# snippet: rounds
@pawl.workflow
async def boxes(month: int) -> None:
    await pawl.act_on("charge", charge_month, month)
    await pawl.start(box.ref(f"{pawl.unique_id()}-{month}"))
    await pawl.sleep("month", "30d")
    return pawl.tail(boxes, month + 1)


# snippet: patched
@pawl.workflow
async def order(cents: int) -> str:
    if await pawl.patched("screening") and not await pawl.act_on("screen", screen, cents):
        return "rejected"
    return await pawl.act_on("charge", charge_card, cents)


# end of snippet


@pawl.workflow
async def ship(mode: str) -> str:
    return f"{pawl.workflow_id()} {mode}"


@pawl.workflow
async def welcome() -> None:
    return None


@pawl.workflow
async def box() -> None:
    await pawl.act_on("send", send_box, pawl.workflow_id())


class PostOffice(pawl.Actor):
    def send(self, parcel: str) -> str:
        return pawl.start(ship.ref(parcel), "express").result()


async def send_box(id: str, key: str) -> None:
    print("send box", id)


async def send_coupon(customer: str, key: str) -> None:
    print("coupon for", customer)


@pawl.undo_function
async def unlock(table: str, key: str) -> None:
    print("unlock", table)


@pawl.undo_function
async def credit(month: int, key: str) -> None:
    print("credit month", month)


def main() -> None:
    @play("trial", trial)
    def pays() -> None:
        # snippet: start
        run = pawl.start(trial.ref("ann"), "ann@example.org")  # in async code, use await
        # end of snippet
        advance("11d")
        event_id = "e1"
        # snippet: offer
        pawl.offer(trial.ref("ann"), "paid", "pro", key=event_id)
        # end of snippet
        print(run.result())

    @play("branches", cheapest)
    def compares() -> None:
        print(pawl.start(cheapest.ref("1"), ["post", "ups"]).result())

    @play("auction", auction)
    def bids() -> None:
        run = pawl.start(auction.ref("1"), 100)
        pawl.offer(auction.ref("1"), "bid", 300)
        pawl.offer(auction.ref("1"), "bid", 200)
        advance("8d")
        print(run.result())

    @play("children", ship_all, ship)
    def ships() -> None:
        print(", ".join(pawl.start(ship_all.ref("1"), ["p1", "p2"]).result()))

    @play("start-in-workflow", fulfill, ship, welcome)
    def orders_twice() -> None:
        for key in "first", "second":
            print(pawl.start(fulfill.ref("17"), "ann", new_run=key).result())

    @play("finally", maintain, unlock)
    def migrates() -> None:
        pawl.start(maintain.ref("1"), "users")

    @play("clean-up", preview)
    def merges() -> None:
        run = pawl.start(preview.ref("1"), "pr-7")
        advance("1h")
        run.cancel("merged")

    @play("monthly", monthly, credit)
    def quits() -> None:
        run = pawl.start(monthly.ref("ann"), 1)
        advance("45d")
        run.cancel("quit")

    @play("rounds", boxes, box)
    def subscribes() -> None:
        run = pawl.start(boxes.ref("ann"), 1)
        advance("75d")
        run.cancel("quit")

    @play("start in a method", PostOffice, ship)
    def sends() -> None:
        print(PostOffice.ref("1").send("17"))

    @play("patched", order)
    def orders() -> None:
        pawl.start(order.ref("1"), 2500)
