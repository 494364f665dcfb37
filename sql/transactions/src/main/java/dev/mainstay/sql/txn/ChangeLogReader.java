package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads the records of a committed [ChangeLog]. Each call may use another view. Not thread-safe.
public final class ChangeLogReader {
    private final int fullPieces;
    private final long id;
    private final long length;
    private final ByteBuffer lastPiece;

    private ByteBuffer piece = ByteBuffer.allocate(0);
    private int nextPiece;
    private long position;

    /// @param head the value that the transaction has written under [ChangeLogKeys#head]
    public ChangeLogReader(byte[] head) {
        var source = new ByteSource(head);
        fullPieces = (int) source.varint();
        id = fullPieces == 0 ? 0 : source.int64();
        length = fullPieces == 0 ? source.remaining() : source.varint();
        lastPiece = ByteBuffer.wrap(head).position(source.offset());
    }

    /// Returns the size of the log. Its commit has advanced the LSN by at least as much.
    public long length() {
        return length;
    }

    /// Returns the next record, or null at the end. Throws 72000 if the log has been deleted.
    public @Nullable ChangeRecord next(ReadView view) {
        return position == length
                ? null
                : ChangeRecord.decode(
                        new ByteSource(read(view, read(view, Integer.BYTES).getInt())));
    }

    private ByteBuffer read(ReadView view, int count) {
        position += count;
        if (count <= piece.remaining()) {
            var part = piece.slice(piece.position(), count);
            piece.position(piece.position() + count);
            return part;
        }
        NodeHeap.OF_PROCESS.need(count, 2);
        var whole = ByteBuffer.allocate(count);
        while (piece.remaining() < whole.remaining()) {
            whole.put(piece);
            piece = piece(view, nextPiece++);
        }
        int rest = whole.remaining();
        whole.put(piece.slice(piece.position(), rest));
        piece.position(piece.position() + rest);
        return whole.flip();
    }

    private ByteBuffer piece(ReadView view, int number) {
        if (number == fullPieces) {
            return lastPiece;
        }
        var record = view.record(ChangeLogKeys.piece(id, number));
        if (record == null) {
            throw new SqlException(
                    SqlState.SNAPSHOT_TOO_OLD,
                    "the changes of a large transaction are no longer kept");
        }
        return ByteBuffer.wrap(record).position(VersionRecords.SQL_HEADER);
    }
}
