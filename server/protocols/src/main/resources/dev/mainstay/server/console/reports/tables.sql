SELECT oid::regclass::text AS name, nullif(reltuples, -1) AS rows, table_bytes, index_bytes
FROM (SELECT oid, reltuples, pg_table_size(oid) AS table_bytes, pg_indexes_size(oid) AS index_bytes
      FROM pg_class
      WHERE relkind IN ('r', 'm') AND relpersistence <> 't' AND oid >= 16384) t
ORDER BY table_bytes + index_bytes DESC, oid
LIMIT 50
