package dev.mainstay.sql.engine;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.query.OmittedColumns;
import java.util.List;

/// Warns of the NULLs that COPY has stored in omitted columns although their domains forbid NULL.
/// PostgreSQL stores them too, and then cannot load the table's dump.
final class OmittedDomainWarnings {

    private OmittedDomainWarnings() {}

    /// @param given the numbers of the columns that COPY has read
    static void send(Relation table, List<Integer> given, Env env) {
        for (var column : table.columns()) {
            if (!column.isDropped()
                    && !column.isGenerated()
                    && !given.contains(column.number())
                    && OmittedColumns.hasDomain(column, env.catalog())
                    && SqlEngine.analyzer(env).defaultOf(table, column) == null) {
                check(column, env);
            }
        }
    }

    private static void check(Column column, Env env) {
        try {
            env.formats().names().checkDomain(column.type(), null);
        } catch (SqlException e) {
            if (e.isOfSessionOrNode()) {
                throw e;
            }
            var warning =
                    new SqlException(
                                    SqlState.WARNING,
                                    "COPY has omitted column \"%s\", whose domain forbids NULL"
                                            .formatted(column.name()))
                            .withHint(
                                    "Unless a trigger has filled the column, fill it now, or the"
                                            + " table's dump will not load.");
            env.sendNotice(new Notice(Notice.Severity.WARNING, warning));
        }
    }
}
