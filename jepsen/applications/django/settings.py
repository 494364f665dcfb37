import os

SECRET_KEY = "only for this test"
USE_TZ = True
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ["PGDATABASE"]}}
INSTALLED_APPS = [
    "django.contrib." + name
    for name in ("auth", "contenttypes", "sessions", "sites", "flatpages", "redirects", "postgres")
] + ["shop"]
