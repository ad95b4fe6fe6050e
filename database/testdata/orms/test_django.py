"""The ORM of Django in transactions, in the outbox and in methods. TestFaults has the lost commits and the kills."""

import asyncio
import time
from unittest import mock

import django
import pawl
from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.core.management import CommandError, call_command
from django.db import IntegrityError, connection, models, transaction
from jobs import Case, Job, Refused, column, flow, job, names, observer, owner, told
from pawl.django._settings import _url_of
from pawl.testing import advance, explore

info = observer.info
DATABASE = {"NAME": info.dbname, "HOST": info.host, "PORT": info.port, "USER": info.user, "CONN_MAX_AGE": None}
DATABASE |= {"ENGINE": "django.db.backends.postgresql", "OPTIONS": {"application_name": "django"}}
settings.configure(INSTALLED_APPS=["pawl.django"], DATABASES={"default": DATABASE}, PAWL={"RUNS": 16})
django.setup()
db = pawl.Database(connection)

CONNECTIONS = "FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'django'"
KILL = "pg_terminate_backend(pg_backend_pid())"


class Entry(models.Model):
    n = models.AutoField(primary_key=True)
    name = models.TextField()

    class Meta:
        app_label, db_table = "shop", "entries"


def insert(name):
    return Entry.objects.create(name=name).name


def refuse():
    raise Refused("refused")


def transact(code):
    return job(lambda: db.transact(*owner(), "write", lambda _: code(), pawl.backoff(attempts=2))).plain()


def until(condition):
    while not condition():
        time.sleep(0.05)


class Ledger(pawl.Actor):
    total: int = 0

    def add(self) -> None:
        self.total += 1


class Changed:
    class Ledger(pawl.Actor):
        def add(self) -> None:
            pass


ChangedLedger = Changed.Ledger


class Settings(Case):
    def test_the_relay_gets_an_option_or_is_refused(self):
        with mock.patch.dict(connection.settings_dict, OPTIONS={"channel_binding": "require"}):
            self.assertIn("channel_binding=require", _url_of("default"))
        with mock.patch.dict(connection.settings_dict, OPTIONS={"sslcrl": "file", "hostaddr": "127.0.0.1"}):
            self.assertRaisesRegex(ImproperlyConfigured, "hostaddr, sslcrl", _url_of, "default")

    def test_the_command_checks_the_served_types(self):
        pawl.serve(Ledger)
        Ledger.ref("a").add()
        with mock.patch.dict(settings.PAWL, SERVE=[f"{__name__}.Ledger"]):
            call_command("pawl_check")
        with mock.patch.dict(settings.PAWL, SERVE=[f"{__name__}.ChangedLedger"]):
            self.assertRaisesRegex(CommandError, "Ledger.total", call_command, "pawl_check")
            call_command("pawl_check", "--ignore", "Ledger.total")


class Transactions(Case):
    def on_save(self, receiver):
        models.signals.post_save.connect(receiver, Entry)
        self.addCleanup(models.signals.post_save.disconnect, receiver, Entry)

    def test_a_violated_constraint_is_not_in_doubt(self):
        def body():
            with self.assertRaises(IntegrityError) as caught:
                db.transact(*owner(), "write", lambda _: insert("forbidden"))
            return pawl.outcome_unknown(caught.exception)

        self.assertEqual([job(body).plain(), job(body, flow)()], [False, False])

    def test_an_inner_atomic_is_a_savepoint(self):
        def code():
            with self.assertRaises(IntegrityError), transaction.atomic():
                insert("forbidden")
            return insert("kept")

        self.assertEqual([transact(code)], names())

    def test_post_save_tells_with_its_transaction(self):
        self.on_save(lambda instance, **_: pawl.outbox(connection, flow.ref(instance.name)))
        for name, run in ("view", lambda code: transaction.atomic(code)()), ("action", transact):
            run(lambda name=name: insert(name))
            with self.assertRaises(Refused):
                run(lambda: (insert("rolled back"), refuse()))
        self.assertEqual((names(), sorted(told())), (["view", "action"], ["action", "view"]))

    def test_start_in_post_save_names_the_outbox(self):
        self.on_save(lambda **_: pawl.start(flow.ref("a")))
        with self.assertRaisesRegex(Exception, "once the action has returned, .* with pawl.outbox"):
            transact(lambda: insert("a"))
        self.assertEqual(names(), [])

    def test_the_outbox_outside_of_atomic_is_reported(self):
        with self.assertRaisesRegex(pawl.PawlError, "outside of a transaction"):
            pawl.outbox(connection, Job.ref("a").plain)
        self.assertEqual(told(), [])

    def test_an_error_of_on_commit_is_no_refusal(self):
        with self.assertLogs("pawl", "ERROR"):
            self.assertEqual([transact(lambda: transaction.on_commit(refuse) or insert("a"))], names())

    def test_set_rollback_is_no_success(self):
        with self.assertRaisesRegex(Exception, "TransactionManagementError"):
            transact(lambda: insert("a") and transaction.set_rollback(True))
        self.assertEqual(names(), [])

    def test_an_async_method_has_plain_code(self):
        self.assertEqual(
            [asyncio.run(job(lambda: db.transact(*owner(), "write", lambda _: insert("a"))).awaited())], names()
        )

    def test_no_step_begins_inside_atomic(self):
        with self.assertRaisesRegex(Exception, "inside atomic"):
            job(transaction.atomic(lambda: pawl.act(*owner(), "write", lambda _: insert("a")))).plain()
        run = pawl.start(job(transaction.atomic(lambda: insert("b") and pawl.sleep("nap", 3600)), flow))
        until(lambda: run.status().status == "parked")
        self.assertIn("inside atomic", run.status().why)
        self.assertEqual(names(), [])


