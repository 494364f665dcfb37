package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.RowId;
import java.util.Arrays;
import java.util.Iterator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads the rows that values of `ctid` name, each once and in the order of their keys.
/// PostgreSQL's counterpart is `nodeTidscan.c`.
public final class TidScan implements Rows {

    private final Execution execution;
    private final @Nullable StepStatistics actual;
    private final ScanSource source;
    private final byte[] prefix;
    private final ScanProjection shape;
    private final Evaluator sought;
    private final Evaluator filter;
    private @Nullable Iterator<Bytes> keys;

    public TidScan(Plan.IndexScan plan, ScanSource source, Execution execution) {
        this.execution = execution;
        actual = execution.statistics(plan);
        this.source = source;
        prefix = source.layout().rowPrefix();
        shape = new ScanProjection(source, plan.columns());
        sought = Evaluators.compile(plan.keys().getFirst().expressions().getFirst(), execution);
        filter = Evaluators.condition(plan.filter(), execution);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (keys == null) {
            keys = keys();
        }
        while (keys.hasNext()) {
            execution.checkCancelled();
            var key = keys.next().bytes();
            var stored = source.get(key);
            if (stored != null) {
                @Nullable Object[] row = shape.of(key, stored);
                if (filter.isTrue(row, Evaluator.NO_ROW)) {
                    return shape.complete(row);
                }
                if (actual != null) {
                    actual.removedByFilter++;
                }
            }
        }
        return null;
    }

    private Iterator<Bytes> keys() {
        var value = sought.value(Evaluator.NO_ROW, Evaluator.NO_ROW);
        var found = new TreeSet<Bytes>();
        for (var tid :
                value instanceof PgArray array
                        ? array.elements()
                        : new @Nullable Object[] {value}) {
            Interrupts.check();
            if (tid instanceof RowId id) {
                if (isOfTable(id.key().bytes())) {
                    found.add(id.key());
                }
            } else if (tid != null && !RowId.isBlockBoundary(tid)) {
                throw RowId.notComparable();
            }
        }
        return found.iterator();
    }

    private boolean isOfTable(byte[] key) {
        return key.length >= prefix.length
                && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    @Override
    public void allowUnread() {
        shape.allowUnread();
    }

    @Override
    public void rewind() {
        keys = null;
    }

    @Override
    public void close() {}
}
