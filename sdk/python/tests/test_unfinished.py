"""Work that code returns instead of doing it does not count as done."""

import asyncio
from collections.abc import AsyncIterator, Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

import pawl
from program import Program

Effect = Callable[[], None]


async def coroutine(effect: Effect) -> None:
    await asyncio.sleep(0)
    effect()


def generator(effect: Effect) -> Iterator[None]:
    yield effect()


async def async_generator(effect: Effect) -> AsyncIterator[None]:
    yield effect()


def future(effect: Effect) -> Future[None]:
    with ThreadPoolExecutor() as pool:
        return pool.submit(effect)


FORMS: dict[str, Callable[[Effect], Any]] = {
    "coroutine": coroutine,
    "generator": generator,
    "async generator": async_generator,
    "future": future,
    "list": lambda effect: [coroutine(effect)],
}


class Unfinished(Program):
    def undo_with(self, function: Callable[..., object], *forms: str, timeout: str = "1m") -> None:
        refund = pawl.undo_function(pawl.backoff(first="1ms", timeout=timeout), name="refund")(function)

        def pay(form: str) -> None:
            pawl.act_on("charge", lambda form, key: None, form, pawl.finally_(refund))
            pawl.drop_undos()

        self.deploy(order := pawl.workflow(name="order")(pay), refund)
        for form in forms:
            order.ref(form)(form)

    def failing_once(self, form: str) -> Any:
        def effect() -> None:
            self.effects.append(form)
            if self.effects.count(form) == 1:
                raise pawl.Retry("busy")

        return FORMS[form](effect)

    def test_a_plain_undo_function_gets_the_error_of_its_work(self) -> None:
        self.undo_with(lambda form: self.failing_once(form), *FORMS)
        self.assertCountEqual(self.effects, [*FORMS] * 2)

    def test_an_async_undo_function_gets_the_error_of_its_work(self) -> None:
        async def refund(form: str) -> Any:
            return self.failing_once(form)

        self.undo_with(refund, *FORMS)
        self.assertCountEqual(self.effects, [*FORMS] * 2)

    def test_a_time_out_cancels_the_work(self) -> None:
        never: Future[None] = Future()
        self.undo_with(lambda: None if never.cancelled() else never, "a", timeout="200ms")
        self.assertTrue(never.cancelled())

    def test_an_action_that_returns_work_is_parked(self) -> None:
        def pay(form: str) -> None:
            pawl.act("charge", lambda key: FORMS[form](lambda: None))

        self.deploy(order := pawl.workflow(name="order")(pay))
        for form in "generator", "async generator", "future":
            pawl.start(order.ref(form), form)
        self.eventually(lambda: [run.status for run in order.runs()] == ["parked"] * 3)
        self.logged("return its result()")
        self.logged("return a list of its items")
