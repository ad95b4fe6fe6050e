"""The command `manage.py pawl_worker`."""

from django.core.management.base import BaseCommand  # type: ignore[import-untyped]

from ...._app.app import wait
from ... import serve


class Command(BaseCommand):  # type: ignore[misc]
    help = 'Hosts the actors and workflows of PAWL["SERVE"] until SIGTERM, Ctrl-C or pawl drain.'

    def handle(self, *args: object, **options: object) -> None:
        serve()
        self.stdout.write("The worker is ready.")
        self.stdout.flush()
        wait()
