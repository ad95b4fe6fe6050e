"""Tells the engine of a test about each row of the outbox, so that it sends the row after the commit."""

from typing import Any
from urllib.parse import quote, urlencode

from .._running.drivers import native_connection
from .process import Process, engine_of_tests, link

RETURNING_RECEIPT = """
RETURNING concat_ws(' ', key, pg_current_xact_id(), tableoid, (SELECT oid FROM pg_database WHERE datname = current_database()),
extract(epoch FROM pg_postmaster_start_time())) AS receipt"""


def is_in_test() -> bool:
    return bool(Process.exploration or engine_of_tests())


def announce(result: Any) -> None:
    """Takes the cursor or the result of an insert with RETURNING_RECEIPT."""
    if hasattr(result, "pgresult"):  # the row factory of psycopg may fit only the application's rows
        receipt = result.pgresult.get_value(0, 0).decode()
    elif hasattr(result, "fetchone"):
        row = result.fetchone()
        receipt = row["receipt"] if isinstance(row, dict) else row[0]
    else:  # a fake
        return
    link().post({"op": "outbox_row", "text": receipt, "urls": [*_urls_of(result.connection), Process.outbox or ""]})


def _urls_of(connection: Any) -> list[str]:
    urls = []
    if info := getattr(native_connection(connection), "info", None):
        settings = {name: value for name in ("host", "port", "user", "password") if (value := getattr(info, name))}
        urls.append(f"postgres:///{quote(info.dbname, safe='')}?{urlencode(settings, quote_via=quote)}")
    if engine := getattr(connection, "engine", None):
        urls.append(engine.url.render_as_string(hide_password=False))
    return urls
