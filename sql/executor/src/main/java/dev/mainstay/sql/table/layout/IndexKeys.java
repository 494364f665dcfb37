package dev.mainstay.sql.table.layout;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.index.TokenIndex;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.KeyDecoder;
import dev.mainstay.sql.row.KeyEncoder;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Encodes the entries of one index. Part of the disk format.
///
/// An entry's key has the storage number and, for each column, the byte 1 and the value. NULL is a
/// single byte: 0 for NULLS FIRST, else 2. An entry that need not be unique, or has a NULL, ends
/// with the row's key, so that it differs from all others.
///
/// In an index of another method than btree, a token of [TokenIndex] stands for the columns.
///
/// An entry's value locates the row: either 1 and the row's key without its storage number, or 0
/// and the length (four bytes) of the row's key at the end of the entry's key. [IncludedValues] may
/// follow the second form. In front of them, the first form is 2, the length and the row's key.
///
/// The [EntryRecords] of an index lie behind its entries, under the same storage number.
public class IndexKeys {

    private static final int IN_KEY = 0;
    private static final int IN_VALUE = 1;
    private static final int BEFORE_INCLUDED = 2;

    /// A key cannot be split, so it must fit into one command of the log.
    private static final int KEY_BYTES_MAX = 11 << 20;

    private static final IndexRange NON_NULL = new IndexRange(new byte[] {1}, new byte[] {2});

    private final Index index;
    private final int storage;
    private final List<KeyEncoder> forms = new ArrayList<>();
    private final @Nullable TokenIndex tokens;
    private final @Nullable IncludedValues included;

    /// Creates the encoder of the keys alone.
    public IndexKeys(Index index, int storage, IntFunction<PgType> typeOf) {
        this(index, storage, typeOf, null);
    }

    /// Creates the encoder of a secondary index's entries.
    public IndexKeys(Relation table, Index index, IntFunction<PgType> typeOf) {
        this(
                index,
                index.storage(),
                typeOf,
                index.storedColumns().isEmpty() ? null : new IncludedValues(table, index, typeOf));
    }

    private IndexKeys(
            Index index,
            int storage,
            IntFunction<PgType> typeOf,
            @Nullable IncludedValues included) {
        this.included = included;
        this.index = index;
        this.storage = storage;
        tokens = index.isBtree() ? null : new TokenIndex(index, typeOf);
        for (var part : tokens == null ? index.parts() : List.<Index.Part>of()) {
            var type = typeOf.apply(part.type()).baseType(typeOf);
            forms.add(
                    part.collator().isCurrent()
                            ? KeyEncoder.of(part.collator().applyTo(type), part.keyVersion())
                            : (_, _) -> {
                                throw otherCollatorVersion();
                            });
        }
    }

    /// Returns the error for keys that this node would compute differently from the stored ones.
    private SqlException otherCollatorVersion() {
        return SqlErrors.wrongState(
                        "index \"%s\" was built with another version of its collation"
                                .formatted(index.name()))
                .withDetail("This node has another version of ICU, and can only read the table.")
                .withHint("Run the same version on all nodes, and then REINDEX the database.");
    }

    public Index index() {
        return index;
    }

    /// Returns null if the entries hold no values.
    public @Nullable IncludedValues included() {
        return included;
    }

    /// Returns null for a btree.
    public @Nullable TokenIndex tokens() {
        return tokens;
    }

    /// Returns how many of the first columns a [#prefix] can have. In any index but a btree, rows
    /// with other values may have the same prefix.
    public int prefixColumns() {
        return tokens == null
                ? index.parts().size()
                : tokens.isScalar(0) && index.parts().getFirst().collator().isCurrent() ? 1 : 0;
    }

    /// Writes the prefix of all keys whose first `count` columns have these values. With all
    /// columns, the prefix is the key of a unique entry.
    public KeyBuilder prefix(KeyBuilder sink, @Nullable Object[] values, int count) {
        sink.int1(Keyspace.TABLE).int4(storage);
        for (int i = 0; i < count; i++) {
            column(sink, i, values[i]);
        }
        return sink;
    }

    /// Writes one column.
    public void column(KeyBuilder sink, int position, @Nullable Object value) {
        if (tokens != null) {
            sink.raw(tokens.token(position, value));
            return;
        }
        var part = index.parts().get(position);
        if (value == null) {
            sink.int1(part.areNullsFirst() ? 0 : 2);
            return;
        }
        sink.int1(1);
        int begin = sink.length();
        forms.get(position).write(sink, value);
        if (part.isDescending()) {
            sink.complement(begin);
        }
    }

    /// Returns the range of a column's non-null values.
    public IndexRange nonNullRange() {
        return NON_NULL;
    }

    /// Returns the exclusive end of the entries that have the column values encoded in `bound`.
    byte[] endOfValue(byte[] bound) {
        return endOfPrefix(bound);
    }

    /// Returns whether two rows with these values may never exist together, not even within a
    /// statement.
    public boolean isUnique(@Nullable Object[] values) {
        return !index.isDeferrable() && isConstrained(values);
    }

