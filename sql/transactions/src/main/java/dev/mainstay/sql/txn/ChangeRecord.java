package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One record of a [ChangeLog]. Its encoding is part of the disk format: a letter for the kind, and
/// then the fields in their order. Tables are named by oid, and rows are encoded as they are
/// stored.
public sealed interface ChangeRecord {

    /// A write of the catalog, which holds for the later records.
    ///
    /// @param value null if the key is deleted
    record Definition(Key key, byte @Nullable [] value) implements ChangeRecord {}

    /// The revision of the last change of the catalog that other transactions have committed before
    /// the later records.
    record Epoch(long revision) implements ChangeRecord {}

    /// Precedes the first change of a transaction that a subscription's worker applies.
    record Origin(int subscription) implements ChangeRecord {}

    /// A chunk of a large value that the next [Row] refers to.
    record Chunk(byte[] key, byte[] value) implements ChangeRecord {}

    /// An INSERT, UPDATE or DELETE.
    ///
    /// @param old the replica identity of the old row, with NULL in the other columns. It is empty
    ///   for an INSERT, and for an UPDATE that a subscriber can apply without it
    /// @param now empty for a DELETE
    /// @param unchanged the numbers of the columns whose large values an UPDATE does not send
    record Row(int table, boolean isInsert, byte[] old, byte[] now, List<Integer> unchanged)
            implements ChangeRecord {}

    record Truncate(List<Integer> tables, boolean isCascade, boolean restartsIdentity)
            implements ChangeRecord {}

    /// A call of `pg_logical_emit_message`. One that is not transactional is alone in its log.
    record Message(boolean isTransactional, String prefix, byte[] content)
            implements ChangeRecord {}

    default void encode(ByteSink sink) {
        switch (this) {
            case Definition(var key, var value) when value != null ->
                    sink.int8('P').blob(key.bytes()).blob(value);
            case Definition dropped -> sink.int8('X').blob(dropped.key.bytes());
            case Epoch epoch -> sink.int8('E').varint(epoch.revision);
            case Origin origin -> sink.int8('O').int32(origin.subscription);
            case Chunk chunk -> sink.int8('C').blob(chunk.key).blob(chunk.value);
            case Row row -> {
                sink.int8('R').int32(row.table).int8(row.isInsert ? 1 : 0);
                numbers(sink.blob(row.old).blob(row.now), row.unchanged);
            }
            case Truncate truncate ->
                    numbers(sink.int8('T'), truncate.tables)
                            .int8(truncate.isCascade ? 1 : 0)
                            .int8(truncate.restartsIdentity ? 1 : 0);
            case Message message ->
                    sink.int8('M')
                            .int8(message.isTransactional ? 1 : 0)
                            .text(message.prefix)
                            .blob(message.content);
        }
    }

    static ChangeRecord decode(ByteSource in) {
        return switch (in.int8()) {
            case 'P' -> new Definition(Key.wrap(in.blob()), in.blob());
            case 'X' -> new Definition(Key.wrap(in.blob()), null);
            case 'E' -> new Epoch(in.varint());
            case 'O' -> new Origin(in.int32());
            case 'C' -> new Chunk(in.blob(), in.blob());
            case 'R' -> new Row(in.int32(), in.flag(), in.blob(), in.blob(), numbers(in));
            case 'T' -> new Truncate(numbers(in), in.flag(), in.flag());
            case 'M' -> new Message(in.flag(), in.text(), in.blob());
            default -> throw in.malformedBehind(1, "unknown kind of change");
        };
    }

    private static ByteSink numbers(ByteSink sink, List<Integer> numbers) {
        sink.varint(numbers.size());
        numbers.forEach(sink::int32);
        return sink;
    }

    private static List<Integer> numbers(ByteSource in) {
        var numbers = new ArrayList<Integer>(0);
        for (int left = in.count(Integer.BYTES); left > 0; left--) {
            numbers.add(in.int32());
        }
        return numbers;
    }
}
