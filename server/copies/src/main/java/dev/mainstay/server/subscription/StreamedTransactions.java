package dev.mainstay.server.subscription;

import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.spill.TempFile;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Holds the messages of transactions that the publisher sends before their commit, with `streaming
/// = on`. Each transaction has a temporary file, and is applied when it commits. After a restart of
/// the stream the publisher sends it again from its beginning.
final class StreamedTransactions implements AutoCloseable {
    private static final int BLOCK_BYTES = Thresholds.of(64 << 10, 64);

    private final TempDirectory temp;
    private final Map<Integer, Spool> open = new HashMap<>();

    /// The transaction between Stream Start and Stream Stop.
    private @Nullable Spool current;

    /// The messages of one transaction, in blocks. Blocks and messages begin with their length.
    private static final class Spool {
        final TempFile file;
        final ByteSink block = new ByteSink(BLOCK_BYTES);

        /// The number of messages so far.
        long count;

        /// The number of each subtransaction's first message.
        final Map<Integer, Long> firsts = new HashMap<>();

        /// The ranges of messages that were rolled back: their first number, and their end.
        final TreeMap<Long, Long> aborted = new TreeMap<>();

        Spool(TempFile file) {
            this.file = file;
        }

        void flush() {
            if (block.size() > 0) {
                file.append(new ByteSink(4).int32(block.size()).toByteArray(), 4);
                file.append(block.toByteArray(), block.size());
                block.clear();
            }
        }
    }

    boolean isReceiving() {
        return current != null;
    }

    StreamedTransactions(TempDirectory temp) {
        this.temp = temp;
    }

    void start(int xid) {
        current = open.computeIfAbsent(xid, _ -> new Spool(temp.get()));
    }

    void stop() {
        Objects.requireNonNull(current).flush();
        current = null;
    }

    void add(int subtransaction, byte[] message) {
        var spool = Objects.requireNonNull(current);
        spool.firsts.putIfAbsent(subtransaction, spool.count);
        spool.count++;
        if (spool.block.blob(message).size() >= BLOCK_BYTES) {
            spool.flush();
        }
    }

    /// Takes back a transaction, or all of its messages since a subtransaction began.
    void abort(int xid, int subtransaction) {
        var spool = open.get(xid);
        if (spool != null && xid == subtransaction) {
            open.remove(xid);
            spool.file.close();
            return;
        }
        var first = spool == null ? null : spool.firsts.remove(subtransaction);
        if (spool != null && first != null) {
            var earlier = spool.aborted.lowerEntry(first);
            if (earlier == null || earlier.getValue() <= first) {
                spool.aborted.tailMap(first).clear();
                spool.aborted.put(first, spool.count);
            }
        }
    }

    /// Passes a committed transaction's messages to `apply`, and forgets them.
    void replay(int xid, Consumer<byte[]> apply) {
        var spool = open.remove(xid);
        if (spool == null) {
            throw PgOutputReader.violation("the commit of a transaction that was not streamed");
        }
        try (var file = spool.file) {
            long number = 0;
            for (long offset = 0; offset < file.size(); ) {
                var length = new byte[4];
                file.read(offset, length, 4);
                var block = new byte[new ByteSource(length).int32()];
                file.read(offset + 4, block, block.length);
                offset += 4L + block.length;
                for (var messages = new ByteSource(block); messages.remaining() > 0; number++) {
                    var message = messages.blob();
                    var range = spool.aborted.floorEntry(number);
                    if (range == null || range.getValue() <= number) {
                        apply.accept(message);
                    }
                }
            }
        }
    }

    @Override
    public void close() {
        open.values().forEach(spool -> spool.file.close());
    }
}
