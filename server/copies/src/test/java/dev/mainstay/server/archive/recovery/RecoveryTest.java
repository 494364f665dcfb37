package dev.mainstay.server.archive.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.EntriesGoneException;
import dev.mainstay.consensus.EntryCodec;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.ArchiveReader;
import dev.mainstay.server.archive.folder.BackupManifest;
import dev.mainstay.server.archive.folder.BackupManifest.StateFile;
import dev.mainstay.server.archive.folder.FolderListing;
import dev.mainstay.server.archive.folder.LogPoint;
import dev.mainstay.server.archive.folder.LogSegment;
import dev.mainstay.server.archive.folder.RestorePoint;
import dev.mainstay.server.archive.folder.StateDigest;
import dev.mainstay.server.archive.folder.StoredSegment;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.backup.StateImage;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.support.LsnText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restores from a timeline that the test writes itself, entry by entry. Each commit writes the row
/// with the next number.
class RecoveryTest implements RecoveryProgress {
    private static final long CLUSTER = 7;

    @TempDir private Path folder;

    private final List<CommittedEntry> log = new ArrayList<>();
    private final List<String> said = new ArrayList<>();
    private @Nullable Store store;
    private @Nullable ArchiveFolder timeline;
    private int rows;
    private int folders;

    @Override
    public TransferMonitor begin(String phase, long bytes) {
        return TransferMonitor.NONE;
    }

    @Override
    public void say(String line) {
        said.add(line);
    }

    @BeforeEach
    void beginTimeline() throws IOException {
        store = StateImage.open(folder.resolve("live"));
        timeline = ArchiveFolder.create(files(), CLUSTER, false, 1_000_000);
        append(1_000, commit());
        backUp(timeline());
    }

    @AfterEach
    void close() {
        store().close();
    }

    private Store store() {
        return Objects.requireNonNull(store);
    }

    private ArchiveFolder timeline() {
        return Objects.requireNonNull(timeline);
    }

    private String url() {
        return "file://" + folder.resolve("archive");
    }

    private ArchiveFiles files() throws IOException {
        return ArchiveFiles.open(url(), ArchiveAccess.DEFAULT);
    }

    private Path path(String file) {
        return folder.resolve("archive").resolve(timeline().path(file));
    }

    private static Key row(int number) {
        return Key.copyOf(Keyspace.TABLE, (byte) number);
    }

    private List<Write> nextRow() {
        return List.of(new Write.Put(row(++rows), new byte[100]));
    }

    private Command commit() {
        return new Command.Commit(new TxnId(1, rows), 1, 1, nextRow(), List.of(), List.of());
    }

    private void append(long micros, Command... commands) {
        var at = new LogPosition(1, new LogIndex(log.size()));
        var entry =
                new CommittedEntry(
                        at,
                        ByteBuffer.wrap(
                                EntryCodec.encode(
                                        micros,
                                        Stream.of(commands).map(CommandCodec::encode).toList())));
        log.add(entry);
        var _ = store().apply(at.index().value(), 1, micros, entry.decode().commands(), _ -> false);
    }

    private LogSegment ship(long after) throws IOException {
        var end = StateDigest.of(store());
        return timeline()
                .writeSegment(
                        (from, _) -> log.subList((int) from.value() + 1, log.size()),
                        after,
                        end,
                        end.position().micros(),
                        _ -> {});
    }

    private LogSegment appendAndShip(long micros) throws IOException {
        append(micros, commit());
        return ship(log.size() - 2);
    }

    private void backUp(ArchiveFolder into) throws IOException {
        var image = folder.resolve("image" + folders++);
        var _ = store().writeCheckpoint(image);
        var parts = new ArrayList<StateFile>();
        try (var paths = Files.list(image)) {
            for (var path : paths.toList()) {
                var file =
                        new StateFile(
                                path.getFileName().toString(),
                                Files.size(path),
                                into.files().nameOf(into.name(), out -> Files.copy(path, out)));
                into.files().write(into.path(file.storedName()), out -> Files.copy(path, out));
                parts.add(file);
            }
        }
        var _ = into.write(new BackupManifest(StateDigest.of(store()), "n0", parts));
    }

