"""The setting PAWL."""

from typing import Any
from urllib.parse import quote, urlencode

from django.conf import settings  # type: ignore[import-untyped]
from django.core.exceptions import ImproperlyConfigured  # type: ignore[import-untyped]
from django.db import connections  # type: ignore[import-untyped]
from django.utils.module_loading import import_string  # type: ignore[import-untyped]

_KEYS = ("SERVE", "OUTBOX", "ENGINE", "TOKEN", "RUNS", "VERSION")

# The OPTIONS of a database that the relay understands. The others are for Django or for psycopg.
_RELAY_OPTIONS = (
    *("host", "port", "user", "password", "service", "passfile", "options", "connect_timeout", "target_session_attrs"),
    *("sslmode", "sslrootcert", "sslcert", "sslkey", "sslpassword", "sslsni"),
    *("sslnegotiation", "channel_binding", "require_auth"),
)

# The OPTIONS that choose the server or protect the connection, and that the relay's client for PostgreSQL lacks.
_MISSING_OPTIONS = (
    *("hostaddr", "sslcrl", "sslcrldir", "requirepeer"),
    *("ssl_min_protocol_version", "ssl_max_protocol_version"),
)


def _setting() -> dict[str, Any]:
    setting: dict[str, Any] = getattr(settings, "PAWL", {})
    for key in setting:
        if key not in _KEYS:
            raise ImproperlyConfigured(f"the setting PAWL has the unknown key {key!r}: use {', '.join(_KEYS)}")
    return setting


def served() -> list[Any]:
    """Imports the actors and workflows that the setting names."""
    paths = _setting().get("SERVE")
    if not paths or isinstance(paths, str):
        raise ImproperlyConfigured(
            'list the actors and workflows in the settings: PAWL = {"SERVE": ["shop.actors.Cart"]}'
        )
    return [import_string(path) for path in paths]


def connect_options() -> dict[str, Any]:
    """Returns the arguments of `connect`."""
    options = {key.lower(): value for key, value in _setting().items() if key != "SERVE" and value is not None}
    if "engine" in options:
        options["engine"] = str(options["engine"])  # it may be a Path
    if "outbox" in options:
        options["outbox"] = _url_of(options["outbox"])
    return options


def _url_of(alias: str) -> str:
    if alias not in connections or connections[alias].vendor != "postgresql":
        raise ImproperlyConfigured('PAWL["OUTBOX"] must be the alias of a PostgreSQL in DATABASES, such as "default"')
    database = connections[alias].settings_dict
    if missing := [name for name in _MISSING_OPTIONS if name in database["OPTIONS"]]:
        raise ImproperlyConfigured(
            f"the relay of the outbox does not support the OPTIONS {', '.join(missing)}: "
            'leave out PAWL["OUTBOX"], and set PAWL_OUTBOX to a URL without them, such as that of a proxy'
        )
    query = {name: value for name, value in database["OPTIONS"].items() if name in _RELAY_OPTIONS}
    query |= {name.lower(): database[name] for name in ("HOST", "PORT", "USER", "PASSWORD") if database[name]}
    if role := database["OPTIONS"].get("assume_role"):
        query["role"] = role
    return f"postgres:///{quote(database['NAME'] or '', safe='')}?{urlencode(query, quote_via=quote)}"
