package dev.mainstay.sql.copy;

import dev.mainstay.sql.copy.CopyOptions.Tolerance;
import dev.mainstay.sql.copy.CopyOptions.Verbosity;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Counts and reports the rows that COPY FROM skips under ON_ERROR ignore.
final class SkippedRows {

    private static final String CAUSE = " due to data type incompatibility";

    private final Tolerance tolerance;
    private final Consumer<Notice> client;
    private long count;

    SkippedRows(Tolerance tolerance, Consumer<Notice> client) {
        this.tolerance = tolerance;
        this.client = client;
    }

    /// Returns whether an error of a type's input blames the value: a data exception, a domain's
    /// constraint, or an unknown name in a value such as a `regclass`.
    static boolean isOfValue(SqlException error) {
        return error.state().code().matches("2[23]...|3F000|42(?!501)...");
    }

    /// Counts a row. Throws 22P02 if it exceeds REJECT_LIMIT.
    void add(long line, String column, @Nullable String value) {
        if (tolerance.verbosity() == Verbosity.VERBOSE) {
            var shown = value == null ? "null input" : '"' + value + '"';
            client.accept(
                    Notice.notice(
                            "skipping row%s at line %d for column \"%s\": %s"
                                    .formatted(CAUSE, line, column, shown)));
        }
        if (++count > tolerance.limit()) {
            throw SqlErrors.invalidText(
                    "skipped more than REJECT_LIMIT (" + tolerance.limit() + ") rows" + CAUSE);
        }
    }

    void report() {
        if (count > 0 && tolerance.verbosity() != Verbosity.SILENT) {
            client.accept(
                    Notice.notice(
                            count + (count == 1 ? " row was" : " rows were") + " skipped" + CAUSE));
        }
    }
}
