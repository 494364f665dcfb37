package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.EntriesGoneException;
import dev.mainstay.consensus.EntrySource;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/// Reads the committed entries of this member's own log. Any thread.
///
/// Entries up to the [AdoptedIndex] count as gone. A checkpoint has replaced them, so the log may
/// hold entries of a deposed leader there, which were never committed.
final class CommittedEntries implements EntrySource {
    /// What an entry counts against the size of a read, besides its commands.
    private static final int ENTRY_BYTES = 32;

    private final Supplier<@Nullable RatisServer> current;
    private final AdoptedIndex adopted;

    CommittedEntries(Supplier<@Nullable RatisServer> current, AdoptedIndex adopted) {
        this.current = current;
        this.adopted = adopted;
    }

    @Override
    public List<CommittedEntry> readAfter(LogIndex after, int bytesMax) throws IOException {
        var server = current.get();
        if (server == null) {
            throw new IOException("this member is restarting");
        }
        try {
            return read(server.division().getRaftLog(), after.value() + 1, bytesMax);
        } catch (IllegalStateException e) {
            throw new IOException("this member's log is closed", e);
        }
    }

    private List<CommittedEntry> read(RaftLog log, long first, int bytesMax) throws IOException {
        // An install raises the adopted index before the commit index, so the order matters here.
        long last = log.getLastCommittedIndex();
        requireKept(log, first);
        var entries = new ArrayList<CommittedEntry>();
        long bytes = 0;
        for (long index = first; index <= last && bytes < bytesMax; index++) {
            var entry = get(log, index);
            entries.add(entry);
            bytes += ENTRY_BYTES + entry.bytes().remaining();
        }
        return entries;
    }

    private CommittedEntry get(RaftLog log, long index) throws IOException {
        LogEntryProto entry;
        try {
            entry = log.get(index);
        } catch (IOException e) {
            // A purge may have deleted the segment during the read.
            requireKept(log, index);
            throw e;
        }
        if (entry == null) {
            throw new EntriesGoneException(index, Math.max(index + 1, log.getStartIndex()));
        }
        return new CommittedEntry(
                new LogPosition(entry.getTerm(), new LogIndex(index)),
                ByteBuffer.wrap(entry.getStateMachineLogEntry().getLogData().toByteArray()));
    }

    private void requireKept(RaftLog log, long index) throws IOException {
        long first = Math.max(log.getStartIndex(), adopted.read().value() + 1);
        if (index < first) {
            throw new EntriesGoneException(index, first);
        }
    }
}
