package dev.mainstay.server.restore;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.EntryFiles;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.WaitingEntries;
import dev.mainstay.consensus.ratis.OfflineLog;
import dev.mainstay.server.backup.NextEpoch;
import dev.mainstay.server.backup.StateImage;
import dev.mainstay.server.group.StoreDirectory;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.statemachine.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;

/// Recovers from a lost majority: one member's state and its whole log become the start of a new
/// cluster, like etcd's `--force-new-cluster`.
///
/// The cluster gets a new identity, because members of the old one may come back and elect each
/// other. Those that reach the new cluster or find its claim in the archive stop. The member's old
/// files are kept in [#KEPT].
public final class MajorityRecovery {

    private static final String KEPT = "before-recovery";
    private static final Set<String> STAY =
            Set.of("lock", "founding", KEPT, "lost+found", CertificateAuthority.FOLDER);

    /// The last log entry that a survivor has.
    ///
    /// @param micros its time, in microseconds since 1970
    public record Survivor(long term, long index, long micros) {}

    /// Asks the operator to confirm a recovery.
    public interface Consent {
        boolean isGiven(Survivor last) throws IOException;
    }

    private MajorityRecovery() {}

    public static boolean run(Path directory, Bootstrap who, NextEpoch next, Consent consent)
            throws IOException, CannotStartException {
        var kept = directory.resolve(KEPT);
        if (Files.exists(kept)) {
            throw new IOException(
                    "%s is left from an earlier recovery: move it away first".formatted(kept));
        }
        var identity = Identity.claim(directory);
        identity.checkDisk(StoreDirectory.diskId(directory));
        try (var seeding = new ClusterSeeding(directory)) {
            // The old state is only read, so the member can still rejoin if the operator declines.
            try (var old = StateImage.open(StoreDirectory.open(directory).current())) {
                var _ = old.writeCheckpoint(seeding.image());
            }
            if (!consent.isGiven(replay(identity, seeding.image()))) {
                return false;
            }
            var _ = StateImage.prepareNewCluster(seeding.image());
            StateImage.beginEpoch(seeding.image(), identity.group(), next);
            moveOldFiles(directory, kept);
            seeding.finish(who);
            return true;
        }
    }

    private static Survivor replay(Identity identity, Path image)
            throws IOException, CannotStartException {
        try (var store = StateImage.open(image)) {
            var at = store.position();
            if (Files.exists(identity.directory().resolve(Identity.FOLLOW_FILE))) {
                replayPulled(new EntryFiles(identity.pulledDirectory(), Long.MAX_VALUE), store);
            } else {
                OfflineLog.read(
                        identity,
                        at.index() < 0
                                ? LogPosition.NONE
                                : new LogPosition(at.term(), new LogIndex(at.index())),
                        entries -> apply(entries, store));
            }
            var last = store.position();
            return new Survivor(last.term(), last.index(), last.micros());
        }
    }

    /// Applies the entries of a node that was no Raft member. All of them are committed.
    private static void replayPulled(EntryFiles files, Store store) throws IOException {
        while (store.position().index() < files.last().value()) {
            apply(files.readAfter(new LogIndex(store.position().index()), 1 << 20), store);
        }
    }

    /// Applies the log's entries to a store, and discards their results.
    private static void apply(List<CommittedEntry> entries, Store store) {
        var waiting = WaitingEntries.of(entries);
        for (var next : entries) {
            long index = next.at().index().value();
            long term = next.at().term();
            if (next.hasCommands()) {
                var entry = next.decode();
                store.prefetch(waiting::commandsAt);
                var _ =
                        store.apply(
                                index, term, entry.leaderMicros(), entry.commands(), _ -> false);
            } else {
                store.advance(index, term);
            }
        }
    }

    private static void moveOldFiles(Path directory, Path kept) throws IOException {
        Files.createDirectory(kept);
        try (var files = Files.list(directory)) {
            for (var file : files.toList()) {
                var name = file.getFileName().toString();
                if (!STAY.contains(name)) {
                    Files.move(file, kept.resolve(name), StandardCopyOption.ATOMIC_MOVE);
                }
            }
        }
        DurableFiles.syncDirectory(kept);
        DurableFiles.syncDirectory(directory);
    }
}
