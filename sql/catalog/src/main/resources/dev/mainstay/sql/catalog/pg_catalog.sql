CREATE VIEW pg_roles AS
SELECT r.rolname, r.rolsuper, r.rolinherit, r.rolcreaterole, r.rolcreatedb, r.rolcanlogin,
    r.rolreplication, r.rolconnlimit, '********'::text AS rolpassword, r.rolvaliduntil,
    r.rolbypassrls, s.setconfig AS rolconfig, r.oid
FROM pg_authid r LEFT JOIN pg_db_role_setting s ON s.setrole = r.oid AND s.setdatabase = 0;

CREATE VIEW pg_shadow AS
SELECT r.rolname AS usename, r.oid AS usesysid, r.rolcreatedb AS usecreatedb,
    r.rolsuper AS usesuper, r.rolreplication AS userepl, r.rolbypassrls AS usebypassrls,
    r.rolpassword AS passwd, r.rolvaliduntil AS valuntil, s.setconfig AS useconfig
FROM pg_authid r LEFT JOIN pg_db_role_setting s ON s.setrole = r.oid AND s.setdatabase = 0
WHERE r.rolcanlogin;

CREATE VIEW pg_user AS
SELECT u.usename, u.usesysid, u.usecreatedb, u.usesuper, u.userepl, u.usebypassrls,
    '********'::text AS passwd, u.valuntil, u.useconfig
FROM pg_shadow u;

CREATE VIEW pg_group AS
SELECT g.rolname AS groname, g.oid AS grosysid,
    ARRAY(SELECT m.member FROM pg_auth_members m WHERE m.roleid = g.oid) AS grolist
FROM pg_authid g WHERE NOT g.rolcanlogin;

CREATE VIEW pg_tables AS
SELECT n.nspname AS schemaname, c.relname AS tablename, pg_get_userbyid(c.relowner) AS tableowner,
    t.spcname AS tablespace, c.relhasindex AS hasindexes, c.relhasrules AS hasrules,
    c.relhastriggers AS hastriggers, c.relrowsecurity AS rowsecurity
FROM pg_class c
    LEFT JOIN pg_namespace n ON n.oid = c.relnamespace
    LEFT JOIN pg_tablespace t ON t.oid = c.reltablespace
WHERE c.relkind IN ('r', 'p');

CREATE VIEW pg_views AS
SELECT n.nspname AS schemaname, c.relname AS viewname, pg_get_userbyid(c.relowner) AS viewowner,
    pg_get_viewdef(c.oid) AS definition
FROM pg_class c LEFT JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind = 'v';

CREATE VIEW pg_matviews AS
SELECT n.nspname AS schemaname, c.relname AS matviewname,
    pg_get_userbyid(c.relowner) AS matviewowner, t.spcname AS tablespace,
    c.relhasindex AS hasindexes, c.relispopulated AS ispopulated,
    pg_get_viewdef(c.oid) AS definition
FROM pg_class c
    LEFT JOIN pg_namespace n ON n.oid = c.relnamespace
    LEFT JOIN pg_tablespace t ON t.oid = c.reltablespace
WHERE c.relkind = 'm';

CREATE VIEW pg_indexes AS
SELECT n.nspname AS schemaname, c.relname AS tablename, i.relname AS indexname,
    t.spcname AS tablespace, pg_get_indexdef(i.oid) AS indexdef
FROM pg_index x
    JOIN pg_class c ON c.oid = x.indrelid
    JOIN pg_class i ON i.oid = x.indexrelid
    LEFT JOIN pg_namespace n ON n.oid = c.relnamespace
    LEFT JOIN pg_tablespace t ON t.oid = i.reltablespace
WHERE c.relkind IN ('r', 'm', 'p') AND i.relkind IN ('i', 'I');

CREATE VIEW pg_sequences AS
SELECT n.nspname AS schemaname, c.relname AS sequencename,
    pg_get_userbyid(c.relowner) AS sequenceowner, s.seqtypid::regtype AS data_type,
    s.seqstart AS start_value, s.seqmin AS min_value, s.seqmax AS max_value,
    s.seqincrement AS increment_by, s.seqcycle AS cycle, s.seqcache AS cache_size,
    CASE WHEN has_sequence_privilege(c.oid, 'SELECT,USAGE')
        THEN pg_sequence_last_value(c.oid::regclass) END AS last_value
FROM pg_sequence s
    JOIN pg_class c ON c.oid = s.seqrelid
    LEFT JOIN pg_namespace n ON n.oid = c.relnamespace;

