package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import org.jspecify.annotations.Nullable;

/// Estimates the heap size of values.
public final class ValueSize {

    private static final int HEADER = 16;
    private static final int REFERENCE = 4;
    private static final int BOXED = 16;
    private static final int OTHER = 48;

    private ValueSize() {}

    public static long of(@Nullable Object[] row) {
        long bytes = HEADER + (long) REFERENCE * row.length;
        for (var value : row) {
            bytes += of(value);
        }
        return bytes;
    }

    public static long of(@Nullable Object value) {
        return switch (value) {
            case null -> 0;
            case Integer _, Boolean _, Short _, Float _ -> BOXED;
            case Long _, Double _ -> BOXED + 8;
            case String text -> 2 * HEADER + 8 + text.length();
            case Bytes bytes -> 2 * HEADER + bytes.length();
            case byte[] bytes -> HEADER + bytes.length;
            case Object[] values -> of(values);
            case SparseVector vector -> OTHER + 2L * Float.BYTES * vector.elements().length;
            case FloatVector vector -> OTHER + (long) Float.BYTES * vector.dimensions();
            case RowId id -> OTHER + of(id.key());
            case PgArray array -> ofParts(array.elements());
            case PgRecord row -> ofParts(row.fields());
            case Hstore pairs -> HEADER + of(pairs.keys()) + of(pairs.values());
            case Cube cube -> OTHER + 2L * Double.BYTES * cube.dimensions();
            case Ltree path -> HEADER + of(path.text());
            case Lquery query -> OTHER + query.items().stream().mapToLong(ValueSize::of).sum();
            case Lquery.Item item -> OTHER + of(item.choices().toArray());
            case Ltxtquery query -> OTHER + of(query.postfix()) + of(query.words().toArray());
            case LabelPattern pattern -> HEADER + of(pattern.word());
            case Json json -> ofJson(json);
            case TsVector vector -> 2 * OTHER + vector.bytes().length + 8L * vector.size();
            case TsQuery query -> (long) OTHER * query.nodes().size() + query.encode().length;
            default -> OTHER;
        };
    }

    private static long ofParts(@Nullable Object[] parts) {
        // Parts can be shared, so the walk can be much longer than the value's memory suggests.
        Interrupts.check();
        return OTHER + of(parts);
    }

    private static long ofJson(Json json) {
        Interrupts.check();
        var binary = json.binary();
        if (binary != null) {
            return (long) HEADER + OTHER + binary.heapBytes();
        }
        return switch (json) {
            case Json.Text(String text) -> HEADER + of(text);
            case Json.Array array -> OTHER + of(array.elements());
            case Json.Members members -> OTHER + of(members.keys()) + of(members.values());
            case Json.Numeral _ -> HEADER + OTHER;
            case Json.Bool _, Json.Null _ -> 0;
        };
    }
}
