CREATE VIEW information_schema_catalog_name AS
SELECT current_database() AS catalog_name;

CREATE VIEW schemata AS
SELECT current_database() AS catalog_name, n.nspname AS schema_name, u.rolname AS schema_owner,
    NULL::name AS default_character_set_catalog, NULL::name AS default_character_set_schema,
    NULL::name AS default_character_set_name, NULL::varchar AS sql_path
FROM pg_namespace n JOIN pg_authid u ON u.oid = n.nspowner
WHERE pg_has_role(n.nspowner, 'USAGE') OR has_schema_privilege(n.oid, 'CREATE, USAGE');

CREATE VIEW tables AS
SELECT current_database() AS table_catalog, n.nspname AS table_schema, c.relname AS table_name,
    CASE
        WHEN n.oid = pg_my_temp_schema() THEN 'LOCAL TEMPORARY'
        WHEN c.relkind IN ('r', 'p') THEN 'BASE TABLE'
        WHEN c.relkind = 'v' THEN 'VIEW'
        WHEN c.relkind = 'f' THEN 'FOREIGN'
    END::varchar AS table_type,
    NULL::name AS self_referencing_column_name, NULL::varchar AS reference_generation,
    NULL::name AS user_defined_type_catalog, NULL::name AS user_defined_type_schema,
    NULL::name AS user_defined_type_name,
    CASE WHEN pg_relation_is_updatable(c.oid, false) & 8 = 8 THEN 'YES' ELSE 'NO' END::varchar(3)
        AS is_insertable_into,
    'NO'::varchar(3) AS is_typed, NULL::varchar AS commit_action
FROM pg_namespace n JOIN pg_class c ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 'v', 'f', 'p') AND NOT pg_is_other_temp_schema(n.oid)
    AND (pg_has_role(c.relowner, 'USAGE')
        OR has_table_privilege(c.oid, 'SELECT, INSERT, UPDATE, DELETE, TRUNCATE, REFERENCES, TRIGGER')
        OR has_any_column_privilege(c.oid, 'SELECT, INSERT, UPDATE, REFERENCES'));

CREATE VIEW views AS
SELECT current_database() AS table_catalog, n.nspname AS table_schema, c.relname AS table_name,
    CASE WHEN pg_has_role(c.relowner, 'USAGE') THEN pg_get_viewdef(c.oid) END::varchar
        AS view_definition,
    CASE
        WHEN 'check_option=cascaded' = ANY (c.reloptions) THEN 'CASCADED'
        WHEN 'check_option=local' = ANY (c.reloptions) THEN 'LOCAL'
        ELSE 'NONE'
    END::varchar AS check_option,
    CASE WHEN pg_relation_is_updatable(c.oid, false) & 20 = 20 THEN 'YES' ELSE 'NO' END::varchar(3)
        AS is_updatable,
    CASE WHEN pg_relation_is_updatable(c.oid, false) & 8 = 8 THEN 'YES' ELSE 'NO' END::varchar(3)
        AS is_insertable_into,
    CASE WHEN EXISTS (SELECT FROM pg_trigger t WHERE t.tgrelid = c.oid AND t.tgtype & 81 = 81)
        THEN 'YES' ELSE 'NO' END::varchar(3) AS is_trigger_updatable,
    CASE WHEN EXISTS (SELECT FROM pg_trigger t WHERE t.tgrelid = c.oid AND t.tgtype & 73 = 73)
        THEN 'YES' ELSE 'NO' END::varchar(3) AS is_trigger_deletable,
    CASE WHEN EXISTS (SELECT FROM pg_trigger t WHERE t.tgrelid = c.oid AND t.tgtype & 69 = 69)
        THEN 'YES' ELSE 'NO' END::varchar(3) AS is_trigger_insertable_into
FROM pg_namespace n JOIN pg_class c ON n.oid = c.relnamespace
WHERE c.relkind = 'v' AND NOT pg_is_other_temp_schema(n.oid)
    AND (pg_has_role(c.relowner, 'USAGE')
        OR has_table_privilege(c.oid, 'SELECT, INSERT, UPDATE, DELETE, TRUNCATE, REFERENCES, TRIGGER')
        OR has_any_column_privilege(c.oid, 'SELECT, INSERT, UPDATE, REFERENCES'));

CREATE VIEW columns AS
SELECT current_database() AS table_catalog, nc.nspname AS table_schema, c.relname AS table_name,
    a.attname AS column_name, a.attnum::integer AS ordinal_position,
    CASE WHEN a.attgenerated = '' THEN pg_get_expr(ad.adbin, ad.adrelid) END::varchar
        AS column_default,
    CASE WHEN a.attnotnull OR (t.typtype = 'd' AND t.typnotnull) THEN 'NO' ELSE 'YES'
        END::varchar(3) AS is_nullable,
    CASE
        WHEN b.typelem <> 0 AND b.typlen = -1 THEN 'ARRAY'
        WHEN nb.nspname = 'pg_catalog' THEN format_type(b.oid, NULL)
        ELSE 'USER-DEFINED'
    END::varchar AS data_type,
    information_schema._pg_char_max_length(b.oid, m.typmod) AS character_maximum_length,
    information_schema._pg_char_octet_length(b.oid, m.typmod) AS character_octet_length,
    information_schema._pg_numeric_precision(b.oid, m.typmod) AS numeric_precision,
    information_schema._pg_numeric_precision_radix(b.oid, m.typmod) AS numeric_precision_radix,
    information_schema._pg_numeric_scale(b.oid, m.typmod) AS numeric_scale,
    information_schema._pg_datetime_precision(b.oid, m.typmod) AS datetime_precision,
    information_schema._pg_interval_type(b.oid, m.typmod)::varchar AS interval_type,
    NULL::integer AS interval_precision,
    NULL::name AS character_set_catalog, NULL::name AS character_set_schema,
    NULL::name AS character_set_name,
    CASE WHEN nco.nspname IS NOT NULL THEN current_database() END AS collation_catalog,
    nco.nspname AS collation_schema, co.collname AS collation_name,
    CASE WHEN t.typtype = 'd' THEN current_database() END AS domain_catalog,
    CASE WHEN t.typtype = 'd' THEN nt.nspname END AS domain_schema,
    CASE WHEN t.typtype = 'd' THEN t.typname END AS domain_name,
    current_database() AS udt_catalog, nb.nspname AS udt_schema, b.typname AS udt_name,
    NULL::name AS scope_catalog, NULL::name AS scope_schema, NULL::name AS scope_name,
    NULL::integer AS maximum_cardinality, a.attnum::text::name AS dtd_identifier,
    'NO'::varchar(3) AS is_self_referencing,
    CASE WHEN a.attidentity IN ('a', 'd') THEN 'YES' ELSE 'NO' END::varchar(3) AS is_identity,
    CASE a.attidentity WHEN 'a' THEN 'ALWAYS' WHEN 'd' THEN 'BY DEFAULT' END::varchar
        AS identity_generation,
    seq.seqstart::text::varchar AS identity_start,
    seq.seqincrement::text::varchar AS identity_increment,
    seq.seqmax::text::varchar AS identity_maximum,
    seq.seqmin::text::varchar AS identity_minimum,
    CASE WHEN seq.seqcycle THEN 'YES' ELSE 'NO' END::varchar(3) AS identity_cycle,
    CASE WHEN a.attgenerated <> '' THEN 'ALWAYS' ELSE 'NEVER' END::varchar AS is_generated,
    CASE WHEN a.attgenerated <> '' THEN pg_get_expr(ad.adbin, ad.adrelid) END::varchar
        AS generation_expression,
    CASE WHEN pg_column_is_updatable(c.oid, a.attnum, false) THEN 'YES' ELSE 'NO' END::varchar(3)
        AS is_updatable
