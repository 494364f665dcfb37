package dev.mainstay.sql.service;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cluster's archive, for SQL functions and system views. Times are microseconds since
/// 2000-01-01 UTC.
public interface ArchiveService {

    /// Returns the archiver's counters, as far as this node has applied the log.
    Statistics statistics();

    /// Returns why the archive does not protect the cluster as it should; empty if it does, or if
    /// there is no archive.
    List<String> problems();

    /// Throws if this node cannot use the directory that `ha.archive` is about to name.
    void checkDirectory(String path) throws IOException;

    /// Reads from the archive what can be restored, newest window first.
    ///
    /// @throws IOException if this node cannot read the archive
    List<Window> windows() throws IOException;

    /// Returns the state of the scheduled verification; null if the cluster has no timeline.
    @Nullable Verification verification();

    /// Has the log archived soon, up to at least the returned LSN.
    long switchSegment();

    /// Gives the present LSN a name in the archive, and returns the LSN.
    long createRestorePoint(String name);

    /// The columns of `pg_stat_archiver`. A name and its time are null if there was no such file.
    record Statistics(
            long archived,
            @Nullable String lastArchived,
            @Nullable Long archivedMicros,
            long failed,
            @Nullable String lastFailed,
            @Nullable Long failedMicros) {}

    /// The columns of `ha.archive_verification`.
    record Verification(
            String timeline,
            @Nullable Long successMicros,
            @Nullable String member,
            @Nullable String error) {}

    /// A range in which every position can be restored.
    record Window(
            long oldestMicros,
            long newestMicros,
            long oldestLsn,
            long newestLsn,
            int baseBackups,
            long lastBackupMicros,
            String timeline) {}
}
