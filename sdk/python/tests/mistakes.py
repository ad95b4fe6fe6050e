"""Mistakes that mypy and pyright must refuse: both report a comment that ignores nothing. This file is never run."""

from pawl import Actor, Map, Topic, act, ask, call, later, once, schedule, start, tail, tell, undo
from pawl import READ_STEP, act_on, all_of, any_of, attach, delegate, offer, receive, sleep, timer, workflow


class Shop(Actor):
    seats: Map[str, int]

    def add(self, n: int) -> int:
        return once("a", self.add, n, undo(self.title)) + start(self.add, 1).result()

    async def title(self) -> str:
        self.add(await call(self.add, 1) + len(await once("a", self.title) + await act("a", lambda key: self.title())))
        return tail(self.title)

    def counted(self, n: int) -> int:
        return ask("a", int).wait() + act(self, "a", len, undo(self.add, n))

    async def mistakes(self) -> str:
        shop = Shop.ref("a")
        shop.add("1")  # type: ignore
        shop.sub(1)  # type: ignore
        shop.title()  # type: ignore
        await shop.add(1)  # type: ignore
        await call(shop.add, "1")  # type: ignore
        tell(shop.add)  # type: ignore
        later([60], self.title)  # type: ignore
        once("a", shop.add, "1")  # type: ignore
        undo(shop.add, "1")  # type: ignore
        start(shop.add, "1", key="k")  # type: ignore
        schedule("a", 60, shop.add, "1")  # type: ignore
        Topic[str]("t").subscribe(shop.add)  # type: ignore
        self.seats["a"] = "1"  # type: ignore
        return tail(shop.add, 1)  # type: ignore


@workflow(keep="1d")
def plain_flow(n: int) -> int:
    sleep("a", "1d")
    return any_of([ask("a", int)]).value + all_of([delegate("a", plain_flow.ref("b"), n)])[0].value + tail(plain_flow, n)


@workflow
async def flow(n: int) -> str:
    await sleep("a", 5)
    paid = await ask("paid", str)
    if (await any_of([paid, await timer("a", 5)])).question is paid:
        return await paid.aresult() + await receive("a", str) + await flow.ref("a")(1)
    await offer(flow.ref("a"), "paid", "5")
    start(flow.ref("a"), "1")  # type: ignore
    tell(plain_flow.ref("a"))  # type: ignore
    n = await receive("a", str)  # type: ignore
    n = (await any_of([paid])).value  # type: ignore
    n = attach(flow.ref("a")).result()  # type: ignore
    return start(flow.ref("a"), n).result()


async def mail(to: str, copies: int, key: str) -> int:
    return await act_on("a", mail, to, copies, READ_STEP) + act_on("a", total, 1, 2.5, [to]) + act_on("a", keyed, to, None)


def total(a: int, b: float, c: list[str]) -> int:
    act_on("a", total, a, "b", c)  # type: ignore
    act_on("a", total, a, b)  # type: ignore
    act_on("a", total, a, b, READ_STEP)  # type: ignore
    act_on("a", keyed, "to", 1)  # type: ignore
    start(flow.ref("a"), a, priority="urgent")  # type: ignore
    return len(start(flow.ref("a"), a, labels={"tenant": "acme"}, priority="high").result())


def keyed(to: str, note: str | None, *, key: str) -> int:
    return act_on(Shop(), "a", keyed, to, note, undo=None)