FROM pg_attribute a
    JOIN pg_class c ON a.attrelid = c.oid
    JOIN pg_namespace nc ON c.relnamespace = nc.oid
    LEFT JOIN pg_attrdef ad ON a.attrelid = ad.adrelid AND a.attnum = ad.adnum
    JOIN pg_type t ON a.atttypid = t.oid
    JOIN pg_namespace nt ON t.typnamespace = nt.oid
    JOIN pg_type b ON b.oid = CASE WHEN t.typtype = 'd' THEN t.typbasetype ELSE t.oid END
    JOIN pg_namespace nb ON b.typnamespace = nb.oid
    CROSS JOIN LATERAL
        (SELECT CASE WHEN t.typtype = 'd' THEN t.typtypmod ELSE a.atttypmod END AS typmod) m
    LEFT JOIN pg_collation co ON a.attcollation = co.oid AND co.collname <> 'default'
    LEFT JOIN pg_namespace nco ON co.collnamespace = nco.oid
    LEFT JOIN pg_sequence seq ON seq.seqrelid = CASE WHEN a.attidentity <> '' THEN
        (SELECT dep.objid FROM pg_depend dep WHERE dep.refclassid = 1259 AND dep.refobjid = c.oid
            AND dep.refobjsubid = a.attnum AND dep.deptype = 'i' AND dep.classid = 1259) END
WHERE a.attnum > 0 AND NOT a.attisdropped AND c.relkind IN ('r', 'v', 'f', 'p')
    AND NOT pg_is_other_temp_schema(nc.oid)
    AND (pg_has_role(c.relowner, 'USAGE')
        OR has_column_privilege(c.oid, a.attnum, 'SELECT, INSERT, UPDATE, REFERENCES'));

CREATE VIEW attributes AS
SELECT current_database() AS udt_catalog, nc.nspname AS udt_schema, c.relname AS udt_name,
    a.attname AS attribute_name, a.attnum::integer AS ordinal_position,
    pg_get_expr(ad.adbin, ad.adrelid)::varchar AS attribute_default,
    CASE WHEN a.attnotnull OR (t.typtype = 'd' AND t.typnotnull) THEN 'NO' ELSE 'YES'
        END::varchar(3) AS is_nullable,
    CASE
        WHEN b.typelem <> 0 AND b.typlen = -1 THEN 'ARRAY'
        WHEN nb.nspname = 'pg_catalog' THEN format_type(b.oid, NULL)
        ELSE 'USER-DEFINED'
    END::varchar AS data_type,
    information_schema._pg_char_max_length(b.oid, m.typmod) AS character_maximum_length,
    information_schema._pg_char_octet_length(b.oid, m.typmod) AS character_octet_length,
    NULL::name AS character_set_catalog, NULL::name AS character_set_schema,
    NULL::name AS character_set_name,
    CASE WHEN nco.nspname IS NOT NULL THEN current_database() END AS collation_catalog,
    nco.nspname AS collation_schema, co.collname AS collation_name,
    information_schema._pg_numeric_precision(b.oid, m.typmod) AS numeric_precision,
    information_schema._pg_numeric_precision_radix(b.oid, m.typmod) AS numeric_precision_radix,
    information_schema._pg_numeric_scale(b.oid, m.typmod) AS numeric_scale,
    information_schema._pg_datetime_precision(b.oid, m.typmod) AS datetime_precision,
    information_schema._pg_interval_type(b.oid, m.typmod)::varchar AS interval_type,
    NULL::integer AS interval_precision,
    current_database() AS attribute_udt_catalog, nb.nspname AS attribute_udt_schema,
    b.typname AS attribute_udt_name,
    NULL::name AS scope_catalog, NULL::name AS scope_schema, NULL::name AS scope_name,
    NULL::integer AS maximum_cardinality, a.attnum::text::name AS dtd_identifier,
    'NO'::varchar(3) AS is_derived_reference_attribute
FROM pg_attribute a
    JOIN pg_class c ON a.attrelid = c.oid
    JOIN pg_namespace nc ON c.relnamespace = nc.oid
    LEFT JOIN pg_attrdef ad ON a.attrelid = ad.adrelid AND a.attnum = ad.adnum
    JOIN pg_type t ON a.atttypid = t.oid
    JOIN pg_type b ON b.oid = CASE WHEN t.typtype = 'd' THEN t.typbasetype ELSE t.oid END
    JOIN pg_namespace nb ON b.typnamespace = nb.oid
    CROSS JOIN LATERAL
        (SELECT CASE WHEN t.typtype = 'd' THEN t.typtypmod ELSE a.atttypmod END AS typmod) m
    LEFT JOIN pg_collation co ON a.attcollation = co.oid AND co.collname <> 'default'
    LEFT JOIN pg_namespace nco ON co.collnamespace = nco.oid
WHERE a.attnum > 0 AND NOT a.attisdropped AND c.relkind = 'c'
    AND (pg_has_role(c.relowner, 'USAGE') OR has_type_privilege(c.reltype, 'USAGE'));

CREATE VIEW domains AS
SELECT current_database() AS domain_catalog, nt.nspname AS domain_schema, t.typname AS domain_name,
    CASE
        WHEN b.typelem <> 0 AND b.typlen = -1 THEN 'ARRAY'
        WHEN nb.nspname = 'pg_catalog' THEN format_type(b.oid, NULL)
        ELSE 'USER-DEFINED'
    END::varchar AS data_type,
    information_schema._pg_char_max_length(b.oid, t.typtypmod) AS character_maximum_length,
    information_schema._pg_char_octet_length(b.oid, t.typtypmod) AS character_octet_length,
    NULL::name AS character_set_catalog, NULL::name AS character_set_schema,
    NULL::name AS character_set_name,
    CASE WHEN nco.nspname IS NOT NULL THEN current_database() END AS collation_catalog,
    nco.nspname AS collation_schema, co.collname AS collation_name,
    information_schema._pg_numeric_precision(b.oid, t.typtypmod) AS numeric_precision,
    information_schema._pg_numeric_precision_radix(b.oid, t.typtypmod) AS numeric_precision_radix,
    information_schema._pg_numeric_scale(b.oid, t.typtypmod) AS numeric_scale,
    information_schema._pg_datetime_precision(b.oid, t.typtypmod) AS datetime_precision,
    information_schema._pg_interval_type(b.oid, t.typtypmod)::varchar AS interval_type,
    NULL::integer AS interval_precision, t.typdefault::varchar AS domain_default,
    current_database() AS udt_catalog, nb.nspname AS udt_schema, b.typname AS udt_name,
    NULL::name AS scope_catalog, NULL::name AS scope_schema, NULL::name AS scope_name,
    NULL::integer AS maximum_cardinality, '1'::name AS dtd_identifier
FROM pg_type t
    JOIN pg_namespace nt ON t.typnamespace = nt.oid
    JOIN pg_type b ON b.oid = t.typbasetype
    JOIN pg_namespace nb ON b.typnamespace = nb.oid
    LEFT JOIN pg_collation co ON t.typcollation = co.oid AND co.collname <> 'default'
    LEFT JOIN pg_namespace nco ON co.collnamespace = nco.oid
WHERE t.typtype = 'd'
    AND (pg_has_role(t.typowner, 'USAGE') OR has_type_privilege(t.oid, 'USAGE'));

CREATE VIEW domain_constraints AS
SELECT current_database() AS constraint_catalog, rs.nspname AS constraint_schema,
    con.conname AS constraint_name, current_database() AS domain_catalog,
    n.nspname AS domain_schema, t.typname AS domain_name,
    CASE WHEN con.condeferrable THEN 'YES' ELSE 'NO' END::varchar(3) AS is_deferrable,
    CASE WHEN con.condeferred THEN 'YES' ELSE 'NO' END::varchar(3) AS initially_deferred
FROM pg_constraint con
    JOIN pg_namespace rs ON rs.oid = con.connamespace
    JOIN pg_type t ON t.oid = con.contypid
    JOIN pg_namespace n ON n.oid = t.typnamespace
