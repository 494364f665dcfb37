package dev.mainstay.sql.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Loads, index builds and rewrites, with runs so small that a few thousand rows fill many.
class BulkLoadTest {
    private static final String LOAD =
            "create table t as select i, i * 7919 % 3001 as k from generate_series(1, 3000) i";

    private final MemoryReplica replica = new MemoryReplica();
    private final TextClient client = new TextClient();
    private MemoryServer server;
    private Session session;

    @BeforeEach
    void connect() {
        var transactions = replica.newTransactionManager(32 << 10);
        server = new MemoryServer(transactions);
        session = server.open(client);
    }

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String sql) {
        return client.ask(session, sql);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create index on t (k)",
                "alter table t add primary key (k)",
                "alter table t add unique (k) deferrable",
                "create index on t (k); alter table t alter k type bigint",
                "create index on t (k); begin; truncate t; insert into t select i, i * 7919 % 3001"
                        + " from generate_series(1, 3000) i; commit",
            })
    void rowsAndIndexEntries_travelAsSortedRuns(String statement) {
        ask(LOAD);
        long loaded = replica.ingests();

        assertThat(ask(statement)).doesNotContain("!");

        assertThat(loaded).isPositive();
        assertThat(replica.ingests()).isGreaterThan(loaded);
        ask("set enable_seqscan = off");
        assertThat(ask("select count(*), sum(i) from t where k > 0")).contains("3000|4501500");
    }

    @ParameterizedTest
    @ValueSource(strings = {"primary key (k)", "unique (k)", "unique (k) deferrable"})
    void aBuild_findsTheOneDuplicate(String constraint) {
        ask(LOAD + "; insert into t values (0, 2999)");

        assertThat(ask("alter table t add " + constraint))
                .contains("23505 could not create unique index");
    }

    @Test
    void aLoad_findsADuplicateOfARowThatIsStillOnItsWay() {
        assertThat(
                        ask(
                                "create table t (i int primary key); insert into t select"
                                        + " generate_series(1, 3000) union all select 2500"))
                .contains("23505");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "create index on t (k); update t set k = 0 where i = 7; delete from t where i = 9",
                "alter table t add primary key (k); alter table t drop constraint t_pkey;"
                        + " create table u as select * from t order by i; drop table t;"
                        + " alter table u rename to t",
                "begin; truncate t; insert into t select generate_series(-5, 2); insert into t"
                        + " select generate_series(3, 3000)"
            })
    void aPrimaryKey_onAColumnThatWasLoadedInOrder_writesNoRow(String before) {
        ask(LOAD + "; create extension amcheck");
        assertThat(ask(before)).doesNotContain("!");
        var file = ask("select pg_relation_filenode('t')");
        long loaded = replica.ingests();

        assertThat(ask("alter table t add primary key (i)")).doesNotContain("!");

        assertThat(replica.ingests()).isEqualTo(loaded);
        assertThat(ask("select pg_relation_filenode('t')")).isEqualTo(file);
        assertThat(ask("select bt_index_check('t_pkey', true)")).doesNotContain("!");
        assertThat(ask("select i from t where i = 2999")).contains("2999");
        assertThat(ask("insert into t values (2999)")).contains("23505");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "update t set i = 4000 where i = 1500 | 4000",
                "insert into t values (4000) | 4000",
                "update t set i = 7 where i = 1500 | 23505",
                "insert into t values (3000) | 23505",
                "update t set i = null where i = 1500 | 23502",
            })
    void aPrimaryKey_noticesRowsThatAreNotUnderTheirPresumedKeys(String change, String answer) {
        ask(LOAD);
        ask(change);

        assertThat(ask("alter table t add primary key (i); select i from t where i = 4000"))
                .contains(answer);
    }

    @Test
    void rowsWithoutAPrimaryKey_keepTheOrderOfTheirInserts() {
        ask(
                "create table t (i int); insert into t values (5), (7), (7), (9); insert into t"
                        + " values (10)");
        ask("create table u (i int); insert into u values (5), (6)");
        ask("insert into u values (1), (null), (8)");

        assertThat(ask("select array(table t), array(table u)"))
                .contains("{5,7,7,9,10}|{5,6,1,NULL,8}");
    }
}
