package dev.mainstay.sql.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.txn.MemoryReplica;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OidLimitTest {

    /// The numbers reach the oids of locales, those of extensions, and those of the first tables.
    @ParameterizedTest
    @ValueSource(longs = {1_990_000_000L, 2_000_000_000L, (1L << 32) - 8})
    void aClusterWithoutUnusedOids_createsNothing_andKeepsItsTables(long used) {
        var transactions = new MemoryReplica().newTransactionManager();
        try (var server = new MemoryServer(transactions);
                var session = server.connect()) {
            session.ask(
                    "create table account (id int primary key); insert into account values (1)");
            var _ = transactions.allocate(CatalogKeys.OIDS.bytes(), used);

            assertThat(session.ask("create table scratch (id int)")).startsWith("! 54000");
            assertThat(session.ask("create temp table scratch (id int)")).startsWith("! 54000");
            assertThat(session.ask("insert into account values (2)")).startsWith("INSERT 0 1");
            assertThat(session.ask("select sum(id) from account")).startsWith("3");
        }
    }
}
