"""Tests for Django's runner and for pytest-django."""

import pawl
import pawl.django
from billing import Till, invoice
from django.db import transaction
from django.test import TestCase, TransactionTestCase

pawl.django.serve()  # as wsgi.py does, once


class Wrapped(TestCase):
    """Django wraps each of these tests in a transaction."""

    def test_the_data_are_new(self) -> None:
        self.assertEqual(Till.ref("t").add(), 1)

    test_the_data_are_new_again = test_the_data_are_new

    def test_a_start_in_atomic_is_sent_and_named_once(self) -> None:
        with self.assertLogs("pawl", "WARNING") as logs, transaction.atomic():
            for id in "ab":
                pawl.start(invoice.ref(id))
            pawl.offer(invoice.ref("a"), "paid", "cash")
            pawl.cancel_run(invoice.ref("b"))
            Till.ref("t").add()
            Till.ref("t").read()
        for line, what in zip(logs.output, ("start", "offer", "cancel_run", "call"), strict=True):
            self.assertRegex(line, rf"test_django.py:\d+: {what} .*transaction.on_commit.*pawl.outbox")
        self.assertEqual(pawl.attach(invoice.ref("a")).result(), "cash")

    def test_on_commit_is_not_named(self) -> None:
        with self.assertNoLogs("pawl"), self.captureOnCommitCallbacks(execute=True):
            pawl.start(invoice.ref("before"))
            with transaction.atomic():
                transaction.on_commit(lambda: pawl.start(invoice.ref("after")))
        self.assertEqual(len(invoice.runs()), 2)


class Unwrapped(TransactionTestCase):
    test_the_data_are_new = Wrapped.test_the_data_are_new

    def test_only_the_start_before_the_commit_is_named(self) -> None:
        with self.assertLogs("pawl", "WARNING") as logs, transaction.atomic():
            pawl.start(invoice.ref("before"))
            transaction.on_commit(lambda: pawl.start(invoice.ref("after")))
        self.assertEqual((len(logs.output), len(invoice.runs())), (1, 2))
