package dev.mainstay.sql.setting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.catalog.CatalogEditor;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.catalog.SessionCatalog;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.startup.SessionStartup;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A value that would not work is refused on every way in, and harms nobody if it is stored.
class RefusedSettingsTest {

    private static final List<String> WAYS =
            List.of(
                    "set %s = '%s'",
                    "begin; set local %s = '%s'",
                    "select set_config('%s', '%s', false)",
                    "alter system set %s = '%s'",
                    "alter role postgres set %s = '%s'",
                    "alter role all set %s = '%s'",
                    "alter database postgres set %s = '%s'",
                    "create function f() returns int language sql set %s = '%s' return 1",
                    "do $x$ begin set %s = '%s'; end $x$");

    private final TransactionManager transactions = new MemoryReplica().newTransactionManager();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String sql) {
        return client.ask(session, sql);
    }

    private void logIn(Map<String, String> parameters) {
        var role = server.sessions().currentCatalog().requireRole(10);
        new SessionStartup(session).begin(role, parameters);
    }

    @ParameterizedTest
    @CsvSource({
        "standard_conforming_strings, off",
        "array_nulls, false",
        "transform_null_equals, 1",
        "backslash_quote, off",
        "password_encryption, md5",
        "gin_fuzzy_search_limit, 5",
        "max_stack_depth, 100kB",
        "tcp_user_timeout, 1s",
        "timezone_abbreviations, India",
        "stats_fetch_consistency, snapshot",
        "track_activities, off",
        "default_tablespace, pg_global",
        "plpgsql.extra_errors, all",
        "pg_stat_statements.track, all",
        "pgcrypto.builtin_crypto_enabled, off",
        "session_preload_libraries, pgaudit"
    })
    void aValueThatWouldNotWork_isRefusedOnEveryWayIn(String name, String value) {
        var before = ask("show " + name);
        for (var way : WAYS) {
            assertThat(ask(way.formatted(name, value))).as(way).contains("! 0A000");
            ask("rollback");
        }
        assertThatThrownBy(() -> logIn(Map.of(name, value)))
                .isInstanceOfSatisfying(
                        SqlException.class, e -> assertThat(e.code()).isEqualTo("0A000"));
        assertThat(ask("show " + name)).isEqualTo(before);
    }

    @Test
    void aSettingThatCanOnlyBeRead_isRefusedOnEveryWayIn() {
        for (var setting : SettingList.shown()) {
            var name = setting.name();
            // ALTER SYSTEM accepts the value that a setting of the log has anyway.
            if (setting.isSetByAlterSystem()
                    || setting.isOfOneSession()
                    || name.matches("log.*|jit_.*_support|ha\\.stemmer_version")) {
                continue;
            }
            for (var way : WAYS) {
                assertThat(ask(way.formatted(name, setting.initial())))
                        .as(way, name, setting.initial())
                        .containsPattern("! (55P02|0A000)");
                ask("rollback");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "transaction_read_only, on",
        "transaction_isolation, serializable",
        "session_authorization, postgres"
    })
    void aDefaultThatWouldBeIgnored_isRefused(String name, String value) {
        for (var owner : List.of("role postgres", "database postgres")) {
            assertThat(ask("alter %s set %s = '%s'".formatted(owner, name, value)))
                    .startsWith("! 0A000");
        }
        assertThatThrownBy(() -> logIn(Map.of(name, value)))
                .hasMessageContaining("cannot have a default");
    }

    @Test
    void storedValuesThatAreRefusedNow_doNotApply_andCanBeReset() {
        var transaction = transactions.begin(Isolation.READ_COMMITTED, false, 0);
        transaction.beginStatement(true);
        var catalog = new SessionCatalog(server.catalogs());
        var editor =
                new CatalogEditor(
                        transactions, transaction, catalog, catalog.snapshot(transaction));
        editor.put(
                new RoleSettings(
                        RoleSettings.SYSTEM, 0, Map.of("array_nulls", "off", "role", "nobody")));
        editor.put(new RoleSettings(0, 10, Map.of("standard_conforming_strings", "off")));
        editor.put(new RoleSettings(0, 0, Map.of("session_authorization", "pg_monitor")));
        transactions.commit(transaction);

        logIn(Map.of());
        assertThat(client.notices).hasSize(2);
        ask("discard all");
        assertThat(ask("select session_user")).startsWith("postgres");
        assertThat(ask("show array_nulls; show standard_conforming_strings; show role"))
                .isEqualTo("on\nSHOW\non\nSHOW\nnone\nSHOW\n");
        var files = "select name, applied, error is not null from pg_file_settings order by 1";
        assertThat(ask(files)).isEqualTo("array_nulls|f|t\nrole|f|t\nSELECT 2\n");
        ask("alter system reset array_nulls");
        ask("alter system reset role");
        ask("alter role all reset session_authorization");
        ask("alter role postgres reset standard_conforming_strings");
        assertThat(ask(files + "; table pg_db_role_setting")).isEqualTo("SELECT 0\nSELECT 0\n");
    }

    @Test
    void alterSystem_readsNamesAndValuesAsSetDoes() {
        ask("alter system set datestyle = 'german'");
        ask("alter system set \"TimeZone\" = 'asia/tokyo'");
        assertThat(ask("select timestamptz '2020-01-02 00:00+00', current_setting('timezone')"))
                .contains("|Asia/Tokyo");
        assertThat(ask("select timestamptz '2020-01-02 00:00+00'::text"))
                .startsWith("02.01.2020 09:00:00 JST");
    }

    @Test
    void theCurrencySymbol_followsLcMonetary() {
        var query = "select to_char(5, 'L9')";
        assertThat(ask(query)).startsWith("  5");
        ask("set lc_monetary = 'en_US.UTF-8'");
        assertThat(ask(query)).startsWith("$ 5");
    }
}
