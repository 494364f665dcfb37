package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/// Reads the log of a stopped member, for recovery. It is unknown which of the last entries are
/// committed.
public final class OfflineLog {

    private static final int BATCH_BYTES = 1 << 20;

    private final Consumer<List<CommittedEntry>> reader;
    private final List<CommittedEntry> batch = new ArrayList<>();
    private int batchBytes;

    /// The next expected index.
    private long next;

    private OfflineLog(Consumer<List<CommittedEntry>> reader, long next) {
        this.reader = reader;
        this.next = next;
    }

    /// Passes all entries after `state` to `reader`, in order and in batches.
    public static void read(
            Identity identity, LogPosition state, Consumer<List<CommittedEntry>> reader)
            throws IOException, CannotStartException {
        // Accept a state that is ahead of its log, since it is the best data left.
        TornTail.check(identity.logDirectory(), LogIndex.NONE);
        var log = new OfflineLog(reader, state.index().value() + 1);
        for (var segment : SegmentFile.in(identity.currentDirectory())) {
            if (segment.isOpen() || segment.end() >= log.next) {
                Segment.read(segment.file()).visit(log::take);
            }
        }
        log.passBatch();
    }

    private void take(LogEntryProto entry) throws IOException {
        if (entry.getIndex() < next) {
            return;
        }
        if (entry.getIndex() > next) {
            throw new IOException(
                    "the log goes on at %d, but entry %d is missing"
                            .formatted(entry.getIndex(), next));
        }
        var at = new LogPosition(entry.getTerm(), new LogIndex(entry.getIndex()));
        var bytes = entry.getStateMachineLogEntry().getLogData().toByteArray();
        batch.add(new CommittedEntry(at, ByteBuffer.wrap(bytes)));
        batchBytes += bytes.length;
        next++;
        if (batchBytes >= BATCH_BYTES) {
            passBatch();
        }
    }

    private void passBatch() {
        reader.accept(List.copyOf(batch));
        batch.clear();
        batchBytes = 0;
    }
}
