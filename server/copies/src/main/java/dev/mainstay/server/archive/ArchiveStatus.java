package dev.mainstay.server.archive;

import dev.mainstay.server.archive.folder.LogSegment;

/// What the leader has recorded about the archive. It is stored as JSON, so the names of the fields
/// are frozen. Times are microseconds since 1970, and 0 for never.
///
/// The archive itself says what it holds. This status tells the members how much log to keep, who
/// takes a base backup, and what to show to operators.
///
/// @param owner see [ArchiveState#owner]
/// @param url empty while the cluster does not archive
/// @param timeline the newest timeline of this cluster; empty if it has none
/// @param isOpen whether the timeline is known to exist at `url`
record ArchiveStatus(
        String owner,
        String url,
        String timeline,
        boolean isOpen,
        Log log,
        Failures failures,
        Backup backup) {

    static final long NO_GAP = -1;

    /// @param index the entries up to here need not be kept
    /// @param gapAfter the index after which entries are missing, until a base backup follows
    /// @param count the number of archived segments, the last of which is `last`
    record Log(long index, long gapAfter, long count, String last, long micros) {
        Log at(long newIndex, long newGapAfter) {
            return new Log(newIndex, newGapAfter, count, last, micros);
        }

        /// Returns false after a gap, and until an archive that was just opened has a segment.
        boolean endsWithLastSegment() {
            return LogSegment.endsAt(last, index);
        }
    }

    /// @param last what could not be archived
    /// @param problem why the leader's last attempt failed; empty if it succeeded
    record Failures(long count, String last, long micros, String problem) {
        Failures plus(String what, String newProblem, long nowMicros) {
            return new Failures(count + 1, what, nowMicros, newProblem);
        }

        Failures resolved() {
            return new Failures(count, last, micros, "");
        }
    }

    /// The newest request for a base backup.
    ///
    /// @param request a number that no other request has
    /// @param member the id of the member that was asked
    /// @param problem why the last attempt failed; empty if it succeeded
    /// @param newestMicros the time of the newest base backup in the archive
    record Backup(
            long request, String member, boolean isPending, String problem, long newestMicros) {
        static final Backup NONE = new Backup(0, "", false, "", 0);

        Backup withRequest(long number) {
            return new Backup(number, member, isPending, problem, newestMicros);
        }
    }

    static ArchiveStatus off(String owner) {
        return new ArchiveStatus(
                owner,
                "",
                "",
                false,
                new Log(0, NO_GAP, 0, "", 0),
                new Failures(0, "", 0, ""),
                Backup.NONE);
    }

    ArchiveStatus withUrl(String newUrl) {
        return new ArchiveStatus(
                owner,
                newUrl,
                timeline,
                false,
                log.at(0, NO_GAP),
                failures.resolved(),
                Backup.NONE);
    }

    /// Returns the status once a timeline is ready for the entries after `index`.
    ArchiveStatus opened(String name, long index) {
        return new ArchiveStatus(
                owner, url, name, true, log.at(index, NO_GAP), failures, Backup.NONE);
    }

    ArchiveStatus with(Log changed) {
        return new ArchiveStatus(owner, url, timeline, isOpen, changed, failures, backup);
    }

    ArchiveStatus with(Failures changed) {
        return new ArchiveStatus(owner, url, timeline, isOpen, log, changed, backup);
    }

    ArchiveStatus with(Backup changed) {
        return new ArchiveStatus(owner, url, timeline, isOpen, log, failures, changed);
    }
}
