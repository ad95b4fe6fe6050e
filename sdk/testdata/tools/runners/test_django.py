"""Tests for Django's runner and for pytest-django."""

import pawl
import pawl.django
from billing import Till, invoice
from django.db import connection, transaction
from django.test import TestCase, TransactionTestCase

pawl.django.serve()  # as wsgi.py does, once


def write() -> None:
    with connection.cursor() as cursor:
        cursor.execute("CREATE TABLE IF NOT EXISTS notes (text TEXT)")
        cursor.execute("/* a tag */ INSERT INTO notes VALUES ('issued')")


def read() -> None:
    with connection.cursor() as cursor:
        cursor.execute("WITH one AS (SELECT 'update' AS updated) SELECT * FROM one")


class Wrapped(TestCase):
    """Django wraps each of these tests in a transaction."""

    def test_the_data_are_new(self) -> None:
        self.assertEqual(Till.ref("t").add(), 1)

    test_the_data_are_new_again = test_the_data_are_new

    def test_a_request_fails_after_a_write_in_atomic(self) -> None:
        requests = {
            "start": lambda: pawl.start(invoice.ref("a")),
            "offer": lambda: pawl.offer(invoice.ref("a"), "paid", "cash"),
            "cancel_run": lambda: pawl.cancel_run(invoice.ref("a")),
            "call": Till.ref("t").add,
        }
        with transaction.atomic():
            with transaction.atomic(savepoint=False):  # as the ORM wraps its writes
                write()
            for what, send in requests.items():
                self.assertRaisesRegex(pawl.PawlError, rf"{what} .*transaction.on_commit.*pawl.outbox", send)
            Till.ref("t").read()
        self.assertEqual((invoice.runs(), Till.ref("t").add()), ([], 1))

    def test_only_the_writes_of_the_open_transaction_count(self) -> None:
        write()
        pawl.start(invoice.ref("outside"))
        block = transaction.atomic()
        with block:
            write()
        with block:  # a decorator is entered again too
            read()
            pawl.start(invoice.ref("after a read"))
        self.assertEqual(len(invoice.runs()), 2)

    def test_on_commit_sends(self) -> None:
        with self.captureOnCommitCallbacks(execute=True) as callbacks, transaction.atomic():
            write()
            transaction.on_commit(lambda: pawl.start(invoice.ref("after")))
        self.assertEqual((len(callbacks), len(invoice.runs())), (1, 1))


class Unwrapped(TransactionTestCase):
    test_the_data_are_new = Wrapped.test_the_data_are_new
    test_a_request_fails_after_a_write_in_atomic = Wrapped.test_a_request_fails_after_a_write_in_atomic
    test_only_the_writes_of_the_open_transaction_count = Wrapped.test_only_the_writes_of_the_open_transaction_count

    def test_a_start_follows_the_commit(self) -> None:
        with transaction.atomic():
            write()
            transaction.on_commit(lambda: pawl.start(invoice.ref("after")))
        self.assertEqual(len(invoice.runs()), 1)
