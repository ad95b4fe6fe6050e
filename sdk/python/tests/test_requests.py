"""Requests between runs, and the ends of requests, on virtual time."""

from collections.abc import Callable
from dataclasses import dataclass

import pawl
from pawl.testing import advance, explore
from program import Program


@dataclass
class Odd:
    number: int

    def __post_init__(self) -> None:
        if self.number % 2 == 0:
            raise ValueError(f"{self.number} is even")


@dataclass
class Seat:
    number: int


class Requests(Program):
    def shop(self, closed: str, scenario: Callable[[pawl.Invocation[str]], None]) -> None:
        """Plays a scenario for each form of a request, half an hour after a purchase has made it."""

        @pawl.undo_function
        def put_back(item: str, key: str) -> None:
            self.effects.append("put back")

        @pawl.workflow
        def stock() -> None:
            pawl.sleep("closed", closed)
            reserve = pawl.ask("reserve", str)
            wanted = reserve.wait()
            pawl.sleep("fetch", "1h")
            pawl.act_on("reserve", self.do, "reserve")
            reserve.reply(f"a {wanted}")

        def ask(item: str, key: str) -> str:
            return pawl.request(stock.ref("a"), "reserve", item, str, key=key)

        @pawl.workflow
        async def purchase(form: str) -> str:
            if form == "action":
                reply = await pawl.act_on("ask", ask, "lamp", pawl.undo(put_back))
            else:
                reply = await pawl.arequest(stock.ref("a"), "reserve", "lamp", str, undo=pawl.undo(put_back))
            await pawl.sleep("pack", "1s")
            return reply

        def play(form: str) -> None:
            self.effects.clear()
            pawl.start(stock.ref("a"))
            run = pawl.start(purchase.ref("p"), form)
            advance("30m")
            scenario(run)

        self.purchase = purchase
        for form in "step", "action":
            with self.subTest(form):
                explore([stock, purchase, put_back], lambda form=form: play(form), failures=0)

    def canceled(self, run: pawl.Invocation[str]) -> list[str]:
        pawl.cancel_run(self.purchase.ref("p"))
        advance("2d")
        with self.assertRaises(pawl.PawlError) as raised:
            run.result()
        self.assertEqual(raised.exception.code, "canceled")
        return self.effects

    def test_a_run_gets_the_reply_of_another_run(self) -> None:
        self.shop("1m", lambda run: self.assertEqual(run.result(), "a lamp"))

    def test_a_cancel_withdraws_the_request(self) -> None:
        self.shop("1d", lambda run: self.assertNotIn("reserve", self.canceled(run)))

    def test_the_undo_follows_a_received_request(self) -> None:
        self.shop("1m", lambda run: self.assertEqual(self.canceled(run), ["reserve", "put back"]))

    def test_the_action_of_a_workflow_goes_on_asking_a_parked_run(self) -> None:
        @pawl.workflow
        def stock() -> None:
            raise TypeError("a bug")

        def ask(key: str) -> str:
            self.effects.append("try")
            return pawl.request(stock.ref("a"), "reserve", 1, str, key=key, or_start=())

        @pawl.workflow
        def order() -> str:
            return pawl.act("ask", ask, pawl.backoff(first="1ms", max="1ms"))

        self.deploy(order, stock)
        pawl.start(order.ref("1"))
        self.eventually(lambda: len(self.effects) >= 12)

    def test_a_validator_rejects_a_request_or_a_start_and_a_run_refuses_a_name(self) -> None:
        @pawl.workflow
        def show(first: Odd) -> None:
            while True:
                book = pawl.ask("book", Odd)
                try:
                    book.reply(first.number + book.wait().number)
                    break
                except pawl.PawlError as error:
                    if error.code != "bad_payload":
                        raise
            pawl.refuse_requests("book")
            pawl.sleep("tour", "365d")

        def fails(code: str, reason: str, call: Callable[[], object]) -> None:
            with self.assertRaisesRegex(pawl.PawlError, reason) as raised:
                call()
            self.assertEqual(raised.exception.code, code)

        @pawl.workflow(name="show")
        def unchecked(first: Seat) -> None: ...

        def scenario() -> None:
            ref = show.ref("a")
            fails("bad_payload", "2 is even", pawl.start(unchecked.ref("a"), Seat(2)).result)
            fails("bad_payload", "2 is even", lambda: pawl.request(ref, "book", Seat(2), int, or_start=(Odd(1),)))
            self.assertEqual(pawl.request(ref, "book", Seat(3), int), 4)
            fails("not_found", "refuses", lambda: pawl.request(ref, "book", Seat(5), int))
            pawl.cancel_run(ref)

        explore([show], scenario, failures=0)
