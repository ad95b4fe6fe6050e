"""The command `manage.py pawl_check`."""

from argparse import ArgumentParser
from typing import Any

from django.core.management.base import BaseCommand, CommandError  # type: ignore[import-untyped]

from ...._app.check import check
from ..._settings import served


class Command(BaseCommand):  # type: ignore[misc]
    help = (
        'Checks that the code in PAWL["SERVE"] is compatible with the stored data and the open runs. It hosts nothing.'
    )

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("--ignore", action="append", default=[], help="an intended change, such as Order.note")

    def handle(self, *args: object, **options: Any) -> None:
        if findings := check(*served(), ignore=options["ignore"]):
            raise CommandError(
                "\n  ".join(["this build is not compatible with the recorded data or the open runs:", *findings])
            )
