package dev.mainstay.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The cases that need no server. The server's `SqlFeedTest` has the others.
class SqlFeedTest {

    private static DataSource failing(String state) {
        return (DataSource)
                Proxy.newProxyInstance(
                        DataSource.class.getClassLoader(),
                        new Class<?>[] {DataSource.class},
                        (self, method, arguments) -> {
                            throw new SQLException("gone", state);
                        });
    }

    @Test
    void aPositionThatHistoryDoesNotReach_saysWhatToDo() {
        try (var feed = SqlChanges.over(failing("72000")).after("0/1")) {
            assertThatThrownBy(feed::next)
                    .isInstanceOf(PositionTooOldException.class)
                    .hasMessageContaining("SqlChanges.fromRows()");
        }
    }

    @Test
    void aMissingRight_isThrownAtOnce() {
        try (var feed = SqlChanges.over(failing("42501")).fromRows()) {
            assertThatThrownBy(feed::next).isInstanceOf(SQLException.class).hasMessage("gone");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "boolean, t, true",
        "integer, -5, -5",
        "numeric, 1.50, 1.50",
        "numeric, NaN, NaN",
        "uuid, 00000000-0000-0000-0000-000000000001, 00000000-0000-0000-0000-000000000001",
        "date, 0044-03-15 BC, -0043-03-15",
        "date, 12026-01-02, +12026-01-02",
        "timestamp without time zone, 0044-03-15 10:00:00 BC, -0043-03-15T10:00",
        "timestamp with time zone, 2026-01-02 03:04:05.6+00, 2026-01-02T03:04:05.600Z",
        "integer[], '{1,2}', '{1,2}'"
    })
    void aValue_hasTheTypeOfItsColumn(String type, String text, String expected) {
        assertThat(SqlValues.read(type, text)).hasToString(expected);
    }

    @Test
    void infinity_isTheLastMoment() {
        assertThat(SqlValues.read("date", "-infinity")).isEqualTo(LocalDate.MIN);
        assertThat(SqlValues.read("timestamp without time zone", "infinity"))
                .isEqualTo(LocalDateTime.MAX);
        assertThat(SqlValues.read("timestamp with time zone", "infinity"))
                .isEqualTo(OffsetDateTime.MAX);
        assertThat(SqlValues.read("time without time zone", "24:00:00")).isEqualTo(LocalTime.MAX);
    }
}
