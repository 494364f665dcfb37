package dev.mainstay.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class SqlRowTest {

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
