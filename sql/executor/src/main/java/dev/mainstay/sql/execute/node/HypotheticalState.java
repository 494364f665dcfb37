package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.store.HashableEquality;
import dev.mainstay.sql.execute.store.KeyTable;
import dev.mainstay.sql.execute.store.RowOrder;
import dev.mainstay.sql.function.Aggregate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of `rank`, `dense_rank`, `percent_rank` and `cume_dist` WITHIN GROUP. They rank a
/// hypothetical row within the group, for which counting the rows before it is enough.
final class HypotheticalState implements Aggregate.State {

    static final Aggregate NONE =
            _ -> {
                throw new AssertionError("a hypothetical-set aggregate has a state of its own");
            };

    private static final int RANK = 3986;
    private static final int PERCENT_RANK = 3988;
    private static final int CUME_DIST = 3990;
    private static final int DENSE_RANK = 3992;

    private final int function;
    private final int columns;
    private final RowOrder order;
    private final @Nullable Object[] hypothetical;
    private final KeyTable before;
    private long rows;
    private long less;
    private long equal;

    HypotheticalState(int function, @Nullable Object[] direct, List<RowOrder.Key> keys) {
        this.function = function;
        columns = direct.length;
        order = new RowOrder(keys);
        // A row holds the arguments, and then the same values as sort keys.
        hypothetical = new @Nullable Object[columns * 2];
        System.arraycopy(direct, 0, hypothetical, 0, columns);
        System.arraycopy(direct, 0, hypothetical, columns, columns);
        var equalities = new HashableEquality[columns];
        for (int i = 0; i < columns; i++) {
            equalities[i] = new HashableEquality.OfType(keys.get(i).type());
        }
        before = new KeyTable(equalities);
    }

    static boolean isFor(int function) {
        return function == RANK
                || function == PERCENT_RANK
                || function == CUME_DIST
                || function == DENSE_RANK;
    }

    @Override
    public void add(@Nullable Object[] row) {
        rows++;
        int place = order.compare(row, hypothetical);
        if (place < 0) {
            less++;
            if (function == DENSE_RANK) {
                before.add(row);
            }
        } else if (place == 0) {
            equal++;
        }
    }

    @Override
    public Object result() {
        return switch (function) {
            case RANK -> less + 1;
            case DENSE_RANK -> before.size() + 1L;
            case PERCENT_RANK -> rows == 0 ? 0.0 : (double) less / rows;
            default -> (double) (less + equal + 1) / (rows + 1);
        };
    }

    @Override
    public long bytes() {
        return 256 + before.bytes();
    }
}
