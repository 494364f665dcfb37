package dev.mainstay.sql.txn;

import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What one transaction does to rows and definitions, in the order of execution, for logical
/// decoding. The log is stored with the commit, and [ChangeLogReader] reads it. Not thread-safe.
///
/// The log is a sequence of [ChangeRecord]s, each after its length in four bytes, and is cut into
/// pieces of one size. The full pieces are stored as a private range. [ChangeLogKeys#head] gets
/// their number, the id and length of the log if there are any, and the last piece.
public final class ChangeLog {
    static final int PIECE_BYTES = Thresholds.of(256 << 10, 128);

    private static final byte[] NOTHING = {};

    private enum Mode {
        /// The transaction has changed nothing yet.
        UNDECIDED,
        ON,
        OFF
    }

    /// A savepoint of the log.
    record State(Mode mode, long length, long changesEnd) {}

    private final Transaction transaction;

    private Mode mode = Mode.UNDECIDED;

    /// Makes the keys of this log unique; 0 until one is needed.
    private long id;

    /// The full pieces by their numbers; null until there is one.
    private @Nullable SpillMap pieces;

    private byte[] lastPiece = NOTHING;
    private long length;

    /// The end of the last record that is no definition. No reader needs the records after it.
    private long changesEnd;

    /// The revision in the last [ChangeRecord.Epoch]; negative if the next change needs one.
    private long epoch = -1;

    /// The node's LSN before `epoch` was last read. While it stays, no row needs to read again.
    private long epochLsn;

    /// The oid of the subscription whose changes the transaction applies, or 0.
    private int origin;

    ChangeLog(Transaction transaction) {
        this.transaction = transaction;
    }

    /// Returns whether the transaction logs its changes, which the first call decides. The caller
    /// holds a writer's lock on the table that it changes: whoever requires logs waits for those
    /// locks afterwards, and so for each transaction that has decided against a log.
    public boolean isOn() {
        if (mode == Mode.UNDECIDED) {
            var required = ChangeLogKeys.required(transaction.databaseOid());
            mode = transaction.store().record(required.bytes()) != null ? Mode.ON : Mode.OFF;
        }
        return mode == Mode.ON;
    }

    /// Logs a write of the catalog, and keeps what it replaces for the logs of other transactions.
    public void define(ChangeRecord.Definition definition) {
        var _ =
                transaction
                        .tables()
                        .lock(LockRequest.ANY_TABLE, TableLockMode.ROW_EXCLUSIVE, LockWait.BLOCK);
        if (isOn()) {
            append(definition);
            ReplacedDefinitions.keep(transaction, id(), definition.key());
        }
    }

    private long id() {
        id = id == 0 ? transaction.store().newId() : id;
        return id;
    }

    /// Marks the transaction as the work of a subscription. Call it before the first change.
    public void setOrigin(int subscription) {
        origin = subscription;
    }

    /// Logs a change. Call it only if [#isOn].
    public void add(ChangeRecord change) {
        assert mode == Mode.ON;
        long lsn = transaction.store().lsn();
        if (epoch < 0 || lsn != epochLsn) {
            epochLsn = lsn;
            noteEpoch();
        }
        if (origin != 0 && changesEnd == 0) {
            append(new ChangeRecord.Origin(origin));
        }
        append(change);
        changesEnd = length;
    }

    private void noteEpoch() {
        long newest = ReadSet.revision(transaction.store().record(Keyspace.CATALOG_EPOCH.bytes()));
        if (newest != epoch) {
            epoch = newest;
            append(new ChangeRecord.Epoch(newest));
        }
    }

    /// Logs a message. No lock makes the creator of a slot wait for it, so it turns the log on.
    /// Returns false if the transaction has already changed something without a log.
    public boolean emit(ChangeRecord.Message message) {
        transaction.checkWritable();
        if (mode != Mode.OFF) {
            mode = Mode.ON;
            add(message);
        }
        return mode == Mode.ON;
    }

