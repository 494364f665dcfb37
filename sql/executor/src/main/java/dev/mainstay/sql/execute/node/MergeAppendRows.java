package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.store.RowOrder;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Merges sorted inputs into one sorted stream. Of equal rows, those of the earlier input come
/// first. PostgreSQL's counterpart is `nodeMergeAppend.c`.
final class MergeAppendRows implements Rows {
    /// The current row of an input.
    private record Head(int input, @Nullable Object[] row) {}

    private final List<Rows> inputs;
    private final PriorityQueue<Head> heads;
    private boolean hasBegun;

    /// The row that was returned last. Its input advances only at the next call.
    private @Nullable Head returned;

    MergeAppendRows(List<Rows> inputs, RowOrder order) {
        this.inputs = inputs;
        heads =
                new PriorityQueue<>((a, b) -> {
                    int difference = order.compare(a.row(), b.row());
                    return difference != 0 ? difference : Integer.compare(a.input(), b.input());
                });
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (!hasBegun) {
            hasBegun = true;
            for (int i = 0; i < inputs.size(); i++) {
                advance(i);
            }
        } else if (returned != null) {
            advance(returned.input());
        }
        returned = heads.poll();
        return returned == null ? null : returned.row();
    }

    private void advance(int input) {
        Interrupts.check();
        var row = inputs.get(input).next();
        if (row != null) {
            heads.add(new Head(input, row));
        }
    }

    @Override
    public void rewind() {
        hasBegun = false;
        heads.clear();
        inputs.forEach(Rows::rewind);
    }

    @Override
    public void close() {
        inputs.forEach(Rows::close);
    }
}