@pawl.workflow
def checkout(cents: int) -> None:
    db.transact_on("charge", lambda _, cents: insert(f"payment of {cents}"), cents)


def view(cents: int) -> None:
    with transaction.atomic():
        purchase = Entry.objects.create(name=f"purchase of {cents}")
        pawl.outbox(connection, checkout.ref(str(purchase.pk)), cents)
        if cents == 0:
            refuse()


class Explorations(Case):
    def test_each_run_has_keys_of_its_own(self):
        def scenario():
            Entry.objects.all().delete()
            checkout.ref("a")(1200)
            self.assertEqual(names(), ["payment of 1200"])

        for _ in range(2):
            self.assertGreater(explore([checkout], scenario, failures=1).runs, 2)

    def test_the_view_of_the_guide_charges_once(self):
        def scenario():
            Entry.objects.all().delete()
            view(1200)
            self.assertRaises(Refused, view, 0)
            advance()
            self.assertEqual(names(), ["purchase of 1200", "payment of 1200"])

        observer.execute("INSERT INTO pawl_outbox (type, id, method) VALUES ('Other', 'older', 'take')")
        self.assertGreater(explore([checkout], scenario, outbox=connection).runs, 2)
        self.assertEqual(told(), ["older"])

    def test_an_action_that_ignores_its_key_is_found_behind_the_outbox(self):
        def scenario():
            Entry.objects.all().delete()
            with transaction.atomic():
                pawl.outbox(connection, job(lambda: pawl.act(*owner(), "charge", lambda _: insert("payment"))).plain)
            advance()
            self.assertEqual(names(), ["payment"])

        with self.assertRaisesRegex(AssertionError, "the outbox sends its row for Job/"):
            explore([Job], scenario, outbox=connection)


class Connections(Case):
    def test_400_jobs_have_no_connection_while_they_wait_or_after_their_end(self):
        def body():
            insert("waits")
            pawl.ask("go", int).wait()
            insert("ends")

        connection.close()
        actors = [job(body) for _ in range(400)]
        started = [pawl.start(actor.plain) for actor in actors]
        until(lambda: len(names()) >= 400 and not column(f"SELECT pid {CONNECTIONS}"))
        for actor in actors:
            pawl.offer(actor, "go", 1)
        for invocation in started:
            invocation.result()
        until(lambda: not column(f"SELECT pid {CONNECTIONS}"))
        self.assertEqual(names().count("ends"), 400)

    def test_an_iterator_outlasts_steps(self):
        def body():
            entries = Entry.objects.order_by("n").iterator(chunk_size=1)
            return [
                db.transact(*owner(), entry.name, lambda _, entry=entry: insert(entry.name.upper()))
                for entry in entries
            ]

        observer.execute("INSERT INTO entries (name) VALUES ('a'), ('b'), ('c')")
        self.assertEqual(job(body).plain(), ["A", "B", "C"])

    def test_an_action_gets_a_new_connection_after_a_lost_one(self):
        conditions = iter([KILL, "true"] * 2)

        def entries():
            return Entry.objects.extra(where=[next(conditions)])

        insert("a")
        self.assertEqual(job(lambda: pawl.act(*owner(), "count", lambda _: entries().count())).plain(), 1)
        self.assertEqual(
            asyncio.run(job(lambda: pawl.act(*owner(), "count", lambda _: entries().acount())).awaited()), 1
        )
