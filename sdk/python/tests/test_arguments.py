"""Actions with several arguments, and their undo functions."""

import datetime
import subprocess
from dataclasses import dataclass
from os import environ
from typing import Any

import pawl
from program import Program


@dataclass
class Guest:
    name: str


class SoldOut(pawl.Failure):
    pass


class Arguments(Program):
    def result_of(self, code: Any, *rest: object) -> Any:
        """Runs the function as the one action of a new run."""
        order = self.release("v1", lambda: pawl.act_on("pay", code, *rest))
        self.effects.append(code)
        return order.ref(str(len(self.effects)))()

    def test_the_key_goes_only_to_a_parameter_named_key(self) -> None:
        for code in (
            lambda a, b: (a, b) == (1, 2),
            lambda a, b, key: (a, b, key) == (1, 2, pawl.action_key()),
            lambda a, b, key, /: key == pawl.action_key(),
            lambda a, b, c="own", *, key: (c, key) == ("own", pawl.action_key()),
            lambda a, b, c="own", key="": (c, key) == ("own", pawl.action_key()),
            lambda a, b, note=None, _c="own": (note, _c) == (None, "own"),
            lambda *args: args == (1, 2),
        ):
            self.assertIs(self.result_of(code, 1, 2, pawl.backoff(attempts=1)), True)

    def test_arguments_that_do_not_fit_are_refused_before_the_action(self) -> None:
        paid: list[int] = []
        for code, text in (
            (lambda a, b, body: paid.append(a), "no value for the parameter body"),
            (lambda a, b, body, key: paid.append(a), "no value for the parameter body"),
            (lambda a: paid.append(a), "gets 2 arguments, but its function takes 1"),
            (lambda a, key, currency="EUR": paid.append(a), "argument 2 as the parameter key"),
            (lambda a, b, idempotency_key=None: paid.append(a), "idempotency_key: name it key"),
        ):
            self.assertRaisesRegex(pawl.PawlError, rf"test_arguments.py:\d+: .*{text}", self.result_of, code, 1, 2)
        self.assertRaisesRegex(pawl.PawlError, "after an option", self.result_of, max, 1, pawl.READ_STEP, 2)
        self.assertEqual(paid, [])

    def test_none_is_an_argument_unless_it_stands_for_no_option(self) -> None:
        def mail(to: str, note: str | None) -> bool:
            return note is None

        def charge(cents: int, token: str) -> bool:
            return token == pawl.action_key()

        for code in mail, charge, lambda a: True, lambda a, key: bool(key), lambda a, b, key: b is None:
            self.assertIs(self.result_of(code, 1, None), True)
        self.assertEqual(self.result_of(lambda a, b, c: [a, b, c], None, 1, None), [None, 1, None])
        self.assertRaisesRegex(
            pawl.PawlError, "None is meant for the parameter b", self.result_of, lambda a, b: 0, 1, None
        )

    def test_a_replay_compares_every_argument(self) -> None:
        def order_of(*arguments: object) -> Any:
            def order() -> None:
                pawl.act_on("book", lambda *_: self.effects.append("book"), *arguments)
                pawl.receive("go", bool)

            return order

        pawl.start((workflow := self.release("v1", order_of(Guest("ann"), 2))).ref("1"))
        self.settled(workflow, "waiting")
        pawl.offer((workflow := self.release("v2", order_of(Guest("ann"), 3))).ref("1"), "go", True)
        self.assertEqual(self.settled(workflow).status, "parked")
        self.assertEqual(self.settled(self.release("v3", order_of(Guest("ann"), 2)), "done").status, "done")
        self.assertEqual(self.effects, ["book"])

    def test_one_argument_is_recorded_alone(self) -> None:
        def order() -> None:
            pawl.act_on("one", lambda _: None, "vase")
            pawl.act_on("two", lambda *_: None, "vase", 2)

        self.release("v1", order).ref("1")()
        show = [environ["PAWL_BIN"], "runs", "show", "order/1", "--engine", self.data]
        self.assertRegex(subprocess.check_output(show, text=True), r'(?s)one[^\n\[]*"vase".*two[^\n]*\["vase", ?2\]')

    def test_each_attempt_gets_its_own_copies(self) -> None:
        def add(first: list[int], second: list[int]) -> int:
            second.append(1)
            self.effects.append(len(second))
            if len(self.effects) < 3:
                raise pawl.Retry("busy", after="1ms")
            return len(second)

        self.assertEqual(self.result_of(add, [], []), 1)

    def test_an_argument_is_encoded_by_the_type_of_its_parameter(self) -> None:
        def count(title: str, seats: dict[int, str]) -> int:
            return sum(seats)

        self.assertEqual(self.result_of(count, "a", {3: "ann"}), 3)

    def test_an_undo_function_gets_the_arguments_the_key_and_the_result(self) -> None:
        def book(guest: Guest, night: datetime.datetime, key: str) -> int:
            self.effects.append((guest, night, key, 7))
            return 7

        @pawl.undo_function
        async def unbook(guest: Guest, night: datetime.datetime, key: str, room: int | None) -> None:
            self.effects.append((guest, night, key, room))

        async def order() -> None:
            night = datetime.datetime(2030, 1, 1, tzinfo=datetime.UTC)
            await pawl.act_on("book", book, Guest("ann"), night, pawl.undo(unbook))
            raise SoldOut

        self.assertRaises(SoldOut, pawl.start((workflow := self.release("v1", order, unbook)).ref("1")).result)
        workflow.wait_undos("1")
        self.assertEqual(self.effects[1:], self.effects[:1])

    def test_an_undo_function_for_other_arguments_is_refused_before_the_action(self) -> None:
        paid: list[object] = []
        for code, arguments in (
            (lambda a, key: None, (1, 2)),
            (lambda a, b: None, (1, 2)),
            (lambda a, b, c, key: None, (1, 2)),
            (lambda a, b, key: None, (1,)),
        ):
            undo = pawl.undo(pawl.undo_function(name="refund")(code))
            with self.assertRaisesRegex(pawl.PawlError, "the undo function refund"):
                self.result_of(lambda *given: paid.append(given), *arguments, undo)
        self.assertEqual(paid, [])
