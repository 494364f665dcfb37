package dev.mainstay.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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

    @Test
    void untilTheUpgradeIsFinished_aLoadUsesTheOldCommands() {
        replica.setFormat(2);

        ask(LOAD + "; alter table t add primary key (k)");

        assertThat(ask("select count(*), sum(i) from t")).contains("3000|4501500");
        assertThat(replica.ingests()).isZero();
    }
}