CREATE VIEW pg_stat_all_tables AS
SELECT c.oid AS relid, n.nspname AS schemaname, c.relname,
    pg_stat_get_numscans(c.oid) AS seq_scan, pg_stat_get_tuples_returned(c.oid) AS seq_tup_read,
    CASE WHEN c.relhasindex THEN (SELECT sum(pg_stat_get_numscans(x.indexrelid))::bigint
        FROM pg_index x WHERE x.indrelid = c.oid) END AS idx_scan,
    CASE WHEN c.relhasindex THEN (SELECT sum(pg_stat_get_tuples_fetched(x.indexrelid))::bigint
        FROM pg_index x WHERE x.indrelid = c.oid) END AS idx_tup_fetch,
    pg_stat_get_tuples_inserted(c.oid) AS n_tup_ins,
    pg_stat_get_tuples_updated(c.oid) AS n_tup_upd,
    pg_stat_get_tuples_deleted(c.oid) AS n_tup_del, 0::bigint AS n_tup_hot_upd,
    pg_stat_get_live_tuples(c.oid) AS n_live_tup, NULL::bigint AS n_dead_tup,
    pg_stat_get_mod_since_analyze(c.oid) AS n_mod_since_analyze,
    pg_stat_get_ins_since_vacuum(c.oid) AS n_ins_since_vacuum,
    pg_stat_get_last_vacuum_time(c.oid) AS last_vacuum, NULL::timestamptz AS last_autovacuum,
    pg_stat_get_last_analyze_time(c.oid) AS last_analyze, pg_stat_get_last_autoanalyze_time(c.oid) AS last_autoanalyze,
    pg_stat_get_vacuum_count(c.oid) AS vacuum_count, 0::bigint AS autovacuum_count,
    pg_stat_get_analyze_count(c.oid) AS analyze_count,
    pg_stat_get_autoanalyze_count(c.oid) AS autoanalyze_count
FROM pg_class c LEFT JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 't', 'm', 'p');

CREATE VIEW pg_stat_sys_tables AS
SELECT * FROM pg_stat_all_tables
WHERE schemaname IN ('pg_catalog', 'information_schema') OR schemaname ~ '^pg_toast';

CREATE VIEW pg_stat_user_tables AS
SELECT * FROM pg_stat_all_tables
WHERE schemaname NOT IN ('pg_catalog', 'information_schema') AND schemaname !~ '^pg_toast';

CREATE VIEW pg_stat_xact_all_tables AS
SELECT c.oid AS relid, n.nspname AS schemaname, c.relname,
    pg_stat_get_xact_numscans(c.oid) AS seq_scan,
    pg_stat_get_xact_tuples_returned(c.oid) AS seq_tup_read,
    (SELECT sum(pg_stat_get_xact_numscans(x.indexrelid))::bigint
        FROM pg_index x WHERE x.indrelid = c.oid) AS idx_scan,
    (SELECT sum(pg_stat_get_xact_tuples_fetched(x.indexrelid))::bigint
        FROM pg_index x WHERE x.indrelid = c.oid) AS idx_tup_fetch,
    pg_stat_get_xact_tuples_inserted(c.oid) AS n_tup_ins,
    pg_stat_get_xact_tuples_updated(c.oid) AS n_tup_upd,
    pg_stat_get_xact_tuples_deleted(c.oid) AS n_tup_del, 0::bigint AS n_tup_hot_upd
FROM pg_class c LEFT JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 't', 'm', 'p');

CREATE VIEW pg_stat_xact_sys_tables AS
SELECT * FROM pg_stat_xact_all_tables
WHERE schemaname IN ('pg_catalog', 'information_schema') OR schemaname ~ '^pg_toast';

CREATE VIEW pg_stat_xact_user_tables AS
SELECT * FROM pg_stat_xact_all_tables
WHERE schemaname NOT IN ('pg_catalog', 'information_schema') AND schemaname !~ '^pg_toast';

CREATE VIEW pg_stat_user_functions AS
SELECT p.oid AS funcid, n.nspname AS schemaname, p.proname AS funcname,
    pg_stat_get_function_calls(p.oid) AS calls,
    pg_stat_get_function_total_time(p.oid) AS total_time,
    pg_stat_get_function_self_time(p.oid) AS self_time
FROM pg_proc p LEFT JOIN pg_namespace n ON n.oid = p.pronamespace
WHERE p.prolang <> 12 AND pg_stat_get_function_calls(p.oid) IS NOT NULL;

