package dev.mainstay.sql.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.memory.ParallelWorkers;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Index builds, rewrites and validations give the same results and errors with workers as alone.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ParallelBuildsTest {
    private static final String LOAD =
            """
            create table t as select md5(i::text) as name, i, i * 7919 % 3001 as k,
              nullif(i % 50, 0) as few, array[i % 7, i % 11] as tags,
              case when i % 1000 = 0 then repeat(i::text, 5000) else '' end as body
              from generate_series(1, 3000) i
            """;
    private static final String CONTENT = "select md5(string_agg(t::text, '' order by i)) from t";

    private final TransactionManager transactions =
            new MemoryReplica().newTransactionManager(1 << 20);
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @BeforeAll
    void prepare() {
        run(
                """
                create extension amcheck;
                create function twice(a int) returns int language plpgsql immutable
                  as 'begin return 2 * a; end';
                set min_parallel_table_scan_size = 0;
                set maintenance_work_mem = '4MB'
                """);
    }

    @BeforeEach
    void load() {
        ask("rollback");
        run("drop table if exists t, p; reset max_parallel_maintenance_workers; " + LOAD);
    }

    @AfterAll
    void close() {
        session.close();
        server.close();
    }

    private String ask(String sql) {
        return client.ask(session, sql);
    }

    private void run(String sql) {
        assertThat(ask(sql)).doesNotContain("!");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create index x on t (few desc, name)",
                "create unique index concurrently x on t (k)",
                "create index x on t (upper(name), length(body)) where few > 3",
                "create index x on t (twice(k))",
                "create index x on t using gin (tags)",
                "create index x on t (to_tsvector('english', name))",
                "begin; delete from t where i % 700 = 0; update t set k = -k where i = 5;"
                        + " create index x on t (abs(k)); commit",
                "begin; drop table t; " + LOAD + "; create index x on t (md5(body)); commit",
            })
    void anIndex_hasTheEntriesOfAllRows(String statement) {
        run(statement);

        run("select bt_index_check('x', true)");
    }

    @Test
    void aNewPrimaryKey_keepsRowsWithLargeValuesAndAddedColumns() {
        run("create index x on t (few); alter table t add added int default 7");
        var before = ask(CONTENT);

        run("alter table t add primary key (added, k)");

        assertThat(ask(CONTENT)).isEqualTo(before);
        run("select bt_index_check('x', true), bt_index_check('t_pkey', true)");
        run("alter table t alter few type bigint");
        assertThat(ask(CONTENT)).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "create unique index on t ((i % 2999)) | 23505",
                "create index on t ((1 / (i - 2900)), (i * 1000000)) | 22003",
                "create index on t ((1 / (i - 100)), (i * 1000000)) | 22012",
                "alter table t add primary key (k, few) | 23502",
                "alter table t alter few set not null | 23502",
                "alter table t add check (1 / (i - 1400) < 5 and i < 1600) | 22012",
                "alter table t add check (i < 3000) | 23514",
                "set temp_file_limit = 64; create index on t (repeat(name, 99)) | 53400",
            })
    void anError_isThatOfTheFirstRow(String statement, String state) {
        var parallel = ask(statement);
        run("set max_parallel_maintenance_workers = 0");

        assertThat(parallel).contains(state).isEqualTo(ask(statement));
    }

    @Test
    void eachThread_sortsIntoAFileOfItsOwn() {
        assumeThat(ParallelWorkers.processors()).isGreaterThan(1);
        // The session may finish before its worker has begun.
        int most = 0;
        for (int i = 0; i < 50 && most < 2; i++) {
            most = filesOfBuild();
        }
        run("set max_parallel_maintenance_workers = 0");

        assertThat(most).isGreaterThan(1);
        assertThat(filesOfBuild()).isOne();
    }

    private int filesOfBuild() {
        long before = transactions.tempDirectory().filesCreated();
        run("create index x on t (repeat(name, 60)); drop index x");
        return (int) (transactions.tempDirectory().filesCreated() - before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create table p (k int primary key)",
                "create table p (k bigint unique)",
                "create table p (k int primary key) partition by hash (k); create table p0"
                    + " partition of p for values with (modulus 2, remainder 0); create table p1"
                    + " partition of p for values with (modulus 2, remainder 1)"
            })
    void aForeignKey_findsTheRowsWithoutAParent(String parent) {
        run(parent + "; insert into p select generate_series(-99, 4000)");
        run("create table sparse as select i * 190 as k from generate_series(1, 20) i");
        run("alter table sparse add foreign key (k) references p (k); drop table sparse");
        run("begin; delete from p where k in (1164, 833)");

        assertThat(ask("alter table t add foreign key (k) references p (k)")).contains("23503");
        ask("rollback");
        run(
                "alter table t add foreign key (k) references p (k), add foreign key (few)"
                        + " references p (k)");
    }
}
