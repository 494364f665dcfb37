package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.row.EtcdRows;
import dev.mainstay.sql.row.KeySink;
import dev.mainstay.sql.row.RowCodec;
import dev.mainstay.sql.row.RowForm;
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

/// Where a table's rows and index entries lie, and in which form. Immutable, one for each version
/// of the table's descriptor.
///
/// Every key begins with the byte of SQL's tables and the storage number of the table or the index.
/// With a primary key, rows lie under its columns; without, or if it is deferrable, under a number
/// that counts up.
public final class TableLayout {

    private static final int PREFIX_BYTES = 5;

    private final Relation table;
    private final List<PgType> types;
    private final NamedTypes rowTypes;
    private final RowForm codec;
    private final @Nullable IndexKeys primary;
    private final List<IndexKeys> secondary;

    public TableLayout(Relation table, IntFunction<PgType> typeOf) {
        this.table = table;
        types = new ArrayList<>();
        @Nullable Object[] missing = new @Nullable Object[table.columns().size()];
        for (var column : table.columns()) {
            // The type of a dropped column may be gone; all that users make lie in rows as bytes.
            boolean isGone = column.isDropped() && column.type() >= Oids.FIRST_OF_USERS;
            var type = isGone ? Types.get(Oids.BYTEA) : typeOf.apply(column.type());
            types.add(type);
            var text = column.isDropped() ? null : column.missing();
            missing[column.number() - 1] =
                    text == null ? null : type.codec().parse(text, -1, Formats.DEFAULT);
        }
        rowTypes = rowTypes(table, types);
        codec = table.storage() == EtcdRows.STORAGE ? new EtcdRows() : new RowCodec(types, missing);
        IndexKeys first = null;
        secondary = new ArrayList<>();
        for (var index : table.indexes()) {
            if (index.holdsRows()) {
                first =
                        table.storage() == EtcdRows.STORAGE
                                ? new EtcdKeys(index, typeOf)
                                : new IndexKeys(index, table.storage(), typeOf);
            } else if (index.isReady()) {
                secondary.add(new IndexKeys(index, index.storage(), typeOf));
            }
        }
        primary = first;
    }

    private static NamedTypes rowTypes(Relation table, List<PgType> types) {
        var names = new ArrayList<String>();
        var present = new ArrayList<PgType>();
        for (var column : table.columns()) {
            // A dropped column stays a field.
            names.add(column.isDropped() ? "" : column.name());
            present.add(column.isDropped() ? Types.get(Oids.VOID) : types.get(column.number() - 1));
        }
        return NamedTypes.of(names, present);
    }

    /// What a row has as a value.
    public NamedTypes rowTypes() {
        return rowTypes;
    }

    /// Whether types that users can change are still as they were.
    @SuppressWarnings("ReferenceEquality") // a changed type is another object
    boolean isOf(IntFunction<PgType> typeOf) {
        for (var type : types) {
            if (type.oid() >= Oids.FIRST_OF_USERS && typeOf.apply(type.oid()) != type) {
                return false;
            }
        }
        return true;
    }

    public Relation table() {
        return table;
    }

    public RowForm codec() {
        return codec;
    }

    public List<PgType> types() {
        return types;
    }

    /// How keys of rows are made; null for a table whose rows have numbers.
    public @Nullable IndexKeys primary() {
        return primary;
    }

    /// All other indexes that writers maintain.
    public List<IndexKeys> secondary() {
        return secondary;
    }

    /// The key forms of an index, whichever it is.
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

    /// Where the keys of all rows begin.
    byte[] first() {
        return table.storage() == EtcdRows.STORAGE
                ? new byte[] {Keyspace.KV}
                : prefix(table.storage());
    }

    /// The beginning of all keys of a storage number, and the end of those of the number before.
    public static byte[] prefix(int storage) {
        return begin(new KeySink(), storage).toByteArray();
    }

    static KeySink begin(KeySink sink, int storage) {
        return sink.int1(Keyspace.TABLE).int4(storage);
    }

    /// The key of a row that has no primary key.
    static byte[] numbered(int storage, long number) {
        return begin(new KeySink(), storage).int8(number).toByteArray();
    }

    /// What tells a row from the others of its table: its key without the storage number.
    static byte[] suffix(byte[] rowKey) {
        var suffix = new byte[rowKey.length - PREFIX_BYTES];
        System.arraycopy(rowKey, PREFIX_BYTES, suffix, 0, suffix.length);
        return suffix;
    }

    /// Whether two versions of a row agree in all columns that a foreign key could refer to.
    boolean hasSameKeys(@Nullable Object[] before, @Nullable Object[] now) {
        return !hasKeyColumn(column -> !ValueIdentity.isSame(before[column - 1], now[column - 1]));
    }

    /// Whether a foreign key could refer to one of these columns.
    boolean hasKeyAmong(int[] columns) {
        return hasKeyColumn(key -> Arrays.stream(columns).anyMatch(column -> column == key));
    }

    private boolean hasKeyColumn(IntPredicate isWanted) {
        for (var index : table().indexes()) {
            boolean isKey =
                    index.isUnique()
                            && index.predicate() == null
                            && index.parts().stream().allMatch(part -> part.expression() == null);
            for (int i = 0; isKey && i < index.parts().size(); i++) {
                if (isWanted.test(index.parts().get(i).column())) {
                    return true;
                }
            }
        }
        return false;
    }
}
