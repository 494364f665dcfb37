package dev.mainstay.sql.table.write;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.store.RowStore;
import dev.mainstay.sql.function.TriggerCalls;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.scan.ScanProjection;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.SpilledElements;
import java.util.Iterator;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The transition tables (REFERENCING OLD TABLE, NEW TABLE) of one statement, table and event.
final class TransitionRows implements TriggerCalls.TransitionTables {

    private final TableLayout layout;
    private final PgType type;

    /// Each row of these stores has one record.
    private final RowStore before;

    private final RowStore now;

    /// Built when a trigger first asks. All rows have been written by then.
    private @Nullable PgArray allBefore;

    private @Nullable PgArray allNow;

    TransitionRows(TableLayout layout, Execution execution) {
        this.layout = layout;
        type = Objects.requireNonNull(execution.catalog().type(layout.table().rowType()));
        before = EventQueue.newStore(execution.transaction());
        now = EventQueue.newStore(execution.transaction());
        execution.onClose(before::close);
        execution.onClose(now::close);
    }

    void add(@Nullable Object @Nullable [] old, @Nullable Object @Nullable [] fresh) {
        add(before, old);
        add(now, fresh);
    }

    private void add(RowStore rows, @Nullable Object @Nullable [] row) {
        if (row != null) {
            rows.add(new Object[] {ScanProjection.record(layout, row, _ -> true)});
        }
    }

    @Override
    public PgArray before() {
        var all = allBefore == null ? asArray(before) : allBefore;
        allBefore = all;
        return all;
    }

    @Override
    public PgArray now() {
        var all = allNow == null ? asArray(now) : allNow;
        allNow = all;
        return all;
    }

    private PgArray asArray(RowStore rows) {
        if (rows.isOnDisk()) {
            SpilledElements all = () -> iterator(rows);
            return PgArray.of(type, new Object[] {all});
        }
        var reader = rows.read();
        return PgArray.of(type, Stream.generate(() -> record(reader)).limit(rows.size()).toArray());
    }

    private static Iterator<@Nullable Object> iterator(RowStore rows) {
        var reader = rows.read();
        return Stream.<@Nullable Object>generate(() -> record(reader))
                .limit(rows.size())
                .iterator();
    }

    private static @Nullable Object record(RowStore.Reader reader) {
        @Nullable Object @Nullable [] row = reader.next();
        if (row == null) {
            // A cursor may outlive the trigger that has opened it.
            throw SqlErrors.wrongState(
                    "a transition table cannot be read after its statement has ended");
        }
        return row[0];
    }
}
