package dev.mainstay.sql.routine;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.RowColumn;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.routine.RoutineHost.Bindings;
import dev.mainstay.sql.routine.RoutineHost.StatementResult;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The body of a SQL function. Its statements run in order, and the last one returns the result.
///
/// @param expression the body as a single expression, if it is one; else null
record SqlBody(
        CompiledRoutine code,
        List<EmbeddedSql> statements,
        VariableScope names,
        @Nullable RoutineExpression expression,
        boolean isProcedure)
        implements RoutineExecutor.Body {

    private static final String RETURN = "RETURN ";

    static SqlBody of(Signature signature, CatalogView catalog) {
        var routine = signature.routine();
        var allocator = new VariableAllocator(catalog);
        var types = new ArrayList<Integer>();
        for (int i = 0; i < signature.types().size(); i++) {
            if (routine.parameters().get(i).isInput()) {
                types.add(signature.types().get(i));
            }
        }
        var names = names(routine, types, allocator);
        names.collations().setInput(signature.collation());
        var commands = new ArrayList<EmbeddedSql>();
        boolean isReturn = routine.isStandard() && routine.source().startsWith(RETURN);
        var source =
                isReturn
                        ? "SELECT " + routine.source().substring(RETURN.length())
                        : routine.source();
        for (var statement :
                routine.isStandard() ? Parser.parseStored(source) : Parser.parse(source)) {
            commands.add(new EmbeddedSql(source, statement));
        }
        var code =
                new CompiledRoutine(
                        routine.oid(),
                        routine.name(),
                        new SimpleSteps.NullStatement(0),
                        new VariableSlot(0, "", 0),
                        types,
                        List.of(),
                        types.size(),
                        1);
        return new SqlBody(
                code,
                commands,
                names,
                expression(signature, commands, names, catalog),
                routine.kind() == RoutineKind.PROCEDURE);
    }

    private static @Nullable RoutineExpression expression(
            Signature signature,
            List<EmbeddedSql> commands,
            VariableScope names,
            CatalogView catalog) {
        int result = signature.result();
        boolean isValue =
                commands.size() == 1
                        && !signature.routine().returnsSet()
                        && result != Oids.VOID
                        && result != Oids.RECORD
                        && RowTypes.of(catalog, result) == null;
        return isValue
                ? RoutineExpression.of(
                        commands.getFirst().statement(), commands.getFirst().text(), names, result)
                : null;
    }

    /// Returns the scope of the input parameters, which have these types.
    static VariableScope names(Routine routine, List<Integer> types, VariableAllocator allocator) {
        var names = new VariableScope(null, routine.name());
        if (routine.isStandard()) {
            names.markStoredSql();
        }
        int next = 0;
        for (var parameter : routine.parameters()) {
            if (parameter.isInput()) {
                allocator.slot(names, parameter.name(), types.get(next++));
            }
        }
        return names;
    }

    @Override
    public void run(
            RoutineHost host,
            RoutineCallSite site,
            RoutineResults results,
            @Nullable Object[] arguments) {
        if (expression == null || !compute(host, site, results, arguments)) {
            run(host, results, arguments);
        }
    }

    /// Returns false if an analysis of the body holds a value of its own moment, such as `'now'`.
    boolean isReusable() {
        return (expression == null || expression.isReusable())
                && statements.stream().allMatch(EmbeddedSql::isReusable);
    }

    /// Evaluates the body as an expression. Returns false if it must run as a query.
    private boolean compute(
            RoutineHost host,
            RoutineCallSite site,
            RoutineResults results,
            @Nullable Object[] arguments) {
        var frame = site.take(host, code, results);
        System.arraycopy(arguments, 0, frame.values, 0, arguments.length);
        boolean isComputed = expression != null && expression.isSimple(frame);
        if (expression != null && isComputed) {
            try {
                results.set(expression.value(frame));
            } catch (SqlException e) {
                frame.close();
                throw explain(e, 0);
            }
        }
        site.release(frame);
        return isComputed;
    }

    private void run(RoutineHost host, RoutineResults results, @Nullable Object[] arguments) {
        var shapes = new RecordShapes(names, arguments, true);
        var bindings = new Bindings(code.parameterTypes(), shapes, arguments);
        for (int i = 0; i < statements.size(); i++) {
            int number = i;
            host.calls().enter(_ -> line(number));
            try {
                var result = host.run(statements.get(i), bindings, false);
                boolean isLast = i == statements.size() - 1 && !results.isVoid();
                try (var rows = result.rows()) {
                    if (isLast && result.columns() != null) {
                        take(host, results, result);
                    } else {
                        while (rows.next() != null) {}
                    }
                }
            } catch (SqlException e) {
                throw explain(e, i);
            } finally {
                host.calls().leave();
            }
        }
    }

    private SqlException explain(SqlException error, int statement) {
        var text = statements.get(statement).text();
        var placed =
                error.fields().position() > 0 && error.fields().query() == null
                        ? error.withQuery(text)
                        : error;
        return ErrorContext.add(placed, line(statement));
    }

    private String line(int statement) {
        return "SQL function \"%s\" statement %d".formatted(code.name(), statement + 1);
    }

    private void take(RoutineHost host, RoutineResults results, StatementResult result) {
        var columns = result.columns();
        if (columns == null) {
            return;
        }
        try (var frame = new Frame(host, code, results)) {
            var row = result.rows().next();
            if (!results.isSet) {
                results.set(row == null ? null : result(frame, columns, row));
                return;
            }
            for (; row != null; row = result.rows().next()) {
                results.add(result(frame, columns, row));
            }
        }
    }

    private @Nullable Object result(Frame frame, List<RowColumn> columns, @Nullable Object[] row) {
        var results = frame.results;
        // A single column of a row type is the whole result of a function, but a procedure returns
        // it in its one output parameter.
        boolean isWholeRow =
                !isProcedure
                        && columns.size() == 1
                        && (row[0] instanceof PgRecord || row[0] == null);
        if (isWholeRow && results.type == Oids.RECORD) {
            results.checkAnonymousRow(row[0]);
        }
        if (!results.isRow() || isWholeRow) {
            return results.coerce(frame, row[0], columns.getFirst().type().oid());
        }
        var record = RowTypes.record(RowTypes.of(columns), row.clone());
        return results.coerce(frame, record, record.typeOid());
    }
}