WHERE pg_has_role(t.typowner, 'USAGE') OR has_type_privilege(t.oid, 'USAGE');

CREATE VIEW table_constraints AS
SELECT current_database() AS constraint_catalog, nc.nspname AS constraint_schema,
    c.conname AS constraint_name, current_database() AS table_catalog,
    nr.nspname AS table_schema, r.relname AS table_name,
    CASE c.contype
        WHEN 'c' THEN 'CHECK' WHEN 'f' THEN 'FOREIGN KEY' WHEN 'p' THEN 'PRIMARY KEY'
        WHEN 'u' THEN 'UNIQUE' WHEN 'n' THEN 'CHECK'
    END::varchar AS constraint_type,
    CASE WHEN c.condeferrable THEN 'YES' ELSE 'NO' END::varchar(3) AS is_deferrable,
    CASE WHEN c.condeferred THEN 'YES' ELSE 'NO' END::varchar(3) AS initially_deferred,
    CASE WHEN NOT c.convalidated AND pg_get_constraintdef(c.oid) LIKE '% NOT ENFORCED' THEN 'NO'
        ELSE 'YES' END::varchar(3) AS enforced,
    CASE WHEN c.contype = 'u' THEN
        (SELECT CASE WHEN i.indnullsnotdistinct THEN 'NO' ELSE 'YES' END
         FROM pg_index i WHERE i.indexrelid = c.conindid)
    END::varchar(3) AS nulls_distinct
FROM pg_constraint c
    JOIN pg_namespace nc ON nc.oid = c.connamespace
    JOIN pg_class r ON r.oid = c.conrelid
    JOIN pg_namespace nr ON nr.oid = r.relnamespace
WHERE c.contype IN ('c', 'f', 'n', 'p', 'u') AND r.relkind IN ('r', 'p')
    AND NOT pg_is_other_temp_schema(nr.oid)
    AND (pg_has_role(r.relowner, 'USAGE')
        OR has_table_privilege(r.oid, 'INSERT, UPDATE, DELETE, TRUNCATE, REFERENCES, TRIGGER')
        OR has_any_column_privilege(r.oid, 'INSERT, UPDATE, REFERENCES'))
UNION ALL
SELECT current_database(), nr.nspname,
    (nr.oid::text || '_' || r.oid::text || '_' || a.attnum::text || '_not_null')::name,
    current_database(), nr.nspname, r.relname, 'CHECK'::varchar, 'NO'::varchar(3),
    'NO'::varchar(3), 'YES'::varchar(3), NULL::varchar(3)
FROM pg_attribute a
    JOIN pg_class r ON r.oid = a.attrelid
    JOIN pg_namespace nr ON nr.oid = r.relnamespace
WHERE a.attnotnull AND a.attnum > 0 AND NOT a.attisdropped AND r.relkind IN ('r', 'p')
    AND current_setting('ha.postgres_version') = '15'
    AND NOT pg_is_other_temp_schema(nr.oid)
    AND (pg_has_role(r.relowner, 'USAGE')
        OR has_table_privilege(r.oid, 'INSERT, UPDATE, DELETE, TRUNCATE, REFERENCES, TRIGGER')
        OR has_any_column_privilege(r.oid, 'INSERT, UPDATE, REFERENCES'));

CREATE VIEW check_constraints AS
SELECT current_database() AS constraint_catalog, rs.nspname AS constraint_schema,
    con.conname AS constraint_name,
    CASE WHEN con.contype = 'c' THEN substring(pg_get_constraintdef(con.oid), 7)
        ELSE coalesce((SELECT a.attname::text FROM pg_attribute a
            WHERE a.attrelid = con.conrelid AND a.attnum = con.conkey[1]), 'VALUE') || ' IS NOT NULL'
    END::varchar AS check_clause
FROM pg_constraint con
    JOIN pg_namespace rs ON rs.oid = con.connamespace
    LEFT JOIN pg_class c ON c.oid = con.conrelid
    LEFT JOIN pg_type t ON t.oid = con.contypid
WHERE con.contype IN ('c', 'n') AND pg_has_role(coalesce(c.relowner, t.typowner), 'USAGE')
UNION
SELECT current_database(), n.nspname,
    (n.oid::text || '_' || r.oid::text || '_' || a.attnum::text || '_not_null')::name,
    (a.attname::text || ' IS NOT NULL')::varchar
FROM pg_attribute a
    JOIN pg_class r ON r.oid = a.attrelid
    JOIN pg_namespace n ON n.oid = r.relnamespace
WHERE a.attnum > 0 AND NOT a.attisdropped AND a.attnotnull AND r.relkind IN ('r', 'p')
    AND current_setting('ha.postgres_version') = '15'
    AND pg_has_role(r.relowner, 'USAGE');

CREATE VIEW key_column_usage AS
SELECT current_database() AS constraint_catalog, nc.nspname AS constraint_schema,
    c.conname AS constraint_name, current_database() AS table_catalog,
    nr.nspname AS table_schema, r.relname AS table_name, a.attname AS column_name,
    k.n AS ordinal_position,
    CASE WHEN c.contype = 'f'
        THEN information_schema._pg_index_position(c.conindid, c.confkey[k.n])
    END AS position_in_unique_constraint
FROM pg_constraint c
    JOIN pg_namespace nc ON nc.oid = c.connamespace
    JOIN pg_class r ON r.oid = c.conrelid
    JOIN pg_namespace nr ON nr.oid = r.relnamespace
    CROSS JOIN LATERAL information_schema._pg_expandarray(c.conkey) k
    JOIN pg_attribute a ON a.attrelid = r.oid AND a.attnum = k.x
WHERE c.contype IN ('p', 'u', 'f') AND r.relkind IN ('r', 'p') AND NOT a.attisdropped
    AND NOT pg_is_other_temp_schema(nr.oid)
    AND (pg_has_role(r.relowner, 'USAGE')
        OR has_column_privilege(r.oid, a.attnum, 'SELECT, INSERT, UPDATE, REFERENCES'));

CREATE VIEW constraint_column_usage AS
SELECT DISTINCT current_database() AS table_catalog, nr.nspname AS table_schema,
    r.relname AS table_name, a.attname AS column_name, current_database() AS constraint_catalog,
    nc.nspname AS constraint_schema, c.conname AS constraint_name
FROM pg_constraint c
    JOIN pg_namespace nc ON nc.oid = c.connamespace
    JOIN pg_class r ON r.oid = CASE WHEN c.contype = 'f' THEN c.confrelid ELSE c.conrelid END
    JOIN pg_namespace nr ON nr.oid = r.relnamespace
    JOIN pg_attribute a ON a.attrelid = r.oid
        AND a.attnum = ANY (CASE WHEN c.contype = 'f' THEN c.confkey ELSE c.conkey END)
WHERE c.contype IN ('c', 'n', 'p', 'u', 'f') AND r.relkind IN ('r', 'p') AND NOT a.attisdropped
    AND pg_has_role(r.relowner, 'USAGE');

CREATE VIEW constraint_table_usage AS
SELECT current_database() AS table_catalog, nr.nspname AS table_schema, r.relname AS table_name,
    current_database() AS constraint_catalog, nc.nspname AS constraint_schema,
    c.conname AS constraint_name
FROM pg_constraint c
    JOIN pg_namespace nc ON nc.oid = c.connamespace
    JOIN pg_class r ON r.oid = CASE WHEN c.contype = 'f' THEN c.confrelid ELSE c.conrelid END
    JOIN pg_namespace nr ON nr.oid = r.relnamespace
WHERE c.contype IN ('p', 'u', 'f') AND r.relkind IN ('r', 'p') AND pg_has_role(r.relowner, 'USAGE');

