package dev.mainstay.sql.routine;

import dev.mainstay.sql.function.RowColumn;
import dev.mainstay.sql.type.PgRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The variables that take a row: one by one, or one that takes it as a whole.
///
/// @param isStrict whether there must be exactly one
record IntoTargets(List<AssignmentTarget> targets, boolean isStrict) {

    /// @param row null if there was none: then all become null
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
            frame.set(slot, frame.fitRow(record, wanted, slot.type()));
        }
    }
}
