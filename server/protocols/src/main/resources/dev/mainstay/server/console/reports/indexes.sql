-- The 50 largest indexes, and the 50 largest that no member has scanned and no constraint needs.
SELECT indexrelid::regclass::text AS name, indrelid::regclass::text AS table, bytes, scans, is_unused
FROM (SELECT *, row_number() OVER (ORDER BY bytes DESC, indexrelid) AS place,
             row_number() OVER (PARTITION BY is_unused ORDER BY bytes DESC, indexrelid) AS place_in_kind
      FROM (SELECT indexrelid, indrelid, pg_relation_size(indexrelid) AS bytes, coalesce(scans, 0) AS scans,
                   scans IS NULL AND NOT (indisunique OR indisexclusion) AS is_unused
            FROM pg_index
            JOIN pg_class c ON c.oid = indexrelid
            LEFT JOIN (SELECT indexrelid, sum(idx_scan) AS scans FROM ha.index_scans GROUP BY 1) s USING (indexrelid)
            WHERE relkind = 'i' AND relpersistence <> 't' AND c.oid >= 16384) i) ranked
WHERE place <= 50 OR is_unused AND place_in_kind <= 50
ORDER BY place
