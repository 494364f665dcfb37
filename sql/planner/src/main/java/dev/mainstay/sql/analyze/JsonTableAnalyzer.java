package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.JsonOperands.Result;
import dev.mainstay.sql.ast.Expression.SqlJson;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.JsonOptions;
import dev.mainstay.sql.kind.JsonOptions.Behavior;
import dev.mainstay.sql.kind.JsonOptions.Flag;
import dev.mainstay.sql.kind.SqlJsonForm;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Analyzes JSON_TABLE, which becomes the call of a function that returns a set of records.
final class JsonTableAnalyzer {

    /// Receives the result columns in order: those of a path come before those of its nested paths.
    interface Columns {
        void add(String name, int type, int typmod);
    }

    private final JsonOperands operands;
    private final Columns columns;
    private final Set<String> names = new HashSet<>();
    private int unnamedPaths;

    private JsonTableAnalyzer(QueryScope scope, Columns columns) {
        operands = new JsonOperands(scope);
        this.columns = columns;
    }

    static Expr analyze(QueryScope scope, SqlJson table, Columns columns) {
        var outer = scope.kind;
        scope.kind = ExpressionKind.FROM_FUNCTION;
        try {
            return new JsonTableAnalyzer(scope, columns).table(table);
        } finally {
            scope.kind = outer;
        }
    }

    private Expr table(SqlJson table) {
        var fallback = table.clauses().onError();
        var onError = fallback == null ? Behavior.EMPTY_ARRAY : fallback.behavior();
        if (fallback != null && onError != Behavior.ERROR && onError != Behavior.EMPTY_ARRAY) {
            throw SqlErrors.syntax("invalid ON ERROR behavior")
                    .withDetail(
                            "Only EMPTY [ ARRAY ] or ERROR is allowed in the top-level ON ERROR"
                                    + " clause.")
                    .at(fallback.location() + 1);
        }
        var rows = (SqlJson) table.args().getLast();
        collectNames(rows);
        var arguments = new ArrayList<Expr>();
        arguments.add(operands.document(table.args().getFirst()));
        arguments.add(path(rows));
        arguments.addAll(operands.passing(table.clauses()));
        var options = JsonOptions.NONE.withBehaviors(Behavior.NULL, onError);
        return JsonOperands.call(table, options, new Result(Oids.RECORD, -1), arguments)
                .withReturnsSet(true);
    }

    private void collectNames(SqlJson part) {
        var name = part.clauses().name();
        if (name != null && !names.add(name)) {
            throw new SqlException(
                            SqlState.DUPLICATE_ALIAS,
                            "duplicate JSON_TABLE column or path name: " + name)
                    .at(part.location() + 1);
        }
        for (var argument : part.args()) {
            if (argument instanceof SqlJson inner) {
                collectNames(inner);
            }
        }
    }

    private Expr path(SqlJson path) {
        var name = path.clauses().name();
        while (name == null) {
            var generated = "json_table_path_" + unnamedPaths++;
            name = names.add(generated) ? generated : null;
        }
        var arguments = new ArrayList<Expr>();
        arguments.add(JsonQueryAnalyzer.path(operands, operands.analyze(path.args().getFirst())));
        arguments.add(JsonOperands.name(name));
        boolean hasOrdinality = false;
        for (var column : parts(path, SqlJsonForm.TABLE_COLUMN)) {
            boolean isOrdinality = column.clauses().options().has(Flag.ORDINALITY_COLUMN);
            if (isOrdinality && hasOrdinality) {
                throw SqlErrors.syntax("only one FOR ORDINALITY column is allowed")
                        .at(column.location() + 1);
            }
            hasOrdinality |= isOrdinality;
            arguments.add(column(column));
        }
        parts(path, SqlJsonForm.TABLE_PATH).forEach(nested -> arguments.add(path(nested)));
        return JsonOperands.call(path, JsonOptions.NONE, new Result(Oids.INTERNAL, -1), arguments);
    }

    private static List<SqlJson> parts(SqlJson path, SqlJsonForm form) {
        return path.args().stream()
                .skip(1)
                .map(SqlJson.class::cast)
                .filter(part -> part.form() == form)
                .toList();
    }

    private Expr column(SqlJson column) {
        var name = Objects.requireNonNull(column.clauses().name());
        var analyzer = new JsonQueryAnalyzer(operands, column);
        columns.add(name, analyzer.result().type(), analyzer.result().typmod());
        return analyzer.column(name);
    }
}
