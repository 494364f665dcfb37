package dev.mainstay.sql.table.layout;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.row.EtcdRows;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.row.RowCodec;
import dev.mainstay.sql.row.RowFormat;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.NamedTypes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.ValueIdentity;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The key ranges and encodings of a table's rows and index entries. Immutable; there is one for
/// each version of the table's descriptor.
///
/// Every key begins with `Keyspace.TABLE` and the storage number of the table or index. A row's key
/// continues with its primary key. If the table has none, or a deferrable one, it continues with
/// one of the `HiddenKeys`.
public final class TableLayout {

    public static final int PREFIX_BYTES = 5;

    private final Relation table;
    private final List<PgType> types;
    private final NamedTypes rowTypes;
    private final RowFormat codec;
    private final @Nullable IndexKeys primary;
    private final List<IndexKeys> secondary;

    public TableLayout(Relation table, IntFunction<PgType> typeOf) {
        this.table = table;
        types = new ArrayList<>();
        @Nullable Object[] missing = new @Nullable Object[table.columns().size()];
        for (var column : table.columns()) {
            // The type of a dropped column may have been dropped too. All user-defined types are
            // stored like `bytea`.
            boolean isGone = column.isDropped() && column.type() >= Oids.FIRST_USER_OID;
            var type = isGone ? Types.get(Oids.BYTEA) : typeOf.apply(column.type());
            types.add(type);
            var text = column.isDropped() ? null : column.missing();
            missing[column.number() - 1] =
                    text == null ? null : type.codec().parse(text, -1, Formats.DEFAULT);
        }
        rowTypes = rowTypes(table, types);
        codec =
                table.storage() == EtcdRows.STORAGE
                        ? new EtcdRows()
                        : new RowCodec(storedTypes(table, types), missing);
        IndexKeys first = null;
        secondary = new ArrayList<>();
        for (var index : table.indexes()) {
            if (index.holdsRows()) {
                first =
                        table.storage() == EtcdRows.STORAGE
                                ? new EtcdKeys(index, typeOf)
                                : new IndexKeys(index, table.storage(), typeOf);
            } else if (index.isReady()) {
                secondary.add(new IndexKeys(table, index, typeOf));
            }
        }
        primary = first;
    }

    /// A virtual column is a null `bytea`. So it takes no space, and its type can change freely.
    private static List<PgType> storedTypes(Relation table, List<PgType> types) {
        return table.columns().stream()
                .map(column ->
                        column.isVirtual() ? Types.get(Oids.BYTEA) : types.get(column.number() - 1))
                .toList();
    }

    private static NamedTypes rowTypes(Relation table, List<PgType> types) {
        var names = new ArrayList<String>();
        var present = new ArrayList<PgType>();
        for (var column : table.columns()) {
            // A dropped column keeps its field.
            names.add(column.isDropped() ? "" : column.name());
            present.add(column.isDropped() ? Types.get(Oids.VOID) : types.get(column.number() - 1));
        }
        return NamedTypes.of(names, present);
    }

    /// Returns the fields of the table's row type.
    public NamedTypes rowTypes() {
        return rowTypes;
    }

    /// Returns whether the columns' user-defined types are unchanged since this layout was built.
    @SuppressWarnings("ReferenceEquality") // a changed type is another object
    boolean hasCurrentTypes(IntFunction<PgType> typeOf) {
        for (var type : types) {
            if (type.oid() >= Oids.FIRST_USER_OID && typeOf.apply(type.oid()) != type) {
                return false;
            }
        }
        return true;
    }

    public Relation table() {
        return table;
    }

    public RowFormat codec() {
        return codec;
    }

    /// Decodes a row that a transaction has read. Its large values stay references.
    public @Nullable Object[] decode(
            byte[] key, byte[] value, int offset, Transaction transaction) {
        @Nullable Object[] row = new @Nullable Object[codec.columns()];
        codec.decodeAll(key, value, offset, row, LargeValues.chunks(transaction));
        return row;
    }

    /// Decodes the columns of the cursor's row at these positions, and leaves the others null.
    public @Nullable Object[] decode(KeyCursor stored, int[] positions, LargeValue.Chunks chunks) {
        @Nullable Object[] row = new @Nullable Object[codec.columns()];
        var key = stored.key();
        var bytes = stored.sharedBytes();
        int offset = stored.sharedOffset();
        if (positions.length == row.length) {
            codec.decodeAll(key, bytes, offset, row, chunks);
            return row;
        }
        for (int position : positions) {
            row[position] = codec.decode(key, bytes, offset, position, chunks);
        }
        return row;
    }

    public List<PgType> types() {
        return types;
    }

    /// Returns the encoder of the rows' keys, or null if the rows are numbered.
    public @Nullable IndexKeys primary() {
        return primary;
    }

    /// Returns the other indexes that writers must maintain.
    public List<IndexKeys> secondary() {
        return secondary;
    }

    /// Returns the encoder of a primary or secondary index, by oid.
    public IndexKeys keys(int index) {
        if (primary != null && primary.index().oid() == index) {
            return primary;
        }
        for (var keys : secondary) {
            if (keys.index().oid() == index) {
                return keys;
            }
        }
        throw new AssertionError("no index " + index + " on " + table.name());
    }

    /// Returns the prefix of the keys of all rows.
    public byte[] rowPrefix() {
        return table.storage() == EtcdRows.STORAGE
                ? new byte[] {Keyspace.KV}
                : prefix(table.storage());
    }

    /// Returns the prefix of all keys of a storage number. It is also the exclusive end for the
    /// previous number.
    public static byte[] prefix(int storage) {
        return begin(new KeyBuilder(), storage).toByteArray();
    }

    /// Returns whether the transaction has given the table its storage.
    public static boolean isPrivate(Relation table, Transaction transaction) {
        return transaction.privateRanges().contains(prefix(table.storage()));
    }

    public static KeyBuilder begin(KeyBuilder sink, int storage) {
        return sink.int1(Keyspace.TABLE).int4(storage);
    }

    /// Returns the key of a row in a table without a primary key.
    public static byte[] numbered(int storage, long number) {
        return begin(new KeyBuilder(), storage).int8(number).toByteArray();
    }

    /// Returns a row's key without the prefix that all rows of the table share.
    public static byte[] suffix(byte[] rowKey) {
        var suffix = new byte[rowKey.length - PREFIX_BYTES];
        System.arraycopy(rowKey, PREFIX_BYTES, suffix, 0, suffix.length);
        return suffix;
    }

    /// Returns whether two versions of a row agree in all columns that a foreign key could refer
    /// to.
    public boolean hasSameKeys(@Nullable Object[] before, @Nullable Object[] now) {
        return !hasKeyColumn(column -> !isSame(before[column - 1], now[column - 1]));
    }

    /// Returns whether a column has the same value in two versions of a row.
    public static boolean isSame(@Nullable Object before, @Nullable Object now) {
        return (before instanceof LargeValue && before.equals(now))
                || ValueIdentity.isSame(LargeValue.resolve(before), LargeValue.resolve(now));
    }

    /// Returns whether a foreign key could refer to one of these columns.
    public boolean hasKeyAmong(int[] columns) {
        return hasKeyColumn(key -> Arrays.stream(columns).anyMatch(column -> column == key));
    }

    private boolean hasKeyColumn(IntPredicate isWanted) {
        for (var index : table().indexes()) {
            boolean isKey = index.isKey() && !index.isComputed();
            for (int i = 0; isKey && i < index.parts().size(); i++) {
                if (isWanted.test(index.parts().get(i).column())) {
                    return true;
                }
            }
        }
        return false;
    }
}
