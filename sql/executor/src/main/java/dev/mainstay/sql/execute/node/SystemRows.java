package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.type.NamedTypes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Scans a computed relation of `pg_catalog`.
final class SystemRows implements Rows {

    private static final int TABLE_OID = -6;

    private final Plan.SystemScan scan;
    private final Execution execution;
    private final @Nullable StepStatistics actual;
    private final Evaluator condition;
    private final Evaluator[] pins;
    private final @Nullable Object[] output;
    private @Nullable Iterator<@Nullable Object[]> source;
    private @Nullable List<PgType> types;

    SystemRows(Plan.SystemScan scan, Execution execution) {
        this.scan = scan;
        this.execution = execution;
        actual = execution.statistics(scan);
        condition = Evaluators.condition(scan.filter(), execution);
        pins = Evaluators.compile(scan.pins().stream().map(Plan.Pin::value).toList(), execution);
        output = new @Nullable Object[scan.width()];
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        var rows = source == null ? begin() : source;
        while (rows.hasNext()) {
            execution.checkCancelled();
            var row = rows.next();
            for (int i = 0; i < output.length; i++) {
                output[i] = value(row, scan.columns()[i]);
            }
            if (condition.isTrue(output, Evaluator.NO_ROW)) {
                return output;
            }
            if (actual != null) {
                actual.removedByFilter++;
            }
        }
        return null;
    }

    private Iterator<@Nullable Object[]> begin() {
        var values = new HashMap<Integer, @Nullable Object>();
        for (int i = 0; i < pins.length; i++) {
            values.put(
                    scan.pins().get(i).attribute(),
                    pins[i].value(Evaluator.NO_ROW, Evaluator.NO_ROW));
        }
        // An outer join often pins a null, which no row equals.
        Iterator<@Nullable Object[]> begun =
                values.containsValue(null)
                        ? Collections.emptyIterator()
                        : execution.env().engine().systemTables().rows(scan.relation(), values);
        source = begun;
        return begun;
    }

    private @Nullable Object value(@Nullable Object[] row, int attribute) {
        if (attribute > 0) {
            return row[attribute - 1];
        }
        if (attribute == 0) {
            return whole(row);
        }
        return attribute == TABLE_OID
                ? (Object) Integer.toUnsignedLong(Shape18.shownOid(scan.relation()))
                : null;
    }

    private PgRecord whole(@Nullable Object[] row) {
        var relation = Objects.requireNonNull(execution.catalog().relation(scan.relation()));
        if (types == null) {
            var columns = relation.columns();
            types =
                    NamedTypes.of(
                            columns.stream().map(Column::name).toList(),
                            columns.stream().map(column -> execution.type(column.type())).toList());
        }
        int type = relation.rowType() == 0 ? Oids.RECORD : relation.rowType();
        return new PgRecord(type, types, Arrays.copyOf(row, types.size()));
    }

    @Override
    public void rewind() {
        source = null;
    }

    @Override
    public void close() {}
}