    /// Passes on the records so far, if there is a change among them.
    public void replay(Consumer<ChangeRecord> sink) {
        var unread = ByteBuffer.allocate(0);
        for (long at = 0; at < changesEnd; at += PIECE_BYTES) {
            var piece = at + PIECE_BYTES <= length ? fullPiece(at / PIECE_BYTES) : lastPiece;
            int count = (int) Math.min(PIECE_BYTES, changesEnd - at);
            unread = ByteBuffer.allocate(unread.remaining() + count).put(unread);
            unread.put(piece, 0, count).flip();
            while (unread.remaining() >= Integer.BYTES
                    && unread.remaining() - Integer.BYTES >= unread.getInt(unread.position())) {
                var record = new byte[unread.getInt()];
                unread.get(record);
                sink.accept(ChangeRecord.decode(new ByteSource(ByteBuffer.wrap(record))));
            }
        }
    }

    boolean hasChanges() {
        return changesEnd > 0;
    }

    private void append(ChangeRecord record) {
        var sink = new ByteSink(256).int32(0);
        record.encode(sink);
        var bytes = sink.toByteArray();
        ByteBuffer.wrap(bytes).putInt(bytes.length - Integer.BYTES);
        for (int from = 0; from < bytes.length; ) {
            int at = (int) (length % PIECE_BYTES);
            int count = Math.min(bytes.length - from, PIECE_BYTES - at);
            if (lastPiece.length < at + count) {
                lastPiece = Arrays.copyOf(lastPiece, Math.min(2 * (at + count), PIECE_BYTES));
            }
            System.arraycopy(bytes, from, lastPiece, at, count);
            from += count;
            length += count;
            if (at + count == PIECE_BYTES) {
                fullPieces().put(number(length / PIECE_BYTES - 1), 0, lastPiece);
                lastPiece = NOTHING;
            }
        }
    }

    private SpillMap fullPieces() {
        if (pieces == null) {
            // A DELETE has a log too, and is the way out of a nearly full disk.
            var files = transaction.tempDirectory().withHalfReserve();
            pieces = new SpillMap(transaction.collectionLimit(), files);
        }
        return pieces;
    }

    private static byte[] number(long piece) {
        return ByteBuffer.allocate(Long.BYTES).putLong(piece).array();
    }

    private byte[] fullPiece(long piece) {
        var found = Objects.requireNonNull(fullPieces().find(number(piece), SpillMap.NEWEST));
        return Objects.requireNonNull(found.value());
    }

    State mark() {
        return new State(mode, length, changesEnd);
    }

    void rollbackTo(State mark) {
        mode = mark.mode;
        epoch = -1;
        changesEnd = mark.changesEnd;
        truncate(mark.length);
    }

    private void truncate(long end) {
        if (end / PIECE_BYTES < length / PIECE_BYTES) {
            lastPiece = fullPiece(end / PIECE_BYTES).clone();
        }
        length = end;
    }

    /// Adds the log to the transaction's writes, just before the commit. Returns its length.
    long store() {
        truncate(changesEnd);
        if (length == 0) {
            return 0;
        }
        int count = Math.toIntExact(length / PIECE_BYTES);
        var head = new ByteSink(32 + (int) (length % PIECE_BYTES)).varint(count);
        if (count > 0) {
            var from = ChangeLogKeys.piece(id(), 0);
            var to = ChangeLogKeys.piece(id, count);
            transaction.privateRanges.add(from, to);
            for (int i = 0; i < count; i++) {
                transaction.checkCancelled();
                transaction.put(ChangeLogKeys.piece(id, i), fullPiece(i));
            }
            transaction.put(DeadRanges.key(DeadRanges.RETAINED, from), to);
            head.int64(id).varint(length);
        }
        head.raw(Arrays.copyOf(lastPiece, (int) (length % PIECE_BYTES)));
        transaction.put(ChangeLogKeys.head(transaction.databaseOid()).bytes(), head.toByteArray());
        return length;
    }

    void close() {
        if (pieces != null) {
            pieces.close();
        }
    }
}
