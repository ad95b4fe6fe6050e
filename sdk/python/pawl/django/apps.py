"""Sets Pawl up when Django starts. It opens no connection, so `migrate` and `shell` host nothing."""

import subprocess

from django.apps import AppConfig  # type: ignore[import-untyped]
from django.db import connections, models, router, transaction  # type: ignore[import-untyped]

from .._app.app import connect
from .._running.context import around
from .._running.offloop import after_function
from .._running.waiting import before_blocking
from .._wire.transport import binary
from ._connections import manage_connections, prepare_to_block
from ._settings import connect_options


class PawlConfig(AppConfig):  # type: ignore[misc]
    name = "pawl.django"
    label = "pawl"

    def ready(self) -> None:
        models.signals.pre_migrate.connect(_create_tables, sender=self)
        if prepare_to_block in before_blocking:  # a test that overrides INSTALLED_APPS calls ready again
            return
        if options := connect_options():
            connect(**options)
        around(manage_connections)
        before_blocking.append(prepare_to_block)
        after_function.append(connections.close_all)


def _create_tables(using: str, **_: object) -> None:
    """Creates or upgrades Pawl's tables, with the statements of the installed engine."""
    if connections[using].vendor == "postgresql" and router.allow_migrate(using, PawlConfig.label):
        schema = subprocess.check_output([binary() or "pawl", "database", "schema"], text=True)
        with transaction.atomic(using), connections[using].cursor() as cursor:
            cursor.execute(schema)
