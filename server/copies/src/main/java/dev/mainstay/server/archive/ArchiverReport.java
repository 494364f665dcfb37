package dev.mainstay.server.archive;

import org.jspecify.annotations.Nullable;

/// What one member reports about a timeline. It is stored as JSON, so the names of the fields are
/// frozen.
///
/// @param problem why the member cannot use the timeline; empty if it can
/// @param isLockedOut whether the member reaches an archive in which the timeline is missing or has
///   another key
/// @param finishedRequest the last request for a base backup that the member has finished
/// @param backupProblem why that base backup failed; empty if it succeeded
/// @param risk why the archive that the member uses may not last; null if there is no such sign
record ArchiverReport(
        String timeline,
        String problem,
        boolean isLockedOut,
        long finishedRequest,
        String backupProblem,
        @Nullable String risk) {

    static ArchiverReport blank(String timeline) {
        return new ArchiverReport(timeline, "", false, 0, "", null);
    }

    ArchiverReport withAccess(String newProblem, boolean isNowLockedOut) {
        return new ArchiverReport(
                timeline, newProblem, isNowLockedOut, finishedRequest, backupProblem, risk);
    }

    ArchiverReport withBackup(long request, String newProblem) {
        return new ArchiverReport(timeline, problem, isLockedOut, request, newProblem, risk);
    }

    ArchiverReport withRisk(String newRisk) {
        return new ArchiverReport(
                timeline,
                problem,
                isLockedOut,
                finishedRequest,
                backupProblem,
                newRisk.isEmpty() ? null : newRisk);
    }
}
