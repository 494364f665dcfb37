package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.store.RowStore;

/// The rows of a recursive union's previous iteration.
final class WorkTable {

    /// The key under which a recursive union and its readers share the table.
    private record Key(int union) {}

    RowStore rows;

    private WorkTable(Execution execution) {
        rows = new RowStore(execution.memory().work());
    }

    static WorkTable of(int union, Execution execution) {
        return execution.shared(new Key(union), WorkTable.class, () -> new WorkTable(execution));
    }
}