    private ArchiveRestore check(RecoveryTarget target) throws IOException {
        return ArchiveRestore.checked(RecoveryPlan.of(files(), null, target, this), this);
    }

    /// Restores, and returns the numbers of the rows.
    private List<Integer> restore(RecoveryTarget target) throws IOException {
        var image = folder.resolve("restored" + folders++);
        check(target).writeTo(image);
        try (var restored = StateImage.openReadOnly(image)) {
            return IntStream.rangeClosed(1, rows)
                    .filter(number -> restored.record(row(number).bytes()) != null)
                    .boxed()
                    .toList();
        }
    }

    private static RecoveryTarget lsn(long lsn) {
        return RecoveryTarget.ofLsn(LsnText.of(lsn));
    }

    private static RecoveryTarget time(long micros) {
        return RecoveryTarget.ofTime(LogPoint.timeText(micros));
    }

    private void verify() throws IOException {
        new ArchiveVerification(timeline(), folder.resolve("scratch"), this).run();
    }

    @Test
    void entriesThatWereReadAhead_areStillReplayedInOrder() throws IOException {
        for (int i = 0; i < 4; i++) {
            append(2_000 + i, commit());
        }
        var file = ship(0);
        try (var content =
                new StoredSegment(timeline(), file, file.end()).read(TransferMonitor.NONE)) {
            assertThat(content.commandsAt(3)).isEqualTo(log.get(3).decode().commands());
            assertThat(content.nextAfter(1)).isEqualTo(log.get(2));
            assertThat(content.commandsAt(5)).isNull();
            assertThat(content.nextAfter(2)).isEqualTo(log.get(3));
            assertThat(content.nextAfter(3)).isEqualTo(log.get(4));
            assertThat(content.nextAfter(4)).isNull();
        }
    }

    @Test
    void anLsn_isInclusive_andExactWithinAnEntry_alsoForACommitInParts() throws IOException {
        append(2_000, new Command.Stage(new TxnId(0, 100), 1, 9, 0, nextRow(), List.of()));
        long before = store().position().lsn();
        var first = commit();
        var last = commit();
        append(
                3_000,
                first,
                new Command.Commit(new TxnId(0, 9), 1, 1, 0, 1, List.of(), List.of(), List.of()),
                last);
        var _ = ship(0);
        long afterFirst = before + CommandCodec.encode(first).length;
        long afterParts = store().position().lsn() - CommandCodec.encode(last).length;

        assertThat(restore(lsn(afterFirst - 1))).containsExactly(1);
        assertThat(restore(lsn(afterFirst))).containsExactly(1, 3);
        assertThat(restore(lsn(afterParts - 1))).containsExactly(1, 3);
        assertThat(restore(lsn(afterParts))).containsExactly(1, 2, 3);
        assertThat(restore(RecoveryTarget.NEWEST)).containsExactly(1, 2, 3, 4);
        assertThatThrownBy(() -> check(lsn(store().position().lsn() + 1)))
                .hasMessageContaining("is outside the recovery window");
    }

    @Test
    void aTime_isInclusive_andFollowsTheLog_whenALeadersClockIsBehind() throws IOException {
        append(5_000, commit());
        append(2_000, commit());
        append(6_000, commit());
        timeline().touch(new FolderListing.IdleMark(ship(0).last(), 9_000).name());

        assertThat(restore(time(4_999))).containsExactly(1);
        assertThat(restore(time(5_000))).containsExactly(1, 2);
        assertThat(restore(time(5_001))).containsExactly(1, 2, 3);
        assertThat(restore(time(9_000))).containsExactly(1, 2, 3, 4);
        for (long outside : List.of(999L, 9_001L)) {
            assertThatThrownBy(() -> check(time(outside)))
                    .hasMessageStartingWith(
                            "the target time " + LogPoint.timeText(outside) + " is outside");
        }
    }

