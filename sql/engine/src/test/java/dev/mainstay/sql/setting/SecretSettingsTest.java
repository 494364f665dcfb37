package dev.mainstay.sql.setting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.log.Secrets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The log shows the values of harmless settings only.
class SecretSettingsTest {

    @Test
    void theAuditLog_showsOnlyHarmlessValues() {
        assertThat(Secrets.shownSetting("pgrst.jwt_secret", "sesame")).isEqualTo("...");
        assertThat(Secrets.shownSetting("primary_conninfo@n1", "sesame")).isEqualTo("...");
        assertThat(Secrets.shownSetting("password_encryption", "md5")).isEqualTo("md5");
        assertThat(Secrets.shownSetting("timezone@n1", "UTC")).isEqualTo("UTC");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter role absent in database d set app.key = 'sesame'",
                "alter database absent set app.key to sesame",
                "alter system set \"app.key\" = \"sesame\"",
                "alter system set archive_command = 'upload --token sesame'",
                "alter function f() set work_mem = 64 set /* a */ app . key = sesame",
                "create function f() returns void begin atomic update t set a = 1; end set key ="
                        + " sesame",
                "update t set a = 1; SET LOCAL api_key TO $$sesame$$",
                "select from t for update; set session app.key sesame",
                "do $$begin execute 'set app.key = sesame'; end$$",
                "select pg_catalog.set_config('work_mem', '1MB', true), set_config('app.key',"
                        + " 'sesame', true)",
                "select set_config('work_mem' || '.key', 'sesame', true)",
                "select ha.alter_node('n1', 'app.key', 'sesame')",
                "update pg_settings set setting = 'sesame' where name = 'app.key'",
                "create server s foreign data wrapper w options (api_key 'sesame')"
            })
    void aStatement_endsBeforeAValueThatMayBeSecret(String sql) {
        var entry = Secrets.entry(LogLevel.ERROR, SqlErrors.denied("no \"sesame\""), sql);

        assertThat(entry.statement()).endsWith(" ...").doesNotContain("sesame");
        assertThat(entry.body().getMessage()).isEqualTo("no ...");
        assertThat(Secrets.shown(sql)).doesNotContain("sesame");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter role app set search_path = 'a', b",
                "set local statement_timeout to '5s'",
                "select set_config('TimeZone', 'UTC', true), ha.alter_node('n1', 'work_mem',"
                        + " '1MB')",
                "update t set key = 'a' where k in (select k from t for update)",
                "insert into t values ('a') on conflict (k) do update set key = 'b'",
                "alter table t alter key set default 'a', set (fillfactor = 50)"
            })
    void otherStatements_areShownWhole(String sql) {
        assertThat(Secrets.shown(sql)).isEqualTo(sql);
    }

    @Test
    void aRefusedValue_isHiddenWithoutAStatementToo() {
        assertThat(
                        Secrets.shownValue(
                                "invalid value for parameter \"ha.archive\": \"s3://b?k=sesame\""))
                .isEqualTo("invalid value for parameter \"ha.archive\": ...");
        assertThat(Secrets.shownValue("invalid value for parameter \"work_mem\": \"much\""))
                .endsWith("\"much\"");
        assertThat(Secrets.shownValue("invalid command-line argument for server process: sesame"))
                .doesNotContain("sesame");
    }

    @Test
    void anErrorAboutAValue_doesNotQuoteASecretSetting() {
        var error = SqlErrors.invalidParameter("bad: \"sesame\"");
        var entry = Secrets.entry(LogLevel.ERROR, error, "select current_setting('app.key')::int");

        assertThat(entry.body().getMessage()).isEqualTo("bad: ...");
    }
}
