package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.execute.expression.SetEvaluator;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.RowColumn;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the functions of a FROM item side by side, and pads shorter results with NULLs.
final class FunctionRows implements Rows {

    private final Execution execution;
    private final SetEvaluator[] calls;
    private final int[] widths;
    private final boolean hasOrdinality;
    private final @Nullable Object[] output;
    private final List<Iterator<@Nullable Object>> open = new ArrayList<>();

    /// For each call, the columns that its rows must be checked against, or null.
    private final List<@Nullable List<RowColumn>> expectedColumns = new ArrayList<>();

    private long ordinal;

    FunctionRows(Plan.FunctionScan scan, Execution execution) {
        this.execution = execution;
        int count = scan.calls().size();
        int column = 0;
        calls = new SetEvaluator[count];
        widths = new int[count];
        for (int i = 0; i < count; i++) {
            widths[i] = scan.widths().get(i);
            var columns = columns(scan, column, widths[i]);
            calls[i] = Evaluators.compileSet(scan.calls().get(i), columns, execution);
            expectedColumns.add(needsRowCheck(scan.calls().get(i)) ? columns : null);
            column += widths[i];
        }
        hasOrdinality = scan.hasOrdinality();
        output = new @Nullable Object[scan.width()];
    }

    private List<RowColumn> columns(Plan.FunctionScan scan, int from, int count) {
        var columns = new ArrayList<RowColumn>(count);
        for (int i = from; i < from + count; i++) {
            var type = execution.type(scan.types().get(i));
            columns.add(new RowColumn(scan.ownNames().get(i), type, scan.typmods().get(i)));
        }
        return columns;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        execution.checkCancelled();
        if (open.isEmpty()) {
            begin();
        }
        boolean hasRow = false;
        int at = 0;
        for (int i = 0; i < widths.length; i++) {
            var set = open.get(i);
            boolean hasNext = set.hasNext();
            hasRow |= hasNext;
            var value = hasNext ? set.next() : null;
            var columns = expectedColumns.get(i);
            if (columns != null && value instanceof PgRecord row) {
                check(row, columns);
            }
            spread(value, at, widths[i]);
            at += widths[i];
        }
        if (!hasRow) {
            return null;
        }
        if (hasOrdinality) {
            output[at] = ++ordinal;
        }
        return output;
    }

    /// Returns whether the call passes on rows from its arguments, as `unnest` does, so that they
    /// may not match the query's column definition list. A function that is declared to return
    /// `record` builds its rows from that list.
    private static boolean needsRowCheck(Expr call) {
        if (call.type() != Oids.RECORD) {
            return false;
        }
        if (!(call instanceof Expr.FunctionCall function)) {
            return true;
        }
        var builtIn = BuiltInProcedures.of(function.function());
        return builtIn != null && builtIn.returnType() != Oids.RECORD;
    }

    private void check(PgRecord row, List<RowColumn> columns) {
        if (row.fields().length != columns.size()) {
            throw mismatch(
                    "Returned row contains %d attributes, but query expects %d."
                            .formatted(row.fields().length, columns.size()));
        }
        for (int i = 0; i < columns.size(); i++) {
            var given = row.types().get(i);
            var wanted = columns.get(i).type();
            if (given.oid() != wanted.oid()
                    && plain(given) != (wanted.kind() == TypeKind.DOMAIN ? 0 : plain(wanted))) {
                throw mismatch(
                        "Returned type %s at ordinal position %d, but query expects %s."
                                .formatted(
                                        TypeNames.format(given), i + 1, TypeNames.format(wanted)));
            }
        }
    }

    /// Returns the same oid for all types whose values are interchangeable without a conversion.
    private int plain(PgType type) {
        if (type.kind() == TypeKind.DOMAIN) {
            return plain(execution.type(type.base()));
        }
        return type.oid() == Oids.VARCHAR || type.oid() == Oids.UNKNOWN ? Oids.TEXT : type.oid();
    }

    private static SqlException mismatch(String detail) {
        return SqlErrors.typeMismatch(
                        "function return row and query-specified return row do not match")
                .withDetail(detail);
    }

    private void begin() {
        for (var call : calls) {
            open.add(call.values(Evaluator.NO_ROW, Evaluator.NO_ROW));
        }
        ordinal = 0;
    }

    /// Spreads a function's value over its output columns, and pads them with NULLs.
    private void spread(@Nullable Object value, int at, int width) {
        if (value instanceof PgRecord row) {
            int present = Math.min(width, row.fields().length);
            System.arraycopy(row.fields(), 0, output, at, present);
            Arrays.fill(output, at + present, at + width, null);
        } else {
            Arrays.fill(output, at, at + width, null);
            output[at] = value;
        }
    }

    @Override
    public void rewind() {
        open.clear();
    }

    @Override
    public void close() {}
}
