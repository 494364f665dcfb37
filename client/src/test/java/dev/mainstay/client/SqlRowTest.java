package dev.mainstay.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class SqlRowTest {

    @Test
    void aValue_isConvertedOnlyWithoutLoss() {
        var row =
                new SqlRow(
                        List.of("few", "many", "at"),
                        List.of("bigint", "bigint", "timestamp with time zone"),
                        new String[] {"3", "3000000000", "1970-01-01 01:00:00+01"});

        assertThat(row.get("few", int.class)).isEqualTo(3);
        assertThat(row.get("at", Instant.class)).isEqualTo(Instant.EPOCH);
        assertThatThrownBy(() -> row.get("many", Integer.class))
                .hasMessageContaining("column many of type bigint");
    }

    @Test
    void aValueInAnotherFormat_isNotMisread() {
        var row =
                new SqlRow(
                        List.of("day", "bytes"),
                        List.of("date", "bytea"),
                        new String[] {"01-02-2027", "abcd"});

        assertThatThrownBy(() -> row.get("day")).hasMessageContaining("DateStyle");
        assertThatThrownBy(() -> row.get("bytes")).hasMessageContaining("bytea_output");
        assertThat(row.text("bytes")).isEqualTo("abcd");
    }
}
