"""Tells a key that was never committed from a key whose row may have been deleted."""

from .._wire.errors import ActionFault
from .._wire.messages import Message
from .transaction import Transaction

_NOTES_PRUNED = "SELECT to_regclass('pawl_transactions_pruned') IS NOT NULL"
_PRUNED_SINCE = """SELECT EXISTS (SELECT FROM pawl_transactions_pruned
WHERE owner IN ('', :owner) AND until >= CAST(CAST(:since AS text) AS timestamptz))"""


async def check_not_pruned(missing: Transaction, undo: Message) -> None:
    """Raises an ActionFault unless the missing row means that the transaction of the undo has not committed."""
    driver, connection, pruned = missing.driver, missing.connection, undo.get("committed")
    if not pruned and (await driver.first_row(connection, _NOTES_PRUNED, {}))[0]:
        parameters = {"owner": undo.get("owner", ""), "since": undo.get("since", "-infinity")}
        pruned = (await driver.first_row(connection, _PRUNED_SINCE, parameters))[0]
    if pruned:
        raise ActionFault(
            f"the key {missing.key} is missing from pawl_transactions, and may have been pruned: "
            "insert it with the result of its transaction, or with NULL if that has not committed, and resume the undo"
        )
