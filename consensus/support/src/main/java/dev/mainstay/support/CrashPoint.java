package dev.mainstay.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A place between two durable steps at which a test can end the process. A random kill almost
/// never hits such a place.
///
/// The system property [#PROPERTY] names a folder. A file there with the [#label] of a point arms
/// that point for one crash. Without the property, no point can be armed, and none reads a file.
public enum CrashPoint {
    /// One file of a checkpoint has arrived.
    CHECKPOINT_PARTLY_FETCHED,
    /// The file `adopted` has the index of a checkpoint that is not the state yet.
    CHECKPOINT_ANNOUNCED,
    /// The checkpoint lies beside the state, and `db.number` still names the old state.
    CHECKPOINT_MOVED,
    /// `db.number` names the checkpoint, but is not synced, and the log is still the old one.
    CHECKPOINT_SWITCHED,
    /// The checkpoint is open, and the old state is not deleted.
    CHECKPOINT_OPENED,
    /// The journal of ingestions names a file that RocksDB does not have.
    INGEST_ANNOUNCED,
    /// RocksDB has the file, but not the file's batch.
    INGEST_ADDED,
    /// A start has undone a file, and the journal still names the file.
    INGEST_UNDONE,
    /// The state on disk has a committed large transaction, whose fold has not begun.
    FOLD_DUE,
    /// The state on disk has a large transaction that is folded in part.
    FOLD_PARTLY_DONE,
    /// The state for a new role is saved, and the change is not recorded.
    ROLE_STATE_SAVED,
    /// The change of role is recorded, and the node still runs in its old role.
    ROLE_RECORDED,
    /// The Raft files of the old role are deleted.
    ROLE_LOG_ERASED,
    /// The directory has the new identity, and the old state.
    ROLE_REASSIGNED,
    /// The saved state is adopted, and the new role has no log.
    ROLE_STATE_ADOPTED,
    /// The change is complete, and its record is not deleted.
    ROLE_APPLIED;

    public static final String PROPERTY = "mainstay.crashPoints";

    private static final @Nullable String FOLDER = System.getProperty(PROPERTY);

    /// What a shell reports after `kill -9`.
    private static final int EXIT_CODE = 137;

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public boolean isArmed() {
        return FOLDER != null && Files.exists(Path.of(FOLDER, label()));
    }

    /// Ends the process at once if this point is armed. Deletes the point's file first, which is
    /// the test's evidence.
    public void reach() {
        try {
            if (FOLDER != null && Files.deleteIfExists(Path.of(FOLDER, label()))) {
                System.err.println("ends at the crash point " + label());
                Runtime.getRuntime().halt(EXIT_CODE);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
