package dev.mainstay.sql.row;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Decodes the etcd API's keys as rows. The columns are key and value, and the read-only lease,
/// version, create revision and mod revision.
public final class EtcdRows implements RowFormat {

    /// The storage number that marks the table of etcd's keys.
    public static final int STORAGE = -1;

    private static final int COLUMNS = 6;

    /// The size of the create revision, version and lease, which follow the revision that every
    /// record begins with.
    private static final int HEADER = 24;

    @Override
    public int columns() {
        return COLUMNS;
    }

    @Override
    public byte[] encode(@Nullable Object[] row, LargeValueSink sink) {
        return row[1] instanceof Bytes value ? value.bytes() : new byte[0];
    }

    @Override
    public @Nullable Object decode(
            byte[] key, byte[] bytes, int offset, int column, LargeValue.Chunks chunks) {
        // An uncommitted write of this transaction has no header.
        boolean isOwn = offset == 0;
        return switch (column) {
            case 0 -> text(key);
            case 1 ->
                    Bytes.wrap(
                            Arrays.copyOfRange(bytes, isOwn ? 0 : offset + HEADER, bytes.length));
            case 2 -> isOwn ? null : number(bytes, offset + 16);
            case 3 -> isOwn ? null : number(bytes, offset + 8);
            case 4 -> isOwn ? null : number(bytes, offset);
            case 5 -> isOwn ? null : number(bytes, 0);
            default -> throw new AssertionError("no column " + column);
        };
    }

    private static Object number(byte[] bytes, int at) {
        return ByteBuffer.wrap(bytes).getLong(at);
    }

    private static String text(byte[] key) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(key, 1, key.length - 1))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new SqlException(
                    SqlState.CHARACTER_NOT_IN_REPERTOIRE,
                    "a key is no text: invalid byte sequence for encoding \"UTF8\"");
        }
    }

    @Override
    public void decodeAll(
            byte[] key,
            byte[] bytes,
            int offset,
            @Nullable Object[] row,
            LargeValue.Chunks chunks) {
        for (int i = 0; i < COLUMNS; i++) {
            row[i] = decode(key, bytes, offset, i, chunks);
        }
    }

    /// Writes the stored key of a row.
    public static void key(KeyBuilder sink, Object key) {
        sink.int1(Keyspace.KV).raw(((String) key).getBytes(StandardCharsets.UTF_8));
    }
}