CREATE VIEW referential_constraints AS
SELECT current_database() AS constraint_catalog, n.nspname AS constraint_schema,
    c.conname AS constraint_name,
    CASE WHEN k.conname IS NOT NULL THEN current_database() END AS unique_constraint_catalog,
    nk.nspname AS unique_constraint_schema, k.conname AS unique_constraint_name,
    CASE c.confmatchtype WHEN 'f' THEN 'FULL' WHEN 'p' THEN 'PARTIAL' WHEN 's' THEN 'NONE'
        END::varchar AS match_option,
    CASE c.confupdtype
        WHEN 'c' THEN 'CASCADE' WHEN 'n' THEN 'SET NULL' WHEN 'd' THEN 'SET DEFAULT'
        WHEN 'r' THEN 'RESTRICT' WHEN 'a' THEN 'NO ACTION'
    END::varchar AS update_rule,
    CASE c.confdeltype
        WHEN 'c' THEN 'CASCADE' WHEN 'n' THEN 'SET NULL' WHEN 'd' THEN 'SET DEFAULT'
        WHEN 'r' THEN 'RESTRICT' WHEN 'a' THEN 'NO ACTION'
    END::varchar AS delete_rule
FROM pg_constraint c
    JOIN pg_namespace n ON n.oid = c.connamespace
    JOIN pg_class r ON r.oid = c.conrelid
    LEFT JOIN pg_constraint k ON k.conindid = c.conindid AND k.contype IN ('p', 'u')
        AND k.conrelid = c.confrelid
    LEFT JOIN pg_namespace nk ON nk.oid = k.connamespace
WHERE c.contype = 'f'
    AND (pg_has_role(r.relowner, 'USAGE')
        OR has_table_privilege(r.oid, 'INSERT, UPDATE, DELETE, TRUNCATE, REFERENCES, TRIGGER')
        OR has_any_column_privilege(r.oid, 'INSERT, UPDATE, REFERENCES'));

CREATE VIEW sequences AS
SELECT current_database() AS sequence_catalog, n.nspname AS sequence_schema,
    c.relname AS sequence_name, format_type(s.seqtypid, NULL)::varchar AS data_type,
    information_schema._pg_numeric_precision(s.seqtypid, -1) AS numeric_precision,
    2 AS numeric_precision_radix, 0 AS numeric_scale, s.seqstart::text::varchar AS start_value,
    s.seqmin::text::varchar AS minimum_value, s.seqmax::text::varchar AS maximum_value,
    s.seqincrement::text::varchar AS increment,
    CASE WHEN s.seqcycle THEN 'YES' ELSE 'NO' END::varchar(3) AS cycle_option
FROM pg_sequence s
    JOIN pg_class c ON c.oid = s.seqrelid
    JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE NOT EXISTS (SELECT 1 FROM pg_depend d
        WHERE d.classid = 1259 AND d.objid = c.oid AND d.deptype = 'i')
    AND NOT pg_is_other_temp_schema(n.oid)
    AND (pg_has_role(c.relowner, 'USAGE')
        OR has_sequence_privilege(c.oid, 'SELECT, UPDATE, USAGE'));

CREATE VIEW table_privileges AS
SELECT o.rolname AS grantor, coalesce(e.rolname, 'PUBLIC'::name) AS grantee,
    current_database() AS table_catalog, n.nspname AS table_schema, c.relname AS table_name,
    p.privilege_type::varchar AS privilege_type,
    CASE WHEN pg_has_role(e.oid, c.relowner, 'USAGE') OR p.is_grantable THEN 'YES' ELSE 'NO'
        END::varchar(3) AS is_grantable,
    CASE WHEN p.privilege_type = 'SELECT' THEN 'YES' ELSE 'NO' END::varchar(3) AS with_hierarchy
FROM pg_class c
    JOIN pg_namespace n ON n.oid = c.relnamespace
    CROSS JOIN LATERAL aclexplode(coalesce(c.relacl, acldefault('r', c.relowner))) p
    JOIN pg_authid o ON o.oid = p.grantor
    LEFT JOIN pg_authid e ON e.oid = p.grantee
WHERE c.relkind IN ('r', 'v', 'f', 'p') AND (p.grantee = 0 OR e.oid IS NOT NULL)
    AND (pg_has_role(o.oid, 'USAGE') OR pg_has_role(e.oid, 'USAGE') OR p.grantee = 0);

CREATE VIEW role_table_grants AS
SELECT grantor, grantee, table_catalog, table_schema, table_name, privilege_type, is_grantable,
    with_hierarchy
FROM information_schema.table_privileges
WHERE grantor IN (SELECT role_name FROM information_schema.enabled_roles)
    OR grantee IN (SELECT role_name FROM information_schema.enabled_roles);

CREATE VIEW column_privileges AS
SELECT DISTINCT o.rolname AS grantor, coalesce(e.rolname, 'PUBLIC'::name) AS grantee,
    current_database() AS table_catalog, n.nspname AS table_schema, c.relname AS table_name,
    a.attname AS column_name, p.privilege_type::varchar AS privilege_type,
    CASE WHEN pg_has_role(e.oid, c.relowner, 'USAGE') OR p.is_grantable THEN 'YES' ELSE 'NO'
        END::varchar(3) AS is_grantable
FROM pg_class c
    JOIN pg_namespace n ON n.oid = c.relnamespace
    JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
    CROSS JOIN LATERAL
        (SELECT * FROM aclexplode(coalesce(c.relacl, acldefault('r', c.relowner)))
         UNION ALL SELECT * FROM aclexplode(a.attacl)) p
    JOIN pg_authid o ON o.oid = p.grantor
    LEFT JOIN pg_authid e ON e.oid = p.grantee
WHERE c.relkind IN ('r', 'v', 'f', 'p')
    AND p.privilege_type IN ('INSERT', 'SELECT', 'UPDATE', 'REFERENCES')
    AND (p.grantee = 0 OR e.oid IS NOT NULL)
    AND (pg_has_role(o.oid, 'USAGE') OR pg_has_role(e.oid, 'USAGE') OR p.grantee = 0);

CREATE VIEW role_column_grants AS
SELECT grantor, grantee, table_catalog, table_schema, table_name, column_name, privilege_type,
    is_grantable
FROM information_schema.column_privileges
WHERE grantor IN (SELECT role_name FROM information_schema.enabled_roles)
    OR grantee IN (SELECT role_name FROM information_schema.enabled_roles);

CREATE VIEW enabled_roles AS
SELECT a.rolname AS role_name FROM pg_authid a WHERE pg_has_role(a.oid, 'USAGE');

CREATE VIEW applicable_roles AS
SELECT m.rolname AS grantee, r.rolname AS role_name,
    CASE WHEN x.admin_option THEN 'YES' ELSE 'NO' END::varchar(3) AS is_grantable
FROM (SELECT member, roleid, admin_option FROM pg_auth_members
      UNION SELECT d.datdba, r.oid, false FROM pg_authid r, pg_database d
        WHERE d.datname = current_database() AND r.rolname = 'pg_database_owner') x
    JOIN pg_authid m ON m.oid = x.member
    JOIN pg_authid r ON r.oid = x.roleid
WHERE pg_has_role(m.oid, 'USAGE');

CREATE VIEW administrable_role_authorizations AS
SELECT grantee, role_name, is_grantable FROM information_schema.applicable_roles
WHERE is_grantable = 'YES';

