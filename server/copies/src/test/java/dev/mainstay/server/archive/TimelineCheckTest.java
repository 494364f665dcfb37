package dev.mainstay.server.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.BackupManifest;
import dev.mainstay.server.archive.folder.BackupManifest.StateFile;
import dev.mainstay.server.archive.folder.FolderListing.Gap;
import dev.mainstay.server.archive.folder.StateDigest;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.backup.StateImage;
import dev.mainstay.server.config.ArchiveAccess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks a timeline with a segment for each of the entries 0 to 4, and base backups at 0 and 2.
class TimelineCheckTest {
    private static final long NONE = VerificationStatus.NONE_SPOILED;

    private final Path folder;
    private final ArchiveFolder timeline;
    private final List<String> segments = new ArrayList<>();
    private final List<String> manifests = new ArrayList<>();
    private final List<String> contents = new ArrayList<>();

    TimelineCheckTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        timeline =
                ArchiveFolder.create(
                        ArchiveFiles.open("file://" + folder + "/archive", ArchiveAccess.DEFAULT),
                        7,
                        false,
                        0);
        try (var store = StateImage.open(folder.resolve("live"))) {
            for (int index = 0; index <= 4; index++) {
                store.advance(index, 1);
                var entry =
                        new CommittedEntry(
                                new LogPosition(1, new LogIndex(index)), ByteBuffer.allocate(0));
                var end = StateDigest.of(store);
                segments.add(
                        timeline.writeSegment((_, _) -> List.of(entry), index - 1, end, 0, _ -> {})
                                .name());
                if (index == 0 || index == 2) {
                    backUp(end, new byte[index]);
                }
            }
        }
    }

    private void backUp(StateDigest digest, byte[] content) throws IOException {
        var hash = timeline.files().nameOf(timeline.name(), out -> out.write(content));
        var file = new StateFile("a.sst", content.length, hash);
        timeline.files().write(timeline.path(file.storedName()), out -> out.write(content));
        contents.add(file.storedName());
        manifests.add(timeline.write(new BackupManifest(digest, "n0", List.of(file))).name());
    }

    private Path path(String file) {
        return folder.resolve("archive").resolve(timeline.path(file));
    }

    private TimelineCheck.Result check(Set<String> whole, TransferMonitor monitor)
            throws IOException {
        return new TimelineCheck(timeline, whole, new PacedTransfer(1L << 40, monitor, () -> {}))
                .run(4);
    }

    private TimelineCheck.Result check() throws IOException {
        return check(new HashSet<>(), TransferMonitor.NONE);
    }

    private void assertFault(String part, long spoiledIndex) throws IOException {
        var result = check();
        assertThat(result.faults()).singleElement().asString().contains(part);
        assertThat(result.spoiledIndex()).as(part).isEqualTo(spoiledIndex);
    }

    @Test
    void eachDamagedFile_isNamed_andSpoilsTheNewestBaseBackupOnlyIfARestoreNeedsIt()
            throws IOException {
        assertThat(check()).isEqualTo(new TimelineCheck.Result(List.of(), NONE));
        var older = List.of(manifests.get(0), contents.get(0), segments.get(1), segments.get(2));
        var needed = List.of(manifests.get(1), contents.get(1), segments.get(3), segments.get(4));
        for (var files : List.of(older, needed)) {
            for (var file : files) {
                var bytes = Files.readAllBytes(path(file));
                Files.write(path(file), new byte[bytes.length]);
                assertFault(file + " is damaged", files.equals(needed) ? 2 : NONE);
                Files.write(path(file), bytes);
            }
        }
    }

    @Test
    void missingFiles_areFound_evenTheLastSegment_butARecordedGapIsNoFault() throws IOException {
        var away = folder.resolve("away");
        Files.move(path(contents.get(1)), away);
        assertFault(contents.get(1) + " is missing", 2);
        Files.move(away, path(contents.get(1)));
        for (int index : List.of(1, 3, 4)) {
            Files.move(path(segments.get(index)), away);
            assertFault(
                    "entries after index " + (index - 1) + " are missing", index > 2 ? 2 : NONE);
            var gap = new Gap(index, index).name();
            timeline.touch(gap);
            assertThat(check().faults()).isEmpty();
            timeline.delete(gap);
            Files.move(away, path(segments.get(index)));
        }
        for (var manifest : manifests) {
            timeline.delete(manifest);
        }
        assertFault("has no base backup", 4);
    }

    @Test
    void filesThatArePrunedMeanwhile_areNoFault_andWholeFilesAreReadOnce() throws IOException {
        var whole = new HashSet<String>();
        TransferMonitor pruner =
                _ -> {
                    for (var file : List.of(manifests.get(0), contents.get(0), segments.get(1))) {
                        timeline.delete(file);
                    }
                };

        assertThat(check(whole, pruner).faults()).isEmpty();
        assertThat(check(whole, bytes -> assertThat(bytes).isZero()).faults()).isEmpty();
    }

    @Test
    void anArchiveThatVanishes_orACheckThatIsEnded_isNoDamage() {
        assertThatThrownBy(() ->
                        check(
                                new HashSet<>(),
                                bytes -> {
                                    if (bytes > 0) {
                                        throw new IOException("the node stops");
                                    }
                                }))
                .hasMessage("the node stops");
        TransferMonitor unmount =
                _ -> {
                    if (Files.exists(folder.resolve("archive"))) {
                        Files.move(folder.resolve("archive"), folder.resolve("away"));
                    }
                };
        assertThatThrownBy(() -> check(new HashSet<>(), unmount))
                .isInstanceOf(NoSuchFileException.class);
    }
}
