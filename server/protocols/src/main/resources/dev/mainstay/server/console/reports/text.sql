SELECT (SELECT datname FROM pg_database WHERE oid = $1::oid) AS datname, min(query) AS query
FROM ha.statement_texts
WHERE dbid = $1::oid AND queryid = $2::bigint