CREATE VIEW pg_stat_xact_user_functions AS
SELECT p.oid AS funcid, n.nspname AS schemaname, p.proname AS funcname,
    pg_stat_get_xact_function_calls(p.oid) AS calls,
    pg_stat_get_xact_function_total_time(p.oid) AS total_time,
    pg_stat_get_xact_function_self_time(p.oid) AS self_time
FROM pg_proc p LEFT JOIN pg_namespace n ON n.oid = p.pronamespace
WHERE p.prolang <> 12 AND pg_stat_get_xact_function_calls(p.oid) IS NOT NULL;

CREATE VIEW pg_statio_all_tables AS
SELECT c.oid AS relid, n.nspname AS schemaname, c.relname,
    NULL::bigint AS heap_blks_read, NULL::bigint AS heap_blks_hit, NULL::bigint AS idx_blks_read,
    NULL::bigint AS idx_blks_hit, NULL::bigint AS toast_blks_read, NULL::bigint AS toast_blks_hit,
    NULL::bigint AS tidx_blks_read, NULL::bigint AS tidx_blks_hit
FROM pg_class c LEFT JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 't', 'm');

CREATE VIEW pg_statio_sys_tables AS
SELECT * FROM pg_statio_all_tables
WHERE schemaname IN ('pg_catalog', 'information_schema') OR schemaname ~ '^pg_toast';

CREATE VIEW pg_statio_user_tables AS
SELECT * FROM pg_statio_all_tables
WHERE schemaname NOT IN ('pg_catalog', 'information_schema') AND schemaname !~ '^pg_toast';

CREATE VIEW pg_stat_all_indexes AS
SELECT c.oid AS relid, i.oid AS indexrelid, n.nspname AS schemaname, c.relname,
    i.relname AS indexrelname, pg_stat_get_numscans(i.oid) AS idx_scan,
    pg_stat_get_tuples_returned(i.oid) AS idx_tup_read,
    pg_stat_get_tuples_fetched(i.oid) AS idx_tup_fetch
FROM pg_class c
    JOIN pg_index x ON c.oid = x.indrelid
    JOIN pg_class i ON i.oid = x.indexrelid
    LEFT JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 't', 'm');

CREATE VIEW pg_stat_sys_indexes AS
SELECT * FROM pg_stat_all_indexes
WHERE schemaname IN ('pg_catalog', 'information_schema') OR schemaname ~ '^pg_toast';

CREATE VIEW pg_stat_user_indexes AS
SELECT * FROM pg_stat_all_indexes
WHERE schemaname NOT IN ('pg_catalog', 'information_schema') AND schemaname !~ '^pg_toast';

CREATE VIEW pg_statio_all_indexes AS
SELECT relid, indexrelid, schemaname, relname, indexrelname, NULL::bigint AS idx_blks_read,
    NULL::bigint AS idx_blks_hit
FROM pg_stat_all_indexes;

CREATE VIEW pg_statio_sys_indexes AS
SELECT * FROM pg_statio_all_indexes
WHERE schemaname IN ('pg_catalog', 'information_schema') OR schemaname ~ '^pg_toast';

CREATE VIEW pg_statio_user_indexes AS
SELECT * FROM pg_statio_all_indexes
WHERE schemaname NOT IN ('pg_catalog', 'information_schema') AND schemaname !~ '^pg_toast';

CREATE VIEW pg_statio_all_sequences AS
SELECT c.oid AS relid, n.nspname AS schemaname, c.relname, NULL::bigint AS blks_read,
    NULL::bigint AS blks_hit
FROM pg_class c LEFT JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind = 'S';

CREATE VIEW pg_statio_user_sequences AS
SELECT * FROM pg_statio_all_sequences
WHERE schemaname NOT IN ('pg_catalog', 'information_schema') AND schemaname !~ '^pg_toast';

CREATE VIEW pg_statio_sys_sequences AS
SELECT * FROM pg_statio_all_sequences
WHERE schemaname IN ('pg_catalog', 'information_schema') OR schemaname ~ '^pg_toast';

CREATE VIEW pg_stat_gssapi AS
SELECT pid, false AS gss_authenticated, NULL::text AS principal, false AS encrypted
FROM pg_stat_ssl;

CREATE VIEW pg_publication_tables AS
SELECT p.pubname, n.nspname AS schemaname, c.relname AS tablename,
    (SELECT array_agg(a.attname ORDER BY a.attnum) FROM pg_attribute a
        WHERE a.attrelid = t.relid AND a.attnum > 0 AND NOT a.attisdropped
            AND (t.attrs IS NULL OR a.attnum = ANY (t.attrs))) AS attnames,
    pg_get_expr(t.qual, t.relid) AS rowfilter
