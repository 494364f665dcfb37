package dev.mainstay.server.follow;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.EntriesGoneException;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.server.archive.folder.ArchiveReader;
import dev.mainstay.server.backup.StateImage;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.statemachine.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A standby of an archive that a test advances step by step. It takes the steps of [Puller],
/// without a thread and a node, and leaves each decision to the code that the puller asks.
public final class ArchiveStandby implements AutoCloseable {

    private final ArchiveAccess access;
    private final Path scratch;
    private final ArchiveSource.Resolved source;
    private final List<CommittedEntry> pulled = new ArrayList<>();
    private Path image;
    private Store store;
    private @Nullable ArchiveReader reader;

    /// Begins with the newest timeline, and without data.
    public ArchiveStandby(String url, ArchiveAccess access, Path scratch) throws IOException {
        this.access = access;
        this.scratch = scratch;
        source = ArchiveSource.parse(url).resolve(access);
        image = Files.createTempDirectory(scratch, "standby");
        store = StateImage.open(image);
    }

    public Store store() {
        return store;
    }

    public long cluster() {
        return source.cluster();
    }

    /// Returns the entries that were applied since the last copy.
    public List<CommittedEntry> pulled() {
        return List.copyOf(pulled);
    }

    public ArchiveReader open() throws IOException {
        return ArchiveSource.parse(source.source()).open(access, store, false);
    }

    /// Reads the archive at most so many times, or to its end. The reader stays open until the next
    /// call.
    public void read(int times, int bytesEach) throws IOException {
        try {
            for (int i = 0; i < times && readOnce(bytesEach); i++) {}
        } catch (IOException e) {
            closeReader();
            throw e;
        }
    }

    /// Returns false at the end of the archive.
    private boolean readOnce(int bytes) throws IOException {
        if (reader == null) {
            reader = open();
            prepare(reader);
        }
        try {
            var entries = reader.readAfter(new LogIndex(store.position().index()), bytes);
            if (reader.isLeft()) {
                closeReader();
                return true;
            }
            entries.forEach(entry -> apply(entry, store));
            pulled.addAll(entries);
            return !entries.isEmpty();
        } catch (EntriesGoneException _) {
            copy(Objects.requireNonNull(reader));
            return true;
        }
    }

    /// Applies an entry as a node does.
    public static void apply(CommittedEntry entry, Store store) {
        long index = entry.at().index().value();
        if (entry.hasCommands()) {
            var decoded = entry.decode();
            var _ =
                    store.apply(
                            index,
                            entry.at().term(),
                            decoded.leaderMicros(),
                            decoded.commands(),
                            _ -> false);
        } else {
            store.advance(index, entry.at().term());
        }
    }

    private void prepare(ArchiveReader archive) throws IOException {
        if (store.position().index() < 0) {
            copy(archive);
            return;
        }
        var history = ArchiveSource.history(archive);
        Continuation continuation;
        try (var view = store.openReadView()) {
            continuation =
                    ArchiveSource.continuation(view, history, archive.followed().timeline().name());
        }
        switch (continuation) {
            case ENTRIES -> {}
            case REWIND -> rewind(Objects.requireNonNull(history));
            case DIVERGED -> copy(archive);
            case NONE -> throw new IOException("its history is not that of this node");
        }
    }

    private void rewind(Epochs history) {
        var fork = Objects.requireNonNull(history.after(Epochs.of(store))).fork();
        var _ = store.flush();
        store.close();
        StateImage.rewind(image, fork.index().value(), fork.term());
        store = StateImage.open(image);
        pulled.clear();
    }

    private void copy(ArchiveReader archive) throws IOException {
        var next = Files.createTempDirectory(scratch, "standby");
        var _ = archive.writeNewestBase(next);
        store.close();
        image = next;
        store = StateImage.open(image);
        pulled.clear();
    }

    private void closeReader() {
        if (reader != null) {
            reader.close();
            reader = null;
        }
    }

    @Override
    public void close() {
        closeReader();
        store.close();
    }
}
