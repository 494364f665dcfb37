package dev.mainstay.sql.decode.plugin;

import dev.mainstay.sql.copy.ByteSlices;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.statemachine.mvcc.ChangeRows.ChangeSet;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// The messages that a plugin has written in one batch, and the LSNs that they get. Not
/// thread-safe.
///
/// A transaction has one LSN, its end, which its COMMIT message gets. Consumers such as Debezium
/// also resume at the LSN of a single change, and skip the messages up to the first one that has
/// this LSN. So the other messages are numbered within the bytes of the transaction's command,
/// above every position that was ever reported before the commit. A change log has room for all.
/// Without one the numbers may run out, and then begin again: a consumer may then get a change
/// twice, where equal LSNs in a row would make it skip changes.
public final class MessageQueue {

    private static final long EPOCH_MICROS = 946_684_800_000_000L;

    /// The least bytes of a command besides its keys, and the least LSNs that intents add.
    private static final long COMMAND_BYTES_MIN = 18;

    private static final int INTENTS_BYTES_MIN = 256 << 10;

    /// Smaller xids have special meanings in PostgreSQL.
    private static final int FIRST_XID = 3;

    private static final long BATCH_BYTES = Thresholds.of(1 << 20, 200);

    /// What each row and message counts against a batch, besides its bytes.
    private static final long OVERHEAD = 100;

    private final Function<String, byte[]> encoder;
    private final ArrayList<Message> messages = new ArrayList<>();
    private long batchBytes;
    private long takenBytes;
    private long beginLsn;
    private long endLsn;
    private long changeLsn;
    private long commitMicros;
    private int xid;

    /// @param isMetadata whether the message only describes the next one, and so has no LSN in a
    ///   stream
    public record Message(long lsn, int xid, boolean isMetadata, List<ByteSlices> parts) {

        public byte[] bytes() {
            long length = 0;
            for (var part : parts) {
                length += part.length();
            }
            NodeHeap.OF_PROCESS.need(length, 2);
            var all = ByteBuffer.allocate(Math.toIntExact(length));
            parts.forEach(part -> part.slices().get().forEach(all::put));
            return all.array();
        }
    }

    /// @param encoder converts text to the client's encoding
    public MessageQueue(Function<String, byte[]> encoder) {
        this.encoder = encoder;
    }

    MessageBuilder newMessage() {
        return new MessageBuilder(encoder);
    }

    /// @param logBytes the length of the transaction's change log, or 0
    public void beginTransaction(ChangeSet commit, long logBytes) {
        long room = COMMAND_BYTES_MIN + (commit.hasIntents() ? INTENTS_BYTES_MIN : 0);
        for (var touched : commit.touched()) {
            room += touched.key().length();
        }
        endLsn = commit.lsn();
        beginLsn = endLsn - Math.max(room, logBytes) + 1;
        changeLsn = beginLsn + 1;
        commitMicros = commit.micros() - EPOCH_MICROS;
        int low = (int) (commit.id().low() ^ commit.id().high());
        xid = Integer.compareUnsigned(low, FIRST_XID) < 0 ? ~low : low;
    }

    /// Begins a message that belongs to no transaction. It has the LSN of its commit, and no xid.
    public void beginLoneMessage(ChangeSet commit) {
        endLsn = commit.lsn();
        changeLsn = endLsn;
        xid = 0;
    }

    /// Returns the LSN of the next change.
    long changeLsn() {
        return changeLsn;
    }

    /// Returns the low 32 bits of the transaction's id.
    int xid() {
        return xid;
    }

    /// Returns the commit time, in microseconds since 2000.
    long commitMicros() {
        return commitMicros;
    }

    /// Returns the LSN that stands for the start of PostgreSQL's commit record. A stream that
    /// begins there has the transaction.
    long commitLsn() {
        return endLsn - 1;
    }

    long endLsn() {
        return endLsn;
    }

    void addBegin(MessageBuilder message) {
        add(beginLsn, false, message);
    }

    void addMetadata(MessageBuilder message) {
        add(changeLsn, true, message);
    }

    void addChange(MessageBuilder message) {
        add(changeLsn, false, message);
        changeLsn = changeLsn + 1 < commitLsn() ? changeLsn + 1 : beginLsn + 1;
    }

    void addCommit(MessageBuilder message) {
        add(endLsn, false, message);
    }

    private void add(long lsn, boolean isMetadata, MessageBuilder message) {
        var parts = message.finish();
        for (var part : parts) {
            batchBytes += part.length();
        }
        messages.add(new Message(lsn, xid, isMetadata, parts));
    }

    /// Counts the work for one row, which may have yielded no message, and returns whether the
    /// batch must end.
    public boolean isFullAfterRow() {
        batchBytes += OVERHEAD;
        return batchBytes > BATCH_BYTES;
    }

    /// Returns by how much the batch has grown since the last call.
    public long takeBytes() {
        long grown = batchBytes - takenBytes;
        takenBytes = batchBytes;
        return grown;
    }

    public int size() {
        return messages.size();
    }

    /// Ends the batch, and returns its messages.
    public List<Message> drain() {
        var batch = List.copyOf(messages);
        messages.clear();
        batchBytes = 0;
        takenBytes = 0;
        return batch;
    }
}
