package dev.mainstay.server.follow;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.EntriesGoneException;
import dev.mainstay.consensus.EntryFiles;
import dev.mainstay.consensus.EntrySource;
import dev.mainstay.consensus.Footprint;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogSettings;
import dev.mainstay.consensus.WaitingEntries;
import dev.mainstay.server.group.GroupStateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Stores and applies pulled entries, and replaces the state by a copy. Its monitor stands in for
/// the apply thread: whoever holds it is the only writer of the store.
///
/// An entry is on disk before it is applied, so a state that a client has read survives a crash. A
/// failure of this node's own disk or state is unchecked, and ends the node.
final class Replayer implements EntrySource {

    private static final int REPLAY_BYTES = 1 << 20;

    /// What an entry counts towards the next flush, besides its commands.
    private static final int ENTRY_BYTES = 256;

    private final GroupStateMachine machine;
    private final LogSettings settings;
    private final EntryFiles files;
    private final AtomicLong unflushedBytes = new AtomicLong();

    /// Volatile: written by [#runUpkeep].
    private volatile long freeBytes = Long.MAX_VALUE;

    Replayer(GroupStateMachine machine, LogSettings settings, Path directory) throws IOException {
        this.machine = machine;
        this.settings = settings;
        files = new EntryFiles(directory, settings.segmentBytesMax());
    }

    LogIndex applied() {
        return new LogIndex(machine.appliedIndex().get());
    }

    /// Applies the stored entries that the state had not flushed.
    synchronized void recover() throws IOException {
        try {
            while (applied().compareTo(files.last()) < 0) {
                apply(files.readAfter(applied(), REPLAY_BYTES));
            }
        } catch (EntriesGoneException _) {
            // A file is damaged. The upstream sends its entries again.
        }
        if (!files.last().equals(applied())) {
            machine.flush();
            files.clear();
        }
    }

    /// Stores and applies the entries that follow the state.
    synchronized void append(List<CommittedEntry> entries) throws IOException {
        long next = applied().value() + 1;
        for (var entry : entries) {
            if (entry.at().index().value() != next++) {
                throw new IOException(
                        "the upstream sent entry %s out of order".formatted(entry.at()));
            }
        }
        try {
            files.append(entries);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the log", e);
        }
        apply(entries);
    }

    private void apply(List<CommittedEntry> entries) {
        var waiting = WaitingEntries.of(entries);
        for (var entry : entries) {
            if (entry.hasCommands()) {
                machine.prefetch(waiting);
                machine.apply(entry.decode());
            } else {
                machine.advancedTo(entry.at());
            }
            unflushedBytes.addAndGet(ENTRY_BYTES + entry.bytes().remaining());
        }
    }

    /// Goes on from the state in `image`, which has been verified.
    synchronized void install(Path image) throws IOException {
        // The entries go first: they may belong to another history than the new state.
        machine.flush();
        files.clear();
        machine.adopt(image);
        machine.install();
    }

    /// Serves only applied entries, so that this node's timelines cover them.
    @Override
    public List<CommittedEntry> readAfter(LogIndex after, int bytesMax) throws IOException {
        return files.read(after, applied(), bytesMax);
    }

    long closedBytesAfter(LogIndex index) throws IOException {
        return files.closedBytesAfter(index);
    }

    boolean isDiskFull() {
        return freeBytes < settings.diskReserveBytes();
    }

    /// Returns whether the disk has room for more entries.
    boolean hasRoom() {
        return Footprint.FREES.hasRoom(freeBytes, settings.diskReserveBytes());
    }

    /// Flushes the state when enough has been applied, and purges old entries. Called periodically
    /// by one thread.
    void runUpkeep() throws IOException {
        freeBytes = Files.getFileStore(settings.directory()).getUsableSpace();
        machine.setDiskFull(isDiskFull());
        machine.setCompactionSpace(Math.max(0, freeBytes - settings.diskReserveBytes() / 4));
        long due = isDiskFull() ? REPLAY_BYTES : settings.checkpointBytes();
        if (unflushedBytes.get() >= due) {
            flush();
        }
        files.purge(
                isDiskFull() ? machine.durable().index() : machine.purgeLimit(),
                isDiskFull() ? 0 : settings.keptBytes());
    }

    void flush() {
        unflushedBytes.set(0);
        machine.flush();
    }
}
