"""The error of a constraint is no answer: code may catch it, and one that escapes parks its invocation."""

import os
import subprocess
from typing import Any

import pawl
import psycopg
from jobs import URL, Case, flow, job, names, observer
from psycopg_pool import ConnectionPool

db = pawl.Database(ConnectionPool(URL, open=True))
refunds: list[str] = []


@pawl.undo_function
def refund(what: str) -> None:
    refunds.append(what)


def insert(tx: psycopg.Connection[Any], name: str) -> None:
    tx.execute("INSERT INTO entries (name) VALUES (%s)", [name])


def order(*actor: pawl.Actor) -> None:
    pawl.act_on(*actor, "charge", lambda *_: None, "card", pawl.undo(refund))
    db.transact_on(*actor, "insert", insert, "new")


def careful_order(*actor: pawl.Actor) -> bool:
    try:
        order(*actor)
    except psycopg.errors.CheckViolation as e:
        return not pawl.outcome_unknown(e)
    return False


class Shop(pawl.Actor):
    def order(self) -> None:
        order(self)

    def careful_order(self) -> bool:
        return careful_order(self)


def migrate() -> None:
    observer.execute("ALTER TABLE entries DROP CONSTRAINT IF EXISTS known")


class Rejections(Case):
    def setUp(self) -> None:
        super().setUp()
        pawl.serve(Shop, refund)
        observer.execute("ALTER TABLE entries ADD CONSTRAINT known CHECK (name <> 'new')")
        self.addCleanup(migrate)

    def assert_waits_for_the_migration(self, run: pawl.Invocation[Any]) -> None:
        with self.assertRaises(pawl.PawlError) as raised:
            run.result()
        self.assertEqual(raised.exception.code, "parked")
        migrate()
        subprocess.run([os.environ["PAWL_BIN"], "invocations", "resume", run.id], check=True)
        run.result()
        self.assertEqual((names(), refunds), (["new"], []))

    def test_a_paid_run_waits_for_a_late_migration(self) -> None:
        self.assert_waits_for_the_migration(pawl.start(job(order, flow)))

    def test_a_method_waits_too(self) -> None:
        self.assert_waits_for_the_migration(pawl.start(Shop.ref("a").order))

    def test_a_workflow_catches_the_error(self) -> None:
        self.assertTrue(job(careful_order, flow)())

    def test_a_method_catches_the_error(self) -> None:
        self.assertTrue(Shop.ref("b").careful_order())

    def test_the_code_gets_a_new_copy_after_a_conflict(self) -> None:
        conflicts = [psycopg.errors.SerializationFailure()]

        def pay(tx: psycopg.Connection[Any], cents: list[int]) -> None:
            cents[0] -= 30
            insert(tx, str(cents[0]))
            if conflicts:
                raise conflicts.pop()

        job(lambda: db.transact_on("pay", pay, [1000]), flow)()
        self.assertEqual(names(), ["970"])
