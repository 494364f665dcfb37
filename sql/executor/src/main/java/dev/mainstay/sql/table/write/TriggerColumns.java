package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.function.TriggerCalls;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.table.layout.LargeValues;
import java.util.BitSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Tells which columns a row trigger may read, by their positions. The large values of other
/// columns pass through the trigger as references. Belongs to one statement's thread.
final class TriggerColumns implements IntPredicate {

    private final Relation table;
    private final Trigger trigger;
    private final @Nullable Expr condition;
    private final TriggerCalls calls;

    /// Computed for the first row that has a large value.
    private @Nullable BitSet read;

    /// @param condition the WHEN clause, or null
    TriggerColumns(Relation table, Trigger trigger, @Nullable Expr condition, TriggerCalls calls) {
        this.table = table;
        this.trigger = trigger;
        this.condition = condition;
        this.calls = calls;
    }

    @Override
    public boolean test(int position) {
        if (read == null) {
            read = find();
        }
        return read.get(position);
    }

    private BitSet find() {
        int count = table.columns().size();
        var found = new BitSet();
        // The function of a deferred trigger may be replaced before it runs.
        var names = trigger.isDeferrable() ? null : calls.fieldsRead(trigger);
        var columns = table.columns().stream().map(Column::name).toList();
        // A name that is no column may be a function of the whole row.
        boolean isWhole = names == null || !columns.containsAll(names) || isInCondition(count);
        for (int i = 0; i < count; i++) {
            found.set(
                    i,
                    isWhole
                            || (names != null && names.contains(columns.get(i)))
                            || isInCondition(i));
        }
        return found;
    }

    private boolean isInCondition(int position) {
        return condition != null
                && (LargeValues.uses(condition, 0, position)
                        || LargeValues.uses(condition, 1, position));
    }
}
