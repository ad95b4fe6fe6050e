"""The settings of a Django project whose engine is that of production."""

SECRET_KEY = "none"
INSTALLED_APPS = ["pawl.django"]
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}}
PAWL = {"ENGINE": "production", "SERVE": ["billing.Till", "billing.invoice"]}
TEST_RUNNER = "pawl.django.testing.Runner"