CREATE VIEW routines AS
SELECT current_database() AS specific_catalog, n.nspname AS specific_schema,
    (p.proname::text || '_' || p.oid::text)::name AS specific_name,
    current_database() AS routine_catalog, n.nspname AS routine_schema, p.proname AS routine_name,
    CASE p.prokind WHEN 'f' THEN 'FUNCTION' WHEN 'p' THEN 'PROCEDURE' END::varchar AS routine_type,
    NULL::name AS module_catalog, NULL::name AS module_schema, NULL::name AS module_name,
    NULL::name AS udt_catalog, NULL::name AS udt_schema, NULL::name AS udt_name,
    CASE
        WHEN p.prokind = 'p' THEN NULL
        WHEN t.typelem <> 0 AND t.typlen = -1 THEN 'ARRAY'
        WHEN nt.nspname = 'pg_catalog' THEN format_type(t.oid, NULL)
        ELSE 'USER-DEFINED'
    END::varchar AS data_type,
    NULL::integer AS character_maximum_length, NULL::integer AS character_octet_length,
    NULL::name AS character_set_catalog, NULL::name AS character_set_schema,
    NULL::name AS character_set_name, NULL::name AS collation_catalog,
    NULL::name AS collation_schema, NULL::name AS collation_name,
    NULL::integer AS numeric_precision, NULL::integer AS numeric_precision_radix,
    NULL::integer AS numeric_scale, NULL::integer AS datetime_precision,
    NULL::varchar AS interval_type, NULL::integer AS interval_precision,
    CASE WHEN nt.nspname IS NOT NULL THEN current_database() END AS type_udt_catalog,
    nt.nspname AS type_udt_schema, t.typname AS type_udt_name,
    NULL::name AS scope_catalog, NULL::name AS scope_schema, NULL::name AS scope_name,
    NULL::integer AS maximum_cardinality,
    CASE WHEN p.prokind <> 'p' THEN '0' END::name AS dtd_identifier,
    CASE WHEN l.lanname = 'sql' THEN 'SQL' ELSE 'EXTERNAL' END::varchar AS routine_body,
    CASE WHEN pg_has_role(p.proowner, 'USAGE') THEN p.prosrc END::varchar AS routine_definition,
    CASE WHEN l.lanname = 'c' THEN p.prosrc END::varchar AS external_name,
    upper(l.lanname::text)::varchar AS external_language, 'GENERAL'::varchar AS parameter_style,
    CASE WHEN p.provolatile = 'i' THEN 'YES' ELSE 'NO' END::varchar(3) AS is_deterministic,
    'MODIFIES'::varchar AS sql_data_access,
    CASE WHEN p.prokind <> 'p' THEN CASE WHEN p.proisstrict THEN 'YES' ELSE 'NO' END
        END::varchar(3) AS is_null_call,
    NULL::varchar AS sql_path, 'YES'::varchar(3) AS schema_level_routine,
    0 AS max_dynamic_result_sets, NULL::varchar(3) AS is_user_defined_cast,
    NULL::varchar(3) AS is_implicitly_invocable,
    CASE WHEN p.prosecdef THEN 'DEFINER' ELSE 'INVOKER' END::varchar AS security_type,
    NULL::name AS to_sql_specific_catalog, NULL::name AS to_sql_specific_schema,
    NULL::name AS to_sql_specific_name, 'NO'::varchar(3) AS as_locator,
    NULL::timestamptz(2) AS created, NULL::timestamptz(2) AS last_altered,
    NULL::varchar(3) AS new_savepoint_level, 'NO'::varchar(3) AS is_udt_dependent,
    NULL::varchar AS result_cast_from_data_type, NULL::varchar(3) AS result_cast_as_locator,
    NULL::integer AS result_cast_char_max_length, NULL::integer AS result_cast_char_octet_length,
    NULL::name AS result_cast_char_set_catalog, NULL::name AS result_cast_char_set_schema,
    NULL::name AS result_cast_char_set_name, NULL::name AS result_cast_collation_catalog,
    NULL::name AS result_cast_collation_schema, NULL::name AS result_cast_collation_name,
    NULL::integer AS result_cast_numeric_precision,
    NULL::integer AS result_cast_numeric_precision_radix,
    NULL::integer AS result_cast_numeric_scale, NULL::integer AS result_cast_datetime_precision,
    NULL::varchar AS result_cast_interval_type, NULL::integer AS result_cast_interval_precision,
    NULL::name AS result_cast_type_udt_catalog, NULL::name AS result_cast_type_udt_schema,
    NULL::name AS result_cast_type_udt_name, NULL::name AS result_cast_scope_catalog,
    NULL::name AS result_cast_scope_schema, NULL::name AS result_cast_scope_name,
    NULL::integer AS result_cast_maximum_cardinality, NULL::name AS result_cast_dtd_identifier
FROM pg_proc p
    JOIN pg_namespace n ON n.oid = p.pronamespace
    JOIN pg_language l ON l.oid = p.prolang
    LEFT JOIN pg_type t ON t.oid = p.prorettype AND p.prokind <> 'p'
    LEFT JOIN pg_namespace nt ON nt.oid = t.typnamespace
WHERE pg_has_role(p.proowner, 'USAGE') OR has_function_privilege(p.oid, 'EXECUTE');

CREATE VIEW parameters AS
SELECT current_database() AS specific_catalog, n.nspname AS specific_schema,
    (p.proname::text || '_' || p.oid::text)::name AS specific_name, x.n AS ordinal_position,
    CASE coalesce(p.proargmodes[x.n], 'i')
        WHEN 'i' THEN 'IN' WHEN 'o' THEN 'OUT' WHEN 'b' THEN 'INOUT' WHEN 'v' THEN 'IN'
        WHEN 't' THEN 'OUT'
    END::varchar AS parameter_mode,
    'NO'::varchar(3) AS is_result, 'NO'::varchar(3) AS as_locator,
    nullif(p.proargnames[x.n], '')::name AS parameter_name,
    CASE
        WHEN t.typelem <> 0 AND t.typlen = -1 THEN 'ARRAY'
        WHEN nt.nspname = 'pg_catalog' THEN format_type(t.oid, NULL)
        ELSE 'USER-DEFINED'
    END::varchar AS data_type,
    NULL::integer AS character_maximum_length, NULL::integer AS character_octet_length,
    NULL::name AS character_set_catalog, NULL::name AS character_set_schema,
    NULL::name AS character_set_name, NULL::name AS collation_catalog,
    NULL::name AS collation_schema, NULL::name AS collation_name,
    NULL::integer AS numeric_precision, NULL::integer AS numeric_precision_radix,
    NULL::integer AS numeric_scale, NULL::integer AS datetime_precision,
    NULL::varchar AS interval_type, NULL::integer AS interval_precision,
    current_database() AS udt_catalog, nt.nspname AS udt_schema, t.typname AS udt_name,
    NULL::name AS scope_catalog, NULL::name AS scope_schema, NULL::name AS scope_name,
    NULL::integer AS maximum_cardinality, x.n::text::name AS dtd_identifier,
    CASE WHEN pg_has_role(p.proowner, 'USAGE')
        THEN pg_get_function_arg_default(p.oid, x.n) END::varchar AS parameter_default
FROM pg_proc p
    JOIN pg_namespace n ON n.oid = p.pronamespace
    CROSS JOIN LATERAL
        information_schema._pg_expandarray(coalesce(p.proallargtypes, p.proargtypes::oid[])) x
    JOIN pg_type t ON t.oid = x.x
    JOIN pg_namespace nt ON nt.oid = t.typnamespace
WHERE pg_has_role(p.proowner, 'USAGE') OR has_function_privilege(p.oid, 'EXECUTE');

CREATE VIEW routine_table_usage AS
SELECT DISTINCT current_database() AS specific_catalog, np.nspname AS specific_schema,
    (p.proname::text || '_' || p.oid::text)::name AS specific_name,
    current_database() AS routine_catalog, np.nspname AS routine_schema, p.proname AS routine_name,
    current_database() AS table_catalog, nt.nspname AS table_schema, t.relname AS table_name
FROM pg_proc p
    JOIN pg_namespace np ON np.oid = p.pronamespace
    JOIN pg_depend d ON d.objid = p.oid AND d.classid = 1255 AND d.refclassid = 1259
    JOIN pg_class t ON t.oid = d.refobjid
    JOIN pg_namespace nt ON nt.oid = t.relnamespace
WHERE t.relkind IN ('r', 'v', 'f', 'p') AND pg_has_role(t.relowner, 'USAGE');

