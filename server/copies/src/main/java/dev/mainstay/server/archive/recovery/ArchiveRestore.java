package dev.mainstay.server.archive.recovery;

import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.BackupManifest;
import dev.mainstay.server.archive.folder.LogPoint;
import dev.mainstay.server.archive.folder.StateDigest;
import dev.mainstay.server.archive.store.DamagedFileException;
import dev.mainstay.server.backup.InitialState;
import dev.mainstay.server.backup.StateImage;
import dev.mainstay.statemachine.storage.StorageFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;

/// Builds the state that a [RecoveryPlan] leads to, as the start of a new cluster.
public final class ArchiveRestore implements InitialState {
    private final RecoveryPlan plan;
    private final ArchiveFolder timeline;
    private final BackupManifest manifest;
    private final RecoveryProgress progress;
    private final long backupBytes;
    private final long logBytes;

    private ArchiveRestore(RecoveryPlan plan, RecoveryProgress progress) throws IOException {
        this.plan = plan;
        this.progress = progress;
        timeline = plan.timeline();
        manifest = timeline.read(plan.backup());
        backupBytes = storedBytes(timeline, manifest);
        logBytes = plan.segments().stream().mapToLong(segment -> segment.file().bytes()).sum();
    }

    /// Prepares a restore, which finds a damaged file when it reads that file.
    public static ArchiveRestore of(RecoveryPlan plan, RecoveryProgress progress)
            throws IOException {
        return new ArchiveRestore(plan, progress);
    }

    /// Reads every file of the plan, and throws with the name of the first that is damaged.
    public static ArchiveRestore checked(RecoveryPlan plan, RecoveryProgress progress)
            throws IOException {
        var restore = new ArchiveRestore(plan, progress);
        restore.checkFiles();
        new TimeTargetCheck(plan, progress).runWithoutReplay();
        return restore;
    }

    /// Returns the stored size of a base backup, and throws if one of its files is missing.
    static long storedBytes(ArchiveFolder timeline, BackupManifest manifest) throws IOException {
        var sizes = timeline.contents();
        long sum = 0;
        for (var file : manifest.files()) {
            var size = sizes.get(file.hash());
            if (size == null) {
                throw new DamagedFileException(
                        timeline.files().url(timeline.path(file.storedName())), "it is missing");
            }
            sum += size;
        }
        return sum;
    }

    private void checkFiles() throws IOException {
        var monitor = progress.begin("checking the files", backupBytes + logBytes);
        for (var file : manifest.files()) {
            timeline.files().check(timeline.path(file.storedName()), monitor);
        }
        for (var segment : plan.segments()) {
            timeline.files().check(segment.path(), monitor);
        }
        progress.say(
                "the base backup of %s and %d log segments are whole"
                        .formatted(
                                LogPoint.timeText(plan.backup().at().micros()),
                                plan.segments().size()));
    }

    @Override
    public void writeTo(Path image) throws IOException {
        timeline.download(manifest, image, progress.begin("fetching the base backup", backupBytes));
        var timeCheck = new TimeTargetCheck(plan, progress);
        StateDigest reached;
        try {
            try (var replay = new LogReplay(image)) {
                replay.expect(
                        manifest.digest(),
                        timeline.files().url(timeline.path(plan.backup().name())));
                long begin = System.nanoTime();
                replay.replay(
                        plan.segments(),
                        plan.target(),
                        progress.begin("replaying the log", logBytes),
                        timeCheck::readRest);
                progress.say(replay.describeSpeed(System.nanoTime() - begin));
            }
            try (var store = StateImage.openReadOnly(image);
                    var view = store.openReadView()) {
                reached = StateDigest.of(store);
                timeCheck.run(reached.point(), view.history().clockJumps());
            }
        } catch (StorageFailure e) {
            throw new IOException("cannot restore into " + image + ": " + e.getMessage(), e);
        }
        var _ = StateImage.prepareNewCluster(image);
        progress.say(
                "restored the state of %s: revision %d, digest %s"
                        .formatted(
                                reached.point(),
                                reached.position().revision(),
                                HexFormat.of().toHexDigits(reached.state())));
    }
}
