package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An ORDER BY over columns of a row.
public final class RowOrder implements Comparator<@Nullable Object[]> {

    /// A sort key: its column, type and direction.
    public record Key(int column, PgType type, boolean isDescending, boolean areNullsFirst) {}

    private final int[] columns;
    private final Comparator<Object>[] values;
    private final boolean[] areDescending;
    private final boolean[] areNullsFirst;

    @SuppressWarnings({"unchecked", "rawtypes"})
    public RowOrder(List<Key> keys) {
        int count = keys.size();
        columns = new int[count];
        values = new Comparator[count];
        areDescending = new boolean[count];
        areNullsFirst = new boolean[count];
        for (int i = 0; i < count; i++) {
            var key = keys.get(i);
            columns[i] = key.column();
            values[i] = of(key.type());
            areDescending[i] = key.isDescending();
            areNullsFirst[i] = key.areNullsFirst();
        }
    }

    /// Returns the comparator for a type's non-null values.
    public static Comparator<Object> of(PgType type) {
        return switch (type.oid()) {
            case Oids.INT4, Oids.DATE -> (a, b) -> Integer.compare((Integer) a, (Integer) b);
            case Oids.INT8, Oids.OID, Oids.TIMESTAMP, Oids.TIMESTAMPTZ, Oids.TIME ->
                    (a, b) -> Long.compare((Long) a, (Long) b);
            default -> type.codec()::compare;
        };
    }

    @Override
    public int compare(@Nullable Object[] a, @Nullable Object[] b) {
        for (int i = 0; i < columns.length; i++) {
            int order = compare(i, a[columns[i]], b[columns[i]]);
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }

    /// Compares two values by sort key number `key`.
    public int compare(int key, @Nullable Object a, @Nullable Object b) {
        if (a == null) {
            return b == null ? 0 : areNullsFirst[key] ? -1 : 1;
        }
        if (b == null) {
            return areNullsFirst[key] ? 1 : -1;
        }
        int order = values[key].compare(a, b);
        return areDescending[key] ? Integer.compare(0, order) : order;
    }
}
