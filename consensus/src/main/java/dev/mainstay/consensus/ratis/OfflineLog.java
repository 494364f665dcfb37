package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.Entry;
import dev.mainstay.consensus.EntryCodec;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/// Reads the log of a stopped member, for recovery. It is unknown which of the last entries are
/// committed.
public final class OfflineLog {

    /// Receives the log's entries in order.
    public interface Reader {

        void apply(Entry entry);

        /// Receives the position of one of Ratis' own entries.
        void advancedTo(LogPosition at);
    }

    private final Reader reader;

    /// The next expected index.
    private long next;

    private OfflineLog(Reader reader, long next) {
        this.reader = reader;
        this.next = next;
    }

    /// Passes all entries after `state` to `reader`.
    public static void read(Identity identity, LogPosition state, Reader reader)
            throws IOException, CannotStartException {
        // Accept a state that is ahead of its log, since it is the best data left.
        TornTail.check(identity.logDirectory(), LogIndex.NONE);
        var log = new OfflineLog(reader, state.index().value() + 1);
        for (var segment : SegmentFile.in(identity.currentDirectory())) {
            if (segment.isOpen() || segment.end() >= log.next) {
                Segment.read(segment.file()).visit(log::take);
            }
        }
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
        if (entry.hasStateMachineLogEntry()) {
            var bytes = entry.getStateMachineLogEntry().getLogData().toByteArray();
            reader.apply(EntryCodec.decode(at, ByteBuffer.wrap(bytes)));
        } else {
            reader.advancedTo(at);
        }
        next++;
    }
}
