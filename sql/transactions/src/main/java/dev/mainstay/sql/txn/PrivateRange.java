package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.IngestRows;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.BackgroundPacer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// One of the [PrivateRanges], and the rows on their way into it. Not thread-safe.
///
/// A load usually writes keys in ascending order. Such rows bypass the write buffer: they collect
/// in the *tail*, which is sent as an `Ingest` command whenever it is full. Until [#settle], a row
/// in the tail or in flight is neither in the buffer nor in the store.
final class PrivateRange {
    /// The size of a command whose rows each member must look up and write one by one.
    private static final int PIECE_BYTES = Thresholds.of(512 << 10, 400);

    /// The cost of such a row, beside its bytes.
    private static final int ROW_BYTES = 48;

    /// A command may delete this many times its own size.
    private static final int DELETED_BYTES_PER_BYTE = 16;

    /// The most rows of a run. Short transactions wait while a member writes them to a file.
    private static final int RUN_ROWS = 100_000;

    /// The same beside short transactions. So many of the smallest rows still make a file.
    private static final int YIELDING_RUN_ROWS = 20_000;

    private static final byte[] NONE = {};

    final byte[] from;
    final byte[] to;

    /// The position among the transaction's ranges, in the order in which they were added.
    final int number;

    private final Host host;
    private final ReplicatedStore store;
    private final IngestRows.Builder tail = new IngestRows.Builder();
    private byte[] tailStart = NONE;
    private int tailCommand;
    private int tailDepth;

    /// The greatest key that was ever written, and the greatest that was sent.
    private byte[] highest = NONE;

    private byte[] highestSent = NONE;

    /// Whether the range's marker is in the store.
    private boolean isMarked;

    private long sentBytes;

    /// Null while no command is in flight.
    private ReplicatedStore.@Nullable Pipeline pipeline;

    /// What the ranges of one transaction share.
    ///
    /// @param runBytes the size of a full tail
    /// @param announcement tells the leader that the load is running, and returns its id
    /// @param onSend runs for each command that is sent
    record Host(
            ReplicatedStore store,
            WriteBuffer buffer,
            int runBytes,
            LongSupplier announcement,
            Runnable onSend) {}

    PrivateRange(byte[] from, byte[] to, int number, Host host) {
        this.from = from;
        this.to = to;
        this.number = number;
        this.host = host;
        store = host.store;
    }

