package dev.mainstay.sql.function;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs every table in the folders `calls` ([FunctionTable]) and `aggregates` ([AggregateTable]).
class FunctionTablesTest {

    /// Returns the files in a folder of this package's resources.
    private static List<Path> tables(String folder) throws IOException {
        var resources = Path.of("src/test/resources/dev/mainstay/sql/function");
        try (var files = Files.list(resources.resolve(folder))) {
            return files.sorted().toList();
        }
    }

    static List<Path> calls() throws IOException {
        return tables("calls");
    }

    static List<Path> aggregates() throws IOException {
        return tables("aggregates");
    }

    @ParameterizedTest
    @MethodSource("calls")
    void functions_answerAsPostgresDoes(Path table) throws IOException {
        var lines = Files.readAllLines(table);
        assertThat(new FunctionTable().differences(lines)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("aggregates")
    void aggregates_answerAsPostgresDoes(Path table) throws IOException {
        assertThat(new AggregateTable().differences(Files.readAllLines(table))).isEmpty();
    }
}
