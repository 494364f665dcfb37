package dev.mainstay.sql.table.layout;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Encodes the records in which an index with an expression or a predicate lists the entries that
/// it made for each row. Part of the disk format.
///
/// A function that is declared IMMUTABLE may still give another result in another session, or fail.
/// With a record, removing a row's entries evaluates nothing. A row without entries has no record.
///
/// A record's key has the index's storage number, the byte 255, which begins no entry, and the
/// row's key. So records are loaded, copied and dropped with the entries. A long record is cut into
/// chunks, and each later chunk appends its number to the key. A chunk's value begins with a byte
/// of flags. Together the chunks hold a revision (see [Listed]) and, for each entry, whether it is
/// unique and its key without the storage number and the row's key.
public final class EntryRecords {

    private static final int MARKER = 0xFF;
    private static final int HAS_MORE = 1;
    private static final int IS_LATER = 2;
    private static final int CHUNK_BYTES = Thresholds.of(64 << 10, 16);

    private final int storage;

    /// The content of one record.
    ///
    /// @param revision that of the version of the row from which the entries were computed
    /// @param chunks 0 if the row has no record
    public record Listed(List<IndexKeys.Entry> entries, long revision, int chunks) {
        static final Listed NONE = new Listed(List.of(), -1, 0);
    }

    public EntryRecords(Index index) {
        storage = index.storage();
    }

    /// Returns the exclusive end of an index's entries, which is the start of its records.
    public static byte[] endOfEntries(Index index) {
        return TableLayout.begin(new KeyBuilder(), index.storage()).int1(MARKER).toByteArray();
    }

    /// Returns whether a key of a secondary index belongs to a record.
    public static boolean isRecord(byte[] key) {
        return key[TableLayout.PREFIX_BYTES] == (byte) MARKER;
    }

    /// Returns the key of the row to which the first chunk of a record belongs.
    ///
    /// @param rows the table's storage number
    public static byte[] rowKey(int rows, byte[] key) {
        int from = TableLayout.PREFIX_BYTES + 1;
        return TableLayout.begin(new KeyBuilder(), rows)
                .raw(key, from, key.length - from)
                .toByteArray();
    }

    /// Returns whether a stored value is the first chunk of its record.
    public static boolean isFirstChunk(byte[] value, int offset) {
        return (value[offset] & IS_LATER) == 0;
    }

    public byte[] key(byte[] rowKey, int chunk) {
        int from = TableLayout.PREFIX_BYTES;
        var sink = TableLayout.begin(new KeyBuilder(), storage).int1(MARKER);
        sink.raw(rowKey, from, rowKey.length - from);
        return (chunk == 0 ? sink : sink.int4(chunk)).toByteArray();
    }

    /// Passes the keys and values of a row's record to `store`.
    ///
    /// @param revision that of the row, or 0 if the row is written together with the record
    public void write(
            byte[] rowKey,
            List<IndexKeys.Entry> entries,
            long revision,
            BiConsumer<byte[], byte[]> store) {
        if (entries.isEmpty()) {
            return;
        }
        var sink = new ByteSink(64).varint(revision);
        int suffixBytes = rowKey.length - TableLayout.PREFIX_BYTES;
        for (var entry : entries) {
            int end = entry.key().length - (entry.isUnique() ? 0 : suffixBytes);
            sink.int8(entry.isUnique() ? 1 : 0)
                    .blob(Arrays.copyOfRange(entry.key(), TableLayout.PREFIX_BYTES, end));
        }
        var bytes = sink.toByteArray();
        for (int chunk = 0, from = 0; from < bytes.length; chunk++, from += CHUNK_BYTES) {
            int length = Math.min(CHUNK_BYTES, bytes.length - from);
            var value = new byte[1 + length];
            value[0] =
                    (byte)
                            ((from + length < bytes.length ? HAS_MORE : 0)
                                    | (chunk > 0 ? IS_LATER : 0));
            System.arraycopy(bytes, from, value, 1, length);
            store.accept(key(rowKey, chunk), value);
        }
    }

    /// Reads a row's record.
    public Listed read(byte[] rowKey, Function<byte[], @Nullable StoredValue> get) {
        var first = get.apply(key(rowKey, 0));
        if (first == null) {
            return Listed.NONE;
        }
        var joined = new KeyBuilder();
        int chunks = 1;
        for (var chunk = first; ; chunks++) {
            int from = chunk.offset() + 1;
            joined.raw(chunk.value(), from, chunk.value().length - from);
            if ((chunk.value()[chunk.offset()] & HAS_MORE) == 0) {
                break;
            }
            chunk = get.apply(key(rowKey, chunks));
            if (chunk == null) {
                throw new SqlException(
                        SqlState.INDEX_CORRUPTED, "the record of a row's index entries is cut off");
            }
        }
        var source = new ByteSource(joined.toByteArray());
        long revision = source.varint();
        return new Listed(
                entries(source, TableLayout.suffix(rowKey)),
                revision == 0 ? first.revision() : revision,
                chunks);
    }

    private List<IndexKeys.Entry> entries(ByteSource source, byte[] suffix) {
        var entries = new CheckedList<IndexKeys.Entry>();
        while (source.remaining() > 0) {
            boolean isUnique = source.flag();
            var key = TableLayout.begin(new KeyBuilder(), storage).raw(source.blob());
            entries.add(
                    new IndexKeys.Entry(
                            (isUnique ? key : key.raw(suffix)).toByteArray(),
                            IndexKeys.value(suffix, isUnique),
                            isUnique));
        }
        return entries;
    }
}
