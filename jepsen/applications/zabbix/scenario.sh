# Zabbix: its schema, images and templates load, and deleting a template cascades.
for part in schema images data; do
  zcat "/usr/share/zabbix-server-pgsql/$part.sql.gz" | sql
done
expect Admin sql -c 'select username from users where userid = 1'
linux="select hostid from hosts where host = 'Linux by Zabbix agent'"
template=$(sql -c "$linux")
expect t sql -c "select count(*) > 40 from items where hostid = $template"
# The key to the value maps is checked before the cascade has reached the linked hosts' items.
sql -c "update items set valuemapid = null where valuemapid in (select valuemapid from valuemap where hostid = $template)"
sql -c "delete from optemplate" -c "delete from hosts where hostid = $template"
expect 0 sql -c "select count(*) from items where hostid = $template"
