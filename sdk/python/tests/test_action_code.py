"""The functions of actions, as Python's users write them."""

from __future__ import annotations

import functools
import os
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any
from unittest import mock

import pawl
from pawl.testing import explore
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


def embed(text: str, model: str = "small") -> str:
    return model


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


class KeyInADefault(Program):
    def explore(self, code: Any, *input: object) -> None:
        act = pawl.act_on if input else pawl.act
        order = pawl.workflow(name="order")(lambda: act("embed", code, *input))
        explore([order], lambda: order.ref("1")(), failures=0)

    def test_production_warns_once(self) -> None:
        order = self.release("v1", lambda: pawl.act_on("index", embed, "text"))
        self.assertNotEqual(order.ref("1")(), order.ref("2")())
        (record,) = self.records
        self.assertEqual(record.levelname, "WARNING")
        self.assertRegex(record.getMessage(), r"test_action_code.py:\d+: .*idempotency key as model")

    def test_a_test_fails(self) -> None:
        class Client:
            async def embed(self, text: str, retries: int = 0) -> None: ...

        for code, *input in [(embed, "a"), (functools.partial(embed, "a"),), (Client().embed, "a"), (lambda n=1: n,)]:
            with (
                mock.patch.dict(os.environ, PAWL_TEST_ENGINE="isolated"),
                self.assertRaisesRegex(AssertionError, "idempotency key as"),
            ):
                self.explore(code, *input)

    def test_a_released_test_without_the_fixture_passes(self) -> None:
        self.explore(lambda text, reference="none": text, "a")
        self.logged("idempotency key as reference")

    def test_an_optional_key_is_right(self) -> None:
        self.explore(lambda text, key="none", model="small": model, "a")
        self.explore(lambda text, idempotency_key=None: text, "a")
        self.explore(lambda _="": None)
        self.assertEqual(self.lines(), [])

    def test_a_parameter_that_may_be_an_optional_key_only_warns(self) -> None:
        with mock.patch.dict(os.environ, PAWL_TEST_ENGINE="isolated"):
            self.explore(lambda text, request_id=None: text, "a")
        self.logged("idempotency key as request_id")
