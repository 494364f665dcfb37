package dev.mainstay.sql.routine;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.analyze.PastTables;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TypeNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Validates a new SQL function: analyzes its statements, and checks the last one against the
/// result type. PostgreSQL: `check_sql_fn_retval`.
final class SqlBodyCheck {

    private final Signature signature;
    private final SqlBody body;
    private final CatalogView catalog;
    private final Formats formats;

    SqlBodyCheck(Signature signature, CatalogView catalog, Formats formats) {
        this.signature = signature;
        this.catalog = catalog;
        this.formats = formats;
        this.body = SqlBody.of(signature, catalog);
    }

    void run() {
        if (signature.types().stream().anyMatch(Oids::isPolymorphic)) {
            return;
        }
        Query last = null;
        for (var command : body.statements()) {
            last =
                    command.statement().stmt() instanceof PreparableStmt statement
                            ? analyzer().analyze(statement)
                            : null;
        }
        if (signature.result() == Oids.VOID) {
            return;
        }
        var targets = last == null ? null : outputs(last);
        if (targets == null) {
            throw mismatch(
                    "Function's final statement must be SELECT or INSERT/UPDATE/DELETE RETURNING.");
        }
        check(targets);
    }

    private Analyzer analyzer() {
        var types = body.code().parameterTypes();
        var shapes = new RecordShapes(body.names(), new @Nullable Object[types.size()], true);
        return new Analyzer(
                new AnalyzerContext(catalog, formats, types, shapes)
                        .withPast(PastTables.AS_PRESENT));
    }

    private static @Nullable List<Query.Target> outputs(Query query) {
        var all = query.command == Query.Command.SELECT ? query.targets : query.returning;
        return all.isEmpty() && query.command != Query.Command.SELECT
                ? null
                : all.stream().filter(target -> !target.isJunk()).toList();
    }

    private void check(List<Query.Target> targets) {
        var results = signature.results(catalog, new StatementMemory(0, 0));
        var row = results.row();
        if (row == null) {
            if (results.isRow()) {
                return;
            }
            if (targets.size() != 1) {
                throw mismatch("Final statement must return exactly one column.");
            }
            int given = targets.getFirst().expression().type();
            if (!analyzer().canAssign(given, signature.result())) {
                throw mismatch("Actual return type is " + name(given) + ".");
            }
            return;
        }
        if (targets.size() == 1 && isWholeRow(targets.getFirst().expression())) {
            return;
        }
        var wanted = row.stream().filter(type -> type.oid() != Oids.VOID).toList();
        for (int i = 0; i < wanted.size(); i++) {
            if (i >= targets.size()) {
                throw mismatch("Final statement returns too few columns.");
            }
            int given = targets.get(i).expression().type();
            if (!analyzer().canAssign(given, wanted.get(i).oid())) {
                throw mismatch(
                        "Final statement returns %s instead of %s at column %d."
                                .formatted(name(given), name(wanted.get(i).oid()), i + 1));
            }
        }
        if (targets.size() > wanted.size()) {
            throw mismatch("Final statement returns too many columns.");
        }
    }

    /// Returns true if a single column is the whole result row, and not its first field.
    private boolean isWholeRow(Expr column) {
        int wanted = RowTypes.base(catalog, signature.result());
        int given = RowTypes.base(catalog, column.type());
        if (wanted == Oids.RECORD) {
            return signature.routine().kind() != RoutineKind.PROCEDURE
                    && (given == Oids.RECORD || RowTypes.of(catalog, given) != null);
        }
        return given == wanted || (column instanceof Expr.Row && column.type() == Oids.RECORD);
    }

    private String name(int type) {
        return TypeNames.format(RowTypes.type(catalog, type));
    }

    private SqlException mismatch(String detail) {
        return SqlErrors.invalidFunction(
                        "return type mismatch in function declared to return "
                                + name(signature.result()))
                .withDetail(detail)
                .withWhere("SQL function \"" + signature.routine().name() + "\"");
    }
}
