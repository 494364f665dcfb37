package dev.mainstay.sql.setting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.ObjectNames;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SessionSettingsTest {

    private final SessionSettings settings =
            new SessionSettings(
                    new SessionSettings.Session() {
                        @Override
                        public ObjectNames names() {
                            return ObjectNames.NONE;
                        }

                        @Override
                        public boolean isSuperuser() {
                            return true;
                        }

                        @Override
                        public @Nullable String computed(String name) {
                            return name.equals("in_hot_standby") ? "off" : null;
                        }

                        @Override
                        public String accept(Setting setting, String value, boolean isLocal) {
                            return value;
                        }
                    });

    /// name, value | what SHOW then answers, or the error with its detail or hint.
    private static final String RULES =
            """
            work_mem|64MB|64MB
            work_mem|1.5GB|1536MB
            work_mem|64.7|65kB
            work_mem|2000MB|2000MB
            work_mem|x|22023 invalid value for parameter "work_mem": "x"
            work_mem|10|22023 10 kB is outside the valid range for parameter "work_mem" (64 .. 2147483647)
            work_mem|99999999TB|22023 invalid value for parameter "work_mem": "99999999TB" / Value exceeds integer range.
            work_mem|100 XB|22023 invalid value for parameter "work_mem": "100 XB" / Valid units for this parameter are "B", "kB", "MB", "GB", and "TB".
            statement_timeout|1min|1min
            statement_timeout|90s|90s
            statement_timeout|1500us|2ms
            statement_timeout|0x10|16ms
            statement_timeout|1e3|1s
            statement_timeout|-1|22023 -1 ms is outside the valid range for parameter "statement_timeout" (0 .. 2147483647)
            statement_timeout|0|0
            enable_seqscan|maybe|22023 parameter "enable_seqscan" requires a Boolean value
            enable_seqscan|of|off
            enable_seqscan|o|22023 parameter "enable_seqscan" requires a Boolean value
            enable_seqscan|y|on
            client_min_messages|foo|22023 invalid value for parameter "client_min_messages": "foo" / Available values: debug5, debug4, debug3, debug2, debug1, log, notice, warning, error.
            client_min_messages|INFO|info
            client_min_messages|debug|debug2
            default_transaction_isolation|Serializable|serializable
            random_page_cost|x|22023 invalid value for parameter "random_page_cost": "x"
            random_page_cost|-1|22023 -1 is outside the valid range for parameter "random_page_cost" (0 .. 1.79769e+308)
            random_page_cost|1.10|1.1
            random_page_cost|1e10|1e+10
            block_size|1|55P02 parameter "block_size" cannot be changed
            port|1|55P02 parameter "port" cannot be changed without restarting the server
            archive_timeout|1|55P02 parameter "archive_timeout" cannot be changed now
            log_connections|1|55P02 parameter "log_connections" cannot be set after connection start
            nope|1|42704 unrecognized configuration parameter "nope"
            a b|1|42704 unrecognized configuration parameter "a b"
            a.b|1|1
            a.1b|1|42602 invalid configuration parameter name "a.1b" / Custom parameter names must be two or more simple identifiers separated by dots.
            datestyle|iso, foo|22023 invalid value for parameter "DateStyle": "iso, foo" / Unrecognized key word: "foo".
            datestyle|sql, german|22023 invalid value for parameter "DateStyle": "sql, german" / Conflicting "datestyle" specifications.
            datestyle|sql, dmy|SQL, DMY
            datestyle|german|German, DMY
            datestyle|german, ymd|German, YMD
            datestyle|default, sql, dmy|SQL, DMY
            datestyle|german, default|German, MDY
            datestyle|"SQL", "Euro"|SQL, DMY
            datestyle|default|ISO, MDY
            timezone|nope|22023 invalid value for parameter "TimeZone": "nope"
            timezone|europe/berlin|Europe/Berlin
            timezone|5|<+05>-05
            timezone|-5.5|<-05:30>+05:30
            timezone|UTC+3|UTC+3
            timezone|1000|22023 invalid value for parameter "TimeZone": "1000" / UTC timezone offset is out of range.
            search_path|a,,b|22023 invalid value for parameter "search_path": "a,,b" / List syntax is invalid.
            client_encoding|utf-8|UTF8
            client_encoding|EUC_TW|0A000 encoding "EUC_TW" is not supported yet
            client_encoding|nope|22023 invalid value for parameter "client_encoding": "nope"
            application_name|äa|??a
            default_tablespace|nope|22023 invalid value for parameter "default_tablespace": "nope" / Tablespace "nope" does not exist.
            """;

    @Test
    void set_answersAsPostgres() {
        var wrong = new ArrayList<String>();
        for (var rule : RULES.lines().toList()) {
            var parts = rule.split("\\|", 3);
            var answer = set(parts[0], parts[1]);
            if (!answer.equals(parts[2])) {
                wrong.add(rule + "\n  but was " + answer);
            }
        }
        assertThat(wrong).isEmpty();
    }

    private String set(String name, String value) {
        try {
            settings.set(name, value, false);
            return String.valueOf(settings.show(name));
        } catch (SqlException e) {
            var more = e.fields().detail() == null ? e.fields().hint() : e.fields().detail();
            return e.state().code() + " " + e.getMessage() + (more == null ? "" : " / " + more);
        }
    }

    @Test
    void searchPath_quotesNamesThatNeedIt() {
        settings.set("search_path", List.of("a", "B c", "public"), false);
        assertThat(settings.show("search_path")).isEqualTo("a, \"B c\", public");
        settings.set("search_path", List.of(""), false);
        assertThat(settings.show("search_path")).isEqualTo("\"\"");
    }

    @Test
    void changes_endWithTheirTransaction() {
        settings.set("work_mem", "1MB", false);
        settings.begin();
        settings.set("work_mem", "2MB", false);
        settings.savepoint(0);
        settings.set("work_mem", "3MB", true);
        assertThat(settings.show("work_mem")).isEqualTo("3MB");
        settings.rollbackTo(0);
        assertThat(settings.show("work_mem")).isEqualTo("2MB");
        settings.rollback();
        assertThat(settings.show("work_mem")).isEqualTo("1MB");
        settings.begin();
        settings.set("work_mem", "2MB", false);
        settings.set("work_mem", "3MB", true);
        settings.commit();
        assertThat(settings.show("work_mem")).isEqualTo("2MB");
    }

    @Test
    void report_tellsOnlyWhatChanged() {
        var seen = new ArrayList<String>();
        settings.report((name, value) -> seen.add(name));
        assertThat(seen).isEqualTo(SettingList.REPORTED);
        seen.clear();
        settings.set("timezone", "Europe/Berlin", false);
        settings.report((name, value) -> seen.add(name + "=" + value));
        assertThat(seen).containsExactly("TimeZone=Europe/Berlin");
    }

    @Test
    void report_includesTheSearchPath_onceTheVersionHasBeen18() {
        var seen = new ArrayList<String>();
        settings.report((_, _) -> {});
        settings.set("search_path", "a", false);
        settings.set("ha.postgres_version", "18", false);
        settings.report((name, value) -> seen.add(name + "=" + value));
        assertThat(seen).contains("scram_iterations=4096", "search_path=a");
        settings.set("ha.postgres_version", "15", false);
        settings.set("search_path", "b", false);
        settings.report((name, value) -> seen.add(name + "=" + value));
        assertThat(seen).endsWith("search_path=b");
    }
}
