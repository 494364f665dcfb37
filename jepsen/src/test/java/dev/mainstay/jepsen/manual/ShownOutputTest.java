package dev.mainstay.jepsen.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.manual.ManualPage.RunCommand;
import dev.mainstay.jepsen.manual.ReaderShell.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Plants wrong output in the comparison with the manual.
class ShownOutputTest {

    private static final RunCommand QUERY =
            new RunCommand("", "psql -Atc 'TABLE t'", List.of("1|…"));

    @Test
    void aPage_mayLeaveOutNoticesAndTags() {
        assertThat(ShownOutput.matches(QUERY, new Result(0, "NOTICE:  hello\nSET\n1|a\n")))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1000|a", "1|a\n1|a", "0|b\n1|a"})
    void aMissingWrongOrFurtherRow_differs(String output) {
        assertThat(ShownOutput.matches(QUERY, new Result(0, output))).isFalse();
    }

    @Test
    void anError_differs_whateverTheExitCode() {
        var load = new RunCommand("", "psql -f dump.sql", List.of());

        assertThat(ShownOutput.matches(load, new Result(0, "psql:dump.sql:7: ERROR:  no")))
                .isFalse();
        assertThat(ShownOutput.matches(load, new Result(1, ""))).isFalse();
    }
}
