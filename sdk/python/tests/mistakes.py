"""Mistakes that mypy and pyright must refuse: both report a comment that ignores nothing. This file is never run."""

from pawl import Actor, Answer, Map, Topic, act, ask, call, later, on_answer, once, schedule, start, tail, tell, undo


class Shop(Actor):
    seats: Map[str, int]

    def add(self, n: int) -> int:
        return once("a", self.add, n, undo(self.title)) + start(self.add, 1).result()

    async def title(self) -> str:
        self.add(await call(self.add, 1) + len(await once("a", self.title) + await act("a", lambda key: self.title())))
        return tail(self.title)

    def decided(self, answer: Answer[bool]) -> str:
        return on_answer(ask("a", bool), self.decided)

    def counted(self, n: int) -> int:
        return on_answer(ask("a", int), self.counted) + act(self, "a", len, undo(self.add, n))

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
        on_answer(ask("a", str), self.decided)  # type: ignore
        return tail(shop.add, 1)  # type: ignore
