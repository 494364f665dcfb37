package dev.mainstay.sql.routine;

import dev.mainstay.sql.function.RowColumn;
import dev.mainstay.sql.type.PgRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The targets of INTO or of a FOR loop: one variable for each column, or one for the whole row.
///
/// @param isStrict whether the query must return exactly one row
record IntoTargets(List<AssignmentTarget> targets, boolean isStrict) {

    /// Assigns a row to the targets. A null `row` sets them all to null.
    void set(Frame frame, List<RowColumn> columns, @Nullable Object @Nullable [] row) {
        var first = targets.getFirst();
        if (targets.size() == 1 && first.takesRow(frame)) {
            setRow(frame, first, columns, row);
            return;
        }
        for (int i = 0; i < targets.size(); i++) {
            var target = targets.get(i);
            if (row != null && i < columns.size()) {
                target.set(frame, row[i], columns.get(i).type().oid());
            } else {
                target.set(frame, null, target.isWhole() ? target.slot().type() : 0);
            }
        }
    }

    private static void setRow(
            Frame frame,
            AssignmentTarget target,
            List<RowColumn> columns,
            @Nullable Object @Nullable [] row) {
        var slot = target.slot();
        var types = RowTypes.of(columns);
        var fields = row == null ? new @Nullable Object[columns.size()] : row.clone();
        var record = RowTypes.record(types, fields);
        if (slot.isRecord()) {
            frame.set(slot, record);
            return;
        }
        var wanted = RowTypes.of(frame.catalog(), slot.type());
        if (wanted == null) {
            frame.set(slot, record);
        } else if (row == null) {
            @Nullable Object[] nulls = new @Nullable Object[wanted.size()];
            frame.set(slot, new PgRecord(slot.type(), wanted, nulls));
        } else {
            frame.set(slot, frame.coerceRow(record, wanted, slot.type()));
        }
    }
}