    @Test
    void aTime_hasPostgresSpellings_andIsInUtcWithoutAZone() {
        for (var text :
                List.of(
                        "2026-03-01 10:00",
                        "2026-03-01T10:00:00Z",
                        "2026-03-01 11:00:00.0+01",
                        "2026-03-01 05:00 America/New_York",
                        "Sun Mar 1 11:00:00 CET 2026")) {
            assertThat(LogPoint.timeText(RecoveryTarget.ofTime(text).value()))
                    .as(text)
                    .isEqualTo("2026-03-01 10:00:00.000000+00");
        }
        for (var text : List.of("now", "yesterday 10:00", "infinity", "2026-13-01", "10:00")) {
            assertThatThrownBy(() -> RecoveryTarget.ofTime(text), text)
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void aName_meansTheNewestRestorePointOfThatName() throws IOException {
        for (int i = 0; i < 2; i++) {
            timeline()
                    .touch(
                            new RestorePoint(
                                            appendAndShip(2_000).end().lsn(),
                                            timeline().hashOf("point"))
                                    .name());
        }
        var _ = appendAndShip(3_000);

        assertThat(restore(RecoveryTarget.ofName("point"))).containsExactly(1, 2, 3);
        assertThat(said).anyMatch(line -> line.startsWith("2 restore points are named"));
        assertThatThrownBy(() -> check(RecoveryTarget.ofName("other")))
                .hasMessageStartingWith("the restore point \"other\" is not in");
    }

    @Test
    void aDamagedOrMissingSegment_isRefusedByName_butOnlyWhereItIsNeeded() throws IOException {
        var good = appendAndShip(2_000);
        var bad = path(appendAndShip(3_000).name());
        var _ = appendAndShip(4_000);
        Files.write(bad, Arrays.copyOf(Files.readAllBytes(bad), 50));

        assertThatThrownBy(() -> check(RecoveryTarget.NEWEST))
                .hasMessageContaining(bad + " is damaged");
        assertThatThrownBy(this::verify).hasMessageContaining(bad + " is damaged");
        Files.delete(bad);
        assertThatThrownBy(() -> check(RecoveryTarget.NEWEST))
                .hasMessageContaining("log entries 2 to 2 are missing");
        assertThatThrownBy(this::verify).hasMessageContaining("log entries 2 to 2 are missing");
        assertThat(restore(lsn(good.end().lsn()))).containsExactly(1, 2);
    }

    @Test
    void aBaseBackup_thatLacksAFile_isNotPromised_andAnOlderOneIsTaken() throws IOException {
        var older = timeline().contents().keySet();
        var _ = appendAndShip(2_000);
        backUp(timeline());
        var _ = appendAndShip(3_000);
        for (var hash : timeline().contents().keySet()) {
            if (!older.contains(hash)) {
                timeline().delete(BackupManifest.CONTENTS + "/" + hash);
            }
        }
        assertThat(timeline().listWhole().windows().getFirst().backups()).hasSize(1);
        assertThat(restore(RecoveryTarget.NEWEST)).containsExactly(1, 2, 3);
        assertThat(said).anyMatch(line -> line.endsWith("takes an older one"));

        timeline().delete(BackupManifest.CONTENTS + "/" + older.iterator().next());
        assertThat(timeline().listWhole().windows()).isEmpty();
        assertThatThrownBy(() -> check(RecoveryTarget.NEWEST))
                .hasMessageContaining("it is missing");
    }

    @Test
    void aRestore_underTheOldId_isNoHistoryThatTheOldStandbyCanContinue() throws IOException {
        var image = folder.resolve("restored");
        check(RecoveryTarget.NEWEST).withOwnOrigin().writeTo(image);
        try (var restored = StateImage.openReadOnly(image)) {
            var epochs = Epochs.of(restored);
            var standby = Epochs.of(store());
            assertThat(epochs.continues(standby, store().position().index())).isFalse();
            assertThat(epochs.isNewerThan(standby)).isFalse();
            assertThat(epochs.continues(Epochs.NONE, -1)).isTrue();
        }
    }

    @Test
    void aRecordedGap_makesTwoWindows_andSendsAReaderToTheNewerBaseBackup() throws IOException {
        append(2_000, commit());
        timeline().touch(new FolderListing.Gap(1, 1).name());
        var _ = appendAndShip(3_000);
        try (var reader = ArchiveReader.open(url(), ArchiveAccess.DEFAULT, null, "")) {
            assertThatThrownBy(() -> reader.readAfter(new LogIndex(0), 1))
                    .hasMessageContaining("no later base backup yet");
            assertThatThrownBy(() -> check(RecoveryTarget.NEWEST))
                    .hasMessageContaining("could not archive its log after index 0");
            backUp(timeline());
            assertThatThrownBy(() -> reader.readAfter(new LogIndex(0), 1))
                    .isInstanceOf(EntriesGoneException.class);
            assertThat(reader.writeNewestBase(folder.resolve("base")))
                    .isEqualTo(store().position());
        }

        assertThat(timeline().list().windows()).hasSize(2);
        assertThatThrownBy(() -> check(time(2_500)))
                .hasMessageContaining("is outside the recovery window");
        verify();
        assertThat(said).anyMatch(line -> line.startsWith("a gap follows"));
    }

    @Test
    void overlappingSegments_areHarmless_unlessTheyDiffer() throws IOException {
        var _ = appendAndShip(2_000);
        append(3_000, commit());
        var _ = ship(0);
        append(4_000, commit());
        var _ = ship(1);
        verify();
        assertThat(restore(RecoveryTarget.NEWEST)).containsExactly(1, 2, 3, 4);
        try (var reader = ArchiveReader.open(url(), ArchiveAccess.DEFAULT, null, "")) {
            for (int after : List.of(0, 1, 2, 0)) {
                assertThat(reader.readAfter(new LogIndex(after), 1))
                        .containsExactly(log.get(after + 1));
            }
            assertThat(reader.readAfter(new LogIndex(3), 1)).isEmpty();
        }

        log.set(3, new CommittedEntry(log.get(3).at(), log.get(2).bytes()));
        var _ = ship(2);
        assertThatThrownBy(this::verify).hasMessageContaining("its log entry 3 differs");
    }

    @Test
    void aLogThatDoesNotGiveTheClustersDigest_isRefused() throws IOException {
        append(2_000, commit());
        log.set(1, new CommittedEntry(log.get(1).at(), log.get(0).bytes()));
        var segment = ship(0);

        assertThatThrownBy(this::verify)
                .hasMessageContaining("does not match the digest in")
                .hasMessageEndingWith(segment.name());
        assertThatThrownBy(() -> restore(RecoveryTarget.NEWEST))
                .hasMessageEndingWith(segment.name());
    }

    @Test
    void aTrialsTimeline_isTakenOnlyByName_andTwoClustersAreNeverGuessedBetween()
            throws IOException {
        append(2_000, commit());
        var trial = ArchiveFolder.create(files(), CLUSTER + 1, true, 2_000_000);
        backUp(trial);
        assertThat(restore(RecoveryTarget.NEWEST)).containsExactly(1);
        assertThat(said)
                .anyMatch(line -> line.endsWith("--timeline can name another: " + trial.name()));
        assertThat(
                        RecoveryPlan.of(files(), "0000000000000008", RecoveryTarget.NEWEST, this)
                                .timeline()
                                .name())
                .isEqualTo(trial.name());

        backUp(ArchiveFolder.create(files(), CLUSTER + 2, false, 3_000_000));
        assertThatThrownBy(() -> check(RecoveryTarget.NEWEST))
                .hasMessageContaining("name one with --timeline");
        assertThat(restore(time(1_000))).containsExactly(1);
        assertThat(restore(time(2_000))).containsExactly(1, 2);
    }
}