CREATE VIEW routine_column_usage AS
SELECT DISTINCT current_database() AS specific_catalog, np.nspname AS specific_schema,
    (p.proname::text || '_' || p.oid::text)::name AS specific_name,
    current_database() AS routine_catalog, np.nspname AS routine_schema, p.proname AS routine_name,
    current_database() AS table_catalog, nt.nspname AS table_schema, t.relname AS table_name,
    a.attname AS column_name
FROM pg_proc p
    JOIN pg_namespace np ON np.oid = p.pronamespace
    JOIN pg_depend d ON d.objid = p.oid AND d.classid = 1255 AND d.refclassid = 1259
    JOIN pg_class t ON t.oid = d.refobjid
    JOIN pg_namespace nt ON nt.oid = t.relnamespace
    JOIN pg_attribute a ON a.attrelid = t.oid AND a.attnum = d.refobjsubid
WHERE t.relkind IN ('r', 'v', 'f', 'p') AND pg_has_role(t.relowner, 'USAGE');

CREATE VIEW routine_sequence_usage AS
SELECT DISTINCT current_database() AS specific_catalog, np.nspname AS specific_schema,
    (p.proname::text || '_' || p.oid::text)::name AS specific_name,
    current_database() AS routine_catalog, np.nspname AS routine_schema, p.proname AS routine_name,
    current_database() AS sequence_catalog, nt.nspname AS sequence_schema, t.relname AS sequence_name
FROM pg_proc p
    JOIN pg_namespace np ON np.oid = p.pronamespace
    JOIN pg_depend d ON d.objid = p.oid AND d.classid = 1255 AND d.refclassid = 1259
    JOIN pg_class t ON t.oid = d.refobjid
    JOIN pg_namespace nt ON nt.oid = t.relnamespace
WHERE t.relkind = 'S' AND pg_has_role(t.relowner, 'USAGE');

CREATE VIEW routine_routine_usage AS
SELECT DISTINCT current_database() AS specific_catalog, np.nspname AS specific_schema,
    (p.proname::text || '_' || p.oid::text)::name AS specific_name,
    current_database() AS routine_catalog, nf.nspname AS routine_schema,
    (f.proname::text || '_' || f.oid::text)::name AS routine_name
FROM pg_proc p
    JOIN pg_namespace np ON np.oid = p.pronamespace
    JOIN pg_depend d ON d.objid = p.oid AND d.classid = 1255 AND d.refclassid = 1255
    JOIN pg_proc f ON f.oid = d.refobjid
    JOIN pg_namespace nf ON nf.oid = f.pronamespace
WHERE p.prokind IN ('f', 'p') AND f.prokind IN ('f', 'p') AND pg_has_role(f.proowner, 'USAGE');

CREATE VIEW view_routine_usage AS
SELECT DISTINCT current_database() AS table_catalog, nt.nspname AS table_schema, t.relname AS table_name,
    current_database() AS specific_catalog, nf.nspname AS specific_schema,
    (f.proname::text || '_' || f.oid::text)::name AS specific_name
FROM pg_class t
    JOIN pg_namespace nt ON nt.oid = t.relnamespace
    JOIN pg_rewrite r ON r.ev_class = t.oid
    JOIN pg_depend d ON d.objid = r.oid AND d.classid = 2618 AND d.refclassid = 1255
    JOIN pg_proc f ON f.oid = d.refobjid
    JOIN pg_namespace nf ON nf.oid = f.pronamespace
WHERE t.relkind = 'v' AND pg_has_role(f.proowner, 'USAGE');

CREATE VIEW view_table_usage AS
SELECT DISTINCT current_database() AS view_catalog, nv.nspname AS view_schema,
    v.relname AS view_name, current_database() AS table_catalog, nt.nspname AS table_schema,
    t.relname AS table_name
FROM pg_class v
    JOIN pg_namespace nv ON nv.oid = v.relnamespace
    JOIN pg_rewrite r ON r.ev_class = v.oid
    JOIN pg_depend d ON d.objid = r.oid AND d.classid = 2618 AND d.refclassid = 1259
        AND d.deptype = 'n'
    JOIN pg_class t ON t.oid = d.refobjid AND t.oid <> v.oid
    JOIN pg_namespace nt ON nt.oid = t.relnamespace
WHERE v.relkind = 'v' AND t.relkind IN ('r', 'v', 'f', 'p') AND pg_has_role(t.relowner, 'USAGE');

CREATE VIEW view_column_usage AS
SELECT DISTINCT current_database() AS view_catalog, nv.nspname AS view_schema,
    v.relname AS view_name, current_database() AS table_catalog, nt.nspname AS table_schema,
    t.relname AS table_name, a.attname AS column_name
FROM pg_class v
    JOIN pg_namespace nv ON nv.oid = v.relnamespace
    JOIN pg_rewrite r ON r.ev_class = v.oid
    JOIN pg_depend d ON d.objid = r.oid AND d.classid = 2618 AND d.refclassid = 1259
        AND d.deptype = 'n'
    JOIN pg_class t ON t.oid = d.refobjid AND t.oid <> v.oid
    JOIN pg_namespace nt ON nt.oid = t.relnamespace
    JOIN pg_attribute a ON a.attrelid = t.oid AND a.attnum = d.refobjsubid
WHERE v.relkind = 'v' AND t.relkind IN ('r', 'v', 'f', 'p') AND pg_has_role(t.relowner, 'USAGE');

CREATE VIEW column_udt_usage AS
SELECT current_database() AS udt_catalog, nb.nspname AS udt_schema, b.typname AS udt_name,
    current_database() AS table_catalog, nc.nspname AS table_schema, c.relname AS table_name,
    a.attname AS column_name
FROM pg_attribute a
    JOIN pg_class c ON c.oid = a.attrelid
    JOIN pg_namespace nc ON nc.oid = c.relnamespace
    JOIN pg_type t ON t.oid = a.atttypid
    JOIN pg_type b ON b.oid = CASE WHEN t.typtype = 'd' THEN t.typbasetype ELSE t.oid END
    JOIN pg_namespace nb ON nb.oid = b.typnamespace
WHERE a.attnum > 0 AND NOT a.attisdropped AND c.relkind IN ('r', 'v', 'f', 'p')
    AND pg_has_role(b.typowner, 'USAGE');

CREATE VIEW column_domain_usage AS
SELECT current_database() AS domain_catalog, nt.nspname AS domain_schema, t.typname AS domain_name,
    current_database() AS table_catalog, nc.nspname AS table_schema, c.relname AS table_name,
    a.attname AS column_name
FROM pg_attribute a
    JOIN pg_class c ON c.oid = a.attrelid
    JOIN pg_namespace nc ON nc.oid = c.relnamespace
    JOIN pg_type t ON t.oid = a.atttypid AND t.typtype = 'd'
    JOIN pg_namespace nt ON nt.oid = t.typnamespace
WHERE a.attnum > 0 AND NOT a.attisdropped AND c.relkind IN ('r', 'v', 'f', 'p')
    AND pg_has_role(t.typowner, 'USAGE');

CREATE VIEW character_sets AS
SELECT NULL::name AS character_set_catalog, NULL::name AS character_set_schema,
    'UTF8'::name AS character_set_name, 'UCS'::name AS character_repertoire,
    'UTF8'::name AS form_of_use, current_database() AS default_collate_catalog,
    NULL::name AS default_collate_schema, NULL::name AS default_collate_name;

CREATE VIEW collations AS
SELECT current_database() AS collation_catalog, n.nspname AS collation_schema,
    c.collname AS collation_name, 'NO PAD'::varchar AS pad_attribute
FROM pg_collation c JOIN pg_namespace n ON n.oid = c.collnamespace
WHERE c.collencoding IN (-1, 6);

