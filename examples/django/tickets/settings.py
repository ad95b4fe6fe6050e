import os
import secrets

SECRET_KEY = os.environ.get("SECRET_KEY") or secrets.token_hex()
ALLOWED_HOSTS = ["localhost", "127.0.0.1"]
MIDDLEWARE = ["django.middleware.common.CommonMiddleware", "tickets.views.Conflicts"]
ROOT_URLCONF = "tickets.views"
WSGI_APPLICATION = "tickets.wsgi.application"
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ.get("PGDATABASE", "tickets")}}
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
TEST_RUNNER = "pawl.django.testing.Runner"
# snippet: django-settings
INSTALLED_APPS = ["pawl.django", "tickets"]
PAWL = {"SERVE": ["tickets.actors.Show", "tickets.actors.checkout"], "OUTBOX": "default"}
# end of snippet