FROM pg_publication p
    CROSS JOIN pg_get_publication_tables(p.pubname) t
    JOIN pg_class c ON c.oid = t.relid
    JOIN pg_namespace n ON n.oid = c.relnamespace;

CREATE VIEW pg_stats AS
SELECT n.nspname AS schemaname, c.relname AS tablename, a.attname, s.stainherit AS inherited,
    s.stanullfrac AS null_frac, s.stawidth AS avg_width, s.stadistinct AS n_distinct,
    s.stavalues1 AS most_common_vals, s.stanumbers1 AS most_common_freqs,
    s.stavalues2 AS histogram_bounds, s.stanumbers3[1] AS correlation,
    s.stavalues4 AS most_common_elems, s.stanumbers4 AS most_common_elem_freqs,
    s.stanumbers5 AS elem_count_histogram
FROM pg_statistic s
    JOIN pg_class c ON c.oid = s.starelid
    JOIN pg_attribute a ON a.attrelid = s.starelid AND a.attnum = s.staattnum
    LEFT JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE CASE c.relkind WHEN 'i' THEN pg_has_role(c.relowner, 'usage')
    ELSE has_column_privilege(c.oid, a.attnum, 'select') END
    AND NOT row_security_active(CASE c.relkind
        WHEN 'i' THEN (SELECT i.indrelid FROM pg_index i WHERE i.indexrelid = c.oid) ELSE c.oid END);

CREATE VIEW pg_policies AS
SELECT n.nspname AS schemaname, c.relname AS tablename, p.polname AS policyname,
    CASE WHEN p.polpermissive THEN 'PERMISSIVE' ELSE 'RESTRICTIVE' END AS permissive,
    CASE WHEN p.polroles = '{0}' THEN '{public}'::name[]
        ELSE ARRAY(SELECT r.rolname FROM pg_authid r WHERE r.oid = ANY (p.polroles) ORDER BY 1)
    END AS roles,
    CASE p.polcmd WHEN 'r' THEN 'SELECT' WHEN 'a' THEN 'INSERT' WHEN 'w' THEN 'UPDATE'
        WHEN 'd' THEN 'DELETE' WHEN '*' THEN 'ALL' END AS cmd,
    pg_get_expr(p.polqual, p.polrelid) AS qual,
    pg_get_expr(p.polwithcheck, p.polrelid) AS with_check
FROM pg_policy p
    JOIN pg_class c ON c.oid = p.polrelid
    LEFT JOIN pg_namespace n ON n.oid = c.relnamespace;

CREATE VIEW pg_catalog_18.pg_stat_checkpointer AS
SELECT checkpoints_timed, checkpoints_req, checkpoints_timed + checkpoints_req, 0::bigint,
    0::bigint, 0::bigint, checkpoint_write_time, checkpoint_sync_time, buffers_checkpoint,
    0::bigint, stats_reset
FROM pg_stat_bgwriter;

CREATE VIEW pg_catalog_18.pg_wait_events AS
VALUES ('IPC', 'SyncRep', 'Waiting until the members that synchronous_commit names have a commit'),
    ('IPC', 'LeaderSearch', 'Waiting for a leader that can be reached and serves'),
    ('IPC', 'LeaderReply', 'Waiting for the answer of the leader'),
    ('IPC', 'MemberReply', 'Waiting for the answer of another member'),
    ('IPC', 'ExecuteGather', 'Waiting for a range of a parallel scan'),
    ('IPC', 'ReadBarrier', 'Waiting until this node has every acknowledged write'),
    ('IPC', 'LogApply', 'Waiting until this node has applied a part of the log'),
    ('IPC', 'NodeStart', 'Waiting for the start of this node or of the cluster'),
    ('IPC', 'ClusterChange', 'Waiting for a switchover, a change of the members or the archiver'),
    ('IPC', 'ReplicationSlot', 'Waiting for a replication slot or its consumer'),
    ('IPC', 'ExternalReply', 'Waiting for the answer of the archive or a publisher'),
    ('Timeout', 'BulkPacing', 'Waiting so that the members keep up with a large transaction'),
    ('Client', 'ClientWrite', 'Waiting to write data to the client'),
    ('Lock', 'advisory', 'Waiting for an advisory lock'),
    ('Lock', 'relation', 'Waiting for a lock on a relation'),
    ('Lock', 'virtualxid', 'Waiting for another transaction to end'),
    ('Client', 'ClientRead', 'Waiting to read data from the client'),
    ('LWLock', 'WALWrite', 'Waiting until a majority has a commit on disk'),
    ('Timeout', 'PgSleep', 'Waiting due to a call to pg_sleep or a sibling function');
