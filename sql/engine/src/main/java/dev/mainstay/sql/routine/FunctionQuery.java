package dev.mainstay.sql.routine;

import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.RowColumn;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.PgType;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs a query that a built-in function such as `ts_stat` gets as its argument.
final class FunctionQuery {

    private FunctionQuery() {}

    /// See [dev.mainstay.sql.function.RoutineCalls#query].
    static void run(
            RoutineHost host,
            String sql,
            List<Integer> types,
            String mismatch,
            Consumer<@Nullable Object[]> sink) {
        run(
                host,
                sql,
                columns -> {
                    if (!columns.stream()
                            .map(column -> baseOid(column.type()))
                            .toList()
                            .equals(types)) {
                        throw SqlErrors.invalidParameter(mismatch);
                    }
                },
                sink);
    }

    static int baseOid(PgType type) {
        return type.kind() == TypeKind.DOMAIN ? type.base() : type.oid();
    }

    /// @param header gets the query's columns before the first row
    static void run(
            RoutineHost host,
            String sql,
            Consumer<List<RowColumn>> header,
            Consumer<@Nullable Object[]> sink) {
        var statements = host.parse(sql);
        if (statements.size() != 1
                || !(statements.getFirst().stmt() instanceof PreparableStmt.SelectStmt)) {
            throw new SqlException(
                    SqlState.INVALID_CURSOR_DEFINITION,
                    "cannot open "
                            + (statements.size() == 1 ? "non-SELECT query" : "multi-query plan")
                            + " as cursor");
        }
        var bindings = new RoutineHost.Bindings(List.of(), null, new Object[0]);
        var result = host.run(new EmbeddedSql(sql, statements.getFirst()), bindings, false);
        try (var rows = result.rows()) {
            header.accept(Objects.requireNonNullElse(result.columns(), List.<RowColumn>of()));
            for (var row = rows.next(); row != null; row = rows.next()) {
                sink.accept(row);
            }
        }
    }
}
