"""An application whose variables for its imports hold placeholders until their first use."""

lazy import uuid
lazy from datetime import date, datetime
lazy from decimal import Decimal

import pawl
lazy from not_installed import report


class Till(pawl.Actor):
    day: "date | None" = None  # noqa: UP037 - Python evaluates a quoted type in another way

    def open(self, total: Decimal) -> Decimal:
        return total * 2


def order() -> None:
    if pawl.workflow_id() == "rare":
        report(uuid.uuid4(), datetime.now())