CREATE VIEW udt_privileges AS
SELECT o.rolname AS grantor, coalesce(e.rolname, 'PUBLIC'::name) AS grantee,
    current_database() AS udt_catalog, n.nspname AS udt_schema, t.typname AS udt_name,
    'TYPE USAGE'::varchar AS privilege_type,
    CASE WHEN pg_has_role(e.oid, t.typowner, 'USAGE') OR p.is_grantable THEN 'YES' ELSE 'NO'
        END::varchar(3) AS is_grantable
FROM pg_type t
    JOIN pg_namespace n ON n.oid = t.typnamespace
    CROSS JOIN LATERAL aclexplode(coalesce(t.typacl, acldefault('T', t.typowner))) p
    JOIN pg_authid o ON o.oid = p.grantor
    LEFT JOIN pg_authid e ON e.oid = p.grantee
WHERE t.typtype = 'c' AND (p.grantee = 0 OR e.oid IS NOT NULL)
    AND (pg_has_role(o.oid, 'USAGE') OR pg_has_role(e.oid, 'USAGE') OR p.grantee = 0);

CREATE VIEW role_udt_grants AS
SELECT * FROM information_schema.udt_privileges
WHERE grantor IN (SELECT role_name FROM information_schema.enabled_roles)
    OR grantee IN (SELECT role_name FROM information_schema.enabled_roles);

CREATE VIEW routine_privileges AS
SELECT o.rolname AS grantor, coalesce(e.rolname, 'PUBLIC'::name) AS grantee,
    current_database() AS specific_catalog, n.nspname AS specific_schema,
    (p.proname::text || '_' || p.oid::text)::name AS specific_name,
    current_database() AS routine_catalog, n.nspname AS routine_schema, p.proname AS routine_name,
    g.privilege_type::varchar AS privilege_type,
    CASE WHEN pg_has_role(e.oid, p.proowner, 'USAGE') OR g.is_grantable THEN 'YES' ELSE 'NO'
        END::varchar(3) AS is_grantable
FROM pg_proc p
    JOIN pg_namespace n ON n.oid = p.pronamespace
    CROSS JOIN LATERAL aclexplode(coalesce(p.proacl, acldefault('f', p.proowner))) g
    JOIN pg_authid o ON o.oid = g.grantor
    LEFT JOIN pg_authid e ON e.oid = g.grantee
WHERE g.grantee = 0 OR pg_has_role(o.oid, 'USAGE') OR pg_has_role(e.oid, 'USAGE');

CREATE VIEW role_routine_grants AS
SELECT * FROM information_schema.routine_privileges
WHERE grantor IN (SELECT role_name FROM information_schema.enabled_roles)
    OR grantee IN (SELECT role_name FROM information_schema.enabled_roles);

CREATE VIEW usage_privileges AS
SELECT o.rolname AS grantor, 'PUBLIC'::name AS grantee, current_database() AS object_catalog,
    n.nspname AS object_schema, c.collname AS object_name, 'COLLATION'::varchar AS object_type,
    'USAGE'::varchar AS privilege_type, 'NO'::varchar(3) AS is_grantable
FROM pg_collation c
    JOIN pg_namespace n ON n.oid = c.collnamespace
    JOIN pg_authid o ON o.oid = c.collowner
WHERE c.collencoding IN (-1, 6)
UNION ALL
SELECT o.rolname, coalesce(e.rolname, 'PUBLIC'::name), current_database(), n.nspname, x.name,
    x.kind::varchar, 'USAGE'::varchar,
    CASE WHEN pg_has_role(e.oid, x.owner, 'USAGE') OR g.is_grantable THEN 'YES' ELSE 'NO'
        END::varchar(3) AS is_grantable
FROM (SELECT typnamespace, typname, 'DOMAIN', typowner, coalesce(typacl, acldefault('T', typowner))
        FROM pg_type WHERE typtype = 'd'
        UNION ALL
        SELECT relnamespace, relname, 'SEQUENCE', relowner,
            coalesce(relacl, acldefault('r', relowner))
        FROM pg_class WHERE relkind = 'S') x(namespace, name, kind, owner, acl)
    JOIN pg_namespace n ON n.oid = x.namespace
    CROSS JOIN LATERAL aclexplode(x.acl) g
    JOIN pg_authid o ON o.oid = g.grantor
    LEFT JOIN pg_authid e ON e.oid = g.grantee
WHERE g.privilege_type = 'USAGE'
    AND (g.grantee = 0 OR pg_has_role(o.oid, 'USAGE') OR pg_has_role(e.oid, 'USAGE'));

CREATE VIEW role_usage_grants AS
SELECT * FROM information_schema.usage_privileges
WHERE grantor IN (SELECT role_name FROM information_schema.enabled_roles)
    OR grantee IN (SELECT role_name FROM information_schema.enabled_roles);

CREATE VIEW collation_character_set_applicability AS
SELECT collation_catalog, collation_schema, collation_name, NULL::name AS character_set_catalog,
    NULL::name AS character_set_schema, 'UTF8'::name AS character_set_name
FROM information_schema.collations;

CREATE VIEW check_constraint_routine_usage AS
SELECT DISTINCT current_database() AS constraint_catalog, nc.nspname AS constraint_schema,
    c.conname AS constraint_name, current_database() AS specific_catalog,
    np.nspname AS specific_schema, (p.proname::text || '_' || p.oid::text)::name AS specific_name
FROM pg_constraint c
    JOIN pg_namespace nc ON nc.oid = c.connamespace
    JOIN pg_depend d ON d.objid = c.oid AND d.classid = 2606 AND d.refclassid = 1255
    JOIN pg_proc p ON p.oid = d.refobjid
    JOIN pg_namespace np ON np.oid = p.pronamespace
WHERE c.contype = 'c' AND pg_has_role(p.proowner, 'USAGE');

CREATE VIEW column_column_usage AS
SELECT DISTINCT current_database() AS table_catalog, n.nspname AS table_schema,
    c.relname AS table_name, used.attname AS column_name, made.attname AS dependent_column
FROM pg_class c
    JOIN pg_namespace n ON n.oid = c.relnamespace
    JOIN pg_attribute made ON made.attrelid = c.oid AND made.attgenerated <> ''
    JOIN pg_attrdef ad ON ad.adrelid = c.oid AND ad.adnum = made.attnum
    JOIN pg_depend d ON d.objid = ad.oid AND d.classid = 2604 AND d.refclassid = 1259
        AND d.refobjid = c.oid AND d.refobjsubid <> made.attnum
    JOIN pg_attribute used ON used.attrelid = c.oid AND used.attnum = d.refobjsubid
WHERE pg_has_role(c.relowner, 'USAGE');

CREATE VIEW domain_udt_usage AS
SELECT current_database() AS udt_catalog, nb.nspname AS udt_schema, b.typname AS udt_name,
    current_database() AS domain_catalog, nt.nspname AS domain_schema, t.typname AS domain_name
FROM pg_type t
    JOIN pg_namespace nt ON nt.oid = t.typnamespace
    JOIN pg_type b ON b.oid = t.typbasetype
    JOIN pg_namespace nb ON nb.oid = b.typnamespace
WHERE t.typtype = 'd' AND pg_has_role(b.typowner, 'USAGE');

CREATE VIEW user_defined_types AS
SELECT current_database() AS user_defined_type_catalog, n.nspname AS user_defined_type_schema,
    t.typname AS user_defined_type_name, 'STRUCTURED'::varchar AS user_defined_type_category,
    'YES'::varchar(3) AS is_instantiable, NULL::varchar(3) AS is_final,
    NULL::varchar AS ordering_form, NULL::varchar AS ordering_category,
    NULL::name AS ordering_routine_catalog, NULL::name AS ordering_routine_schema,
    NULL::name AS ordering_routine_name, NULL::varchar AS reference_type,
    NULL::varchar AS data_type, NULL::integer AS character_maximum_length,
    NULL::integer AS character_octet_length, NULL::name AS character_set_catalog,
    NULL::name AS character_set_schema, NULL::name AS character_set_name,
    NULL::name AS collation_catalog, NULL::name AS collation_schema, NULL::name AS collation_name,
    NULL::integer AS numeric_precision, NULL::integer AS numeric_precision_radix,
    NULL::integer AS numeric_scale, NULL::integer AS datetime_precision,
    NULL::varchar AS interval_type, NULL::integer AS interval_precision,
    NULL::name AS source_dtd_identifier, NULL::name AS ref_dtd_identifier
