# Django with contrib.postgres: migrations both ways, the test runner, and introspection.
as_superuser -c "alter role $PGUSER createdb"
cp -r "$here"/{settings.py,shop} .
export DJANGO_SETTINGS_MODULE=settings PYTHONPATH=$PWD
manage() { /usr/bin/python3 -m django "$@"; }

manage makemigrations shop
manage migrate
DJANGO_SUPERUSER_PASSWORD=secret manage createsuperuser --noinput --username ann --email ann@localhost
manage test --noinput
# Each process gets a copy of the test database.
manage test --noinput --parallel 2

shows 'class ShopBooking' manage inspectdb
manage dumpdata auth.user >users.json
manage flush --noinput
manage loaddata users.json
expect ann sql -c 'select username from auth_user'

sed -i 's/max_length=40/max_length=80, db_index=True/; s/stock = models.Integer/stock = models.BigInteger/' shop/models.py
manage makemigrations shop
manage migrate
expect bigint sql -c "select data_type from information_schema.columns where column_name = 'stock'"
manage migrate shop zero
expect '' sql -c "select to_regclass('shop_product')"
manage migrate