    /// Returns whether two rows with these values violate a unique constraint, be it immediate or
    /// deferrable.
    public boolean isConstrained(@Nullable Object[] values) {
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

    /// Returns the entries for the row with key `rowKey`, in ascending order.
    public List<Entry> entries(@Nullable Object[] values, byte[] rowKey, @Nullable Object[] row) {
        if (tokens == null) {
            var entry = entry(values, rowKey);
            return List.of(included == null ? entry : entry.with(included.encode(row)));
        }
        if (!index.parts().stream().allMatch(part -> part.collator().isCurrent())) {
            throw otherCollatorVersion();
        }
        var distinct = new TreeSet<byte[]>(Arrays::compareUnsigned);
        tokens.tokens(values, distinct::add);
        var suffix = TableLayout.suffix(rowKey);
        var value = value(suffix, false);
        var entries = new CheckedList<Entry>();
        var sink = new KeyBuilder();
        for (var token : distinct) {
            sink.truncate(0);
            entries.add(
                    new Entry(
                            checked(TableLayout.begin(sink, storage).raw(token).raw(suffix)),
                            value,
                            false));
        }
        return entries;
    }

    /// Returns the entry of a btree for the row with key `rowKey`, without [IncludedValues].
    public Entry entry(@Nullable Object[] values, byte[] rowKey) {
        var suffix = TableLayout.suffix(rowKey);
        var sink = prefix(new KeyBuilder(), values, values.length);
        boolean isUnique = isUnique(values);
        return new Entry(
                checked(isUnique ? sink : sink.raw(suffix)), value(suffix, isUnique), isUnique);
    }

    /// Returns the value of a row's entries.
    ///
    /// @param suffix the row's key without its storage number
    public static byte[] value(byte[] suffix, boolean isUnique) {
        var sink = new KeyBuilder();
        return (isUnique ? sink.int1(IN_VALUE).raw(suffix) : sink.int1(IN_KEY).int4(suffix.length))
                .toByteArray();
    }

    /// Returns whether the key of a btree's entry begins with a row's values, up to the first
    /// expression.
    ///
    /// @param row returns the value at a position of the row
    public boolean hasPlainColumnsOf(byte[] key, IntFunction<@Nullable Object> row) {
        var sink = TableLayout.begin(new KeyBuilder(), storage);
        var parts = index.parts();
        for (int i = 0; i < index.plainColumns() && parts.get(i).collator().isCurrent(); i++) {
            column(sink, i, LargeValue.resolve(row.apply(parts.get(i).column() - 1)));
        }
        int length = sink.length();
        return key.length >= length && Arrays.equals(key, 0, length, sink.toByteArray(), 0, length);
    }

    /// Returns a key that is to be stored or locked, or throws 54000 if it is too large.
    public byte[] checked(KeyBuilder key) {
        if (key.length() > KEY_BYTES_MAX) {
            throw SqlErrors.limitExceeded(
                            "index row requires %d bytes, maximum size is %d"
                                    .formatted(key.length(), KEY_BYTES_MAX))
                    .withHint("Consider an index on an MD5 hash of the value.");
        }
        return key.toByteArray();
    }

    /// An index entry. `isUnique`: no other row may have this key.
    public record Entry(byte[] key, byte[] value, boolean isUnique) {
        private Entry with(byte[] included) {
            if (included.length == 0) {
                return this;
            }
            var sink =
                    isUnique
                            ? new KeyBuilder()
                                    .int1(BEFORE_INCLUDED)
                                    .int4(value.length - 1)
                                    .raw(value, 1, value.length - 1)
                            : new KeyBuilder().raw(value);
            return new Entry(key, sink.raw(included).toByteArray(), isUnique);
        }
    }

    /// Returns where the [IncludedValues] of a stored entry begin, or -1 if it has none.
    public static int includedOffset(byte[] value, int offset) {
        int begin =
                switch (value[offset]) {
                    case IN_VALUE -> value.length;
                    case IN_KEY -> offset + 1 + Integer.BYTES;
                    default -> offset + 1 + Integer.BYTES + rowKeyLength(value, offset);
                };
        return begin < value.length ? begin : -1;
    }

    /// Returns whether a stored value is that of a unique entry.
    public static boolean isUniqueEntry(byte[] value, int offset) {
        return value[offset] != IN_KEY;
    }

    /// Returns the key of the row that an entry points to.
    ///
    /// @param rows the table's storage number
    public static byte[] rowKey(int rows, byte[] key, byte[] value, int offset) {
        var sink = TableLayout.begin(new KeyBuilder(), rows);
        if (value[offset] == IN_VALUE) {
            sink.raw(value, offset + 1, value.length - offset - 1);
        } else if (value[offset] == BEFORE_INCLUDED) {
            sink.raw(value, offset + 1 + Integer.BYTES, rowKeyLength(value, offset));
        } else {
            int length = rowKeyLength(value, offset);
            sink.raw(key, key.length - length, length);
        }
        return sink.toByteArray();
    }

    /// Moves `source` to the first column of the key of the row that an entry points to.
    public static void beginAtRowKey(
            KeyDecoder.Source source, byte[] key, byte[] value, int offset) {
        if (value[offset] == IN_VALUE) {
            source.begin(value, offset + 1);
        } else if (value[offset] == BEFORE_INCLUDED) {
            source.begin(value, offset + 1 + Integer.BYTES);
        } else {
            source.begin(key, key.length - rowKeyLength(value, offset));
        }
    }

    /// Returns how many bytes at the end of an entry's key are the row's key. The entry must not be
    /// unique.
    public static int rowKeyLength(byte[] value, int offset) {
        return ByteBuffer.wrap(value).getInt(offset + 1);
    }

    /// Returns the exclusive end of all keys that begin with `prefix`.
    public static byte[] endOfPrefix(byte[] prefix) {
        var end = prefix.clone();
        int last = end.length - 1;
        while (end[last] == (byte) 0xFF) {
            end[last--] = 0;
        }
        end[last]++;
        return end;
    }
}
