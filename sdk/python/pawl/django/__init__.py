"""The application for Django: add "pawl.django" to INSTALLED_APPS.

It reads the setting PAWL, creates Pawl's tables in `migrate`, closes the connections of methods and workflows, and
has the commands `pawl_worker` and `pawl_check`.
"""

from .._app import app as _app
from ._settings import served as _served

__all__ = ["serve"]


def serve() -> None:
    """Hosts the actors and workflows of PAWL["SERVE"] in the background. A web server calls it at the end of wsgi.py."""
    _app.serve(*_served())
