"""An answer is what its type says. On the real engine, which PAWL_BIN names."""

import unittest
from dataclasses import dataclass

import pawl
from pawl._running.method import Method
from pawl.testing import advance, explore


@dataclass
class Amount:
    cents: int

    def __post_init__(self):
        if self.cents <= 0:
            raise ValueError("must be positive")


class Expense(pawl.Actor):
    ends: int = 0

    def inquire(self):
        return pawl.ask("amount", Amount).wait().cents

    def hurry(self, within: int):
        return pawl.ask("now", bool, within=within).wait()

    def tidy(self) -> str:
        pawl.defer(self.ended)
        return "tidy"

    def ended(self, end: pawl.Answer[str]):
        self.ends += end.error is None

    def count(self) -> int:
        return self.ends


expense = Expense.ref("a")


class Answers(unittest.TestCase):
    def play(self, scenario):
        explore([Expense], scenario, failures=0)

    def test_a_stored_continuation_with_a_plain_type_gets_the_value_or_fails(self):
        def decided(_, ok: bool): ...
        def counted(_, oks: list[bool]): ...

        expired = {"name": "ok", "error": {"code": "expired", "message": "late", "pawl": True}}
        self.assertEqual(Method(decided).arguments({"answer": True, "input": False}), (False,))
        self.assertEqual(Method(counted).arguments({"answers": [{"name": "ok", "value": False}]}), ([False],))
        self.assertRaises(pawl.Expired, Method(decided).arguments, {"answer": True} | expired)
        self.assertRaises(pawl.Expired, Method(counted).arguments, {"answers": [expired]})
        self.assertRaisesRegex(pawl.PawlError, "must take a list", Method(decided).arguments, {"answers": []})

    def test_an_answer_has_no_truth_value(self):
        self.assertRaisesRegex(TypeError, "no truth value", bool, pawl.Answer(True))

    def test_an_answer_that_a_validator_refuses_leaves_the_question_open(self):
        def scenario():
            started = pawl.start(expense.inquire)
            advance()
            self.assertRaisesRegex(pawl.PawlError, "must be positive", pawl.answer, expense, "amount", {"cents": -5})
            pawl.answer(expense, "amount", {"cents": 5})
            self.assertEqual(started.result(), 5)

        self.play(scenario)

    def test_a_question_without_time_expires_at_once(self):
        for within in 0, -1:
            self.play(
                lambda within=within: self.assertRaisesRegex(pawl.PawlError, "did not arrive", expense.hurry, within)
            )

    def test_a_deferred_method_runs_after_a_success_whatever_its_type(self):
        self.play(lambda: self.assertEqual((expense.tidy(), expense.count()), ("tidy", 1)))