    boolean contains(byte[] key) {
        return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, to) < 0;
    }

    /// Returns whether the key is greater than all that were written, and so does not exist.
    boolean isAboveAll(byte[] key) {
        return Arrays.compareUnsigned(key, highest) > 0;
    }

    boolean isMarked() {
        return isMarked;
    }

    Key marker() {
        return Key.wrap(DeadRanges.key(DeadRanges.LOADING, from));
    }

    /// Takes a write into the tail, or returns false if the caller must put it into the buffer.
    ///
    /// @param maySend whether the row may be stored before the commit
    boolean append(byte[] key, byte @Nullable [] value, int command, int depth, boolean maySend) {
        boolean isNext = isAboveAll(key);
        highest = isNext ? key : highest;
        if (!isNext && tail.count() > 0 && Arrays.compareUnsigned(key, tailStart) < 0) {
            return false;
        }
        if (!isNext || !maySend || value == null || key[0] != Keyspace.TABLE) {
            // The buffer must get the versions of a key in their order.
            emptyTail();
            return false;
        }
        if (command != tailCommand || depth != tailDepth) {
            emptyTail();
            tailCommand = command;
            tailDepth = depth;
        }
        if (isFull(tail, key, value, runBytes())) {
            send(tail.take());
        }
        tailStart = tail.count() == 0 ? key : tailStart;
        tail.add(key, value);
        return true;
    }

    /// Returns the size of a full run. The smaller size still gets a log entry of its own, which a
    /// run needs to become a file.
    private int runBytes() {
        return pipeline == null || pipeline.isYielding() ? host.runBytes / 3 : host.runBytes;
    }

    private static int pieceBytes() {
        return BackgroundPacer.isYielding() ? PIECE_BYTES / 8 : PIECE_BYTES;
    }

    private boolean isFull(IngestRows.Builder run, byte[] key, byte[] value, int bytesMax) {
        return run.count() == RUN_ROWS
                || (run.count() == YIELDING_RUN_ROWS && BackgroundPacer.isYielding())
                || (run.count() > 0 && exceeds(run.bytes() + key.length + value.length, bytesMax));
    }

    private boolean exceeds(long bytes, int bytesMax) {
        return bytes > Math.max(bytesMax, Thresholds.leastBatchBytes(sentBytes));
    }

    /// Waits until every written row is in the buffer or in this node's store.
    void settle() {
        emptyTail();
        awaitInFlight();
    }

    /// Sends a long tail, and moves a short one to the buffer.
    private void emptyTail() {
        if (tail.bytes() > host.runBytes / 16) {
            send(tail.take());
        } else if (tail.count() > 0) {
            tail.take()
                    .forEach((key, value) -> host.buffer.write(key, value, tailCommand, tailDepth));
        }
    }

    private void awaitInFlight() {
        if (pipeline != null) {
            pipeline.finish();
            pipeline = null;
        }
    }

    /// Sends writes from the buffer, which come in ascending order.
    void sendAll(Iterator<Write> writes) {
        // Commands in flight may overtake each other, so they must not share a key.
        awaitInFlight();
        var run = new IngestRows.Builder();
        var piece = new Piece();
        int runBytes = 0;
        while (writes.hasNext()) {
            Interrupts.check();
            var write = writes.next();
            var key = write.key().bytes();
            if (!(write instanceof Write.Put put) || key[0] != Keyspace.TABLE) {
                piece.add(write);
                continue;
            }
            if (isFull(run, key, put.value(), runBytes)) {
                send(run.take());
            }
            if (run.count() == 0) {
                boolean isBeyond = Arrays.compareUnsigned(key, highestSent) > 0;
                runBytes = isBeyond ? runBytes() : Math.min(host.runBytes, pieceBytes() / 2);
            }
            run.add(key, put.value());
        }
        if (run.count() > 0) {
            send(run.take());
        }
        piece.send();
    }

    private void send(IngestRows run) {
        if (Arrays.compareUnsigned(run.last().bytes(), highestSent) > 0) {
            highestSent = run.last().bytes();
        }
        send(new Command.Ingest(newId(), since(), marker(), run), run.bytes());
    }

    /// Writes that travel as a `Commit`: deletions, and keys outside tables.
    private final class Piece {
        private final List<Write> writes = new ArrayList<>();
        private long bytes;
        private final int bytesMax = pieceBytes();

        void add(Write write) {
            // A member also loads what a command deletes, and refuses the command if that is too
            // much.
            var old = write instanceof Write.Delete ? store.record(write.key().bytes()) : null;
            long size = size(write) + (old == null ? 0 : old.length / DELETED_BYTES_PER_BYTE);
            if (exceeds(bytes + size, bytesMax)) {
                send();
            }
            writes.add(write);
            bytes += size;
        }

        void send() {
            if (!writes.isEmpty()) {
                List<Expect> marked = List.of(new Expect.Present(marker()));
                PrivateRange.this.send(
                        new Command.Commit(newId(), since(), 0, writes, marked, List.of()), bytes);
                writes.clear();
                bytes = 0;
            }
        }
    }

    /// Returns what a write costs as part of a `Commit`.
    static long size(Write write) {
        return (long) ROW_BYTES
                + write.key().length()
                + (write instanceof Write.Put put ? put.value().length : 0);
    }

    private TxnId newId() {
        return new TxnId(0, store.newId());
    }

    private long since() {
        try (var view = store.open()) {
            return view.position().revision();
        }
    }

    /// Sends a command that fails if the leader has deleted the marker, because rows stored after
    /// that would never be cleaned up.
    private void send(Command command, long bytes) {
        if (!isMarked) {
            var value = DeadRanges.filling(to, host.announcement.getAsLong());
            var marking =
                    new ReplicatedStore.Effects(
                            store.newId(), List.of(new Write.Put(marker(), value)), List.of());
            check(store.commit(marking) == ReplicatedStore.CommitResult.COMMITTED);
            isMarked = true;
        }
        host.onSend.run();
        sentBytes += bytes;
        pipeline = pipeline == null ? store.openPipeline() : pipeline;
        pipeline.send(
                command,
                bytes,
                verdict ->
                        check(
                                verdict instanceof Verdict.Committed
                                        || verdict instanceof Verdict.Done));
    }

    private static void check(boolean isStored) {
        if (!isStored) {
            throw SqlErrors.serializationFailure(
                            "could not serialize access because the transaction was given up")
                    .withDetail("Its node had lost touch with the leader.");
        }
    }
}