FROM pg_class c
    JOIN pg_type t ON t.oid = c.reltype
    JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind = 'c' AND (pg_has_role(t.typowner, 'USAGE') OR has_type_privilege(t.oid, 'USAGE'));

CREATE VIEW data_type_privileges AS
SELECT udt_catalog AS object_catalog, udt_schema AS object_schema, udt_name AS object_name,
    'USER-DEFINED TYPE'::varchar AS object_type, dtd_identifier
FROM information_schema.attributes
UNION ALL
SELECT table_catalog, table_schema, table_name, 'TABLE'::varchar, dtd_identifier
FROM information_schema.columns
UNION ALL
SELECT domain_catalog, domain_schema, domain_name, 'DOMAIN'::varchar, dtd_identifier
FROM information_schema.domains
UNION ALL
SELECT specific_catalog, specific_schema, specific_name, 'ROUTINE'::varchar, dtd_identifier
FROM information_schema.parameters
UNION ALL
SELECT specific_catalog, specific_schema, specific_name, 'ROUTINE'::varchar, dtd_identifier
FROM information_schema.routines;

CREATE VIEW element_types AS
SELECT current_database() AS object_catalog, n.nspname AS object_schema, x.name AS object_name,
    x.kind::varchar AS object_type, x.place::text::name AS collection_type_identifier,
    CASE WHEN ne.nspname = 'pg_catalog' THEN format_type(e.oid, NULL) ELSE 'USER-DEFINED'
        END::varchar AS data_type,
    NULL::integer AS character_maximum_length, NULL::integer AS character_octet_length,
    NULL::name AS character_set_catalog, NULL::name AS character_set_schema,
    NULL::name AS character_set_name,
    CASE WHEN nco.nspname IS NOT NULL THEN current_database() END AS collation_catalog,
    nco.nspname AS collation_schema, co.collname AS collation_name,
    NULL::integer AS numeric_precision, NULL::integer AS numeric_precision_radix,
    NULL::integer AS numeric_scale, NULL::integer AS datetime_precision,
    NULL::varchar AS interval_type, NULL::integer AS interval_precision,
    NULL::varchar AS domain_default,
    current_database() AS udt_catalog, ne.nspname AS udt_schema, e.typname AS udt_name,
    NULL::name AS scope_catalog, NULL::name AS scope_schema, NULL::name AS scope_name,
    NULL::integer AS maximum_cardinality,
    ('a' || x.place::text)::name AS dtd_identifier
FROM (SELECT c.relnamespace, c.relname,
            CASE c.relkind WHEN 'c' THEN 'USER-DEFINED TYPE' ELSE 'TABLE' END,
            a.attnum::integer, a.atttypid, a.attcollation
        FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid
        WHERE a.attnum > 0 AND NOT a.attisdropped AND c.relkind IN ('r', 'v', 'f', 'c', 'p')
            AND NOT pg_is_other_temp_schema(c.relnamespace)
            AND (pg_has_role(c.relowner, 'USAGE') OR CASE c.relkind
                WHEN 'c' THEN has_type_privilege(c.reltype, 'USAGE')
                ELSE has_column_privilege(c.oid, a.attnum, 'SELECT, INSERT, UPDATE, REFERENCES') END)
        UNION ALL
        SELECT typnamespace, typname, 'DOMAIN', 1, typbasetype, typcollation
        FROM pg_type
        WHERE typtype = 'd' AND (pg_has_role(typowner, 'USAGE') OR has_type_privilege(oid, 'USAGE'))
        UNION ALL
        SELECT p.pronamespace, (p.proname::text || '_' || p.oid::text)::name, 'ROUTINE', (u.n - 1)::integer,
            u.x, 0::oid
        FROM pg_proc p CROSS JOIN LATERAL
            unnest(p.prorettype || coalesce(p.proallargtypes, p.proargtypes::oid[]))
            WITH ORDINALITY u(x, n)
        WHERE pg_has_role(p.proowner, 'USAGE') OR has_function_privilege(p.oid, 'EXECUTE')
    ) x(namespace, name, kind, place, type, collated)
    JOIN pg_namespace n ON n.oid = x.namespace
    JOIN pg_type t ON t.oid = x.type AND t.typlen = -1
    JOIN pg_type e ON e.oid = t.typelem
    JOIN pg_namespace ne ON ne.oid = e.typnamespace
    LEFT JOIN pg_collation co ON co.oid = x.collated AND co.oid <> 100
    LEFT JOIN pg_namespace nco ON nco.oid = co.collnamespace;

CREATE VIEW triggers AS
SELECT current_database() AS trigger_catalog, n.nspname AS trigger_schema,
    t.tgname AS trigger_name, e.name::varchar AS event_manipulation,
    current_database() AS event_object_catalog, n.nspname AS event_object_schema,
    c.relname AS event_object_table,
    rank() OVER (PARTITION BY c.oid, e.bit, t.tgtype & 1, t.tgtype & 66 ORDER BY t.tgname)::integer
        AS action_order,
    CASE WHEN pg_has_role(c.relowner, 'USAGE')
        THEN (regexp_match(d.text, ' WHEN \((.+)\) EXECUTE FUNCTION'))[1] END::varchar
        AS action_condition,
    substring(d.text FROM 'EXECUTE FUNCTION .*$')::varchar AS action_statement,
    CASE t.tgtype & 1 WHEN 1 THEN 'ROW' ELSE 'STATEMENT' END::varchar AS action_orientation,
    CASE t.tgtype & 66 WHEN 2 THEN 'BEFORE' WHEN 64 THEN 'INSTEAD OF' ELSE 'AFTER' END::varchar
        AS action_timing,
    t.tgoldtable AS action_reference_old_table, t.tgnewtable AS action_reference_new_table,
    NULL::name AS action_reference_old_row, NULL::name AS action_reference_new_row,
    NULL::timestamptz(2) AS created
FROM pg_trigger t
    JOIN pg_class c ON c.oid = t.tgrelid
    JOIN pg_namespace n ON n.oid = c.relnamespace
    JOIN (VALUES (4, 'INSERT'), (8, 'DELETE'), (16, 'UPDATE')) e(bit, name)
        ON t.tgtype & e.bit <> 0
    CROSS JOIN LATERAL (SELECT pg_get_triggerdef(t.oid) AS text) d
WHERE NOT t.tgisinternal AND NOT pg_is_other_temp_schema(n.oid)
    AND (pg_has_role(c.relowner, 'USAGE')
        OR has_table_privilege(c.oid, 'INSERT, UPDATE, DELETE, TRUNCATE, REFERENCES, TRIGGER')
        OR has_any_column_privilege(c.oid, 'INSERT, UPDATE, REFERENCES'));

CREATE VIEW triggered_update_columns AS
SELECT current_database() AS trigger_catalog, n.nspname AS trigger_schema,
    t.tgname AS trigger_name, current_database() AS event_object_catalog,
    n.nspname AS event_object_schema, c.relname AS event_object_table,
    a.attname AS event_object_column
FROM pg_trigger t
    JOIN pg_class c ON c.oid = t.tgrelid
    JOIN pg_namespace n ON n.oid = c.relnamespace
    JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = ANY (t.tgattr)
WHERE NOT t.tgisinternal AND NOT pg_is_other_temp_schema(n.oid)
    AND (pg_has_role(c.relowner, 'USAGE')
        OR has_column_privilege(c.oid, a.attnum, 'INSERT, UPDATE, REFERENCES'));
