package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.store.HashableEquality;
import dev.mainstay.sql.plan.tree.Plan;
import org.jspecify.annotations.Nullable;

/// Drops each row that equals the previous row in the given columns.
final class UniqueRows implements Rows {

    private final Execution execution;
    private final Rows input;
    private final int[] columns;
    private final HashableEquality[] equalities;
    private @Nullable Object @Nullable [] last;

    UniqueRows(Plan.Unique unique, Execution execution) {
        this.execution = execution;
        input = execution.open(unique.input());
        columns = unique.columns();
        equalities = HashableEquality.of(unique.equalities(), execution::type);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        for (var row = input.next(); row != null; row = input.next()) {
            if (last == null || !isEqual(last, row)) {
                last = row.clone();
                return row;
            }
            execution.checkCancelled();
        }
        return null;
    }

    private boolean isEqual(@Nullable Object[] a, @Nullable Object[] b) {
        for (int i = 0; i < columns.length; i++) {
            if (!HashableEquality.areSame(equalities[i], a[columns[i]], b[columns[i]])) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void rewind() {
        last = null;
        input.rewind();
    }

    @Override
    public void close() {
        input.close();
    }
}
