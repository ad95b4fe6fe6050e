"""An answer is what its type says. On the real engine, which PAWL_BIN names."""

import unittest
from dataclasses import dataclass

import pawl
from pawl.testing import advance, explore


@dataclass
class Amount:
    cents: int

    def __post_init__(self):
        if self.cents <= 0:
            raise ValueError("must be positive")


class Expense(pawl.Actor):
    ends: int = 0

    def submit(self, method: str):
        question = pawl.ask("ok", bool, within=60)
        if method == "counted":
            return pawl.on_all([question], self.counted)
        return pawl.on_answer(question, getattr(self, method))

    def decided(self, ok: bool):
        return "approved" if ok else "refused"

    def counted(self, oks: list[bool]):
        return self.decided(all(oks))

    def tested(self, ok: pawl.Answer[bool]):
        return self.decided(ok)

    def inquire(self):
        return pawl.on_answer(pawl.ask("amount", Amount), self.paid)

    def paid(self, amount: Amount):
        return amount.cents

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

    def test_a_plain_type_gets_the_value_and_an_error_fails_the_step(self):
        def scenario():
            for method in "decided", "counted":
                started = pawl.start(expense.submit, method)
                advance()
                pawl.answer(expense, "ok", False)
                self.assertEqual(started.result(), "refused")
                with self.assertRaises(pawl.PawlError) as caught:
                    expense.submit(method)
                self.assertEqual(caught.exception.code, "expired")

        self.play(scenario)

    def test_an_answer_has_no_truth_value(self):
        self.play(lambda: self.assertRaisesRegex(pawl.PawlException, "no truth value", expense.submit, "tested"))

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
