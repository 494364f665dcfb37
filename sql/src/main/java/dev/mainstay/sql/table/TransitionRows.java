package dev.mainstay.sql.table;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.TriggerCalls;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The transition tables (REFERENCING OLD TABLE, NEW TABLE) of one statement, table and event.
final class TransitionRows implements TriggerCalls.TransitionTables {

    private final TableLayout layout;
    private final Execution execution;
    private final PgType type;
    private final List<PgRecord> before = new ArrayList<>();
    private final List<PgRecord> now = new ArrayList<>();

    /// Built when a trigger first asks. All rows have been written by then.
    private @Nullable PgArray allBefore;

    private @Nullable PgArray allNow;

    TransitionRows(TableLayout layout, Execution execution) {
        this.layout = layout;
        this.execution = execution;
        type = Objects.requireNonNull(execution.catalog().type(layout.table().rowType()));
    }

    void add(@Nullable Object @Nullable [] old, @Nullable Object @Nullable [] fresh) {
        add(before, old);
        add(now, fresh);
    }

    private void add(List<PgRecord> rows, @Nullable Object @Nullable [] row) {
        if (row != null) {
            var record = ScanProjection.record(layout, row, _ -> true);
            execution.memory().reserve(ValueSize.of(record));
            rows.add(record);
        }
    }

    @Override
    public PgArray before() {
        var all = allBefore == null ? PgArray.of(type, before.toArray()) : allBefore;
        allBefore = all;
        return all;
    }

    @Override
    public PgArray now() {
        var all = allNow == null ? PgArray.of(type, now.toArray()) : allNow;
        allNow = all;
        return all;
    }
}
