package dev.mainstay.sql.service;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One background job of one node, as `ha.jobs` shows it. Times are Unix milliseconds, and 0 stands
/// for none.
///
/// @param lastRun when the last run began, which may be under way
/// @param lastNanos how long the last finished run took
/// @param failures how many runs in a row have failed
/// @param lastError stays after the job has recovered
/// @param findings the problems that the job watches for, as sentences that every role may read
public record JobStatus(
        String name,
        boolean isOnLeader,
        State state,
        long lastRun,
        long lastNanos,
        long lastSuccess,
        int failures,
        long failingSince,
        @Nullable Failure lastError,
        List<String> findings) {

    public JobStatus {
        findings = List.copyOf(findings);
    }

    /// @param message may quote users' values
    public record Failure(long at, String code, String message) {}

    public enum State {
        IDLE,
        RUNNING,
        /// The job belongs to the leader, and this node does not lead.
        STANDBY,
        /// The last run has failed.
        RETRYING,
        /// The runs have kept failing for a while.
        FAILING,
        /// A run that should be short does not end.
        STUCK;

        public boolean needsAttention() {
            return this == FAILING || this == STUCK;
        }
    }
}
