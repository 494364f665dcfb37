# Tryton: activates and updates its modules for accounts, stock and sales, and makes a sale.
export TRYTOND_CONFIG=$PWD/trytond.conf TRYTONPASSFILE=$PWD/password DB_NAME=$PGDATABASE
printf '[database]\nuri = postgresql://\npath = %s\n' "$PWD" >trytond.conf
echo 'a long secret' >password
# With these extensions Tryton searches by similarity and without accents.
sql -c 'create extension pg_trgm' -c 'create extension unaccent'
trytond-admin -d "$PGDATABASE" --email ann@localhost -u sale --activate-dependencies
/usr/bin/python3 "$here/sale.py"
trytond-admin -d "$PGDATABASE" -u party
