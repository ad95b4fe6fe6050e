"""Pawl's Django app. To use it, add "pawl.django" to INSTALLED_APPS.

The app reads the setting PAWL, creates Pawl's tables during `migrate`, and closes the database connections that methods
and workflows open. It adds the management commands `pawl_worker` and `pawl_check`.
"""

from .._app import app as _app
from ._settings import served as _served

__all__ = ["serve"]


def serve() -> None:
    """Hosts the actors and workflows of PAWL["SERVE"] in the background of this process.

    Call it at the end of wsgi.py if your web server should also be a worker. Otherwise run `manage.py pawl_worker`.
    """
    _app.serve(*_served())
