package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.row.KeyForm;
import dev.mainstay.sql.row.KeySink;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Makes the keys of one index. An entry's key has the storage number and, for each column, 1 and
/// the value, or one byte for NULL: 0 where NULLs come first, else 2. An entry that need not be
/// unique, or has a NULL, goes on with the row's own key, so that it differs from all others.
///
/// An entry's value says where its row is: 1 and the row's key without its storage number, or 0
/// and, in four bytes, how many of the last bytes of the entry's key they are.
public class IndexKeys {

    private static final int IN_KEY = 0;
    private static final int IN_VALUE = 1;

    private final Relation.Index index;
    private final int storage;
    private final List<KeyForm> forms = new ArrayList<>();

    IndexKeys(Relation.Index index, int storage, IntFunction<PgType> typeOf) {
        this.index = index;
        this.storage = storage;
        for (var part : index.parts()) {
            var type = typeOf.apply(part.type());
            while (type.kind() == TypeKind.DOMAIN) {
                type = typeOf.apply(type.base());
            }
            forms.add(KeyForm.of(type, part.keyVersion()));
        }
    }

    public Relation.Index index() {
        return index;
    }

    /// The beginning of all keys whose first columns have these values; with all columns, the key
    /// of a unique entry.
    public KeySink prefix(KeySink sink, @Nullable Object[] values, int count) {
        sink.int1(Keyspace.TABLE).int4(storage);
        for (int i = 0; i < count; i++) {
            column(sink, i, values[i]);
        }
        return sink;
    }

    /// Writes one column.
    void column(KeySink sink, int place, @Nullable Object value) {
        var part = index.parts().get(place);
        if (value == null) {
            sink.int1(part.areNullsFirst() ? 0 : 2);
            return;
        }
        sink.int1(1);
        int begin = sink.length();
        forms.get(place).write(sink, value);
        if (part.isDescending()) {
            sink.complement(begin);
        }
    }

    /// Writes what all values of the next column have in common, and NULL has not.
    void anyValue(KeySink sink) {
        sink.int1(1);
    }

    /// The end of the entries whose last bound value is that of `bound`.
    byte[] behind(byte[] bound) {
        return after(bound);
    }

    /// Whether two rows with these values may never both exist.
    boolean isUnique(@Nullable Object[] values) {
        return !index.isDeferrable() && isKey(values);
    }

    /// Whether two rows with these values break a constraint, at once or when it is checked.
    boolean isKey(@Nullable Object[] values) {
        if (!index.isUnique()) {
            return false;
        }
        if (index.areNullsDistinct()) {
            for (var value : values) {
                if (value == null) {
                    return false;
                }
            }
        }
        return true;
    }

    /// The key and value of the entry for the row with key `rowKey`.
    Entry entry(@Nullable Object[] values, byte[] rowKey) {
        var suffix = TableLayout.suffix(rowKey);
        var sink = prefix(new KeySink(), values, values.length);
        if (isUnique(values)) {
            var value = new KeySink().int1(IN_VALUE).raw(suffix).toByteArray();
            return new Entry(sink.toByteArray(), value, true);
        }
        var value = new KeySink().int1(IN_KEY).int4(suffix.length).toByteArray();
        return new Entry(sink.raw(suffix).toByteArray(), value, false);
    }

    /// An index entry. `isUnique`: no other row may have this key.
    record Entry(byte[] key, byte[] value, boolean isUnique) {}

    /// The key of the row that an entry leads to, in table storage `rows`.
    static byte[] rowKey(int rows, byte[] key, byte[] value, int offset) {
        var sink = TableLayout.begin(new KeySink(), rows);
        if (value[offset] == IN_VALUE) {
            sink.raw(value, offset + 1, value.length - offset - 1);
        } else {
            int length = 0;
            for (int i = 1; i <= 4; i++) {
                length = (length << 8) | (value[offset + i] & 0xFF);
            }
            sink.raw(key, key.length - length, length);
        }
        return sink.toByteArray();
    }

    /// The end of all keys that begin with `prefix`.
    static byte[] after(byte[] prefix) {
        var end = prefix.clone();
        int last = end.length - 1;
        while (end[last] == (byte) 0xFF) {
            end[last--] = 0;
        }
        end[last]++;
        return end;
    }
}
