"""The snippets of docs/guides/events.md."""

import pawl
from pawl.testing import advance
from stand_ins import play, say_if_canceled


async def pick(shelf: str, key: str) -> None:
    print("pick", shelf)


@pawl.undo_function
async def put_back(item: str, key: str) -> None:
    print("put back", item)


@pawl.workflow
async def stock(shelf: str) -> None:
    reserve = await pawl.ask("reserve", str)
    await reserve.aresult()
    await reserve.reply(shelf)


@pawl.workflow
async def subscription(plan: str) -> str:
    await pawl.sleep("term", "2h")
    return plan


# snippet: reply
@pawl.workflow
async def basket(price: int) -> int:
    coupon = await pawl.ask("coupon", str)
    if await coupon.aresult() != "SPRING":
        await coupon.reply("unknown code")
        return price
    await coupon.reply("accepted")
    return price - 500


# snippet: request-step
@pawl.workflow
async def pickup(item: str) -> None:
    shelf = await pawl.arequest(stock.ref("oslo"), "reserve", item, str, undo=pawl.undo(put_back))
    await pawl.act_on("pick", pick, shelf)


# end of snippet


def main() -> None:
    @play("reply", basket)
    def redeems() -> None:
        click_id = "c1"
        # snippet: request
        verdict = pawl.request(basket.ref("b7"), "coupon", "SPRING", str, key=click_id, or_start=(2500,))
        # end of snippet
        print(verdict)

    @play("request step", pickup, stock, put_back)
    def buys() -> None:
        pawl.start(stock.ref("oslo"), "A4")
        pawl.start(pickup.ref("p1"), "lamp").result()

    @play("new run", subscription)
    def returns() -> None:
        print("began" if pawl.start(subscription.ref("ann"), "basic").began else "found")
        advance("1h")
        pawl.cancel_run(subscription.ref("ann"), "too small")
        for checkout_id in "c1", "c1", "c2":
            # snippet: new-run
            began = pawl.start(subscription.ref("ann"), "pro", new_run=checkout_id).began
            # end of snippet
            print("began" if began else "found")
        print(pawl.attach(subscription.ref("ann")).result())

    @play("early cancel", basket)
    def withdraws() -> None:
        # snippet: early-cancel
        found = pawl.cancel_run(basket.ref("b7"), "withdrawn", or_wait=True)
        # end of snippet
        assert not found
        say_if_canceled(pawl.start(basket.ref("b7"), 2500))
