package dev.mainstay.server.archive;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.EntryCodec;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.ArchivedTimeline;
import dev.mainstay.server.archive.folder.BackupManifest;
import dev.mainstay.server.archive.folder.BackupManifest.StateFile;
import dev.mainstay.server.archive.folder.FolderListing.IdleMark;
import dev.mainstay.server.archive.folder.LogPoint;
import dev.mainstay.server.archive.folder.RestorePoint;
import dev.mainstay.server.archive.folder.StateDigest;
import dev.mainstay.server.archive.folder.TimelineHistory;
import dev.mainstay.server.archive.folder.TimelineHistory.Parent;
import dev.mainstay.server.archive.folder.TimelineTree;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.backup.StateImage;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Stands for a cluster with its archiver: a state, its log and its timeline, which a test advances
/// step by step. The clusters of a test share a clock, on which each step takes a second.
final class ScriptedCluster implements AutoCloseable {
    private static final DateTimeFormatter CREATED =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssSSS'Z'").withZone(ZoneOffset.UTC);

    private final ArchiveFiles files;
    private final Path scratch;
    private final AtomicLong clock;
    private final Store store;
    private final List<CommittedEntry> log = new ArrayList<>();
    private ArchiveFolder timeline;
    private long shipped;

    /// Creates a cluster that archives from its first commit, which writes the row `a`.
    ScriptedCluster(ArchiveFiles files, Path scratch, AtomicLong clock, long id)
            throws IOException {
        this(files, scratch, clock, new ArchiveFolder(files, ""));
        commit('a');
        begin(id, "");
        record(null);
        backUp();
    }

    private ScriptedCluster(
            ArchiveFiles files, Path scratch, AtomicLong clock, ArchiveFolder timeline) {
        this.files = files;
        this.scratch = scratch;
        this.clock = clock;
        this.timeline = timeline;
        store = StateImage.open(scratch.resolve("state" + tick()));
    }

    static Key row(int name) {
        return Key.copyOf(Keyspace.TABLE, (byte) name);
    }

    private long tick() {
        return clock.addAndGet(1_000_000);
    }

    ArchiveFolder timeline() {
        return timeline;
    }

    String name() {
        return timeline.name();
    }

    LogPoint position() {
        return LogPoint.of(store.position());
    }

    /// Returns a cluster with this one's present state, which archives nothing yet.
    ScriptedCluster copy() {
        var copy = new ScriptedCluster(files, scratch, clock, timeline);
        log.forEach(copy::apply);
        return copy;
    }

    /// Begins a timeline as a promoted standby does, with the log that its parent lacks.
    void promote() throws IOException {
        var parent = link(tick());
        long archived = timeline.list().lastIndex();
        commit('+');
        begin(timeline.clusterId(), "");
        record(parent);
        shipped = Math.clamp(archived, 0, parent.fork().index());
        ship();
    }

    /// Begins a timeline as a restored cluster does, whose first step is not in its log.
    void restore(long id, boolean isTrial) throws IOException {
        var parent = link(0);
        commit('+');
        begin(id, isTrial ? "-trial" : "");
        record(parent);
    }

    /// Begins a timeline as a restored cluster of release 0.3 does.
    void restoreWithoutHistory(long id) throws IOException {
        commit('+');
        begin(id, "");
    }

    /// Begins a timeline as a promoted standby of release 0.3 does.
    void promoteWithoutHistory() throws IOException {
        commit('+');
        begin(timeline.clusterId(), "");
    }

    private Parent link(long promotedMicros) throws IOException {
        return new Parent(
                name(), position(), promotedMicros, ArchivedTimeline.read(timeline).root());
    }

    private void begin(long id, String suffix) throws IOException {
        var created = CREATED.format(Instant.EPOCH.plus(tick(), ChronoUnit.MICROS));
        timeline =
                new ArchiveFolder(files, HexFormat.of().toHexDigits(id) + "-" + created + suffix);
        timeline.touch(ArchiveFiles.MARKER);
        shipped = position().index();
    }

    private void record(@Nullable Parent parent) throws IOException {
        TimelineHistory.write(timeline, TimelineTree.read(files), parent, "");
    }

    /// Commits a row, and returns the position after it.
    LogPoint commit(char row) {
        var writes = List.<Command.Write>of(new Command.Write.Put(row(row), new byte[10]));
        var command =
                new Command.Commit(new TxnId(1, log.size()), 1, 1, writes, List.of(), List.of());
        var bytes = EntryCodec.encode(tick(), List.of(CommandCodec.encode(command)));
        apply(
                new CommittedEntry(
                        new LogPosition(1, new LogIndex(log.size())), ByteBuffer.wrap(bytes)));
        return position();
    }

    private void apply(CommittedEntry entry) {
        log.add(entry);
        var decoded = entry.decode();
        var _ =
                store.apply(
                        entry.at().index().value(),
                        1,
                        decoded.leaderMicros(),
                        decoded.commands(),
                        _ -> false);
    }

    /// Archives the new entries, or the mark of an idle cluster if there are none.
    void ship() throws IOException {
        if (shipped == position().index()) {
            timeline.touch(new IdleMark(shipped, tick()).name());
            return;
        }
        shipped =
                timeline.writeSegment(
                                (from, _) -> log.subList((int) from.value() + 1, log.size()),
                                shipped,
                                StateDigest.of(store),
                                tick(),
                                _ -> {})
                        .last();
    }

    LogPoint commitAndShip(char row) throws IOException {
        var at = commit(row);
        ship();
        return at;
    }

    void fence() throws IOException {
        TimelineHistory.markFenced(timeline, position().lsn());
    }

    void createRestorePoint(String name) throws IOException {
        timeline.touch(new RestorePoint(position().lsn(), timeline.hashOf(name)).name());
    }

    void backUp() throws IOException {
        var image = scratch.resolve("image" + tick());
        var _ = store.writeCheckpoint(image);
        var parts = new ArrayList<StateFile>();
        try (var paths = Files.list(image)) {
            for (var path : paths.toList()) {
                var hash = files.nameOf(name(), out -> Files.copy(path, out));
                var file = new StateFile(path.getFileName().toString(), Files.size(path), hash);
                files.write(timeline.path(file.storedName()), out -> Files.copy(path, out));
                parts.add(file);
            }
        }
        var _ = timeline.write(new BackupManifest(StateDigest.of(store), "n0", parts));
    }

    @Override
    public void close() {
        store.close();
    }
}
