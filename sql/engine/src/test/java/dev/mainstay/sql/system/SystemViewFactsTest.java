package dev.mainstay.sql.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The system views show facts or NULL, and only to those whom PostgreSQL shows them.
class SystemViewFactsTest {

    /// The counters of things that cannot happen in Mainstay, or whose tracking cannot be turned
    /// on.
    private static final String ALWAYS_ZERO =
            """
            (shared_|local_)?blks_.* buffers_.* maxwritten_clean checkpoints?_.* num_.*
            restartpoints_.* slru_written (wal_)?(write|sync)_time wal_fpi wal_buffers_full
            .*blk_(read|write)_time plans .*_plan_time checksum_failures n_tup_(hot|newpage)_upd
            autovacuum_count total_autovacuum_time
            confl_(tablespace|lock|bufferpin|deadlock|active_logicalslot)
            """;

    /// The counters that are kept, but that the test's statements do not raise.
    private static final String NOT_RAISED =
            """
            archived_count failed_count conflicts confl_snapshot deadlocks temp_files temp_bytes
            sessions_(abandoned|fatal|killed) autoanalyze_count apply_error_count sync_error_count
            active_time idle_in_transaction_time
            """;

    private final MemoryServer server = new MemoryServer();
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    /// Returns the rows of the last statement.
    private List<String> run(String... statements) {
        var lines = List.<String>of();
        for (var sql : statements) {
            var answer = client.ask(session, sql);
            assertThat(answer).as(sql).doesNotContain("! ");
            lines = answer.lines().toList();
        }
        return lines.subList(0, lines.size() - 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"15", "18"})
    void everyRelation_hasCodeForItsRows_orIsKnownToBeEmpty(String version) {
        for (var relation :
                run(
                        "set ha.postgres_version = " + version,
                        """
                        select oid::regclass from pg_class where relkind in ('r', 'v')
                        and relnamespace::regnamespace::text in ('pg_catalog', 'information_schema')
                        and oid not in (select ev_class from pg_rewrite)
                        """)) {
            run("select count(*) from " + relation);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"15", "18"})
    void noCounter_staysZero_unlessNothingHasHappened(String version) {
        run(
                "set ha.postgres_version = " + version,
                "create extension pg_stat_statements",
                "create table t (id serial primary key, n int unique)",
                "create subscription s connection 'host=x' publication p with (connect = false)",
                "vacuum analyze t",
                "begin; rollback",
                "insert into t (n) select generate_series(1, 50)",
                "begin",
                "insert into t (n) values (0), (-1); update t set n = -n - 9 where id = 3",
                "delete from t where n = 7; select sum(id + n) from t where id + n > 0");
        var zeros = new TreeSet<String>();
        zeros.addAll(zeroColumns("pg_stat_xact_user_tables"));
        run("commit");
        var views =
                """
                select relname from pg_class where relname ~ '^pg_stat(io)?_'
                and relname !~ '_(sys|all|xact)_' and relkind = 'v'
                """;
        run(views).forEach(view -> zeros.addAll(zeroColumns(view)));

        var known = (ALWAYS_ZERO + NOT_RAISED).strip().replaceAll("\\s+", "|");
        assertThat(zeros).contains("pg_stat_database.deadlocks");
        assertThat(zeros).filteredOn(name -> !name.matches(".*\\.(" + known + ")")).isEmpty();
    }

    private List<String> zeroColumns(String view) {
        var query =
                """
                select key from %s v, json_each_text(to_json(v)) where value is not null
                group by key having bool_and(value = '0') and key !~ '^(client_port|.*pid)$'
                """
                        .formatted(view);
        return run(query).stream().map(column -> view + "." + column).toList();
    }

    @Test
    void anotherRolesConnection_isHidden_unlessOneReadsAllStatistics() {
        var counts =
                """
                select (select count(*) from pg_stat_ssl), (select count(*) from pg_stat_gssapi),
                (select count(ssl) + count(gss_enc) from pg_stat_get_activity(null))
                """;
        run("create role plain; create role watcher in role pg_read_all_stats");
        assertThat(run("set role plain", counts)).containsExactly("0|0|0");
        assertThat(run("set role watcher", counts)).containsExactly("1|1|2");
    }

    @Test
    void analyze_showsItsProgress() {
        run(
                """
                create function seen(int) returns text immutable language sql
                as 'select coalesce(max(relid::regclass::text), ''none'') from pg_stat_progress_analyze';
                create table t as select 1 as n; create statistics s on (seen(n)) from t
                """,
                "insert into t values (1)",
                "analyze t");
        assertThat(run("select most_common_vals from pg_stats_ext_exprs"))
                .singleElement()
                .asString()
                .endsWith("t}");
        assertThat(run("table pg_stat_progress_analyze")).isEmpty();
    }

    @Test
    void theWholeRowOfAViewWithoutARowType_hasItsColumnsNames() {
        run("create extension pg_stat_statements", "select 1");
        assertThat(run("select to_json(s) ->> 'calls' from pg_stat_statements s")).contains("1");
    }

    @Test
    void everyWaitEvent_isListed() {
        var events = new ArrayList<String>();
        for (var event : WaitEvent.values()) {
            events.add(event.type + "|" + event.label);
        }
        assertThat(run("set ha.postgres_version = 18", "select type, name from pg_wait_events"))
                .containsAll(events);
    }
}
