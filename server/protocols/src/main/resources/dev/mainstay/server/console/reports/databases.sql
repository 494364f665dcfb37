SELECT datname AS name, pg_get_userbyid(datdba) AS owner, datname = current_database() AS is_current,
       CASE WHEN has_database_privilege(oid, 'CONNECT') OR pg_has_role('pg_read_all_stats', 'USAGE')
            THEN pg_database_size(oid) END AS bytes
FROM pg_database
WHERE NOT datistemplate
ORDER BY bytes DESC NULLS LAST, name
LIMIT 100
