package dev.mainstay.sql;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import org.jspecify.annotations.Nullable;

/// The rows of a statement. Closing them also closes the statement's execution.
record ExecutionRows(Rows rows, Execution execution) implements Rows {

    @Override
    public @Nullable Object @Nullable [] next() {
        return rows.next();
    }

    @Override
    public void expect(long count) {
        rows.expect(count);
    }

    @Override
    public void rewind() {
        rows.rewind();
    }

    @Override
    public void close() {
        try {
            rows.close();
        } finally {
            execution.close();
        }
    }
}
