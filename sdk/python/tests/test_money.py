"""Charges and refunds on the real engine, which PAWL_BIN names."""

import tempfile
import unittest

import pawl
from pawl._wire.errors import InDoubt

scripts = []


class CardDeclined(pawl.Failure):
    pass


class Payment(pawl.Actor):
    refunds: int = 0

    def run(self, index: int):
        return scripts[index](lambda code, **options: pawl.act(self, "charge", code, pawl.undo(self.refund), **options))

    def refund(self):
        self.refunds += 1

    def count(self) -> int:
        return self.refunds


def throw(e):
    raise e


class Money(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        directory = tempfile.TemporaryDirectory()
        cls.addClassCleanup(directory.cleanup)
        pawl.connect(f"local:{directory.name}?durability=process")
        cls.addClassCleanup(pawl.close)
        pawl.serve(Payment)

    def fails(self, script):
        """Returns the error of a script, and the number of refunds after it."""
        scripts.append(script)
        actor = Payment.ref(str(len(scripts)))
        with self.assertRaises((pawl.PawlException, InDoubt)) as raised:
            actor.run(len(scripts) - 1)
        return raised.exception, actor.count()

    def test_refusal_after_a_try_without_an_answer(self):
        keys = []

        def bank(key):
            keys.append(key)
            raise pawl.Retry("time-out", after=0) if len(keys) == 1 else CardDeclined()

        def script(charge):
            try:
                charge(bank)
            except Exception as e:
                if len(keys) == 2 and pawl.outcome_unknown(e):
                    raise pawl.Retry(e, after=0) from e
                raise

        error, refunds = self.fails(script)
        self.assertNotIsInstance(error, pawl.Failure)
        self.assertEqual((pawl.outcome_unknown(error), len(keys), len(set(keys)), refunds), (True, 3, 1, 1))

    def test_refusal_of_a_first_try(self):
        error, refunds = self.fails(lambda charge: charge(lambda key: throw(CardDeclined())))
        self.assertEqual((pawl.outcome_unknown(error), refunds), (False, 0))

    def test_error_of_40_mib(self):
        declined = CardDeclined("x" * (40 << 20))
        declined.body = str(declined)
        for e, undone in (ValueError(declined.body), 0), (declined, 1):  # a bug parks the method
            error, refunds = self.fails(lambda charge, e=e: charge(lambda key: 1) and throw(e))
            self.assertEqual(("xxx" in str(error), refunds), (True, undone))

    def test_result_that_cannot_be_kept(self):
        def not_data(charge):
            try:
                charge(lambda key: object())
            except Exception as e:
                raise CardDeclined() from e

        def changed_type(charge):
            if pawl.current().attempt == 1:
                charge(lambda key: "text")
                raise pawl.Retry("a new release", after=0)
            charge(lambda key: 1, returns=int)

        for script in (not_data, changed_type):
            error, refunds = self.fails(script)
            self.assertEqual((error.code, refunds), ("parked", 0))

    def test_unexpected_exception(self):
        error, refunds = self.fails(lambda charge: charge(lambda key: 1) / 0)
        self.assertEqual((error.code, refunds), ("parked", 0))
