package dev.mainstay.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The system relations that need a session, which `SystemCatalogTest` therefore leaves out.
class SessionRelationsTest {

    /// The client formats each value by its column's type, which fails for a value of another type.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "pg_cursors", "pg_locks", "pg_prepared_statements", "pg_settings",
                "pg_stat_activity", "pg_stat_archiver", "pg_stat_bgwriter", "pg_stat_database",
                "pg_stat_ssl", "pg_stat_wal"
            })
    void everyRow_hasTheTypesOfItsColumns(String relation) {
        try (var server = new MemoryServer();
                var session = server.connect()) {
            session.ask("prepare p as select 1; begin; declare c cursor for select 1");
            session.ask("select pg_advisory_xact_lock(1)");

            assertThat(session.ask("table " + relation)).containsPattern("\nSELECT [1-9][0-9]*\n$");
        }
    }
}
