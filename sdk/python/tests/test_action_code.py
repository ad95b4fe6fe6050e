"""The functions of actions, as Python's users write them."""

from __future__ import annotations

import functools
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

import pawl
from program import Program

if TYPE_CHECKING:
    from decimal import Context, Decimal


class ReadTimeout(TimeoutError):
    pass


@dataclass
class Invoice:
    total: Decimal


def price(item: str, key: str) -> Decimal:
    raise AssertionError("the action has begun")


class SpentAttempts(Program):
    def fetch(self, key: str) -> str:
        self.effects.append(key)
        error = ReadTimeout("no answer")
        vars(error)["url"] = "/quotes"
        raise error from OSError("the socket")

    def catch(self, *options: Any, actor: tuple[pawl.Actor, ...] = ()) -> list[object]:
        try:
            pawl.act(*actor, "fetch", self.fetch, pawl.backoff(attempts=2, first="1ms"), *options)
        except ReadTimeout as e:
            self.assertIn('give up the action "fetch" after try 2', str(e))
            self.assertEqual((vars(e)["url"], repr(e.__cause__)), ("/quotes", "ReadTimeout('no answer')"))
            return [pawl.outcome_unknown(e), isinstance(e, pawl.Failure)]
        return []

    def test_a_workflow_catches_the_last_error_also_in_a_replay(self) -> None:
        def order() -> list[object]:
            caught = self.catch(pawl.READ_STEP)
            pawl.sleep("on disk", "1ms")
            return caught

        self.assertEqual(self.release("v1", order).ref("1")(), [True, False])
        self.assertEqual(len(self.effects), 2)

    def test_a_method_catches_it_too(self) -> None:
        class Quotes(pawl.Actor):
            def get(actor) -> list[object]:
                return self.catch(actor=(actor,))

        self.deploy(Quotes)
        self.assertEqual(Quotes.ref("q").get(), [True, False])

    def test_uncaught_it_fails_the_run_and_sends_the_undo(self) -> None:
        refund = pawl.undo_function(name="refund")(lambda: self.effects.append("refund"))

        def order() -> None:
            pawl.act("charge", self.fetch, pawl.backoff(attempts=2, first="1ms"), pawl.undo(refund))

        pawl.start((workflow := self.release("v1", order, refund)).ref("1"))
        self.assertEqual(self.settled(workflow).status, "failed")
        workflow.wait_undos("1")
        self.assertEqual(self.effects[2:], ["refund"])
        self.assertEqual([line for line in self.lines() if "raised an exception" in line], [])


class TypesForTheChecker(Program):
    def test_serve_names_the_type_and_its_place(self) -> None:
        def of_input(total: Decimal) -> None: ...
        def of_field(invoice: Invoice) -> None: ...
        def of_undo(total: Decimal) -> None: ...

        class Till(pawl.Actor):
            total: Decimal

        hosted = pawl.workflow(of_input), pawl.workflow(of_field), pawl.undo_function(of_undo), Till
        for code, place in zip(hosted, ("of_input", "Invoice", "of_undo", "Till"), strict=True):
            with self.assertRaisesRegex(NameError, f"{place} .*'Decimal'.*TYPE_CHECKING"):
                self.deploy(code)

    def test_serve_names_the_result_of_an_action(self) -> None:
        def quote() -> None:
            pawl.act_on("price", price, "vase")

        def order() -> None:
            quote()

        self.release("v1", order)
        self.assertRegex("\n".join(self.lines()), r"test_action_code.py:\d+: .*price .*'Decimal'.*TYPE_CHECKING")

    def test_an_annotation_that_pawl_does_not_need_is_harmless(self) -> None:
        def count(text: str, key: str, context: Context | None = None) -> tuple[int, int]:
            return len(text), 0

        def order() -> bool:
            return pawl.act_on("count", count, "vase") == (4, 0)

        pawl.start((workflow := self.release("v1", order)).ref("1"))
        self.assertEqual((self.settled(workflow).status, self.lines()), ("done", []))
        self.assertTrue(workflow.ref("1")())


class KeyParameter(Program):
    def result_of(self, code: Any, *input: object) -> Any:
        """Runs the function as the one action of a new run."""
        act = pawl.act_on if input else pawl.act
        order = self.release("v1", lambda: act("pay", code, *input, pawl.backoff(attempts=1)))
        self.effects.append(code)
        return order.ref(str(len(self.effects)))()

    def test_a_parameter_with_a_default_keeps_it(self) -> None:
        def pay(cents: int, currency: str = "EUR") -> str:
            return currency

        class Bank:
            async def pay(self, cents: int, currency: str = "EUR") -> str:
                return currency

        async def order() -> str:
            return await pawl.act_on("pay", Bank().pay, 1)

        self.assertEqual([self.result_of(pay, 1), self.result_of(functools.partial(pay, 1))], ["EUR", "EUR"])
        self.assertEqual((pawl.start(self.release("v1", order).ref("async")).result(), self.lines()), ("EUR", []))

    def test_an_action_need_not_take_a_key(self) -> None:
        self.assertEqual([self.result_of(lambda job: job.split(), "a b"), self.result_of(lambda: 7)], [["a", "b"], 7])

    def test_a_parameter_that_is_meant_for_the_key_gets_it(self) -> None:
        for code in (
            lambda _, token: token == pawl.action_key(),
            lambda _, key="none": key == pawl.action_key(),
            lambda _, _key=None: _key == pawl.action_key(),
            lambda _, token, key="own": (token, key) == (pawl.action_key(), "own"),
            lambda _, currency="EUR", idempotency_key=None: (currency, idempotency_key) == ("EUR", pawl.action_key()),
            lambda _, *, key: key == pawl.action_key(),
            lambda *args: args[1] == pawl.action_key(),
            functools.partial(lambda _, key: key == "own", key="own"),
        ):
            self.assertIs(self.result_of(code, 1), True)

    def test_a_function_that_might_lose_its_key_is_refused(self) -> None:
        paid: list[int] = []
        for code, name in (
            (lambda cents, reference=None: paid.append(cents), "reference"),
            (lambda cents, reference="", currency="EUR": paid.append(cents), "reference"),
            (lambda cents, currency="EUR", reference=None: paid.append(cents), "reference"),
            (lambda cents, currency, key: paid.append(cents), "key"),
        ):
            self.assertRaisesRegex(
                pawl.PawlError, rf"test_action_code.py:\d+: .* parameter {name}", self.result_of, code, 1
            )
        self.assertEqual(paid, [])
