package dev.mainstay.sql.formats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.memory.DeepSize;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The statistics of columns stay in the store, and each reader gets those of its own snapshot.
class StoredStatisticsTest {

    private static final String COMMON =
            "select most_common_vals from pg_stats where tablename = 't'";

    private final MemoryServer server = new MemoryServer();

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void longTexts_neitherGrowTheCatalogInMemory_norFillTheirColumnsStatistics() {
        try (var session = server.connect()) {
            session.ask(
                    "create table t as select repeat(md5(g::text), 31) v from generate_series(1,"
                            + " 101) g");
            long before = catalogBytes();
            assertThat(session.ask("analyze t")).isEqualTo("ANALYZE\n");
            assertThat(catalogBytes() - before).isLessThan(2_000);
            assertThat(
                            session.ask(
                                    "select length(histogram_bounds::text) between 10000 and 33000,"
                                            + " n_distinct from pg_stats where tablename = 't'"))
                    .startsWith("t|-1\n");
        }
    }

    private long catalogBytes() {
        return DeepSize.of(server.sessions().currentCatalog(), _ -> false, 1_000_000).bytes();
    }

    @Test
    void aSnapshot_keepsItsStatistics_andATransactionSeesItsOwn() {
        try (var writer = server.connect();
                var reader = server.connect()) {
            writer.ask("create table t as select 1 v from generate_series(1, 9); analyze t");
            reader.ask("begin isolation level repeatable read; select 1 from t");
            writer.ask("update t set v = 2; analyze t");
            writer.ask("begin; update t set v = 3; analyze t; savepoint s");
            writer.ask("update t set v = 4; analyze t");
            assertThat(writer.ask(COMMON)).startsWith("{4}\n");
            writer.ask("rollback to s");
            assertThat(writer.ask(COMMON)).startsWith("{3}\n");
            assertThat(reader.ask(COMMON)).startsWith("{1}\n");
            reader.ask("commit");
            assertThat(reader.ask(COMMON)).startsWith("{2}\n");
            writer.ask("rollback");
        }
    }
}
